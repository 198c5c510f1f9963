// Package secretcontract composes the SecretCheck of a SecretContract, and the resources that
// create its Secret if spec.provision is set. The conditions of the SecretCheck become those of the
// contract.
//
// The result of a SecretCheck counts only if it is about the current generation of the contract and
// the check has the rules of the contract, because other users may be able to change SecretChecks.
// Until then, all conditions are Unknown. The function never reads the Secret.
package secretcontract

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/internal/delivery"
	"github.com/ryuvia/provider-terdut/internal/contract"
)

// ResourceCheck is the composition resource name of the SecretCheck.
const ResourceCheck = "check"

// copiedFields go from a contract's spec to its SecretCheck.
var copiedFields = []string{"secretRef", "requiredKeys", "externalSecretRef", "workloadRefs", "injection", "rotation", "policy", "checkRequest"}

// undelivered are the reasons of the condition Satisfied that a failure of spec.provision can cause.
var undelivered = []string{
	string(contract.ReasonSecretNotFound), string(contract.ReasonExternalSecretNotFound), string(contract.ReasonExternalSecretNotReady),
}

// copiedConditions go from the SecretCheck to its contract, in this order.
var copiedConditions = []xpv2.ConditionType{
	secretsv1alpha1.TypeSecretExists, secretsv1alpha1.TypeKeysValid, secretsv1alpha1.TypeExternalSecretReady,
	secretsv1alpha1.TypeWorkloadsConfigured, secretsv1alpha1.TypeRotationPolicySatisfied, secretsv1alpha1.TypeSatisfied,
	secretsv1alpha1.TypeWorkloadsCurrent,
}

type checkSpec struct {
	ForProvider secretsv1alpha1.SecretCheckParameters `json:"forProvider"`
}

type check = composite.Composed[checkSpec, secretsv1alpha1.SecretCheckStatus]

// Compose returns the composed resources, the status and the conditions of a SecretContract.
func Compose(in composite.Input) (*composite.Composition, error) {
	var spec v1alpha1.SecretContractSpec
	b, err := composite.NewBuilder(in, &spec)
	if err != nil {
		return nil, err
	}
	p := newProvision(b, spec)
	c := composeCheck(b, p)
	provisioned := composite.Condition{Type: v1alpha1.TypeProvisioned, Status: corev1.ConditionTrue, Reason: v1alpha1.ReasonNotConfigured}
	if p != nil {
		provisioned = p.compose(nameStateOf(c))
	}
	if b.Err != nil {
		return nil, b.Err
	}

	out := &composite.Composition{Resources: b.Resources}
	if hasCurrentResult := c.Ready(); hasCurrentResult { // Ready includes that the check has the rules of the contract.
		out.Ready = c.Conditions.AreTrue(secretsv1alpha1.TypeSatisfied) && provisioned.Status == corev1.ConditionTrue
		out.Conditions, out.Status = resultConditions(c, provisioned), resultStatus(b, p)
		out.MaxTTL = composite.ReadyTTL // A contract can be unsatisfied for days.
	} else {
		out.Conditions, out.Status = unknownConditions(c, b.Subject), composite.PreviousStatus(in.Composite, b.Subject)
	}
	out.Conditions = append(out.Conditions, provisioned)
	out.InProgress = c.Conditions.None() || provisioned.Reason == v1alpha1.ReasonWaiting
	out.KeepStatusWhileConditionsChange(in.Composite, b.Subject)
	return out, nil
}

