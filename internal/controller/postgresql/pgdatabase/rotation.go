package pgdatabase

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
)

// defaultOverlap is the default of secondLogin.overlap.
const defaultOverlap = 24 * time.Hour

// A rotation with a second login has these steps. Each of them follows from the state on the server
// and in the status, so it can be interrupted.
//
//  1. The source of the password gets a new password for the other role.
//  2. The provider creates or enables this role, logs in, and reports the version of the password.
//     Only then can the new credential be delivered.
//  3. The Secret of the login check has the new credential: LoginVerifiedTime changes.
//  4. After the overlap, the previous login loses LOGIN.

// login returns the reservation for the role that the current password is for.
func (f *facts) login() postgresql.Reservation {
	if f.reservation.Second != "" && f.credential.login == f.reservation.Second {
		return f.reservation.SecondLogin()
	}
	return f.reservation
}

// loginFacts returns the facts of the role that the current password is for.
func (f *facts) loginFacts(server *postgresql.Facts) *postgresql.Facts {
	if f.login().Role != f.reservation.Role {
		return server.Second
	}
	return server
}

// previous returns the reservation and the role for the login of the previous credential. The role is
// nil if there is none with LOGIN.
func (f *facts) previous() (postgresql.Reservation, *postgresql.RoleFacts) {
	if f.reservation.Second == "" || !f.credential.ready() {
		return f.reservation, nil
	}
	c, other := f.reservation.SecondLogin(), f.server.Second
	if f.login().Role == c.Role {
		c, other = f.reservation, f.server
	}
	if other == nil || other.Role == nil || !other.Role.Login {
		return c, nil
	}
	return c, other.Role
}

// previousLogin returns the login of the previous credential for the status, or nil. It ends when
// the overlap is over, even if it has no sessions: an application may have no open connection, and
// still know only the previous credential.
//
// After a deletion that retained the database, the server ends the login, see expirePrevious. The
// overlap of the next object begins later, and must not promise more time.
func previousLogin(mg *v1alpha1.PGDatabase, f *facts) *v1alpha1.PreviousLogin {
	c, role := f.previous()
	if role == nil {
		return nil
	}
	p, o, overlap := &v1alpha1.PreviousLogin{Name: c.Role}, mg.Status.AtProvider, defaultOverlap
	if d := mg.Spec.ForProvider.Owner.SecondLogin.Overlap; d != nil {
		overlap = d.Duration
	}
	// The time is about the current credential only if the status has its version.
	if o.CredentialVersion.ID == f.credential.Version && isTrue(mg, v1alpha1.TypeLoginVerified) && o.LoginVerifiedTime != nil {
		until := metav1.NewTime(o.LoginVerifiedTime.Add(overlap))
		p.ValidUntil = &until
	}
	if end := role.ValidUntil; end != nil && (p.ValidUntil == nil || end.Before(p.ValidUntil.Time)) {
		until := metav1.NewTime(*end).Rfc3339Copy()
		p.ValidUntil = &until
	}
	return p
}

// lastLogin returns the role that last logged in with a new password. The next Tenant that takes over
// the database keeps its user name.
func lastLogin(n postgresql.Names, f *postgresql.Facts) string {
	second := f.Second
	if second == nil || second.Role == nil || !second.Role.Login || second.RoleRecord == nil {
		return n.Role
	}
	if f.Role != nil && f.Role.Login && f.RoleRecord != nil && f.RoleRecord.CredentialTime.After(second.RoleRecord.CredentialTime) {
		return n.Role
	}
	return n.Second
}

// expired reports whether the previous login must lose LOGIN now, by the clock of the server. The
// current login must have been verified.
func expired(mg *v1alpha1.PGDatabase, f *facts) bool {
	if f.verification == nil || f.verification.login != v1alpha1.ReasonPassed {
		return false
	}
	p := previousLogin(mg, f)
	return p != nil && p.ValidUntil != nil && !f.server.Time.Before(p.ValidUntil.Time)
}

// roleSpec returns the spec of the owner role or of the second login. Only the login of the current
// password gets LOGIN.
func roleSpec(mg *v1alpha1.PGDatabase, f *facts, role, password string) postgresql.RoleSpec {
	s := postgresql.RoleSpec{ConnectionLimit: limit(mg.Spec.ForProvider.Owner.ConnectionLimit), Password: password}
	if second := f.reservation.Second; second != "" {
		s.KeepLogin = f.credential.login != role
		if role == second {
			s.ActsAs = f.reservation.Role
		}
	}
	return s
}
