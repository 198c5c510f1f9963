package postgresql

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
)

// This file inspects a database that the provider did not create, before it is imported.

// An ImportCheck says whether a database can be imported with its owner role.
type ImportCheck struct {
	Owner string
	// Problems prevent the import. Each one has its solution.
	Problems []string
}

// importCheckSQL takes a database $1 and the management role $2, which is the provider's own role. o is
// the owner role. Before PostgreSQL 16, CREATEROLE is enough to manage any role. rds_iam counts as a
// privileged group: $2 will become a member of o, and members of rds_iam cannot log in with a password.
const importCheckSQL = `SELECT o.rolname, o.rolsuper OR o.rolname IN ($2::name, 'postgres') AS administrator,
	d.datistemplate OR NOT d.datallowconn AS closed,
	pg_has_role($2::name, o.oid, 'MEMBER WITH ADMIN OPTION') OR current_setting('server_version_num')::int < 160000 AS manageable,
	has_database_privilege($2::name, d.oid, 'CONNECT') AS connects,
	concat_ws(' ', CASE WHEN o.rolcreatedb THEN 'NOCREATEDB' END, CASE WHEN o.rolcreaterole THEN 'NOCREATEROLE' END,
		CASE WHEN o.rolreplication THEN 'NOREPLICATION' END, CASE WHEN o.rolbypassrls THEN 'NOBYPASSRLS' END) AS removals,
	ARRAY(SELECT datname::text FROM pg_database WHERE datdba = o.oid AND oid <> d.oid ORDER BY 1) AS other_databases,
	ARRAY(SELECT DISTINCT quote_ident(pg_get_userbyid(m.roleid)) FROM pg_auth_members m JOIN pg_roles r ON pg_has_role(m.roleid, r.oid, 'MEMBER')
		WHERE m.member = o.oid AND (r.rolsuper OR r.rolcreatedb OR r.rolcreaterole OR r.rolreplication OR r.rolbypassrls
			OR r.rolname ~ '^(pg_|rds_iam$)' OR r.oid IN (SELECT datdba FROM pg_database)) ORDER BY 1) AS privileged_groups
	FROM pg_database d JOIN pg_roles o ON o.oid = d.datdba WHERE d.datname = $1`

// CheckImport finds what would give a tenant more than this database, and what the management role
// lacks. If manager is empty, that is the role of this Instance.
func (i *Instance) CheckImport(ctx context.Context, database, manager string) (*ImportCheck, error) {
	var (
		c                                           ImportCheck
		administrator, closed, manageable, connects bool
		removals                                    string // Clauses of ALTER ROLE that remove special privileges.
		databases, groups                           []string
	)
	manager = cmp.Or(manager, i.cfg.Username)
	err := i.read(ctx, func(s *session) error {
		return s.scan(ctx, database, importCheckSQL, []any{database, manager},
			&c.Owner, &administrator, &closed, &manageable, &connects, &removals, &databases, &groups)
	})
	if err != nil {
		return nil, err
	}
	if c.Owner == "" {
		return nil, errorf(ErrNotFound, "database %q does not exist", database)
	}
	add := func(found bool, format string, args ...any) {
		if found {
			c.Problems = append(c.Problems, fmt.Sprintf(format, args...))
		}
	}
	const newOwner = "give the database and its objects to a role of their own, or move the data with kubectl terdut copy"
	owner := ident(c.Owner)
	add(administrator, "its owner %s is a superuser or administers the server: %s", owner, newOwner)
	add(!administrator && len(databases) > 0, "its owner %s also owns the databases %q: %s", owner, databases, newOwner)
	if len(c.Problems) > 0 {
		return &c, nil // The advice below would change a role that is also used elsewhere.
	}
	add(closed, "it is a template or allows no connections: run ALTER DATABASE %s IS_TEMPLATE false ALLOW_CONNECTIONS true", ident(database))
	add(removals != "", "its owner has privileges for the whole server: if no application needs them, run ALTER ROLE %s %s", owner, removals)
	add(len(groups) > 0, "its owner is a member of privileged roles: if no application needs them, run REVOKE %s FROM %s", strings.Join(groups, ", "), owner)
	add(!manageable, "the management role cannot manage its owner: run GRANT %s TO %s WITH ADMIN OPTION", owner, ident(manager))
	add(manageable && !connects, "the management role cannot inspect it: run GRANT CONNECT ON DATABASE %s TO %s", ident(database), ident(manager))
	return &c, nil
}

