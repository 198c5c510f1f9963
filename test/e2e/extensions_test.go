package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TestExtensions verifies that extensions are upgraded but never dropped, and that an
// unavailable one does not affect the others.
func TestExtensions(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	create(t, newTenant(ns, "orders", map[string]any{"deletionPolicy": "Delete", "extensions": []any{map[string]any{"name": "hstore", "version": "1.4"}}}))
	u := tenantReady(t, ns, "orders")
	app := mustLogin(t, secretData(t, ns, "orders-db"))
	exec(t, app, "CREATE TABLE bags (h hstore)", "INSERT INTO bags VALUES ('a=>1')")
	version := func(extension string) string {
		s := ""
		c := superuser(t, status(u, "database"))
		defer c.Close(context.Background()) // Open sessions prevent the deletion of the database.
		_ = c.QueryRow(t.Context(), "SELECT extversion FROM pg_extension WHERE extname = $1", extension).Scan(&s)
		return s
	}
	set := func(e ...any) {
		t.Helper()
		rawPatch(t, u, `{"spec":{"extensions":[%s]}}`, fmt.Sprint(e...))
	}
	set(`{"name":"hstore","version":"1.8"}`)
	eventually(t, "the upgrade of the extension", func(context.Context) error {
		if v := version("hstore"); v != "1.8" {
			return fmt.Errorf("its version is %q", v)
		}
		return nil
	})
	// One version does not exist, one extension needs a superuser, and one can be installed.
	set(`{"name":"hstore","version":"9.9"},{"name":"pg_trgm"},{"name":"pg_stat_statements"}`)
	tenantIs(t, ns, "orders", func(u *unstructured.Unstructured) error {
		if c := condition(u, "DatabaseReady"); c["status"] == "True" || !strings.Contains(fmt.Sprint(c["message"]), "hstore") {
			return errors.New("the message does not have the extension")
		}
		return nil
	})
	eventually(t, "the extension that can be installed", func(context.Context) error {
		if version("pg_trgm") == "" {
			return errors.New("it is not installed")
		}
		return nil
	})
	if v := version("hstore"); v != "1.8" {
		t.Errorf("hstore has version %q", v)
	}
	if v := version("pg_stat_statements"); v != "" {
		t.Errorf("pg_stat_statements has version %q, but the management role cannot install it", v)
	}
	exec(t, app, "SELECT h -> 'a' FROM bags")
	// Without a version, the extension is not upgraded. An installed extension cannot be removed.
	set(`{"name":"hstore"},{"name":"pg_trgm"},{"name":"pg_stat_statements"}`)
	if err := p.Client.Patch(t.Context(), u.DeepCopy(),
		client.RawPatch("application/merge-patch+json", []byte(`{"spec":{"extensions":[{"name":"pg_trgm"}]}}`))); err == nil {
		t.Error("an installed extension was removed from the spec")
	}
	tenantIs(t, ns, "orders", func(u *unstructured.Unstructured) error {
		if c := condition(u, "DatabaseReady"); !strings.Contains(fmt.Sprint(c["message"]), "pg_stat_statements") {
			return errors.New("the message does not have the extension that needs a superuser")
		}
		return nil
	})
	// An extension that was never installed can be removed.
	set(`{"name":"hstore"},{"name":"pg_trgm"}`)
	tenantReady(t, ns, "orders")
	mustLogin(t, secretData(t, ns, "orders-db"))
	if n := rowsIn(t, status(u, "database"), "SELECT count(*) FROM bags"); n != 1 || version("hstore") != "1.8" {
		t.Errorf("the table has %d rows, and hstore has version %q", n, version("hstore"))
	}
}
