// Code generated from internal/reasons. DO NOT EDIT.

package v1alpha1

import xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

const (
	// Bootstrap: the server has users, but the provider has no valid key: the key was revoked, or the first response was lost.
	ReasonBootstrapStateLost xpv2.ConditionReason = "BootstrapStateLost"
	// Bootstrap: the provider has an account, and its key works. The message has the version of the server, and requests that it does not support.
	ReasonBootstrapped xpv2.ConditionReason = "Bootstrapped"
	// Bootstrap: with `managementPolicies: ["Observe"]`, the provider needs the key of an administrator.
	// EscalationPolicy, DeadmanSwitch, Integration: the Secret with the key of the Team was changed by hand.
	// On-call provider configs: the Bootstrap or Secret of the config is missing, or has no key yet.
	ReasonConfigNotReady xpv2.ConditionReason = "ConfigNotReady"
	// Bootstrap: the account of this name can reach only one team, or it belongs to another endpoint.
	// Team: another owner has a team of this name, or the id belongs to another team.
	// EscalationPolicy, DeadmanSwitch, Integration: another owner has an object of this name, or the Secret of an Integration; several users have the name in a policy; or the Secret is immutable.
	ReasonConflict xpv2.ConditionReason = "Conflict"
	// Bootstrap: the object is being deleted, and the server does not answer.
	// Team: the Team is being deleted, and the server does not answer.
	// EscalationPolicy, DeadmanSwitch, Integration: the object is being deleted, and the server does not answer.
	ReasonDegraded xpv2.ConditionReason = "Degraded"
	// Team: the annotation `crossplane.io/external-name` is not an id.
	// EscalationPolicy, DeadmanSwitch, Integration: the annotation `crossplane.io/external-name` is not an id.
	ReasonExternalNameInvalid xpv2.ConditionReason = "ExternalNameInvalid"
	// On-call provider configs: another error.
	ReasonFailed xpv2.ConditionReason = "Failed"
	// Team: the team matches the spec, and its key works.
	// EscalationPolicy, DeadmanSwitch, Integration: the server matches the spec. The Secret of an Integration has its webhook.
	ReasonInSync xpv2.ConditionReason = "InSync"
	// Bootstrap: the object is being deleted, and the Team in the message still uses it.
	// Team: the Team is being deleted, and the server refuses because of the object in the message.
	ReasonInUse xpv2.ConditionReason = "InUse"
	// EscalationPolicy, DeadmanSwitch, Integration: the key of the Team lacks the permission.
	// On-call provider configs: the key lacks the permission.
	ReasonPermissionDenied xpv2.ConditionReason = "PermissionDenied"
	// On-call provider configs: the server is usable.
	ReasonProbed xpv2.ConditionReason = "Probed"
	// On-call provider configs: the server limits the rate. The provider waits for the time that the server requested.
	ReasonRateLimited xpv2.ConditionReason = "RateLimited"
	// Team: the config does not allow Teams of this namespace. The provider changes nothing in the team, and deletes nothing.
	ReasonRefNotPermitted xpv2.ConditionReason = "RefNotPermitted"
	// Team: the config now points to another server than the one with the team.
	ReasonServerChanged xpv2.ConditionReason = "ServerChanged"
	// Team: the config does not exist.
	ReasonServerNotFound xpv2.ConditionReason = "ServerNotFound"
	// Bootstrap: the server does not answer yet. The provider tries again every few seconds.
	ReasonServerNotReady xpv2.ConditionReason = "ServerNotReady"
	// EscalationPolicy, DeadmanSwitch, Integration: the server does not know the key of the Team.
	// On-call provider configs: the server rejects the server-wide key.
	ReasonUnauthorized xpv2.ConditionReason = "Unauthorized"
	// EscalationPolicy, DeadmanSwitch, Integration: the server does not have the users in the message. The policy on the server does not change.
	ReasonUnknownUser xpv2.ConditionReason = "UnknownUser"
	// On-call provider configs: the server does not answer, its certificate is not trusted, or a proxy answers in its place.
	ReasonUnreachable xpv2.ConditionReason = "Unreachable"
	// EscalationPolicy, DeadmanSwitch, Integration: `teamRef` or `teamSelector` matches no Team or several Teams, or the Team is not ready for changes.
	ReasonWaitingForTeam xpv2.ConditionReason = "WaitingForTeam"
	// EscalationPolicy, DeadmanSwitch, Integration: the Secret of an Integration, or its content, disappeared. The server shows a webhook only once, and still accepts alerts there.
	ReasonWebhookSecretLost xpv2.ConditionReason = "WebhookSecretLost"
)
