package openbao

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/openbao/openbao/api/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
)

// policyFor returns the documented policy, extended to another mount.
func policyFor(t *testing.T, mount string) string {
	t.Helper()
	p, err := bao.Root().Sys().GetPolicyWithContext(t.Context(), "provider-terdut")
	if err != nil {
		t.Fatal(err)
	}
	return p + "\n" + strings.ReplaceAll(p, `"kv/`, `"`+mount+`/`)
}

// TestWrongMount verifies the reasons for a mount that does not exist or is not a KV version 2
// engine.
func TestWrongMount(t *testing.T) {
	if err := bao.MountKV(t.Context(), "kv-one", 1); err != nil {
		t.Fatal(err)
	}
	if err := bao.Root().Sys().PutPolicyWithContext(t.Context(), "provider-terdut", policyFor(t, "kv-one")); err != nil {
		t.Fatal(err)
	}
	for mount, want := range map[string]xpv2.ConditionReason{
		// Without permissions, the server does not reveal whether a mount exists.
		"nowhere": v1alpha1.ReasonPermissionDenied,
		"kv-one":  v1alpha1.ReasonMountNotFound,
		"kv/data": v1alpha1.ReasonMountNotFound,
	} {
		t.Run(mount, func(t *testing.T) {
			p := newProvider(t)
			s := kvSecret(t, "wrong-mount", func(s *v1alpha1.BaoSecret) { s.Spec.ForProvider.Mount = &mount })
			p.apply(t, s)
			for range 3 {
				if _, err := p.reconcile(t.Context(), s); err == nil {
					t.Fatal("want an error")
				}
				if got := s.GetCondition(v1alpha1.TypeKVSecretReady).Reason; got != want {
					t.Errorf("reason is %s, want %s", got, want)
				}
			}
			if w := p.transport.takeWrites(); len(w) > 0 {
				t.Errorf("unexpected writes: %v", w)
			}
			// Without an engine there is no KV secret, so the object can be deleted. After a denial
			// there can be one.
			gone, err := p.reconcile(t.Context(), deleted(s, commonv1alpha1.DeletionDelete))
			if gone != (want == v1alpha1.ReasonMountNotFound) {
				t.Errorf("deleted: %t (%v)", gone, err)
			}
			if gone, err := p.reconcile(t.Context(), deleted(s, commonv1alpha1.DeletionRetain)); !gone || err != nil {
				t.Errorf("with Retain, the object must be deleted: %v", err)
			}
		})
	}
	if l, err := bao.Root().Logical().ListWithContext(t.Context(), "kv-one"); err != nil || l != nil {
		t.Error("the provider wrote to an engine of version 1")
	}
}

// TestSealed verifies that a creation and a deletion finish after the server was sealed in the
// middle.
func TestSealed(t *testing.T) {
	path, p := "sealed", newProvider(t)
	unseal := func() {
		if err := bao.Unseal(context.WithoutCancel(t.Context())); err != nil {
			t.Fatal(err)
		}
	}
	sealAt := func(call string) {
		p.transport.before = func(c string) error {
			if c == call {
				p.transport.before = nil
				return bao.Seal(context.WithoutCancel(t.Context()))
			}
			return nil
		}
	}
	s := kvSecret(t, path)
	p.apply(t, s)
	sealAt("POST kv/data/" + path)
	for range 3 {
		if _, err := p.reconcile(t.Context(), s); err == nil {
			t.Error("want an error from a sealed server")
		}
		if c := s.GetCondition(v1alpha1.TypeKVSecretReady); c.Reason != v1alpha1.ReasonSealed || c.Status != corev1.ConditionUnknown {
			t.Errorf("KVSecretReady is %s with reason %s, want Unknown Sealed", c.Status, c.Reason)
		}
	}
	unseal()
	now := p.reconcileReady(t, s)
	if now.Version != 1 {
		t.Errorf("version is %d, want 1", now.Version)
	}

	d := deleted(s, commonv1alpha1.DeletionDelete)
	sealAt("DELETE kv/metadata/" + path)
	for range 3 {
		if gone, err := p.reconcile(t.Context(), d); gone || err == nil {
			t.Errorf("the object was deleted before its KV secret: %v", err)
		}
		if got := d.GetCondition(v1alpha1.TypeKVSecretReady).Reason; got != v1alpha1.ReasonDegraded {
			t.Errorf("reason is %s, want Degraded", got)
		}
	}
	unseal()
	assertUnchanged(t, path, now)
	for range 2 {
		if _, err := p.reconcile(t.Context(), d); err != nil {
			t.Fatal(err)
		}
	}
	if read(t, path) != nil {
		t.Error("the KV secret still exists")
	}
}

