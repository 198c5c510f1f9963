package child_test

import (
	"net/http"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// addEqualItem creates by hand the same item that an object describes.
func (w *world) addEqualItem(o setup.Object) {
	w.T.Helper()
	switch o := o.(type) {
	case *v1alpha1.DeadmanSwitch:
		w.Edit(func(s *terdutserver.State) {
			s.Sequences["switch"]++
			p := o.Spec.ForProvider
			s.Switches = append(s.Switches, terdutserver.Switch{
				ID: s.Sequences["switch"], TeamID: 1, Name: o.Name, Matcher: p.Matcher, Timeout: "1m30s", Severity: p.Severity,
			})
		})
	default:
		w.addItemWithSameName(o)
	}
}

// TestRefusedCreate verifies that an item which appears after the server refused the create
// belongs to another owner, even if it has the same properties.
func TestRefusedCreate(t *testing.T) {
	for _, o := range children()[1:] {
		w := newWorld(t)
		method, route := verb("create", o)
		w.Server.Inject(terdutserver.Fault{Method: method, Route: route, Status: http.StatusForbidden, Times: 1})
		w.Create(o)
		if w.Reconcile(o) == nil {
			t.Fatal("the create did not fail")
		}
		w.addEqualItem(o)
		was := w.serverItems()
		w.reconcileAll(o)
		w.expectReason(o, v1alpha1.ReasonConflict)
		w.Remove(o)
		w.reconcileAll(o)
		w.expectDeleted(o)
		if diff := same(was, w.serverItems()); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	}
}

// TestSiblings verifies that only one of two equal objects gets an item and the other one
// reports Conflict: if both create at the same time, and if one creates it after the request of the
// other one was lost.
func TestSiblings(t *testing.T) {
	twins := func(o setup.Object) (a, b setup.Object) {
		name := "twin"
		a, b = children()[indexOf(o)], children()[indexOf(o)]
		b.SetName("second")
		b.SetUID("uid of second")
		for _, o := range []setup.Object{a, b} {
			switch o := o.(type) {
			case *v1alpha1.DeadmanSwitch:
				o.Spec.ForProvider.Name = &name
			case *v1alpha1.Integration:
				o.Spec.ForProvider.Name, o.Spec.ForProvider.SecretName = &name, o.Name+"-webhook"
			}
		}
		return a, b
	}
	count := func(w *world) int { return len(w.State().Switches) + len(w.State().Integrations) }
	for _, o := range children()[1:] {
		t.Run("AtOnce/"+kindOf(o), func(t *testing.T) {
			w := newWorld(t)
			a, b := twins(o)
			w.Create(a, b)
			// Both observe before one creates.
			w.Server.Inject(terdutserver.Fault{Method: http.MethodGet, Delay: 100 * time.Millisecond})
			var wg sync.WaitGroup
			for _, o := range []setup.Object{a, b} {
				wg.Go(func() { _ = w.Reconcile(o) })
			}
			wg.Wait()
			w.Server.ClearFaults()
			if n := count(w); n != 1 {
				t.Errorf("%d items were created", n)
			}
			w.reconcileAll(a, b)
			winner, loser := a, b
			if w.externalName(a) == "" {
				winner, loser = b, a
			}
			w.expectReason(winner, xpv2.ReasonAvailable)
			w.expectReason(loser, v1alpha1.ReasonConflict)
		})
		t.Run("Between/"+kindOf(o), func(t *testing.T) {
			w := newWorld(t)
			a, b := twins(o)
			w.Create(a, b)
			method, route := verb("create", o)
			w.Server.Inject(terdutserver.Fault{Method: method, Route: route, Drop: true, Times: 1})
			if w.Reconcile(b) == nil {
				t.Fatal("the create did not fail")
			}
			w.reconcileAll(a, b)
			w.expectReason(a, xpv2.ReasonAvailable)
			w.expectReason(b, v1alpha1.ReasonConflict)
			w.Remove(b)
			w.reconcileAll(a, b)
			w.expectDeleted(b)
			w.expectReason(a, xpv2.ReasonAvailable)
			if n := count(w); n != 1 {
				t.Errorf("there are %d items", n)
			}
		})
	}
}

// TestTeamObjectRecreated verifies that nothing changes for the objects of a Team that was deleted and
// created again for the same team. Their items are deleted with them, also before the next
// reconcile.
func TestTeamObjectRecreated(t *testing.T) {
	for name, look := range map[string]bool{"Looked": true, "NotLooked": false} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			objects := children()
			w.Create(asObjects(objects)...)
			w.reconcileAll(objects...)
			was := w.liveTeam("ops")
			c, err := w.Options.Credentials.Team(t.Context(), was)
			if err != nil {
				t.Fatal(err)
			}
			w.Remove(was)
			is := &v1alpha1.Team{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "ops", UID: "another uid"}}
			if err := w.Kube.Create(t.Context(), is); err != nil {
				t.Fatal(err)
			}
			n := credential.New(credential.OwnerOf(v1alpha1.TeamKind, is))
			n.Incarnation = c.Incarnation // The team is the same.
			n.Endpoint, n.ServerID, n.TeamID, n.ServiceAccountID, n.KeyID, n.Token = c.Endpoint, c.ServerID, c.TeamID, c.ServiceAccountID, c.KeyID, c.Token
			if err := w.Options.Credentials.Save(t.Context(), n); err != nil {
				t.Fatal(err)
			}
			w.Wire.Forget()
			if look {
				w.reconcileAll(objects...)
				for _, o := range objects {
					w.expectReason(o, xpv2.ReasonAvailable)
				}
				if sent := w.Wire.Sent(); len(sent) > 0 {
					t.Errorf("something was written: %v", sent)
				}
				w.ExpectNoWrites(2, asObjects(objects)...)
			}
			w.Remove(objects[0], objects[1], objects[2])
			w.reconcileAll(objects...)
			for _, o := range objects {
				w.expectDeleted(o)
			}
			if r := w.serverItems(); len(r.Policies)+len(r.Switches)+len(r.Integrations) > 0 {
				t.Errorf("items remain: %v", r)
			}
		})
	}
}

