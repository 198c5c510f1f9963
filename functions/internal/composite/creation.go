package composite

import (
	"time"

	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
)

// This file keeps the conditions of a new composite resource constant. Each write of them makes
// Crossplane reconcile again and apply all composed resources, which slows down the creation.
//
// The problem: each new composed resource adds a reference to the spec of the composite resource,
// which increases its generation. Crossplane then rewrites its own conditions (Responsive, Synced and
// Ready), only to update their observedGeneration.
//
// The solution: Crossplane does not rewrite a correct condition that has no observedGeneration. So
// ReportCreation sets these three without one, and EndCreation adds it afterwards.

const (
	typeResponsive  = "Responsive"
	messageCreating = "The composed resources are being created. Details follow if a step fails or stalls."

	// stalledAfter is the time without a change after which a creation counts as stalled. It is
	// longer than one step takes when 1,000 Tenants are created at once.
	stalledAfter = 8 * time.Minute
)

// IsCreating reports whether the composite resource is new, and no step has failed or stalled yet.
// If so, the function calls ReportCreation, and otherwise EndCreation.
func (c *Composition) IsCreating(in Input) bool {
	if createdAt(in.Composite).IsZero() {
		return false // "crossplane render" sets no creation time, and its users want the details.
	}
	firstCall := !HasCondition(in.Composite, string(xpv2.TypeReady))
	stalled := in.Now.Sub(lastChange(in)) >= stalledAfter
	return c.InProgress && !stalled && (firstCall || hasCreationConditions(in.Composite))
}

// ReportCreation sets conditions that do not change during the creation. It uses two fields:
//
//   - c.Conditions are those of the function, which Crossplane also copies to a claim. Only Available
//     remains.
//   - c.Status["conditions"] is the only way to set Crossplane's own conditions. One write is enough,
//     because Crossplane keeps existing conditions.
func (c *Composition) ReportCreation(xr *structpb.Struct) {
	c.creating = true
	c.suppressNotReadyEvents()
	c.Conditions = []Condition{Waiting(v1alpha1.TypeAvailable, messageCreating)}
	if !hasCreationConditions(xr) {
		c.Status["conditions"] = creationConditions(createdAt(xr))
	}
}

// suppressNotReadyEvents marks all composed resources ready, because Crossplane sends an event in each
// reconcile for each one that is not. The composite resource stays not ready: c.Ready is false.
func (c *Composition) suppressNotReadyEvents() {
	for name, r := range c.Resources {
		c.Resources[name] = Resource{Manifest: r.Manifest, Ready: true}
	}
}

// creationConditions returns Crossplane's own conditions without an observedGeneration. It includes
// the function's condition Available, which Crossplane would otherwise add in a second write.
func creationConditions(created time.Time) []any {
	since := created.Format(time.RFC3339)
	return []any{
		map[string]any{"lastTransitionTime": since, "type": typeResponsive, "status": "True", "reason": "WatchCircuitClosed"},
		map[string]any{"lastTransitionTime": since, "type": v1alpha1.TypeAvailable, "status": "False", "reason": "Waiting", "message": messageCreating},
		map[string]any{"lastTransitionTime": since, "type": "Synced", "status": "True", "reason": "ReconcileSuccess"},
		map[string]any{"lastTransitionTime": since, "type": "Ready", "status": "False", "reason": "Creating"},
	}
}

// EndCreation adds the observedGeneration to Crossplane's own conditions, if they are still the
// creationConditions. From then on, Crossplane keeps it up to date. Without this step, a condition that
// never changes, such as Synced, would never say which generation it describes.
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

// hasCreationConditions reports whether the composite resource has the creationConditions. It
// recognises them by Ready=False without an observedGeneration.
func hasCreationConditions(xr *structpb.Struct) bool {
	status := statusOf(xr)
	ready := status.GetCondition(xpv2.TypeReady)
	return ready.Status == corev1.ConditionFalse && ready.ObservedGeneration == 0
}
