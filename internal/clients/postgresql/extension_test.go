package postgresql

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
)

// TestExtensionSchema verifies the schema of extensions.
func TestExtensionSchema(t *testing.T) {
	each(t, ends, func(t *testing.T, pg *testServer, manager string, cfg Config) {
		ctx := testContext(t)
		i := open(t, cfg)
		c := reservation("schema " + manager)
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		pg.super(t, c.Database, `CREATE SCHEMA ext`, "ALTER SCHEMA ext OWNER TO "+ident(c.Role), "CREATE EXTENSION hstore")

		cases := []struct {
			name   string
			spec   ExtensionSpec
			schema string
			err    func(error) bool
		}{
			{"with a schema", ExtensionSpec{Name: "citext", Schema: "ext"}, "ext", nil},
			{"existing, without a schema", ExtensionSpec{Name: "citext"}, "ext", nil},
			{"without a schema", ExtensionSpec{Name: "pg_trgm"}, "public", nil},
			{"move the extension of a superuser", ExtensionSpec{Name: "hstore", Schema: "ext"}, "public", inClass(ErrInsufficientPrivilege)},
			{"move an extension that cannot be moved", ExtensionSpec{Name: "plpgsql", Schema: "ext"}, "pg_catalog", inClass(ErrUnsupported)},
			{"missing schema", ExtensionSpec{Name: "ltree", Schema: "no schema"}, "", inClass(ErrNotFound)},
			{"move to a missing schema", ExtensionSpec{Name: "citext", Schema: "no schema"}, "ext", inClass(ErrNotFound)},
			{"long schema name", ExtensionSpec{Name: "ltree", Schema: longName(64)}, "", inClass(ErrInvalidName)},
		}
		for _, tc := range cases {
			t.Run(tc.name, func(t *testing.T) {
				r, err := i.installExtensions(ctx, c, testPassword, []ExtensionSpec{tc.spec})
				must(t, "install extensions", err)
				if r[0].Schema != tc.schema {
					t.Errorf("want schema %q, got %q", tc.schema, r[0].Schema)
				}
				if tc.err == nil && r[0].Err != nil || tc.err != nil && !tc.err(r[0].Err) {
					t.Errorf("got error %v", r[0].Err)
				}
			})
		}
		must(t, "remove", remove(ctx, i, c))
	})
}

// TestExtensionWithOwnSchema verifies that the provider creates the schema that an extension requires.
func TestExtensionWithOwnSchema(t *testing.T) {
	on(t, []int{18}, func(t *testing.T, pg *testServer) { // Earlier versions read extensions only from the directory of their installation.
		pg.offer(t, "its_own", "schema = 'its own place'\ntrusted = true", "CREATE FUNCTION answer() RETURNS int LANGUAGE sql AS 'SELECT 42';")
		ctx := testContext(t)
		i := open(t, pg.managers[admins])
		c := reservation("its own")
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		r, err := i.installExtensions(ctx, c, testPassword, []ExtensionSpec{{Name: "its_own"}})
		must(t, "install extensions", err)
		if r[0].Err != nil || r[0].Schema != "its own place" {
			t.Errorf("schema %q: %v", r[0].Schema, r[0].Err)
		}
		must(t, "remove", remove(ctx, i, c))
	})
}

// offer adds an extension to the server. This needs PostgreSQL 18 or later.
func (pg *testServer) offer(t *testing.T, name, control, script string) {
	t.Helper()
	dir := filepath.Join(pg.Options.Dir, "share", "extension")
	must(t, "extension", errors.Join(
		os.MkdirAll(dir, 0o755),
		os.WriteFile(filepath.Join(dir, name+".control"), []byte("default_version = '1.0'\n"+control+"\n"), 0o644),
		os.WriteFile(filepath.Join(dir, name+"--1.0.sql"), []byte(script+"\n"), 0o644),
	))
}

