// Tests of the controllers of EscalationPolicies, DeadmanSwitches and Integrations. They use a key
// that reaches one team.
package child_test

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
)

// namespace of the Team and its children.
const namespace = "shop"

// A world is the common one with Teams on its server.
type world struct {
	*oncalltest.World

	admin *terdut.Client
	// incarnations counts the teams that were created on the server.
	incarnations int
}

// newWorld has the users alice and bob, and the Team "ops" with its own key.
func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{World: oncalltest.New(t)}
	w.addUsers()
	w.team("ops")
	return w
}

// addUsers creates an administrator and two users.
func (w *world) addUsers() {
	w.T.Helper()
	key, err := w.Server.AddAdmin(w.T.Context(), "root")
	if err == nil {
		w.admin, err = terdut.New(terdut.Config{Endpoint: w.Server.URL()})
	}
	if err == nil {
		w.admin = w.admin.WithToken(terdut.Secret(key))
	}
	for _, u := range []string{"alice", "bob"} {
		if err == nil {
			_, err = w.Server.AddUser(w.T.Context(), u, u+"@terdut.example")
		}
	}
	if err != nil {
		w.T.Fatal(err)
	}
}

// team creates a Team with its own key, as its controller does.
func (w *world) team(name string, mods ...func(*v1alpha1.Team)) *v1alpha1.Team {
	w.T.Helper()
	o := &v1alpha1.Team{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, UID: types.UID("uid of Team " + name), Labels: map[string]string{"team": name}},
	}
	for _, m := range mods {
		m(o)
	}
	if err := w.Kube.Create(w.T.Context(), o); err != nil {
		w.T.Fatal(err)
	}
	w.createServerTeam(o, "the first")
	return o
}

// createServerTeam creates the team of a Team on the server, and stores its key. The serverID
// identifies the server.
func (w *world) createServerTeam(o *v1alpha1.Team, serverID string) int64 {
	w.T.Helper()
	ctx := w.T.Context()
	account := w.newTeam(o.Name)
	c, err := w.Options.Credentials.Team(ctx, o)
	if err != nil {
		w.T.Fatal(err)
	}
	if c == nil {
		c = credential.New(credential.OwnerOf(v1alpha1.TeamKind, o))
	}
	c.Endpoint, c.ServerID, c.TeamID, c.TeamName = w.admin.Endpoint(), serverID, account.TeamID, o.Name
	c.ServiceAccountID, c.KeyID, c.Token = account.ID, account.Key.ID, account.Key.Key
	w.incarnations++
	c.Incarnation = fmt.Sprintf("incarnation %d", w.incarnations)
	if err := w.Options.Credentials.Save(ctx, c); err != nil {
		w.T.Fatal(err)
	}
	w.Wire.Forget()
	return account.TeamID
}

// newTeam creates a team on the server, and a service account for it.
func (w *world) newTeam(name string) *terdut.NewServiceAccount {
	w.T.Helper()
	team, err := w.admin.CreateTeam(w.T.Context(), name)
	if err != nil {
		w.T.Fatal(err)
	}
	account, err := w.admin.CreateServiceAccount(w.T.Context(), fmt.Sprintf("team-%s-%d", name, team.ID), terdut.ScopeTeam, team.ID)
	if err != nil {
		w.T.Fatal(err)
	}
	return account
}

// credential changes the credential of a Team.
func (w *world) credential(name string, edit func(*credential.Credential)) {
	w.T.Helper()
	c, err := w.Options.Credentials.Team(w.T.Context(), w.liveTeam(name))
	if err != nil || c == nil {
		w.T.Fatalf("Team %s has no credential: %v", name, err)
	}
	edit(c)
	if err := w.Options.Credentials.Save(w.T.Context(), c); err != nil {
		w.T.Fatal(err)
	}
	w.Wire.Forget()
}

func (w *world) liveTeam(name string) *v1alpha1.Team {
	w.T.Helper()
	o := &v1alpha1.Team{}
	if err := w.Kube.Get(w.T.Context(), types.NamespacedName{Namespace: namespace, Name: name}, o); err != nil {
		w.T.Fatal(err)
	}
	return o
}

// teamID returns the id of a team on the server.
func (w *world) teamID(name string) int64 {
	w.T.Helper()
	c, err := w.Options.Credentials.Team(w.T.Context(), w.liveTeam(name))
	if err != nil || c == nil {
		w.T.Fatalf("Team %s has no credential: %v", name, err)
	}
	return c.TeamID
}

// reset deletes all data of the server and creates the team again, which then has the same id as
// before.
func (w *world) reset(serverID string) {
	w.T.Helper()
	if err := w.Server.Forget(w.T.Context()); err != nil {
		w.T.Fatal(err)
	}
	w.addUsers()
	w.createServerTeam(w.liveTeam("ops"), serverID)
}

// expectEventOnce fails unless an event, for example "Warning Conflict", was recorded exactly once.
func expectEventOnce(t *testing.T, r *oncalltest.Recorder, want string) {
	t.Helper()
	found := 0
	for _, e := range r.All() {
		if string(e.Type)+" "+string(e.Reason) == want {
			found++
		}
	}
	if found != 1 {
		t.Errorf("want event %q once, got it %d times in %v", want, found, r.All())
	}
}
