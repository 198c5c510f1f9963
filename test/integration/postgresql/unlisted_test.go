package postgresql

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	composites "github.com/ryuvia/provider-terdut/apis/v1alpha1"
)

// TestUnlistedLoginIsDisabled gives the registry row of a login the states that restores and adoptions leave.
func TestUnlistedLoginIsDisabled(t *testing.T) {
	r, elsewhere := newRotated(t, "shop_swept", time.Hour), newRotated(t, "swept_elsewhere", time.Hour)
	l := r.addLogin(t, v1alpha1.AccessOwner)
	r.completeRotation(t)
	previous, current := r.session(t, r.db.Name, firstPassword), r.session(t, r.username, r.password)
	tenant := &composites.Tenant{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "swept", UID: "tenant"}}
	if err := errors.Join(composites.AddToScheme(r.kube.Scheme()), r.kube.Create(t.Context(), tenant)); err != nil {
		t.Fatal(err)
	}
	change(t, r.cluster, r.db, func(db *v1alpha1.PGDatabase) {
		db.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(tenant, composites.TenantGroupVersionKind)}
	})
	register := func(columns, names string) {
		execute(t, "terdut", fmt.Sprintf("UPDATE terdut_registry.object SET %s WHERE name LIKE '%s'", columns, names))
	}
	check := func(when string, disabled bool) {
		t.Helper()
		execute(t, "postgres", "ALTER ROLE shop_swept_login LOGIN VALID UNTIL 'infinity'")
		session := r.session(t, l.Name, firstPassword)
		r.probe(t, v1alpha1.ReasonProbed)
		pc, want := &v1alpha1.ClusterProviderConfig{}, []v1alpha1.UnlistedLogin(nil)
		if disabled {
			want = []v1alpha1.UnlistedLogin{{Role: l.Name, Tenant: "shop/swept"}}
		}
		if err := r.kube.Get(t.Context(), client.ObjectKey{Name: "default"}, pc); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, pc.Status.UnlistedLogins); diff != "" {
			t.Fatalf("%s: -want, +got:\n%s", when, diff)
		}
		if disabled {
			r.revoked(t, session)
		} else {
			stillOpen(t, session)
		}
	}

	register("owner_uid = 'tenant', owner_name = 'swept'", "shop_swept%")
	// The Go type of a Tenant has no resourceRefs, so this object stands in for it.
	composite := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "example.org/v1", "kind": "Composite", "metadata": map[string]any{"namespace": "shop", "name": "swept", "uid": "tenant"},
		"spec": map[string]any{"resourceRefs": []any{map[string]any{"apiVersion": v1alpha1.SchemeGroupVersion.String(), "kind": "PGLogin", "name": l.Name}}},
	}}
	if err := r.kube.Create(t.Context(), composite); err != nil {
		t.Fatal(err)
	}
	change(t, r.cluster, l, func(l *v1alpha1.PGLogin) {
		l.OwnerReferences, l.Spec.ForProvider.LoginCheck = []metav1.OwnerReference{*metav1.NewControllerRef(composite, composite.GroupVersionKind())}, nil
	})
	r.expect(t, l, xpv2.ReasonAvailable)
	check("its PGLogin is composed", false)
	change(t, r.cluster, composite, func(o *unstructured.Unstructured) { delete(o.Object, "spec") })
	_ = r.reconcile(t, l)
	check("its PGLogin is no longer composed", true)
	if _ = r.reconcile(t, l); r.accepts(t, l.Name, firstPassword) {
		t.Fatal("the PGLogin has enabled its role again")
	}

	register("state = 'created'", l.Name)
	change(t, r.cluster, l, func(l *v1alpha1.PGLogin) { l.Finalizers = nil })
	r.delete(t, l)
	change(t, r.cluster, tenant, func(o *composites.Tenant) { o.Spec.Logins = []composites.TenantLogin{{Name: "login"}} })
	check("the Tenant lists it", false)
	change(t, r.cluster, tenant, func(o *composites.Tenant) { o.Spec.Logins = nil })
	allow := func(actions ...xpv2.ManagementAction) {
		change(t, r.cluster, r.db, func(db *v1alpha1.PGDatabase) { db.Spec.ManagementPolicies = actions })
	}
	allow(xpv2.ManagementActionObserve, xpv2.ManagementActionDelete)
	check("the management policies forbid updates", false)
	allow(xpv2.ManagementActionAll)
	check("a restore has brought it back", true)

	register("owner_uid = 'earlier', state = 'retained'", l.Name)
	check("an earlier Tenant retained it", true)
	register("control_plane = 'other', state = 'created'", l.Name)
	check("the database came from another control plane", true)
	register("control_plane = 'other', owner_uid = 'earlier', owner_name = 'swept'", elsewhere.db.Name)
	check("it belongs to a Tenant with the same name in another control plane", false)

	register("control_plane = 'here', owner_uid = holder", l.Name)
	check("it never had a Tenant", false)
	register("owner_uid = 'tenant', state = 'retained'", "shop_swept%")
	check("the database is retained", false)

	register("state = 'created'", "shop_swept%")
	execute(t, "terdut", "UPDATE terdut_registry.heartbeat SET beat = beat + interval '1 hour' WHERE config = '"+t.Name()+"'")
	r.probe(t, v1alpha1.ReasonRestoredCopy)
	if !r.accepts(t, l.Name, firstPassword) {
		t.Error("a restored copy of the cluster has disabled a login of the original")
	}
	stillOpen(t, previous)
	stillOpen(t, current)
}

