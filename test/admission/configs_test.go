package admission

import (
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// managedResources of each kind that uses a provider config.
const managedResources = `
- apiVersion: postgresql.terdut.ryuvia.com/v1alpha1
  kind: PGDatabase
  spec: {forProvider: {owner: {name: x, passwordFrom: {secretKeyRef: {name: x, key: x}}}}}
- apiVersion: postgresql.terdut.ryuvia.com/v1alpha1
  kind: PGLogin
  spec: {forProvider: {databaseRef: {name: x}, role: x, access: ReadOnly, passwordFrom: {secretKeyRef: {name: x, key: x}}}}
- apiVersion: openbao.terdut.ryuvia.com/v1alpha1
  kind: BaoSecret
  spec: {forProvider: {path: x, data: [{key: x, value: x}]}}
- apiVersion: access.openbao.terdut.ryuvia.com/v1alpha1
  kind: Policy
  spec: {forProvider: {policy: x}}
- apiVersion: access.openbao.terdut.ryuvia.com/v1alpha1
  kind: KubernetesAuthRole
  spec: {forProvider: {boundServiceAccountNames: [x], boundServiceAccountNamespaces: [x]}}
- apiVersion: access.openbao.terdut.ryuvia.com/v1alpha1
  kind: AppRole
  spec: {forProvider: {}}
- apiVersion: oncall.terdut.ryuvia.com/v1alpha1
  kind: Team
  spec: {forProvider: {}}
`

// TestClusterProviderConfigs verifies that all permissions in a namespace are not enough to use a
// ClusterProviderConfig.
func TestClusterProviderConfigs(t *testing.T) {
	awaitPolicies(t)
	ctx, user := t.Context(), as(t, developer)
	refused := func(err error) bool { return refusedBy("provider-terdut-cluster-provider-configs", err) }

	var objects []map[string]any
	if err := yaml.Unmarshal([]byte(managedResources), &objects); err != nil {
		t.Fatal(err)
	}
	for _, o := range objects {
		u := &unstructured.Unstructured{Object: o}
		u.SetNamespace("shop")
		u.SetName("orders")
		if err := user.Create(ctx, u.DeepCopy(), client.DryRunAll); !refused(err) {
			t.Errorf("a developer can create a %s with the default ClusterProviderConfig: %v", u.GetKind(), err)
		}
		if err := unstructured.SetNestedStringMap(u.Object, map[string]string{"kind": "ProviderConfig", "name": "own"}, "spec", "providerConfigRef"); err != nil {
			t.Fatal(err)
		}
		if err := user.Create(ctx, u, client.DryRunAll); err != nil {
			t.Errorf("a developer cannot create a %s with a ProviderConfig: %v", u.GetKind(), err)
		}
	}

	db := newDatabase()
	db.Finalizers = []string{managed.FinalizerName}
	create(t, db)
	for what, change := range map[string]func(){
		"the spec":          func() { db.Spec.ForProvider.TerminateConnections = true },
		"the external name": func() { meta.SetExternalName(db, "billing") },
		"the labels":        func() { db.Labels = map[string]string{"crossplane.io/claim-name": "billing"} },
		"the provider config": func() {
			db.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: "ProviderConfig", Name: "own"}
		},
	} {
		if err := admin.Get(ctx, client.ObjectKeyFromObject(db), db); err != nil {
			t.Fatal(err)
		}
		change()
		if err := user.Update(ctx, db); !refused(err) {
			t.Errorf("a developer can change %s: %v", what, err)
		}
	}
	// Composition functions read from it where applications send their password.
	if err := admin.Get(ctx, client.ObjectKeyFromObject(db), db); err != nil {
		t.Fatal(err)
	}
	db.Status.AtProvider.Consumer.Host = "db.example.org"
	if err := user.Status().Update(ctx, db); !refused(err) {
		t.Errorf("a developer can change the status: %v", err)
	}
	// What Kubernetes does when it deletes an object or a namespace.
	if err := user.Delete(ctx, db); err != nil {
		t.Errorf("a deletion is refused: %v", err)
	}
	if err := admin.Get(ctx, client.ObjectKeyFromObject(db), db); err != nil {
		t.Fatal(err)
	}
	db.Finalizers = nil
	if err := user.Update(ctx, db); err != nil {
		t.Errorf("the removal of a finalizer is refused: %v", err)
	}
}

// TestReferenceKeepsKind verifies that Crossplane cannot use a ClusterProviderConfig for an object
// that a developer created with the name of a composed resource.
func TestReferenceKeepsKind(t *testing.T) {
	awaitPolicies(t)
	ctx := t.Context()
	db := newDatabase()
	db.Name = "composed"
	db.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: "ProviderConfig", Name: "own"}
	if err := as(t, developer).Create(ctx, db); err != nil {
		t.Fatal(err)
	}
	db.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: "ClusterProviderConfig", Name: "default"}
	if err := admin.Update(ctx, db); !refusedBy("provider-terdut-cluster-provider-configs", err) {
		t.Errorf("the reference can change to a ClusterProviderConfig: %v", err)
	}
}

// TestCrossplaneUsesClusterProviderConfigs verifies that the role that Crossplane's RBAC manager
// renders is enough: all verbs on each kind of the provider.
func TestCrossplaneUsesClusterProviderConfigs(t *testing.T) {
	awaitPolicies(t)
	role := &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: "crossplane"}, Rules: []rbacv1.PolicyRule{{
		APIGroups: []string{"postgresql.terdut.ryuvia.com"}, Resources: []string{"clusterproviderconfigs", "pgdatabases"}, Verbs: []string{"*"},
	}}}
	create(t, role)
	b := &rbacv1.ClusterRoleBinding{ObjectMeta: metav1.ObjectMeta{Name: "crossplane"}}
	b.RoleRef = rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "crossplane"}
	b.Subjects = []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: "crossplane"}}
	create(t, b)
	eventually(t, "Crossplane to create a managed resource", func() error {
		db := newDatabase()
		db.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: "ClusterProviderConfig", Name: "default"}
		return as(t, "crossplane").Create(t.Context(), db, client.DryRunAll)
	})
}
