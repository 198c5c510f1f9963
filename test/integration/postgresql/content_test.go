package postgresql

import (
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

type parameters = v1alpha1.PGDatabaseParameters

// editServer changes the ClusterProviderConfig.
func (c *cluster) editServer(t *testing.T, edit func(*v1alpha1.ServerSpec)) {
	t.Helper()
	change(t, c, &v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: "default"}},
		func(pc *v1alpha1.ClusterProviderConfig) { edit(&pc.Spec.ServerSpec) })
}

func (c *cluster) editDatabase(t *testing.T, db *v1alpha1.PGDatabase, edit func(*parameters)) {
	t.Helper()
	change(t, c, db, func(db *v1alpha1.PGDatabase) { edit(&db.Spec.ForProvider) })
}

func (c *cluster) createWith(t *testing.T, name string, edit func(*parameters)) *v1alpha1.PGDatabase {
	t.Helper()
	db := c.create(t, name, types.UID(name))
	c.editDatabase(t, db, edit)
	return db
}

// offerTemplate creates a template, and makes it the only one of the provider config.
func (c *cluster) offerTemplate(t *testing.T, name, database string, statements ...string) {
	t.Helper()
	execute(t, "postgres", "CREATE DATABASE "+database+" TEMPLATE template0 IS_TEMPLATE true")
	execute(t, database, statements...)
	execute(t, "postgres", "ALTER DATABASE "+database+" ALLOW_CONNECTIONS false")
	c.editServer(t, func(s *v1alpha1.ServerSpec) { s.Templates = []v1alpha1.Template{{Name: name, Database: database}} })
}

// expectProblem verifies the reason and a part of the message of Ready, also if updates keep failing.
func (c *cluster) expectProblem(t *testing.T, o setup.Object, want xpv2.ConditionReason, message string) {
	t.Helper()
	for range 3 {
		_ = c.reconcile(t, o) // The status has the error.
		c.load(t, o)
	}
	if ready := o.GetCondition(xpv2.TypeReady); ready.Reason != want || !strings.Contains(ready.Message, message) {
		t.Fatalf("Ready has reason %s, want %s with %q", reason(o, xpv2.TypeReady), want, message)
	}
}

// dialPort logs in like an application.
func dialPort(t *testing.T, port int, database, user, password string) (*pgx.Conn, error) {
	t.Helper()
	cfg, err := pgx.ParseConfig(server.ConnString(database))
	if err != nil {
		t.Fatal("cannot parse the connection string")
	}
	cfg.Port, cfg.User, cfg.Password, cfg.DefaultQueryExecMode = uint16(port), user, password, pgx.QueryExecModeExec
	return pgx.ConnectConfig(t.Context(), cfg)
}

// expectAnswer runs statements in a new session of a role, and compares the value of the last one.
func expectAnswer(t *testing.T, database, user, sql, want string) {
	t.Helper()
	c, err := dialPort(t, server.Port, database, user, firstPassword)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(t.Context()) // Only a session.
	results, err := c.PgConn().Exec(t.Context(), sql).ReadAll()
	if err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	if got := string(results[len(results)-1].Rows[0][0]); got != want {
		t.Errorf("%s: got %q, want %q", sql, got, want)
	}
}

// TestAllOptionsNeedOneConnection verifies that an application can use its template, schemas and
// settings at once, and that they cost no further connection.
func TestAllOptionsNeedOneConnection(t *testing.T) {
	c := newCluster(t)
	c.offerTemplate(t, "earth", "template_earth", "CREATE EXTENSION earthdistance CASCADE") // It needs a superuser.
	first := c.createWith(t, "latin", func(p *parameters) { p.Encoding, p.Locale = "LATIN1", ptr.To("C") })
	c.expect(t, first, xpv2.ReasonAvailable)
	expectAnswer(t, "latin", "latin", "SHOW server_encoding", "LATIN1")

	start := time.Now()
	db := c.createWith(t, "furnished", func(p *parameters) {
		p.Template, p.Schemas = "earth", []string{"app", `My "Tools", too`}
		p.Extensions = []v1alpha1.Extension{{Name: "citext", Schema: p.Schemas[1]}, {Name: "earthdistance", Schema: "public"}}
		p.Settings = v1alpha1.Settings{"search_path": `$user,App, "My ""Tools"", too" ,public`}
	})
	c.expect(t, db, xpv2.ReasonAvailable)
	expectSessions(t, start, db.Name, 1)
	expectAnswer(t, db.Name, db.Name, "CREATE TABLE t (name citext, place earth); SELECT count(*) FROM app.t", "0")
}

