// Package setup creates the controllers of managed resources and provider configs. It contains what
// all kinds have in common: options, logging, events, metrics, rate limits, conditions and the
// handling of provider configs.
//
// Each write of a composed resource makes Crossplane reconcile its composite resource. So this
// package saves writes of crossplane-runtime's reconciler: a creation takes three writes instead of
// five, and a poll takes none instead of one. See NewClient, progress and TestCreateWrites.
package setup

import (
	"fmt"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/controller"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/feature"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"github.com/crossplane/crossplane-runtime/v2/pkg/statemetrics"
	"k8s.io/apimachinery/pkg/runtime/schema"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
)

// Options of every controller.
type Options struct {
	controller.Options

	// ControlPlane is the uid of the kube-system namespace: the identity of this control plane in
	// ownership records.
	ControlPlane string
	// SomeNamespaces is true if the cache has only the objects of some namespaces.
	SomeNamespaces bool
	// VerifyInterval is how often the login and extensions of an unchanged database are verified.
	VerifyInterval time.Duration
	// Timeout of one reconcile.
	Timeout time.Duration
	// Secrets, Postgres and OpenBao are shared by all controllers.
	Secrets  *connect.Secrets
	Postgres *connect.Postgres
	OpenBao  *connect.OpenBao
	// Terdut shares connections to on-call servers. Credentials stores their API keys in the
	// namespace of the provider. Oncall resolves provider configs of on-call servers.
	Terdut      *connect.Terdut
	Credentials *credential.Store
	Oncall      *connect.Oncall

	// ExternalSecretVersions are the supported API versions of ExternalSecrets.
	ExternalSecretVersions []string
	// SecretGrants is true if a SecretCheck needs a SecretAccessGrant.
	SecretGrants bool
	// ContractMetrics is true if each SecretCheck has its own metrics.
	ContractMetrics bool
	// UsageInterval is how often the connections to databases are counted. Zero: never.
	UsageInterval time.Duration
	// DatabaseMetrics is true if each PGDatabase has its own metrics.
	DatabaseMetrics bool
	// Outages measures the outages of on-call servers while objects are deleted.
	Outages *OutageTracker
}

// A Kind of managed resource and how it is reconciled.
type Kind[T Object] struct {
	GVK       schema.GroupVersionKind
	Object    T
	List      resource.ManagedList
	Connector managed.TypedExternalConnector[T]
	// PollFast, when set, reports whether an object waits for a change that no watch reports. It is
	// polled every few seconds then.
	PollFast func(T) bool
	// Reconciler has additional options. They override the common ones.
	Reconciler []managed.ReconcilerOption
}

// Managed starts the controller of a kind. The watches enqueue objects of the kind when other
// objects change.
func Managed[T Object](mgr ctrl.Manager, o Options, k Kind[T], watches ...func(*builder.Builder)) error {
	if m := o.MetricOptions; m != nil && m.MRStateMetrics != nil {
		r := statemetrics.NewMRStateRecorder(mgr.GetClient(), o.Logger, m.MRStateMetrics, k.List, m.PollStateMetricInterval)
		if err := mgr.Add(r); err != nil {
			return fmt.Errorf("cannot register state metrics of %s: %w", k.GVK.Kind, err)
		}
	}

	// Initialise the counter to 0, so that rate() sees the first increment.
	orphaned.WithLabelValues(k.GVK.Kind)
	name := managed.ControllerName(k.GVK.GroupKind().String())
	b := ctrl.NewControllerManagedBy(mgr).
		Named(name).
		WithOptions(o.ForControllerRuntime()).
		// Not WithEventFilter, which would also drop the events of the other watches.
		For(k.Object, builder.WithPredicates(resource.DesiredStateChanged()))
	for _, w := range watches {
		w(b)
	}
	if err := b.Complete(ratelimiter.NewReconciler(name, NewReconciler(mgr, o, k), o.GlobalRateLimiter)); err != nil {
		return fmt.Errorf("cannot set up controller of %s: %w", k.GVK.Kind, err)
	}
	return nil
}

// fastPollInterval is the poll interval of objects for which Kind.PollFast is true.
const fastPollInterval = 5 * time.Second

func (k Kind[T]) options(mgr ctrl.Manager, o Options) []managed.ReconcilerOption {
	name := managed.ControllerName(k.GVK.GroupKind().String())
	log := o.Logger.WithValues("controller", name)
	recorder := event.NewAPIRecorder(mgr.GetEventRecorderFor(name), append(slices.Clone(o.EventFilterFunctions), repeatedDeletion)...)
	opts := []managed.ReconcilerOption{
		managed.WithTypedExternalConnector[T](&connector[T]{
			TypedExternalConnector: k.Connector,
			orphaner:               &orphaner{live: mgr.GetAPIReader(), kind: k.GVK.Kind, recorder: recorder, log: log},
		}),
		// Disable the default initializer: each kind sets its own external name.
		managed.WithInitializers(),
		// Observe recognises the result of an interrupted create, so no user has to resolve it.
		managed.WithDeterministicExternalName(true),
		// The external systems are consistent: the next Observe finds what Create made.
		managed.WithCreationGracePeriod(0),
		managed.WithCriticalAnnotationUpdater(&annotationPatcher{client: mgr.GetClient()}),
		managed.WithTimeout(o.Timeout),
		managed.WithPollInterval(o.PollInterval),
		managed.WithMinPollInterval(time.Second),
		managed.WithLogger(log),
		managed.WithRecorder(recorder),
	}
	if k.PollFast != nil {
		opts = append(opts, managed.WithPollIntervalHook(func(mg resource.Managed, interval time.Duration) time.Duration {
			if o, ok := mg.(T); ok && k.PollFast(o) {
				return min(interval, fastPollInterval)
			}
			return interval
		}))
	}
	if o.Features.Enabled(feature.EnableBetaManagementPolicies) {
		opts = append(opts, managed.WithManagementPolicies())
	}
	if o.MetricOptions != nil && o.MetricOptions.MRMetrics != nil {
		opts = append(opts, managed.WithMetricRecorder(o.MetricOptions.MRMetrics))
	}
	if o.ChangeLogOptions != nil {
		opts = append(opts, managed.WithChangeLogger(o.ChangeLogOptions.ChangeLogger))
	}
	return append(opts, k.Reconciler...)
}

// NewReconciler returns the reconciler that Managed runs. Tests use it without a control plane.
func NewReconciler[T Object](mgr ctrl.Manager, o Options, k Kind[T]) reconcile.Reconciler {
	return withProgress(managed.NewReconciler(mgr, resource.ManagedKind(k.GVK), k.options(mgr, o)...))
}
