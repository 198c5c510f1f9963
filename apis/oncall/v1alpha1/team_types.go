package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// A ServerReference names a ProviderConfig of an on-call server. If it is in another namespace, its
// allowedTeams must allow the namespace of the Team.
type ServerReference struct {
	// Name of the ProviderConfig.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
	// Namespace of the ProviderConfig. Default: the namespace of this object.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Namespace *string `json:"namespace,omitempty"`
}

// OIDCGroups assign the members and owners of a team when users log in with single sign-on. An
// unset group is not managed. An empty group is removed from the team.
type OIDCGroups struct {
	// MemberGroup is the group whose users become members of the team.
	// +optional
	// +kubebuilder:validation:MaxLength=256
	MemberGroup *string `json:"memberGroup,omitempty"`
	// OwnerGroup is the group whose users become owners of the team.
	// +optional
	// +kubebuilder:validation:MaxLength=256
	OwnerGroup *string `json:"ownerGroup,omitempty"`
}

// ServerTeamParameters are the desired state of a team.
//
// +kubebuilder:validation:XValidation:rule="has(self.serverRef) == has(oldSelf.serverRef)",message="serverRef is immutable: a team cannot move to another server"
type ServerTeamParameters struct {
	// DisplayName of the team on the server. It must be unique there. Default: the name of this
	// object.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	DisplayName *string `json:"displayName,omitempty"`
	// OIDC groups whose users become members or owners of the team.
	// +optional
	OIDC *OIDCGroups `json:"oidc,omitempty"`
	// ServerRef names the ProviderConfig of the team's server. Default: the one in
	// providerConfigRef.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="serverRef is immutable: a team cannot move to another server"
	ServerRef *ServerReference `json:"serverRef,omitempty"`
	// KeyRotation replaces the API key of the team.
	// +optional
	KeyRotation *KeyRotation `json:"keyRotation,omitempty"`
}

// TeamObservation is the observed state of a team.
type TeamObservation struct {
	// TeamID is the ID of the team on the server.
	// +optional
	TeamID int64 `json:"teamID,omitempty"`
	// ServerEndpoint is the URL of the team's server.
	// +optional
	ServerEndpoint string `json:"serverEndpoint,omitempty"`
	// ServiceAccountID is the ID of the team's service account.
	// +optional
	ServiceAccountID int64 `json:"serviceAccountID,omitempty"`
	// KeyID is the ID of the team's current API key.
	// +optional
	KeyID int64 `json:"keyID,omitempty"`
	// KeyRotationTrigger is the value of keyRotation.trigger for which the current API key was
	// created.
	// +optional
	KeyRotationTrigger string `json:"keyRotationTrigger,omitempty"`
	// CredentialsSecretRef names the Secret with the API key, in the provider's namespace.
	// +optional
	CredentialsSecretRef *CredentialReference `json:"credentialsSecretRef,omitempty"`
}

// A TeamSpec is the desired state of a Team.
type TeamSpec struct {
	xpv2.ManagedResourceSpec `json:",inline"`

	// +optional
	// +kubebuilder:default={}
	ForProvider ServerTeamParameters `json:"forProvider,omitempty"`
}

// TypeTeamReady is true when the team on the server matches the spec, and its API key is valid.
const TypeTeamReady xpv2.ConditionType = "TeamReady"

// A TeamStatus is the observed state of a Team.
type TeamStatus struct {
	xpv2.ManagedResourceStatus `json:",inline"`

	AtProvider TeamObservation `json:"atProvider,omitempty"`
}

// A Team is a team on an on-call server. Its external name is the ID of the team. The provider
// manages the team's escalation policy, dead man's switches and integrations with an API key that
// has access to this team only.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="READY",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].status"
// +kubebuilder:printcolumn:name="SYNCED",type="string",JSONPath=".status.conditions[?(@.type=='Synced')].status"
// +kubebuilder:printcolumn:name="EXTERNAL-NAME",type="string",JSONPath=".metadata.annotations.crossplane\\.io/external-name"
// +kubebuilder:printcolumn:name="SERVER",type="string",JSONPath=".status.atProvider.serverEndpoint"
// +kubebuilder:printcolumn:name="REASON",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].reason",priority=1
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:resource:scope=Namespaced,categories={crossplane,managed,terdut}
type Team struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   TeamSpec   `json:"spec"`
	Status TeamStatus `json:"status,omitempty"`
}
