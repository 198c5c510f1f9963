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
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/contract"
	"github.com/ryuvia/provider-terdut/internal/contract/consume"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
)

// This file implements rotation.restartOnChange: it restarts workloads whose containers started before
// the Secret last changed. Observe calls decideRestarts, and Update calls restart.

const (
	// settleTime is how long the data of a Secret must be unchanged before workloads are restarted.
	settleTime = 10 * time.Second
	// After a change of a Secret, the kubelet can start a container of an existing Pod with the
	// previous environment variables for startTime, and with previous files for fileUpdateTime.
	startTime      = 5 * time.Second
	fileUpdateTime = 2 * time.Minute
	// restartInterval is the minimum time between two restarts of a workload.
	restartInterval = time.Minute
	// rolloutDeadline is when an incomplete rollout of a StatefulSet or DaemonSet is reported as
	// stuck. A Deployment has its own deadline.
	rolloutDeadline = 10 * time.Minute
	// restartPoll is the minimum poll interval while a workload waits for its restart or is being
	// restarted.
	restartPoll = 5 * time.Second

	// restartAnnotation is the prefix of a Pod template annotation whose name ends in the
	// contract's UID. Its value is the version of the Secret that the workload was restarted for.
	// The admission policy provider-terdut-writes allows the provider to change nothing else of a
	// workload.
	restartAnnotation = "terdut.ryuvia.com/restart-"
	// namedRestartAnnotation is the prefix for a contract that is approved by name, because the policy
	// cannot look up its UID.
	namedRestartAnnotation = "restart.terdut.ryuvia.com/"
	// restartManager is the field manager of that annotation.
	restartManager = "provider-terdut-restart"

	eventRestarted event.Reason = "RestartedWorkload"
)

// restartFacts are the facts that are needed only for restarts.
type restartFacts struct {
	// created is true if the data has not changed since the Secret was created.
	created bool
	// loginVerified is false while a PGDatabase or PGLogin has not logged in with this version of
	// the Secret.
	loginVerified bool
	// loginKeys are empty unless a rotation changes the user name in the Secret.
	loginKeys loginKeys
	// invalid has Secrets by workload, see invalidSecrets.
	invalid map[string][]string
	// readErr is set if other contracts, PGDatabases or PGLogins cannot be read.
	readErr error
}

// gatherRestart also reads the Pods of the workloads. Errors are facts, because Satisfied does not
// depend on restarts.
func (e *external) gatherRestart(ctx context.Context, mg *v1alpha1.SecretCheck, f *facts) *restartFacts {
	databases, logins, loginErr := e.listLogins(ctx, mg.Namespace)
	invalid, othersErr := e.invalidSecrets(ctx, mg)
	r := &restartFacts{
		created: f.changedAt.Equal(&f.secret.CreationTimestamp), invalid: invalid,
		loginVerified: loginVerified(f.secret, databases, logins), loginKeys: loginKeysOf(f.secret, databases, logins),
	}
	if r.readErr = errors.Join(loginErr, othersErr); r.readErr != nil {
		ctrl.LoggerFrom(ctx).Error(r.readErr, "cannot decide about restarts")
	}
	for i := range f.workloads {
		w := &f.workloads[i]
		if w.err != nil || w.selector == nil {
			continue
		}
		selector, err := metav1.LabelSelectorAsSelector(w.selector)
		if err != nil {
			w.podsErr = err
			continue
		}
		l := &corev1.PodList{}
		w.podsErr = e.live.List(ctx, l, client.InNamespace(mg.Namespace), client.MatchingLabelsSelector{Selector: selector})
		w.pods = slices.DeleteFunc(l.Items, func(p corev1.Pod) bool { return !controls(w.object, &p) })
	}
	return r
}

// listLogins returns the objects of a namespace that can check the login with a Secret.
func (e *external) listLogins(ctx context.Context, ns string) ([]postgresqlv1alpha1.PGDatabase, []postgresqlv1alpha1.PGLogin, error) {
	databases, logins := &postgresqlv1alpha1.PGDatabaseList{}, &postgresqlv1alpha1.PGLoginList{}
	for _, l := range []client.ObjectList{databases, logins} {
		if err := e.live.List(ctx, l, client.InNamespace(ns)); err != nil && !notServed(err) {
			return nil, nil, fmt.Errorf("cannot list PGDatabases and PGLogins: %w", err)
		}
	}
	return databases.Items, logins.Items, nil
}

