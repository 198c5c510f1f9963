// Package cli tests the commands of the kubectl plugin that connect to PostgreSQL and OpenBao, on
// real servers.
package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	kv "github.com/ryuvia/provider-terdut/cluster/local/openbao"
	"github.com/ryuvia/provider-terdut/cluster/local/postgres"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/cli"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
)

// objects of the cluster. The other keys are not retained, or not of the provider.
const objects = `
- {apiVersion: v1, kind: Namespace, metadata: {name: kube-system, uid: this-cluster}}
- {apiVersion: terdut.ryuvia.com/v1alpha1, kind: Tenant, metadata: {name: live, namespace: shop, uid: uid-live}}
- apiVersion: postgresql.terdut.ryuvia.com/v1alpha1
  kind: ClusterProviderConfig
  metadata: {name: default}
  spec: {host: HOST, hostaddr: 127.0.0.1, port: PORT, database: postgres, registryDatabase: terdut, sslMode: disable}
- apiVersion: openbao.terdut.ryuvia.com/v1alpha1
  kind: ClusterProviderConfig
  metadata: {name: default}
  spec: {address: ADDRESS, mount: kv}
- apiVersion: v1
  kind: Secret
  metadata:
    {name: terdut-retained-1a2b, namespace: crossplane-system, uid: a, labels: {app.kubernetes.io/managed-by: provider-terdut},
     annotations: {terdut.ryuvia.com/owner-namespace: oncall, terdut.ryuvia.com/owner-name: terdut}}
- {apiVersion: v1, kind: Secret, metadata: {name: terdut-bootstrap-1a2b, namespace: crossplane-system, uid: b,
    labels: {app.kubernetes.io/managed-by: provider-terdut}}}
- {apiVersion: v1, kind: Secret, metadata: {name: terdut-retained-3c4d, namespace: crossplane-system, uid: c}}
`

