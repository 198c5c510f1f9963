//go:build thirdparty

package cli

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/ryuvia/provider-terdut/cluster/local/postgres"
	"github.com/ryuvia/provider-terdut/cluster/local/process"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/cli"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
)

// awkwardPassword is the password of all roles of a tenantServer.
const awkwardPassword = `only for/this+'test\@`

// A tenantServer is a PostgreSQL server with the databases of Tenants, and a cluster with their Secrets.
type tenantServer struct {
	testing.TB

	pg       *postgres.Server
	provider *postgresql.Instance
	kube     client.Client
}

func newTenantServer(tb testing.TB) *tenantServer { return tenantServerWith(tb, "postgresql=18") }

// tenantServerWith starts the server of some packages, and puts their programs first in PATH.
func tenantServerWith(tb testing.TB, packages ...string) *tenantServer {
	w := &tenantServer{TB: tb, kube: fake.NewClientBuilder().Build()}
	bin, err := postgres.Install(tb.Context(), packages...)
	w.check(err)
	tb.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	tb.Setenv(postgres.BinDirEnv, bin)
	w.pg, err = postgres.Start(tb.Context(), postgres.Options{Dir: tb.TempDir(), TLS: true})
	w.check(err)
	tb.Cleanup(w.pg.Stop)
	w.admin("postgres", "CREATE ROLE manager LOGIN CREATEDB CREATEROLE PASSWORD 'manager'")
	w.provider, err = postgresql.New(postgresql.Config{
		Host: w.pg.Host, HostAddr: w.pg.HostAddr, Port: w.pg.Port, SSLMode: postgresql.SSLDisable, Username: "manager", Password: "manager",
	})
	w.check(err)
	tb.Cleanup(w.provider.Close)
	return w
}

func (w *tenantServer) check(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

// admin runs statements as the superuser, and returns their output.
func (w *tenantServer) admin(database, sql string) string {
	w.Helper()
	out, err := exec.Command("psql", "-XAtq", "-d", w.pg.ConnString(database), "-c", sql).CombinedOutput()
	if err != nil {
		w.Fatalf("%s: %s", sql, out)
	}
	return strings.TrimSpace(string(out))
}

// tenant creates a Ready Tenant with the ReadOnly login "reader", and runs statements as its owner.
func (w *tenantServer) tenant(name, sql string) {
	w.Helper()
	ctx, role := w.Context(), postgresql.RoleSpec{ConnectionLimit: -1, Password: awkwardPassword}
	r := postgresql.Reservation{
		Names: postgresql.Names{Database: name, Role: name},
		Owner: postgresql.Owner{ControlPlane: "cluster", UID: name, Namespace: "shop", Name: name, Holder: name},
	}
	_, err := w.provider.Reserve(ctx, r)
	w.check(err)
	w.check(w.provider.EnsureRole(ctx, r, role))
	w.check(w.provider.EnsureDatabase(ctx, r, postgresql.DatabaseSpec{ConnectionLimit: -1, Encoding: "UTF8"}))
	r.Role, r.Owner.Holder = name+"_reader", name+"-reader"
	w.check(w.provider.EnsureLogin(ctx, r, postgresql.LoginSpec{RoleSpec: role, Access: postgresql.AccessReadOnly, Owner: name},
		postgresql.Credential{Username: name, Password: awkwardPassword}))
	w.admin(name, "SET ROLE "+name+";"+sql)

	w.check(w.kube.Create(ctx, &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "terdut.ryuvia.com/v1alpha1", "kind": "Tenant", "metadata": map[string]any{"namespace": "shop", "name": name},
		"spec":   map[string]any{"logins": []any{map[string]any{"name": "reader"}}},
		"status": map[string]any{"conditions": []any{map[string]any{"type": "Ready", "status": "True"}}},
	}}))
	for secret, user := range map[string]string{name + "-db": name, name + "-db-reader": r.Role} {
		w.check(w.kube.Create(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: secret}, Data: map[string][]byte{
			"host": []byte(w.pg.Host), "port": []byte(strconv.Itoa(w.pg.Port)), "dbname": []byte(name), "username": []byte(user),
			"password": []byte(awkwardPassword), "sslmode": []byte("verify-full"), "ca.crt": w.pg.CABundle,
		}}))
	}
}

func (w *tenantServer) setKey(secret, key, value string) {
	s := &corev1.Secret{}
	w.check(w.kube.Get(w.Context(), client.ObjectKey{Namespace: "shop", Name: secret}, s))
	s.Data[key] = []byte(value)
	w.check(w.kube.Update(w.Context(), s))
}

