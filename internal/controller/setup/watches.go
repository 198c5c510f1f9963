package setup

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/ryuvia/provider-terdut/internal/connect"
)

// WatchConfigs enqueues the managed resources that refer to a provider config when its spec changes
// or it is deleted, and for the events that a predicate selects. It uses the index connect.IndexConfig.
func WatchConfigs(kube client.Reader, newList func() resource.ManagedList, configs map[string]client.Object,
	also ...predicate.Predicate,
) func(*builder.Builder) {
	changed := predicate.Or[client.Object](predicate.GenerationChangedPredicate{}, predicate.Or(also...))
	return func(b *builder.Builder) {
		for kind, object := range configs {
			users := func(ctx context.Context, o client.Object) []reconcile.Request {
				key := connect.ConfigKey(kind, o.GetNamespace(), o.GetName())
				return ListKeys(ctx, kube, newList(), client.MatchingFields{connect.IndexConfig: key})
			}
			b.Watches(object, handler.EnqueueRequestsFromMapFunc(users), builder.WithPredicates(changed))
		}
	}
}

// WatchSecrets enqueues the objects that users returns for a changed Secret. Only the metadata of
// Secrets is watched and cached.
func WatchSecrets(users handler.MapFunc) func(*builder.Builder) {
	return func(b *builder.Builder) {
		b.WatchesMetadata(&corev1.Secret{}, handler.EnqueueRequestsFromMapFunc(users))
	}
}

// Referrers maps an object to those objects of its namespace that have its name in an index. The list
// is an empty list of their kind.
func Referrers(kube client.Reader, list client.ObjectList, index string) handler.MapFunc {
	return func(ctx context.Context, o client.Object) []reconcile.Request {
		l := list.DeepCopyObject().(client.ObjectList)
		return ListKeys(ctx, kube, l, client.InNamespace(o.GetNamespace()), client.MatchingFields{index: o.GetName()})
	}
}

// batched enqueues requests after a second, so that many events cause one reconcile.
func batched(requests handler.MapFunc) handler.Funcs {
	type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]
	add := func(ctx context.Context, q queue, objects ...client.Object) {
		for _, o := range objects {
			for _, r := range requests(ctx, o) {
				q.AddAfter(r, time.Second)
			}
		}
	}
	return handler.Funcs{
		CreateFunc: func(ctx context.Context, e event.CreateEvent, q queue) { add(ctx, q, e.Object) },
		UpdateFunc: func(ctx context.Context, e event.UpdateEvent, q queue) { add(ctx, q, e.ObjectOld, e.ObjectNew) },
		DeleteFunc: func(ctx context.Context, e event.DeleteEvent, q queue) { add(ctx, q, e.Object) },
	}
}

// Keys returns a reconcile request for each object.
func Keys[T client.Object](objects ...T) []reconcile.Request {
	rs := make([]reconcile.Request, len(objects))
	for i, o := range objects {
		rs[i] = reconcile.Request{NamespacedName: client.ObjectKeyFromObject(o)}
	}
	return rs
}

// ListKeys returns a reconcile request for each object of a list from the cache. A watch cannot
// return an error, so after one the objects wait for their next poll.
func ListKeys(ctx context.Context, kube client.Reader, l client.ObjectList, opts ...client.ListOption) (rs []reconcile.Request) {
	if err := kube.List(ctx, l, opts...); err != nil {
		log.FromContext(ctx).Error(err, "cannot list the objects that refer to a changed object")
		return nil
	}
	_ = apimeta.EachListItem(l, func(o runtime.Object) error {
		rs = append(rs, Keys(o.(client.Object))...)
		return nil
	})
	return rs
}

// OnlyDeletes is a predicate for delete events.
func OnlyDeletes() predicate.Funcs {
	return predicate.Funcs{
		CreateFunc: func(event.CreateEvent) bool { return false },
		UpdateFunc: func(event.UpdateEvent) bool { return false },
	}
}
