package composite

import (
	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// Crossplane stores the result of a function in two writes: first the fields of the status, then the
// conditions. It copies both to a claim in the same order. Between the writes, a client could read a
// new status with old conditions, such as a new observedGeneration with an old Ready.
//
// To prevent that, a call that changes conditions returns the previous status. The write of the
// conditions causes another call, which returns the new status.

// KeepStatusWhileConditionsChange replaces c.Status with the previous status if c changes conditions.
func (c *Composition) KeepStatusWhileConditionsChange(xr *structpb.Struct, subject Subject) {
	if c.ChangesConditions(xr, subject) {
		c.UsePreviousStatus(xr, subject)
	}
}

// ChangesConditions reports whether c changes an existing condition of the composite resource or its
// claim. A paused claim does not count, because Crossplane does not copy conditions to it.
func (c *Composition) ChangesConditions(xr *structpb.Struct, subject Subject) bool {
	changesComposite := changesAny(statusOf(xr).ConditionedStatus, c.Conditions)
	changesClaim := !subject.claimPaused && changesAny(subject.claimStatus, c.Conditions)
	return changesComposite || changesClaim
}

// changesAny reports whether a desired condition differs from the observed one of the same type. A
// condition of a new type is not a change.
func changesAny(observed xpv2.ConditionedStatus, desired []Condition) bool {
	for _, want := range desired {
		have := observed.GetCondition(xpv2.ConditionType(want.Type))
		exists := have.Reason != ""
		same := have.Status == want.Status && string(have.Reason) == want.Reason && have.Message == want.Message
		if exists && !same {
			return true
		}
	}
	return false
}

// UsePreviousStatus sets c.Status to the previous status, and postpones the new one to a later call.
func (c *Composition) UsePreviousStatus(xr *structpb.Struct, subject Subject) {
	c.Status, c.statusPostponed = PreviousStatus(xr, subject), true
}

// PreviousStatus returns the status that an earlier call wrote, without Crossplane's own fields.
func PreviousStatus(xr *structpb.Struct, subject Subject) map[string]any {
	out := field(xr, "status").GetStructValue().AsMap()
	for _, name := range []string{"conditions", "crossplane", "claimConditionTypes", "connectionDetails"} {
		delete(out, name)
	}
	// Drop the generation if it says that the claim's latest spec was processed, although Crossplane
	// has not copied that spec to the composite resource yet.
	if g, ok := out["observedGeneration"].(float64); ok && subject.ReportableGeneration(int64(g)) == 0 {
		delete(out, "observedGeneration")
	}
	return out
}

// ObservedGeneration returns the value for status.observedGeneration. Normally that is the generation
// of the subject: the claim, or else the composite resource. Ready is the result of this call.
func ObservedGeneration(xr *structpb.Struct, subject Subject, ready bool) int64 {
	status := statusOf(xr)
	previous := status.ObservedGeneration
	if subject.ClaimDiffers {
		// Crossplane has not copied the claim's latest spec to the composite resource yet. Keep the
		// previous value, or return 0 if that value says that the latest spec was processed.
		return subject.ReportableGeneration(previous)
	}
	stillReportsReady := reportsReady(status.ConditionedStatus) || reportsReady(subject.claimStatus)
	if !ready && stillReportsReady && previous > 0 {
		// Keep the previous value until Ready is False, or clients would think that the new spec is ready.
		// The limit is for a restore from a backup, which resets the generation but not the status.
		return min(previous, subject.Generation)
	}
	return subject.Generation
}

func reportsReady(status xpv2.ConditionedStatus) bool {
	return status.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue
}

// requireResourceVersion copies the resourceVersion of the observed composite resource to the desired
// one. The write of the status then fails if Crossplane has read an outdated object from its cache,
// and Crossplane reconciles again without an error.
//
// This is needed because that write includes the conditions from the cache. An outdated Ready=False
// would overwrite a newer Ready=True.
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
