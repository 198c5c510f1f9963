package terdut_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// TestNameConflicts verifies that a taken name is a conflict and changes nothing.
func TestNameConflicts(t *testing.T) {
	w := newWorld(t)
	before := must(w.server.Snapshot(w.ctx))(t)
	other := must(w.instance.CreateTeam(w.ctx, "other"))(t)
	w.server.ResetRequests()

	_, err := w.instance.CreateTeam(w.ctx, "ops")
	wants(t, "a taken name of a team", err, terdut.ReasonConflict)
	if err == nil || !strings.Contains(err.Error(), fmt.Sprintf("team %d", w.id)) {
		t.Errorf("the id is not named: %v", err)
	}
	err = w.instance.RenameTeam(w.ctx, other.ID, "ops")
	wants(t, "a taken name at a rename", err, terdut.ReasonConflict)
	_, err = w.instance.CreateServiceAccount(w.ctx, "provider-terdut", terdut.ScopeInstance, 0)
	wants(t, "a taken name of a service account", err, terdut.ReasonConflict)
	if n := w.server.Writes(); n != 3 {
		t.Errorf("want one request each, got %d", n)
	}
	if found := must(w.instance.FindTeam(w.ctx, "ops"))(t); found == nil || found.ID != w.id {
		t.Errorf("want team %d, got %v", w.id, found)
	}
	check(t, w.instance.DeleteTeam(w.ctx, other.ID))
	after := must(w.server.Snapshot(w.ctx))(t)
	before.Sequences, after.Sequences = nil, nil
	if diff := cmp.Diff(before, after); diff != "" {
		t.Errorf("the server's state changed: -want, +got:\n%s", diff)
	}
}

// TestRefusedDelete verifies that the error has the reason of the server, and that no other
// objects are deleted.
func TestRefusedDelete(t *testing.T) {
	w := newWorld(t)
	w.server.SetModes(terdutserver.Modes{RefuseDeletes: true})
	sw := must(w.team.CreateDeadmanSwitch(w.ctx, w.id, terdut.DeadmanSwitchParameters{Matcher: "a=b", Timeout: terdut.Duration(time.Minute)}))(t)
	w.server.ResetRequests()
	err := w.instance.DeleteTeam(w.ctx, w.id)
	wants(t, "a team that is in use", err, terdut.ReasonConflict)
	if err == nil || !strings.Contains(err.Error(), "still has 1 switches") {
		t.Errorf("the error does not name the switch: %v", err)
	}
	if n := w.server.Writes(); n != 1 {
		t.Errorf("want one write, got %d", n)
	}
	check(t, w.team.DeleteDeadmanSwitch(w.ctx, w.id, sw.ID))
	check(t, w.instance.DeleteTeam(w.ctx, w.id))
}

// TestPolicyOrder verifies that levels are sorted by position, that the order of targets is
// ignored, and that a new order is one request.
func TestPolicyOrder(t *testing.T) {
	w := newWorld(t)
	var users []terdut.EscalationTarget
	for i := range 5 {
		id := must(w.server.AddUser(w.ctx, fmt.Sprintf("user-%d", i), ""))(t)
		users = append(users, terdut.EscalationTarget{Kind: terdut.TargetUser, UserID: id})
	}
	policy := terdut.EscalationPolicy{}
	for i := range 6 {
		targets := append(slices.Clone(users[:i%5]), terdut.EscalationTarget{Kind: terdut.TargetOnCall})
		policy.Levels = append(policy.Levels, terdut.EscalationLevel{Timeout: terdut.Duration(time.Duration(i+1) * time.Minute), Targets: targets})
	}
	check(t, w.team.SetEscalationPolicy(w.ctx, w.id, policy))
	w.server.SetModes(terdutserver.Modes{Shuffle: true})
	for range 20 {
		if got := must(w.team.EscalationPolicy(w.ctx, w.id))(t); !equal(*got, policy) {
			t.Fatalf("want %v, got %v", policy, got)
		}
	}
	swapped := terdut.EscalationPolicy{Levels: slices.Clone(policy.Levels)}
	swapped.Levels[1], swapped.Levels[2] = swapped.Levels[2], swapped.Levels[1]
	if equal(swapped, policy) {
		t.Error("levels in another order are equal")
	}
	w.server.ResetRequests()
	check(t, w.team.SetEscalationPolicy(w.ctx, w.id, swapped))
	if got := must(w.team.EscalationPolicy(w.ctx, w.id))(t); !equal(*got, swapped) || w.server.Writes() != 1 {
		t.Errorf("after %d writes: want %v, got %v", w.server.Writes(), swapped, got)
	}
	twice := terdut.EscalationPolicy{Levels: []terdut.EscalationLevel{{Timeout: 1, Targets: []terdut.EscalationTarget{users[0], users[0], users[1]}}}}
	once := terdut.EscalationPolicy{Levels: []terdut.EscalationLevel{{Timeout: 1, Targets: []terdut.EscalationTarget{users[1], users[0]}}}}
	if !equal(twice, once) || !equal(once, twice) || equal(once, terdut.EscalationPolicy{}) {
		t.Error("targets are not compared as a set")
	}
}

