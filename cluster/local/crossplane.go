package local

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ryuvia/provider-terdut/cluster/images"
	"github.com/ryuvia/provider-terdut/cluster/local/process"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
)

// crossplaneName is the name of Crossplane's ServiceAccount and ClusterRole in its Helm chart.
const crossplaneName = "crossplane"

// clientTLSSecret has the certificate with which Crossplane calls functions.
const clientTLSSecret = "crossplane-tls-client"

// reconcilesPerCore limits Crossplane's concurrent reconciles. Its default of 100 overloads the API
// server on two cores: 50 new Tenants then take a third more reconciles until they are ready.
const reconcilesPerCore = 5

// crossplaneSettings are shared by Crossplane and its initialisation, and stay the same after a restart.
type crossplaneSettings struct {
	env                  []string
	readyURL, metricsURL string
	// certs is the folder with the files of clientTLSSecret.
	certs string
}

// startCrossplane installs the objects of Crossplane's Helm chart. Then it runs the programs of the
// chart's Deployments: the RBAC manager, the init container and Crossplane itself.
func (p *Plane) startCrossplane(ctx context.Context) error {
	err := p.installChart(ctx)
	if err != nil {
		return err
	}
	if p.crossplane, err = p.newCrossplaneSettings(ctx); err != nil {
		return err
	}
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return p.startRBACManager(ctx) })
	g.Go(func() error { return p.initCrossplane(ctx) })
	g.Go(func() error {
		// Crossplane waits only for its certificate, which the initialisation creates first.
		if err := p.writeClientCertificate(ctx); err != nil {
			return err
		}
		return p.startCore(ctx, p.options.CrossplaneArgs)
	})
	return g.Wait()
}

// installChart creates Crossplane's CRDs and the objects of its chart. Both are in its Go module.
func (p *Plane) installChart(ctx context.Context) error {
	module, err := toolchain.ModuleDir(ctx, toolchain.CrossplaneModule)
	if err != nil {
		return err
	}
	crds, err := images.Documents(module, "cluster/crds")
	if err != nil {
		return fmt.Errorf("cannot read CRDs of Crossplane: %w", err)
	}
	chart, err := renderChart(filepath.Join(module, "cluster", "charts", "crossplane"))
	if err != nil {
		return err
	}
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return p.createCRDs(ctx, crds) })
	g.Go(func() error {
		if err := p.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: SystemNamespace}}); err != nil {
			return err
		}
		return p.Apply(ctx, chart)
	})
	return g.Wait()
}

// newCrossplaneSettings returns the variables of the Helm chart, with ports and folders of this
// control plane.
func (p *Plane) newCrossplaneSettings(ctx context.Context) (crossplaneSettings, error) {
	kubeconfig, err := p.ServiceAccountKubeconfig(ctx, SystemNamespace, crossplaneName, nil)
	if err != nil {
		return crossplaneSettings{}, err
	}
	health, metrics := process.FreePort(), process.FreePort()
	dir := filepath.Join(p.Dir, "crossplane")
	certs, cache, noCRDs := filepath.Join(dir, "tls-client"), filepath.Join(dir, "xpkg"), filepath.Join(dir, "no-crds")
	for _, d := range []string{cache, noCRDs} {
		if err := os.MkdirAll(d, 0o755); err != nil {
			return crossplaneSettings{}, fmt.Errorf("cannot create folder of crossplane: %w", err)
		}
	}
	return crossplaneSettings{
		readyURL:   fmt.Sprintf("http://127.0.0.1:%d/readyz", health),
		metricsURL: fmt.Sprintf("http://127.0.0.1:%d/metrics", metrics),
		certs:      certs,
		env: []string{
			"KUBECONFIG=" + kubeconfig,
			"POD_NAMESPACE=" + SystemNamespace,
			"POD_SERVICE_ACCOUNT=" + crossplaneName,
			"ENABLE_WEBHOOKS=false",
			"TLS_CA_SECRET_NAME=crossplane-root-ca",
			"TLS_SERVER_SECRET_NAME=crossplane-tls-server",
			"TLS_CLIENT_SECRET_NAME=" + clientTLSSecret,
			"TLS_CLIENT_CERTS_DIR=" + certs,
			// An empty folder: installChart has created the CRDs, faster than the initialisation would.
			"CRDS_PATH=" + noCRDs,
			"XPKG_CACHE_DIR=" + cache,
			fmt.Sprintf("HEALTH_PROBE_PORT=%d", health),
			fmt.Sprintf("METRICS_PORT=%d", metrics),
		},
	}, nil
}

// CrossplaneMetrics returns the URL of Crossplane's metrics.
func (p *Plane) CrossplaneMetrics() string { return p.crossplane.metricsURL }

// RestartCrossplane kills Crossplane, starts it again and waits until it is ready. The flags replace
// Options.CrossplaneArgs.
func (p *Plane) RestartCrossplane(ctx context.Context, flags ...string) error {
	if _, err := p.kill(toolchain.Crossplane); err != nil {
		return err
	}
	return p.startCore(ctx, flags)
}

// startCore starts Crossplane. It does not run providers and functions: cluster/local/runtime does.
func (p *Plane) startCore(ctx context.Context, flags []string) error {
	reconciles := min(reconcilesPerCore*runtime.GOMAXPROCS(0), 100)
	args := []string{"core", "start", "--package-runtime=External", fmt.Sprintf("--max-concurrent-reconciles=%d", reconciles)}
	return p.serve(ctx, toolchain.Crossplane, p.crossplane.readyURL, p.crossplane.env, append(args, flags...)...)
}

// startRBACManager starts Crossplane's RBAC manager, which has no health endpoint.
func (p *Plane) startRBACManager(ctx context.Context) error {
	kubeconfig, err := p.ServiceAccountKubeconfig(ctx, SystemNamespace, "rbac-manager", nil)
	if err != nil {
		return err
	}
	_, err = p.startProcess(p.spec("crossplane-rbac-manager", toolchain.Crossplane, []string{"KUBECONFIG=" + kubeconfig},
		"rbac", "start", "--provider-clusterrole=crossplane:allowed-provider-permissions"))
	return err
}

// initCrossplane runs Crossplane's initialisation, which creates its certificates and default
// objects.
func (p *Plane) initCrossplane(ctx context.Context) error {
	// Crossplane has no permissions until the controller manager has aggregated its ClusterRole.
	role := &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: crossplaneName}}
	if err := p.waitForObject(ctx, "the permissions of crossplane", role, func() bool { return len(role.Rules) > 0 }); err != nil {
		return err
	}
	// The program fails while the API server is too busy, so it is repeated like an init container.
	s := p.spec("crossplane-init", toolchain.Crossplane, p.crossplane.env, "core", "init")
	return p.WaitFor(ctx, s.Name, func(ctx context.Context) error { return process.Run(ctx, s) })
}

// writeClientCertificate waits for the certificate with which Crossplane calls functions, and
// writes it to a folder as a Secret volume would.
func (p *Plane) writeClientCertificate(ctx context.Context) error {
	s := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: SystemNamespace, Name: clientTLSSecret}}
	if err := p.waitForObject(ctx, "the certificate of crossplane", s, func() bool { return len(s.Data) > 0 }); err != nil {
		return err
	}
	return process.WriteFiles(p.crossplane.certs, s.Data)
}
