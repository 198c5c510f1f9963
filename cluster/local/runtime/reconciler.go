package runtime

import (
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crossplane/crossplane-runtime/v2/pkg/conditions"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	pkgv1 "github.com/crossplane/crossplane/apis/v2/pkg/v1"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

// This file does for a package revision what a Deployment and the kubelet do in a cluster. Reconcile
// creates its certificates, extracts its program, starts the process and reports its health. When a
// process ends, the revision is reconciled again, which restarts the process after a back-off.

const (
	// readyTimeout bounds how long a function takes to listen.
	readyTimeout = time.Minute
	// maxPause is the longest pause between the starts of a process that crashes.
	maxPause = 30 * time.Second
	// stableAfter is how long a process runs until earlier crashes no longer count.
	stableAfter = time.Minute
	// maxRestartsWithPorts is the number of restarts with the same ports. Later restarts get new
	// ports, because the cause of the crashes may be that another process uses one.
	maxRestartsWithPorts = 3
)

// An instance is the process of a package revision, across restarts. Runtime.mu protects its
// fields. The reconciler is their only writer, except that Runtime.end resets restarts.
type instance struct {
	info     Instance
	proc     *process.Process
	started  time.Time
	restarts int
}

func (i *instance) running() bool { return i.proc != nil && !i.proc.Ended() }

// backOff returns how long to wait before the next start. The first restart is immediate, and the
// pause grows by a second with each further one. If there is nothing to wait for, it counts the
// restart.
func (i *instance) backOff(now time.Time) time.Duration {
	if i.proc == nil {
		return 0
	}
	if now.Sub(i.started) >= stableAfter {
		i.restarts = 0
	}
	pause := min(time.Duration(i.restarts)*time.Second, maxPause)
	if wait := i.started.Add(pause).Sub(now); wait > 0 {
		return wait
	}
	i.restarts++
	return 0
}

// A reconciler runs the packages of one kind.
type reconciler struct {
	kind        string
	newRevision func() pkgv1.PackageRevisionWithRuntime
	client      client.Client
	runtime     *Runtime
	// ended receives revisions whose process has ended.
	ended chan event.GenericEvent
	// stopped is closed when the runtime stops.
	stopped <-chan struct{}
}

// Reconcile runs the process of an active package revision, and stops the process of any other.
func (r *reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	key := r.kind + "/" + req.Name
	pr := r.newRevision()
	err := r.client.Get(ctx, req.NamespacedName, pr)
	if client.IgnoreNotFound(err) != nil {
		return reconcile.Result{}, fmt.Errorf("cannot get package revision: %w", err)
	}
	if kerrors.IsNotFound(err) || meta.WasDeleted(pr) || pr.GetDesiredState() != pkgv1.PackageRevisionActive {
		r.remove(key)
		return reconcile.Result{}, nil
	}

	before, _ := pr.DeepCopyObject().(pkgv1.PackageRevisionWithRuntime)
	status := conditions.ObservedGenerationPropagationManager{}.For(pr)
	wait, err := r.ensure(ctx, key, pr)
	if err != nil {
		status.MarkConditions(pkgv1.RuntimeUnhealthy().WithMessage(err.Error()))
	} else {
		status.MarkConditions(pkgv1.RuntimeHealthy(), pkgv1.RuntimeActive())
	}
	if !equality.Semantic.DeepEqual(before, pr) {
		// Crossplane updates the same status. After a conflict, this reconcile is repeated.
		patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
		if err := r.client.Status().Patch(ctx, pr, patch); err != nil {
			return reconcile.Result{}, fmt.Errorf("cannot update status of package revision: %w", err)
		}
	}
	if wait > 0 {
		return reconcile.Result{RequeueAfter: wait}, nil
	}
	return reconcile.Result{}, err
}

// remove stops the process of a revision.
func (r *reconciler) remove(key string) {
	r.runtime.mu.Lock()
	inst := r.runtime.instances[key]
	delete(r.runtime.instances, key)
	r.runtime.mu.Unlock()
	if inst != nil && inst.proc != nil {
		inst.proc.Stop()
	}
}

// ensure starts the process of a revision unless it is running. If it cannot start yet, the error
// says why. During a crash back-off, the duration is the requeue delay.
func (r *reconciler) ensure(ctx context.Context, key string, pr pkgv1.PackageRevisionWithRuntime) (time.Duration, error) {
	// Crossplane installs the package's objects only after the revision names its certificates.
	certs, err := r.ensureCertificates(ctx, pr)
	if err != nil {
		return 0, err
	}
	if pr.GetResolvedSource() == "" {
		return 0, errors.New("the package has not been fetched yet")
	}
	ref, err := name.ParseReference(pr.GetResolvedSource(), name.StrictValidation)
	if err != nil {
		return 0, fmt.Errorf("cannot parse package reference: %w", err)
	}

	pkg := path.Base(ref.Context().RepositoryStr()) // For example provider-terdut.
	inst := r.ensureInstance(key, pkg, pr.GetName())
	if !inst.running() {
		if pr.GetCondition(pkgv1.TypeRevisionHealthy).Status != corev1.ConditionTrue {
			return 0, errors.New("the package's objects are not installed yet")
		}
		r.runtime.mu.Lock()
		wait := inst.backOff(time.Now())
		r.runtime.mu.Unlock()
		if wait > 0 {
			return wait, fmt.Errorf("the process has ended and will restart, see %s", inst.info.LogFile)
		}
		if err := r.start(ctx, inst, pr, ref.Name(), certs); err != nil {
			return 0, err
		}
	}
	f, ok := pr.(*pkgv1.FunctionRevision)
	if !ok {
		return 0, nil // Crossplane does not connect to providers.
	}
	f.Status.Endpoint = inst.info.Address
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	return 0, inst.proc.WaitForPort(ctx, inst.info.Address)
}

// ensureInstance returns the instance of a revision, and adds it on the first call.
func (r *reconciler) ensureInstance(key, pkg, revision string) *instance {
	r.runtime.mu.Lock()
	defer r.runtime.mu.Unlock()
	inst := r.runtime.instances[key]
	if inst == nil {
		inst = &instance{info: Instance{Package: pkg, Revision: revision, LogFile: filepath.Join(r.runtime.o.Logs, pkg+".log")}}
		r.runtime.instances[key] = inst
	}
	return inst
}

// start starts the program in an image with the variables that Crossplane's own runtime sets. It
// adds addresses, because the packages do not run in pods with their own IP address.
func (r *reconciler) start(ctx context.Context, inst *instance, pr pkgv1.PackageRevisionWithRuntime, image string, certs *certificates) error {
	o := r.runtime.o
	prog, err := fetch(ctx, image, filepath.Join(o.Dir, "bin", pr.GetName()))
	if err != nil {
		return err
	}
	r.runtime.mu.Lock()
	info, restarts := inst.info, inst.restarts
	r.runtime.mu.Unlock()
	_, isFunction := pr.(*pkgv1.FunctionRevision)
	// A restarted process keeps its ports, as behind a Service, because Crossplane may be
	// connecting to them.
	if firstStart := inst.proc == nil; firstStart || restarts > maxRestartsWithPorts {
		info.MetricsAddress, info.HealthAddress = process.FreeAddress(), process.FreeAddress()
		if isFunction {
			info.Address = process.FreeAddress()
		}
	}
	parent := pr.GetLabels()[pkgv1.LabelParentPackage]
	args := prog.args
	env := append([]string{"HOME=" + o.Dir}, prog.env...)
	env = append(env,
		"TLS_SERVER_CERTS_DIR="+certs.server,
		"REVISION_NAME="+pr.GetName(),
		"REVISION_UID="+string(pr.GetUID()),
		"METRICS_ADDRESS="+info.MetricsAddress,
		"HEALTH_ADDRESS="+info.HealthAddress,
	)
	if isFunction {
		args = append(args, "--address="+info.Address)
		env = append(env, "FUNCTION_NAME="+parent)
	} else {
		kubeconfig, err := o.ProviderKubeconfig(ctx, info.Package)
		if err != nil {
			return fmt.Errorf("cannot get kubeconfig of %q: %w", info.Package, err)
		}
		env = append(env,
			"KUBECONFIG="+kubeconfig,
			"POD_NAMESPACE="+o.Namespace,
			"POD_NAME="+pr.GetName(), // As in a Pod, a restarted process keeps the name.
			"PROVIDER_NAME="+parent,
			"TLS_CLIENT_CERTS_DIR="+certs.client,
			"WEBHOOK_TLS_CERT_DIR="+certs.server,
		)
	}
	extra := o.Packages[info.Package]
	proc, err := process.Start(process.Spec{
		Name: info.Package, Path: prog.path, Args: append(args, extra.Args...), Env: append(env, extra.Env...),
		Dir: o.Dir, LogFile: info.LogFile,
	})
	if err != nil {
		return err
	}
	info.PID = proc.Pid()
	r.runtime.mu.Lock()
	inst.info, inst.proc, inst.started = info, proc, time.Now()
	r.runtime.mu.Unlock()
	go func() {
		<-proc.Done()
		select {
		case r.ended <- event.GenericEvent{Object: pr}:
		case <-r.stopped:
		}
	}()
	return nil
}
