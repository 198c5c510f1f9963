package connect

import (
	"context"
	"errors"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// This file has two ways to give the condition Ready a reason: an error, and a client that waits.

// A reasonError is an error with a reason for a condition.
type reasonError struct {
	reason xpv2.ConditionReason
	err    error
}

// WithReason adds a reason to an error. It returns nil for a nil error.
func WithReason(err error, r xpv2.ConditionReason) error {
	if err == nil {
		return nil
	}
	return &reasonError{reason: r, err: err}
}

func (e *reasonError) Error() string { return e.err.Error() }
func (e *reasonError) Unwrap() error { return e.err }

// ReasonOf returns the reason of an error, or the default if it has none.
func ReasonOf(err error, def xpv2.ConditionReason) xpv2.ConditionReason {
	if e, ok := errors.AsType[*reasonError](err); ok {
		return e.reason
	}
	return def
}

// Waiting returns a client for an object that has no external resource yet and waits for another
// object. This is not an error, so there are no warnings and no back-off: the object has
// Ready=False with a reason, and a watch triggers the next reconcile.
func Waiting[T resource.ModernManaged](reason xpv2.ConditionReason, message string) managed.TypedExternalClient[T] {
	observe := func(_ context.Context, mg T) (managed.ExternalObservation, error) {
		if meta.WasDeleted(mg) {
			return managed.ExternalObservation{}, nil // There is nothing to delete.
		}
		c := xpv2.Condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Reason: reason, Message: message, LastTransitionTime: metav1.Now()}
		if was := mg.GetCondition(c.Type); was.Status == c.Status {
			c.LastTransitionTime = was.LastTransitionTime // A change of the reason is not a transition.
		}
		mg.SetConditions(c.WithObservedGeneration(mg.GetGeneration()))
		// Pretend that the external resource is up to date, so that Create and Update are not called.
		return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}, nil
	}
	return &managed.TypedExternalClientFns[T]{ObserveFn: observe, DisconnectFn: func(context.Context) error { return nil }}
}
