package postgresql

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/jackc/pgx/v5"
)

// This file has the Facts of a database and its roles: their types, what follows from them, and at the
// end how Observe reads them. They come from the system catalogs and from the registry, the table in
// which the provider records owners. The management role is the provider's own role.

// MaxNameBytes is the maximum length of a name. PostgreSQL silently truncates longer names.
const MaxNameBytes = 63

// Names are those of a database and its owner role.
type Names struct {
	Database string
	// Role is the owner role. In an operation on an additional login, it is the role of that login.
	Role string
	// Second is the second login, or empty. Rotations alternate between Role and this role, which is
	// a member of Role. Its sessions act like those of Role.
	Second string
}

// Roles returns the owner role, and the second login if there is one.
func (n Names) Roles() []string {
	if n.Second == "" {
		return []string{n.Role}
	}
	return []string{n.Role, n.Second}
}

func (n Names) validate() error {
	err := validateName(KindDatabase, n.Database)
	for _, role := range n.Roles() {
		err = cmp.Or(err, validateName(KindRole, role))
	}
	if err == nil && n.Second == n.Role {
		return errorf(ErrInvalidName, "role name %q cannot be used: it is the owner role", n.Second)
	}
	return err
}

// validateName returns an ErrInvalidName if PostgreSQL reserves the name or cannot store it unchanged.
func validateName(k Kind, name string) error {
	var reason string
	switch {
	case name == "":
		reason = "it is empty"
	case len(name) > MaxNameBytes:
		reason = fmt.Sprintf("it has %d bytes, and the maximum is %d", len(name), MaxNameBytes)
	case strings.ContainsRune(name, 0):
		reason = "it contains a NUL character"
	case !utf8.ValidString(name):
		reason = "it is not valid UTF-8"
	case k == KindRole && (strings.HasPrefix(name, "pg_") || name == "public" || name == "none"):
		reason = "it is reserved by PostgreSQL"
	default:
		return nil
	}
	return errorf(ErrInvalidName, "%s name %q cannot be used: %s", k, name, reason)
}

// ServerFacts describe a server.
type ServerFacts struct {
	// Version has the format of server_version_num, for example 150018.
	Version int
	// Identity is the system identifier of the database cluster. Restarts, a failover and a restore
	// from a base backup do not change it. It is empty if the management role cannot read it.
	Identity string
	ReadOnly bool
	// TLSVersion is for example "TLS 1.3", or empty without TLS.
	TLSVersion string
}

// VersionString returns for example 15.18.
func (s ServerFacts) VersionString() string {
	return fmt.Sprintf("%d.%d", s.Version/10000, s.Version%10000)
}

// RoleFacts describe a role.
type RoleFacts struct {
	OID             uint32
	Login           bool
	Inherit         bool
	ConnectionLimit int
	// ValidUntil is when the password expires, or nil.
	ValidUntil *time.Time
	// Privileges are those that the role of a tenant must not have: SUPERUSER, CREATEDB,
	// CREATEROLE, REPLICATION and BYPASSRLS.
	Privileges []string
	// SessionsActAsOwner is always true for Names.Role. It is true for Names.Second if that is a
	// member of Names.Role, switches its role at login, and has the same settings.
	SessionsActAsOwner bool
	// MemberOfOwner is true if the owner role of the database was granted to the role, directly or not.
	MemberOfOwner bool
	// HasMembers is true if other logins can act as the role, and so can set its password.
	HasMembers bool
	// CanConnect is true if the role has CONNECT on the database.
	CanConnect bool
	// SessionsRemain is true if the role has sessions, but no LOGIN.
	SessionsRemain bool
}

// HasAccess reports whether the role exists, and has LOGIN or a session.
func (f *RoleFacts) HasAccess() bool { return f != nil && (f.Login || f.SessionsRemain) }

// DatabaseFacts describe a database.
type DatabaseFacts struct {
	OID              uint32
	Owner            string
	OwnerOID         uint32
	Encoding         string
	Collate          string
	ConnectionLimit  int
	AllowConnections bool
	Template         bool
	// PublicPrivileges are the privileges of PUBLIC: CONNECT and TEMPORARY.
	PublicPrivileges []string
}