// TestRetained verifies that exactly the data of deleted objects is listed, and deleted after a
// confirmation.
func TestRetained(t *testing.T) {
	ctx := t.Context()
	pg, err := postgres.Start(ctx, postgres.Options{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pg.Stop)
	binary, err := toolchain.Binary(ctx, toolchain.KVServer)
	if err != nil {
		t.Fatal(err)
	}
	bao, err := kv.Start(ctx, kv.Options{Dir: t.TempDir(), Binary: binary})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(bao.Stop)

	// Each Tenant has a database and a KV secret. Only the Tenant live still exists. The Tenant
	// lost disappeared while the servers did not answer, so its data is not marked as retained.
	cfg := postgresql.Config{Host: pg.Host, HostAddr: pg.HostAddr, Port: pg.Port, SSLMode: postgresql.SSLDisable, Username: pg.Superuser, Password: pg.Password}
	i, err := postgresql.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	baoClient, err := openbao.New(openbao.Config{Address: bao.Address, Auth: openbao.Auth{Token: bao.RootToken}})
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"orders", "other", "live", "lost"} {
		c := postgresql.Reservation{
			Names: postgresql.Names{Database: "shop_" + name, Role: "shop_" + name},
			Owner: postgresql.Owner{ControlPlane: "this-cluster", UID: "uid-" + name, Namespace: "shop", Name: name, Holder: "holder-" + name},
		}
		tags := map[string]string{
			openbao.TagManagedBy: "provider-terdut", openbao.TagControlPlane: "this-cluster", openbao.TagOwner: "shop/" + name, openbao.TagOwnerUID: "uid-" + name,
		}
		retained := name != "live" && name != "lost"
		if retained {
			tags[openbao.TagRetained] = "true"
		}
		_, reserveErr := i.Reserve(ctx, c)
		roleErr := i.EnsureRole(ctx, c, postgresql.RoleSpec{ConnectionLimit: -1, Password: "only-for-this-test"})
		databaseErr := i.EnsureDatabase(ctx, c, postgresql.DatabaseSpec{ConnectionLimit: -1, Encoding: "UTF8"})
		metadataErr := baoClient.WriteMetadata(ctx, "kv", "tenants/shop/"+name, openbao.MetadataWrite{CustomMetadata: tags})
		_, dataErr := baoClient.WriteData(ctx, "kv", "tenants/shop/"+name, map[string]json.RawMessage{"password": openbao.Text("secret-value")}, 0)
		for _, err := range []error{reserveErr, roleErr, databaseErr, metadataErr, dataErr} {
			if err != nil {
				t.Fatal(err)
			}
		}
		if name == "orders" {
			// Its password was rotated, so it has another role.
			c.Second = "shop_orders_2"
			_, reserveErr := i.Reserve(ctx, c.SecondLogin())
			roleErr := i.EnsureRole(ctx, c.SecondLogin(), postgresql.RoleSpec{ConnectionLimit: -1, Password: "only-for-this-test", ActsAs: c.Role})
			// An additional login has another holder, and privileges in the database.
			reader := c
			reader.Role, reader.Second, reader.Owner.Holder = "shop_orders_reader", "", "holder-reader"
			loginErr := i.EnsureLogin(ctx, reader, postgresql.LoginSpec{
				RoleSpec: postgresql.RoleSpec{ConnectionLimit: -1, Password: "only-for-this-test"}, Access: postgresql.AccessReadOnly, Owner: c.Role,
			}, postgresql.Credential{Username: c.Role, Password: "only-for-this-test"})
			if err := errors.Join(reserveErr, roleErr, loginErr, i.RetainRole(ctx, reader)); err != nil {
				t.Fatal(err)
			}
		}
		if retained {
			if err := i.Retain(ctx, c); err != nil {
				t.Fatal(err)
			}
		}
	}
	i.Close()

	kube := cluster(t, strings.NewReplacer("HOST", pg.Host, "PORT", strconv.Itoa(pg.Port), "ADDRESS", bao.Address).Replace(objects))
	if code, out, errs := run(t, kube, "", "retained"); code != 1 || !strings.Contains(out, "terdut-retained-1a2b") || !strings.Contains(errs, "PGUSER") ||
		!strings.Contains(errs, "BAO_TOKEN") {
		t.Errorf("retained without logins: exit code %d:\n%s%s", code, out, errs)
	}
	t.Setenv("PGUSER", pg.Superuser)
	t.Setenv("PGPASSWORD", pg.Password)
	t.Setenv("BAO_TOKEN", bao.RootToken)

	const (
		other   = "Database shop_other shop/other\n"
		login   = "Role shop_orders_reader shop/orders\n"
		otherKV = "KVSecret kv/tenants/shop/other shop/other\n"
		key     = "Key terdut-retained-1a2b oncall/terdut\n"

		lostDatabase, lostKV = "Database shop_lost shop/lost\n", "KVSecret kv/tenants/shop/lost shop/lost\n"

		all = lostDatabase + "Database shop_orders shop/orders\n" + other + login + lostKV + "KVSecret kv/tenants/shop/orders shop/orders\n" + otherKV + key
	)
	list := func(what, want string) {
		t.Helper()
		code, out, errs := run(t, kube, "", "retained")
		if diff := cmp.Diff(want, columns(out)); code != 0 || diff != "" {
			t.Errorf("%s: exit code %d, -want, +got:\n%s%s", what, code, diff, errs)
		}
		if strings.Contains(out+errs, "secret-value") || strings.Contains(out+errs, pg.Password) {
			t.Error("the output has a secret")
		}
	}
	list("all", all)
	if code, _, errs := run(t, kube, "yes\n", "purge", "shop/orders"); code != 2 || !strings.Contains(errs, "not confirmed") {
		t.Errorf("purge without confirmation: exit code %d: %s", code, errs)
	}
	if code, _, errs := run(t, kube, "shop/live\n", "purge", "shop/live"); code != 2 || !strings.Contains(errs, "is retained") {
		t.Errorf("purge of a living Tenant: exit code %d: %s", code, errs)
	}
	if code, _, errs := run(t, kube, "", "purge", "shop/lost", "--confirm=shop/lost"); code != 2 || !strings.Contains(errs, "not marked as retained") {
		t.Errorf("purge of data that is not marked as retained: exit code %d: %s", code, errs)
	}
	list("after refused purges", all)
	testTakenBack(t, kube, cfg)
	list("after a refused purge of a database that was taken back", all)
	if code, out, errs := run(t, kube, "shop/orders\n", "purge", "shop/orders"); code != 0 {
		t.Fatalf("purge: exit code %d:\n%s%s", code, out, errs)
	}
	list("after a purge by owner", lostDatabase+other+lostKV+otherKV+key)
	for _, name := range []string{"shop_other", "terdut-retained-1a2b"} {
		if code, out, errs := run(t, kube, "", "purge", name, "--confirm="+name); code != 0 {
			t.Fatalf("purge: exit code %d:\n%s%s", code, out, errs)
		}
	}
	list("after purges by name", lostDatabase+lostKV+otherKV)
	testCopy(t, kube)

	c, err := pg.Connect(ctx, "postgres")
	if err != nil {
		t.Fatal("cannot connect as superuser")
	}
	defer c.Close(ctx)
	n := 0
	if err := c.QueryRow(ctx,
		"SELECT (SELECT count(*) FROM pg_database WHERE datname LIKE 'shop_%') + "+
			"(SELECT count(*) FROM pg_roles WHERE rolname LIKE 'shop_%')").Scan(&n); err != nil || n != 4 {
		t.Errorf("%d databases and roles remain, want those of the Tenants live and lost: %v", n, err)
	}
}