// loginVerified returns false if a PGDatabase or PGLogin checks the login with a Secret, and has not
// logged in with this version of it. Its condition alone can be about the previous password, for
// example while the server does not respond.
func loginVerified(s *corev1.Secret, databases []postgresqlv1alpha1.PGDatabase, logins []postgresqlv1alpha1.PGLogin) bool {
	verified := func(check *postgresqlv1alpha1.LoginCheck, version string, c xpv2.Condition) bool {
		checksSecret := check != nil && check.SecretRef.Name == s.Name
		return !checksSecret || (version == connect.Version(s) && c.Status == corev1.ConditionTrue)
	}
	const t = postgresqlv1alpha1.TypeLoginVerified
	for i := range databases {
		d := &databases[i]
		if !verified(d.Spec.ForProvider.LoginCheck, d.Status.AtProvider.LoginVerifiedSecret, d.GetCondition(t)) {
			return false
		}
	}
	for i := range logins {
		l := &logins[i]
		if !verified(l.Spec.ForProvider.LoginCheck, l.Status.AtProvider.LoginVerifiedSecret, l.GetCondition(t)) {
			return false
		}
	}
	return true
}

// invalidSecrets returns the Secrets that other contracts report as missing, invalid or unusable, for
// each workload that they name. The keys are those of index.WorkloadKey.
func (e *external) invalidSecrets(ctx context.Context, mg *v1alpha1.SecretCheck) (map[string][]string, error) {
	l := &v1alpha1.SecretCheckList{}
	if err := e.live.List(ctx, l, client.InNamespace(mg.Namespace)); err != nil {
		return nil, fmt.Errorf("cannot list SecretChecks: %w", err)
	}
	out := map[string][]string{}
	for i := range l.Items {
		o := &l.Items[i]
		invalid := o.GetCondition(v1alpha1.TypeSecretExists).Status == corev1.ConditionFalse || o.GetCondition(v1alpha1.TypeKeysValid).Status == corev1.ConditionFalse
		if o.Name == mg.Name || o.DeletionTimestamp != nil {
			continue
		}
		for _, w := range o.Spec.ForProvider.WorkloadRefs {
			s := statusOf(o.Status.AtProvider.WorkloadStatuses, w)
			breaksLogin := s != nil && s.Restart != nil && s.Restart.Reason == contract.ReasonRestartWouldBreakLogin
			if !invalid && !breaksLogin {
				continue
			}
			key := index.WorkloadKey(w.Kind, w.Name)
			out[key] = append(out[key], o.Spec.ForProvider.SecretRef.Name)
		}
	}
	return out, nil
}

// A restart decides about one workload.
type restart struct {
	*facts
	workload

	target consume.Target
	// previous is the previous result.
	previous v1alpha1.RestartStatus
	// version identifies the Secret.
	version   string
	satisfied bool
}

// annotation returns the annotation of the Pod template with which the contract restarts the workload.
func (r *restart) annotation() string {
	if r.lists(v1alpha1.AnnotationApprovedContractName, r.contractName) {
		return namedRestartAnnotation + r.contractName
	}
	return restartAnnotation + r.contract
}

// A dueRestart is a workload that Update restarts.
type dueRestart struct {
	contract.Workload

	annotation string
}

// decideRestarts decides which workloads are restarted now, and reports the others.
func (v *decision) decideRestarts(spec contract.Spec, f *facts, now time.Time) {
	v.version = connect.Version(f.secret)
	var conditions []condition
	for i, w := range f.workloads {
		switch {
		case w.err != nil:
			conditions = append(conditions, unreadableWorkload(w.err))
			continue
		case w.selector == nil && !f.restart.loginKeys.fixedUsername(&w.template.Spec, spec.Secret):
			continue // There are no Pods that can be replaced.
		}
		r := restart{
			facts: f, workload: w, target: consume.Target{Secret: spec.Secret},
			version: v.version, satisfied: v.satisfied.status == corev1.ConditionTrue,
		}
		if s := statusOf(f.last.WorkloadStatuses, w.Workload); s != nil && s.Restart != nil {
			r.previous = *s.Restart
		}
		reason := r.decide(now)
		if reason == contract.ReasonNone {
			v.restarts = append(v.restarts, dueRestart{Workload: w.Workload, annotation: r.annotation()})
			reason = contract.ReasonRestartRequested
		}
		v.workloads[i].Restart = &v1alpha1.RestartStatus{Reason: reason, Time: r.previous.Time}
		conditions = append(conditions, restartCondition(reason))
	}
	v.conditions[v1alpha1.TypeWorkloadsCurrent] = combine(conditions)
	if v.conditions[v1alpha1.TypeWorkloadsCurrent].status == corev1.ConditionTrue {
		v.conditions[v1alpha1.TypeWorkloadsCurrent] = restartCondition(contract.ReasonNoRestartNeeded)
	}
}

