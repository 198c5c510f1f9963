package composite

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
)

// A Condition of a composite resource.
type Condition struct {
	Type    string
	Status  corev1.ConditionStatus
	Reason  string
	Message string
}

// Available returns the condition of a complete step.
func Available(conditionType string) Condition {
	return Condition{Type: conditionType, Status: corev1.ConditionTrue, Reason: v1alpha1.ReasonAvailable}
}

// Waiting returns the condition of a step that waits for another one. Use the same message until
// the step starts: each new message is an update of the composite resource, and Crossplane
// throttles composite resources that change too often.
func Waiting(conditionType, format string, args ...any) Condition {
	return False(conditionType, v1alpha1.ReasonWaiting, format, args...)
}

// False returns a condition with the status False.
func False(conditionType, reason, format string, args ...any) Condition {
	return Condition{Type: conditionType, Status: corev1.ConditionFalse, Reason: reason, Message: fmt.Sprintf(format, args...)}
}

// FirstNotTrue checks the given condition types of the named managed resource, in order. It
// converts the first that is not True to the condition conditionType of the composite resource. If
// all are True, it returns Available.
func FirstNotTrue(conditionType, name string, observed Conditions, types ...xpv2.ConditionType) Condition {
	for _, ct := range types {
		c, ok := conditionOrFailure(observed, ct)
		switch {
		case !ok:
			return Waiting(conditionType, "Waiting for %s to report %s for its current spec.", name, ct)
		case c.Status == corev1.ConditionTrue:
			continue
		case c.Type == xpv2.TypeSynced:
			// The message of Synced can change with each error.
			return False(conditionType, string(xpv2.ReasonReconcileError), "%s is not Synced. See its conditions.", name)
		case c.Reason == "":
			return Waiting(conditionType, "%s is not %s yet.", name, ct)
		}
		status := corev1.ConditionFalse
		if c.Status == corev1.ConditionUnknown {
			status = corev1.ConditionUnknown
		}
		return Condition{Type: conditionType, Status: status, Reason: string(c.Reason), Message: c.Message}
	}
	return Available(conditionType)
}

// conditionOrFailure returns a condition, and reports whether it is current. An outdated condition
// and a failed Synced give no usable cause. For these it returns Ready instead, if that has a failure:
// only Ready reports some errors, for example an unreachable server.
func conditionOrFailure(observed Conditions, ct xpv2.ConditionType) (xpv2.Condition, bool) {
	c, current := observed.Get(ct)
	unexplained := !current || (ct == xpv2.TypeSynced && c.Status != corev1.ConditionTrue)
	ready, readyCurrent := observed.Get(xpv2.TypeReady)
	readyFailed := ready.Status != corev1.ConditionTrue && ready.Reason != "" && ready.Reason != xpv2.ReasonCreating
	if unexplained && readyCurrent && readyFailed {
		return ready, true
	}
	return c, current
}

// Cause returns the condition that explains why a composite resource is not ready: the first that a
// user must resolve, else the first that failed, else the first that waits. If all are True, it
// returns a condition that is True.
func Cause(conditions []Condition, needUser ...xpv2.ConditionReason) Condition {
	urgency := func(c Condition) int {
		switch {
		case c.Status == corev1.ConditionTrue:
			return 0
		case c.Reason == v1alpha1.ReasonWaiting:
			return 1
		case slices.Contains(needUser, xpv2.ConditionReason(c.Reason)):
			return 3
		}
		return 2 // Any other failure.
	}
	cause := Condition{Status: corev1.ConditionTrue}
	for _, c := range conditions {
		if urgency(c) > urgency(cause) {
			cause = c
		}
	}
	return cause
}

// Availability returns the condition Available. It has the reason and message of the cause while
// the composite resource is not ready, because functions cannot set those of Ready.
func Availability(ready bool, cause Condition) Condition {
	switch {
	case ready:
		return Available(v1alpha1.TypeAvailable)
	case cause.Status == corev1.ConditionTrue:
		return Waiting(v1alpha1.TypeAvailable, "Waiting for the provider to verify the last change.")
	}
	cause.Type = v1alpha1.TypeAvailable
	return cause
}
