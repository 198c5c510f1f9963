// Package child reconciles the managed resources that belong to a Team: escalation policies, dead
// man's switches and integrations.
//
// All kinds are reconciled in the same way. A kind only describes its items on the server, see
// Items. The requests use the API key of the Team, which cannot access other teams.
package child

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/identity"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// An Item is an escalation policy, switch or integration on the server, or one to create.
type Item struct {
	// ID is 0 for an item to create.
	ID   int64
	Name string
	// Detail has the other properties in a canonical form. With Name, it identifies an item whose id
	// is not known, such as the result of an interrupted create.
	Detail string
	// Values are the properties that an update sets. The controller compares them with those of the
	// wanted item to decide whether an update is needed.
	Values []string
}

// Items are the items of one kind in a team. An Items is created for each reconcile, which calls
// List, Want and Check first, and then the methods that write.
type Items interface {
	// List returns all items of the team.
	List(ctx context.Context) ([]Item, error)
	// Want returns the item that the spec describes, and can keep state for the methods below. It
	// returns a report.BlockedError if a user must fix the spec first.
	Want(ctx context.Context) (Item, error)
	// Check reports whether the resource's own item must be replaced. The item is nil if there is
	// none yet. Check returns a report.BlockedError if nothing can be written. It sends no requests.
	Check(own *Item) (replace bool, err error)
	// Prepare does what is needed before an item is created or replaced.
	Prepare(ctx context.Context) error
	// Create creates the wanted item. If the server has created it, the result has its id, even if
	// there is an error.
	Create(ctx context.Context) (Item, error)
	// Update changes an item to the wanted one.
	Update(ctx context.Context, id int64) error
	// Delete deletes an item.
	Delete(ctx context.Context, id int64) error
	// Observed writes an item to the status.
	Observed(i Item)
}

// Unchecked implements Check and Prepare for kinds that need neither.
type Unchecked struct{}

// Check never requests a replacement.
func (Unchecked) Check(*Item) (bool, error) { return false, nil }

// Prepare does nothing.
func (Unchecked) Prepare(context.Context) error { return nil }

// A Kind of managed resource that belongs to a Team.
type Kind[T setup.Object] struct {
	GVK       schema.GroupVersionKind
	Object    T
	NewList   func() resource.ManagedList
	Condition xpv2.ConditionType
	// Noun for messages, such as "switch".
	Noun string
	// Single is true if a team has exactly one item of this kind, with the id of the team.
	Single bool
	// Items returns the Items for one reconcile of an object.
	Items func(*Connector[T], *Team, T) Items
}

// Setup starts the controller of a kind.
func Setup[T setup.Object](mgr ctrl.Manager, o setup.Options, k Kind[T], watches ...func(*builder.Builder)) error {
	return setup.Managed(mgr, o, k.Managed(mgr, o), append(watches, k.watches(mgr.GetClient(), o.Credentials))...)
}

// A Connector connects the objects of a kind to the team that they belong to.
type Connector[T setup.Object] struct {
	report.Reporter

	// Kube reads Secrets from the API server, not from a cache.
	Kube client.Client

	kind        Kind[T]
	credentials *credential.Store
	clients     *connect.Terdut
	locks       identity.Locks
}

// Managed returns how the objects of the kind are reconciled.
func (k Kind[T]) Managed(mgr ctrl.Manager, o setup.Options) setup.Kind[T] {
	c := &Connector[T]{Reporter: report.New(mgr, o, k.GVK, k.Condition), Kube: mgr.GetClient(), kind: k, credentials: o.Credentials, clients: o.Terdut}
	return setup.Kind[T]{GVK: k.GVK, Object: k.Object, List: k.NewList(), Connector: c}
}

// Connect implements managed.TypedExternalConnector.
func (c *Connector[T]) Connect(ctx context.Context, mg T) (managed.TypedExternalClient[T], error) {
	team, err := c.teamOf(ctx, mg)
	return report.ErrorsAsConditions(c.Reporter, &external[T]{Connector: c, team: team, teamErr: err}), nil
}

// watches reconciles an object when its Team or the API key of that Team changes, or when another
// object of the same kind and Team (a sibling) is deleted or changes its spec.
//
// Objects that select their Team by labels are indexed as index.AnyTeam. They match every Team.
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
		team := index.TeamNameOf(o)[0] // For these kinds, it returns exactly one key.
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
