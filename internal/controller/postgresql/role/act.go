package role

import (
	"context"
	"errors"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// This file has the steps that PGDatabases and PGLogins share in Update, which give a role its password,
// and then those of Delete. An object only drops or retains what it holds: rows in the ownership registry
// that contain its UID.

// Update calls act and observes the result, so that Ready is correct without another reconcile. If the
// previous login must end now (mustEndAccess), because the new one was just delivered, both run once more.
func Update[T setup.Object](ctx context.Context, mg T, e managed.TypedExternalClient[T], act func() error, mustEndAccess func() bool) error {
	actAndObserve := func() error {
		if err := act(); err != nil {
			return err
		}
		o, err := e.Observe(ctx, mg)
		if err == nil && !o.ResourceUpToDate {
			setup.Mark(mg, setup.NotReady(v1alpha1.ReasonPending, "it still differs after an update: "+o.Diff))
		}
		return err
	}
	if err := actAndObserve(); err != nil {
		return err
	}
	if mustEndAccess() {
		return actAndObserve()
	}
	return nil
}

// EndAccessFirst is the observation that makes the runtime call Update, for EndAccess.
var EndAccessFirst = managed.ExternalObservation{ResourceExists: true, Diff: "previous login"}

// EndAccess revokes both roles after a leak. After a rotation, it gives the previous login its deadline,
// or revokes it. It is the first step of an update, and needs no password.
func (c *Client) EndAccess(ctx context.Context, mg setup.Object, f *Facts) error {
	due := f.dueTransition(mg)
	switch due {
	case none:
		return nil
	case revokeLeaked:
		if err := c.RevokeRoles(ctx, f.Reservation); err != nil {
			f.Credential = &Credential{Missing: err} // Set no new password, because a remaining session could change it.
			return err
		}
		return c.Server.RecordLeak(ctx, f.Reservation, specOf(mg).reportedLeak())
	}
	previous := f.previous
	// Before an overlap begins, rule out a stale cache: it would make the current login look like the previous one.
	if !previous.overlapStored && f.Credential.CheckCurrent != nil {
		if err := f.Credential.CheckCurrent(ctx); err != nil {
			return err
		}
	}
	r, _ := f.Role(previous.Name)
	if due == storeDeadline {
		return c.Server.Expire(ctx, r, previous.start, previous.deadline())
	}
	return c.Server.Revoke(ctx, r)
}

// RevokeRoles revokes a role and its second login, unless that has another owner.
func (c *Client) RevokeRoles(ctx context.Context, r postgresql.Reservation) (err error) {
	for _, login := range r.Logins() {
		failure := c.Server.Revoke(ctx, login)
		if secondHasOtherOwner := login.Role != r.Role && errors.Is(failure, postgresql.ErrConflict); !secondHasOtherOwner {
			err = errors.Join(err, failure)
		}
	}
	return err
}

// RevokeReplaced revokes a role that gets a new password while secondLogin.overlap is 0s, because its
// sessions could set the previous password again. It gets LOGIN back together with the new password.
// A role without a second login has no overlap setting, and is not revoked here.
func (c *Client) RevokeReplaced(ctx context.Context, mg setup.Object, f *Facts) error {
	r, server := f.Role(f.Credential.Login)
	hasZeroOverlap := specOf(mg).SecondLogin.KeepsUsername()
	registered := server.Role != nil && server.RoleRow != nil
	hasNewCredential := f.Credential.Issued() && !f.proven()
	if !hasZeroOverlap || !registered || !hasNewCredential {
		return nil
	}
	password, err := f.Credential.ReadIfLatest(ctx)
	if err != nil {
		return err
	}
	// Only revoke if the server rejects the password, because a new version can have the same one.
	switch err := c.Server.LogIn(ctx, postgresql.Credential{Username: r.Role, Password: password}, r.Database); {
	case errors.Is(err, postgresql.ErrPasswordRejected):
		// This repeats the revocation of an interrupted attempt, which can have missed a starting session.
		return c.Server.Revoke(ctx, r)
	case errors.Is(err, postgresql.ErrUnreachable), errors.Is(err, postgresql.ErrTooManyConnections):
		return err
	}
	return nil // The password works, or the login has failed because of drift that later steps repair.
}

// PasswordToSet returns the RoleSpec.Password for a role: the current password, or "" to keep the one that
// the role has. A role that regains access gets the current password, because its earlier one must not work.
func (f *Facts) PasswordToSet(ctx context.Context, name string) (string, error) {
	_, server := f.Role(name)
	if isNew := server.Role == nil; isNew {
		return f.Credential.Read(ctx)
	}
	if name != f.Credential.Login { // The current credential is not for this role.
		return "", nil
	}
	revoked := !server.Role.Login
	reused := server.Role.ValidUntil != nil && !f.proven() // A rotation returns to a role whose password has a deadline.
	if revoked || reused {
		return f.Credential.ReadIfLatest(ctx)
	}
	return "", nil
}

// ApplyCredential applies the second login, proves the current password with logIn, and records its version
// in the registry. The role only gets that password if the server rejects it.
func (c *Client) ApplyCredential(ctx context.Context, mg setup.Object, f *Facts, logIn func(r postgresql.Reservation, password string) error) error {
	if err := c.applySecondLogin(ctx, mg, f); err != nil {
		return err
	}
	if !f.Credential.Issued() {
		return nil
	}
	password, err := f.Credential.Read(ctx)
	if err != nil {
		return err
	}
	r, _ := f.Role(f.Credential.Login)
	err = logIn(r, password)
	if errors.Is(err, postgresql.ErrPasswordRejected) {
		if err = c.replacePassword(ctx, mg, f); err == nil {
			err = logIn(r, password)
		}
	}
	if err != nil {
		return err
	}
	return c.Server.RecordCredential(ctx, r, f.Credential.Version.ID, f.Credential.Version.KV.Version)
}

// applySecondLogin updates the second login if it exists, and creates it for its first password.
func (c *Client) applySecondLogin(ctx context.Context, mg setup.Object, f *Facts) (err error) {
	name := f.Reservation.Second
	if needed := f.Server.Second != nil && (f.Server.Second.Role != nil || f.Credential.Login == name); !needed {
		return nil
	}
	spec := f.RoleSpec(mg, name)
	if spec.Password, err = f.PasswordToSet(ctx, name); err != nil {
		return err
	}
	return c.Server.EnsureSecondLogin(ctx, f.Reservation.SecondLogin(), spec)
}

// replacePassword sets the current password after the server has rejected it. A member of the role can
// have set another one and opened sessions with it, so these end first.
func (c *Client) replacePassword(ctx context.Context, mg setup.Object, f *Facts) (err error) {
	r, server := f.Role(f.Credential.Login)
	spec := f.RoleSpec(mg, r.Role)
	if spec.Password, err = f.Credential.ReadIfLatest(ctx); err != nil {
		return err
	}
	if server.Role != nil && server.Role.HasMembers {
		if err := c.Server.Revoke(ctx, r); err != nil {
			return err
		}
	}
	return c.Server.EnsureRole(ctx, r, spec)
}

// reasonRoleKept is the reason of the event for a role that could not be dropped.
const reasonRoleKept event.Reason = "RoleKept"

// Retains reports whether the object is being deleted and keeps its external resource. That needs
// neither the provider config nor the server.
func Retains(mg setup.Object) bool {
	return meta.WasDeleted(mg) && specOf(mg).deletionPolicy != commonv1alpha1.DeletionDelete
}

// MustDrop reports whether a deleted object still has a role or database to drop. The callback held
// returns them, or nil. If the deletion policy keeps them, MustDrop calls retain and returns false.
func (c *Client) MustDrop(ctx context.Context, mg setup.Object,
	held func() (*postgresql.Reservation, error), retain func(context.Context, postgresql.Reservation) error,
) (bool, error) {
	// While its composite is alive, Crossplane creates the object again, so nothing is dropped or retained.
	alive, err := c.Owners.Alive(ctx, mg)
	var r *postgresql.Reservation
	if err == nil && !alive {
		r, err = held()
	}
	if !Retains(mg) {
		return r != nil, err
	}
	// The external resource stays in any case, so no error may block the deletion of the object.
	if r != nil {
		_ = retain(ctx, *r)
	}
	return false, nil
}

// Held returns the reservation for the registry rows that the object holds, or nil if there are none.
func (c *Client) Held(ctx context.Context, mg setup.Object) (*postgresql.Reservation, error) {
	f, err := c.Server.Observe(ctx, c.Names)
	if err != nil {
		return nil, err
	}
	for _, row := range []*postgresql.RegistryRow{f.RoleRow, f.DatabaseRow} {
		if c.Holds(mg, row) && row.State != postgresql.StateRetained {
			return &postgresql.Reservation{Names: c.Names, Owner: row.Owner}, nil
		}
	}
	return nil, nil
}

// Holds reports whether a registry row has the UID of the object as its holder. The owner in the
// row is no proof: it may already be deleted, and users can forge owner references.
func (c *Connector) Holds(mg setup.Object, row *postgresql.RegistryRow) bool {
	return row != nil && row.Owner.ControlPlane == c.ControlPlane && row.Owner.Holder == string(mg.GetUID())
}

// Drop drops the roles of an object. It sends an event for a role that must stay.
func (c *Client) Drop(ctx context.Context, mg setup.Object, r postgresql.Reservation) error {
	for _, login := range r.Logins() {
		kept, err := c.Server.DropRole(ctx, login)
		switch {
		case login.Role == r.Second && errors.Is(err, postgresql.ErrConflict): // Skip a second login with another owner.
		case err != nil:
			return err
		case kept != nil:
			c.Recorder.Event(mg, event.Event{Type: event.TypeWarning, Reason: reasonRoleKept, Message: kept.String()})
		}
	}
	return nil
}
