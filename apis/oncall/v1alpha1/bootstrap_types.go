package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
)

// BootstrapParameters are the desired state of the provider's account on an on-call server.
type BootstrapParameters struct {
	// Endpoint is the http or https URL of the server. It cannot be changed, because the provider
	// sends credentials to it.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="endpoint is immutable: the account belongs to one server"
	Endpoint commonv1alpha1.ServerURL `json:"endpoint"`
	// CABundle contains CA certificates in PEM format to verify the server's certificate. Default:
	// the CA certificates of the provider's image.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=65536
	CABundle *string `json:"caBundle,omitempty"`
	// AdminUsername is the name of the first user. The provider creates this user if the server has
	// no users.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	AdminUsername string `json:"adminUsername"`
	// AdminEmail is the email address of the first user.
	// +kubebuilder:validation:MinLength=3
	// +kubebuilder:validation:MaxLength=320
	// +kubebuilder:validation:Pattern=`^[^@\s]+@[^@\s]+$`
	AdminEmail string `json:"adminEmail"`
	// ServiceAccountName is the name of the provider's service account on the on-call server.
	// +optional
	// +kubebuilder:default=provider-terdut
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="serviceAccountName is immutable"
	ServiceAccountName string `json:"serviceAccountName,omitempty"`
	// AdminKeySecretRef selects an administrator's API key in a Secret of this namespace. It is
	// needed if the server already has users, for example on a retained database. The provider uses
	// it only while it has no API key of its own, and does not copy it.
	// +optional
	AdminKeySecretRef *commonv1alpha1.LocalSecretKeySelector `json:"adminKeySecretRef,omitempty"`
	// KeyRotation replaces the API key of the provider's service account.
	// +optional
	KeyRotation *KeyRotation `json:"keyRotation,omitempty"`
	// DeletionPolicy says what happens to the provider's service account when this object is
	// deleted. Retain keeps the account and its API key, for a server that is created again on the
	// same database. Delete removes both.
	// +optional
	// +kubebuilder:default=Retain
	DeletionPolicy commonv1alpha1.DeletionPolicy `json:"deletionPolicy,omitempty"`
}

// BootstrapObservation is the observed state of the provider's service account.
type BootstrapObservation struct {
	// ServiceAccountID is the ID of the service account on the server.
	// +optional
	ServiceAccountID int64 `json:"serviceAccountID,omitempty"`
	// KeyID is the ID of the current API key.
	// +optional
	KeyID int64 `json:"keyID,omitempty"`
	// KeyRotationTrigger is the value of keyRotation.trigger for which the current API key was
	// created.
	// +optional
	KeyRotationTrigger string `json:"keyRotationTrigger,omitempty"`
	// CredentialsSecretRef names the Secret with the API key, in the provider's namespace.
	// +optional
	CredentialsSecretRef *CredentialReference `json:"credentialsSecretRef,omitempty"`
	// DeletionPolicy that applies if this object is deleted now.
	// +optional
	DeletionPolicy commonv1alpha1.DeletionPolicy `json:"deletionPolicy,omitempty"`
}

// A BootstrapSpec is the desired state of a Bootstrap.
type BootstrapSpec struct {
	xpv2.ManagedResourceSpec `json:",inline"`

	ForProvider BootstrapParameters `json:"forProvider"`
}

// TypeBootstrapped is true when the provider has a service account and a valid API key.
const TypeBootstrapped xpv2.ConditionType = "Bootstrapped"

// A BootstrapStatus is the observed state of a Bootstrap.
type BootstrapStatus struct {
	xpv2.ManagedResourceStatus `json:",inline"`

	AtProvider BootstrapObservation `json:"atProvider,omitempty"`
}

// A Bootstrap manages the provider's service account on an on-call server. If the server has no
// users, the provider first creates an administrator. A Bootstrap needs no provider config. Its
// external name is the ID of the service account.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="READY",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].status"
// +kubebuilder:printcolumn:name="SYNCED",type="string",JSONPath=".status.conditions[?(@.type=='Synced')].status"
// +kubebuilder:printcolumn:name="EXTERNAL-NAME",type="string",JSONPath=".metadata.annotations.crossplane\\.io/external-name"
// +kubebuilder:printcolumn:name="ENDPOINT",type="string",JSONPath=".spec.forProvider.endpoint"
// +kubebuilder:printcolumn:name="REASON",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].reason",priority=1
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:resource:scope=Namespaced,path=bootstraps,categories={crossplane,managed,terdut}
type Bootstrap struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   BootstrapSpec   `json:"spec"`
	Status BootstrapStatus `json:"status,omitempty"`
}
