package e2e

import (
	"context"
	"testing"

	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
)

// TestDefaultCircuitBreaker runs Crossplane with its default limits. It ignores events of a
// composite resource that changes too often, which a TerdutServer can do while it is created. It
// must become Ready all the same, and so must a team that is added right after that. The other
// tests change their objects faster than users do, so Crossplane runs with higher limits for them.
func TestDefaultCircuitBreaker(t *testing.T) {
	if err := p.RestartCrossplane(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := p.RestartCrossplane(context.Background(), crossplaneArgs...); err != nil {
			t.Error(err)
		}
	})
	ns, shop := namespace(t), namespace(t)
	applyServerExample(t, ns, shop)
	onCallReady(t, terdutv1alpha1.TerdutServerGroupVersionKind, ns, "terdut")
	changeServer(t, ns, func(spec map[string]any) {
		spec["teams"] = append(spec["teams"].([]any), map[string]any{"name": "second"})
	})
	onCallReady(t, terdutv1alpha1.TerdutServerGroupVersionKind, ns, "terdut")
	onCallReady(t, terdutv1alpha1.TerdutTeamGroupVersionKind, shop, "shop")

	// A Tenant does not reach the limits.
	if c := condition(withResponsive(t, tenantReady(t, ns, "terdut")), "Responsive"); c["status"] == "False" {
		t.Errorf("Crossplane ignores events of the Tenant: %v", c["message"])
	}
}
