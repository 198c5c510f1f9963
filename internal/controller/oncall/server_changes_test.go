package oncall_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// TestDeletionRefused verifies that the condition shows why the server refuses to delete a team, that
// the provider deletes no objects of other owners, and that the deletion continues later.
func TestDeletionRefused(t *testing.T) {
	w, _ := withServer(t)
	m := newTeam("platform")
	w.Create(m)
	w.reconcileUntilReady(m)
	w.Server.SetModes(terdutserver.Modes{RefuseDeletes: true})
	w.Edit(func(s *terdutserver.State) {
		s.Switches = append(s.Switches, terdutserver.Switch{ID: 41, TeamID: m.Status.AtProvider.TeamID, Name: "by hand"})
	})
	w.Remove(m)
	for range 3 {
		if err := w.Reconcile(m); err != nil {
			t.Fatal(err)
		}
		expectCondition(t, m, v1alpha1.ReasonInUse)
		if c := m.GetCondition(v1alpha1.TypeTeamReady); !strings.Contains(c.Message, "still has 1 switches") {
			t.Errorf("the message does not have the reason of the server: %s", c.Message)
		}
	}
	if s := w.State(); len(s.Switches) != 1 || len(s.Teams) != 1 {
		t.Errorf("there are %d switches and %d teams", len(s.Switches), len(s.Teams))
	}
	w.Edit(func(s *terdutserver.State) { s.Switches = nil })
	if err := w.reconcileAll(2, m); err != nil || w.Load(m) {
		t.Errorf("the object still exists: %v", err)
	}
	if s := w.State(); len(s.Teams) != 0 || len(s.ServiceAccounts) != 1 {
		t.Errorf("there are %d teams and %d accounts", len(s.Teams), len(s.ServiceAccounts))
	}
}

// TestChildrenFirst verifies that the account of a team remains as long as other objects need it
// for their deletion.
func TestChildrenFirst(t *testing.T) {
	useVariant(t, terdutserver.Variant{AccountDeletion: true})
	w, _ := withServer(t)
	m := newTeam("platform")
	child := &v1alpha1.DeadmanSwitch{}
	child.Namespace, child.Name, child.UID = "ops", "watchdog", uid()
	child.Spec.ForProvider.TeamRef = &v1alpha1.TeamReference{Name: "platform"}
	w.Create(m, child)
	w.reconcileUntilReady(m)
	w.Server.SetModes(terdutserver.Modes{RefuseDeletes: true})
	w.Remove(m)
	if err := w.reconcileAll(2, m); err != nil {
		t.Fatal(err)
	}
	expectCondition(t, m, v1alpha1.ReasonInUse)
	if s := w.State(); len(s.ServiceAccounts) != 2 {
		t.Errorf("there are %d accounts", len(s.ServiceAccounts))
	}
	w.Remove(child)
	if err := w.reconcileAll(2, m); err != nil || w.Load(m) {
		t.Errorf("the object still exists: %v", err)
	}
}

// TestPages verifies that the provider finds a team on the last page, compares complete names,
// and reports two teams with one name.
func TestPages(t *testing.T) {
	w, _ := withServer(t)
	w.Edit(func(s *terdutserver.State) {
		for i := range 250 {
			s.Teams = append(s.Teams, terdutserver.Team{ID: int64(1000 + i), Name: fmt.Sprintf("hello-%d", i)})
		}
	})
	w.Server.SetModes(terdutserver.Modes{PageSize: 20, PrefixSearch: true, Shuffle: true})
	m := newTeam("hello")
	w.Create(m)
	w.reconcileUntilReady(m)
	w.expectNoWrites(m)
	if n := len(w.State().Teams); n != 251 {
		t.Errorf("there are %d teams", n)
	}
	twice := newTeam("twice")
	w.Create(twice)
	w.Edit(func(s *terdutserver.State) {
		s.Teams = append(s.Teams, terdutserver.Team{ID: 2000, Name: "twice"}, terdutserver.Team{ID: 2001, Name: "twice"})
	})
	w.Server.ResetRequests()
	if err := w.reconcileAll(3, twice); err == nil || !strings.Contains(err.Error(), "2000 and 2001") {
		t.Errorf("want an ambiguous name, got %v", err)
	}
	w.expectNoServerWrites()
}

