// Package claimtest converts requests for a namespaced composite resource to requests for a claim
// with the same manifest. The responses must be the same.
package claimtest

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
)

// Metadata of the cluster-scoped composite resource. It differs from the claim's.
const (
	suffix     = "-x7k2p"
	UID        = "c1a1e000-0000-4000-8000-00000000c1a1"
	Generation = 91
)

// Convert returns the cluster-scoped composite resource and the claim for a namespaced composite
// resource.
func Convert(namespaced *structpb.Struct) (xr, claim *structpb.Struct) {
	obj := namespaced.AsMap()
	metadata := section(obj, "metadata")
	kind, _ := obj["kind"].(string)
	name, _ := metadata["name"].(string)
	xrKind, xrName := "X"+kind, name+suffix

	// Both objects have the user's spec. Crossplane's own fields are at its top level.
	spec := section(obj, "spec")
	delete(spec, "crossplane")
	spec["compositionRef"] = map[string]any{"name": "composition"}

	// The claim is the original object with a reference to the composite resource.
	claimSpec := maps.Clone(spec)
	claimSpec["resourceRef"] = map[string]any{"apiVersion": obj["apiVersion"], "kind": xrKind, "name": xrName}
	obj["spec"] = claimSpec
	claim = structOf(obj) // A deep copy.

	// The composite resource has its own kind and metadata, and a reference to the claim.
	namespace := metadata["namespace"]
	spec["claimRef"] = map[string]any{"apiVersion": obj["apiVersion"], "kind": kind, "namespace": namespace, "name": name}
	spec["resourceRefs"] = []any{}
	delete(metadata, "namespace")
	metadata["name"], metadata["uid"], metadata["generation"] = xrName, UID, Generation
	metadata["labels"] = map[string]any{"crossplane.io/claim-name": name, "crossplane.io/claim-namespace": namespace, "crossplane.io/composite": xrName}
	obj["kind"], obj["metadata"], obj["spec"] = xrKind, metadata, spec
	return structOf(obj), claim
}

// Request converts a request. The new request has the claim as a required resource.
func Request(namespaced *fnv1.RunFunctionRequest) *fnv1.RunFunctionRequest {
	req := proto.CloneOf(namespaced)
	original := req.GetObserved().GetComposite().GetResource()
	xr, claim := Convert(original)
	req.Observed.Composite.Resource = xr
	uid := section(original.AsMap(), "metadata")["uid"]
	for _, r := range req.GetObserved().GetResources() {
		r.Resource = changeOwner(r.GetResource(), uid)
	}
	required := map[string]*fnv1.Resources{"claim": {Items: []*fnv1.Resource{{Resource: claim}}}}
	for name, rs := range req.GetRequiredResources() {
		for _, r := range rs.GetItems() {
			r.Resource = changeOwner(r.GetResource(), uid)
		}
		required[name] = rs
	}
	req.RequiredResources = required
	if req.GetMeta() == nil {
		req.Meta = &fnv1.RequestMeta{}
	}
	req.Meta.Capabilities = []fnv1.Capability{fnv1.Capability_CAPABILITY_CAPABILITIES, fnv1.Capability_CAPABILITY_REQUIRED_RESOURCES}
	return req
}

// changeOwner changes the owner references for this UID to the cluster-scoped composite resource.
func changeOwner(s *structpb.Struct, uid any) *structpb.Struct {
	obj := s.AsMap()
	refs, _ := section(obj, "metadata")["ownerReferences"].([]any)
	for _, r := range refs {
		if r, ok := r.(map[string]any); ok && r["uid"] == uid {
			r["uid"] = UID
		}
	}
	return structOf(obj)
}

func section(obj map[string]any, field string) map[string]any {
	s, _ := obj[field].(map[string]any)
	if s == nil {
		s = map[string]any{}
	}
	return s
}

func structOf(obj map[string]any) *structpb.Struct {
	s, err := structpb.NewStruct(obj)
	if err != nil {
		panic(err) // Invalid test data.
	}
	return s
}

// SameResponse verifies that a function has the same response for a claim. It skips invalid
// requests: those with an incomplete manifest, or with an input, which no function accepts.
func SameResponse(tb testing.TB, f fnv1.FunctionRunnerServiceServer, namespaced *fnv1.RunFunctionRequest, want *fnv1.RunFunctionResponse) {
	tb.Helper()
	xr := namespaced.GetObserved().GetComposite().GetResource().AsMap()
	metadata := section(xr, "metadata")
	for _, v := range []any{xr["apiVersion"], xr["kind"], metadata["namespace"], metadata["name"], metadata["uid"]} {
		if s, ok := v.(string); !ok || s == "" {
			return
		}
	}
	if _, ok := xr["spec"].(map[string]any); !ok || namespaced.GetInput() != nil {
		return
	}
	got, err := f.RunFunction(tb.Context(), Request(namespaced))
	if err != nil {
		tb.Fatalf("with a claim: unexpected error: %v", err)
	}
	got = proto.CloneOf(got)
	// The response for a claim has a warning for the claim right before the fatal result, which is
	// the last result. Verify that warning, and remove it before the comparison.
	isFatal := func(r *fnv1.Result) bool { return r.GetSeverity() == fnv1.Severity_SEVERITY_FATAL }
	if i := slices.IndexFunc(want.GetResults(), isFatal); i >= 0 {
		warning, fatal := got.GetResults()[i], want.GetResults()[i]
		if warning.GetTarget() != fnv1.Target_TARGET_COMPOSITE_AND_CLAIM || warning.GetMessage() != fatal.GetMessage() {
			tb.Errorf("with a claim: got event %q, want %q", warning, fatal.GetMessage())
		}
		got.Results = slices.Delete(got.GetResults(), i, i+1)
	}
	// Only the response for a claim requires the claim. Remove that before the comparison.
	required := got.GetRequirements().GetResources()
	if required["claim"] == nil {
		tb.Fatal("with a claim: the claim is not required")
	}
	delete(required, "claim")
	if len(required) == 0 {
		got.Requirements = nil
	}
	if !proto.Equal(want, got) { // Much faster than cmp.Diff.
		tb.Errorf("with a claim: -namespaced, +got:\n%s", cmp.Diff(want, got, protocmp.Transform()))
	}
}
