package postgresql

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// This file ends the access of roles, also if their users resist with locks and new sessions. Revoke does
// that at once, and Expire at a deadline. RevokePredecessor and DropRole build on Revoke.

const (
	// revokeTimeout limits each step of a revocation. The next reconcile tries again.
	revokeTimeout = 8 * time.Second
	// revokeLockTimeout is how long one attempt waits for a lock, before it ends sessions again.
	revokeLockTimeout = 100 * time.Millisecond
	// startupTimeout is the time for an authenticated session to appear in pg_stat_activity.
	startupTimeout = 3 * time.Second
	revokeInterval = 10 * time.Millisecond
)

// Revoke ends the access of a role, if it exists. It ends the sessions, which can lock the role,
// removes LOGIN, and ends the sessions that have started meanwhile. It succeeds only after it has
// read that the role has neither LOGIN nor a session.
//
// It also expires the password, because NOLOGIN alone leaves a gap. The server reads the password when
// an authentication starts, but checks LOGIN only at its end. An attacker could start one with a password
// of their own, pause it, and complete it once the provider has restored LOGIN.
func (i *Instance) Revoke(ctx context.Context, r Reservation) error {
	current, err := i.factsForChange(ctx, r)
	if err != nil || current.Role == nil {
		return err
	}
	if err := current.Check(KindRole, r); err != nil {
		return err
	}
	if current.Role.Login || !current.passwordExpired() {
		err = i.alterRole(ctx, r, func(s *session, f *Facts) error {
			if err := s.endSessions(ctx, f, ownSessionsSQL+" UNION "+lockingSessionsSQL); err != nil {
				return err
			}
			sql := "ALTER ROLE " + ident(r.Role) + " NOLOGIN"
			if !f.passwordExpired() {
				sql += " " + validUntil(f.Time)
			}
			return s.exec(ctx, OpAlterRole, r.Role, sql)
		})
	}
	if err == nil {
		err = i.drain(ctx, r)
	}
	if err != nil {
		return fmt.Errorf("role %q may still have access: %w", r.Role, err)
	}
	return nil
}

// passwordExpired reports whether the server rejects every password of the role, which must exist.
func (f *Facts) passwordExpired() bool {
	return f.Role.ValidUntil != nil && !f.Role.ValidUntil.After(f.Time)
}

// Expire makes the server reject the password of a role from the deadline on, and stores when the
// rotation replaced that password. It only ends sessions that lock the role.
func (i *Instance) Expire(ctx context.Context, r Reservation, superseded, deadline time.Time) error {
	return i.alterRole(ctx, r, func(s *session, f *Facts) error {
		if err := f.checkOwned(r, KindRole); err != nil {
			return err
		}
		f.RoleRow.SupersededTime = superseded
		if err := s.putRow(ctx, OpRegister, nil, *f.RoleRow); err != nil {
			return err
		}
		if err := s.endSessions(ctx, f, lockingSessionsSQL); err != nil {
			return err
		}
		return s.exec(ctx, OpAlterRole, r.Role, "ALTER ROLE "+ident(r.Role)+" "+validUntil(deadline))
	})
}

// alterRole runs change in a transaction if the role exists. A role can block ALTER ROLE with an
// uncommitted change of its own password. So alterRole makes many attempts with a short lock timeout,
// and returns the connection to the pool between them.
func (i *Instance) alterRole(ctx context.Context, r Reservation, change func(*session, *Facts) error) error {
	return repeat(ctx, func() error {
		return i.transact(ctx, r, func(s *session, f *Facts) error {
			if f.Role == nil {
				return nil
			}
			if err := f.Check(KindRole, r); err != nil {
				return err
			}
			if err := s.call(ctx, OpLock, r.Role, "SET LOCAL lock_timeout = "+literal(milliseconds(revokeLockTimeout))); err != nil {
				return err
			}
			return change(s, f)
		})
	})
}

// repeat calls attempt until no other session blocks it, or revokeTimeout is over.
func repeat(ctx context.Context, attempt func() error) error {
	for start := time.Now(); ; time.Sleep(revokeInterval) {
		err := attempt()
		blocked := errors.Is(err, ErrInUse) || isRetryable(err)
		if !blocked || ctx.Err() != nil || time.Since(start) > revokeTimeout {
			return err
		}
	}
}

