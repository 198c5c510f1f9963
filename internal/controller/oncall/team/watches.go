package team

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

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
