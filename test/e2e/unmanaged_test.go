package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
)

// sql runs statements as the superuser. They are not logged, because they can contain passwords.
func sql(t *testing.T, statements ...string) {
	t.Helper()
	c := superuser(t, "postgres")
	defer c.Close(context.Background())
	for _, s := range append([]string{"SET log_statement = 'none'"}, statements...) {
		if _, err := c.Exec(t.Context(), s); err != nil {
			t.Fatalf("cannot prepare the server: %v", err)
		}
	}
}

// conflict waits until a Tenant reports Conflict. It returns the Tenant and the message.
func conflict(t *testing.T, ns, name string) (u *unstructured.Unstructured, says string) {
	t.Helper()
	u = tenantIs(t, ns, name, func(u *unstructured.Unstructured) error {
		if phase(u) != string(terdutv1alpha1.PhaseConflict) {
			return errors.New("its phase is not Conflict")
		}
		// Crossplane writes the conditions after the rest of the status.
		for _, ct := range []string{terdutv1alpha1.TypeDatabaseReady, terdutv1alpha1.TypeCredentialReady} {
			if c := condition(u, ct); c["reason"] == terdutv1alpha1.ReasonConflict {
				says = fmt.Sprint(c["message"])
				return nil
			}
		}
		return errors.New("no condition has reason Conflict")
	})
	return u, says
}

func TestUnmanagedResources(t *testing.T) {
	t.Parallel()
	const password = "of-another-owner"

	cases := map[string]struct {
		// prepare creates objects of another owner.
		prepare func(t *testing.T, ns, name string)
		// message has texts of the conflict message: the object and the next step.
		message func(ns, name string) []string
	}{
		"Database": {
			prepare: func(t *testing.T, _, name string) {
				id, other := pgx.Identifier{name}.Sanitize(), pgx.Identifier{name + "_other"}.Sanitize()
				sql(t, "CREATE ROLE "+other, "CREATE DATABASE "+id+" OWNER "+other+" CONNECTION LIMIT 7", "GRANT CREATE ON DATABASE "+id+" TO PUBLIC",
					"COMMENT ON DATABASE "+id+" IS 'of another owner'")
			},
			message: func(_, name string) []string { return []string{"database", name, "adoption"} },
		},
		"Role": {
			prepare: func(t *testing.T, _, name string) {
				id := pgx.Identifier{name}.Sanitize()
				sql(t, "CREATE ROLE "+id+" LOGIN CREATEDB CONNECTION LIMIT 3 PASSWORD '"+password+"'", "ALTER ROLE "+id+" SET work_mem = '5MB'",
					"GRANT pg_read_all_stats TO "+id)
			},
			message: func(_, name string) []string { return []string{"role", name} },
		},
		"Record": {
			prepare: func(t *testing.T, ns, _ string) {
				root := p.OpenBao.Root()
				kv := root.KVv2(openbao.Mount)
				if _, err := kv.Put(t.Context(), "tenants/"+ns+"/orders", map[string]any{"password": password, "other": 1}); err != nil {
					t.Fatalf("cannot write KV secret: %v", err)
				}
				_, err := root.Logical().WriteWithContext(t.Context(), openbao.Mount+"/metadata/tenants/"+ns+"/orders", map[string]any{
					"max_versions": 3, "custom_metadata": map[string]any{"team": "x", "purpose": "other people's"},
				})
				if err != nil {
					t.Fatalf("cannot write metadata: %v", err)
				}
			},
			message: func(ns, _ string) []string { return []string{"KV secret", "kv/tenants/" + ns + "/orders", "adoptions"} },
		},
		"Secret": {
			prepare: func(t *testing.T, ns, _ string) {
				s := &corev1.Secret{}
				s.Namespace, s.Name = ns, "orders-db"
				s.StringData = map[string]string{"password": password, "other": "value"}
				create(t, s)
			},
			message: func(string, string) []string {
				return []string{"Secret", "orders-db", "choose another name"}
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := namespace(t)
			db := named(ns)
			tc.prepare(t, ns, db)
			look := func() facts {
				f := snapshot(t, db, "tenants/"+ns+"/orders")
				if name == "Secret" {
					for k, v := range secretFacts(t, ns, "orders-db") {
						f[k] = v
					}
				}
				return f
			}
			before := look()

			create(t, newTenant(ns, "orders", map[string]any{"database": db, "deletionPolicy": "Delete"}))
			u, says := conflict(t, ns, "orders")
			for _, want := range tc.message(ns, db) {
				if !strings.Contains(says, want) {
					t.Errorf("the conflict %q does not contain %q: %s", says, want, conditionsOf(u))
				}
			}
			reconcile(t, 2, ns)
			if diff := before.changes(look()); len(diff) > 0 {
				t.Errorf("a Tenant with a conflict changed %q", diff)
			}

			remove(t, u)
			waitForDeletion(t, u)
			eventually(t, "the composed resources to be deleted", func(ctx context.Context) error {
				l := &postgresqlv1alpha1.PGDatabaseList{}
				if err := p.Client.List(ctx, l, client.InNamespace(ns)); err != nil || len(l.Items) == 0 {
					return err
				}
				return errors.New("a PGDatabase is left")
			})
			if diff := before.changes(look()); len(diff) > 0 {
				t.Errorf("the deletion of a Tenant with a conflict changed %q", diff)
			}
		})
	}
}

func TestDuplicateDatabaseName(t *testing.T) {
	winner, loser := namespace(t), namespace(t)
	name := named(winner)

	password := passwordSecret(t, winner, "password")
	first := newDatabase(winner, "first", name)
	first.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete
	create(t, first)
	becomes(t, first, xpv2.TypeReady, corev1.ConditionTrue, "")
	before := snapshot(t, name, "none")

	passwordSecret(t, loser, "password")
	second := newDatabase(loser, "second", name)
	second.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete
	second.Spec.ForProvider.TerminateConnections = true
	log := serverLogFrom(t)
	create(t, second)
	message := becomes(t, second, xpv2.TypeReady, corev1.ConditionFalse, postgresqlv1alpha1.ReasonConflict)
	if !strings.Contains(message, winner+"/first") {
		t.Errorf("the conflict message does not have the owner of the database: %s", message)
	}
	reconcile(t, 2, loser)
	remove(t, second)
	waitForDeletion(t, second)

	if w := log.writes(t); len(w) > 0 {
		t.Errorf("the second Tenant wrote: %q", w)
	}
	if diff := before.changes(snapshot(t, name, "none")); len(diff) > 0 {
		t.Errorf("the second Tenant changed data of the first one: %q", diff)
	}
	if !logsIn(t, name, name, password) {
		t.Error("the password of the first Tenant does not work")
	}

	// After the first Tenant is deleted, a third one can use the name.
	remove(t, first)
	waitForDeletion(t, first)
	if left := snapshot(t, name, "none"); len(left) > 0 {
		t.Errorf("%d facts are left after the deletion", len(left))
	}
	third := newDatabase(loser, "third", name)
	third.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete
	create(t, third)
	becomes(t, third, xpv2.TypeReady, corev1.ConditionTrue, "")
	if len(log.writes(t)) == 0 {
		t.Error("the log has no writes of the third Tenant, so the check of the second one proves nothing")
	}
}
