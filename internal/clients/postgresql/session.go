package postgresql

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgproto3"
)

// Limits of the data that a server can send. The largest regular answer has a few kilobytes.
const (
	maxReplyBytes  = 1 << 20 // One protocol message. The driver allocates all of it before it arrives.
	maxAnswerBytes = 4 << 20 // All data during one statement.
	// A session that has received more is not reused, because the driver keeps every reported parameter in memory.
	maxSessionBytes = 32 << 20
)

var errTooMuchData = errors.New("the server sent too much data")

// A limitedConn fails if the answer to one statement exceeds maxAnswerBytes.
type limitedConn struct {
	net.Conn

	session *session
}

func (c *limitedConn) Read(p []byte) (int, error) {
	if c.session.answerBytes.Load() > maxAnswerBytes {
		return 0, errTooMuchData
	}
	n, err := c.Conn.Read(p)
	c.session.answerBytes.Add(int64(n))
	c.session.totalBytes.Add(int64(n))
	return n, err
}

// A session is a connection. All statements of this package run through exec, call, scan or collect.
// Their argument subject is the name of the role or database for error messages.
type session struct {
	i        *Instance
	conn     *pgx.Conn
	purpose  purpose
	database string
	// version has the format of server_version_num, for example 150018.
	version int
	// identity is PostgreSQL's system identifier, or empty if the management role cannot read it.
	identity string

	answerBytes, totalBytes atomic.Int64
	// broken is true if the session may still have a transaction or a lock.
	broken bool
	// idleSince is zero until the session first returns to the pool.
	idleSince time.Time
}

// dial opens a session. A login of a tenant's role gets a search path without the tenant's functions.
func (i *Instance) dial(ctx context.Context, p purpose, user Credential, database string) (*session, error) {
	cc, err := i.connConfig(p, user, database)
	if err != nil {
		return nil, err
	}
	s, dial := &session{i: i, purpose: p, database: database}, cc.DialFunc
	cc.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return &limitedConn{Conn: c, session: s}, nil
	}
	op := OpConnect
	if p == login || p == application {
		op = OpLogin
	}
	i.connections[p].Add(1)
	if s.conn, err = pgx.ConnectConfig(ctx, cc); err != nil {
		return nil, i.wrap(op, database, err)
	}
	var major, minor int
	_, _ = fmt.Sscanf(s.conn.PgConn().ParameterStatus("server_version"), "%d.%d", &major, &minor) // "18beta1" has no minor version.
	s.version = major*10000 + minor
	if p == management {
		err = s.identify(ctx)
	}
	if p == login {
		err = s.call(ctx, op, database, "SET search_path = "+safeSearchPath)
	}
	if err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

// identify reads the server's identity. It rejects a registry that other roles could have changed.
func (s *session) identify(ctx context.Context) error {
	if s.version < MinimumVersion {
		return &Error{Op: OpConnect, Subject: s.database, Address: s.i.cfg.address(), class: ErrUnsupported,
			Message: fmt.Sprintf("PostgreSQL %d is not supported: use version %d or later", s.version/10000, MinimumVersion/10000)}
	}
	err := s.scan(ctx, "server identity", "SELECT system_identifier::text FROM pg_control_system()", nil, &s.identity)
	if err != nil && !errors.Is(err, ErrInsufficientPrivilege) {
		return err
	}
	if s.database != s.i.cfg.RegistryDatabase {
		return nil
	}
	var trusted bool
	err = s.scan(ctx, s.database, `SELECT bool_and(o.rolname = current_user OR o.rolsuper OR o.rolcreaterole)
		FROM pg_roles o WHERE o.oid IN (
			SELECT datdba FROM pg_database WHERE datname = current_database() UNION ALL SELECT nspowner FROM pg_namespace WHERE nspname = $1)`,
		[]any{registrySchema}, &trusted)
	if err != nil {
		return err
	}
	if !trusted {
		return &Error{Op: OpConnect, Subject: s.database, Address: s.i.cfg.address(), class: ErrUntrusted,
			Message: "the registry cannot be trusted: the owner of its database or schema must be the management role, or have SUPERUSER or CREATEROLE"}
	}
	return nil
}

func (s *session) server() ServerFacts {
	c, f := s.conn.PgConn(), ServerFacts{Version: s.version, Identity: s.identity}
	f.ReadOnly = c.ParameterStatus("in_hot_standby") == "on" || c.ParameterStatus("default_transaction_read_only") == "on"
	if t, ok := c.Conn().(*tls.Conn); ok {
		f.TLSVersion = tls.VersionName(t.ConnectionState().Version)
	}
	return f
}

// setOption is the privilege of pg_has_role that allows SET ROLE. Since PostgreSQL 16 a member can
// have a grant without it.
func (s *session) setOption() string {
	if s.version >= 160000 {
		return "SET"
	}
	return "MEMBER"
}

