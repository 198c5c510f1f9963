package postgresql

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
)

// TestLaterStepFails verifies that a failure after the password was set, in a creation or a
// rotation, is repaired by the next reconcile, and that a version is recorded only after a login.
func TestLaterStepFails(t *testing.T) {
	const stored, next = "stored p@ss", "next p@ss"
	on(t, ends, func(t *testing.T, pg *testServer) {
		cfg := pg.managers[admins]
		for n, op := range []Op{OpCommit, OpSetPassword, OpGrantMembership, OpCreateDatabase, OpRevokePublic, OpAlterDatabase, OpRegister} {
			t.Run(string(op), func(t *testing.T) {
				ctx := testContext(t)
				i, broken := open(t, cfg), open(t, cfg, failing(op))
				c := reservation(fmt.Sprintf("later %d", n))
				version := func() string {
					f, err := i.Observe(ctx, c.Names)
					must(t, "Observe", err)
					if f.RoleRow == nil {
						return ""
					}
					return f.RoleRow.CredentialVersion
				}
				if err := ensure(ctx, broken, c, stored); (err == nil) != (op == OpSetPassword) { // A new role gets its password in CREATE ROLE.
					t.Fatalf("creating with a fault: %v", err)
				}
				if got := version(); got != "" && op != OpSetPassword {
					t.Errorf("a failed reconcile recorded version %q", got)
				}
				must(t, "ensure", ensure(ctx, i, c, stored))

				// Drift adds more steps to the rotation.
				pg.super(t, "postgres", "SET ROLE terdut_admin", "REVOKE "+ident(c.Role)+" FROM terdut_admin")
				pg.super(t, "postgres", "GRANT CONNECT ON DATABASE "+ident(c.Database)+" TO PUBLIC", "ALTER DATABASE "+ident(c.Database)+" CONNECTION LIMIT 1")
				if err := ensureVersion(ctx, broken, c, next, "2"); (err == nil) != (op == OpCreateDatabase) {
					t.Fatalf("rotating with a fault: %v", err)
				}
				if got := version(); got == "2" && op != OpCreateDatabase {
					t.Error("a failed reconcile recorded the new version")
				}
				old, now := i.checkLogin(ctx, c.Role, stored, "postgres"), i.checkLogin(ctx, c.Role, next, "postgres")
				if (old == nil) == (now == nil) {
					t.Errorf("want one password to work meanwhile: %v, %v", old, now)
				}
				must(t, "ensure", ensureVersion(ctx, i, c, next, "2"))
				if got := version(); got != "2" {
					t.Errorf("version %q is recorded", got)
				}
				if err := i.checkLogin(ctx, c.Role, stored, c.Database); !errors.Is(err, ErrLoginRejected) {
					t.Errorf("the earlier password: %v", err)
				}
				must(t, "remove", remove(ctx, i, c))
			})
		}
	})
}

// TestMissingExtension verifies that an unavailable extension does not block a new password.
func TestMissingExtension(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins])
		c := reservation("missing extension")
		for n, password := range []string{"stored p@ss", "next p@ss"} {
			must(t, "ensure", ensureVersion(ctx, i, c, password, fmt.Sprint(n)))
			r, err := i.installExtensions(ctx, c, password, []ExtensionSpec{{Name: "no such"}})
			must(t, "install extensions", err)
			if !errors.Is(r[0].Err, ErrExtensionUnavailable) {
				t.Errorf("want an unavailable extension, got %v", r[0].Err)
			}
			must(t, "login", i.checkLogin(ctx, c.Role, password, c.Database))
		}
		must(t, "remove", remove(ctx, i, c))
	})
}

// TestSpecialCharacters verifies names and passwords with all characters that need escaping in
// connection strings.
func TestSpecialCharacters(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		v, err := EncodePassword(testPassword, false)
		must(t, "verifier", err)
		pg.super(t, "postgres", strings.ReplaceAll(pg.part(1), "terdut_admin", ident(testPassword+" admin")),
			"ALTER ROLE "+ident(testPassword+" admin")+" PASSWORD "+literal(v))
		i := open(t, pg.managers[admins], func(c *Config) { c.Username, c.RegistryDatabase = testPassword+" admin", testPassword+" registry" })
		c := reservation(testPassword)
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		conf, err := pgx.ParseConfig(pg.ConnString("postgres"))
		must(t, "ParseConfig", err)
		conf.User, conf.Password, conf.Database = c.Role, testPassword, c.Database
		conn, err := pgx.ConnectConfig(ctx, conf)
		if err != nil {
			t.Fatal("another client cannot log in")
		}
		_ = conn.Close(ctx)
		must(t, "remove", remove(ctx, i, c))
		i.Close()
		pg.super(t, "postgres", "DROP DATABASE "+ident(testPassword+" registry"), "DROP ROLE "+ident(testPassword+" admin"))
	})
}

// TestIPv6 verifies that an IPv6 address can be the host.
func TestIPv6(t *testing.T) {
	if l, err := net.Listen("tcp", "[::1]:0"); err != nil {
		t.Skipf("SKIPPED, NOTHING WAS TESTED: this machine has no IPv6 loopback address: %v", err)
	} else {
		_ = l.Close()
	}
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		ipv6 := func(c *Config) { c.Host, c.HostAddr = "::1", "" }
		i := open(t, pg.managers[admins], ipv6)
		p, err := i.Probe(ctx)
		must(t, "Probe", err)
		if p.TLSVersion == "" {
			t.Error("not encrypted")
		}
		c := reservation("ipv6")
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		must(t, "remove", remove(ctx, i, c))
		_, err = open(t, pg.managers[admins], ipv6, func(c *Config) { c.Database = "nowhere" }).Probe(ctx)
		if want := fmt.Sprintf("[::1]:%d", pg.Port); !errors.Is(err, ErrNotFound) || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with the address %s, got %v", want, err)
		}
	})
	if _, err := New(Config{Host: "[::1]", Username: "u"}); !errors.Is(err, ErrUnsupported) {
		t.Errorf("brackets in a host: %v", err)
	}
}

