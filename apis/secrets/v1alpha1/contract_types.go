package v1alpha1

import (
	"cmp"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
)

// A TLSRule configures the check of certificates.
type TLSRule struct {
	// Use of the certificates. Server: the certificate chain of a server, leaf first, with a
	// private key. CA: a bundle of CA certificates.
	// +optional
	// +kubebuilder:default=Server
	// +kubebuilder:validation:Enum=Server;CA
	Use string `json:"use,omitempty"`
	// PrivateKey is the key of the Secret with the private key.
	// +optional
	// +kubebuilder:default=tls.key
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^\.?[A-Za-z0-9_-][A-Za-z0-9._-]*$`
	PrivateKey string `json:"privateKey,omitempty"`
	// HostNames are DNS names and IP addresses that the server certificate must be valid for. DNS
	// names can start with a wildcard (*.).
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=253
	HostNames []string `json:"hostNames,omitempty"`
	// WarningDays is how many days before the expiry of a certificate a warning is reported.
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=3650
	WarningDays int32 `json:"warningDays,omitempty"`
}

// A KeyRule is the rule for a key of the Secret.
//
// +kubebuilder:validation:XValidation:rule="!has(self.minLength) || !has(self.maxLength) || self.minLength <= self.maxLength",message="minLength must not be more than maxLength"
// +kubebuilder:validation:XValidation:rule="!has(self.tls) || (has(self.format) && self.format == 'TLS')",message="tls needs format: TLS"
type KeyRule struct {
	// Name of the key in the Secret.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^\.?[A-Za-z0-9_-][A-Za-z0-9._-]*$`
	Name string `json:"name"`
	// EnvName is the environment variable that containers must set from this key. Default: the name
	// of the key.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[A-Za-z_][A-Za-z0-9_]*$`
	EnvName string `json:"envName,omitempty"`
	// Required is true if the key must exist. The other rules also apply to optional keys that
	// exist.
	// +optional
	// +kubebuilder:default=true
	Required *bool `json:"required,omitempty"`
	// NonEmpty is true if the value must not be empty. White space counts as a value.
	// +optional
	// +kubebuilder:default=true
	NonEmpty *bool `json:"nonEmpty,omitempty"`
	// MinLength is the minimum length of the decoded value in bytes.
	// +optional
	// +kubebuilder:validation:Minimum=0
	MinLength *int32 `json:"minLength,omitempty"`
	// MaxLength is the maximum length of the decoded value in bytes.
	// +optional
	// +kubebuilder:validation:Minimum=0
	MaxLength *int32 `json:"maxLength,omitempty"`
	// Pattern is a regular expression (Go syntax) that must match a part of the value. Use \A and
	// \z to match the whole value.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Pattern string `json:"pattern,omitempty"`
	// Format of the value. JSON: any JSON value. URI: an absolute URI. PEM: one or more PEM blocks
	// only. TLS: valid certificates in PEM format.
	// +optional
	// +kubebuilder:default=None
	// +kubebuilder:validation:Enum=None;JSON;URI;PEM;TLS
	Format string `json:"format,omitempty"`
	// PlainText reports characters that are easy to overlook: a trailing newline, a byte order
	// mark, NUL bytes, and quotes or white space around the value.
	// +optional
	PlainText bool `json:"plainText,omitempty"`
	// TLS configures the check of certificates for format TLS.
	// +optional
	TLS *TLSRule `json:"tls,omitempty"`
}

// IsRequired reports whether the key must exist.
func (r KeyRule) IsRequired() bool { return r.Required == nil || *r.Required }

// Variable returns the name of the environment variable for the key.
func (r KeyRule) Variable() string { return cmp.Or(r.EnvName, r.Name) }

// An ExternalSecretReference names an ExternalSecret in the same namespace.
type ExternalSecretReference struct {
	// Name of the ExternalSecret.
	Name commonv1alpha1.ObjectName `json:"name"`
	// APIVersion of the ExternalSecret. The provider must support it (flag
	// --external-secrets-versions).
	// +optional
	// +kubebuilder:default="external-secrets.io/v1"
	// +kubebuilder:validation:MaxLength=128
	APIVersion string `json:"apiVersion,omitempty"`
}

// A WorkloadReference names a workload in the same namespace whose Pods must use the Secret.
//
// +kubebuilder:validation:XValidation:rule="self.kind in {'apps/v1': ['Deployment', 'StatefulSet', 'DaemonSet'], 'batch/v1': ['Job', 'CronJob'], 'argoproj.io/v1alpha1': ['Rollout']}[self.apiVersion]",message="apps/v1 has Deployment, StatefulSet and DaemonSet; batch/v1 has Job and CronJob; argoproj.io/v1alpha1 has Rollout"
type WorkloadReference struct {
	// APIVersion of the workload.
	// +optional
	// +kubebuilder:default="apps/v1"
	// +kubebuilder:validation:Enum=apps/v1;batch/v1;argoproj.io/v1alpha1
	APIVersion string `json:"apiVersion"`
	// Kind of the workload.
	// +kubebuilder:validation:Enum=Deployment;StatefulSet;DaemonSet;Job;CronJob;Rollout
	Kind string `json:"kind"`
	// Name of the workload.
	Name commonv1alpha1.ObjectName `json:"name"`
	// Containers that must use the Secret. Default: all containers except init containers.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=63
	Containers []string `json:"containers,omitempty"`
	// IncludeInitContainers also checks init containers.
	// +optional
	IncludeInitContainers bool `json:"includeInitContainers,omitempty"`
	// Consumption is how containers must use the Secret. EnvFrom: the whole Secret with envFrom.
	// EnvVars: each key with env. Any: both are allowed.
	// +optional
	// +kubebuilder:default=Any
	// +kubebuilder:validation:Enum=Any;EnvFrom;EnvVars
	Consumption string `json:"consumption,omitempty"`
}

