package composite

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/structpb"
)

// TestTTL verifies that the TTL is short after a change, and grows while nothing changes.
func TestTTL(t *testing.T) {
	now := time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)
	ago := func(d time.Duration) string { return now.Add(-d).Format(time.RFC3339) }
	made := func(d time.Duration) map[string]any { return map[string]any{"creationTimestamp": ago(d)} }
	condition := func(kind, status string, d time.Duration) any {
		return map[string]any{"type": kind, "status": status, "lastTransitionTime": ago(d)}
	}
	cases := map[string]struct {
		reason     string
		ready      bool
		postponed  bool
		made       time.Duration
		conditions []any
		child      time.Duration // Age of a composed resource, 0 for none.
		limit      time.Duration // MaxTTL.
		want       time.Duration
	}{
		"New": {reason: "It is new.", made: time.Second, want: 5 * time.Second},
		"OnItsWay": {reason: "A condition changed recently.", made: time.Hour,
			conditions: []any{condition("A", "False", time.Hour), condition("B", "True", 20*time.Second)}, want: 5 * time.Second},
		"Composing": {reason: "A composed resource is new.", made: time.Hour, conditions: []any{condition("A", "False", time.Hour)}, child: 90 * time.Second,
			want: 15 * time.Second},
		"Waiting": {reason: "Nothing has changed for ten minutes.", made: time.Hour, conditions: []any{condition("A", "False", 10*time.Minute)},
			want: 100 * time.Second, limit: 15 * time.Minute},
		"Stuck":     {reason: "Nothing has changed for days.", made: 72 * time.Hour, conditions: []any{condition("A", "False", 48*time.Hour)}, want: time.Minute},
		"Ready":     {reason: "It is ready.", ready: true, made: time.Minute, want: 15 * time.Minute},
		"Postponed": {reason: "The status must be written next.", ready: true, postponed: true, made: 72 * time.Hour, want: 5 * time.Second},
		"Paused": {reason: "Crossplane drops events.", made: 72 * time.Hour, conditions: []any{condition("Responsive", "False", time.Hour)},
			want: 5 * time.Second},
		"Future": {reason: "The clocks differ.", made: -time.Hour, want: 5 * time.Second},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			xr, err := structpb.NewStruct(map[string]any{"metadata": made(tc.made), "status": map[string]any{"conditions": tc.conditions}})
			if err != nil {
				t.Fatal(err)
			}
			observed := map[string]*structpb.Struct{}
			if tc.child > 0 {
				if observed["child"], err = structpb.NewStruct(map[string]any{"metadata": made(tc.child)}); err != nil {
					t.Fatal(err)
				}
			}
			c := &Composition{Ready: tc.ready, statusPostponed: tc.postponed, MaxTTL: tc.limit}
			if got := c.ttl(Input{Composite: xr, Observed: observed}, now); got != tc.want {
				t.Errorf("\n%s\nwant %s, got %s", tc.reason, tc.want, got)
			}
		})
	}
	if got := (&Composition{}).ttl(Input{Composite: &structpb.Struct{}}, now); got != MinTTL {
		t.Errorf("without timestamps: want %s, got %s", MinTTL, got)
	}
}
