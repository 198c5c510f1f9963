package secretcheck

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/contract"
)

// This file implements rotation.restartOnChange: it restarts workloads whose containers started before
// the Secret last changed. Observe calls decideRestarts, and Update calls restart.
//
// Like kubectl rollout restart, a restart sets an annotation of the Pod template. Its value is the
// version of the Secret, so the workload itself shows whether it was already restarted.
//
// In a normal restart, the status of the workload has these reasons in turn: RestartRequested (a
// restart is due), RolloutInProgress (the annotation is set), RolloutCompleted.

const (
	// quietPeriod is how long the data of a Secret must be unchanged before workloads are restarted.
	quietPeriod = 10 * time.Second
	// restartInterval is the minimum time between two restarts of a workload.
	restartInterval = time.Minute
	// rolloutDeadline is when an incomplete rollout of a StatefulSet or DaemonSet is reported as
	// stuck. A Deployment has its own deadline.
	rolloutDeadline = 10 * time.Minute

	// The annotation is named terdut.ryuvia.com/restart-UID, or restart.terdut.ryuvia.com/NAME if the
	// workload approves the contract by name. The admission policy provider-terdut-writes compares
	// that UID or name with the workload's approval.
	restartAnnotation      = "terdut.ryuvia.com/restart-"
	namedRestartAnnotation = "restart.terdut.ryuvia.com/"
	restartManager         = "provider-terdut-restart"

	eventRestarted event.Reason = "RestartedWorkload"
)

// A restartInput has the inputs for the decision whether one workload is restarted.
type restartInput struct {
	workload

	facts *facts
	// satisfied reports whether the Secret satisfies the contract.
	satisfied bool
	// previous is the status of the workload before this evaluation. Its Time is the last restart.
	previous v1alpha1.RestartStatus
}

// annotation returns the name of the annotation that restarts the workload.
func (r *restartInput) annotation() string {
	id := r.facts.contractID
	if r.lists(v1alpha1.AnnotationApprovedContractName, id.name) {
		return namedRestartAnnotation + id.name
	}
	return restartAnnotation + id.uid
}

// hasCurrentVersion reports whether a Pod or a Pod template is annotated with the Secret's version.
func (r *restartInput) hasCurrentVersion(m metav1.ObjectMeta) bool {
	return m.Annotations[r.annotation()] == connect.Version(r.facts.secret)
}

// A dueRestart is a workload that Update restarts.
type dueRestart struct {
	contract.Workload

	annotation string
}

// decideRestarts decides which workloads are restarted now, and sets the condition WorkloadsCurrent.
func (d *decision) decideRestarts(f *facts, now time.Time) {
	d.secretVersion = connect.Version(f.secret)
	var conditions []condition
	for i, w := range f.workloads {
		if w.err != nil {
			conditions = append(conditions, unreadableWorkload(w.err))
			continue
		}
		// Jobs and CronJobs are never restarted, but a hard-coded user name is reported for them too.
		if isJob := w.selector == nil; isJob && !f.restart.loginKeys.hardCodesUsername(&w.template.Spec) {
			continue
		}
		r := restartInput{workload: w, facts: f, satisfied: d.satisfied.status == corev1.ConditionTrue}
		if s := statusOf(f.previous.WorkloadStatuses, w.Workload); s != nil && s.Restart != nil {
			r.previous = *s.Restart
		}
		reason := r.decide(now)
		if reason == contract.ReasonRestartRequested && r.canRestartNow(now) {
			d.restarts = append(d.restarts, dueRestart{Workload: w.Workload, annotation: r.annotation()})
		}
		d.workloads[i].Restart = &v1alpha1.RestartStatus{Reason: reason, Time: r.previous.Time}
		conditions = append(conditions, restartCondition(reason))
	}
	current := worst(conditions)
	if current == passed {
		current.reason = contract.ReasonNoRestartNeeded
	}
	d.conditions[v1alpha1.TypeWorkloadsCurrent] = current
}

func restartCondition(r contract.Reason) condition {
	switch r {
	case contract.ReasonNoRestartNeeded, contract.ReasonRolloutCompleted:
		return condition{corev1.ConditionTrue, r}
	case contract.ReasonWorkloadReadFailed, contract.ReasonRestartNotPermitted:
		return unknown(r)
	}
	return failed(r)
}

