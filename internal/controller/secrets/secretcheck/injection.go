package secretcheck

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/contract"
	"github.com/ryuvia/provider-terdut/internal/contract/consume"
)

// This file implements injection.mode EnvVars: the provider adds environment variables that refer
// to the Secret to the Pod template of a workload. The workload must approve this with annotations.
// Observe calls decideInjections, and Update calls inject.

const (
	// injectionManager is the field manager of the variables that the provider adds.
	injectionManager = "provider-terdut-injection"
	// maxVariables limits the variables in the status of each workload.
	maxVariables = 64

	eventInjected event.Reason = "AddedVariables"

	// injectNow is the result of decide for a workload that Update patches. It is never reported.
	injectNow = contract.ReasonNone
)

// An injection has the inputs for the decision whether one workload gets variables.
type injection struct {
	workload

	facts            *facts
	target           consume.Target
	missingVariables []consume.Variable
	// satisfied reports whether the Secret satisfies the contract.
	satisfied bool
}

// decideInjections decides which workloads get variables now, and reports the others.
func (d *decision) decideInjections(spec contract.Spec, f *facts) {
	// Ignore requireWorkloadReference: the workloads refer to the Secret only after the injection.
	policy := *spec.Policy
	policy.RequireWorkloadReference = false
	satisfied := d.satisfiedUnder(policy).status == corev1.ConditionTrue
	for n, w := range f.workloads {
		if w.err != nil {
			continue
		}
		target := consume.Target{Secret: spec.SecretRef.Name, Rules: spec.RequiredKeys, Containers: w.Containers, Consumption: contract.ConsumptionEnvVars}
		i := injection{workload: w, facts: f, target: target, satisfied: satisfied}
		var variables []string
		for _, variable := range consume.Variables(&w.template.Spec, target) {
			variables = append(variables, variable.String())
			if variable.Missing {
				i.missingVariables = append(i.missingVariables, variable)
			}
		}
		reason := i.decide()
		if reason == injectNow {
			d.injections = append(d.injections, dueInjection{Workload: w.Workload, variableCount: len(i.missingVariables), patch: i.patch()})
			reason = i.pendingReason()
		}
		d.workloads[n].Injection = &v1alpha1.InjectionStatus{Reason: reason, Variables: first(variables, maxVariables)}
	}
}

// pendingReason returns the reason to report until Update has patched the workload.
func (i *injection) pendingReason() contract.Reason {
	if i.previousReason() == contract.ReasonInjectionNotPermitted {
		return contract.ReasonInjectionNotPermitted // It stays until a retry succeeds.
	}
	return contract.ReasonInjectionRequested
}

// decide returns the reason for the status of the workload, or injectNow.
func (i *injection) decide() contract.Reason {
	// Adding variables cannot fix these mistakes in the template.
	switch r := consume.Check(i.template, i.target).Reason; r {
	case contract.ReasonEnvConflict, contract.ReasonContainerNotFound, contract.ReasonEvaluationBudgetExceeded:
		return r
	}
	previous := i.previousReason()
	hadVariables := previous == contract.ReasonVariablesPresent || previous == contract.ReasonVariablesRemoved
	switch {
	case len(i.missingVariables) == 0:
		return contract.ReasonVariablesPresent
	case !i.satisfied:
		return contract.ReasonContractNotSatisfied
	case !i.rollingUpdate:
		return contract.ReasonUnsupportedRolloutStrategy
	case i.facts.contractIDErr != nil:
		return contract.ReasonWorkloadReadFailed
	case !i.approvesAll():
		return contract.ReasonInjectionNotApproved
	case hadVariables:
		// A user or a controller has removed them. If the provider added them again, the two could keep
		// undoing each other's change, and each change replaces the Pods.
		return contract.ReasonVariablesRemoved
	}
	return injectNow
}

