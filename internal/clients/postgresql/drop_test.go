package postgresql

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestOpenSessions verifies that sessions block a drop unless the spec allows to terminate them,
// and that the provider itself leaves no session in the database.
func TestOpenSessions(t *testing.T) {
	each(t, ends, func(t *testing.T, pg *testServer, manager string, cfg Config) {
		ctx := testContext(t)
		i := open(t, cfg)
		c := reservation("busy " + manager)
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		pg.noSessionsIn(t, c.Database)
		_, err := i.installExtensions(ctx, c, testPassword, []ExtensionSpec{{Name: "citext"}, {Name: "no such"}})
		must(t, "install extensions", err)
		_, err = i.Inspect(ctx, Credential{}, c.Names, ContentSpec{Schemas: []string{"public"}})
		must(t, "Extensions", err)
		pg.noSessionsIn(t, c.Database)

		conf := open(t, cfg, func(c *Config) { c.ApplicationName = "tenant" })
		session, err := conf.acquire(ctx, login, Credential{c.Role, testPassword}, c.Database)
		must(t, "tenant session", err)
		defer conf.release(session)
		for range 2 { // A retry has the same result.
			err = i.DropDatabase(ctx, c, false)
			if !errors.Is(err, ErrInUse) || !strings.Contains(err.Error(), "1 session") {
				t.Fatalf("want an error for 1 session, got %v", err)
			}
		}
		var one int
		if err := session.scan(ctx, "", "SELECT 1", nil, &one); err != nil {
			t.Error("a session was terminated")
		}
		must(t, "open to connections", i.checkLogin(ctx, c.Role, testPassword, c.Database))
		pg.noSessionsIn(t, c.Database)

		must(t, "remove", remove(ctx, i, c))
		if n := pg.count(t, registryOf(cfg), c.Database); n != 0 {
			t.Errorf("%d objects and registry rows remain", n)
		}
	})
}

// TestForeignSession verifies the error if the management role cannot terminate a session of
// another role, that new sessions are rejected, and that the deletion continues after the
// documented grant.
func TestForeignSession(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins])
		c := reservation("foreign session")
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		v, err := EncodePassword(testPassword, false)
		must(t, "verifier", err)
		pg.super(t, "postgres", "CREATE ROLE monitor LOGIN PASSWORD "+literal(v), `GRANT CONNECT ON DATABASE "foreign session" TO monitor`)
		conf := open(t, pg.managers[admins], func(c *Config) { c.ApplicationName = "monitor" })
		session, err := conf.acquire(ctx, login, Credential{"monitor", testPassword}, c.Database)
		must(t, "a monitor's session", err)
		defer conf.release(session)

		for range 2 {
			err = i.DropDatabase(ctx, c, true)
			if !errors.Is(err, ErrInsufficientPrivilege) || missingPrivilege(err) != "pg_signal_backend" || !strings.Contains(err.Error(), "42501") {
				t.Fatalf("want the missing privilege pg_signal_backend, got %v", err)
			}
		}
		if err := i.checkLogin(ctx, c.Role, testPassword, c.Database); err == nil {
			t.Error("new sessions are not rejected")
		}
		pg.super(t, "postgres", pg.part(3))
		must(t, "remove", remove(ctx, i, c))
		pg.super(t, "postgres", "REVOKE pg_signal_backend FROM terdut_admin", "DROP ROLE monitor")
	})
}

// TestSuperusersSession verifies the error for a session of a superuser, which only a superuser
// can terminate.
func TestSuperusersSession(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins])
		c := reservation("superusers session")
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		conn := pg.connect(t, c.Database)
		if err := i.DropDatabase(ctx, c, true); !errors.Is(err, ErrInsufficientPrivilege) {
			t.Errorf("want a missing privilege, got %v", err)
		}
		(&session{conn: conn}).close()
		must(t, "remove", remove(ctx, i, c))
	})
}

