package docs

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/images"
	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
	"github.com/ryuvia/provider-terdut/cluster/local/postgres"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
	"github.com/ryuvia/provider-terdut/cluster/release"
)

const (
	// begin is the first page. It starts without the product and ends with a Ready Tenant.
	begin = "docs/getting-started.md"
	// byHand is the other page that starts without the product.
	byHand = "docs/platform/install.md"
	// migration needs pg_dump, so a test with the tag thirdparty runs it.
	migration = "docs/platform/migrate.md"
)

// after has the pages with commands that are run after the first page, in this order.
var after = []string{
	"docs/applications/tenant.md", "docs/applications/connect.md", "docs/applications/logins.md", "docs/applications/rotate.md", "docs/platform/roles.md",
	"docs/applications/terdutserver.md", "docs/applications/terdutteam.md", "docs/applications/secretcontract.md",
	"docs/applications/restarts.md", "docs/applications/injection.md", "docs/platform/contract-gate.md", "docs/kubectl.md",
	"docs/operations/runbooks.md", "docs/operations/troubleshooting.md",
}

// states are the commands that bring the Tenant of the examples into a state that a page shows.
var states = map[string]string{
	"Conflict": `kubectl -n shop delete tenant orders
kubectl apply -f examples/tenant/tenant.yaml
kubectl -n shop wait tenant/orders --for=jsonpath='{.status.conditions[?(@.type=="Available")].reason}'=Conflict --timeout=5m`,
	"DataLost": `psql -d postgres -c 'DROP DATABASE shop_orders WITH (FORCE)'
kubectl -n shop wait tenant/orders --for=jsonpath='{.status.conditions[?(@.type=="Available")].reason}'=DataLost --timeout=5m`,
}

// notRunAtMost is the maximum number of blocks that are not run. Increase it only if a block really
// cannot be run.
const notRunAtMost = 17

// TestDirectives verifies that each block of commands is run or has a reason why not.
func TestDirectives(t *testing.T) {
	notRun := 0
	for _, page := range pages(t) {
		for _, b := range blocks(page, read(t, page)) {
			at := fmt.Sprintf("%s:%d", page, b.line)
			if b.commands() == "" {
				if b.language == "console" {
					t.Errorf("%s: the console block has no command after \"$ \"", at)
				}
				continue
			}
			if reason, ok := b.says(directiveNotRun); ok {
				notRun++
				t.Logf("NOT RUN: %s: %s", at, reason)
				if len(reason) < 20 {
					t.Errorf("%s: the reason for not run is too short", at)
				}
				continue
			}
			_, values := b.says(directiveValues)
			_, typed := b.says(directiveTyped)
			state, ok := b.says(directiveState)
			if ok && states[state] == "" {
				t.Errorf("%s: unknown state %q", at, state)
			}
			if b.directive != "" && !values && !typed && !ok && b.directive != directiveTeam {
				t.Errorf("%s: unknown directive: %s", at, b.directive)
			}
			if page != begin && page != byHand && page != migration && !slices.Contains(after, page) {
				t.Errorf("%s: the commands of this page are not run: add it to the list, or add a directive with the reason", at)
			}
		}
	}
	if notRun > notRunAtMost {
		t.Errorf("%d blocks of commands are not run, want at most %d", notRun, notRunAtMost)
	}
}

// TestCommands runs the commands of the first page, and then of the other pages. It verifies that the
// API server accepts all manifests in them.
func TestCommands(t *testing.T) {
	p, r := newcomer(t, "install.yaml")
	r.follow(t, begin)
	isReady(t, p, terdutv1alpha1.TenantGroupVersionKind, "shop", "orders")
	for _, page := range after {
		r.follow(t, page)
	}
	manifests(t, r)
}

// TestCommandsWithoutOnCall runs the commands of the first page with the Configuration without on-call
// servers, and then changes to the one with all kinds.
func TestCommandsWithoutOnCall(t *testing.T) {
	p, r := newcomer(t, "install-databases.yaml")
	r.follow(t, begin)
	isReady(t, p, terdutv1alpha1.TenantGroupVersionKind, "shop", "orders")
	for _, step := range []struct{ commands, want, unwanted string }{
		{commands: "kubectl get crd -o name", want: "tenants.terdut", unwanted: "terdutservers.terdut"},
		{commands: "kubectl get crd -o name", want: "pgdatabases.postgresql", unwanted: "teams.oncall"},
		{commands: "kubectl terdut doctor || true", want: "package function-tenant", unwanted: "function-terdutserver"},
		{commands: "kubectl apply -f install-all.yaml"},
		// With two names in one command, kubectl does not wait.
		{commands: "kubectl wait --for=create --timeout=10m crd/terdutservers.terdut.ryuvia.com"},
		{commands: "kubectl wait --for=create --timeout=10m crd/teams.oncall.terdut.ryuvia.com"},
		{commands: "kubectl wait --for=condition=Healthy --timeout=10m configurations.pkg,providers.pkg,functions.pkg --all"},
	} {
		output, err := r.run(t.Context(), step.commands, "")
		if err != nil || !strings.Contains(output, step.want) || step.unwanted != "" && strings.Contains(output, step.unwanted) {
			t.Fatalf("%s: want %q and not %q: %v\n%s", step.commands, step.want, step.unwanted, err, output)
		}
	}
	isReady(t, p, terdutv1alpha1.TenantGroupVersionKind, "shop", "orders")
}

