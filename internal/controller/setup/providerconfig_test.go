package setup

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/providerconfig"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
)

const configUID types.UID = "config"

// configs is a reconciler of provider configs with a fake API server. It records the probes and the
// deleted configs.
type configs struct {
	*configReconciler

	healthy   bool
	probes    int
	forgotten []types.UID
	errs      interceptor.Funcs
}

func newConfigs(t *testing.T, kind string, objects ...client.Object) *configs {
	t.Helper()
	c := &configs{healthy: true}
	kube := fake.NewClientBuilder().WithScheme(scheme(t)).WithObjects(objects...).
		WithStatusSubresource(&v1alpha1.ProviderConfig{}, &v1alpha1.ClusterProviderConfig{}).
		WithIndex(&v1alpha1.BaoSecret{}, connect.IndexConfig, connect.ConfigKeyOf).
		WithInterceptorFuncs(interceptor.Funcs{
			List: func(ctx context.Context, inner client.WithWatch, l client.ObjectList, opts ...client.ListOption) error {
				if c.errs.List != nil {
					return c.errs.List(ctx, inner, l, opts...)
				}
				return inner.List(ctx, l, opts...)
			},
			SubResourcePatch: func(ctx context.Context, inner client.Client, sub string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
				if c.errs.SubResourcePatch != nil {
					return c.errs.SubResourcePatch(ctx, inner, sub, o, p, opts...)
				}
				return inner.SubResource(sub).Patch(ctx, o, p, opts...)
			},
		}).Build()
	c.configReconciler = &configReconciler{
		kube:    NewClient(kube),
		secrets: connect.NewSecrets(kube, kube),
		gvk:     v1alpha1.SchemeGroupVersion.WithKind(kind),
		group: ConfigGroup{
			Users: []schema.GroupVersionKind{v1alpha1.BaoSecretGroupVersionKind},
			Secrets: func(pc resource.ProviderConfig) []types.NamespacedName {
				return []types.NamespacedName{{Namespace: "shop", Name: pc.GetLabels()["secret"]}}
			},
			Probe: func(_ context.Context, pc resource.ProviderConfig) bool {
				c.probes++
				pc.SetConditions(xpv2.Condition{Type: v1alpha1.TypeHealthy, Status: corev1.ConditionTrue, Reason: v1alpha1.ReasonProbed})
				return c.healthy
			},
			Forget: func(uid types.UID) { c.forgotten = append(c.forgotten, uid) },
		},
	}
	return c
}

func config(kind string, mods ...func(client.Object)) resource.ProviderConfig {
	m := metav1.ObjectMeta{Namespace: "shop", Name: "default", UID: configUID, Generation: 1, Labels: map[string]string{"secret": "login"}}
	var pc resource.ProviderConfig = &v1alpha1.ProviderConfig{ObjectMeta: m}
	if kind == connect.KindClusterProviderConfig {
		m.Namespace = ""
		pc = &v1alpha1.ClusterProviderConfig{ObjectMeta: m}
	}
	for _, f := range mods {
		f(pc)
	}
	return pc
}

// using returns a managed resource that refers to a config.
func using(namespace, name, kind, config string) *v1alpha1.BaoSecret {
	return baoSecret(func(s *v1alpha1.BaoSecret) {
		s.Namespace, s.Name = namespace, name
		s.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: kind, Name: config}
	})
}

func (c *configs) reconcile(t *testing.T, pc client.Object) (reconcile.Result, error) {
	t.Helper()
	return c.Reconcile(t.Context(), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(pc)})
}

// get returns the stored config, or nil if it was deleted.
func (c *configs) get(t *testing.T, pc resource.ProviderConfig) resource.ProviderConfig {
	t.Helper()
	got := c.newObject(c.gvk).(resource.ProviderConfig)
	err := c.kube.Get(t.Context(), client.ObjectKeyFromObject(pc), got)
	if kerrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		t.Fatal(err)
	}
	return got
}

