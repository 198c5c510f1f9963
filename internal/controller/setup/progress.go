package setup

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// requeueAfterDelete is the requeue delay after the external resource was deleted. The next
// reconcile removes the finalizer.
const requeueAfterDelete = 100 * time.Millisecond

// progress records whether this reconcile has created or deleted the external resource. The context
// carries it from the external client to the status writer and to withProgress.
type progress struct{ created, deleted bool }

type progressKey struct{}

// progressOf returns the progress of the reconcile that the context belongs to.
func progressOf(ctx context.Context) *progress {
	if p, ok := ctx.Value(progressKey{}).(*progress); ok {
		return p
	}
	return &progress{}
}

// withProgress wraps the managed reconciler of the runtime.
//
// After a Delete, the runtime requeues an object with an exponential backoff. An object that had to
// wait for another user of its external resource would keep its finalizer for up to a minute after
// the delete. It is requeued at once instead.
func withProgress(r reconcile.Reconciler) reconcile.Reconciler {
	return reconcile.Func(func(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
		p := &progress{}
		result, err := r.Reconcile(context.WithValue(ctx, progressKey{}, p), req)
		if p.deleted && err == nil && !result.IsZero() {
			return reconcile.Result{RequeueAfter: requeueAfterDelete}, nil
		}
		return result, err
	})
}

// repeatedDeletion reports whether an event repeats that the deletion of the external resource was
// requested. The runtime requests it again until the resource is gone, and sends an event each
// time. Ready and Synced still have the result of the previous request.
func repeatedDeletion(o runtime.Object, e event.Event) bool {
	mg, ok := o.(resource.Managed)
	if !ok || e.Reason != "DeletedExternalResource" {
		return false
	}
	return mg.GetCondition(xpv2.TypeReady).Reason == xpv2.ReasonDeleting && mg.GetCondition(xpv2.TypeSynced).Status == corev1.ConditionTrue
}
