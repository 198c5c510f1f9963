package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/util/validation"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
)

// desiredNames returns the composition resource names of a response.
func desiredNames(rsp *fnv1.RunFunctionResponse) []string {
	return slices.Sorted(maps.Keys(rsp.GetDesired().GetResources()))
}

// compositeOf returns the TerdutTeam or the TerdutServer that observed resources belong to.
func compositeOf(observed map[string]*structpb.Struct, mods ...mod) *structpb.Struct {
	if observed[team] != nil {
		return orders(mods...)
	}
	return xr(mods...)
}

// explained reports whether a condition says why a composite is not ready.
func explained(rsp *fnv1.RunFunctionResponse) bool {
	return slices.ContainsFunc(rsp.GetConditions(), func(c *fnv1.Condition) bool { return c.GetStatus() != fnv1.Status_STATUS_CONDITION_TRUE })
}

// TestTakenNames verifies that nothing is composed while an object of another owner has a fixed
// name.
func TestTakenNames(t *testing.T) {
	theirs := map[string]*structpb.Struct{"service": wantService(), "bootstrap": wantBootstrap(), "provider-config": wantConfig()}
	owned := func(uid string, controller bool) mod {
		return with("metadata.ownerReferences", []any{map[string]any{"apiVersion": "v", "kind": "K", "name": "n", "uid": uid, "controller": controller}})
	}
	for resource, o := range theirs {
		for name, tc := range map[string]struct {
			owner mod
			taken bool
		}{
			"NoOwner":       {owner: func(map[string]any) {}, taken: true},
			"OtherOwner":    {owner: owned("another", true), taken: true},
			"NotController": {owner: owned(uid, false), taken: true},
			"Composite":     {owner: owned(uid, true)},
			"SameLabels":    {owner: with("metadata.labels", labels()), taken: true},
		} {
			t.Run(resource+name, func(t *testing.T) {
				required := allFree()
				required[resource] = found(object(o.AsMap(), tc.owner))
				rsp := run(t, request(xr(), nil, required))
				want, conflict := []string{credential}, ""
				if tc.taken {
					want = nil
					conflict = "FALSE Conflict: " + o.AsMap()["kind"].(string) + ` "oncall" belongs to another owner: create the TerdutServer again with another name.`
				}
				if diff := cmp.Diff(want, desiredNames(rsp)); diff != "" {
					t.Errorf("desired resources: -want, +got:\n%s", diff)
				}
				got := conditionOf(rsp, map[bool]string{true: "ServerReady", false: "Bootstrapped"}[resource == "service"])
				if tc.taken != strings.Contains(got, "Conflict") || tc.taken && got != conflict {
					t.Errorf("want condition %q, got %q", conflict, got)
				}
			})
		}
	}
}

// TestResourcesStayDesired verifies that composed resources stay desired when inputs are missing,
// empty or invalid.
func TestResourcesStayDesired(t *testing.T) {
	all := func(from map[string]*structpb.Struct, m mod) map[string]*structpb.Struct {
		for resource, o := range from {
			from[resource] = object(o.AsMap(), m)
		}
		return from
	}
	for name, tc := range map[string]struct {
		xr       []mod
		observed map[string]*structpb.Struct
		required map[string]*fnv1.Resources
	}{
		"NoStatus":      {observed: all(everything(), without("status"))},
		"TeamNoStatus":  {observed: all(allReady(), without("status"))},
		"Deleted":       {observed: all(everything(), with("metadata.deletionTimestamp", "2026-01-02T03:04:05Z"))},
		"TeamDeleted":   {observed: all(allReady(), with("metadata.deletionTimestamp", "2026-01-02T03:04:05Z"))},
		"ServerDown":    {observed: changed(everything(), "deployment", with("status.availableReplicas", 0))},
		"NoAccount":     {observed: changed(everything(), "bootstrap", said("Ready", "False", "BootstrapStateLost", "x", 1))},
		"NoConfig":      {observed: but(everything(), "provider-config")},
		"TeamConflict":  {observed: changed(allReady(), team, said("Ready", "False", "Conflict", "x", 1))},
		"NewGeneration": {xr: []mod{with("metadata.generation", 2), with("spec.image.tag", "v2")}, observed: everything()},
		"OtherDatabase": {xr: []mod{with("spec.database", map[string]any{"postgresClusterRef": map[string]any{"name": "pg"}})}, observed: everything()},
		"NameTaken":     {observed: but(everything(), "service"), required: map[string]*fnv1.Resources{"service": found(wantService())}},
	} {
		t.Run(name, func(t *testing.T) {
			rsp := run(t, request(compositeOf(tc.observed, tc.xr...), tc.observed, tc.required))
			if msg := fatal(rsp); msg != "" {
				t.Fatal(msg)
			}
			for resource := range tc.observed {
				if rsp.GetDesired().GetResources()[resource] == nil {
					t.Errorf("%s exists and is not desired", resource)
				}
			}
			if isReady(rsp) {
				t.Error("the TerdutServer is ready")
			}
		})
	}
}

