package secretcheck

import (
	"cmp"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Reasons of events.
const (
	eventReady  event.Reason = "ContractReady"
	eventFailed event.Reason = "SecretValidationFailed"
)

// conditionTypes has the condition of each check. Satisfied combines them.
var conditionTypes = []xpv2.ConditionType{
	v1alpha1.TypeSecretExists, v1alpha1.TypeKeysValid, v1alpha1.TypeExternalSecretReady,
	v1alpha1.TypeWorkloadsConfigured, v1alpha1.TypeRotationPolicySatisfied, v1alpha1.TypeWorkloadsCurrent,
}

// debounceTime is the minimum time between two status writes for a Secret that changes without new
// findings. Each write also updates the SecretContract, and Crossplane throttles composites that
// change too often.
const debounceTime = 10 * time.Second

// report writes conditions, status and events. After an error the previous findings stay, with
// Unknown conditions. If the approval is unknown too, the findings are removed.
func (e *external) report(mg *v1alpha1.SecretCheck, v decision, approved bool, err error) {
	was, before := mg.GetCondition(v1alpha1.TypeSatisfied), mg.Status.AtProvider
	switch {
	case err == nil:
		mg.Status.AtProvider = e.debounce(before, v.observation(mg, e.now()))
	case !approved:
		mg.Status.AtProvider = v1alpha1.SecretCheckObservation{ContractGeneration: before.ContractGeneration}
		mg.Status.AtProvider.CheckRequest = before.CheckRequest
	}

	for _, t := range conditionTypes {
		c := v.conditions[t]
		setup.Mark(mg, setup.Condition(t, c.status, reasonOf(c), v.message(mg, c.reason)))
	}
	reason, message := reasonOf(v.satisfied), v.message(mg, v.satisfied.reason)
	setup.Mark(mg, setup.Condition(v1alpha1.TypeSatisfied, v.satisfied.status, reason, message))
	if v.satisfied.status == corev1.ConditionTrue {
		setup.Mark(mg, xpv2.Available())
	} else {
		setup.Mark(mg, setup.NotReady(reason, message))
	}

	changed := was.Status != v.satisfied.status || was.Reason != reason || !equality.Semantic.DeepEqual(before.Violations, mg.Status.AtProvider.Violations)
	switch {
	case v.satisfied.status == corev1.ConditionTrue && was.Status != corev1.ConditionTrue:
		e.recorder.Event(mg, event.Normal(eventReady, message))
	case v.satisfied.status == corev1.ConditionFalse && changed:
		e.recorder.Event(mg, event.Event{Type: event.TypeWarning, Reason: eventFailed, Message: message})
	}
}

// reasonOf returns the reason for the API, which must not be empty.
func reasonOf(c condition) xpv2.ConditionReason { return cmp.Or(c.reason, setup.ReasonUnknown) }

// debounce returns the previous observation if nothing changed except the time of the check. If only
// the version of the Secret changed, it delays the new observation until debounceTime has passed.
func (e *external) debounce(before, after v1alpha1.SecretCheckObservation) v1alpha1.SecretCheckObservation {
	masked := after.DeepCopy() // It gets the previous values of the fields that a comparison ignores.
	masked.LastCheckedTime = before.LastCheckedTime
	if equality.Semantic.DeepEqual(before, *masked) {
		return before
	}
	if before.LastCheckedTime == nil || e.now().Sub(before.LastCheckedTime.Time) >= debounceTime {
		return after
	}
	masked.NextCheckTime = before.NextCheckTime
	if masked.ObservedSecret != nil && before.ObservedSecret != nil {
		masked.ObservedSecret.ResourceVersion = before.ObservedSecret.ResourceVersion
		masked.ObservedSecret.DataChangedTime = before.ObservedSecret.DataChangedTime
	}
	if !equality.Semantic.DeepEqual(before, *masked) {
		return after
	}
	next := metav1.NewTime(before.LastCheckedTime.Add(debounceTime))
	if n := after.NextCheckTime; n != nil && n.Before(&next) {
		next = *n
	}
	before.NextCheckTime = &next
	return before
}

// observation returns the decision for the API.
func (v decision) observation(mg *v1alpha1.SecretCheck, now time.Time) v1alpha1.SecretCheckObservation {
	checked := metav1.NewTime(now.Truncate(time.Second))
	o := v1alpha1.SecretCheckObservation{ContractGeneration: mg.Spec.ForProvider.ContractGeneration}
	o.CheckRequest = mg.Spec.ForProvider.CheckRequest
	o.LastCheckedTime = &checked
	o.ObservedSecret = v.secret
	o.WorkloadStatuses = v.workloads
	if !v.next.IsZero() {
		// The API stores whole seconds. Round up, because nothing changes before this time.
		next := metav1.NewTime(v.next.Add(time.Second - 1).Truncate(time.Second))
		o.NextCheckTime = &next
	}
	o.MissingKeys, o.MissingKeyCount, o.ViolationCount = v.result.Missing, int32(v.result.MissingCount), int32(v.result.ViolationCount)
	o.Violations, o.Warnings, o.Truncated = v.result.Violations, v.result.Warnings, v.result.Truncated
	for _, w := range v.workloads {
		o.Truncated = o.Truncated || int(w.FindingCount) > len(w.Findings) || int(w.UseCount) > len(w.Uses)
	}
	for _, c := range v.result.Certificates {
		o.Certificates = append(o.Certificates, v1alpha1.CertificateStatus{Key: c.Key, NotAfter: metav1.NewTime(c.NotAfter)})
	}
	return o
}
