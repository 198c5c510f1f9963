package escalationpolicy

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
)

func TestDesired(t *testing.T) {
	user := func(n string) v1alpha1.EscalationTarget {
		return v1alpha1.EscalationTarget{Kind: v1alpha1.TargetUser, Username: &n}
	}
	level := func(d v1alpha1.Duration, targets ...v1alpha1.EscalationTarget) v1alpha1.EscalationLevel {
		return v1alpha1.EscalationLevel{Timeout: d, Targets: targets}
	}
	users := []terdut.User{
		{ID: 7, Username: "alice"}, {ID: 8, Username: "Alice"}, {ID: 10, Username: "twin"}, {ID: 9, Username: "twin"},
		{ID: 7, Username: "alice"}, // A list that changed between two pages can have a user twice.
	}
	cases := map[string]struct {
		reason string
		in     v1alpha1.EscalationPolicyParameters
		want   terdut.EscalationPolicy
		err    string
	}{
		"Levels": {
			reason: "Levels have the order of the spec, and ids replace usernames.",
			in: v1alpha1.EscalationPolicyParameters{RepeatCount: 2, FallbackTopic: "ops", Levels: []v1alpha1.EscalationLevel{
				level("90s", v1alpha1.EscalationTarget{Kind: v1alpha1.TargetOnCall}), level("5m", user("Alice"), user("alice")),
			}},
			want: terdut.EscalationPolicy{RepeatCount: 2, FallbackTopic: "ops", Levels: []terdut.EscalationLevel{
				{Timeout: terdut.Duration(90 * time.Second), Targets: []terdut.EscalationTarget{{Kind: terdut.TargetOnCall}}},
				{Timeout: terdut.Duration(5 * time.Minute), Targets: []terdut.EscalationTarget{{Kind: terdut.TargetUser, UserID: 8}, {Kind: terdut.TargetUser, UserID: 7}}},
			}},
		},
		"Unknown": {
			reason: "The error names each unknown user once.",
			in: v1alpha1.EscalationPolicyParameters{
				Levels: []v1alpha1.EscalationLevel{level("1m", user("zoe"), user("alice"), user("bob")), level("1m", user("zoe"))},
			},
			err: "the server has no user bob, zoe",
		},
		"Ambiguous": {
			reason: "Two users have the same name.",
			in:     v1alpha1.EscalationPolicyParameters{Levels: []v1alpha1.EscalationLevel{level("1m", user("alice"), user("twin"))}},
			err:    `the server has several users "twin", with the ids [9 10]: rename all but one`,
		},
		"NoDuration": {
			reason: "The schema can be older than the provider.",
			in:     v1alpha1.EscalationPolicyParameters{Levels: []v1alpha1.EscalationLevel{level("soon")}},
			err:    `timeout "soon" of level 1 is not a duration`,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := desired(tc.in, users)
			text := ""
			if err != nil {
				text = err.Error()
			}
			if diff := cmp.Diff(tc.want, got) + cmp.Diff(tc.err, text); diff != "" {
				t.Errorf("%s -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
