package postgresql

import (
	"context"
	"errors"
	"fmt"
	"testing"
)

// TestCrash interrupts the creation and the deletion before each write, and verifies that a new
// Instance completes them.
func TestCrash(t *testing.T) {
	each(t, ends, func(t *testing.T, pg *testServer, manager string, cfg Config) {
		ctx := testContext(t)
		fresh := open(t, cfg)
		must(t, "ensureRegistry", fresh.ensureRegistry(ctx))

		// crashing returns an Instance that fails from the nth write on.
		crashing := func(n int) (*Instance, *int) {
			count := 0
			return open(t, cfg, func(c *Config) {
				c.Hook = func(context.Context, Op) error {
					if count++; count >= n {
						return errors.New("killed")
					}
					return nil
				}
			}), &count
		}
		steps := 0
		for n := 1; ; n++ {
			name := fmt.Sprintf("crash %s %d", manager, n)
			c := reservation(name)
			i, count := crashing(n)
			err := ensure(ctx, i, c, testPassword)
			if err == nil {
				steps = *count
				must(t, "remove", remove(ctx, fresh, c))
				break
			}
			must(t, fmt.Sprintf("ensure after a crash before write %d", n), ensure(ctx, fresh, c, testPassword))
			if got := pg.count(t, registryOf(cfg), name); got != 4 {
				t.Errorf("after a crash before write %d %d objects and registry rows have that name, want 4", n, got)
			}
			f, err := fresh.Observe(ctx, c.Names)
			must(t, "Observe", err)
			if drift := append(f.RoleDrift(anyRole), f.DatabaseDrift(anyDatabase)...); len(drift) > 0 {
				t.Errorf("after a crash before write %d drift remains: %v", n, drift)
			}

			i, _ = crashing(n)
			_ = remove(ctx, i, c)
			must(t, fmt.Sprintf("remove after a crash before write %d", n), remove(ctx, fresh, c))
			if got := pg.count(t, registryOf(cfg), name); got != 0 {
				t.Errorf("after a crash before write %d of the deletion %d objects and registry rows remain", n, got)
			}
		}
		if steps < 8 {
			t.Errorf("only %d writes were seen", steps)
		}
	})
}

// TestCrashThenRemove verifies that a deletion after an interrupted creation removes everything.
func TestCrashThenRemove(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		cfg := pg.managers[admins]
		ctx := testContext(t)
		fresh := open(t, cfg)
		must(t, "ensureRegistry", fresh.ensureRegistry(ctx))
		for _, op := range []Op{OpReserve, OpCreateRole, OpRegister, OpCommit, OpGrantMembership, OpCreateDatabase, OpRevokePublic, OpAlterDatabase} {
			t.Run(string(op), func(t *testing.T) {
				c := reservation("gone " + string(op))
				i := open(t, cfg, func(c *Config) {
					c.Hook = func(_ context.Context, o Op) error {
						if o == op {
							return errors.New("killed")
						}
						return nil
					}
				})
				if err := ensure(ctx, i, c, testPassword); err == nil {
					t.Fatal("the operation was not seen")
				}
				must(t, "remove", remove(ctx, fresh, c))
				if got := pg.count(t, defaultRegistry, c.Database); got != 0 {
					t.Errorf("%d objects and registry rows remain", got)
				}
			})
		}
	})
}

// TestFirstUse interrupts the creation of the registry before each write.
func TestFirstUse(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		cfg := pg.managers[admins]
		cfg.RegistryDatabase = "first use"
		ctx := testContext(t)
		for n := 1; ; n++ {
			count := 0
			i := open(t, cfg, func(c *Config) {
				c.Hook = func(context.Context, Op) error {
					if count++; count >= n {
						return errors.New("killed")
					}
					return nil
				}
			})
			if err := i.ensureRegistry(ctx); err == nil {
				break
			}
			i.Close()
		}
		if query[bool](t, pg, "postgres", `SELECT has_database_privilege('pg_monitor', 'first use', 'CONNECT')`) {
			t.Error("PUBLIC can connect to the registry")
		}
		i := open(t, cfg)
		c := reservation("after first use")
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		must(t, "remove", remove(ctx, i, c))
	})
}

// TestForgedRegistry verifies that a registry that a tenant can change is an error.
func TestForgedRegistry(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		pg.super(t, "postgres", `CREATE ROLE mallory LOGIN CREATEDB`, `CREATE DATABASE forged OWNER mallory`)
		for manager, cfg := range pg.managers {
			t.Run(manager, func(t *testing.T) {
				cfg.RegistryDatabase = "forged"
				i := open(t, cfg)
				ctx := testContext(t)
				c := reservation("forged reservation")
				_, observe := i.Observe(ctx, c.Names)
				_, reserve := i.Reserve(ctx, c)
				for _, err := range []error{observe, reserve} {
					if !errors.Is(err, ErrUntrusted) {
						t.Errorf("want an untrusted registry, got %v", err)
					}
				}
			})
		}
	})
}
