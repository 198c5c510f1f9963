package postgresql

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

// A State is the state of a record.
type State string

const (
	// StateReserved means that the name belongs to the owner. The object may not exist yet.
	StateReserved State = "reserved"
	// StateCreated means that the object was created or adopted.
	StateCreated State = "created"
	// StateRetained means that the owner was deleted, and its policy keeps the object.
	StateRetained State = "retained"
)

// A Record is a row of the registry.
type Record struct {
	Kind           Kind
	Name           string
	State          State
	OID            uint32 // 0 until the object was created.
	ServerIdentity string
	Owner          Owner
	DeletionPolicy string
	// CredentialVersion is the version of the last password that logged in.
	CredentialVersion string
	// CredentialTime is when CredentialVersion was last set to a new version.
	CredentialTime       time.Time
	CreatedAt, UpdatedAt time.Time
	// Abandoned is true if the owner retained all its objects, and none of them exists any more.
	Abandoned bool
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
	// SessionsActAsOwner is true for the owner role, and for a second login whose sessions act as
	// the owner role with the same settings.
	SessionsActAsOwner bool
}

// DatabaseFacts describe a database.
type DatabaseFacts struct {
	OID              uint32
	Owner            string
	OwnerOID         uint32
	Encoding         string
	Collate, CType   string
	LocaleProvider   string // libc, icu or builtin
	ConnectionLimit  int
	AllowConnections bool
	Template         bool
	// PublicPrivileges are the privileges of PUBLIC: CONNECT and TEMPORARY.
	PublicPrivileges []string
}

// Facts describe a database and its owner role. Objects and records that do not exist are nil.
type Facts struct {
	Server ServerFacts
	// Time is that of the server's clock, which also decides when a password expires.
	Time           time.Time
	Role           *RoleFacts
	Database       *DatabaseFacts
	RoleRecord     *Record
	DatabaseRecord *Record
	// FewConnections is true if applications have left at most one connection of the limit of the
	// role or the database.
	FewConnections bool
	// ActsAsOwner is true if the management role has the privileges of the owner role and can use
	// SET ROLE.
	ActsAsOwner bool
	// Second has the facts of the second login, as if it was the owner role. It is nil if the names
	// have none.
	Second *Facts

	names     Names
	protected map[Kind]bool
	system    bool
}

// Names are those of a database and its owner role.
type Names struct {
	Database, Role string
	// Second is the second login, or empty. Rotations alternate between the owner role and this role,
	// which is a member of the owner role. Its sessions act as the owner role.
	Second string
}

func (n Names) validate() error {
	if err := ValidateName("database", n.Database); err != nil {
		return err
	}
	if err := validateRole(n.Role); err != nil || n.Second == "" {
		return err
	}
	if n.Second == n.Role {
		return invalidName("role", n.Second, "it is the owner role")
	}
	return validateRole(n.Second)
}

// newFacts returns the facts of objects that do not exist.
func newFacts(n Names) *Facts {
	f := &Facts{names: Names{Database: n.Database, Role: n.Role}}
	if n.Second != "" {
		f.Second = newFacts(Names{Database: n.Database, Role: n.Second})
	}
	return f
}

// Observe reads the facts with two statements and does not write. Without a registry database, it
// connects to Config.Database, and there are no records.
func (i *Instance) Observe(ctx context.Context, n Names) (*Facts, error) {
	if err := n.validate(); err != nil {
		return nil, err
	}
	var f *Facts
	read := func(s *session) (err error) {
		f, err = s.facts(ctx, n, false)
		return err
	}
	err := i.with(ctx, management, i.cfg.RegistryDatabase, read)
	if hasCode(err, "3D000") {
		err = i.with(ctx, management, i.cfg.Database, read)
	}
	return f, err
}

