package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

// A world is a control plane whose provider reaches its servers through proxies. Crossplane,
// External Secrets and this command connect directly.
type world struct {
	p           *product.Product
	injector    *injector
	pg          *pgProxy
	kv, api     *httpProxy
	watch       client.WithWatch
	waitTimeout time.Duration
}

func startWorld(ctx context.Context, dir string, waitTimeout time.Duration) (*world, error) {
	w := &world{injector: newInjector(), waitTimeout: waitTimeout}
	var err error
	w.p, err = product.Start(ctx, product.Options{
		// Each Tenant changes many times within seconds, which Crossplane would throttle.
		Plane:        local.Options{Dir: dir, Keep: true, Progress: os.Stderr, CrossplaneArgs: []string{"--circuit-breaker-burst=100000"}},
		ProviderArgs: []string{"--debug", "--reconcile-timeout=" + reconcileTimeout.String()},
		FunctionArgs: []string{"--debug"},
		ProviderConfig: func(cfg *rest.Config) (err error) {
			if w.api == nil {
				if w.api, err = apiProxy(w.injector, cfg); err != nil {
					return err
				}
			}
			*cfg = *w.api.through(cfg)
			return nil
		},
	})
	if err != nil {
		return nil, err
	}
	if err := w.connect(ctx); err != nil {
		w.stop()
		return nil, err
	}
	return w, nil
}

// connect starts the other proxies and changes the provider configs to use them.
func (w *world) connect(ctx context.Context) (err error) {
	w.injector.kill = func() {
		_ = w.p.Runtime.Kill(product.Provider) // It fails if the provider is not running, which is the same.
	}
	w.injector.cut = w.api.CloseClientConnections

	server := w.p.Plane.Postgres
	if w.pg, err = startPGProxy(w.injector, net.JoinHostPort(server.HostAddr, strconv.Itoa(server.Port))); err != nil {
		return err
	}
	if w.kv, err = kvProxy(w.injector, w.p.Plane.OpenBao.Address); err != nil {
		return err
	}
	name := types.NamespacedName{Name: "default"}
	pg, bao := &postgresqlv1alpha1.ClusterProviderConfig{}, &openbaov1alpha1.ClusterProviderConfig{}
	for _, c := range []struct {
		object client.Object
		change func()
	}{
		{pg, func() {
			// Applications connect to the server directly.
			port := pg.Spec.Port
			pg.Spec.Port, pg.Spec.Consumer = int32(w.pg.port()), &postgresqlv1alpha1.ConsumerEndpoint{Port: &port}
		}},
		{bao, func() {
			// External Secrets reads from the server itself.
			bao.Spec.Address, bao.Spec.ExternalAddress = w.kv.URL, &w.p.Plane.OpenBao.Address
		}},
	} {
		if err := w.p.Client.Get(ctx, name, c.object); err != nil {
			return fmt.Errorf("cannot get provider config: %w", err)
		}
		was := c.object.DeepCopyObject().(client.Object)
		c.change()
		if err := w.p.Client.Patch(ctx, c.object, client.MergeFrom(was)); err != nil {
			return fmt.Errorf("cannot change provider config: %w", err)
		}
	}
	if err := w.p.WaitFor(ctx, "provider configs to be healthy behind proxies", func(ctx context.Context) error {
		for _, o := range []client.Object{pg, bao} {
			if err := w.p.Client.Get(ctx, name, o); err != nil {
				return err
			}
		}
		p, b := pg.GetCondition(postgresqlv1alpha1.TypeHealthy), bao.GetCondition(openbaov1alpha1.TypeHealthy)
		if p.Status != corev1.ConditionTrue || p.ObservedGeneration != pg.Generation || b.Status != corev1.ConditionTrue || b.ObservedGeneration != bao.Generation {
			return fmt.Errorf("PostgreSQL: %s %s, OpenBao: %s %s", p.Reason, p.Message, b.Reason, b.Message)
		}
		return nil
	}); err != nil {
		return err
	}
	if w.watch, err = client.NewWithWatch(w.p.Plane.Config(), client.Options{Scheme: w.p.Client.Scheme()}); err != nil {
		return fmt.Errorf("cannot create client: %w", err)
	}
	return nil
}

func (w *world) stop() {
	w.p.Stop()
	if w.pg != nil {
		w.pg.close()
	}
	if w.kv != nil {
		w.kv.Close()
	}
	if w.api != nil {
		w.api.Close()
	}
}
