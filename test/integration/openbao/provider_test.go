package openbao

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/baosecret"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

var errConnectionClosed = errors.New("connection closed")

// A transport records the provider's calls as "METHOD path". The functions before and after can be
// nil. If one returns an error, the provider gets it instead of a response.
type transport struct {
	mu            sync.Mutex
	calls         []string
	before, after func(call string) error
	base          http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (w *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	call := r.Method + " " + strings.TrimPrefix(r.URL.Path, "/v1/")
	w.mu.Lock()
	w.calls = append(w.calls, call)
	before, after := w.before, w.after
	w.mu.Unlock()
	if before != nil {
		if err := before(call); err != nil {
			return nil, err
		}
	}
	rsp, err := w.base.RoundTrip(r)
	if err == nil && after != nil {
		if err := after(call); err != nil {
			_ = rsp.Body.Close()
			return nil, err
		}
	}
	return rsp, err
}

// takeCalls returns and forgets the calls for KV secrets.
func (w *transport) takeCalls() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	var kvSecrets []string
	for _, c := range w.calls {
		if _, path, _ := strings.Cut(c, " "); strings.HasPrefix(path, "kv/") {
			kvSecrets = append(kvSecrets, c)
		}
	}
	w.calls = nil
	return kvSecrets
}

// takeWrites returns the calls that write KV secrets, and forgets all calls.
func (w *transport) takeWrites() []string {
	var writes []string
	for _, c := range w.takeCalls() {
		if !strings.HasPrefix(c, http.MethodGet) {
			writes = append(writes, c)
		}
	}
	return writes
}

// A provider is a provider with its own cluster.
type provider struct {
	kube      client.Client
	connector managed.TypedExternalConnector[*v1alpha1.BaoSecret]
	transport *transport
}

// config returns a ClusterProviderConfig with the shared token.
func config(name string) *v1alpha1.ClusterProviderConfig {
	pc := &v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(name)}}
	pc.Spec.Address, pc.Spec.Mount = bao.Address, "kv"
	pc.Spec.Auth.Token = &v1alpha1.TokenAuth{SecretRef: commonv1alpha1.SecretKeySelector{
		Namespace: "system", LocalSecretKeySelector: commonv1alpha1.LocalSecretKeySelector{Name: "login", Key: "token"},
	}}
	return pc
}

// newProvider returns a provider. Its cluster has the provider config "default" and the given
// objects.
func newProvider(t *testing.T, objects ...client.Object) *provider {
	t.Helper()
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{v1alpha1.AddToScheme, postgresqlv1alpha1.AddToScheme, corev1.AddToScheme} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	objects = append(objects, config("default"), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "system", Name: "login"}, Data: map[string][]byte{"token": []byte(token)},
	})
	kube := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).
		WithIndex(&postgresqlv1alpha1.PGDatabase{}, index.ByBaoSecret, func(client.Object) []string { return nil }).
		WithIndex(&postgresqlv1alpha1.PGLogin{}, index.ByBaoSecret, func(client.Object) []string { return nil }).Build()
	p := &provider{kube: kube}
	p.restart()
	return p
}

// restart replaces everything that the provider has in memory.
func (p *provider) restart() {
	p.transport = &transport{}
	secrets := connect.NewSecrets(p.kube, p.kube)
	o := setup.Options{ControlPlane: "here", Secrets: secrets, OpenBao: connect.NewOpenBao(p.kube, secrets, nil)}
	w := p.transport
	o.OpenBao.Adjust = func(c *openbao.Config) {
		c.WrapTransport = func(base http.RoundTripper) http.RoundTripper {
			w.base = base
			return w
		}
	}
	p.connector = baosecret.NewConnector(o, p.kube, p.kube, event.NewNopRecorder())
}

// KV secret returns a BaoSecret with a fixed and a generated value.
func kvSecret(t *testing.T, path string, mods ...func(*v1alpha1.BaoSecret)) *v1alpha1.BaoSecret {
	t.Helper()
	user := "shop"
	s := &v1alpha1.BaoSecret{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "orders", UID: types.UID("uid of " + path)}}
	s.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionAll}
	s.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: connect.KindClusterProviderConfig, Name: "default"}
	s.Spec.ForProvider.Path = path
	s.Spec.ForProvider.Data = []v1alpha1.DataItem{{Key: "user", Value: &user}, generated("password")}
	for _, m := range mods {
		m(s)
	}
	return s
}

func generated(key string) v1alpha1.DataItem {
	return v1alpha1.DataItem{Key: key, Generate: &v1alpha1.Generate{Length: 32}}
}

func trigger(s *v1alpha1.BaoSecret, to string) {
	s.Spec.ForProvider.Rotation = &v1alpha1.Rotation{Trigger: to}
}

