package openbao_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/openbao/openbao/api/v2"

	server "github.com/ryuvia/provider-terdut/cluster/local/openbao"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
)

// bao is the server for all tests of this package. Each test uses its own KV secrets.
var bao *server.Server

func TestMain(m *testing.M) {
	os.Exit(func() int {
		ctx := context.Background()
		binary, err := toolchain.Binary(ctx, toolchain.KVServer)
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 1
		}
		dir, err := os.MkdirTemp("", "openbao-test-")
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 1
		}
		if bao, err = server.Start(ctx, server.Options{Dir: dir, Binary: binary}); err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 1
		}
		defer bao.Stop()
		code := m.Run()
		if code == 0 {
			_ = os.RemoveAll(dir)
		}
		return code
	}())
}

// calls counts requests by operation.
type calls struct {
	mu sync.Mutex
	n  map[string]int
}

// add counts a request. Operations that no test asks for are counted by method and path.
func (c *calls) add(r *http.Request) {
	operation := r.Method + " " + r.URL.Path
	for name, pattern := range operations {
		if pattern.MatchString(operation) {
			operation = name
			break
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.n[operation]++
}

var operations = map[string]*regexp.Regexp{
	"log in":        regexp.MustCompile(`/auth/.*/login$`),
	"renew token":   regexp.MustCompile(`/auth/token/renew-self$`),
	"revoke token":  regexp.MustCompile(`/auth/token/revoke-self$`),
	"look up token": regexp.MustCompile(`/auth/token/lookup-self$`),
	"read data":     regexp.MustCompile(`^GET .*/data/`),
	"write data":    regexp.MustCompile(`^POST .*/data/`),
}

func (c *calls) of(operation string) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.n[operation]
}

// newClient returns a client of the server, and the number of its calls.
func newClient(t *testing.T, auth openbao.Auth, mods ...func(*openbao.Config)) (*openbao.Client, *calls) {
	t.Helper()
	n := &calls{n: map[string]int{}}
	cfg := openbao.Config{Address: bao.Address, Auth: auth}
	for _, m := range mods {
		m(&cfg)
	}
	wrap := cfg.WrapTransport
	cfg.WrapTransport = func(next http.RoundTripper) http.RoundTripper {
		if wrap != nil {
			next = wrap(next)
		}
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			n.add(r)
			return next.RoundTrip(r)
		})
	}
	c, err := openbao.New(cfg)
	if err != nil {
		t.Fatalf("New(...): %v", err)
	}
	return c, n
}

// appRoleLogin returns a credential for the AppRole auth method at a mount path.
func appRoleLogin(mount, roleID, secretID string) openbao.Auth {
	return openbao.Auth{Mount: mount, Login: func(context.Context) (map[string]string, error) {
		return map[string]string{"role_id": roleID, "secret_id": secretID}, nil
	}}
}

func rootClient(t *testing.T) *openbao.Client {
	t.Helper()
	c, _ := newClient(t, openbao.Auth{Token: bao.RootToken})
	return c
}

// policy creates a policy with the name of the test.
func policy(t *testing.T, rules string) string {
	t.Helper()
	name := strings.ToLower(strings.ReplaceAll(t.Name(), "/", "-"))
	if err := bao.Root().Sys().PutPolicyWithContext(t.Context(), name, rules); err != nil {
		t.Fatal(err)
	}
	return name
}

// tokenWith returns a token with a policy.
func tokenWith(t *testing.T, rules string) string {
	t.Helper()
	s, err := bao.Root().Auth().Token().CreateWithContext(t.Context(), &api.TokenCreateRequest{Policies: []string{policy(t, rules)}})
	if err != nil {
		t.Fatal(err)
	}
	return s.Auth.ClientToken
}

// admin sends a request with the root token.
func admin(t *testing.T, method, path string, body map[string]any) *api.Secret {
	t.Helper()
	r := bao.Root().NewRequest(method, "/v1/"+path)
	if body != nil {
		if err := r.SetJSONBody(body); err != nil {
			t.Fatal(err)
		}
	}
	resp, err := bao.Root().RawRequestWithContext(t.Context(), r) // The typed functions escape paths.
	if err != nil {
		t.Fatalf("%s %s: %v", method, path, err)
	}
	defer resp.Body.Close()
	if resp.StatusCode == 204 {
		return nil
	}
	s, err := api.ParseSecret(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// until calls step until it returns true.
func until(t *testing.T, step func() bool) {
	t.Helper()
	deadline := time.Now().Add(30 * time.Second)
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for !step() {
		if time.Now().After(deadline) {
			t.Fatal("timeout")
		}
		<-tick.C
	}
}

// seal seals the server until the test ends.
func seal(t *testing.T) {
	t.Helper()
	if err := bao.Seal(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := bao.Unseal(context.WithoutCancel(t.Context())); err != nil {
			t.Fatal(err)
		}
	})
}

// wantReason fails for each error with another reason.
func wantReason(t *testing.T, errs map[string]error, want openbao.Reason, about string) {
	t.Helper()
	for call, err := range errs {
		if got := openbao.ReasonOf(err); got != want {
			t.Errorf("%s: %s(...): want %s, got %s: %v", about, call, want, got, err)
		}
	}
}

// wantMessages fails for each error that does not start with the message of its call.
func wantMessages(t *testing.T, errs map[string]error, want map[string]string) {
	t.Helper()
	for call, message := range want {
		if err := errs[call]; err == nil || !strings.HasPrefix(err.Error(), message) {
			t.Errorf("%s(...): want an error that starts with %q, got: %v", call, message, err)
		}
	}
}