func restartCondition(r contract.Reason) condition {
	switch r {
	case contract.ReasonNoRestartNeeded, contract.ReasonRolloutCompleted:
		return condition{corev1.ConditionTrue, r}
	case contract.ReasonWorkloadReadFailed, contract.ReasonRestartNotPermitted:
		return unknown(r)
	}
	return condition{corev1.ConditionFalse, r}
}

// decide returns ReasonNone if the workload must be restarted now. Everything that it depends on is
// in the workload, its Pods and the Secret, so that a restart of the provider does not restart
// workloads. The previous status is only needed for the limits.
func (r *restart) decide(now time.Time) contract.Reason {
	switch {
	case denied(r.podsErr):
		return contract.ReasonRestartNotPermitted
	case r.podsErr != nil || r.contractErr != nil || r.restart.readErr != nil:
		return contract.ReasonWorkloadReadFailed
	}
	state := r.rollout(now)
	old, terminating := r.outdated()
	switch keys := r.restart.loginKeys; {
	case old && keys.wrongUsername(&r.template.Spec, r.target.Secret):
		return contract.ReasonRestartWouldBreakLogin
	case !old && keys.fixedUsername(&r.template.Spec, r.target.Secret):
		return contract.ReasonFixedUsername
	}
	if restarted := r.template.Annotations[r.annotation()] == r.version; restarted || !old {
		switch {
		case !restarted && !terminating:
			return contract.ReasonNoRestartNeeded
		// A completed rollout stays completed when a Pod is unavailable later.
		case !terminating && (state == rolloutCompleted || r.previous.Reason == contract.ReasonRolloutCompleted):
			return contract.ReasonRolloutCompleted
		case state == rolloutFailed:
			return contract.ReasonRolloutStuck
		}
		return contract.ReasonRolloutInProgress
	}

	return r.obstacle(state, now)
}

// obstacle returns why a workload with old values is not restarted now, or ReasonNone.
func (r *restart) obstacle(state rollout, now time.Time) contract.Reason {
	// There is one restart for each change of the data. Otherwise the provider and a controller that
	// reverts the restart would replace Pods for ever. A restart within settleTime was for earlier data.
	attempted := r.previous.Time != nil && r.previous.Time.Sub(r.changedAt.Time) >= settleTime
	switch {
	case !r.satisfied || r.usesInvalidSecret():
		return contract.ReasonContractNotSatisfied
	case !r.rollingUpdate && !r.allowsRecreate():
		return contract.ReasonUnsupportedRolloutStrategy
	case !r.approves(r.facts):
		return contract.ReasonRestartNotApproved
	case state == rolloutReplacing:
		return contract.ReasonRolloutInProgress
	case attempted && state == rolloutFailed:
		return contract.ReasonRolloutStuck
	case attempted:
		return contract.ReasonRestartReverted
	case now.Sub(r.changedAt.Time) < settleTime, r.previous.Time != nil && now.Sub(r.previous.Time.Time) < restartInterval:
		return contract.ReasonRestartRequested
	case !r.restart.loginVerified:
		return contract.ReasonLoginNotVerified
	// The status has the request before the restart. So a result of an earlier restart cannot be
	// mistaken for that of this one.
	case r.previous.Reason != contract.ReasonRestartRequested:
		return contract.ReasonRestartRequested
	}
	return contract.ReasonNone
}

// allowsRecreate reports whether the owner of a Deployment accepts the downtime of a restart.
func (r *restart) allowsRecreate() bool {
	d, ok := r.object.(*appsv1.Deployment)
	return ok && !d.Spec.Paused && d.Annotations[v1alpha1.AnnotationAllowRecreate] == enabled
}

// usesInvalidSecret reports whether new Pods would get another Secret that is missing or invalid.
func (r *restart) usesInvalidSecret() bool {
	return slices.ContainsFunc(r.restart.invalid[index.WorkloadKey(r.Kind, r.Name)], func(secret string) bool {
		return len(consume.Uses(&r.template.Spec, consume.Target{Secret: secret})) > 0
	})
}

