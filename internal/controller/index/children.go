package index

import (
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
)

// ChildByTeam finds the children of a Team by its name. Children are EscalationPolicies,
// DeadmanSwitches and Integrations. Those that select their Team by labels are found under AnyTeam.
const ChildByTeam = "spec.forProvider.team"

// AnyTeam is the index key of objects with a teamSelector. No Team can have this name.
const AnyTeam = "*"

// TeamNameOf is the index function for ChildByTeam.
func TeamNameOf(o client.Object) []string {
	p, ok := TeamParametersOf(o)
	switch {
	case !ok:
		return nil
	case p.TeamRef != nil:
		return []string{p.TeamRef.Name}
	}
	return []string{AnyTeam}
}

// TeamParametersOf returns the reference to the Team of a child. It returns false for other
// kinds. A reference to a TerdutTeam becomes a selector: that composite resource composes a Team with
// a generated name, and labels it.
func TeamParametersOf(o client.Object) (v1alpha1.TeamParameters, bool) {
	var p v1alpha1.TeamParameters
	switch o := o.(type) {
	case *v1alpha1.EscalationPolicy:
		p = o.Spec.ForProvider.TeamParameters
	case *v1alpha1.DeadmanSwitch:
		p = o.Spec.ForProvider.TeamParameters
	case *v1alpha1.Integration:
		p = o.Spec.ForProvider.TeamParameters
	default:
		return p, false
	}
	if ref := p.TeamRef; ref != nil && ref.Kind == v1alpha1.TerdutTeamKind {
		p = v1alpha1.TeamParameters{TeamSelector: &v1alpha1.TeamSelector{MatchLabels: map[string]string{v1alpha1.LabelTerdutTeam: ref.Name}}}
	}
	return p, true
}

// RefersToTeam reports whether an EscalationPolicy, DeadmanSwitch or Integration refers to a Team
// of its namespace.
func RefersToTeam(o client.Object, t *v1alpha1.Team) bool {
	p, _ := TeamParametersOf(o)
	if p.TeamRef != nil {
		return p.TeamRef.Name == t.GetName()
	}
	return p.TeamSelector != nil && labels.SelectorFromSet(p.TeamSelector.MatchLabels).Matches(labels.Set(t.GetLabels()))
}
