package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// TestStatusAfterConditions verifies that the status changes only after the conditions, with a
// short TTL until then. See composite.Composition.ChangesConditions.
func TestStatusAfterConditions(t *testing.T) {
	before := func() map[string]any { return map[string]any{"phase": "previous"} }
	for name, tc := range map[string]struct {
		condition mod
		held      bool
	}{
		"OfBefore": {withCondition("DatabaseReady", "False", "Waiting", "", 0), true},
		"There":    {withCondition("DatabaseReady", "True", "Available", "", 0), false},
	} {
		t.Run(name, func(t *testing.T) {
			mods := []mod{with("status", before()), tc.condition}
			rsp := run(t, request(xr(mods...), everything()))
			got := rsp.GetDesired().GetComposite().GetResource().GetFields()["status"].GetStructValue().AsMap()
			if held := cmp.Equal(before(), got); held != tc.held {
				t.Errorf("status of the Tenant: got %v, want the previous one: %t", got, tc.held)
			}
			ttl := composite.ReadyTTL
			if tc.held {
				ttl = composite.MinTTL
			}
			if got := rsp.GetMeta().GetTtl().AsDuration(); got != ttl {
				t.Errorf("TTL: got %s, want %s", got, ttl)
			}
		})
	}
}

// TestSpecUpdateKeepsConditions verifies that the conditions do not change when Crossplane updates the
// spec of a composed resource. This saves an update of the Tenant.
func TestSpecUpdateKeepsConditions(t *testing.T) {
	rotated := xr(with("spec.rotation", map[string]any{"trigger": "2"}))
	p := &controlPlane{t: t, observed: everything()}
	p.run(rotated)
	before := p.rsp.GetConditions()
	p.update("credential", with("metadata.generation", 2))
	p.run(rotated)
	if diff := cmp.Diff(before, p.rsp.GetConditions(), protocmp.Transform()); diff != "" {
		t.Errorf("-before, +after:\n%s", diff)
	}
}
