// Package diagnosis finds out why an object is not Ready, who is affected, and what to do.
package diagnosis

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"
	"sigs.k8s.io/controller-runtime/pkg/client"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

// gracePeriod is how long a step can be in progress before it counts as stuck.
const gracePeriod = 5 * time.Minute

// An Explanation says what is wrong with one object, who is affected, and what to do.
type Explanation struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
	Ready     bool   `json:"ready"`
	// Reason of the problem. It is empty if there is none.
	Reason string `json:"reason,omitempty"`
	// Since is when the object stopped being Ready, or when its deletion started.
	Since *metav1.Time `json:"since,omitempty"`
	// Source is the object that reports the problem.
	Source  string `json:"source,omitempty"`
	Message string `json:"message,omitempty"`
	Meaning string `json:"meaning,omitempty"`
	// Impact on applications: None, Failing or Unknown.
	Impact       impact `json:"impact,omitempty"`
	Applications string `json:"applications,omitempty"`
	Action       string `json:"action,omitempty"`
	Command      string `json:"command,omitempty"`
	URL          string `json:"url,omitempty"`
	// PreviousLogins are those that still work after a rotation.
	PreviousLogins []*postgresqlv1alpha1.PreviousLogin `json:"previousLogins,omitempty"`

	object   *objects.Object
	deleting bool
	// age is how long the problem has lasted, or 0 if Since is nil.
	age time.Duration
}

// Explain finds the root cause of an object's problem, its impact and the next step.
func Explain(ctx context.Context, kube client.Reader, o *objects.Object, now time.Time) *Explanation {
	x := &Explanation{
		Kind: o.GetKind(), Namespace: o.GetNamespace(), Name: o.GetName(),
		Ready: o.IsReady(), object: o, deleting: o.GetDeletionTimestamp() != nil,
	}
	isTenant := o.GetKind() == v1alpha1.TenantGroupVersionKind.Kind
	if isTenant {
		status := objects.Field[v1alpha1.TenantStatus](o, "status")
		x.PreviousLogins = status.PreviousLogins()
	}
	var p problem
	if !x.Ready || x.deleting {
		p = rootCause(o)
	} else {
		p = warning(o)
		if p.Reason == "" { // There is no problem.
			x.Impact, x.Applications = impactOf(o, p)
			if isTenant {
				x.URL = reasons.Page("operations/troubleshooting.md#an-application-cannot-log-in")
			}
			return x
		}
	}
	if x.Since = since(o, p); x.Since != nil {
		x.age = now.Sub(x.Since.Time)
	}
	// An unhealthy provider config is the deeper cause. So is an unhealthy package, if a step is stuck.
	p = p.orConfigProblem(ctx, kube)
	if p.waits() && x.age > gracePeriod {
		p = p.orPackageProblem(ctx, kube)
	}
	x.Reason, x.Source, x.Message = cmp.Or(p.Reason, "NoConditions"), p.object.Title(), p.Message
	if !x.deleting {
		x.Impact, x.Applications = impactOf(o, p)
	}
	x.advise(p)
	return x
}

// Reason returns the reason of the object's own problem, or "" if it has none.
func Reason(o *objects.Object) string {
	if o.IsReady() {
		return warning(o).Reason
	}
	return cmp.Or(ownProblem(o).Reason, "Waiting")
}

// warning returns a condition that needs attention although the object is Ready. If there is none,
// the problem has no reason.
func warning(o *objects.Object) problem {
	if !o.IsComposite() {
		return problem{object: o}
	}
	for _, t := range []string{v1alpha1.TypeDatabaseCredentialCurrent, v1alpha1.TypeAccessReady, v1alpha1.TypeLoginsReady,
		string(secretsv1alpha1.TypeWorkloadsCurrent)} {
		p := problem{o, o.Condition(t)}
		if exists := p.Type != ""; exists && p.Status != metav1.ConditionTrue && !p.waits() {
			return p
		}
	}
	return problem{object: o}
}

// since returns when the object stopped being Ready, or when its deletion started. It returns nil
// if that is unknown.
func since(o *objects.Object, p problem) *metav1.Time {
	if t := o.GetDeletionTimestamp(); t != nil {
		return t
	}
	for _, c := range []metav1.Condition{o.Condition(objects.Ready), p.Condition} {
		if c.Status != metav1.ConditionTrue && !c.LastTransitionTime.IsZero() {
			return &c.LastTransitionTime
		}
	}
	if o.Condition(objects.Ready).Status == metav1.ConditionTrue {
		return nil // The condition is stale, for example after a change of the spec, whose time is unknown.
	}
	if t := o.GetCreationTimestamp(); !t.IsZero() { // The object has never been Ready.
		return &t
	}
	return nil
}

