package baosecret

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
)

// newBaoSecret returns a BaoSecret with the mark self.
func newBaoSecret(mods ...func(*v1alpha1.BaoSecret)) *v1alpha1.BaoSecret {
	s := &v1alpha1.BaoSecret{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "orders", UID: "uid", Generation: 2}}
	s.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionAll}
	s.Spec.ForProvider.Path = "orders"
	s.Spec.ForProvider.Data = []v1alpha1.DataItem{fixed("user", "shop"), random("pass")}
	for _, m := range mods {
		m(s)
	}
	return s
}

// withVersion sets the version in the status.
func withVersion(version int64) func(*v1alpha1.BaoSecret) {
	return func(s *v1alpha1.BaoSecret) { s.Status.AtProvider.Version = version }
}

// newExternal returns an external client for the KV secret kv/orders.
func newExternal(t *testing.T, c *openbao.Client, objects ...client.Object) *external {
	t.Helper()
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{v1alpha1.AddToScheme, postgresqlv1alpha1.AddToScheme, corev1.AddToScheme} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	kube := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).
		WithIndex(&postgresqlv1alpha1.PGDatabase{}, index.ByBaoSecret, func(o client.Object) []string {
			return []string{o.(*postgresqlv1alpha1.PGDatabase).Spec.ForProvider.Owner.PasswordFrom.BaoSecretRef.Name}
		}).
		WithIndex(&postgresqlv1alpha1.PGLogin{}, index.ByBaoSecret, func(o client.Object) []string {
			return []string{o.(*postgresqlv1alpha1.PGLogin).Spec.ForProvider.PasswordFrom.BaoSecretRef.Name}
		}).Build()
	return &external{
		connector: &connector{
			kube: kube, live: kube, secrets: connect.NewSecrets(kube, kube), owners: owner.NewResolver(kube), controlPlane: self.ControlPlane,
			recorder: event.NewNopRecorder(),
		},
		cfg:    &connect.OpenBaoConfig{Server: v1alpha1.ServerSpec{Address: "https://bao.example", Mount: "kv"}},
		client: c, mount: "kv", path: "orders", name: "kv/orders",
	}
}

