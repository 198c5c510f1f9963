package grants

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
	packageruntime "github.com/ryuvia/provider-terdut/cluster/local/runtime"
)

// provider returns the provider's process.
func provider(t *testing.T) packageruntime.Instance {
	t.Helper()
	var out packageruntime.Instance
	p.Eventually(t, "the provider to run", func(context.Context) error {
		for _, i := range p.Runtime.Instances() {
			if i.Package == product.Provider {
				out = i
				return nil
			}
		}
		return errors.New("it is not running")
	})
	return out
}

// token creates a ServiceAccount, optionally with the permission to read metrics, and returns its
// token.
func token(t *testing.T, ns, name string, reads bool) string {
	t.Helper()
	if err := p.Client.Create(t.Context(), &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name}}); err != nil {
		t.Fatal(err)
	}
	if reads {
		b := &rbacv1.ClusterRoleBinding{ObjectMeta: metav1.ObjectMeta{Name: ns + "-" + name}}
		b.RoleRef = rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "provider-terdut:metrics-reader"}
		b.Subjects = []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: ns, Name: name}}
		if err := p.Client.Create(t.Context(), b); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := p.Client.Delete(context.Background(), b); err != nil {
				t.Errorf("cannot delete binding: %v", err)
			}
		})
	}
	cfg, err := p.ServiceAccountConfig(t.Context(), ns, name)
	if err != nil {
		t.Fatal(err)
	}
	return cfg.BearerToken
}

// scraper returns the token of a ServiceAccount that is set up as in docs/operations/observability.md.
func scraper(t *testing.T, ns string) string {
	t.Helper()
	if err := p.ApplyFile(t.Context(), filepath.Join("package", "install", "metrics.yaml")); err != nil {
		t.Fatal(err)
	}
	return token(t, ns, "prometheus", true)
}

// trusting returns a client that trusts only Crossplane's CA.
func trusting(t *testing.T) *http.Client {
	t.Helper()
	ca, err := os.ReadFile(filepath.Join(certificates, "ca.crt"))
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(ca) {
		t.Fatal("Crossplane's CA certificate is invalid")
	}
	// Without keep-alive, requests always reach the current provider.
	return &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}}
}

// get sends a request with an optional token, and returns the status and the body.
func get(ctx context.Context, c *http.Client, url, token string) (int, string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, "", err
	}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	rsp, err := c.Do(req)
	if err != nil {
		return 0, "", err
	}
	defer func() { _ = rsp.Body.Close() }()
	b, err := io.ReadAll(rsp.Body)
	return rsp.StatusCode, string(b), err
}

// TestMetricsAccess verifies who can read metrics with --metrics-secure, and that there are no
// profiles.
func TestMetricsAccess(t *testing.T) {
	ns := p.NewNamespace(t)
	reader, other := scraper(t, ns), token(t, ns, "other", false)
	i, c := provider(t), trusting(t)
	url := "https://" + i.MetricsAddress
	p.Eventually(t, "metrics to be served", func(ctx context.Context) error {
		code, _, err := get(ctx, c, url+"/metrics", reader)
		if err == nil && code != http.StatusOK {
			err = fmt.Errorf("status %d", code)
		}
		return err
	})
	for name, tc := range map[string]struct {
		path, token string
		want        int
	}{
		"no token":      {"/metrics", "", http.StatusUnauthorized},
		"invalid token": {"/metrics", reader[:len(reader)-8] + "AAAAAAAA", http.StatusInternalServerError},
		"no permission": {"/metrics", other, http.StatusForbidden},
		"permission":    {"/metrics", reader, http.StatusOK},
		"profiles":      {"/debug/pprof/", reader, http.StatusNotFound},
		"heap profile":  {"/debug/pprof/heap", reader, http.StatusNotFound},
		"command line":  {"/debug/pprof/cmdline", reader, http.StatusNotFound},
		"expvar":        {"/debug/vars", reader, http.StatusNotFound},
	} {
		t.Run(name, func(t *testing.T) {
			code, page, err := get(t.Context(), c, url+tc.path, tc.token)
			if err != nil {
				t.Fatal(err)
			}
			if code != tc.want || strings.Contains(page, "leader_election_master_status") != (tc.want == http.StatusOK) {
				t.Errorf("GET %s: status %d, want %d, with %d bytes", tc.path, code, tc.want, len(page))
			}
		})
	}

	if code, _, err := get(t.Context(), http.DefaultClient, "http://"+i.MetricsAddress+"/metrics", reader); err == nil && code == http.StatusOK {
		t.Error("metrics are served without TLS")
	}
	unknown := (*tls.CertificateVerificationError)(nil)
	if _, _, err := get(t.Context(), http.DefaultClient, url+"/metrics", ""); !errors.As(err, &unknown) {
		t.Errorf("want a certificate of Crossplane's CA, got: %v", err)
	}

	// The provider's health checks and the functions' metrics do not need a token. They must not
	// have profiles either.
	pages := []string{"http://" + i.HealthAddress}
	for _, f := range p.Runtime.Instances() {
		if f.Package != product.Provider {
			pages = append(pages, "http://"+f.MetricsAddress)
		}
	}
	for _, at := range pages {
		for _, path := range []string{"/debug/pprof/", "/debug/pprof/heap", "/debug/pprof/goroutine?debug=1", "/debug/vars"} {
			code, page, err := get(t.Context(), http.DefaultClient, at+path, "")
			if err != nil {
				t.Fatal(err)
			}
			if code != http.StatusNotFound && !strings.HasPrefix(page, "# HELP") {
				t.Errorf("%s%s exists, status %d", at, path, code)
			}
		}
	}
}

// TestContractMetrics verifies that a contract has metrics while it exists.
func TestContractMetrics(t *testing.T) {
	ns := p.NewNamespace(t)
	reader, c := scraper(t, ns), trusting(t)
	exported := func(want bool, series string) {
		t.Helper()
		p.Eventually(t, fmt.Sprintf("series %s to be exported: %t", series, want), func(ctx context.Context) error {
			code, page, err := get(ctx, c, "https://"+provider(t).MetricsAddress+"/metrics", reader)
			if err == nil && (code != http.StatusOK || strings.Contains(page, series) != want) {
				err = fmt.Errorf("it is not, status %d", code)
			}
			return err
		})
	}
	of := fmt.Sprintf(`{contract="orders",namespace=%q}`, ns)
	secret(t, ns, map[string]string{"username": "shop"})
	uid := contract(t, ns, "requiredKeys: [{name: username}, {name: password}]")
	exported(true, "secret_contract_ready"+of+" 0")
	grant(t, ns, "orders", uid, "required", "nonEmpty")
	exported(true, "secret_contract_missing_keys"+of+" 1")
	contract(t, ns, "requiredKeys: [{name: username}]")
	exported(true, "secret_contract_ready"+of+" 1")
	exported(true, "secret_contract_missing_keys"+of+" 0")

	old := &terdutv1alpha1.SecretContract{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "orders"}}
	if err := p.Client.Delete(t.Context(), old); client.IgnoreNotFound(err) != nil {
		t.Fatal(err)
	}
	exported(false, of)
}
