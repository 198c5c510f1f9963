package terdut_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// TestKeys verifies a rotation on a server that can list keys and delete accounts.
func TestKeys(t *testing.T) {
	w := newWorld(t, terdutserver.Variants()["AllRoutes"])
	k := must(w.instance.CreateServiceAccountKey(w.ctx, w.account.ID))(t)
	next := w.instance.WithToken(k.Key)
	check(t, w.instance.RenameTeam(w.ctx, w.id, "old-key"))
	keys := must(next.ServiceAccountKeys(w.ctx, w.account.ID))(t)
	if len(keys.IDs) != 2 {
		t.Errorf("want two keys with times, got %v", keys)
	}
	check(t, next.DeleteServiceAccountKey(w.ctx, w.account.ID, w.account.Key.ID))
	_, err := w.instance.Team(w.ctx, w.id)
	wants(t, "a revoked key", err, terdut.ReasonUnauthorized)
	check(t, next.RenameTeam(w.ctx, w.id, "new-key"))

	found := must(w.team.FindServiceAccount(w.ctx, "provider-terdut"))(t)
	if diff := cmp.Diff(&w.account.ServiceAccount, found); diff != "" {
		t.Errorf("FindServiceAccount: -want, +got:\n%s", diff)
	}
	check(t, next.DeleteServiceAccount(w.ctx, w.account.ID))
	_, err = next.Team(w.ctx, w.id)
	wants(t, "a key of a deleted account", err, terdut.ReasonUnauthorized)
}

// TestBootstrapOnce verifies the error of a second bootstrap.
func TestBootstrapOnce(t *testing.T) {
	w := newWorld(t)
	_, err := w.admin.Bootstrap(w.ctx, "again", "again@terdut.example")
	wants(t, "the second bootstrap", err, terdut.ReasonForbidden)
	if n := w.server.Count("POST", "/api/bootstrap", "anonymous"); n != 1 {
		t.Errorf("want one bootstrap without a key, got %d", n)
	}
}

// TestEndpoint verifies which endpoints are equal and which are invalid.
func TestEndpoint(t *testing.T) {
	w := newWorld(t)
	proxy := http.NewServeMux()
	proxy.Handle("/on/call/", http.StripPrefix("/on/call", w.server))
	prefixed := scripted(t, proxy.ServeHTTP)
	for name, base := range map[string]string{"Plain": w.server.URL(), "Prefix": prefixed.Endpoint() + "/on/call"} {
		want := newClient(t, base, "").Endpoint()
		for _, suffix := range []string{"", "/", "//", "/api", "/api/"} {
			c := newClient(t, base+suffix, "").WithToken(w.account.Key.Key)
			if _, err := c.Team(w.ctx, w.id); err != nil || c.Endpoint() != want {
				t.Errorf("%s%q: endpoint %q, want %q: %v", name, suffix, c.Endpoint(), want, err)
			}
		}
	}
	for in, want := range map[string]string{
		"HTTPS://Terdut.Example:443/": "https://terdut.example", "http://terdut:80": "http://terdut", "http://[::1]:80/api": "http://[::1]",
		"http://h:8080": "http://h:8080",
	} {
		if got := newClient(t, in, "").Endpoint(); got != want {
			t.Errorf("%s: want %q, got %q", in, want, got)
		}
	}
	for _, bad := range []string{"", "terdut:8080", "ftp://h", "http://u:p@h", "http://h?q=1", "http://h#f", "http://"} {
		if _, err := terdut.New(terdut.Config{Endpoint: bad}); err == nil {
			t.Errorf("%q is accepted", bad)
		}
	}
	if _, err := terdut.New(terdut.Config{Endpoint: "http://h", CABundle: []byte("no certificate")}); err == nil {
		t.Error("a CA bundle without a certificate is accepted")
	}
}

// TestSecretsDoNotPrint verifies that values with secrets do not print them.
func TestSecretsDoNotPrint(t *testing.T) {
	c := newClient(t, "http://h", sentinel)
	for _, v := range []any{
		sentinel, terdut.APIKey{Key: sentinel}, &terdut.NewIntegration{Key: sentinel, URL: sentinel}, c, *c,
	} {
		for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x"} {
			if s := fmt.Sprintf(verb, v); strings.Contains(s, string(sentinel[:8])) || strings.Contains(s, fmt.Sprintf("%x", string(sentinel[:8]))) {
				t.Errorf("%T prints its secret with %s", v, verb)
			}
		}
	}
}

// TestContext verifies that a request ends with its context, and with the client's own timeout.
func TestContext(t *testing.T) {
	w := newWorld(t)
	defer w.server.Inject(terdutserver.Fault{Delay: time.Hour})()
	ctx, cancel := context.WithTimeout(w.ctx, 50*time.Millisecond)
	defer cancel()
	_, err := w.instance.Team(ctx, w.id)
	wants(t, "a caller that went away", err, terdut.ReasonUnavailable)

	impatient := newClient(t, w.server.URL(), "", func(c *terdut.Config) { c.Timeout = 50 * time.Millisecond })
	_, err = impatient.Team(w.ctx, w.id)
	wants(t, "a late response", err, terdut.ReasonUnavailable)
}