// TestReadyTooEarly changes one resource of a TerdutServer that is ready. It must not stay
// ready.
func TestReadyTooEarly(t *testing.T) {
	stale := with("metadata.generation", 2)
	for name, observed := range map[string]map[string]*structpb.Struct{
		"DeploymentStale":    changed(everything(), "deployment", stale),
		"DeploymentOld":      changed(everything(), "deployment", with("status.updatedReplicas", 0)),
		"DeploymentTwo":      changed(everything(), "deployment", with("status.replicas", 2)),
		"DeploymentImage":    changed(everything(), "deployment", container("image", "other")),
		"ServiceSelector":    changed(everything(), "service", with("spec.selector", map[string]any{"app": "x"})),
		"NoService":          but(everything(), "service"),
		"BootstrapUnsynced":  changed(everything(), "bootstrap", said("Synced", "False", "ReconcileError", "x", 1)),
		"BootstrapStale":     changed(everything(), "bootstrap", stale),
		"BootstrapEndpoint":  changed(everything(), "bootstrap", with("spec.forProvider.endpoint", "http://elsewhere")),
		"ConfigUnhealthy":    changed(everything(), "provider-config", said("Healthy", "False", "Unauthorized", "x", 1)),
		"ConfigConsent":      changed(everything(), "provider-config", with("spec.allowedTeams.namespaces.from", "All")),
		"TeamStale":          changed(everything(), terdutTeam, stale),
		"TeamNotReady":       changed(everything(), terdutTeam, said("Ready", "False", "Creating", "", 0)),
		"TeamName":           changed(everything(), terdutTeam, with("spec.displayName", "other")),
		"TeamLabel":          changed(everything(), terdutTeam, without("metadata.labels")),
		"TeamDeleted":        changed(everything(), terdutTeam, with("metadata.deletionTimestamp", "2026-01-02T03:04:05Z")),
		"TeamMissing":        but(everything(), terdutTeam),
		"PolicyMissing":      but(allReady(), policy),
		"PolicyUnsynced":     changed(allReady(), policy, said("Synced", "False", "ReconcileError", "x", 1)),
		"PolicyReordered":    changed(allReady(), policy, with("spec.forProvider.levels", []any{levels()[1], levels()[0]})),
		"PolicyLonger":       changed(allReady(), policy, with("spec.forProvider.levels", append(levels(), levels()[0]))),
		"SwitchDeleted":      changed(allReady(), watchdog, with("metadata.deletionTimestamp", "2026-01-02T03:04:05Z")),
		"IntegrationSilent":  changed(allReady(), integration, without("status")),
		"IntegrationUnknown": changed(allReady(), integration, said("Ready", "Unknown", "Unreachable", "x", 1)),
	} {
		t.Run(name, func(t *testing.T) {
			rsp := run(t, request(compositeOf(observed), observed, map[string]*fnv1.Resources{}))
			if ttl := rsp.GetMeta().GetTtl().AsDuration(); isReady(rsp) || ttl != 5*time.Second {
				t.Errorf("ready: %t; Crossplane calls again after %v", isReady(rsp), ttl)
			}
			if !explained(rsp) {
				t.Error("all conditions are True")
			}
		})
	}
	if rsp := run(t, request(xr(without("spec.teams")), but(everything(), terdutTeam), nil)); !isReady(rsp) {
		t.Errorf("a TerdutServer without teams is not ready: %v", rsp.GetConditions())
	}
}