// TestKeyRevoked verifies that a revoked key does not look like a deleted team: the provider
// creates nothing and does not remove the finalizer.
func TestKeyRevoked(t *testing.T) {
	w, b := withServer(t)
	m := newTeam("platform")
	w.Create(m)
	w.reconcileUntilReady(m)
	key := b.Status.AtProvider.KeyID
	w.Edit(func(s *terdutserver.State) {
		for i := range s.Keys {
			if s.Keys[i].ID == key {
				s.Keys[i].Hash = "revoked"
			}
		}
	})
	w.Server.ResetRequests()
	if err := w.reconcileAll(3, m); err == nil {
		t.Error("want an error")
	}
	expectCondition(t, m, v1alpha1.ReasonUnauthorized)
	if c := m.GetCondition(xpv2.TypeReady); c.Reason == xpv2.ReasonCreating {
		t.Error("Ready has the reason Creating")
	}
	w.Remove(m)
	if err := w.reconcileAll(3, m); err == nil || !w.Load(m) {
		t.Error("the object was orphaned")
	}
	w.expectNoServerWrites()

	// The Bootstrap has no other key.
	if err := w.reconcileAll(3, b); err != nil {
		t.Log(err)
	}
	w.ExpectReady(b, v1alpha1.ReasonBootstrapStateLost)
	w.setAdminKey(b)
	w.reconcileUntilReady(b)
	if err := w.reconcileAll(3, m); err != nil || w.Load(m) {
		t.Errorf("the object still exists: %v", err)
	}
	if s := w.State(); len(s.Teams) != 0 || len(s.ServiceAccounts) != 1 {
		t.Errorf("there are %d teams and %d accounts", len(s.Teams), len(s.ServiceAccounts))
	}
}

// TestRecreated verifies that a team that was deleted on the server is created again, and that
// its new id and key replace the previous ones.
func TestRecreated(t *testing.T) {
	w, _ := withServer(t)
	m := newTeam("platform")
	w.Create(m)
	w.reconcileUntilReady(m)
	was, wasKey := m.Status.AtProvider.TeamID, m.Status.AtProvider.KeyID
	w.deleteServerTeam(was)
	w.Server.ResetRequests()
	w.reconcileUntilReady(m)
	w.expectNoWrites(m)
	s := w.State()
	if len(s.Teams) != 1 || s.Teams[0].ID == was || m.Status.AtProvider.TeamID != s.Teams[0].ID {
		t.Errorf("the teams are %+v, the status says %d", s.Teams, m.Status.AtProvider.TeamID)
	}
	c, err := w.Options.Credentials.Team(t.Context(), m)
	if err != nil || c.TeamID != s.Teams[0].ID || c.KeyID == wasKey || !c.Complete() {
		t.Errorf("the credential is not of the new team: %v", err)
	}
	if got := meta.GetExternalName(m); got != fmt.Sprint(s.Teams[0].ID) {
		t.Errorf("the external name is %s", got)
	}
	if !hasEvent(w.Events, "TeamGone") {
		t.Error("there is no event TeamGone")
	}
}

// TestResetServer verifies that a server without data is bootstrapped again, and that a team of
// others with the previous id is not changed.
func TestResetServer(t *testing.T) {
	w, b := withServer(t)
	m := newTeam("platform")
	w.Create(m)
	w.reconcileUntilReady(m)
	if err := w.Server.Forget(t.Context()); err != nil {
		t.Fatal(err)
	}
	_ = w.reconcileAll(2, m) // The server accepts no key.
	w.reconcileUntilReady(b)
	w.Edit(func(s *terdutserver.State) {
		s.Sequences["team"] = m.Status.AtProvider.TeamID
		s.Teams = append(s.Teams, terdutserver.Team{ID: m.Status.AtProvider.TeamID, Name: "theirs"})
	})
	w.reconcileUntilReady(b, m)
	w.expectNoWrites(b, m)
	s := w.State()
	if len(s.Users) != 1 || len(s.ServiceAccounts) != 2 || len(s.Teams) != 2 || s.Teams[0].Name != "theirs" || s.Teams[1].Name != "platform" {
		t.Errorf("the server has %d users, %d accounts, teams %+v", len(s.Users), len(s.ServiceAccounts), s.Teams)
	}
}

