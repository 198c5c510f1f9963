package v1alpha1

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
)

// Generate configures a random value. It is generated once, and again only when rotation.trigger
// changes.
type Generate struct {
	// Length of the value in characters.
	// +optional
	// +kubebuilder:default=32
	// +kubebuilder:validation:Minimum=16
	// +kubebuilder:validation:Maximum=1024
	Length int32 `json:"length,omitempty"`
	// Symbols adds punctuation characters to the letters and digits.
	// +optional
	Symbols bool `json:"symbols,omitempty"`
}

// A ValueSource is where a value is read from.
type ValueSource struct {
	// SecretKeyRef selects a key of a Secret of this namespace.
	SecretKeyRef commonv1alpha1.LocalSecretKeySelector `json:"secretKeyRef"`
}

// A DataItem is a key of a secret, and the source of its value.
//
// +kubebuilder:validation:XValidation:rule="[has(self.value), has(self.generate), has(self.template), has(self.valueFrom)].filter(x, x).size() == 1",message="set exactly one of value, generate, template and valueFrom"
type DataItem struct {
	// Key in the secret.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9._-]+$`
	Key string `json:"key"`
	// Value in clear text, for data that is not confidential.
	// +optional
	// +kubebuilder:validation:MaxLength=65536
	Value *string `json:"value,omitempty"`
	// Generate a random value.
	// +optional
	Generate *Generate `json:"generate,omitempty"`
	// Template is a Go template for the value, for example postgresql://{{ uriUser .username }}:{{
	// uriUser .password }}@db/shop. It can use the keys of this secret that are not templates, and
	// the functions uriUser, uriPath, uriQuery, base64 and toJson.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=4096
	Template *string `json:"template,omitempty"`
	// ValueFrom reads the value from a Secret.
	// +optional
	ValueFrom *ValueSource `json:"valueFrom,omitempty"`
}

// Rotation generates new values.
type Rotation struct {
	// Trigger is any string. When you change it, the provider generates all generated values again,
	// in one new version of the secret.
	Trigger commonv1alpha1.RotationTrigger `json:"trigger"`
	// ScheduledTime identifies an automatic rotation. A new value has the same effect as a new
	// trigger: the provider does not wait for this time.
	// +optional
	ScheduledTime *metav1.Time `json:"scheduledTime,omitempty"`
	// LeakedAt generates new values if it is later than the last value, also for an adopted secret.
	// +optional
	LeakedAt *metav1.Time `json:"leakedAt,omitempty"`
	// MaxAge is the age at which the generated values are overdue for a rotation. The provider only
	// reports this, in the metric terdut_rotation_overdue.
	// +optional
	MaxAge *metav1.Duration `json:"maxAge,omitempty"`
}

// BaoSecretParameters are the desired state of a secret in OpenBao.
//
// +kubebuilder:validation:XValidation:rule="has(self.mount) == has(oldSelf.mount)",message="mount is immutable"
type BaoSecretParameters struct {
	// Mount is the path of the KV version 2 secrets engine. Default: the mount of the provider
	// config.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="mount is immutable"
	// +kubebuilder:validation:XValidation:rule="self.split('/').all(s, s != '' && s != '.' && s != '..')",message="mount must not have empty, . or .. segments, nor a leading or trailing slash"
	// +kubebuilder:validation:Pattern=`^[^\x00-\x1f\x7f]+$`
	Mount *string `json:"mount,omitempty"`
	// Path of the secret below the mount, without data/ or metadata/.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="path is immutable"
	// +kubebuilder:validation:XValidation:rule="self.split('/').all(s, s != '' && s != '.' && s != '..')",message="path must not have empty, . or .. segments, nor a leading or trailing slash"
	// +kubebuilder:validation:Pattern=`^[^\x00-\x1f\x7f]+$`
	Path string `json:"path"`
	// Data of the secret. The provider does not change keys that are not in this list.
	// +listType=map
	// +listMapKey=key
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	Data []DataItem `json:"data"`
	// MaxVersions is how many versions of the secret OpenBao keeps. Default: the setting of the
	// mount.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	MaxVersions *int32 `json:"maxVersions,omitempty"`
	// DeletionPolicy says what happens to the secret in OpenBao when this object is deleted. Delete
	// removes all versions and the metadata.
	// +optional
	// +kubebuilder:default=Retain
	DeletionPolicy commonv1alpha1.DeletionPolicy `json:"deletionPolicy,omitempty"`
	// Rotation generates new values.
	// +optional
	Rotation *Rotation `json:"rotation,omitempty"`
}

