package composite

import (
	"cmp"
	"fmt"

	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// ClusterProviderConfig is the kind of the provider configs that composed resources use.
const ClusterProviderConfig = "ClusterProviderConfig"

// An Object has the fields of an observed composed resource that a function reads.
type Object[Spec, Status any] struct {
	Kind     string `json:"kind"`
	Metadata Meta   `json:"metadata"`
	Spec     Spec   `json:"spec"`
	Status   Status `json:"status"`
}

// Observe returns an observed composed resource, or nil if it does not exist. A resource in another
// namespace is an error, so that a composite resource cannot reveal data of another namespace.
func Observe[Spec, Status any](s Subject, observed map[string]*structpb.Struct, name, kind string) (*Object[Spec, Status], error) {
	resource, ok := observed[name]
	if !ok {
		return nil, nil
	}
	o := &Object[Spec, Status]{}
	err := Decode(resource, o)
	switch {
	case err != nil:
		return nil, fmt.Errorf("observed resource %q: %w", name, err)
	case o.Kind != kind:
		return nil, fmt.Errorf("observed resource %q: kind: must be %s", name, kind)
	case o.Metadata.Name == "":
		return nil, fmt.Errorf("observed resource %q: metadata.name: required", name)
	case o.Metadata.Namespace != s.Namespace:
		return nil, fmt.Errorf("observed resource %q: metadata.namespace: must be %q", name, s.Namespace)
	}
	return o, nil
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
