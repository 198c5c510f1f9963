package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/contract"
)

// patience is how long an object can wait before its packages are checked.
const patience = 5 * time.Minute

// Conditions that all kinds of a group of objects have.
const (
	typeReady  = string(xpv2.TypeReady)
	typeSynced = string(xpv2.TypeSynced)
	// typeHealthy is the condition of provider configs, and of Crossplane's packages.
	typeHealthy = string(postgresqlv1alpha1.TypeHealthy)
)

// A problem is a condition that explains why an object is not Ready.
type problem struct {
	object *object
	metav1.Condition
}

var (
	// waiting are the reasons of steps that wait for something.
	waiting = []string{
		"", v1alpha1.ReasonWaiting, v1alpha1.ReasonNotChecked, string(xpv2.ReasonCreating), string(xpv2.ReasonDeleting),
		string(postgresqlv1alpha1.ReasonPending), string(postgresqlv1alpha1.ReasonPassed), string(oncallv1alpha1.ReasonWaitingForTeam),
		contract.ReasonRestartRequested.String(), contract.ReasonRolloutInProgress.String(),
	}
	// indirect are the reasons of problems that another object explains better.
	indirect = append([]string{
		string(xpv2.ReasonReconcileError), string(postgresqlv1alpha1.ReasonCredentialNotReady), string(postgresqlv1alpha1.ReasonSecretNotReady),
		string(postgresqlv1alpha1.ReasonConfigNotReady), string(oncallv1alpha1.ReasonServerNotFound),
	}, waiting...)
	// summaries are the conditions that repeat the reason of another one.
	summaries = []string{v1alpha1.TypeAvailable, string(secretsv1alpha1.TypeSatisfied), typeReady}
)

func (p problem) waits() bool { return slices.Contains(waiting, p.Reason) }

// isComposite reports whether the object is a composite resource or claim of the product.
func (o *object) isComposite() bool {
	return o.GroupVersionKind().Group == v1alpha1.SchemeGroupVersion.Group
}

// isReady reports whether the object is Ready with its current spec.
func (o *object) isReady() bool {
	ready := o.condition(typeReady).Status == metav1.ConditionTrue && o.condition(typeSynced).Status != metav1.ConditionFalse
	if kindOf(o.GroupVersionKind()).server != "" {
		ready = o.condition(typeHealthy).Status == metav1.ConditionTrue
	}
	observed, known, _ := unstructured.NestedInt64(o.Object, "status", "observedGeneration")
	return ready && (!known || observed >= o.GetGeneration())
}

// ownProblem returns the condition of the object itself that explains best why it is not Ready.
func (o *object) ownProblem() problem {
	conditions := append([]metav1.Condition{o.condition(typeReady), o.condition(typeSynced)}, o.conditions...)
	if o.isComposite() {
		// While it is not Synced, its other conditions can be old. The summaries have the most important
		// problem, and leave out conditions that Ready does not depend on.
		conditions = []metav1.Condition{o.condition(typeSynced)}
		for _, t := range summaries {
			conditions = append(conditions, o.condition(t))
		}
	}
	found := problem{object: o}
	for _, c := range conditions {
		if c.Type == "" || c.Status == metav1.ConditionTrue {
			continue
		}
		p := problem{o, c}
		if !p.waits() {
			return p
		}
		if found.Type == "" {
			found = p
		}
	}
	return found
}