// TestClearGroups verifies that unset groups remain as they are, that empty ones are cleared, and
// that a server can store names in lower case.
func TestClearGroups(t *testing.T) {
	w, _ := withServer(t)
	w.Server.SetModes(terdutserver.Modes{FoldNames: true})
	m := newTeam("platform", func(m *v1alpha1.Team) { m.Spec.ForProvider.DisplayName = ptr("  The Platform ") })
	w.Create(m)
	w.reconcileUntilReady(m)
	w.expectNoWrites(m)
	w.Edit(func(s *terdutserver.State) { s.Teams[0].MemberGroup, s.Teams[0].OwnerGroup = "by hand", "by hand" })
	w.expectNoWrites(m)
	for _, step := range []struct {
		set  v1alpha1.OIDCGroups
		want [2]string
	}{
		{set: v1alpha1.OIDCGroups{OwnerGroup: ptr("owners")}, want: [2]string{"by hand", "owners"}},
		{set: v1alpha1.OIDCGroups{MemberGroup: ptr(""), OwnerGroup: ptr("owners")}, want: [2]string{"", "owners"}},
		{set: v1alpha1.OIDCGroups{OwnerGroup: ptr("")}, want: [2]string{"", ""}},
	} {
		oncalltest.Change(w.World, m, func(m *v1alpha1.Team) { m.Spec.ForProvider.OIDC = &step.set })
		w.reconcileUntilReady(m)
		w.expectNoWrites(m)
		if g := w.State().Teams[0]; g.MemberGroup != step.want[0] || g.OwnerGroup != step.want[1] {
			t.Errorf("the groups are %q and %q, want %q", g.MemberGroup, g.OwnerGroup, step.want)
		}
	}
	oncalltest.Change(w.World, m, func(m *v1alpha1.Team) { m.Spec.ForProvider.DisplayName = ptr("Another") })
	w.reconcileUntilReady(m)
	w.expectNoWrites(m)
	if n := w.State().Teams[0].Name; n != "another" {
		t.Errorf("the name is %q", n)
	}
}

// TestRetryAfterPausesRequests verifies that all objects pause when a server sends Retry-After, and that a
// redirect is reported and not followed.
func TestRetryAfterPausesRequests(t *testing.T) {
	w, b := withServer(t)
	m := newTeam("platform")
	w.Create(m)
	w.reconcileUntilReady(m)
	w.Server.Inject(terdutserver.Fault{Status: http.StatusTooManyRequests, Header: map[string]string{"Retry-After": "1"}, Times: 1})
	start := time.Now()
	w.Server.ResetRequests()
	for time.Since(start) < 900*time.Millisecond {
		if err := w.reconcileAll(1, m); err == nil {
			t.Fatal("want an error")
		}
		expectCondition(t, m, v1alpha1.ReasonRateLimited)
	}
	if n := len(w.Server.Requests()); n != 1 {
		t.Errorf("%d requests to a server that is rate limiting", n)
	}
	w.reconcileStage(t, stage{}, b, m)

	w.Server.Inject(terdutserver.Fault{
		Method: http.MethodPut, Status: http.StatusMovedPermanently, Header: map[string]string{"Location": "https://elsewhere.example/x?key=1"},
	})
	oncalltest.Change(w.World, m, func(m *v1alpha1.Team) { m.Spec.ForProvider.DisplayName = ptr("Renamed") })
	if err := w.reconcileAll(1, m); err == nil || !strings.Contains(err.Error(), "https://elsewhere.example/x") || strings.Contains(err.Error(), "key=1") {
		t.Errorf("a redirect: %v", err)
	}
	expectCondition(t, m, v1alpha1.ReasonUnreachable)
}
