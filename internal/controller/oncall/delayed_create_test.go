package oncall_test

import (
	"net/http"
	"testing"

	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// TestLateTeam verifies that a team belongs to the object if it results from a request whose
// response was lost, even if the server creates it only after a later request has failed.
func TestLateTeam(t *testing.T) {
	w, _ := withServer(t)
	m := newTeam("platform")
	w.Create(m)
	for _, f := range []terdutserver.Fault{
		{Drop: true},
		// The server carries out the first request just before the second one.
		{Status: http.StatusConflict, Commit: true},
	} {
		f.Method, f.Route, f.Times = http.MethodPost, "/api/teams", 1
		w.Server.Inject(f)
		if w.reconcileAll(1, m) == nil {
			t.Fatal("the create did not fail")
		}
	}
	w.reconcileUntilReady(m)
	w.expectNoWrites(m)
	if s := w.State(); len(s.Teams) != 1 || len(s.ServiceAccounts) != 2 {
		t.Errorf("there are %d teams and %d accounts", len(s.Teams), len(s.ServiceAccounts))
	}
}
