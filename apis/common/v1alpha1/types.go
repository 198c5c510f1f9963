package v1alpha1

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A DeletionPolicy says what happens to an external resource when the object that manages it is
// deleted.
//
// +kubebuilder:validation:Enum=Retain;Delete
type DeletionPolicy string

const (
	// DeletionRetain keeps the external resource, its data and its ownership record. It is the
	// default.
	DeletionRetain DeletionPolicy = "Retain"
	// DeletionDelete deletes the external resource and its data permanently. It takes effect only
	// if managementPolicies also allow Delete.
	DeletionDelete DeletionPolicy = "Delete"
)

// AnnotationRemoved marks a composed resource that its composite resource does not need any more. The
// external resource can then be deleted although the composite resource still exists.
const AnnotationRemoved = "terdut.ryuvia.com/removed"

// A LocalSecretKeySelector selects a key of a Secret in the same namespace.
type LocalSecretKeySelector struct {
	// Name of the Secret.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
	// Key in the Secret's data.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Key string `json:"key"`
}

// A SecretKeySelector selects a key of a Secret in any namespace. Only cluster-scoped kinds have
// one, because administrators manage them.
type SecretKeySelector struct {
	LocalSecretKeySelector `json:",inline"`

	// Namespace of the Secret.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Namespace string `json:"namespace"`
}

// A LocalSecretReference names a Secret in the same namespace.
type LocalSecretReference struct {
	// Name of the Secret.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// A SecretReference names a Secret in any namespace. Only cluster-scoped kinds have one, because
// administrators manage them.
type SecretReference struct {
	LocalSecretReference `json:",inline"`

	// Namespace of the Secret.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Namespace string `json:"namespace"`
}

// A RecordedOwner is the object that an external resource belongs to, according to its server.
type RecordedOwner struct {
	// Namespace of the owning object.
	Namespace string `json:"namespace"`
	// Name of the owning object.
	Name string `json:"name"`
	// UID of the owning object.
	UID string `json:"uid"`
	// OtherCluster is true if the object is in another cluster.
	// +optional
	OtherCluster bool `json:"otherCluster,omitempty"`
}

// A KVVersion identifies a version of a KV secret in OpenBao. The number alone does not, because it
// starts at 1 again in a recreated secret.
type KVVersion struct {
	// Version is the number of the version of the KV secret.
	// +optional
	Version int64 `json:"version,omitempty"`
	// CreatedTime is when this version was written.
	// +optional
	CreatedTime *metav1.Time `json:"createdTime,omitempty"`
}

// Equal reports whether both are the same version.
func (v KVVersion) Equal(o KVVersion) bool {
	return v.Version == o.Version && v.CreatedTime.Equal(o.CreatedTime)
}

// AdoptionFromUnregistered is the value of From for an external resource without a recorded owner.
const AdoptionFromUnregistered = "Unregistered"

// Values and prefixes of From for adoptions that apply to all external resources.
const (
	// AdoptionFromRetained gives each new object what a deleted object with its name retained.
	AdoptionFromRetained = "Retained"
	// AdoptionFromControlPlane precedes the UID of kube-system in a previous cluster.
	AdoptionFromControlPlane = "ControlPlane/"
	// AdoptionFromOriginal precedes the time when the original of a restored cluster was last active.
	AdoptionFromOriginal = "Original/"
	// AdoptionFromServer precedes the ID of an upgrade or restore of a PostgreSQL server.
	AdoptionFromServer = "Server/"
)

// An AdoptionTarget is an administrator's permission to take over existing external resources.
// To selects one of two modes:
//   - With To, it applies to one external resource. From is the UID of its recorded owner, or Unregistered.
//   - Without To, it applies to all. From is Retained, ControlPlane/UID, Original/TIME or Server/ID.
type AdoptionTarget struct {
	// From is the UID of the recorded owner of one external resource, or Unregistered if it has none.
	// For all external resources, it is Retained or ControlPlane/UID. PostgreSQL also has Original/TIME
	// and Server/ID. See docs/operations/restore.md.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	From string `json:"from"`
	// To is the new owner as namespace/name: the Tenant, or the managed resource if it does not
	// belong to a composite resource.
	// +optional
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	// +kubebuilder:validation:MaxLength=317
	To string `json:"to,omitempty"`
	// Recreate allows the provider to create an external resource again after it was lost with its
	// data.
	// +optional
	Recreate bool `json:"recreate,omitempty"`
}

func (a AdoptionTarget) target() AdoptionTarget { return a }

// Adopted returns the suffix of each From that has the prefix, for example the UIDs after "ControlPlane/".
// It only reads the adoptions for all external resources. A is a type that embeds AdoptionTarget.
func Adopted[A interface{ target() AdoptionTarget }](adoptions []A, prefix string) (suffixes []string) {
	for _, a := range adoptions {
		appliesToAll := a.target().To == ""
		if suffix, ok := strings.CutPrefix(a.target().From, prefix); ok && appliesToAll {
			suffixes = append(suffixes, suffix)
		}
	}
	return suffixes
}

// A NamespacesFrom says which namespaces can use a provider config, as the Gateway API's
// allowedListeners does for listeners.
type NamespacesFrom string

// Values of NamespacesFrom.
const (
	// NamespacesAll allows every namespace.
	NamespacesAll NamespacesFrom = "All"
	// NamespacesSelector allows the namespaces whose labels the selector matches.
	NamespacesSelector NamespacesFrom = "Selector"
)

// AllowedNamespaces are the namespaces that can use a ClusterProviderConfig.
//
// +kubebuilder:validation:XValidation:rule="has(self.selector) == (self.from == 'Selector')",message="set selector if and only if from is Selector"
type AllowedNamespaces struct {
	// From is All for all namespaces, or Selector for the namespaces that selector matches.
	// +optional
	// +kubebuilder:default=All
	// +kubebuilder:validation:Enum=All;Selector
	From NamespacesFrom `json:"from,omitempty"`
	// Selector matches the labels of namespaces.
	// +optional
	Selector *metav1.LabelSelector `json:"selector,omitempty"`
}

// Later reports whether a is later than b. Nil is earlier than all times.
func Later(a, b *metav1.Time) bool { return a != nil && (b == nil || a.Unix() > b.Unix()) }

// Latest returns the latest of the times, or nil if all are nil.
func Latest(times ...*metav1.Time) (latest *metav1.Time) {
	for _, t := range times {
		if Later(t, latest) {
			latest = t
		}
	}
	return latest
}
