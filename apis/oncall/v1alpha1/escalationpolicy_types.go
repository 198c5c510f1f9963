package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// A TargetKind is the kind of an escalation target.
//
// +kubebuilder:validation:Enum=oncall;user
type TargetKind string

// Kinds of escalation targets.
const (
	// TargetOnCall is the user who is on call according to the team's schedule.
	TargetOnCall TargetKind = "oncall"
	// TargetUser is a specific user.
	TargetUser TargetKind = "user"
)

// An EscalationTarget is a user who is notified.
//
// +kubebuilder:validation:XValidation:rule="(self.kind == 'user') == has(self.username)",message="set username if and only if kind is user"
type EscalationTarget struct {
	// Kind of the target: oncall is the user who is on call according to the team's schedule, user
	// is the user in username.
	Kind TargetKind `json:"kind"`
	// Username of a user on the on-call server.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Username *string `json:"username,omitempty"`
}

// An EscalationLevel notifies its targets. If no user acknowledges the alert in time, the next
// level follows.
type EscalationLevel struct {
	// Timeout until the next level is notified, if no user has acknowledged the alert.
	Timeout Duration `json:"timeout"`
	// Targets that are notified at the same time.
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	Targets []EscalationTarget `json:"targets"`
}

// EscalationPolicyParameters are the desired state of a team's escalation policy.
type EscalationPolicyParameters struct {
	TeamParameters `json:",inline"`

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
	// +kubebuilder:validation:MaxItems=32
	Levels []EscalationLevel `json:"levels"`
}

// EscalationPolicyObservation is the observed state of a team's escalation policy.
type EscalationPolicyObservation struct {
	// TeamID is the ID of the team on the server.
	// +optional
	TeamID int64 `json:"teamID,omitempty"`
	// Levels is the number of levels that the policy has on the server.
	// +optional
	Levels int32 `json:"levels,omitempty"`
}

// An EscalationPolicySpec is the desired state of an EscalationPolicy.
type EscalationPolicySpec struct {
	xpv2.ManagedResourceSpec `json:",inline"`

	ForProvider EscalationPolicyParameters `json:"forProvider"`
}

// TypePolicyReady is true when the team's policy on the server matches the spec.
const TypePolicyReady xpv2.ConditionType = "PolicyReady"

// An EscalationPolicyStatus is the observed state of an EscalationPolicy.
type EscalationPolicyStatus struct {
	xpv2.ManagedResourceStatus `json:",inline"`

	AtProvider EscalationPolicyObservation `json:"atProvider,omitempty"`
}

// An EscalationPolicy says who is notified about the alerts of a team. A team has one policy: if
// two EscalationPolicies select the same team, the older one manages it. If you delete the object,
// the policy on the server becomes empty. Its external name is the ID of the team.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="READY",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].status"
// +kubebuilder:printcolumn:name="SYNCED",type="string",JSONPath=".status.conditions[?(@.type=='Synced')].status"
// +kubebuilder:printcolumn:name="EXTERNAL-NAME",type="string",JSONPath=".metadata.annotations.crossplane\\.io/external-name"
// +kubebuilder:printcolumn:name="TEAM",type="string",JSONPath=".spec.forProvider.teamRef.name"
// +kubebuilder:printcolumn:name="REASON",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].reason",priority=1
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:resource:scope=Namespaced,categories={crossplane,managed,terdut}
type EscalationPolicy struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   EscalationPolicySpec   `json:"spec"`
	Status EscalationPolicyStatus `json:"status,omitempty"`
}
