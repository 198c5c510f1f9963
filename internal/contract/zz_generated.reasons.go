// Code generated from internal/reasons. DO NOT EDIT.

package contract

import xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

const (
	// SecretCheck: no grant covers the contract.
	ReasonAccessNotApproved xpv2.ConditionReason = "AccessNotApproved"
	// SecretCheck: the pod template does not use the key, uses it as optional, or takes the variable from elsewhere.
	ReasonAmbiguousEnvPrecedence xpv2.ConditionReason = "AmbiguousEnvPrecedence"
	// SecretCheck: the container does not exist.
	// Injection: the workload has a variable of this name with another source, or no such container.
	ReasonContainerNotFound xpv2.ConditionReason = "ContainerNotFound"
	// Restarts: the Secret has changed, but `Satisfied` is not True, or another contract of the workload has an invalid Secret or reports `RestartWouldBreakLogin`. The workload keeps the old values.
	// Injection: the Secret does not satisfy the contract.
	ReasonContractNotSatisfied xpv2.ConditionReason = "ContractNotSatisfied"
	// SecretCheck: a value has hidden characters.
	ReasonDoubleBase64 xpv2.ConditionReason = "DoubleBase64"
	// SecretCheck: a key is missing or empty.
	ReasonEmptyValue xpv2.ConditionReason = "EmptyValue"
	// SecretCheck: the pod template does not use the key, uses it as optional, or takes the variable from elsewhere.
	// Injection: the workload has a variable of this name with another source, or no such container.
	ReasonEnvConflict xpv2.ConditionReason = "EnvConflict"
	// SecretCheck: the Secret or the rules are too large.
	ReasonEvaluationBudgetExceeded xpv2.ConditionReason = "EvaluationBudgetExceeded"
	// SecretCheck: External Secrets is not installed, or has an unknown version.
	ReasonExternalSecretAPINotAvailable xpv2.ConditionReason = "ExternalSecretAPINotAvailable"
	// SecretCheck: the provider has no permission to read the Secret, ExternalSecret or workload.
	ReasonExternalSecretAccessDenied xpv2.ConditionReason = "ExternalSecretAccessDenied"
	// SecretCheck: the ExternalSecret does not exist, or has not delivered its current spec.
	ReasonExternalSecretNotFound xpv2.ConditionReason = "ExternalSecretNotFound"
	// SecretCheck: the ExternalSecret writes another Secret, does not own this one, or two ExternalSecrets write the same one.
	ReasonExternalSecretNotOwner xpv2.ConditionReason = "ExternalSecretNotOwner"
	// SecretCheck: the ExternalSecret does not exist, or has not delivered its current spec.
	ReasonExternalSecretNotReady xpv2.ConditionReason = "ExternalSecretNotReady"
	// SecretCheck: the API server did not answer.
	ReasonExternalSecretReadFailed xpv2.ConditionReason = "ExternalSecretReadFailed"
	// SecretCheck: the ExternalSecret writes another Secret, does not own this one, or two ExternalSecrets write the same one.
	ReasonExternalSecretTargetContested xpv2.ConditionReason = "ExternalSecretTargetContested"
	// SecretCheck: the ExternalSecret writes another Secret, does not own this one, or two ExternalSecrets write the same one.
	ReasonExternalSecretTargetMismatch xpv2.ConditionReason = "ExternalSecretTargetMismatch"
	// Restarts: a container takes the password from the Secret, but not the user name, and a rotation changes both.
	ReasonFixedUsername xpv2.ConditionReason = "FixedUsername"
	// Injection: the workload does not approve this contract, or not all variables.
	ReasonInjectionNotApproved xpv2.ConditionReason = "InjectionNotApproved"
	// Injection: the provider has no permission to change workloads in this namespace.
	ReasonInjectionNotPermitted xpv2.ConditionReason = "InjectionNotPermitted"
	// Injection: the provider adds the variables soon.
	ReasonInjectionRequested xpv2.ConditionReason = "InjectionRequested"
	// SecretCheck: a value violates its rule.
	ReasonInvalidJSON xpv2.ConditionReason = "InvalidJSON"
	// SecretCheck: a value violates its rule.
	ReasonInvalidPEM xpv2.ConditionReason = "InvalidPEM"
	// SecretCheck: the spec is invalid.
	ReasonInvalidPattern xpv2.ConditionReason = "InvalidPattern"
	// SecretCheck: the spec is invalid.
	ReasonInvalidSpec xpv2.ConditionReason = "InvalidSpec"
	// SecretCheck: a value violates its rule.
	ReasonInvalidURI xpv2.ConditionReason = "InvalidURI"
	// SecretCheck: a volume lacks a required key, or the pod template refers to a key that does not exist.
	ReasonKeyNotFound xpv2.ConditionReason = "KeyNotFound"
	// SecretCheck: the pod template does not use the key, uses it as optional, or takes the variable from elsewhere.
	ReasonKeyNotPortable xpv2.ConditionReason = "KeyNotPortable"
	// SecretCheck: a volume lacks a required key, or the pod template refers to a key that does not exist.
	ReasonKeyNotProjected xpv2.ConditionReason = "KeyNotProjected"
	// SecretCheck: a value has hidden characters.
	ReasonLeadingByteOrderMark xpv2.ConditionReason = "LeadingByteOrderMark"
	// Restarts: the provider has not logged in to the database with the Secret.
	ReasonLoginNotVerified xpv2.ConditionReason = "LoginNotVerified"
	// SecretCheck: a key is missing or empty.
	ReasonMissingRequiredKey xpv2.ConditionReason = "MissingRequiredKey"
	// SecretCheck: a value has hidden characters.
	ReasonNULByte xpv2.ConditionReason = "NULByte"
	// Restarts: no container runs with old values.
	ReasonNoRestartNeeded xpv2.ConditionReason = "NoRestartNeeded"
	// SecretCheck: valid, or not used.
	ReasonNotConfigured xpv2.ConditionReason = "NotConfigured"
	// SecretCheck: a value has hidden characters.
	ReasonNotUTF8 xpv2.ConditionReason = "NotUTF8"
	// SecretCheck: the pod template does not use the key, uses it as optional, or takes the variable from elsewhere.
	ReasonOptionalReferenceNotAllowed xpv2.ConditionReason = "OptionalReferenceNotAllowed"
	// SecretCheck: a value violates its rule.
	ReasonPatternMismatch xpv2.ConditionReason = "PatternMismatch"
	// SecretCheck: the pod template does not use the key, uses it as optional, or takes the variable from elsewhere.
	ReasonRequiredReferenceMissing xpv2.ConditionReason = "RequiredReferenceMissing"
	// Restarts: the workload does not approve this contract.
	ReasonRestartNotApproved xpv2.ConditionReason = "RestartNotApproved"
	// Restarts: the provider has no permission to restart workloads in this namespace.
	ReasonRestartNotPermitted xpv2.ConditionReason = "RestartNotPermitted"
	// Restarts: the provider restarts the workload soon, or its Pods are being replaced.
	ReasonRestartRequested xpv2.ConditionReason = "RestartRequested"
	// Restarts: a user or controller has reverted the restart. The provider does not repeat it for the same data.
	ReasonRestartReverted xpv2.ConditionReason = "RestartReverted"
	// Restarts: a container takes the password from the Secret, but not the user name, and a rotation changes both.
	ReasonRestartWouldBreakLogin xpv2.ConditionReason = "RestartWouldBreakLogin"
	// Restarts: no container runs with old values.
	ReasonRolloutCompleted xpv2.ConditionReason = "RolloutCompleted"
	// Restarts: the provider restarts the workload soon, or its Pods are being replaced.
	ReasonRolloutInProgress xpv2.ConditionReason = "RolloutInProgress"
	// Restarts: the new Pods do not become available.
	ReasonRolloutStuck xpv2.ConditionReason = "RolloutStuck"
	// SecretCheck: the annotation with the time of the last rotation is missing, invalid, more than 5 minutes in the future, or too old.
	ReasonRotationTimestampInFuture xpv2.ConditionReason = "RotationTimestampInFuture"
	// SecretCheck: the annotation with the time of the last rotation is missing, invalid, more than 5 minutes in the future, or too old.
	ReasonRotationTimestampInvalid xpv2.ConditionReason = "RotationTimestampInvalid"
	// SecretCheck: the annotation with the time of the last rotation is missing, invalid, more than 5 minutes in the future, or too old.
	ReasonRotationTimestampMissing xpv2.ConditionReason = "RotationTimestampMissing"
	// SecretCheck: valid, or not used.
	ReasonRulesSatisfied xpv2.ConditionReason = "RulesSatisfied"
	// SecretCheck: the provider has no permission to read the Secret, ExternalSecret or workload.
	ReasonSecretAccessDenied xpv2.ConditionReason = "SecretAccessDenied"
	// SecretCheck: the Secret does not exist.
	ReasonSecretNotFound xpv2.ConditionReason = "SecretNotFound"
	// SecretCheck: the annotation with the time of the last rotation is missing, invalid, more than 5 minutes in the future, or too old.
	ReasonSecretTooOld xpv2.ConditionReason = "SecretTooOld"
	// SecretCheck: a value has hidden characters.
	ReasonSurroundingQuotes xpv2.ConditionReason = "SurroundingQuotes"
	// SecretCheck: a value has hidden characters.
	ReasonSurroundingSpace xpv2.ConditionReason = "SurroundingSpace"
	// SecretCheck: the key pair, order, dates or names of certificates are wrong.
	ReasonTLSCertificateInvalid xpv2.ConditionReason = "TLSCertificateInvalid"
	// SecretCheck: the key pair, order, dates or names of certificates are wrong.
	ReasonTLSChainOutOfOrder xpv2.ConditionReason = "TLSChainOutOfOrder"
	// SecretCheck: the key pair, order, dates or names of certificates are wrong.
	ReasonTLSExpired xpv2.ConditionReason = "TLSExpired"
	// SecretCheck: the key pair, order, dates or names of certificates are wrong.
	ReasonTLSExpiresSoon xpv2.ConditionReason = "TLSExpiresSoon"
	// SecretCheck: the key pair, order, dates or names of certificates are wrong.
	ReasonTLSHostNameMismatch xpv2.ConditionReason = "TLSHostNameMismatch"
	// SecretCheck: the key pair, order, dates or names of certificates are wrong.
	ReasonTLSLeafNotFirst xpv2.ConditionReason = "TLSLeafNotFirst"
	// SecretCheck: the key pair, order, dates or names of certificates are wrong.
	ReasonTLSNotCA xpv2.ConditionReason = "TLSNotCA"
	// SecretCheck: the key pair, order, dates or names of certificates are wrong.
	ReasonTLSNotYetValid xpv2.ConditionReason = "TLSNotYetValid"
	// SecretCheck: the key pair, order, dates or names of certificates are wrong.
	ReasonTLSPrivateKeyInvalid xpv2.ConditionReason = "TLSPrivateKeyInvalid"
	// SecretCheck: the key pair, order, dates or names of certificates are wrong.
	ReasonTLSPrivateKeyMismatch xpv2.ConditionReason = "TLSPrivateKeyMismatch"
	// SecretCheck: the key pair, order, dates or names of certificates are wrong.
	ReasonTLSPrivateKeyMissing xpv2.ConditionReason = "TLSPrivateKeyMissing"
	// SecretCheck: the key pair, order, dates or names of certificates are wrong.
	ReasonTLSUnexpectedBlock xpv2.ConditionReason = "TLSUnexpectedBlock"
	// SecretCheck: a value violates its rule.
	ReasonTooLong xpv2.ConditionReason = "TooLong"
	// SecretCheck: a value violates its rule.
	ReasonTooShort xpv2.ConditionReason = "TooShort"
	// SecretCheck: a value has hidden characters.
	ReasonTrailingCarriageReturn xpv2.ConditionReason = "TrailingCarriageReturn"
	// SecretCheck: a value has hidden characters.
	ReasonTrailingNewline xpv2.ConditionReason = "TrailingNewline"
	// SecretCheck: the pod template does not use the key, uses it as optional, or takes the variable from elsewhere.
	ReasonUnsupportedConsumptionMode xpv2.ConditionReason = "UnsupportedConsumptionMode"
	// SecretCheck: External Secrets is not installed, or has an unknown version.
	ReasonUnsupportedExternalSecretSchema xpv2.ConditionReason = "UnsupportedExternalSecretSchema"
	// Restarts: the Deployment is paused, or the update strategy does not replace all Pods step by step.
	// Injection: the Deployment is paused, or the update strategy does not replace all Pods step by step.
	ReasonUnsupportedRolloutStrategy xpv2.ConditionReason = "UnsupportedRolloutStrategy"
	// SecretCheck: the Secret or the rules are too large.
	ReasonValueTooLarge xpv2.ConditionReason = "ValueTooLarge"
	// Injection: the workload has all variables.
	ReasonVariablesPresent xpv2.ConditionReason = "VariablesPresent"
	// Injection: a user or controller has removed variables that were there. The provider does not add them again.
	ReasonVariablesRemoved xpv2.ConditionReason = "VariablesRemoved"
	// SecretCheck: the provider has no permission to read the Secret, ExternalSecret or workload.
	ReasonWorkloadAccessDenied xpv2.ConditionReason = "WorkloadAccessDenied"
	// SecretCheck: the workload does not exist.
	ReasonWorkloadNotFound xpv2.ConditionReason = "WorkloadNotFound"
	// SecretCheck: the API server did not answer.
	ReasonWorkloadReadFailed xpv2.ConditionReason = "WorkloadReadFailed"
)
