package secretcheck

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/contract"
)

// message returns the message of a condition: what is wrong, and what to do. It is empty if nothing
// is wrong. The texts in this file have placeholders such as {secret}, which message replaces.
func (d decision) message(mg *v1alpha1.SecretCheck, reason contract.Reason) string {
	w := d.workloadWith(reason)
	var text string
	switch violation := d.violationMessage(reason); {
	case messages[reason] != "":
		text = messages[reason] + d.approvalHint(reason)
	case violation != "":
		text = violation
	default:
		text = d.findingMessage(w, reason)
	}
	spec := contract.NewSpec(mg.Spec.ForProvider.ContractParameters)
	return strings.NewReplacer(
		"{secret}", strconv.Quote(spec.SecretRef.Name), "{source}", strconv.Quote(spec.ExternalSecretRef.Name),
		"{annotation}", strconv.Quote(spec.Rotation.RotatedAtAnnotation), "{workload}", w.Kind+" "+strconv.Quote(w.Name), "{uid}", d.contractUID,
	).Replace(text)
}

// findingMessage names the first finding of a workload that has the reason. A finding is a mistake in
// the Pod template. The message is empty if there is none.
func (d decision) findingMessage(w v1alpha1.WorkloadStatus, reason contract.Reason) string {
	i := slices.IndexFunc(w.Findings, func(f v1alpha1.WorkloadFinding) bool { return f.Reason == reason })
	if i < 0 {
		return ""
	}
	text := "{workload} does not consume Secret {secret} as specified: correct " + w.Findings[i].Path + "."
	if w.Injection != nil {
		// With injection, the provider adds missing variables itself. Say why it has not done so yet.
		text += injectionMessages[w.Injection.Reason] + d.approvalHint(w.Injection.Reason)
	}
	return text
}

// approvalHint says how the owner of a workload allows the contract to change it. It is empty unless
// the reason is a missing approval.
func (d decision) approvalHint(reason contract.Reason) string {
	if d.contractUID == "" {
		return "" // The hint is useless without the UID that the owner must add to an annotation.
	}
	return approvalMessages[reason]
}

// workloadWith returns the first workload that has the reason, or an empty status.
func (d decision) workloadWith(reason contract.Reason) v1alpha1.WorkloadStatus {
	for _, w := range d.workloads {
		if w.Reason == reason || (w.Restart != nil && w.Restart.Reason == reason) {
			return w
		}
	}
	return v1alpha1.WorkloadStatus{}
}

// violationMessage names the first violation that has the reason. For ReasonInvalidSpec, it names
// the first violation of any reason. It is empty if there is none.
func (d decision) violationMessage(reason contract.Reason) string {
	if missing := d.result.Missing(); reason == contract.ReasonMissingRequiredKey && len(missing) > 0 {
		return fmt.Sprintf("Secret {secret} has no key %q. Missing required keys: %d.", missing[0], len(missing))
	}
	invalidSpec := reason == contract.ReasonInvalidSpec
	for _, f := range d.result.Violations {
		switch {
		case invalidSpec && f.Key == "":
			return fmt.Sprintf("Field %s of the contract is invalid. Violations: %d.", f.Rule, len(d.result.Violations))
		case invalidSpec:
			return fmt.Sprintf("Rule %s of key %q is invalid. Violations: %d.", f.Rule, f.Key, len(d.result.Violations))
		case f.Reason == reason:
			return fmt.Sprintf("Key %q violates rule %s. Violations: %d.", f.Key, f.Rule, len(d.result.Violations))
		}
	}
	return ""
}

