package packages

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	accessv1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/access/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

// configured has the specs of the provider configs, to recreate them.
type configured struct {
	pg  postgresqlv1alpha1.ClusterProviderConfigSpec
	bao openbaov1alpha1.ClusterProviderConfigSpec
}

// configs returns the current specs.
func configs(t *testing.T) configured {
	t.Helper()
	pg, bao := configObjects()
	get(t, pg)
	get(t, bao)
	return configured{pg: pg.Spec, bao: bao.Spec}
}

func configObjects() (*postgresqlv1alpha1.ClusterProviderConfig, *openbaov1alpha1.ClusterProviderConfig) {
	name := metav1.ObjectMeta{Name: "default"}
	return &postgresqlv1alpha1.ClusterProviderConfig{ObjectMeta: name}, &openbaov1alpha1.ClusterProviderConfig{ObjectMeta: name}
}

// restore creates or resets the provider configs.
func (c configured) restore(t *testing.T) {
	t.Helper()
	c.write(t, nil, nil)
}

// write creates or updates the provider configs, with adoptions.
func (c configured) write(t *testing.T, databases []postgresqlv1alpha1.Adoption, secrets []openbaov1alpha1.Adoption) {
	t.Helper()
	p.Eventually(t, "provider configs to be healthy", func(ctx context.Context) error {
		pg, bao := configObjects()
		for _, o := range []client.Object{pg, bao} {
			err := p.Client.Get(ctx, client.ObjectKeyFromObject(o), o)
			if client.IgnoreNotFound(err) != nil {
				return err
			}
			if o.GetDeletionTimestamp() != nil {
				return fmt.Errorf("%T is being deleted", o)
			}
			pg.Spec, bao.Spec = c.pg, c.bao
			pg.Spec.Adoptions, bao.Spec.Adoptions = databases, secrets
			if err == nil {
				err = p.Client.Update(ctx, o)
			} else {
				err = p.Client.Create(ctx, o)
			}
			if err != nil {
				return err
			}
		}
		for _, c := range []xpv2.Condition{pg.GetCondition(postgresqlv1alpha1.TypeHealthy), bao.GetCondition(openbaov1alpha1.TypeHealthy)} {
			if c.Status != corev1.ConditionTrue {
				return fmt.Errorf("condition Healthy is False with reason %s: %s", c.Reason, c.Message)
			}
		}
		return nil
	})
}

// tenants are two Tenants: stay has deletionPolicy Retain, and leave has Delete.
type tenants struct {
	ns          string
	stay, leave *unstructured.Unstructured
	// secret and uid are of Tenant stay.
	secret map[string][]byte
	uid    types.UID
	// access has the OpenBao paths of the policy and the role of Tenant leave.
	access []string
	// had has the facts about both databases and KV secrets when the Tenants were Ready.
	had map[string]facts
}

// createTenants creates both Tenants and waits until they are Ready.
func createTenants(t *testing.T, ns string) *tenants {
	t.Helper()
	namespace(t, ns)
	l := &tenants{ns: ns, stay: tenant(ns, "stay"), leave: tenant(ns, "leave"), had: map[string]facts{}}
	applyTenant(t, ns, "stay", "Retain")
	p.Applyf(t, "apiVersion: terdut.ryuvia.com/v1alpha1\nkind: Tenant\nmetadata: {namespace: %s, name: leave}\n"+
		"spec: {deletionPolicy: Delete, access: {kubernetes: {}}}", ns)
	p.Applyf(t, shelf, ns)
	isReady(t, l.stay, l.leave)
	l.access = accessOf(t, ns)
	if there := l.accessLeft(t); len(there) != 2 {
		t.Fatalf("want a policy and a role for Tenant leave, got %v", there)
	}
	l.secret, l.uid = secretData(t, ns, "stay-db"), l.stay.GetUID()
	store(t, l.secret)
	for _, u := range []*unstructured.Unstructured{l.stay, l.leave} {
		l.had[u.GetName()] = l.outside(t, u)
		if len(l.had[u.GetName()]) != 5 {
			t.Fatalf("Tenant %s is incomplete: %v", u.GetName(), l.had[u.GetName()])
		}
	}
	return l
}

// shelf is a Policy without a Tenant.
const shelf = `
apiVersion: access.openbao.terdut.ryuvia.com/v1alpha1
kind: Policy
metadata: {namespace: %s, name: shelf}
spec:
  forProvider: {policy: 'path "kv/data/shelf" { capabilities = ["read"] }'}
  providerConfigRef: {kind: ClusterProviderConfig, name: default}
`

