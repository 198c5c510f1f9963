package e2e

import (
	"context"
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// TestLogins verifies that additional logins have their access in new tables, that a removed login is
// deleted although the Tenant retains its data, and that the deletion policy applies to the others.
func TestLogins(t *testing.T) {
	t.Parallel()
	for _, policy := range []string{"Retain", "Delete"} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			ns := namespace(t)
			create(t, newTenant(ns, "orders", map[string]any{"deletionPolicy": policy, "logins": []any{
				map[string]any{"name": "reader", "access": "ReadOnly"}, map[string]any{"name": "jobs", "access": "ReadWrite"},
				map[string]any{"name": "admin", "access": "Owner"},
			}}))
			u := tenantReady(t, ns, "orders")
			secret := func(login string) map[string][]byte { return secretData(t, ns, "orders-db-"+login) }
			exec(t, mustLogin(t, secret("admin")), "CREATE TABLE t (v int)")
			exec(t, mustLogin(t, secret("jobs")), "INSERT INTO t VALUES (1)")
			reader := mustLogin(t, secret("reader"))
			exec(t, reader, "SELECT v FROM t")
			if _, err := reader.Exec(t.Context(), "DELETE FROM t"); sqlState(err) != "42501" {
				t.Errorf("a login with access ReadOnly can write: %v", err)
			}

			readerRole, jobsRole := string(secret("reader")["username"]), string(secret("jobs")["username"])
			rawPatch(t, u, `{"spec":{"logins":[{"name":"jobs","access":"ReadWrite"},{"name":"admin","access":"Owner"}]}}`)
			left := func(what string, want int, login, role string) {
				t.Helper()
				eventually(t, what, func(context.Context) error {
					n := rowsIn(t, registry, fmt.Sprintf(`SELECT (SELECT count(*) FROM pg_roles WHERE rolname = '%s')
						+ (SELECT count(*) FROM terdut_registry.object WHERE name = '%[1]s')`, role))
					if kvMetadata(t, kvPath(u)+"/"+login) != nil {
						n++
					}
					if n != want {
						return fmt.Errorf("%d of %d exist", n, want)
					}
					return nil
				})
			}
			left("the deletion of the removed login", 0, "reader", readerRole)
			tenantIs(t, ns, "orders", func(u *unstructured.Unstructured) error {
				if c := condition(u, "Ready"); c["status"] != "True" {
					return fmt.Errorf("it is not Ready: %v", condition(u, "Available"))
				}
				return nil
			})

			remove(t, u)
			allGone(t, ns, "orders")
			want := map[string]int{"Retain": 3, "Delete": 0}[policy]
			left("what the policy says", want, "jobs", jobsRole)
		})
	}
}