const (
	ownSessionsSQL = "SELECT pid FROM pg_stat_activity WHERE usesysid = $1::oid"
	// lockingSessionsSQL selects the sessions of a role and its members with an uncommitted change
	// of a role, except those of administrators.
	lockingSessionsSQL = `SELECT pid FROM pg_locks JOIN pg_stat_activity USING (pid) JOIN pg_roles r ON r.oid = usesysid
		WHERE relation IN ('pg_authid'::regclass, 'pg_db_role_setting'::regclass) AND mode = 'RowExclusiveLock'
		AND pg_has_role(r.oid, $1::oid, 'MEMBER') AND NOT r.rolsuper AND NOT r.rolcreaterole`
	// startingSessionsSQL selects the sessions of a database that have passed the check of LOGIN, but
	// do not show their role yet. The server locks the database for them until then, and a client can
	// prolong this with post_auth_delay.
	startingSessionsSQL = `SELECT pid FROM pg_locks l JOIN pg_database d ON l.classid = d.tableoid AND l.objid = d.oid
		WHERE datname = $1 AND mode = 'RowExclusiveLock'
		AND pid IS NOT NULL AND NOT EXISTS (SELECT FROM pg_stat_activity a WHERE a.pid = l.pid AND usesysid IS NOT NULL)`
)

// drain ends the sessions of a role without LOGIN until there are none. Sessions that were starting when
// it lost LOGIN do not show their role yet, so drain waits for them, and ends them after startupTimeout.
func (i *Instance) drain(ctx context.Context, r Reservation) error {
	var awaited []int32 // The PIDs that were starting at the first attempt, and still are.
	firstAttempt, start := true, time.Now()
	attempt := func(s *session) error {
		starting, err := collect(ctx, s, r.Role, startingSessionsSQL, []any{r.Database}, pgx.RowTo[int32])
		if err != nil {
			return err
		}
		if !firstAttempt { // Ignore newer sessions: they cannot be of this role, because it has no LOGIN.
			starting = slices.DeleteFunc(starting, func(pid int32) bool { return !slices.Contains(awaited, pid) })
		}
		overdue := !firstAttempt && time.Since(start) > startupTimeout
		if overdue && len(starting) > 0 {
			if err := s.exec(ctx, OpEndSessions, r.Role, "SELECT pg_terminate_backend(unnest($1::int[]))", starting); err != nil {
				return err
			}
		}
		awaited, firstAttempt = starting, false
		f, err := s.facts(ctx, r.Names, noLock)
		if err != nil || f.Role == nil {
			return err
		}
		if !f.Role.HasAccess() && len(awaited) == 0 {
			return nil
		}
		if err := s.endSessions(ctx, f, ownSessionsSQL); err != nil {
			return err
		}
		return errorf(ErrInUse, "its sessions have not ended yet") // repeat tries again.
	}
	return repeat(ctx, func() error { return i.inRegistry(ctx, attempt) })
}

// endSessions signals the sessions that a query selects for the OID of the role. It does not wait for them.
func (s *session) endSessions(ctx context.Context, f *Facts, query string) error {
	// A transaction keeps its first view of pg_stat_activity.
	refresh := func() error { return s.call(ctx, OpRead, f.names.Role, "SELECT pg_stat_clear_snapshot()") }
	if err := refresh(); err != nil {
		return err
	}
	var open bool
	if err := s.scan(ctx, f.names.Role, "SELECT EXISTS ("+query+")", []any{f.Role.OID}, &open); err != nil || !open {
		return err
	}
	if err := cmp.Or(s.joinRole(ctx, f), refresh()); err != nil {
		return err
	}
	return s.exec(ctx, OpEndSessions, f.names.Role, "SELECT pg_terminate_backend(pid) FROM ("+query+") s", f.Role.OID)
}

