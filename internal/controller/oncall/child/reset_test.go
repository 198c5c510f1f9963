package child_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	kerrors "k8s.io/apimachinery/pkg/api/errors"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/deadmanswitch"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// TestReset verifies that each object is created again on a server that has lost its data, and that
// other items with the same ids are not changed.
func TestReset(t *testing.T) {
	// The ID of the server only changes if the provider bootstraps it again.
	for name, serverID := range map[string][2]string{"BootstrappedByProvider": {"the second", "the third"}, "BootstrappedByUser": {"the first", "the first"}} {
		t.Run(name, func(t *testing.T) { reset(t, newWorld(t), serverID[0], serverID[1]) })
	}
}

// reset deletes all data of the server and creates the team again, which then has the same id as
// before.
func reset(t *testing.T, w *world, second, third string) {
	objects := children()
	w.Create(asObjects(objects)...)
	w.reconcileAll(objects...)
	if err := w.Server.Forget(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, o := range objects {
		if w.Reconcile(o) == nil {
			t.Errorf("%s is reconciled without a key", o.GetName())
		}
		w.expectCondition(load(w, o), v1alpha1.ReasonUnauthorized)
	}
	w.addUsers()
	w.createServerTeam(w.liveTeam("ops"), second)
	// The new items get the ids that the lost ones had.
	w.addUnmanagedItems()
	w.Wire.Forget()
	w.reconcileAll(objects...)
	for _, o := range objects {
		w.expectReason(o, xpv2.ReasonAvailable)
	}
	if sent := w.Wire.Sent(); len(sent) != len(objects) {
		t.Errorf("want one write each, got %v", sent)
	}
	if r := w.serverItems(); len(r.Switches) != 2 || len(r.Integrations) != 2 || r.Switches[0].Name != "by hand" || r.Integrations[0].Name != "by hand" {
		t.Errorf("unmanaged items were changed, or an item is missing: %v", r)
	}
	w.expectWebhook(objects[2].(*v1alpha1.Integration))
	w.ExpectNoWrites(3, asObjects(objects)...)

	// An object that is deleted before the next reconcile does not delete them either.
	w.reset(third)
	w.addUnmanagedItems()
	w.addUnmanagedItems()
	w.addUnmanagedPolicy()
	was := w.serverItems()
	w.Remove(objects[0], objects[1], objects[2])
	w.reconcileAll(objects...)
	for _, o := range objects {
		w.expectDeleted(o)
	}
	if diff := same(was, w.serverItems()); diff != "" {
		t.Errorf("unmanaged items were changed: -want, +got:\n%s", diff)
	}
}

// TestResetAfterPartialCreate verifies that a new integration does not get the webhook of a lost one with the
// same id.
func TestResetAfterPartialCreate(t *testing.T) {
	w := newWorld(t)
	o := webhook("alerts")
	w.Create(o)
	w.reconcileAll(o)
	w.reset("the second")
	w.Server.Inject(terdutserver.Fault{Method: http.MethodPost, Route: "/api/teams/{team}/integrations", Commit: true, Drop: true, Times: 1})
	w.reconcileUntilStable(o)
	w.expectReason(o, xpv2.ReasonAvailable)
	w.expectWebhook(o)
	if n := len(w.State().Integrations); n != 1 {
		t.Errorf("there are %d items", n)
	}
}

// TestResetNameTaken verifies that, after a reset of the server, an unmanaged item with the name of
// an object is a Conflict. A user can let the object take it over.
func TestResetNameTaken(t *testing.T) {
	w := newWorld(t)
	o := watchdog("watchdog")
	w.Create(o)
	w.reconcileAll(o)
	name := "renamed since"
	oncalltest.Change(w.World, o, func(o *v1alpha1.DeadmanSwitch) { o.Spec.ForProvider.Name = &name })
	w.reconcileAll(o)
	w.reset("the second")
	w.addUnmanagedItems()
	id := w.addItemWithSameName(o)
	w.Edit(func(s *terdutserver.State) { s.Switches[1].Name = name })
	w.reconcileAll(o)
	w.expectReason(o, v1alpha1.ReasonConflict)
	w.ExpectNoWrites(2, o)
	oncalltest.Change(w.World, o, func(o *v1alpha1.DeadmanSwitch) { meta.SetExternalName(o, fmt.Sprint(id)) })
	w.reconcileAll(o)
	w.expectReason(o, xpv2.ReasonAvailable)
	if n := len(w.State().Switches); n != 2 || o.Status.AtProvider.SwitchID != id {
		t.Errorf("there are %d switches, and %d belongs to the object", n, o.Status.AtProvider.SwitchID)
	}
}

// TestResetStaleCache verifies that an outdated object from the cache does not replace the item
// that was created after a reset of the server.
func TestResetStaleCache(t *testing.T) {
	w := newWorld(t)
	o := watchdog("watchdog")
	w.Create(o)
	w.reconcileAll(o)
	w.reset("the second")
	w.addUnmanagedItems()
	w.Load(o)
	stale := o.DeepCopy()
	w.reconcileAll(o)
	w.expectReason(o, xpv2.ReasonAvailable)

	e, err := deadmanswitch.Kind.Managed(w.Manager, w.Options).Connector.Connect(t.Context(), stale)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := e.Observe(t.Context(), stale); err != nil {
		t.Fatal(err)
	}
	if _, err := e.Update(t.Context(), stale); !kerrors.IsConflict(err) {
		t.Errorf("want a conflict, got %v", err)
	}
	w.reconcileAll(o)
	w.expectReason(o, xpv2.ReasonAvailable)
}
