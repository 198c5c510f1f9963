package server

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/internal/names"
)

// labelTeam has the name of the team in the spec, so that users can select its Team: the Team
// itself has a generated name.
const labelTeam = "terdut.ryuvia.com/team"

// composeTerdutTeam composes the managed resources of a TerdutTeam.
func composeTerdutTeam(c *composer) (*composite.Composition, error) {
	spec, err := decodeSpec[v1alpha1.TerdutTeamSpec](c.in.Composite)
	if err != nil {
		return nil, err
	}
	defaultTeam(&spec.TeamSettings, c.subject.Name)
	// Pass the labels of a TerdutServer on to the Team, so that users can select it by them.
	c.labels = map[string]any{}
	for _, l := range []string{labelName, labelInstance} {
		if v := c.subject.Labels[l]; v != "" {
			c.labels[l] = v
		}
	}
	resources := c.composeTeam(spec)

	status := map[string]any{}
	if o := c.observed[prefixTeam+c.subject.Name]; o != nil && o.Status.AtProvider.TeamID > 0 {
		status["teamID"] = o.Status.AtProvider.TeamID
	}
	var integrations []any
	for _, i := range spec.Integrations {
		integrations = append(integrations, map[string]any{
			"name": i.Name, "secretRef": map[string]any{"name": i.SecretName}, "ready": c.resources[prefixIntegration+c.subject.Name+"/"+i.Name].Ready,
		})
	}
	if len(integrations) > 0 {
		status["integrations"] = integrations
	}

	ready := c.ready()
	condition := composite.Available(v1alpha1.TypeTeamReady)
	if problem := c.problem(v1alpha1.TypeTeamReady, resources...); problem != nil {
		condition = *problem
	} else if !ready {
		condition = composite.Waiting(v1alpha1.TypeTeamReady, "Waiting until the server has the team with all its settings.")
	}
	return &composite.Composition{Status: status, Conditions: []composite.Condition{condition}, Ready: ready}, nil
}

// composeTeam composes the Team and, when that is ready, the other managed resources of a team. It
// returns the composition resource names.
func (c *composer) composeTeam(t v1alpha1.TerdutTeamSpec) []string {
	name := c.subject.Name
	teamResource := prefixTeam + name
	var resources []string
	add := func(resource, suffix string, labels map[string]any, forProvider any) {
		resources = append(resources, resource)
		canCreate := resource == teamResource || c.resources[teamResource].Ready
		c.compose(resource, desired{
			name: c.generatedName(resource, name+suffix), labels: labels, spec: map[string]any{"forProvider": forProvider},
		}, canCreate, (*object).isReady)
	}
	labels := map[string]any{labelTeam: cmp.Or(c.subject.Labels[labelTeam], name), oncallv1alpha1.LabelTerdutTeam: name}
	add(teamResource, "", labels, oncallv1alpha1.ServerTeamParameters{
		DisplayName: cmp.Or(t.DisplayName, &name), OIDC: t.OIDC, ServerRef: &t.ServerRef, KeyRotation: t.KeyRotation,
	})
	ref := oncallv1alpha1.TeamParameters{TeamRef: &oncallv1alpha1.TeamReference{Name: c.generatedName(teamResource, name)}}
	if e := t.Escalation; e != nil {
		add(prefixPolicy+name, "", nil, oncallv1alpha1.EscalationPolicyParameters{
			TeamParameters: ref, RepeatCount: e.RepeatCount, FallbackTopic: e.FallbackTopic, Levels: e.Levels,
		})
	}
	for _, d := range t.DeadmanSwitches {
		add(prefixSwitch+name+"/"+d.Name, names.Readable(d.Name), nil, oncallv1alpha1.DeadmanSwitchParameters{
			TeamParameters: ref, Name: &d.Name, Matcher: d.Matcher, Timeout: d.Timeout, Severity: d.Severity,
		})
	}
	for _, i := range t.Integrations {
		add(prefixIntegration+name+"/"+i.Name, names.Readable(i.Name), nil, oncallv1alpha1.IntegrationParameters{
			TeamParameters: ref, Name: &i.Name, Kind: i.Kind, SecretName: i.SecretName,
		})
	}
	return resources
}

// transientReasons end without a user's action, so they are not copied to the composite.
var transientReasons = []xpv2.ConditionReason{
	xpv2.ReasonCreating, xpv2.ReasonDeleting, oncallv1alpha1.ReasonWaitingForTeam, oncallv1alpha1.ReasonConfigNotReady, v1alpha1.ReasonWaiting, "",
}

// problem returns a condition for the first of the composed resources that is not Ready or not
// Synced, or nil. It skips transient reasons, and resources that do not have the desired spec yet.
func (c *composer) problem(conditionType string, resources ...string) *composite.Condition {
	for _, resource := range resources {
		o := c.observed[resource]
		if !c.applied[resource] || c.resources[resource].Ready {
			continue
		}
		title, readyType := fmt.Sprintf("%s %q", o.Kind, o.Metadata.Name), xpv2.TypeReady
		if o.Kind == v1alpha1.TerdutTeamGroupVersionKind.Kind {
			readyType = v1alpha1.TypeTeamReady // Crossplane sets Ready without a reason.
		}
		ready, ok := o.conditions().Get(readyType)
		if ok && ready.Status != corev1.ConditionTrue && !slices.Contains(transientReasons, ready.Reason) {
			return &composite.Condition{Type: conditionType, Status: ready.Status, Reason: string(ready.Reason), Message: title + ": " + ready.Message}
		}
		if synced, ok := o.conditions().Get(xpv2.TypeSynced); ok && synced.Status != corev1.ConditionTrue {
			return ptr.To(composite.False(conditionType, string(synced.Reason), "%s is not Synced; see its conditions.", title))
		}
	}
	return nil
}
