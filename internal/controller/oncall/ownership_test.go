package oncall_test

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// withServer returns a world with a Bootstrap that is Ready, and a config for it.
func withServer(t *testing.T) (*world, *v1alpha1.Bootstrap) {
	t.Helper()
	w := newWorld(t)
	b := newBootstrap(w)
	w.Create(b, newConfig())
	w.reconcileUntilReady(b)
	return w, b
}

// expectNoServerWrites fails if there were writes to the server since the last ResetRequests.
func (w *world) expectNoServerWrites() {
	w.T.Helper()
	if n := w.Server.Writes(); n > 0 {
		w.T.Errorf("%d writes to the server: %v", n, w.Server.Requests())
	}
}

// TestForeignTeam verifies that a team of other owners with the same name is not changed or deleted.
// An object takes it over if its id is the external name.
func TestForeignTeam(t *testing.T) {
	w, _ := withServer(t)
	w.Edit(func(s *terdutserver.State) {
		s.Teams = append(s.Teams, terdutserver.Team{ID: 70, Name: "ops", OwnerGroup: "theirs"})
	})
	m := newTeam("ops")
	w.Create(m)
	w.Server.ResetRequests()
	if err := w.reconcileAll(3, m); err != nil {
		t.Fatal(err)
	}
	w.ExpectReady(m, v1alpha1.ReasonConflict)
	expectCondition(t, m, v1alpha1.ReasonConflict)
	if c := m.GetCondition(v1alpha1.TypeTeamReady); !strings.Contains(c.Message, "team 70") {
		t.Errorf("the message has no id: %s", c.Message)
	}
	w.expectNoWrites(m)
	w.Remove(m)
	if err := w.reconcileAll(2, m); err != nil || w.Load(m) {
		t.Errorf("the object still exists: %v", err)
	}
	w.expectNoServerWrites()

	adopting := newTeam("ops", func(m *v1alpha1.Team) { meta.SetExternalName(m, "70") })
	w.Create(adopting)
	w.reconcileUntilReady(adopting)
	if s := w.State(); len(s.Teams) != 1 || s.Teams[0].ID != 70 || s.Teams[0].OwnerGroup != "theirs" {
		t.Errorf("the teams are %+v", s.Teams)
	}
	if !hasEvent(w.Events, "TookOverTeam") {
		t.Error("there is no event TookOverTeam")
	}

	// A second object for the same team reports the first one and creates nothing.
	second := newTeam("second", func(m *v1alpha1.Team) { meta.SetExternalName(m, "70") })
	w.Create(second)
	w.Server.ResetRequests()
	if err := w.reconcileAll(2, second); err != nil {
		t.Fatal(err)
	}
	w.ExpectReady(second, v1alpha1.ReasonConflict)
	w.Remove(second)
	if err := w.reconcileAll(2, second); err != nil || w.Load(second) {
		t.Errorf("the second object still exists: %v", err)
	}
	w.expectNoServerWrites()

	// After a deletion that leaves the team, another object can take it over.
	oncalltest.Change(w.World, adopting, func(m *v1alpha1.Team) {
		m.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate}
	})
	w.Remove(adopting)
	if err := w.reconcileAll(1, adopting); err != nil || w.Load(adopting) {
		t.Fatalf("the object still exists: %v", err)
	}
	again := newTeam("ops", func(m *v1alpha1.Team) { meta.SetExternalName(m, "70") })
	w.Create(again)
	w.reconcileUntilReady(again)
	if s := w.State(); len(s.Teams) != 1 || s.Teams[0].ID != 70 {
		t.Errorf("the teams are %+v", s.Teams)
	}
}

// TestExternalName verifies that an external name that is not an id is reported, and that a
// later change of the external name is reverted.
func TestExternalName(t *testing.T) {
	w, _ := withServer(t)
	bad := newTeam("bad", func(m *v1alpha1.Team) { meta.SetExternalName(m, "seven") })
	m := newTeam("good")
	w.Create(bad, m)
	if err := w.reconcileAll(2, bad); err != nil {
		t.Fatal(err)
	}
	w.ExpectReady(bad, v1alpha1.ReasonExternalNameInvalid)

	w.reconcileUntilReady(m)
	was := meta.GetExternalName(m)
	w.Edit(func(s *terdutserver.State) { s.Teams = append(s.Teams, terdutserver.Team{ID: 70, Name: "theirs"}) })
	oncalltest.Change(w.World, m, func(m *v1alpha1.Team) { meta.SetExternalName(m, "70") })
	w.Server.ResetRequests()
	w.reconcileUntilReady(m)
	w.expectNoServerWrites()
	if got := meta.GetExternalName(m); got != was {
		t.Errorf("the external name is %s, it was %s", got, was)
	}
	oncalltest.Change(w.World, m, func(m *v1alpha1.Team) { meta.SetExternalName(m, "70") })
	w.Remove(m)
	if err := w.reconcileAll(2, m); err != nil || w.Load(m) {
		t.Errorf("the object still exists: %v", err)
	}
	if s := w.State(); len(s.Teams) != 1 || s.Teams[0].ID != 70 {
		t.Errorf("the teams are %+v", s.Teams)
	}
}

