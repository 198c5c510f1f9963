package postgresql

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
)

// MinimumVersion is the oldest supported version in the format of server_version_num.
const MinimumVersion = 150000

// A ProbeResult describes the server and the privileges of the management role.
type ProbeResult struct {
	ServerFacts
	// Superuser is true if the management role is a superuser.
	Superuser bool
	// Missing has the sorted names of missing privileges.
	Missing []string
}

const probeSQL = `SELECT rolsuper, ARRAY(SELECT name FROM (VALUES ('CREATEDB', rolcreatedb), ('CREATEROLE', rolcreaterole),
		('CONNECT on database "' || datname || '"', has_database_privilege(d.oid, 'CONNECT'))) privileges (name, granted)
		WHERE NOT granted AND NOT rolsuper ORDER BY name)
	FROM pg_roles LEFT JOIN pg_database d ON datname = $1 WHERE rolname = current_user`

// Probe reads the server's version and the management role's privileges in Config.Database.
func (i *Instance) Probe(ctx context.Context) (*ProbeResult, error) {
	p := &ProbeResult{}
	return p, i.asManager(ctx, management, i.cfg.Database, func(s *session) error {
		p.ServerFacts = s.server()
		return s.scan(ctx, i.cfg.Username, probeSQL, []any{i.cfg.RegistryDatabase}, &p.Superuser, &p.Missing)
	})
}

// A Warning is a restriction or risk of a server that only an administrator can fix.
type Warning struct{ Message, Fix string }

const registeredRolesSQL = `(SELECT r.* FROM pg_roles r JOIN ` + registryTable + ` o ON o.kind = 'role' AND o.name = r.rolname)`

// Each of these queries selects Warnings.
const (
	// New databases copy the schema public (OID 2200) of template0. That database allows no sessions,
	// so the query finds the owner of the schema in pg_shdepend, which all databases share.
	publicOwnerSQL = `SELECT format('role %s owns the schema public of new databases, so Tenants may be unable to create tables', refobjid::regrole),
		format('GRANT %s TO %I', refobjid::regrole, current_user)
		FROM pg_shdepend JOIN pg_database d ON d.oid = dbid
		WHERE datname = 'template0' AND classid = 'pg_namespace'::regclass AND objid = 2200 AND deptype = 'o' AND NOT pg_has_role(refobjid, 'USAGE')`

	// Older minor versions lose the setting "role", with which a login acts as the owner role. The
	// array has the first fixed release of each major version: 150010 is 15.10.
	oldMinorSQL = `SELECT 'this minor version can give new tables to a login instead of the owner role, so they are unreadable after a rotation',
		format('upgrade PostgreSQL to %s.%s or later', fixed / 10000, fixed % 10000)
		FROM unnest(ARRAY[150010, 160006, 170002]) fixed WHERE current_setting('server_version_num')::int BETWEEN fixed / 10000 * 10000 AND fixed - 1`

	verifiersRefusedSQL = `SELECT 'the server is Neon or uses credcheck, which refuse password verifiers', 'set spec.plaintextPasswords'
		WHERE current_setting('credcheck.encrypted_password_allowed', true) = 'off' OR to_regrole('neon_superuser') IS NOT NULL`

	// A line for a group in pg_hba.conf applies to its indirect members too.
	groupsSQL = `SELECT format('the management role is a member of %I through role %I: it is locked out if that group cannot use passwords', g.rolname, r.rolname),
		format('in that case, REVOKE %I FROM %I', g.rolname, r.rolname)
		FROM ` + registeredRolesSQL + ` r JOIN pg_auth_members m ON m.member = r.oid JOIN pg_roles g ON g.oid = m.roleid
		WHERE g.rolname !~ '^pg_' AND g.oid NOT IN (SELECT oid FROM ` + registeredRolesSQL + ` own)`

	adminOptionSQL = `SELECT format('the management role has no ADMIN OPTION on role %I, so PostgreSQL 16 or later refuses its rotation and revocation', rolname),
		format('GRANT %I TO %I WITH ADMIN OPTION', rolname, current_user)
		FROM ` + registeredRolesSQL + ` r WHERE NOT pg_has_role(r.oid, 'MEMBER WITH ADMIN OPTION')`

	loginObjectsSQL = `SELECT DISTINCT format('login %I owns objects in database %I, which its other logins cannot use', rolname, datname),
		format('in that database, REASSIGN OWNED BY %I TO %s', rolname, datdba::regrole)
		FROM ` + registeredRolesSQL + ` r JOIN pg_shdepend ON refclassid = 'pg_authid'::regclass AND refobjid = r.oid AND deptype = 'o'
		JOIN pg_database d ON d.oid = dbid WHERE 'role=' || pg_get_userbyid(datdba) = ANY (rolconfig)`

	settingEncodingSQL = `SELECT DISTINCT format('role %I has a setting that is not UTF-8, so its other logins do not get it', rolname),
		'find it in pg_db_role_setting, and reset it or use ALTER DATABASE instead'
		FROM ` + registeredRolesSQL + ` r JOIN pg_db_role_setting ON setrole = r.oid, unnest(setconfig) c WHERE NOT ` + settingIsUTF8SQL

	// The fix keeps the access of the existing roles that the provider did not create.
	publicDatabasesSQL = `SELECT format('every login of every Tenant can connect to database %I, and store data there', datname),
		format('GRANT CONNECT%s ON DATABASE %I TO %s; REVOKE CONNECT, TEMPORARY ON DATABASE %2$I FROM PUBLIC',
			CASE WHEN has_database_privilege('public', d.oid, 'TEMPORARY') THEN ', TEMPORARY' END, datname,
			(SELECT string_agg(quote_ident(rolname), ', ' ORDER BY rolname) FROM pg_roles
				WHERE rolcanlogin AND oid NOT IN (SELECT oid FROM ` + registeredRolesSQL + ` own)))
		FROM pg_database d WHERE datallowconn AND has_database_privilege('public', d.oid, 'CONNECT')`
)

// Warnings returns at most five warnings of each kind. It only reads.
func (i *Instance) Warnings(ctx context.Context) (all []Warning, err error) {
	err = i.read(ctx, func(s *session) error {
		all = nil
		queries := []string{publicOwnerSQL, oldMinorSQL}
		if !i.cfg.PlaintextPasswords {
			queries = append(queries, verifiersRefusedSQL)
		}
		if s.database == i.cfg.RegistryDatabase {
			queries = append(queries, groupsSQL, adminOptionSQL, loginObjectsSQL, settingEncodingSQL, publicDatabasesSQL)
		}
		for _, query := range queries {
			found, err := collect(ctx, s, "server", query+" ORDER BY 1 LIMIT 5", nil, pgx.RowToStructByPos[Warning])
			// The registry may not exist yet, and a hosted server can hide a catalog or a setting.
			unreadable := errors.Is(err, errNoRegistry) || errors.Is(err, ErrInsufficientPrivilege)
			if err != nil && !unreadable {
				return err
			}
			all = append(all, found...)
		}
		return nil
	})
	return all, err
}
