package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
)

// A LoginAccess is what a login can do in its database.
//
// +kubebuilder:validation:Enum=ReadOnly;ReadWrite;Owner
type LoginAccess string

const (
	// AccessReadOnly can read all tables, views and sequences.
	AccessReadOnly LoginAccess = "ReadOnly"
	// AccessReadWrite can also write rows and use sequences. It cannot create, change or drop
	// objects.
	AccessReadWrite LoginAccess = "ReadWrite"
	// AccessOwner acts as the owner of the database. Its objects belong to the owner.
	AccessOwner LoginAccess = "Owner"
)

// A DatabaseReference names a PGDatabase in the same namespace.
type DatabaseReference struct {
	// Name of the PGDatabase.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// PGLoginParameters are the desired state of a login.
//
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.secondLogin) || has(self.secondLogin)",message="secondLogin cannot be removed: its role may exist"
// +kubebuilder:validation:XValidation:rule="!has(self.secondLogin) || self.secondLogin.name != self.role",message="secondLogin.name must differ from role"
// +kubebuilder:validation:XValidation:rule="!has(self.secondLogin) || has(self.loginCheck)",message="secondLogin requires loginCheck"
type PGLoginParameters struct {
	// DatabaseRef names the PGDatabase of this namespace that the login can use. Both must have the
	// same providerConfigRef.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="databaseRef is immutable"
	DatabaseRef DatabaseReference `json:"databaseRef"`
	// Role is the name of the login role, at most 63 bytes. Upper-case letters and special
	// characters are allowed, as in a quoted SQL identifier.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="role is immutable"
	// +kubebuilder:validation:XValidation:rule="bytes(self).size() <= 63",message="role must be at most 63 bytes"
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('pg_') && !(self in ['public', 'none', 'postgres'])",message="role is reserved by PostgreSQL"
	// +kubebuilder:validation:XValidation:rule="!self.contains('\\u0000')",message="role must not contain NUL"
	Role commonv1alpha1.PGIdentifier `json:"role"`
	// Access is ReadOnly, ReadWrite or Owner. ReadOnly and ReadWrite apply to all current and future
	// tables, views and sequences of the owner, in all schemas. Owner can also create, change and
	// drop objects.
	Access LoginAccess `json:"access"`
	// ValidUntil is when the login expires, for example 2030-01-31T18:00:00Z. From then on, the server
	// rejects its password, and the provider ends its sessions.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self.getFullYear() >= 2000 && self.getFullYear() < 9999",message="the year must be from 2000 to 9998"
	ValidUntil *metav1.Time `json:"validUntil,omitempty"`
	// ConnectionLimit is how many connections the role can have at the same time. -1 means no
	// limit.
	// +optional
	// +kubebuilder:default=-1
	ConnectionLimit *commonv1alpha1.ConnectionLimit `json:"connectionLimit,omitempty"`
	// PasswordFrom is the source of the role's password. The provider sends only its SCRAM-SHA-256
	// verifier to the server.
	PasswordFrom PasswordSource `json:"passwordFrom"`
	// SecondLogin allows a rotation without a failed login. It requires loginCheck. Default: a new
	// password replaces the previous one at once.
	// +optional
	SecondLogin *SecondLogin `json:"secondLogin,omitempty"`
	// DeletionPolicy says what happens to the role when this object is deleted. Delete revokes its
	// privileges and drops it. The data of the database always stays.
	// +optional
	// +kubebuilder:default=Delete
	DeletionPolicy commonv1alpha1.DeletionPolicy `json:"deletionPolicy,omitempty"`
	// LoginCheck tests the credentials in a Secret. This object is Ready only after a successful
	// login.
	// +optional
	LoginCheck *LoginCheck `json:"loginCheck,omitempty"`
}

// A PGLoginObservation is the observed state of a login.
type PGLoginObservation struct {
	CredentialObservation `json:",inline"`
}

// A PGLoginSpec is the desired state of a PGLogin.
type PGLoginSpec struct {
	xpv2.ManagedResourceSpec `json:",inline"`

	ForProvider PGLoginParameters `json:"forProvider"`
}

// A PGLoginStatus is the observed state of a PGLogin.
//
// +structType=atomic
type PGLoginStatus struct {
	xpv2.ManagedResourceStatus `json:",inline"`

	AtProvider PGLoginObservation `json:"atProvider,omitempty"`
}

// A PGLogin manages an additional login role of a database, which can read it, write to it, or act as
// its owner. Its external name is the name of the role.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="READY",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].status"
// +kubebuilder:printcolumn:name="SYNCED",type="string",JSONPath=".status.conditions[?(@.type=='Synced')].status"
// +kubebuilder:printcolumn:name="EXTERNAL-NAME",type="string",JSONPath=".metadata.annotations.crossplane\\.io/external-name"
// +kubebuilder:printcolumn:name="ACCESS",type="string",JSONPath=".spec.forProvider.access"
// +kubebuilder:printcolumn:name="REASON",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].reason",priority=1
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:resource:scope=Namespaced,categories={crossplane,managed,terdut}
type PGLogin struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   PGLoginSpec   `json:"spec"`
	Status PGLoginStatus `json:"status,omitempty"`
}