// predecessorsSQL selects the roles with access to database $1 that its adoption must revoke. In a registry
// row, holder is the UID of the PGDatabase or PGLogin, and owner_uid that of its composite. Without a
// composite, the two are equal.
const predecessorsSQL = `WITH adopted AS (SELECT * FROM ` + registryTable + ` WHERE kind = 'database' AND name = $1),
	other_databases AS (SELECT * FROM ` + registryTable + ` WHERE kind = 'database' AND name <> $1),
	-- Each pair of a role and a database that it has access to: through the owner role, or through a grant.
	access AS NOT MATERIALIZED (SELECT r.rolname, r.oid, d.datname, pg_has_role(r.oid, d.datdba, 'MEMBER') AS member_of_owner
		FROM pg_roles r, pg_database d
		WHERE pg_has_role(r.oid, d.datdba, 'MEMBER') OR EXISTS (SELECT FROM aclexplode(d.datacl) WHERE pg_has_role(r.oid, grantee, 'MEMBER'))),
	-- The registered roles of the namespace with access to the adopted database, except those of other PGDatabases.
	candidates AS (SELECT entry.*, access.member_of_owner, entry.owner_uid = adopted.owner_uid AS same_owner
		FROM adopted JOIN ` + registryTable + ` entry USING (control_plane, owner_namespace)
		JOIN access ON access.rolname = entry.name AND access.oid = entry.oid AND access.datname = adopted.name
		WHERE entry.kind = 'role' AND (entry.owner_uid, entry.holder) NOT IN (SELECT owner_uid, holder FROM other_databases))
	-- Roles that are registered for the same owner as the database.
	SELECT name, owner_uid FROM candidates WHERE same_owner
	UNION
	-- Retained PGLogins without a composite. The registry does not say which database they belong to. They count
	-- for this one if they are members of its owner role, or have access to no other database of the namespace.
	SELECT name, owner_uid FROM candidates c WHERE state = 'retained' AND owner_uid = holder AND (member_of_owner OR NOT EXISTS (
		SELECT FROM other_databases other JOIN access ON access.datname = other.name WHERE access.oid = c.oid AND other.owner_namespace = c.owner_namespace))
	ORDER BY name`

// RevokePredecessor revokes and returns the logins of the previous owner, before an owner with another
// name adopts the database. The owner role and its second login keep their access within a namespace.
func (i *Instance) RevokePredecessor(ctx context.Context, r Reservation, f *Facts) (revoked []string, err error) {
	if err := f.Preflight(r); err != nil {
		return nil, err
	}
	if f.DatabaseRow == nil || f.DatabaseRow.Owner.Key() == r.Owner.Key() {
		return nil, nil // There is no predecessor.
	}
	roles, err := queryRegistry(ctx, i, pgx.RowToStructByPos[struct{ Name, OwnerUID string }], predecessorsSQL, r.Database)
	for _, role := range roles {
		previous := Reservation{Names: Names{Database: r.Database, Role: role.Name}, Owner: f.DatabaseRow.Owner}
		if previous.Owner.Namespace == r.Owner.Namespace && slices.Contains(r.Roles(), role.Name) {
			continue
		}
		previous.Owner.UID = role.OwnerUID
		// A role that was replaced is not the provider's to change.
		if failure := i.Revoke(ctx, previous); !errors.Is(failure, ErrIdentityChanged) {
			revoked = append(revoked, role.Name)
			err = errors.Join(err, failure)
		}
	}
	return revoked, err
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

// DropRole revokes and drops the role, if it exists, and deletes its registry row.
//
// A role that owns objects or has privileges cannot be dropped. It is retained, renamed and returned.
// Without the new name, any tenant could block a role name forever by granting that role a privilege.
func (i *Instance) DropRole(ctx context.Context, r Reservation) (kept *KeptRole, err error) {
	// DROP ROLE does not end sessions, so Revoke comes first. It returns an ErrConflict for a role that
	// r.Owner does not own. dropOwned handles that case, because there may still be a row to delete.
	withoutAdoptions := Reservation{Names: r.Names, Owner: r.Owner}
	if err := i.Revoke(ctx, withoutAdoptions); err != nil && !errors.Is(err, ErrConflict) {
		return nil, err
	}
	err = i.transact(ctx, r, func(s *session, f *Facts) error {
		kept = nil // The transaction can run again.
		err := s.dropOwned(ctx, f, KindRole, r, func() error {
			databases, err := collect(ctx, s, r.Role, dependentsSQL, []any{f.Role.OID}, pgx.RowTo[string])
			if err != nil {
				return err
			}
			if len(databases) == 0 {
				return s.exec(ctx, OpDropRole, r.Role, "DROP ROLE "+ident(r.Role))
			}
			kept = &KeptRole{PreviousName: r.Role, Name: keptName(r.Role, f.Role.OID), Databases: databases}
			return s.apply(ctx, r.Role, step{kept.Name != r.Role, OpAlterRole, "ALTER ROLE " + ident(r.Role) + " RENAME TO " + ident(kept.Name)})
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
