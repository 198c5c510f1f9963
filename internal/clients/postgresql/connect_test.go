package postgresql

import (
	"context"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"
)

const sentinel = `p@ss/w%rd "S3ntin3l`

// forms are encodings in which a password could leak.
var forms = []func(string) string{
	url.QueryEscape, url.PathEscape,
	func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) },
	func(s string) string { return hex.EncodeToString([]byte(s)) },
	func(s string) string { return strings.ReplaceAll(s, `"`, `\"`) },
}

// TestNoLeak causes many kinds of errors, and verifies that the password is not in any of them,
// and not in the log of the server, which has all statements.
func TestNoLeak(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		cfg := pg.managers[admins]
		i := open(t, cfg)
		c := reservation("leak")
		var errs []error
		note := func(err error) {
			t.Helper()
			if err == nil {
				t.Error("expected an error")
				return
			}
			errs = append(errs, err)
		}
		_, err := i.Reserve(ctx, c)
		must(t, "Reserve", err)
		pg.super(t, "postgres", `CREATE ROLE leak`)
		err = i.EnsureRole(ctx, c, RoleSpec{ConnectionLimit: -1, Password: sentinel})
		note(err)
		pg.super(t, "postgres", `DROP ROLE leak`)
		must(t, "ensure", ensure(ctx, i, c, sentinel))
		pg.super(t, "postgres", `ALTER ROLE leak SUPERUSER`) // The management role cannot change a superuser, and the server logs the failed statement.
		err = i.EnsureRole(ctx, c, RoleSpec{ConnectionLimit: -1, Password: sentinel})
		note(err)
		pg.super(t, "postgres", `ALTER ROLE leak NOSUPERUSER`)
		for op, spoil := range map[Op]string{ // The statements with the verifier fail.
			OpCreateRole:  "CREATE ROLE fails",
			OpSetPassword: "ALTER ROLE fails SUPERUSER",
		} {
			fails := reservation("fails")
			_, err := i.Reserve(ctx, fails)
			must(t, "Reserve", err)
			if op == OpSetPassword {
				must(t, "ensure", ensure(ctx, i, fails, sentinel+"x"))
			}
			o := open(t, cfg, func(c *Config) {
				c.Hook = func(_ context.Context, o Op) error {
					if o == op {
						pg.super(t, "postgres", spoil)
					}
					return nil
				}
			})
			err = o.EnsureRole(ctx, fails, RoleSpec{ConnectionLimit: -1, Password: sentinel})
			note(err)
			pg.super(t, "postgres", "ALTER ROLE fails NOSUPERUSER")
			if op == OpCreateRole {
				pg.super(t, "postgres", "DROP ROLE fails")
			}
			must(t, "remove", remove(ctx, i, fails))
		}
		note(i.checkLogin(ctx, "leak", sentinel+"x", c.Database))
		note(i.checkLogin(ctx, sentinel[:8], sentinel, "no such database"))

		for _, broken := range []func(*Config){
			func(c *Config) { c.Host = "no-such-host.invalid"; c.HostAddr = "" },
			func(c *Config) { c.Port = 1 },
			func(c *Config) { c.CABundle = nil },
			func(c *Config) { c.Host = "wrong.example.com" },
			func(c *Config) { c.Database = "no such database" },
			func(c *Config) {},
		} {
			o := open(t, cfg, func(c *Config) { c.Password = sentinel }, broken)
			_, err := o.Probe(ctx)
			note(err)
		}
		for _, err := range errs {
			for ; err != nil; err = errors.Unwrap(err) {
				text := fmt.Sprintf("%v %+v %#v", err, err, err)
				if leaks(text, sentinel, forms...) {
					t.Error("an error contains the password") // The output must not contain the error.
				}
				if strings.Contains(text, "SCRAM-SHA-256$") {
					t.Error("an error contains the verifier of a password")
				}
			}
		}
		must(t, "remove", remove(ctx, i, c))
		if leaks(pg.logText(t), sentinel, forms...) {
			t.Error("the log of the server contains the password")
		}
		if !strings.Contains(pg.logText(t), "CREATE ROLE") {
			t.Error("the log has no statements, so this test is not valid")
		}
	})
}