// TestPreparedTransaction verifies that a prepared transaction blocks a drop, even if sessions
// can be terminated.
func TestPreparedTransaction(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		cfg := pg.managers[admins]
		ctx := testContext(t)
		i := open(t, cfg)
		c := reservation("prepared")
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		pg.super(t, c.Database, "BEGIN", "CREATE TABLE t ()", "PREPARE TRANSACTION 'held'")
		conf := open(t, cfg, func(c *Config) { c.ApplicationName = "tenant" })
		for _, sessions := range []int{0, 1} {
			if sessions > 0 { // The server fails to terminate the session.
				session, err := conf.acquire(ctx, login, Credential{c.Role, testPassword}, c.Database)
				must(t, "tenant session", err)
				defer conf.release(session)
			}
			err := i.DropDatabase(ctx, c, sessions > 0)
			if !errors.Is(err, ErrInUse) || !strings.Contains(err.Error(), "55006") {
				t.Errorf("%d sessions: want a database in use, got %v", sessions, err)
			}
		}
		pg.super(t, "postgres", "ALTER DATABASE "+ident(c.Database)+" ALLOW_CONNECTIONS true")
		pg.super(t, c.Database, "ROLLBACK PREPARED 'held'")
		must(t, "remove", remove(ctx, i, c))
	})
}

// TestDroppedByHand verifies that objects that do not exist any more are not an error.
func TestDroppedByHand(t *testing.T) {
	each(t, ends, func(t *testing.T, pg *testServer, manager string, cfg Config) {
		ctx := testContext(t)
		i := open(t, cfg)
		c := reservation("by hand " + manager)
		for _, by := range [][]string{{"DROP DATABASE " + ident(c.Database)}, {"DROP DATABASE " + ident(c.Database), "DROP ROLE " + ident(c.Role)}} {
			must(t, "ensure", ensure(ctx, i, c, testPassword))
			pg.super(t, "postgres", by...)
			must(t, "remove", remove(ctx, i, c))
			if n := pg.count(t, registryOf(cfg), c.Database); n != 0 {
				t.Errorf("%d objects and registry rows remain", n)
			}
		}
	})
}

// TestObjectsElsewhere verifies that a role with objects or privileges in other databases stays
// without LOGIN, that these databases are returned, and that the next owner can have the name.
// Otherwise, a tenant could block the names of others with a GRANT.
func TestObjectsElsewhere(t *testing.T) {
	each(t, ends, func(t *testing.T, pg *testServer, manager string, cfg Config) {
		ctx := testContext(t)
		i := open(t, cfg)
		c := reservation("elsewhere " + manager)
		other := "second " + manager
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		third := "third " + manager
		pg.super(t, "postgres", "CREATE DATABASE "+ident(other), "CREATE DATABASE "+ident(third))
		pg.super(t, other, "GRANT CREATE ON SCHEMA public TO "+ident(c.Role), "SET ROLE "+ident(c.Role), "CREATE TABLE public.kept AS SELECT 1")
		pg.super(t, third, "CREATE TABLE lent ()", "GRANT SELECT ON lent TO "+ident(c.Role))

		must(t, "drop database", i.DropDatabase(ctx, c, true))
		next := reservation(c.Role)
		drop := func(want ...string) {
			t.Helper()
			kept, err := i.DropRole(ctx, c)
			must(t, "drop role", err)
			if kept == nil {
				t.Fatal("the role was dropped")
			}
			if diff := cmp.Diff(want, kept.Databases); diff != "" {
				t.Errorf("databases: -want, +got:\n%s", diff)
			}
			c.Role = kept.Name
		}
		drop(other, third)
		must(t, "ensure for the next owner", ensure(ctx, i, next, testPassword))
		must(t, "remove", remove(ctx, i, next))
		if got := query[string](t, pg, other, "SELECT tableowner FROM pg_tables WHERE tablename = 'kept'"); got != c.Role {
			t.Errorf("the table now belongs to %q", got)
		}
		if query[bool](t, pg, other, "SELECT rolcanlogin FROM pg_roles WHERE rolname = $1", c.Role) {
			t.Error("the role can still log in")
		}

		name := c.Role
		pg.super(t, other, "DROP TABLE kept", "REVOKE CREATE ON SCHEMA public FROM "+ident(c.Role))
		drop(third)
		if c.Role != name {
			t.Errorf("the role was renamed again, from %q to %q", name, c.Role)
		}
		pg.super(t, third, "DROP TABLE lent")
		kept, err := i.DropRole(ctx, c)
		must(t, "drop role", err)
		if n := pg.count(t, registryOf(cfg), c.Role); n != 0 || kept != nil {
			t.Errorf("%d objects and registry rows remain, kept %v", n, kept)
		}
		pg.super(t, "postgres", "DROP DATABASE "+ident(other), "DROP DATABASE "+ident(third))
	})
}

