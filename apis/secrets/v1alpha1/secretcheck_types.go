package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// SecretCheckParameters are the requirements for a Secret.
type SecretCheckParameters struct {
	ContractParameters `json:",inline"`

	// ContractGeneration is the metadata.generation of the SecretContract that this check belongs
	// to. The provider copies it to the status.
	// +optional
	// +kubebuilder:validation:Minimum=0
	ContractGeneration int64 `json:"contractGeneration,omitempty"`
	// CheckRequest is any string. When you change it, the provider checks the Secret again and then
	// copies the string to the status.
	// +optional
	// +kubebuilder:validation:MaxLength=128
	CheckRequest string `json:"checkRequest,omitempty"`
}

// SecretCheckObservation is the result of a check.
type SecretCheckObservation struct {
	ContractObservation `json:",inline"`

	// ContractGeneration is the contractGeneration of the spec that was checked.
	// +optional
	ContractGeneration int64 `json:"contractGeneration,omitempty"`
}

// A SecretCheckSpec is the desired state of a SecretCheck. It has no connection details, because
// crossplane-runtime would read and write another Secret for them.
//
// +kubebuilder:validation:XValidation:rule="!has(self.writeConnectionSecretToRef)",message="a SecretCheck has no connection details: remove writeConnectionSecretToRef"
type SecretCheckSpec struct {
	xpv2.ManagedResourceSpec `json:",inline"`

	ForProvider SecretCheckParameters `json:"forProvider"`
}

// A SecretCheckStatus is the observed state of a SecretCheck.
//
// +structType=atomic
type SecretCheckStatus struct {
	xpv2.ManagedResourceStatus `json:",inline"`

	AtProvider SecretCheckObservation `json:"atProvider,omitempty"`
}

// A SecretCheck checks that a Secret matches the requirements of a contract, and that workloads use
// it. With rotation.restartOnChange, it also restarts workloads. It needs no provider config.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="READY",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].status"
// +kubebuilder:printcolumn:name="SYNCED",type="string",JSONPath=".status.conditions[?(@.type=='Synced')].status"
// +kubebuilder:printcolumn:name="SECRET",type="string",JSONPath=".spec.forProvider.secretRef.name"
// +kubebuilder:printcolumn:name="MISSING",type="integer",JSONPath=".status.atProvider.missingKeyCount"
// +kubebuilder:printcolumn:name="VIOLATIONS",type="integer",JSONPath=".status.atProvider.violationCount"
// +kubebuilder:printcolumn:name="REASON",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].reason",priority=1
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:resource:scope=Namespaced,categories={crossplane,managed,terdut}
type SecretCheck struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   SecretCheckSpec   `json:"spec"`
	Status SecretCheckStatus `json:"status,omitempty"`
}