// An Inventory has what a database contains, and who uses it.
type Inventory struct {
	Extensions map[string]Extension
	// Roles are the owner role, and those with sessions, privileges or objects in the database.
	Roles []RoleUse
	// OtherDatabases are those in which the owner role has sessions, privileges or objects.
	OtherDatabases []string
}

// A RoleUse says how a role uses a database.
type RoleUse struct {
	Name string
	// Connects says why the role can connect, or that it cannot.
	Connects          string
	Objects, Sessions int
	// Clients are the application names and addresses of the sessions.
	Clients []string
}

// roleUsesSQL selects RoleUses, without the management role $1. pg_shdepend has no rows for the
// first superuser (OID 10), so its tables are counted in pg_class, without the system's (OID below 16384).
// The grantee 0 is PUBLIC.
const roleUsesSQL = `SELECT r.rolname,
	CASE WHEN NOT r.rolcanlogin THEN 'no LOGIN' WHEN r.oid = d.datdba THEN 'as the owner' WHEN r.rolsuper THEN 'as a superuser'
		WHEN pg_has_role(r.oid, d.datdba, 'USAGE') THEN 'as a member of the owner'
		WHEN EXISTS (SELECT FROM aclexplode(d.datacl) a WHERE privilege_type = 'CONNECT' AND pg_has_role(r.oid, nullif(a.grantee, 0), 'USAGE')) THEN 'with a grant'
		WHEN has_database_privilege(r.oid, d.oid, 'CONNECT') THEN 'through PUBLIC' ELSE 'no CONNECT' END, o.objects, s.sessions, s.clients
	FROM pg_roles r, pg_database d,
	LATERAL (SELECT (SELECT count(*) FROM pg_shdepend WHERE dbid = d.oid AND refobjid = r.oid AND deptype = 'o')
		+ (SELECT count(*) FROM pg_class WHERE r.oid = 10 AND relowner = 10 AND oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm', 'f', 'S')) AS objects) o,
	LATERAL (SELECT count(*) AS sessions, array_agg(DISTINCT concat_ws(' at ', nullif(application_name, ''), host(client_addr))) AS clients
		FROM pg_stat_activity WHERE datid = d.oid AND usesysid = r.oid AND pid <> pg_backend_pid()) s
	WHERE d.datname = current_database() AND r.rolname <> $1 AND r.rolname !~ '^pg_' AND (o.objects + s.sessions > 0 OR (NOT r.rolsuper AND EXISTS (
		-- It is a member of a role with privileges in the database, on the database itself, or on all data.
		SELECT FROM (SELECT DISTINCT refobjid FROM pg_shdepend WHERE dbid = d.oid OR (classid = 'pg_database'::regclass AND objid = d.oid)
			UNION SELECT 'pg_read_all_data'::regrole::oid) privileged WHERE pg_has_role(r.oid, privileged.refobjid, 'MEMBER'))))
	ORDER BY r.oid <> d.datdba, r.rolname`

const otherDatabasesSQL = `SELECT x.datname::text FROM pg_database d JOIN pg_database x ON x.oid <> d.oid WHERE d.datname = current_database()
	AND (EXISTS (SELECT FROM pg_shdepend WHERE refobjid = d.datdba AND (dbid = x.oid OR classid = x.tableoid AND objid = x.oid))
		OR EXISTS (SELECT FROM pg_stat_activity WHERE datid = x.oid AND usesysid = d.datdba)) ORDER BY 1`

// Inventory reads the system catalogs of a database. It must call no function of that database.
func (i *Instance) Inventory(ctx context.Context, database, manager string) (*Inventory, error) {
	inv := &Inventory{}
	return inv, i.asManager(ctx, managerInTenant, database, func(s *session) (err error) {
		if inv.Extensions, err = s.installedExtensions(ctx); err != nil {
			return err
		}
		if inv.Roles, err = collect(ctx, s, database, roleUsesSQL, []any{manager}, pgx.RowToStructByPos[RoleUse]); err != nil {
			return err
		}
		inv.OtherDatabases, err = collect(ctx, s, database, otherDatabasesSQL, nil, pgx.RowTo[string])
		return err
	})
}

// Unregister removes a database and its owner role from the registry, and changes neither.
func (i *Instance) Unregister(ctx context.Context, r Reservation) error {
	return i.transact(ctx, r, func(s *session, f *Facts) error {
		if err := f.checkOwned(r, KindDatabase, KindRole); err != nil {
			return err
		}
		return cmp.Or(s.deleteRow(ctx, f.RoleRow), s.deleteRow(ctx, f.DatabaseRow))
	})
}
