package pgdatabase

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// reasonRoleKept is the reason of the event for a role that could not be dropped.
const reasonRoleKept event.Reason = "RoleKept"

// observeDeleted reports whether Delete has to drop a database. If the policy keeps the database,
// it is marked as retained here, and the object can go even if the server does not answer.
func (e *external) observeDeleted(ctx context.Context, mg *v1alpha1.PGDatabase) (managed.ExternalObservation, error) {
	exists, err := e.mustDrop(ctx, mg)
	if err != nil {
		return managed.ExternalObservation{}, e.fail(mg, err)
	}
	if !exists {
		e.cache.forget(mg.GetUID())
	}
	return managed.ExternalObservation{ResourceExists: exists, ResourceUpToDate: exists}, nil
}

func (e *external) mustDrop(ctx context.Context, mg *v1alpha1.PGDatabase) (bool, error) {
	nameErr := e.resolveName(ctx, mg)
	// If the composite still exists, it creates this object again, and that finds its database.
	alive, err := e.owners.Alive(ctx, mg)
	if mg.Spec.ForProvider.DeletionPolicy != commonv1alpha1.DeletionDelete {
		if err == nil && nameErr == nil && !alive {
			if c, held, err := e.held(ctx, mg); err == nil && held {
				// Best effort: the database stays in any case.
				_ = e.expirePrevious(ctx, mg, c)
				_ = e.instance.Retain(ctx, c)
			}
		}
		return false, nil
	}
	if err != nil || alive {
		return false, err
	}
	if nameErr != nil {
		return false, nameErr
	}
	_, held, err := e.held(ctx, mg)
	return held, err
}

// expirePrevious lets the server end the previous login when its overlap is over, because no object
// does that after the deletion.
func (e *external) expirePrevious(ctx context.Context, mg *v1alpha1.PGDatabase, c postgresql.Reservation) error {
	p := mg.Status.AtProvider.PreviousLogin
	if c.Second == "" || p == nil || p.ValidUntil == nil {
		return nil
	}
	if p.Name == c.Second {
		c = c.SecondLogin()
	}
	return e.instance.ExpireLogin(ctx, c, p.ValidUntil.Time)
}

// Delete drops the database and then its roles. The client checks the owner again before each drop.
func (e *external) Delete(ctx context.Context, mg *v1alpha1.PGDatabase) (managed.ExternalDelete, error) {
	c, held, err := e.held(ctx, mg)
	if err != nil || !held {
		return managed.ExternalDelete{}, err
	}
	err = e.instance.DropDatabase(ctx, c, mg.Spec.ForProvider.TerminateConnections)
	if postgresql.IsInUse(err) || postgresql.IsRestoredCopy(err) {
		// This is not an error. The runtime tries again with a backoff.
		setup.Report(mg, e.recorder, failed(v1alpha1.TypeDatabaseReady, group.ReasonOf(err), err.Error()))
		return managed.ExternalDelete{}, nil
	}
	if err != nil {
		return managed.ExternalDelete{}, e.failStep(mg, v1alpha1.TypeDatabaseReady, err)
	}
	if c.Second != "" {
		// A role of another owner does not block the deletion.
		if err := e.dropRole(ctx, mg, c.SecondLogin()); err != nil && !postgresql.IsConflict(err) {
			return managed.ExternalDelete{}, e.failStep(mg, v1alpha1.TypeRoleReady, err)
		}
	}
	if err := e.dropRole(ctx, mg, c); err != nil {
		return managed.ExternalDelete{}, e.failStep(mg, v1alpha1.TypeRoleReady, err)
	}
	return managed.ExternalDelete{}, nil
}

func (e *external) dropRole(ctx context.Context, mg *v1alpha1.PGDatabase, c postgresql.Reservation) error {
	kept, err := e.instance.DropRole(ctx, c)
	if err == nil && kept != nil {
		e.recorder.Event(mg, event.Event{Type: event.TypeWarning, Reason: reasonRoleKept, Message: kept.String()})
	}
	return err
}

// held returns the reservation for the records of this object, and false if it has none.
//
// Only the holder proves that a record belongs to this object: it is the uid of the PGDatabase that
// last acted for the owner. The owner may not exist any more, and anyone who can create a
// PGDatabase can write any owner reference.
func (e *external) held(ctx context.Context, mg *v1alpha1.PGDatabase) (postgresql.Reservation, bool, error) {
	f, err := e.instance.Observe(ctx, e.names)
	if err != nil {
		return postgresql.Reservation{}, false, err
	}
	c := postgresql.Reservation{Names: e.names, DeletionPolicy: string(mg.Spec.ForProvider.DeletionPolicy)}
	for _, r := range []*postgresql.Record{f.RoleRecord, f.DatabaseRecord} {
		if r != nil && r.Owner.ControlPlane == e.controlPlane && r.Owner.Holder == string(mg.GetUID()) && r.State != postgresql.StateRetained {
			c.Owner = r.Owner
			return c, true, nil
		}
	}
	return c, false, nil
}