// Facts describe a database and its owner role. Objects and registry rows that do not exist are nil.
type Facts struct {
	Server ServerFacts
	// Time is that of the server's clock, which also decides when a password expires.
	Time        time.Time
	Role        *RoleFacts
	Database    *DatabaseFacts
	RoleRow     *RegistryRow
	DatabaseRow *RegistryRow
	// FewConnections is true if at most one connection is free within the connection limit of the
	// role or the database.
	FewConnections bool
	// ManagerIsMember is true if the management role has the privileges of the role and can use
	// SET ROLE. On PostgreSQL 15 it must also have ADMIN OPTION.
	ManagerIsMember bool
	// Second is nil without Names.Second. Its Role and RoleRow are those of the second login.
	Second *Facts

	names          Names
	protectedRole  bool // The role has special privileges, or is unrelated to the database.
	systemDatabase bool // PostgreSQL or the provider uses a database with this name.
}

// Retained reports whether the previous owner of the database or of a role retained it.
func (f *Facts) Retained() bool {
	return slices.ContainsFunc(f.rows(), func(r *RegistryRow) bool { return r.State == StateRetained })
}

// Unregistered reports whether the database exists, and was neither created nor imported.
func (f *Facts) Unregistered() bool { return f.input(KindDatabase, Reservation{}).unregistered() }

// Imported reports whether the database exists, and the provider did not create it.
func (f *Facts) Imported() bool {
	return f.Database != nil && (f.Unregistered() || f.DatabaseRow != nil && f.DatabaseRow.Imported)
}

// HasOldPassword reports whether the role owns an imported database, and still has access with a
// password that the provider does not know.
func (f *Facts) HasOldPassword() bool {
	neverProven := f.RoleRow == nil || f.RoleRow.CredentialTime.IsZero()
	return f.Imported() && f.Role.HasAccess() && f.Role.OID == f.Database.OwnerOID && neverProven
}

// ProvenRole returns the role, owner or second login, whose last verified password has this version.
// It returns "" if there is none, or if f is nil.
func (f *Facts) ProvenRole(credentialVersion string) string {
	for ; f != nil; f = f.Second {
		if f.RoleRow != nil && f.RoleRow.CredentialVersion == credentialVersion {
			return f.RoleRow.Name
		}
	}
	return ""
}

func (f *Facts) rows() []*RegistryRow {
	all := []*RegistryRow{f.RoleRow, f.DatabaseRow}
	if f.Second != nil {
		all = append(all, f.Second.RoleRow)
	}
	return slices.DeleteFunc(all, func(r *RegistryRow) bool { return r == nil })
}

// DatabaseDrift names the properties that differ from the spec. The database must exist.
func (f *Facts) DatabaseDrift(d DatabaseSpec) []string {
	names := []string{}
	add := func(drift bool, name string) {
		if drift {
			names = append(names, name)
		}
	}
	add(!f.Database.AllowConnections, "allowConnections")
	add(f.Database.ConnectionLimit != d.ConnectionLimit, "connectionLimit")
	add(!f.ManagerIsMember, "membership")
	add(f.Database.Owner != f.names.Role, "owner")
	add(len(f.Database.PublicPrivileges) > 0 && !f.Imported(), "publicPrivileges")
	return names
}

// RoleDrift names the attributes that differ from the spec. It returns nil for a missing role.
func (f *Facts) RoleDrift(spec RoleSpec) []string {
	if f.Role == nil {
		return nil
	}
	names, _ := f.Role.changes(spec)
	if spec.ActsAs != "" && (!f.Role.SessionsActAsOwner || !f.ManagerIsMember) {
		names = append(names, "membership")
	}
	return names
}

