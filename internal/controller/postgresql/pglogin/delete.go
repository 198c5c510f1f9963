package pglogin

import (
	"cmp"
	"context"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/pgdatabase"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// reasonRoleKept is the reason of the event for a role that could not be dropped.
const reasonRoleKept event.Reason = "RoleKept"

// observeDeleted reports whether Delete has to drop the role. If the policy keeps the role, it is
// marked as retained here, and the object can go even if the server does not answer.
func (e *external) observeDeleted(ctx context.Context, mg *v1alpha1.PGLogin) (managed.ExternalObservation, error) {
	exists, err := e.mustDrop(ctx, mg)
	if err != nil {
		return managed.ExternalObservation{}, connect.WithReason(err, group.ReasonOf(err))
	}
	if !exists {
		e.verified.Delete(mg.GetUID())
	}
	return managed.ExternalObservation{ResourceExists: exists, ResourceUpToDate: exists}, nil
}

func (e *external) mustDrop(ctx context.Context, mg *v1alpha1.PGLogin) (bool, error) {
	// If the composite still needs this object, Crossplane creates it again, and it finds its role.
	alive, err := e.owners.Alive(ctx, mg)
	if mg.Spec.ForProvider.DeletionPolicy == commonv1alpha1.DeletionRetain {
		if err == nil && !alive {
			if c, _, held, err := e.held(ctx, mg); err == nil && held {
				_ = e.instance.RetainRole(ctx, c) // Best effort: the role stays in any case.
			}
		}
		return false, nil
	}
	if err != nil || alive {
		return false, err
	}
	_, _, held, err := e.held(ctx, mg)
	return held, err
}

// Delete revokes the access of the login and drops its role. If the database is dropped, too,
// the role is dropped after that, because then it has no privileges any more.
func (e *external) Delete(ctx context.Context, mg *v1alpha1.PGLogin) (managed.ExternalDelete, error) {
	c, db, held, err := e.held(ctx, mg)
	if err != nil || !held {
		return managed.ExternalDelete{}, err
	}
	waits := db != nil && droppedWith(mg, db)
	credential, noOwner := postgresql.Credential{}, false
	if db != nil && !waits {
		credential, err = e.logins.OwnerOf(ctx, db)
		if noOwner = group.ReasonOf(err) == v1alpha1.ReasonCredentialNotReady; err != nil && !noOwner {
			return managed.ExternalDelete{}, e.fail(mg, err)
		}
	}
	err = e.instance.RevokeAccess(ctx, c, credential)
	if postgresql.IsRestoredCopy(err) {
		setup.Report(mg, e.recorder, failed(v1alpha1.TypeRoleReady, v1alpha1.ReasonRestoredCopy, err.Error()))
		return managed.ExternalDelete{}, nil
	}
	rejected := postgresql.IsLoginRejected(err)
	if err != nil && !postgresql.IsNotFound(err) && !rejected {
		return managed.ExternalDelete{}, e.fail(mg, err)
	}
	if (noOwner || rejected) && ownerWorks(db) {
		setup.Mark(mg, failed(v1alpha1.TypeRoleReady, v1alpha1.ReasonCredentialNotReady, fmt.Sprintf("waiting for the new password of the owner of PGDatabase %q", db.GetName())))
		return managed.ExternalDelete{}, nil
	}
	if waits {
		setup.Mark(mg, failed(v1alpha1.TypeRoleReady, v1alpha1.ReasonInUse, fmt.Sprintf("waiting for the deletion of PGDatabase %q", db.GetName())))
		return managed.ExternalDelete{}, nil
	}
	kept, err := e.instance.DropRole(ctx, c)
	if err != nil {
		return managed.ExternalDelete{}, e.fail(mg, err)
	}
	if kept != nil {
		e.recorder.Event(mg, event.Event{Type: event.TypeWarning, Reason: reasonRoleKept, Message: kept.String()})
	}
	return managed.ExternalDelete{}, nil
}

// ownerWorks reports whether the owner of a database could log in so far. If its credential does
// not work now, a rotation is not complete, or OpenBao does not answer. Otherwise, the deletion
// does not wait for it, and the role stays without LOGIN.
func ownerWorks(db *v1alpha1.PGDatabase) bool {
	return db != nil && db.GetCondition(xpv2.TypeSynced).Status == corev1.ConditionTrue && db.GetCondition(v1alpha1.TypeRoleReady).Status == corev1.ConditionTrue
}

// droppedWith reports whether the database of a login that is being deleted is dropped, too. A composite
// that is deleted can delete its PGDatabase after the login and the credential of the owner.
func droppedWith(mg *v1alpha1.PGLogin, db *v1alpha1.PGDatabase) bool {
	of, with := metav1.GetControllerOf(mg), metav1.GetControllerOf(db)
	together := of != nil && with != nil && of.UID == with.UID && mg.GetAnnotations()[commonv1alpha1.AnnotationRemoved] == ""
	return db.Spec.ForProvider.DeletionPolicy == commonv1alpha1.DeletionDelete && (meta.WasDeleted(db) || together)
}

// held returns the reservation for the record of this object, and false if it has none. It also
// returns the PGDatabase, or nil if that does not exist.
func (e *external) held(ctx context.Context, mg *v1alpha1.PGLogin) (postgresql.Reservation, *v1alpha1.PGDatabase, bool, error) {
	db, err := e.database(ctx, mg)
	if err != nil {
		return postgresql.Reservation{}, nil, false, err
	}
	if db != nil && !ptr.Equal(db.GetProviderConfigReference(), mg.GetProviderConfigReference()) {
		db = nil // Its credential is for another server.
	}
	role, database := mg.Spec.ForProvider.Role, ""
	if db != nil {
		database = pgdatabase.DatabaseOf(db)
	}
	// Without the PGDatabase, nothing in its database can change, so its name does not matter.
	c := postgresql.Reservation{Names: postgresql.Names{Database: cmp.Or(database, role), Role: role}, DeletionPolicy: string(mg.Spec.ForProvider.DeletionPolicy)}
	f, err := e.instance.Observe(ctx, c.Names)
	if err != nil || f.RoleRecord == nil || f.RoleRecord.State == postgresql.StateRetained || !e.holds(f.RoleRecord, mg.GetUID()) {
		return c, db, false, err
	}
	c.Owner = f.RoleRecord.Owner
	return c, db, true, nil
}