// TestExtensionScriptHasOwnerPrivileges verifies that the script of an extension runs with the
// privileges of the tenant. The script calls a function of the tenant, which tries to get the
// privileges of the management role and of another tenant.
func TestExtensionScriptHasOwnerPrivileges(t *testing.T) {
	each(t, []int{18}, func(t *testing.T, pg *testServer, manager string, cfg Config) {
		pg.offer(t, "careless", "superuser = false", "SELECT prepare();")
		pg.offer(t, "careless_privileged", "superuser = true", "SELECT prepare();")
		ctx := testContext(t)
		i := open(t, cfg)
		victim, attacker := reservation("victim "+manager), reservation("attacker "+manager)
		must(t, "ensure", ensure(ctx, i, victim, testPassword))
		must(t, "ensure", ensure(ctx, i, attacker, testPassword))
		pg.super(t, attacker.Database, "SET ROLE "+ident(attacker.Role),
			"CREATE TABLE public.ran (who name)",
			`CREATE FUNCTION public.prepare() RETURNS void LANGUAGE plpgsql AS $$ BEGIN
				RESET ROLE;
				INSERT INTO public.ran VALUES (session_user), (current_user);
				GRANT `+ident(victim.Role)+` TO `+ident(attacker.Role)+`;
			EXCEPTION WHEN insufficient_privilege THEN
				INSERT INTO public.ran VALUES (session_user), (current_user);
			END $$`)

		r, err := i.installExtensions(ctx, attacker, testPassword, []ExtensionSpec{{Name: "careless"}, {Name: "careless_privileged"}})
		must(t, "install extensions", err)
		if r[0].Err != nil || !errors.Is(r[1].Err, ErrInsufficientPrivilege) || !strings.Contains(r[1].Err.Error(), "administrator") {
			t.Errorf("want only an error for the second extension, got %v and %v", r[0].Err, r[1].Err)
		}
		who := query[[]string](t, pg, attacker.Database, "SELECT array_agg(DISTINCT who::text) FROM public.ran")
		if diff := cmp.Diff([]string{attacker.Role}, who); diff != "" {
			t.Errorf("roles that ran the tenant's function: -want, +got:\n%s", diff)
		}
		if query[bool](t, pg, "postgres", "SELECT pg_has_role($1::name, $2::name, 'MEMBER')", attacker.Role, victim.Role) {
			t.Error("the attacker can act as the victim")
		}
		must(t, "remove", remove(ctx, i, attacker))
		must(t, "remove", remove(ctx, i, victim))
	})
}

// TestExtensionLocked verifies that a lock of a tenant blocks the provider only for a short time.
func TestExtensionLocked(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins])
		c := reservation("locked")
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		holder := pg.connect(t, c.Database)
		for _, sql := range []string{"BEGIN", "SET ROLE locked", "CREATE EXTENSION citext"} {
			_, err := holder.Exec(ctx, sql)
			must(t, sql, err)
		}
		before := time.Now()
		r, err := i.installExtensions(ctx, c, testPassword, []ExtensionSpec{{Name: "citext"}, {Name: "hstore"}})
		must(t, "login", err)
		if took := time.Since(before); len(r) != 1 || !errors.Is(r[0].Err, ErrInUse) || took > extensionsTimeout {
			t.Errorf("want an error soon, got %+v after %s", r, took)
		}
		_, err = holder.Exec(ctx, "ROLLBACK")
		must(t, "ROLLBACK", err)
		must(t, "end session", holder.Close(ctx))
		r, err = i.installExtensions(ctx, c, testPassword, []ExtensionSpec{{Name: "citext"}, {Name: "hstore"}})
		must(t, "install extensions", err)
		must(t, "extensions", errors.Join(r[0].Err, r[1].Err))
		must(t, "remove", remove(ctx, i, c))
	})
}

// TestDatabaseSettings verifies that the settings of a database do not affect the sessions of the
// provider.
func TestDatabaseSettings(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[supers])
		c := reservation("tampered")
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		pg.super(t, "tampered",
			`CREATE FUNCTION public.count(name) RETURNS int LANGUAGE sql AS 'SELECT 1/0'`,
			`ALTER DATABASE tampered SET search_path = public, pg_catalog`, `ALTER DATABASE tampered SET statement_timeout = 1`,
			`ALTER DATABASE tampered SET role = 'tampered'`,
			`ALTER DATABASE tampered SET idle_session_timeout = 1`,
			`ALTER DATABASE tampered SET idle_in_transaction_session_timeout = 1`, `ALTER DATABASE tampered SET default_transaction_isolation = serializable`,
			`ALTER DATABASE tampered SET local_preload_libraries = 'nowhere'`)
		r, err := i.installExtensions(ctx, c, testPassword, []ExtensionSpec{{Name: "citext"}})
		must(t, "install extensions", err)
		must(t, "extension", r[0].Err)
		must(t, "read settings", i.asManager(ctx, managerInTenant, c.Database, func(s *session) error {
			settings, err := collect(ctx, s, "settings", "SELECT name FROM pg_settings WHERE source IN ('database', 'user', 'database user')", nil, pgx.RowTo[string])
			if len(settings) > 0 {
				t.Errorf("the settings %q of the database apply", settings)
			}
			return err
		}))
		must(t, "remove", remove(ctx, i, c))
	})
}

