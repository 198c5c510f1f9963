package openbao_test

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
)

// sentinel is part of secret values. Errors must not contain it.
const sentinel = "S3ntinel-Value"

// scripted returns a client of a fake server with the mount kv, which accepts each login. The
// handler handles other requests.
func scripted(t *testing.T, h http.HandlerFunc, mods ...func(*openbao.Config)) (*openbao.Client, *calls) {
	t.Helper()
	s := httptest.NewServer(mountThen(h))
	t.Cleanup(s.Close)
	return newClient(t, appRoleLogin("approle", "role", sentinel), append([]func(*openbao.Config){
		func(c *openbao.Config) { c.Address = s.URL },
	}, mods...)...)
}

func mountThen(h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		switch {
		case strings.HasSuffix(r.URL.Path, "/login"):
			_, _ = io.WriteString(w, `{"auth":{"client_token":"`+sentinel+`","lease_duration":3600,"renewable":true}}`)
		case strings.Contains(r.URL.Path, "/v1/sys/internal/ui/mounts/"):
			_, _ = io.WriteString(w, `{"data":{"type":"kv","path":"kv/","options":{"version":"2"}}}`)
		default:
			h(w, r)
		}
	}
}

// TestResponseReasons verifies the reason for each response of a server or a proxy, and that the error
// of a write does not contain the message.
func TestResponseReasons(t *testing.T) {
	errs := func(texts ...string) string {
		b, _ := json.Marshal(map[string][]string{"errors": texts})
		return string(b)
	}
	for name, tc := range map[string]struct {
		status int
		body   string
		want   openbao.Reason
	}{
		"sealed":                       {503, errs("Vault is sealed"), openbao.ReasonSealed},
		"not initialised":              {400, errs("server is not yet initialized"), openbao.ReasonSealed},
		"proxy without a server":       {503, "upstream is sealed", openbao.ReasonUnreachable},
		"timeout":                      {503, errs("request timed out"), openbao.ReasonUnreachable},
		"no active node":               {500, errs("local node not active but active cluster node not found"), openbao.ReasonUnreachable},
		"redirect to the active node":  {307, "", openbao.ReasonUnreachable},
		"disaster recovery node":       {472, errs("x"), openbao.ReasonUnreachable},
		"performance standby":          {473, "", openbao.ReasonUnreachable},
		"redirect of a proxy":          {302, "<html>", openbao.ReasonUnreachable},
		"rate limit":                   {429, errs("request path is rate limited"), openbao.ReasonUnreachable},
		"internal error":               {500, errs("1 error occurred: " + sentinel), openbao.ReasonUnreachable},
		"not found, HTML of a proxy":   {404, "<html>not found</html>", openbao.ReasonUnreachable},
		"not found, JSON of a proxy":   {404, `{"message":"no route"}`, openbao.ReasonUnreachable},
		"not found":                    {404, `{"errors":[]}`, openbao.ReasonNotFound},
		"no mount":                     {404, errs(`no handler for route "kv/x". route entry not found.`), openbao.ReasonMountNotFound},
		"no mount with a special name": {404, errs(`no handler for route "sealed/not active". route entry not found.`), openbao.ReasonMountNotFound},
		"permission denied":            {403, errs("permission denied"), openbao.ReasonPermissionDenied},
		"mismatch":                     {400, errs("check-and-set parameter did not match the current version"), openbao.ReasonCASMismatch},
		"mismatch of metadata":         {400, errs("metadata check-and-set parameter does not match the current version"), openbao.ReasonCASMismatch},
		"mismatch of deleted metadata": {400, errs("metadata_cas must be 0 when creating new metadata"), openbao.ReasonCASMismatch},
		"upgrade of the engine": {400, errs("Upgrading from non-versioned to versioned data. This backend will be unavailable for a brief period"),
			openbao.ReasonUnreachable},
		"bad request": {400, errs("no " + sentinel), openbao.ReasonRejected},
		"success with invalid data": {200, `{"data":{"current_version":"` + sentinel + `","data":"` + sentinel + `","version":"` + sentinel + `"}}`,
			openbao.ReasonUnreachable},
		"success that is too large": {200, strings.Repeat(" ", 5<<20) + "{}", openbao.ReasonUnreachable},
		"error that is too large":   {500, strings.Repeat("x", 5<<20), openbao.ReasonUnreachable},
	} {
		t.Run(name, func(t *testing.T) {
			c, n := scripted(t, func(w http.ResponseWriter, _ *http.Request) {
				if tc.status/100 == 3 {
					w.Header().Set("Location", "http://127.0.0.1:1/x") // Redirects must not be followed.
				}
				w.WriteHeader(tc.status)
				_, _ = io.WriteString(w, tc.body)
			})
			_, werr := c.WriteData(t.Context(), "kv", "x", text(sentinel), 0)
			_, rerr := c.ReadMetadata(t.Context(), "kv", "x")
			wantReason(t, map[string]error{"WriteData": werr, "ReadMetadata": rerr}, tc.want, name)
			if werr != nil && strings.Contains(werr.Error(), sentinel) {
				t.Error("the error contains the message of the server")
			}
			want := 1
			if tc.want == openbao.ReasonPermissionDenied {
				want = 2 // The second request has a new token.
			}
			if got := n.of("write data"); got != want {
				t.Errorf("WriteData(...): sent %d times, want %d", got, want)
			}
		})
	}
}

