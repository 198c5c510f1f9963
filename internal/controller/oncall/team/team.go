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
//	an id                   another team with it     none: Conflict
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
	w := watches{kube: kube, store: o.Credentials, oncall: o.Oncall}
	return setup.Managed(mgr, o, Managed(mgr, o),
		setup.WatchConfigs(kube, func() resource.ManagedList { return &v1alpha1.TeamList{} }, map[string]client.Object{
			connect.KindProviderConfig:        &v1alpha1.ProviderConfig{},
			connect.KindClusterProviderConfig: &v1alpha1.ClusterProviderConfig{},
		}),
		setup.WatchSecrets(w.ofSecret),
		w.bootstraps,
		w.namespaces,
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

// watches finds the Teams that depend on a changed object.
type watches struct {
	kube   client.Reader
	store  *credential.Store
	oncall *connect.Oncall
}

// bootstraps reconciles the Teams that use the key of a Bootstrap.
func (w watches) bootstraps(b *builder.Builder) {
	b.Watches(&v1alpha1.Bootstrap{}, handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, o client.Object) []reconcile.Request {
		var rs []reconcile.Request
		byBootstrap := client.MatchingFields{index.ConfigByBootstrap: o.GetName()}
		for _, pc := range setup.ListKeys(ctx, w.kube, &v1alpha1.ProviderConfigList{}, client.InNamespace(o.GetNamespace()), byBootstrap) {
			rs = append(rs, w.ofConfig(ctx, connect.KindProviderConfig, pc.Namespace, pc.Name)...)
		}
		return rs
	}))
}

// namespaces reconciles the Teams of a namespace when its labels change, because a config can
// select namespaces by labels.
func (w watches) namespaces(b *builder.Builder) {
	b.WatchesMetadata(&corev1.Namespace{}, handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, o client.Object) []reconcile.Request {
		return setup.ListKeys(ctx, w.kube, &v1alpha1.TeamList{}, client.InNamespace(o.GetName()))
	}), builder.WithPredicates(predicate.LabelChangedPredicate{}))
}

// ofSecret returns the Team whose credential is in a Secret, and the Teams of the configs that read
// their key from it.
func (w watches) ofSecret(ctx context.Context, s client.Object) []reconcile.Request {
	var rs []reconcile.Request
	if kind, n, ok := w.store.OwnerOfSecret(s); ok && kind == v1alpha1.TeamKind {
		rs = append(rs, reconcile.Request{NamespacedName: n})
	}
	key := client.ObjectKeyFromObject(s)
	configs := &v1alpha1.ProviderConfigList{}
	if err := w.kube.List(ctx, configs, client.InNamespace(s.GetNamespace())); err != nil {
		return rs
	}
	for i := range configs.Items {
		if slices.Contains(w.oncall.Secrets(&configs.Items[i]), key) {
			rs = append(rs, w.ofConfig(ctx, connect.KindProviderConfig, s.GetNamespace(), configs.Items[i].Name)...)
		}
	}
	clusterConfigs := &v1alpha1.ClusterProviderConfigList{}
	if err := w.kube.List(ctx, clusterConfigs); err != nil {
		return rs
	}
	for i := range clusterConfigs.Items {
		if slices.Contains(w.oncall.Secrets(&clusterConfigs.Items[i]), key) {
			rs = append(rs, w.ofConfig(ctx, connect.KindClusterProviderConfig, "", clusterConfigs.Items[i].Name)...)
		}
	}
	return rs
}

func (w watches) ofConfig(ctx context.Context, kind, namespace, name string) []reconcile.Request {
	return setup.ListKeys(ctx, w.kube, &v1alpha1.TeamList{}, client.MatchingFields{connect.IndexConfig: connect.ConfigKey(kind, namespace, name)})
}