// TestConfigUsers verifies that the users of a config are counted and block its deletion.
func TestConfigUsers(t *testing.T) {
	const (
		namespaced = connect.KindProviderConfig
		cluster    = connect.KindClusterProviderConfig
	)
	users := []client.Object{
		using("shop", "a", namespaced, "default"), using("shop", "b", namespaced, "default"), using("bank", "a", namespaced, "default"),
		using("shop", "c", cluster, "default"), using("bank", "c", cluster, "default"), using("pub", "c", cluster, "default"),
		using("shop", "d", namespaced, "other"), using("shop", "e", cluster, "other"),
		baoSecret(func(s *v1alpha1.BaoSecret) { s.Name = "none" }),
	}
	gone := func(o client.Object) {
		o.SetDeletionTimestamp(&deleted)
		o.SetFinalizers([]string{configFinalizer, "theirs"})
	}
	unused := func(o client.Object) { gone(o); o.SetName("unused") }

	type want struct {
		users      int64
		finalizers []string
		because    xpv2.ConditionReason
		probes     int
		forgotten  []types.UID
	}
	cases := map[string]struct {
		reason string
		config resource.ProviderConfig
		kind   string
		want   want
	}{
		"Namespaced": {
			reason: "A namespaced config is used by the resources of its namespace that refer to this kind.",
			config: config(namespaced), kind: namespaced,
			want: want{users: 2, finalizers: []string{configFinalizer}, probes: 1},
		},
		"Cluster": {
			reason: "A cluster config is used by resources of all namespaces.",
			config: config(cluster), kind: cluster,
			want: want{users: 3, finalizers: []string{configFinalizer}, probes: 1},
		},
		"DeletedInUse": {
			reason: "A config in use is not removed. It reports that and is not probed.",
			config: config(cluster, gone), kind: cluster,
			want: want{users: 3, finalizers: []string{configFinalizer, "theirs"}, because: providerconfig.Terminating().Reason},
		},
		"DeletedUnused": {
			reason: "An unused config is removed and its clients are closed.",
			config: config(cluster, unused), kind: cluster,
			want: want{finalizers: []string{"theirs"}, forgotten: []types.UID{configUID}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := newConfigs(t, tc.kind, append([]client.Object{tc.config}, users...)...)
			if _, err := c.reconcile(t, tc.config); err != nil {
				t.Fatal(err)
			}
			pc := c.get(t, tc.config)
			terminating := pc.GetCondition(providerconfig.TypeTerminating)
			got := want{users: pc.GetUsers(), finalizers: pc.GetFinalizers(), because: terminating.Reason, probes: c.probes, forgotten: c.forgotten}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(want{})); diff != "" {
				t.Errorf("\n%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestConfigErrors verifies that a config is not removed if its users cannot be listed, and that a
// deleted config is not an error.
func TestConfigErrors(t *testing.T) {
	gone := func(o client.Object) {
		o.SetDeletionTimestamp(&deleted)
		o.SetFinalizers([]string{configFinalizer})
	}
	pc := config(connect.KindProviderConfig, gone)
	c := newConfigs(t, connect.KindProviderConfig, pc)
	c.errs.List = func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error { return errBoom }
	if _, err := c.reconcile(t, pc); !errors.Is(err, errBoom) {
		t.Errorf("want errBoom, got %v", err)
	}
	if c.get(t, pc) == nil || len(c.forgotten) > 0 {
		t.Error("the config was removed although its users could not be listed")
	}

	c.errs.List = nil
	for range 2 {
		if _, err := c.reconcile(t, pc); err != nil {
			t.Errorf("Reconcile(...): %v", err)
		}
		if c.get(t, pc) != nil {
			t.Error("an unused config was not removed")
		}
	}
}

// TestConfigWatches verifies which events enqueue a config.
func TestConfigWatches(t *testing.T) {
	ctx := t.Context()
	key := func(namespace, name string) []reconcile.Request {
		return []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: namespace, Name: name}}}
	}
	named, other := config(connect.KindProviderConfig), config(connect.KindProviderConfig, func(o client.Object) {
		o.SetName("other")
		o.SetLabels(nil)
	})
	namespaced := newConfigs(t, connect.KindProviderConfig, named, other)
	cluster := newConfigs(t, connect.KindClusterProviderConfig)
	local, global := using("shop", "a", connect.KindProviderConfig, "x"), using("shop", "a", connect.KindClusterProviderConfig, "x")
	secret := func(name string) client.Object {
		return &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name}}
	}

	cases := map[string]struct {
		reason string
		got    []reconcile.Request
		want   []reconcile.Request
	}{
		"Local":       {"A user enqueues the config of its namespace.", namespaced.configOfUser(ctx, local), key("shop", "x")},
		"Global":      {"A user enqueues the cluster config.", cluster.configOfUser(ctx, global), key("", "x")},
		"OtherKind":   {"A user of the other kind of config enqueues nothing.", cluster.configOfUser(ctx, local), nil},
		"NoReference": {"A resource without a reference enqueues nothing.", namespaced.configOfUser(ctx, baoSecret()), nil},
		"Secret":      {"A Secret enqueues the configs that refer to it.", namespaced.configsOfSecret(ctx, secret("login")), key("shop", "default")},
		"OtherSecret": {"Other Secrets enqueue nothing.", namespaced.configsOfSecret(ctx, secret("theirs")), nil},
	}
	for name, tc := range cases {
		if diff := cmp.Diff(tc.want, tc.got); diff != "" {
			t.Errorf("%s: %s\n-want, +got:\n%s", name, tc.reason, diff)
		}
	}

	moved := using("shop", "a", connect.KindProviderConfig, "y")
	if p := usersChanged(); p.Update(event.UpdateEvent{ObjectOld: local, ObjectNew: local.DeepCopy()}) ||
		!p.Update(event.UpdateEvent{ObjectOld: local, ObjectNew: moved}) || !p.Update(event.UpdateEvent{ObjectOld: local, ObjectNew: global}) ||
		!p.Create(event.CreateEvent{Object: local}) || !p.Delete(event.DeleteEvent{Object: local}) {
		t.Error("want the events of users that are created, deleted or refer to another config, and no others")
	}
}

