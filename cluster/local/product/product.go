// Package product runs the whole product on a local control plane. It builds the packages of this
// repository, installs them from a local registry, and configures the provider to use the
// PostgreSQL and OpenBao servers of the control plane, as an administrator does.
package product

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"

	"github.com/go-logr/logr"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	pkgv1 "github.com/crossplane/crossplane/apis/v2/pkg/v1"
	pkgv1beta1 "github.com/crossplane/crossplane/apis/v2/pkg/v1beta1"

	"github.com/ryuvia/provider-terdut/apis"
	"github.com/ryuvia/provider-terdut/cluster/images"
	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/packages"
	packageruntime "github.com/ryuvia/provider-terdut/cluster/local/runtime"
	"github.com/ryuvia/provider-terdut/cluster/local/servers"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
)

// Names of the packages.
const (
	Provider             = "provider-terdut"
	FunctionTenant       = "function-tenant"
	FunctionTerdutServer = "function-terdutserver"
	FunctionContract     = "function-secretcontract"
	Configuration        = "configuration-terdut"
	ConfigurationClaims  = "configuration-terdut-claims"
)

// A Flavour is the scope of the product's composite resources. The manifests of users are the same.
type Flavour string

const (
	// FlavourComposites installs namespaced composite resources. It is the default.
	FlavourComposites Flavour = "composites"
	// FlavourClaims installs cluster-scoped composite resources with claims.
	FlavourClaims Flavour = "claims"
)

// Options of a product.
type Options struct {
	Plane local.Options
	// ProviderArgs are additional flags of the provider.
	ProviderArgs []string
	// ProviderConfig can change the provider's client configuration. It is called before each start.
	ProviderConfig func(*rest.Config) error
	// FunctionArgs are additional flags of the functions.
	FunctionArgs []string
	Flavour      Flavour
	// Source of the packages. The default is this repository.
	Source *Source
	// Bare pushes the packages to the registry, but does not install or configure them.
	Bare bool
}

// A Product runs on a control plane.
type Product struct {
	// Plane provides methods such as Apply and WaitFor.
	*local.Plane

	Runtime *packageruntime.Runtime
	// Servers are the on-call servers of TerdutServers.
	Servers *servers.Servers
	// Client of the administrator. It supports the kinds of the product.
	Client client.Client

	registry *packages.Registry
	options  Options
	root     string
	// manifest is the name of the release's install manifest. SetFlavour sets it.
	manifest string
	// stopControllers stops the controllers of Runtime and Servers, and waits for them.
	stopControllers func()
}

// Start starts a control plane, installs the product and waits until it is ready for Tenants. When
// it fails, no process is left, and the error names the folder with the logs.
func Start(ctx context.Context, o Options) (*Product, error) {
	if o.Plane.Progress == nil {
		o.Plane.Progress = io.Discard
	}
	tree, err := WorkingTree(ctx)
	if err != nil {
		return nil, err
	}
	if o.Source == nil {
		o.Source = &tree
	}
	p := &Product{options: o, root: tree.Dir}
	if err := p.SetFlavour(o.Flavour); err != nil {
		return nil, err
	}
	// The tools are built before the packages, because parallel builds would only slow each other
	// down.
	if _, err := toolchain.Ensure(ctx, toolchain.Plane, o.Plane.Progress); err != nil {
		return nil, err
	}
	if err := p.start(ctx); err != nil {
		if p.Plane != nil && !errors.Is(ctx.Err(), context.Canceled) {
			err = p.Failed(fmt.Errorf("cannot start the product: %w", err))
		}
		p.Stop()
		return nil, err
	}
	return p, nil
}