// testTakenBack verifies that purge keeps a database whose owner takes it back before the
// confirmation. Crossplane does this if a user deletes only the PGDatabase.
func testTakenBack(t *testing.T, kube client.Client, cfg postgresql.Config) {
	t.Helper()
	i, err := postgresql.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer i.Close()
	c := postgresql.Reservation{
		Names: postgresql.Names{Database: "shop_other", Role: "shop_other"},
		Owner: postgresql.Owner{ControlPlane: "this-cluster", UID: "uid-other", Namespace: "shop", Name: "other", Holder: "new-holder"},
	}
	// purge looks for the Tenant between the list and the confirmation.
	kube = interceptor.NewClient(kube.(client.WithWatch), interceptor.Funcs{Get: func(ctx context.Context, k client.WithWatch, key client.ObjectKey,
		o client.Object, opts ...client.GetOption) error {
		if o.GetObjectKind().GroupVersionKind().Kind == "Tenant" {
			if _, err := i.Reserve(ctx, c); err != nil {
				t.Error(err)
			}
		}
		return k.Get(ctx, key, o, opts...)
	}})
	if code, out, errs := run(t, kube, "", "purge", "shop_other", "--confirm=shop_other"); code != 2 || !strings.Contains(errs, "not retained any more") {
		t.Errorf("purge of a database that was taken back: exit code %d:\n%s%s", code, out, errs)
	}
	if err := i.Retain(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

// testCopy verifies that a restored copy of the cluster does not list data without an object, which can
// belong to a newer object of the original.
func testCopy(t *testing.T, kube client.Client) {
	t.Helper()
	config := &unstructured.Unstructured{}
	config.SetAPIVersion("postgresql.terdut.ryuvia.com/v1alpha1")
	config.SetKind("ClusterProviderConfig")
	err := kube.Get(t.Context(), client.ObjectKey{Name: "default"}, config)
	conditions := []any{map[string]any{"type": "Healthy", "status": "False", "reason": "RestoredCopy"}}
	if err := errors.Join(err, unstructured.SetNestedSlice(config.Object, conditions, "status", "conditions"), kube.Update(t.Context(), config)); err != nil {
		t.Fatal(err)
	}
	if code, out, errs := run(t, kube, "", "retained"); code != 1 || !strings.Contains(out, "shop/other") || strings.Contains(out, "shop/lost") ||
		!strings.Contains(errs, "restored copy") {
		t.Errorf("retained in a restored copy: exit code %d:\n%s%s", code, out, errs)
	}
}

// columns returns the first three columns of a table, without its header.
func columns(table string) string {
	_, rows, _ := strings.Cut(table, "\n")
	return regexp.MustCompile(`(?m)^(\S+) +(\S+) +(\S+) .*$`).ReplaceAllString(rows, "$1 $2 $3")
}

func cluster(t *testing.T, manifests string) client.Client {
	t.Helper()
	var list []map[string]any
	if err := yaml.Unmarshal([]byte(manifests), &list); err != nil {
		t.Fatal(err)
	}
	b := fake.NewClientBuilder()
	for _, o := range list {
		// Numbers are integers, as in the API.
		if spec, ok := o["spec"].(map[string]any); ok && spec["port"] != nil {
			spec["port"] = int64(spec["port"].(float64))
		}
		b.WithObjects(&unstructured.Unstructured{Object: o})
	}
	kube := b.Build()
	// The fake client lists the metadata of Tenants only after it has listed the whole objects.
	tenants := &unstructured.UnstructuredList{}
	tenants.SetAPIVersion("terdut.ryuvia.com/v1alpha1")
	tenants.SetKind("TenantList")
	if err := kube.List(t.Context(), tenants); err != nil {
		t.Fatal(err)
	}
	return kube
}

func run(t *testing.T, kube client.Client, in string, args ...string) (code int, out, errs string) {
	t.Helper()
	stdout, stderr := &bytes.Buffer{}, &bytes.Buffer{}
	e := cli.Defaults()
	e.In, e.Out, e.ErrOut = strings.NewReader(in), stdout, stderr
	e.Client = func(*rest.Config) (client.Client, error) { return kube, nil }
	return cli.Run(t.Context(), e, append(args, "--server=https://127.0.0.1:1")), stdout.String(), stderr.String()
}