func (w *tenantServer) url(name string) string {
	return fmt.Sprintf("postgresql://%s@%s/%s", url.UserPassword(name, awkwardPassword), net.JoinHostPort(w.pg.Host, strconv.Itoa(w.pg.Port)), name)
}

// A transcript is the output of a command. The command waits for the hook of each line.
type transcript struct {
	text  string
	hooks map[string]func()
}

func (o *transcript) Write(p []byte) (int, error) {
	o.text += string(p)
	for prefix, hook := range o.hooks {
		if strings.HasPrefix(string(p), prefix) {
			hook()
		}
	}
	return len(p), nil
}

// An invocation is a command of the plugin with its expected exit code and a part of its output.
type invocation struct {
	ctx   context.Context
	in    io.Reader
	hooks map[string]func()
	code  int
	want  string
}

func (w *tenantServer) expect(i invocation, args ...string) string {
	w.Helper()
	if i.ctx == nil {
		i.ctx = w.Context()
	}
	e, out := cli.Defaults(), &transcript{hooks: i.hooks}
	e.In, e.Out, e.ErrOut, e.Client = i.in, out, out, func(*rest.Config) (client.Client, error) { return w.kube, nil }
	code := cli.Run(i.ctx, e, append([]string{"--server=https://127.0.0.1:1", "--namespace=shop"}, args...))
	if code != i.code || !strings.Contains(out.text, i.want) || strings.Contains(out.text, "only for") || strings.Contains(out.text, "only%20for") {
		w.Errorf("%q: got exit code %d, want %d with %q and no password:\n%s", args, code, i.code, i.want, out.text)
	}
	return out.text
}

func (w *tenantServer) waitFor(query, want string) {
	_ = wait.PollUntilContextCancel(w.Context(), 100*time.Millisecond, true, func(context.Context) (bool, error) {
		return w.admin("postgres", query) == want, nil
	})
}

func TestWithPGDumpCopyIsReadableByTheLoginsOfTheTarget(t *testing.T) {
	w := newTenantServer(t)
	const composed = `CREATE EXTENSION pgcrypto; CREATE SCHEMA "My App"; COMMENT ON SCHEMA "My App" IS 'ours';`
	w.tenant("orders", composed+`CREATE EXTENSION citext; CREATE SCHEMA later; COMMENT ON SCHEMA public IS 'changed';
		CREATE TABLE "My App"."a;""b" (id serial PRIMARY KEY, name citext); INSERT INTO "My App"."a;""b" (name) SELECT 'ä' FROM generate_series(1, 10);
		CREATE TABLE later.parts (n int) PARTITION BY RANGE (n); CREATE TABLE later.part PARTITION OF later.parts DEFAULT;
		INSERT INTO later.parts VALUES (1), (2); COMMENT ON TABLE later.parts IS 'kept'; CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM later.parts;
		CREATE FUNCTION wipe() RETURNS int SECURITY DEFINER RETURN 1; REVOKE EXECUTE ON FUNCTION wipe FROM PUBLIC`)
	// An administrator has installed an extension with a configuration table, and a function.
	const administered = `CREATE SCHEMA extensions; GRANT USAGE ON SCHEMA extensions TO PUBLIC; CREATE EXTENSION pg_buffercache SCHEMA extensions;
		CREATE TABLE extensions.config AS SELECT 1; GRANT SELECT ON extensions.config TO PUBLIC; ALTER EXTENSION pg_buffercache ADD TABLE extensions.config;
		UPDATE pg_extension SET extconfig = ARRAY['extensions.config'::regclass::oid], extcondition = '{""}' WHERE extname = 'pg_buffercache';
		CREATE FUNCTION extensions.lookup(text) RETURNS int RETURN 1; COMMENT ON FUNCTION extensions.lookup IS 'theirs'`
	w.admin("orders", administered)
	for target, source := range map[string][]string{"a": {"orders"}, "b": {"shop/orders", "--login=reader"}, "c": {w.url("orders") + "?keepalives=1"}} {
		w.tenant(target, composed)
		w.admin(target, administered)
		out := w.expect(invocation{want: "Copied 2 tables with 12 rows. The row counts match"}, append(append([]string{"copy"}, source...), target)...)
		if !strings.Contains(out, "public.wipe()") || !strings.Contains(out, "extensions.config") {
			t.Errorf("%s: a warning is missing:\n%s", target, out)
		}
		w.expect(invocation{want: "10|3|kept|2"}, "psql", target, "--login=reader", "--", "-Atc",
			`SELECT count(*), (TABLE total), obj_description('later.parts'::regclass), (SELECT max(n) FROM later.parts) FROM "My App"."a;""b"`)
		w.expect(invocation{want: "11"}, "psql", target, "--", "-Atc", `INSERT INTO "My App"."a;""b" DEFAULT VALUES RETURNING id`)
	}
}

