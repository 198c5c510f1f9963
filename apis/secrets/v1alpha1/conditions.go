package v1alpha1

import xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

// Condition types of a SecretCheck and a SecretContract. A check that the contract does not
// configure is True with reason NotConfigured. docs/reference/reasons.md explains all reasons.
const (
	// TypeSecretExists is true when the Secret exists.
	TypeSecretExists xpv2.ConditionType = "SecretExists"
	// TypeKeysValid is true when the keys of the Secret match requiredKeys.
	TypeKeysValid xpv2.ConditionType = "KeysValid"
	// TypeExternalSecretReady is true when the ExternalSecret is ready and writes this Secret.
	TypeExternalSecretReady xpv2.ConditionType = "ExternalSecretReady"
	// TypeWorkloadsConfigured is true when the Pod templates use the Secret. It does not mean that
	// Pods run.
	TypeWorkloadsConfigured xpv2.ConditionType = "WorkloadsConfigured"
	// TypeRotationPolicySatisfied is true when the data of the Secret is not older than
	// rotation.maxAge.
	TypeRotationPolicySatisfied xpv2.ConditionType = "RotationPolicySatisfied"
	// TypeWorkloadsCurrent is true when no container of the contract's workloads runs with old values
	// of the Secret. Only contracts with rotation.restartOnChange check this. It does not affect
	// Satisfied.
	TypeWorkloadsCurrent xpv2.ConditionType = "WorkloadsCurrent"
	// TypeSatisfied is the overall result of the contract. Ready is true only if it is true.
	TypeSatisfied xpv2.ConditionType = "Satisfied"
)

// AnnotationApprovedContract is an annotation of a workload with the UIDs of the contracts that are
// allowed to restart it, separated by spaces. Variables need AnnotationApprovedVariables too.
const AnnotationApprovedContract = "terdut.ryuvia.com/approved-contract-uid"

// AnnotationApprovedContractName is like AnnotationApprovedContract, with the names of the contracts.
// It only counts in a namespace with LabelAllowApprovalByName.
const AnnotationApprovedContractName = "terdut.ryuvia.com/approved-contract-name"

// LabelAllowApprovalByName is a label of a namespace. With the value "true", its workloads can approve
// contracts by name, and so before they exist.
const LabelAllowApprovalByName = "terdut.ryuvia.com/allow-approval-by-name"

// AnnotationApprovedVariables is an annotation of a workload with the variables that the approved
// contract is allowed to add, separated by spaces. Each has the format
// CONTAINER/VARIABLE=SECRET/KEY.
const AnnotationApprovedVariables = "terdut.ryuvia.com/approved-variables"

// AnnotationReloadsSecrets is an annotation of a Pod template with the names of Secrets, separated
// by spaces. The Pods read their mounted files again when they change, so they need no restart, and
// do not count as users of a previous login.
const AnnotationReloadsSecrets = "terdut.ryuvia.com/reloads-secrets"

// AnnotationAllowRecreate is an annotation of a Deployment. With the value "true", approved contracts
// restart it although the strategy Recreate causes downtime.
const AnnotationAllowRecreate = "terdut.ryuvia.com/allow-recreate"
