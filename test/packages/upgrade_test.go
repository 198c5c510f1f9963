package packages

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

// workload consumes the Secret of Tenant orders.
const workload = `
apiVersion: apps/v1
kind: Deployment
metadata: {namespace: shop, name: orders}
spec:
  selector: {matchLabels: {app: orders}}
  template:
    metadata: {labels: {app: orders}}
    spec:
      containers:
      - name: app
        image: registry.example.org/orders:1
        envFrom: [{secretRef: {name: orders-db}}]
`

// TestUpgradeAndUninstallation runs its steps on one installation, which saves time.
func TestUpgradeAndUninstallation(t *testing.T) {
	t.Run("Upgrade", upgrade)
	t.Run("Uninstall", func(t *testing.T) { uninstall(t, product.FlavourComposites) })
	t.Run("UninstallClaims", func(t *testing.T) { uninstall(t, product.FlavourClaims) })
}

// upgrade upgrades the packages, downgrades them and upgrades them again. No object may be
// recreated or restarted, and no data may change.
func upgrade(t *testing.T) {
	for _, f := range []string{"tenant/namespace.yaml", "tenant/tenant.yaml", "baosecret/baosecret.yaml", "pgdatabase/pgdatabase.yaml"} {
		manifest, err := os.ReadFile(filepath.Join(previous.Dir, "examples", filepath.FromSlash(f)))
		if err != nil {
			t.Fatal(err)
		}
		p.Applyf(t, "%s", manifest)
	}
	applyTenant(t, "shop", "carts", "Delete")
	live := []*unstructured.Unstructured{
		tenant("shop", "orders"), tenant("shop", "carts"),
		onplane.Object(openbaov1alpha1.BaoSecretGroupVersionKind, "shop", "invoices"),
		onplane.Object(postgresqlv1alpha1.PGDatabaseGroupVersionKind, "shop", "invoices"),
	}
	isReady(t, live...)
	p.Applyf(t, workload)
	p.Eventually(t, "the workload to have a Pod", func(ctx context.Context) error {
		pods := &corev1.PodList{}
		if err := p.Client.List(ctx, pods, client.InNamespace("shop")); err != nil {
			return err
		}
		if len(pods.Items) == 0 {
			return errNotYet
		}
		return nil
	})
	secret := secretData(t, "shop", "orders-db")
	store(t, secret)

	namespace(t, "oncall")
	p.Applyf(t, "%s", terdutServer)
	server := onplane.Object(terdutv1alpha1.TerdutServerGroupVersionKind, "oncall", "terdut")
	isReady(t, server)

	shopBefore, serverBefore := shop(t), serverFacts(t)
	for _, source := range []product.Source{current, previous, current} {
		install(t, source)
		settled(t, live...)
		processed(t, server)
		same(t, "installing "+source.Version, shopBefore, shop(t))
		same(t, "installing "+source.Version, serverBefore, serverFacts(t))
		stored(t, secret)
	}
}

// shop returns the facts about all objects of the test.
func shop(t *testing.T) facts {
	t.Helper()
	f := objects(t, "shop", kept...)
	for database, path := range map[string]string{
		"shop_orders": "tenants/shop/orders", "shop_carts": "tenants/shop/carts", "shop_invoices": "apps/shop/invoices",
	} {
		maps.Copy(f, outside(t, database, path))
	}
	return f
}

// same fails if facts have changed. It prints only their names.
func same(t *testing.T, what string, before, after facts) {
	t.Helper()
	if len(before) == 0 {
		t.Fatal("there are no facts to compare")
	}
	for _, place := range before.changes(after) {
		t.Errorf("%s changed: %s", what, place)
	}
}

func install(t *testing.T, s product.Source) {
	t.Helper()
	if err := p.Install(t.Context(), s); err != nil {
		t.Fatalf("cannot install %s: %v", s.Version, err)
	}
}

// settled waits until the current provider and function have reconciled all objects, and all are
// Ready.
func settled(t *testing.T, objects ...*unstructured.Unstructured) {
	t.Helper()
	const reconciles = 8 // There are two or three objects of each kind.
	for _, controller := range []string{"managed/pgdatabase.postgresql.terdut.ryuvia.com", "managed/baosecret.openbao.terdut.ryuvia.com"} {
		counted(t, product.Provider, "controller_runtime_reconcile_total", "controller", controller, reconciles)
	}
	for _, u := range objects {
		patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"example.org/changed":%q}}}`, rand.Text())
		if err := p.Client.Patch(t.Context(), u.DeepCopy(), client.RawPatch(types.MergePatchType, patch)); err != nil {
			t.Fatal(err)
		}
	}
	counted(t, product.FunctionTenant, "grpc_server_handled_total", "grpc_method", "RunFunction", 2)
	isReady(t, objects...)
}

// counted waits until a counter of a package has a value.
func counted(t *testing.T, pkg, series, label, value string, n float64) {
	t.Helper()
	p.Eventually(t, fmt.Sprintf("%s of %s to be %v for %s", series, pkg, n, value), func(ctx context.Context) error {
		for _, i := range p.Runtime.Instances() {
			if i.Package != pkg {
				continue
			}
			sum, err := counter(ctx, "http://"+i.MetricsAddress+"/metrics", series, label, value)
			if err != nil {
				return err
			}
			if sum < n {
				return fmt.Errorf("it is %v", sum)
			}
			return nil
		}
		return errNotYet
	})
}

// counter returns the sum of a counter over all series with a label.
func counter(ctx context.Context, url, name, label, value string) (float64, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, err
	}
	rsp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, err
	}
	defer rsp.Body.Close()
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(io.LimitReader(rsp.Body, 16<<20))
	if err != nil {
		return 0, err
	}
	sum := 0.0
	for _, m := range families[name].GetMetric() {
		for _, l := range m.GetLabel() {
			if l.GetName() == label && l.GetValue() == value {
				sum += m.GetCounter().GetValue()
			}
		}
	}
	return sum, nil
}
