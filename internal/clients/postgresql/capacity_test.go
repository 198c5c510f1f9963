package postgresql

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ryuvia/provider-terdut/cluster/local/postgres"
)

func maxConnections(n string) func(*postgres.Options) {
	return func(o *postgres.Options) { o.Conf["max_connections"] = n }
}

// TestManyDatabasesOnSmallServer creates and removes many databases concurrently on a small server, and verifies the
// number of connections.
func TestManyDatabasesOnSmallServer(t *testing.T) {
	ownOn(t, func(t *testing.T, pg *testServer) {
		const reservations, bound = 50, 5
		ctx := testContext(t)
		i := open(t, pg.managers[admins], func(c *Config) { c.MaxConnections, c.ApplicationName = bound, "many" })

		watch, stop := context.WithCancel(ctx)
		most, watching := 0, sync.WaitGroup{}
		conn := pg.connect(t, "postgres")
		watching.Go(func() {
			for watch.Err() == nil {
				n := 0
				if conn.QueryRow(watch, "SELECT count(*), pg_sleep(0.01) FROM pg_stat_activity WHERE application_name = 'many'").Scan(&n, nil) == nil {
					most = max(most, n)
				}
			}
		})
		for _, step := range []func(context.Context, *Instance, Reservation) error{
			func(ctx context.Context, i *Instance, c Reservation) error {
				if err := ensure(ctx, i, c, testPassword); err != nil {
					return err
				}
				r, err := i.installExtensions(ctx, c, testPassword, []ExtensionSpec{{Name: "citext"}})
				if err != nil {
					return err
				}
				return r[0].Err
			},
			remove,
		} {
			g, gctx := errgroup.WithContext(ctx)
			for n := range reservations {
				c := reservation(fmt.Sprintf("many %d", n))
				c.Owner.UID = c.Database
				g.Go(func() error { return step(gctx, i, c) })
			}
			must(t, "concurrent work", g.Wait())
		}
		stop()
		watching.Wait()
		if most > bound || most < 2 {
			t.Errorf("the server had %d connections, the maximum is %d", most, bound)
		}
		if n := i.Stats().ManagementConnections; n > bound {
			t.Errorf("%d connections of the management role: they must be reused, although the logins need connections, too", n)
		}
		if n := query[int](t, pg, defaultRegistry, "SELECT count(*) FROM terdut_registry.object"); n != 0 {
			t.Errorf("%d registry rows are left", n)
		}

		// New credentials replace the Instance.
		i.Close()
		if n := query[int](t, pg, "postgres", "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'many'"); n != 0 {
			t.Errorf("%d connections are open after Close", n)
		}
	}, maxConnections("20"))
}

// TestServerFull verifies the error if the server has no free connection, and that the work
// continues later.
func TestServerFull(t *testing.T) {
	ownOn(t, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		cfg := pg.managers[admins]
		c := reservation("full")
		must(t, "ensure", ensure(ctx, open(t, cfg), c, testPassword))

		crowd := open(t, cfg, func(c *Config) { c.MaxConnections, c.ApplicationName = 100, "crowd" })
		var sessions []*session
		err := error(nil)
		for err == nil {
			var s *session
			if s, err = crowd.acquire(ctx, login, Credential{c.Role, testPassword}, c.Database); err == nil {
				sessions = append(sessions, s)
			}
		}
		fresh, poor := open(t, cfg), open(t, cfg, func(c *Config) { c.MaxConnections = 1 })
		_, observe := fresh.Observe(ctx, c.Names)
		_, probe := fresh.Probe(ctx)
		_, reserve := fresh.Reserve(ctx, c)
		_, extensions := poor.installExtensions(ctx, c, testPassword, []ExtensionSpec{{Name: "citext"}})
		for _, err := range []error{err, observe, probe, reserve, extensions, fresh.checkLogin(ctx, c.Role, testPassword, c.Database),
			fresh.DropDatabase(ctx, c, true)} {
			if !errors.Is(err, ErrTooManyConnections) || errors.Is(err, ErrUnreachable) || !strings.Contains(err.Error(), "53300") {
				t.Errorf("want no free connection, got %v", err)
			}
		}
		if n := fresh.Stats().Open + poor.Stats().Open; n != 0 {
			t.Errorf("%d connections count as open", n)
		}
		for _, s := range sessions {
			s.i.release(s)
		}
		must(t, "ensure", ensure(ctx, fresh, c, testPassword))
		must(t, "remove", remove(ctx, fresh, c))
	}, maxConnections("20"))
}

// TestInstanceFull verifies the error if an Instance has no free connection, and that one
// connection is enough for all operations.
func TestInstanceFull(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		c := reservation("one connection")
		one := open(t, pg.managers[admins], func(c *Config) { c.MaxConnections = 1 })
		s, err := one.acquire(ctx, managerInTenant, Credential{one.cfg.Username, one.cfg.Password}, "postgres")
		must(t, "acquire", err)
		short, cancel := context.WithTimeout(ctx, 10*time.Millisecond)
		defer cancel()
		if _, err := one.Observe(short, c.Names); !errors.Is(err, ErrTooManyConnections) || !strings.Contains(err.Error(), "busy") {
			t.Errorf("a full Instance: %v", err)
		}
		one.release(s)
		must(t, "ensure with a single connection", ensure(ctx, one, c, testPassword))
		if n := one.Stats().Open; n != 1 {
			t.Errorf("%d connections are open", n)
		}
		must(t, "remove", remove(ctx, one, c))
		one.Close()
		if n := one.Stats().Open; n != 0 {
			t.Errorf("%d connections are open after Close", n)
		}

		// If the provider config changes during a reconcile, the reconcile can finish, and no
		// connection stays open.
		small := open(t, pg.managers[admins], func(c *Config) { c.MaxConnections = 3 })
		s, err = small.acquire(ctx, management, Credential{small.cfg.Username, small.cfg.Password}, "postgres")
		must(t, "acquire", err)
		small.Close()
		small.release(s)
		must(t, "ensure with a closed Instance", ensure(ctx, small, c, testPassword))
		must(t, "remove with a closed Instance", remove(ctx, small, c))
		if n := small.Stats().Open; n != 0 {
			t.Errorf("%d connections are open after the last use of a closed Instance", n)
		}
	})
}