// composeCheck composes the SecretCheck. It counts as ready when it has a current result, even a
// failed one: Crossplane sends an event in each reconcile while a composed resource is not ready.
//
// The check copies contractGeneration to its status, which shows whether its result is current.
func composeCheck(b *composite.Builder, p *provision) *check {
	c := composite.Get[checkSpec, secretsv1alpha1.SecretCheckStatus](b, ResourceCheck, secretsv1alpha1.SecretCheckGroupVersionKind)
	c.GenerateName = true
	spec := composite.OwnSpec(b.Composite)
	forProvider := composite.Pick(spec, copiedFields...).AsMap()
	if b.Subject.ClaimDiffers {
		// Crossplane has not copied the claim's latest spec to the composite resource yet. Until then,
		// the check keeps its previous contractGeneration, and its result does not count.
		forProvider["contractGeneration"] = b.Subject.ReportableGeneration(c.Spec.ForProvider.ContractGeneration)
	} else {
		forProvider["contractGeneration"] = b.Subject.Generation
	}
	if p != nil { // The contract has spec.provision.
		// The contract is satisfied only if its own ExternalSecret delivers the Secret.
		policy := spec.GetFields()["policy"].GetStructValue().AsMap()
		policy["requireExternalSecretReady"] = true
		forProvider["policy"] = policy
		forProvider["externalSecretRef"] = map[string]any{"apiVersion": delivery.APIVersion, "name": p.delivery.ExternalSecret.Name}
	}
	c.Normalize = func(s, _ checkSpec) checkSpec { // Another order of the rules is not drift.
		s.ForProvider.ContractParameters = contract.Sorted(s.ForProvider.ContractParameters)
		return s
	}
	c.Compose(map[string]any{"forProvider": forProvider})
	c.SetReady(!b.Subject.ClaimDiffers && !paused(c) && hasResult(c, b.Subject.Generation))
	return c
}

// hasResult reports whether a check has a result for the generation of the contract and its current
// spec.
func hasResult(c *check, generation int64) bool {
	for _, t := range copiedConditions {
		if _, current := c.Conditions.Get(t); !current {
			return false
		}
	}
	return c.Status.AtProvider.ContractGeneration == generation && c.Status.AtProvider.CheckRequest == c.Spec.ForProvider.CheckRequest
}

// paused reports whether the check is paused, so that its result can be outdated.
func paused(c *check) bool {
	synced := c.Status.GetCondition(xpv2.TypeSynced)
	return synced.Status == corev1.ConditionFalse && synced.Reason == xpv2.ReasonReconcilePaused
}

// resultConditions returns the conditions of a check that has a result.
func resultConditions(c *check, provisioned composite.Condition) []composite.Condition {
	out := make([]composite.Condition, 0, len(copiedConditions))
	for _, t := range copiedConditions {
		result := c.Status.GetCondition(t)
		condition := composite.Condition{Type: string(t), Status: result.Status, Reason: string(result.Reason), Message: result.Message}
		if t == secretsv1alpha1.TypeSatisfied && provisioned.Status != corev1.ConditionTrue {
			condition = withProvisionCause(condition, provisioned)
		}
		out = append(out, condition)
	}
	return out
}

// withProvisionCause returns the condition Satisfied of a contract that is not Provisioned.
func withProvisionCause(satisfied, provisioned composite.Condition) composite.Condition {
	switch {
	case satisfied.Status == corev1.ConditionTrue:
		// The Secret matches the rules, but does not have the current data of the provision.
		satisfied.Status, satisfied.Reason, satisfied.Message = provisioned.Status, provisioned.Reason, provisioned.Message
	case slices.Contains(undelivered, satisfied.Reason) && provisioned.Reason != v1alpha1.ReasonWaiting:
		// The condition Provisioned has the cause for the missing Secret.
		satisfied.Reason, satisfied.Message = provisioned.Reason, provisioned.Message
	}
	return satisfied
}

// resultStatus returns the status of a contract whose check has a result.
func resultStatus(b *composite.Builder, p *provision) map[string]any {
	status := b.Observed[ResourceCheck].GetFields()["status"].GetStructValue().GetFields()["atProvider"].GetStructValue().AsMap()
	delete(status, "contractGeneration")
	status["observedGeneration"] = b.Subject.Generation
	if p != nil && p.delivery.KV().URL != "" {
		status["kvURL"] = p.delivery.KV().URL
	}
	return status
}

// unknownConditions returns the conditions of a contract whose check has no result.
func unknownConditions(c *check, subject composite.Subject) []composite.Condition {
	message := "The provider has not checked this generation yet."
	drifted := c.Exists && c.Metadata.DeletionTimestamp == nil && !c.UpToDate
	switch {
	case paused(c):
		message = c.String() + " is paused: remove its annotation crossplane.io/paused or its managementPolicies."
	case drifted && c.Spec.ForProvider.ContractGeneration == subject.Generation:
		message = c.String() + " has another spec than this contract, because a user or controller has changed it. Delete it, so that it is created again."
	}
	out := make([]composite.Condition, 0, len(copiedConditions))
	for _, t := range copiedConditions {
		out = append(out, composite.Condition{Type: string(t), Status: corev1.ConditionUnknown, Reason: v1alpha1.ReasonNotChecked, Message: message})
	}
	return out
}
