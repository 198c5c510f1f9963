package child_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// An operation in the life of an object.
type operation struct {
	name   string
	before func(w *world, o setup.Object)
	do     func(w *world, o setup.Object)
	// end is true for a deletion.
	end bool
}

func operations() []operation {
	ready := func(w *world, o setup.Object) {
		w.Create(o)
		w.reconcileAll(o)
		w.expectReason(o, xpv2.ReasonAvailable)
	}
	return []operation{
		{name: "create", before: func(*world, setup.Object) {}, do: func(w *world, o setup.Object) { w.Create(o) }},
		{name: "update", before: ready, do: func(w *world, o setup.Object) {
			switch o := o.(type) {
			case *v1alpha1.EscalationPolicy:
				oncalltest.Change(w.World, o, func(o *v1alpha1.EscalationPolicy) { o.Spec.ForProvider.FallbackTopic = "" })
			case *v1alpha1.DeadmanSwitch:
				oncalltest.Change(w.World, o, func(o *v1alpha1.DeadmanSwitch) { o.Spec.ForProvider.Severity = "warning" })
			case *v1alpha1.Integration:
				oncalltest.Change(w.World, o, func(o *v1alpha1.Integration) { n := "renamed"; o.Spec.ForProvider.Name = &n })
			}
		}},
		{name: "create again", before: ready, do: func(w *world, o setup.Object) {
			w.Edit(func(s *terdutserver.State) {
				s.Policies, s.Switches, s.Integrations = map[int64]terdutserver.Policy{}, nil, nil
			})
			w.addUnmanagedItems()
		}},
		{name: "follow", before: ready, do: func(w *world, o setup.Object) {
			w.Edit(func(s *terdutserver.State) { s.Teams[0].Name = "old" })
			w.recreateTeam()
		}},
		{name: "move", before: func(w *world, o setup.Object) {
			w.team("dev")
			ready(w, o)
		}, do: func(w *world, o setup.Object) { w.moveTo(o, "dev") }},
		{name: "delete", before: ready, do: func(w *world, o setup.Object) { w.Remove(o) }, end: true},
	}
}

// addUnmanagedItems creates a switch and an integration that belong to no object, in the team of
// "ops".
func (w *world) addUnmanagedItems() {
	w.T.Helper()
	w.Edit(func(s *terdutserver.State) {
		s.Sequences["switch"]++
		s.Switches = append(s.Switches, terdutserver.Switch{ID: s.Sequences["switch"], TeamID: 1, Name: "by hand", Matcher: "a=b", Timeout: "1m0s", Severity: "info"})
		s.Sequences["integration"]++
		s.Integrations = append(s.Integrations, terdutserver.Integration{ID: s.Sequences["integration"], TeamID: 1, Kind: "alertmanager", Name: "by hand"})
	})
}

// addUnmanagedPolicy sets a policy for the team of "ops" that belongs to no object.
func (w *world) addUnmanagedPolicy() {
	w.T.Helper()
	w.Edit(func(s *terdutserver.State) {
		s.Policies[1] = terdutserver.Policy{
			RepeatCount: 7, Levels: []terdutserver.Level{{Position: 1, Timeout: "1m0s", Targets: []terdutserver.Target{{Kind: "oncall"}}}},
		}
	})
}

// recreateTeam deletes the team on the server and creates it again, with another id.
func (w *world) recreateTeam() {
	w.T.Helper()
	if err := w.admin.DeleteTeam(w.T.Context(), w.teamID("ops")); err != nil {
		w.T.Fatal(err)
	}
	w.createServerTeam(w.liveTeam("ops"), "the first")
}

