package child_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/google/go-cmp/cmp"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// removeTeam does one step of what the controller does to delete a Team: delete the team on the
// server, then the credential, then the object.
func (w *world) removeTeam(step int) {
	w.T.Helper()
	ctx, team := w.T.Context(), w.liveTeam("ops")
	switch step {
	case 0:
		meta.AddFinalizer(team, managed.FinalizerName)
		if err := w.Kube.Update(ctx, team); err != nil {
			w.T.Fatal(err)
		}
		w.Remove(team)
	case 1:
		if err := w.admin.DeleteTeam(ctx, w.teamID("ops")); err != nil {
			w.T.Fatal(err)
		}
	case 2:
		c, err := w.Options.Credentials.Team(ctx, team)
		if err == nil {
			err = w.Options.Credentials.Delete(ctx, c)
		}
		if err != nil {
			w.T.Fatal(err)
		}
	case 3:
		meta.RemoveFinalizer(team, managed.FinalizerName)
		if err := w.Kube.Update(ctx, team); err != nil {
			w.T.Fatal(err)
		}
	}
}

// TestDeletionInAnyOrder verifies that objects are deleted completely if their Team is deleted at the same
// time, in any order of the steps.
func TestDeletionInAnyOrder(t *testing.T) {
	for run := range 20 {
		t.Run(fmt.Sprint(run), func(t *testing.T) {
			w := newWorld(t)
			objects := children()
			// Without the Team, its labels do not select anything.
			objects = append(objects, watchdog("selected", func(o *v1alpha1.DeadmanSwitch) {
				o.Spec.ForProvider.TeamParameters = v1alpha1.TeamParameters{TeamSelector: &v1alpha1.TeamSelector{MatchLabels: map[string]string{"team": "ops"}}}
			}))
			w.Create(asObjects(objects)...)
			w.reconcileAll(objects...)
			r := rand.New(rand.NewPCG(uint64(run), 0))
			step := 0
			left := slices.Clone(objects)
			for step < 4 || len(left) > 0 {
				switch n := r.IntN(6); {
				case n == 0 && step < 4:
					w.removeTeam(step)
					step++
				case n == 1 && len(left) > 0:
					w.Remove(left[0])
					left = left[1:]
				default:
					_ = w.Reconcile(objects[r.IntN(len(objects))])
				}
			}
			for range 4 {
				for _, o := range objects {
					_ = w.Reconcile(o)
				}
			}
			for _, o := range objects {
				w.expectDeleted(o)
			}
			if s := w.State(); len(s.Switches)+len(s.Integrations)+len(s.Policies) != 0 {
				t.Errorf("items remain: %v %v %v", s.Switches, s.Integrations, s.Policies)
			}
		})
	}
}

// TestDeletionRefused verifies that the condition shows why the server refuses a deletion, and that the
// deletion continues when the server allows it.
func TestDeletionRefused(t *testing.T) {
	forEachKind(t, func(t *testing.T, o setup.Object) {
		w := newWorld(t)
		w.Create(o)
		w.reconcileAll(o)
		w.Remove(o)
		method, route := verb("delete", o)
		cancel := w.Server.Inject(terdutserver.Fault{Method: method, Route: route, Status: http.StatusConflict, Body: `{"error":"still used by schedule 17"}`})
		for range 3 {
			if err := w.Reconcile(o); err == nil || !strings.Contains(err.Error(), "schedule 17") {
				t.Errorf("want the message of the server, got %v", err)
			}
		}
		w.expectCondition(load(w, o), v1alpha1.ReasonConflict)
		cancel()
		w.reconcileAll(o)
		w.expectDeleted(o)
	})
}

