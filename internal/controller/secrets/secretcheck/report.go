package secretcheck

import (
	"cmp"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// This file is the last step of Observe: it writes a decision to the status, and sends events.

const (
	eventReady  event.Reason = "ContractReady"
	eventFailed event.Reason = "SecretValidationFailed"
)

// conditionTypes has the condition of each check. Satisfied combines them.
var conditionTypes = []xpv2.ConditionType{
	v1alpha1.TypeSecretExists, v1alpha1.TypeKeysValid, v1alpha1.TypeExternalSecretReady,
	v1alpha1.TypeWorkloadsConfigured, v1alpha1.TypeRotationPolicySatisfied, v1alpha1.TypeWorkloadsCurrent,
}

// maxFindings limits each list of findings in the status. The counts are not limited.
const maxFindings = 64

// debounceTime is the minimum time between two status writes for a Secret that changes without new
// findings. Each write also updates the SecretContract, and Crossplane throttles composites that
// change too often.
const debounceTime = 10 * time.Second

// report writes conditions, status and events. granted reports whether the contract is known to be
// allowed to check the Secret. gatherErr is the error from reading the objects. If it is set, the
// conditions of d are Unknown, and there are no new findings.
func (e *external) report(mg *v1alpha1.SecretCheck, d decision, granted bool, gatherErr error) {
	satisfiedBefore, before := mg.GetCondition(v1alpha1.TypeSatisfied), mg.Status.AtProvider
	switch {
	case gatherErr == nil:
		mg.Status.AtProvider = e.debounce(before, d.observation(mg, e.now()))
	case !granted:
		// The previous findings reveal something about the Secret, so only a granted contract keeps them.
		mg.Status.AtProvider = v1alpha1.SecretCheckObservation{ContractGeneration: before.ContractGeneration}
		mg.Status.AtProvider.CheckRequest = before.CheckRequest
	}

	for _, t := range conditionTypes {
		c := d.conditions[t]
		setup.Mark(mg, setup.Condition(t, c.status, reasonOf(c), d.message(mg, c.reason)))
	}
	reason, message := reasonOf(d.satisfied), d.message(mg, d.satisfied.reason)
	setup.Mark(mg, setup.Condition(v1alpha1.TypeSatisfied, d.satisfied.status, reason, message))
	if d.satisfied.status == corev1.ConditionTrue {
		setup.Mark(mg, xpv2.Available())
	} else {
		setup.Mark(mg, setup.NotReady(reason, message))
	}

	sameViolations := equality.Semantic.DeepEqual(before.Violations, mg.Status.AtProvider.Violations)
	changed := satisfiedBefore.Status != d.satisfied.status || satisfiedBefore.Reason != reason || !sameViolations
	switch {
	case d.satisfied.status == corev1.ConditionTrue && satisfiedBefore.Status != corev1.ConditionTrue:
		e.recorder.Event(mg, event.Normal(eventReady, message))
	case d.satisfied.status == corev1.ConditionFalse && changed:
		e.recorder.Event(mg, event.Event{Type: event.TypeWarning, Reason: eventFailed, Message: message})
	}
}

// reasonOf returns the reason for the API, which must not be empty.
func reasonOf(c condition) xpv2.ConditionReason { return cmp.Or(c.reason, setup.ReasonUnknown) }

// debounce returns the observation for the status: the stored one, or the fresh one from this
// reconcile. It keeps the stored one where it can, because an unchanged status is not written.
func (e *external) debounce(stored, fresh v1alpha1.SecretCheckObservation) v1alpha1.SecretCheckObservation {
	if equalExceptLastCheckedTime(stored, fresh) {
		return stored
	}
	writtenRecently := stored.LastCheckedTime != nil && e.now().Sub(stored.LastCheckedTime.Time) < debounceTime
	if writtenRecently && sameFindings(stored, fresh) {
		// Postpone the fresh observation. NextCheckTime schedules the reconcile that writes it.
		next := ptr.To(metav1.NewTime(stored.LastCheckedTime.Add(debounceTime)))
		if fresh.NextCheckTime != nil && fresh.NextCheckTime.Before(next) {
			next = fresh.NextCheckTime
		}
		stored.NextCheckTime = next
		return stored
	}
	return fresh
}

func equalExceptLastCheckedTime(a, b v1alpha1.SecretCheckObservation) bool {
	a.LastCheckedTime, b.LastCheckedTime = nil, nil
	return equality.Semantic.DeepEqual(a, b)
}

// sameFindings reports whether two observations differ at most in the times of the checks and in the
// version of the Secret.
func sameFindings(a, b v1alpha1.SecretCheckObservation) bool {
	findings := func(o *v1alpha1.SecretCheckObservation) *v1alpha1.SecretCheckObservation {
		c := o.DeepCopy()
		c.LastCheckedTime, c.NextCheckTime = nil, nil
		if c.ObservedSecret != nil {
			c.ObservedSecret.ResourceVersion, c.ObservedSecret.DataChangedTime = "", nil
		}
		return c
	}
	return equality.Semantic.DeepEqual(findings(&a), findings(&b))
}

// observation converts the decision to status.atProvider.
func (d decision) observation(mg *v1alpha1.SecretCheck, now time.Time) v1alpha1.SecretCheckObservation {
	o := v1alpha1.SecretCheckObservation{ContractGeneration: mg.Spec.ForProvider.ContractGeneration}
	o.CheckRequest = mg.Spec.ForProvider.CheckRequest
	o.LastCheckedTime = ptr.To(metav1.NewTime(now.Truncate(time.Second)))
	o.ObservedSecret = d.secret
	o.WorkloadStatuses = d.workloads
	if !d.nextChange.IsZero() {
		// The API stores whole seconds. Round up, because nothing changes before this time.
		o.NextCheckTime = ptr.To(metav1.NewTime(d.nextChange.Add(time.Second - 1).Truncate(time.Second)))
	}
	missing, r := d.result.Missing(), d.result
	o.MissingKeys, o.MissingKeyCount = first(missing, maxFindings), int32(len(missing))
	o.Violations, o.ViolationCount = first(r.Violations, maxFindings), int32(len(r.Violations))
	o.Warnings = first(r.Warnings, maxFindings)
	o.Certificates = first(r.Certificates, maxFindings)
	o.Truncated = max(len(r.Violations), len(r.Warnings), len(r.Certificates)) > maxFindings
	for _, w := range d.workloads {
		o.Truncated = o.Truncated || int(w.FindingCount) > len(w.Findings) || int(w.UseCount) > len(w.Uses)
	}
	return o
}

func first[T any](list []T, n int) []T { return list[:min(len(list), n)] }
