package postgresql

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
)

// This file manages additional logins: roles that can use a database, but do not own it. EnsureLogin
// creates the role and grants its Access, CheckAccess compares that, and RevokePrivileges removes it.
// The registry is the table in which the provider records who manages each role, and its last Access.

// An Access is what a login can do in its database.
type Access string

const (
	// AccessReadOnly can read tables, views and sequences.
	AccessReadOnly Access = "ReadOnly"
	// AccessReadWrite can also change their data.
	AccessReadWrite Access = "ReadWrite"
	// AccessOwner acts as the owner of the database.
	AccessOwner Access = "Owner"
)

// privileges are those of each access by type of object. AccessOwner needs none, because it is a
// membership in the owner role. Functions keep the privileges that their owner has chosen.
var privileges = map[Access]map[string][]string{
	AccessReadOnly:  {"DATABASE": {"CONNECT"}, "SCHEMA": {"USAGE"}, "TABLE": {"SELECT"}, "SEQUENCE": {"SELECT"}},
	AccessReadWrite: {"DATABASE": {"CONNECT"}, "SCHEMA": {"USAGE"}, "TABLE": {"SELECT", "INSERT", "UPDATE", "DELETE"}, "SEQUENCE": {"SELECT", "UPDATE", "USAGE"}},
}

// pairs returns the privileges of an access as two columns for a query.
func (a Access) pairs() (types, names []string) {
	types, names = []string{}, []string{}
	for t, list := range privileges[a] {
		for _, p := range list {
			types, names = append(types, t), append(names, p)
		}
	}
	return types, names
}

// A LoginSpec is the desired state of an additional login of a database.
type LoginSpec struct {
	RoleSpec

	Access Access
	// Owner is the role that owns the database.
	Owner string
}

// Exceeds reports whether the role of an additional login was granted more than the access a.
func (f *Facts) Exceeds(a Access) bool {
	if f.Role == nil || a == AccessOwner {
		return false
	}
	granted := cmp.Or(f.RoleRow, &RegistryRow{}).Access
	losesWrite := granted == AccessReadWrite && a == AccessReadOnly
	return f.Role.MemberOfOwner || granted == AccessOwner || losesWrite
}

// ForgetAccess replaces AccessOwner with AccessReadWrite in the registry. Call it after the revocation of
// a login with AccessOwner. That login may have granted itself write privileges, so Exceeds must stay
// true for AccessReadOnly.
func (i *Instance) ForgetAccess(ctx context.Context, r Reservation) error {
	const sql = "UPDATE " + registryTable + " SET access = 'ReadWrite' WHERE kind = 'role' AND name = $1"
	return i.write(ctx, r, func(s *session) error { return s.exec(ctx, OpRegister, r.Role, sql, r.Role) })
}

// EnsureLogin reserves the role, which is an additional login of the reserved database, and creates
// or updates it. It then changes the privileges that differ from the spec.
//
// Open sessions keep their privileges. So if Facts.Exceeds is true, the caller must first call Revoke,
// which removes LOGIN and ends the sessions. EnsureLogin removes the excess before it restores LOGIN.
//
// GRANT and REVOKE for objects run in a session that logs in with ownerCredential.
func (i *Instance) EnsureLogin(ctx context.Context, r Reservation, spec LoginSpec, ownerCredential Credential) error {
	if err := i.demote(ctx, r, spec, ownerCredential); err != nil {
		return err
	}
	err := i.transact(ctx, r, func(s *session, f *Facts) error {
		if err := s.reserveAndEnsureRole(ctx, f, r, spec.RoleSpec); err != nil {
			return err
		}
		if err := s.joinRole(ctx, f); err != nil {
			return err
		}
		storeAccess := "UPDATE " + registryTable + " SET access = " + literal(string(spec.Access)) + " WHERE kind = 'role' AND name = " + literal(r.Role)
		if err := s.apply(ctx, r.Role, step{f.RoleRow.Access != spec.Access, OpRegister, storeAccess}); err != nil {
			return err
		}
		if spec.Access == AccessOwner {
			return s.actAs(ctx, r, spec.Owner)
		}
		return s.leaveOwner(ctx, f, spec.Owner)
	}, lockKey(KindRole, r.Role))
	if err != nil {
		return err
	}
	return i.changeAccess(ctx, r, spec, ownerCredential)
}