// TestDuplicateTeamName verifies that the first of two objects with one name gets the team, and that the
// other one deletes nothing.
func TestDuplicateTeamName(t *testing.T) {
	w, _ := withServer(t)
	called := func(m *v1alpha1.Team) { m.Spec.ForProvider.DisplayName = ptr("Platform") }
	first, second := newTeam("first", called), newTeam("second", called)
	w.Create(first, second)
	w.reconcileUntilReady(first)
	if err := w.reconcileAll(3, second); err != nil {
		t.Fatal(err)
	}
	w.ExpectReady(second, v1alpha1.ReasonConflict)
	w.expectNoWrites(first, second)
	w.Remove(second)
	if err := w.reconcileAll(2, second); err != nil || w.Load(second) {
		t.Errorf("the second object still exists: %v", err)
	}
	w.reconcileUntilReady(first)
	if s := w.State(); len(s.Teams) != 1 {
		t.Errorf("the teams are %+v", s.Teams)
	}

	// A rename to a name that exists changes nothing.
	w.Edit(func(s *terdutserver.State) { s.Teams = append(s.Teams, terdutserver.Team{ID: 70, Name: "Taken"}) })
	oncalltest.Change(w.World, first, func(m *v1alpha1.Team) { m.Spec.ForProvider.DisplayName = ptr("Taken") })
	w.Server.ResetRequests()
	if err := w.reconcileAll(2, first); err != nil {
		t.Fatal(err)
	}
	w.ExpectReady(first, v1alpha1.ReasonConflict)
	w.expectNoServerWrites()
}

// TestForeignAccount verifies that a Bootstrap uses an existing account if a user gave an
// administrator's key. It does not delete this account or the keys of other owners.
func TestForeignAccount(t *testing.T) {
	w := newWorld(t)
	b := newBootstrap(w, func(b *v1alpha1.Bootstrap) { b.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete })
	w.Create(b, newConfig())
	w.setAdminKey(b)
	w.Edit(func(s *terdutserver.State) {
		s.ServiceAccounts = append(s.ServiceAccounts, terdutserver.ServiceAccount{ID: otherAccount, Name: "provider-terdut", Scope: terdutserver.ScopeInstance})
		s.Keys = append(s.Keys, terdutserver.Key{ID: otherAccount, AccountID: otherAccount, Hash: "none"})
	})
	w.reconcileUntilReady(b)
	if got := meta.GetExternalName(b); got != strconv.Itoa(otherAccount) {
		t.Errorf("the external name is %s", got)
	}
	oncalltest.Change(w.World, b, func(b *v1alpha1.Bootstrap) { b.Spec.ForProvider.KeyRotation = &v1alpha1.KeyRotation{Trigger: "2"} })
	w.reconcileUntilReady(b)
	w.expectNoWrites(b)
	keys := func() string {
		var ids []string
		for _, k := range w.State().Keys {
			if k.AccountID == otherAccount {
				ids = append(ids, fmt.Sprint(k.ID))
			}
		}
		return strings.Join(ids, " ")
	}
	if got, want := keys(), fmt.Sprintf("%d %d", otherAccount, b.Status.AtProvider.KeyID); got != want {
		t.Errorf("the account's keys are %s, want %s", got, want)
	}
	w.Remove(b)
	if err := w.reconcileAll(2, b); err != nil || w.Load(b) {
		t.Errorf("the object still exists: %v", err)
	}
	if got, want := keys(), strconv.Itoa(otherAccount); got != want {
		t.Errorf("the account's keys are %s, want %s", got, want)
	}
}

// TestRestoredServer verifies that a team is not changed or deleted if a restored server has
// given its id to another one.
func TestRestoredServer(t *testing.T) {
	w, _ := withServer(t)
	m := newTeam("platform")
	w.Create(m)
	w.reconcileUntilReady(m)
	id := m.Status.AtProvider.TeamID
	w.Edit(func(s *terdutserver.State) {
		s.Teams = []terdutserver.Team{{ID: id, Name: "theirs"}}
		s.ServiceAccounts = s.ServiceAccounts[:1]
	})
	w.Server.ResetRequests()
	if err := w.reconcileAll(3, m); err != nil {
		t.Fatal(err)
	}
	w.ExpectReady(m, v1alpha1.ReasonConflict)
	w.Remove(m)
	if err := w.reconcileAll(2, m); err != nil || w.Load(m) {
		t.Errorf("the object still exists: %v", err)
	}
	w.expectNoServerWrites()
	if s := w.State(); len(s.Teams) != 1 || s.Teams[0].Name != "theirs" {
		t.Errorf("the teams are %+v", s.Teams)
	}
}

// TestOtherCase verifies that an interrupted create does not take over a team of other owners whose
// name differs in case only.
func TestOtherCase(t *testing.T) {
	w, _ := withServer(t)
	w.Edit(func(s *terdutserver.State) { s.Teams = append(s.Teams, terdutserver.Team{ID: 70, Name: "platform"}) })
	m := newTeam("platform", func(m *v1alpha1.Team) { m.Spec.ForProvider.DisplayName = ptr("Platform") })
	w.Create(m)
	answer := w.Server.Inject(terdutserver.Fault{Method: http.MethodPost, Route: "/api/teams", Drop: true})
	if w.reconcileAll(1, m) == nil {
		t.Fatal("the reconcile did not fail")
	}
	answer()
	_ = w.reconcileAll(3, m)
	expectCondition(t, m, v1alpha1.ReasonConflict)
	w.Remove(m)
	if err := w.reconcileAll(2, m); err != nil || w.Load(m) {
		t.Errorf("the object still exists: %v", err)
	}
	if s := w.State(); len(s.Teams) != 1 || s.Teams[0].Name != "platform" {
		t.Errorf("the teams are %+v", s.Teams)
	}
}
