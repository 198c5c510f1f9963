package pglogin

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// This file creates, updates and deletes the role of a login. Only the owner role of the database can
// grant and revoke its privileges, so these steps log in with the credential of the PGDatabase.

func (e *external) Create(ctx context.Context, mg *v1alpha1.PGLogin) (managed.ExternalCreation, error) {
	return managed.ExternalCreation{}, fail(mg, e.act(ctx, mg, e.facts))
}

// Update applies the spec. If Observe has found access that must end, it has read nothing else. Update
// then revokes the login first, and observes again to get the facts.
func (e *external) Update(ctx context.Context, mg *v1alpha1.PGLogin) (managed.ExternalUpdate, error) {
	if f := e.revocation; f != nil {
		if err := e.revoke(ctx, f); err != nil {
			return managed.ExternalUpdate{}, fail(mg, err)
		}
		e.warnOfGrants(ctx, f)
		switch o, err := e.Observe(ctx, mg); {
		case err != nil:
			return managed.ExternalUpdate{}, err
		case o.ResourceUpToDate:
			return managed.ExternalUpdate{}, nil
		case e.revocation != nil: // This Observe has found access again.
			return managed.ExternalUpdate{}, fail(mg, role.Errorf(v1alpha1.ReasonInUse, "role %q has regained its access", e.Names.Role))
		}
	}
	act := func() error { return fail(mg, e.act(ctx, mg, e.facts)) } // Each Observe in role.Update replaces e.facts.
	mustActAgain := func() bool { return e.facts.MustEndAccess(mg) }
	return managed.ExternalUpdate{}, role.Update(ctx, mg, e, act, mustActAgain)
}

// act ends access that is due, and applies the spec unless it is blocked. Without a password, it only
// applies a demotion: a spec with fewer privileges than the role has.
func (e *external) act(ctx context.Context, mg *v1alpha1.PGLogin, f *role.Facts) error {
	// A demoted role is revoked even without LOGIN: an interrupted attempt can have left a starting session.
	if f.Leaked(mg) || demoted(mg, f.Server) {
		if err := e.revoke(ctx, f); err != nil {
			return err
		}
	}
	accessErr := e.EndAccess(ctx, mg, f)
	if canApply := f.Blocked == nil && (f.Credential.Issued() || demoted(mg, f.Server)); !canApply {
		return accessErr
	}
	return errors.Join(accessErr, e.apply(ctx, mg, f))
}

// apply creates or changes the roles and their privileges. The client checks the owner of each role,
// and changes only what differs.
func (e *external) apply(ctx context.Context, mg *v1alpha1.PGLogin, f *role.Facts) error {
	e.ForgetVerification(mg)
	if err := e.RevokeReplaced(ctx, mg, f); err != nil {
		return err
	}
	databaseOwner, err := e.ownerCredential(ctx)
	if err != nil {
		return err
	}
	spec := loginSpec(mg, f)
	if f.Server, err = e.instance.Observe(ctx, e.Names); err != nil { // A role can have lost LOGIN above.
		return err
	}
	if spec.Password, err = f.PasswordToSet(ctx, e.Names.Role); err != nil {
		return err
	}
	// ErrLoginAtLimit means that the role is applied, but the grants wait for a free connection of the owner role.
	// That must not delay a new password, unless the role must lose privileges first.
	ensureErr := e.instance.EnsureLogin(ctx, f.Reservation, spec, databaseOwner)
	grantsCanWait := errors.Is(ensureErr, postgresql.ErrLoginAtLimit) && !demoted(mg, f.Server)
	if ensureErr != nil && !grantsCanWait {
		return ensureErr
	}
	if !f.Credential.Issued() { // A demotion without a password ends here.
		return ensureErr
	}
	credentialErr := e.ApplyCredential(ctx, mg, f, func(r postgresql.Reservation, password string) error {
		return e.instance.LogIn(ctx, postgresql.Credential{Username: r.Role, Password: password}, r.Database)
	})
	return cmp.Or(ensureErr, credentialErr) // Grants that wait still fail the update, so it is repeated.
}

// ownerCredential returns the current credential of the PGDatabase.
func (e *external) ownerCredential(ctx context.Context) (postgresql.Credential, error) {
	c, err := e.Credential(ctx, e.database, nil)
	if err != nil {
		return postgresql.Credential{}, err
	}
	password, err := c.Read(ctx)
	return postgresql.Credential{Username: c.Login, Password: password}, err
}

// Delete revokes the access of the login, then its privileges, and then drops its role. A step that must
// wait only sets a condition: the role stays, so the runtime calls Delete again.
func (e *external) Delete(ctx context.Context, mg *v1alpha1.PGLogin) (managed.ExternalDelete, error) {
	r, err := e.Held(ctx, mg)
	if r == nil { // Nothing is registered for this object, or the read has failed.
		return managed.ExternalDelete{}, err
	}
	if err := e.revokeForDeletion(ctx, mg, *r); err != nil {
		return managed.ExternalDelete{}, fail(mg, e.handleFailedRevocation(ctx, mg, *r, err))
	}
	return managed.ExternalDelete{}, fail(mg, e.dropRole(ctx, mg, *r))
}

