package cli

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/duration"
	"sigs.k8s.io/controller-runtime/pkg/client"

	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

func (c *command) explain() *cobra.Command {
	output := ""
	all := false
	explain := &cobra.Command{
		Use:   "explain [KIND/NAME]",
		Short: "Say what is wrong with an object, who is affected, and what to do next",
		Long: "Say what is wrong with an object, whether applications are affected, and what to do next.\n\n" +
			"The object can be a Tenant, TerdutServer, TerdutTeam or SecretContract, a managed resource, or a provider config. Without an\n" +
			"argument, the command explains all Tenants, TerdutServers, TerdutTeams and SecretContracts of the namespace that are not Ready.\n\n" +
			"Exit codes: 0 everything is Ready, 1 something is not Ready, 2 the command failed.",
		Example: "  kubectl terdut explain -n shop tenant/orders\n  kubectl terdut explain -n shop\n  kubectl terdut explain clusterproviderconfig.postgresql/default",
		Args:    cobra.MaximumNArgs(2),

		ValidArgsFunction: c.completeObjects,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := validateOutput(output); err != nil {
				return err
			}
			kube, namespace, err := c.connect()
			if err != nil {
				return err
			}
			var found []*explanation
			if len(args) > 0 {
				o, err := find(cmd.Context(), kube, namespace, strings.Join(args, "/"))
				if err != nil {
					return err
				}
				found = []*explanation{c.explanation(cmd.Context(), kube, o)}
			} else if found, err = c.explainAll(cmd.Context(), kube, namespace, all); err != nil {
				return err
			}
			if err := c.printExplanations(found, output); err != nil {
				return err
			}
			if slices.ContainsFunc(found, func(x *explanation) bool { return x.Reason != "" }) {
				return exit(exitProblem)
			}
			return nil
		},
	}
	explain.Flags().StringVarP(&output, "output", "o", "", "Output format: json prints a list with one entry for each object. Default: text.")
	explain.Flags().BoolVarP(&all, "all-namespaces", "A", false, "Without an argument, explain the objects of all namespaces.")
	return explain
}

func validateOutput(format string) error {
	if format != "" && format != formatJSON {
		return fmt.Errorf("unknown output format %q: use json, or leave the flag out", format)
	}
	return nil
}

// An explanation is the result for one object.
type explanation struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
	Ready     bool   `json:"ready"`
	// Reason of the problem. It is empty if there is none.
	Reason string `json:"reason,omitempty"`
	// Since is when the object stopped to be Ready, or when its deletion started.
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

	deleting bool
}

// find reads the object KIND/NAME and its parts.
func find(ctx context.Context, kube client.Reader, namespace, arg string) (*object, error) {
	kindName, name, ok := strings.Cut(arg, "/")
	if !ok || name == "" || strings.Contains(name, "/") {
		return nil, fmt.Errorf("%q is not KIND/NAME, for example tenant/orders", arg)
	}
	k, err := parseKind(kindName)
	if err != nil {
		return nil, err
	}
	key := types.NamespacedName{Namespace: namespace, Name: name}
	if k.scope == cluster {
		key.Namespace = ""
	}
	o, err := read(ctx, kube, k.GroupVersionKind, key)
	switch {
	case kerrors.IsNotFound(err) && k.scope == namespaced:
		return nil, fmt.Errorf("%s %q does not exist in namespace %q: select another one with -n", k.Kind, name, namespace)
	case err != nil:
		return nil, fmt.Errorf("cannot read %s %q: %w", k.Kind, name, err)
	}
	return o, nil
}

// explainAll explains all composite resources that are not Ready.
func (c *command) explainAll(ctx context.Context, kube client.Reader, namespace string, all bool) ([]*explanation, error) {
	if all {
		namespace = ""
	}
	found, lists := []*explanation{}, 0
	var denied error
	var skipped []string
	for _, k := range composites() {
		l := &unstructured.UnstructuredList{}
		l.SetGroupVersionKind(k.GroupVersionKind)
		err := kube.List(ctx, l, client.InNamespace(namespace))
		if meta.IsNoMatchError(err) || kerrors.IsForbidden(err) {
			denied = cmp.Or(denied, err)
			if kerrors.IsForbidden(err) {
				skipped = append(skipped, k.Kind)
			}
			continue // Many users have rights on some kinds only.
		}
		if err != nil {
			return nil, fmt.Errorf("cannot list objects of kind %s: %w", k.Kind, err)
		}
		lists++
		for i := range l.Items {
			if o, _ := newObject(&l.Items[i]); o.isReady() && o.GetDeletionTimestamp() == nil {
				continue
			}
			o, err := read(ctx, kube, k.GroupVersionKind, client.ObjectKeyFromObject(&l.Items[i]))
			if kerrors.IsNotFound(err) {
				continue // It was deleted in the meantime.
			}
			if err != nil {
				return nil, fmt.Errorf("cannot read %s %q: %w", k.Kind, l.Items[i].GetName(), err)
			}
			found = append(found, c.explanation(ctx, kube, o))
		}
	}
	if lists == 0 {
		return nil, fmt.Errorf("cannot list any kind of provider-terdut: %w", denied)
	}
	if len(skipped) > 0 {
		_, _ = fmt.Fprintf(c.ErrOut, "Not checked, because you have no right to list them: %s\n", strings.Join(skipped, ", "))
	}
	return found, nil
}

