package packages

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

// applyTenant applies a Tenant with the default database name.
func applyTenant(t *testing.T, ns, name, policy string, extensions ...string) {
	t.Helper()
	p.Applyf(t, "apiVersion: terdut.ryuvia.com/v1alpha1\nkind: Tenant\nmetadata: {namespace: %s, name: %s}\nspec: {deletionPolicy: %s, extensions: [%s]}",
		ns, name, policy, strings.Join(extensions, ", "))
}

func tenant(ns, name string) *unstructured.Unstructured {
	return onplane.Object(terdutv1alpha1.TenantGroupVersionKind, ns, name)
}

// get reads the current state of an object.
func get(t *testing.T, o client.Object) {
	t.Helper()
	if err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(o), o); err != nil {
		t.Fatalf("cannot get %T %s: %v", o, o.GetName(), err)
	}
}

// ready returns an error unless an object is Ready for its current generation.
func ready(ctx context.Context, u *unstructured.Unstructured) error {
	if err := p.Client.Get(ctx, client.ObjectKeyFromObject(u), u); err != nil {
		return err
	}
	if c := onplane.Condition(u, "Ready"); c.Status != "True" {
		all, _, _ := unstructured.NestedSlice(u.Object, "status", "conditions")
		return fmt.Errorf("%s %s is not Ready: %v", u.GetKind(), u.GetName(), all)
	}
	if g, found, _ := unstructured.NestedInt64(u.Object, "status", "observedGeneration"); !found || g != u.GetGeneration() {
		return fmt.Errorf("%s %s is Ready for generation %d of %d", u.GetKind(), u.GetName(), g, u.GetGeneration())
	}
	return nil
}

// isReady waits until objects are Ready.
func isReady(t *testing.T, objects ...*unstructured.Unstructured) {
	t.Helper()
	for _, u := range objects {
		p.Eventually(t, u.GetKind()+" "+u.GetName()+" to be Ready", func(ctx context.Context) error { return ready(ctx, u) })
	}
}

// secretData returns the data of a Secret. It must not be printed.
func secretData(t *testing.T, ns, name string) map[string][]byte {
	t.Helper()
	s := &corev1.Secret{}
	if err := p.Client.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: name}, s); err != nil {
		t.Fatalf("cannot get Secret %q: %v", name, err)
	}
	return s.Data
}

// login connects to PostgreSQL with the data of a Secret.
func login(t *testing.T, data map[string][]byte) *pgx.Conn {
	t.Helper()
	cfg, err := pgx.ParseConfig("sslmode=disable")
	if err != nil {
		t.Fatal("cannot create a connection string")
	}
	port, err := strconv.ParseUint(string(data["port"]), 10, 16)
	if err != nil {
		t.Fatal("key port is not a port")
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(data["ca.crt"]) {
		t.Fatal("key ca.crt is not a certificate")
	}
	cfg.Host, cfg.Port, cfg.Database = string(data["host"]), uint16(port), string(data["dbname"])
	cfg.User, cfg.Password = string(data["username"]), string(data["password"])
	cfg.TLSConfig, cfg.Fallbacks = &tls.Config{RootCAs: roots, ServerName: cfg.Host, MinVersion: tls.VersionTLS12}, nil
	c, err := pgx.ConnectConfig(t.Context(), cfg)
	if err != nil {
		t.Fatal("cannot log in with the Secret")
	}
	t.Cleanup(func() { _ = c.Close(context.Background()) })
	return c
}

// store creates a table with one row in the database of a Secret.
func store(t *testing.T, data map[string][]byte) {
	t.Helper()
	c := login(t, data)
	defer c.Close(context.Background()) // Open sessions prevent the deletion of the database.
	for _, sql := range []string{"CREATE TABLE kept (n int)", "INSERT INTO kept VALUES (42)"} {
		if _, err := c.Exec(t.Context(), sql); err != nil {
			t.Fatalf("cannot execute %q: %v", sql, err)
		}
	}
}

// stored verifies that the row exists and can be changed.
func stored(t *testing.T, data map[string][]byte) {
	t.Helper()
	c := login(t, data)
	defer c.Close(context.Background())
	n := 0
	if err := c.QueryRow(t.Context(), "UPDATE kept SET n = n RETURNING n").Scan(&n); err != nil || n != 42 {
		t.Errorf("the row of the application is missing: got %d, %v", n, err)
	}
}

// superuser connects to PostgreSQL as the superuser.
func superuser(t *testing.T) *pgx.Conn {
	t.Helper()
	c, err := p.Postgres.Connect(t.Context(), "postgres")
	if err != nil {
		t.Fatalf("cannot connect to PostgreSQL as superuser: %v", err)
	}
	return c
}

// namespace creates a namespace if it does not exist.
func namespace(t *testing.T, name string) {
	t.Helper()
	err := p.Client.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}})
	if err != nil && !kerrors.IsAlreadyExists(err) {
		t.Fatalf("cannot create namespace %q: %v", name, err)
	}
}

// errNotYet is the error of a condition that is not met yet.
var errNotYet = errors.New("not yet")