// demote changes the privileges of a login that has more than the access of the spec.
func (i *Instance) demote(ctx context.Context, r Reservation, spec LoginSpec, ownerCredential Credential) error {
	f, err := i.Observe(ctx, r.Names)
	if err != nil {
		return err
	}
	if !f.Exceeds(spec.Access) {
		return nil
	}
	// The membership ends first. Otherwise REVOKE would not remove what the login has granted to others.
	err = i.alterRole(ctx, r, func(s *session, f *Facts) error { return s.leaveOwner(ctx, f, spec.Owner) })
	if err != nil {
		return err
	}
	return i.changeAccess(ctx, r, spec, ownerCredential)
}

// leaveOwner ends the membership of a login in the owner role. It reads the result, because REVOKE
// only warns about a membership that is indirect or, since PostgreSQL 16, from another grantor.
func (s *session) leaveOwner(ctx context.Context, f *Facts, owner string) error {
	role := f.names.Role
	m, err := s.membership(ctx, role, owner)
	if err != nil {
		return err
	}
	if m.exists && f.Role.HasAccess() { // It has LOGIN or a session, so the caller has not revoked it yet.
		return errorf(ErrInUse, "role %q still has the access of the owner", role)
	}
	err = s.apply(ctx, role,
		step{m.exists, OpChangeAccess, "REVOKE " + ident(owner) + " FROM " + ident(role)},
		step{m.exists || m.actsAsOwner, OpAlterRole, "ALTER ROLE " + ident(role) + " RESET ALL"})
	if err != nil || !m.exists {
		return err
	}
	remaining, err := s.membership(ctx, role, owner)
	if err != nil {
		return err
	}
	if remaining.exists {
		return errorf(ErrConflict, "role %q stays without LOGIN: an administrator must revoke its membership in %q, which the provider did not grant", role, owner)
	}
	return nil
}

// RevokePrivileges removes the privileges of a login in its database, so that it can be dropped.
func (i *Instance) RevokePrivileges(ctx context.Context, r Reservation, ownerCredential Credential) error {
	f, err := i.Observe(ctx, r.Names)
	if err != nil || f.Role == nil || f.Database == nil {
		return err
	}
	if err := cmp.Or(i.permit(ctx, r), f.checkOwned(r, KindRole)); err != nil {
		return err
	}
	return i.changeAccess(ctx, r, LoginSpec{Owner: f.Database.Owner}, ownerCredential) // A spec without Access revokes everything.
}

// membershipSQL selects the membership of role $1 in the owner role $2. $3 is the privilege for SET ROLE.
const membershipSQL = `SELECT pg_has_role(r.oid, o.oid, 'USAGE') AND pg_has_role(r.oid, o.oid, $3), pg_has_role(r.oid, o.oid, 'MEMBER'),
	coalesce('role=' || o.rolname = ANY (r.rolconfig), false)
	FROM pg_roles r, pg_roles o WHERE r.rolname = $1 AND o.rolname = $2`

type membership struct{ inheritsAndCanSet, exists, actsAsOwner bool }

func (s *session) membership(ctx context.Context, role, owner string) (m membership, err error) {
	err = s.scan(ctx, role, membershipSQL, []any{role, owner, s.setOption()}, &m.inheritsAndCanSet, &m.exists, &m.actsAsOwner)
	return m, err
}

// An AccessCheck compares what a login can do with its spec.
type AccessCheck struct {
	// Granted is true if the grants that the provider manages match the spec.
	Granted bool
	// Excess describes up to five things that the login has in addition. Applications can depend on
	// them, so the provider does not change them.
	Excess []string
	// ClosedSchema is a schema in which the owner can create tables, but cannot grant the login USAGE.
	ClosedSchema string
}

