package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// The types in this file must not contain a value of a Secret, its length or a hash of it.

// An ObservedSecret identifies the Secret that was checked.
type ObservedSecret struct {
	// Name of the Secret.
	Name string `json:"name"`
	// UID of the Secret.
	UID string `json:"uid"`
	// ResourceVersion of the Secret when it was checked.
	ResourceVersion string `json:"resourceVersion"`
	// DataChangedTime is when the data of the Secret last changed.
	// +optional
	DataChangedTime *metav1.Time `json:"dataChangedTime,omitempty"`
}

// A Finding is a rule that a key does not match.
type Finding struct {
	// Key of the Secret. Empty: the finding is about the whole contract.
	// +optional
	Key string `json:"key,omitempty"`
	// Rule that does not match.
	Rule string `json:"rule"`
	// Reason why the rule does not match.
	Reason xpv2.ConditionReason `json:"reason"`
}

// A WorkloadFinding is a reason why a workload does not use the Secret as the contract requires.
type WorkloadFinding struct {
	// Path of the field in the Pod template.
	Path string `json:"path"`
	// Reason why this field does not match the contract.
	Reason xpv2.ConditionReason `json:"reason"`
}

// A WorkloadUse is a field of a Pod template that uses the Secret. It is for information only.
type WorkloadUse struct {
	// Path of the field in the Pod template.
	Path string `json:"path"`
	// Form of the use: Env, EnvFrom, Volume, Projected, SubPath or ImagePullSecret.
	Form string `json:"form"`
	// NeedsRestart is true if a running Pod gets new values only after a restart.
	// +optional
	NeedsRestart bool `json:"needsRestart,omitempty"`
	// Reasons why the use may be a mistake: OptionalReferenceNotAllowed, KeyNotProjected,
	// KeyNotPortable or KeyNotFound.
	// +optional
	Reasons []xpv2.ConditionReason `json:"reasons,omitempty"`
}

// A RestartStatus reports whether a workload needs a restart to use the current values.
type RestartStatus struct {
	// Reason is the progress of the restart, or the reason why there is none.
	Reason xpv2.ConditionReason `json:"reason"`
	// Time is when the provider last restarted the workload.
	// +optional
	Time *metav1.Time `json:"time,omitempty"`
}

// An InjectionStatus reports whether a workload has the variables that the contract adds.
type InjectionStatus struct {
	// Reason is VariablesPresent, or the reason why the workload does not have all variables.
	Reason xpv2.ConditionReason `json:"reason"`
	// Variables that the workload must approve, in the format CONTAINER/VARIABLE=SECRET/KEY. Only the
	// first 64 are listed.
	// +optional
	Variables []string `json:"variables,omitempty"`
}

// A WorkloadStatus is the result for a workload.
type WorkloadStatus struct {
	// APIVersion of the workload.
	APIVersion string `json:"apiVersion"`
	// Kind of the workload.
	Kind string `json:"kind"`
	// Name of the workload.
	Name string `json:"name"`
	// Configured is true when all selected containers use the Secret as the contract requires.
	Configured bool `json:"configured"`
	// Reason for the value of configured.
	Reason xpv2.ConditionReason `json:"reason"`
	// Containers that were checked.
	// +optional
	Containers []string `json:"containers,omitempty"`
	// Findings in the Pod template, sorted by path. Only the first 8 are listed.
	// +optional
	Findings []WorkloadFinding `json:"findings,omitempty"`
	// FindingCount is the number of all findings.
	// +optional
	FindingCount int32 `json:"findingCount,omitempty"`
	// Uses of the Secret in the Pod template, including init containers. Only the
	// first 8 are listed, those with reasons first.
	// +optional
	Uses []WorkloadUse `json:"uses,omitempty"`
	// UseCount is the number of all uses.
	// +optional
	UseCount int32 `json:"useCount,omitempty"`
	// Restart of the workload. Only contracts with rotation.restartOnChange have it.
	// +optional
	Restart *RestartStatus `json:"restart,omitempty"`
	// Injection of variables into the workload. Only contracts with injection.mode EnvVars have it.
	// +optional
	Injection *InjectionStatus `json:"injection,omitempty"`
}

// A CertificateStatus is the expiry time of a certificate.
type CertificateStatus struct {
	// Key of the Secret with the certificate.
	Key string `json:"key"`
	// NotAfter is when the certificate expires.
	NotAfter metav1.Time `json:"notAfter"`
}

// ContractObservation is the result of the last check of a contract.
type ContractObservation struct {
	// ObservedSecret is the Secret that was checked.
	// +optional
	ObservedSecret *ObservedSecret `json:"observedSecret,omitempty"`
	// LastCheckedTime is when the findings last changed.
	// +optional
	LastCheckedTime *metav1.Time `json:"lastCheckedTime,omitempty"`
	// NextCheckTime is when the findings can change because of time, for example when a certificate
	// expires.
	// +optional
	NextCheckTime *metav1.Time `json:"nextCheckTime,omitempty"`
	// MissingKeys are the required keys that the Secret does not have, sorted.
	// +optional
	MissingKeys []string `json:"missingKeys,omitempty"`
	// Violations are the findings that make the contract fail, including missing keys, sorted.
	// +optional
	Violations []Finding `json:"violations,omitempty"`
	// Warnings are findings that do not make the contract fail.
	// +optional
	Warnings []Finding `json:"warnings,omitempty"`
	// Certificates are the expiry times of keys with format TLS.
	// +optional
	Certificates []CertificateStatus `json:"certificates,omitempty"`
	// MissingKeyCount is the number of all missing keys.
	// +optional
	MissingKeyCount int32 `json:"missingKeyCount"`
	// ViolationCount is the number of all violations.
	// +optional
	ViolationCount int32 `json:"violationCount"`
	// Truncated is true if a list does not contain all entries.
	// +optional
	Truncated bool `json:"truncated,omitempty"`
	// WorkloadStatuses are the results for each workload of the contract.
	// +optional
	WorkloadStatuses []WorkloadStatus `json:"workloadStatuses,omitempty"`
	// CheckRequest is the last checkRequest of the spec that was processed.
	// +optional
	CheckRequest string `json:"checkRequest,omitempty"`
}