// deleted returns a copy of an object with a deletion timestamp.
func deleted(s *v1alpha1.BaoSecret, p commonv1alpha1.DeletionPolicy) *v1alpha1.BaoSecret {
	s = s.DeepCopy()
	now := metav1.NewTime(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
	s.DeletionTimestamp = &now
	s.Spec.ForProvider.DeletionPolicy = p
	return s
}

// recreated returns a new object with the same spec, but without status and annotations.
func recreated(s *v1alpha1.BaoSecret, uid types.UID) *v1alpha1.BaoSecret {
	n := &v1alpha1.BaoSecret{ObjectMeta: metav1.ObjectMeta{Namespace: s.Namespace, Name: s.Name, UID: uid}}
	n.Spec = *s.Spec.DeepCopy()
	return n
}

// apply replaces an object in the cluster.
func (p *provider) apply(t *testing.T, s *v1alpha1.BaoSecret) {
	t.Helper()
	s.ResourceVersion = ""
	_ = p.kube.Delete(t.Context(), s.DeepCopy())
	if err := p.kube.Create(t.Context(), s); err != nil {
		t.Fatal(err)
	}
}

// adopt sets the adoptions in the provider config.
func (p *provider) adopt(t *testing.T, a ...v1alpha1.Adoption) {
	t.Helper()
	pc := &v1alpha1.ClusterProviderConfig{}
	if err := p.kube.Get(t.Context(), types.NamespacedName{Name: "default"}, pc); err != nil {
		t.Fatal(err)
	}
	pc.Spec.Adoptions = a
	if err := p.kube.Update(t.Context(), pc); err != nil {
		t.Fatal(err)
	}
}

func adoption(path, from string, recreate bool) v1alpha1.Adoption {
	return v1alpha1.Adoption{Path: "kv/" + path, AdoptionTarget: commonv1alpha1.AdoptionTarget{From: from, To: "shop/orders", Recreate: recreate}}
}

// reconcile does one reconcile. It reports whether the finalizer of a deleted object can be
// removed.
func (p *provider) reconcile(ctx context.Context, s *v1alpha1.BaoSecret) (removed bool, err error) {
	e, err := p.connector.Connect(ctx, s)
	if err != nil {
		return false, err
	}
	o, err := e.Observe(ctx, s)
	switch {
	case err != nil:
		return false, err
	case meta.WasDeleted(s):
		if !o.ResourceExists {
			return true, nil
		}
		_, err = e.Delete(ctx, s)
	case !o.ResourceExists:
		if _, err = e.Create(ctx, s); err == nil {
			meta.SetExternalCreateSucceeded(s, time.Unix(0, 0))
		}
	case !o.ResourceUpToDate:
		_, err = e.Update(ctx, s)
	}
	return false, err
}

// reconcileTimes does n reconciles, which must succeed.
func (p *provider) reconcileTimes(t *testing.T, s *v1alpha1.BaoSecret, n int) {
	t.Helper()
	for range n {
		if _, err := p.reconcile(t.Context(), s); err != nil {
			t.Fatalf("reconcile failed: %v", err)
		}
	}
}

// reconcileReady reconciles an object, which must be Ready then, and returns its KV secret.
func (p *provider) reconcileReady(t *testing.T, s *v1alpha1.BaoSecret) *storedKVSecret {
	t.Helper()
	p.reconcileTimes(t, s, 2)
	assertReady(t, s, xpv2.ReasonAvailable)
	return read(t, s.Spec.ForProvider.Path)
}

// assertReady fails if condition Ready does not have the reason.
func assertReady(t *testing.T, s *v1alpha1.BaoSecret, want xpv2.ConditionReason) {
	t.Helper()
	c := s.GetCondition(xpv2.TypeReady)
	if c.Reason != want || (c.Status == corev1.ConditionTrue) != (want == xpv2.ReasonAvailable) {
		t.Errorf("Ready is %s with reason %s (%s), want reason %s", c.Status, c.Reason, c.Message, want)
	}
}

// assertIdle fails if more reconciles write anything, or if condition Ready does not have the
// reason.
func (p *provider) assertIdle(t *testing.T, s *v1alpha1.BaoSecret, want xpv2.ConditionReason, was *storedKVSecret) {
	t.Helper()
	p.transport.takeCalls()
	p.reconcileTimes(t, s, 3)
	assertReady(t, s, want)
	if w := p.transport.takeWrites(); len(w) > 0 {
		t.Errorf("unexpected writes: %v", w)
	}
	if was == nil {
		if read(t, s.Spec.ForProvider.Path) != nil {
			t.Error("the KV secret exists")
		}
		return
	}
	assertUnchanged(t, s.Spec.ForProvider.Path, was)
}
