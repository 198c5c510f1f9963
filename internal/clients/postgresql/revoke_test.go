package postgresql

import (
	"errors"
	"io"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgproto3"
)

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

// A pausingWriter calls pause before it answers the server's request for a password.
type pausingWriter struct {
	io.Writer

	pause func()
}

func (w pausingWriter) Write(message []byte) (int, error) {
	if message[0] == 'p' { // The type of all messages with a password or a step of SCRAM.
		w.pause()
	}
	return w.Writer.Write(message)
}

// TestMemberCannotPrepareLoginAsRevokedRole lets a leaked second login set the password of the revoked
// owner role, and hold an authentication open until that role has LOGIN again.
func TestMemberCannotPrepareLoginAsRevokedRole(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx, i := testContext(t), open(t, pg.managers[admins])
		r := withSecond(ctx, t, i, "prepares")
		must(t, "Revoke", i.Revoke(ctx, r))
		_, err := pg.session(t, r.Second, "second", r.Database).Exec(ctx, "ALTER ROLE prepares PASSWORD 'intruder'")
		must(t, "ALTER ROLE", err)

		handleLeak := sync.OnceFunc(func() {
			must(t, "Revoke", errors.Join(i.Revoke(ctx, r), i.Revoke(ctx, r.SecondLogin())))
			must(t, "EnsureRole", i.EnsureRole(ctx, r, RoleSpec{ConnectionLimit: -1, Password: "new"}))
		})
		cfg, err := pgx.ParseConfig(pg.ConnString(r.Database))
		must(t, "ParseConfig", err)
		cfg.User, cfg.Password, cfg.ConnectTimeout = r.Role, "intruder", 0
		cfg.BuildFrontend = func(r io.Reader, w io.Writer) *pgproto3.Frontend {
			return pgproto3.NewFrontend(r, pausingWriter{w, handleLeak})
		}
		if c, err := pgx.ConnectConfig(ctx, cfg); err == nil {
			_ = c.Close(ctx)
			t.Error("the intruder has a session after the leak was handled")
		}
		must(t, "login with the new password", i.checkLogin(ctx, r.Role, "new", r.Database))
		must(t, "DropDatabase", i.DropDatabase(ctx, r, true))
		for _, login := range []Reservation{r.SecondLogin(), r} {
			_, err := i.DropRole(ctx, login)
			must(t, "DropRole", err)
		}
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
