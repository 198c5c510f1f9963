package child

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// watches reconciles an object when its Team or the API key of that Team changes, or when it may
// wait for a sibling that is deleted or changes its spec.
func (k Kind[T]) watches(kube client.Reader, credentials *credential.Store) func(*builder.Builder) {
	ofTeam := func(ctx context.Context, team client.ObjectKey) (rs []reconcile.Request) {
		for _, key := range []string{team.Name, index.AnyTeam} {
			rs = append(rs, setup.ListKeys(ctx, kube, k.NewList(), client.InNamespace(team.Namespace), client.MatchingFields{index.ChildByTeam: key})...)
		}
		return rs
	}
	return func(b *builder.Builder) {
		b.Watches(&v1alpha1.Team{}, handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, team client.Object) []reconcile.Request {
			return ofTeam(ctx, client.ObjectKeyFromObject(team))
		}))
		b.WatchesMetadata(&corev1.Secret{}, handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, secret client.Object) []reconcile.Request {
			if kind, team, ok := credentials.OwnerOfSecret(secret); ok && kind == v1alpha1.TeamKind {
				return ofTeam(ctx, team)
			}
			return nil
		}))
		b.Watches(k.Object, handler.EnqueueRequestsFromMapFunc(waitingSiblings(kube, k.NewList)), builder.WithPredicates(
			predicate.Funcs{CreateFunc: func(event.CreateEvent) bool { return false }}, predicate.GenerationChangedPredicate{},
		))
	}
}

// waitingSiblings returns the other objects of the same kind and Team that are not Ready. They may
// have had a name conflict with the changed object.
func waitingSiblings(kube client.Reader, list func() resource.ManagedList) handler.MapFunc {
	return func(ctx context.Context, o client.Object) []reconcile.Request {
		l := list()
		if err := kube.List(ctx, l, client.InNamespace(o.GetNamespace())); err != nil {
			return nil
		}
		team := index.TeamNameOf(o)[0]
		var all []reconcile.Request
		for _, s := range l.GetItems() {
			other := index.TeamNameOf(s)[0]
			related := other == team || other == index.AnyTeam || team == index.AnyTeam
			if related && s.GetUID() != o.GetUID() && s.GetCondition(xpv2.TypeReady).Status != corev1.ConditionTrue {
				all = append(all, setup.Keys(s)...)
			}
		}
		return all
	}
}
