package main

import "testing"

// TestObservedGeneration verifies that status.observedGeneration does not change while Ready is
// True for the previous generation.
func TestObservedGeneration(t *testing.T) {
	cases := map[string]struct {
		reason string
		mods   []mod
		want   float64
	}{
		"New": {reason: "A new Tenant has no status.", want: 7},
		"NotReady": {reason: "Ready is already False.", mods: []mod{withCondition("Ready", "False", "Creating", "", 6), with("status.observedGeneration", 6)},
			want: 7},
		"Followed": {reason: "Ready is False for the new generation.",
			mods: []mod{withCondition("Ready", "False", "Creating", "", 7), with("status.observedGeneration", 6)}, want: 7},
		"Stale": {reason: "Ready is True for the previous generation.", mods: []mod{yes(6, "Ready"), with("status.observedGeneration", 6)}, want: 6},
		"Ahead": {reason: "Ready has the new generation, but the status has the previous one.",
			mods: []mod{yes(7, "Ready"), with("status.observedGeneration", 6)}, want: 6},
		"Lost":      {reason: "The generation does not go back.", mods: []mod{yes(7, "Ready"), with("status.observedGeneration", 7)}, want: 7},
		"Malformed": {reason: "An invalid status is replaced.", mods: []mod{with("status", "text")}, want: 7},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			rsp := run(t, request(xr(append([]mod{with("metadata.generation", 7)}, tc.mods...)...), nil))
			fields := rsp.GetDesired().GetComposite().GetResource().GetFields()["status"].GetStructValue().GetFields()
			if got := fields["observedGeneration"].GetNumberValue(); got != tc.want {
				t.Errorf("%s\nobservedGeneration: want %v, got %v", tc.reason, tc.want, got)
			}
		})
	}
}