// TestInvalidOptionsCreateNothing verifies that mistakes in immutable fields are found before the
// first write, and that the database of a tenant is never a template.
func TestInvalidOptionsCreateNothing(t *testing.T) {
	c := newCluster(t)
	c.expect(t, c.create(t, "not_a_template", "not_a_template"), xpv2.ReasonAvailable)
	execute(t, "postgres", "SET ROLE not_a_template", "ALTER DATABASE not_a_template IS_TEMPLATE true")
	c.editServer(t, func(s *v1alpha1.ServerSpec) {
		s.Templates = []v1alpha1.Template{{Name: "taken", Database: "not_a_template"}}
	})
	for message, edit := range map[string]func(*parameters){
		"does not offer":    func(p *parameters) { p.Template = "not_a_template" },
		"is not a template": func(p *parameters) { p.Template = "taken" },
		"xx_XX":             func(p *parameters) { p.Locale = ptr.To("xx_XX") },
		"UTF9":              func(p *parameters) { p.Encoding = "UTF9" },
	} {
		db := c.createWith(t, "invalid "+message, edit)
		c.expectProblem(t, db, v1alpha1.ReasonInvalidOption, message)
		if n := leftovers(t, db.Name); n != 0 {
			t.Errorf("%s: %d objects were created", message, n)
		}
	}
}

// TestSettingsApplyToAllLogins verifies defaults, overrides and removals, and that other settings stay.
func TestSettingsApplyToAllLogins(t *testing.T) {
	c := newCluster(t)
	c.editServer(t, func(s *v1alpha1.ServerSpec) {
		s.DefaultSettings = v1alpha1.Settings{"statement_timeout": "1h", "TimeZone": "Asia/Tokyo"}
	})
	db := c.createWith(t, "tuned", func(p *parameters) { p.Settings = v1alpha1.Settings{"timezone": "Europe/Oslo", "lock_timeout": "7s"} })
	c.expect(t, db, xpv2.ReasonAvailable)
	c.expect(t, c.login(t, "tuned-reader", db.Name, v1alpha1.AccessReadOnly), xpv2.ReasonAvailable)
	const sql = "SELECT string_agg(current_setting(s), ' ') FROM unnest('{statement_timeout,timezone,lock_timeout,work_mem}'::text[]) s"
	expectAnswer(t, db.Name, "tuned-reader", sql, "1h Europe/Oslo 7s 4MB")

	execute(t, "postgres", "ALTER DATABASE tuned SET work_mem = '9MB'", "ALTER DATABASE tuned RESET statement_timeout")
	c.editDatabase(t, db, func(p *parameters) { p.Settings = nil })
	c.expect(t, db, xpv2.ReasonAvailable)
	expectAnswer(t, db.Name, db.Name, sql, "1h Asia/Tokyo 0 9MB")
}

// TestInvalidSettings verifies that a tenant cannot set or reset a parameter with the privileges of
// the management role, and that a rejected setting does not stop a rotation.
func TestInvalidSettings(t *testing.T) {
	r := newRotated(t, "mistuned", time.Hour)
	execute(t, "postgres", "GRANT SET ON PARAMETER log_statement TO terdut_admin", "ALTER DATABASE mistuned SET log_statement = 'ddl'")
	defer execute(t, "postgres", "REVOKE SET ON PARAMETER log_statement FROM terdut_admin")
	for name, value := range (v1alpha1.Settings{"log_statement": "none", "role": "terdut_admin", "work_mem": "1'; SELECT '", "search_path": "pg_catalog"}) {
		r.editDatabase(t, r.db, func(p *parameters) { p.Settings = v1alpha1.Settings{name: value} })
		r.expectProblem(t, r.db, v1alpha1.ReasonInvalidOption, name)
	}
	r.rotate(t)
	r.deliver(t)
	r.expectProblem(t, r.db, v1alpha1.ReasonInvalidOption, "")
	if o := r.db.Status.AtProvider; o.Login != r.username || o.PreviousLogin == nil || o.PreviousLogin.ValidUntil == nil {
		t.Errorf("the rotation has stopped: login %q, previous %v", o.Login, o.PreviousLogin)
	}

	r.db.Status.AtProvider.Settings = append(r.db.Status.AtProvider.Settings, "log_statement")
	if err := r.kube.Status().Update(t.Context(), r.db); err != nil {
		t.Fatal(err)
	}
	r.editDatabase(t, r.db, func(p *parameters) { p.Settings = nil })
	r.expect(t, r.db, xpv2.ReasonAvailable)
	expectAnswer(t, r.db.Name, r.db.Name, "SHOW log_statement", "ddl")
}

