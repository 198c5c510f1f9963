package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
)

// An Adoption is an administrator's permission to take over an existing secret, policy or role in
// OpenBao.
//
// +kubebuilder:validation:XValidation:rule="self.from.matches('^(Retained|ControlPlane/.+)$') ? self.path == '*' && !has(self.to) && !has(self.recreate) : self.path != '*' && has(self.to)",message="set path, from and to, or only from with Retained or ControlPlane/UID"
type Adoption struct {
	// Path of the secret as <mount>/<path>, of a policy as sys/policies/acl/<name>, or of a role as
	// auth/<mount>/role/<name>. Default: all.
	// +optional
	// +kubebuilder:default="*"
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=640
	Path string `json:"path,omitempty"`

	commonv1alpha1.AdoptionTarget `json:",inline"`
}

// ServerSpec contains the fields that ProviderConfig and ClusterProviderConfig share.
type ServerSpec struct {
	// Address is the URL that the provider connects to, for example
	// https://openbao.openbao.svc:8200.
	Address commonv1alpha1.ServerURL `json:"address"`
	// ExternalAddress is the URL that External Secrets and users connect to. Default: address.
	// +optional
	ExternalAddress *commonv1alpha1.ServerURL `json:"externalAddress,omitempty"`
	// Namespace of OpenBao (not of Kubernetes) that the provider uses.
	// +optional
	// +kubebuilder:validation:MaxLength=512
	Namespace *string `json:"namespace,omitempty"`
	// Mount is the path of the KV version 2 secrets engine for BaoSecrets that do not set a mount.
	// +optional
	// +kubebuilder:default=kv
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="mount is immutable: existing secrets would not be found"
	// +kubebuilder:validation:XValidation:rule="self.split('/').all(s, s != '' && s != '.' && s != '..')",message="mount must not have empty, . or .. segments, nor a leading or trailing slash"
	Mount string `json:"mount,omitempty"`
	// CABundle contains CA certificates in PEM format to verify the server's certificate. Default:
	// the CA certificates of the provider's image.
	// +optional
	// +kubebuilder:validation:MaxLength=65536
	CABundle *string `json:"caBundle,omitempty"`
	// Adoptions allow objects of this cluster to take over existing secrets, policies and roles.
	// +optional
	// +listType=map
	// +listMapKey=path
	// +listMapKey=from
	// +kubebuilder:validation:MaxItems=256
	Adoptions []Adoption `json:"adoptions,omitempty"`
	// Access says how External Secrets reads the credentials of Tenants and SecretContracts.
	// +optional
	// +kubebuilder:default={}
	Access Access `json:"access,omitempty"`
}

// An AccessMethod is how External Secrets reads a secret.
//
// +kubebuilder:validation:Enum=Namespace;Kubernetes;Shared
type AccessMethod string

const (
	// AccessNamespace is one ClusterSecretStore that logs in from the namespace of each
	// ExternalSecret, and can then read only the secrets of that namespace.
	AccessNamespace AccessMethod = "Namespace"
	// AccessKubernetes is a SecretStore for each Tenant with its own role and policy, which can
	// read only the credential of this Tenant.
	AccessKubernetes AccessMethod = "Kubernetes"
	// AccessShared is one store that can read the secrets of all namespaces.
	AccessShared AccessMethod = "Shared"
)

// Access says how External Secrets reads the credentials of Tenants and SecretContracts.
type Access struct {
	// Default is the method for Tenants and SecretContracts that do not choose one: Namespace,
	// Kubernetes or Shared. With Kubernetes, SecretContracts use Namespace.
	// +optional
	// +kubebuilder:default=Namespace
	Default AccessMethod `json:"default,omitempty"`
	// NamespaceStore is the ClusterSecretStore for the method Namespace. Each server and mount needs
	// its own, see docs/platform/install.md.
	// +optional
	// +kubebuilder:default=terdut-namespace
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	NamespaceStore string `json:"namespaceStore,omitempty"`
	// Kubernetes configures how the SecretStores of the method Kubernetes log in to OpenBao.
	// +optional
	// +kubebuilder:default={}
	Kubernetes KubernetesRoles `json:"kubernetes,omitempty"`
}

