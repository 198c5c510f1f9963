package openbao

import (
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/openbao/openbao/api/v2"
	authenticationv1 "k8s.io/api/authentication/v1"
)

// TestNamespacePolicy verifies that the documented policy and role let the ServiceAccount default
// of each namespace read the KV secrets of this namespace, and nothing else.
func TestNamespacePolicy(t *testing.T) {
	const auth, role = "kubernetes", "terdut-namespace"
	root := bao.Root()
	if err := root.Sys().EnableAuthWithOptionsWithContext(t.Context(), auth, &api.EnableAuthOptions{Type: "kubernetes"}); err != nil {
		t.Fatal(err)
	}
	reviewer := httptest.NewTLSServer(http.HandlerFunc(reviewToken))
	t.Cleanup(reviewer.Close)
	_, err := root.Logical().WriteWithContext(t.Context(), "auth/"+auth+"/config", map[string]any{
		"kubernetes_host": reviewer.URL, "disable_local_ca_jwt": true, "token_reviewer_jwt": accountToken("openbao", "openbao", "api"),
		"kubernetes_ca_cert": string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: reviewer.Certificate().Raw})),
	})
	if err != nil {
		t.Fatal(err)
	}
	policy, err := os.ReadFile(filepath.Join("..", "..", "..", "package", "install", "openbao-namespace-policy.hcl"))
	if err != nil {
		t.Fatal(err)
	}
	if err := bao.CreateNamespaceRole(t.Context(), auth, role, string(policy)); err != nil {
		t.Fatal(err)
	}
	login := func(namespace, account, audience string) (*api.Client, error) {
		c, err := root.Clone()
		if err != nil {
			t.Fatal(err)
		}
		c.ClearToken()
		s, err := c.Logical().WriteWithContext(t.Context(), "auth/"+auth+"/login", map[string]any{"role": role, "jwt": accountToken(namespace, account, audience)})
		if err != nil {
			return nil, err
		}
		c.SetToken(s.Auth.ClientToken)
		return c, nil
	}

	namespaces := []string{"shop", "shop-2", "sho", "tenants"}
	for _, ns := range namespaces {
		put(t, "tenants/"+ns+"/orders", `{"password": "x"}`)
		put(t, "contracts/"+ns+"/smtp/web", `{"password": "x"}`)
	}
	for _, reader := range namespaces {
		c, err := login(reader, "default", "openbao")
		if err != nil {
			t.Fatal(err)
		}
		for _, owner := range namespaces {
			for _, kvSecret := range []string{"tenants/" + owner + "/orders", "contracts/" + owner + "/smtp/web"} {
				want := http.StatusForbidden
				if reader == owner {
					want = http.StatusOK
				}
				for _, path := range []string{"kv/data/" + kvSecret, "kv/metadata/" + kvSecret} {
					_, err := c.Logical().ReadWithContext(t.Context(), path)
					if got := status(err); got != want {
						t.Errorf("namespace %s reads %s: got status %d, want %d", reader, path, got, want)
					}
				}
				_, err := c.Logical().WriteWithContext(t.Context(), "kv/data/"+kvSecret, map[string]any{"data": map[string]any{}})
				if got := status(err); got != http.StatusForbidden {
					t.Errorf("namespace %s writes %s: got status %d", reader, kvSecret, got)
				}
			}
		}
		if _, err := c.Logical().ListWithContext(t.Context(), "kv/metadata/tenants"); status(err) != http.StatusForbidden {
			t.Errorf("namespace %s lists all namespaces: got status %d", reader, status(err))
		}
	}

	if _, err := login("shop", "app", "openbao"); status(err) != http.StatusForbidden {
		t.Errorf("another ServiceAccount logs in: got status %d", status(err))
	}
	// Every Pod has a token for the API server.
	if _, err := login("shop", "default", "https://kubernetes.default.svc"); status(err) != http.StatusForbidden {
		t.Errorf("a token with another audience logs in: got status %d", status(err))
	}
}

// accountToken returns a ServiceAccount token with the fields that OpenBao reads. OpenBao does not
// verify its signature.
func accountToken(namespace, name, audience string) string {
	part := func(format string, args ...any) string {
		return base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, format, args...))
	}
	claims := part(`{"aud": [%q], "sub": "system:serviceaccount:%s:%s", `+
		`"kubernetes.io": {"namespace": %[2]q, "serviceaccount": {"name": %[3]q, "uid": "%[2]s/%[3]s"}}}`,
		audience, namespace, name)
	return strings.Join([]string{part(`{"alg": "RS256"}`), claims, part("x")}, ".")
}

// reviewToken answers a TokenReview as the API server does for a valid token.
func reviewToken(w http.ResponseWriter, r *http.Request) {
	review := authenticationv1.TokenReview{}
	claims := struct {
		Audiences  []string `json:"aud"`
		Subject    string   `json:"sub"`
		Kubernetes struct {
			ServiceAccount struct {
				UID string `json:"uid"`
			} `json:"serviceaccount"`
		} `json:"kubernetes.io"`
	}{}
	err := json.NewDecoder(r.Body).Decode(&review)
	if parts := strings.Split(review.Spec.Token, "."); err == nil && len(parts) == 3 {
		var payload []byte
		if payload, err = base64.RawURLEncoding.DecodeString(parts[1]); err == nil {
			err = json.Unmarshal(payload, &claims)
		}
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	review.Status = authenticationv1.TokenReviewStatus{
		Authenticated: true, Audiences: claims.Audiences,
		User: authenticationv1.UserInfo{Username: claims.Subject, UID: claims.Kubernetes.ServiceAccount.UID},
	}
	_ = json.NewEncoder(w).Encode(review) // OpenBao reports a broken answer.
}

// status returns the HTTP status in an error of OpenBao.
func status(err error) int {
	if err == nil {
		return http.StatusOK
	}
	if r, ok := errors.AsType[*api.ResponseError](err); ok {
		return r.StatusCode
	}
	return 0
}