// advise sets what the problem means and what to do.
func (x *Explanation) advise(p problem) {
	inProgress := p.waits() && !x.deleting
	if inProgress && x.age <= gracePeriod {
		x.Meaning, x.Action = "a step is still in progress", "wait. This usually takes less than a minute"
		x.Command = expand("kubectl -n NAMESPACE wait --for=condition=Ready --timeout=5m KIND/NAME", x.object, x.object)
		return
	}
	advice, table := x.lookUp(p)
	x.Meaning, x.Action = strings.ReplaceAll(advice.Meaning, "`", ""), strings.ReplaceAll(advice.Action, "`", "")
	x.Command = expand(cmp.Or(advice.Command, "kubectl -n NAMESPACE describe KIND NAME"), x.object, p.object)
	if inProgress { // For longer than the grace period, so the step is stuck.
		x.URL = reasons.Page("operations/troubleshooting.md#everything-waits")
	} else {
		x.URL = reasons.Page(cmp.Or(advice.Link, "reference/reasons.md#"+table.Anchor()))
	}
}

// lookUp returns the advice for a problem from the catalogue of reasons, and the table that it is in.
// The catalogue has a table for each kind.
func (x *Explanation) lookUp(p problem) (reasons.Entry, *reasons.Table) {
	if p.Reason == "" {
		return reasons.Entry{
			Meaning: "Crossplane has not processed it yet", Action: "check that Crossplane and the functions run", Command: "kubectl get providers.pkg,functions.pkg",
		}, x.object.Reasons()
	}
	if advice, ok := p.object.Reasons().Find(p.conditionType(), p.Reason); ok {
		return advice, p.object.Reasons()
	}
	// The catalogue lacks kinds such as Deployment. Use the table of the explained object.
	advice, _ := x.object.Reasons().Find(ownProblem(x.object).conditionType(), p.Reason)
	return advice, x.object.Reasons()
}

// placeholder matches the words of a command that stand for a name.
var placeholder = regexp.MustCompile(`\b[A-Z]{4,}\b`)

// expand replaces the placeholders in a command. root is the explained object, and source reports
// the problem. A kind such as PGDATABASE stands for that resource's name. Unknown words stay.
func expand(command string, root, source *objects.Object) string {
	if source.GetNamespace() == "" {
		command = strings.Replace(command, " -n NAMESPACE", "", 1)
	}
	values := map[string]string{
		"NAMESPACE": source.GetNamespace(), "NAME": source.GetName(), "KIND": source.Resource(),
		"OBJECT": root.Resource() + "/" + root.GetName(), "SECRET": secretOf(root),
	}
	return placeholder.ReplaceAllStringFunc(command, func(word string) string {
		if found := root.Find(word); found != nil {
			return found.GetName()
		}
		return cmp.Or(values[word], word)
	})
}

// String returns the explanation for the text output.
func (x *Explanation) String() string {
	lines := []string{x.describe()}
	for _, p := range x.PreviousLogins {
		lines = append(lines, p.Summary()+"\n")
	}
	return strings.Join(lines, "")
}

func (x *Explanation) describe() string {
	name := x.object.Title()
	if x.Reason == "" {
		text := name + " is Ready. " + x.Applications
		if x.Impact == impactNone && x.Kind == v1alpha1.TenantGroupVersionKind.Kind {
			text = name + " is Ready: " + loginWorks(secretOf(x.object))
		}
		if x.URL != "" {
			text += "\nIf an application cannot log in, see " + x.URL
		}
		return strings.TrimSpace(text) + "\n"
	}
	state := "is not Ready"
	switch {
	case x.deleting:
		state = "has been in deletion for " + duration.HumanDuration(x.age)
	case x.Ready:
		state = "is Ready, but needs attention"
	case x.Since != nil:
		state = "has not been Ready for " + duration.HumanDuration(x.age)
	}
	b := &strings.Builder{}
	fmt.Fprintf(b, "%s %s: %s.\n", name, state, cmp.Or(x.Meaning, x.Reason))
	if x.Applications != "" {
		fmt.Fprintln(b, x.Applications)
	}
	if x.Message != "" {
		fmt.Fprintf(b, "\n%s reports %s:\n  %s\n", x.Source, x.Reason, x.Message)
	}
	fmt.Fprintf(b, "\nNext: %s.\n  %s\n", cmp.Or(x.Action, "read its conditions and events"), x.Command)
	if x.URL != "" {
		fmt.Fprintf(b, "  %s\n", x.URL)
	}
	return b.String()
}
