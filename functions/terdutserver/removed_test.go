package main

import (
	"maps"
	"testing"

	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
)

// TestNotReadyUntilRemovalIsApplied removes a part of the spec of a TerdutServer that is ready. It must not be ready
// before the part is removed from the composed resource, or the resource is deleted. The observed
// resources contain everything that is desired all the time.
func TestNotReadyUntilRemovalIsApplied(t *testing.T) {
	teams := func(mods ...mod) mod {
		return with("spec.teams", []any{teamSpec(append(mods, with("name", "platform"))...)})
	}
	networking := func(more map[string]any) mod {
		n := map[string]any{"servicePort": 8080, "hostname": "oncall.example.org"}
		maps.Copy(n, more)
		return with("spec.networking", n)
	}
	selector := func(labels map[string]any) mod {
		return with("spec.allowedTeams.namespaces", map[string]any{"from": "Selector", "selector": map[string]any{"matchLabels": labels}})
	}
	none := func(map[string]any) {}
	for name, tc := range map[string]struct {
		before, after mod
	}{
		"Groups":     {before: teams(with("oidc.memberGroup", "a")), after: none},
		"Level":      {before: none, after: teams(with("escalation.levels", levels()[:1]))},
		"Switch":     {before: none, after: teams(without("deadmanSwitches"))},
		"Team":       {before: with("spec.teams", []any{teamSpec(with("name", "platform")), map[string]any{"name": "apps"}}), after: none},
		"AllTeams":   {before: none, after: without("spec.teams")},
		"Variable":   {before: with("spec.env", env("A", "1", "B", "2")), after: with("spec.env", env("B", "2"))},
		"Order":      {before: with("spec.env", env("A", "1", "B", "2")), after: with("spec.env", env("B", "2", "A", "1"))},
		"Password":   {before: none, after: without("spec.database.passwordSecretRef")},
		"Resources":  {before: with("spec.resources", map[string]any{"limits": map[string]any{"memory": "1Gi"}}), after: none},
		"Args":       {before: with("spec.args", []any{"a", "b"}), after: none},
		"PullSecret": {before: with("spec.image.pullSecrets", []any{map[string]any{"name": "a"}}), after: none},
		"AdminKey":   {before: with("spec.admin.keySecretRef", map[string]any{"name": "a", "key": "k"}), after: none},
		"Listener":   {before: networking(map[string]any{"gatewayListener": "infra/gw"}), after: networking(nil)},
		"Section":    {before: networking(map[string]any{"gatewayListener": "infra/gw/https"}), after: networking(map[string]any{"gatewayListener": "infra/gw"})},
		"Selector":   {before: selector(map[string]any{"a": "b", "c": "d"}), after: selector(map[string]any{"a": "b"})},
	} {
		t.Run(name, func(t *testing.T) {
			o := settled(t, xr(tc.before))
			if rsp := run(t, request(xr(tc.before), o, nil)); !isReady(rsp) {
				t.Fatalf("the TerdutServer is not ready: %v", rsp.GetConditions())
			}
			after := xr(tc.after, with("metadata.generation", 2), with("status.observedGeneration", 1), said("Ready", "True", "Available", "", 1))
			rsp := run(t, request(after, o, nil))
			if msg := fatal(rsp); msg != "" {
				t.Fatal(msg)
			}
			if isReady(rsp) || !explained(rsp) {
				t.Errorf("right after the change: ready: %t, %v", isReady(rsp), rsp.GetConditions())
			}
			for range 2 { // A Deployment has its next revision one step later.
				o = applied(rsp)
				rsp = run(t, request(after, o, nil))
			}
			if !isReady(rsp) {
				t.Errorf("the TerdutServer does not become ready again: %v", rsp.GetConditions())
			}
		})
	}
}

// settled returns the observed resources of a composite when all steps are done.
func settled(t *testing.T, xr *structpb.Struct) map[string]*structpb.Struct {
	t.Helper()
	o := map[string]*structpb.Struct{}
	for range 5 {
		rsp := run(t, request(xr, o, allFree()))
		if msg := fatal(rsp); msg != "" {
			t.Fatal(msg)
		}
		o = applied(rsp)
	}
	return o
}

// applied returns the observed resources after Crossplane has applied a response and all
// controllers are done.
func applied(rsp *fnv1.RunFunctionResponse) map[string]*structpb.Struct {
	accepted := []any{map[string]any{"conditions": []any{
		map[string]any{"type": "Accepted", "status": "True", "observedGeneration": 1},
		map[string]any{"type": "ResolvedRefs", "status": "True", "observedGeneration": 1},
	}}}
	status := map[string]mod{
		"Deployment": rolledOut, "Service": func(map[string]any) {}, "SecretCheck": seen("db"), "Bootstrap": bootstrapped, "ProviderConfig": yes(1, "Healthy"),
		"HTTPRoute": with("status.parents", accepted), "TerdutTeam": teamReady,
	}
	out := map[string]*structpb.Struct{}
	for name, r := range rsp.GetDesired().GetResources() {
		m := status[r.GetResource().AsMap()["kind"].(string)]
		if m == nil {
			m = onServer
		}
		out[name] = observed(r.GetResource(), m)
	}
	return out
}

// TestRemovedTeamSettings verifies that a TerdutTeam is not ready before a removal is applied.
func TestRemovedTeamSettings(t *testing.T) {
	for name, remove := range map[string]mod{"Level": with("spec.escalation.levels", levels()[:1]), "Policy": without("spec.escalation")} {
		rsp := run(t, request(orders(remove), allReady(), nil))
		if isReady(rsp) || !explained(rsp) {
			t.Errorf("%s: right after the change: ready: %t, %v", name, isReady(rsp), rsp.GetConditions())
		}
		if rsp := run(t, request(orders(remove), applied(rsp), nil)); !isReady(rsp) {
			t.Errorf("%s: the TerdutTeam does not become ready again: %v", name, rsp.GetConditions())
		}
	}
}
