package runtime

import (
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crossplane/crossplane-runtime/v2/pkg/conditions"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	pkgv1 "github.com/crossplane/crossplane/apis/v2/pkg/v1"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

// This file does for a package revision what a Deployment and the kubelet do in a cluster. Reconcile
// creates its certificate, extracts its program, starts the process and reports its health. When a
// process ends, the revision is reconciled again, which restarts the process after a back-off.

const (
	// readyTimeout bounds how long a function takes to listen.
	readyTimeout = time.Minute
	// A restarted process keeps its ports, because Crossplane may be connecting to them. When its
	// back-off reaches newPortsBackOff, it gets new ones: it may be crashing because a port is in use.
	newPortsBackOff = 16 * time.Second
)

type (
	revision = pkgv1.PackageRevisionWithRuntime
	queue    = workqueue.TypedRateLimitingInterface[reconcile.Request]
)

// A reconciler runs the packages of one kind.
type reconciler struct {
	*Runtime
	newRevision func() revision
	client      client.Client
	// queue of the controller. It also receives the revisions whose process has ended.
	queue queue
}

// Reconcile runs the process of an active package revision, and stops the process of any other.
func (r *reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	pr := r.newRevision()
	err := r.client.Get(ctx, req.NamespacedName, pr)
	if client.IgnoreNotFound(err) != nil {
		return reconcile.Result{}, fmt.Errorf("cannot get package revision: %w", err)
	}
	if kerrors.IsNotFound(err) || meta.WasDeleted(pr) || pr.GetDesiredState() != pkgv1.PackageRevisionActive {
		r.remove(req.Name)
		return reconcile.Result{}, nil
	}

	before, _ := pr.DeepCopyObject().(revision)
	status := conditions.ObservedGenerationPropagationManager{}.For(pr)
	runErr := r.runRevision(ctx, pr)
	if runErr != nil {
		status.MarkConditions(pkgv1.RuntimeUnhealthy().WithMessage(runErr.Error()))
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
	return reconcile.Result{}, runErr
}

// remove stops the process of a revision, if it has one.
func (r *reconciler) remove(revisionName string) {
	r.mu.Lock()
	inst, exists := r.instances[revisionName]
	delete(r.instances, revisionName)
	r.mu.Unlock()
	if exists {
		r.backOff.Reset(revisionName)
		inst.proc.Stop()
	}
}

// runRevision makes sure that a revision has a certificate and a running process. It sets the name of
// the TLS Secret and a function's endpoint in pr's status, which the caller must save.
func (r *reconciler) runRevision(ctx context.Context, pr revision) error {
	// Crossplane installs the package's objects only after the revision names its certificate.
	certDir, err := r.ensureCertificate(ctx, pr)
	if err != nil {
		return fmt.Errorf("cannot create TLS Secret: %w", err)
	}
	inst, err := r.ensureProcess(ctx, pr, certDir)
	if err != nil {
		return err
	}
	f, ok := pr.(*pkgv1.FunctionRevision)
	if !ok {
		return nil // Crossplane does not connect to providers.
	}
	f.Status.Endpoint = inst.Address
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	return inst.proc.WaitForPort(ctx, inst.Address)
}

// ensureProcess returns the instance of a revision. It starts the process unless it is running.
func (r *reconciler) ensureProcess(ctx context.Context, pr revision, certDir string) (inst Instance, err error) {
	r.mu.Lock()
	inst, exists := r.instances[pr.GetName()]
	r.mu.Unlock()
	if exists && !inst.proc.Ended() {
		return inst, nil
	}
	if pr.GetCondition(pkgv1.TypeRevisionHealthy).Status != corev1.ConditionTrue {
		return Instance{}, errors.New("the package's objects are not installed yet")
	}
	if !exists {
		if inst, err = r.newInstance(ctx, pr); err != nil {
			return Instance{}, err
		}
	}
	return r.start(ctx, inst, pr, certDir)
}

// newInstance extracts the program of a revision, and returns an instance without a process.
func (r *reconciler) newInstance(ctx context.Context, pr revision) (Instance, error) {
	ref, err := name.ParseReference(pr.GetResolvedSource(), name.StrictValidation)
	if err != nil {
		return Instance{}, fmt.Errorf("cannot parse package reference: %w", err)
	}
	pkg := path.Base(ref.Context().RepositoryStr())
	command, err := fetch(ctx, ref.Name(), filepath.Join(r.o.Dir, "bin", pr.GetName()))
	return Instance{Package: pkg, Revision: pr.GetName(), LogFile: filepath.Join(r.o.Logs, pkg+".log"), command: command}, err
}

// start starts a process for an instance, and stores and returns the changed instance. Each endpoint
// gets a free port, because the packages do not run in pods with their own IP address.
func (r *reconciler) start(ctx context.Context, inst Instance, pr revision, certDir string) (Instance, error) {
	if r.backOff.IsInBackOffSinceUpdate(inst.Revision, r.backOff.Clock.Now()) {
		return inst, fmt.Errorf("the process has ended and will restart, see %s", inst.LogFile)
	}
	r.backOff.Next(inst.Revision, r.backOff.Clock.Now()) // Each start extends the back-off for the next one.
	if firstStart := inst.proc == nil; firstStart || r.backOff.Get(inst.Revision) >= newPortsBackOff {
		inst.MetricsAddress, inst.HealthAddress, inst.Address = process.FreeAddress(), process.FreeAddress(), process.FreeAddress()
	}

	env := []string{"HOME=" + r.o.Dir, "TLS_SERVER_CERTS_DIR=" + certDir, "METRICS_ADDRESS=" + inst.MetricsAddress, "HEALTH_ADDRESS=" + inst.HealthAddress}
	var args []string
	if _, isFunction := pr.(*pkgv1.FunctionRevision); isFunction {
		args = append([]string{"--address=" + inst.Address}, r.o.FunctionArgs...)
	} else {
		kubeconfig, err := r.o.ProviderKubeconfig(ctx, inst.Package)
		if err != nil {
			return inst, fmt.Errorf("cannot get kubeconfig of %q: %w", inst.Package, err)
		}
		args = r.o.ProviderArgs
		// As in a Pod, a restarted process keeps POD_NAME.
		env = append(env, "KUBECONFIG="+kubeconfig, "POD_NAMESPACE="+r.o.Namespace, "POD_NAME="+inst.Revision, "HTTP_PROXY="+r.o.ProviderProxy)
	}
	proc, err := process.Start(process.Spec{
		Name: inst.Package, Path: inst.command[0], Args: slices.Concat(inst.command[1:], args), Env: env, Dir: r.o.Dir, LogFile: inst.LogFile,
	})
	if err != nil {
		return inst, err
	}
	inst.proc, inst.PID = proc, proc.Pid()
	r.mu.Lock()
	r.instances[inst.Revision] = inst
	r.mu.Unlock()
	go func() {
		<-proc.Done()
		r.queue.Add(reconcile.Request{NamespacedName: client.ObjectKeyFromObject(pr)})
	}()
	return inst, nil
}
