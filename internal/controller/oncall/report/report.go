// Package report writes the conditions and events of the managed resources of on-call servers.
//
// A controller implements Client and only returns its errors. ErrorsAsConditions reports them.
package report

import (
	"context"
	"errors"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	ctrl "sigs.k8s.io/controller-runtime"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Observations that a controller returns.
var (
	UpToDate = managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}
	Outdated = managed.ExternalObservation{ResourceExists: true}
	Absent   = managed.ExternalObservation{ResourceUpToDate: true}
)

// A Reporter sets two conditions on the objects of one kind: Ready, and the kind's own Condition,
// such as TeamReady.
type Reporter struct {
	Kind      string
	Condition xpv2.ConditionType
	Recorder  event.Recorder
	Log       logging.Logger
}

// New returns the Reporter of a kind.
func New(mgr ctrl.Manager, o setup.Options, gvk schema.GroupVersionKind, c xpv2.ConditionType) Reporter {
	recorder := event.NewAPIRecorder(mgr.GetEventRecorderFor(managed.ControllerName(gvk.GroupKind().String())))
	return Reporter{Kind: gvk.Kind, Condition: c, Recorder: recorder, Log: o.Logger}
}

// MarkAvailable sets the conditions for an external resource that matches the spec.
func (r Reporter) MarkAvailable(mg setup.Object, reason xpv2.ConditionReason, message string) {
	setup.Mark(mg, setup.Condition(r.Condition, corev1.ConditionTrue, reason, message), xpv2.Available())
}

// MarkCreating sets the conditions for an external resource that does not exist yet. The error of
// the last create remains visible until one is successful.
func (r Reporter) MarkCreating(mg setup.Object) {
	c := mg.GetCondition(r.Condition)
	showsError := c.Status == corev1.ConditionUnknown && c.Reason != "" // markFailed has set it.
	if !showsError {
		setup.Mark(mg, setup.Condition(r.Condition, corev1.ConditionFalse, xpv2.ReasonCreating, ""))
	}
	setup.Mark(mg, xpv2.Creating())
}

// MarkWaiting sets the conditions for an object that waits for another object or for a user.
func (r Reporter) MarkWaiting(mg setup.Object, reason xpv2.ConditionReason, message string) {
	setup.Mark(mg, setup.Condition(r.Condition, corev1.ConditionFalse, reason, message))
	if !meta.WasDeleted(mg) {
		setup.Mark(mg, setup.NotReady(reason, message))
	}
}

// markBlocked is like MarkWaiting, but also sends a warning event if the reason is new.
func (r Reporter) markBlocked(mg setup.Object, b *BlockedError) {
	setup.Report(mg, r.Recorder, setup.Condition(r.Condition, corev1.ConditionFalse, b.Reason, b.Message))
	r.MarkWaiting(mg, b.Reason, b.Message)
}

// markFailed sets the condition for an error, and returns the error with its reason. It returns nil
// for nil.
func (r Reporter) markFailed(mg setup.Object, err error) error {
	if err == nil {
		return nil
	}
	reason := connect.TerdutReason(err)
	if meta.WasDeleted(mg) && reason == v1alpha1.ReasonUnreachable {
		reason = v1alpha1.ReasonDegraded
	}
	setup.Mark(mg, setup.Condition(r.Condition, corev1.ConditionUnknown, reason, err.Error()))
	return connect.WithReason(err, reason)
}

// Event records a change on the server.
func (r Reporter) Event(mg setup.Object, reason event.Reason, format string, args ...any) {
	r.Recorder.Event(mg, event.Event{Type: event.TypeNormal, Reason: reason, Message: fmt.Sprintf(format, args...)})
}

// Warning records an event that users should know about.
func (r Reporter) Warning(mg setup.Object, reason event.Reason, format string, args ...any) {
	r.Recorder.Event(mg, event.Event{Type: event.TypeWarning, Reason: reason, Message: fmt.Sprintf(format, args...)})
}

// Orphaned reports that the finalizer is removed without deleting the external resource.
func (r Reporter) Orphaned(mg setup.Object, cause error) {
	setup.ReportOrphaned(mg, r.Kind, r.Recorder, r.Log, cause)
}

// A BlockedError means that a reconcile cannot continue until a user or another object acts.
type BlockedError struct {
	Reason  xpv2.ConditionReason
	Message string
}

// Error implements error.
func (e *BlockedError) Error() string { return e.Message }

// Blocked returns a BlockedError, wrapped so that connect.ReasonOf also returns its reason.
func Blocked(reason xpv2.ConditionReason, format string, args ...any) error {
	return connect.WithReason(&BlockedError{Reason: reason, Message: fmt.Sprintf(format, args...)}, reason)
}

// A Client is like managed.TypedExternalClient, but Create, Update and Delete return only an error.
type Client[T setup.Object] interface {
	Observe(ctx context.Context, mg T) (managed.ExternalObservation, error)
	Create(ctx context.Context, mg T) error
	Update(ctx context.Context, mg T) error
	Delete(ctx context.Context, mg T) error
}

// ErrorsAsConditions returns an external client that calls c and shows its errors in conditions.
// A BlockedError of Observe or Delete is not passed on, so it causes no warning of the runtime and
// leaves Synced True.
func ErrorsAsConditions[T setup.Object](r Reporter, c Client[T]) managed.TypedExternalClient[T] {
	return &managed.TypedExternalClientFns[T]{
		ObserveFn: func(ctx context.Context, mg T) (managed.ExternalObservation, error) {
			o, err := c.Observe(ctx, mg)
			if b, ok := errors.AsType[*BlockedError](err); ok {
				r.markBlocked(mg, b)
				return UpToDate, nil // The runtime calls neither Create nor Update.
			}
			return o, r.markFailed(mg, err)
		},
		CreateFn: func(ctx context.Context, mg T) (managed.ExternalCreation, error) {
			return managed.ExternalCreation{}, r.markFailed(mg, c.Create(ctx, mg))
		},
		UpdateFn: func(ctx context.Context, mg T) (managed.ExternalUpdate, error) {
			return managed.ExternalUpdate{}, r.markFailed(mg, c.Update(ctx, mg))
		},
		DeleteFn: func(ctx context.Context, mg T) (managed.ExternalDelete, error) {
			err := c.Delete(ctx, mg)
			if b, ok := errors.AsType[*BlockedError](err); ok {
				r.markBlocked(mg, b)
				return managed.ExternalDelete{}, nil
			}
			return managed.ExternalDelete{}, r.markFailed(mg, err)
		},
		DisconnectFn: func(context.Context) error { return nil }, // Connections are shared.
	}
}
