package postgresql

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// A DatabaseUsage has the connections to a database.
type DatabaseUsage struct {
	Database string
	// Holder is the UID of the managed resource in the registry row, see Owner.
	Holder string
	// Connections are those that ConnectionLimit applies to.
	Connections int
	// ConnectionLimit is the limit that is closest to being reached: that of the database, or of a
	// role that can log in as its owner. Without a limit, it is not positive.
	ConnectionLimit int
}

// usageSQL reads the sessions once, and not once for each database.
const usageSQL = `WITH sessions AS MATERIALIZED (
		SELECT datid, usesysid, count(*) AS n FROM pg_stat_activity WHERE datid IS NOT NULL AND usesysid IS NOT NULL GROUP BY datid, usesysid)
	SELECT o.name, o.holder, u.used, u.highest
	FROM ` + registryTable + ` o JOIN pg_database d ON d.datname = o.name CROSS JOIN LATERAL (
		SELECT used, highest FROM (
			SELECT coalesce(sum(n), 0)::int AS used, d.datconnlimit AS highest FROM sessions WHERE datid = d.oid
			UNION ALL
			SELECT (SELECT coalesce(sum(n), 0)::int FROM sessions WHERE usesysid = r.oid), r.rolconnlimit
			FROM (SELECT d.datdba AS oid UNION SELECT member FROM pg_auth_members WHERE roleid = d.datdba) m JOIN pg_roles r ON r.oid = m.oid
			WHERE r.rolcanlogin AND r.rolconnlimit > 0 AND r.rolname <> current_user) limits
		ORDER BY highest > 0 DESC, used::float / greatest(highest, 1) DESC, highest LIMIT 1) u
	WHERE o.kind = 'database' AND o.control_plane = $1 AND o.state = 'created' ORDER BY o.name`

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