// TestDeletionWaitsForTeamKey verifies that the deletion of an object waits for the key of its Team.
func TestDeletionWaitsForTeamKey(t *testing.T) {
	forEachKind(t, func(t *testing.T, o setup.Object) {
		w := newWorld(t)
		w.Create(o)
		w.reconcileAll(o)
		c, err := w.Options.Credentials.Team(t.Context(), w.liveTeam("ops"))
		if err != nil {
			t.Fatal(err)
		}
		n := *c
		w.credential("ops", func(c *credential.Credential) { c.Token, c.KeyID, c.ServiceAccountID = "", 0, 0 })
		w.Remove(o)
		w.reconcileAll(o)
		w.expectCondition(load(w, o), v1alpha1.ReasonWaitingForTeam)
		w.credential("ops", func(c *credential.Credential) {
			c.Token, c.KeyID, c.ServiceAccountID = n.Token, n.KeyID, n.ServiceAccountID
		})
		w.reconcileAll(o)
		w.expectDeleted(o)
		if r := w.serverItems(); len(r.Policies)+len(r.Switches)+len(r.Integrations) > 0 {
			t.Errorf("items remain: %v", r)
		}
	})
}

// TestMovedAndDeleted verifies that an object which is deleted right after a change of its Team is
// deleted from the previous Team.
func TestMovedAndDeleted(t *testing.T) {
	forEachKind(t, func(t *testing.T, o setup.Object) {
		w := newWorld(t)
		w.team("dev")
		w.Create(o)
		w.reconcileAll(o)
		w.moveTo(o, "dev")
		w.Remove(o)
		w.reconcileAll(o)
		w.expectDeleted(o)
		if r := w.serverItems(); len(r.Policies)+len(r.Switches)+len(r.Integrations) > 0 {
			t.Errorf("items remain: %v", r)
		}
	})
}

// TestItemsSurviveTeamIdentityChange verifies that items still belong to their objects when the provider
// identifies the team in another way, and that changes by hand are still reverted.
func TestItemsSurviveTeamIdentityChange(t *testing.T) {
	w := newWorld(t)
	objects := children()
	w.Create(asObjects(objects)...)
	w.reconcileAll(objects...)
	want := w.serverItems()
	w.credential("ops", func(c *credential.Credential) { c.Incarnation = "another" })
	w.reconcileAll(objects...)
	for _, o := range objects {
		w.expectReason(o, xpv2.ReasonAvailable)
	}
	if sent := w.Wire.Sent(); len(sent) > 0 {
		t.Errorf("something was written: %v", sent)
	}
	w.ExpectNoWrites(3, asObjects(objects)...)
	w.Edit(func(s *terdutserver.State) {
		s.Switches[0].Name, s.Integrations[0].Name = "other", "other"
		p := s.Policies[1]
		p.RepeatCount = 99
		s.Policies[1] = p
	})
	w.reconcileAll(objects...)
	if diff := same(want, w.serverItems()); diff != "" || len(w.Wire.Sent()) != len(objects) {
		t.Errorf("-want, +got:\n%s", diff)
	}
	for _, o := range objects {
		w.expectReason(o, xpv2.ReasonAvailable)
	}
}

// TestTeamGone verifies that an item counts as deleted with its team only if the API says so and
// accepts the key.
func TestTeamGone(t *testing.T) {
	forEachKind(t, func(t *testing.T, o setup.Object) {
		w := newWorld(t)
		w.Create(o)
		w.reconcileAll(o)
		// A 404 for the policy alone means that the team has none.
		for _, o := range children() {
			list, _ := routes(o)
			w.Server.Inject(terdutserver.Fault{Method: http.MethodGet, Route: list, Status: http.StatusNotFound})
		}
		w.reconcileAll(o)
		w.expectReason(o, v1alpha1.ReasonWaitingForTeam)
		w.Remove(o)
		w.reconcileAll(o)
		w.expectDeleted(o)
	})
}
