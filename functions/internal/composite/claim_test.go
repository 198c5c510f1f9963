package composite_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"

	"github.com/ryuvia/provider-terdut/functions/internal/claimtest"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// object returns a struct with changes.
func object(t *testing.T, obj map[string]any, mods ...func(map[string]any)) *structpb.Struct {
	t.Helper()
	for _, m := range mods {
		m(obj)
	}
	s, err := structpb.NewStruct(obj)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// set changes a field of a section, for example metadata.
func set(section, field string, value any) func(map[string]any) {
	return func(obj map[string]any) {
		if obj[section] == nil {
			obj[section] = map[string]any{}
		}
		obj[section].(map[string]any)[field] = value
	}
}

// bound returns a reference to a composite resource for spec.resourceRef of a claim.
func bound(apiVersion, kind, name string) map[string]any {
	return map[string]any{"apiVersion": apiVersion, "kind": kind, "name": name}
}

func unset(section, field string) func(map[string]any) {
	return func(obj map[string]any) { delete(obj[section].(map[string]any), field) }
}

// tenant returns a namespaced composite resource with generation 7.
func tenant(t *testing.T) *structpb.Struct {
	t.Helper()
	return object(t, map[string]any{
		"apiVersion": "terdut.ryuvia.com/v1alpha1", "kind": "Tenant",
		"metadata": map[string]any{"namespace": "shop", "name": "orders", "uid": "claim-uid", "generation": 7},
		"spec":     map[string]any{"crossplane": map[string]any{}, "database": "shop"},
	})
}

// TestRequireClaim verifies that a function requires the claim of a cluster-scoped composite
// resource.
func TestRequireClaim(t *testing.T) {
	type mod = func(*fnv1.RunFunctionRequest)
	composites := func(mods ...func(map[string]any)) mod {
		return func(r *fnv1.RunFunctionRequest) {
			r.Observed.Composite.Resource = object(t, r.GetObserved().GetComposite().GetResource().AsMap(), mods...)
		}
	}
	namespaced := &fnv1.RunFunctionRequest{Observed: &fnv1.State{Composite: &fnv1.Resource{Resource: tenant(t)}}}
	type want struct {
		known, asked bool
		err          string
	}
	cases := map[string]struct {
		reason string
		req    *fnv1.RunFunctionRequest
		mod    mod
		want   want
	}{
		"Namespaced": {reason: "It has no claim.", req: namespaced, want: want{known: true}},
		"First": {
			reason: "Crossplane has not fetched the claim yet.", req: claimtest.Request(namespaced),
			mod: func(r *fnv1.RunFunctionRequest) { r.RequiredResources = nil }, want: want{asked: true},
		},
		"Known": {reason: "Crossplane has fetched the claim.", req: claimtest.Request(namespaced), want: want{known: true, asked: true}},
		"Absent": {reason: "The claim does not exist.", req: claimtest.Request(namespaced),
			mod: func(r *fnv1.RunFunctionRequest) { r.RequiredResources["claim"] = nil }, want: want{known: true, asked: true}},
		"NoClaim": {
			reason: "There is no namespace for composed resources.", req: claimtest.Request(namespaced), mod: composites(unset("spec", "claimRef")),
			want: want{err: "spec.claimRef: required for a cluster-scoped composite resource, because composed resources are in the namespace of the claim"},
		},
		"HalfAClaim": {
			reason: "The reference is incomplete.", req: claimtest.Request(namespaced), mod: composites(set("spec", "claimRef", map[string]any{"name": "orders"})),
			want: want{err: "spec.claimRef: must have apiVersion, kind, namespace and name"},
		},
		"OtherGroup": {
			reason: "The function must not read a Secret.", req: claimtest.Request(namespaced),
			mod:  composites(set("spec", "claimRef", map[string]any{"apiVersion": "v1", "kind": "Secret", "namespace": "shop", "name": "orders-db"})),
			want: want{err: "spec.claimRef.apiVersion: must have the API group of the composite resource"},
		},
		"Old": {
			reason: "Crossplane would delete all composed resources.", req: claimtest.Request(namespaced),
			mod:  func(r *fnv1.RunFunctionRequest) { r.Meta.Capabilities = nil },
			want: want{err: "claims need a version of Crossplane that supports required resources"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if tc.mod != nil {
				tc.mod(tc.req)
			}
			rsp := &fnv1.RunFunctionResponse{}
			known, err := composite.RequireClaim(tc.req, rsp)
			got := want{known: known}
			if err != nil {
				got.err = err.Error()
			}
			if s := rsp.GetRequirements().GetResources()["claim"]; s != nil {
				got.asked = true
				if diff := cmp.Diff([]string{"terdut.ryuvia.com/v1alpha1", "Tenant", "shop", "orders"},
					[]string{s.GetApiVersion(), s.GetKind(), s.GetNamespace(), s.GetMatchName()}); diff != "" {
					t.Errorf("%s\nrequirement: -want, +got:\n%s", tc.reason, diff)
				}
			}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(want{})); diff != "" {
				t.Errorf("%s\nRequireClaim(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestSubjectOfClaim verifies that the subject is the claim if it refers to the composite resource,
// and that it has a generation only if both have the same spec.
func TestSubjectOfClaim(t *testing.T) {
	type want struct {
		name       types.NamespacedName
		uid, xr    types.UID
		generation int64
		earlier    int64 // Result of Previous(9).
		err        string
	}
	orders := types.NamespacedName{Namespace: "shop", Name: "orders"}
	cases := map[string]struct {
		reason  string
		xr      []func(map[string]any)
		claim   []func(map[string]any)
		noClaim bool
		want    want
	}{
		"Agree": {
			reason: "Claim and composite resource have the same spec.",
			want:   want{name: orders, uid: "claim-uid", xr: claimtest.UID, generation: 7, earlier: 9},
		},
		"Newer": {
			reason: "The claim has changed, but the composite resource has not.",
			claim:  []func(map[string]any){set("spec", "database", "other"), set("metadata", "generation", 12)},
			want:   want{name: orders, uid: "claim-uid", xr: claimtest.UID, earlier: 9},
		},
		"Edited": {
			reason: "A user has changed the composite resource.", xr: []func(map[string]any){set("spec", "database", "other")},
			want: want{name: orders, uid: "claim-uid", xr: claimtest.UID, earlier: 0},
		},
		"CrossplaneFields": {
			reason: "Fields of Crossplane do not count.",
			xr: []func(map[string]any){set("spec", "resourceRefs", []any{map[string]any{"name": "x"}}),
				set("spec", "compositionRevisionRef", map[string]any{"name": "r-1"})},
			claim: []func(map[string]any){set("spec", "compositeDeletePolicy", "Background"), set("spec", "writeConnectionSecretToRef", map[string]any{"name": "x"})},
			want:  want{name: orders, uid: "claim-uid", xr: claimtest.UID, generation: 7, earlier: 9},
		},
		"Gone": {reason: "The claim does not exist.", noClaim: true, want: want{err: `spec.claimRef: Tenant "orders" does not exist in namespace "shop"`}},
		"Other": {reason: "The claim is another object.", claim: []func(map[string]any){set("metadata", "namespace", "bank")},
			want: want{err: "claim: does not match spec.claimRef"}},
		"Unbound": {
			reason: "The claim refers to another composite resource.",
			claim:  []func(map[string]any){set("spec", "resourceRef", bound("terdut.ryuvia.com/v1alpha1", "XTenant", "orders-other"))},
			want:   want{err: `claim: spec.resourceRef does not refer to this composite resource, "orders-x7k2p"`},
		},
		"OtherKind": {
			reason: "The claim refers to another kind.",
			claim:  []func(map[string]any){set("spec", "resourceRef", bound("terdut.ryuvia.com/v1alpha1", "XThing", "orders-x7k2p"))},
			want:   want{err: `claim: spec.resourceRef does not refer to this composite resource, "orders-x7k2p"`},
		},
		"OtherGroup": {
			reason: "The claim refers to another API group.",
			claim:  []func(map[string]any){set("spec", "resourceRef", bound("example.org/v1alpha1", "XTenant", "orders-x7k2p"))},
			want:   want{err: `claim: spec.resourceRef does not refer to this composite resource, "orders-x7k2p"`},
		},
		"OtherVersion": {
			reason: "The version can differ.", claim: []func(map[string]any){set("spec", "resourceRef", bound("terdut.ryuvia.com/v1beta1", "XTenant", "orders-x7k2p"))},
			want: want{name: orders, uid: "claim-uid", xr: claimtest.UID, generation: 7, earlier: 9},
		},
		"NeverBound": {
			reason: "A recreated claim has no reference yet.", claim: []func(map[string]any){unset("spec", "resourceRef")},
			want: want{err: `claim: spec.resourceRef does not refer to this composite resource, "orders-x7k2p"`},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			xr, claim := claimtest.Convert(tenant(t))
			xr = object(t, xr.AsMap(), tc.xr...)
			required := map[string][]*structpb.Struct{"claim": {object(t, claim.AsMap(), tc.claim...)}}
			if tc.noClaim {
				required["claim"] = nil
			}
			s, err := composite.SubjectOf(xr, required)
			got := want{name: s.NamespacedName, uid: s.UID, xr: s.Composite, generation: s.Generation}
			if err != nil {
				got.err = err.Error()
			} else {
				got.earlier = s.ReportableGeneration(9)
			}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(want{})); diff != "" {
				t.Errorf("%s\nSubjectOf(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestObserveNamespace verifies that a composed resource in another namespace is an error.
// Otherwise, a claim that takes over a composite resource could read data of the previous claim.
func TestObserveNamespace(t *testing.T) {
	xr, claim := claimtest.Convert(tenant(t))
	for namespace, want := range map[string]string{
		"shop": "", "bank": `observed resource "database": metadata.namespace: must be "shop"`,
		"": `observed resource "database": metadata.namespace: must be "shop"`,
	} {
		database := object(t, map[string]any{"kind": "PGDatabase", "metadata": map[string]any{"name": "orders", "namespace": namespace}})
		b, err := composite.NewBuilder(composite.Input{
			Composite: xr, Observed: map[string]*structpb.Struct{"database": database}, Required: map[string][]*structpb.Struct{"claim": {claim}},
		}, &map[string]any{})
		if err != nil {
			t.Fatal(err)
		}
		o := composite.Get[struct{}, struct{}](b, "database", schema.GroupVersionKind{Kind: "PGDatabase"})
		got := ""
		if b.Err != nil {
			got = b.Err.Error()
		}
		if got != want || (o.Metadata.Name != "") != (want == "") {
			t.Errorf("namespace %q: want error %q, got %q and %v", namespace, want, got, o.Object)
		}
	}
}

// TestObservedGeneration verifies that status.observedGeneration is never a generation of the claim
// whose spec the composite resource does not have.
func TestObservedGeneration(t *testing.T) {
	ready := []any{map[string]any{"type": "Ready", "status": "True", "reason": "Available", "lastTransitionTime": "2026-01-02T03:04:05Z"}}
	cases := map[string]struct {
		reason   string
		claim    []func(map[string]any)
		previous int
		ready    bool
		want     int64
	}{
		"Ready":    {reason: "Both have the same spec.", ready: true, want: 7},
		"NotReady": {reason: "Both have the same spec.", want: 7},
		"ClaimReady": {
			reason: "The claim still has Ready for the previous generation.",
			claim:  []func(map[string]any){set("status", "conditions", ready)}, previous: 6, want: 6,
		},
		"ClaimReadyAgain": {reason: "The claim is ready again.", claim: []func(map[string]any){set("status", "conditions", ready)}, previous: 6, ready: true,
			want: 7},
		"ClaimReadyAtFirst": {reason: "There is no previous generation.", claim: []func(map[string]any){set("status", "conditions", ready)}, want: 7},
		"Newer": {reason: "The composite resource still has the previous spec.",
			claim: []func(map[string]any){set("spec", "database", "other"), set("metadata", "generation", 8)}, previous: 7, ready: true, want: 7},
		"Unknown": {reason: "There is no previous generation, and the specs differ.", claim: []func(map[string]any){set("spec", "database", "other")},
			ready: true},
		"Recreated": {
			reason: "The previous generation is that of a deleted claim with the same name.",
			claim:  []func(map[string]any){set("spec", "database", "other"), set("metadata", "generation", 3)}, previous: 7, ready: true,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			xr, claim := claimtest.Convert(tenant(t))
			xr = object(t, xr.AsMap(), set("status", "observedGeneration", tc.previous))
			s, err := composite.SubjectOf(xr, map[string][]*structpb.Struct{"claim": {object(t, claim.AsMap(), tc.claim...)}})
			if err != nil {
				t.Fatal(err)
			}
			if got := composite.ObservedGeneration(xr, s, tc.ready); got != tc.want {
				t.Errorf("%s\nObservedGeneration(...): want %d, got %d", tc.reason, tc.want, got)
			}
		})
	}
}

// TestPausedClaim verifies that the status does not wait for the conditions of a paused claim.
func TestPausedClaim(t *testing.T) {
	condition := func(status string) []any {
		return []any{map[string]any{"type": "DatabaseReady", "status": status, "reason": "Available", "lastTransitionTime": "2026-01-02T03:04:05Z"}}
	}
	for paused, want := range map[string]bool{"true": true, "false": false} {
		xr, claim := claimtest.Convert(tenant(t))
		xr = object(t, xr.AsMap(), set("status", "conditions", condition("True")))
		claim = object(t, claim.AsMap(), set("status", "conditions", condition("False")),
			set("metadata", "annotations", map[string]any{"crossplane.io/paused": paused}))
		s, err := composite.SubjectOf(xr, map[string][]*structpb.Struct{"claim": {claim}})
		if err != nil {
			t.Fatal(err)
		}
		c := &composite.Composition{
			Conditions: []composite.Condition{{Type: "DatabaseReady", Status: "True", Reason: "Available"}}, Status: map[string]any{"phase": "Ready"},
		}
		if c.KeepStatusWhileConditionsChange(xr, s); (c.Status["phase"] == "Ready") != want {
			t.Errorf("paused %s: got status %v, want the new one: %t", paused, c.Status, want)
		}
	}
}