// TestProbe verifies that a server is probed at intervals and when the config or its Secrets
// change, but not when its users change.
func TestProbe(t *testing.T) {
	pc := config(connect.KindProviderConfig)
	c := newConfigs(t, connect.KindProviderConfig, pc)
	ctx := t.Context()
	write := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "login"}}
	// passed moves the next probe closer.
	passed := func(d time.Duration) {
		stored, _ := c.nextProbes.Load(configUID)
		p := stored.(nextProbe)
		p.at = p.at.Add(-d)
		c.nextProbes.Store(configUID, p)
	}

	steps := []struct {
		reason string
		change func()
		probe  bool
		// within is the maximum requeue delay.
		within time.Duration
	}{
		{"A new config is probed.", func() {}, true, probeInterval},
		{"Nothing changed.", func() {}, false, probeInterval},
		{"The users changed.", func() { write(c.kube.Create(ctx, using("shop", "a", connect.KindProviderConfig, "default"))) }, false, probeInterval},
		{"The Secret was created.", func() { write(c.kube.Create(ctx, secret)) }, true, probeInterval},
		{"The Secret did not change.", func() {}, false, probeInterval},
		{"The Secret changed.", func() { secret.Labels = map[string]string{"l": "v"}; write(c.kube.Update(ctx, secret)) }, true, probeInterval},
		{"The Secret was deleted.", func() { write(c.kube.Delete(ctx, secret)) }, true, probeInterval},
		{"The spec changed.", func() { o := c.get(t, pc); o.SetGeneration(2); write(c.kube.Update(ctx, o)) }, true, probeInterval},
		{"The next probe is not due.", func() { passed(probeInterval - time.Minute) }, false, time.Minute},
		{"The next probe is due.", func() { c.healthy = false; passed(time.Minute) }, true, probeRetryInterval},
		{"An unhealthy server is not probed all the time.", func() {}, false, probeRetryInterval},
		{"An unhealthy server is probed more often.", func() { c.healthy = true; passed(probeRetryInterval) }, true, probeInterval},
	}
	for _, s := range steps {
		s.change()
		before := c.probes
		res, err := c.reconcile(t, pc)
		if err != nil {
			t.Fatalf("%s: %v", s.reason, err)
		}
		if got := c.probes - before; got > 1 || (got == 1) != s.probe {
			t.Errorf("%s: want a probe: %t, got %d", s.reason, s.probe, got)
		}
		if res.RequeueAfter <= 0 || res.RequeueAfter > s.within {
			t.Errorf("%s: want a requeue within %s, got %s", s.reason, s.within, res.RequeueAfter)
		}
		if got := c.get(t, pc).GetCondition(v1alpha1.TypeHealthy).Status; got != corev1.ConditionTrue {
			t.Errorf("%s: the result of the last probe was lost, got %s", s.reason, got)
		}
	}
	if got := c.get(t, pc).GetUsers(); got != 1 {
		t.Errorf("want 1 user, got %d", got)
	}
}

