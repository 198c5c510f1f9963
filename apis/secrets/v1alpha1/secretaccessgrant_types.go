package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A ContractReference identifies a contract. A recreated contract has another UID and needs a new
// grant.
type ContractReference struct {
	// Name of the SecretContract, or of the SecretCheck if it does not belong to a SecretContract.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
	// UID of the contract.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	UID string `json:"uid"`
}

// A GrantedWorkload is a workload that a contract can check.
type GrantedWorkload struct {
	// APIVersion of the workload.
	// +optional
	// +kubebuilder:default="apps/v1"
	// +kubebuilder:validation:Enum=apps/v1;batch/v1;argoproj.io/v1alpha1
	APIVersion string `json:"apiVersion"`
	// Kind of the workload.
	// +kubebuilder:validation:Enum=Deployment;StatefulSet;DaemonSet;Job;CronJob;Rollout
	Kind string `json:"kind"`
	// Name of the workload.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// SecretAccessGrantSpec is what a contract is allowed to check.
type SecretAccessGrantSpec struct {
	// ContractRef identifies the contract, in the same namespace.
	ContractRef ContractReference `json:"contractRef"`
	// SecretName is the Secret that the contract can check, in the same namespace.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	SecretName string `json:"secretName"`
	// RuleTypes are the rules that the contract can use. Each rule reveals something about the
	// value to the author of the contract: required and nonEmpty reveal little, but repeated use of
	// pattern can reveal the whole value.
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:Enum=required;nonEmpty;minLength;maxLength;pattern;format;plainText;tls
	RuleTypes []string `json:"ruleTypes"`
	// Workloads that the contract can check.
	// +optional
	// +listType=map
	// +listMapKey=apiVersion
	// +listMapKey=kind
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=32
	Workloads []GrantedWorkload `json:"workloads,omitempty"`
}

// A SecretAccessGrant allows a contract to check a Secret. It is needed only if the provider runs
// with --secret-authorization=grants. Users who can create SecretAccessGrants decide what the
// authors of contracts can learn about Secrets.
//
// +kubebuilder:object:root=true
// +kubebuilder:printcolumn:name="CONTRACT",type="string",JSONPath=".spec.contractRef.name"
// +kubebuilder:printcolumn:name="SECRET",type="string",JSONPath=".spec.secretName"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:resource:scope=Namespaced,categories={terdut}
type SecretAccessGrant struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec SecretAccessGrantSpec `json:"spec"`
}
