package v1alpha1

import (
	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
)

// A ServerTeam is a team of the server.
type ServerTeam struct {
	// Name of the team in this list. If you change it, the team is deleted and another one is
	// created.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Name string `json:"name"`

	TeamSettings `json:",inline"`
}

// A ServerEscalation says who is notified about the alerts of a team.
type ServerEscalation struct {
	// RepeatCount is how many times all levels are repeated while no user acknowledges the alert.
	// +optional
	// +kubebuilder:default=0
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=100
	RepeatCount int32 `json:"repeatCount"`
	// FallbackTopic is the ntfy topic for alerts that could not be sent to any user. If it is
	// empty, they are not sent to a topic.
	// +optional
	// +kubebuilder:default=""
	// +kubebuilder:validation:MaxLength=253
	FallbackTopic string `json:"fallbackTopic"`
	// Levels in the order in which they are notified.
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	Levels []oncallv1alpha1.EscalationLevel `json:"levels"`
}

// A ServerDeadmanSwitch fires when it has not received a matching alert for some time.
type ServerDeadmanSwitch struct {
	// Name of the switch on the server. It must be unique in this list.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
	// Matcher selects the expected alert, as label=value pairs separated by commas:
	// alertname=Watchdog,cluster=prod.
	// +kubebuilder:validation:MinLength=3
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:Pattern=`^\s*[a-zA-Z_][a-zA-Z0-9_]*\s*=[^,=]*(,\s*[a-zA-Z_][a-zA-Z0-9_]*\s*=[^,=]*)*$`
	Matcher string `json:"matcher"`
	// Timeout after the last matching alert until the switch fires.
	Timeout oncallv1alpha1.Duration `json:"timeout"`
	// Severity of the alert that the switch creates.
	// +optional
	// +kubebuilder:default=critical
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Severity string `json:"severity,omitempty"`
}

// A ServerIntegration receives alerts for a team.
//
// +kubebuilder:validation:XValidation:rule="has(self.secretName) == has(oldSelf.secretName)",message="secretName is immutable"
type ServerIntegration struct {
	// Name of the integration on the server. It must be unique in this list.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
	// Kind of the integration. If you change it, the integration is replaced and gets a new URL and
	// key.
	// +optional
	// +kubebuilder:default=alertmanager
	// +kubebuilder:validation:Enum=alertmanager
	Kind string `json:"kind,omitempty"`
	// SecretName is the Secret of this namespace that receives the webhook, at the keys url and
	// key. Default: TEAM-INTEGRATION-terdut-webhook, with the prefix SERVER- in a TerdutServer.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="secretName is immutable"
	SecretName commonv1alpha1.ObjectName `json:"secretName,omitempty"`
}
