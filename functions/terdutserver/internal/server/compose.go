// Package server composes TerdutServers and TerdutTeams.
//
// A TerdutServer is composed in steps: the database, the server, the provider's account on it, the
// teams. An existing resource is part of every result until it is removed from the spec, because
// Crossplane deletes resources that are missing in a result.
package server

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// Compose returns the composed resources and the status of a TerdutServer or a TerdutTeam.
func Compose(in composite.Input) (*composite.Composition, error) {
	// The composite behind a claim has the kind XTerdutTeam.
	if strings.TrimPrefix(in.Composite.GetFields()["kind"].GetStringValue(), "X") == v1alpha1.TerdutTeamGroupVersionKind.Kind {
		return composeTerdutTeam(in)
	}
	return composeServer(in)
}

// report returns the result of the function for either kind. The cause is the condition that explains
// why the composite resource is not ready.
func report(b *composite.Builder, ready bool, cause composite.Condition, status any, conditions []composite.Condition) *composite.Composition {
	out := &composite.Composition{Resources: b.Resources, Requirements: b.Requirements, Ready: ready, Status: b.Encode(status).AsMap()}
	out.Conditions = append(slices.Clone(conditions), composite.Availability(ready, cause))
	// Users see the generation of the subject: the claim if there is one, or else the composite resource.
	out.Status["observedGeneration"] = composite.ObservedGeneration(b.Composite, b.Subject, ready)
	// Crossplane writes the status before the conditions, so a new status waits until its conditions are stored.
	out.KeepStatusWhileConditionsChange(b.Composite, b.Subject)
	return out
}

// anyRemoved reports whether a resource exists that the spec does not contain any more, so that
// Crossplane deletes it. It checks those whose composition resource name has one of the prefixes.
func anyRemoved(b *composite.Builder, prefixes ...string) bool {
	for resource := range b.Observed {
		_, desired := b.Resources[resource]
		if !desired && slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(resource, prefix) }) {
			return true
		}
	}
	return false
}

// transientReasons end without a user's action, so they are not copied to the composite.
var transientReasons = []xpv2.ConditionReason{
	xpv2.ReasonCreating, xpv2.ReasonDeleting, oncallv1alpha1.ReasonWaitingForTeam, oncallv1alpha1.ReasonConfigNotReady, v1alpha1.ReasonWaiting, "",
}

// findFailure returns a condition for the composite if the condition readyType or Synced of a composed
// resource has a failure, and otherwise nil. Transient reasons and outdated conditions do not
// count.
func findFailure[Spec, Status any](conditionType string, r *composite.Composed[Spec, Status], readyType xpv2.ConditionType) *composite.Condition {
	if r.Ready() {
		return nil
	}
	ready, ok := r.Current().Get(readyType)
	if ok && ready.Status != corev1.ConditionTrue && !slices.Contains(transientReasons, ready.Reason) {
		return &composite.Condition{Type: conditionType, Status: ready.Status, Reason: string(ready.Reason), Message: r.String() + ": " + ready.Message}
	}
	if synced, ok := r.Current().Get(xpv2.TypeSynced); ok && synced.Status != corev1.ConditionTrue {
		return ptr.To(composite.False(conditionType, string(synced.Reason), "%s is not Synced; see its conditions.", r))
	}
	return nil
}