// TestLevelOrder verifies that levels have the order of the spec in whatever order the server
// returns them, that the order of targets is ignored, and that one request exchanges two levels.
func TestLevelOrder(t *testing.T) {
	w := newWorld(t)
	w.Server.SetModes(terdutserver.Modes{Shuffle: true, PageSize: 1})
	o := policy("policy")
	w.Create(o)
	w.reconcileAll(o)
	w.expectReason(o, xpv2.ReasonAvailable)
	w.ExpectNoWrites(20, o)
	oncalltest.Change(w.World, o, func(o *v1alpha1.EscalationPolicy) { slices.Reverse(o.Spec.ForProvider.Levels[1].Targets) })
	w.reconcileAll(o)
	if sent := w.Wire.Sent(); len(sent) != 0 {
		t.Errorf("another order of targets was written: %v", sent)
	}
	oncalltest.Change(w.World, o, func(o *v1alpha1.EscalationPolicy) { slices.Reverse(o.Spec.ForProvider.Levels) })
	w.reconcileAll(o)
	if sent := w.Wire.Sent(); len(sent) != 1 {
		t.Errorf("want one write, got %v", sent)
	}
	if p := w.State().Policies[1]; len(p.Levels) != 2 || p.Levels[0].Timeout != "1m30s" {
		t.Errorf("the levels are not in the spec's order: %v", p)
	}
}

// TestKeyRevoked verifies that a revoked key does not look like a deleted item: the provider
// creates nothing and removes no finalizer, and continues with a new key.
func TestKeyRevoked(t *testing.T) {
	forEachKind(t, func(t *testing.T, o setup.Object) {
		w := newWorld(t)
		w.Create(o)
		w.reconcileAll(o)
		was := w.serverItems()
		revoke := func() {
			var account int64
			w.credential("ops", func(c *credential.Credential) { account = c.ServiceAccountID })
			w.Edit(func(s *terdutserver.State) {
				s.Keys = slices.DeleteFunc(s.Keys, func(k terdutserver.Key) bool { return k.AccountID == account })
			})
		}
		renew := func() {
			w.credential("ops", func(c *credential.Credential) {
				k, err := w.admin.CreateServiceAccountKey(t.Context(), c.ServiceAccountID)
				if err != nil {
					t.Fatal(err)
				}
				c.KeyID, c.Token = k.ID, k.Key
			})
		}
		revoke()
		w.reconcileIgnoringErrors(o)
		w.expectCondition(load(w, o), v1alpha1.ReasonUnauthorized)
		w.Remove(o)
		w.reconcileIgnoringErrors(o)
		if !w.Load(o) {
			t.Fatal("the object was orphaned")
		}
		if diff := same(was, w.serverItems()); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
		renew()
		w.reconcileAll(o)
		w.expectDeleted(o)
		if r := w.serverItems(); len(r.Policies)+len(r.Switches)+len(r.Integrations) != 0 {
			t.Errorf("items remain: %v", r)
		}
	})
}

// TestTeamRecreated verifies that objects are created again, with one request each, when their team
// was created again with another id.
func TestTeamRecreated(t *testing.T) {
	w := newWorld(t)
	objects := children()
	w.Create(asObjects(objects)...)
	w.reconcileAll(objects...)
	w.recreateTeam()
	id := w.teamID("ops")
	w.Wire.Sent()
	w.reconcileAll(objects...)
	for _, o := range objects {
		w.expectReason(o, xpv2.ReasonAvailable)
	}
	want := []string{fmt.Sprintf("PUT teams/%d/escalation", id), fmt.Sprintf("POST teams/%d/deadman/switches", id), fmt.Sprintf("POST teams/%d/integrations", id)}
	if diff := cmp.Diff(want, w.Wire.Sent()); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	w.expectWebhook(objects[2].(*v1alpha1.Integration))
	if w.externalName(objects[0]) != fmt.Sprint(id) {
		t.Errorf("the policy's external name is %s", w.externalName(objects[0]))
	}
}

