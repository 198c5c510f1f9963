package postgresql

import (
	"context"
	"crypto/rand"
	"errors"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
)

// testPassword is a password with characters that need escaping in connection strings.
const testPassword = `a@b/c:d?e#f%41+g "h'i\j k`

func testContext(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

func open(t *testing.T, c Config, mods ...func(*Config)) *Instance {
	t.Helper()
	for _, m := range mods {
		m(&c)
	}
	i, err := New(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(i.Close)
	return i
}

// reservation returns that of a new owner for a database and a role with the same name.
func reservation(name string) Reservation {
	return Reservation{
		Names: Names{Database: name, Role: name}, DeletionPolicy: "Delete",
		Owner: Owner{ControlPlane: "cp", UID: rand.Text(), Namespace: "ns", Name: name},
	}
}

var (
	anyRole     = RoleSpec{ConnectionLimit: -1}
	anyDatabase = DatabaseSpec{ConnectionLimit: -1, Encoding: "UTF8"}
)

// ensure creates or updates the database of a reservation, like the controller.
func ensure(ctx context.Context, i *Instance, c Reservation, password string) error {
	return ensureVersion(ctx, i, c, password, "1")
}

// ensureVersion is like ensure, with a version of the password.
func ensureVersion(ctx context.Context, i *Instance, c Reservation, password, version string) error {
	f, err := i.Reserve(ctx, c)
	if err != nil {
		return err
	}
	r := anyRole
	if f.RoleRow.CredentialVersion != version {
		r.Password = password
	}
	if err := i.EnsureRole(ctx, c, r); err != nil {
		return err
	}
	if err := i.EnsureDatabase(ctx, c, anyDatabase); err != nil {
		return err
	}
	if err := i.checkLogin(ctx, c.Role, password, c.Database); err != nil {
		return err
	}
	return i.RecordCredential(ctx, c, version, 0)
}

// remove deletes the database of a reservation, like the controller.
func remove(ctx context.Context, i *Instance, c Reservation) error {
	if err := i.DropDatabase(ctx, c, true); err != nil {
		return err
	}
	_, err := i.DropRole(ctx, c)
	return err
}

// super runs statements as the superuser in a database.
func (pg *testServer) super(t *testing.T, database string, statements ...string) {
	t.Helper()
	ctx := testContext(t)
	c := pg.connect(t, database)
	for _, s := range statements {
		if _, err := c.Exec(ctx, s); err != nil {
			t.Fatalf("%s: %v", s, err)
		}
	}
	(&session{conn: c}).close() // A remaining session would block a drop of its database.
}

// connect returns a connection of the superuser until the end of the test.
func (pg *testServer) connect(t *testing.T, database string) *pgx.Conn {
	t.Helper()
	ctx := testContext(t)
	c, err := pg.Connect(ctx, database)
	if err != nil {
		t.Fatal("cannot connect as superuser")
	}
	t.Cleanup(func() { _ = c.Close(context.Background()) })
	return c
}

// query returns one value as the superuser.
func query[T any](t *testing.T, pg *testServer, database, sql string, args ...any) T {
	t.Helper()
	var v T
	c := pg.connect(t, database)
	if err := c.QueryRow(testContext(t), sql, args...).Scan(&v); err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	(&session{conn: c}).close()
	return v
}

// count returns the number of databases, roles and registry rows with a name.
func (pg *testServer) count(t *testing.T, registry, name string) int {
	t.Helper()
	return query[int](t, pg, registry, `SELECT (SELECT count(*) FROM pg_database WHERE datname = $1) + (SELECT count(*) FROM pg_roles WHERE rolname = $1)
		+ (SELECT count(*) FROM terdut_registry.object WHERE name = $1)`, name)
}

// logText returns the log of the server.
func (pg *testServer) logText(t *testing.T) string {
	t.Helper()
	b, err := os.ReadFile(pg.LogFile)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// must fails the test if there is an error.
func must(t *testing.T, what string, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("%s: %v", what, err)
	}
}

func registryOf(c Config) string {
	if c.RegistryDatabase == "" {
		return defaultRegistry
	}
	return c.RegistryDatabase
}

// leaks reports whether a text contains the password or one of its encodings.
func leaks(text, password string, forms ...func(string) string) bool {
	if strings.Contains(text, password) {
		return true
	}
	for _, f := range forms {
		if strings.Contains(text, f(password)) {
			return true
		}
	}
	return false
}

// counting counts writes. It ignores commits, because read-only transactions also have one.
func counting(n *int) func(*Config) {
	return func(c *Config) {
		c.Hook = func(_ context.Context, o Op) error {
			if o != OpCommit {
				*n++
			}
			return nil
		}
	}
}

func sorted[T any](m map[string]T) []string { return slices.Sorted(maps.Keys(m)) }

// checkLogin returns the error of a login.
func (i *Instance) checkLogin(ctx context.Context, username, password, database string) error {
	return i.LogIn(ctx, Credential{username, password}, database)
}

// installExtensions returns the results of EnsureContent for extensions.
func (i *Instance) installExtensions(ctx context.Context, r Reservation, password string, specs []ExtensionSpec) ([]ExtensionResult, error) {
	content, err := i.EnsureContent(ctx, r, password, ContentSpec{Extensions: specs})
	return content.Extensions, err
}

// inClass returns the predicate for a class of errors.
func inClass(class error) func(error) bool {
	return func(err error) bool { return errors.Is(err, class) }
}

// missingPrivilege returns the privilege that an error names.
func missingPrivilege(err error) string {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Privilege
	}
	return ""
}