// TestObserve verifies the observation, the conditions and the status for each state of a KV secret,
// and that Observe does not write.
func TestObserve(t *testing.T) {
	complete := raw("user", `"shop"`, "pass", `"secret"`, "other", `1`)
	put := func(tags map[string]string, versions ...data) func(*kv) {
		return func(k *kv) { k.put("orders", tags, versions...) }
	}
	recreate := func(from string) func(*external) {
		return func(e *external) {
			e.cfg.Server.Adoptions = []v1alpha1.Adoption{{Path: "kv/orders",
				AdoptionTarget: commonv1alpha1.AdoptionTarget{From: from, To: "shop/orders", Recreate: true}}}
		}
	}
	const unregistered = commonv1alpha1.AdoptionFromUnregistered
	onlyObserve := func(s *v1alpha1.BaoSecret) {
		s.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionObserve}
	}
	created := func(s *v1alpha1.BaoSecret) { meta.SetExternalCreateSucceeded(s, time.Unix(0, 0)) }
	withItem := func(i v1alpha1.DataItem) func(*v1alpha1.BaoSecret) {
		return func(s *v1alpha1.BaoSecret) { s.Spec.ForProvider.Data = []v1alpha1.DataItem{i} }
	}
	fromSecret := v1alpha1.DataItem{Key: "k", ValueFrom: &v1alpha1.ValueSource{SecretKeyRef: commonv1alpha1.LocalSecretKeySelector{Name: "x", Key: "y"}}}
	binarySecret := func(e *external) {
		if err := e.kube.Create(t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "x"},
			Data: map[string][]byte{"y": {0xff, 0xfe}}}); err != nil {
			t.Fatal(err)
		}
	}
	notAllowed := func(e *external) {
		e.cfg.Object = &v1alpha1.ClusterProviderConfig{}
		e.cfg.AllowedNamespaces = commonv1alpha1.AllowedNamespaces{From: commonv1alpha1.NamespacesSelector} // Without a selector.
		if err := e.kube.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}); err != nil {
			t.Fatal(err)
		}
	}
	missing := managed.ExternalObservation{ResourceUpToDate: true}
	outdated := managed.ExternalObservation{ResourceExists: true}
	keys, generated := []string{"pass", "user"}, tags(map[string]string{tagGenerated: keyHash("pass")})

	restoredCopy := func(e *external) {
		e.connector = newExternal(t, e.client, newUser()).connector
		e.checkCopy = func(context.Context, resource.ModernManaged) error { return postgresql.ErrRestoredCopy }
	}
	databaseDown := func(e *external) {
		restoredCopy(e)
		e.checkCopy = func(context.Context, resource.ModernManaged) error { return postgresql.ErrUnreachable }
	}

	type want struct {
		o       managed.ExternalObservation
		ready   xpv2.ConditionReason
		version int64
		keys    []string
		err     error
	}
	for name, tc := range map[string]struct {
		mg     *v1alpha1.BaoSecret
		mods   func(*external)
		server func(*kv)
		want   want
	}{
		"no KV secret":                          {mg: newBaoSecret(), want: want{o: missing, ready: xpv2.ReasonCreating}},
		"no KV secret in a forbidden namespace": {mg: newBaoSecret(), mods: notAllowed, want: want{o: upToDate, ready: v1alpha1.ReasonRefNotPermitted}},
		"a KV secret in a forbidden namespace": {mg: newBaoSecret(), mods: notAllowed, server: put(generated, complete),
			want: want{o: upToDate, ready: xpv2.ReasonAvailable, version: 1, keys: keys}},
		"a mark of an interrupted create": {mg: newBaoSecret(), server: put(tags(nil)), want: want{o: missing, ready: xpv2.ReasonCreating}},
		"an up-to-date KV secret": {mg: newBaoSecret(), server: put(generated, complete),
			want: want{o: upToDate, ready: xpv2.ReasonAvailable, version: 1, keys: keys}},
		"a changed value": {mg: newBaoSecret(withVersion(1)), server: put(tags(nil), complete, raw("user", `"x"`, "pass", `"secret"`)),
			want: want{o: outdated, version: 2, keys: keys}},
		"a changed value in a restored copy": {mg: newBaoSecret(withVersion(1)), mods: restoredCopy, server: put(tags(nil), complete,
			raw("user", `"x"`, "pass", `"secret"`)), want: want{o: upToDate, ready: v1alpha1.ReasonRestoredCopy, version: 2, keys: keys}},
		"a changed value while the database is down": {mg: newBaoSecret(withVersion(1)), mods: databaseDown, server: put(tags(nil), complete,
			raw("user", `"x"`, "pass", `"secret"`)), want: want{err: postgresql.ErrUnreachable, version: 2, keys: keys}},
		"no KV secret while the database is down": {mg: newBaoSecret(), mods: databaseDown, want: want{o: missing, ready: xpv2.ReasonCreating}},
		"a KV secret of the previous BaoSecret": {mg: newBaoSecret(), server: put(tags(map[string]string{tagHolder: "earlier"}), complete),
			want: want{o: outdated}},
		"a KV secret without an owner": {mg: newBaoSecret(), server: put(map[string]string{"team": "payments"}, complete),
			want: want{o: upToDate, ready: v1alpha1.ReasonConflict}},
		"a lost KV secret":                   {mg: newBaoSecret(withVersion(3)), want: want{o: upToDate, ready: v1alpha1.ReasonDataLost, version: 3}},
		"a lost KV secret and a lost status": {mg: newBaoSecret(created), want: want{o: upToDate, ready: v1alpha1.ReasonDataLost}},
		"a lost KV secret, recreate": {mg: newBaoSecret(withVersion(3)), mods: recreate(unregistered),
			want: want{o: missing, ready: xpv2.ReasonCreating, version: 3}},
		"a lost KV secret, interrupted recreate": {mg: newBaoSecret(withVersion(3)), mods: recreate(unregistered), server: put(tags(nil)),
			want: want{o: missing, ready: xpv2.ReasonCreating, version: 3}},
		"lost versions": {mg: newBaoSecret(withVersion(3)), server: put(tags(nil)),
			want: want{o: upToDate, ready: v1alpha1.ReasonDataLost, version: 3}},
		"a deleted version": {mg: newBaoSecret(withVersion(2)), server: put(tags(nil), complete, nil),
			want: want{o: upToDate, ready: v1alpha1.ReasonDataLost, version: 2}},
		"a deleted version, recreate": {mg: newBaoSecret(withVersion(2)), mods: recreate("uid"), server: put(tags(nil), complete, nil),
			want: want{o: outdated, version: 2}},
		"a deleted version, recreate of others": {mg: newBaoSecret(withVersion(2)), mods: recreate(unregistered), server: put(tags(nil), complete, nil),
			want: want{o: upToDate, ready: v1alpha1.ReasonDataLost, version: 2}},
		"an empty password": {mg: newBaoSecret(withVersion(1)), server: put(tags(nil), raw("user", `"shop"`, "pass", `""`)),
			want: want{o: upToDate, ready: v1alpha1.ReasonDataLost, version: 1, keys: keys}},
		"a removed password": {mg: newBaoSecret(withVersion(1)), server: put(generated, complete, raw("user", `"shop"`)),
			want: want{o: upToDate, ready: v1alpha1.ReasonDataLost, version: 2, keys: []string{"user"}}},
		"a removed password, recreate": {mg: newBaoSecret(withVersion(1)), mods: recreate("uid"),
			server: put(generated, complete, raw("user", `"shop"`)), want: want{o: outdated, version: 2, keys: []string{"user"}}},
		"a new generated key": {mg: newBaoSecret(withVersion(1)), server: put(tags(nil), raw("user", `"shop"`)),
			want: want{o: outdated, version: 1, keys: []string{"user"}}},
		"a missing Secret": {mg: newBaoSecret(withItem(fromSecret)), want: want{o: upToDate, ready: v1alpha1.ReasonSourceNotReady}},
		"a binary Secret": {mg: newBaoSecret(withItem(fromSecret)), mods: binarySecret,
			want: want{o: upToDate, ready: v1alpha1.ReasonSourceNotReady}},
		"an invalid template": {mg: newBaoSecret(withItem(rendered("k", "{{ .no }}"))),
			want: want{o: upToDate, ready: v1alpha1.ReasonTemplateFailed}},
		"only observe": {mg: newBaoSecret(onlyObserve), server: put(nil, complete),
			want: want{o: upToDate, ready: xpv2.ReasonAvailable, version: 1, keys: keys}},
		"only observe, no KV secret": {mg: newBaoSecret(onlyObserve)},
		"a sealed server":            {mg: newBaoSecret(), server: func(k *kv) { k.down = true }, want: want{err: cmpopts.AnyError}},
	} {
		t.Run(name, func(t *testing.T) {
			k, c := newKV(t)
			if tc.server != nil {
				tc.server(k)
			}
			before := k.snapshot()
			e := newExternal(t, c)
			if tc.mods != nil {
				tc.mods(e)
			}
			o, err := e.Observe(t.Context(), tc.mg)
			ready := tc.mg.GetCondition(xpv2.TypeReady)
			got := want{o: o, ready: ready.Reason, version: tc.mg.Status.AtProvider.Version, keys: tc.mg.Status.AtProvider.Keys, err: err}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(want{}), cmpopts.EquateErrors()); diff != "" {
				t.Errorf("Observe(...): -want, +got:\n%s", diff)
			}
			if diff := cmp.Diff(before, k.snapshot()); diff != "" || len(k.writes) > 0 {
				t.Errorf("unexpected writes: %v\n%s", k.writes, diff)
			}
			if (ready.Status == corev1.ConditionTrue) != (ready.Reason == xpv2.ReasonAvailable) {
				t.Errorf("Ready is %s with reason %s", ready.Status, ready.Reason)
			}
			if strings.Contains(tc.mg.Status.AtProvider.URL, "//bao.example/v1/kv/data/orders") == k.down {
				t.Errorf("URL is %q", tc.mg.Status.AtProvider.URL)
			}
			if k.down && connect.ReasonOf(err, "") != v1alpha1.ReasonSealed {
				t.Errorf("want reason %s, got %s", v1alpha1.ReasonSealed, connect.ReasonOf(err, ""))
			}
		})
	}
}