// TestProbeUnreported verifies that a probe is repeated if its result could not be written.
func TestProbeUnreported(t *testing.T) {
	pc := config(connect.KindProviderConfig)
	c := newConfigs(t, connect.KindProviderConfig, pc)
	c.errs.SubResourcePatch = func(context.Context, client.Client, string, client.Object, client.Patch, ...client.SubResourcePatchOption) error {
		return errBoom
	}
	if _, err := c.reconcile(t, pc); !errors.Is(err, errBoom) {
		t.Fatalf("want errBoom, got %v", err)
	}
	c.errs.SubResourcePatch = nil
	if _, err := c.reconcile(t, pc); err != nil {
		t.Fatal(err)
	}
	if got := c.get(t, pc).GetCondition(v1alpha1.TypeHealthy).Status; got != corev1.ConditionTrue {
		t.Errorf("the result of the probe was lost: Healthy is %s", got)
	}
}

// team returns a Team with a serverRef to the config "terdut" in a namespace. Its providerConfigRef
// names another config.
func team(namespace, server string, mods ...func(*oncallv1alpha1.Team)) *oncallv1alpha1.Team {
	m := &oncallv1alpha1.Team{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "platform"}}
	m.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: connect.KindClusterProviderConfig, Name: "default"}
	m.Spec.ForProvider.ServerRef = &oncallv1alpha1.ServerReference{Name: "terdut"}
	if server != namespace {
		m.Spec.ForProvider.ServerRef.Namespace = &server
	}
	for _, f := range mods {
		f(m)
	}
	return m
}

// TestConfigOfTeams verifies that Teams in other namespaces block the deletion of a config, except
// if its namespace is being deleted and they are not.
func TestConfigOfTeams(t *testing.T) {
	deleting := func(m *oncallv1alpha1.Team) {
		m.DeletionTimestamp, m.Finalizers = &deleted, []string{"keep"}
	}
	for name, tc := range map[string]struct {
		reason      string
		teams       []client.Object
		terminating bool
		want        bool
	}{
		"None": {reason: "Nothing refers to the config."},
		"Own":  {reason: "A Team of the same namespace uses it.", teams: []client.Object{team("ops", "ops")}, want: true},
		"OwnTerminating": {
			reason: "The Team is deleted with the namespace and needs the config for that.", teams: []client.Object{team("ops", "ops")}, terminating: true, want: true,
		},
		"Other": {reason: "A Team of another namespace uses it.", teams: []client.Object{team("shop", "ops")}, want: true},
		"OtherTerminating": {
			reason: "The Team stays, and must not block the deletion of the namespace.", teams: []client.Object{team("shop", "ops")}, terminating: true,
		},
		"OtherDeleting": {
			reason: "The Team needs the config for its deletion.", teams: []client.Object{team("shop", "ops", deleting)}, terminating: true, want: true,
		},
		"OtherServer":          {reason: "The Team refers to a config of its own namespace.", teams: []client.Object{team("shop", "shop")}},
		"ProviderConfigRefToo": {reason: "A serverRef overrides the providerConfigRef.", teams: []client.Object{team("shop", "bank")}},
	} {
		t.Run(name, func(t *testing.T) {
			s := runtime.NewScheme()
			for _, add := range []func(*runtime.Scheme) error{oncallv1alpha1.AddToScheme, corev1.AddToScheme} {
				if err := add(s); err != nil {
					t.Fatal(err)
				}
			}
			ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "ops"}}
			if tc.terminating {
				ns.DeletionTimestamp, ns.Finalizers = &deleted, []string{"kubernetes"}
			}
			pc := &oncallv1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{
				Namespace: "ops", Name: "terdut", DeletionTimestamp: &deleted, Finalizers: []string{configFinalizer},
			}}
			kube := fake.NewClientBuilder().WithScheme(s).WithObjects(ns, pc).WithObjects(tc.teams...).WithStatusSubresource(pc).
				WithIndex(&oncallv1alpha1.Team{}, connect.IndexConfig, connect.ConfigKeyOf).Build()
			r := &configReconciler{kube: kube, live: kube, gvk: oncallv1alpha1.SchemeGroupVersion.WithKind(connect.KindProviderConfig),
				group: ConfigGroup{
					Users:  []schema.GroupVersionKind{oncallv1alpha1.TeamGroupVersionKind},
					Forget: func(types.UID) {},
				}}
			if _, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(pc)}); err != nil {
				t.Fatal(err)
			}
			if got := kube.Get(t.Context(), client.ObjectKeyFromObject(pc), pc) == nil; got != tc.want {
				t.Errorf("%s: the config is there: %t, want %t", tc.reason, got, tc.want)
			}
		})
	}
}