// approvesAll reports whether the workload approves the contract and all missing variables.
//
// Approving only the contract is not enough: anyone who can change it could then add variables such
// as LD_PRELOAD. The admission policy provider-terdut-writes also checks the variables.
func (i *injection) approvesAll() bool {
	unapproved := func(v consume.Variable) bool { return !i.lists(v1alpha1.AnnotationApprovedVariables, v.String()) }
	return i.facts.contractID.approvedBy(i.workload) && !slices.ContainsFunc(i.missingVariables, unapproved)
}

// previousReason returns the reason in the status before this evaluation. It is empty if the
// contract has changed since, or if the workload was recreated.
func (i *injection) previousReason() contract.Reason {
	created, lastChecked := i.object.GetCreationTimestamp(), i.facts.previous.LastCheckedTime
	sameWorkload := lastChecked != nil && created.Before(lastChecked)
	if !i.facts.sameSpec || !sameWorkload {
		return ""
	}
	if s := statusOf(i.facts.previous.WorkloadStatuses, i.Workload); s != nil && s.Injection != nil {
		return s.Injection.Reason
	}
	return ""
}

// patch returns a JSON patch that adds the missing variables after the existing ones. It applies
// only to the version of the workload that the provider has read, so the approval and all other
// fields are still the same.
//
// Server-side apply would also make the provider an owner of the container. If another applier then
// removed the container, its name and variables would stay, which is invalid.
func (i *injection) patch() []any {
	type operation struct {
		Op    string `json:"op"`
		Path  string `json:"path"`
		Value any    `json:"value"`
	}
	patch := []any{operation{"add", "/metadata/resourceVersion", i.object.GetResourceVersion()}}
	previousContainer := -1
	for _, v := range i.missingVariables {
		path := fmt.Sprintf("/spec/template/spec/containers/%d/env", v.ContainerIndex)
		firstInContainer := v.ContainerIndex != previousContainer
		if firstInContainer && len(i.template.Spec.Containers[v.ContainerIndex].Env) == 0 {
			patch = append(patch, operation{"add", path, []any{}}) // A JSON patch cannot append to a missing list.
		}
		previousContainer = v.ContainerIndex
		patch = append(patch, operation{"add", path + "/-", v.EnvVar})
	}
	return patch
}

// A dueInjection is a workload that Update adds variables to.
type dueInjection struct {
	contract.Workload

	variableCount int
	patch         []any
}

// inject applies the patches that Observe has prepared. A failed patch does not stop the others.
func (e *external) inject(ctx context.Context, mg *v1alpha1.SecretCheck) error {
	var errs []error
	for _, d := range e.decision.injections {
		patch, err := json.Marshal(d.patch)
		if err != nil {
			return fmt.Errorf("cannot encode patch: %w", err)
		}
		o := workloadObjects[d.Kind]()
		o.SetNamespace(mg.Namespace)
		o.SetName(d.Name)
		err = e.kube.Patch(ctx, o, client.RawPatch(types.JSONPatchType, patch), client.FieldOwner(injectionManager))
		countMutation(operationInjection, err)
		var reason contract.Reason
		switch {
		case kerrors.IsConflict(err):
			// The workload has changed since Observe. The next reconcile decides again.
			reason = contract.ReasonInjectionRequested
		case denied(err):
			reason = contract.ReasonInjectionNotPermitted
		case err != nil:
			errs = append(errs, fmt.Errorf("cannot add variables to %s %q: %w", d.Kind, d.Name, err))
			continue
		default:
			reason = contract.ReasonVariablesPresent
			e.recorder.Event(mg, event.Normal(eventInjected, fmt.Sprintf("Added %d variables with references to Secret %q to %s %q.",
				d.variableCount, mg.Spec.ForProvider.SecretRef.Name, d.Kind, d.Name)))
		}
		if s := statusOf(mg.Status.AtProvider.WorkloadStatuses, d.Workload); s != nil && s.Injection != nil {
			s.Injection.Reason = reason
		}
	}
	return errors.Join(errs...)
}
