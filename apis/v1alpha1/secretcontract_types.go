package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// A SecretContractSpec is what an application requires of a Secret.
//
// +kubebuilder:validation:XValidation:rule="!has(self.provision) || !has(self.externalSecretRef)",message="set at most one of provision and externalSecretRef: provision creates its own ExternalSecret"
// +kubebuilder:validation:XValidation:rule="!has(self.provision) || self.provision.keys.all(k, self.requiredKeys.exists(r, r.name == k.name))",message="provision.keys must only have keys of requiredKeys"
// +kubebuilder:validation:XValidation:rule="!has(self.provision) || self.provision.keys.all(k, !has(k.generate) || self.requiredKeys.all(r, r.name != k.name || (!has(r.minLength) || r.minLength <= k.generate.length) && (!has(r.maxLength) || r.maxLength >= k.generate.length)))",message="provision.keys must generate values with a length that requiredKeys allows"
// +kubebuilder:validation:XValidation:rule="!has(self.provision) || !has(oldSelf.provision) || self.secretRef.name == oldSelf.secretRef.name",message="secretRef is immutable while the Secret is provisioned"
type SecretContractSpec struct {
	secretsv1alpha1.ContractParameters `json:",inline"`

	// CheckRequest is any string. When you change it, the Secret is checked again, and then the
	// string is copied to the status.
	// +optional
	// +kubebuilder:validation:MaxLength=128
	CheckRequest string `json:"checkRequest,omitempty"`

	// Provision creates the Secret from a secret in OpenBao. Unset: the Secret is managed
	// elsewhere.
	// +optional
	Provision *Provision `json:"provision,omitempty"`
}

// A SecretContractStatus is the result of the last check. It does not contain secret values.
type SecretContractStatus struct {
	secretsv1alpha1.ContractObservation `json:",inline"`

	// KVURL is the URL of the secret in OpenBao's API from which the Secret is created. It does not
	// contain a credential.
	// +optional
	KVURL string `json:"kvURL,omitempty"`
	// ObservedGeneration is the metadata.generation that this status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
}

// A SecretContract lists what an application requires of a Secret, and its status reports whether
// the Secret matches. It can create the Secret, see provision, and restart workloads after a change,
// see rotation.restartOnChange. It does not change the application otherwise.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="SATISFIED",type="string",JSONPath=".status.conditions[?(@.type=='Satisfied')].status"
// +kubebuilder:printcolumn:name="REASON",type="string",JSONPath=".status.conditions[?(@.type=='Satisfied')].reason"
// +kubebuilder:printcolumn:name="SECRET",type="string",JSONPath=".spec.secretRef.name"
// +kubebuilder:printcolumn:name="MISSING",type="integer",JSONPath=".status.missingKeyCount"
// +kubebuilder:printcolumn:name="VIOLATIONS",type="integer",JSONPath=".status.violationCount"
// +kubebuilder:resource:scope=Namespaced,path=secretcontracts,shortName=scn,categories={terdut}
type SecretContract struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   SecretContractSpec   `json:"spec"`
	Status SecretContractStatus `json:"status,omitempty"`
}