// TestCommandsByHand runs the commands of the page that installs the product without kubectl terdut
// setup, with the Configuration for claims.
func TestCommandsByHand(t *testing.T) {
	p, r := newcomer(t, "install.yaml")
	r.follow(t, byHand)
	isReady(t, p, terdutv1alpha1.TenantGroupVersionKind, "shop", "orders")
}

// newcomer returns a reader with a cluster that has Crossplane and External Secrets, and with the
// install manifests of a release. The given one is install.yaml.
func newcomer(t *testing.T, manifest string) (*product.Product, *reader) {
	t.Helper()
	p := start(t)
	// kubectl terdut setup creates the engine.
	if err := p.Plane.OpenBao.Root().Sys().UnmountWithContext(t.Context(), openbao.Mount); err != nil {
		t.Fatal(err)
	}
	tools, err := toolchain.Ensure(t.Context(), []string{toolchain.Kubectl}, os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	server, bao := p.Postgres, p.OpenBao
	ca := filepath.Join(t.TempDir(), "ca.crt")
	if err := os.WriteFile(ca, server.CABundle, 0o600); err != nil {
		t.Fatal(err)
	}
	logins := map[string]string{
		"PGHOST": server.Host, "PGPORT": strconv.Itoa(server.Port), "PGUSER": server.Superuser, "PGPASSWORD": server.Password,
		"PGSSLMODE": "verify-full", "PGSSLROOTCERT": ca, "BAO_ADDR": bao.Address, "BAO_TOKEN": bao.RootToken,
	}
	r := newReader(t, map[string]string{"kubectl": tools[toolchain.Kubectl], "kubectl-terdut": self, "psql": findPSQL(t, self), "bao": self}, logins)
	r.environment = append(r.environment, "KUBECONFIG="+p.Kubeconfig)
	r.values = map[string]string{
		"REGISTRY": p.Registry(), "VERSION": product.Version, "CONFIGURATION": product.ConfigurationClaims,
		"POSTGRES_HOST": server.Host, "POSTGRES_PORT": strconv.Itoa(server.Port), "POSTGRES_CA": ca, "OPENBAO_ADDR": bao.Address,
	}
	maps.Copy(r.values, logins)

	release, err := release.Manifests(root, p.Registry(), product.Version, images.Packages())
	if err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string][]byte{"install.yaml": release[manifest], "install-all.yaml": release["install.yaml"]} {
		if err := os.WriteFile(filepath.Join(r.dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	r.joinTeam(t, p.Kubeconfig)
	return p, r
}

// isReady fails if an object is not Ready.
func isReady(t *testing.T, p *product.Product, gvk schema.GroupVersionKind, ns, name string) {
	t.Helper()
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(gvk)
	if err := p.Client.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: name}, u); err != nil {
		t.Fatal(err)
	}
	conditions, _, _ := unstructured.NestedSlice(u.Object, "status", "conditions")
	for _, c := range conditions {
		if m, ok := c.(map[string]any); ok && m["type"] == "Ready" && m["status"] == "True" {
			return
		}
	}
	t.Errorf("%s %s/%s is not Ready at the end of the page: %v", gvk.Kind, ns, name, conditions)
}

// start starts a control plane without the product.
func start(t *testing.T) *product.Product {
	t.Helper()
	p, err := product.Start(t.Context(), product.Options{
		Bare: true,
		Plane: local.Options{
			Progress: os.Stderr, Postgres: postgres.Options{TLS: true},
			// The pages change an object more often in two minutes than a reader does in a day.
			CrossplaneArgs: []string{"--circuit-breaker-burst=100000"},
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(p.Failed(errors.New("the test failed")))
		}
		p.Stop()
	})
	return p
}

// findPSQL returns the path of psql, or a replacement if it is not installed.
func findPSQL(t *testing.T, replacement string) string {
	t.Helper()
	installed, err := filepath.Glob("/usr/lib/postgresql/*/bin/psql")
	if err != nil {
		t.Fatal(err)
	}
	if len(installed) > 0 {
		return installed[len(installed)-1]
	}
	path, err := exec.LookPath("psql")
	if err != nil {
		return replacement
	}
	return path
}