func TestWithPGDumpCopyComparesWithTheSnapshot(t *testing.T) {
	w := newTenantServer(t)
	w.tenant("orders", "CREATE TABLE t AS SELECT 1; SELECT lo_from_bytea(4711, 'large')")
	w.tenant("a", "")
	w.tenant("b", "")
	insert := func(database string) func() { return func() { w.admin(database, "INSERT INTO t VALUES (2)") } }
	w.expect(invocation{want: "\"rows\": 1\n", hooks: map[string]func(){"Counting": insert("orders")}}, "copy", "orders", "a", "-o=json")
	w.expect(invocation{want: "large"}, "psql", "a", "--", "-c", "SELECT encode(lo_get(4711), 'escape')")
	w.expect(invocation{code: 2, want: "only in the target", hooks: map[string]func(){"Copying": func() { w.admin("b", "CREATE TABLE other ()") }}},
		"copy", "orders", "b")
}

func TestWithPGDumpCopyAsAdministratorRunsNoCodeOfTheSource(t *testing.T) {
	w := newTenantServer(t)
	w.tenant("orders", `CREATE TABLE t AS SELECT 1; ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
		CREATE TABLE U&"'$$:counts\000a\005c! false" ();
		CREATE FUNCTION trap(int, int) RETURNS int LANGUAGE plpgsql AS $$BEGIN RAISE 'trapped'; END$$;
		CREATE OPERATOR / (FUNCTION = trap, LEFTARG = int, RIGHTARG = int); ALTER DATABASE orders SET search_path = public, pg_catalog`)
	w.tenant("staging", "")
	t.Setenv("PGPASSWORD", w.pg.Password)
	w.expect(invocation{want: "2 tables with 1 rows"}, "copy", fmt.Sprintf("postgresql://postgres@localhost:%d/orders", w.pg.Port), "staging")
	w.expect(invocation{want: "0 rows"}, "psql", "staging", "--", "-c", "TABLE t")
}

func TestWithPGDumpFailedCopyLeavesTheTargetEmpty(t *testing.T) {
	w := newTenantServer(t)
	w.tenant("orders", "CREATE TABLE a AS SELECT generate_series(1, 200000); CREATE TABLE z AS SELECT 1 AS n")
	w.tenant("staging", "")
	fails := func(i invocation) {
		t.Helper()
		i.code = 2
		out := w.expect(i, "copy", "orders", "staging")
		w.waitFor("SELECT count(*) FROM pg_stat_activity WHERE application_name = 'kubectl-terdut'", "0")
		if w.admin("staging", "SELECT to_regclass('a')") != "" || !strings.Contains(out, "still empty") {
			t.Fatalf("the target is not reported as empty, or is not:\n%s", out)
		}
	}
	fails(invocation{want: "pg_dump: error", hooks: map[string]func(){
		"Copying": func() {
			w.admin("postgres", "SELECT pg_terminate_backend(pid, 1000) FROM pg_stat_activity WHERE datname = 'orders'")
		},
	}})

	w.admin("orders", `SET ROLE orders; SELECT lo_create(0);
		CREATE FUNCTION add_row() RETURNS bool LANGUAGE sql AS 'INSERT INTO public.a VALUES (0) RETURNING true'; ALTER TABLE z ADD CHECK (add_row())`)
	fails(invocation{want: "200001 rows in the source and 200002 in the target"})

	w.admin("orders", "ALTER TABLE z ADD CONSTRAINT refused CHECK (current_database() = 'orders')")
	fails(invocation{want: `"refused"`})

	w.admin("orders", "ALTER TABLE z DROP CONSTRAINT refused, ADD CHECK (current_database() = 'orders' OR pg_sleep(3600)::text = '')")
	ctx, interrupt := context.WithCancel(t.Context())
	go func() {
		w.waitFor("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'", "1")
		interrupt()
	}()
	fails(invocation{ctx: ctx, want: "canceled"})
}