// Injection adds environment variables to the workloads of workloadRefs. They refer to keys of the
// Secret.
type Injection struct {
	// Mode is EnvVars to add a variable for each key of requiredKeys to the containers in
	// workloadRefs. An administrator must permit this in the namespace. Each workload must have the
	// annotation terdut.ryuvia.com/approved-contract-uid with the UID of this contract, and the
	// annotation terdut.ryuvia.com/approved-variables with these variables. EnvFrom is refused.
	// +optional
	// +kubebuilder:default=Disabled
	// +kubebuilder:validation:Enum=Disabled;EnvFrom;EnvVars
	// +kubebuilder:validation:XValidation:rule="self != 'EnvFrom'",message="EnvFrom would let anyone who can write the Secret set any variable: use EnvVars, or write envFrom in the workload"
	Mode string `json:"mode,omitempty"`
}

// RotationPolicy says what happens when the data of the Secret changes, and limits its age. An
// annotation of the Secret has the time of its last rotation.
type RotationPolicy struct {
	// RestartOnChange restarts the workloads of workloadRefs when their containers run with old
	// values and the contract is satisfied. An administrator must permit restarts in the namespace.
	// Each workload must have the annotation terdut.ryuvia.com/approved-contract-uid with the UID of
	// this contract, or terdut.ryuvia.com/approved-contract-name if the namespace allows that.
	// +optional
	RestartOnChange bool `json:"restartOnChange,omitempty"`
	// MaxAge is the maximum time since the last rotation, in hours, minutes and seconds, for
	// example 720h.
	// +optional
	// +kubebuilder:validation:MaxLength=24
	// +kubebuilder:validation:Pattern=`^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$`
	// +kubebuilder:validation:XValidation:rule="self != '' && duration(self) > duration('0s')",message="must be longer than 0s, for example 720h"
	MaxAge *string `json:"maxAge,omitempty"`
	// RotatedAtAnnotation is the annotation of the Secret with the time of the last rotation, in
	// RFC 3339 format.
	// +optional
	// +kubebuilder:default="terdut.ryuvia.com/rotated-at"
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=317
	// +kubebuilder:validation:Pattern=`^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$`
	RotatedAtAnnotation string `json:"rotatedAtAnnotation,omitempty"`
}

// Policy says which checks must succeed in addition to those of the Secret and its keys.
type Policy struct {
	// RequireExternalSecretReady makes the contract fail if the ExternalSecret is not ready. It
	// needs externalSecretRef.
	// +optional
	RequireExternalSecretReady bool `json:"requireExternalSecretReady,omitempty"`
	// RequireWorkloadReference makes the contract fail if a workload does not use the Secret. It
	// needs workloadRefs.
	// +optional
	RequireWorkloadReference bool `json:"requireWorkloadReference,omitempty"`
	// RequireRotationPolicy makes the contract fail if the data is too old. It needs
	// rotation.maxAge.
	// +optional
	RequireRotationPolicy bool `json:"requireRotationPolicy,omitempty"`
}

// ContractParameters are the requirements of a contract. All references are to objects in its own
// namespace.
//
// +kubebuilder:validation:XValidation:rule="!has(self.policy) || !has(self.policy.requireExternalSecretReady) || !self.policy.requireExternalSecretReady || has(self.externalSecretRef)",message="policy.requireExternalSecretReady needs externalSecretRef"
// +kubebuilder:validation:XValidation:rule="!has(self.policy) || !has(self.policy.requireWorkloadReference) || !self.policy.requireWorkloadReference || (has(self.workloadRefs) && self.workloadRefs.size() > 0)",message="policy.requireWorkloadReference needs workloadRefs"
// +kubebuilder:validation:XValidation:rule="!has(self.policy) || !has(self.policy.requireRotationPolicy) || !self.policy.requireRotationPolicy || (has(self.rotation) && has(self.rotation.maxAge))",message="policy.requireRotationPolicy needs rotation.maxAge"
// +kubebuilder:validation:XValidation:rule="!has(self.injection) || self.injection.mode != 'EnvVars' || (has(self.workloadRefs) && self.workloadRefs.size() > 0 && self.workloadRefs.all(w, w.apiVersion == 'apps/v1' && has(w.containers) && w.containers.size() > 0))",message="injection.mode EnvVars needs workloadRefs with containers, and without Jobs and CronJobs"
type ContractParameters struct {
	// SecretRef names the Secret.
	// +kubebuilder:validation:XValidation:rule="self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",message="name must be a valid Secret name: lower-case letters, digits, - and ."
	SecretRef commonv1alpha1.LocalSecretReference `json:"secretRef"`
	// RequiredKeys are the rules for the keys of the Secret.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=256
	RequiredKeys []KeyRule `json:"requiredKeys"`
	// ExternalSecretRef names the ExternalSecret that must write the Secret.
	// +optional
	ExternalSecretRef *ExternalSecretReference `json:"externalSecretRef,omitempty"`
	// WorkloadRefs name the workloads that must use the Secret.
	// +optional
	// +listType=map
	// +listMapKey=apiVersion
	// +listMapKey=kind
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=32
	WorkloadRefs []WorkloadReference `json:"workloadRefs,omitempty"`
	// Injection adds environment variables with references to the Secret to workloads.
	// +optional
	Injection *Injection `json:"injection,omitempty"`
	// Rotation restarts workloads after a change of the Secret, and limits the age of its data.
	// +optional
	Rotation *RotationPolicy `json:"rotation,omitempty"`
	// Policy says which optional checks must succeed.
	// +optional
	Policy *Policy `json:"policy,omitempty"`
}