// TestPagination verifies that all pages are read, that only the exact name matches, and that
// two matches are an error.
func TestPagination(t *testing.T) {
	w := newWorld(t)
	check(t, w.server.Edit(w.ctx, func(s *terdutserver.State) {
		for i := range 250 {
			s.Teams = append(s.Teams, terdutserver.Team{ID: int64(100 + i), Name: fmt.Sprintf("hello-%d", i)})
		}
		s.Teams = append(s.Teams, terdutserver.Team{ID: 1000, Name: "hello"})
		for i := range 250 {
			s.Integrations = append(s.Integrations, terdutserver.Integration{ID: int64(1 + i), TeamID: w.id, Kind: "alertmanager", Name: "prod"})
		}
	}))
	for name, m := range map[string]terdutserver.Modes{
		"Plain":            {},
		"Prefix":           {PrefixSearch: true},
		"Pages":            {PrefixSearch: true, PageSize: 20},
		"PagesOfOne":       {PrefixSearch: true, PageSize: 1},
		"PagesEven":        {PrefixSearch: true, PageSize: 125},
		"ShuffledInPages":  {PrefixSearch: true, PageSize: 7, Shuffle: true},
		"ShuffledAsAWhole": {PrefixSearch: true, Shuffle: true},
	} {
		t.Run(name, func(t *testing.T) {
			w.server.SetModes(m)
			if got := must(w.instance.FindTeam(w.ctx, "hello"))(t); got == nil || got.ID != 1000 {
				t.Errorf("want team 1000, got %v", got)
			}
			if got := must(w.instance.FindTeam(w.ctx, "hell"))(t); got != nil {
				t.Errorf("want none, got %v", got)
			}
			if got := must(w.team.Integrations(w.ctx, w.id))(t); len(got) != 250 {
				t.Errorf("want 250 integrations, got %d", len(got))
			}
		})
	}
	t.Run("Ambiguous", func(t *testing.T) {
		check(t, w.server.Edit(w.ctx, func(s *terdutserver.State) { s.Teams = append(s.Teams, terdutserver.Team{ID: 2000, Name: "hello"}) }))
		_, err := w.instance.FindTeam(w.ctx, "hello")
		wants(t, "two teams of one name", err, terdut.ReasonAmbiguous)
		if want := `cannot find team "hello": 1000 and 2000 are both called "hello"`; err == nil || err.Error() != want {
			t.Errorf("want %q, got %v", want, err)
		}
	})
	t.Run("FailsOnTheWay", func(t *testing.T) {
		w.server.SetModes(terdutserver.Modes{PrefixSearch: true, PageSize: 20})
		defer w.server.Inject(terdutserver.Fault{Method: "GET", Skip: 3, Status: 502})()
		_, err := w.instance.FindTeam(w.ctx, "hello-1")
		wants(t, "a page that cannot be read", err, terdut.ReasonUnavailable)
	})
}

