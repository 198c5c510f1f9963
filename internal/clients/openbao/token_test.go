package openbao_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/openbao/openbao/api/v2"

	server "github.com/ryuvia/provider-terdut/cluster/local/openbao"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
)

const readKV = `path "kv/*" { capabilities = ["create", "read", "update", "delete"] }`

var enableAppRole = sync.OnceValue(func() error {
	return bao.Root().Sys().EnableAuthWithOptions("approle", &api.EnableAuthOptions{Type: "approle"})
})

// appRole creates a role with the name of the test, and returns its credential.
func appRole(t *testing.T, settings map[string]any) openbao.Auth {
	t.Helper()
	if err := enableAppRole(); err != nil {
		t.Fatal(err)
	}
	path := "auth/approle/role/" + policy(t, readKV)
	settings["token_policies"] = policy(t, readKV)
	admin(t, http.MethodPost, path, settings)
	return appRoleLogin("approle",
		admin(t, http.MethodGet, path+"/role-id", nil).Data["role_id"].(string),
		admin(t, http.MethodPost, path+"/secret-id", map[string]any{}).Data["secret_id"].(string),
	)
}

// revokeAll revokes all tokens of the role of the test.
func revokeAll(t *testing.T) {
	t.Helper()
	for _, a := range admin(t, "LIST", "auth/token/accessors", nil).Data["keys"].([]any) {
		r := bao.Root().NewRequest(http.MethodPost, "/v1/auth/token/lookup-accessor")
		_ = r.SetJSONBody(map[string]any{"accessor": a})
		resp, err := bao.Root().RawRequestWithContext(t.Context(), r) // See admin.
		if err != nil {
			continue // The token has expired.
		}
		s, err := api.ParseSecret(resp.Body)
		_ = resp.Body.Close()
		if err != nil {
			t.Fatal(err)
		}
		ps, _ := s.Data["policies"].([]any)
		for _, p := range ps {
			if p == policy(t, readKV) {
				admin(t, http.MethodPost, "auth/token/revoke-accessor", map[string]any{"accessor": a})
			}
		}
	}
}

// readInParallel reads the same KV secret several times in parallel.
func readInParallel(t *testing.T, c *openbao.Client) {
	t.Helper()
	var wg sync.WaitGroup
	for range 20 {
		wg.Go(func() {
			if _, err := c.ReadData(t.Context(), server.Mount, "shared", 0); err != nil {
				t.Errorf("ReadData(...): %v", err)
			}
		})
	}
	wg.Wait()
}

// TestTokenLifecycle verifies that tokens are renewed or replaced before they expire, and that no
// call fails.
func TestTokenLifecycle(t *testing.T) {
	put(t, server.Mount, "shared", "v")
	cases := map[string]map[string]any{
		"renewable until the maximum TTL": {"token_ttl": "2s", "token_max_ttl": "5s"},
		"not renewable":                   {"token_ttl": "2s", "token_max_ttl": "2s"},
		"batch token":                     {"token_ttl": "2s", "token_type": "batch"},
		"no permission to renew":          {"token_ttl": "2s", "token_max_ttl": "60s", "token_no_default_policy": true},
	}
	for name, settings := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, n := newClient(t, appRole(t, settings))
			start := time.Now()
			until(t, func() bool {
				readInParallel(t, c)
				return n.of("log in") >= 3
			})
			// Each token is used for at least two thirds of 2 s.
			if logins := n.of("log in"); time.Since(start) < 2*time.Second {
				t.Errorf("%d logins in %s", logins, time.Since(start))
			}
			if name == "renewable until the maximum TTL" && n.of("renew token") < 3 {
				t.Errorf("only %d renewals", n.of("renew token"))
			}
			c.Close(t.Context())
		})
	}
}

// TestTokenRevoked verifies that the client logs in once after its token was revoked.
func TestTokenRevoked(t *testing.T) {
	put(t, server.Mount, "shared", "v")
	for name, settings := range map[string]map[string]any{
		"Default":   {"token_ttl": "1h"},
		"NoDefault": {"token_ttl": "1h", "token_no_default_policy": true},
	} {
		t.Run(name, func(t *testing.T) {
			c, n := newClient(t, appRole(t, settings))
			readInParallel(t, c)
			if got := n.of("log in"); got != 1 {
				t.Fatalf("want 1 login, got %d", got)
			}
			revokeAll(t)
			readInParallel(t, c)
			if got := n.of("log in"); got != 2 {
				t.Errorf("want 2 logins, got %d", got)
			}
		})
	}
}

// TestFewUses verifies that the client replaces each token that has no uses left.
func TestFewUses(t *testing.T) {
	put(t, server.Mount, "shared", "v")
	c, n := newClient(t, appRole(t, map[string]any{"token_ttl": "1h", "token_num_uses": 10}))
	for range 40 {
		if _, err := c.ReadData(t.Context(), server.Mount, "shared", 0); err != nil {
			t.Fatalf("ReadData(...): after %d logins: %v", n.of("log in"), err)
		}
	}
	if got := n.of("log in"); got < 4 || got > 6 {
		t.Errorf("want a login for 10 requests, got %d", got)
	}
}

// TestDenialCausesNoLoginLoop verifies that denied requests do not cause a login each.
func TestDenialCausesNoLoginLoop(t *testing.T) {
	for name, settings := range map[string]map[string]any{
		"Default":   {"token_ttl": "1h"},
		"NoDefault": {"token_ttl": "1h", "token_no_default_policy": true},
	} {
		t.Run(name, func(t *testing.T) {
			c, n := newClient(t, appRole(t, settings))
			for range 30 {
				if _, err := c.ReadData(t.Context(), "forbidden", "x", 0); !openbao.IsPermissionDenied(err) {
					t.Fatalf("ReadData(...): want permission denied, got: %v", err)
				}
			}
			if got := n.of("log in"); got > 2 {
				t.Errorf("%d logins", got)
			}
		})
	}
}

