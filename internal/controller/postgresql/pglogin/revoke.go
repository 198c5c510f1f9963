package pglogin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// This file ends the access of a login that is removed, expired or demoted. That is the first step of
// a reconcile: Observe calls dueRevocation, and Update calls revoke. Disabling the roles of the login
// needs no password, no Secret and no session in the database.

// reasonGrantsRemain is the reason of the event for roles that a login with the access Owner may have let in.
const reasonGrantsRemain event.Reason = "GrantsRemain"

// removed reports whether the composite no longer has this login. The composite deletes the object
// only when Ready has the reason Deleting, which Observe sets after the access has ended.
func removed(mg *v1alpha1.PGLogin) bool {
	return mg.GetAnnotations()[commonv1alpha1.AnnotationRemoved] != "" && mg.Spec.ForProvider.DeletionPolicy == commonv1alpha1.DeletionDelete
}

func expired(mg *v1alpha1.PGLogin, at time.Time) bool {
	return mg.Spec.ForProvider.ValidUntil != nil && !at.Before(mg.Spec.ForProvider.ValidUntil.Time)
}

// demoted reports whether the role must lose privileges. It stays without LOGIN until it has.
func demoted(mg *v1alpha1.PGLogin, f *postgresql.Facts) bool {
	return f.Exceeds(postgresql.Access(mg.Spec.ForProvider.Access))
}

func hasAccess(f *postgresql.Facts) bool {
	return f.Role.HasAccess() || f.Second != nil && f.Second.Role.HasAccess()
}

// dueRevocation returns the facts for revoke, or nil if the login has no access that must end. It also
// returns nil for a role that was replaced or has another owner, which is not the provider's to change.
func (e *external) dueRevocation(ctx context.Context, mg *v1alpha1.PGLogin, server *postgresql.Facts) (f *role.Facts, err error) {
	mustEnd := removed(mg) || expired(mg, server.Time) || demoted(mg, server)
	mayHaveAccess := hasAccess(server) || hadOwnerAccess(server)
	if !mustEnd || !mayHaveAccess {
		return nil, nil
	}
	f = &role.Facts{Server: server}
	switch {
	case e.Holds(mg, server.RoleRow): // The registry records the role for this object.
		f.Reservation = postgresql.Reservation{Names: e.Names, Owner: server.RoleRow.Owner}
	case e.checkDatabase(mg, server) == nil: // The database is the right one, so the check below decides whether this object can adopt the role.
		if f.Reservation, err = e.Reservation(ctx, mg, server); err != nil {
			return nil, err
		}
	default: // Nothing connects the role to this object.
		return nil, nil
	}
	if err := server.Check(postgresql.KindRole, f.Reservation); errors.Is(err, postgresql.ErrIdentityChanged) || errors.Is(err, postgresql.ErrConflict) {
		return nil, nil
	}
	return f, nil
}

// hadOwnerAccess reports whether the registry records the access Owner for the login. Its user can have
// set the password of the owner role, and so keeps access even when the login is disabled.
func hadOwnerAccess(f *postgresql.Facts) bool {
	return f.RoleRow != nil && f.RoleRow.Access == postgresql.AccessOwner
}

// revoke ends the access of both roles of the login, and any access that it gained to the owner role.
func (e *external) revoke(ctx context.Context, f *role.Facts) error {
	if err := e.RevokeRoles(ctx, f.Reservation); err != nil {
		return err
	}
	if !hadOwnerAccess(f.Server) {
		return nil
	}
	if err := e.secureOwnerRole(ctx); err != nil {
		return fmt.Errorf("role %q is disabled, but its user may still have access as the owner role %q: %w", e.Names.Role, role.NamesOf(e.database).Role, err)
	}
	return e.instance.ForgetAccess(ctx, f.Reservation) // hadOwnerAccess is false from now on.
}

