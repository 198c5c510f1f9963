package v1alpha1

import (
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
)

// A SecondLogin is a role that a rotation alternates with the first role: the owner role, or
// that of a PGLogin. Applications can use the previous credential until they have read the new one.
type SecondLogin struct {
	// Name of the role, at most 63 bytes. The provider creates the role when it first finds this user
	// name. Its sessions act as the first role, and have the same privileges.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="secondLogin.name is immutable"
	// +kubebuilder:validation:XValidation:rule="bytes(self).size() <= 63",message="secondLogin.name must be at most 63 bytes"
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('pg_') && !(self in ['public', 'none', 'postgres'])",message="secondLogin.name is reserved by PostgreSQL"
	// +kubebuilder:validation:XValidation:rule="!self.contains('\\u0000')",message="secondLogin.name must not contain NUL"
	Name commonv1alpha1.PGIdentifier `json:"name"`
	// UsernameKey is the key of the user name in the BaoSecret or Secret of passwordFrom. The user
	// name must be the name of the first role or of the second login. To rotate the password, change
	// the user name and the password at the same time.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	UsernameKey string `json:"usernameKey"`
	// Overlap is how long the previous login works after the Secret of loginCheck has the new one. A
	// change can only shorten an overlap that has begun. Default: see rotation of the provider config.
	// +optional
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s')",message="overlap must not be negative"
	Overlap *metav1.Duration `json:"overlap,omitempty"`
	// LeakedAt reports a leak: a later time than before makes the provider revoke both roles. It then
	// applies a new password only if its source has this same time: in rotation.leakedAt of the
	// BaoSecret, or in the key leakedAt of the Secret.
	// +optional
	LeakedAt *metav1.Time `json:"leakedAt,omitempty"`
}

// KeepsUsername reports whether a rotation replaces the password of the current role.
func (s *SecondLogin) KeepsUsername() bool {
	return s != nil && s.Overlap != nil && s.Overlap.Duration == 0
}

// RotationDefaults say how long the previous login works when secondLogin.overlap is not set.
//
// +kubebuilder:validation:XValidation:rule="duration(self.minOverlap) >= duration('1s') && duration(self.minOverlap) <= duration(self.maxOverlap)",message="minOverlap must be from 1s to maxOverlap"
type RotationDefaults struct {
	// MinOverlap is how long the previous login always works. After that, it ends once it is unused.
	// +optional
	// +kubebuilder:default="24h"
	MinOverlap metav1.Duration `json:"minOverlap,omitzero"`
	// MaxOverlap is when the previous login ends, even if it is still in use.
	// +optional
	// +kubebuilder:default="168h"
	MaxOverlap metav1.Duration `json:"maxOverlap,omitzero"`
}

// A CredentialVersion identifies a password without revealing anything about it.
type CredentialVersion struct {
	// ID is an opaque value that changes with the password.
	ID string `json:"id"`
	// KV is the version of the KV secret, if the password comes from a BaoSecret.
	// +optional
	KV commonv1alpha1.KVVersion `json:"kv,omitzero"`
}

// A CredentialObservation is the state of the credentials of a PGDatabase or PGLogin.
type CredentialObservation struct {
	// CredentialVersion is the version of the password that last logged in successfully.
	// +optional
	CredentialVersion CredentialVersion `json:"credentialVersion,omitzero"`
	// Login is the role that last logged in successfully with the password.
	// +optional
	Login string `json:"login,omitempty"`
	// PreviousLogin is set while the login of the previous credential still works.
	// +optional
	PreviousLogin *PreviousLogin `json:"previousLogin,omitempty"`
	// LoginVerifiedTime is when the current credentials of loginCheck first logged in successfully.
	// +optional
	LoginVerifiedTime *metav1.Time `json:"loginVerifiedTime,omitempty"`
	// LoginVerifiedSecret is the version of the Secret of loginCheck that last logged in successfully:
	// its UID and resource version.
	// +optional
	LoginVerifiedSecret string `json:"loginVerifiedSecret,omitempty"`
	// LeakedAt is the last value of secondLogin.leakedAt for which both roles were revoked.
	// +optional
	LeakedAt *metav1.Time `json:"leakedAt,omitempty"`
}

// A PreviousLogin is the login role of the previous credential.
type PreviousLogin struct {
	// Name of the role.
	Name string `json:"name"`
	// ValidUntil is when the login ends, even if it is in use. It is set when the overlap begins.
	// +optional
	ValidUntil *metav1.Time `json:"validUntil,omitempty"`
	// KeptUntil is the end of minOverlap. After this time, the login ends once it is unused. It is
	// set only when secondLogin.overlap is not.
	// +optional
	KeptUntil *metav1.Time `json:"keptUntil,omitempty"`
	// Users are up to five Pods and five clients that use the login now.
	// +optional
	// +listType=atomic
	Users []LoginUser `json:"users,omitempty"`
	// PodsChecked is true if the provider could list the Pods of the namespace. Otherwise it only sees
	// sessions, and can miss short ones.
	// +optional
	PodsChecked bool `json:"podsChecked,omitempty"`
	// LastUsedTime is approximately when the provider last saw a session.
	// +optional
	LastUsedTime *metav1.Time `json:"lastUsedTime,omitempty"`
	// Overdue is true if the login is still in use after half of secondLogin.overlap. When that is
	// not set, half of minOverlap applies.
	// +optional
	Overdue bool `json:"overdue,omitempty"`
}

// Summary says when the login ends and who uses it.
func (p *PreviousLogin) Summary() string {
	text := fmt.Sprintf("The previous login %q has no deadline yet.", p.Name)
	if p.ValidUntil != nil {
		text = fmt.Sprintf("The previous login %q ends at %s.", p.Name, p.ValidUntil.UTC().Format(time.RFC3339))
	}
	if p.KeptUntil != nil {
		text += fmt.Sprintf(" It ends earlier if it is unused after %s.", p.KeptUntil.UTC().Format(time.RFC3339))
	}
	users := make([]string, len(p.Users))
	for i, u := range p.Users {
		users[i] = u.String()
	}
	switch {
	case len(users) > 0:
		text += " It is still used by " + strings.Join(users, ", ") + "."
	case p.LastUsedTime != nil:
		text += fmt.Sprintf(" It had a session at about %s.", p.LastUsedTime.UTC().Format(time.RFC3339))
	}
	return text
}

// A LoginUser is a Pod that was created before the Secret changed, or a client with open sessions.
type LoginUser struct {
	// Pod is the name of the Pod.
	// +optional
	Pod string `json:"pod,omitempty"`
	// Address of the client.
	// +optional
	Address string `json:"address,omitempty"`
	// Application is the application_name of the sessions.
	// +optional
	Application string `json:"application,omitempty"`
	// Since is when the Pod was created, or when the oldest session started.
	Since metav1.Time `json:"since"`
}

// String names the user in messages.
func (u *LoginUser) String() string {
	if u.Pod != "" {
		return fmt.Sprintf("Pod %q", u.Pod)
	}
	return fmt.Sprintf("client %s (application %q)", u.Address, u.Application)
}
