// Package runtime runs Crossplane packages as processes of this machine.
//
// It is an external package runtime: Crossplane, started with --package-runtime=External, fetches
// and unpacks packages but does not run them. For each active revision of a Provider or Function,
// this package signs certificates with Crossplane's certificate authority, runs the program in the
// package's image, and reports both in the status of the revision.
package runtime

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/source"

	pkgv1 "github.com/crossplane/crossplane/apis/v2/pkg/v1"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

// Options of a runtime.
type Options struct {
	// Namespace of Crossplane.
	Namespace string
	// Dir is the folder for programs and certificates.
	Dir string
	// Logs is the folder with one log file for each package.
	Logs string
	// ProviderKubeconfig returns the path of a provider's kubeconfig. It is called before each
	// start.
	ProviderKubeconfig func(ctx context.Context, pkg string) (string, error)
	// Packages has additional settings by the last part of the package's repository, for example
	// "provider-terdut".
	Packages map[string]Package
}

// A Package has additional settings for the process of a package.
type Package struct {
	// Args follow the flags of the runtime and override them.
	Args []string
	// Env has entries NAME=value, which override the variables of the runtime.
	Env []string
}

// A Runtime runs packages until it is stopped.
type Runtime struct {
	o Options

	mu        sync.Mutex
	instances map[string]*instance // By kind and name of the revision.
}

// Setup adds a runtime to a manager. The context must end when the manager stops. Later failures are
// reported in the condition RuntimeHealthy of a revision.
func Setup(ctx context.Context, mgr ctrl.Manager, o Options) (*Runtime, error) {
	r := &Runtime{o: o, instances: map[string]*instance{}}
	for kind, newRevision := range map[string]func() pkgv1.PackageRevisionWithRuntime{
		"provider": func() pkgv1.PackageRevisionWithRuntime { return &pkgv1.ProviderRevision{} },
		"function": func() pkgv1.PackageRevisionWithRuntime { return &pkgv1.FunctionRevision{} },
	} {
		ended := make(chan event.GenericEvent)
		rec := &reconciler{kind: kind, newRevision: newRevision, client: mgr.GetClient(), runtime: r, ended: ended, stopped: ctx.Done()}
		if err := ctrl.NewControllerManagedBy(mgr).
			Named(kind).
			For(newRevision()).
			WatchesRawSource(source.Channel(ended, &handler.EnqueueRequestForObject{})).
			Complete(rec); err != nil {
			return nil, fmt.Errorf("cannot create package runtime: %w", err)
		}
	}
	return r, nil
}

// Stop stops all packages, after the manager has stopped. It may be called more than once.
func (r *Runtime) Stop() {
	r.mu.Lock()
	all := r.instances
	r.instances = nil
	r.mu.Unlock()
	var wg sync.WaitGroup
	for _, i := range all {
		if i.proc != nil {
			wg.Go(i.proc.Stop)
		}
	}
	wg.Wait()
}

// An Instance is a running package.
type Instance struct {
	// Package is the last part of the package's repository.
	Package string
	// Revision is the name of the package revision.
	Revision string
	PID      int
	LogFile  string
	// MetricsAddress and HealthAddress are the addresses, host and port, of these endpoints.
	MetricsAddress, HealthAddress string
	// Address, host and port, is where a function serves requests.
	Address string
}

// Instances returns the running packages, ordered by package and revision.
func (r *Runtime) Instances() []Instance {
	r.mu.Lock()
	defer r.mu.Unlock()
	var out []Instance
	for _, i := range r.instances {
		if i.running() {
			out = append(out, i.info)
		}
	}
	slices.SortFunc(out, func(a, b Instance) int {
		return cmp.Or(cmp.Compare(a.Package, b.Package), cmp.Compare(a.Revision, b.Revision))
	})
	return out
}

// Kill kills the processes of a package. They are restarted at once.
func (r *Runtime) Kill(pkg string) error { return r.end(pkg, (*process.Process).Kill) }

// Restart stops the processes of a package and waits until a new one runs.
func (r *Runtime) Restart(ctx context.Context, pkg string) error {
	if err := r.end(pkg, (*process.Process).Stop); err != nil {
		return err
	}
	return process.Poll(ctx, func(context.Context) error {
		for _, i := range r.Instances() {
			if i.Package == pkg {
				return nil
			}
		}
		return fmt.Errorf("package %q did not restart", pkg)
	})
}

// end calls stop for the running processes of a package and returns when they have ended. The
// reconciler then starts new processes.
func (r *Runtime) end(pkg string, stop func(*process.Process)) error {
	r.mu.Lock()
	var running []*process.Process
	for _, i := range r.instances {
		if i.running() && i.info.Package == pkg {
			running = append(running, i.proc)
			i.restarts = 0 // This is not a crash, so the next start needs no pause.
		}
	}
	r.mu.Unlock()
	if len(running) == 0 {
		return fmt.Errorf("package %q is not running", pkg)
	}
	for _, p := range running {
		stop(p)
	}
	return nil
}