// rollout returns the state of the workload. StatefulSets and DaemonSets do not report that a
// rollout does not proceed.
func (r *restart) rollout(now time.Time) rollout {
	if _, reports := r.object.(*appsv1.Deployment); reports || r.state == rolloutCompleted || r.previous.Time == nil {
		return r.state
	}
	// The last restart can have been for an earlier change.
	if now.Sub(r.previous.Time.Time) > rolloutDeadline && now.Sub(r.changedAt.Time) > rolloutDeadline {
		return rolloutFailed
	}
	return r.state
}

// outdated reports whether Pods run with old values of the Secret, and whether such Pods are
// terminating.
func (r *restart) outdated() (running, terminating bool) {
	for i := range r.pods {
		p := &r.pods[i]
		switch {
		case p.Annotations[r.annotation()] == r.version || !r.startedBefore(p): // The Pod has the current values.
		case p.DeletionTimestamp != nil:
			terminating = true
		default:
			running = true
		}
	}
	return running, terminating
}

// startedBefore reports whether a container can have read the Secret before the last change of the
// data, and needs a restart to use the current data.
func (r *restart) startedBefore(p *corev1.Pod) bool {
	if p.Status.Phase == corev1.PodFailed || p.Status.Phase == corev1.PodSucceeded {
		return false
	}
	states := map[string]corev1.ContainerState{}
	for _, s := range slices.Concat(p.Status.ContainerStatuses, p.Status.InitContainerStatuses) {
		states[s.Name] = s.State
	}
	for _, c := range slices.Concat(p.Spec.InitContainers, p.Spec.Containers) {
		var started metav1.Time
		switch s := states[c.Name]; {
		case s.Running != nil:
			started = s.Running.StartedAt
		case consume.RunsOnce(&p.Spec, c) && s.Terminated != nil && s.Terminated.ExitCode == 0:
			started = s.Terminated.StartedAt
		default:
			continue // It reads the current data when it starts.
		}
		if slices.ContainsFunc(consume.ContainerUses(&p.Spec, c, r.target), func(u consume.Use) bool {
			readsOnlyAtStart := u.NeedsRestart || !consume.ReloadsFiles(p, c, r.target.Secret)
			return readsOnlyAtStart && !started.After(r.changedAt.Add(r.delay(p, u.Form)))
		}) {
			return true
		}
	}
	return false
}

// delay returns for how long after the change a container can start with previous data.
func (r *restart) delay(p *corev1.Pod, form string) time.Duration {
	switch {
	case r.restart.created || !p.CreationTimestamp.Before(&r.changedAt):
		return 0
	case form == consume.FormEnv || form == consume.FormEnvFrom:
		return startTime
	}
	return fileUpdateTime
}

// restart restarts the workloads that are due, also if another one cannot be restarted. The Secret
// can have changed since Observe. The next reconcile then decides again.
func (e *external) restart(ctx context.Context, mg *v1alpha1.SecretCheck) error {
	name := mg.Spec.ForProvider.SecretRef.Name
	due := e.decision
	if len(due.restarts) == 0 {
		return nil
	}
	s, err := e.secrets.Object(ctx, types.NamespacedName{Namespace: mg.Namespace, Name: name})
	if err != nil || s == nil || connect.Version(s) != due.version {
		return err
	}
	var errs []error
	for _, w := range due.restarts {
		// No other field is applied, so that nothing else changes. The annotation has the name of the
		// contract, so it is safe to take it over from other managers, for example from kubectl
		// rollout undo.
		u := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": w.APIVersion, "kind": w.Kind, "metadata": map[string]any{"namespace": mg.Namespace, "name": w.Name},
			"spec": map[string]any{"template": map[string]any{"metadata": map[string]any{
				"annotations": map[string]any{w.annotation: due.version},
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

// restarting reports whether a workload waits for variables or its restart, or is being restarted.
// No watch reports the progress.
func restarting(c *v1alpha1.SecretCheck) bool {
	pending := []contract.Reason{
		contract.ReasonRestartRequested, contract.ReasonRolloutInProgress, contract.ReasonLoginNotVerified, contract.ReasonContractNotSatisfied,
	}
	return slices.ContainsFunc(c.Status.AtProvider.WorkloadStatuses, func(s v1alpha1.WorkloadStatus) bool {
		injecting := s.Injection != nil && s.Injection.Reason == contract.ReasonInjectionRequested
		return injecting || s.Restart != nil && slices.Contains(pending, s.Restart.Reason)
	})
}
