// Package bootstrap reconciles Bootstraps: the service accounts of the provider on on-call servers.
//
// A server shows each key once. So the provider creates the Secret for a key before it requests the
// key, and stores the key before it does anything else. That Secret is the credential. It first
// stores the key of the server's first user, and then replaces it with the key of the service
// account. After an interruption, the next reconcile continues with what is stored.
//
//	nothing stored -> empty Secret stored -> first user's key -> key of the account: Bootstrapped
//	                           |                                        |
//	          the server has users already                the server refuses the key
//	                           |                                        |
//	                           +-------> BootstrapStateLost <-----------+
//	                                             |
//	                         an administrator's key -> key of the account
package bootstrap

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Setup starts the controller of Bootstraps.
func Setup(mgr ctrl.Manager, o setup.Options) error {
	kube := mgr.GetClient()
	return setup.Managed(mgr, o, Managed(mgr, o), setup.WatchSecrets(bootstrapsOfSecret(kube, o.Credentials)), watchTeams(kube))
}

// Managed returns how Bootstraps are reconciled.
func Managed(mgr ctrl.Manager, o setup.Options) setup.Kind[*v1alpha1.Bootstrap] {
	return setup.Kind[*v1alpha1.Bootstrap]{
		GVK:    v1alpha1.BootstrapGroupVersionKind,
		Object: &v1alpha1.Bootstrap{},
		List:   &v1alpha1.BootstrapList{},
		Connector: &connector{
			Reporter: report.New(mgr, o, v1alpha1.BootstrapGroupVersionKind, v1alpha1.TypeBootstrapped),
			terdut:   o.Terdut, store: o.Credentials, secrets: o.Secrets, kube: mgr.GetClient(), live: mgr.GetAPIReader(), outages: o.Outages,
		},
		// Poll while the server is not ready, because no watch reports when it is.
		PollFast: func(mg *v1alpha1.Bootstrap) bool {
			return mg.GetCondition(xpv2.TypeReady).Reason == v1alpha1.ReasonServerNotReady
		},
	}
}

// bootstrapsOfSecret returns the Bootstraps that read an administrator's key from a Secret, and the
// one whose credential it contains.
func bootstrapsOfSecret(kube client.Reader, store *credential.Store) handler.MapFunc {
	return func(ctx context.Context, s client.Object) []reconcile.Request {
		rs := setup.Referrers(kube, &v1alpha1.BootstrapList{}, index.BySecret)(ctx, s)
		if kind, n, ok := store.OwnerOfSecret(s); ok && kind == v1alpha1.BootstrapKind {
			rs = append(rs, reconcile.Request{NamespacedName: n})
		}
		return rs
	}
}

// watchTeams reconciles a Bootstrap when a Team that uses it was deleted, because its own deletion
// may wait for that.
func watchTeams(kube client.Reader) func(*builder.Builder) {
	bootstrapOfTeam := func(ctx context.Context, o client.Object) []reconcile.Request {
		kind, n, ok := connect.ConfigRef(o)
		if !ok || kind != connect.KindProviderConfig {
			return nil
		}
		pc := &v1alpha1.ProviderConfig{}
		if kube.Get(ctx, n, pc) != nil || pc.Spec.BootstrapRef == nil {
			return nil
		}
		return []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: n.Namespace, Name: pc.Spec.BootstrapRef.Name}}}
	}
	return func(b *builder.Builder) {
		b.Watches(&v1alpha1.Team{}, handler.EnqueueRequestsFromMapFunc(bootstrapOfTeam), builder.WithPredicates(setup.OnlyDeletes()))
	}
}

type connector struct {
	report.Reporter

	terdut  *connect.Terdut
	store   *credential.Store
	secrets *connect.Secrets
	kube    client.Client
	live    client.Reader
	outages *setup.OutageTracker
}

func (c *connector) Connect(ctx context.Context, mg *v1alpha1.Bootstrap) (managed.TypedExternalClient[*v1alpha1.Bootstrap], error) {
	cred, err := c.store.GetOrNew(ctx, credential.OwnerOf(v1alpha1.BootstrapKind, mg))
	if err != nil {
		return nil, err
	}
	e := &external{connector: c, cred: cred, caBundle: ptr.Deref(mg.Spec.ForProvider.CABundle, "")}
	if !meta.WasDeleted(mg) { // An invalid endpoint must not block the deletion.
		e.server, err = c.terdut.Client(mg.Spec.ForProvider.Endpoint, e.caBundle, "")
	}
	return report.ErrorsAsConditions(c.Reporter, e), err
}