// TestConnectRoles verifies that CONNECT follows the list, and that a tenant's role never gets it.
func TestConnectRoles(t *testing.T) {
	c := newCluster(t)
	db := c.create(t, "watched", "watched")
	c.expect(t, db, xpv2.ReasonAvailable)
	c.expect(t, c.create(t, "watch_squatter", "watch_squatter"), xpv2.ReasonAvailable)
	execute(t, "postgres", "CREATE ROLE watch_monitor", "CREATE ROLE watch_guest", "GRANT CONNECT ON DATABASE watched TO watch_guest")
	const sql = "SELECT string_agg(rolname, ' ' ORDER BY rolname) FROM pg_roles WHERE rolname ~ '^watch_' AND has_database_privilege(oid, 'watched', 'CONNECT')"

	c.editServer(t, func(s *v1alpha1.ServerSpec) {
		s.ConnectRoles = []string{"watch_monitor", "watch_squatter", "watch_missing", "public"}
	})
	c.expect(t, db, xpv2.ReasonAvailable)
	expectAnswer(t, db.Name, db.Name, sql, "watch_guest watch_monitor")
	c.editServer(t, func(s *v1alpha1.ServerSpec) { s.ConnectRoles = nil })
	c.expect(t, db, xpv2.ReasonAvailable)
	expectAnswer(t, db.Name, db.Name, sql, "watch_guest")
}

// TestReadyNeedsTheDefaultSchema verifies a server on which a vendor owns the schema public. The
// management role grants privileges only on this schema, and only if no trigger would run.
func TestReadyNeedsTheDefaultSchema(t *testing.T) {
	c := newCluster(t)
	c.offerTemplate(t, v1alpha1.DefaultTemplate, "template_vendor", "CREATE ROLE schema_vendor", "ALTER SCHEMA public OWNER TO schema_vendor",
		"REVOKE ALL ON SCHEMA public FROM PUBLIC", "CREATE SCHEMA tools AUTHORIZATION schema_vendor", "GRANT USAGE ON SCHEMA tools TO PUBLIC")
	db := c.create(t, "vendored", "vendored")
	const statement = `GRANT CREATE ON SCHEMA public TO "vendored"`
	c.expectProblem(t, db, v1alpha1.ReasonInsufficientPrivilege, statement)

	execute(t, db.Name, "GRANT schema_vendor TO terdut_admin", "CREATE FUNCTION tools.f() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END'",
		"CREATE EVENT TRIGGER trap ON ddl_command_end EXECUTE FUNCTION tools.f()")
	defer execute(t, "postgres", "REVOKE schema_vendor FROM terdut_admin")
	c.expectProblem(t, db, v1alpha1.ReasonInsufficientPrivilege, statement)

	execute(t, db.Name, "DROP EVENT TRIGGER trap")
	c.expect(t, db, xpv2.ReasonAvailable)
	reader := c.login(t, "vendored-reader", db.Name, v1alpha1.AccessReadOnly)
	c.expect(t, reader, xpv2.ReasonAvailable)
	expectAnswer(t, db.Name, db.Name, "CREATE TABLE t AS SELECT 7; TABLE t", "7")
	expectAnswer(t, db.Name, "vendored-reader", "TABLE t", "7")

	execute(t, db.Name, "ALTER ROLE vendored SET search_path = tools, public", "REVOKE USAGE ON SCHEMA public FROM PUBLIC")
	c.start()
	c.expectProblem(t, reader, v1alpha1.ReasonInsufficientPrivilege, "USAGE")
	c.expectProblem(t, db, v1alpha1.ReasonInvalidOption, "search_path")
	expectAnswer(t, db.Name, db.Name, "SELECT has_schema_privilege('tools', 'CREATE')", "f")
}

// TestReadyNeedsTheAddressOfApplications verifies the owner and an additional login.
func TestReadyNeedsTheAddressOfApplications(t *testing.T) {
	c := newCluster(t)
	objects := []setup.Object{c.create(t, "addressed", "addressed"), c.login(t, "addressed-reader", "addressed", v1alpha1.AccessReadOnly)}
	closed := ptr.To[int32](1)
	for _, step := range []struct {
		consumer v1alpha1.ConsumerEndpoint
		want     xpv2.ConditionReason
		message  string
	}{
		{v1alpha1.ConsumerEndpoint{Host: ptr.To("db.invalid"), HostAddr: &server.HostAddr}, xpv2.ReasonAvailable, ""},
		{v1alpha1.ConsumerEndpoint{Port: closed}, v1alpha1.ReasonEndpointUnreachable, "localhost:1:"},
		{v1alpha1.ConsumerEndpoint{Port: closed, SkipLoginCheck: true}, xpv2.ReasonAvailable, "AddressNotChecked"},
		{v1alpha1.ConsumerEndpoint{CABundle: ptr.To("damaged")}, v1alpha1.ReasonEndpointUnreachable, "CA bundle"},
	} {
		c.editServer(t, func(s *v1alpha1.ServerSpec) { s.Consumer = &step.consumer })
		for _, o := range objects {
			c.expect(t, o, step.want)
			if got := reason(o, v1alpha1.TypeLoginVerified); !strings.Contains(got, step.message) {
				t.Errorf("LoginVerified of %s is %q, want %q", o.GetName(), got, step.message)
			}
		}
	}
}
