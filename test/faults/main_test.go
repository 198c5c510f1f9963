// Package faults verifies on its own control plane that Tenants survive interruptions.
//
// It records the writes that the provider makes to PostgreSQL, OpenBao and the API server while a
// Tenant is created, updated, rotated and deleted. Then it repeats this lifecycle with a fault at each
// write: the provider is killed before and after the write, or the server fails. After each fault
// the Tenant must recover: everything exists exactly once and matches the spec, or nothing is left
// after a deletion. Conditions must always be accurate, and no status may contain a password.
//
// The provider reaches its servers through proxies, which inject the faults. Crossplane, External
// Secrets and the tests connect directly.
package faults

import (
	"context"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"strconv"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

var (
	p onplane.Product
	// apiProxy is the proxy of the API server. The first start of the provider creates it.
	apiProxy *httpProxy
)

func TestMain(m *testing.M) {
	os.Exit(onplane.Tests{
		Name: "faults", Parallel: 4, Started: func(started onplane.Product) { p = started },
		Options: func(string) (product.Options, error) {
			return product.Options{
				// Each Tenant changes many times within seconds, which Crossplane would throttle.
				Plane:          local.Options{CrossplaneArgs: []string{"--circuit-breaker-burst=100000"}},
				ProviderArgs:   []string{"--debug", "--reconcile-timeout=" + reconcileTimeout.String()},
				FunctionArgs:   []string{"--debug"},
				ProviderConfig: proxyAPIServer,
			}, nil
		},
	}.Run(m))
}

// proxyAPIServer changes the client configuration of the provider to use a proxy.
func proxyAPIServer(cfg *rest.Config) (err error) {
	if apiProxy == nil {
		if apiProxy, err = newHTTPProxy(serverAPI, cfg, apiWrite); err != nil {
			return err
		}
		apiProxy.StartTLS()
	}
	cfg.Host, cfg.CAData = apiProxy.URL, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: apiProxy.Certificate().Raw})
	return nil
}

// proxyServers changes the provider configs to use proxies, which run until the process ends.
// Applications and External Secrets keep the addresses of the servers.
func proxyServers(t *testing.T) {
	pg, bao := p.Postgres, p.OpenBao
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	must(t, err)
	sql := &pgProxy{target: net.JoinHostPort(pg.HostAddr, strconv.Itoa(pg.Port))}
	go sql.accept(l)
	configure(t, &postgresqlv1alpha1.ClusterProviderConfig{}, fmt.Sprintf(`{"port":%d,"consumer":{"port":%d}}`, l.Addr().(*net.TCPAddr).Port, pg.Port))

	kv, err := newHTTPProxy(serverKV, &rest.Config{Host: bao.Address}, kvWrite)
	must(t, err)
	kv.Start()
	configure(t, &openbaov1alpha1.ClusterProviderConfig{}, fmt.Sprintf(`{"address":%q,"externalAddress":%q}`, kv.URL, bao.Address))
}

// configure changes the spec of the default provider config, and waits until it is healthy.
func configure(t *testing.T, pc resource.ProviderConfig, spec string) {
	pc.SetName("default")
	patchSpec(t, pc, spec)
	p.Eventually(t, "a healthy provider config", func(ctx context.Context) error {
		must(t, p.Client.Get(ctx, client.ObjectKeyFromObject(pc), pc))
		if c := pc.GetCondition(postgresqlv1alpha1.TypeHealthy); c.Status != corev1.ConditionTrue || c.ObservedGeneration != pc.GetGeneration() {
			return fmt.Errorf("%s: %s", c.Reason, c.Message)
		}
		return nil
	})
}

func patchSpec(t *testing.T, o client.Object, spec string) {
	must(t, p.Client.Patch(t.Context(), o, client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`))))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