// TestUnreachable verifies the reason if there is no response.
func TestUnreachable(t *testing.T) {
	closed := httptest.NewServer(nil)
	closed.Close()
	transport := func(f roundTripper) func(*openbao.Config) {
		return func(c *openbao.Config) {
			c.WrapTransport = func(http.RoundTripper) http.RoundTripper { return f }
		}
	}
	for name, mod := range map[string]func(*openbao.Config){
		"connection refused": func(c *openbao.Config) { c.Address = closed.URL },
		"unknown error":      transport(func(*http.Request) (*http.Response, error) { return nil, fmt.Errorf("saw %s", sentinel) }),
	} {
		t.Run(name, func(t *testing.T) {
			c, _ := newClient(t, openbao.Auth{Token: sentinel}, mod)
			errs := kvCalls(t.Context(), c, "kv", "x")
			_, errs["Health"] = c.Health(t.Context())
			wantReason(t, errs, openbao.ReasonUnreachable, name)
			for call, err := range errs {
				if err != nil && strings.Contains(err.Error(), sentinel) {
					t.Errorf("%s(...): the error contains a secret", call)
				}
			}
		})
	}

	t.Run("Timeout", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			silent := transport(func(r *http.Request) (*http.Response, error) { <-r.Context().Done(); return nil, r.Context().Err() })
			c, _ := newClient(t, openbao.Auth{Token: sentinel}, silent)
			errs := kvCalls(t.Context(), c, "kv", "x")
			_, errs["Health"] = c.Health(t.Context())
			wantReason(t, errs, openbao.ReasonUnreachable, "timeout")
		})
	})

	t.Run("Cancelled", func(t *testing.T) {
		c := rootClient(t)
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if _, err := c.ReadMetadata(ctx, "kv", "x"); openbao.ReasonOf(err) != openbao.ReasonUnreachable {
			t.Errorf("ReadMetadata(...): want unreachable, got: %v", err)
		}
	})
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// TestRequests verifies the path, the namespace, the token and the body of requests.
func TestRequests(t *testing.T) {
	const value = `{"n":12345678901234567890,"d":1.10,"h":"\u003c\u2028","e":[]}`
	type seen struct{ Path, Namespace, Token string }
	var got []seen
	var body string
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		got = append(got, seen{r.URL.EscapedPath(), r.Header.Get("X-Vault-Namespace"), r.Header.Get("X-Vault-Token")})
		mountThen(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasSuffix(r.URL.Path, "/health") {
				_, _ = io.WriteString(w, `{"initialized":true,"version":"2.0"}`)
				return
			}
			b, _ := io.ReadAll(r.Body)
			body = string(b)
			_, _ = io.WriteString(w, `{"data":{"version":4}}`)
		})(w, r)
	}))
	defer s.Close()
	var jwts atomic.Int32
	auth := openbao.Auth{Mount: "k8s/west", Login: func(context.Context) (map[string]string, error) {
		return map[string]string{"role": "r", "jwt": fmt.Sprint("jwt", jwts.Add(1))}, nil
	}}
	c, _ := newClient(t, auth, func(c *openbao.Config) { c.Address, c.Namespace = s.URL+"/prefix", "team/a" })

	v, err := c.WriteData(t.Context(), "kv", "a b/c%2f#?", map[string]json.RawMessage{"k": json.RawMessage(value)}, 3)
	if err != nil || v != 4 {
		t.Fatalf("WriteData(...): %d, %v", v, err)
	}
	if _, err := c.Health(t.Context()); err != nil {
		t.Fatal(err)
	}
	want := []seen{
		{"/prefix/v1/auth/k8s/west/login", "team/a", ""},
		{"/prefix/v1/sys/internal/ui/mounts/kv", "team/a", sentinel},
		{"/prefix/v1/kv/data/a%20b/c%252f%23%3F", "team/a", sentinel},
		{"/prefix/v1/sys/health", "", ""},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("requests: -want, +got:\n%s", diff)
	}
	if diff := cmp.Diff(`{"data":{"k":`+value+`},"options":{"cas":3}}`, body); diff != "" {
		t.Errorf("body: -want, +got:\n%s", diff)
	}
	c.Close(t.Context())
	if _, err := c.WriteData(t.Context(), "kv", "x", nil, 3); err != nil {
		t.Fatal(err)
	}
	if n := jwts.Load(); n != 2 {
		t.Errorf("want 2 ServiceAccount tokens, got %d", n)
	}
}

