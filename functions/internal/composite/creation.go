package composite

import (
	"time"

	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
)

// This file keeps the conditions of a new composite resource constant, because each write of them
// makes Crossplane reconcile again and apply all composed resources.
//
// Crossplane's own conditions (Responsive, Synced and Ready) contain the generation, which increases
// with each new composed resource. So Crossplane would write them again in each step. But it does
// not rewrite a condition that is correct and has no generation. A function uses that in two steps:
//
//  1. While IsCreating is true, ReportCreation sets these conditions without a generation. Ready=False
//     without a generation is also the marker by which the next call knows that it is in this step.
//  2. In all later calls, EndCreation adds the generation if it is missing.

const (
	typeResponsive  = "Responsive"
	messageCreating = "The composed resources are being created. Details follow if a step fails or stalls."

	// stalledAfter is the time without a change after which a creation counts as stalled. It is
	// longer than a step of 1,000 new Tenants.
	stalledAfter = 8 * time.Minute
)

// IsCreating reports whether the composite resource is new, and no step has failed or stalled yet.
func (c *Composition) IsCreating(in Input) bool {
	if createdAt(in.Composite).IsZero() {
		return false // "crossplane render" sets no creation time, and its users want the details.
	}
	firstCall := !HasCondition(in.Composite, string(xpv2.TypeReady))
	stalled := in.Now.Sub(lastChange(in)) >= stalledAfter
	return c.InProgress && !stalled && (firstCall || hasCreationConditions(in.Composite))
}

// ReportCreation replaces all conditions with some that do not change during the creation.
func (c *Composition) ReportCreation(xr *structpb.Struct) {
	c.creating = true
	c.Conditions = []Condition{Waiting(v1alpha1.TypeAvailable, messageCreating)} // Crossplane copies these to a claim.
	// Mark all composed resources ready, to suppress the event that Crossplane sends in each reconcile
	// for each one that is not. The composite resource stays not ready, because c.Ready is false.
	for name, r := range c.Resources {
		c.Resources[name] = Resource{Manifest: r.Manifest, Ready: true}
	}
	if hasCreationConditions(xr) {
		return // Crossplane keeps existing conditions.
	}
	// c.Conditions cannot set Crossplane's own conditions, so they go directly into the status. The
	// list repeats Available, so that Crossplane has nothing to add in a second write.
	created := createdAt(xr).Format(time.RFC3339)
	c.Status["conditions"] = []any{
		map[string]any{"lastTransitionTime": created, "type": typeResponsive, "status": "True", "reason": "WatchCircuitClosed"},
		map[string]any{"lastTransitionTime": created, "type": v1alpha1.TypeAvailable, "status": "False", "reason": "Waiting", "message": messageCreating},
		map[string]any{"lastTransitionTime": created, "type": "Synced", "status": "True", "reason": "ReconcileSuccess"},
		map[string]any{"lastTransitionTime": created, "type": "Ready", "status": "False", "reason": "Creating"},
	}
}

// EndCreation adds the generation to the conditions of ReportCreation, if the composite resource
// still has them. From then on, Crossplane keeps it up to date.
func (c *Composition) EndCreation(xr *structpb.Struct) {
	if !hasCreationConditions(xr) {
		return
	}
	var conditions []any
	for _, value := range field(xr, "status", "conditions").GetListValue().GetValues() {
		condition := value.GetStructValue().AsMap()
		if t := condition["type"]; t == typeResponsive || t == "Synced" || t == "Ready" {
			condition["observedGeneration"] = field(xr, "metadata", "generation").GetNumberValue()
		}
		conditions = append(conditions, condition)
	}
	c.Status["conditions"] = conditions
}

// hasCreationConditions reports whether the condition Ready is the one that ReportCreation sets.
func hasCreationConditions(xr *structpb.Struct) bool {
	status := statusOf(xr)
	ready := status.GetCondition(xpv2.TypeReady)
	return ready.Status == corev1.ConditionFalse && ready.ObservedGeneration == 0
}
