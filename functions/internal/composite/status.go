package composite

import (
	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// Crossplane stores the result of a function in two writes: first the fields of the status, then the
// conditions. It copies both to a claim in the same order. This file makes sure that no client reads a
// new status together with old conditions, such as a new observedGeneration with an old Ready.

// KeepStatusWhileConditionsChange keeps the previous status until the composite resource and its claim
// have the new conditions. Their write causes another call, which then returns the new status.
func (c *Composition) KeepStatusWhileConditionsChange(xr *structpb.Struct, subject Subject) {
	current := statusOf(xr).ConditionedStatus
	for _, desired := range c.Conditions {
		// Crossplane does not copy conditions to a paused claim.
		claimOutdated := !subject.claimPaused && desired.replaces(subject.claimStatus)
		if desired.replaces(current) || claimOutdated {
			c.Status, c.statusPostponed = PreviousStatus(xr, subject), true
			return
		}
	}
}

// replaces reports whether a status has a different condition of the same type.
func (c Condition) replaces(s xpv2.ConditionedStatus) bool {
	current := s.GetCondition(xpv2.ConditionType(c.Type))
	exists := current.Reason != ""
	same := current.Status == c.Status && string(current.Reason) == c.Reason && current.Message == c.Message
	return exists && !same
}

// PreviousStatus returns the status that an earlier call wrote, without Crossplane's own fields.
func PreviousStatus(xr *structpb.Struct, subject Subject) map[string]any {
	out := field(xr, "status").GetStructValue().AsMap()
	for _, name := range []string{"conditions", "crossplane", "claimConditionTypes", "connectionDetails"} {
		delete(out, name)
	}
	// Drop a generation that would wrongly say that the latest spec of the claim was processed.
	if g, ok := out["observedGeneration"].(float64); ok && subject.ReportableGeneration(int64(g)) == 0 {
		delete(out, "observedGeneration")
	}
	return out
}

// ObservedGeneration returns status.observedGeneration. That is the generation of the subject: the
// claim, or else the composite resource. The previous value stays in two cases:
//
//   - Crossplane has not copied the claim's latest spec to the composite resource yet.
//   - The new spec is not ready, but the condition Ready is still True from the previous spec.
func ObservedGeneration(xr *structpb.Struct, subject Subject, ready bool) int64 {
	s := statusOf(xr)
	if subject.ClaimDiffers {
		return subject.ReportableGeneration(s.ObservedGeneration)
	}
	saysReady := func(status xpv2.ConditionedStatus) bool {
		return status.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue
	}
	readyIsOutdated := !ready && (saysReady(s.ConditionedStatus) || saysReady(subject.claimStatus))
	if readyIsOutdated && s.ObservedGeneration > 0 {
		// The previous value can be too high after a restore from a backup, which resets the generation.
		return min(s.ObservedGeneration, subject.Generation)
	}
	return subject.Generation
}

// requireResourceVersion makes the write of the status fail if the composite resource has changed since
// Crossplane read it from its cache. Crossplane then reconciles again, without an error.
//
// Crossplane applies the desired status together with the conditions from its cache. So a stale cache
// would set Ready back to False.
func requireResourceVersion(observed, desired *structpb.Struct) {
	if version := Pick(field(observed, "metadata").GetStructValue(), "resourceVersion"); len(version.GetFields()) > 0 {
		desired.Fields["metadata"] = structpb.NewStructValue(version)
	}
}

// ReportsNotReady reports whether the condition Ready of a composite resource is False.
func ReportsNotReady(xr *structpb.Struct) bool {
	status := statusOf(xr)
	return status.GetCondition(xpv2.TypeReady).Status == corev1.ConditionFalse
}

// HasCondition reports whether a composite resource has a condition of this type.
func HasCondition(xr *structpb.Struct, conditionType string) bool {
	status := statusOf(xr)
	return status.GetCondition(xpv2.ConditionType(conditionType)).Reason != ""
}

// statusOf returns the conditions and the observed generation of an object. An invalid status has
// none.
func statusOf(obj *structpb.Struct) xpv2.ManagedResourceStatus {
	var status xpv2.ManagedResourceStatus
	if decode(Pick(field(obj, "status").GetStructValue(), "conditions", "observedGeneration"), &status) != nil {
		return xpv2.ManagedResourceStatus{}
	}
	return status
}
