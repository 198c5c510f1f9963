package e2e

import (
	"context"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
)

// TestAdoptionIsPerProviderConfig verifies that an adoption counts only in the provider config that the
// object uses.
func TestAdoptionIsPerProviderConfig(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	name, path := named(ns), "consent/"+ns
	sql(t, "CREATE ROLE "+ident(name), "GRANT "+ident(name)+" TO terdut_admin WITH ADMIN OPTION", "CREATE DATABASE "+ident(name)+" OWNER "+ident(name))
	kvWrite(t, "data", path, map[string]any{"data": map[string]any{"password": "by hand"}})
	passwordSecret(t, ns, "password")
	target := commonv1alpha1.AdoptionTarget{From: commonv1alpha1.AdoptionFromUnregistered, To: ns + "/orders"}

	// A ProviderConfig for the same servers, with adoptions.
	for from, to := range map[string]string{"postgresql-admin": "admin", "openbao-provider": "openbao"} {
		s := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: to}, Data: secretData(t, local.SystemNamespace, from)}
		create(t, s)
	}
	pg := &postgresqlv1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "own"}}
	pg.Spec.ServerSpec = server(ns)
	pg.Spec.RegistryDatabase = registry
	pg.Spec.Credentials.SecretRef.Name = "admin"
	pg.Spec.Adoptions = []postgresqlv1alpha1.Adoption{{Database: name, AdoptionTarget: target}}
	bao := &openbaov1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "own"}}
	bao.Spec.Address, bao.Spec.Mount = p.OpenBao.Address, openbao.Mount
	bao.Spec.Auth.Token = &openbaov1alpha1.LocalTokenAuth{SecretRef: commonv1alpha1.LocalSecretKeySelector{Name: "openbao", Key: "token"}}
	bao.Spec.Adoptions = []openbaov1alpha1.Adoption{{Path: openbao.Mount + "/" + path, AdoptionTarget: target}}
	for _, o := range []conditioned{pg, bao} {
		create(t, o)
		becomes(t, o, postgresqlv1alpha1.TypeHealthy, corev1.ConditionTrue, "")
	}
	before := snapshot(t, name, path)
	db, baoSecret := newDatabase(ns, "orders", name), newBaoSecret(ns, "orders", path)
	create(t, db)
	create(t, baoSecret)
	notReadyFor(t, postgresqlv1alpha1.ReasonConflict, db, baoSecret)
	reconcile(t, 2, ns)
	notReadyFor(t, postgresqlv1alpha1.ReasonConflict, db, baoSecret)
	if diff := before.changes(snapshot(t, name, path)); len(diff) > 0 {
		t.Errorf("an adoption in another provider config changed %q", diff)
	}

	// A user with all permissions in the namespace cannot allow adoptions for the cluster.
	binding := &rbacv1.RoleBinding{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "developer"}}
	binding.RoleRef = rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "admin"}
	binding.Subjects = []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: "User", Name: "developer"}}
	create(t, binding)
	cfg := p.Config()
	cfg.Impersonate.UserName = "developer"
	developer, err := client.New(cfg, client.Options{Scheme: p.Client.Scheme()})
	if err != nil {
		t.Fatalf("cannot create client: %v", err)
	}
	eventually(t, "the permissions of the developer", func(ctx context.Context) error {
		return developer.List(ctx, &corev1.SecretList{}, client.InNamespace(ns))
	})
	patch := client.RawPatch("application/merge-patch+json", []byte(`{"spec":{"adoptions":[]}}`))
	for _, o := range []client.Object{&postgresqlv1alpha1.ClusterProviderConfig{}, &openbaov1alpha1.ClusterProviderConfig{}} {
		o.SetName("default")
		if err := developer.Patch(t.Context(), o, patch); !kerrors.IsForbidden(err) {
			t.Errorf("a user of the namespace can allow adoptions in %T: %v", o, err)
		}
	}

	// With the adoption in the right provider config, the Tenant gets the data.
	for _, o := range []client.Object{db, baoSecret} {
		remove(t, o)
		waitForDeletion(t, o)
	}
	db, baoSecret = newDatabase(ns, "orders", name), newBaoSecret(ns, "orders", path)
	db.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: "ProviderConfig", Name: "own"}
	baoSecret.Spec.ProviderConfigReference = db.Spec.ProviderConfigReference
	create(t, db)
	create(t, baoSecret)
	bothReady(t, db, baoSecret)
}