// TestAdoptionDisablesUnlistedLogins verifies that a Tenant that returns with fewer logins does not wait
// for the probe of the provider config.
func TestAdoptionDisablesUnlistedLogins(t *testing.T) {
	r := newRotated(t, "shop_returns", time.Hour)
	unlisted, listed := r.addLogin(t, v1alpha1.AccessReadOnly), r.login(t, "shop_returns_listed", r.db.Name, v1alpha1.AccessReadOnly)
	r.expect(t, listed, xpv2.ReasonAvailable)
	ended, kept := r.session(t, unlisted.Name, firstPassword), r.session(t, listed.Name, firstPassword)
	for _, l := range []*v1alpha1.PGLogin{unlisted, listed} {
		change(t, r.cluster, l, func(l *v1alpha1.PGLogin) { l.Finalizers = nil })
		r.delete(t, l)
	}
	execute(t, "terdut", "UPDATE terdut_registry.object SET owner_uid = 'departed', owner_name = 'returns', state = 'retained' WHERE name LIKE 'shop_returns%'")

	tenant := &composites.Tenant{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "returns"}}
	tenant.Spec.Logins = []composites.TenantLogin{{Name: "listed"}}
	// The Go type of a Tenant has no resourceRefs, so an XTenant controls the PGDatabase.
	composite := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": composites.SchemeGroupVersion.String(), "kind": "XTenant", "metadata": map[string]any{"namespace": "shop", "name": "returns", "uid": "new"},
		"spec": map[string]any{"resourceRefs": []any{map[string]any{"apiVersion": v1alpha1.SchemeGroupVersion.String(), "kind": "PGDatabase", "name": r.db.Name}}},
	}}
	if err := errors.Join(composites.AddToScheme(r.kube.Scheme()), r.kube.Create(t.Context(), tenant), r.kube.Create(t.Context(), composite)); err != nil {
		t.Fatal(err)
	}
	change(t, r.cluster, &v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: "default"}}, func(pc *v1alpha1.ClusterProviderConfig) {
		pc.Spec.Adoptions = []v1alpha1.Adoption{{Database: r.db.Name}}
		pc.Spec.Adoptions[0].From, pc.Spec.Adoptions[0].To = "departed", "shop/returns"
	})
	change(t, r.cluster, r.db, func(db *v1alpha1.PGDatabase) {
		db.OwnerReferences, db.Spec.ForProvider.LoginCheck = []metav1.OwnerReference{*metav1.NewControllerRef(composite, composite.GroupVersionKind())}, nil
	})
	r.expect(t, r.db, xpv2.ReasonAvailable)
	r.revoked(t, ended)
	stillOpen(t, kept)
}