// TestTLS verifies that the client checks the certificate of the server.
func TestTLS(t *testing.T) {
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"initialized":true,"version":"2.0"}`)
	}))
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.StartTLS()
	defer s.Close()
	bundle := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})

	c, _ := newClient(t, openbao.Auth{Token: "t"}, func(c *openbao.Config) { c.Address, c.CABundle = s.URL, bundle })
	h, err := c.Health(t.Context())
	if err != nil || h.TLS != "TLS 1.3" {
		t.Errorf("Health(...): %+v, %v", h, err)
	}
	c, _ = newClient(t, openbao.Auth{Token: "t"}, func(c *openbao.Config) { c.Address = s.URL })
	if _, err := c.Health(t.Context()); openbao.ReasonOf(err) != openbao.ReasonUnreachable || !strings.Contains(err.Error(), "certificate") {
		t.Errorf("Health(...): want an error about the certificate, got: %v", err)
	}
}

// TestNew verifies that invalid settings are rejected, and that errors and formatted settings do
// not contain the credential.
func TestNew(t *testing.T) {
	token := openbao.Auth{Token: sentinel}
	both := appRoleLogin("approle", "r", sentinel)
	both.Token = sentinel
	for name, config := range map[string]openbao.Config{
		"no address":            {Auth: token},
		"address without http":  {Address: "bao:8200", Auth: token},
		"Unix socket":           {Address: "unix:///bao.sock", Auth: token},
		"user in the address":   {Address: "http://u:" + sentinel + "@bao", Auth: token},
		"query in the address":  {Address: "http://bao?" + sentinel, Auth: token},
		"invalid CA bundle":     {Address: "http://bao", CABundle: []byte(sentinel), Auth: token},
		"no credential":         {Address: "http://bao"},
		"two credentials":       {Address: "http://bao", Auth: both},
		"no mount":              {Address: "http://bao", Auth: appRoleLogin("", "r", sentinel)},
		"mount outside of auth": {Address: "http://bao", Auth: appRoleLogin("../sys", "r", sentinel)},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := openbao.New(config)
			if err == nil {
				t.Fatal("New(...): want an error")
			}
			if strings.Contains(err.Error(), sentinel) {
				t.Error("New(...): the error contains a secret")
			}
			if strings.Contains(fmt.Sprintf("%v %+v %#v", config.Auth, config.Auth, &config.Auth), sentinel) {
				t.Error("the formatted credential contains a secret")
			}
		})
	}
}
