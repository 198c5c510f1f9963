// Package oncalltest has the fixtures for tests of the on-call controllers: the stand-in for the
// on-call server, a cluster in memory, and a provider that can be killed at each write. The
// provider runs the same reconcilers as in a cluster.
package oncalltest

import (
	"errors"
	"net/http"
	"os"
	"reflect"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/controller"
	"github.com/crossplane/crossplane-runtime/v2/pkg/feature"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	xpfake "github.com/crossplane/crossplane-runtime/v2/pkg/resource/fake"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/record"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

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

	// Wire, Manager and Options belong to the provider that runs now. Wire intercepts its requests to
	// the cluster and the server, counts the writes, and can kill the provider after one of them.
	Wire    *Wire
	Manager ctrl.Manager
	Options setup.Options
	Events  *Recorder

	reconcilers map[reflect.Type]reconcile.Reconciler
}

// Variant of the server that New starts. To run all tests with a variant, set TERDUT_VARIANT to its
// name.
var Variant = terdutserver.Variants()[os.Getenv("TERDUT_VARIANT")]

// New starts an empty on-call server, and a provider in a cluster without managed resources.
func New(t *testing.T) *World {
	t.Helper()
	w := &World{T: t, Events: &Recorder{}}
	s, err := terdutserver.Start(terdutserver.Options{Variant: Variant})
	w.must(err)
	t.Cleanup(s.Close)
	scheme := runtime.NewScheme()
	w.must(errors.Join(v1alpha1.AddToScheme(scheme), corev1.AddToScheme(scheme)))
	// The default tracker also keeps managedFields, which makes each write many times as expensive.
	tracker := clienttesting.NewObjectTracker(scheme, serializer.NewCodecFactory(scheme).UniversalDecoder())
	b := fake.NewClientBuilder().WithScheme(scheme).WithObjectTracker(tracker)
	for _, kind := range []client.Object{
		&v1alpha1.ProviderConfig{}, &v1alpha1.Bootstrap{}, &v1alpha1.Team{}, &v1alpha1.EscalationPolicy{}, &v1alpha1.DeadmanSwitch{}, &v1alpha1.Integration{},
	} {
		b = b.WithStatusSubresource(kind)
		for name, keys := range index.Of(kind) {
			b = b.WithIndex(kind, name, keys)
		}
	}
	w.Server, w.Kube = s, b.Build()
	w.Start()
	return w
}

// Start starts another provider. It does not have the memory of the previous one.
func (w *World) Start() {
	wire := &Wire{} // This provider keeps its own Wire, even after the next Start replaces w.Wire.
	w.Wire = wire
	kube := setup.NewClient(wire.client(w.Kube))
	clients := connect.NewTerdut()
	clients.Adjust = func(c *terdut.Config) {
		c.WrapTransport = func(base http.RoundTripper) http.RoundTripper {
			wire.base = base
			return wire
		}
	}
	secrets, store := connect.NewSecrets(kube, kube), credential.NewStore(kube, System)
	w.Options = setup.Options{
		Options:      controller.Options{Logger: logging.NewNopLogger(), Features: &feature.Flags{}},
		Timeout:      time.Minute,
		ControlPlane: "here", Secrets: secrets, Terdut: clients, Credentials: store, Outages: &setup.OutageTracker{},
		Oncall: connect.NewOncall(kube, secrets, store, clients, nil),
	}
	w.Options.Features.Enable(feature.EnableBetaManagementPolicies)
	w.Manager = &manager{Manager: xpfake.Manager{Client: kube, Scheme: w.Kube.Scheme()}, events: w.Events}
	w.reconcilers = map[reflect.Type]reconcile.Reconciler{}
	addReconciler(w, bootstrap.Managed)
	addReconciler(w, team.Managed)
	addReconciler(w, escalationpolicy.Kind.Managed)
	addReconciler(w, deadmanswitch.Kind.Managed)
	addReconciler(w, integration.Kind.Managed)
}

func addReconciler[T setup.Object](w *World, kind func(ctrl.Manager, setup.Options) setup.Kind[T]) {
	w.reconcilers[reflect.TypeFor[T]()] = setup.NewReconciler(w.Manager, w.Options, kind(w.Manager, w.Options))
}

type manager struct {
	xpfake.Manager
	events *Recorder
}

func (m *manager) GetAPIReader() client.Reader                     { return m.Client }
func (m *manager) GetEventRecorderFor(string) record.EventRecorder { return m.events }

// Reconcile reconciles an object once and reads it again. It returns the error that the reconciler
// has returned or reported in an event.
func (w *World) Reconcile(o client.Object) error {
	w.T.Helper()
	_, err := w.reconcilers[reflect.TypeOf(o)].Reconcile(w.T.Context(), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(o)})
	w.Load(o)
	if failure, ok := w.Events.failures.LoadAndDelete(o.GetUID()); ok {
		return failure.(error)
	}
	return err
}

func (w *World) must(err error) {
	w.T.Helper()
	if err != nil {
		w.T.Fatal(err)
	}
}

// Create objects in the cluster.
func (w *World) Create(objects ...client.Object) {
	w.T.Helper()
	for _, o := range objects {
		w.must(w.Kube.Create(w.T.Context(), o))
	}
}

// Load reads an object from the cluster, and reports whether it exists.
func (w *World) Load(o client.Object) bool {
	w.T.Helper()
	err := w.Kube.Get(w.T.Context(), client.ObjectKeyFromObject(o), o)
	w.must(client.IgnoreNotFound(err))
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
	w.must(w.Kube.Update(w.T.Context(), o))
}

// Remove deletes objects, like kubectl delete. They exist until their finalizers are removed.
func (w *World) Remove(objects ...client.Object) {
	w.T.Helper()
	for _, o := range objects {
		w.must(client.IgnoreNotFound(w.Kube.Delete(w.T.Context(), o)))
	}
}

// State of the server.
func (w *World) State() *terdutserver.State {
	w.T.Helper()
	s, err := w.Server.Snapshot(w.T.Context())
	w.must(err)
	return s
}

// Edit changes the state of the server directly.
func (w *World) Edit(f func(*terdutserver.State)) {
	w.T.Helper()
	w.must(w.Server.Edit(w.T.Context(), f))
}

// ExpectReady fails unless the reason of an object's Ready condition is the wanted one.
func (w *World) ExpectReady(o setup.Object, want xpv2.ConditionReason) {
	w.T.Helper()
	if !w.Load(o) {
		w.T.Errorf("%s does not exist, want reason %s", o.GetName(), want)
		return
	}
	c := o.GetCondition(xpv2.TypeReady)
	isReady, wantReady := c.Status == corev1.ConditionTrue, want == xpv2.ReasonAvailable
	if c.Reason != want || isReady != wantReady {
		w.T.Errorf("%T %s: Ready is %s %s (%s), want reason %s", o, o.GetName(), c.Status, c.Reason, c.Message, want)
	}
}

// ExpectNoWrites reconciles objects a few times. It fails if that writes anything to the server or
// the cluster.
func (w *World) ExpectNoWrites(times int, objects ...client.Object) {
	w.T.Helper()
	w.Wire.Forget()
	for range times {
		for _, o := range objects {
			if err := w.Reconcile(o); err != nil {
				w.T.Fatalf("a reconcile of %s failed: %v", o.GetName(), err)
			}
		}
	}
	if n := w.Wire.Count(); n > 0 {
		w.T.Errorf("%d writes although nothing changed, to the server: %v", n, w.Wire.Sent())
	}
}
