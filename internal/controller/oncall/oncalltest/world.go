// Package oncalltest has the fixtures for tests of the on-call controllers: the stand-in for the
// on-call server, a cluster in memory, and a provider that can be killed at each write. Controllers
// are called as the managed reconciler calls them.
package oncalltest

import (
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/controller"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	clienttesting "k8s.io/client-go/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/bootstrap"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/deadmanswitch"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/escalationpolicy"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/integration"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/team"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// System is the provider's own namespace.
const System = "crossplane-system"

// A World is an on-call server, a cluster and a provider.
type World struct {
	T      *testing.T
	Server *terdutserver.Server
	// Kube is the cluster as its users see it.
	Kube client.WithWatch

	// GracePeriod is setup.OutageTracker.GracePeriod. It takes effect with the next Start.
	GracePeriod time.Duration

	// Wire, Client and Options belong to the provider that runs now.
	Wire    *Wire
	Client  client.Client
	Options setup.Options
	Events  *Recorder

	bootstraps   managed.TypedExternalConnector[*v1alpha1.Bootstrap]
	Teams        managed.TypedExternalConnector[*v1alpha1.Team]
	policies     managed.TypedExternalConnector[*v1alpha1.EscalationPolicy]
	switches     managed.TypedExternalConnector[*v1alpha1.DeadmanSwitch]
	integrations managed.TypedExternalConnector[*v1alpha1.Integration]
}

// Variant of the server that New starts. To run all tests with a variant, set TERDUT_VARIANT to its
// name.
var Variant = terdutserver.Variants()[os.Getenv("TERDUT_VARIANT")]

// New starts an empty on-call server, and a provider in a cluster without managed resources.
func New(t *testing.T) *World {
	t.Helper()
	s, err := terdutserver.Start(terdutserver.Options{Variant: Variant})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{v1alpha1.AddToScheme, corev1.AddToScheme} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	// The default tracker also keeps managedFields, which makes each write many times as expensive.
	tracker := clienttesting.NewObjectTracker(scheme, serializer.NewCodecFactory(scheme).UniversalDecoder())
	b := fake.NewClientBuilder().WithScheme(scheme).WithObjectTracker(tracker).
		WithStatusSubresource(&v1alpha1.Bootstrap{}, &v1alpha1.Team{}, &v1alpha1.ProviderConfig{}).
		WithIndex(&v1alpha1.Team{}, connect.IndexConfig, connect.ConfigKeyOf).
		WithIndex(&v1alpha1.ProviderConfig{}, index.ConfigByBootstrap, index.Of(&v1alpha1.ProviderConfig{})[index.ConfigByBootstrap]).
		WithIndex(&v1alpha1.Bootstrap{}, index.BootstrapBySecret, index.Of(&v1alpha1.Bootstrap{})[index.BootstrapBySecret]).
		WithIndex(&v1alpha1.Integration{}, index.IntegrationBySecret, index.Of(&v1alpha1.Integration{})[index.IntegrationBySecret])
	for _, o := range []client.Object{&v1alpha1.EscalationPolicy{}, &v1alpha1.DeadmanSwitch{}, &v1alpha1.Integration{}} {
		b = b.WithStatusSubresource(o).WithIndex(o, index.ChildByTeam, index.TeamNameOf)
	}
	w := &World{T: t, Server: s, Kube: b.Build(), Events: &Recorder{}}
	w.Start()
	return w
}

// Start starts another provider. It does not have the memory of the previous one.
func (w *World) Start() {
	w.Wire = &Wire{}
	wire := w.Wire
	w.Client = setup.NewClient(wire.client(w.Kube))
	clients := connect.NewTerdut()
	clients.Adjust = func(c *terdut.Config) {
		c.WrapTransport = func(base http.RoundTripper) http.RoundTripper {
			wire.base = base
			return wire
		}
	}
	secrets, store := connect.NewSecrets(w.Client, w.Client), credential.NewStore(w.Client, System)
	w.Options = setup.Options{
		Options:      controller.Options{Logger: logging.NewNopLogger()},
		ControlPlane: "here", Secrets: secrets, Terdut: clients, Credentials: store, Outages: &setup.OutageTracker{GracePeriod: w.GracePeriod},
		Oncall: connect.NewOncall(w.Client, secrets, store, clients, nil),
	}
	w.bootstraps = bootstrap.NewConnector(w.Options, w.Client, w.Client, w.Events)
	w.Teams = team.NewConnector(w.Options, w.Client, w.Events)
	w.policies = escalationpolicy.NewConnector(w.Options, w.Client, w.Events)
	w.switches = deadmanswitch.NewConnector(w.Options, w.Client, w.Events)
	w.integrations = integration.NewConnector(w.Options, w.Client, w.Events)
}

// Reconcile reconciles an object once, and updates it with the result.
func (w *World) Reconcile(o client.Object) error {
	w.T.Helper()
	switch o := o.(type) {
	case *v1alpha1.Bootstrap:
		return reconcileOnce(w, w.bootstraps, o)
	case *v1alpha1.Team:
		return reconcileOnce(w, w.Teams, o)
	case *v1alpha1.EscalationPolicy:
		return reconcileOnce(w, w.policies, o)
	case *v1alpha1.DeadmanSwitch:
		return reconcileOnce(w, w.switches, o)
	case *v1alpha1.Integration:
		return reconcileOnce(w, w.integrations, o)
	}
	w.T.Fatalf("%T is not a managed resource", o)
	return nil
}

// Create objects in the cluster.
func (w *World) Create(objects ...client.Object) {
	w.T.Helper()
	for _, o := range objects {
		if err := w.Kube.Create(w.T.Context(), o); err != nil {
			w.T.Fatal(err)
		}
	}
}

// Load reads an object from the cluster, and reports whether it exists.
func (w *World) Load(o client.Object) bool {
	w.T.Helper()
	err := w.Kube.Get(w.T.Context(), client.ObjectKeyFromObject(o), o)
	if err != nil && !kerrors.IsNotFound(err) {
		w.T.Fatal(err)
	}
	return err == nil
}

// Change changes the spec of an object, like a user.
func Change[T client.Object](w *World, o T, f func(T)) {
	w.T.Helper()
	if !w.Load(o) {
		w.T.Fatalf("%s does not exist", o.GetName())
	}
	f(o)
	o.SetGeneration(o.GetGeneration() + 1)
	if err := w.Kube.Update(w.T.Context(), o); err != nil {
		w.T.Fatal(err)
	}
}

// Remove deletes objects, like kubectl delete. They exist until their finalizers are removed.
func (w *World) Remove(objects ...client.Object) {
	w.T.Helper()
	for _, o := range objects {
		if err := w.Kube.Delete(w.T.Context(), o); client.IgnoreNotFound(err) != nil {
			w.T.Fatal(err)
		}
	}
}

// State of the server.
func (w *World) State() *terdutserver.State {
	w.T.Helper()
	s, err := w.Server.Snapshot(w.T.Context())
	if err != nil {
		w.T.Fatal(err)
	}
	return s
}

// Edit changes the state of the server directly.
func (w *World) Edit(f func(*terdutserver.State)) {
	w.T.Helper()
	if err := w.Server.Edit(w.T.Context(), f); err != nil {
		w.T.Fatal(err)
	}
}

// ExpectReady fails unless the reason of an object's Ready condition is the wanted one.
func (w *World) ExpectReady(o setup.Object, want xpv2.ConditionReason) {
	w.T.Helper()
	if !w.Load(o) {
		w.T.Errorf("%s does not exist, want reason %s", o.GetName(), want)
		return
	}
	c := o.GetCondition(xpv2.TypeReady)
	if c.Reason != want || (c.Status == corev1.ConditionTrue) != (want == xpv2.ReasonAvailable) {
		w.T.Errorf("%T %s: Ready is %s %s (%s), want reason %s", o, o.GetName(), c.Status, c.Reason, c.Message, want)
	}
}

// ExpectNoWrites reconciles objects a few times. It fails if that writes anything to the server or
// the cluster.
func (w *World) ExpectNoWrites(times int, objects ...client.Object) {
	w.T.Helper()
	versions := func() (v []string) {
		for _, o := range objects {
			w.Load(o)
			v = append(v, o.GetResourceVersion())
		}
		return v
	}
	was := versions()
	w.Wire.Forget()
	for range times {
		for _, o := range objects {
			if err := w.Reconcile(o); err != nil {
				w.T.Fatalf("a reconcile of %s failed: %v", o.GetName(), err)
			}
		}
	}
	n := w.Wire.Count()
	if sent := w.Wire.Sent(); n > 0 {
		w.T.Errorf("%d writes although nothing changed, to the server: %v", n, sent)
	}
	for i, v := range versions() {
		if v != was[i] {
			w.T.Errorf("%s was written although nothing changed", objects[i].GetName())
		}
	}
}
