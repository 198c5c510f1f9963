package child_test

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// orphaned returns how many objects of a kind were orphaned, from the metric.
func orphaned(t *testing.T, kind string) float64 {
	t.Helper()
	families, err := metrics.Registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if f.GetName() == "terdut_orphaned_total" && m.GetLabel()[0].GetValue() == kind {
				return m.GetCounter().GetValue()
			}
		}
	}
	return 0
}

// TestChildOrphaned verifies that an object which is orphaned because its Team is gone is
// counted in a metric and reported in an event.
func TestChildOrphaned(t *testing.T) {
	forEachKind(t, func(t *testing.T, o setup.Object) {
		w := newWorld(t)
		w.Create(o)
		w.reconcileAll(o)
		was := orphaned(t, kindOf(o))
		w.Remove(w.liveTeam("ops"), o)
		w.reconcileAll(o)
		w.expectDeleted(o)
		expectEventOnce(t, w.Events, "Warning Orphaned")
		if n := orphaned(t, kindOf(o)); n != was+1 {
			t.Errorf("the metric rose by %v, want 1", n-was)
		}
	})
}
