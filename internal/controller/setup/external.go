package setup

import (
	"context"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/conditions"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/internal/connect"
)

// This file has what the external clients of all kinds share: the functions with which they set
// conditions and the external name, and a wrapper that reports their errors in the condition Ready.

// Object is a managed resource of this provider.
type Object interface {
	resource.ModernManaged
	resource.ReconciliationObserver
}

// ReasonUnknown is the reason of Ready for an error without a reason of its own.
const ReasonUnknown xpv2.ConditionReason = "Unknown"

// Condition returns a condition whose status changed now.
func Condition(t xpv2.ConditionType, s corev1.ConditionStatus, r xpv2.ConditionReason, message string) xpv2.Condition {
	return xpv2.Condition{Type: t, Status: s, Reason: r, Message: message, LastTransitionTime: metav1.Now()}
}

// NotReady returns a Ready condition with status False.
func NotReady(r xpv2.ConditionReason, message string) xpv2.Condition {
	return Condition(xpv2.TypeReady, corev1.ConditionFalse, r, message)
}

// Mark sets conditions for the current generation of the object.
func Mark(mg Object, c ...xpv2.Condition) {
	for i := range c {
		c[i] = keepTransitionTime(mg, c[i])
	}
	conditions.ObservedGenerationPropagationManager{}.For(mg).MarkConditions(c...)
}

// keepTransitionTime returns the condition with the transition time that the object's condition has, if the
// status is the same. A change of the reason, the message or the generation is not a transition.
func keepTransitionTime(o resource.Conditioned, c xpv2.Condition) xpv2.Condition {
	if was := o.GetCondition(c.Type); was.Status == c.Status && !was.LastTransitionTime.IsZero() {
		c.LastTransitionTime = was.LastTransitionTime
	}
	return c
}

// SetProbeResult sets the condition Healthy of a provider config, and reports whether it is True. That
// is the case only with the reason Probed.
func SetProbeResult(pc resource.ProviderConfig, r xpv2.ConditionReason, message string) bool {
	c := Condition("Healthy", corev1.ConditionFalse, r, message)
	if r == "Probed" {
		c.Status = corev1.ConditionTrue
	}
	c.ObservedGeneration = pc.GetGeneration()
	pc.SetConditions(keepTransitionTime(pc, c))
	return c.Status == corev1.ConditionTrue
}

// Report sets a condition like Mark. It also sends a warning event if the condition becomes False
// or gets another reason.
func Report(mg Object, r event.Recorder, c xpv2.Condition) {
	was := mg.GetCondition(c.Type)
	Mark(mg, c)
	if c.Status == corev1.ConditionFalse && was.Reason != c.Reason {
		r.Event(mg, event.Event{Type: event.TypeWarning, Reason: event.Reason(c.Reason), Message: c.Message})
	}
}

// SetExternalName sets the annotation with the external name. If the object has no finalizer yet,
// the runtime updates the object in the same reconcile to add one, and that update includes the
// annotation. This saves a write, and each write of a composed resource triggers a reconcile of its
// composite.
func SetExternalName(ctx context.Context, kube client.Client, mg Object, name string) error {
	if meta.WasDeleted(mg) || meta.GetExternalName(mg) == name {
		return nil
	}
	meta.SetExternalName(mg, name)
	if !meta.FinalizerExists(mg, managed.FinalizerName) {
		return nil
	}
	return (&annotationPatcher{client: kube}).UpdateCriticalAnnotations(ctx, mg)
}

// OnlyObserves reports whether the management policies of an object are only Observe.
func OnlyObserves(mg resource.Managed) bool {
	return slices.Equal(mg.GetManagementPolicies(), xpv2.ManagementPolicies{xpv2.ManagementActionObserve})
}

// connector wraps the connector of a kind. It and its external client report errors in the Ready
// condition. They also record a create or a delete in the context (see progressOf). The next reconcile
// follows at once then, so this one skips its status update, which saves a write.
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
