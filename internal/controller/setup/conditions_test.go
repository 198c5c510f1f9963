package setup

import (
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// TestReport verifies that a warning event is sent once for each reason.
func TestReport(t *testing.T) {
	const kind xpv2.ConditionType = "KVSecretReady"
	bad := func(r xpv2.ConditionReason, m string) xpv2.Condition {
		return Condition(kind, corev1.ConditionFalse, r, m)
	}
	good := Condition(kind, corev1.ConditionTrue, "Stored", "")
	cases := map[string]struct {
		reason string
		report []xpv2.Condition
		want   []event.Reason
	}{
		"Good": {
			reason: "A True condition sends no event.",
			report: []xpv2.Condition{good, good},
		},
		"Once": {
			reason: "The same reason sends no second event, even with another message.",
			report: []xpv2.Condition{bad("Conflict", "a"), bad("Conflict", "a"), bad("Conflict", "b")},
			want:   []event.Reason{"Conflict"},
		},
		"OtherReason": {
			reason: "Another reason sends another event.",
			report: []xpv2.Condition{bad("Conflict", ""), bad("DataLost", "")},
			want:   []event.Reason{"Conflict", "DataLost"},
		},
		"Again": {
			reason: "The same reason sends another event after the condition was True.",
			report: []xpv2.Condition{bad("Conflict", ""), good, bad("Conflict", "")},
			want:   []event.Reason{"Conflict", "Conflict"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			r, mg := &recorder{}, baoSecret()
			for _, c := range tc.report {
				Report(mg, r, c)
				if got := mg.GetCondition(kind); !got.Equal(c) || got.ObservedGeneration != 7 {
					t.Errorf("\n%s\nwant condition %v, got %v", tc.reason, c, got)
				}
			}
			var got []event.Reason
			for _, e := range r.events {
				got = append(got, e.Reason)
				if e.Type != event.TypeWarning {
					t.Errorf("\n%s\nwant a warning, got %s", tc.reason, e.Type)
				}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("\n%s\nevents: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestTransitions verifies that the transition time of a condition changes only with its status.
func TestTransitions(t *testing.T) {
	at := func(hour int) metav1.Time { return metav1.NewTime(time.Date(2026, 11, 30, hour, 0, 0, 0, time.UTC)) }
	condition := func(s corev1.ConditionStatus, message string, hour int) xpv2.Condition {
		return xpv2.Condition{Type: xpv2.TypeReady, Status: s, Reason: "Some", Message: message, LastTransitionTime: at(hour)}
	}
	mg := baoSecret()
	for _, step := range []struct {
		reason     string
		condition  xpv2.Condition
		generation int64
		want       metav1.Time
	}{
		{"The condition is new.", condition(corev1.ConditionFalse, "a", 1), 7, at(1)},
		{"The message changes.", condition(corev1.ConditionFalse, "b", 2), 7, at(1)},
		{"The generation changes.", condition(corev1.ConditionFalse, "b", 3), 8, at(1)},
		{"The status changes.", condition(corev1.ConditionTrue, "b", 4), 8, at(4)},
	} {
		mg.Generation = step.generation
		Mark(mg, step.condition)
		c := mg.GetCondition(xpv2.TypeReady)
		if !c.LastTransitionTime.Equal(&step.want) {
			t.Errorf("%s lastTransitionTime: got %s, want %s", step.reason, c.LastTransitionTime, step.want)
		}
		if c.Message != step.condition.Message || c.ObservedGeneration != step.generation {
			t.Errorf("%s got %+v", step.reason, c)
		}
	}
}
