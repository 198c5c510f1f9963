package diagnosis

import (
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

// A problem is a condition that explains why an object is not Ready.
type problem struct {
	object *objects.Object
	metav1.Condition
}

var (
	// waiting are the reasons of steps in progress. An object without conditions has the reason "".
	waiting = append(reasons.Of(reasons.Progressing, reasons.Tables...), "")
	// indirect are the reasons of problems that another object explains better.
	indirect = append([]string{
		string(xpv2.ReasonReconcileError), string(postgresqlv1alpha1.ReasonCredentialNotReady), string(postgresqlv1alpha1.ReasonSecretNotReady),
		string(postgresqlv1alpha1.ReasonConfigNotReady), string(oncallv1alpha1.ReasonServerNotFound),
	}, waiting...)
	// summaries are the condition types that repeat the reason of an object's most important problem.
	summaries = []string{v1alpha1.TypeAvailable, string(secretsv1alpha1.TypeSatisfied), objects.Ready}
)

// waits reports whether the problem is only a step in progress, and not a failure.
func (p problem) waits() bool { return slices.Contains(waiting, p.Reason) }

// rootCause returns the condition that best explains why the object is not Ready. It is the object's
// own problem, or one of a composed resource at any depth.
//
// For example, a Tenant's Available repeats the reason of its LoginsReady, which copies the reason of
// a PGLogin. The root cause is then the condition of that PGLogin.
func rootCause(o *objects.Object) problem {
	own := ownProblem(o)
	if o.GetDeletionTimestamp() != nil && own.waits() {
		own.Reason = string(xpv2.ReasonDeleting) // This only changes the reported reason: Deleting is in waiting too.
	}
	if own.Type == objects.Synced && o.IsComposite() {
		return own // Crossplane cannot compose it, so its composed resources are not the cause.
	}
	causes := composedCauses(o)
	if original, found := own.copiedFrom(causes); found {
		return original
	}
	if len(causes) > 0 && slices.Contains(indirect, own.Reason) {
		return causes[0] // The object only waits or reports a symptom, so a failure below it explains more.
	}
	return own
}

// copiedFrom returns the problem of a composed resource that has the same reason as p. If there are
// several, it prefers a resource that p reports on.
func (p problem) copiedFrom(causes []problem) (original problem, found bool) {
	sameReason := slices.DeleteFunc(slices.Clone(causes), func(cause problem) bool { return cause.Reason != p.Reason })
	if len(sameReason) == 0 {
		return problem{}, false
	}
	for _, cause := range sameReason {
		if p.reportsOn(cause.object) {
			return cause, true
		}
	}
	return sameReason[0], true
}

// reportsOn reports whether p, a condition of a composite resource, describes the state of this
// composed resource. For example, a Tenant's LoginsReady reports on its PGLogins.
func (p problem) reportsOn(composed *objects.Object) bool {
	underlyingType := p.conditionType() // For example LoginsReady, if p is the summary Available.
	if !copiesReasons(p.object, underlyingType, composed) {
		return false
	}
	// In a Tenant, the kind is not enough: both the owner role and the additional logins have BaoSecrets.
	// The resources of other composite kinds never belong to an additional login.
	if underlyingType == v1alpha1.TypeLoginsReady {
		return belongsToAdditionalLogin(composed)
	}
	return !belongsToAdditionalLogin(composed)
}

// copiesReasons reports whether a condition of the composite resource copies reasons from resources
// of the composed kind. A kind is identified by its table in the catalogue of reasons.
func copiesReasons(composite *objects.Object, conditionType string, composed *objects.Object) bool {
	sourceTables := composite.Reasons().Includes[conditionType]
	return slices.Contains(sourceTables, composed.Reasons())
}

// belongsToAdditionalLogin reports whether a resource was composed for an entry of a Tenant's spec.logins.
func belongsToAdditionalLogin(composed *objects.Object) bool {
	name := composed.GetAnnotations()[objects.AnnotationResourceName]
	return strings.HasPrefix(name, "login-") || strings.HasPrefix(name, "credential-") // The owner role's is "credential".
}

// composedCauses returns the root cause of each composed resource that fails. Those with the reason
// InUse come last, because they only wait for the deletion of another resource.
func composedCauses(o *objects.Object) []problem {
	var causes, inUse []problem
	for _, composed := range o.Composed {
		p := rootCause(composed)
		healthy := composed.IsReady() && composed.GetDeletionTimestamp() == nil
		if healthy || p.waits() {
			continue
		}
		if p.Reason == string(postgresqlv1alpha1.ReasonInUse) {
			inUse = append(inUse, p)
		} else {
			causes = append(causes, p)
		}
	}
	return append(causes, inUse...)
}

// ownProblem returns the object's first condition that reports a failure, or else the first one
// that waits.
func ownProblem(o *objects.Object) problem {
	firstWaiting := problem{object: o}
	for _, c := range conditionsByPriority(o) {
		if c.Type == "" || c.Status == metav1.ConditionTrue {
			continue
		}
		p := problem{o, c}
		if !p.waits() {
			return p
		}
		if firstWaiting.Type == "" {
			firstWaiting = p
		}
	}
	return firstWaiting
}

// conditionsByPriority returns the conditions that can explain a problem, the best first. One that
// the object lacks has an empty type.
func conditionsByPriority(o *objects.Object) []metav1.Condition {
	if !o.IsComposite() {
		return append([]metav1.Condition{o.Condition(objects.Ready), o.Condition(objects.Synced)}, o.Conditions()...)
	}
	// Synced comes first, because the other conditions are stale while it is False.
	conditions := []metav1.Condition{o.Condition(objects.Synced)}
	for _, t := range summaries {
		conditions = append(conditions, o.Condition(t))
	}
	return conditions
}

// conditionType returns the problem's condition type. For a summary such as Available, it returns
// the type of the condition that the summary repeats.
func (p problem) conditionType() string {
	for _, c := range p.object.Conditions() {
		if c.Status != metav1.ConditionTrue && c.Reason == p.Reason && !slices.Contains(summaries, c.Type) {
			return c.Type
		}
	}
	return p.Type
}

// orConfigProblem returns the problem of the provider config that the object uses. It returns p
// if the config is healthy, or if the user cannot read it.
func (p problem) orConfigProblem(ctx context.Context, kube client.Reader) problem {
	if config, err := p.object.Config(ctx, kube); err == nil && config.Condition(objects.Healthy).Status == metav1.ConditionFalse {
		return problem{config, config.Condition(objects.Healthy)}
	}
	return p
}

// orPackageProblem returns the problem of the provider or a function. It returns p if all are
// healthy, or if the user cannot read them.
func (p problem) orPackageProblem(ctx context.Context, kube client.Reader) problem {
	packages, _ := objects.Packages(ctx, kube)
	for _, o := range packages {
		if healthy := o.Condition(objects.Healthy); healthy.Status != metav1.ConditionTrue {
			healthy.Reason = "UnhealthyPackageRevision" // Crossplane has several reasons with the same remedy.
			return problem{o, healthy}
		}
	}
	return p
}