const closedSchemaSQL = `SELECT nspname FROM pg_namespace
	WHERE nspname !~ '^pg_' AND has_schema_privilege($2::name, oid, 'CREATE') AND NOT has_schema_privilege($1::name, oid, 'USAGE') ORDER BY 1 LIMIT 1`

// effectiveSQL selects what the roles in the table "roles" can do in the database "db", also through PUBLIC.
const effectiveSQL = `SELECT 'DATABASE', quote_ident(datname), datdba, 'CREATE' FROM db, roles r WHERE has_database_privilege(r.oid, db.oid, 'CREATE')
	UNION SELECT 'SCHEMA', quote_ident(nspname), nspowner, 'CREATE' FROM pg_namespace n, roles r WHERE has_schema_privilege(r.oid, n.oid, 'CREATE')
	UNION SELECT CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END, format('%s.%I', relnamespace::regnamespace, relname), relowner, p
		FROM pg_class c, roles r,
			-- p is each privilege that exists for this type of object. The default ACL is only used as a list of them.
			aclexplode(acldefault(CASE relkind WHEN 'S' THEN 's' ELSE 'r' END::"char", relowner)) possible (grantor, grantee, p)
		WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND relpersistence <> 't' AND CASE
			WHEN relkind = 'S' THEN has_sequence_privilege(r.oid, c.oid, p)
			-- These can be granted on single columns. So can SELECT, but every access includes it, so it is never excess.
			WHEN p IN ('INSERT', 'UPDATE', 'REFERENCES') THEN has_any_column_privilege(r.oid, c.oid, p)
			ELSE has_table_privilege(r.oid, c.oid, p) END`

// excessSQL describes what the logins $1 have beyond their access: objects that they own, and extra
// privileges. $2 and $3 are the pairs of object type and privilege that the access includes.
const excessSQL = `WITH logins AS (SELECT oid FROM pg_roles WHERE rolname = ANY($1::text[])),
	roles AS (SELECT DISTINCT r.oid FROM pg_roles r, logins l WHERE pg_has_role(l.oid, r.oid, 'MEMBER')), -- The logins and their groups.
	db AS (SELECT oid, datname, datdba FROM pg_database WHERE datname = current_database()),
	effective (type, name, owner, privilege) AS (` + effectiveSQL + `)
	-- Owned objects. Every role can own large objects and default privileges, so they do not count.
	SELECT format('ownership of %s %s', o.type, o.identity) FROM pg_shdepend JOIN db ON db.oid = dbid, pg_identify_object(classid, objid, 0) o
		WHERE deptype = 'o' AND refobjid IN (TABLE logins) AND o.type NOT IN ('large object', 'default acl') AND coalesce(o.schema, '') !~ '^pg_temp'
	UNION
	-- Extra privileges. Objects of administrators do not count. They include those of the system and of most extensions.
	SELECT format('%s on %s %s', string_agg(privilege, ', ' ORDER BY privilege), lower(type), name) FROM effective JOIN pg_roles o ON o.oid = owner
		WHERE NOT rolsuper AND NOT rolcreaterole AND owner NOT IN (TABLE logins) AND (type, privilege) NOT IN (SELECT * FROM unnest($2::text[], $3::text[]))
		GROUP BY type, name
	ORDER BY 1 LIMIT 5`

