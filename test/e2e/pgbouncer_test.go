//go:build thirdparty

package e2e

import (
	"context"
	"crypto/rand"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"k8s.io/utils/ptr"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/postgres"
	"github.com/ryuvia/provider-terdut/cluster/local/process"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

// TestWithPgBouncerAndPgvector verifies that one Tenant gives a team pgvector through PgBouncer.
func TestWithPgBouncerAndPgvector(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	bin, err := postgres.Install(t.Context(), "pgvector", "postgresql=18")
	check(err)
	t.Setenv(postgres.BinDirEnv, bin)
	dir := t.TempDir()
	server, err := postgres.Start(t.Context(), postgres.Options{Dir: dir, TLS: true})
	check(err)
	t.Cleanup(server.Stop)

	grants, err := os.ReadFile("../../package/install/postgresql-management-role.sql")
	check(err)
	lookup, err := os.ReadFile("../../examples/pgbouncer/lookup.sql")
	check(err)
	manager := profile{server: server, user: product.ManagementRole, password: rand.Text(), registry: "terdut"}
	exec(t, manager.connect(t, "postgres"), string(grants), "ALTER ROLE "+manager.user+" PASSWORD '"+manager.password+"'",
		"CREATE ROLE pgbouncer LOGIN PASSWORD 'pooler'", "CREATE DATABASE template_vector TEMPLATE template0 IS_TEMPLATE true")
	template := manager.connect(t, "template_vector")
	exec(t, template, "CREATE EXTENSION vector", string(lookup))
	check(template.Close(t.Context()))

	port := process.FreePort()
	pooler, err := process.Start(process.Spec{Name: "pgbouncer", Path: "../pgbouncer/run", LogFile: filepath.Join(dir, "pgbouncer.log"),
		Args: []string{dir, strconv.Itoa(server.Port), strconv.Itoa(port)}})
	check(err)
	t.Cleanup(pooler.Kill)
	check(pooler.Wait(t.Context(), func(ctx context.Context) error {
		c, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(server.HostAddr, strconv.Itoa(port)))
		if err != nil {
			return err
		}
		return c.Close()
	}))
	ns, pc := manager.config(t)
	allow(t, pc, func(pc *postgresqlv1alpha1.ClusterProviderConfig) {
		pc.Spec.Consumer, pc.Spec.ConnectRoles = &postgresqlv1alpha1.ConsumerEndpoint{Port: ptr.To(int32(port))}, []string{"pgbouncer"}
		pc.Spec.Templates = []postgresqlv1alpha1.Template{{Name: "vector", Database: "template_vector"}}
	})

	create(t, newTenant(ns, "orders", map[string]any{
		"instanceRef": map[string]any{"name": pc.Name}, "deletionPolicy": "Delete",
		"template": "vector", "schemas": []any{"app"}, "settings": map[string]any{"search_path": "app, public"},
	}))
	u := tenantReady(t, ns, "orders")
	secret := secretData(t, ns, "orders-db")
	if string(secret["port"]) != strconv.Itoa(port) {
		t.Error("the Secret does not have the port of the pooler")
	}
	exec(t, mustLogin(t, secret), "CREATE TABLE items (embedding vector(3))", "SELECT embedding FROM app.items ORDER BY embedding <-> '[1,2,3]'")
	remove(t, u)
	allGone(t, ns, "orders")
}
