package postgresql

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
)

// TestTemplateInUse verifies that sessions in template1 do not block new databases, which use
// template0 by default. If the template in the spec is in use, the role is created, and a later
// reconcile creates the database.
func TestTemplateInUse(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins])
		sleeper := pg.connect(t, "template1")
		sleep, wake := context.WithCancel(ctx)
		defer wake()
		var sleeping sync.WaitGroup
		sleeping.Go(func() { _, _ = sleeper.Exec(sleep, "SELECT pg_sleep(600)") })
		c := reservation("template in use")
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		if n := query[int](t, pg, "postgres", "SELECT count(*) FROM pg_stat_activity WHERE datname = 'template1' AND application_name = $1",
			"provider-terdut"); n != 0 {
			t.Error("the provider has a session in template1")
		}
		must(t, "remove", remove(ctx, i, c))

		must(t, "reserve", func() error { _, err := i.Reserve(ctx, c); return err }())
		err := i.EnsureRole(ctx, c, RoleSpec{ConnectionLimit: -1, Password: testPassword})
		must(t, "role", err)
		if err := i.EnsureDatabase(ctx, c, DatabaseSpec{ConnectionLimit: -1, Template: "template1"}); !errors.Is(err, ErrInUse) {
			t.Errorf("a busy template: %v", err)
		}
		wake()
		sleeping.Wait()
		(&session{conn: sleeper}).close()
		f, err := i.Observe(ctx, c.Names)
		must(t, "Observe", err)
		if f.Role == nil || f.Database != nil {
			t.Error("want the role to be kept, and no database")
		}
		err = i.EnsureDatabase(ctx, c, DatabaseSpec{ConnectionLimit: -1, Template: "template1"})
		must(t, "when it is free", err)
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		must(t, "remove", remove(ctx, i, c))
	})
}

// TestTenantIsolation verifies that only the owner and the management role can connect to a
// database.
func TestTenantIsolation(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins])
		a, b := reservation("tenant a"), reservation("tenant b")
		must(t, "ensure", ensure(ctx, i, a, testPassword))
		must(t, "ensure", ensure(ctx, i, b, testPassword))
		if err := i.checkLogin(ctx, b.Role, testPassword, a.Database); !errors.Is(err, ErrInsufficientPrivilege) {
			t.Errorf("a tenant can connect to the database of another: %v", err)
		}
		if err := i.checkLogin(ctx, b.Role, testPassword, defaultRegistry); !errors.Is(err, ErrInsufficientPrivilege) {
			t.Errorf("a tenant can connect to the registry: %v", err)
		}
		if query[bool](t, pg, "postgres", "SELECT has_database_privilege($1, $2, 'CONNECT') OR has_database_privilege($1, $2, 'TEMPORARY')", b.Role, a.Database) {
			t.Error("a tenant has a privilege on the other's database")
		}
		_, err := i.Inspect(ctx, Credential{}, a.Names, ContentSpec{Schemas: []string{"public"}})
		must(t, "the management role", err)
		must(t, "remove", remove(ctx, i, a))
		must(t, "remove", remove(ctx, i, b))
	})
}

// TestDatabaseIsNeverPublic verifies that another tenant cannot connect to a database while it is being
// created.
func TestDatabaseIsNeverPublic(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins])
		other, c := reservation("curious tenant"), reservation("never open")
		must(t, "ensure", ensure(ctx, i, other, testPassword))
		attempts := 0
		watched := open(t, pg.managers[admins], func(cfg *Config) {
			cfg.Hook = func(ctx context.Context, op Op) error {
				err := i.checkLogin(ctx, other.Role, testPassword, c.Database)
				if err == nil {
					t.Errorf("before the provider can %s, another tenant can connect", op)
				}
				if !errors.Is(err, ErrNotFound) {
					attempts++
				}
				return nil
			}
		})
		must(t, "ensure", ensure(ctx, watched, c, testPassword))
		if attempts < 3 {
			t.Errorf("the database existed in only %d attempts, so this test is not valid", attempts)
		}
		must(t, "remove", remove(ctx, i, c))
		must(t, "remove", remove(ctx, i, other))
	})
}