// CheckAccess compares the access of a login with the spec. It only reads system catalogs, in a
// session of any user of the database. If a connection limit prevents that, it returns an ErrLoginAtLimit.
func (i *Instance) CheckAccess(ctx context.Context, r Reservation, spec LoginSpec, user Credential) (check AccessCheck, err error) {
	err = i.asUser(ctx, user, r.Database, func(s *session) error {
		m, err := s.membership(ctx, r.Role, spec.Owner)
		if err != nil {
			return err
		}
		changes, err := s.accessChanges(ctx, r.Role, spec)
		if err != nil {
			return err
		}
		wantsOwner := spec.Access == AccessOwner
		wantedMembership := membership{inheritsAndCanSet: wantsOwner, exists: wantsOwner, actsAsOwner: wantsOwner}
		check.Granted = len(changes) == 0 && m == wantedMembership
		if wantsOwner || !check.Granted {
			return nil // An owner has no excess, and other logins are checked once their grants match.
		}
		if err := s.scan(ctx, r.Role, closedSchemaSQL, []any{r.Role, spec.Owner}, &check.ClosedSchema); err != nil {
			return err
		}
		// With many roles, the planner overestimates the query, and would take seconds to compile it.
		if err := s.call(ctx, OpRead, r.Role, "SET jit = off"); err != nil {
			return err
		}
		types, wanted := spec.Access.pairs()
		check.Excess, err = collect(ctx, s, r.Role, excessSQL, []any{r.Roles(), types, wanted}, pgx.RowTo[string])
		return err
	})
	if errors.Is(err, ErrInsufficientPrivilege) { // The login has no CONNECT.
		return AccessCheck{}, nil
	}
	return check, err
}

// OtherGrantees returns the roles with a CONNECT grant on the database that are not registered for r.Owner.
func (i *Instance) OtherGrantees(ctx context.Context, r Reservation) ([]string, error) {
	return queryRegistry(ctx, i, pgx.RowTo[string], `SELECT DISTINCT rolname::text FROM pg_database, aclexplode(datacl) JOIN pg_roles r ON r.oid = grantee
		WHERE datname = $1 AND privilege_type = 'CONNECT' AND r.oid <> datdba
		AND NOT EXISTS (SELECT FROM `+registryTable+` WHERE kind = 'role' AND name = rolname AND owner_uid = $2) ORDER BY 1 LIMIT 20`, r.Database, r.Owner.UID)
}

// changeAccess changes the privileges of a login as the owner role.
func (i *Instance) changeAccess(ctx context.Context, r Reservation, spec LoginSpec, ownerCredential Credential) error {
	return i.asUser(ctx, ownerCredential, r.Database, func(s *session) error {
		// Parallel grants on one object can fail, so this lock serialises them until the session ends.
		// A lock timeout is ignored: otherwise any login could block the change by holding the lock.
		err := s.call(ctx, OpLock, r.Database, "SELECT pg_advisory_lock($1)", lockKey(KindDatabase, r.Database))
		if err != nil && !hasCode(err, pgerrcode.LockNotAvailable) {
			return err
		}
		if err := s.setRole(ctx, spec.Owner); err != nil {
			return err
		}
		changes, err := s.accessChanges(ctx, r.Role, spec)
		if err != nil {
			return err
		}
		return s.inTx(ctx, r.Database, func() error { return s.apply(ctx, r.Role, changes...) })
	})
}

// setRole makes the session act as the owner role, also if one of its members has logged in.
func (s *session) setRole(ctx context.Context, owner string) error {
	return s.call(ctx, OpLogin, s.database, "SELECT set_config('role', $1, false)", owner)
}

// grantableSQL, a part of accessSQL, selects the objects on which the owner role $2 can grant privileges.
const grantableSQL = `SELECT 'DATABASE', quote_ident(datname), datacl FROM pg_database WHERE datname = current_database()
	UNION ALL SELECT 'SCHEMA', quote_ident(nspname), nspacl FROM pg_namespace
		WHERE nspname !~ '^(pg_|information_schema$)' AND pg_has_role($2::name, nspowner, 'USAGE')
	UNION ALL SELECT CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END, format('%I.%I', nspname, relname), relacl
		FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
		WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND nspname !~ '^(pg_|information_schema$)' AND pg_has_role($2::name, relowner, 'USAGE')
	-- The provider never grants privileges on functions. It only revokes them when the role loses all access.
	UNION ALL SELECT 'ROUTINE', format('%I.%I(%s)', nspname, proname, pg_get_function_identity_arguments(p.oid)), proacl
		FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace
		WHERE cardinality($3::text[]) = 0 AND nspname !~ '^(pg_|information_schema$)' AND pg_has_role($2::name, proowner, 'USAGE')
	-- An empty name stands for the default privileges of future objects.
	UNION ALL SELECT t.type, '', (SELECT defaclacl FROM pg_default_acl JOIN pg_roles r ON r.oid = defaclrole
			WHERE rolname = $2::name AND defaclnamespace = 0 AND defaclobjtype = t.code)
		FROM (VALUES ('TABLE', 'r'::"char"), ('SEQUENCE', 'S'), ('SCHEMA', 'n')) t (type, code)`

