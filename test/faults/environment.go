package main

import (
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/process"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

// An environment is a control plane whose provider reaches its servers through proxies. Crossplane,
// External Secrets and this command connect directly.
type environment struct {
	product  *product.Product
	injector *injector
	watcher  client.WithWatch
	// api is the proxy of the API server, which the first start of the provider creates.
	api *httpProxy
	// waitTimeout limits each call of waitUntil.
	waitTimeout time.Duration
}

// startEnvironment starts the product with a proxy for the API server. The caller must then call
// proxyServers, which adds the other proxies and the watcher.
func startEnvironment(ctx context.Context, waitTimeout time.Duration) (*environment, error) {
	env := &environment{waitTimeout: waitTimeout}
	killProvider := func() { _ = env.product.Runtime.Kill(product.Provider) } // It fails only if the provider is not running.
	env.injector = &injector{kill: killProvider, operations: map[string]*progress{}, down: map[server]outage{}}
	var err error
	env.product, err = product.Start(ctx, product.Options{
		// Each Tenant changes many times within seconds, which Crossplane would throttle.
		Plane:          local.Options{Progress: os.Stderr, CrossplaneArgs: []string{"--circuit-breaker-burst=100000"}},
		ProviderArgs:   []string{"--debug", "--reconcile-timeout=" + reconcileTimeout.String()},
		FunctionArgs:   []string{"--debug"},
		ProviderConfig: env.proxyAPIServer,
	})
	return env, err
}

// proxyAPIServer changes the client configuration of the provider to use a proxy.
func (env *environment) proxyAPIServer(cfg *rest.Config) (err error) {
	if env.api == nil {
		if env.api, err = newHTTPProxy(env.injector, serverAPI, cfg, apiWrite); err != nil {
			return err
		}
		env.api.StartTLS()
	}
	cfg.Host, cfg.CAData = env.api.URL, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: env.api.Certificate().Raw})
	return nil
}

// proxyServers changes the provider configs to use proxies, which run until the process ends.
// Applications and External Secrets keep the addresses of the servers.
func (env *environment) proxyServers(ctx context.Context) error {
	pg, bao := env.product.Plane.Postgres, env.product.Plane.OpenBao
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return fmt.Errorf("cannot listen: %w", err)
	}
	sql := &pgProxy{injector: env.injector, target: net.JoinHostPort(pg.HostAddr, strconv.Itoa(pg.Port))}
	go sql.accept(l)
	kv, err := newHTTPProxy(env.injector, serverKV, &rest.Config{Host: bao.Address}, kvWrite)
	if err != nil {
		return err
	}
	kv.Start()
	if env.watcher, err = client.NewWithWatch(env.product.Plane.Config(), client.Options{Scheme: env.product.Client.Scheme()}); err != nil {
		return fmt.Errorf("cannot create client: %w", err)
	}
	port := l.Addr().(*net.TCPAddr).Port
	return errors.Join(
		env.configure(ctx, &postgresqlv1alpha1.ClusterProviderConfig{}, fmt.Sprintf(`{"port":%d,"consumer":{"port":%d}}`, port, pg.Port)),
		env.configure(ctx, &openbaov1alpha1.ClusterProviderConfig{}, fmt.Sprintf(`{"address":%q,"externalAddress":%q}`, kv.URL, bao.Address)),
	)
}

// configure changes the spec of the default provider config, and waits until it is healthy.
func (env *environment) configure(ctx context.Context, pc resource.ProviderConfig, spec string) error {
	pc.SetName("default")
	if err := env.patchSpec(ctx, pc, spec); err != nil {
		return fmt.Errorf("cannot change provider config: %w", err)
	}
	return env.waitUntil(ctx, func(ctx context.Context) error {
		if err := env.product.Client.Get(ctx, client.ObjectKeyFromObject(pc), pc); err != nil {
			return err
		}
		if c := pc.GetCondition(postgresqlv1alpha1.TypeHealthy); c.Status != corev1.ConditionTrue || c.ObservedGeneration != pc.GetGeneration() {
			return fmt.Errorf("a provider config is not healthy: %s %s", c.Reason, c.Message)
		}
		return nil
	})
}

func (env *environment) patchSpec(ctx context.Context, o client.Object, spec string) error {
	return env.product.Client.Patch(ctx, o, client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`)))
}

// waitUntil polls a check until it succeeds. After the timeout it returns the last error.
func (env *environment) waitUntil(ctx context.Context, check func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, env.waitTimeout)
	defer cancel()
	return process.Poll(ctx, check)
}