// TestConfigOfTeam verifies that a Team enqueues the config of its serverRef, even when its
// deletion starts.
func TestConfigOfTeam(t *testing.T) {
	r := &configReconciler{gvk: oncallv1alpha1.SchemeGroupVersion.WithKind(connect.KindProviderConfig)}
	want := types.NamespacedName{Namespace: "ops", Name: "terdut"}
	if got := r.configOfUser(t.Context(), team("shop", "ops")); len(got) != 1 || got[0].NamespacedName != want {
		t.Errorf("configOfUser(...): got %v, want %v", got, want)
	}
	r.gvk.Kind = connect.KindClusterProviderConfig
	if got := r.configOfUser(t.Context(), team("shop", "ops")); len(got) != 0 {
		t.Errorf("configOfUser(...): got %v, want none", got)
	}
	going := team("shop", "ops", func(m *oncallv1alpha1.Team) { m.DeletionTimestamp = &deleted })
	if !usersChanged().Update(event.UpdateEvent{ObjectOld: team("shop", "ops"), ObjectNew: going}) {
		t.Error("want the event of a Team whose deletion starts")
	}
	if usersChanged().Update(event.UpdateEvent{ObjectOld: going, ObjectNew: going}) {
		t.Error("want no event while the deletion continues")
	}
}

// TestConfigInUse verifies that a config in use names some of its users and counts the others.
func TestConfigInUse(t *testing.T) {
	c := newConfigs(t, connect.KindClusterProviderConfig)
	users := []resource.Managed{using("shop", "b", "", ""), using("shop", "a", "", ""), using("bank", "a", "", "")}
	const three = "managed resources refer to this config: delete them first: BaoSecret bank/a, BaoSecret shop/a, BaoSecret shop/b"
	if got, want := c.inUseMessage(users), "3 "+three; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
	if got, want := c.inUseMessage(append(users, using("shop", "c", "", ""), using("shop", "d", "", ""))), "5 "+three+" and 2 more"; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

// staleCache is a client whose cache has an earlier version of a config.
type staleCache struct {
	client.Client

	cached *v1alpha1.ProviderConfig
}

func (l *staleCache) Get(ctx context.Context, n client.ObjectKey, o client.Object, opts ...client.GetOption) error {
	pc, ok := o.(*v1alpha1.ProviderConfig)
	if !ok || l.cached == nil {
		return l.Client.Get(ctx, n, o, opts...)
	}
	l.cached.DeepCopyInto(pc)
	return nil
}

// TestStaleCacheKeepsProbe verifies that the result of a probe survives a reconcile with a stale
// cache.
func TestStaleCacheKeepsProbe(t *testing.T) {
	pc := config(connect.KindProviderConfig)
	c := newConfigs(t, connect.KindProviderConfig, pc)
	l := &staleCache{Client: c.kube}
	c.kube = l
	req := reconcile.Request{NamespacedName: client.ObjectKeyFromObject(pc)}

	before := &v1alpha1.ProviderConfig{}
	if err := l.Get(t.Context(), req.NamespacedName, before); err != nil {
		t.Fatal(err)
	}
	before.Finalizers = []string{configFinalizer}
	if _, err := c.Reconcile(t.Context(), req); err != nil {
		t.Fatalf("Reconcile(...): unexpected error: %v", err)
	}

	if err := l.Create(t.Context(), using(pc.GetNamespace(), "a", connect.KindProviderConfig, pc.GetName())); err != nil {
		t.Fatal(err)
	}
	l.cached = before
	if _, err := c.Reconcile(t.Context(), req); err != nil {
		t.Fatalf("Reconcile(...): a conflict because of a stale cache is an error: %v", err)
	}
	l.cached = nil
	if got := c.get(t, pc).GetCondition(v1alpha1.TypeHealthy).Status; got != corev1.ConditionTrue {
		t.Errorf("Reconcile(...): Healthy is %s after a reconcile with a stale cache", got)
	}

	if _, err := c.Reconcile(t.Context(), req); err != nil {
		t.Fatalf("Reconcile(...): unexpected error: %v", err)
	}
	got := c.get(t, pc)
	if got.GetCondition(v1alpha1.TypeHealthy).Status != corev1.ConditionTrue || got.GetUsers() != 1 {
		t.Errorf("Reconcile(...): Healthy is %s with %d users, want True with 1", got.GetCondition(v1alpha1.TypeHealthy).Status, got.GetUsers())
	}
}
