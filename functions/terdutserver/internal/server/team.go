package server

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/internal/names"
)

// labelTeam lets users select a Team, whose own name is generated. It has the name of the entry in
// spec.teams of a TerdutServer or, for a TerdutTeam that a user has created, the name of that.
const labelTeam = "terdut.ryuvia.com/team"

// Prefixes of composition resource names. They continue with the name of the TerdutTeam, and then
// that of the switch or integration.
const (
	prefixTeam        = "team/"
	prefixPolicy      = "policy/"
	prefixSwitch      = "switch/"
	prefixIntegration = "integration/"
)

// A teamSetting is an EscalationPolicy, a DeadmanSwitch or an Integration.
type teamSetting = composite.Composed[struct{}, struct{}]

// A terdutTeam is a TerdutTeam with its composed resources, during one call.
type terdutTeam struct {
	*composite.Builder

	team     *composite.Composed[struct{}, oncallv1alpha1.TeamStatus]
	settings []*teamSetting
}

// composeTerdutTeam composes the Team and, when that is ready, the managed resources for its
// settings.
func composeTerdutTeam(in composite.Input) (*composite.Composition, error) {
	var spec v1alpha1.TerdutTeamSpec
	b, err := composite.NewBuilder(in, &spec)
	if err != nil {
		return nil, err
	}
	name := b.Subject.Name
	defaultTeam(&spec.TeamSettings, name)
	t := &terdutTeam{Builder: b}
	t.composeTeam(spec)

	status := v1alpha1.TerdutTeamStatus{TeamID: t.team.Status.AtProvider.TeamID}
	ref := oncallv1alpha1.TeamParameters{TeamRef: &oncallv1alpha1.TeamReference{Name: t.team.Name}}
	if e := spec.Escalation; e != nil {
		p := oncallv1alpha1.EscalationPolicyParameters{TeamParameters: ref, RepeatCount: e.RepeatCount, FallbackTopic: e.FallbackTopic, Levels: e.Levels}
		t.composeSetting(oncallv1alpha1.EscalationPolicyGroupVersionKind, prefixPolicy+name, "", p)
	}
	for _, d := range spec.DeadmanSwitches {
		p := oncallv1alpha1.DeadmanSwitchParameters{TeamParameters: ref, Name: &d.Name, Matcher: d.Matcher, Timeout: d.Timeout, Severity: d.Severity}
		t.composeSetting(oncallv1alpha1.DeadmanSwitchGroupVersionKind, prefixSwitch+name+"/"+d.Name, d.Name, p)
	}
	for _, i := range spec.Integrations {
		p := oncallv1alpha1.IntegrationParameters{TeamParameters: ref, Name: &i.Name, Kind: i.Kind, SecretName: i.SecretName}
		integration := t.composeSetting(oncallv1alpha1.IntegrationGroupVersionKind, prefixIntegration+name+"/"+i.Name, i.Name, p)
		status.Integrations = append(status.Integrations, v1alpha1.TeamIntegrationStatus{
			Name: i.Name, SecretRef: commonv1alpha1.LocalSecretReference{Name: i.SecretName}, Ready: integration.Ready(),
		})
	}

	condition := t.condition()
	out := report(b, condition.Status == corev1.ConditionTrue, condition, status, []composite.Condition{condition})
	out.InProgress = condition.Reason == v1alpha1.ReasonWaiting
	return out, b.Err
}

func (t *terdutTeam) composeTeam(spec v1alpha1.TerdutTeamSpec) {
	// Pass the labels of a TerdutServer on to all resources, so that users can select them.
	t.Labels = map[string]string{}
	for _, l := range []string{labelName, labelInstance} {
		if v := t.Subject.Labels[l]; v != "" {
			t.Labels[l] = v
		}
	}
	name := t.Subject.Name
	t.team = composite.Get[struct{}, oncallv1alpha1.TeamStatus](t.Builder, prefixTeam+name, oncallv1alpha1.TeamGroupVersionKind)
	t.team.DesiredLabels[labelTeam] = cmp.Or(t.Subject.Labels[labelTeam], name)
	t.team.DesiredLabels[oncallv1alpha1.LabelTerdutTeam] = name
	t.team.ComposeWithHash(map[string]any{"forProvider": oncallv1alpha1.ServerTeamParameters{
		DisplayName: cmp.Or(spec.DisplayName, &name), OIDC: spec.OIDC, ServerRef: &spec.ServerRef, KeyRotation: spec.KeyRotation,
	}})
}

// composeSetting composes a resource if it exists, or if the Team is ready. The name of a new
// resource contains the name of its entry in the spec.
func (t *terdutTeam) composeSetting(gvk schema.GroupVersionKind, resource, entry string, forProvider any) *teamSetting {
	setting := composite.Get[struct{}, struct{}](t.Builder, resource, gvk)
	setting.SetNamePrefix(t.Subject.Name + names.Readable(entry))
	if setting.Exists || t.team.Ready() {
		setting.ComposeWithHash(map[string]any{"forProvider": forProvider})
	}
	t.settings = append(t.settings, setting)
	return setting
}

// condition is True when all resources of the spec are ready, and no others exist. Otherwise it has
// the first problem.
func (t *terdutTeam) condition() composite.Condition {
	const ct = v1alpha1.TypeTeamReady
	if c := findFailure(ct, t.team, xpv2.TypeReady); c != nil {
		return *c
	}
	for _, setting := range t.settings {
		if c := findFailure(ct, setting, xpv2.TypeReady); c != nil {
			return *c
		}
	}
	pending := !t.team.Ready() || slices.ContainsFunc(t.settings, func(s *teamSetting) bool { return !s.Ready() })
	if pending || anyRemoved(t.Builder, prefixTeam, prefixPolicy, prefixSwitch, prefixIntegration) {
		return composite.Waiting(ct, "Waiting until the server has the team with all its settings.")
	}
	return composite.Available(ct)
}