// namespaces starts a proxy that emulates namespaces: mount kv of namespace x is mount kv-x of the
// server. It rejects requests without a namespace, and KV secrets logins.
func namespaces(t *testing.T) (address string, logins func() []string) {
	t.Helper()
	target, err := url.Parse(bao.Address)
	if err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	var seen []string
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ModifyResponse = func(r *http.Response) error {
		b, err := io.ReadAll(r.Body)
		_ = r.Body.Close()
		b = bytes.ReplaceAll(b, []byte("kv-"+r.Request.Header.Get("X-Was-Namespace")), []byte("kv"))
		r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(b)), int64(len(b))
		r.Header.Del("Content-Length")
		return err
	}
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ns := strings.Trim(r.Header.Get("X-Vault-Namespace"), "/")
		if ns == "" {
			t.Errorf("%s %s has no namespace", r.Method, r.URL.Path)
			w.WriteHeader(http.StatusForbidden)
			return
		}
		if strings.HasSuffix(r.URL.Path, "/login") {
			mu.Lock()
			seen = append(seen, ns)
			mu.Unlock()
		}
		r.Header.Del("X-Vault-Namespace")
		r.Header.Set("X-Was-Namespace", ns)
		r.URL.Path = strings.Replace(strings.Replace(r.URL.Path, "/v1/kv/", "/v1/kv-"+ns+"/", 1), "/mounts/kv", "/mounts/kv-"+ns, 1)
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(s.Close)
	return s.URL, func() []string {
		mu.Lock()
		defer mu.Unlock()
		return seen
	}
}

// appRoleOf creates an AppRole. It returns a provider config and a Secret to log in with it.
func appRoleOf(t *testing.T, name string, settings map[string]any) (*v1alpha1.ClusterProviderConfig, *corev1.Secret) {
	t.Helper()
	root := bao.Root()
	err := root.Sys().EnableAuthWithOptions("approle", &api.EnableAuthOptions{Type: "approle"})
	if e := (*api.ResponseError)(nil); err != nil && (!errors.As(err, &e) || e.StatusCode != http.StatusBadRequest) {
		t.Fatal(err)
	}
	settings["token_policies"] = "provider-terdut"
	role := "auth/approle/role/" + name
	if _, err := root.Logical().WriteWithContext(t.Context(), role, settings); err != nil {
		t.Fatal(err)
	}
	if _, err := root.Logical().WriteWithContext(t.Context(), role+"/role-id", map[string]any{"role_id": name}); err != nil {
		t.Fatal(err)
	}
	s, err := root.Logical().WriteWithContext(t.Context(), role+"/secret-id", nil)
	if err != nil {
		t.Fatal(err)
	}
	id, _ := s.Data["secret_id"].(string)
	pc := config(name)
	pc.Spec.Auth.Token = nil
	pc.Spec.Auth.AppRole = &v1alpha1.AppRoleAuth{
		AppRole: v1alpha1.AppRole{AuthPath: "approle", RoleID: name},
		SecretRef: commonv1alpha1.SecretKeySelector{
			Namespace: "system", LocalSecretKeySelector: commonv1alpha1.LocalSecretKeySelector{Name: name, Key: "id"},
		},
	}
	return pc, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "system", Name: name}, Data: map[string][]byte{"id": []byte(id)}}
}

// TestNamespaces verifies that two provider configs with different namespaces write different
// KV secrets.
func TestNamespaces(t *testing.T) {
	address, logins := namespaces(t)
	one, secret := appRoleOf(t, "namespaces", map[string]any{"token_ttl": "1h"})
	one.Spec.Address = address
	two := one.DeepCopy()
	two.Name, two.UID = "namespaces-two", "namespaces-two"
	for ns, pc := range map[string]*v1alpha1.ClusterProviderConfig{"a": one, "b": two} {
		pc.Spec.Namespace = &ns
		if err := bao.MountKV(t.Context(), "kv-"+ns, 2); err != nil {
			t.Fatal(err)
		}
		if err := bao.Root().Sys().PutPolicyWithContext(t.Context(), "provider-terdut", policyFor(t, "kv-"+ns)); err != nil {
			t.Fatal(err)
		}
	}
	p := newProvider(t, one, two, secret)
	var values []string
	for _, pc := range []*v1alpha1.ClusterProviderConfig{one, two} {
		s := kvSecret(t, "same/path", func(s *v1alpha1.BaoSecret) {
			s.Name += "-" + *pc.Spec.Namespace
			s.UID += types.UID(*pc.Spec.Namespace)
			s.Spec.ProviderConfigReference.Name = pc.Name
		})
		p.apply(t, s)
		p.reconcileTimes(t, s, 3)
		assertReady(t, s, xpv2.ReasonAvailable)
		d := admin(t, http.MethodGet, "kv-"+*pc.Spec.Namespace+"/data/same/path", "")
		values = append(values, string(d["data"]))
		if gone, err := p.reconcile(t.Context(), deleted(s, commonv1alpha1.DeletionRetain)); !gone || err != nil {
			t.Errorf("the object must be deleted: %v", err)
		}
	}
	if values[0] == "" || values[0] == values[1] || read(t, "same/path") != nil {
		t.Error("want one KV secret in each namespace only")
	}
	if got := logins(); len(got) != 2 || got[0] == got[1] {
		t.Errorf("want a login in each namespace, got %v", got)
	}
}