// messages explain the reasons that are not about a single key or field.
var messages = map[contract.Reason]string{
	contract.ReasonNone:                     "The provider cannot check this now: see condition Synced of the SecretCheck.",
	contract.ReasonSecretNotFound:           "Secret {secret} does not exist.",
	contract.ReasonSecretAccessDenied:       "The provider is not allowed to read Secret {secret}: check its Roles in this namespace.",
	contract.ReasonAccessNotApproved:        "No SecretAccessGrant allows this contract to check Secret {secret} with all its rules and workloads.",
	contract.ReasonEvaluationBudgetExceeded: "Secret {secret} takes too long to check: use fewer keys, smaller values or simpler patterns.",

	contract.ReasonRotationTimestampMissing:  "Annotation {annotation} of Secret {secret} is missing: set it to the time of the last rotation.",
	contract.ReasonRotationTimestampInvalid:  "Annotation {annotation} of Secret {secret} is not an RFC 3339 time.",
	contract.ReasonRotationTimestampInFuture: "Annotation {annotation} of Secret {secret} is in the future.",
	contract.ReasonSecretTooOld:              "According to annotation {annotation}, Secret {secret} is too old: rotate it and update the annotation.",

	contract.ReasonExternalSecretNotReady: "ExternalSecret {source} has not synced Secret {secret} with its current spec: see its events.",
	contract.ReasonExternalSecretNotFound: "ExternalSecret {source} for Secret {secret} does not exist.",
	contract.ReasonExternalSecretAPINotAvailable: "The API server does not have the kind of ExternalSecret {source} for Secret {secret}: " +
		"install External Secrets.",
	contract.ReasonExternalSecretTargetMismatch:    "ExternalSecret {source} does not write Secret {secret}: check its spec.target.",
	contract.ReasonUnsupportedExternalSecretSchema: "ExternalSecret {source} for Secret {secret} has an unsupported schema.",
	contract.ReasonExternalSecretAccessDenied: "The provider is not allowed to list ExternalSecrets, but needs {source} for Secret {secret}: " +
		"check its Roles in this namespace.",
	contract.ReasonExternalSecretReadFailed:      "The provider cannot read ExternalSecret {source} for Secret {secret} now. It retries soon.",
	contract.ReasonExternalSecretNotOwner:        "ExternalSecret {source} does not own Secret {secret}: something else created the Secret.",
	contract.ReasonExternalSecretTargetContested: "Besides ExternalSecret {source}, another one writes Secret {secret}: check their spec.target.",

	contract.ReasonWorkloadNotFound:     "{workload} does not exist.",
	contract.ReasonWorkloadAccessDenied: "The provider is not allowed to read {workload}: check its Roles in this namespace.",
	contract.ReasonRestartRequested:     "{workload} runs with old values of Secret {secret}. The provider restarts it soon.",
	contract.ReasonRolloutInProgress:    "The Pods of {workload} are being replaced, because they run with old values of Secret {secret}.",
	contract.ReasonRolloutStuck: "The new Pods of {workload}, with the current values of Secret {secret}, do not become available: " +
		"check their events and logs.",
	contract.ReasonContractNotSatisfied: "{workload} runs with old values of Secret {secret}. " +
		"The provider restarts it when its Secrets satisfy their contracts.",
	contract.ReasonLoginNotVerified: "{workload} runs with old values of Secret {secret}. " +
		"The provider restarts it when it has logged in to the database with the current ones.",
	contract.ReasonWorkloadReadFailed: "The provider cannot check {workload} now. It retries soon.",
	contract.ReasonRestartNotPermitted: "The provider is not allowed to restart {workload} after a change of Secret {secret}: " +
		"an administrator must apply provider-restarts.yaml in this namespace.",
	contract.ReasonFixedUsername: "{workload} takes the password from Secret {secret}, but not the user name, and a rotation changes both. " +
		"Take both from the Secret.",
	contract.ReasonRestartWouldBreakLogin: "{workload} runs with old values, and is not restarted: it takes the password from Secret {secret}, " +
		"but not the user name. Take both from the Secret before the previous credential ends.",
	contract.ReasonRestartReverted: "{workload} still runs with old values of Secret {secret}, because a user or controller has reverted its restart. " +
		"Replace its Pods by hand.",
	contract.ReasonRestartNotApproved: "{workload} runs with old values of Secret {secret}, and does not allow this contract to restart it.",
	contract.ReasonUnsupportedRolloutStrategy: "{workload} runs with old values of Secret {secret}. Restart it by hand: it is paused, " +
		"or its update strategy does not replace all Pods step by step. " +
		"To allow Recreate, set its annotation " + v1alpha1.AnnotationAllowRecreate + " to true.",
}

// injectionMessages say why a workload does not have the variables of the contract yet.
var injectionMessages = map[contract.Reason]string{
	contract.ReasonInjectionRequested:   " The provider adds the variables soon.",
	contract.ReasonContractNotSatisfied: " The provider adds the variables when the Secret satisfies the contract.",
	contract.ReasonUnsupportedRolloutStrategy: " The provider does not add the variables: the workload is paused, " +
		"or its update strategy does not replace all Pods.",
	contract.ReasonInjectionNotPermitted: " The provider is not allowed to add the variables: " +
		"an administrator must apply provider-restarts.yaml in this namespace.",
	contract.ReasonVariablesRemoved: " A user or controller has removed the variables, so the provider does not add them again: " +
		"change checkRequest to retry.",
}

// approvalMessages say how the owner of a workload approves the contract.
var approvalMessages = map[contract.Reason]string{
	contract.ReasonRestartNotApproved: " To approve, add {uid} to its annotation " + v1alpha1.AnnotationApprovedContract + ". " +
		"An approval by name needs the label " + v1alpha1.LabelAllowApprovalByName + "=true on the namespace.",
	contract.ReasonInjectionNotApproved: " To let the provider add the variables, approve them in two annotations of the workload: add {uid} to " +
		v1alpha1.AnnotationApprovedContract + ", and the variables listed in workloadStatuses[].injection to " + v1alpha1.AnnotationApprovedVariables + ".",
}
