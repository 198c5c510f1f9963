package transfer

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/libpq"
)

const (
	// beginSQL starts a transaction that cannot write. It takes no snapshot yet. With
	// row_security off, a policy causes an error instead of hiding rows.
	beginSQL = `BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET LOCAL search_path = pg_catalog; SET LOCAL row_security = off;
		SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0; SET LOCAL lock_timeout = '` + lockTimeout + `';`
	lockTimeout = "30s"

	// relationsSQL selects the relations that belong to neither PostgreSQL nor an extension.
	relationsSQL = `SELECT c.oid::regclass::text FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
		WHERE nspname !~ '^(pg_|information_schema$)'
		AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'e')`
	tablesSQL = relationsSQL + ` AND relkind = 'r'`
	// contentSQL selects examples of what makes a database not empty.
	contentSQL = relationsSQL + ` AND relkind IN ('r', 'p', 'v', 'm', 'f', 'S') UNION SELECT 'large objects' FROM pg_largeobject_metadata ORDER BY 1 LIMIT 3`

	// Even an empty target has schemas, extensions, event triggers and functions. The restore must not
	// create these "provided" objects again. OIDs differ between databases, so the copy matches by name:
	//  1. providedSQL selects their names in the target, such as "schema public".
	//  2. catalogIDsSQL converts these names ($1) to catalog IDs in the source.
	//  3. pg_restore skips the entries of the dump that have these IDs.
	providedSQL   = `SELECT name FROM (` + objectsSQL + `) objects WHERE provided`
	catalogIDsSQL = `SELECT catalog_id FROM (` + objectsSQL + `) objects WHERE name = ANY ($1::text[])`
	// objectsSQL selects the objects of these four kinds, except built-in functions (OIDs below 16384).
	// The column provided matters only in the target. It is false for the user's own functions, so the
	// restore skips only those of other roles, such as an administrator's.
	objectsSQL = `SELECT id.type || ' ' || id.identity AS name, o.tableoid || ' ' || o.oid AS catalog_id, o.provided
		FROM (
			SELECT tableoid, oid, true AS provided FROM pg_namespace
			UNION ALL SELECT tableoid, oid, true FROM pg_extension
			UNION ALL SELECT tableoid, oid, true FROM pg_event_trigger
			UNION ALL SELECT tableoid, oid, NOT pg_has_role(proowner, 'USAGE') FROM pg_proc WHERE oid >= 16384
		) o
		CROSS JOIN LATERAL pg_identify_object(o.tableoid, o.oid, 0) id`

	// readOnlySQL selects the tables of extensions whose rows pg_dump includes, but which the user
	// cannot write. An example is spatial_ref_sys of PostGIS.
	readOnlySQL = `SELECT t::regclass::text FROM pg_extension, unnest(extconfig) t WHERE NOT has_table_privilege(t, 'INSERT, UPDATE')`
	// restrictedSQL selects the SECURITY DEFINER functions that PUBLIC cannot call in the source, except
	// the provided ones in $1. PUBLIC can call their copies, because privileges are not copied.
	restrictedSQL = `SELECT identity FROM pg_proc p, pg_identify_object(p.tableoid, p.oid, 0)
		WHERE prosecdef AND NOT has_function_privilege('public', p.oid, 'EXECUTE') AND type || ' ' || identity <> ALL ($1::text[])`
)

// A session is a connection with a read-only transaction.
type session struct {
	*pgx.Conn

	// major is the version of the server.
	major int
}

// open logs in and starts the transaction. It refuses a connection through a proxy.
func (c *Copy) open(ctx context.Context, login *libpq.Login) (*session, error) {
	conn, err := login.Connect(ctx)
	if err != nil {
		return nil, err
	}
	var version int
	var serverPID uint32
	// The database's owner controls search_path and could redefine operators, so this query uses none.
	err = conn.QueryRow(ctx, `SELECT pg_catalog.current_setting('server_version_num')::int, pg_catalog.pg_backend_pid()`).Scan(&version, &serverPID)
	s := &session{Conn: conn, major: version / 10000}
	behindProxy := serverPID != conn.PgConn().PID() // A proxy gives its clients a process ID of its own.
	if err == nil && behindProxy && !c.AllowProxy {
		err = errors.New("it is behind a pooler or proxy, where the empty search_path of pg_dump and pg_restore can reach applications: " +
			"set --source-address or --target-address to the server itself, or --allow-proxy if it does not pool transactions")
	}
	if err == nil {
		err = s.begin(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, s.Close(ctx))
	}
	return s, nil
}