// close closes the connection, and waits until the server has ended the session. The server keeps
// its socket open until then.
func (s *session) close() {
	pc := s.conn.PgConn()
	deadline := time.Now().Add(closeTimeout)
	if h, err := pc.Hijack(); err == nil { // It fails if the connection is busy or interrupted.
		defer h.Conn.Close() // No data can be lost.
		_ = h.Conn.SetDeadline(deadline)
		h.Frontend.Send(&pgproto3.Terminate{})
		if h.Frontend.Flush() == nil {
			_, _ = io.Copy(io.Discard, h.Conn)
		}
		return
	}
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	_ = pc.Close(ctx)
	select {
	case <-pc.CleanupDone():
	case <-time.After(interruptGrace):
		// The driver waits for the server to close the connection. But an interrupted TLS connection
		// cannot send Terminate, so the server would keep the session and its locks. Close the socket.
		_ = pc.Conn().Close()
		select {
		case <-pc.CleanupDone():
		case <-ctx.Done():
		}
	}
}

// exec runs a statement that writes.
func (s *session) exec(ctx context.Context, op Op, subject, sql string, args ...any) error {
	if err := s.hook(ctx, op, subject); err != nil {
		return err
	}
	return s.call(ctx, op, subject, sql, args...)
}

// call runs a statement that only affects the session, such as a lock or a setting.
func (s *session) call(ctx context.Context, op Op, subject, sql string, args ...any) error {
	s.startStatement()
	_, err := s.conn.Exec(ctx, sql, args...)
	return s.i.wrap(op, subject, err)
}

// A step is a statement that only runs if it is needed.
type step struct {
	needed bool
	op     Op
	sql    string
}

func (s *session) apply(ctx context.Context, subject string, steps ...step) error {
	for _, step := range steps {
		if !step.needed {
			continue
		}
		if err := s.exec(ctx, step.op, subject, step.sql); err != nil {
			return err
		}
	}
	return nil
}

// scan reads one row into the targets. It does not change them if there is no row.
func (s *session) scan(ctx context.Context, subject, sql string, args []any, targets ...any) error {
	_, err := collect(ctx, s, subject, sql, args, func(row pgx.CollectableRow) (any, error) { return nil, row.Scan(targets...) })
	return err
}

func collect[T any](ctx context.Context, s *session, subject, sql string, args []any, to pgx.RowToFunc[T]) ([]T, error) {
	s.startStatement()
	rows, _ := s.conn.Query(ctx, sql, args...) // CollectRows returns the error.
	out, err := pgx.CollectRows(rows, to)
	if err != nil {
		return nil, s.i.wrap(OpRead, subject, err)
	}
	return out, nil
}

// collectMap returns the second column of a query by the first, which is a name. A ROW fills a struct.
func collectMap[T any](ctx context.Context, s *session, subject, sql string, args ...any) (map[string]T, error) {
	out := map[string]T{}
	_, err := collect(ctx, s, subject, sql, args, func(row pgx.CollectableRow) (value T, err error) {
		var name string
		err = row.Scan(&name, &value)
		out[name] = value
		return value, err
	})
	return out, err
}

func (s *session) startStatement() {
	s.i.statements.Add(1)
	s.answerBytes.Store(0)
}

// hook lets tests inject a failure before a write.
func (s *session) hook(ctx context.Context, op Op, subject string) error {
	if s.i.cfg.Hook == nil {
		return nil
	}
	if err := s.i.cfg.Hook(ctx, op); err != nil {
		return &Error{Op: op, Subject: subject, Message: firstLine(err.Error()), class: ErrUnreachable}
	}
	return nil
}

func (s *session) inTx(ctx context.Context, subject string, f func() error) error {
	s.startStatement()
	tx, err := s.conn.Begin(ctx)
	if err != nil {
		return s.i.wrap(OpCommit, subject, err)
	}
	err = f()
	if err == nil {
		err = s.hook(ctx, OpCommit, subject)
	}
	if err == nil {
		return s.i.wrap(OpCommit, subject, tx.Commit(ctx))
	}
	clean, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
	defer cancel()
	if tx.Rollback(clean) != nil {
		s.broken = true
	}
	return err
}

// lock takes advisory locks until the end of the transaction.
func (s *session) lock(ctx context.Context, subject string, keys ...int64) error {
	for _, key := range keys {
		if err := s.call(ctx, OpLock, subject, "SELECT pg_advisory_xact_lock($1)", key); err != nil {
			return err
		}
	}
	return nil
}

// lockKey returns the key of the advisory lock for a name. Each database has its own advisory locks.
func lockKey(k Kind, name string) int64 {
	h := sha256.Sum256([]byte("terdut " + string(k) + " " + name))
	return int64(binary.BigEndian.Uint64(h[:8]))
}

// ident quotes an identifier.
func ident(name string) string { return pgx.Identifier{name}.Sanitize() }

// literal quotes a string constant. One with a backslash gets the escape form, which does not
// depend on standard_conforming_strings.
func literal(s string) string {
	q := "'" + strings.ReplaceAll(s, "'", "''") + "'"
	if strings.Contains(q, `\`) {
		return " E" + strings.ReplaceAll(q, `\`, `\\`)
	}
	return q
}