// TestNotFoundDetection verifies that a 404 counts only if it comes from the API and the server
// accepts the key.
func TestNotFoundDetection(t *testing.T) {
	cases := map[string]struct {
		reason string
		do     func(*testing.T, *world)
		want   terdut.Reason
	}{
		"Gone":  {"A team that does not exist", func(*testing.T, *world) {}, terdut.ReasonNotFound},
		"Page":  {"A proxy's page", fault(terdutserver.Fault{Status: 404, ContentType: "text/html", Body: "<html>"}), terdut.ReasonNotAPI},
		"Text":  {"A router's text", fault(terdutserver.Fault{Status: 404, ContentType: "text/plain", Body: "404 page not found"}), terdut.ReasonNotAPI},
		"Other": {"Another API's", fault(terdutserver.Fault{Status: 404, Body: `{"message":"not found"}`}), terdut.ReasonNotAPI},
		"TextOfOneRoute": {
			"The text of a router, although the server accepts the key",
			fault(terdutserver.Fault{Route: "/api/teams/{team}", Status: 404, ContentType: "text/plain", Body: "404 page not found"}), terdut.ReasonNotAPI,
		},
		"OtherOfOneRoute": {
			"Another API, although the server accepts the key",
			fault(terdutserver.Fault{Route: "/api/teams/{team}", Status: 404, Body: `{"message":"not found"}`}), terdut.ReasonNotAPI,
		},
		"Gateway": {"A gateway that always answers the same", fault(terdutserver.Fault{Status: 404, Body: `{"error":"not found"}`}), terdut.ReasonNotAPI},
		"Revoked": {"A server that does not accept the key", func(t *testing.T, w *world) {
			fault(terdutserver.Fault{Route: "/api/teams/{team}", Status: 404, Body: `{"error":"not found"}`})(t, w)
			check(t, w.admin.DeleteServiceAccountKey(w.ctx, w.account.ID, w.account.Key.ID))
		}, terdut.ReasonUnauthorized},
		"Reset":     {"A server that was reset", func(t *testing.T, w *world) { check(t, w.server.Forget(w.ctx)) }, terdut.ReasonUnauthorized},
		"Forbidden": {"Lost permissions", fault(terdutserver.Fault{Status: 403}), terdut.ReasonForbidden},
		"Internal":  {"A failure", fault(terdutserver.Fault{Status: 500}), terdut.ReasonUnavailable},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			check(t, w.admin.DeleteTeam(w.ctx, w.id))
			tc.do(t, w)
			_, err := w.instance.Team(w.ctx, w.id)
			if strings.HasSuffix(name, "OfOneRoute") {
				// The client finds that the team is not in the list.
				wants(t, tc.reason+", read", err, terdut.ReasonNotFound)
			} else {
				wants(t, tc.reason+", read", err, tc.want)
			}
			wants(t, tc.reason+", deleted", w.instance.DeleteTeam(w.ctx, w.id), tc.want)
			wants(t, tc.reason+", renamed", w.instance.RenameTeam(w.ctx, w.id, "x"), tc.want)
		})
	}
}

func fault(f terdutserver.Fault) func(*testing.T, *world) {
	return func(_ *testing.T, w *world) { w.server.Inject(f) }
}

