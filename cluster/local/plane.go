// Package local runs a Crossplane control plane as processes of this machine: etcd, kube-apiserver,
// the controller manager, Crossplane with its RBAC manager, the External Secrets controller,
// PostgreSQL, and OpenBao or a stand-in. There is no kubelet, so no pod runs. An external package
// runtime runs the packages.
//
// Crossplane runs with the token of its own ServiceAccount and the roles of its Helm chart. The
// concurrency of all programs is tuned for a small machine: test/cluster proves the product with the
// defaults. Several control planes can run side by side.
package local

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
	"github.com/ryuvia/provider-terdut/cluster/local/postgres"
	"github.com/ryuvia/provider-terdut/cluster/local/process"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
)

// SystemNamespace has the ServiceAccounts and Secrets of Crossplane and its packages.
const SystemNamespace = "crossplane-system"

// Options of a control plane. The zero value is useful.
type Options struct {
	// Dir is the folder for keys, kubeconfigs, logs and data. It must be empty or missing. The
	// default is a new temporary folder.
	Dir string
	// Keep leaves Dir in place when the control plane stops. Dir also stays after a failure, see Failed.
	Keep bool
	// Progress receives a line for each component that was built or is ready. The default discards them.
	Progress io.Writer
	// Postgres has the options of the PostgreSQL server. Its folder is always postgres in Dir.
	Postgres postgres.Options
	// APIServerOnly starts only etcd and kube-apiserver, which takes seconds.
	APIServerOnly bool
	// APIServerArgs are additional flags of kube-apiserver.
	APIServerArgs []string
	// CrossplaneArgs are additional flags of Crossplane.
	CrossplaneArgs []string
}

// A Plane is a running control plane.
type Plane struct {
	// Dir is the folder for the state of the control plane.
	Dir string
	// Logs is the folder with one log file for each process.
	Logs string
	// Kubeconfig is the path of the administrator's kubeconfig.
	Kubeconfig string
	Postgres   *postgres.Server
	// OpenBao is the server that has the passwords. The ClusterSecretStore "openbao" reads from it.
	OpenBao *openbao.Server

	options    Options
	started    time.Time
	bin        map[string]string // Paths of the executables by tool.
	config     *rest.Config
	client     client.Client
	crossplane crossplaneSettings

	mu        sync.Mutex
	stopped   bool
	processes map[string]*process.Process
}

// Start starts a control plane and waits until all components are ready. It first builds missing executables,
// which takes minutes. When Start fails, no process is left, and the error names the folder with the
// logs. When the context is cancelled, the folder is removed.
func Start(ctx context.Context, o Options) (*Plane, error) {
	if o.Progress == nil {
		o.Progress = io.Discard
	}
	tools := toolchain.Plane
	if o.APIServerOnly {
		tools = []string{toolchain.Etcd, toolchain.KubeAPIServer}
	}
	bin, err := toolchain.Ensure(ctx, tools, o.Progress)
	if err != nil {
		return nil, err
	}
	dir, err := stateDir(o.Dir)
	if err != nil {
		return nil, err
	}
	o.Postgres.Dir = filepath.Join(dir, "postgres")
	p := &Plane{
		Dir: dir, Logs: filepath.Join(dir, "logs"), Kubeconfig: filepath.Join(dir, "kubeconfig"),
		options: o, started: time.Now(), bin: bin, processes: map[string]*process.Process{},
	}
	startCtx, cancel := context.WithTimeout(ctx, process.StartTimeout)
	defer cancel()
	if err := p.start(startCtx); err != nil {
		if !errors.Is(ctx.Err(), context.Canceled) {
			err = p.Failed(fmt.Errorf("cannot start the control plane: %w", err))
		}
		p.Stop()
		return nil, err
	}
	return p, nil
}

// Failed returns the error with advice to read the logs. It also sets Options.Keep, so that Stop does
// not remove them.
func (p *Plane) Failed(err error) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.options.Keep = true
	return fmt.Errorf("%w; try again, and if it fails again, read the logs in %s", err, p.Logs)
}

// stateDir creates the folder of a control plane.
func stateDir(dir string) (string, error) {
	if dir == "" {
		return os.MkdirTemp("", "terdut-")
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", fmt.Errorf("cannot find state folder: %w", err)
	}
	if entries, _ := os.ReadDir(dir); len(entries) > 0 { // A missing folder has no entries.
		return "", fmt.Errorf("cannot use state folder %s: it is not empty", dir)
	}
	return dir, os.MkdirAll(dir, 0o755)
}

// start starts each component as soon as the components that it needs are ready.
func (p *Plane) start(ctx context.Context) error {
	if p.options.APIServerOnly {
		return p.startAPIServer(ctx)
	}
	g, gctx := errgroup.WithContext(ctx)
	g.Go(func() error { return p.startCluster(gctx) })
	g.Go(func() (err error) {
		p.Postgres, err = postgres.Start(gctx, p.options.Postgres)
		if err == nil {
			p.Report("postgresql is ready")
		}
		return err
	})
	g.Go(func() (err error) {
		p.OpenBao, err = openbao.Start(gctx, openbao.Options{Dir: p.Logs, Binary: p.bin[toolchain.KVServer]})
		if err == nil {
			p.Report("%s is ready", filepath.Base(p.bin[toolchain.KVServer]))
		}
		return err
	})
	if err := g.Wait(); err != nil {
		return err
	}
	if err := p.enableKubernetesAuth(ctx); err != nil {
		return err
	}
	return p.createSecretStore(ctx)
}

// startCluster starts the components that run in or next to a Kubernetes cluster.
func (p *Plane) startCluster(ctx context.Context) error {
	if err := p.startAPIServer(ctx); err != nil {
		return err
	}
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return p.startControllerManager(ctx) })
	g.Go(func() error { return p.startCrossplane(ctx) })
	g.Go(func() error { return p.startExternalSecrets(ctx) })
	return g.Wait()
}

// Config returns a copy of the administrator's client configuration. It has no client-side rate
// limit.
func (p *Plane) Config() *rest.Config { return rest.CopyConfig(p.config) }

// Client returns the administrator's client. Callers can add kinds to its scheme before they use it.
func (p *Plane) Client() client.Client { return p.client }

// Stop stops all processes and removes the folder of the control plane, unless Options.Keep is set. It may
// be called more than once.
func (p *Plane) Stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stopped {
		return
	}
	p.stopped = true

	// Controllers stop first. Otherwise they fill their logs with refused connections.
	var wg sync.WaitGroup
	for name, proc := range p.processes {
		if name != toolchain.Etcd && name != toolchain.KubeAPIServer {
			wg.Go(proc.Stop)
		}
	}
	if p.Postgres != nil {
		wg.Go(p.Postgres.Stop)
	}
	if p.OpenBao != nil {
		wg.Go(p.OpenBao.Stop)
	}
	wg.Wait()
	// These two get SIGKILL, because after SIGTERM the API server drains connections for up to a minute.
	for _, name := range []string{toolchain.KubeAPIServer, toolchain.Etcd} {
		if proc, ok := p.processes[name]; ok {
			proc.Kill()
		}
	}
	if !p.options.Keep {
		_ = os.RemoveAll(p.Dir)
	}
}
