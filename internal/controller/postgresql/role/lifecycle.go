package role

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// This file has the life cycle of a credential. Rotations alternate between two roles, so a PGDatabase
// or PGLogin has a current credential and at most one previous one. The overlap is the time in which
// both work, so that applications can switch without an outage.
//
//	issued ---> proven ---> delivered ---> superseded ---> revoked
//	               |            |                             ^
//	               +------------+-----------------------------+
//	                     a leak, or the overlap 0s
//
//	issued      its source, a BaoSecret or Secret, has a new version
//	proven      its role has logged in with it, and the registry has the version
//	delivered   the Secret of the login check has it
//	superseded  the next one is delivered, and the role has a deadline: the end of the overlap
//	revoked     the role has neither LOGIN nor a session, and its password is expired
//
// Each state follows from the server and the Secrets, so a reconcile can be interrupted anywhere.
// The controllers prove a credential. EndAccess supersedes and revokes it.

// A transition is the next step that ends access.
type transition int

const (
	none transition = iota
	// revokeLeaked revokes both roles.
	revokeLeaked
	// supersede stores or shortens the deadline of the previous login.
	supersede
	// revokePrevious ends the overlap.
	revokePrevious
)

// reasonPreviousInUse is the reason of the event for a previous login that is overdue.
const reasonPreviousInUse event.Reason = "PreviousLoginInUse"

// EndAccessFirst is the observation that makes the runtime call Update, for EndAccess.
var EndAccessFirst = managed.ExternalObservation{ResourceExists: true, Diff: "previous login"}

// GatherCredentials reads the current credential, and the previous login with its users. If the
// password cannot be read, it returns the error, but the facts still suffice for EndAccess. It writes
// into the status which access has ended, because Report does not run after an error.
func (c *Client) GatherCredentials(ctx context.Context, mg setup.Object, f *Facts) (err error) {
	status, r := specOf(mg).status, f.Reservation
	status.LeakedAt = f.lastLeak()
	proven := map[string]string{} // Role names, by the password version with which they have logged in.
	for _, server := range []*postgresql.Facts{f.Server.Second, f.Server} {
		if server != nil && server.RoleRow != nil {
			proven[server.RoleRow.CredentialVersion] = server.RoleRow.Name
		}
	}
	if f.Credential, err = c.Credential(ctx, mg, proven); err != nil {
		f.Credential = &Credential{Missing: err}
	}
	if r.Second == "" {
		return err
	}
	status.Login = cmp.Or(status.Login, f.lastLogin())
	other := r.Second // The role that does not have the current credential.
	if cmp.Or(f.Credential.Login, status.Login) == r.Second {
		other = r.Role
	}
	if _, server := f.Role(other); server.Role.HasAccess() && server.RoleRow != nil {
		f.previous = c.gatherPrevious(ctx, mg, other, server)
	} else {
		status.PreviousLogin = nil
	}
	return err
}

// lastLogin returns the role that last logged in with a new password, so that an adopted database
// keeps its user name.
func (f *Facts) lastLogin() string {
	first, second := f.Server, f.Server.Second
	works := func(f *postgresql.Facts) bool { return f.Role != nil && f.Role.Login && f.RoleRow != nil }
	if !works(second) || works(first) && first.RoleRow.CredentialTime.After(second.RoleRow.CredentialTime) {
		return f.Reservation.Role
	}
	return f.Reservation.Second
}

// leakedAt returns the last leak in the spec or the status of the object, or nil.
func (s spec) leakedAt() *metav1.Time {
	if s.SecondLogin == nil {
		return nil
	}
	return commonv1alpha1.Latest(s.SecondLogin.LeakedAt, s.status.LeakedAt)
}

// lastLeak returns the last leak for which both roles were revoked, or nil.
func (f *Facts) lastLeak() *metav1.Time {
	if row := f.Server.RoleRow; row != nil && row.LeakedAt != nil {
		return statusTime(*row.LeakedAt)
	}
	return nil
}

// owns reports whether a role is registered for the object. Other roles are adopted first.
func (f *Facts) owns(server *postgresql.Facts) bool {
	return server != nil && server.RoleRow != nil && server.RoleRow.Owner == f.Reservation.Owner
}

// proven reports whether the current credential has logged in before.
func (f *Facts) proven() bool {
	_, login := f.Role(f.Credential.Login)
	return login.Role != nil && login.RoleRow != nil && login.RoleRow.CredentialVersion == f.Credential.Version.ID
}

