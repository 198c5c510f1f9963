package faults

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/jackc/pgx/v5"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
)

// An inventory is what exists for the Tenant of a namespace on the API server, on PostgreSQL and in
// OpenBao. It contains no secret values.
type inventory struct {
	// Objects has the kind of each object.
	Objects               []string
	Databases, Extensions []string
	// Roles with their connection limits, and Rows of the ownership registry. Spaces separate the
	// columns.
	Roles, Rows []string
	// KVSecrets has the names of the KV secrets.
	KVSecrets []any
	// KVVersion is the current version of the KV secret, and KVVersions the number of versions.
	KVVersion, KVVersions int
	KVOwner               any
}

// verifyInventory verifies that exactly the wanted inventory exists for a namespace.
func verifyInventory(t *testing.T, ns string, want inventory) {
	const registry = "terdut"
	names := ns + `\_%`
	got := inventory{
		Databases: query(t, registry, "SELECT datname FROM pg_database WHERE datname LIKE $1", names),
		Roles:     query(t, registry, "SELECT concat_ws(' ', rolname, rolconnlimit) FROM pg_roles WHERE rolname LIKE $1", names),
		Rows: query(t, registry, `SELECT concat_ws(' ', kind, name, state, owner_uid, deletion_policy, credential_version)
			FROM terdut_registry.object WHERE name LIKE $1 ORDER BY kind`, names),
	}
	if len(got.Databases) > 0 {
		got.Extensions = query(t, got.Databases[0], "SELECT extname FROM pg_extension WHERE extname <> 'plpgsql' ORDER BY 1")
	}
	for _, o := range objects(t, ns) {
		got.Objects = append(got.Objects, o.GetKind())
	}
	bao := p.OpenBao.Root()
	list, err := bao.Logical().ListWithContext(t.Context(), openbao.Mount+"/metadata/tenants/"+ns)
	must(t, err)
	if list != nil {
		got.KVSecrets = list.Data["keys"].([]any)
		m, err := bao.KVv2(openbao.Mount).GetMetadata(t.Context(), "tenants/"+ns+"/"+tenantName)
		must(t, err)
		got.KVVersion, got.KVVersions, got.KVOwner = m.CurrentVersion, len(m.Versions), m.CustomMetadata["terdut-owner-uid"]
	}
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		t.Fatalf("namespace %s: -want, +got:\n%s", ns, diff)
	}
}

// objects returns the Tenants of a namespace, and the objects of all kinds that exist for a Tenant.
func objects(t *testing.T, ns string) (all []unstructured.Unstructured) {
	for _, gvk := range []schema.GroupVersionKind{
		terdutv1alpha1.TenantGroupVersionKind, postgresqlv1alpha1.PGDatabaseGroupVersionKind, openbaov1alpha1.BaoSecretGroupVersionKind,
		{Group: "external-secrets.io", Version: "v1", Kind: "ExternalSecret"}, corev1.SchemeGroupVersion.WithKind("Secret"),
	} {
		l := &unstructured.UnstructuredList{}
		l.SetGroupVersionKind(gvk)
		must(t, p.Client.List(t.Context(), l, client.InNamespace(ns)))
		all = append(all, l.Items...)
	}
	return all
}

// query returns the rows of a query with one column.
func query(t *testing.T, database, sql string, args ...any) []string {
	c, err := p.Postgres.Connect(t.Context(), database)
	must(t, err)
	defer c.Close(t.Context())
	rows, _ := c.Query(t.Context(), sql, args...) // CollectRows returns the error.
	values, err := pgx.CollectRows(rows, pgx.RowTo[string])
	must(t, err)
	return values
}
