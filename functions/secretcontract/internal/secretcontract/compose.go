// Package secretcontract composes the SecretCheck of a SecretContract, and the resources that
// create its Secret if it has a provision. The conditions of the SecretCheck become those of the
// contract.
//
// The result of a SecretCheck counts only if it is about the current generation of the contract and
// the check has the rules of the contract, because other users may be able to change SecretChecks.
// Until then, all conditions are Unknown. The function never reads the Secret.
package secretcontract

import (
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/secretcontract/internal/provision"
	"github.com/ryuvia/provider-terdut/internal/contract"
)

// ResourceCheck is the composition resource name of the SecretCheck.
const ResourceCheck = "check"

// fields of a contract's spec that are copied to its check.
var fields = []string{"secretRef", "requiredKeys", "externalSecretRef", "workloadRefs", "injection", "rotation", "policy", "checkRequest"}

// undelivered are the reasons for a missing Secret that was not delivered.
var undelivered = []string{
	string(contract.ReasonSecretNotFound), string(contract.ReasonExternalSecretNotFound), string(contract.ReasonExternalSecretNotReady),
}

// conditions that are copied from the check, in this order.
var conditions = []xpv2.ConditionType{
	secretsv1alpha1.TypeSecretExists, secretsv1alpha1.TypeKeysValid, secretsv1alpha1.TypeExternalSecretReady,
	secretsv1alpha1.TypeWorkloadsConfigured, secretsv1alpha1.TypeRotationPolicySatisfied, secretsv1alpha1.TypeSatisfied,
	secretsv1alpha1.TypeWorkloadsCurrent,
}

type check = composite.Object[secretsv1alpha1.SecretCheckSpec, secretsv1alpha1.SecretCheckStatus]

// Compose returns the composed resources, the status and the conditions of a SecretContract.
func Compose(in composite.Input) (*composite.Composition, error) {
	subject, err := composite.SubjectOf(in.Composite, in.Required)
	if err != nil {
		return nil, err
	}
	spec := composite.OwnSpec(in.Composite)
	if err := validate(spec); err != nil {
		return nil, err
	}
	c, err := composite.Observe[secretsv1alpha1.SecretCheckSpec, secretsv1alpha1.SecretCheckStatus](subject, in.Observed, ResourceCheck, secretsv1alpha1.SecretCheckKind)
	if err != nil {
		return nil, err
	}

	p, err := provision.Read(spec, subject, in.Observed)
	if err != nil {
		return nil, err
	}
	manifest, err := render(spec, subject, checkedGeneration(c, subject), p)
	if err != nil {
		return nil, err
	}
	isUpToDate, err := upToDate(c, manifest)
	if err != nil {
		return nil, err
	}
	checked := c != nil && isUpToDate && !subject.ClaimDiffers && hasResult(c, subject.Generation)
	secret := provision.SecretState{}
	if checked {
		secret = provision.SecretStateOf(c.Status)
	}
	resources, provisioned, err := p.Compose(secret)
	if err != nil {
		return nil, err
	}
	satisfied := checked && c.Status.GetCondition(secretsv1alpha1.TypeSatisfied).Status == corev1.ConditionTrue
	out := &composite.Composition{
		// The check is ready when it has a result, even if the contract is not satisfied.
		// Otherwise, Crossplane would send an event in each reconcile.
		Resources: map[string]composite.Resource{ResourceCheck: {Manifest: manifest, Ready: checked}},
		Ready:     satisfied && provisioned.Status == corev1.ConditionTrue,
	}
	if checked {
		out.MaxTTL = composite.ReadyTTL // A contract can be unsatisfied for days.
	}
	maps.Copy(out.Resources, resources)
	if !checked {
		out.Conditions = append(unknown(pendingMessage(c, isUpToDate, subject.Generation)), provisioned)
		out.Status = composite.StatusOf(in.Composite, subject)
		out.Settle(in.Composite, subject)
		return out, nil
	}
	for _, t := range conditions {
		a := c.Status.GetCondition(t)
		condition := composite.Condition{Type: string(t), Status: a.Status, Reason: string(a.Reason), Message: a.Message}
		switch {
		case t != secretsv1alpha1.TypeSatisfied:
		case satisfied && !out.Ready:
			// The Secret matches the rules, but does not have the current data of the provision.
			condition.Status, condition.Reason, condition.Message = provisioned.Status, provisioned.Reason, provisioned.Message
		case slices.Contains(undelivered, condition.Reason) && provisioned.Status != corev1.ConditionTrue && provisioned.Reason != v1alpha1.ReasonWaiting:
			// The condition Provisioned has the cause for the missing Secret.
			condition.Reason, condition.Message = provisioned.Reason, provisioned.Message
		}
		out.Conditions = append(out.Conditions, condition)
	}
	out.Conditions = append(out.Conditions, provisioned)
	// Copy the status as it is, because a newer provider can have more fields.
	out.Status = map[string]any{}
	for k, v := range in.Observed[ResourceCheck].GetFields()["status"].GetStructValue().GetFields()["atProvider"].GetStructValue().AsMap() {
		if k != "contractGeneration" {
			out.Status[k] = v
		}
	}
	if u := p.KVURL(); u != "" {
		out.Status["kvURL"] = u
	}
	out.Status["observedGeneration"] = subject.Generation
	out.Settle(in.Composite, subject)
	return out, nil
}

