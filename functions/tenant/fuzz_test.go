package main

import (
	"cmp"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
)

// junk are invalid values for a field. Nil is an empty protobuf value.
var junk = map[string]*structpb.Value{
	"nothing": nil,
	"null":    structpb.NewNullValue(),
	"text":    structpb.NewStringValue("junk"),
	"empty":   structpb.NewStringValue(""),
	"number":  structpb.NewNumberValue(-1.5),
	"huge":    structpb.NewNumberValue(1e300),
	"nan":     structpb.NewNumberValue(math.NaN()),
	"bool":    structpb.NewBoolValue(true),
	"list":    structpb.NewListValue(&structpb.ListValue{Values: []*structpb.Value{nil, structpb.NewNullValue()}}),
	"object":  structpb.NewStructValue(&structpb.Struct{Fields: map[string]*structpb.Value{"junk": nil}}),
}

// eachField calls f for every field and list item in a struct, with a function that replaces it.
func eachField(path string, s *structpb.Struct, f func(path string, replace func(*structpb.Value))) {
	for _, k := range slices.Sorted(maps.Keys(s.GetFields())) {
		f(path+"."+k, func(v *structpb.Value) { s.Fields[k] = v })
		below := s.GetFields()[k]
		eachField(path+"."+k, below.GetStructValue(), f)
		for i, item := range below.GetListValue().GetValues() {
			f(path+"."+k+"[]", func(v *structpb.Value) { below.GetListValue().Values[i] = v })
			eachField(path+"."+k+"[]", item.GetStructValue(), f)
		}
	}
}

// checkKept verifies that the result is fatal, or that all observed resources and those of other
// functions are desired. Crossplane deletes resources that are missing.
func checkKept(t *testing.T, req *fnv1.RunFunctionRequest, rsp *fnv1.RunFunctionResponse) {
	t.Helper()
	if fatal(rsp) != "" {
		return
	}
	for _, name := range []string{"database", "credential", "external-secret"} {
		if _, observed := req.GetObserved().GetResources()[name]; observed && rsp.GetDesired().GetResources()[name] == nil {
			t.Errorf("f.RunFunction(...): %s is observed but not desired", name)
		}
	}
	for name := range req.GetDesired().GetResources() {
		if rsp.GetDesired().GetResources()[name] == nil {
			t.Errorf("f.RunFunction(...): %s of another function is missing", name)
		}
	}
}

// TestMalformedObservedState replaces each field of all observed objects with each kind of junk.
// A fatal result must name the object with the junk.
func TestMalformedObservedState(t *testing.T) {
	roots := func() map[string]*structpb.Struct {
		r := everything()
		r["xr"] = xr(with("spec.database", "a"), with("spec.owner", "b"), with("spec.secretName", "c"), with("spec.rotation.trigger", "d"))
		return r
	}
	if message := fatal(once(t, request(roots()["xr"], everything()))); message != "" {
		t.Fatalf("without junk: %s", message)
	}
	for root, original := range roots() {
		eachField(root, original, func(path string, _ func(*structpb.Value)) {
			for kind, v := range junk {
				mutated := roots()
				eachField(root, mutated[root], func(p string, replace func(*structpb.Value)) {
					if p == path {
						replace(v)
					}
				})
				composite := mutated["xr"]
				delete(mutated, "xr")
				req := request(composite, mutated)
				rsp := once(t, req)
				checkKept(t, req, rsp)
				culprit := map[string]string{"xr": "composite: ", "credential": `"credential"|BaoSecret`}[root]
				if message := fatal(rsp); message != "" && path != "xr.metadata.namespace" && !regexp.MustCompile(cmp.Or(culprit, root)).MatchString(message) {
					t.Errorf("the fatal result blames a valid object: %s", message)
				}
				if t.Failed() {
					t.Fatalf("with %s at %s", kind, path)
				}
			}
		})
	}
}

// FuzzRunFunction verifies that the function does not panic for any request.
func FuzzRunFunction(f *testing.F) {
	seed := func(req *fnv1.RunFunctionRequest) {
		b, err := proto.MarshalOptions{Deterministic: true}.Marshal(req)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	seed(&fnv1.RunFunctionRequest{})
	for _, healthy := range []*fnv1.RunFunctionRequest{request(xr(), nil), request(xr(), everything())} {
		if message := fatal(once(f, healthy)); message != "" {
			f.Fatal(message)
		}
		seed(healthy)
	}
	seed(request(xr(with("spec", []any{nil, map[string]any{}})), everything()))
	seed(request(xr(), everythingWith("database", with("status", nil))))
	seed(request(xr(), everythingWith("credential", with("spec.forProvider.data", []any{nil, 5, map[string]any{"key": "uri"}}))))
	seed(request(xr(), everythingWith("external-secret", with("spec.dataFrom", []any{nil}), with("status.conditions", []any{nil}))))
	seed(request(&structpb.Struct{Fields: map[string]*structpb.Value{"spec": nil, "metadata": {}}}, map[string]*structpb.Struct{"database": nil}))

	seed(request(xr(with("metadata.name", strings.Repeat("a.", 126)+"b"), with("metadata.generation", -1)), everything()))
	seed(request(xr(with("spec.extensions", []any{map[string]any{"name": strings.Repeat("x", 1<<16)}})), everything()))
	seed(request(xr(with("status", map[string]any{"phase": "Ready", "conditions": []any{nil, map[string]any{"type": "Ready"}}})), everything()))
	withOthers := request(xr(), everything())
	withOthers.Desired = &fnv1.State{Composite: &fnv1.Resource{}, Resources: map[string]*fnv1.Resource{"theirs": {}, "database": nil}}
	withOthers.RequiredResources = map[string]*fnv1.Resources{"x": nil}
	seed(withOthers)

	fn := newFunction()
	f.Fuzz(func(t *testing.T, b []byte) {
		req := &fnv1.RunFunctionRequest{}
		if proto.Unmarshal(b, req) != nil {
			return
		}
		rsp, err := fn.RunFunction(t.Context(), req)
		if err != nil {
			t.Fatalf("f.RunFunction(...): unexpected error: %v", err)
		}
		checkKept(t, req, rsp)
	})
}
