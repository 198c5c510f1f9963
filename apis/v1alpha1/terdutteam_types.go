package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
)

// TeamSettings are the settings of a team on its on-call server.
type TeamSettings struct {
	// DisplayName of the team on the server. It must be unique there. Default: the name of the team
	// in Kubernetes.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	DisplayName *string `json:"displayName,omitempty"`
	// OIDC groups whose users become members or owners of the team.
	// +optional
	OIDC *oncallv1alpha1.OIDCGroups `json:"oidc,omitempty"`
	// Escalation says who is notified about the team's alerts. If it is unset, the team's
	// escalation policy on the server is not managed.
	// +optional
	Escalation *ServerEscalation `json:"escalation,omitempty"`
	// DeadmanSwitches of the team.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	DeadmanSwitches []ServerDeadmanSwitch `json:"deadmanSwitches,omitempty"`
	// Integrations that receive alerts for the team.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	Integrations []ServerIntegration `json:"integrations,omitempty"`
	// KeyRotation replaces the API key with which the provider manages the team. Webhooks do not
	// change.
	// +optional
	KeyRotation *oncallv1alpha1.KeyRotation `json:"keyRotation,omitempty"`
}

// A TerdutTeamSpec is the desired state of a TerdutTeam.
type TerdutTeamSpec struct {
	// ServerRef names the TerdutServer, or another ProviderConfig of an on-call server. If it is in
	// another namespace, its allowedTeams must allow this namespace.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="serverRef is immutable: a team cannot move to another server"
	ServerRef oncallv1alpha1.ServerReference `json:"serverRef"`

	TeamSettings `json:",inline"`
}

// TypeTeamReady is the condition of a TerdutTeam that is true when the server has the team with all
// its settings.
const TypeTeamReady = "TeamReady"

// A TeamIntegrationStatus is the observed state of an integration.
type TeamIntegrationStatus struct {
	// Name of the integration in the spec.
	Name string `json:"name"`
	// SecretRef names the Secret with the webhook, at the keys url and key.
	SecretRef commonv1alpha1.LocalSecretReference `json:"secretRef"`
	// Ready is true when the Secret holds a webhook that the server accepts alerts at.
	Ready bool `json:"ready"`
}

// A TerdutTeamStatus is the observed state of a TerdutTeam.
type TerdutTeamStatus struct {
	// TeamID is the ID of the team on the server.
	// +optional
	TeamID int64 `json:"teamID,omitempty"`
	// Integrations of the spec.
	// +optional
	// +listType=map
	// +listMapKey=name
	Integrations []TeamIntegrationStatus `json:"integrations,omitempty"`
	// ObservedGeneration is the metadata.generation that this status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
}

// A TerdutTeam is a team of an on-call server, with its escalation policy, dead man's switches and
// alert integrations. The server can be in another namespace.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="REASON",type="string",JSONPath=".status.conditions[?(@.type=='Available')].reason"
// +kubebuilder:printcolumn:name="SERVER",type="string",JSONPath=".spec.serverRef.name"
// +kubebuilder:printcolumn:name="TEAM-ID",type="integer",JSONPath=".status.teamID"
// +kubebuilder:printcolumn:name="MESSAGE",type="string",JSONPath=".status.conditions[?(@.type=='Available')].message",priority=1
// +kubebuilder:resource:scope=Namespaced,path=terdutteams,categories={terdut}
type TerdutTeam struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   TerdutTeamSpec   `json:"spec"`
	Status TerdutTeamStatus `json:"status,omitempty"`
}