// explanation explains an object.
func (c *command) explanation(ctx context.Context, kube client.Reader, o *object) *explanation {
	x := &explanation{
		Kind: o.GetKind(), Namespace: o.GetNamespace(), Name: o.GetName(),
		Ready: o.isReady(), deleting: o.GetDeletionTimestamp() != nil,
	}
	p, found := o.problem(), true
	if x.Ready && !x.deleting {
		p, found = o.warning()
	}
	if !found {
		x.Impact, x.Applications = o.impact(problem{object: o})
		if o.GetKind() == v1alpha1.TenantGroupVersionKind.Kind {
			x.URL = reasons.Page("troubleshooting.md#an-application-cannot-log-in")
		}
		return x
	}
	x.Since = o.since(p)
	if config, ok := p.ofConfig(ctx, kube); ok {
		p = config
	}
	if p.waits() && x.Since != nil && c.Now().Sub(x.Since.Time) > patience {
		if broken, ok := packageProblem(ctx, kube); ok {
			p = broken
		}
	}
	x.Reason, x.Source, x.Message = cmp.Or(p.Reason, "NoConditions"), p.object.title(), p.Message
	if !x.deleting {
		x.Impact, x.Applications = o.impact(p)
	}
	x.advise(o, p, c.Now())
	return x
}

// warning returns a condition that needs attention although the object is Ready.
func (o *object) warning() (problem, bool) {
	for _, t := range []string{v1alpha1.TypeDatabaseCredentialCurrent, v1alpha1.TypeAccessReady, v1alpha1.TypeLoginsReady, string(secretsv1alpha1.TypeWorkloadsCurrent)} {
		if p := (problem{o, o.condition(t)}); o.isComposite() && p.Type != "" && p.Status != metav1.ConditionTrue && !p.waits() {
			return p, true
		}
	}
	return problem{}, false
}

// since returns when the object stopped to be Ready, or when its deletion started. It returns nil if
// that is unknown.
func (o *object) since(p problem) *metav1.Time {
	if t := o.GetDeletionTimestamp(); t != nil {
		return t
	}
	for _, c := range []metav1.Condition{o.condition(typeReady), p.Condition} {
		if c.Status != metav1.ConditionTrue && !c.LastTransitionTime.IsZero() {
			return &c.LastTransitionTime
		}
	}
	// A Ready object with a new spec stopped to be Ready at an unknown time.
	if t := o.GetCreationTimestamp(); !t.IsZero() && o.condition(typeReady).Status != metav1.ConditionTrue {
		return &t
	}
	return nil
}

// advise sets what the problem means and what to do. Both are from the documentation.
func (x *explanation) advise(o *object, p problem, now time.Time) {
	e := entry(o, p)
	x.Meaning, x.Action, x.URL = e.Meaning, e.Action, e.URL
	if p.Reason == "" {
		x.Meaning = "Crossplane has not processed it yet"
	}
	switch waited := x.Since != nil && now.Sub(x.Since.Time) > patience; {
	case x.deleting:
		x.URL = cmp.Or(x.URL, reasons.Page("troubleshooting.md#a-deletion-that-does-not-end"))
	case p.waits() && !waited:
		x.Meaning, x.Action, x.URL = "a step is still in progress", "wait. This usually takes less than a minute", ""
		e.Command, p.object = "kubectl -n NAMESPACE wait --for=condition=Ready --timeout=5m KIND/NAME", o
	case p.waits():
		x.URL = reasons.Page("troubleshooting.md#everything-waits")
		if p.Reason == "" {
			x.Action, e.Command = "check that Crossplane and the functions run", "kubectl get providers.pkg,functions.pkg"
		}
	}
	if e.Command == "" {
		e.Command = "kubectl -n NAMESPACE describe KIND NAME"
	}
	x.Command = expand(e.Command, o, p.object)
}