func (p *Product) start(ctx context.Context) error {
	var serverBinary string // The stand-in for the on-call server.
	g, gctx := errgroup.WithContext(ctx)
	g.Go(func() (err error) {
		p.Plane, err = local.Start(gctx, p.options.Plane)
		return err
	})
	g.Go(func() error {
		dir, err := toolchain.CacheDir()
		if err != nil {
			return err
		}
		// Layers are named by their digest, so all control planes can share the folder.
		if p.registry, err = packages.Start(filepath.Join(dir, "registry")); err != nil {
			return err
		}
		if err := p.push(gctx, *p.options.Source); err != nil {
			return err
		}
		serverBinary, err = images.Local(p.root).Binary(gctx, images.Package{Name: servers.AppName, Main: "test/terdutserver/cmd/terdut-server"})
		return err
	})
	if err := g.Wait(); err != nil {
		return err
	}

	p.Client = p.Plane.Client()
	scheme := p.Client.Scheme()
	if err := errors.Join(apis.AddToScheme(scheme), pkgv1.SchemeBuilder.AddToScheme(scheme), pkgv1beta1.SchemeBuilder.AddToScheme(scheme)); err != nil {
		return fmt.Errorf("cannot build scheme: %w", err)
	}
	if err := p.startControllers(serverBinary); err != nil {
		return err
	}
	if p.options.Bare {
		return nil
	}
	if err := p.applyAndWait(ctx, *p.options.Source); err != nil {
		return err
	}
	return p.configure(ctx)
}

// startControllers starts the controllers that run packages and on-call servers as processes.
func (p *Product) startControllers(serverBinary string) error {
	pods := cache.ByObject{Label: labels.SelectorFromSet(labels.Set{"app.kubernetes.io/name": servers.AppName})}
	mgr, err := manager.New(p.Config(), manager.Options{
		Scheme:  p.Client.Scheme(),
		Logger:  logr.Discard(),
		Metrics: server.Options{BindAddress: "0"},
		Cache:   cache.Options{ByObject: map[client.Object]cache.ByObject{&corev1.Pod{}: pods}},
		Client:  client.Options{Cache: &client.CacheOptions{DisableFor: []client.Object{&corev1.Secret{}, &corev1.ConfigMap{}}}},
		// One process can have several control planes, with controllers of the same name.
		Controller: config.Controller{SkipNameValidation: new(true)},
	})
	if err != nil {
		return fmt.Errorf("cannot create controller manager: %w", err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	p.stopControllers = func() {
		cancel()
		running.Wait()
	}
	if p.Servers, err = servers.Setup(mgr, servers.Options{Binary: serverBinary, Dir: filepath.Join(p.Dir, "servers"), Logs: p.Logs}); err != nil {
		return err
	}
	if p.Runtime, err = packageruntime.Setup(mgr, packageruntime.Options{
		Namespace: local.SystemNamespace,
		Dir:       filepath.Join(p.Dir, "packages"),
		Logs:      p.Logs,
		ProviderKubeconfig: func(ctx context.Context, pkg string) (string, error) {
			return p.ServiceAccountKubeconfig(ctx, local.SystemNamespace, pkg, p.options.ProviderConfig)
		},
		// The proxy resolves the Service names of on-call servers. Requests to OpenBao and the API server
		// bypass it, because Go never uses a proxy for loopback addresses.
		ProviderProxy: p.Servers.ProxyURL().String(),
		ProviderArgs:  p.options.ProviderArgs,
		FunctionArgs:  p.options.FunctionArgs,
	}); err != nil {
		return err
	}
	running.Go(func() {
		if err := mgr.Start(ctx); err != nil {
			p.Report("cannot run packages and on-call servers: %v", err)
		}
	})
	return nil
}

// Stop stops all processes. It may be called more than once, and after a failed start.
func (p *Product) Stop() {
	if p.stopControllers != nil {
		p.stopControllers()
	}
	if p.Runtime != nil {
		p.Runtime.Stop()
	}
	if p.Servers != nil {
		p.Servers.Stop()
	}
	if p.Plane != nil {
		p.Plane.Stop()
	}
	if p.registry != nil {
		p.registry.Stop()
	}
}

// Registry returns host and port of the registry with the packages.
func (p *Product) Registry() string { return p.registry.Address() }

// ApplyFile applies a file of this repository as the administrator.
func (p *Product) ApplyFile(ctx context.Context, path string) error {
	documents, err := os.ReadFile(filepath.Join(p.root, path))
	if err != nil {
		return fmt.Errorf("cannot read manifest: %w", err)
	}
	return p.Apply(ctx, documents)
}
