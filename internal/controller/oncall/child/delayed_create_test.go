package child_test

import (
	"net/http"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/internal/controller/setup"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// TestLateCreate verifies that an item belongs to the object if it results from a request whose
// response was lost, even if the server creates it only after a later request has failed.
func TestLateCreate(t *testing.T) {
	for _, status := range []int{http.StatusTooManyRequests, http.StatusForbidden, http.StatusConflict} {
		forEachKind(t, func(t *testing.T, o setup.Object) {
			w := newWorld(t)
			w.Create(o)
			method, route := verb("create", o)
			for _, f := range []terdutserver.Fault{
				{Drop: true},
				// The server carries out the first request while it refuses the second one.
				{Status: status, Commit: true, Header: map[string]string{"Retry-After": "0"}},
			} {
				f.Method, f.Route, f.Times = method, route, 1
				w.Server.Inject(f)
				if w.Reconcile(o) == nil {
					t.Fatal("the create did not fail")
				}
				w.Server.ClearFaults()
			}
			w.reconcileUntilStable(o)
			w.expectReason(o, xpv2.ReasonAvailable)
			if n := w.countNamed(o); n > 1 {
				t.Errorf("there are %d items", n)
			}
			w.Remove(o)
			w.reconcileAll(o)
			w.expectDeleted(o)
			if r := w.serverItems(); len(r.Policies)+len(r.Switches)+len(r.Integrations) > 0 {
				t.Errorf("items remain: %v", r)
			}
		})
	}
}