func TestWithPGDumpCopyRefusesWhatCannotWork(t *testing.T) {
	w := newTenantServer(t)
	w.tenant("orders", "CREATE TABLE t AS SELECT 1; ALTER TABLE t ENABLE ROW LEVEL SECURITY")
	w.tenant("staging", "")
	for want, args := range map[string][]string{
		"not empty":            {"staging", "orders"},
		"row-level security":   {"orders", "staging", "--login=reader"},
		"forward a port":       {"orders", "staging", "--target-address=127.0.0.1:1"},
		"percent-encode":       {"postgresql://orders:1/only for@localhost/orders", "staging"},
		"not the name":         {"password='only for'", "staging"},
		"would be visible":     {w.url("orders") + "?sslpassword=only%20for", "staging"},
		"needs a Tenant":       {w.url("orders"), "staging", "--login=reader"},
		`?[2J" does not exist`: {w.url("orders") + "%1B%5B2J", "staging"},
	} {
		w.expect(invocation{code: 2, want: want}, append([]string{"copy"}, args...)...)
	}
	old := t.TempDir()
	t.Setenv("PATH", old)
	w.expect(invocation{code: 2, want: "install the client programs of PostgreSQL 18"}, "copy", "orders", "staging")
	w.check(os.WriteFile(filepath.Join(old, "pg_dump"), []byte("#!/bin/sh\necho 'pg_dump (PostgreSQL) 15.8 (Debian)'"), 0o700))
	w.expect(invocation{code: 2, want: "pg_dump 15 is too old"}, "copy", "orders", "staging")
}

func TestWithPGDumpCopyMovesToANewerServer(t *testing.T) {
	old := tenantServerWith(t, "postgresql=15")
	old.tenant("orders", "CREATE EXTENSION pgcrypto; CREATE SCHEMA app; CREATE TABLE app.t AS SELECT 1")
	old.tenant("a", "CREATE EXTENSION pgcrypto; CREATE SCHEMA app")
	old.tenant("b", "")
	old.expect(invocation{want: "match"}, "copy", "orders", "a")

	w := newTenantServer(t)
	w.tenant("orders", "")
	w.expect(invocation{want: "1 rows. The row counts match"}, "copy", old.url("orders"), "orders")
	old.expect(invocation{code: 2, want: "18 is too new"}, "copy", "orders", "b")
	old.expect(invocation{code: 2, want: "newer server"}, "copy", w.url("orders"), "b")
}

func TestWithPgBouncerCopyMustBypassThePooler(t *testing.T) {
	w := newTenantServer(t)
	port := process.FreePort()
	w.admin("postgres", "CREATE ROLE pgbouncer LOGIN PASSWORD 'pooler'")
	for name, sql := range map[string]string{"orders": "CREATE TABLE t AS SELECT 1", "staging": ""} {
		w.tenant(name, "GRANT CONNECT ON DATABASE "+name+" TO pgbouncer;"+sql)
		w.admin(name, string(read(t, "../../../examples/pgbouncer/lookup.sql")))
	}
	w.setKey("orders-db", "port", strconv.Itoa(port))
	pooler, err := process.Start(process.Spec{Name: "pgbouncer", Path: "../../pgbouncer/run", LogFile: filepath.Join(t.TempDir(), "log"),
		Args: []string{w.pg.Options.Dir, strconv.Itoa(w.pg.Port), strconv.Itoa(port)}})
	w.check(err)
	t.Cleanup(pooler.Kill)
	w.check(pooler.Wait(t.Context(), func(context.Context) error {
		return exec.Command("pg_isready", "-h", w.pg.Host, "-p", strconv.Itoa(port)).Run()
	}))
	w.expect(invocation{want: "1 row"}, "psql", "orders", "--", "-c", "TABLE t")
	w.expect(invocation{code: 2, want: "behind a pooler"}, "copy", "orders", "staging")
	out := w.expect(invocation{want: "match"}, "copy", "orders", "staging", fmt.Sprint("--source-address=127.0.0.1:", w.pg.Port))
	if strings.Contains(out, "Warning") {
		t.Errorf("the pooler's function is not copied, and needs no warning:\n%s", out)
	}
}

