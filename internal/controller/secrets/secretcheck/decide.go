package secretcheck

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/contract"
)

// This file is the second step of Observe: it computes the conditions from the facts, which are the
// objects that gather has read. The contract is the spec of the SecretCheck.

type condition struct {
	status corev1.ConditionStatus
	reason contract.Reason
}

func unknown(r contract.Reason) condition { return condition{corev1.ConditionUnknown, r} }

func failed(r contract.Reason) condition { return condition{corev1.ConditionFalse, r} }

var passed = condition{corev1.ConditionTrue, contract.ReasonRulesSatisfied}

func outcome(r contract.Reason) condition {
	if r == contract.ReasonNone || r == contract.ReasonRulesSatisfied {
		return passed
	}
	return failed(r)
}

// A decision is the outcome of one evaluation. It contains no values of the Secret.
type decision struct {
	// satisfied combines all conditions that the policy requires.
	satisfied  condition
	conditions map[xpv2.ConditionType]condition

	secret    *v1alpha1.ObservedSecret
	result    contract.Result
	workloads []v1alpha1.WorkloadStatus
	// restarts and injections are the changes of workloads that Update applies.
	restarts   []dueRestart
	injections []dueInjection
	// secretVersion is the version of the Secret that the restarts are for.
	secretVersion string
	// contractUID is for messages that explain how a workload approves the contract.
	contractUID string
	// nextChange is when time alone can change the decision, as when a certificate expires. Zero is
	// never.
	nextChange time.Time
}

// undecided returns a decision in which all conditions are Unknown with the given reason. Conditions
// of features that the contract does not use are True.
func undecided(spec contract.Spec, reason contract.Reason) decision {
	unknownIf := func(configured bool) condition {
		if configured {
			return unknown(reason)
		}
		return condition{corev1.ConditionTrue, contract.ReasonNotConfigured}
	}
	return decision{satisfied: unknown(reason), conditions: map[xpv2.ConditionType]condition{
		v1alpha1.TypeSecretExists:            unknown(reason),
		v1alpha1.TypeKeysValid:               unknown(reason),
		v1alpha1.TypeExternalSecretReady:     unknownIf(spec.ExternalSecretRef.Name != ""),
		v1alpha1.TypeWorkloadsConfigured:     unknownIf(len(spec.WorkloadRefs) > 0),
		v1alpha1.TypeRotationPolicySatisfied: unknownIf(spec.MaxAge != nil),
		v1alpha1.TypeWorkloadsCurrent:        unknownIf(spec.Rotation.RestartOnChange),
	}}
}

// decide evaluates a contract against the objects that gather has read. It does no I/O.
func decide(spec contract.Spec, f facts, now time.Time) decision {
	if !f.specResult.SpecValid {
		d := undecided(spec, contract.ReasonInvalidSpec)
		d.satisfied, d.result = failed(contract.ReasonInvalidSpec), f.specResult
		return d
	}
	if !f.granted {
		d := undecided(spec, contract.ReasonAccessNotApproved)
		d.satisfied = failed(contract.ReasonAccessNotApproved)
		return d
	}

	// Each check below replaces its Unknown condition. Without the Secret, the checks that need it do
	// not run, and their conditions keep noSecretReason.
	d := undecided(spec, f.noSecretReason)
	d.contractUID = f.contractID.uid
	if f.noSecretReason == contract.ReasonSecretNotFound {
		d.conditions[v1alpha1.TypeSecretExists] = failed(contract.ReasonSecretNotFound)
	}
	if s := f.secret; s != nil {
		d.secret = &v1alpha1.ObservedSecret{Name: s.Name, UID: string(s.UID), ResourceVersion: s.ResourceVersion, DataChangedTime: &f.changedAt}
		d.conditions[v1alpha1.TypeSecretExists] = passed

		d.result = contract.Evaluate(spec.RequiredKeys, s.Data, now)
		d.changesAt(d.result.NextChange)
		d.conditions[v1alpha1.TypeKeysValid] = outcome(d.result.Reason())

		if spec.MaxAge != nil {
			rotatedAt, annotated := s.Annotations[spec.Rotation.RotatedAtAnnotation]
			reason, next := contract.Rotation(rotatedAt, annotated, *spec.MaxAge, now)
			d.changesAt(next)
			d.conditions[v1alpha1.TypeRotationPolicySatisfied] = outcome(reason)
		}
	}
	if spec.ExternalSecretRef.Name != "" {
		d.conditions[v1alpha1.TypeExternalSecretReady] = decideExternalSecret(spec, f)
	}
	if len(spec.WorkloadRefs) > 0 {
		d.workloads, d.conditions[v1alpha1.TypeWorkloadsConfigured] = decideWorkloads(spec, f)
	}

	d.satisfied = d.satisfiedUnder(*spec.Policy)
	if f.restart != nil {
		d.decideRestarts(&f, now)
	}
	if spec.Injection.Mode == contract.InjectionEnvVars {
		d.decideInjections(spec, &f)
	}
	return d
}

// satisfiedUnder returns the condition Satisfied: the worst of the conditions that a policy requires.
func (d *decision) satisfiedUnder(p v1alpha1.Policy) condition {
	required := []condition{d.conditions[v1alpha1.TypeSecretExists], d.conditions[v1alpha1.TypeKeysValid]}
	if p.RequireExternalSecretReady {
		required = append(required, d.conditions[v1alpha1.TypeExternalSecretReady])
	}
	if p.RequireWorkloadReference {
		required = append(required, d.conditions[v1alpha1.TypeWorkloadsConfigured])
	}
	if p.RequireRotationPolicy {
		required = append(required, d.conditions[v1alpha1.TypeRotationPolicySatisfied])
	}
	return worst(required)
}

// worst returns the first condition that is False, or else the first one that is Unknown,
// or else passed.
func worst(conditions []condition) condition {
	for _, status := range []corev1.ConditionStatus{corev1.ConditionFalse, corev1.ConditionUnknown} {
		if i := slices.IndexFunc(conditions, func(c condition) bool { return c.status == status }); i >= 0 {
			return conditions[i]
		}
	}
	return passed
}

// changesAt sets nextChange to t if t is earlier.
func (d *decision) changesAt(t time.Time) {
	if !t.IsZero() && (d.nextChange.IsZero() || t.Before(d.nextChange)) {
		d.nextChange = t
	}
}
