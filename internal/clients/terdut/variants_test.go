package terdut_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// TestVariants verifies that the client returns the same for each variant of the API.
func TestVariants(t *testing.T) {
	for name, v := range terdutserver.Variants() {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, v)
			check(t, w.team.Verify(w.ctx))
			k := must(w.instance.CreateServiceAccountKey(w.ctx, w.account.ID))(t)
			check(t, w.instance.WithToken(k.Key).Verify(w.ctx))
			keys, err := w.instance.ServiceAccountKeys(w.ctx, w.account.ID)
			if known := slices.Contains(keys.IDs, k.ID); err != nil || known != v.KeyList || keys.Unsupported == v.KeyList {
				t.Errorf("keys %v: %v", keys, err)
			}
			check(t, w.instance.DeleteServiceAccountKey(w.ctx, w.account.ID, k.ID))
			if a := must(w.instance.FindServiceAccount(w.ctx, "ops"))(t); a == nil || a.Scope != terdut.ScopeTeam || a.TeamID != w.id {
				t.Errorf("want the service account, got %v", a)
			}

			if found := must(w.instance.FindTeam(w.ctx, "ops"))(t); found == nil || found.ID != w.id {
				t.Errorf("want team %d, got %v", w.id, found)
			}
			if found := must(w.instance.FindTeam(w.ctx, "other"))(t); found != nil {
				t.Errorf("want no team, got %v", found)
			}
			if got := must(w.instance.Team(w.ctx, w.id))(t); got.Name != "ops" || got.HidesGroups != v.HideGroups {
				t.Errorf("want the team, got %v", got)
			}
			_, err = w.instance.Team(w.ctx, 99)
			wants(t, "a team that does not exist", err, terdut.ReasonNotFound)

			if p := must(w.team.EscalationPolicy(w.ctx, w.id))(t); !equal(*p, terdut.EscalationPolicy{}) {
				t.Errorf("want an empty policy, got %v", p)
			}
			policy := terdut.EscalationPolicy{
				Levels: []terdut.EscalationLevel{{Timeout: terdut.Duration(90 * time.Second), Targets: []terdut.EscalationTarget{{Kind: terdut.TargetOnCall}}}},
			}
			check(t, w.team.SetEscalationPolicy(w.ctx, w.id, policy))
			if p := must(w.team.EscalationPolicy(w.ctx, w.id))(t); !equal(*p, policy) {
				t.Errorf("want %v, got %v", policy, p)
			}
			sw := terdut.DeadmanSwitchParameters{Name: "n", Matcher: "a=b", Timeout: terdut.Duration(90 * time.Second), Severity: "critical"}
			created := must(w.team.CreateDeadmanSwitch(w.ctx, w.id, sw))(t)
			want := []terdut.DeadmanSwitch{{ID: created.ID, DeadmanSwitchParameters: sw}}
			if diff := cmp.Diff(want, must(w.team.DeadmanSwitches(w.ctx, w.id))(t)); diff != "" || created.DeadmanSwitchParameters != sw {
				t.Errorf("created %v, -want, +got:\n%s", created, diff)
			}

			description := must(w.instance.Describe(w.ctx, w.account.ID))(t)
			for text, want := range map[string]bool{"version " + v.Version: v.Version != "", "list keys": !v.KeyList, "read team by id": !v.TeamByID} {
				if strings.Contains(description, text) != want {
					t.Errorf("%q contains %q: want %t", description, text, want)
				}
			}

			check(t, w.instance.DeleteTeam(w.ctx, w.id))
			_, err = w.admin.EscalationPolicy(w.ctx, w.id)
			wants(t, "the policy of a deleted team", err, terdut.ReasonNotFound)
		})
	}
}

// TestMinimalResponses verifies responses that have only the necessary fields.
func TestMinimalResponses(t *testing.T) {
	sw := terdut.DeadmanSwitchParameters{Name: "n", Matcher: "a=b", Timeout: terdut.Duration(time.Minute)}
	got := must(respondWith(t, 201, nil, `{"id":7}`).CreateDeadmanSwitch(testContext(t), 1, sw))(t)
	if diff := cmp.Diff(&terdut.DeadmanSwitch{ID: 7, DeadmanSwitchParameters: sw}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	for body, want := range map[string]terdut.APIKey{
		`{"id":7,"key":"k"}`: {ID: 7, Key: "k"}, `{"key":{"id":7,"key":"k"}}`: {ID: 7, Key: "k"}, `{"id":7,"api_key":"k"}`: {ID: 7, Key: "k"},
		`{"api_key":{"id":7,"key":"k"}}`: {ID: 7, Key: "k"}, `{"key_id":7,"key":"k"}`: {ID: 7, Key: "k"},
	} {
		if got := must(respondWith(t, 201, nil, body).CreateServiceAccountKey(testContext(t), 1))(t); *got != want {
			t.Errorf("%s: want key %d, got %d", body, want.ID, got.ID)
		}
	}
	for _, body := range []string{`{"id":7}`, `{"key":"k"}`, `{"id":7,"key":null}`} {
		_, err := respondWith(t, 201, nil, body).CreateServiceAccountKey(testContext(t), 1)
		wants(t, body, err, terdut.ReasonNotAPI)
	}
}

// TestAccountWithoutKey verifies that a create counts as uncertain if the server has created the
// account and refuses its key.
func TestAccountWithoutKey(t *testing.T) {
	c := scripted(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/api/service-accounts" {
			_, _ = w.Write([]byte(`{"id":7}`))
			return
		}
		w.WriteHeader(http.StatusForbidden)
	})
	if _, err := c.CreateServiceAccount(testContext(t), "a", terdut.ScopeInstance, 0); !terdut.IsUncertain(err) || !terdut.IsForbidden(err) {
		t.Errorf("want an uncertain error, got %v", err)
	}
}

// TestUnsupportedWithoutKey verifies that a revoked key is reported also by servers that return a
// 405 before they check the key.
func TestUnsupportedWithoutKey(t *testing.T) {
	for name, body := range map[string]string{"JSON": `{"error":"method not allowed"}`, "Text": "Method Not Allowed"} {
		c := scripted(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/api/users" {
				w.WriteHeader(http.StatusUnauthorized)
				return
			}
			w.WriteHeader(http.StatusMethodNotAllowed)
			_, _ = w.Write([]byte(body))
		})
		_, err := c.ServiceAccountKeys(testContext(t), 1)
		wants(t, name, err, terdut.ReasonUnauthorized)
	}
}
