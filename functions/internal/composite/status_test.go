package composite

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

func TestKeepStatusWhileConditionsChange(t *testing.T) {
	said := func(conditionType, status, reason, message string) any {
		return map[string]any{"type": conditionType, "status": status, "reason": reason, "message": message, "lastTransitionTime": "2026-01-02T03:04:05Z"}
	}
	before := map[string]any{"phase": "Planned", "observedGeneration": 1.0}
	now := map[string]any{"phase": "Ready", "observedGeneration": 2.0}
	desired := []Condition{{Type: "DatabaseReady", Status: corev1.ConditionTrue, Reason: "Available"},
		{Type: "ServerReady", Status: corev1.ConditionFalse, Reason: "Waiting", Message: "A"}}
	ready, waits := said("DatabaseReady", "True", "Available", ""), said("ServerReady", "False", "Waiting", "A")
	cases := map[string]struct {
		reason string
		is     []any
		claim  []xpv2.Condition
		want   map[string]any
	}{
		"New":      {reason: "It has no conditions yet.", want: now},
		"There":    {reason: "It has all conditions, and one of Crossplane.", is: []any{ready, waits, said("Synced", "False", "ReconcileError", "B")}, want: now},
		"OneIsNew": {reason: "A new condition does not delay the status.", is: []any{ready}, want: now},
		"Status":   {reason: "The status differs.", is: []any{said("DatabaseReady", "False", "Available", ""), waits}, want: before},
		"Reason":   {reason: "The reason differs.", is: []any{ready, said("ServerReady", "False", "Conflict", "A")}, want: before},
		"Message":  {reason: "The message differs.", is: []any{ready, said("ServerReady", "False", "Waiting", "B")}, want: before},
		"ClaimHasNot": {reason: "The claim has an old condition.", is: []any{ready, waits},
			claim: []xpv2.Condition{{Type: "DatabaseReady", Status: corev1.ConditionFalse, Reason: "Available"}}, want: before},
		"ClaimHas": {reason: "The claim has the new condition.", is: []any{ready, waits},
			claim: []xpv2.Condition{{Type: "DatabaseReady", Status: corev1.ConditionTrue, Reason: "Available"}}, want: now},
		"Malformed": {reason: "An invalid status is replaced.", is: []any{"x"}, want: now},
	}
	for _, subject := range []struct {
		reason string
		Subject
		want any
	}{
		{reason: "The claim has a newer generation.", Subject: Subject{ClaimDiffers: true, claimGeneration: 2}, want: 1.0},
		{reason: "The composite resource does not have the spec of the newest generation.", Subject: Subject{ClaimDiffers: true, claimGeneration: 1}},
	} {
		xr, err := structpb.NewStruct(map[string]any{"status": map[string]any{"observedGeneration": 1,
			"conditions": []any{said("DatabaseReady", "False", "Available", "")}}})
		if err != nil {
			t.Fatal(err)
		}
		c := &Composition{Conditions: desired, Status: map[string]any{"observedGeneration": 2.0}}
		if c.KeepStatusWhileConditionsChange(xr, subject.Subject); !c.statusPostponed || c.Status["observedGeneration"] != subject.want {
			t.Errorf("\n%s\nwith a claim: want generation %v and postponed, got %v, postponed: %t", subject.reason, subject.want, c.Status["observedGeneration"],
				c.statusPostponed)
		}
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			xr, err := structpb.NewStruct(map[string]any{"status": map[string]any{
				"phase": "Planned", "observedGeneration": 1, "conditions": tc.is, "crossplane": map[string]any{}, "connectionDetails": map[string]any{},
			}})
			if err != nil {
				t.Fatal(err)
			}
			c := &Composition{Conditions: desired, Status: map[string]any{"phase": "Ready", "observedGeneration": 2.0}}
			c.KeepStatusWhileConditionsChange(xr, Subject{claimStatus: xpv2.ConditionedStatus{Conditions: tc.claim}})
			if diff := cmp.Diff(tc.want, c.Status); diff != "" {
				t.Errorf("\n%s\nstatus: -want, +got:\n%s", tc.reason, diff)
			}
			if want := tc.want["phase"] != "Ready"; c.statusPostponed != want {
				t.Errorf("\n%s\npostponed: got %t, want %t", tc.reason, c.statusPostponed, want)
			}
		})
	}
}