// TestZeroValues verifies that empty values are sent, that other values remain, and that invalid
// durations are not sent.
func TestZeroValues(t *testing.T) {
	w := newWorld(t)
	members, owners, none := "members", "owners", ""
	check(t, w.team.SetTeamGroups(w.ctx, w.id, &members, &owners))
	check(t, w.instance.RenameTeam(w.ctx, w.id, "renamed"))
	if got := must(w.instance.Team(w.ctx, w.id))(t); got.MemberGroup != "members" || got.OwnerGroup != "owners" {
		t.Errorf("a rename changes the groups: %v", got)
	}
	check(t, w.team.SetTeamGroups(w.ctx, w.id, &none, nil))
	if got := must(w.instance.Team(w.ctx, w.id))(t); got.MemberGroup != "" || got.OwnerGroup != "owners" {
		t.Errorf("one group is cleared: %v", got)
	}

	minute := terdut.Duration(time.Minute)
	full := terdut.EscalationPolicy{
		RepeatCount: 3, FallbackTopic: "ops", Levels: []terdut.EscalationLevel{{Timeout: minute, Targets: []terdut.EscalationTarget{{Kind: terdut.TargetOnCall}}}},
	}
	for _, p := range []terdut.EscalationPolicy{full, {Levels: []terdut.EscalationLevel{{Timeout: minute}}}, full, {}} {
		check(t, w.team.SetEscalationPolicy(w.ctx, w.id, p))
		if got := must(w.team.EscalationPolicy(w.ctx, w.id))(t); !equal(*got, p) {
			t.Errorf("want %v, got %v", p, got)
		}
	}
	sw := must(w.team.CreateDeadmanSwitch(w.ctx, w.id, terdut.DeadmanSwitchParameters{Name: "n", Matcher: "a=b", Timeout: minute, Severity: "critical"}))(t)
	check(t, w.team.UpdateDeadmanSwitch(w.ctx, w.id, sw.ID, terdut.DeadmanSwitchParameters{Matcher: "a=b", Timeout: minute}))
	want := []terdut.DeadmanSwitch{{ID: sw.ID, DeadmanSwitchParameters: terdut.DeadmanSwitchParameters{Name: "a=b", Matcher: "a=b", Timeout: minute}}}
	if diff := cmp.Diff(want, must(w.team.DeadmanSwitches(w.ctx, w.id))(t)); diff != "" {
		t.Errorf("name and severity are cleared: -want, +got:\n%s", diff)
	}
}

// TestDurations verifies how durations are decoded.
func TestDurations(t *testing.T) {
	for in, want := range map[string]time.Duration{
		`"90s"`: 90 * time.Second, `"1m30s"`: 90 * time.Second, `90`: 90 * time.Second, `"1.5m"`: 90 * time.Second, `0.5`: time.Second / 2, `"0s"`: 0, `0`: 0,
		`"-1s"`: -time.Second,
	} {
		c := respondWith(t, 200, nil, `[{"id":1,"timeout":`+in+`}]`)
		got, err := c.DeadmanSwitches(testContext(t), 1)
		if err != nil || len(got) != 1 || got[0].Timeout != terdut.Duration(want) {
			t.Errorf("%s: want %v, got %v: %v", in, want, got, err)
		}
	}
	for _, in := range []string{`null`, `"ninety"`, `""`, `1e300`, `-1e300`, `true`, `{}`, `"999999999999h"`} {
		_, err := respondWith(t, 200, nil, `[{"id":1,"timeout":`+in+`}]`).DeadmanSwitches(testContext(t), 1)
		wants(t, in, err, terdut.ReasonNotAPI)
	}
}

// TestFoldedNames verifies that the client returns the name that the server has stored.
func TestFoldedNames(t *testing.T) {
	w := newWorld(t)
	w.server.SetModes(terdutserver.Modes{FoldNames: true})
	if got := must(w.instance.CreateTeam(w.ctx, " Mixed "))(t); got.Name != "mixed" {
		t.Errorf("want the server's name, got %q", got.Name)
	}
	if got := must(w.team.CreateIntegration(w.ctx, w.id, alertmanager, "PROD"))(t); got.Name != "prod" {
		t.Errorf("want the server's name, got %q", got.Name)
	}
}

// TestCanonicalMatcher verifies which matchers are equal.
func TestCanonicalMatcher(t *testing.T) {
	for in, want := range map[string]string{
		"alertname=Watchdog,cluster=prod": "alertname=Watchdog,cluster=prod", " cluster = prod ,alertname=Watchdog": "alertname=Watchdog,cluster=prod",
		`b=~"x, y",a="1 \" 2"`: `a="1 \" 2",b=~"x, y"`, "a=b,": "a=b", "": "", "b!=1,a!~2": "a!~2,b!=1",
		`b="x\\", a=1`: `a=1,b="x\\"`, `b=1, a="open, end`: `a="open, end,b=1`, "b=1,\n\ta=2": "a=2,b=1",
	} {
		if got := terdut.CanonicalMatcher(in); got != want || terdut.CanonicalMatcher(got) != want {
			t.Errorf("%q: want %q, got %q", in, want, got)
		}
	}
}
