package secretcheck

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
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
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// apiRetry is the interval of checks whether an optional kind exists.
const apiRetry = 15 * time.Second

// watch reconciles SecretChecks when their Secrets, SecretAccessGrants, workloads or ExternalSecrets
// change.
func (c *Connector) watch(mgr ctrl.Manager, b *builder.Builder) {
	kube := mgr.GetClient()
	enqueue := func(field string) handler.EventHandler {
		return handler.EnqueueRequestsFromMapFunc(setup.Referrers(kube, &v1alpha1.SecretCheckList{}, field))
	}
	b.WatchesMetadata(&corev1.Secret{}, enqueue(index.BySecret))
	b.Watches(&v1alpha1.SecretAccessGrant{}, handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, o client.Object) []reconcile.Request {
		bySecret := client.MatchingFields{index.BySecret: o.(*v1alpha1.SecretAccessGrant).Spec.SecretName}
		return setup.ListKeys(ctx, kube, &v1alpha1.SecretCheckList{}, client.InNamespace(o.GetNamespace()), bySecret)
	}))

	// Of the annotations of a workload, the cache has only those that the provider reads.
	changed := predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{})
	for kind, newObject := range workloadObjects {
		if kind == argoRollout.Kind {
			b.WatchesRawSource(whenServed(mgr, argoRollout, enqueue(index.SecretCheckByWorkload), changed))
			continue
		}
		b.WatchesMetadata(newObject(), enqueue(index.SecretCheckByWorkload), builder.WithPredicates(changed))
	}
	// If another ExternalSecret writes the same Secret, the watch for Secrets notices it.
	for _, v := range c.externalSecretVersions {
		b.WatchesRawSource(whenServed(mgr, schema.FromAPIVersionAndKind(v, kindExternalSecret), enqueue(index.SecretCheckByExternalSecret)))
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
