package owner

import (
	"context"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/test"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// cluster returns an API server with one object of each kind. Kinds that are not in the map are not
// served.
func cluster(kinds map[string]*unstructured.Unstructured) client.Reader {
	return &test.MockClient{MockGet: func(_ context.Context, k client.ObjectKey, o client.Object) error {
		kind := o.GetObjectKind().GroupVersionKind().Kind
		if kind == "Namespace" {
			return nil
		}
		found, served := kinds[kind]
		switch {
		case !served:
			return &apimeta.NoKindMatchError{}
		case found == nil || found.GetName() != k.Name:
			return kerrors.NewNotFound(schema.GroupResource{}, k.Name)
		}
		switch o := o.(type) {
		case *metav1.PartialObjectMetadata:
			o.SetUID(found.GetUID())
			o.SetDeletionTimestamp(found.GetDeletionTimestamp())
		case *unstructured.Unstructured:
			o.Object = found.DeepCopy().Object
		}
		return nil
	}}
}

// composed returns thing, controlled by XTenant orders-x with a uid.
func composed(controller types.UID, mods ...mod) *unstructured.Unstructured {
	o := thing("")
	yes := true
	o.SetOwnerReferences([]metav1.OwnerReference{{APIVersion: "terdut.example.org/v1", Kind: "XTenant", Name: "orders-x", UID: controller, Controller: &yes}})
	o.SetLabels(map[string]string{"crossplane.io/claim-name": "orders", "crossplane.io/claim-namespace": "shop"})
	created(1)(o)
	for _, m := range mods {
		m(o)
	}
	return o
}

// composite returns the composite of claim orders.
func composite(mods ...mod) *unstructured.Unstructured {
	o := tenant(clusterScoped, refers(legacy, map[string]any{"namespace": "shop"}))
	o.SetKind("XTenant")
	o.SetName("orders-x")
	o.SetUID("composite")
	_ = unstructured.SetNestedStringMap(o.Object, map[string]string{
		"apiVersion": "terdut.example.org/v1", "kind": "Tenant", "namespace": "shop", "name": "orders",
	}, "spec", "claimRef")
	for _, m := range mods {
		m(o)
	}
	return o
}

// claim returns claim orders, which refers to composite.
func claim(mods ...mod) *unstructured.Unstructured {
	o := tenant()
	o.SetUID("claim")
	created(0)(o)
	refersBack("XTenant", "orders-x")(o)
	for _, m := range mods {
		m(o)
	}
	return o
}

func refersBack(kind, name string) mod { return refersBackOf("terdut.example.org/v1", kind, name) }

func refersBackOf(apiVersion, kind, name string) mod {
	return func(o *unstructured.Unstructured) {
		_ = unstructured.SetNestedStringMap(o.Object, map[string]string{"apiVersion": apiVersion, "kind": kind, "name": name}, "spec", "resourceRef")
	}
}

func forgets(o *unstructured.Unstructured) {
	unstructured.RemoveNestedField(o.Object, "spec", "resourceRef")
}

// claims sets a field of the claim reference.
func claims(field, value string) mod {
	return func(o *unstructured.Unstructured) {
		_ = unstructured.SetNestedField(o.Object, value, "spec", "claimRef", field)
	}
}

// created sets the creation timestamp, in seconds.
func created(second int) mod {
	return func(o *unstructured.Unstructured) {
		o.SetCreationTimestamp(metav1.NewTime(time.Date(2026, 1, 1, 0, 0, second, 0, time.UTC)))
	}
}

func deleted(o *unstructured.Unstructured) {
	at := metav1.NewTime(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
	o.SetDeletionTimestamp(&at)
}

// TestOfClaim verifies that the claim owns the composed resources if claim and composite refer to
// each other.
func TestOfClaim(t *testing.T) {
	ours := Identity{UID: "claim", Namespace: "shop", Name: "orders"}
	type want struct {
		id  Identity
		err error
	}
	cases := map[string]struct {
		reason    string
		composite *unstructured.Unstructured
		claim     *unstructured.Unstructured
		want      want
	}{
		"Claim":   {reason: "The claim owns it.", composite: composite(), claim: claim(), want: want{id: ours}},
		"Deleted": {reason: "The claim owns it until it is deleted.", composite: composite(), claim: claim(deleted), want: want{id: ours}},
		"Gone":    {reason: "The claim does not exist.", composite: composite(), want: want{err: cmpopts.AnyError}},
		"NotBack": {reason: "The claim was recreated and has another composite.", composite: composite(), claim: claim(refersBack("XTenant", "orders-y")),
			want: want{err: cmpopts.AnyError}},
		"OtherKind": {
			reason: "The claim refers to a composite of another kind.", composite: composite(), claim: claim(refersBack("XThing", "orders-x")),
			want: want{err: cmpopts.AnyError},
		},
		"OtherNamespace": {
			reason: "The claim is in another namespace.", claim: claim(),
			composite: composite(claims("namespace", "bank")), want: want{err: cmpopts.AnyError},
		},
		"OtherGroup": {
			reason: "An object of another group is not a claim and is not read.", claim: claim(),
			composite: composite(claims("apiVersion", "v1")), want: want{err: cmpopts.AnyError},
		},
		"BackToOtherGroup": {
			reason: "The claim refers to a composite of another group.", composite: composite(),
			claim: claim(refersBackOf("things.example.org/v1", "XTenant", "orders-x")), want: want{err: cmpopts.AnyError},
		},
		"Namespaced": {
			reason: "A namespaced composite has no claim, even if its spec has such a field.", claim: claim(),
			composite: composite(func(o *unstructured.Unstructured) {
				o.SetNamespace("shop")
				_ = unstructured.SetNestedField(o.Object, "orders", "spec", "claimRef")
			}),
			want: want{id: Identity{UID: "composite", Namespace: "shop", Name: "orders-x"}},
		},
		"Broken": {
			reason: "The claim reference is invalid.", claim: claim(),
			composite: composite(func(o *unstructured.Unstructured) {
				_ = unstructured.SetNestedField(o.Object, "orders", "spec", "claimRef")
			}),
			want: want{err: cmpopts.AnyError},
		},
		"NoClaim": {
			reason: "A cluster-scoped composite without a claim is the owner.", claim: claim(),
			composite: composite(func(o *unstructured.Unstructured) { unstructured.RemoveNestedField(o.Object, "spec", "claimRef") }),
			want:      want{id: Identity{UID: "composite", Name: "orders-x"}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			id, err := NewResolver(cluster(map[string]*unstructured.Unstructured{"XTenant": tc.composite, "Tenant": tc.claim})).Of(t.Context(),
				composed("composite"), gvk)
			if diff := cmp.Diff(tc.want, want{id, err}, cmp.AllowUnexported(want{}), cmpopts.EquateErrors()); diff != "" {
				t.Errorf("\n%s\nOf(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestOfClaimIsLive verifies that a recreated composite has the same owner, and that a composite
// with a new claim has a new owner.
func TestOfClaimIsLive(t *testing.T) {
	kinds := map[string]*unstructured.Unstructured{"XTenant": composite(), "Tenant": claim()}
	r := NewResolver(cluster(kinds))
	ask := func(reason string, controller types.UID, want types.UID) {
		t.Helper()
		id, err := r.Of(t.Context(), composed(controller), gvk)
		if err != nil || id.UID != want {
			t.Errorf("%s: want owner %s, got %s and %v", reason, want, id.UID, err)
		}
	}
	ask("first", "composite", "claim")
	kinds["XTenant"] = composite(func(o *unstructured.Unstructured) { o.SetUID("composite 2") })
	ask("a recreated composite", "composite 2", "claim")
	kinds["Tenant"] = claim(func(o *unstructured.Unstructured) { o.SetUID("claim 2") })
	ask("a recreated claim with the same composite", "composite 2", "claim 2")

	kinds["XTenant"] = composite(func(o *unstructured.Unstructured) { unstructured.RemoveNestedField(o.Object, "spec", "claimRef") })
	ask("a composite without a claim", "composite", "composite")
	kinds["XTenant"] = composite()
	ask("a composite that got a claim", "composite", "claim 2")
}

// TestAliveWithClaim verifies that a deleted composite counts as alive while its claim will
// recreate it.
func TestAliveWithClaim(t *testing.T) {
	cases := map[string]struct {
		reason    string
		object    *unstructured.Unstructured
		composite *unstructured.Unstructured
		claim     *unstructured.Unstructured
		noClaims  bool
		want      bool
	}{
		"Alive":         {reason: "The composite creates the object again.", object: composed("composite"), composite: composite(), claim: claim(), want: true},
		"CompositeGone": {reason: "The claim recreates the composite.", object: composed("composite"), claim: claim(), want: true},
		"CompositeDeleted": {reason: "The claim recreates the composite after its deletion.", object: composed("composite"), composite: composite(deleted),
			claim: claim(), want: true},
		"CompositeRecreated": {reason: "The claim has recreated the composite.", object: composed("earlier"), composite: composite(), claim: claim(), want: true},
		"ClaimDeleted":       {reason: "The claim is being deleted.", object: composed("composite"), composite: composite(deleted), claim: claim(deleted)},
		"ClaimGone":          {reason: "The claim does not exist.", object: composed("composite")},
		"ClaimRecreated": {reason: "The recreated claim has its own composite.", object: composed("composite"),
			claim: claim(created(2), refersBack("XTenant", "orders-y"))},
		"ClaimWithout": {reason: "The recreated claim has no composite yet.", object: composed("composite"), claim: claim(created(2), forgets)},
		"ClaimTookOver": {reason: "The recreated claim refers to the previous composite.", object: composed("composite"), composite: composite(deleted),
			claim: claim(created(2)), want: true},
		"Replaced": {reason: "The claim was replaced and has another composite, which creates the object again.", object: composed("composite"),
			composite: composite(deleted), claim: claim(refersBack("XTenant", "orders-y")), want: true},
		"ReplacedNow": {reason: "The claim was replaced and will get another composite.", object: composed("composite"), claim: claim(forgets), want: true},
		"AllOfOneSecond": {reason: "Timestamps have whole seconds. In doubt nothing is deleted.", object: composed("composite"),
			claim: claim(created(1), forgets), want: true},
		"NoLabel": {reason: "The object has no label with a claim.",
			object: composed("composite", func(o *unstructured.Unstructured) { o.SetLabels(nil) }), claim: claim()},
		"ClaimsAreNotServed": {reason: "The kind of the claim does not exist.", object: composed("composite"), noClaims: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			kinds := map[string]*unstructured.Unstructured{"XTenant": tc.composite, "Tenant": tc.claim}
			if tc.noClaims {
				delete(kinds, "Tenant")
			}
			alive, err := NewResolver(cluster(kinds)).Alive(t.Context(), tc.object)
			if err != nil || alive != tc.want {
				t.Errorf("\n%s\nAlive(...): want %t, got %t and %v", tc.reason, tc.want, alive, err)
			}
		})
	}
}
