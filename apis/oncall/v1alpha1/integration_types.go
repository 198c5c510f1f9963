package v1alpha1

import (
	"cmp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
)

// IntegrationKindAlertmanager receives webhooks of Prometheus Alertmanager.
const IntegrationKindAlertmanager = "alertmanager"

// IntegrationParameters are the desired state of an integration.
//
// +kubebuilder:validation:XValidation:rule="has(self.secretName) == has(oldSelf.secretName)",message="secretName is immutable"
type IntegrationParameters struct {
	TeamParameters `json:",inline"`

	// Kind of the integration. If you change it, the provider replaces the integration. The new one
	// has another URL and key, so alert senders must read the Secret again.
	// +kubebuilder:validation:Enum=alertmanager
	Kind string `json:"kind"`
	// Name of the integration on the server. Default: the name of this object.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name *string `json:"name,omitempty"`
	// SecretName is the Secret of this namespace that the provider writes the webhook to, at the
	// keys url and key. The server shows the key only once: if the Secret is lost, the provider
	// reports this and cannot write it again. Default: the name of this object with the suffix
	// -terdut-webhook.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="secretName is immutable"
	SecretName commonv1alpha1.ObjectName `json:"secretName,omitempty"`
}

// IntegrationObservation is the observed state of an integration.
type IntegrationObservation struct {
	// IntegrationID is the ID of the integration on the server.
	// +optional
	IntegrationID int64 `json:"integrationID,omitempty"`
	// TeamID is the ID of the team on the server.
	// +optional
	TeamID int64 `json:"teamID,omitempty"`
	// Kind of the integration on the server.
	// +optional
	Kind string `json:"kind,omitempty"`
	// Name of the external resource on the server.
	// +optional
	Name string `json:"name,omitempty"`
	// SecretRef names the Secret with the webhook.
	// +optional
	SecretRef *commonv1alpha1.LocalSecretReference `json:"secretRef,omitempty"`
}

// An IntegrationSpec is the desired state of an Integration.
type IntegrationSpec struct {
	xpv2.ManagedResourceSpec `json:",inline"`

	ForProvider IntegrationParameters `json:"forProvider"`
}

// TypeIntegrationReady is true when the integration on the server matches the spec, and its Secret
// contains the webhook.
const TypeIntegrationReady xpv2.ConditionType = "IntegrationReady"

// An IntegrationStatus is the observed state of an Integration.
type IntegrationStatus struct {
	xpv2.ManagedResourceStatus `json:",inline"`

	AtProvider IntegrationObservation `json:"atProvider,omitempty"`
}

// An Integration receives alerts for a team at a webhook URL, which its Secret contains. Its
// external name is the ID of the integration on the server.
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
type Integration struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   IntegrationSpec   `json:"spec"`
	Status IntegrationStatus `json:"status,omitempty"`
}

// SecretName returns the name of the Secret with the webhook.
func (mg *Integration) SecretName() string {
	return cmp.Or(mg.Spec.ForProvider.SecretName, WebhookSecretName(mg.Name))
}

// WebhookSecretName returns the default name of a Secret with a webhook. It shortens a long prefix.
func WebhookSecretName(prefix string) string {
	const suffix = "-terdut-webhook"
	length := min(len(prefix), validation.DNS1123SubdomainMaxLength-len(suffix))
	return strings.TrimRight(prefix[:length], "-.") + suffix
}
