package role

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlevent "sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Watches returns the watches of a kind, given its indexes by the name of a Secret and a BaoSecret.
func (c *Connector) Watches(kind client.Object, list resource.ManagedList, bySecret, byBaoSecret string) func(*builder.Builder) {
	return func(b *builder.Builder) {
		setup.WatchConfigs(c.Kube, func() resource.ManagedList { return list.DeepCopyObject().(resource.ManagedList) }, map[string]client.Object{
			connect.KindProviderConfig:        &v1alpha1.ProviderConfig{},
			connect.KindClusterProviderConfig: &v1alpha1.ClusterProviderConfig{},
		}, predicate.Funcs{UpdateFunc: group.ChangeAccepted})(b)
		b.WatchesMetadata(&corev1.Secret{}, c.EnqueueUsers(list, bySecret))
		b.Watches(&openbaov1alpha1.BaoSecret{}, c.EnqueueUsers(list, byBaoSecret), builder.WithPredicates(predicate.Funcs{UpdateFunc: credentialChanged}))
		// Some deletions do not call Observe, for example without a provider config.
		b.Watches(kind, handler.Funcs{DeleteFunc: func(_ context.Context, e ctrlevent.DeleteEvent, _ workqueue.TypedRateLimitingInterface[reconcile.Request]) {
			c.ForgetVerification(e.Object)
		}})
	}
}

// EnqueueUsers enqueues the objects that refer to a changed object, by an index.
func (c *Connector) EnqueueUsers(list resource.ManagedList, field string) handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, o client.Object) []reconcile.Request {
		l := list.DeepCopyObject().(resource.ManagedList)
		if err := c.Kube.List(ctx, l, client.InNamespace(o.GetNamespace()), client.MatchingFields{field: o.GetName()}); err != nil {
			return nil
		}
		return setup.Keys(l.GetItems()...)
	})
}

// credentialChanged reports whether the update of a BaoSecret can change the password of a role.
func credentialChanged(u ctrlevent.UpdateEvent) bool {
	was, is := u.ObjectOld.(*openbaov1alpha1.BaoSecret), u.ObjectNew.(*openbaov1alpha1.BaoSecret)
	leakHandled := !was.Status.AtProvider.RotationLeakedAt.Equal(is.Status.AtProvider.RotationLeakedAt)
	return leakHandled || versionOf(was).ID != versionOf(is).ID || IsTrue(was, xpv2.TypeReady) != IsTrue(is, xpv2.TypeReady)
}
