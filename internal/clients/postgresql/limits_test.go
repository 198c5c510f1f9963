package postgresql

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgproto3"
)

// TestLoginAtConnectionLimit verifies that a password can be checked without a free connection of
// the role or the database.
func TestLoginAtConnectionLimit(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins])
		c := reservation("login at limit")
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		s, err := i.acquire(ctx, login, Credential{c.Role, testPassword}, c.Database)
		must(t, "acquire", err)
		for _, limit := range []string{`ALTER ROLE %s CONNECTION LIMIT 1`, `ALTER DATABASE %s CONNECTION LIMIT 1`} {
			name := ident(c.Role)
			pg.super(t, "postgres", strings.Replace(limit, "%s", name, 1))
			if _, err := i.acquire(ctx, login, Credential{c.Role, testPassword}, c.Database); !errors.Is(err, ErrTooManyConnections) {
				t.Fatalf("%s: want no free connection, got %v", limit, err)
			}
			if f, err := i.Observe(ctx, c.Names); err != nil || !f.FewConnections {
				t.Errorf("%s: want few connections, got %+v and error %v", limit, f, err)
			}
			must(t, limit, i.checkLogin(ctx, c.Role, testPassword, c.Database))
			if err := i.checkLogin(ctx, c.Role, "wrong", c.Database); !errors.Is(err, ErrPasswordRejected) {
				t.Errorf("%s: want the password to be refused, got %v", limit, err)
			}
			pg.super(t, "postgres", strings.Replace(strings.Replace(limit, "%s", name, 1), "LIMIT 1", "LIMIT -1", 1))
		}
		if f, err := i.Observe(ctx, c.Names); err != nil || f.FewConnections {
			t.Errorf("without a limit: want enough connections, got %+v and error %v", f, err)
		}
		i.release(s)
		must(t, "remove", remove(ctx, i, c))
	})
}

// TestLoginNotAllowed verifies that a login that is rejected for another reason than the password
// has a hint in its error.
func TestLoginNotAllowed(t *testing.T) {
	ownOn(t, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins])
		c := reservation("refused")
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		check := func(what, hint string) {
			t.Helper()
			err := i.checkLogin(ctx, c.Role, testPassword, c.Database)
			if !errors.Is(err, ErrLoginRejected) || errors.Is(err, ErrPasswordRejected) || !strings.Contains(err.Error(), hint) {
				t.Errorf("%s: want the hint %q and no wrong password, got %v", what, hint, err)
			}
		}
		pg.super(t, "postgres", `ALTER ROLE refused NOLOGIN`)
		check("NOLOGIN", "the role must exist and have LOGIN")
		pg.super(t, "postgres", `ALTER ROLE refused LOGIN`)

		file := query[string](t, pg, "postgres", "SHOW hba_file")
		rules, err := os.ReadFile(filepath.Clean(file))
		must(t, "read pg_hba.conf", err)
		must(t, "write pg_hba.conf", os.WriteFile(file, append([]byte("host all refused all reject\n"), rules...), 0o600))
		pg.super(t, "postgres", "SELECT pg_reload_conf()")
		for errors.Is(err, ErrPasswordRejected) || err == nil { // The server reloads the file later.
			if err = i.checkLogin(ctx, c.Role, testPassword, c.Database); ctx.Err() != nil {
				t.Fatal("pg_hba.conf was never read")
			}
		}
		check("pg_hba.conf", "allow this connection in pg_hba.conf")
	})
}

// TestAnswerTooLarge verifies that the size of answers is limited, for one message and for many.
func TestAnswerTooLarge(t *testing.T) {
	ctx := testContext(t)
	i := open(t, server(t, ends[0]).managers[admins])
	for what, sql := range map[string]string{
		"one message":  "SELECT repeat('x', 100000000)",
		"endless rows": "SELECT generate_series(1, 1000000000)::text",
	} {
		err := i.asManager(ctx, management, "postgres", func(s *session) error {
			_, err := collect(ctx, s, what, sql, nil, pgx.RowTo[string])
			return err
		})
		if !errors.Is(err, ErrUnreachable) || !strings.Contains(err.Error(), errTooMuchData.Error()) {
			t.Errorf("%s: want the answer to be refused, got %v", what, err)
		}
	}
	deadline := time.Now().Add(time.Minute)
	for i.Stats().Open > 0 && time.Now().Before(deadline) {
		time.Sleep(time.Millisecond)
	}
	if n := i.Stats().Open; n > 0 {
		t.Errorf("%d connections are kept after such an answer", n)
	}
}

// TestEndlessGreeting verifies the same limits before the authentication.
func TestEndlessGreeting(t *testing.T) {
	notice, err := (&pgproto3.NoticeResponse{Message: strings.Repeat("x", 1000)}).Encode(nil)
	must(t, "encode", err)
	for what, message := range map[string][]byte{"one message": {'N', 0x3f, 0xff, 0xff, 0xff}, "endless notices": notice} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		must(t, "listen", err)
		defer l.Close()
		go func() {
			conn, err := l.Accept()
			for err == nil { // Until the client closes the connection.
				_, err = conn.Write(message)
			}
		}()
		i := open(t, Config{Host: "localhost", HostAddr: "127.0.0.1", Port: l.Addr().(*net.TCPAddr).Port, SSLMode: SSLDisable, Username: "u", Password: testPassword})
		if err := i.checkLogin(testContext(t), "u", testPassword, "d"); !errors.Is(err, ErrUnreachable) || !strings.Contains(err.Error(), errTooMuchData.Error()) {
			t.Errorf("%s: want the server to be refused, got %v", what, err)
		}
	}
}

// TestSessionRetired verifies that a session is replaced after it has received much data.
func TestSessionRetired(t *testing.T) {
	ctx := testContext(t)
	i := open(t, server(t, ends[0]).managers[admins])
	read := func() {
		t.Helper()
		must(t, "with", i.asManager(ctx, management, "postgres", func(s *session) error {
			_, err := collect(ctx, s, "rows", "SELECT repeat('x', 1000000) FROM generate_series(1, 3)", nil, pgx.RowTo[string])
			return err
		}))
	}
	for n := 0; n <= maxSessionBytes/3000000; n++ {
		read()
	}
	read()
	if n := i.Stats().ManagementConnections; n != 2 {
		t.Errorf("want 2 connections, got %d", n)
	}
}
