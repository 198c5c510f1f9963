// Package runtime runs Crossplane packages as processes of this machine.
//
// It is an external package runtime: Crossplane, started with --package-runtime=External, fetches
// and unpacks packages but does not run them. For each active revision of a Provider or Function,
// this package signs a certificate with Crossplane's certificate authority, runs the program in the
// package's image, and reports both in the status of the revision.
package runtime

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"k8s.io/client-go/util/flowcontrol"
	ctrl "sigs.k8s.io/controller-runtime"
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
	// ProviderKubeconfig returns the path of a provider's kubeconfig. It is called before each start.
	ProviderKubeconfig func(ctx context.Context, pkg string) (string, error)
	// ProviderProxy is the URL of the HTTP proxy of providers.
	ProviderProxy string
	// ProviderArgs and FunctionArgs are additional flags.
	ProviderArgs, FunctionArgs []string
}

// A Runtime runs packages until it is stopped.
type Runtime struct {
	o Options
	// backOff delays the restart of a process that crashed soon after its start, by name of the revision.
	backOff *flowcontrol.Backoff

	mu        sync.Mutex
	instances map[string]Instance // By name of the revision. Their process can have ended.
}

// Setup adds a runtime to a manager. Later failures are reported in the condition RuntimeHealthy of
// a revision.
func Setup(mgr ctrl.Manager, o Options) (*Runtime, error) {
	r := &Runtime{o: o, backOff: flowcontrol.NewBackOff(time.Second, 30*time.Second), instances: map[string]Instance{}}
	for _, newRevision := range []func() revision{
		func() revision { return &pkgv1.ProviderRevision{} },
		func() revision { return &pkgv1.FunctionRevision{} },
	} {
		rec := &reconciler{Runtime: r, newRevision: newRevision, client: mgr.GetClient()}
		// This source has no events. It only passes the controller's queue to the reconciler.
		setQueue := source.Func(func(_ context.Context, q queue) error {
			rec.queue = q
			return nil
		})
		if err := ctrl.NewControllerManagedBy(mgr).For(newRevision()).WatchesRawSource(setQueue).Complete(rec); err != nil {
			return nil, fmt.Errorf("cannot create package runtime: %w", err)
		}
	}
	return r, nil
}

// Stop stops all packages, after the manager has stopped. It may be called more than once.
func (r *Runtime) Stop() {
	var wg sync.WaitGroup
	for _, i := range r.Instances() {
		wg.Go(i.proc.Stop)
	}
	wg.Wait()
}

// An Instance is a running package.
type Instance struct {
	// Package is the last part of the package's repository, for example provider-terdut.
	Package string
	// Revision is the name of the package revision.
	Revision string
	PID      int
	LogFile  string
	// MetricsAddress and HealthAddress are the addresses, host and port, of these endpoints.
	MetricsAddress, HealthAddress string
	// Address, host and port, is where a function serves requests.
	Address string

	command []string // The extracted program and its arguments.
	proc    *process.Process
}

// Instances returns the running packages, ordered by package and revision.
func (r *Runtime) Instances() []Instance {
	r.mu.Lock()
	defer r.mu.Unlock()
	var out []Instance
	for _, i := range r.instances {
		if !i.proc.Ended() {
			out = append(out, i)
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
	running := slices.DeleteFunc(r.Instances(), func(i Instance) bool { return i.Package != pkg })
	if len(running) == 0 {
		return fmt.Errorf("package %q is not running", pkg)
	}
	for _, i := range running {
		r.backOff.Reset(i.Revision) // This is not a crash, so the next start needs no pause.
		stop(i.proc)
	}
	return nil
}
