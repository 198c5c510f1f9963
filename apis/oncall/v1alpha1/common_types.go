package v1alpha1

import commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"

// A Duration in hours, minutes and whole seconds, for example 15m, 1h30m or 90s. It must be at
// least 1s.
//
// +kubebuilder:validation:MaxLength=16
// +kubebuilder:validation:Pattern=`^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$`
// +kubebuilder:validation:XValidation:rule="size(self) > 0 && duration(self) >= duration('1s')",message="must be at least 1s, for example 15m or 1h30m"
type Duration string

// A KeyRotation requests a new API key.
type KeyRotation struct {
	// Trigger is any string. When you change it, the provider creates a new API key, starts to use
	// it, and then revokes the account's other API keys.
	Trigger commonv1alpha1.RotationTrigger `json:"trigger"`
}

// TerdutTeamKind is the kind of the composite resource that composes a Team.
const TerdutTeamKind = "TerdutTeam"

// LabelTerdutTeam is the label of a composed Team with the name of its TerdutTeam.
const LabelTerdutTeam = "terdut.ryuvia.com/terdutteam"

// A TeamReference names a Team or a TerdutTeam in the same namespace.
type TeamReference struct {
	// Kind of the team. Default: Team.
	// +optional
	// +kubebuilder:validation:Enum=Team;TerdutTeam
	Kind string `json:"kind,omitempty"`
	// Name of the Team or the TerdutTeam.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// A TeamSelector selects a Team in the same namespace by its labels. Exactly one Team must match.
type TeamSelector struct {
	// MatchLabels are the labels that the Team must have.
	// +kubebuilder:validation:MinProperties=1
	// +kubebuilder:validation:MaxProperties=32
	MatchLabels map[string]string `json:"matchLabels"`
}

// TeamParameters select the Team that an object belongs to. The provider resolves them at each
// reconcile and does not change the spec.
//
// +kubebuilder:validation:XValidation:rule="has(self.teamRef) != has(self.teamSelector)",message="set exactly one of teamRef and teamSelector"
type TeamParameters struct {
	// TeamRef names the Team, or the TerdutTeam that composes it.
	// +optional
	TeamRef *TeamReference `json:"teamRef,omitempty"`
	// TeamSelector selects the Team by labels.
	// +optional
	TeamSelector *TeamSelector `json:"teamSelector,omitempty"`
}

// CredentialReference names a Secret in the provider's namespace, for information only.
type CredentialReference = commonv1alpha1.LocalSecretReference