// settingsSQL selects the settings of roles that the provider can copy to another role. It cannot
// copy those that need a superuser.
const settingsSQL = `SELECT s.setrole, s.setdatabase, split_part(c, '=', 1) AS name, substr(c, strpos(c, '=') + 1) AS value
	FROM pg_db_role_setting s CROSS JOIN unnest(s.setconfig) c
	WHERE split_part(c, '=', 1) NOT IN ('role', 'local_preload_libraries') AND length(c) < 1000
		AND (coalesce((SELECT p.context = 'user' FROM pg_settings p WHERE p.name = split_part(c, '=', 1)), false)
			OR has_parameter_privilege(split_part(c, '=', 1), 'SET'))`

// factsSQL has a row for each role: the owner role o, and the second login. It limits the expiry of
// passwords to dates that a status can have.
const factsSQL = `SELECT now(),
	coalesce(r.oid, 0), coalesce(r.rolcanlogin, false), coalesce(r.rolinherit, false), coalesce(r.rolconnlimit, 0),
	CASE WHEN r.rolvaliduntil < '9999-01-01' THEN greatest(r.rolvaliduntil, 'epoch') END,
	array_remove(ARRAY[CASE WHEN r.rolsuper THEN 'SUPERUSER' END, CASE WHEN r.rolcreatedb THEN 'CREATEDB' END,
		CASE WHEN r.rolcreaterole THEN 'CREATEROLE' END, CASE WHEN r.rolreplication THEN 'REPLICATION' END,
		CASE WHEN r.rolbypassrls THEN 'BYPASSRLS' END], NULL),
	coalesce(d.oid, 0), coalesce(pg_get_userbyid(d.datdba), ''), coalesce(d.datdba, 0), coalesce(pg_encoding_to_char(d.encoding), ''),
	coalesce(d.datcollate, ''), coalesce(d.datctype, ''),
	CASE d.datlocprovider WHEN 'c' THEN 'libc' WHEN 'i' THEN 'icu' WHEN 'b' THEN 'builtin' ELSE '' END,
	coalesce(d.datconnlimit, 0), coalesce(d.datallowconn, false), coalesce(d.datistemplate, false),
	ARRAY(SELECT a.privilege_type FROM aclexplode(coalesce(d.datacl, acldefault('d', d.datdba))) a
		WHERE a.grantee = 0 AND a.privilege_type IN ('CONNECT', 'TEMPORARY') ORDER BY 1),
	coalesce(pg_has_role(r.oid, 'USAGE') AND pg_has_role(r.oid, $3), false), current_user = wanted.role::name,
	coalesce(r.oid = o.oid OR pg_has_role(r.oid, o.oid, 'USAGE') AND pg_has_role(r.oid, o.oid, $3)
		AND ARRAY(SELECT c FROM pg_db_role_setting s CROSS JOIN unnest(s.setconfig) c
			WHERE s.setrole = r.oid AND s.setdatabase IN (0, d.oid) AND c LIKE 'role=%') = ARRAY['role=' || o.rolname]
		AND NOT EXISTS (SELECT FROM (` + settingsSQL + `) s WHERE s.setrole IN (r.oid, o.oid) AND s.setdatabase IN (0, d.oid)
			GROUP BY s.setdatabase, s.name, s.value HAVING count(*) < 2), false),
	coalesce(r.rolconnlimit > 0 AND used.role >= greatest(r.rolconnlimit - 1, 1), false)
		OR coalesce(d.datconnlimit > 0 AND used.database >= greatest(d.datconnlimit - 1, 1), false)
	FROM unnest($1::text[]) WITH ORDINALITY wanted (role, n) LEFT JOIN pg_roles r ON r.rolname = wanted.role::name
	LEFT JOIN pg_roles o ON o.rolname = ($1::text[])[1]::name LEFT JOIN pg_database d ON d.datname = $2
	CROSS JOIN LATERAL (SELECT count(*) FILTER (WHERE usesysid = r.oid) AS role, count(*) FILTER (WHERE datid = d.oid AND usesysid IS NOT NULL) AS database
		FROM pg_stat_activity WHERE r.rolconnlimit > 0 OR d.datconnlimit > 0) used
	ORDER BY wanted.n`