// accessOf returns the OpenBao paths of the policies and roles of the Tenants in a namespace.
func accessOf(t *testing.T, ns string) []string {
	t.Helper()
	policies, roles := &accessv1alpha1.PolicyList{}, &accessv1alpha1.KubernetesAuthRoleList{}
	if err := errors.Join(p.Client.List(t.Context(), policies, client.InNamespace(ns)), p.Client.List(t.Context(), roles, client.InNamespace(ns))); err != nil {
		t.Fatal(err)
	}
	var paths []string
	for i := range policies.Items {
		if metav1.GetControllerOf(&policies.Items[i]) != nil {
			paths = append(paths, "sys/policies/acl/"+meta.GetExternalName(&policies.Items[i]))
		}
	}
	for i := range roles.Items {
		paths = append(paths, "auth/"+local.KubernetesAuth+"/role/"+meta.GetExternalName(&roles.Items[i]))
	}
	return paths
}

// accessLeft returns the policies and roles that still exist.
func (l *tenants) accessLeft(t *testing.T) []string {
	t.Helper()
	var left []string
	for _, path := range l.access {
		s, err := p.Plane.OpenBao.Root().Logical().ReadWithContext(t.Context(), path)
		if err != nil {
			t.Fatalf("cannot read %s: %v", path, err)
		}
		if s != nil {
			left = append(left, path)
		}
	}
	return left
}

func (l *tenants) outside(t *testing.T, u *unstructured.Unstructured) facts {
	t.Helper()
	return outside(t, l.ns+"_"+u.GetName(), "tenants/"+l.ns+"/"+u.GetName())
}

// untouched verifies that the Tenants and their data have not changed.
func (l *tenants) untouched(t *testing.T) {
	t.Helper()
	for _, u := range []*unstructured.Unstructured{l.stay, l.leave} {
		same(t, "data of Tenant "+u.GetName(), l.had[u.GetName()], l.outside(t, u))
	}
	get(t, l.stay)
	if l.stay.GetUID() != l.uid {
		t.Error("the Tenant was recreated")
	}
	stored(t, l.secret)
}

// restored waits until the composed resources of both Tenants are recreated and Ready.
func (l *tenants) restored(t *testing.T) {
	t.Helper()
	for _, gvk := range []schema.GroupVersionKind{postgresqlv1alpha1.PGDatabaseGroupVersionKind, openbaov1alpha1.BaoSecretGroupVersionKind} {
		p.Eventually(t, gvk.Kind+" of each Tenant to be Ready", func(ctx context.Context) error {
			is := &unstructured.UnstructuredList{}
			is.SetGroupVersionKind(gvk)
			if err := p.Client.List(ctx, is, client.InNamespace(l.ns)); err != nil {
				return err
			}
			if len(is.Items) != 2 {
				return fmt.Errorf("found %d, want 2", len(is.Items))
			}
			return errors.Join(ready(ctx, &is.Items[0]), ready(ctx, &is.Items[1]))
		})
	}
	isReady(t, l.stay, l.leave)
}

// gone verifies that the data of Tenant leave is deleted, and that the data of Tenant stay has not
// changed.
func (l *tenants) gone(t *testing.T) {
	t.Helper()
	if left := l.outside(t, l.leave); len(left) > 0 {
		t.Errorf("not deleted: %v", left)
	}
	if left := l.accessLeft(t); len(left) > 0 {
		t.Errorf("not deleted: %v", left)
	}
	same(t, "retained data", l.had["stay"], l.outside(t, l.stay))
	stored(t, l.secret)
}

// takeOver recreates Tenant stay. It gets the retained data only after an administrator has allowed
// the adoption.
func (l *tenants) takeOver(t *testing.T, c configured) {
	t.Helper()
	applyTenant(t, l.ns, "stay", "Retain")
	l.stay = tenant(l.ns, "stay")
	p.Eventually(t, "the new Tenant to report Conflict with the owner", func(ctx context.Context) error {
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(l.stay), l.stay); err != nil {
			return err
		}
		if c := onplane.Condition(l.stay, "DatabaseReady"); c.Reason != "Conflict" || !strings.Contains(c.Message, string(l.uid)) {
			return fmt.Errorf("condition is %v", c)
		}
		return nil
	})
	to := commonv1alpha1.AdoptionTarget{From: string(l.uid), To: l.ns + "/stay"}
	c.write(t,
		[]postgresqlv1alpha1.Adoption{{Database: l.ns + "_stay", AdoptionTarget: to}},
		[]openbaov1alpha1.Adoption{{Path: openbao.Mount + "/tenants/" + l.ns + "/stay", AdoptionTarget: to}})
	isReady(t, l.stay)
	same(t, "adopted data", l.had["stay"], l.outside(t, l.stay))
	if !maps.EqualFunc(l.secret, secretData(t, l.ns, "stay-db"), func(a, b []byte) bool { return string(a) == string(b) }) {
		t.Error("the new Secret is different from the old one")
	}
	stored(t, l.secret)
	c.restore(t)
}