// TestNonOwnerCannotChangeDatabase verifies that an owner without the registry row can neither change nor delete the
// database, even with another Instance.
func TestNonOwnerCannotChangeDatabase(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		cfg := pg.managers[admins]
		i := open(t, cfg)
		winner := reservation("contested")
		loser := winner
		loser.Owner = Owner{ControlPlane: "cp", UID: "loser", Namespace: "b", Name: "contested"}
		must(t, "ensure", ensure(ctx, i, winner, testPassword))
		pg.super(t, winner.Database, "CREATE TABLE rows AS SELECT 42 AS n")

		// Another config uses another address of the same server.
		writes := 0
		second := open(t, cfg, counting(&writes), func(c *Config) { c.HostAddr = "" })
		_, err := second.Reserve(ctx, loser)
		if !errors.Is(err, ErrConflict) || !strings.Contains(err.Error(), winner.Owner.UID) {
			t.Errorf("want a conflict that names the owner, got %v", err)
		}
		role := second.EnsureRole(ctx, loser, RoleSpec{ConnectionLimit: 1, Password: "other"})
		database := second.EnsureDatabase(ctx, loser, anyDatabase)
		_, extensions := second.installExtensions(ctx, loser, testPassword, []ExtensionSpec{{Name: "citext"}})
		_, dropRole := second.DropRole(ctx, loser)
		for _, err := range []error{role, database, extensions, dropRole, second.DropDatabase(ctx, loser, true)} {
			if !errors.Is(err, ErrConflict) {
				t.Errorf("want a conflict, got %v", err)
			}
		}
		// The other owner has its own role, but still cannot change the database.
		own := reservation("own")
		own.Owner = loser.Owner
		must(t, "ensure", ensure(ctx, i, own, testPassword))
		own.Database = winner.Database
		database = second.EnsureDatabase(ctx, own, DatabaseSpec{ConnectionLimit: 1})
		_, extensions = second.installExtensions(ctx, own, testPassword, []ExtensionSpec{{Name: "citext"}})
		for _, err := range []error{database, extensions, second.DropDatabase(ctx, own, true)} {
			if !errors.Is(err, ErrConflict) {
				t.Errorf("with a role of its own: want a conflict, got %v", err)
			}
		}
		must(t, "Retain", second.Retain(ctx, loser))
		must(t, "RecordCredential", second.RecordCredential(ctx, loser, "9", 0))
		if writes != 0 {
			t.Errorf("%d writes were made", writes)
		}
		must(t, "the winner's login", i.checkLogin(ctx, winner.Role, testPassword, winner.Database))
		if got := query[int](t, pg, winner.Database, "SELECT n FROM rows"); got != 42 {
			t.Error("the winner's data is gone")
		}

		own.Database = own.Role
		must(t, "remove", remove(ctx, i, own))
		must(t, "remove", remove(ctx, i, winner))
		must(t, "ensure for the other owner", ensure(ctx, second, loser, testPassword))
		must(t, "remove", remove(ctx, second, loser))
	})
}
