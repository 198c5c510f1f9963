package oncall_test

import (
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/team"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// TestConcurrentAdoption verifies that only one of two objects takes a team over if both have found it
// free.
func TestConcurrentAdoption(t *testing.T) {
	w, _ := withServer(t)
	w.Edit(func(s *terdutserver.State) { s.Teams = append(s.Teams, terdutserver.Team{ID: 70, Name: "theirs"}) })
	connector := team.Managed(w.Manager, w.Options).Connector
	var clients []managed.TypedExternalClient[*v1alpha1.Team]
	teams := []*v1alpha1.Team{newTeam("first"), newTeam("second")}
	for _, m := range teams {
		meta.SetExternalName(m, "70")
		m.Spec.ForProvider.DisplayName = ptr("theirs")
		w.Create(m)
		e, err := connector.Connect(t.Context(), m)
		if err != nil {
			t.Fatal(err)
		}
		if o, err := e.Observe(t.Context(), m); err != nil || !o.ResourceExists || o.ResourceUpToDate {
			t.Fatalf("the team cannot be taken over: %v, %v", o, err)
		}
		clients = append(clients, e)
	}
	if _, err := clients[0].Update(t.Context(), teams[0]); err != nil {
		t.Fatal(err)
	}
	if _, err := clients[1].Update(t.Context(), teams[1]); connect.ReasonOf(err, "") != v1alpha1.ReasonConflict {
		t.Errorf("want a conflict for the second object, got %v", err)
	}
	if n := len(w.credentials()); n != 2 {
		t.Errorf("there are %d credentials, want the Bootstrap's and one Team's", n)
	}
	if err := w.reconcileAll(2, teams[1]); err != nil {
		t.Fatal(err)
	}
	w.ExpectReady(teams[1], v1alpha1.ReasonConflict)
	w.reconcileUntilReady(teams[0])
}