// AccessObservation contains the settings that a SecretStore needs to read a secret.
type AccessObservation struct {
	Access `json:",inline"`

	// Server is the URL of OpenBao for External Secrets.
	Server string `json:"server"`
	// Namespace of OpenBao that contains the secret.
	// +optional
	Namespace string `json:"namespace,omitempty"`
	// CABundle contains CA certificates in PEM format to verify the server's certificate.
	// +optional
	CABundle string `json:"caBundle,omitempty"`
}

// BaoSecretObservation is the observed state of a secret in OpenBao.
type BaoSecretObservation struct {
	// KVVersion is the current version.
	commonv1alpha1.KVVersion `json:",inline"`

	// RotatedTime is when the values were last generated again.
	// +optional
	RotatedTime *metav1.Time `json:"rotatedTime,omitempty"`
	// RotationTrigger is the value of rotation.trigger for which the current values were generated.
	// +optional
	RotationTrigger string `json:"rotationTrigger,omitempty"`
	// RotationScheduledTime is the value of rotation.scheduledTime for the current values.
	// +optional
	RotationScheduledTime *metav1.Time `json:"rotationScheduledTime,omitempty"`
	// RotationLeakedAt is the value of rotation.leakedAt for the current values.
	// +optional
	RotationLeakedAt *metav1.Time `json:"rotationLeakedAt,omitempty"`
	// Mount is the path of the secrets engine.
	// +optional
	Mount string `json:"mount,omitempty"`
	// Path of the secret below the mount.
	// +optional
	Path string `json:"path,omitempty"`
	// URL of the secret in OpenBao's API. It does not contain a credential.
	// +optional
	URL string `json:"url,omitempty"`
	// Keys of the secret that this object manages, sorted.
	// +optional
	// +listType=set
	Keys []string `json:"keys,omitempty"`
	// RecordedOwner is the owning object.
	// +optional
	RecordedOwner commonv1alpha1.RecordedOwner `json:"recordedOwner,omitempty,omitzero"`
	// DeletionPolicy that applies if this object is deleted now.
	// +optional
	DeletionPolicy commonv1alpha1.DeletionPolicy `json:"deletionPolicy,omitempty"`
	// Access says how External Secrets can read the secret.
	// +optional
	Access *AccessObservation `json:"access,omitempty"`
}

// GeneratedTime returns when the current values were generated.
func (mg *BaoSecret) GeneratedTime() time.Time {
	if t := mg.Status.AtProvider.RotatedTime; t != nil {
		return t.Time
	}
	return mg.CreationTimestamp.Time
}

// A BaoSecretSpec is the desired state of a BaoSecret.
type BaoSecretSpec struct {
	xpv2.ManagedResourceSpec `json:",inline"`

	ForProvider BaoSecretParameters `json:"forProvider"`
}

// TypeKVSecretReady is true when this object owns the secret in OpenBao, and the secret has all keys
// of the spec.
const TypeKVSecretReady xpv2.ConditionType = "KVSecretReady"

// A BaoSecretStatus is the observed state of a BaoSecret.
//
// +structType=atomic
type BaoSecretStatus struct {
	xpv2.ManagedResourceStatus `json:",inline"`

	AtProvider BaoSecretObservation `json:"atProvider,omitempty"`
}

// A BaoSecret manages a secret in a KV version 2 secrets engine of OpenBao. Its external name is
// <mount>/<path>.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="READY",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].status"
// +kubebuilder:printcolumn:name="SYNCED",type="string",JSONPath=".status.conditions[?(@.type=='Synced')].status"
// +kubebuilder:printcolumn:name="EXTERNAL-NAME",type="string",JSONPath=".metadata.annotations.crossplane\\.io/external-name"
// +kubebuilder:printcolumn:name="KV-VERSION",type="integer",JSONPath=".status.atProvider.version"
// +kubebuilder:printcolumn:name="REASON",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].reason",priority=1
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:resource:scope=Namespaced,categories={crossplane,managed,terdut}
type BaoSecret struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   BaoSecretSpec   `json:"spec"`
	Status BaoSecretStatus `json:"status,omitempty"`
}
