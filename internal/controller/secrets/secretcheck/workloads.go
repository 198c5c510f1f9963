package secretcheck

import (
	"cmp"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/contract"
	"github.com/ryuvia/provider-terdut/internal/contract/consume"
)

// maxWorkloadFindings limits the findings and the uses in the status of each workload.
const maxWorkloadFindings = 8

// decideWorkloads checks that each workload consumes the Secret. The condition is False if one does
// not, even if others cannot be read.
func decideWorkloads(spec contract.Spec, f facts) ([]v1alpha1.WorkloadStatus, condition) {
	var statuses []v1alpha1.WorkloadStatus
	var conditions []condition
	for _, w := range f.workloads {
		s, c := checkWorkload(spec, w, f.secret)
		s.APIVersion, s.Kind, s.Name, s.Reason = w.APIVersion, w.Kind, w.Name, c.reason
		statuses, conditions = append(statuses, s), append(conditions, c)
	}
	return statuses, worst(conditions)
}

func checkWorkload(spec contract.Spec, w workload, secret *corev1.Secret) (v1alpha1.WorkloadStatus, condition) {
	if w.err != nil {
		return v1alpha1.WorkloadStatus{}, unreadableWorkload(w.err)
	}
	target := consume.Target{
		Secret: spec.SecretRef.Name, Rules: spec.RequiredKeys, Containers: w.Containers,
		IncludeInitContainers: w.IncludeInitContainers, Consumption: w.Consumption,
	}
	if secret != nil {
		target.DataKeys = slices.AppendSeq([]string{}, maps.Keys(secret.Data)) // Nil would mean unknown.
	}
	s := consume.Check(w.template, target)
	s.Findings = first(s.Findings, maxWorkloadFindings)

	uses := consume.Uses(&w.template.Spec, target)
	// The status lists only some references to the Secret, so those with mistakes are first.
	rank := func(u consume.Use) int { return min(len(u.Reasons), 1) } // 1 with mistakes, 0 without.
	slices.SortStableFunc(uses, func(a, b consume.Use) int { return cmp.Compare(rank(b), rank(a)) })
	s.Uses, s.UseCount = first(uses, maxWorkloadFindings), int32(len(uses))
	return s, outcome(s.Reason)
}

func statusOf(statuses []v1alpha1.WorkloadStatus, w contract.Workload) *v1alpha1.WorkloadStatus {
	i := slices.IndexFunc(statuses, func(s v1alpha1.WorkloadStatus) bool { return s.Kind == w.Kind && s.Name == w.Name })
	if i < 0 {
		return nil
	}
	return &statuses[i]
}

func unreadableWorkload(err error) condition {
	switch {
	case denied(err):
		return unknown(contract.ReasonWorkloadAccessDenied)
	case notFound(err):
		return failed(contract.ReasonWorkloadNotFound)
	}
	return unknown(contract.ReasonWorkloadReadFailed)
}