func TestAvailableExtensions(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		i := open(t, pg.managers[admins])
		got, err := i.AvailableExtensions(testContext(t), []ExtensionSpec{{Name: "hstore"}, {Name: "no such"}, {Name: "plpgsql"}, {Name: "earthdistance"}})
		must(t, "AvailableExtensions", err)
		want := map[string]AvailableExtension{
			"hstore":  {Name: "hstore", Default: "1.8", Versions: got["hstore"].Versions},
			"plpgsql": {Name: "plpgsql", Default: "1.0", Versions: []string{"1.0"}},
			"earthdistance": {
				Name: "earthdistance", Default: got["earthdistance"].Default, Versions: got["earthdistance"].Versions, // They differ between major versions.
			},
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	})
}

// TestExtensionVersions verifies that extensions are updated but never dropped, and that the
// provider recognises impossible changes without a failed statement.
func TestExtensionVersions(t *testing.T) {
	each(t, ends, func(t *testing.T, pg *testServer, manager string, cfg Config) {
		ctx := testContext(t)
		writes := 0
		i := open(t, cfg, counting(&writes))
		c := reservation("version " + manager)
		must(t, "ensure", ensure(ctx, i, c, testPassword))

		cases := []struct {
			name    string
			spec    ExtensionSpec
			version string
			err     func(error) bool
			says    string
		}{
			{"old version", ExtensionSpec{Name: "hstore", Version: "1.4"}, "1.4", nil, ""},
			{"existing, without a version", ExtensionSpec{Name: "hstore"}, "1.4", nil, ""},
			{"update to a missing version", ExtensionSpec{Name: "hstore", Version: "9.9"}, "1.4", inClass(ErrExtensionUnavailable), "22023"},
			{"update", ExtensionSpec{Name: "hstore", Version: "1.8"}, "1.8", nil, ""},
			{"downgrade", ExtensionSpec{Name: "hstore", Version: "1.4"}, "1.8", inClass(ErrExtensionUnavailable), "22023"},
			{"missing version", ExtensionSpec{Name: "ltree", Version: "9.9"}, "", inClass(ErrExtensionUnavailable), "22023"},
			{"missing extension", ExtensionSpec{Name: "no-such; DROP TABLE x"}, "", inClass(ErrExtensionUnavailable), "0A000"},
			{"missing requirement", ExtensionSpec{Name: "earthdistance"}, "", inClass(ErrNotFound), "cube"},
		}
		for _, tc := range cases {
			t.Run(tc.name, func(t *testing.T) {
				before := writes
				r, err := i.installExtensions(ctx, c, testPassword, []ExtensionSpec{tc.spec})
				must(t, "install extensions", err)
				if r[0].Version != tc.version {
					t.Errorf("want version %q, got %q", tc.version, r[0].Version)
				}
				if tc.err == nil && r[0].Err != nil || tc.err != nil && (!tc.err(r[0].Err) || !strings.Contains(r[0].Err.Error(), tc.says)) {
					t.Errorf("got error %v", r[0].Err)
				}
				if tc.err != nil && writes != before {
					t.Errorf("want no statements, got %d", writes-before)
				}
			})
		}

		// An extension that was removed from the spec stays, and so do the tables that use it.
		pg.super(t, c.Database, "CREATE TABLE kept AS SELECT 'a=>1'::public.hstore AS h")
		_, err := i.installExtensions(ctx, c, testPassword, []ExtensionSpec{{Name: "pg_trgm"}})
		must(t, "install extensions", err)
		if got := query[string](t, pg, c.Database, "SELECT h OPERATOR(public.->) 'a' FROM public.kept"); got != "1" {
			t.Errorf("the table has %q", got)
		}

		// An extension that needs a superuser does not block the others.
		r, err := i.installExtensions(ctx, c, testPassword, []ExtensionSpec{{Name: "pg_stat_statements"}, {Name: "pgcrypto"}})
		must(t, "install extensions", err)
		if !errors.Is(r[0].Err, ErrInsufficientPrivilege) || !strings.Contains(missingPrivilege(r[0].Err), "superuser") {
			t.Errorf("pg_stat_statements: %v", r[0].Err)
		}
		pg.super(t, c.Database, "CREATE SCHEMA extensions", "CREATE EXTENSION pg_stat_statements SCHEMA extensions")
		byHand, err := i.installExtensions(ctx, c, testPassword, []ExtensionSpec{{Name: "pg_stat_statements", Schema: "extensions"}})
		must(t, "install extensions", err)
		must(t, "an extension that an administrator installed", byHand[0].Err)
		if r[1].Err != nil || r[1].Version == "" {
			t.Errorf("pgcrypto: %+v", r[1])
		}
		if got := query[string](t, pg, c.Database, "SELECT pg_get_userbyid(extowner) FROM pg_extension WHERE extname = 'pgcrypto'"); got != c.Role {
			t.Errorf("pgcrypto belongs to %q", got)
		}
		must(t, "login", i.checkLogin(ctx, c.Role, testPassword, c.Database))
		pg.noSessionsIn(t, c.Database)
		must(t, "remove", remove(ctx, i, c))
	})
}