// TestHostileServer verifies that the client sends no password to a server that requests another
// authentication than SCRAM, or none.
func TestHostileServer(t *testing.T) {
	requests := map[string]pgproto3.BackendMessage{
		"ClearText": &pgproto3.AuthenticationCleartextPassword{},
		"MD5":       &pgproto3.AuthenticationMD5Password{},
		"Nothing":   &pgproto3.AuthenticationOk{},
	}
	for name, request := range requests {
		t.Run(name, func(t *testing.T) {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			must(t, "listen", err)
			defer l.Close()
			answer := make(chan string, 1)
			go func() {
				defer close(answer)
				conn, err := l.Accept()
				if err != nil {
					return
				}
				defer conn.Close()
				_ = conn.SetDeadline(time.Now().Add(10 * time.Second))
				b := pgproto3.NewBackend(conn, conn)
				if _, err := b.ReceiveStartupMessage(); err != nil {
					return
				}
				b.Send(request)
				if b.Flush() != nil {
					return
				}
				_ = b.SetAuthType(pgproto3.AuthTypeCleartextPassword)
				if m, err := b.Receive(); err == nil {
					if p, ok := m.(*pgproto3.PasswordMessage); ok {
						answer <- p.Password
					}
				}
			}()
			i := open(t, Config{Host: "localhost", HostAddr: "127.0.0.1", Port: l.Addr().(*net.TCPAddr).Port, SSLMode: SSLDisable, Username: "u", Password: sentinel})
			if err := i.checkLogin(testContext(t), "u", sentinel, "d"); !errors.Is(err, ErrUntrusted) {
				t.Errorf("want an untrusted server, got %v", err)
			}
			if _, got := <-answer; got {
				t.Error("something was sent as an answer")
			}
		})
	}
}

func TestErrors(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		cfg := pg.managers[admins]
		i := open(t, cfg)
		pg.super(t, "postgres", `CREATE ROLE weak LOGIN PASSWORD `+literal(func() string { v, _ := EncodePassword(testPassword, false); return v }()))
		t.Cleanup(func() { pg.super(t, "postgres", `DROP ROLE weak`) })
		weak := open(t, cfg, func(c *Config) { c.Username = "weak" })

		p, err := weak.Probe(ctx)
		must(t, "Probe", err)
		if want := "CREATEDB CREATEROLE"; !strings.HasSuffix(strings.Join(p.Missing, " "), want) {
			t.Errorf("missing: %v, want %s", p.Missing, want)
		}
		p, err = i.Probe(ctx)
		must(t, "Probe", err)
		if len(p.Missing) > 0 || p.Identity == "" || p.ReadOnly || p.Superuser {
			t.Errorf("Probe: %+v", p)
		}

		if err := i.checkLogin(ctx, "missing", "x", "postgres"); !errors.Is(err, ErrLoginRejected) {
			t.Errorf("unknown role: %v", err)
		}
		if err := i.checkLogin(ctx, "weak", testPassword, "nowhere"); !errors.Is(err, ErrNotFound) {
			t.Errorf("unknown database: %v", err)
		}
		noRegistry := open(t, cfg, func(c *Config) { c.Username, c.RegistryDatabase = "weak", "weak registry" })
		if _, err := noRegistry.Reserve(ctx, reservation("x")); !errors.Is(err, ErrInsufficientPrivilege) || !strings.Contains(missingPrivilege(err), "CREATEDB") {
			t.Errorf("without CREATEDB: %v", err)
		}
		short, cancel := context.WithCancel(ctx)
		cancel()
		if _, err := i.Observe(short, Names{Database: "x", Role: "x"}); !errors.Is(err, context.Canceled) {
			t.Errorf("cancelled: %v", err)
		}

		readOnly := reservation("read only")
		must(t, "ensure", ensure(ctx, i, readOnly, testPassword))
		pg.super(t, "postgres", `ALTER ROLE terdut_admin SET default_transaction_read_only = on`)
		standby := open(t, cfg)
		f, err := standby.Observe(ctx, readOnly.Names)
		must(t, "Observe", err)
		if !f.Server.ReadOnly {
			t.Error("a read-only server was not noticed")
		}
		if err := standby.EnsureRole(ctx, readOnly, RoleSpec{ConnectionLimit: 3}); !errors.Is(err, ErrReadOnly) {
			t.Errorf("read only: %v", err)
		}
		pg.super(t, "postgres", `ALTER ROLE terdut_admin RESET default_transaction_read_only`)
		must(t, "remove", remove(ctx, i, readOnly))
	})
}