// validate rejects unknown fields, because a rule that this version does not know would not be
// checked.
func validate(spec *structpb.Struct) error {
	if err := composite.DecodeStrict(spec, &v1alpha1.SecretContractSpec{}); err != nil {
		return fmt.Errorf("spec.%w", err)
	}
	if _, ok := spec.GetFields()["secretRef"]; !ok {
		return fmt.Errorf("spec.secretRef: required")
	}
	return nil
}

// checkedGeneration returns the generation of the contract for the check.
func checkedGeneration(c *check, subject composite.Subject) int64 {
	if subject.ClaimDiffers && c != nil {
		return subject.Previous(c.Spec.ForProvider.ContractGeneration)
	}
	return subject.Generation
}

// render renders the SecretCheck. Crossplane generates its name.
func render(spec *structpb.Struct, subject composite.Subject, generation int64, p *provision.Provision) (*structpb.Struct, error) {
	forProvider := composite.Pick(spec, fields...)
	forProvider.Fields["contractGeneration"] = structpb.NewNumberValue(float64(generation))
	if err := p.Declare(forProvider); err != nil {
		return nil, err
	}
	out, err := structpb.NewStruct(map[string]any{
		"apiVersion": secretsv1alpha1.SchemeGroupVersion.String(),
		"kind":       secretsv1alpha1.SecretCheckKind,
		"metadata":   map[string]any{"namespace": subject.Namespace},
	})
	if err != nil {
		return nil, fmt.Errorf("cannot render SecretCheck: %w", err)
	}
	out.Fields["spec"] = structpb.NewStructValue(&structpb.Struct{Fields: map[string]*structpb.Value{"forProvider": structpb.NewStructValue(forProvider)}})
	return out, nil
}

// hasResult reports whether a check has a result for the generation of the contract and its current
// spec.
func hasResult(c *check, generation int64) bool {
	if paused(c) {
		return false
	}
	a := composite.Conditions{Generation: c.Metadata.Generation, Status: c.Status.ManagedResourceStatus}
	for _, t := range conditions {
		if _, current := a.Get(t); !current {
			return false
		}
	}
	return c.Status.AtProvider.ContractGeneration == generation &&
		c.Status.AtProvider.CheckRequest == c.Spec.ForProvider.CheckRequest
}

// upToDate reports whether a check has the desired spec.
func upToDate(c *check, manifest *structpb.Struct) (bool, error) {
	if c == nil {
		return false, nil
	}
	desired := check{}
	if err := composite.Decode(manifest, &desired); err != nil {
		return false, fmt.Errorf("cannot compare SecretCheck %q: %w", c.Metadata.Name, err)
	}
	want, have := desired.Spec.ForProvider, c.Spec.ForProvider
	want.ContractParameters, have.ContractParameters = contract.Sorted(want.ContractParameters), contract.Sorted(have.ContractParameters)
	return equality.Semantic.DeepEqual(want, have), nil
}

// paused reports whether the check is paused, so that its result can be outdated.
func paused(c *check) bool {
	synced := c.Status.GetCondition(xpv2.TypeSynced)
	return synced.Status == corev1.ConditionFalse && synced.Reason == xpv2.ReasonReconcilePaused
}

// pendingMessage explains why there is no result.
func pendingMessage(c *check, isUpToDate bool, generation int64) string {
	switch {
	case c != nil && paused(c):
		return fmt.Sprintf("SecretCheck %q is paused: remove its annotation crossplane.io/paused or its managementPolicies.", c.Metadata.Name)
	case c != nil && !isUpToDate && c.Spec.ForProvider.ContractGeneration == generation:
		return fmt.Sprintf("SecretCheck %q has another spec than this contract, because a user or controller has changed it. Delete it, so that it is created again.", c.Metadata.Name)
	}
	return "The provider has not checked this generation yet."
}

// unknown returns the conditions of a contract without a result.
func unknown(message string) []composite.Condition {
	out := make([]composite.Condition, 0, len(conditions))
	for _, t := range conditions {
		out = append(out, composite.Condition{Type: string(t), Status: corev1.ConditionUnknown, Reason: v1alpha1.ReasonNotChecked, Message: message})
	}
	return out
}