// changes returns the attributes that differ from the spec, and their clauses for ALTER ROLE. Unchanged
// attributes must not be in the statement, because only a superuser may name some of them.
func (f *RoleFacts) changes(spec RoleSpec) (names, clauses []string) {
	add := func(differs bool, name, clause string) {
		if differs {
			names, clauses = append(names, name), append(clauses, clause)
		}
	}
	for _, p := range f.Privileges {
		add(true, p, "NO"+p)
	}
	add(f.ConnectionLimit != spec.ConnectionLimit, "connectionLimit", fmt.Sprintf("CONNECTION LIMIT %d", spec.ConnectionLimit))
	mayExtend := !spec.NeverExtendAccess
	if end := spec.ValidUntil; end.IsZero() {
		add(f.ValidUntil != nil && mayExtend, "expires", "VALID UNTIL 'infinity'")
	} else {
		tooLate := f.ValidUntil == nil || f.ValidUntil.After(end)
		tooEarly := f.ValidUntil != nil && f.ValidUntil.Before(end)
		add(tooLate || (tooEarly && mayExtend), "expires", validUntil(end))
	}
	add(!f.Inherit, "inherit", "INHERIT")
	add(!f.Login && mayExtend, "login", "LOGIN")
	return names, clauses
}

// Observe reads the facts with two statements and does not write.
func (i *Instance) Observe(ctx context.Context, n Names) (f *Facts, err error) {
	if err := n.validate(); err != nil {
		return nil, err
	}
	err = i.read(ctx, func(s *session) error {
		f, err = s.facts(ctx, n, noLock)
		return err
	})
	return f, err
}

// DatabasesOf returns the sorted names of the databases registered for a holder, the UID of a PGDatabase.
func (i *Instance) DatabasesOf(ctx context.Context, controlPlane, holder string) ([]string, error) {
	return queryRegistry(ctx, i, pgx.RowTo[string],
		"SELECT name FROM "+registryTable+" WHERE kind = 'database' AND control_plane = $1 AND holder = $2 ORDER BY name", controlPlane, holder)
}

// These conditions are parts of factsSQL. They compare the second login r with main, which is Names.Role.
const (
	isMemberSQL = `pg_has_role(r.oid, main.oid, 'USAGE') AND pg_has_role(r.oid, main.oid, $3)`
	// switchesRoleSQL is true if r has exactly one setting "role", and that names main. If main is a
	// member of the database's owner (a login with AccessOwner), it must name that owner instead.
	switchesRoleSQL = `ARRAY(SELECT c FROM pg_db_role_setting s CROSS JOIN unnest(s.setconfig) c
			WHERE s.setrole = r.oid AND s.setdatabase IN (0, d.oid) AND c LIKE 'role=%')
		= ARRAY['role=' || CASE WHEN pg_has_role(main.oid, d.datdba, 'MEMBER') THEN pg_get_userbyid(d.datdba) ELSE main.rolname END]`
	// sameSettingsSQL is true if no setting occurs for only one of the two roles.
	sameSettingsSQL = `NOT EXISTS (SELECT FROM (` + settingsSQL + `) s WHERE s.setrole IN (r.oid, main.oid) AND s.setdatabase IN (0, d.oid)
		GROUP BY s.setdatabase, s.name, s.value HAVING count(*) < 2)`
)