// TestRefusedLogin verifies that a failed login is not repeated by each call, and that the error
// does not contain the credential.
func TestRefusedLogin(t *testing.T) {
	login, _ := appRole(t, map[string]any{}).Login(t.Context())
	c, n := newClient(t, appRoleLogin("approle", login["role_id"], sentinel))
	for range 10 {
		_, err := c.ReadData(t.Context(), server.Mount, "shared", 0)
		if !openbao.IsPermissionDenied(err) {
			t.Fatalf("ReadData(...): want permission denied, got: %v", err)
		}
		if strings.Contains(err.Error(), sentinel) {
			t.Fatal("the error contains the secret ID")
		}
	}
	if got := n.of("log in"); got != 1 {
		t.Errorf("want 1 login, got %d", got)
	}

	nowhere, _ := newClient(t, appRoleLogin("no/where", "r", "s"))
	if _, err := nowhere.ReadData(t.Context(), server.Mount, "shared", 0); !openbao.IsPermissionDenied(err) && !openbao.IsMountNotFound(err) {
		t.Errorf("ReadData(...): with a missing auth method: %v", err)
	}
}

// TestStaticToken verifies that a token from the configuration is renewed, but not replaced when
// it is revoked.
func TestStaticToken(t *testing.T) {
	put(t, server.Mount, "shared", "v")
	s, err := bao.Root().Auth().Token().CreateWithContext(t.Context(), &api.TokenCreateRequest{Policies: []string{policy(t, readKV)}, Period: "2s"})
	if err != nil {
		t.Fatal(err)
	}
	c, n := newClient(t, openbao.Auth{Token: s.Auth.ClientToken})
	start := time.Now()
	until(t, func() bool {
		readInParallel(t, c)
		return n.of("renew token") >= 4
	})
	if time.Since(start) < 3*time.Second {
		t.Error("the token was renewed too often")
	}

	if err := bao.Root().Auth().Token().RevokeTreeWithContext(t.Context(), s.Auth.ClientToken); err != nil {
		t.Fatal(err)
	}
	_, err = c.ReadData(t.Context(), server.Mount, "shared", 0)
	if !openbao.IsPermissionDenied(err) || n.of("log in") != 0 {
		t.Errorf("ReadData(...): want permission denied and no login, got %d logins and: %v", n.of("log in"), err)
	}
}

// TestRenewalDenied verifies that a token from the configuration is renewed again after a
// renewal was denied for a time.
func TestRenewalDenied(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		locked, renewals := false, 0
		c, _ := newClient(t, openbao.Auth{Token: "t"}, func(cfg *openbao.Config) {
			cfg.WrapTransport = func(http.RoundTripper) http.RoundTripper {
				return roundTripper(func(r *http.Request) (*http.Response, error) {
					w := httptest.NewRecorder()
					switch {
					case !strings.HasSuffix(r.URL.Path, "/renew-self"):
						_, _ = w.WriteString(`{}`)
					case locked:
						w.WriteHeader(http.StatusForbidden)
						_, _ = w.WriteString(`{"errors":["permission denied"]}`)
					default:
						renewals++
						_, _ = w.WriteString(`{"auth":{"client_token":"t","lease_duration":3600}}`)
					}
					resp := w.Result()
					resp.Request = r
					return resp, nil
				})
			}
		})
		for _, step := range []struct {
			after  time.Duration
			locked bool
		}{{0, false}, {45 * time.Minute, true}, {time.Minute, false}} {
			time.Sleep(step.after)
			locked = step.locked
			if err := c.LookupToken(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		if renewals != 2 {
			t.Errorf("want 2 renewals, got %d", renewals)
		}
	})
}

// TestClose verifies that Close revokes the token of a login, and that a closed client logs in
// again.
func TestClose(t *testing.T) {
	put(t, server.Mount, "shared", "v")
	c, n := newClient(t, appRole(t, map[string]any{"token_ttl": "1h"}))
	readInParallel(t, c)
	c.Close(t.Context())
	if got := n.of("revoke token"); got != 1 {
		t.Errorf("want 1 revocation, got %d", got)
	}
	readInParallel(t, c)
	if got := n.of("log in"); got != 2 {
		t.Errorf("want 2 logins, got %d", got)
	}

	given, n := newClient(t, openbao.Auth{Token: tokenWith(t, readKV)})
	readInParallel(t, given)
	given.Close(t.Context())
	readInParallel(t, given)
	if got := n.of("revoke token"); got != 0 {
		t.Error("the token from the configuration was revoked")
	}
}

// TestCloseWhileSealed verifies that a closed client reports why it cannot log in again.
func TestCloseWhileSealed(t *testing.T) {
	put(t, server.Mount, "shared", "v")
	c, _ := newClient(t, appRole(t, map[string]any{"token_ttl": "1h"}))
	readInParallel(t, c)
	c.Close(t.Context())
	seal(t)
	_, err := c.ReadData(t.Context(), server.Mount, "shared", 0)
	if openbao.ReasonOf(err) != openbao.ReasonSealed || !strings.Contains(err.Error(), "log in") {
		t.Errorf("ReadData(...): want a login that fails because the server is sealed, got: %v", err)
	}
}