// TestObserveCost verifies that a poll neither plans its queries again nor reads the rows of other databases.
func TestObserveCost(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins], func(c *Config) { c.MaxConnections, c.RegistryDatabase = 1, "crowded_registry" })
		c := reservation("crowded")
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		pg.super(t, "crowded_registry", `INSERT INTO terdut_registry.object
			SELECT (jsonb_populate_record(o, jsonb_build_object('name', o.name || n))).* FROM terdut_registry.object o, generate_series(1, 1000) n`, "ANALYZE")
		must(t, "Observe", i.inRegistry(ctx, func(s *session) error {
			return s.inTx(ctx, c.Database, func() error {
				const rowsRead = "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_xact_user_tables WHERE relname = 'object'"
				var before, after, customPlans int
				must(t, "count rows", s.scan(ctx, "", rowsRead, nil, &before))
				_, err := s.facts(ctx, c.Names, noLock)
				must(t, "count rows", s.scan(ctx, "", rowsRead, nil, &after))
				must(t, "count plans", s.scan(ctx, "", "SELECT sum(custom_plans)::int FROM pg_prepared_statements", nil, &customPlans))
				if read := after - before; read < 2 || read > 10 || customPlans > 0 {
					t.Errorf("%d of 2002 registry rows were read and %d plans were not reused, want 2 to 10 and 0", read, customPlans)
				}
				return err
			})
		}))
		must(t, "remove", remove(ctx, i, c))
	})
}

// TestObserveStatements verifies the number of statements in an observation.
func TestObserveStatements(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins])
		c := reservation("rest")
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		before := i.Stats()
		const polls = 10
		for range polls {
			_, err := i.Observe(ctx, c.Names)
			must(t, "Observe", err)
		}
		after := i.Stats()
		if n := after.Statements - before.Statements; n != 2*polls {
			t.Errorf("%d statements in %d observations, want 2 each", n, polls)
		}
		before.Statements = after.Statements
		if after != before {
			t.Errorf("want no other statements: before %+v, after %+v", before, after)
		}
		must(t, "remove", remove(ctx, i, c))
	})
}

// TestConcurrentUpdates verifies that concurrent updates of one database succeed.
func TestConcurrentUpdates(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[supers])
		c := reservation("race")
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		g, gctx := errgroup.WithContext(ctx)
		for n := range 8 {
			g.Go(func() error {
				for range 5 {
					if err := i.EnsureDatabase(gctx, c, DatabaseSpec{ConnectionLimit: n}); err != nil {
						return err
					}
					if err := i.EnsureRole(gctx, c, RoleSpec{ConnectionLimit: n}); err != nil {
						return err
					}
				}
				return nil
			})
		}
		for range 2 { // These clients do not use the advisory lock.
			g.Go(func() error {
				conn, err := pg.Connect(gctx, "postgres")
				if err != nil {
					return err
				}
				defer conn.Close(gctx)
				for range 40 {
					_, _ = conn.Exec(gctx, `GRANT CONNECT ON DATABASE race TO PUBLIC`)
				}
				return nil
			})
		}
		must(t, "concurrent repair", g.Wait())
		must(t, "remove", remove(ctx, i, c))
	})
}

// TestConcurrentChange verifies that an update is retried if the server rejects it because
// another client changed the same row of a catalog (XX000).
func TestConcurrentChange(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins], func(c *Config) { c.ApplicationName = "concurrent change" })
		c := reservation("concurrent change")
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		other := pg.connect(t, "postgres")
		for _, sql := range []string{"BEGIN", "GRANT CONNECT ON DATABASE " + ident(c.Database) + " TO PUBLIC"} {
			_, err := other.Exec(ctx, sql)
			must(t, sql, err)
		}
		done := make(chan error, 1)
		go func() {
			err := i.EnsureDatabase(ctx, c, DatabaseSpec{ConnectionLimit: 7})
			done <- err
		}()
		const waiting = "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'concurrent change' " +
			"AND wait_event_type = 'Lock' AND query LIKE 'ALTER DATABASE%'"
		for query[int](t, pg, "postgres", waiting) == 0 {
			if len(done) > 0 {
				t.Fatalf("the change did not wait for the lock: %v", <-done)
			}
		}
		_, err := other.Exec(ctx, "COMMIT")
		must(t, "COMMIT", err)
		must(t, "a change that was refused once", <-done)
		if !strings.Contains(pg.logText(t), "tuple concurrently updated") {
			t.Error("the server rejected no change, so this test is not valid")
		}
		f, err := i.Observe(ctx, c.Names)
		must(t, "Observe", err)
		if drift := f.DatabaseDrift(DatabaseSpec{ConnectionLimit: 7}); len(drift) > 0 {
			t.Errorf("drift remains: %v", drift)
		}
		must(t, "remove", remove(ctx, i, c))
	})
}

// TestInterrupted verifies that cancelled requests leave no connections and no locks.
func TestInterrupted(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins], func(c *Config) { c.MaxConnections = 2 })
		c := reservation("interrupted")
		_, err := i.Reserve(ctx, c)
		must(t, "Reserve", err)
		for n := range 20 {
			short, cancel := context.WithTimeout(ctx, time.Duration(n)*5*time.Millisecond)
			_ = ensure(short, i, c, testPassword)
			cancel()
		}
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		must(t, "remove", remove(ctx, i, c))
		if n := pg.count(t, defaultRegistry, c.Database); n != 0 {
			t.Errorf("%d objects and registry rows remain", n)
		}
	})
}