// factsSQL selects a row for each role in $1: Names.Role, and then Names.Second. In each row, r is that
// role, main is Names.Role, and d is database $2. $3 is the privilege that allows SET ROLE.
// Missing objects have the OID 0. The expiry of passwords is limited to dates that a status can have.
const factsSQL = `SELECT now(), wanted.role, current_user = wanted.role::name AS is_manager,
	coalesce(pg_has_role(r.oid, 'USAGE')
		AND pg_has_role(r.oid, CASE $3::text WHEN 'SET' THEN 'SET' ELSE 'MEMBER WITH ADMIN OPTION' END), false) AS manager_is_member,
	coalesce(r.rolconnlimit > 0 AND used.role >= greatest(r.rolconnlimit - 1, 1), false)
		OR coalesce(d.datconnlimit > 0 AND used.database >= greatest(d.datconnlimit - 1, 1), false) AS few_connections,
	-- The fields of DatabaseFacts.
	coalesce(d.oid, 0), coalesce(pg_get_userbyid(d.datdba), ''), coalesce(d.datdba, 0), coalesce(pg_encoding_to_char(d.encoding), ''),
	coalesce(d.datcollate, ''), coalesce(d.datconnlimit, 0), coalesce(d.datallowconn, false), coalesce(d.datistemplate, false),
	ARRAY(SELECT a.privilege_type FROM aclexplode(coalesce(d.datacl, acldefault('d', d.datdba))) a
		WHERE a.grantee = 0 AND a.privilege_type IN ('CONNECT', 'TEMPORARY') ORDER BY 1) AS public_privileges,
	-- The fields of RoleFacts.
	coalesce(r.oid, 0), coalesce(r.rolcanlogin, false), coalesce(r.rolinherit, false), coalesce(r.rolconnlimit, 0),
	CASE WHEN r.rolvaliduntil < '9999-01-01' THEN greatest(r.rolvaliduntil, 'epoch') END AS valid_until,
	array_remove(ARRAY[CASE WHEN r.rolsuper THEN 'SUPERUSER' END, CASE WHEN r.rolcreatedb THEN 'CREATEDB' END,
		CASE WHEN r.rolcreaterole THEN 'CREATEROLE' END, CASE WHEN r.rolreplication THEN 'REPLICATION' END,
		CASE WHEN r.rolbypassrls THEN 'BYPASSRLS' END], NULL) AS privileges,
	coalesce(r.oid = main.oid OR (` + isMemberSQL + ` AND ` + switchesRoleSQL + ` AND ` + sameSettingsSQL + `), false) AS sessions_act_as_owner,
	coalesce(r.oid <> d.datdba AND pg_has_role(r.oid, d.datdba, 'MEMBER'), false) AS member_of_owner,
	EXISTS (SELECT FROM pg_auth_members m JOIN pg_roles x ON x.oid = m.member WHERE m.roleid = r.oid AND NOT x.rolcreaterole) AS has_members,
	coalesce(has_database_privilege(r.oid, d.oid, 'CONNECT'), false) AS can_connect,
	CASE WHEN NOT r.rolcanlogin THEN EXISTS (SELECT FROM pg_stat_activity WHERE usesysid = r.oid) ELSE false END AS sessions_remain
	FROM unnest($1::text[]) WITH ORDINALITY wanted (role, n) LEFT JOIN pg_roles r ON r.rolname = wanted.role::name
	LEFT JOIN pg_roles main ON main.rolname = ($1::text[])[1]::name LEFT JOIN pg_database d ON d.datname = $2
	CROSS JOIN LATERAL (SELECT count(*) FILTER (WHERE usesysid = r.oid) AS role, count(*) FILTER (WHERE datid = d.oid AND usesysid IS NOT NULL) AS database
		FROM pg_stat_activity WHERE r.rolconnlimit > 0 OR d.datconnlimit > 0) used
	ORDER BY wanted.n`

// abandonedSQL is true if all rows of the owner of registry row o are retained, and none of their objects exists.
const abandonedSQL = `o.state = 'retained' AND NOT EXISTS (
	SELECT FROM ` + registryTable + ` x WHERE x.control_plane = o.control_plane AND x.owner_uid = o.owner_uid AND (
		x.state <> 'retained'
		OR (x.kind = 'role' AND EXISTS (SELECT FROM pg_roles WHERE rolname = x.name))
		OR (x.kind = 'database' AND EXISTS (SELECT FROM pg_database WHERE datname = x.name))))`

// registrySQL selects the RegistryRows of the roles $1 and the database $2.
const registrySQL = `SELECT kind, name, state, coalesce(oid, 0), server_identity, control_plane, owner_uid, owner_namespace, owner_name, holder, access,
	deletion_policy, credential_version, credential_kv_version, credential_time, superseded_time, leaked_at, imported, created_at,
	` + abandonedSQL + ` AS abandoned
	FROM ` + registryTable + ` o
	WHERE (kind = 'role' AND name = ANY($1)) OR (kind = 'database' AND name = $2)
	ORDER BY kind, name`

