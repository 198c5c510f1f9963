package role

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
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
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Watches returns the watches of a kind: its provider configs, and the Secrets and BaoSecrets that it names.
func (c *Connector) Watches(kind client.Object, list resource.ManagedList) func(*builder.Builder) {
	return func(b *builder.Builder) {
		setup.WatchConfigs(c.Kube, func() resource.ManagedList { return list.DeepCopyObject().(resource.ManagedList) }, map[string]client.Object{
			connect.KindProviderConfig:        &v1alpha1.ProviderConfig{},
			connect.KindClusterProviderConfig: &v1alpha1.ClusterProviderConfig{},
		}, predicate.Funcs{UpdateFunc: group.ChangeAccepted})(b)
		setup.WatchSecrets(setup.Referrers(c.Kube, list, index.BySecret))(b)
		b.Watches(&openbaov1alpha1.BaoSecret{}, handler.EnqueueRequestsFromMapFunc(setup.Referrers(c.Kube, list, index.ByBaoSecret)),
			builder.WithPredicates(predicate.Funcs{UpdateFunc: credentialChanged}))
		// Some deletions do not call Observe, for example without a provider config.
		b.Watches(kind, handler.Funcs{DeleteFunc: func(_ context.Context, e ctrlevent.DeleteEvent, _ workqueue.TypedRateLimitingInterface[reconcile.Request]) {
			c.ForgetVerification(e.Object)
		}})
	}
}

// credentialChanged reports whether the update of a BaoSecret can change the password of a role.
func credentialChanged(u ctrlevent.UpdateEvent) bool {
	was, is := u.ObjectOld.(*openbaov1alpha1.BaoSecret), u.ObjectNew.(*openbaov1alpha1.BaoSecret)
	leakHandled := !was.Status.AtProvider.RotationLeakedAt.Equal(is.Status.AtProvider.RotationLeakedAt)
	return leakHandled || versionOf(was).ID != versionOf(is).ID || IsTrue(was, xpv2.TypeReady) != IsTrue(is, xpv2.TypeReady)
}
