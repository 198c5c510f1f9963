package cli

import (
	"bytes"
	"flag"
	"fmt"
	"net/http"
	"regexp"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/cli"
)

var tenants = flag.Int("tenants", 6, "number of Tenants for preview")

// TestComposed tests the commands that read Tenants with their composed resources.
func TestComposed(t *testing.T) {
	plane, kube := apiServer(t)
	t.Run("Preview", func(t *testing.T) { testPreview(t, plane, kube) })
	t.Run("Explain", func(t *testing.T) { testExplain(t, plane, kube) })
}

// testPreview verifies that preview names exactly the objects and fields that Crossplane would
// change, without a write, and with the same number of requests for each number of Tenants. The
// Tenants old0 and old1 were composed by a function that differs from the current one.
func testPreview(t *testing.T, plane *local.Plane, kube client.Client) {
	c := &crossplane{kube: kube}
	c.previous = func(tenant string, desired map[string]*unstructured.Unstructured) {
		if u := desired["database"]; tenant == "old0" {
			edit(u, "previous", "metadata", "annotations", "example.org/removed")
			edit(u, false, "spec", "forProvider", "terminateConnections")
			unstructured.RemoveNestedField(u.Object, "spec", "forProvider", "extensions")
			unstructured.RemoveNestedField(u.Object, "spec", "forProvider", "deletionPolicy") // It has this value by default.
		}
		if u := desired["external-secret"]; tenant == "old1" && u != nil {
			// A list that Crossplane replaces as a whole. The API server has added defaults.
			from, _, _ := unstructured.NestedSlice(u.Object, "spec", "dataFrom")
			from[0].(map[string]any)["extract"].(map[string]any)["decodingStrategy"] = "Auto"
			edit(u, from, "spec", "dataFrom")
		}
	}
	t.Run("Compose", func(t *testing.T) {
		for i := range *tenants {
			name := fmt.Sprintf("orders%d", i)
			if i < 2 {
				name = fmt.Sprintf("old%d", i)
			}
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				c.create(t, name).compose(t)
			})
		}
	})

	requests, writes := atomic.Int32{}, atomic.Int32{}
	out, errs := &bytes.Buffer{}, &bytes.Buffer{}
	e := cli.Defaults()
	e.Out, e.ErrOut = out, errs
	connect := e.Client
	e.Client = func(cfg *rest.Config) (client.Client, error) {
		cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
			return roundTripper(func(r *http.Request) (*http.Response, error) {
				requests.Add(1)
				if r.Method != http.MethodGet {
					writes.Add(1)
				}
				return next.RoundTrip(r)
			})
		})
		return connect(cfg)
	}
	start := time.Now()
	code := cli.Run(t.Context(), e, []string{"preview", "--kubeconfig=" + plane.Kubeconfig, "--as=reader"})
	t.Logf("%d Tenants, %d requests, %s", *tenants, requests.Load(), time.Since(start).Round(time.Millisecond))
	want := fmt.Sprintf(`PGDatabase shop/old0-ID of Tenant shop/old0 changes:
  metadata.annotations[example.org/removed]: removed
  spec.forProvider.extensions: added
  spec.forProvider.terminateConnections: false -> true
ExternalSecret shop/old1-ID of Tenant shop/old1 changes:
  spec.dataFrom[0].extract.decodingStrategy: Auto -> None
Version VERSION of the functions changes 2 of %d Tenants, TerdutServers, TerdutTeams and SecretContracts.
`, *tenants)
	got := regexp.MustCompile(`-[0-9a-f]{10} `).ReplaceAllString(out.String(), "-ID ")
	got = regexp.MustCompile(`Version \S+`).ReplaceAllString(got, "Version VERSION")
	if diff := cmp.Diff(want, got); code != 1 || diff != "" {
		t.Errorf("preview: exit code %d, -want, +got:\n%s%s", code, diff, errs)
	}
	if requests.Load() > 30 || writes.Load() > 0 {
		t.Errorf("preview sent %d requests and %d writes, want at most 30 and none", requests.Load(), writes.Load())
	}
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func edit(u *unstructured.Unstructured, value any, fields ...string) {
	if err := unstructured.SetNestedField(u.Object, value, fields...); err != nil {
		panic(err)
	}
}