// delivered reports whether this reconcile has found the current credential in the Secret.
func (f *Facts) delivered() bool {
	return f.Verification != nil && f.Verification.secretWorks() && f.Credential.Issued()
}

// next returns the transition that is due, by the clock of the server. The first case that matches applies.
func (f *Facts) next(mg setup.Object) transition {
	switch {
	case !f.owns(f.Server) || errors.Is(f.Blocked, postgresql.ErrRestoredCopy): // The object must not change the roles.
		return none
	case commonv1alpha1.Later(specOf(mg).leakedAt(), f.lastLeak()):
		return revokeLeaked
	case f.previous == nil || !f.owns(f.previous.server):
		return none
	}
	previous, now := f.previous, f.Server.Time
	overlap := previous.status(f.delivered())
	minOverlapOver := overlap.KeptUntil != nil && !overlap.KeptUntil.After(now)
	switch {
	case !previous.server.Role.Login: // A session has survived a revocation, and must not get an overlap.
		return revokePrevious
	case overlap.ValidUntil == nil: // The overlap has not begun.
		return none
	case !overlap.ValidUntil.After(now), minOverlapOver && previous.unused && IsTrue(mg, v1alpha1.TypeLoginVerified):
		return revokePrevious
	case !previous.superseded || overlap.ValidUntil.Unix() != previous.server.Role.ValidUntil.Unix(): // The server lacks the deadline.
		return supersede
	}
	return none
}

// MustEndAccess reports whether EndAccess has something to do. The facts can be incomplete.
func (f *Facts) MustEndAccess(mg setup.Object) bool { return f.next(mg) != none }

// Leaked reports whether both roles must be revoked for a leak.
func (f *Facts) Leaked(mg setup.Object) bool { return f.next(mg) == revokeLeaked }

// EndAccess runs the transition that is due. It is the first step of an update, and needs no password.
func (c *Client) EndAccess(ctx context.Context, mg setup.Object, f *Facts) error {
	next := f.next(mg)
	switch next {
	case none:
		return nil
	case revokeLeaked:
		if err := c.RevokeRoles(ctx, f.Reservation); err != nil {
			f.Credential = &Credential{Missing: err} // A remaining session could change a new password.
			return err
		}
		return c.Server.RecordLeak(ctx, f.Reservation, specOf(mg).leakedAt().Time)
	}
	p := f.previous
	if check := f.Credential.CheckCurrent; !p.superseded && check != nil {
		if err := check(ctx); err != nil { // With an outdated credential, p would be the current login.
			return err
		}
	}
	r, _ := f.Role(p.Name)
	if next == supersede {
		return c.Server.Expire(ctx, r, p.start, p.deadline())
	}
	return c.Server.Revoke(ctx, r)
}

// RevokeRoles revokes a role and its second login, unless that has another owner.
func (c *Client) RevokeRoles(ctx context.Context, r postgresql.Reservation) (err error) {
	for _, login := range r.Logins() {
		failure := c.Server.Revoke(ctx, login)
		if login.Role == r.Role || !errors.Is(failure, postgresql.ErrConflict) {
			err = errors.Join(err, failure)
		}
	}
	return err
}

// reportCredentials writes the states of both credentials into the status.
func (c *Client) reportCredentials(mg setup.Object, f *Facts) {
	status := specOf(mg).status
	if v := f.Verification; v != nil && !v.PasswordRejected && !v.withheld {
		changed := f.Credential.Issued() && status.CredentialVersion.ID != f.Credential.Version.ID
		if f.Credential.Issued() { // Otherwise, the last version that logged in stays.
			status.CredentialVersion, status.Login = f.Credential.Version, f.Credential.Login
		}
		if v.secretWorks() {
			status.LoginVerifiedSecret = v.SecretVersion
			if changed || status.LoginVerifiedTime == nil || !IsTrue(mg, v1alpha1.TypeLoginVerified) {
				status.LoginVerifiedTime = statusTime(f.Server.Time)
			}
		}
	}
	if f.previous != nil {
		wasOverdue := status.PreviousLogin != nil && status.PreviousLogin.Overdue
		if status.PreviousLogin = f.previous.status(f.delivered()); status.PreviousLogin.Overdue && !wasOverdue {
			c.Recorder.Event(mg, event.Event{Type: event.TypeWarning, Reason: reasonPreviousInUse, Message: status.PreviousLogin.Summary()})
		}
	}
}

// statusTime returns a time with the precision of a status.
func statusTime(t time.Time) *metav1.Time { return &metav1.Time{Time: t.Truncate(time.Second)} }