// accessSQL compares the privileges of login $1 with the wanted ones. It returns a GRANT for wanted minus
// granted, and a REVOKE for granted minus wanted. Only grants by the owner role $2 count.
// $3 and $4 are the wanted pairs of object type and privilege. They are empty if the login loses all access.
const accessSQL = `WITH pairs AS (SELECT * FROM unnest($3::text[], $4::text[]) w (type, privilege)),
	objects (type, name, acl) AS (` + grantableSQL + `),
	granted AS (SELECT type, name, privilege_type AS privilege FROM objects, aclexplode(acl) a JOIN pg_roles r ON r.oid = a.grantee
		WHERE rolname = $1::name AND pg_has_role($2::name, a.grantor, 'USAGE')),
	granted_on_columns AS (SELECT 'TABLE', format('%I.%I', nspname, relname), privilege_type -- REVOKE for a table includes its columns.
		FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace,
			aclexplode(attacl) a JOIN pg_roles r ON r.oid = a.grantee
		WHERE attacl IS NOT NULL AND rolname = $1::name AND pg_has_role($2::name, a.grantor, 'USAGE')),
	wanted AS (SELECT type, name, privilege FROM objects JOIN pairs USING (type)),
	changes AS (
		SELECT 'GRANT' AS verb, * FROM (TABLE wanted EXCEPT TABLE granted) g
		UNION ALL SELECT 'REVOKE', * FROM ((TABLE granted UNION TABLE granted_on_columns) EXCEPT TABLE wanted) r),
	by_object AS (SELECT verb, type, name, string_agg(privilege, ', ' ORDER BY privilege) AS privileges,
			name = '' AS for_future_objects, row_number() OVER (ORDER BY name) / 500 AS batch
		FROM changes GROUP BY verb, type, name)
	-- A row is one statement: for a batch of up to 500 objects, or for the default privileges of future objects.
	SELECT verb, type, privileges, string_agg(name, ', ' ORDER BY name) FROM by_object GROUP BY verb, type, privileges, for_future_objects, batch
	ORDER BY verb DESC /* REVOKE before GRANT */, type, privileges`

// accessChanges returns the statements that a login needs to have the access of the spec. Without
// an access, it returns those that revoke everything.
func (s *session) accessChanges(ctx context.Context, role string, spec LoginSpec) ([]step, error) {
	types, wanted := spec.Access.pairs()
	return collect(ctx, s, role, accessSQL, []any{role, spec.Owner, types, wanted}, func(row pgx.CollectableRow) (step, error) {
		var verb, objectType, list, quotedNames string
		err := row.Scan(&verb, &objectType, &list, &quotedNames)
		sql := fmt.Sprintf("%s %s ON %s %s", verb, list, objectType, quotedNames)
		if quotedNames == "" { // Future objects.
			sql = fmt.Sprintf("ALTER DEFAULT PRIVILEGES FOR ROLE %s %s %s ON %sS", ident(spec.Owner), verb, list, objectType)
		}
		if verb == "GRANT" {
			return step{true, OpChangeAccess, sql + " TO " + ident(role)}, err
		}
		// CASCADE includes what the login has passed on with a grant option.
		return step{true, OpChangeAccess, sql + " FROM " + ident(role) + " CASCADE"}, err
	})
}