// KubernetesRoles are the roles that SecretStores log in with, in a Kubernetes auth method that an
// administrator has configured.
type KubernetesRoles struct {
	// AuthPath is where the Kubernetes auth method is mounted.
	// +optional
	// +kubebuilder:default=kubernetes
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule="self.split('/').all(s, s != '' && s != '.' && s != '..')",message="authPath must not have empty, . or .. segments, nor a leading or trailing slash"
	AuthPath string `json:"authPath,omitempty"`
	// Audience of the ServiceAccount tokens that log in. The roles must accept only this audience.
	// +optional
	// +kubebuilder:default=openbao
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Audience string `json:"audience,omitempty"`
	// TokenTTLSeconds is how long a login with the role of a Tenant is valid, in seconds.
	// +optional
	// +kubebuilder:default=600
	// +kubebuilder:validation:Minimum=60
	// +kubebuilder:validation:Maximum=86400
	TokenTTLSeconds int64 `json:"tokenTTLSeconds,omitempty"`
}

// LocalTokenAuth authenticates with a token from a Secret in the namespace of the ProviderConfig.
type LocalTokenAuth struct {
	// SecretRef selects the token.
	SecretRef commonv1alpha1.LocalSecretKeySelector `json:"secretRef"`
}

// TokenAuth authenticates with a token from a Secret in any namespace.
type TokenAuth struct {
	// SecretRef selects the token.
	SecretRef commonv1alpha1.SecretKeySelector `json:"secretRef"`
}

// AppRole contains the fields that both kinds of AppRole authentication share.
type AppRole struct {
	// AuthPath is where the AppRole auth method is mounted.
	// +optional
	// +kubebuilder:default=approle
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	AuthPath string `json:"authPath,omitempty"`
	// RoleID of the AppRole.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	RoleID string `json:"roleId"`
}

// LocalAppRoleAuth authenticates with an AppRole, whose SecretID is in a Secret in the namespace of
// the ProviderConfig.
type LocalAppRoleAuth struct {
	AppRole `json:",inline"`

	// SecretRef selects the SecretID.
	SecretRef commonv1alpha1.LocalSecretKeySelector `json:"secretRef"`
}

// AppRoleAuth authenticates with an AppRole, whose SecretID is in a Secret in any namespace.
type AppRoleAuth struct {
	AppRole `json:",inline"`

	// SecretRef selects the SecretID.
	SecretRef commonv1alpha1.SecretKeySelector `json:"secretRef"`
}

// DefaultAudience is the audience of ServiceAccount tokens for OpenBao, unless a provider config
// sets others.
const DefaultAudience = "openbao"

// Kubernetes contains the fields that both kinds of Kubernetes authentication share.
type Kubernetes struct {
	// AuthPath is where the Kubernetes auth method is mounted.
	// +optional
	// +kubebuilder:default=kubernetes
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	AuthPath string `json:"authPath,omitempty"`
	// Role to log in as.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	Role string `json:"role"`
	// Audiences of the ServiceAccount token that the provider requests.
	// +optional
	// +listType=set
	// +kubebuilder:default={"openbao"}
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=8
	Audiences []string `json:"audiences,omitempty"`
}

// LocalKubernetesAuth authenticates as a ServiceAccount in the namespace of the ProviderConfig.
type LocalKubernetesAuth struct {
	Kubernetes `json:",inline"`

	// ServiceAccountRef names the ServiceAccount that the provider logs in as.
	ServiceAccountRef commonv1alpha1.LocalSecretReference `json:"serviceAccountRef"`
}

// KubernetesAuth authenticates as a ServiceAccount in any namespace.
type KubernetesAuth struct {
	Kubernetes `json:",inline"`

	// ServiceAccountRef names the ServiceAccount that the provider logs in as.
	ServiceAccountRef commonv1alpha1.SecretReference `json:"serviceAccountRef"`
}

