package packages

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
)

// facts describe objects and servers, by name of the fact. Values can be secret, so only names are
// printed.
type facts map[string]string

// changes returns the names of the facts that differ.
func (f facts) changes(later facts) []string {
	all := maps.Clone(f)
	maps.Copy(all, later)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(k string) bool {
		was, a := f[k]
		is, b := later[k]
		return a == b && was == is
	})
}

// kept are the kinds whose objects an upgrade must not recreate.
var kept = []schema.GroupVersionKind{
	terdutv1alpha1.TenantGroupVersionKind, postgresqlv1alpha1.PGDatabaseGroupVersionKind, openbaov1alpha1.BaoSecretGroupVersionKind,
	{Group: "external-secrets.io", Version: "v1", Kind: "ExternalSecret"},
	corev1.SchemeGroupVersion.WithKind("Secret"), corev1.SchemeGroupVersion.WithKind("Pod"),
	appsv1.SchemeGroupVersion.WithKind("Deployment"), appsv1.SchemeGroupVersion.WithKind("ReplicaSet"),
}

// objects returns the uids of all objects of some kinds in a namespace, their external names, and
// the data of Secrets.
func objects(t *testing.T, ns string, kinds ...schema.GroupVersionKind) facts {
	t.Helper()
	f := facts{}
	for _, gvk := range kinds {
		l := &unstructured.UnstructuredList{}
		l.SetGroupVersionKind(gvk)
		if err := p.Client.List(t.Context(), l, client.InNamespace(ns)); err != nil {
			t.Fatalf("cannot list %s: %v", gvk.Kind, err)
		}
		for i := range l.Items {
			u := &l.Items[i]
			place := gvk.Kind + "/" + u.GetName()
			f[place] = string(u.GetUID())
			f[place+" external name"] = u.GetAnnotations()["crossplane.io/external-name"]
			switch gvk.Kind {
			case "Deployment", "ReplicaSet":
				f[place+" generation"] = fmt.Sprint(u.GetGeneration())
			case "Secret":
				data, _, _ := unstructured.NestedStringMap(u.Object, "data")
				for k, v := range data {
					f[place+" key "+k] = v
				}
			}
		}
	}
	return f
}

// outside returns facts about a database, its owner with the same name, and a KV secret. The xmin of
// the role's row changes with its password.
func outside(t *testing.T, database, path string) facts {
	t.Helper()
	f := facts{}
	c := superuser(t)
	defer c.Close(context.Background())
	for place, sql := range map[string]string{
		"oid of database " + database: "SELECT oid::text FROM pg_database WHERE datname = $1",
		"oid of role " + database:     "SELECT oid::text FROM pg_authid WHERE rolname = $1",
		"row of role " + database:     "SELECT xmin::text FROM pg_authid WHERE rolname = $1",
	} {
		v := ""
		if err := c.QueryRow(t.Context(), sql, database).Scan(&v); err != nil && !errors.Is(err, pgx.ErrNoRows) {
			t.Fatalf("cannot query %s: %v", place, err)
		}
		if v != "" {
			f[place] = v
		}
	}
	s, err := p.Plane.OpenBao.Root().Logical().ReadWithContext(t.Context(), openbao.Mount+"/metadata/"+path)
	if err != nil {
		t.Fatalf("cannot read metadata of KV secret %q: %v", path, err)
	}
	if s != nil {
		versions, _ := s.Data["versions"].(map[string]any)
		f["version of KV secret "+path] = fmt.Sprint(s.Data["current_version"])
		f["versions of KV secret "+path] = fmt.Sprint(len(versions))
	}
	return f
}