// problem returns the condition in the tree that explains best why the object is not Ready.
func (o *object) problem() problem {
	own := o.ownProblem()
	if o.GetDeletionTimestamp() != nil && own.waits() {
		own.Reason = string(xpv2.ReasonDeleting)
	}
	if own.Type == typeSynced && o.isComposite() {
		return own
	}
	var parts []problem
	for _, part := range o.parts {
		if part.isReady() && part.GetDeletionTimestamp() == nil {
			continue
		}
		if p := part.problem(); p.Type != "" && !p.waits() {
			parts = append(parts, p)
		}
	}
	// An object that is in use only waits for the deletion of another part, which can have a problem.
	slices.SortStableFunc(parts, func(a, b problem) int { return cmp.Compare(inUse(a), inUse(b)) })
	// The condition of a composite resource is often a copy. The part that it was copied from is the
	// source.
	for _, isSource := range []func(problem) bool{
		func(p problem) bool { return p.Reason == own.Reason && p.Message == own.Message },
		func(p problem) bool { return p.Reason == own.Reason },
		func(problem) bool { return slices.Contains(indirect, own.Reason) },
	} {
		if i := slices.IndexFunc(parts, isSource); i >= 0 {
			return parts[i]
		}
	}
	return own
}

func inUse(p problem) int {
	if p.Reason == string(postgresqlv1alpha1.ReasonInUse) {
		return 1
	}
	return 0
}

// specific returns the condition that a summary such as Available repeats, or the condition itself.
func (p problem) specific() metav1.Condition {
	for _, c := range p.object.conditions {
		if c.Status != metav1.ConditionTrue && c.Reason == p.Reason && !slices.Contains(summaries, c.Type) {
			return c
		}
	}
	return p.Condition
}

// configOf reads the provider config of a managed resource. It returns nil if the object has none.
func configOf(ctx context.Context, kube client.Reader, o *object) (*object, error) {
	key := types.NamespacedName{Name: o.text("spec", "providerConfigRef", "name")}
	if key.Name == "" {
		return nil, nil
	}
	gvk := o.GroupVersionKind()
	gvk.Group, gvk.Kind = strings.TrimPrefix(gvk.Group, "access."), o.text("spec", "providerConfigRef", "kind")
	if kindOf(gvk).scope == namespaced {
		key.Namespace = o.GetNamespace()
	}
	config, err := read(ctx, kube, gvk, key)
	if err != nil {
		return nil, fmt.Errorf("cannot read %s %q: %w", gvk.Kind, key.Name, err)
	}
	return config, nil
}

// ofConfig returns the problem of the provider config that the object uses. It returns false if
// the config is healthy, or if the user cannot read it.
func (p problem) ofConfig(ctx context.Context, kube client.Reader) (problem, bool) {
	config, err := configOf(ctx, kube, p.object)
	if err != nil || config == nil || config.condition(typeHealthy).Status != metav1.ConditionFalse {
		return problem{}, false
	}
	return problem{config, config.condition(typeHealthy)}, true
}

// packageProblem returns the problem of a package of the product that is not healthy. It returns
// false if all are healthy, or if the user cannot read them.
func packageProblem(ctx context.Context, c client.Reader) (problem, bool) {
	packages, err := productPackages(ctx, c)
	if err != nil {
		return problem{}, false
	}
	for _, p := range packages {
		if healthy := p.condition(typeHealthy); healthy.Status != metav1.ConditionTrue {
			healthy.Type = typeHealthy
			return problem{p, healthy}, true
		}
	}
	return problem{}, false
}

const functionTerdutServer = "function-terdutserver"

// packageNames are parts of the names of the product's packages.
var packageNames = []string{"provider-terdut", "function-tenant", functionTerdutServer, "function-secretcontract"}

// productPackages returns the provider and the functions of the product.
func productPackages(ctx context.Context, c client.Reader) ([]*object, error) {
	var out []*object
	for _, k := range []string{"Provider", "Function"} {
		l := &unstructured.UnstructuredList{}
		l.SetGroupVersionKind(schema.GroupVersionKind{Group: "pkg.crossplane.io", Version: "v1", Kind: k})
		if err := c.List(ctx, l); err != nil {
			return nil, err
		}
		for i := range l.Items {
			o, _ := newObject(&l.Items[i])
			if slices.ContainsFunc(packageNames, func(n string) bool { return strings.Contains(o.text("spec", "package"), n) }) {
				out = append(out, o)
			}
		}
	}
	return out, nil
}
