package child

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/identity"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// This file finds the item of an object (its escalation policy, switch or integration on the
// server) and plans the changes. The external name is the item's id. The binding annotation has
// what is needed to find the item without that id. Siblings are the other objects of the same kind
// and Team.

// facts are the state of the server and of the other objects of the Team.
type facts struct {
	items []Item
	// teamGone is true if the server does not have the team.
	teamGone bool
	// want is the item that the spec describes. It is empty if the team is gone, or if the object is
	// being deleted, moves to another Team or only observes.
	want     Item
	siblings []sibling
}

// ownedBySibling reports whether an item belongs to another object.
func (f facts) ownedBySibling(i Item) bool {
	return slices.ContainsFunc(f.siblings, func(s sibling) bool { return s.id == i.ID })
}

type plan struct {
	want Item
	// own is the item of the object, nil if there is none.
	own *Item
	// create is true if a new item is needed, which replaces own. It overrides update and saveBinding.
	create bool
	// update is true if own differs from want.
	update bool
	// saveBinding is true if the binding or the external name is outdated.
	saveBinding bool
	// leaveTeam is true if the spec refers to another Team now. own and the binding are removed.
	leaveTeam bool
	// dropStaleBinding is true if the plan only removes a binding from before the team was recreated.
	dropStaleBinding bool
}

func (e *external[T]) gather(ctx context.Context, mg T) (f facts, err error) {
	f.items, err = e.items.List(ctx)
	f.teamGone = terdut.IsNotFound(err)
	if err != nil && !f.teamGone {
		return f, err
	}
	if f.siblings, err = e.siblingsOf(ctx, mg); err != nil {
		return f, err
	}
	removesItem := e.team.leaving || meta.WasDeleted(mg)
	if !f.teamGone && !removesItem && !setup.OnlyObserves(mg) {
		f.want, err = e.items.Want(ctx)
	}
	return f, err
}

// decide returns the plan for an object, or a BlockedError if a user must act first.
func (e *external[T]) decide(mg T, f facts) (plan, error) {
	// A deletion and a move to another Team ignore findErr: own is then nil, so nothing is deleted.
	own, findErr := e.findOwn(mg, f)
	switch {
	case meta.WasDeleted(mg):
		return plan{own: own}, nil
	case e.team.leaving: // The spec refers to another Team now.
		return plan{own: own, leaveTeam: true}, nil
	case f.teamGone:
		return plan{}, report.Blocked(v1alpha1.ReasonWaitingForTeam, "the server does not have the team of Team %q any more", e.team.Object.GetName())
	}
	for _, s := range f.siblings {
		if e.kind.Single && s.older {
			return plan{}, report.Blocked(v1alpha1.ReasonConflict, "%s %q is for the same Team and older: a team has one %s", e.Kind, s.name, e.kind.Noun)
		}
	}
	if findErr != nil {
		return plan{}, findErr
	}
	return e.planChanges(mg, f, own)
}

// findOwn returns the item of an object, or nil. It fails if the external name is invalid, several
// items match, or the item belongs to a sibling.
func (e *external[T]) findOwn(mg T, f facts) (*Item, error) {
	id, err := identity.ExternalID(mg)
	if err != nil {
		return nil, err
	}
	var own *Item
	var ids []int64
	b := bindingOf(mg)
	for _, i := range f.items {
		if e.isOwn(i, id, b, f) {
			own = &i
			ids = append(ids, i.ID)
		}
	}
	if len(ids) > 1 {
		slices.Sort(ids)
		return nil, report.Blocked(v1alpha1.ReasonConflict,
			"%ss: the result of an interrupted create has one of the ids %v: delete all but one of them", e.kind.Noun, ids)
	}
	for _, s := range f.siblings {
		if own != nil && s.id == own.ID && s.older { // A user has copied the sibling's annotations.
			return nil, report.Blocked(v1alpha1.ReasonConflict,
				"%s %d belongs to %q, which is older and has the same annotation %s: remove it here", e.kind.Noun, own.ID, s.name, meta.AnnotationKeyExternalName)
		}
	}
	return own, nil
}