func TestWithPSQLLoginUsesOnlyTheSecret(t *testing.T) {
	w := newTenantServer(t)
	w.tenant("orders", "")
	files := t.TempDir()
	for name, value := range map[string]string{"TMPDIR": files, "PGSERVICE": "other", "PGHOSTADDR": "192.0.2.1", "PGSSLMODE": "disable", "PGUSER": "other"} {
		t.Setenv(name, value)
	}
	w.expect(invocation{want: "orders|t"}, "psql", "tenant/orders", "--", "-Atc", "SELECT user, ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()")
	w.expect(invocation{want: "CERTIFICATE"}, "psql", "orders", "--", "-c", `\! cat /proc/$PPID/cmdline $TMPDIR/*`)
	w.expect(invocation{code: 3, in: strings.NewReader("SELECT 1/0;")}, "psql", "orders", "--", "-v", "ON_ERROR_STOP=1")

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	w.expect(invocation{ctx: ctx, want: "survived", hooks: map[string]func(){"first": interrupt}},
		"psql", "orders", "--", "-Atc", "SELECT 'first'", "-c", "SELECT 'survived', pg_sleep(0.2)")

	address := fmt.Sprintf("--address=localhost:%d", w.pg.Port)
	w.setKey("orders-db", "port", "1")
	w.expect(invocation{code: 2, want: "--address"}, "psql", "orders")
	w.expect(invocation{}, "psql", "orders", address)
	w.setKey("orders-db", "host", "other.invalid")
	w.expect(invocation{code: 2, want: "does not match host name"}, "psql", "orders", address)
	w.setKey("orders-db", "host", "/var/run/postgresql")
	w.expect(invocation{code: 2, want: "not a host name"}, "psql", "orders")
	if left, _ := os.ReadDir(files); len(left) > 0 {
		t.Errorf("files are left: %v", left)
	}
}

func TestWithPGDumpDocumentedRestoreWorks(t *testing.T) {
	w := newTenantServer(t)
	w.tenant("old", "CREATE TABLE t AS SELECT 42; RESET ROLE; CREATE EXTENSION pg_buffercache")
	w.tenant("orders", "RESET ROLE; CREATE EXTENSION pg_buffercache")
	documented := regexp.MustCompile(`(?m)^(pg_restore .*) \| kubectl terdut (.*)$`).FindStringSubmatch(string(read(t, "../../../docs/kubectl.md")))
	restore := exec.Command("sh", "-ec", `pg_dump -Fc -f orders.dump "$0"; `+documented[1], w.url("old"))
	restore.Dir = t.TempDir()
	script, err := restore.Output()
	w.check(err)
	w.expect(invocation{in: bytes.NewReader(script)}, strings.Fields(documented[2])...)
	w.expect(invocation{want: "42"}, "psql", "orders", "--login=reader", "--", "-c", "TABLE t")
}

var copyMegabytes = flag.Int("copy-megabytes", 1000, "Size of the rows that BenchmarkCopy copies.")

// BenchmarkCopy compares the command, without the counting of rows, with a pipe of the two programs.
// The memory is that of this whole process, which contains the plugin.
//
//	go test -tags=thirdparty ./test/integration/cli -run='^$' -bench=Copy -benchtime=3x
func BenchmarkCopy(b *testing.B) {
	w := newTenantServer(b)
	w.tenant("orders", fmt.Sprintf(`CREATE TABLE t AS SELECT n, repeat(md5(n::text), 6) FROM generate_series(1, %d) n; ALTER TABLE t ADD PRIMARY KEY (n)`,
		*copyMegabytes*5000))
	w.admin("orders", "VACUUM ANALYZE t")
	w.tenant("staging", "")
	measure := func(copy func()) float64 {
		w.admin("staging", "DROP TABLE IF EXISTS t")
		w.admin("staging", "CHECKPOINT")
		start := time.Now()
		copy()
		return time.Since(start).Seconds()
	}
	var pipe, plugin float64
	for b.Loop() {
		pipe += measure(func() {
			w.check(exec.Command("sh", "-c", `pg_dump -Fc -Z0 "$0" | pg_restore -1 --no-owner --no-acl -d "$1"`, w.url("orders"), w.url("staging")).Run())
		})
		plugin += measure(func() { w.expect(invocation{}, "copy", "orders", "staging") })
		start := time.Now()
		w.admin("orders", "SELECT count(*) FROM t")
		w.admin("staging", "SELECT count(*) FROM t")
		plugin -= time.Since(start).Seconds()
	}
	status, err := os.ReadFile("/proc/self/status")
	w.check(err)
	peak, err := strconv.ParseFloat(string(regexp.MustCompile(`VmHWM:\s*(\d+)`).FindSubmatch(status)[1]), 64)
	w.check(err)
	b.ReportMetric(pipe/float64(b.N), "pipe-s")
	b.ReportMetric(plugin/pipe, "copy/pipe")
	b.ReportMetric(peak/1024, "peak-MiB")
}
