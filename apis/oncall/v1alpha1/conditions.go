package v1alpha1

import xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

// Condition types of the managed resources, in addition to Ready and Synced.
const (
	// TypeBootstrapped of a Bootstrap is true when the provider has a service account and a valid
	// API key.
	TypeBootstrapped xpv2.ConditionType = "Bootstrapped"
	// TypeTeamReady of a Team is true when the team on the server matches the spec, and its API key
	// is valid.
	TypeTeamReady xpv2.ConditionType = "TeamReady"
	// TypePolicyReady of an EscalationPolicy is true when the team's policy on the server matches
	// the spec.
	TypePolicyReady xpv2.ConditionType = "PolicyReady"
	// TypeSwitchReady of a DeadmanSwitch is true when the switch on the server matches the spec.
	TypeSwitchReady xpv2.ConditionType = "SwitchReady"
	// TypeIntegrationReady of an Integration is true when the integration on the server matches the
	// spec, and its Secret contains the webhook.
	TypeIntegrationReady xpv2.ConditionType = "IntegrationReady"
)

// TypeHealthy of a provider config is true when the last health check
// succeeded and the server accepted the credentials.
const TypeHealthy xpv2.ConditionType = "Healthy"
