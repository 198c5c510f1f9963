package child_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// TestDeletionWaitsForRecreatedTeam verifies the deletion of an object while its Team was created again and
// has no key yet. The deletion waits. Then the item is deleted if the Team has the same team as
// before, and remains otherwise.
func TestDeletionWaitsForRecreatedTeam(t *testing.T) {
	for name, end := range map[string]func(w *world, is *v1alpha1.Team, c credential.Credential) (left bool){
		"SameTeam": func(w *world, is *v1alpha1.Team, c credential.Credential) bool {
			w.credential(is.Name, func(n *credential.Credential) {
				n.TeamID, n.Incarnation, n.ServiceAccountID, n.KeyID, n.Token = c.TeamID, c.Incarnation, c.ServiceAccountID, c.KeyID, c.Token
			})
			return false
		},
		"OtherTeam": func(w *world, is *v1alpha1.Team, _ credential.Credential) bool {
			n := w.newTeam("another")
			w.credential(is.Name, func(c *credential.Credential) {
				c.TeamID, c.Incarnation, c.ServiceAccountID, c.KeyID, c.Token = n.TeamID, "another", n.ID, n.Key.ID, n.Key.Key
			})
			return true
		},
		"Gone": func(w *world, is *v1alpha1.Team, _ credential.Credential) bool {
			w.Remove(is)
			return true
		},
	} {
		t.Run(name, func(t *testing.T) {
			forEachKind(t, func(t *testing.T, o setup.Object) {
				w := newWorld(t)
				w.Create(o)
				w.reconcileAll(o)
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
				w.Remove(o)
				w.reconcileAll(o)
				w.expectCondition(load(w, o), v1alpha1.ReasonWaitingForTeam)
				n := credential.New(credential.OwnerOf(v1alpha1.TeamKind, is))
				n.Endpoint, n.ServerID, n.PendingTeamName = c.Endpoint, c.ServerID, "ops"
				if err := w.Options.Credentials.Save(t.Context(), n); err != nil {
					t.Fatal(err)
				}
				w.reconcileAll(o)
				w.expectCondition(load(w, o), v1alpha1.ReasonWaitingForTeam)
				left := end(w, is, *c)
				w.reconcileAll(o)
				w.expectDeleted(o)
				if r := w.serverItems(); len(r.Policies)+len(r.Switches)+len(r.Integrations) > 0 != left {
					t.Errorf("the server has %v", r)
				}
			})
		})
	}
}