func (s *session) begin(ctx context.Context) error {
	sql := beginSQL
	if s.major >= transactionTimeoutSince {
		sql += "SET LOCAL transaction_timeout = 0"
	}
	_, err := s.Exec(ctx, sql)
	return err
}

// list returns the result of a query with one column.
func (s *session) list(ctx context.Context, sql string, args ...any) ([]string, error) {
	rows, _ := s.Query(ctx, sql, args...) // CollectRows returns the error.
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

// countRows returns the number of rows of each table.
func (s *session) countRows(ctx context.Context) (map[string]int64, error) {
	tables, err := s.list(ctx, tablesSQL)
	if err != nil {
		return nil, err
	}
	counts := map[string]int64{}
	for _, table := range tables {
		var n int64
		if err := s.QueryRow(ctx, "SELECT count(*) FROM ONLY "+table).Scan(&n); err != nil {
			return nil, err
		}
		counts[table] = n
	}
	return counts, nil
}

// A snapshot is a session of the source whose view of the data pg_dump can share.
type snapshot struct {
	*session

	id          string
	providedIDs []string // Catalog IDs of the objects that the target already has.
	restricted  []string // SECURITY DEFINER functions that PUBLIC cannot call.
}

func (c *Copy) openSnapshot(ctx context.Context, target *emptyTarget) (*snapshot, error) {
	s, err := c.open(ctx, c.Source)
	if err != nil {
		return nil, err
	}
	out := &snapshot{session: s}
	if err = s.lockTables(ctx); err == nil {
		err = s.QueryRow(ctx, "SELECT pg_export_snapshot()").Scan(&out.id)
	}
	if err == nil {
		out.restricted, err = s.list(ctx, restrictedSQL, target.provided)
	}
	if err == nil {
		out.providedIDs, err = s.list(ctx, catalogIDsSQL, target.provided)
	}
	if err != nil {
		return nil, errors.Join(err, s.Close(ctx))
	}
	return out, nil
}

// lockTables locks all tables before the transaction takes its snapshot. Otherwise a table that a
// migration rewrites would look empty, both to pg_dump and in the count.
func (s *session) lockTables(ctx context.Context) error {
	tables, err := s.list(ctx, tablesSQL)
	if err != nil {
		return err
	}
	if len(tables) == 0 {
		return nil
	}
	// The query above has taken a snapshot, so start a new transaction.
	if _, err := s.Exec(ctx, "ROLLBACK"); err != nil {
		return err
	}
	if err := s.begin(ctx); err != nil {
		return err
	}
	_, err = s.Exec(ctx, "LOCK "+strings.Join(tables, ", ")+" IN ACCESS SHARE MODE")
	return err
}

// An emptyTarget describes the target before the copy.
type emptyTarget struct {
	major    int
	provided []string // Names of the objects that it already has.
	readOnly []string // Tables of extensions that the user cannot write.
}

// inspectTarget describes the target. It returns an error if the target is not empty.
func (c *Copy) inspectTarget(ctx context.Context) (*emptyTarget, error) {
	s, err := c.open(ctx, c.Target)
	if err != nil {
		return nil, err
	}
	defer s.Close(ctx)
	content, err := s.list(ctx, contentSQL)
	if err != nil {
		return nil, err
	}
	if len(content) > 0 {
		return nil, fmt.Errorf("it is not empty, and has for example %q: copy into a new Tenant, before an application uses it", content)
	}
	t := &emptyTarget{major: s.major}
	if t.provided, err = s.list(ctx, providedSQL); err == nil {
		t.readOnly, err = s.list(ctx, readOnlySQL)
	}
	return t, err
}