// isOwn reports whether an item belongs to the object. externalID is the object's external name, or
// 0. b is its binding, or nil. The server does not store who created an item, and names are not
// unique. So the wanted name alone is not enough. A binding is stale if the team was recreated
// since, because the server can then reuse ids.
//
//	id   binding          the object's item is the one with
//	yes  none or current  that id, even if a user has renamed it
//	yes  stale            that id and the name in the binding
//	no   current          the name and detail in the binding (a create was interrupted)
//	no   none or stale    the name and detail in the spec, but only for a kind with one item per team
//
// Only the first row can match the item of a sibling.
func (e *external[T]) isOwn(i Item, externalID int64, b *binding, f facts) bool {
	hasID := externalID != 0
	stale := b != nil && b.teamRecreated(e.team)
	switch {
	case hasID && !stale:
		return i.ID == externalID
	case hasID && stale:
		return !f.ownedBySibling(i) && i.ID == externalID && identity.SameName(b.Name, i.Name)
	case !hasID && b != nil && !stale:
		return !f.ownedBySibling(i) && identity.SameName(b.Name, i.Name) && i.Detail == b.Detail
	default:
		return !f.ownedBySibling(i) && e.kind.Single && identity.SameName(f.want.Name, i.Name) && i.Detail == f.want.Detail
	}
}

// planChanges returns the plan that creates, replaces or updates the object's own item.
func (e *external[T]) planChanges(mg T, f facts, own *Item) (plan, error) {
	replace, err := e.items.Check(own)
	if err != nil {
		return plan{}, err
	}
	b := bindingOf(mg)
	if own != nil {
		// The binding stores the team, the wanted name, and how the server has normalised the values.
		wantBinding := b.updated(mg, e.team, f.want, *own)
		bindingOutdated := !reflect.DeepEqual(b, wantBinding)
		idOutdated := meta.GetExternalName(mg) != fmt.Sprint(own.ID)
		valuesDiffer := !b.upToDate(f.want, *own)
		return plan{want: f.want, own: own, create: replace, update: valuesDiffer, saveBinding: bindingOutdated || idOutdated}, nil
	}
	conflict := e.conflict(f)
	if conflict == nil {
		return plan{want: f.want, create: true}, nil
	}
	if b.teamRecreated(e.team) {
		// A user resolves the conflict by setting the item's id as the external name, but isOwn distrusts
		// an id with a stale binding. So remove the binding now. The next reconcile reports the conflict.
		return plan{dropStaleBinding: true}, nil
	}
	return plan{}, conflict
}

// conflict returns a BlockedError if the wanted item cannot be created because of another one.
func (e *external[T]) conflict(f facts) error {
	for _, i := range f.items {
		switch {
		case e.kind.Single && !f.ownedBySibling(i):
			return report.Blocked(v1alpha1.ReasonConflict,
				"team %d has a %s that this object did not create; to replace it, set the annotation %s to that id, or empty the %s",
				i.ID, e.kind.Noun, meta.AnnotationKeyExternalName, e.kind.Noun)
		case !e.kind.Single && identity.SameName(f.want.Name, i.Name):
			return report.Blocked(v1alpha1.ReasonConflict,
				"%s %d already has the name %q; to take it over, set the annotation %s to its id", e.kind.Noun, i.ID, i.Name, meta.AnnotationKeyExternalName)
		}
	}
	return nil
}

type sibling struct {
	name string
	// id of its item, 0 if it has none.
	id    int64
	older bool // It was created before the object that is reconciled.
}

func (e *external[T]) siblingsOf(ctx context.Context, mg T) ([]sibling, error) {
	var all []sibling
	for _, key := range []string{e.team.Object.GetName(), index.AnyTeam} {
		l := e.kind.NewList()
		if err := e.Kube.List(ctx, l, client.InNamespace(mg.GetNamespace()), client.MatchingFields{index.ChildByTeam: key}); err != nil {
			return nil, fmt.Errorf("cannot list the other objects of the Team: %w", err)
		}
		for _, o := range l.GetItems() {
			if o.GetUID() == mg.GetUID() || setup.OnlyObserves(o) || !index.RefersToTeam(o, e.team.Object) {
				continue
			}
			s := sibling{name: o.GetName(), older: older(o, mg)}
			if id, err := identity.ExternalID(o); err == nil && !bindingOf(o).teamRecreated(e.team) {
				s.id = id
			}
			all = append(all, s)
		}
	}
	return all, nil
}

// older reports whether an object is older than another one. The uid decides between objects that
// were created in the same second.
func older(a, b client.Object) bool {
	return cmp.Or(a.GetCreationTimestamp().Compare(b.GetCreationTimestamp().Time), cmp.Compare(a.GetUID(), b.GetUID())) < 0
}
