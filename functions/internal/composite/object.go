package composite

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// ClusterProviderConfig is the kind of the provider configs that composed resources use.
const ClusterProviderConfig = "ClusterProviderConfig"

// An Object has the fields of a composed or required resource that a function reads.
type Object[Spec, Status any] struct {
	Kind     string            `json:"kind"`
	Metadata metav1.ObjectMeta `json:"metadata"`
	Spec     Spec              `json:"spec"`
	Status   Status            `json:"status"`
}

// Controller returns the reference to the controller of the object. It is empty if there is none.
func (o *Object[Spec, Status]) Controller() metav1.OwnerReference {
	return ptr.Deref(metav1.GetControllerOf(&o.Metadata), metav1.OwnerReference{})
}

// Conditions are the conditions of a managed resource. They are current if the provider has set
// them for the current generation.
type Conditions struct {
	Generation int64
	Status     xpv2.ManagedResourceStatus
}

// Get returns a condition, and reports whether it is current.
func (a Conditions) Get(t xpv2.ConditionType) (xpv2.Condition, bool) {
	for _, c := range a.Status.Conditions {
		if c.Type == t {
			// The default for the observedGeneration of a condition is the one of the status.
			generation := cmp.Or(c.ObservedGeneration, a.Status.ObservedGeneration)
			return c, generation > 0 && generation == a.Generation
		}
	}
	return xpv2.Condition{}, false
}

// None reports whether the provider has not set any condition yet.
func (a Conditions) None() bool { return len(a.Status.Conditions) == 0 }

// AreTrue reports whether all conditions are True and current.
func (a Conditions) AreTrue(types ...xpv2.ConditionType) bool {
	for _, t := range types {
		if c, ok := a.Get(t); !ok || c.Status != corev1.ConditionTrue {
			return false
		}
	}
	return true
}

// WasTrue reports whether the condition is True for any generation: the step was complete at least
// once.
func (a Conditions) WasTrue(t xpv2.ConditionType) bool {
	return a.Status.GetCondition(t).Status == corev1.ConditionTrue
}
