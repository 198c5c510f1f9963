// Package team reconciles Teams: teams of on-call servers. Each team has its own service account,
// whose API key cannot access other teams.
//
// Each reconcile reads what the server has (gather) and compares it with the spec (decide). The
// result is a list of steps (act). After an interruption, the next reconcile decides again. The
// credential, a Secret in the provider's namespace, stores the name of the team before the create,
// and its id and API key afterwards.
//
//	the credential has      the server has           steps
//	nothing                 no team with the name    create team and account
//	a name, without an id   a team with the name     take it over, create the account
//	an id                   this team                rename, rotate the key, set groups, if necessary
//	an id                   no such team             create team and account again
//	an id                   another team at that id  none: Conflict
package team

import (
	"context"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/identity"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Setup starts the controller of Teams.
func Setup(mgr ctrl.Manager, o setup.Options) error {
	kube := mgr.GetClient()
	return setup.Managed(mgr, o, Managed(mgr, o),
		setup.WatchConfigs(kube, func() resource.ManagedList { return &v1alpha1.TeamList{} }, map[string]client.Object{
			connect.KindProviderConfig:        &v1alpha1.ProviderConfig{},
			connect.KindClusterProviderConfig: &v1alpha1.ClusterProviderConfig{},
		}),
		setup.WatchSecrets(teamsOfSecret(kube, o.Credentials)),
		watchBootstraps(kube),
		watchNamespaces(kube),
	)
}

type connector struct {
	report.Reporter

	oncall  *connect.Oncall
	store   *credential.Store
	kube    client.Client
	outages *setup.OutageTracker
	locks   identity.Locks
}

// Managed returns how Teams are reconciled.
func Managed(mgr ctrl.Manager, o setup.Options) setup.Kind[*v1alpha1.Team] {
	c := &connector{
		Reporter: report.New(mgr, o, v1alpha1.TeamGroupVersionKind, v1alpha1.TypeTeamReady),
		oncall:   o.Oncall, store: o.Credentials, kube: mgr.GetClient(), outages: o.Outages,
	}
	return setup.Kind[*v1alpha1.Team]{GVK: v1alpha1.TeamGroupVersionKind, Object: &v1alpha1.Team{}, List: &v1alpha1.TeamList{}, Connector: c}
}

func (c *connector) Connect(ctx context.Context, mg *v1alpha1.Team) (managed.TypedExternalClient[*v1alpha1.Team], error) {
	cred, err := c.store.GetOrNew(ctx, credential.OwnerOf(v1alpha1.TeamKind, mg))
	if err != nil {
		return nil, err
	}
	e := &external{connector: c, cred: cred}
	e.server, err = c.oncall.Connect(ctx, mg)
	switch connect.ReasonOf(err, "") {
	case v1alpha1.ReasonServerNotFound, v1alpha1.ReasonConfigNotReady, v1alpha1.ReasonRefNotPermitted:
		// Observe reports that the provider config is not usable. Delete may succeed without it.
		e.configErr, err = err, nil
	}
	return report.ErrorsAsConditions(c.Reporter, e), err
}

// teamsOfSecret returns the Team whose credential is in a Secret, and the Teams of the configs that
// read their key from it.
func teamsOfSecret(kube client.Reader, store *credential.Store) handler.MapFunc {
	return func(ctx context.Context, s client.Object) []reconcile.Request {
		bySecret := client.MatchingFields{index.ConfigBySecret: client.ObjectKeyFromObject(s).String()}
		rs := slices.Concat(
			teamsOfConfigs(ctx, kube, connect.KindProviderConfig, &v1alpha1.ProviderConfigList{}, bySecret),
			teamsOfConfigs(ctx, kube, connect.KindClusterProviderConfig, &v1alpha1.ClusterProviderConfigList{}, bySecret),
		)
		if kind, n, ok := store.OwnerOfSecret(s); ok && kind == v1alpha1.TeamKind {
			rs = append(rs, reconcile.Request{NamespacedName: n})
		}
		return rs
	}
}

// watchBootstraps reconciles the Teams that use the key of a Bootstrap.
func watchBootstraps(kube client.Reader) func(*builder.Builder) {
	return func(b *builder.Builder) {
		b.Watches(&v1alpha1.Bootstrap{}, handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, o client.Object) []reconcile.Request {
			return teamsOfConfigs(ctx, kube, connect.KindProviderConfig, &v1alpha1.ProviderConfigList{},
				client.InNamespace(o.GetNamespace()), client.MatchingFields{index.ConfigByBootstrap: o.GetName()})
		}))
	}
}

// watchNamespaces reconciles the Teams of a namespace when its labels change, because a config can
// select namespaces by labels.
func watchNamespaces(kube client.Reader) func(*builder.Builder) {
	return func(b *builder.Builder) {
		b.WatchesMetadata(&corev1.Namespace{}, handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, o client.Object) []reconcile.Request {
			return setup.ListKeys(ctx, kube, &v1alpha1.TeamList{}, client.InNamespace(o.GetName()))
		}), builder.WithPredicates(predicate.LabelChangedPredicate{}))
	}
}

// teamsOfConfigs lists provider configs of a kind, and returns the Teams that refer to them.
func teamsOfConfigs(ctx context.Context, kube client.Reader, kind string, configs client.ObjectList, opts ...client.ListOption) (rs []reconcile.Request) {
	for _, pc := range setup.ListKeys(ctx, kube, configs, opts...) {
		byConfig := client.MatchingFields{connect.IndexConfig: connect.ConfigKey(kind, pc.Namespace, pc.Name)}
		rs = append(rs, setup.ListKeys(ctx, kube, &v1alpha1.TeamList{}, byConfig)...)
	}
	return rs
}
