package setup

import (
	"github.com/crossplane/crossplane-runtime/v2/pkg/conditions"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// ReasonUnknown is the reason of Ready for an error without a reason of its own.
const ReasonUnknown xpv2.ConditionReason = "Unknown"

// Condition returns a condition whose status changed now.
func Condition(t xpv2.ConditionType, s corev1.ConditionStatus, r xpv2.ConditionReason, message string) xpv2.Condition {
	return xpv2.Condition{Type: t, Status: s, Reason: r, Message: message, LastTransitionTime: metav1.Now()}
}

// NotReady returns a Ready condition with status False.
func NotReady(r xpv2.ConditionReason, message string) xpv2.Condition {
	return Condition(xpv2.TypeReady, corev1.ConditionFalse, r, message)
}

// Mark sets conditions for the current generation of the object.
func Mark(mg Object, c ...xpv2.Condition) {
	for i := range c {
		c[i] = keepTransitionTime(mg, c[i])
	}
	conditions.ObservedGenerationPropagationManager{}.For(mg).MarkConditions(c...)
}

// keepTransitionTime returns the condition with the transition time that the object's condition has, if the
// status is the same. A change of the reason, the message or the generation is not a transition.
func keepTransitionTime(o resource.Conditioned, c xpv2.Condition) xpv2.Condition {
	if was := o.GetCondition(c.Type); was.Status == c.Status && !was.LastTransitionTime.IsZero() {
		c.LastTransitionTime = was.LastTransitionTime
	}
	return c
}

// SetProbeResult sets the condition Healthy of a provider config, and reports whether it is True. That
// is the case only with the reason Probed.
func SetProbeResult(pc resource.ProviderConfig, r xpv2.ConditionReason, message string) bool {
	c := Condition("Healthy", corev1.ConditionFalse, r, message)
	if r == "Probed" {
		c.Status = corev1.ConditionTrue
	}
	c.ObservedGeneration = pc.GetGeneration()
	pc.SetConditions(keepTransitionTime(pc, c))
	return c.Status == corev1.ConditionTrue
}

// Report sets a condition like Mark. It also sends a warning event if the condition becomes False
// or gets another reason.
func Report(mg Object, r event.Recorder, c xpv2.Condition) {
	was := mg.GetCondition(c.Type)
	Mark(mg, c)
	if c.Status == corev1.ConditionFalse && was.Reason != c.Reason {
		r.Event(mg, event.Event{Type: event.TypeWarning, Reason: event.Reason(c.Reason), Message: c.Message})
	}
}