// copied has the sections with the reasons that a condition of a composite resource copies from the
// parts of the object. Users may not be able to read these.
var copied = map[string][]string{
	v1alpha1.TypeCredentialReady: {reasons.BaoSecret},
	v1alpha1.TypeDatabaseReady:   {reasons.PGDatabase},
	v1alpha1.TypeLoginVerified:   {reasons.PGDatabase},
	v1alpha1.TypeAccessReady:     {reasons.BaoAccess},
	v1alpha1.TypeLoginsReady:     {reasons.PGLogin, reasons.BaoSecret, reasons.PGDatabase},
	v1alpha1.TypeProvisioned:     {reasons.BaoSecret},
	v1alpha1.TypeBootstrapped:    {reasons.Bootstrap},
	v1alpha1.TypeTeamsReady:      {reasons.TerdutTeam, reasons.Team, reasons.TeamObjects},
	v1alpha1.TypeTeamReady:       {reasons.Team, reasons.TeamObjects},
}

// entry returns the documentation of a problem.
func entry(o *object, p problem) reasons.Entry {
	k := kindOf(p.object.GroupVersionKind())
	condition := cmp.Or(k.server, p.specific().Type)
	if e, ok := reasons.Find(reasons.Crossplane, "", p.Reason); ok {
		return e
	}
	if p.Type == typeHealthy && k.server == "" || p.Type == typeSynced && p.object.isComposite() {
		e, _ := reasons.Find(reasons.Crossplane, "", p.Type)
		return e
	}
	for _, section := range slices.Concat(k.sections, copied[condition], kindOf(o.GroupVersionKind()).sections) {
		if e, ok := reasons.Find(section, condition, p.Reason); ok {
			return e
		}
	}
	return reasons.Entry{}
}

// placeholder matches the words of a command that stand for a name.
var placeholder = regexp.MustCompile(`\b[A-Z]{4,}\b`)

// expand replaces the placeholders in a command. Those without a value stay.
func expand(command string, root, o *object) string {
	if o.GetNamespace() == "" {
		command = strings.Replace(command, " -n NAMESPACE", "", 1)
	}
	return placeholder.ReplaceAllStringFunc(command, func(word string) string {
		value := ""
		switch word {
		case "NAMESPACE":
			value = o.GetNamespace()
		case "NAME":
			value = o.GetName()
		case "KIND":
			value = resourceName(o.GroupVersionKind())
		case "OBJECT":
			value = resourceName(root.GroupVersionKind()) + "/" + root.GetName()
		case "SECRET":
			value = root.secret()
		default:
			if found := root.find(word); found != nil {
				value = found.GetName()
			}
		}
		return cmp.Or(value, word)
	})
}

func (c *command) printExplanations(all []*explanation, output string) error {
	if output == formatJSON {
		return c.printJSON(all)
	}
	if len(all) == 0 {
		_, _ = fmt.Fprintln(c.Out, "Everything is Ready.")
	}
	for i, x := range all {
		if i > 0 {
			_, _ = fmt.Fprint(c.Out, "\n---\n\n")
		}
		_, _ = fmt.Fprint(c.Out, x.text(c.Now()))
	}
	return nil
}

// text returns the explanation for people.
func (x *explanation) text(now time.Time) string {
	name := x.Kind + " " + strings.TrimPrefix(x.Namespace+"/"+x.Name, "/")
	if x.Reason == "" {
		text := name + " is Ready. " + x.Applications
		if works, ok := strings.CutPrefix(x.Applications, notAffected); ok {
			text = name + " is Ready: " + works
		}
		if x.URL != "" {
			text += "\nIf an application cannot log in, see " + x.URL
		}
		return strings.TrimSpace(text) + "\n"
	}
	state := "is not Ready"
	if x.Since != nil {
		state = "has not been Ready for " + duration.HumanDuration(now.Sub(x.Since.Time))
	}
	switch {
	case x.deleting:
		state = "has been in deletion for " + duration.HumanDuration(now.Sub(x.Since.Time))
	case x.Ready:
		state = "is Ready, but needs attention"
	}
	b := &strings.Builder{}
	fmt.Fprintf(b, "%s %s: %s.\n", name, state, strings.TrimSuffix(cmp.Or(x.Meaning, x.Reason), "."))
	if x.Applications != "" {
		fmt.Fprintln(b, x.Applications)
	}
	if x.Message != "" {
		fmt.Fprintf(b, "\n%s reports %s:\n  %s\n", x.Source, x.Reason, x.Message)
	}
	fmt.Fprintf(b, "\nNext: %s.\n  %s\n", strings.TrimSuffix(cmp.Or(x.Action, "nothing, it continues without help. For details"), "."), x.Command)
	if x.URL != "" {
		fmt.Fprintf(b, "  %s\n", x.URL)
	}
	return b.String()
}
