package secretcheck

import (
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
)

// apiRetry is the interval of checks whether an optional kind exists.
const apiRetry = 15 * time.Second

// A selector returns the field of the cache's index, and its value, that finds the SecretChecks that
// refer to an object.
type selector func(o client.Object) client.MatchingFields

func byName(field string) selector {
	return func(o client.Object) client.MatchingFields { return client.MatchingFields{field: o.GetName()} }
}

func byGrant(o client.Object) client.MatchingFields {
	if g, ok := o.(*v1alpha1.SecretAccessGrant); ok {
		return client.MatchingFields{index.SecretCheckBySecret: g.Spec.SecretName}
	}
	return nil
}

func byWorkload(kind string) selector {
	return func(o client.Object) client.MatchingFields {
		return client.MatchingFields{index.SecretCheckByWorkload: index.WorkloadKey(kind, o.GetName())}
	}
}

// checksOf maps an object to the SecretChecks in its namespace that refer to it.
func checksOf(kube client.Reader, fields selector) handler.MapFunc {
	return func(ctx context.Context, o client.Object) []reconcile.Request {
		l := &v1alpha1.SecretCheckList{}
		if err := kube.List(ctx, l, client.InNamespace(o.GetNamespace()), fields(o)); err != nil {
			ctrl.LoggerFrom(ctx).Error(err, "cannot list the SecretChecks of a changed object")
			return nil
		}
		var out []reconcile.Request
		for i := range l.Items {
			out = append(out, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&l.Items[i])})
		}
		return out
	}
}

// watch reconciles SecretChecks when their workloads, ExternalSecrets or SecretAccessGrants change.
func (c *connector) watch(mgr ctrl.Manager, b *builder.Builder) {
	enqueue := func(s selector) handler.EventHandler {
		return handler.EnqueueRequestsFromMapFunc(checksOf(mgr.GetClient(), s))
	}
	b.Watches(&v1alpha1.SecretAccessGrant{}, enqueue(byGrant))

	// Of the annotations of a workload, the cache has only those that the provider reads.
	changed := predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{})
	for kind, newObject := range workloadObjects {
		if kind == argoRollout.Kind {
			b.WatchesRawSource(whenServed(mgr, argoRollout, enqueue(byWorkload(kind)), changed))
			continue
		}
		b.WatchesMetadata(newObject(), enqueue(byWorkload(kind)), builder.WithPredicates(changed))
	}
	// If another ExternalSecret writes the same Secret, the watch for Secrets notices it.
	for _, v := range c.versions {
		b.WatchesRawSource(whenServed(mgr, schema.FromAPIVersionAndKind(v, kindExternalSecret), enqueue(byName(index.SecretCheckByExternalSecret))))
	}
	// SecretChecks have no finalizer, so this watch frees the memory of deleted ones.
	b.Watches(&v1alpha1.SecretCheck{}, handler.Funcs{
		DeleteFunc: func(_ context.Context, e event.DeleteEvent, _ workqueue.TypedRateLimitingInterface[reconcile.Request]) {
			c.changes.forget(e.Object.GetUID())
		},
	})
}

// whenServed watches the metadata of a kind that can be installed later than the provider. The watch
// waits for it.
func whenServed(mgr ctrl.Manager, gvk schema.GroupVersionKind, h handler.EventHandler, p ...predicate.Predicate) source.Source {
	m := &metav1.PartialObjectMetadata{}
	m.SetGroupVersionKind(gvk)
	return source.Func(func(ctx context.Context, q workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		go func() {
			if waitForKind(ctx, mgr, gvk) {
				_ = source.Kind[client.Object](mgr.GetCache(), m, h, p...).Start(ctx, q) // It logs errors and retries.
			}
		}()
		return nil
	})
}

// waitForKind waits until the API server has a kind. It returns false if the context ends first.
func waitForKind(ctx context.Context, mgr ctrl.Manager, gvk schema.GroupVersionKind) bool {
	err := wait.PollUntilContextCancel(ctx, apiRetry, true, func(context.Context) (bool, error) {
		_, err := mgr.GetRESTMapper().RESTMapping(gvk.GroupKind(), gvk.Version)
		return err == nil, nil
	})
	return err == nil
}