// decide returns the reason for the status of the workload.
func (r *restartInput) decide(now time.Time) contract.Reason {
	switch {
	case denied(r.podsErr):
		return contract.ReasonRestartNotPermitted
	case r.podsErr != nil || r.facts.contractIDErr != nil || r.facts.restart.readErr != nil:
		return contract.ReasonWorkloadReadFailed
	}
	oldRunning, oldTerminating := r.outdatedPods()
	keys := r.facts.restart.loginKeys
	switch {
	case oldRunning && keys.hardCodesOtherRole(&r.template.Spec):
		// The old Pods can still log in. New ones would use the password with the wrong user name.
		return contract.ReasonRestartWouldBreakLogin
	case !oldRunning && keys.hardCodesUsername(&r.template.Spec):
		// No restart is due, but warn that a rotation changes the user name.
		return contract.ReasonFixedUsername
	}

	state, templateHasVersion := r.rolloutState(now), r.hasCurrentVersion(r.template.ObjectMeta)
	switch {
	case oldRunning && !templateHasVersion:
		return r.reasonBeforeRestart(state, now)
	case templateHasVersion || oldTerminating: // Old Pods also terminate without a restart, as after a new release.
		return r.progress(state, oldTerminating)
	}
	return contract.ReasonNoRestartNeeded
}

// progress returns the reason for a workload whose old Pods are being replaced, or have been.
func (r *restartInput) progress(state rollout, oldTerminating bool) contract.Reason {
	// A completed rollout stays completed if a Pod becomes unavailable later.
	completed := state == rolloutCompleted || r.previous.Reason == contract.ReasonRolloutCompleted
	switch {
	case completed && !oldTerminating:
		return contract.ReasonRolloutCompleted
	case state == rolloutFailed:
		return contract.ReasonRolloutStuck
	}
	return contract.ReasonRolloutInProgress
}

// reasonBeforeRestart returns the reason for a workload that runs with old values, and whose Pod
// template lacks the Secret's version. It is the first obstacle to a restart, or else
// RestartRequested.
func (r *restartInput) reasonBeforeRestart(state rollout, now time.Time) contract.Reason {
	switch {
	case !r.satisfied || r.facts.restart.usesInvalidSecret(r.workload):
		return contract.ReasonContractNotSatisfied
	case !r.rollingUpdate && !r.allowsRecreate():
		return contract.ReasonUnsupportedRolloutStrategy
	case !r.facts.contractID.approvedBy(r.workload):
		return contract.ReasonRestartNotApproved
	case state == rolloutReplacing:
		return contract.ReasonRolloutInProgress
	case r.lastRestartWasForCurrentData():
		// The provider restarts a workload only once for each change of the data. Otherwise it would
		// replace Pods for ever if a controller keeps reverting the annotation.
		if state == rolloutFailed {
			return contract.ReasonRolloutStuck
		}
		return contract.ReasonRestartReverted
	case !r.facts.restart.loginVerified && !r.tooEarly(now): // Reported only once it delays the restart.
		return contract.ReasonLoginNotVerified
	}
	return contract.ReasonRestartRequested
}

// lastRestartWasForCurrentData reports whether the status records a restart for the current data of
// the Secret. The provider waits quietPeriod after a change, so such a restart is at least
// quietPeriod after changedAt.
func (r *restartInput) lastRestartWasForCurrentData() bool {
	lastRestart := r.previous.Time
	return lastRestart != nil && lastRestart.Sub(r.facts.changedAt.Time) >= quietPeriod
}

// tooEarly reports whether a restart must still wait for quietPeriod or restartInterval.
func (r *restartInput) tooEarly(now time.Time) bool {
	lastRestart := r.previous.Time
	changedRecently := now.Sub(r.facts.changedAt.Time) < quietPeriod
	restartedRecently := lastRestart != nil && now.Sub(lastRestart.Time) < restartInterval
	return changedRecently || restartedRecently
}

// canRestartNow reports whether a requested restart happens in this reconcile.
//
// An earlier reconcile must have stored RestartRequested, because the status write after the restart
// can fail. The status could then still have RolloutCompleted from the previous restart, and progress
// would report the new rollout as completed.
func (r *restartInput) canRestartNow(now time.Time) bool {
	requestStored := r.previous.Reason == contract.ReasonRestartRequested
	return requestStored && !r.tooEarly(now) && r.facts.restart.loginVerified
}

