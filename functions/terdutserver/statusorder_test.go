package main

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// TestStatusFollowsConditions verifies that the status does not change before the composite has its
// new conditions. Until then, Crossplane calls the function again soon.
func TestStatusFollowsConditions(t *testing.T) {
	for name, tc := range map[string]struct {
		condition mod
		kept      bool
		ttl       time.Duration
	}{
		"Previous": {said("DatabaseReady", "False", "Waiting", "", 0), true, 5 * time.Second},
		"Current":  {said("DatabaseReady", "True", "Available", "", 0), false, 15 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			previous := map[string]any{"endpoint": "previous"}
			rsp := run(t, request(xr(with("status", map[string]any{"endpoint": "previous"}), tc.condition), everything(), nil))
			got := rsp.GetDesired().GetComposite().GetResource().GetFields()["status"].GetStructValue().AsMap()
			if kept := cmp.Equal(previous, got); kept != tc.kept {
				t.Errorf("want the previous status: %t, got %v", tc.kept, got)
			}
			if got := rsp.GetMeta().GetTtl().AsDuration(); got != tc.ttl {
				t.Errorf("TTL: got %s, want %s", got, tc.ttl)
			}
		})
	}
}