const recordsSQL = `SELECT kind, name, state, coalesce(oid, 0), server_identity, control_plane, owner_uid, owner_namespace, owner_name, holder,
	deletion_policy, credential_version, credential_time, created_at, updated_at,
	state = 'retained' AND NOT EXISTS (SELECT FROM ` + registryTable + ` x WHERE x.control_plane = o.control_plane AND x.owner_uid = o.owner_uid
		AND (x.state <> 'retained' OR x.kind = 'role' AND EXISTS (SELECT FROM pg_roles WHERE rolname = x.name)
			OR x.kind = 'database' AND EXISTS (SELECT FROM pg_database WHERE datname = x.name)))
	FROM ` + registryTable + ` o WHERE (kind = 'role' AND name = ANY($1)) OR (kind = 'database' AND name = $2) ORDER BY kind, name`

// facts reads objects and records. If lock is true, it locks the records until the end of the
// transaction.
func (s *session) facts(ctx context.Context, n Names, lock bool) (*Facts, error) {
	f := newFacts(n)
	if s.database == s.i.cfg.RegistryDatabase {
		if err := s.readRecords(ctx, f, lock); err != nil {
			return nil, err
		}
	}
	all := f.all()
	roles := make([]string, len(all))
	for i := range all {
		roles[i] = all[i].names.Role
	}
	system := []string{"postgres", "template0", "template1", s.i.cfg.Database, s.i.cfg.RegistryDatabase}
	_, err := rows(ctx, s, OpRead, n.Database, factsSQL, []any{roles, n.Database, s.setOption()}, func(row pgx.CollectableRow) (*Facts, error) {
		f := all[0]
		all = all[1:]
		r, d, self := RoleFacts{}, DatabaseFacts{}, false
		err := row.Scan(&f.Time, &r.OID, &r.Login, &r.Inherit, &r.ConnectionLimit, &r.ValidUntil, &r.Privileges,
			&d.OID, &d.Owner, &d.OwnerOID, &d.Encoding, &d.Collate, &d.CType, &d.LocaleProvider, &d.ConnectionLimit, &d.AllowConnections,
			&d.Template, &d.PublicPrivileges, &f.ActsAsOwner, &self, &r.SessionsActAsOwner, &f.FewConnections)
		f.Server = s.server()
		f.system = slices.Contains(system, n.Database)
		owns := d.OID != 0 && d.OwnerOID == r.OID
		f.protected = map[Kind]bool{
			KindDatabase: d.Template || f.system,
			KindRole:     self || len(r.Privileges) > 0 || !owns && (f.names.Role == n.Role || !r.SessionsActAsOwner),
		}
		if r.OID != 0 {
			f.Role = &r
		}
		if d.OID != 0 {
			f.Database = &d
		}
		return f, err
	})
	if err != nil {
		return nil, err
	}
	f.FewConnections = f.FewConnections || f.Second != nil && f.Second.FewConnections
	return f, nil
}

// all returns the facts of the owner role and of the second login.
func (f *Facts) all() []*Facts {
	if f.Second == nil {
		return []*Facts{f}
	}
	return []*Facts{f, f.Second}
}

// setOption is the privilege of pg_has_role that allows SET ROLE. Since PostgreSQL 16 a member can
// have a grant without it.
func (s *session) setOption() string {
	if s.version >= 160000 {
		return "SET"
	}
	return "MEMBER"
}

func (s *session) server() ServerFacts {
	return ServerFacts{Version: s.version, Identity: s.identity, ReadOnly: s.readOnly(), TLSVersion: s.tlsVersion()}
}