// revokeForDeletion revokes the access of the login, and its privileges if the database stays.
func (e *external) revokeForDeletion(ctx context.Context, mg *v1alpha1.PGLogin, r postgresql.Reservation) error {
	if err := e.RevokeRoles(ctx, r); err != nil {
		return err
	}
	if e.database == nil || droppedWith(mg, e.database) {
		return nil
	}
	return e.revokePrivileges(ctx, mg, r)
}

// handleFailedRevocation waits, retains the role, drops it anyway, or returns the error of revokeForDeletion.
func (e *external) handleFailedRevocation(ctx context.Context, mg *v1alpha1.PGLogin, r postgresql.Reservation, err error) error {
	db := e.database
	databaseMissing := errors.Is(err, postgresql.ErrNotFound)
	ownerLoginFailed := errors.Is(err, postgresql.ErrLoginRejected) || group.ReasonOf(err) == v1alpha1.ReasonCredentialNotReady
	ownerWasReady := db != nil && role.IsTrue(db, xpv2.TypeSynced) && role.IsTrue(db, v1alpha1.TypeRoleReady)
	switch {
	case errors.Is(err, postgresql.ErrRestoredCopy): // Wait: this cluster is a restored copy, and must not change the server.
		setup.Report(mg, e.Recorder, role.Failed(v1alpha1.TypeRoleReady, v1alpha1.ReasonRestoredCopy, err.Error()))
		return nil
	case errors.Is(err, postgresql.ErrIdentityChanged) && removed(mg):
		// Another role has this name now, and must not be dropped. The login is no longer in the spec of its
		// composite, so users cannot set the policy Retain for it. The provider retains it for them.
		return e.instance.RetainRole(ctx, r)
	case ownerLoginFailed && ownerWasReady: // Wait: a rotation is not complete, or OpenBao does not answer.
		message := fmt.Sprintf("waiting for the new password of the owner of PGDatabase %q", db.GetName())
		setup.Mark(mg, role.Failed(v1alpha1.TypeRoleReady, v1alpha1.ReasonCredentialNotReady, message))
		return nil
	case ownerLoginFailed && !ownerWasReady, databaseMissing: // The privileges cannot be revoked. Try to drop the role anyway.
		return e.dropRole(ctx, mg, r)
	default:
		return err
	}
}

// dropRole drops the role. A role that still has privileges stays, without LOGIN. If the database is
// dropped, too, the privileges disappear with it, so the role waits for that.
func (e *external) dropRole(ctx context.Context, mg *v1alpha1.PGLogin, r postgresql.Reservation) error {
	if db := e.database; db != nil && droppedWith(mg, db) {
		setup.Mark(mg, role.Failed(v1alpha1.TypeRoleReady, v1alpha1.ReasonInUse, fmt.Sprintf("waiting for the deletion of PGDatabase %q", db.GetName())))
		return nil
	}
	return e.Drop(ctx, mg, r)
}

// revokePrivileges logs in as the owner role, the only one that can revoke the privileges of the login.
func (e *external) revokePrivileges(ctx context.Context, mg *v1alpha1.PGLogin, r postgresql.Reservation) error {
	if mg.Spec.ForProvider.Access == v1alpha1.AccessOwner {
		_ = e.secureOwnerRole(ctx) // This must not block a deletion. The PGDatabase also verifies its password.
	}
	owner, err := e.ownerCredential(ctx)
	if err != nil {
		return err
	}
	return e.instance.RevokePrivileges(ctx, r, owner)
}

// droppedWith reports whether the database of a login that is being deleted is dropped, too. If their
// composite is deleted, the deletion of the PGDatabase may not have begun yet.
func droppedWith(mg *v1alpha1.PGLogin, db *v1alpha1.PGDatabase) bool {
	ofLogin, ofDatabase := metav1.GetControllerOf(mg), metav1.GetControllerOf(db)
	sameComposite := ofLogin != nil && ofDatabase != nil && ofLogin.UID == ofDatabase.UID
	// A composite that only removes the login sets this annotation first.
	compositeDeleted := sameComposite && mg.GetAnnotations()[commonv1alpha1.AnnotationRemoved] == ""
	return db.Spec.ForProvider.DeletionPolicy == commonv1alpha1.DeletionDelete && (meta.WasDeleted(db) || compositeDeleted)
}

// fail adds the reason to an error, and sets it as the reason of RoleReady.
func fail(mg *v1alpha1.PGLogin, err error) error {
	if err != nil {
		setup.Mark(mg, role.Failed(v1alpha1.TypeRoleReady, group.ReasonOf(err), err.Error()))
	}
	return connect.WithReason(err, group.ReasonOf(err))
}