// TestDeterministicOutput calls the function in parallel. The same request must always have the same
// response.
func TestDeterministicOutput(t *testing.T) {
	f := newFunction()
	resources := with("spec.resources", map[string]any{"requests": map[string]any{"cpu": "1000m", "memory": "1024Mi"}})
	requests := []*fnv1.RunFunctionRequest{
		request(xr(resources), nil, allFree()), request(xr(resources), everything(), nil), request(orders(), allReady(), nil),
	}
	marshal := func(r *fnv1.RunFunctionResponse) string {
		b, err := proto.MarshalOptions{Deterministic: true}.Marshal(r)
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	var wg sync.WaitGroup
	for i := range requests {
		before := proto.CloneOf(requests[i])
		want := marshal(run(t, requests[i]))
		for range 2 {
			wg.Go(func() {
				for range 200 {
					got, err := f.RunFunction(t.Context(), requests[i])
					if err != nil || marshal(got) != want {
						t.Errorf("request %d has another response: %v", i, err)
						return
					}
				}
				if diff := cmp.Diff(before, requests[i], protocmp.Transform()); diff != "" {
					t.Errorf("request %d was changed", i)
				}
			})
		}
	}
	wg.Wait()
}

// TestComposedResourceNames verifies that names of composed resources are valid, short enough and unique for all
// names in the spec.
func TestComposedResourceNames(t *testing.T) {
	settings := map[string]any{
		"serverRef": map[string]any{"name": "oncall"},
		"integrations": []any{
			map[string]any{"name": "Ünïcode / " + strings.Repeat("x", 240), "secretName": "a"}, map[string]any{"name": "//", "secretName": "b"},
		},
		"deadmanSwitches": []any{
			map[string]any{"name": "b-c", "matcher": "a=b", "timeout": "1m"}, map[string]any{"name": "b/c", "matcher": "a=b", "timeout": "1m"},
		},
	}
	teams := with("spec.teams", []any{map[string]any{"name": strings.Repeat("t", 63)}, map[string]any{"name": "a-b"}, map[string]any{"name": "a"}})
	for name, composite := range map[string]string{
		"Short": "a", "Long": strings.Repeat("a", 63), "Dots": strings.Repeat("a.", 31) + "a", "Digit": "1a", "DashAtCut": strings.Repeat("-a", 31)[1:],
	} {
		t.Run(name, func(t *testing.T) {
			for kind, xr := range map[string]*structpb.Struct{
				"TerdutServer": xr(with("metadata.name", composite), teams), "TerdutTeam": orders(with("metadata.name", composite), with("spec", settings)),
			} {
				o := settled(t, xr)
				if want := map[string]int{"TerdutServer": 8, "TerdutTeam": 5}[kind]; len(o) != want {
					t.Fatalf("%s: %d resources are composed, want %d", kind, len(o), want)
				}
				validNames(t, o)
			}
		})
	}
}

func validNames(t *testing.T, observed map[string]*structpb.Struct) {
	t.Helper()
	byName := map[string]string{}
	for resource, r := range observed {
		m := r.AsMap()["metadata"].(map[string]any)
		n, kind := m["name"].(string), r.AsMap()["kind"].(string)
		errs := validation.IsDNS1123Subdomain(n)
		if kind == "Service" {
			errs = validation.IsDNS1035Label(n)
		}
		if len(errs) > 0 || len(n) > 63 {
			t.Errorf("%s has the invalid name %q: %v", resource, n, errs)
		}
		if other, taken := byName[kind+n]; taken {
			t.Errorf("%s and %s are both %s %q", resource, other, kind, n)
		}
		byName[kind+n] = resource
		labels, _ := m["labels"].(map[string]any)
		for k, v := range labels {
			if errs := validation.IsValidLabelValue(fmt.Sprint(v)); len(errs) > 0 {
				t.Errorf("%s: label %s: %v", resource, k, errs)
			}
		}
	}
}

// TestPaused verifies that Crossplane calls the function again soon while it ignores events of the
// TerdutServer.
func TestPaused(t *testing.T) {
	for responsive, want := range map[string]time.Duration{"False": 5 * time.Second, "True": 15 * time.Minute} {
		if got := run(t, request(xr(said("Responsive", responsive, "Any", "", 0)), everything(), nil)).GetMeta().GetTtl().AsDuration(); got != want {
			t.Errorf("Responsive=%s: TTL %s, want %s", responsive, got, want)
		}
	}
}
