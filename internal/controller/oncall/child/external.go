package child

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/identity"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// external reconciles one object with its item: an escalation policy, switch or integration on the
// server. Observe reads the server and decides on a plan, which Create, Update or Delete carries
// out. In a plan, want is the item that the spec describes, and own is the object's item on the
// server, or nil.
//
// The external name is the item's id. The binding is an annotation with the item's team, name and
// other properties, which identify the item without an id. If the server has normalised the values,
// such as a name to lower case, the binding also has both forms, so that they count as up to date.
type external[T setup.Object] struct {
	*Connector[T]

	// teamErr is set if the team is not available. Observe reports it.
	teamErr error
	team    *Team
	items   Items // Observe sets it.
	plan    plan  // Observe sets it.
}

func (e *external[T]) Observe(ctx context.Context, mg T) (managed.ExternalObservation, error) {
	if meta.WasDeleted(mg) && !mayHaveItem(mg) {
		return report.Absent, nil
	}
	if w, ok := errors.AsType[*waitError](e.teamErr); ok {
		if meta.WasDeleted(mg) && w.teamMissing {
			e.Orphaned(mg, w) // Without the Team, there is no API key to delete the item with.
			return report.Absent, nil
		}
		e.MarkWaiting(mg, v1alpha1.ReasonWaitingForTeam, w.message)
		return report.UpToDate, nil // The runtime calls neither Create nor Update.
	}
	if e.teamErr != nil {
		return managed.ExternalObservation{}, e.teamErr
	}
	e.items = e.kind.Items(e.Connector, e.team, mg)
	f, err := e.gather(ctx, mg)
	if err != nil {
		return managed.ExternalObservation{}, err
	}
	if setup.OnlyObserves(mg) && !meta.WasDeleted(mg) {
		return e.observeOnly(mg, f.items), nil
	}
	if e.plan, err = e.decide(mg, f); err != nil {
		return managed.ExternalObservation{}, err
	}
	p := e.plan
	switch {
	case meta.WasDeleted(mg):
		return managed.ExternalObservation{ResourceExists: p.own != nil, ResourceUpToDate: true}, nil
	case p.leaveTeam || p.dropStaleBinding: // Update removes the binding.
		return report.Outdated, nil
	case p.create:
		e.MarkCreating(mg)
		return report.Absent, nil
	}
	e.items.Observed(*p.own) // Every other plan has an item.
	if p.update {
		return report.Outdated, nil
	}
	e.MarkAvailable(mg, v1alpha1.ReasonInSync, "")
	if p.saveBinding { // The item matches the spec, so Update only saves the binding and the id.
		return report.Outdated, nil
	}
	return report.UpToDate, nil
}

// observeOnly reports the item whose id is the external name, or the team's single item.
func (e *external[T]) observeOnly(mg T, items []Item) managed.ExternalObservation {
	for _, i := range items {
		if e.kind.Single || meta.GetExternalName(mg) == fmt.Sprint(i.ID) {
			e.items.Observed(i)
			e.MarkAvailable(mg, v1alpha1.ReasonInSync, "")
			return report.UpToDate
		}
	}
	return managed.ExternalObservation{}
}

// Create stores a binding of the wanted item and then creates it. After an interruption, the next
// reconcile finds the item with this binding.
func (e *external[T]) Create(ctx context.Context, mg T) error {
	unlock, ok := e.locks.TryLock(fmt.Sprintf("%s/%s", e.team.Object.GetUID(), identity.Folded(e.plan.want.Name)))
	if !ok {
		return report.Blocked(v1alpha1.ReasonConflict, "another object creates a %s with this name", e.kind.Noun)
	}
	defer unlock()
	// Another object may have created an item since Observe.
	f, err := e.gather(ctx, mg)
	if err != nil {
		return err
	}
	p, err := e.decide(mg, f)
	if err != nil {
		return err
	}
	if !p.create {
		return report.Blocked(v1alpha1.ReasonConflict, "the %s has appeared on the server", e.kind.Noun)
	}
	if err := e.items.Prepare(ctx); err != nil {
		return err
	}
	if err := e.delete(ctx, p.own); err != nil { // The item that is replaced, if any.
		return err
	}
	b := newBinding(mg, e.team, p.want)
	// In a retry, an interrupted attempt has already saved this binding, but no external name.
	isRetry := meta.GetExternalName(mg) == "" && reflect.DeepEqual(b, bindingOf(mg))
	if !isRetry {
		if err := saveBinding(ctx, e.Kube, mg, b, ""); err != nil { // There is no id for the external name yet.
			return err
		}
	}
	i, err := e.items.Create(ctx)
	if err != nil {
		createdDespiteError := i.ID != 0 // A later step failed, such as writing the webhook's Secret.
		// The item may also exist if the response was lost, or if an earlier attempt has created it.
		mayExist := createdDespiteError || terdut.IsUncertain(err) || isRetry
		if !mayExist {
			// Remove the binding (best effort), so that the object does not adopt an item with this name
			// that a user creates later.
			_ = clearBinding(ctx, e.Kube, mg)
		}
		return err
	}
	// The updated binding differs only if the server has normalised the values.
	if updated := b.updated(mg, e.team, p.want, i); !reflect.DeepEqual(b, updated) {
		_ = saveBinding(ctx, e.Kube, mg, updated, "") // If this fails, the next reconcile sends the same values again.
	}
	meta.SetExternalName(mg, fmt.Sprint(i.ID))
	return nil
}

func (e *external[T]) Update(ctx context.Context, mg T) error {
	p := e.plan
	if p.leaveTeam || p.dropStaleBinding {
		// The binding refers to a previous team: the object has moved, or its team was recreated. Only a
		// move can have an item to delete. The next reconcile starts as for a new object.
		if err := e.delete(ctx, p.own); err != nil {
			return err
		}
		return clearBinding(ctx, e.Kube, mg)
	}
	current := p.own
	if p.update {
		if err := e.items.Update(ctx, p.own.ID); err != nil {
			return err
		}
		// Read the item again, because the server may have normalised the values.
		items, err := e.items.List(ctx)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(items, func(i Item) bool { return i.ID == p.own.ID })
		if i < 0 {
			return nil // The item was deleted meanwhile. The next reconcile handles that.
		}
		current = &items[i]
		e.items.Observed(*current)
	}
	e.MarkAvailable(mg, v1alpha1.ReasonInSync, "")
	b := bindingOf(mg)
	updated := b.updated(mg, e.team, p.want, *current) // It has the wanted name and any normalised values.
	if p.saveBinding || !reflect.DeepEqual(b, updated) {
		return saveBinding(ctx, e.Kube, mg, updated, fmt.Sprint(current.ID))
	}
	return nil
}

func (e *external[T]) Delete(ctx context.Context, _ T) error {
	return e.delete(ctx, e.plan.own)
}

// delete deletes an item. It does nothing if the item is nil or no longer exists.
func (e *external[T]) delete(ctx context.Context, i *Item) error {
	if i == nil {
		return nil
	}
	return terdut.IgnoreNotFound(e.items.Delete(ctx, i.ID))
}
