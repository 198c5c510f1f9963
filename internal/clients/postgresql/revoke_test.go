package postgresql

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
)

// resist runs clients that exceed a connection limit of 4, change the password and the settings of
// their role, lock it, and reconnect. It returns when the role is locked.
func resist(ctx context.Context, cfg *pgx.ConnConfig) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var clients sync.WaitGroup
	locked := make(chan struct{})
	report := sync.OnceFunc(func() { close(locked) })
	change := "ALTER ROLE SESSION_USER PASSWORD " + literal(cfg.Password) + "; ALTER ROLE SESSION_USER SET work_mem = '1MB'"
	for range 5 {
		clients.Go(func() {
			for ctx.Err() == nil {
				c, err := pgx.ConnectConfig(ctx, cfg)
				if err != nil {
					continue
				}
				if _, err := c.Exec(ctx, "BEGIN; "+change+"; COMMIT; BEGIN; "+change); err == nil {
					report()
					_, _ = c.WaitForNotification(ctx)
				}
				_ = c.Close(ctx)
			}
		})
	}
	select {
	case <-locked:
	case <-ctx.Done():
	}
	return func() { cancel(); clients.Wait() }
}

// revokeResisting revokes a role that resists, and returns how long that took.
func revokeResisting(tb testing.TB, pg *testServer) time.Duration {
	tb.Helper()
	check := func(err error) {
		tb.Helper()
		if err != nil {
			tb.Fatal(err)
		}
	}
	ctx, r := tb.Context(), reservation("resists")
	i, err := New(pg.managers[admins])
	check(err)
	defer i.Close()
	check(ensure(ctx, i, r, "resisting"))
	check(i.EnsureRole(ctx, r, RoleSpec{ConnectionLimit: 4}))
	cfg, err := pgx.ParseConfig(pg.ConnString(r.Database))
	check(err)
	cfg.User, cfg.Password = r.Role, "resisting"
	defer resist(ctx, cfg)()

	start := time.Now()
	check(i.Revoke(ctx, r))
	took := time.Since(start)
	sessions, err := i.Sessions(ctx, r.Database)
	check(err)
	if err := i.checkLogin(ctx, r.Role, cfg.Password, r.Database); sessions > 0 || !errors.Is(err, ErrLoginRejected) {
		tb.Errorf("%d sessions remain, and a login returns %v", sessions, err)
	}
	check(remove(ctx, i, r))
	return took
}

func TestRevokeWinsAgainstResistingClients(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) { revokeResisting(t, pg) })
}

// BenchmarkRevoke fails if a revocation takes more than 10 seconds. Run it with -benchtime=50x.
func BenchmarkRevoke(b *testing.B) {
	for _, major := range ends {
		b.Run(strconv.Itoa(major), func(b *testing.B) {
			pg, err := servers[major]()
			if err != nil {
				b.Fatal(err)
			}
			var slowest time.Duration
			for b.Loop() {
				slowest = max(slowest, revokeResisting(b, pg))
			}
			b.ReportMetric(slowest.Seconds(), "s/slowest")
			if slowest > 10*time.Second {
				b.Errorf("a revocation took %s", slowest)
			}
		})
	}
}

// TestRevokeEndsStartingSession uses a session that has logged in, but hides from pg_stat_activity.
func TestRevokeEndsStartingSession(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx, i, r := testContext(t), open(t, pg.managers[admins]), reservation("hides")
		must(t, "ensure", ensure(ctx, i, r, testPassword))
		cfg, err := pgx.ParseConfig(pg.ConnString(r.Database))
		must(t, "ParseConfig", err)
		cfg.User, cfg.Password, cfg.ConnectTimeout, cfg.RuntimeParams["post_auth_delay"] = r.Role, testPassword, 0, "30"
		result := make(chan error, 1)
		go func() {
			c, err := pgx.ConnectConfig(ctx, cfg)
			if err == nil {
				err = c.Ping(ctx)
			}
			result <- err
		}()
		for !query[bool](t, pg, "postgres", "SELECT EXISTS (SELECT FROM pg_locks JOIN pg_database d ON d.oid = objid WHERE datname = $1)", r.Database) {
			time.Sleep(revokeInterval)
		}
		must(t, "Revoke", i.Revoke(ctx, r))
		if <-result == nil {
			t.Error("the session has started after the revocation")
		}
		must(t, "remove", remove(ctx, i, r))
	})
}

func TestDropRoleEndsSessions(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx, i, db := testContext(t), open(t, pg.managers[admins]), reservation("purged")
		must(t, "ensure", ensure(ctx, i, db, testPassword))
		r, spec := loginOf(db, "purged login", AccessOwner)
		must(t, "EnsureLogin", i.EnsureLogin(ctx, r, spec, Credential{db.Role, testPassword}))
		dropped, owner := pg.session(t, r.Role, testPassword, db.Database), pg.session(t, db.Role, testPassword, db.Database)
		_, err := i.DropRole(ctx, r)
		must(t, "DropRole", err)
		if dropped.Ping(ctx) == nil {
			t.Error("the session of the dropped role is open")
		}
		must(t, "session of the owner", owner.Ping(ctx))
		must(t, "remove", remove(ctx, i, db))
	})
}
