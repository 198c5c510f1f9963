package v1alpha1

import (
	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
)

// A ProvisionedKey is a key of a Secret that is created for the contract.
//
// +kubebuilder:validation:XValidation:rule="has(self.value) != has(self.generate)",message="set exactly one of value and generate"
type ProvisionedKey struct {
	// Name of the key. It must also be in requiredKeys.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9._-]+$`
	Name string `json:"name"`
	// Value in clear text. Users who can read this contract can read it, so do not use it for
	// passwords.
	// +optional
	// +kubebuilder:validation:MaxLength=65536
	Value *string `json:"value,omitempty"`
	// Generate a random value. It is stored only in OpenBao and in the Secret.
	// +optional
	Generate *openbaov1alpha1.Generate `json:"generate,omitempty"`
}

// A ContractRotation requests new values.
type ContractRotation struct {
	// Trigger is any string. When you change it, all generated values are generated again.
	Trigger commonv1alpha1.RotationTrigger `json:"trigger"`
}

// A Provision creates the Secret from a secret in OpenBao, with an ExternalSecret. The Secret is
// deleted with the contract. The secret in OpenBao is retained.
//
// +kubebuilder:validation:XValidation:rule="has(self.path) == has(oldSelf.path)",message="path is immutable"
type Provision struct {
	// BaoRef names the ClusterProviderConfig (openbao.terdut.ryuvia.com) of the OpenBao server.
	// +optional
	// +kubebuilder:default={name: "default"}
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="baoRef is immutable"
	BaoRef ConfigReference `json:"baoRef,omitempty"`
	// SecretStoreRef names a SecretStore or ClusterSecretStore of External Secrets for the same
	// OpenBao server. The default store is used only if the ClusterProviderConfig has
	// access.default Shared. Otherwise, the contract uses access.namespaceStore, which can read the
	// secrets of this namespace.
	// +optional
	// +kubebuilder:default={kind: "ClusterSecretStore", name: "openbao"}
	SecretStoreRef SecretStoreReference `json:"secretStoreRef,omitempty"`
	// Path of the secret in OpenBao, below <mount>/contracts/<namespace>/. Default: the name of the
	// contract.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=400
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="path is immutable"
	// +kubebuilder:validation:XValidation:rule="self.split('/').all(s, s != '' && s != '.' && s != '..')",message="path must not have empty, . or .. segments, nor a leading or trailing slash"
	// +kubebuilder:validation:Pattern=`^[^\x00-\x1f\x7f]+$`
	Path *string `json:"path,omitempty"`
	// Keys of the secret in OpenBao. If you add other keys in OpenBao, they are copied to the
	// Secret too. Use this for values that cannot be generated and must not be in a manifest.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	Keys []ProvisionedKey `json:"keys"`
	// Rotation generates new values.
	// +optional
	Rotation *ContractRotation `json:"rotation,omitempty"`
}

// TypeProvisioned is true when the Secret has the current version of the data in OpenBao. It is
// also true, with reason NotConfigured, if the contract has no provision. Its other reasons are
// those of a Tenant's SecretProjected and of a BaoSecret.
const TypeProvisioned = "Provisioned"
