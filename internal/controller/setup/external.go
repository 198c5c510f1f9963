package setup

import (
	"context"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/internal/connect"
)

// Object is a managed resource of this provider.
type Object interface {
	resource.ModernManaged
	resource.ReconciliationObserver
}

// connector wraps the connector of a kind. It and its external client report errors in the Ready
// condition. They also set two flags in the context of the reconcile, progress.created and
// progress.deleted. After either, the status writer skips its update. After deleted, withProgress
// requeues at once.
type connector[T Object] struct {
	managed.TypedExternalConnector[T]

	orphaner *orphaner
}

func (c *connector[T]) Connect(ctx context.Context, mg T) (managed.TypedExternalClient[T], error) {
	e, err := c.TypedExternalConnector.Connect(ctx, mg)
	if err != nil {
		// A terminating namespace may have lost the provider config that a deleted object needs. Then
		// give up the external resource: the stub client reports it as gone, so the finalizer is removed.
		if c.orphaner.givesUpDeletion(ctx, mg, err) {
			return connect.Waiting[T](connect.ReasonOf(err, ReasonUnknown), err.Error()), nil
		}
		markUnknown(mg, err)
		return nil, err
	}
	return &external[T]{TypedExternalClient: e}, nil
}

type external[T Object] struct {
	managed.TypedExternalClient[T]
}

// Observe sets Ready to Unknown if the external resource cannot be observed.
func (e *external[T]) Observe(ctx context.Context, mg T) (managed.ExternalObservation, error) {
	o, err := e.TypedExternalClient.Observe(ctx, mg)
	if err != nil {
		markUnknown(mg, err)
		return o, err
	}
	mg.SetObservedGeneration(mg.GetGeneration())
	const policiesEnabled = true
	if !o.ResourceExists && !meta.WasDeleted(mg) && managed.NewManagementPoliciesResolver(policiesEnabled, mg.GetManagementPolicies()).ShouldCreate() {
		// The runtime writes an annotation before it creates the external resource. That write
		// then includes the finalizer, which saves one of four writes.
		meta.AddFinalizer(mg, managed.FinalizerName)
	}
	return o, nil
}

func (e *external[T]) Create(ctx context.Context, mg T) (managed.ExternalCreation, error) {
	c, err := e.TypedExternalClient.Create(ctx, mg)
	// Only the first create skips the status update. After a recreate, the stored status may still
	// say Ready.
	progressOf(ctx).created = err == nil && meta.GetExternalCreateSucceeded(mg).IsZero()
	return c, err
}

// Update sets Ready to False if the update fails. After a failed Create the runtime does that.
func (e *external[T]) Update(ctx context.Context, mg T) (managed.ExternalUpdate, error) {
	u, err := e.TypedExternalClient.Update(ctx, mg)
	if err != nil {
		Mark(mg, NotReady(connect.ReasonOf(err, ReasonUnknown), err.Error()))
	}
	return u, err
}

// Delete also checks whether the external resource is gone, so that the finalizer is removed
// without a backoff. It observes a copy, because the conditions must not change.
func (e *external[T]) Delete(ctx context.Context, mg T) (managed.ExternalDelete, error) {
	d, err := e.TypedExternalClient.Delete(ctx, mg)
	if err != nil {
		return d, err
	}
	o, err := e.TypedExternalClient.Observe(ctx, mg.DeepCopyObject().(T))
	progressOf(ctx).deleted = err == nil && !o.ResourceExists
	return d, nil
}

// markUnknown sets Ready to Unknown. While an object is deleted, Ready says Deleting.
func markUnknown(mg Object, err error) {
	if meta.WasDeleted(mg) {
		return
	}
	Mark(mg, Condition(xpv2.TypeReady, corev1.ConditionUnknown, connect.ReasonOf(err, ReasonUnknown), err.Error()))
}

// OnlyObserves reports whether the management policies of an object are only Observe.
func OnlyObserves(mg resource.Managed) bool {
	return slices.Equal(mg.GetManagementPolicies(), xpv2.ManagementPolicies{xpv2.ManagementActionObserve})
}
