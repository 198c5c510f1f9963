package pgdatabase

import (
	"context"
	"errors"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
)

// This file ends the access of a previous owner, and of the previous login: the role that applications
// used before a rotation. Its password keeps working for a grace period, called the overlap.

// reasonLoginsRevoked is the reason of the event for the logins that an adoption has ended.
const reasonLoginsRevoked event.Reason = "LoginsRevoked"

// revoke ends the access of a previous owner and of a replaced password. Neither waits for the other.
func (e *external) revoke(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) error {
	revoked, err := e.instance.RevokePredecessor(ctx, f.Reservation, f.Server)
	if err == nil && len(revoked) > 0 {
		e.Recorder.Event(mg, event.Normal(reasonLoginsRevoked, fmt.Sprintf("Ended the logins and sessions of the previous owner: roles %q", revoked)))
	}
	return errors.Join(err, e.revokeReplaced(ctx, mg, f))
}

// previousToEnd returns the previous login if its deadline has passed, or is not that on the server.
// It gets its first deadline only while the Secret has the current credential.
func previousToEnd(mg *v1alpha1.PGDatabase, f *facts) *v1alpha1.PreviousLogin {
	p := f.PreviousLogin(mg)
	if p == nil || p.ValidUntil == nil {
		return nil
	}
	_, server := f.Role(p.Name)
	switch stored, v := server.Role.ValidUntil, f.Verification; {
	case server.RoleRow == nil || server.RoleRow.Owner != f.Reservation.Owner: // It is adopted first.
	case stored == nil && (v == nil || v.LoginCheck.Reason != v1alpha1.ReasonPassed):
	case stored == nil, stored.Unix() != p.ValidUntil.Unix(), !p.ValidUntil.After(f.Server.Time):
		return p
	}
	return nil
}

// endPrevious stores the deadline of the previous login, or revokes it by the clock of the server.
func (e *external) endPrevious(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) error {
	p := previousToEnd(mg, f)
	if p == nil {
		return nil
	}
	r, server := f.Role(p.Name)
	if server.Role.ValidUntil == nil { // With an outdated credential, this would be the current login.
		if _, err := f.Credential.ReadCurrent(ctx); err != nil {
			return err
		}
	}
	if p.ValidUntil.After(f.Server.Time) {
		return e.instance.Expire(ctx, r, p.ValidUntil.Add(-role.Overlap(mg)), p.ValidUntil.Time)
	}
	return e.instance.Revoke(ctx, r)
}

// revokeReplaced revokes a role whose password is replaced without an overlap, because its sessions
// could set the previous password again. It gets LOGIN back together with the new password. A role
// without LOGIN is revoked again: an interrupted attempt can have left a session that is still starting.
func (e *external) revokeReplaced(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) error {
	r, server := f.Role(f.Credential.Login)
	if role.Overlap(mg) != 0 || !f.Credential.Issued() || server.Role == nil ||
		server.RoleRow == nil || server.RoleRow.CredentialVersion == f.Credential.Version.ID {
		return nil
	}
	password, err := f.Credential.ReadCurrent(ctx)
	if err != nil {
		return err
	}
	// A new version can have the same password. The server checks that before anything that the
	// later steps repair.
	switch _, err := e.instance.LogIn(ctx, postgresql.Credential{Username: r.Role, Password: password}, r.Database); {
	case errors.Is(err, postgresql.ErrPasswordRejected):
		return e.instance.Revoke(ctx, r)
	case errors.Is(err, postgresql.ErrUnreachable), errors.Is(err, postgresql.ErrTooManyConnections):
		return err
	}
	return nil
}
