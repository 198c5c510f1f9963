package postgresql

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// A Revocation says how a role loses its login.
type Revocation struct {
	// At is when the server starts to reject the password. By default, the role loses LOGIN now.
	At time.Time
	// EndSessions also ends the sessions of the role, which otherwise stay open.
	EndSessions bool
	// Owner is the credential of the database's owner role. With it, the role also loses its
	// privileges in the database, so that it can be dropped.
	Owner Credential
}

// Revoke ends the access of a role, if it exists: first its login, then its sessions, and then its
// privileges. Each step is committed before the next one.
func (i *Instance) Revoke(ctx context.Context, r Reservation, how Revocation) error {
	var f *Facts
	err := i.write(ctx, r, func(s *session) (err error) {
		if f, err = s.facts(ctx, r.Names, false); err != nil || f.Role == nil {
			return err
		}
		return f.checkOwned(r, KindRole)
	})
	if err != nil || f.Role == nil {
		return err
	}
	if f.Role.Login {
		err = i.disableLogin(ctx, r, how.At)
	}
	if err == nil && how.EndSessions {
		err = i.inRegistry(ctx, func(s *session) error { return s.endSessions(ctx, f) })
	}
	if err != nil || f.Database == nil || how.Owner.Password == "" {
		return err
	}
	return i.changeAccess(ctx, r, LoginSpec{Owner: f.Database.Owner}, how.Owner)
}

func (i *Instance) disableLogin(ctx context.Context, r Reservation, at time.Time) error {
	attribute := "NOLOGIN"
	if !at.IsZero() {
		attribute = "VALID UNTIL " + literal(at.UTC().Format(time.RFC3339))
	}
	return i.transact(ctx, r, func(s *session, f *Facts) error {
		if err := f.checkOwned(r, KindRole); err != nil {
			return err
		}
		return s.exec(ctx, OpAlterRole, r.Role, "ALTER ROLE "+ident(r.Role)+" "+attribute)
	})
}

// endSessions ends the sessions of the role.
func (s *session) endSessions(ctx context.Context, f *Facts) error {
	if err := s.joinRole(ctx, f); err != nil {
		return err
	}
	var open bool
	err := s.scan(ctx, f.names.Role, "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE usename = $1)", []any{f.names.Role}, &open)
	if err == nil && open {
		err = s.exec(ctx, OpEndSessions, f.names.Role, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = $1", f.names.Role)
	}
	return err
}

// dependentsSQL returns the databases in which a role owns objects or has privileges, and the
// catalogs of its shared objects.
const dependentsSQL = `SELECT DISTINCT coalesce(d.datname, o.datname, s.classid::regclass::text)
	FROM pg_shdepend s
	LEFT JOIN pg_database d ON d.oid = s.dbid
	LEFT JOIN pg_database o ON s.classid = 'pg_database'::regclass AND o.oid = s.objid
	WHERE s.refclassid = 'pg_authid'::regclass AND s.refobjid = $1::oid ORDER BY 1`

// A KeptRole is a role that could not be dropped, because it owns objects or has privileges
// elsewhere. It cannot log in.
type KeptRole struct {
	// PreviousName is free for the next owner.
	PreviousName, Name string
	// Databases are those with the objects and privileges.
	Databases []string
}

// String returns a message for users.
func (k *KeptRole) String() string {
	return fmt.Sprintf("Role %q stays without LOGIN and with the name %q, because it owns objects or has privileges in %s",
		k.PreviousName, k.Name, strings.Join(k.Databases, ", "))
}

// DropRole drops the role, if it exists, and its registry row.
//
// A role that cannot be dropped loses LOGIN, and is retained and returned. It is also renamed: the
// owner of any table can grant privileges to all roles, and must not block a name this way.
func (i *Instance) DropRole(ctx context.Context, r Reservation) (kept *KeptRole, err error) {
	err = i.transact(ctx, r, func(s *session, f *Facts) error {
		kept = nil
		err := s.dropOwned(ctx, f, KindRole, r, func() error {
			databases, err := collect(ctx, s, r.Role, dependentsSQL, []any{f.Role.OID}, pgx.RowTo[string])
			if err != nil {
				return err
			}
			if len(databases) == 0 {
				return s.exec(ctx, OpDropRole, r.Role, "DROP ROLE "+ident(r.Role))
			}
			kept = &KeptRole{PreviousName: r.Role, Name: keptName(r.Role, f.Role.OID), Databases: databases}
			return s.apply(ctx, r.Role,
				step{f.Role.Login, OpAlterRole, "ALTER ROLE " + ident(r.Role) + " NOLOGIN"},
				step{kept.Name != r.Role, OpAlterRole, "ALTER ROLE " + ident(r.Role) + " RENAME TO " + ident(kept.Name)})
		})
		if err != nil || kept == nil {
			return err
		}
		f.RoleRow.Name, f.RoleRow.State = kept.Name, StateRetained
		return s.putRow(ctx, OpRegister, nil, *f.RoleRow)
	})
	return kept, err
}

// keptName returns a name that ends in 10 hexadecimal digits, which tenants cannot choose.
func keptName(role string, oid uint32) string {
	suffix := fmt.Sprintf("_%010x", oid)
	role = strings.TrimSuffix(role, suffix)
	return strings.ToValidUTF8(role[:min(len(role), MaxNameBytes-len(suffix))], "") + suffix
}
