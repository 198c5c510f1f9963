package postgresql

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
)

// A DatabaseUsage has the connections to a database.
type DatabaseUsage struct {
	Database string
	// Holder is the UID of the managed resource that manages the database.
	Holder string
	// Connections are those that ConnectionLimit applies to.
	Connections int
	// ConnectionLimit is the limit that is closest to being reached: that of the database, or of a
	// role that can log in as its owner. Without a limit, it is not positive.
	ConnectionLimit int
}

// usageSQL selects a DatabaseUsage for each database of control plane $1. It reads the sessions once.
const usageSQL = `WITH sessions AS MATERIALIZED (
		SELECT datid, usesysid, count(*) AS n FROM pg_stat_activity WHERE datid IS NOT NULL AND usesysid IS NOT NULL GROUP BY datid, usesysid)
	SELECT registry.name, registry.holder, closest.used, closest.allowed
	FROM ` + registryTable + ` registry JOIN pg_database d ON d.datname = registry.name CROSS JOIN LATERAL (` + closestLimitSQL + `) closest
	WHERE registry.kind = 'database' AND registry.control_plane = $1 AND registry.state = 'created' ORDER BY registry.name`

// closestLimitSQL selects the limit of database d with the highest share in use. "No limit" sorts last.
const closestLimitSQL = `WITH
	owner_and_members AS (SELECT d.datdba AS oid UNION SELECT member FROM pg_auth_members WHERE roleid = d.datdba),
	database_limit AS (SELECT coalesce(sum(n), 0)::int AS used, d.datconnlimit AS allowed FROM sessions WHERE datid = d.oid),
	role_limits AS (SELECT (SELECT coalesce(sum(n), 0)::int FROM sessions WHERE usesysid = r.oid) AS used, r.rolconnlimit AS allowed
		FROM owner_and_members JOIN pg_roles r USING (oid) WHERE r.rolcanlogin AND r.rolconnlimit > 0 AND r.rolname <> current_user)
	SELECT used, allowed FROM (TABLE database_limit UNION ALL TABLE role_limits) limits
	ORDER BY allowed > 0 DESC, used::float / greatest(allowed, 1) DESC, allowed LIMIT 1`

// Usage returns the connections to all databases of a control plane, sorted by name. It uses one
// statement, and does not connect to these databases.
func (i *Instance) Usage(ctx context.Context, controlPlane string) ([]DatabaseUsage, error) {
	return queryRegistry(ctx, i, pgx.RowToStructByPos[DatabaseUsage], usageSQL, controlPlane)
}

// Size returns the size of a database in bytes, or 0 if it does not exist. The server reads the size of
// each file of the database.
func (i *Instance) Size(ctx context.Context, database string) (size int64, err error) {
	err = i.inRegistry(ctx, func(s *session) error {
		return s.scan(ctx, database, "SELECT pg_database_size(oid) FROM pg_database WHERE datname = $1", []any{database}, &size)
	})
	return size, err
}

// A SessionGroup describes the sessions of a role with the same address and application name.
type SessionGroup struct {
	Address, Application string
	// Since is the start of the oldest session.
	Since time.Time
}

// SessionsOf returns the oldest groups of sessions of a role, without those of the provider.
func (i *Instance) SessionsOf(ctx context.Context, role string, limit int) ([]SessionGroup, error) {
	return queryRegistry(ctx, i, pgx.RowToStructByPos[SessionGroup], `SELECT coalesce(host(client_addr), 'local'), application_name,
		coalesce(min(backend_start), 'epoch') FROM pg_stat_activity WHERE usename = $1 AND application_name <> $2
		GROUP BY 1, 2 ORDER BY 3 LIMIT $3`, role, i.cfg.ApplicationName, limit)
}