// readRecords reads the records. There are none if the registry does not exist.
func (s *session) readRecords(ctx context.Context, f *Facts, lock bool) error {
	sql := recordsSQL
	if lock {
		sql += " FOR UPDATE"
	}
	roles := []string{f.names.Role}
	if f.Second != nil {
		roles = append(roles, f.Second.names.Role)
	}
	records, err := rows(ctx, s, OpRead, f.names.Database, sql, []any{roles, f.names.Database}, func(row pgx.CollectableRow) (*Record, error) {
		r := &Record{}
		err := row.Scan(&r.Kind, &r.Name, &r.State, &r.OID, &r.ServerIdentity, &r.Owner.ControlPlane, &r.Owner.UID, &r.Owner.Namespace,
			&r.Owner.Name, &r.Owner.Holder, &r.DeletionPolicy, &r.CredentialVersion, &r.CredentialTime, &r.CreatedAt, &r.UpdatedAt, &r.Abandoned)
		return r, err
	})
	if hasCode(err, "42P01", "3F000") {
		return nil
	}
	for _, r := range records {
		switch {
		case r.Kind == KindDatabase:
			f.DatabaseRecord = r
		case r.Name == f.names.Role:
			f.RoleRecord = r
		default:
			f.Second.RoleRecord = r
		}
	}
	return err
}

// Retained reports whether the previous owner of the database or of a role retained it.
func (f *Facts) Retained() bool {
	return slices.ContainsFunc(f.records(), func(r *Record) bool { return r.State == StateRetained })
}

// records returns the records that exist.
func (f *Facts) records() []*Record {
	all := []*Record{f.RoleRecord, f.DatabaseRecord}
	if f.Second != nil {
		all = append(all, f.Second.RoleRecord)
	}
	return slices.DeleteFunc(all, func(r *Record) bool { return r == nil })
}

// DecideDatabase returns the decision about the database.
func (f *Facts) DecideDatabase(o Owner, c Consents) Decision {
	q := f.question(KindDatabase, o, c)
	q.Record = f.DatabaseRecord
	if f.Database != nil {
		q.OID = f.Database.OID
		// The database belongs to the recorded role of the same owner. The package documentation
		// explains why that is a proof.
		q.Proven = f.DatabaseRecord != nil && f.RoleRecord != nil && f.DatabaseRecord.Owner == f.RoleRecord.Owner &&
			f.RoleRecord.OID != 0 && f.RoleRecord.OID == f.Database.OwnerOID && f.RoleRecord.ServerIdentity == f.Server.Identity
	}
	return Decide(q)
}

// DecideRole returns the decision about the role.
func (f *Facts) DecideRole(o Owner, c Consents) Decision {
	q := f.question(KindRole, o, c)
	q.Record = f.RoleRecord
	if f.Role != nil {
		q.OID = f.Role.OID
	}
	return Decide(q)
}

func (f *Facts) question(k Kind, o Owner, c Consents) Question {
	return Question{Kind: k, Owner: o, Database: f.names.Database, Consents: c, ServerIdentity: f.Server.Identity, Protected: f.protected[k],
		System: f.system && k == KindDatabase}
}

// Preflight returns an error if Reserve would fail: a ConflictError, a DataLostError or an
// IdentityChangedError.
func (f *Facts) Preflight(o Owner, c Consents) error {
	if err := f.DecideDatabase(o, c).Err(KindDatabase, f.names.Database); err != nil {
		return err
	}
	for _, r := range f.all() {
		if err := r.DecideRole(o, c).Err(KindRole, r.names.Role); err != nil {
			return err
		}
	}
	return nil
}

// Err returns nil if the object can be created, changed or adopted.
func (d Decision) Err(k Kind, name string) error {
	switch {
	case d.Verdict != Free && d.Verdict != Ours && d.Verdict != Adoptable:
		return &ConflictError{Kind: k, Name: name, Decision: d}
	case d.Condition == Replaced && !d.Adopt:
		return &IdentityChangedError{Kind: k, Name: name}
	case d.Condition == Lost && k == KindDatabase && !d.Recreate:
		return &DataLostError{Database: name}
	default:
		return nil
	}
}
