package secretcheck

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/contract"
)

// This file is the first step of Observe: it reads the objects that a contract refers to.

const kindExternalSecret = "ExternalSecret"

// facts are everything that one evaluation depends on.
type facts struct {
	// specResult is the result of validating the contract itself, and granted reports whether the
	// contract is allowed to check the Secret. If one of them fails, nothing else is read.
	specResult contract.Result
	granted    bool

	secret         *corev1.Secret
	noSecretReason contract.Reason // Why secret is nil.
	// changedAt is when the data of the Secret last changed.
	changedAt metav1.Time

	externalSecrets    []unstructured.Unstructured
	externalSecretsErr error

	workloads []workload

	// contractID is what a workload must list in an annotation before the provider changes it. It is
	// read only for restarts and injection.
	contractID    contractID
	contractIDErr error

	// previous is the status before this evaluation. sameSpec is false if the spec has changed since.
	previous v1alpha1.ContractObservation
	sameSpec bool

	// restart is nil unless the Secret exists and rotation.restartOnChange is set.
	restart *restartFacts
}

// A workload is a workload of the contract, with its pod template or the error from reading it.
type workload struct {
	contract.Workload
	podController

	object client.Object
	err    error

	// pods are read only for restarts.
	pods    []corev1.Pod
	podsErr error
}

// lists reports whether an annotation of the workload, a list separated by spaces, contains a word.
func (w workload) lists(annotation, word string) bool {
	return slices.Contains(strings.Fields(w.object.GetAnnotations()[annotation]), word)
}

// gather reads the facts. It fails only if it cannot read the SecretAccessGrants or the Secret. Other
// errors are stored in the facts, so that the remaining checks still run.
func (e *external) gather(ctx context.Context, mg *v1alpha1.SecretCheck, spec contract.Spec) (facts, error) {
	f := facts{
		specResult: spec.Check(e.externalSecretVersions),
		previous:   mg.Status.AtProvider.ContractObservation,
		sameSpec:   mg.GetCondition(v1alpha1.TypeSatisfied).ObservedGeneration == mg.Generation,
	}
	if !f.specResult.SpecValid {
		return f, nil
	}
	var err error
	if f.granted, err = e.granted(ctx, mg, spec); err != nil {
		return f, err
	}
	if !f.granted {
		return f, nil
	}

	f.secret, err = e.secrets.Object(ctx, types.NamespacedName{Namespace: mg.Namespace, Name: spec.SecretRef.Name})
	switch {
	case denied(err):
		f.noSecretReason = contract.ReasonSecretAccessDenied
	case err != nil:
		return f, err
	case f.secret == nil:
		f.noSecretReason = contract.ReasonSecretNotFound
	default:
		f.changedAt = e.changes.track(mg, f.secret, e.now())
	}

	if spec.ExternalSecretRef.Name != "" {
		l := &unstructured.UnstructuredList{}
		l.SetAPIVersion(spec.ExternalSecretRef.APIVersion)
		l.SetKind(kindExternalSecret + "List")
		f.externalSecretsErr = e.live.List(ctx, l, client.InNamespace(mg.Namespace))
		f.externalSecrets = l.Items
		logUnexpected(ctx, f.externalSecretsErr, "cannot list ExternalSecrets")
	}
	for _, ref := range spec.WorkloadRefs {
		f.workloads = append(f.workloads, e.getWorkload(ctx, mg.Namespace, ref))
	}
	if spec.Rotation.RestartOnChange || spec.Injection.Mode == contract.InjectionEnvVars {
		f.contractID, f.contractIDErr = e.getContractID(ctx, mg, f.workloads)
		if f.contractIDErr != nil {
			ctrl.LoggerFrom(ctx).Error(f.contractIDErr, "cannot decide about changes of workloads")
		}
	}
	if spec.Rotation.RestartOnChange && f.secret != nil {
		f.restart = e.gatherRestart(ctx, mg, f.secret)
		for i, w := range f.workloads {
			f.workloads[i].pods, f.workloads[i].podsErr = e.listPods(ctx, w)
			logUnexpected(ctx, f.workloads[i].podsErr, "cannot list Pods", "kind", w.Kind, "name", w.Name)
		}
	}
	return f, nil
}

func (e *external) getWorkload(ctx context.Context, namespace string, ref contract.Workload) workload {
	w := workload{Workload: ref, object: workloadObjects[ref.Kind]()}
	w.err = e.live.Get(ctx, types.NamespacedName{Namespace: namespace, Name: ref.Name}, w.object)
	if argo, ok := w.object.(*unstructured.Unstructured); ok && w.err == nil {
		w.podController, w.err = podControllerOfArgo(argo)
	} else {
		w.podController = podControllerOf(w.object)
	}
	logUnexpected(ctx, w.err, "cannot get workload", "kind", ref.Kind, "name", ref.Name)
	return w
}

// logUnexpected logs an error, unless the reason of a condition fully explains it.
func logUnexpected(ctx context.Context, err error, message string, keysAndValues ...any) {
	if err != nil && !denied(err) && !notFound(err) {
		ctrl.LoggerFrom(ctx).Error(err, message, keysAndValues...)
	}
}

func denied(err error) bool { return kerrors.IsForbidden(err) || kerrors.IsUnauthorized(err) }

// notFound reports whether the object or its kind does not exist.
func notFound(err error) bool { return meta.IsNoMatchError(err) || kerrors.IsNotFound(err) }
