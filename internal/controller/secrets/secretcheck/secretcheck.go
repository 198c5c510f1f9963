// Package secretcheck reconciles SecretChecks. A SecretCheck has the rules of a SecretContract, "the
// contract". It reports whether a Secret satisfies them, whether an ExternalSecret delivers the
// Secret, and whether workloads consume it.
//
// There is no external resource: Observe evaluates the contract and writes status, events and
// metrics. An evaluation has three steps. gather reads the objects, decide returns a decision
// without reading anything, and report writes it to the status. The data of Secrets is never
// cached.
//
// With rotation.restartOnChange, Update restarts workloads whose containers run with old values. With
// injection.mode EnvVars, it adds variables to workloads.
package secretcheck

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/contract"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

const (
	// retryUnknown is the poll interval while a condition is Unknown because an object cannot be read.
	retryUnknown = 15 * time.Second
	// restartPoll is the minimum poll interval while a workload waits for a restart or a rollout.
	restartPoll = 5 * time.Second
)

// Setup starts the controller of SecretChecks.
func Setup(mgr ctrl.Manager, o setup.Options) error {
	kube := mgr.GetClient()
	recorder := event.NewAPIRecorder(mgr.GetEventRecorderFor(managed.ControllerName(v1alpha1.SecretCheckGroupVersionKind.GroupKind().String())))
	c := NewConnector(o, kube, mgr.GetAPIReader(), recorder)
	k := setup.Kind[*v1alpha1.SecretCheck]{
		GVK:       v1alpha1.SecretCheckGroupVersionKind,
		Object:    &v1alpha1.SecretCheck{},
		List:      &v1alpha1.SecretCheckList{},
		Connector: c,
		Reconciler: []managed.ReconcilerOption{
			// There is nothing to clean up.
			managed.WithFinalizer(resource.NewNopFinalizer()),
			managed.WithPollIntervalHook(pollInterval(time.Now)),
		},
	}
	metrics.Registry.MustRegister(collectors(o, kube, mgr.Elected())...)
	enablePolicyReports := func(ctx context.Context) error {
		c.policyReports.Store(waitForKind(ctx, mgr, policyReport))
		return nil
	}
	if err := mgr.Add(manager.RunnableFunc(enablePolicyReports)); err != nil {
		return err
	}
	return setup.Managed(mgr, o, k, func(b *builder.Builder) { c.watch(mgr, b) })
}

// pollInterval returns a hook that polls a SecretCheck earlier if its decision can change earlier,
// or if an object cannot be read.
func pollInterval(now func() time.Time) managed.PollIntervalHook {
	return func(mg resource.Managed, poll time.Duration) time.Duration {
		c, ok := mg.(*v1alpha1.SecretCheck)
		if !ok {
			return poll
		}
		// Jitter, so that SecretChecks are not all polled at once after the provider starts.
		next := poll + rand.N(poll/10+1)
		if unreadable(c) {
			next = min(next, retryUnknown)
		}
		if t := c.Status.AtProvider.LastCheckedTime; t != nil && changePending(c) {
			// No watch reports the progress of a rollout, so poll: less often the longer it takes.
			// LastCheckedTime is written only when something else in the status changes.
			unchangedFor := now().Sub(t.Time)
			next = min(next, max(unchangedFor/10, restartPoll))
		}
		if t := c.Status.AtProvider.NextCheckTime; t != nil {
			next = min(next, max(t.Sub(now()), time.Second))
		}
		return next
	}
}

// unreadable reports whether a condition is Unknown because of a failed read that is worth retrying.
func unreadable(c *v1alpha1.SecretCheck) bool {
	noRetry := []contract.Reason{contract.ReasonSecretNotFound, contract.ReasonInvalidSpec, contract.ReasonAccessNotApproved, contract.ReasonRestartNotPermitted}
	return slices.ContainsFunc(conditionTypes, func(t xpv2.ConditionType) bool {
		return c.GetCondition(t).Status == corev1.ConditionUnknown && !slices.Contains(noRetry, c.GetCondition(t).Reason)
	})
}

// A Connector evaluates SecretChecks. It has what all reconciles share.
type Connector struct {
	// kube changes workloads.
	kube client.Writer
	// live reads without a cache.
	live     client.Reader
	secrets  *connect.Secrets
	recorder event.Recorder
	now      func() time.Time
	// externalSecretVersions are the supported API versions of External Secrets.
	externalSecretVersions []string
	requireGrants          bool
	changes                *changeTracker
	// policyReports is true once the API server has the kind PolicyReport.
	policyReports atomic.Bool
}

// NewConnector returns a Connector. The reader must not have a cache.
func NewConnector(o setup.Options, kube client.Writer, live client.Reader, r event.Recorder) *Connector {
	return &Connector{
		kube: kube, live: live, secrets: o.Secrets, recorder: r, now: time.Now,
		externalSecretVersions: o.ExternalSecretVersions, requireGrants: o.SecretGrants, changes: newChangeTracker(),
	}
}

// Connect returns the client for one reconcile.
func (c *Connector) Connect(context.Context, *v1alpha1.SecretCheck) (managed.TypedExternalClient[*v1alpha1.SecretCheck], error) {
	return &external{Connector: c}, nil
}

type external struct {
	*Connector

	// decision is set by Observe. Update applies its restarts and injections.
	decision decision
}

// errNoExternalResource is returned by methods that are never called.
var errNoExternalResource = errors.New("a SecretCheck has no external resource")

func (e *external) Observe(ctx context.Context, mg *v1alpha1.SecretCheck) (managed.ExternalObservation, error) {
	if meta.WasDeleted(mg) {
		return managed.ExternalObservation{}, nil
	}
	start := time.Now()
	spec := contract.NewSpec(mg.Spec.ForProvider.ContractParameters)
	f, err := e.gather(ctx, mg, spec)
	if err != nil {
		e.decision = undecided(spec, contract.ReasonNone) // The condition Synced reports the error.
	} else {
		e.decision = decide(spec, f, e.now())
	}
	e.report(mg, e.decision, f.granted, err)
	e.writePolicyReport(ctx, mg)
	measure(e.decision, err, time.Since(start))
	upToDate := len(e.decision.restarts) == 0 && len(e.decision.injections) == 0
	return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: upToDate}, err
}

func (e *external) Create(context.Context, *v1alpha1.SecretCheck) (managed.ExternalCreation, error) {
	return managed.ExternalCreation{}, errNoExternalResource
}

func (e *external) Update(ctx context.Context, mg *v1alpha1.SecretCheck) (managed.ExternalUpdate, error) {
	return managed.ExternalUpdate{}, errors.Join(e.inject(ctx, mg), e.restart(ctx, mg))
}

func (e *external) Delete(context.Context, *v1alpha1.SecretCheck) (managed.ExternalDelete, error) {
	return managed.ExternalDelete{}, errNoExternalResource
}

func (e *external) Disconnect(context.Context) error { return nil }
