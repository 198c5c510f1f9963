package terdut_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// sentinel is a made-up key in the form of the server.
const sentinel terdut.Secret = "5e4714e15e4714e15e4714e15e4714e15e4714e15e4714e15e4714e15e4714e1"

// alertmanager is the kind of integration in the tests.
const alertmanager = "alertmanager"

// equal compares two policies. The order of targets does not matter.
func equal(a, b terdut.EscalationPolicy) bool {
	return cmp.Equal(a.Sorted(), b.Sorted(), cmpopts.EquateEmpty())
}

func testContext(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

func must[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wants fails unless an error has a reason.
func wants(t *testing.T, what string, err error, want terdut.Reason) {
	t.Helper()
	if got := terdut.ReasonOf(err); got != want {
		t.Errorf("%s: want reason %q, got %q: %v", what, want, got, err)
	}
}

// newClient returns a client of an endpoint.
func newClient(t *testing.T, endpoint string, token terdut.Secret, mods ...func(*terdut.Config)) *terdut.Client {
	t.Helper()
	cfg := terdut.Config{Endpoint: endpoint, Timeout: 30 * time.Second}
	for _, m := range mods {
		m(&cfg)
	}
	c, err := terdut.New(cfg)
	if err != nil {
		t.Fatalf("New(...): %v", err)
	}
	return c.WithToken(token)
}

// A world is the stand-in with a team, and a client for each kind of key.
type world struct {
	server *terdutserver.Server
	ctx    context.Context

	admin, instance, team *terdut.Client
	account               *terdut.NewServiceAccount
	id                    int64
}

func newWorld(t *testing.T, v ...terdutserver.Variant) *world {
	t.Helper()
	w := newKeptWorld(t, v...)
	t.Cleanup(w.server.Close)
	return w
}

// newKeptWorld uses the client only. Its server runs until the process ends, because another server
// with the same port would inherit a pause.
func newKeptWorld(t *testing.T, v ...terdutserver.Variant) *world {
	t.Helper()
	o := terdutserver.Options{}
	if len(v) > 0 {
		o.Variant = v[0]
	}
	s := must(terdutserver.Start(o))(t)
	w := bootstrap(t, s.URL())
	w.server = s
	s.ResetRequests()
	return w
}

// bootstrap creates the first user, the service accounts and a team on an empty server.
func bootstrap(t *testing.T, endpoint string) *world {
	t.Helper()
	w := &world{ctx: testContext(t)}
	anonymous := newClient(t, endpoint, "")
	key := must(anonymous.Bootstrap(w.ctx, "root", "root@terdut.example"))(t)
	w.admin = anonymous.WithToken(key)
	w.account = must(w.admin.CreateServiceAccount(w.ctx, "provider-terdut", terdut.ScopeInstance, 0))(t)
	w.instance = anonymous.WithToken(w.account.Key.Key)
	w.id = must(w.instance.CreateTeam(w.ctx, "ops"))(t).ID
	w.team = anonymous.WithToken(must(w.instance.CreateServiceAccount(w.ctx, "ops", terdut.ScopeTeam, w.id))(t).Key.Key)
	return w
}

// scripted returns a client of a server with this handler.
func scripted(t *testing.T, h http.HandlerFunc, mods ...func(*terdut.Config)) *terdut.Client {
	t.Helper()
	s := httptest.NewServer(h)
	t.Cleanup(s.Close)
	return newClient(t, s.URL, sentinel, mods...)
}

// respondWith returns a client of a server that always sends the same response.
func respondWith(t *testing.T, status int, header map[string]string, body string) *terdut.Client {
	t.Helper()
	return scripted(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		for k, v := range header {
			w.Header().Set(k, v)
		}
		w.WriteHeader(status)
		_, _ = w.Write([]byte(body))
	})
}

// seen records the requests to a hostile server.
type seen struct {
	mu   sync.Mutex
	reqs []*http.Request
}

func (s *seen) add(r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reqs = append(s.reqs, r)
}

func (s *seen) all() []*http.Request {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.reqs
}
