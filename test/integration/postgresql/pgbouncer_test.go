//go:build thirdparty

package postgresql

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/postgres"
	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

// startPooledServer replaces the server with one that has pgvector, and returns the port of its PgBouncer.
func startPooledServer(t *testing.T) int {
	t.Helper()
	bin, err := postgres.Install(t.Context(), "pgvector", "postgresql=18")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv(postgres.BinDirEnv, bin)
	dir, shared := t.TempDir(), server
	t.Cleanup(func() { server = shared })
	if err := start(dir); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Stop)
	execute(t, "postgres", "CREATE ROLE pgbouncer LOGIN PASSWORD 'pooler'")

	port := process.FreePort()
	pooler, err := process.Start(process.Spec{Name: "pgbouncer", Path: "../../pgbouncer/run", LogFile: filepath.Join(dir, "pgbouncer.log"),
		Args: []string{dir, strconv.Itoa(server.Port), strconv.Itoa(port)}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pooler.Kill)
	if err := pooler.Wait(t.Context(), func(context.Context) error {
		_, err := dialPort(t, port, "pgbouncer", "pgbouncer", "pooler")
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return port
}

// waitForPooler waits until the database is Ready. After a failed login to the server, PgBouncer
// rejects clients until its next attempt has succeeded.
func (r *rotated) waitForPooler(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), process.StartTimeout)
	defer cancel()
	if err := process.Poll(ctx, func(context.Context) error {
		if r.settle(t, r.db); r.db.GetCondition(xpv2.TypeReady).Reason != xpv2.ReasonAvailable {
			return errors.New(reason(r.db, xpv2.TypeReady))
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}

// TestWithPgBouncer verifies the life of a database with pgvector behind PgBouncer, as docs/platform/pooler.md
// describes it. Clients stay connected to the pooler while they lose their access.
func TestWithPgBouncer(t *testing.T) {
	port := startPooledServer(t)
	lookup, err := os.ReadFile("../../../examples/pgbouncer/lookup.sql")
	if err != nil {
		t.Fatal(err)
	}
	const name, search = "pooled", "SELECT * FROM items ORDER BY embedding <-> '[1,2,3]'"
	session := func(database, user, password string, statements ...string) *pgx.Conn {
		t.Helper()
		c, err := dialPort(t, port, database, user, password)
		if err != nil {
			t.Fatal(err)
		}
		for _, sql := range statements {
			if _, err := c.Exec(t.Context(), sql); err != nil {
				t.Fatalf("%s: %v", sql, err)
			}
		}
		return c
	}
	expectEnded := func(c *pgx.Conn) {
		t.Helper()
		if _, err := c.Exec(t.Context(), "SELECT 1"); err == nil {
			t.Errorf("a connected client of %q still works", c.Config().User)
		}
		if again, err := pgx.ConnectConfig(t.Context(), c.Config()); err == nil && again.Ping(t.Context()) == nil {
			t.Errorf("%q can log in again", c.Config().User)
		}
	}

	r := &rotated{cluster: newCluster(t), username: name, password: firstPassword}
	r.offerTemplate(t, "vector", "template_vector", "CREATE EXTENSION vector", string(lookup))
	r.editServer(t, func(s *v1alpha1.ServerSpec) { s.Consumer = &v1alpha1.ConsumerEndpoint{Port: ptr.To(int32(port))} })
	if err := r.kube.Create(t.Context(), login("shop", name+"-source", name, firstPassword)); err != nil {
		t.Fatal(err)
	}
	r.db = r.createWith(t, name, func(p *parameters) {
		p.Template, p.DeletionPolicy, p.TerminateConnections = "vector", commonv1alpha1.DeletionDelete, true
		p.Owner.PasswordFrom.SecretKeyRef.Name = name + "-source"
		p.Owner.SecondLogin = &v1alpha1.SecondLogin{Name: name + "_2", UsernameKey: "username", Overlap: &metav1.Duration{Duration: time.Hour}}
	})
	r.expectProblem(t, r.db, v1alpha1.ReasonEndpointUnreachable, "") // The pooler has no CONNECT.
	r.editServer(t, func(s *v1alpha1.ServerSpec) { s.ConnectRoles = []string{"pgbouncer"} })
	r.waitForPooler(t)
	idle := session(name, name, firstPassword, "CREATE TABLE items (embedding vector(3))", "CREATE INDEX ON items USING hnsw (embedding vector_l2_ops)")
	for _, attack := range []string{"SELECT pgbouncer.user_lookup('pgbouncer')", "DROP SCHEMA pgbouncer CASCADE"} {
		if _, err := idle.Exec(t.Context(), attack); err == nil {
			t.Errorf("the owner can run %s", attack)
		}
	}

	t.Log("A removed login loses its access.")
	l := r.login(t, "pooled-reader", name, v1alpha1.AccessReadOnly)
	r.expect(t, l, xpv2.ReasonAvailable)
	reader := session(name, l.Name, firstPassword, search)
	r.delete(t, l)
	r.settle(t, l)
	expectEnded(reader)

	t.Log("The previous credential works until the end of the overlap.")
	r.rotate(t)
	r.deliver(t)
	r.waitForPooler(t)
	if p := r.db.Status.AtProvider.PreviousLogin; p == nil || len(p.Users) == 0 {
		t.Errorf("want the pooler as a user of the previous login, got %v", p)
	}
	inTransaction, silent := session(name, name, firstPassword, "BEGIN", search), session(name, name, firstPassword, search)
	current := session(name, r.username, r.password, search)
	r.editDatabase(t, r.db, func(p *parameters) { p.Owner.SecondLogin.Overlap.Duration = 0 })
	r.waitForPooler(t)
	expectEnded(idle)
	expectEnded(inTransaction)
	if _, err := current.Exec(t.Context(), search); err != nil {
		t.Errorf("the current credential was affected: %v", err)
	}

	t.Log("The first role gets a new password. Only the pooler can disconnect a client that has waited for this.")
	r.rotate(t)
	r.deliver(t)
	r.waitForPooler(t)
	expectEnded(current)
	session("pgbouncer", "pgbouncer", "pooler", "KILL "+name, "RESUME "+name)
	session(name, r.username, r.password, search)
	expectEnded(silent)

	r.delete(t, r.db)
	if r.settle(t, r.db) || leftovers(t, name) != 0 {
		t.Error("the connections of the pooler prevent the deletion")
	}
}
