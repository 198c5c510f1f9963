package secretcheck

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/contract"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
)

// This file checks two approvals. A SecretAccessGrant allows a contract to check a Secret, and an
// annotation of a workload allows a contract to change that workload. Both name the contract: the
// composite resource that controls the SecretCheck, or the SecretCheck itself if there is none.

// enabled is the value of a label or an annotation that allows something.
const enabled = "true"

// granted reports whether the contract is allowed to check the Secret. If the provider requires
// grants, one SecretAccessGrant must cover the whole contract.
func (e *external) granted(ctx context.Context, mg *v1alpha1.SecretCheck, spec contract.Spec) (bool, error) {
	if !e.requireGrants {
		return true, nil
	}
	ref, err := e.contractRef(ctx, mg)
	if err != nil {
		return false, err
	}
	if ref == nil {
		return false, nil // The rules are not those of the contract.
	}
	// This client has no cache, so revoking a grant takes effect immediately.
	l := &v1alpha1.SecretAccessGrantList{}
	if err := e.live.List(ctx, l, client.InNamespace(mg.Namespace)); err != nil {
		return false, fmt.Errorf("cannot list SecretAccessGrants: %w", err)
	}
	return slices.ContainsFunc(l.Items, func(g v1alpha1.SecretAccessGrant) bool {
		return g.DeletionTimestamp == nil && covers(g.Spec, *ref, spec)
	}), nil
}

func covers(g v1alpha1.SecretAccessGrantSpec, ref v1alpha1.ContractReference, s contract.Spec) bool {
	if g.ContractRef != ref || g.SecretName != s.SecretRef.Name {
		return false
	}
	for _, t := range contract.RuleTypes(s.RequiredKeys) {
		if !slices.Contains(g.RuleTypes, t) {
			return false
		}
	}
	for _, w := range s.WorkloadRefs {
		if !slices.Contains(g.Workloads, v1alpha1.GrantedWorkload{APIVersion: w.APIVersion, Kind: w.Kind, Name: w.Name}) {
			return false
		}
	}
	return true
}

// A contractID has the two values that a workload can list in its annotations to approve a contract.
// The name is empty unless the namespace allows approvals by name. An empty value never matches.
type contractID struct{ uid, name string }

func (id contractID) approvedBy(w workload) bool {
	return w.lists(v1alpha1.AnnotationApprovedContract, id.uid) || w.lists(v1alpha1.AnnotationApprovedContractName, id.name)
}

// getContractID returns the values that approve the contract of a SecretCheck. It sets the name,
// and reads the namespace for that, only if one of the workloads lists the name.
func (e *external) getContractID(ctx context.Context, mg *v1alpha1.SecretCheck, workloads []workload) (contractID, error) {
	ref, err := e.contractRef(ctx, mg)
	if err != nil {
		return contractID{}, err
	}
	if ref == nil {
		return contractID{}, nil // The rules are not those of the contract, so no approval applies.
	}
	id := contractID{uid: ref.UID}
	nameIsUsed := slices.ContainsFunc(workloads, func(w workload) bool {
		return w.err == nil && w.lists(v1alpha1.AnnotationApprovedContractName, ref.Name)
	})
	// A SecretCheck without a composite resource could impersonate a contract by using its name.
	standalone := ref.UID == string(mg.UID)
	if !nameIsUsed || standalone {
		return id, nil
	}
	ns, err := connect.Namespace(ctx, e.live, mg.Namespace)
	if err == nil && ns.Labels[v1alpha1.LabelAllowApprovalByName] == enabled {
		id.name = ref.Name
	}
	return id, err
}

// contractRef returns the contract of a SecretCheck. It returns nil if the SecretCheck has other
// rules than its contract, so that a user who edits the SecretCheck cannot reuse the contract's
// approvals.
func (e *external) contractRef(ctx context.Context, mg *v1alpha1.SecretCheck) (*v1alpha1.ContractReference, error) {
	composite, err := owner.Composite(ctx, e.live, mg, v1alpha1.SecretCheckGroupVersionKind)
	switch {
	case err != nil:
		return nil, err
	case composite == nil:
		return &v1alpha1.ContractReference{Name: mg.Name, UID: string(mg.UID)}, nil
	case !sameRules(composite, mg.Spec.ForProvider.ContractParameters):
		return nil, nil
	}
	id, err := owner.ClaimOrComposite(ctx, e.live, mg, composite)
	if err != nil {
		return nil, err
	}
	return &v1alpha1.ContractReference{Name: id.Name, UID: string(id.UID)}, nil
}

// sameRules reports whether a composite resource has the same rules as its SecretCheck. The
// ExternalSecret and the policy can differ: the function sets them for a Secret that it provisions.
func sameRules(composite *unstructured.Unstructured, check v1alpha1.ContractParameters) bool {
	// A TerdutServer composes a SecretCheck to notice when its database password changes. It has no
	// rules to compare, so its SecretCheck can only require that one key exists.
	if kind := composite.GetKind(); kind == "TerdutServer" || kind == "XTerdutServer" {
		s := contract.NewSpec(check)
		onlyRequiresKey := len(s.RequiredKeys) == 1 && slices.Equal(contract.RuleTypes(s.RequiredKeys), []string{contract.RuleRequired})
		return onlyRequiresKey && len(s.WorkloadRefs) == 0 && s.MaxAge == nil
	}
	c := struct {
		Spec v1alpha1.ContractParameters `json:"spec"`
	}{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(composite.Object, &c); err != nil {
		return false // The owner is not a SecretContract.
	}
	want, got := contract.Sorted(c.Spec), contract.Sorted(check)
	return equality.Semantic.DeepEqual(
		[]any{want.SecretRef, want.RequiredKeys, want.WorkloadRefs, want.Rotation, want.Injection},
		[]any{got.SecretRef, got.RequiredKeys, got.WorkloadRefs, got.Rotation, got.Injection})
}
