package postgresql

import (
	"cmp"
	"context"
	"fmt"

	"github.com/jackc/pgerrcode"
)

// EmptyTemplate is the template of PostgreSQL that has no objects and allows no sessions.
const EmptyTemplate = "template0"

// A DatabaseSpec is the desired state of a database.
type DatabaseSpec struct {
	// Encoding, Locale and Template apply when the database is created. By default, the template is
	// template0, and the others are those of the template.
	Encoding, Locale, Template string
	// ConnectionLimit is -1 for no limit.
	ConnectionLimit int
}

// changeDatabase reads the current facts and calls change under an advisory lock on the database
// name. It uses no transaction, because CREATE DATABASE and DROP DATABASE cannot run in one.
func (i *Instance) changeDatabase(ctx context.Context, r Reservation, change func(*session, *Facts) error) error {
	return i.write(ctx, r, func(s *session) error {
		key := lockKey(KindDatabase, r.Database)
		if err := s.call(ctx, OpLock, r.Database, "SELECT pg_advisory_lock($1)", key); err != nil {
			return err
		}
		defer func() {
			clean, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
			defer cancel()
			s.broken = s.call(clean, OpLock, r.Database, "SELECT pg_advisory_unlock($1)", key) != nil
		}()
		f, err := s.facts(ctx, r.Names, noLock)
		if err != nil {
			return err
		}
		return change(s, f)
	})
}

// EnsureDatabase creates the reserved database, or updates what differs. The owner role must exist.
// It returns an ErrInUse if the template is in use.
func (i *Instance) EnsureDatabase(ctx context.Context, r Reservation, spec DatabaseSpec) error {
	return i.changeDatabase(ctx, r, func(s *session, f *Facts) (err error) {
		if err := f.checkOwned(r, KindDatabase, KindRole); err != nil {
			return err
		}
		if f.Role == nil {
			return errorf(ErrNotFound, "cannot create database %q: its owner, role %q, does not exist", r.Database, r.Role)
		}
		if err := s.joinRole(ctx, f); err != nil { // The provider's role must be a member of the owner role.
			return err
		}
		if f.Database == nil {
			if f, err = s.createDatabase(ctx, r, spec); err != nil {
				return err
			}
		}
		// The registry row gets the OID, and the server's system identifier. A database that was already
		// registered keeps its recorded identifier, which later reveals a replaced server.
		row := *f.DatabaseRow
		if row.ServerIdentity == "" || row.OID == 0 {
			row.ServerIdentity = s.identity
		}
		row.OID, row.State = f.Database.OID, StateCreated
		if err := s.putRow(ctx, OpRegister, f.DatabaseRow, row); err != nil {
			return err
		}
		// The other steps need the correct owner. Connections are allowed last.
		d, alter := f.Database, "ALTER DATABASE "+ident(r.Database)
		return s.apply(ctx, r.Database,
			step{d.Owner != r.Role, OpAlterDatabase, alter + " OWNER TO " + ident(r.Role)},
			step{len(d.PublicPrivileges) > 0 && !f.Imported(), OpRevokePublic, "REVOKE CONNECT, TEMPORARY ON DATABASE " + ident(r.Database) + " FROM PUBLIC"},
			step{d.ConnectionLimit != spec.ConnectionLimit, OpAlterDatabase, fmt.Sprintf("%s CONNECTION LIMIT %d", alter, spec.ConnectionLimit)},
			step{!d.AllowConnections, OpAlterDatabase, alter + " ALLOW_CONNECTIONS true"})
	})
}

// clauses returns the clauses of CREATE DATABASE for what cannot change later.
func (d DatabaseSpec) clauses() string {
	sql := "TEMPLATE " + ident(cmp.Or(d.Template, EmptyTemplate))
	if d.Encoding != "" {
		sql += " ENCODING " + literal(d.Encoding)
	}
	if d.Locale != "" {
		sql += " LOCALE " + literal(d.Locale)
	}
	return sql
}