// LocalAuth is how the provider authenticates with a ProviderConfig.
//
// +kubebuilder:validation:XValidation:rule="[has(self.token), has(self.appRole), has(self.kubernetes)].filter(x, x).size() == 1",message="set exactly one of token, appRole and kubernetes"
type LocalAuth struct {
	// +optional
	Token *LocalTokenAuth `json:"token,omitempty"`
	// +optional
	AppRole *LocalAppRoleAuth `json:"appRole,omitempty"`
	// +optional
	Kubernetes *LocalKubernetesAuth `json:"kubernetes,omitempty"`
}

// Auth is how the provider authenticates with a ClusterProviderConfig.
//
// +kubebuilder:validation:XValidation:rule="[has(self.token), has(self.appRole), has(self.kubernetes)].filter(x, x).size() == 1",message="set exactly one of token, appRole and kubernetes"
type Auth struct {
	// +optional
	Token *TokenAuth `json:"token,omitempty"`
	// +optional
	AppRole *AppRoleAuth `json:"appRole,omitempty"`
	// +optional
	Kubernetes *KubernetesAuth `json:"kubernetes,omitempty"`
}

// A ProviderConfigSpec is the desired state of a ProviderConfig.
//
// +kubebuilder:validation:XValidation:rule="!(has(self.caBundle) && has(self.caBundleRef))",message="set at most one of caBundle and caBundleRef"
type ProviderConfigSpec struct {
	ServerSpec `json:",inline"`

	// CABundleRef selects the CA certificates in a Secret of this namespace.
	// +optional
	CABundleRef *commonv1alpha1.LocalSecretKeySelector `json:"caBundleRef,omitempty"`
	// Auth says how the provider logs in to OpenBao.
	Auth LocalAuth `json:"auth"`
}

// A ClusterProviderConfigSpec is the desired state of a ClusterProviderConfig.
//
// +kubebuilder:validation:XValidation:rule="!(has(self.caBundle) && has(self.caBundleRef))",message="set at most one of caBundle and caBundleRef"
type ClusterProviderConfigSpec struct {
	ServerSpec `json:",inline"`

	// CABundleRef selects the CA certificates in a Secret.
	// +optional
	CABundleRef *commonv1alpha1.SecretKeySelector `json:"caBundleRef,omitempty"`
	// Auth says how the provider logs in to OpenBao.
	Auth Auth `json:"auth"`
	// AllowedNamespaces are the namespaces whose BaoSecrets can create secrets with this
	// configuration. Existing secrets are not affected.
	// +optional
	// +kubebuilder:default={from: All}
	AllowedNamespaces commonv1alpha1.AllowedNamespaces `json:"allowedNamespaces,omitempty"`
}

// ServerObservation is the result of the last health check of the server.
type ServerObservation struct {
	// ServerVersion is the version of OpenBao.
	// +optional
	ServerVersion string `json:"serverVersion,omitempty"`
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

// A ProviderConfig configures access to an OpenBao server for managed resources of its own
// namespace.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="HEALTHY",type="string",JSONPath=".status.conditions[?(@.type=='Healthy')].status"
// +kubebuilder:printcolumn:name="ADDRESS",type="string",JSONPath=".spec.address"
// +kubebuilder:printcolumn:name="VERSION",type="string",JSONPath=".status.server.serverVersion"
// +kubebuilder:printcolumn:name="USERS",type="integer",JSONPath=".status.users",priority=1
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:resource:scope=Namespaced,categories={crossplane,providerconfig,terdut}
type ProviderConfig struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   ProviderConfigSpec   `json:"spec"`
	Status ProviderConfigStatus `json:"status,omitempty"`
}

// A ClusterProviderConfig configures access to an OpenBao server for managed resources of all
// namespaces. Administrators manage it.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="HEALTHY",type="string",JSONPath=".status.conditions[?(@.type=='Healthy')].status"
// +kubebuilder:printcolumn:name="ADDRESS",type="string",JSONPath=".spec.address"
// +kubebuilder:printcolumn:name="VERSION",type="string",JSONPath=".status.server.serverVersion"
// +kubebuilder:printcolumn:name="USERS",type="integer",JSONPath=".status.users",priority=1
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:resource:scope=Cluster,categories={crossplane,providerconfig,terdut}
type ClusterProviderConfig struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   ClusterProviderConfigSpec `json:"spec"`
	Status ProviderConfigStatus      `json:"status,omitempty"`
}
