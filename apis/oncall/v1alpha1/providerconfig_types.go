package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
)

// A NamespacesFrom says which namespaces can have Teams that use a provider config. Teams in the
// namespace of a ProviderConfig can always use it.
type NamespacesFrom = commonv1alpha1.NamespacesFrom

// Values of NamespacesFrom.
const (
	// NamespacesNone allows no other namespace.
	NamespacesNone NamespacesFrom = "None"
	// NamespacesSame is the same as None.
	NamespacesSame NamespacesFrom = "Same"
	// NamespacesAll allows all namespaces.
	NamespacesAll = commonv1alpha1.NamespacesAll
	// NamespacesSelector allows the namespaces whose labels match the selector.
	NamespacesSelector = commonv1alpha1.NamespacesSelector
)

// LocalTeamNamespaces are the other namespaces whose Teams can use a ProviderConfig.
//
// +kubebuilder:validation:XValidation:rule="has(self.selector) == (self.from == 'Selector')",message="set selector if and only if from is Selector"
type LocalTeamNamespaces struct {
	// From is None for no other namespace, All for all namespaces, or Selector for the namespaces
	// that selector matches. Same has the same meaning as None.
	// +optional
	// +kubebuilder:default=None
	// +kubebuilder:validation:Enum=None;Same;All;Selector
	From NamespacesFrom `json:"from,omitempty"`
	// Selector matches the labels of namespaces.
	// +optional
	Selector *metav1.LabelSelector `json:"selector,omitempty"`
}

// LocalAllowedTeams says which Teams of other namespaces can use a ProviderConfig. If you remove a
// namespace, the provider stops updating its teams, but does not delete them.
type LocalAllowedTeams struct {
	// +optional
	// +kubebuilder:default={from: None}
	Namespaces LocalTeamNamespaces `json:"namespaces,omitempty"`
}

// AllowedTeams says which Teams can use a ClusterProviderConfig.
type AllowedTeams struct {
	// +optional
	// +kubebuilder:default={from: All}
	Namespaces commonv1alpha1.AllowedNamespaces `json:"namespaces,omitempty"`
}

// A BootstrapReference names a Bootstrap in the same namespace.
type BootstrapReference struct {
	// Name of the Bootstrap.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// A ProviderConfigSpec is the desired state of a ProviderConfig.
//
// +kubebuilder:validation:XValidation:rule="has(self.bootstrapRef) != has(self.endpoint)",message="set exactly one of bootstrapRef and endpoint"
// +kubebuilder:validation:XValidation:rule="has(self.endpoint) == has(self.secretRef)",message="set endpoint and secretRef together"
// +kubebuilder:validation:XValidation:rule="!has(self.bootstrapRef) || !has(self.caBundle)",message="set caBundle on the Bootstrap that bootstrapRef names"
type ProviderConfigSpec struct {
	// BootstrapRef names a Bootstrap of this namespace, which provides the endpoint, the CA bundle
	// and the API key.
	// +optional
	BootstrapRef *BootstrapReference `json:"bootstrapRef,omitempty"`
	// Endpoint is the http or https URL of the server.
	// +optional
	Endpoint *commonv1alpha1.ServerURL `json:"endpoint,omitempty"`
	// SecretRef selects an instance-wide API key of the server, in a Secret of this namespace.
	// +optional
	SecretRef *commonv1alpha1.LocalSecretKeySelector `json:"secretRef,omitempty"`
	// CABundle contains CA certificates in PEM format to verify the server's certificate. Default:
	// the CA certificates of the provider's image.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=65536
	CABundle *string `json:"caBundle,omitempty"`
	// AllowedTeams says which other namespaces can have Teams on this server.
	// +optional
	// +kubebuilder:default={namespaces: {from: None}}
	AllowedTeams LocalAllowedTeams `json:"allowedTeams,omitempty"`
}

// A ClusterProviderConfigSpec is the desired state of a ClusterProviderConfig.
type ClusterProviderConfigSpec struct {
	// Endpoint is the http or https URL of the server.
	Endpoint commonv1alpha1.ServerURL `json:"endpoint"`
	// SecretRef selects an instance-wide API key of the server.
	SecretRef commonv1alpha1.SecretKeySelector `json:"secretRef"`
	// CABundle contains CA certificates in PEM format to verify the server's certificate. Default:
	// the CA certificates of the provider's image.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=65536
	CABundle *string `json:"caBundle,omitempty"`
	// AllowedTeams says which namespaces can have Teams on this server.
	// +optional
	// +kubebuilder:default={namespaces: {from: All}}
	AllowedTeams AllowedTeams `json:"allowedTeams,omitempty"`
}

// ServerObservation is the result of the last health check of the server.
type ServerObservation struct {
	// Endpoint that was checked.
	// +optional
	Endpoint string `json:"endpoint,omitempty"`
	// TLS is the TLS version of the connection. Empty: the connection is not encrypted.
	// +optional
	TLS string `json:"tls,omitempty"`
}

// TypeHealthy is true when the last health check succeeded and the server accepted the credentials.
const TypeHealthy xpv2.ConditionType = "Healthy"

// A ProviderConfigStatus is the observed state of a provider config.
type ProviderConfigStatus struct {
	xpv2.ProviderConfigStatus `json:",inline"`

	// ObservedGeneration is the metadata.generation that the conditions describe.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// Server is the result of the last health check.
	// +optional
	Server ServerObservation `json:"server,omitempty"`
}

// A ProviderConfig configures access to an on-call server for Teams of its own namespace, and of
// the namespaces in allowedTeams.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="HEALTHY",type="string",JSONPath=".status.conditions[?(@.type=='Healthy')].status"
// +kubebuilder:printcolumn:name="ENDPOINT",type="string",JSONPath=".status.server.endpoint"
// +kubebuilder:printcolumn:name="USERS",type="integer",JSONPath=".status.users",priority=1
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:resource:scope=Namespaced,categories={crossplane,providerconfig,terdut}
type ProviderConfig struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   ProviderConfigSpec   `json:"spec"`
	Status ProviderConfigStatus `json:"status,omitempty"`
}

// A ClusterProviderConfig configures access to an on-call server for Teams of the namespaces in
// allowedTeams. Administrators manage it.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="HEALTHY",type="string",JSONPath=".status.conditions[?(@.type=='Healthy')].status"
// +kubebuilder:printcolumn:name="ENDPOINT",type="string",JSONPath=".status.server.endpoint"
// +kubebuilder:printcolumn:name="USERS",type="integer",JSONPath=".status.users",priority=1
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:resource:scope=Cluster,categories={crossplane,providerconfig,terdut}
type ClusterProviderConfig struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   ClusterProviderConfigSpec `json:"spec"`
	Status ProviderConfigStatus      `json:"status,omitempty"`
}
