// Package consume checks how a pod template uses a Secret.
//
// Check reports whether containers get the keys of a contract as environment variables. Uses lists
// all references to the Secret.
//
// Like package contract, it is pure. Findings consist of paths and enumerated reasons. Inline
// values of variables are never read, because they can be secrets. Other Secrets and ConfigMaps are
// not read either. If they could override a variable, the result is ReasonAmbiguousEnvPrecedence.
package consume

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/contract"
)

// A Target is the Secret that a template must consume, and how. It must come from a valid spec.
type Target struct {
	// Secret is the name of the Secret.
	Secret string

	// Rules has one rule for each key of the Secret that the contract names.
	Rules []contract.Rule

	// Containers that must consume the Secret, by name. The default is all. Init containers count
	// only with IncludeInitContainers.
	Containers            []string
	IncludeInitContainers bool

	Consumption string

	// DataKeys are the keys that exist in the Secret. Nil means unknown. Only Uses needs them.
	DataKeys []string
}

// A Finding is a mistake in a template, with a path such as containers[api].env[DB_PASSWORD].
type Finding = v1alpha1.WorkloadFinding

// reasonsByImportance has the reasons of findings, with the most important first.
var reasonsByImportance = []contract.Reason{
	contract.ReasonEvaluationBudgetExceeded,
	contract.ReasonContainerNotFound,
	contract.ReasonEnvConflict,
	contract.ReasonRequiredReferenceMissing,
	contract.ReasonOptionalReferenceNotAllowed,
	contract.ReasonKeyNotPortable,
	contract.ReasonUnsupportedConsumptionMode,
	contract.ReasonAmbiguousEnvPrecedence,
}

// Check checks that each selected container consumes the Secret:
//
//   - ConsumptionEnvVars needs a variable with a secretKeyRef for each required key.
//   - ConsumptionEnvFrom needs an envFrom with the Secret, without a prefix. env can also set keys.
//   - ConsumptionAny needs either a variable or an envFrom for each required key.
//
// A variable with the name of a key and another source is always a conflict. References to required
// keys must not be optional. The status has all findings, sorted, and the most important reason.
func Check(template *corev1.PodTemplateSpec, target Target) v1alpha1.WorkloadStatus {
	containers, findings := selectContainers(&template.Spec, target)
	if len(containers) > contract.MaxContainers {
		findings = append(findings, Finding{Path: "containers", Reason: contract.ReasonEvaluationBudgetExceeded})
		containers = nil
	}
	names := []string{}
	for _, c := range containers {
		names = append(names, c.Name)
		c.check(target)
		findings = append(findings, c.findings...)
	}
	slices.Sort(names)
	return newStatus(names, findings)
}

func newStatus(containers []string, findings []Finding) v1alpha1.WorkloadStatus {
	findings = append([]Finding{}, findings...) // Never nil.
	slices.SortFunc(findings, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Reason, b.Reason))
	})
	findings = slices.Compact(findings)

	r := v1alpha1.WorkloadStatus{
		Configured: len(findings) == 0, Reason: contract.ReasonRulesSatisfied,
		Containers: containers, Findings: findings, FindingCount: int32(len(findings)),
	}
	for _, reason := range reasonsByImportance {
		if slices.ContainsFunc(findings, func(f Finding) bool { return f.Reason == reason }) {
			r.Reason = reason
			break
		}
	}
	return r
}

// A container is a container to check, with its findings.
type container struct {
	corev1.Container

	path     string
	volumes  []corev1.Volume
	findings []Finding
}

// add adds a finding. Its path is relative to the container.
func (c *container) add(reason contract.Reason, pathFormat string, args ...any) {
	c.findings = append(c.findings, Finding{Path: c.path + fmt.Sprintf(pathFormat, args...), Reason: reason})
}

// selectContainers returns the containers that must consume the Secret, and findings about missing
// ones.
func selectContainers(pod *corev1.PodSpec, target Target) ([]*container, []Finding) {
	candidates := newContainers("containers", pod.Containers, pod.Volumes)
	if target.IncludeInitContainers {
		candidates = append(candidates, newContainers("initContainers", pod.InitContainers, pod.Volumes)...)
	}
	if len(target.Containers) == 0 {
		if len(candidates) == 0 {
			return nil, []Finding{{Path: "containers", Reason: contract.ReasonContainerNotFound}}
		}
		return candidates, nil
	}

	var chosen []*container
	var findings []Finding
	for i, name := range target.Containers {
		at := slices.IndexFunc(candidates, func(c *container) bool { return c.Name == name })
		if at < 0 {
			findings = append(findings, Finding{Path: elementPath("containers", i, name), Reason: contract.ReasonContainerNotFound})
			continue
		}
		chosen = append(chosen, candidates[at])
	}
	return chosen, findings
}

func newContainers(field string, containers []corev1.Container, volumes []corev1.Volume) []*container {
	var all []*container
	for i, c := range containers {
		all = append(all, &container{Container: c, path: elementPath(field, i, c.Name), volumes: volumes})
	}
	return all
}

// elementPath returns the path of a list element: with its name if it is valid, otherwise with its
// index.
func elementPath(field string, i int, name string) string {
	if !contract.ValidKey(name) {
		return fmt.Sprintf("%s[%d]", field, i)
	}
	return fmt.Sprintf("%s[%s]", field, name)
}