// TestWaitsForTeam verifies what an object reports while it waits for its Team. It writes nothing
// then, and can be deleted at once.
func TestWaitsForTeam(t *testing.T) {
	elsewhere := func(o *v1alpha1.Team) { o.Namespace = "bank" }
	cases := map[string]struct {
		reason string
		teams  func(w *world)
		of     v1alpha1.TeamParameters
		want   string
	}{
		"Missing":        {"There is no such Team.", func(*world) {}, ofTeam("dev"), `Team "dev" does not exist`},
		"OtherNamespace": {"A Team of another namespace does not count.", func(w *world) { w.team("dev", elsewhere) }, ofTeam("dev"), `Team "dev" does not exist`},
		"NoKey": {"The Team is not on its server yet.", func(w *world) {
			w.team("dev")
			w.credential("dev", func(c *credential.Credential) { c.Token, c.KeyID, c.ServiceAccountID = "", 0, 0 })
		}, ofTeam("dev"), `waiting for the API key of Team "dev"`},
		"Deleted":      {"The Team is being deleted.", func(w *world) { w.removeTeam(0) }, ofTeam("ops"), `Team "ops" is being deleted`},
		"NoneSelected": {"No Team has the labels.", func(*world) {}, selecting("dev"), "no Team has the labels team=dev"},
		"TwoSelected": {"Two Teams have the labels.", func(w *world) {
			w.team("ops2", func(o *v1alpha1.Team) { o.Labels["team"] = "ops" })
		}, selecting("ops"), "more than one Team has the labels team=ops: ops, ops2"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			tc.teams(w)
			o := watchdog("watchdog", func(o *v1alpha1.DeadmanSwitch) { o.Spec.ForProvider.TeamParameters = tc.of })
			w.Create(o)
			w.reconcileAll(o)
			w.expectReason(o, v1alpha1.ReasonWaitingForTeam)
			if m := o.GetCondition(xpv2.TypeReady).Message; !strings.Contains(m, tc.want) {
				t.Errorf("%s want %q, got %q", tc.reason, tc.want, m)
			}
			w.ExpectNoWrites(3, o)
			w.Remove(o)
			w.reconcileAll(o)
			w.expectDeleted(o)
		})
	}
}

func selecting(team string) v1alpha1.TeamParameters {
	return v1alpha1.TeamParameters{TeamSelector: &v1alpha1.TeamSelector{MatchLabels: map[string]string{"team": team}}}
}

// TestTeamStatusIsIgnored verifies that the provider ignores the status of a Team: it uses the
// endpoint, the id and the key of its own Secret.
func TestTeamStatusIsIgnored(t *testing.T) {
	w := newWorld(t)
	hostile, err := terdutserver.Start(terdutserver.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(hostile.Close)
	team := w.liveTeam("ops")
	team.Status.AtProvider = v1alpha1.TeamObservation{
		TeamID: 99, ServerEndpoint: hostile.URL(), KeyID: 99, CredentialsSecretRef: &v1alpha1.CredentialReference{Name: "theirs"},
	}
	if err := w.Kube.Status().Update(t.Context(), team); err != nil {
		t.Fatal(err)
	}
	objects := children()
	for _, o := range objects {
		status := o.DeepCopyObject().(setup.Object)
		if d, ok := status.(*v1alpha1.DeadmanSwitch); ok {
			d.Status.AtProvider = v1alpha1.DeadmanSwitchObservation{SwitchID: 9, TeamID: 99}
			o = d
		}
		w.Create(o)
	}
	w.reconcileAll(objects...)
	for _, o := range objects {
		w.expectReason(o, xpv2.ReasonAvailable)
	}
	if r := hostile.Requests(); len(r) > 0 {
		t.Errorf("the other server got requests: %v", r)
	}
	for _, r := range w.Server.Requests() {
		if r.Credential != "user/root" && r.Credential != "service-account/team-ops-1" {
			t.Errorf("%s %s was requested with %s", r.Method, r.Route, r.Credential)
		}
	}
}