// CheckDatabase returns an ErrInvalidOption if a new database cannot have the template, encoding or
// locale. It does not write.
func (i *Instance) CheckDatabase(ctx context.Context, name string, spec DatabaseSpec) error {
	return i.read(ctx, func(s *session) error {
		if err := s.checkTemplate(ctx, spec.Template); err != nil {
			return err
		}
		if spec.Locale == "" && (spec.Encoding == "" || spec.Encoding == "UTF8") {
			return nil
		}
		// No catalog lists all locales, so this is a dry run with the name of a database that exists.
		// The server checks the clauses before the name: "duplicate database" means that they are valid.
		err := s.call(ctx, OpCreateDatabase, name, "CREATE DATABASE "+ident(s.database)+" "+spec.clauses())
		if hasCode(err, pgerrcode.DuplicateDatabase) {
			return nil
		}
		return asInvalidOption(err)
	})
}

// checkTemplate accepts only the template of an administrator. The server would also let the
// management role copy the databases of all tenants, and a tenant can set IS_TEMPLATE.
func (s *session) checkTemplate(ctx context.Context, name string) error {
	if name == "" || name == EmptyTemplate {
		return nil
	}
	const sql = "SELECT datistemplate AND (rolsuper OR rolcreatedb) FROM pg_database JOIN pg_roles r ON r.oid = datdba WHERE datname = $1"
	var usable bool
	if err := s.scan(ctx, name, sql, []any{name}, &usable); err != nil || usable {
		return err
	}
	return errorf(ErrInvalidOption, "database %q is not a template: an administrator must create it with IS_TEMPLATE and an owner that has CREATEDB", name)
}

// createDatabase creates a database that allows no connections, and returns the new facts.
func (s *session) createDatabase(ctx context.Context, r Reservation, spec DatabaseSpec) (*Facts, error) {
	if err := s.checkTemplate(ctx, spec.Template); err != nil {
		return nil, err
	}
	sql := fmt.Sprintf("CREATE DATABASE %s OWNER %s %s ALLOW_CONNECTIONS false CONNECTION LIMIT %d",
		ident(r.Database), ident(r.Role), spec.clauses(), spec.ConnectionLimit)
	if err := s.exec(ctx, OpCreateDatabase, r.Database, sql); err != nil {
		return nil, err
	}
	f, err := s.facts(ctx, r.Names, noLock)
	if err != nil {
		return nil, err
	}
	return f, f.checkOwned(r, KindDatabase)
}

// DropDatabase drops the database, if it exists, and then its registry row. If terminate is true,
// it ends the sessions in the database. Otherwise it returns an ErrInUse if there are any.
func (i *Instance) DropDatabase(ctx context.Context, r Reservation, terminate bool) error {
	return i.changeDatabase(ctx, r, func(s *session, f *Facts) error {
		return s.dropOwned(ctx, f, KindDatabase, r, func() error { return s.dropDatabase(ctx, f, terminate) })
	})
}

func (s *session) dropDatabase(ctx context.Context, f *Facts, terminate bool) error {
	if err := s.joinRole(ctx, f); err != nil {
		return err
	}
	name := f.names.Database
	err := s.apply(ctx, name,
		// The owner role may have marked the database as a template, which cannot be dropped.
		step{f.Database.Template, OpAlterDatabase, "ALTER DATABASE " + ident(name) + " IS_TEMPLATE false"},
		step{terminate && f.Database.AllowConnections, OpAlterDatabase, "ALTER DATABASE " + ident(name) + " ALLOW_CONNECTIONS false"})
	if err != nil {
		return err
	}
	// Sessions are counted first, because DROP DATABASE would wait some seconds for them. FORCE is only
	// used if there are any: unlike a plain DROP, it fails if it cannot terminate an autovacuum worker.
	var sessions int
	switch err := s.scan(ctx, name, sessionsSQL, []any{name}, &sessions); {
	case err != nil:
		return err
	case sessions == 0:
		return s.exec(ctx, OpDropDatabase, name, "DROP DATABASE IF EXISTS "+ident(name))
	case terminate:
		return s.exec(ctx, OpTerminateSessions, name, "DROP DATABASE IF EXISTS "+ident(name)+" WITH (FORCE)")
	default:
		return InUseError(name, sessions)
	}
}

// sessionsSQL does not count background workers, which have no user.
const sessionsSQL = "SELECT count(*) FROM pg_stat_activity WHERE datname = $1 AND usesysid IS NOT NULL AND pid <> pg_backend_pid()"

// Sessions counts the sessions in a database.
func (i *Instance) Sessions(ctx context.Context, database string) (n int, err error) {
	err = i.read(ctx, func(s *session) error { return s.scan(ctx, database, sessionsSQL, []any{database}, &n) })
	return n, err
}