// secureOwnerRole checks that the owner role still has the password that the provider gave it. If not, it
// revokes the role, which ends its sessions. If applications use that role, it then restores the password.
func (e *external) secureOwnerRole(ctx context.Context) error {
	if e.database == nil {
		return nil
	}
	names := role.NamesOf(e.database)
	f, err := e.instance.Observe(ctx, names)
	if err != nil {
		return err
	}
	if f.Database == nil || !f.Role.HasAccess() || !e.Holds(e.database, f.RoleRow) {
		return nil
	}
	current, err := e.Credential(ctx, e.database, nil)
	if err != nil {
		return err
	}
	password, err := issuedPassword(ctx, current, f.RoleRow)
	if err != nil {
		return err
	}
	err = e.instance.LogIn(ctx, postgresql.Credential{Username: names.Role, Password: password}, names.Database)
	if err == nil {
		return nil // The password is unchanged.
	}
	if !errors.Is(err, postgresql.ErrPasswordRejected) {
		return err
	}
	r := postgresql.Reservation{Names: names, Owner: f.RoleRow.Owner}
	if err := e.instance.Revoke(ctx, r); err != nil {
		return err
	}
	if current.Login != names.Role {
		return nil // Applications have rotated to the second login, so the owner role stays revoked.
	}
	return e.instance.EnsureRole(ctx, r, postgresql.RoleSpec{ConnectionLimit: f.Role.ConnectionLimit, Password: password})
}

// issuedPassword returns the password that the provider gave the owner role, whose registry row is given.
// After a rotation, the current credential of the PGDatabase is that of its second login.
func issuedPassword(ctx context.Context, current *role.Credential, owner *postgresql.RegistryRow) (string, error) {
	switch {
	case current.Login == owner.Name || !current.Issued(): // Without a password, the read returns why it is missing.
		return current.ReadIfLatest(ctx)
	case current.Earlier != nil && owner.KVVersion > 0: // The source keeps earlier versions.
		return current.Earlier(ctx, owner.KVVersion)
	}
	return "", role.Errorf(v1alpha1.ReasonInUse, "the provider cannot check the password of this previous login: end it, or wait for its deadline")
}

// warnOfGrants names the other roles with access to the database, after a login that could grant it
// was revoked. The event is for the PGDatabase, which outlives the login.
func (e *external) warnOfGrants(ctx context.Context, f *role.Facts) {
	if couldGrant := f.Server.Exceeds(postgresql.AccessReadWrite); e.database == nil || !couldGrant {
		return
	}
	others, err := e.instance.OtherGrantees(ctx, f.Reservation)
	others = slices.DeleteFunc(others, func(name string) bool { return slices.Contains(e.Config.Server.ConnectRoles, name) })
	if err == nil && len(others) > 0 {
		e.Recorder.Event(e.database, event.Event{Type: event.TypeWarning, Reason: reasonGrantsRemain, Message: fmt.Sprintf(
			"Role %q has lost the access Owner. Roles %q can still connect: revoke CONNECT from those that you do not expect", e.Names.Role, others)})
	}
}

// markExpired reports a login whose access has ended as specified.
func markExpired(mg *v1alpha1.PGLogin) {
	mg.Status.AtProvider.PreviousLogin = nil
	message := "the login expired at " + mg.Spec.ForProvider.ValidUntil.UTC().Format(time.RFC3339)
	setup.Mark(mg, setup.Condition(xpv2.TypeReady, corev1.ConditionTrue, v1alpha1.ReasonExpired, message),
		role.Failed(v1alpha1.TypeRoleReady, v1alpha1.ReasonExpired, message), role.Failed(v1alpha1.TypeLoginVerified, v1alpha1.ReasonExpired, message))
}

// expiresSoon reports whether a regular poll would end the sessions of a login too late.
func (c *connector) expiresSoon(mg *v1alpha1.PGLogin) bool {
	return expired(mg, time.Now().Add(2*c.PollInterval)) && mg.GetCondition(xpv2.TypeReady).Reason != v1alpha1.ReasonExpired
}