// failing returns a hook that fails all writes of an operation.
func failing(op Op) func(*Config) {
	return func(c *Config) {
		c.Hook = func(_ context.Context, o Op) error {
			if o == op {
				return errors.New("injected fault")
			}
			return nil
		}
	}
}

func TestVerifierVector(t *testing.T) {
	// The password and the salt are from the example in RFC 7677, section 3. Another implementation
	// computed the keys.
	salt, err := base64.StdEncoding.DecodeString("W22ZaJ0SNY7soEsUEjb6gQ==")
	must(t, "salt", err)
	got, err := verifierWith("pencil", salt)
	must(t, "verifierWith", err)
	want := "SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU="
	if got != want {
		t.Error("the verifier of the RFC's example is not as computed elsewhere")
	}
}

// TestVerifierLogsIn verifies that a client can log in both with a verifier of this package and
// with one of the server.
func TestVerifierLogsIn(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		passwords := map[string]string{
			"ASCII":      "correct horse battery staple",
			"Special":    testPassword,
			"Spaces":     "  leading and trailing  ",
			"Umlaut":     "pässwörd",
			"Decomposed": "pa\u0308sswort",
			"Ligature":   "e\ufb03cient",
			"NoBreak":    "a\u00a0b",
			"Unassigned": "emoji \U0001f600",
			"Bidi":       "a\u0627b",
			"Control":    "tab\tnewline\n",
			"Long":       longName(200),
		}
		for name, password := range passwords {
			t.Run(name, func(t *testing.T) {
				ctx := testContext(t)
				i := open(t, pg.managers[supers])
				c := reservation("scram " + name)
				login := func(what string) {
					t.Helper()
					if err := i.checkLogin(ctx, c.Role, password, "postgres"); err != nil {
						t.Errorf("%s does not accept the password", what)
					}
				}
				_, err := i.Reserve(ctx, c)
				must(t, "Reserve", err)
				err = i.EnsureRole(ctx, c, RoleSpec{ConnectionLimit: -1, Password: password})
				must(t, "EnsureRole", err)
				login("our verifier")
				pg.super(t, "postgres", "ALTER ROLE "+ident(c.Role)+" PASSWORD "+literal(password))
				login("the server's own verifier")
				must(t, "remove", remove(ctx, i, c))
			})
		}
	})
}

// TestEmptyPassword verifies that a role never gets an empty or blank password.
func TestEmptyPassword(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins])
		c := reservation("empty password")
		for _, p := range []string{"", " ", "\n", "\t \r\n", "\u00a0"} {
			if _, err := i.Reserve(ctx, c); err != nil {
				t.Fatal(err)
			}
			if err := i.EnsureRole(ctx, c, RoleSpec{ConnectionLimit: -1, Password: p}); !errors.Is(err, ErrInvalidPassword) {
				t.Errorf("creating with an empty password: %v", err)
			}
		}
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		for _, p := range []string{" ", "\n", "\t \r\n", "latin1 \xe9", "a\x00b"} {
			if err := i.EnsureRole(ctx, c, RoleSpec{ConnectionLimit: -1, Password: p}); !errors.Is(err, ErrInvalidPassword) {
				t.Errorf("changing to an empty password: %v", err)
			}
		}
		err := i.EnsureRole(ctx, c, anyRole)
		must(t, "EnsureRole", err)
		must(t, "the old password", i.checkLogin(ctx, c.Role, testPassword, c.Database))
		must(t, "remove", remove(ctx, i, c))
	})
}

// TestRotation verifies that a failed rotation keeps the old password, and that a version is
// recorded only after a login.
func TestRotation(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins])
		c := reservation("rotation")
		must(t, "ensure", ensure(ctx, i, c, "first"))

		broken := open(t, pg.managers[admins], failing(OpCommit))
		if err := broken.EnsureRole(ctx, c, RoleSpec{ConnectionLimit: -1, Password: "second"}); err == nil {
			t.Error("a failed commit was not reported")
		}
		must(t, "old password after a failed commit", i.checkLogin(ctx, c.Role, "first", c.Database))

		err := i.EnsureRole(ctx, c, RoleSpec{ConnectionLimit: -1, Password: "second"})
		must(t, "EnsureRole", err)
		must(t, "new password", i.checkLogin(ctx, c.Role, "second", c.Database))
		if err := i.checkLogin(ctx, c.Role, "first", c.Database); !errors.Is(err, ErrLoginRejected) {
			t.Errorf("the old password: %v", err)
		}
		f, err := i.Observe(ctx, c.Names)
		must(t, "Observe", err)
		if f.RoleRow.CredentialVersion != "1" {
			t.Errorf("version %q was recorded without a proof", f.RoleRow.CredentialVersion)
		}
		must(t, "RecordCredential", i.RecordCredential(ctx, c, "2", 0))
		f, err = i.Observe(ctx, c.Names)
		must(t, "Observe", err)
		if f.RoleRow.CredentialVersion != "2" {
			t.Errorf("version %q is recorded, want 2", f.RoleRow.CredentialVersion)
		}
		must(t, "remove", remove(ctx, i, c))
	})
}