// Values for the argument lock of facts.
const lockRows, noLock = true, false

// facts reads the registry and then the system catalogs. If lock is true, it locks the registry rows
// until the end of the transaction, and the registry must exist.
func (s *session) facts(ctx context.Context, n Names, lock bool) (*Facts, error) {
	registered, err := s.registryRows(ctx, n, lock)
	noRegistryYet := !lock && errors.Is(err, errNoRegistry)
	if err != nil && !noRegistryYet {
		return nil, err
	}
	all, err := collect(ctx, s, n.Database, factsSQL, []any{n.Roles(), n.Database, s.setOption()},
		func(row pgx.CollectableRow) (*Facts, error) { return s.scanFacts(row, n, registered) })
	if err != nil {
		return nil, err
	}
	if len(all) != len(n.Roles()) {
		return nil, errorf(ErrUntrusted, "cannot read facts of %q: the answer of the server is invalid", n.Database)
	}
	f := all[0]
	if n.Second != "" {
		f.Second = all[1]
		f.FewConnections = f.FewConnections || f.Second.FewConnections
	}
	return f, nil
}

// scanFacts returns the facts of one role and the database, from a row of factsSQL and their registry rows.
func (s *session) scanFacts(row pgx.CollectableRow, n Names, registered []*RegistryRow) (*Facts, error) {
	f := &Facts{Server: s.server(), names: Names{Database: n.Database}}
	r, d, isManager := RoleFacts{}, DatabaseFacts{}, false
	err := row.Scan(&f.Time, &f.names.Role, &isManager, &f.ManagerIsMember, &f.FewConnections,
		&d.OID, &d.Owner, &d.OwnerOID, &d.Encoding, &d.Collate, &d.ConnectionLimit, &d.AllowConnections, &d.Template, &d.PublicPrivileges,
		&r.OID, &r.Login, &r.Inherit, &r.ConnectionLimit, &r.ValidUntil, &r.Privileges,
		&r.SessionsActAsOwner, &r.MemberOfOwner, &r.HasMembers, &r.CanConnect, &r.SessionsRemain)
	if r.OID != 0 {
		f.Role = &r
	}
	if d.OID != 0 {
		f.Database = &d
	}
	for _, entry := range registered {
		if entry.Kind == KindDatabase {
			f.DatabaseRow = entry
		} else if entry.Name == f.names.Role {
			f.RoleRow = entry
		}
	}

	ownsDatabase := d.OID != 0 && d.OwnerOID == r.OID
	actsAsOwner := f.names.Role == n.Second && r.SessionsActAsOwner
	unrelated := !ownsDatabase && !actsAsOwner // Adopting such a role would hand over the login of another application.
	f.protectedRole = isManager || len(r.Privileges) > 0 || unrelated
	f.systemDatabase = slices.Contains([]string{"postgres", "template0", "template1", s.i.cfg.Database, s.i.cfg.RegistryDatabase}, n.Database)
	return f, err
}

func (s *session) registryRows(ctx context.Context, n Names, lock bool) ([]*RegistryRow, error) {
	if s.database != s.i.cfg.RegistryDatabase {
		return nil, errNoRegistry
	}
	sql := registrySQL
	if lock {
		sql += " FOR UPDATE"
	}
	return collect(ctx, s, n.Database, sql, []any{n.Roles(), n.Database}, func(row pgx.CollectableRow) (*RegistryRow, error) {
		r := &RegistryRow{}
		return r, row.Scan(&r.Kind, &r.Name, &r.State, &r.OID, &r.ServerIdentity, &r.Owner.ControlPlane, &r.Owner.UID, &r.Owner.Namespace,
			&r.Owner.Name, &r.Owner.Holder, &r.Access, &r.DeletionPolicy, &r.CredentialVersion, &r.KVVersion, &r.CredentialTime,
			&r.SupersededTime, &r.LeakedAt, &r.Imported, &r.CreatedAt, &r.Abandoned)
	})
}