func (w *world) moveTo(o setup.Object, team string) {
	w.T.Helper()
	switch o := o.(type) {
	case *v1alpha1.EscalationPolicy:
		oncalltest.Change(w.World, o, func(o *v1alpha1.EscalationPolicy) { o.Spec.ForProvider.TeamParameters = ofTeam(team) })
	case *v1alpha1.DeadmanSwitch:
		oncalltest.Change(w.World, o, func(o *v1alpha1.DeadmanSwitch) { o.Spec.ForProvider.TeamParameters = ofTeam(team) })
	case *v1alpha1.Integration:
		oncalltest.Change(w.World, o, func(o *v1alpha1.Integration) { o.Spec.ForProvider.TeamParameters = ofTeam(team) })
	}
}

// serverItems are the policies, switches and integrations of the server.
type serverItems struct {
	Policies     map[int64]terdutserver.Policy
	Switches     []terdutserver.Switch
	Integrations []terdutserver.Integration
}

// serverItems are the policies, switches and integrations of the server.
func (w *world) serverItems() serverItems {
	s := w.State()
	for id, p := range s.Policies {
		if len(p.Levels) == 0 && p.RepeatCount == 0 && p.FallbackTopic == "" {
			delete(s.Policies, id)
		}
	}
	return serverItems{Policies: s.Policies, Switches: s.Switches, Integrations: s.Integrations}
}

// same compares the items of the server. It compares ids only for items that were created by hand,
// because the others differ between runs.
func same(want, got serverItems) string {
	return cmp.Diff(want, got, cmpopts.EquateEmpty(),
		cmp.Transformer("switch", func(s terdutserver.Switch) terdutserver.Switch {
			if s.Name != "by hand" {
				s.ID = 0
			}
			return s
		}),
		cmp.Transformer("integration", func(i terdutserver.Integration) terdutserver.Integration {
			if i.Name != "by hand" {
				i.ID = 0
			}
			i.Alerts = 0
			return i
		}),
		cmpopts.SortSlices(func(a, b terdutserver.Switch) bool { return a.Name < b.Name }),
		cmpopts.SortSlices(func(a, b terdutserver.Integration) bool { return a.Name < b.Name }),
	)
}

// expectResult fails if the result of an operation differs from the one without an interruption.
func (w *world) expectResult(op operation, o setup.Object, want serverItems) {
	w.T.Helper()
	if diff := same(want, w.serverItems()); diff != "" {
		w.T.Errorf("the server differs from a run without interruption: -want, +got:\n%s", diff)
	}
	if op.end {
		w.expectDeleted(o)
		return
	}
	w.expectReason(o, xpv2.ReasonAvailable)
	if i, ok := o.(*v1alpha1.Integration); ok {
		w.expectWebhook(i)
	}
	w.ExpectNoWrites(2, o)
}

// TestKilled verifies that a provider which is killed after any write finishes the operation
// after a restart: with one item on the server, and a Secret that works.
func TestKilled(t *testing.T) {
	kills := 0
	for _, op := range operations() {
		for i := range children() {
			w := newWorld(t)
			w.addUnmanagedItems()
			o := children()[i]
			op.before(w, o)
			op.do(w, o)
			w.Wire.Forget()
			w.reconcileAll(o)
			n, want := w.Wire.Count(), w.serverItems()
			w.expectResult(op, o, want)
			if n == 0 {
				t.Errorf("%s of %s writes nothing", op.name, kindOf(o))
			}
			t.Logf("%s of %s: %d writes", op.name, kindOf(o), n)
			for k := 1; k <= n; k++ {
				kills++
				t.Run(fmt.Sprintf("%s/%s/%d", op.name, kindOf(o), k), func(t *testing.T) {
					w := newWorld(t)
					w.addUnmanagedItems()
					o := children()[i]
					op.before(w, o)
					op.do(w, o)
					w.Wire.KillAfter(k)
					for range 3 {
						_ = w.Reconcile(o)
					}
					if !w.Wire.Dead() {
						t.Fatal("the provider was not killed")
					}
					w.Start()
					w.reconcileUntilStable(o)
					w.expectResult(op, o, want)
				})
			}
		}
	}
	t.Logf("%d kills", kills)
}