// allowsRecreate reports whether the owner of a Deployment accepts the downtime of a restart.
func (r *restartInput) allowsRecreate() bool {
	d, ok := r.object.(*appsv1.Deployment)
	return ok && !d.Spec.Paused && d.Annotations[v1alpha1.AnnotationAllowRecreate] == enabled
}

// rolloutState returns the state of the rollout. StatefulSets and DaemonSets do not report
// failures, so their incomplete rollout counts as failed after rolloutDeadline.
func (r *restartInput) rolloutState(now time.Time) rollout {
	reportsFailure := r.Kind == "Deployment" || r.Kind == argoRollout.Kind
	lastRestart, changedAt := r.previous.Time, r.facts.changedAt.Time
	overdue := lastRestart != nil && now.Sub(lastRestart.Time) > rolloutDeadline && now.Sub(changedAt) > rolloutDeadline
	if overdue && !reportsFailure && r.state != rolloutCompleted {
		return rolloutFailed
	}
	return r.state
}

// outdatedPods reports whether Pods with old values of the Secret are running, or are terminating.
func (r *restartInput) outdatedPods() (running, terminating bool) {
	for i := range r.pods {
		p := &r.pods[i]
		if !r.hasCurrentVersion(p.ObjectMeta) && hasOldValues(p, r.facts.secret, r.facts.changedAt) {
			running = running || p.DeletionTimestamp == nil
			terminating = terminating || p.DeletionTimestamp != nil
		}
	}
	return running, terminating
}

// restart restarts the workloads that Observe has chosen. A failed restart does not stop the others.
func (e *external) restart(ctx context.Context, mg *v1alpha1.SecretCheck) error {
	if len(e.decision.restarts) == 0 {
		return nil
	}
	name, version := mg.Spec.ForProvider.SecretRef.Name, e.decision.secretVersion
	s, err := e.secrets.Object(ctx, types.NamespacedName{Namespace: mg.Namespace, Name: name})
	if err != nil {
		return err
	}
	if s == nil || connect.Version(s) != version {
		return nil // The Secret has changed since Observe. The next reconcile decides again.
	}
	var errs []error
	for _, w := range e.decision.restarts {
		// The provider applies only the annotation. It belongs to this contract, so it is safe to take
		// it over from other field managers, such as kubectl rollout undo.
		u := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": w.APIVersion, "kind": w.Kind, "metadata": map[string]any{"namespace": mg.Namespace, "name": w.Name},
			"spec": map[string]any{"template": map[string]any{"metadata": map[string]any{
				"annotations": map[string]any{w.annotation: version},
			}}},
		}}
		err := e.kube.Apply(ctx, client.ApplyConfigurationFromUnstructured(u), client.FieldOwner(restartManager), client.ForceOwnership)
		countMutation(operationRestart, err)
		if err != nil {
			errs = append(errs, fmt.Errorf("cannot restart %s %q: %w", w.Kind, w.Name, err))
			continue
		}
		now := metav1.NewTime(e.now().Truncate(time.Second))
		if s := statusOf(mg.Status.AtProvider.WorkloadStatuses, w.Workload); s != nil {
			s.Restart = &v1alpha1.RestartStatus{Reason: contract.ReasonRolloutInProgress, Time: &now}
		}
		e.recorder.Event(mg, event.Normal(eventRestarted, fmt.Sprintf("Restarted %s %q, because the data of Secret %q has changed.", w.Kind, w.Name, name)))
	}
	return errors.Join(errs...)
}

// changePending reports whether a workload waits for variables or its restart, or is being restarted.
func changePending(c *v1alpha1.SecretCheck) bool {
	pending := []contract.Reason{
		contract.ReasonRestartRequested, contract.ReasonRolloutInProgress, contract.ReasonLoginNotVerified, contract.ReasonContractNotSatisfied,
	}
	return slices.ContainsFunc(c.Status.AtProvider.WorkloadStatuses, func(s v1alpha1.WorkloadStatus) bool {
		injecting := s.Injection != nil && s.Injection.Reason == contract.ReasonInjectionRequested
		return injecting || (s.Restart != nil && slices.Contains(pending, s.Restart.Reason))
	})
}
