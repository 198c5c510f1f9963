package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/openapi3"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"

	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	contractfunction "github.com/ryuvia/provider-terdut/functions/secretcontract/function"
	tenantfunction "github.com/ryuvia/provider-terdut/functions/tenant/function"
	serverfunction "github.com/ryuvia/provider-terdut/functions/terdutserver/function"
	"github.com/ryuvia/provider-terdut/internal/version"
)

// functions are the composition functions of this version by kind.
func functions() map[schema.GroupVersionKind]fnv1.FunctionRunnerServiceServer {
	server := serverfunction.New()
	return map[schema.GroupVersionKind]fnv1.FunctionRunnerServiceServer{
		v1alpha1.TenantGroupVersionKind:         tenantfunction.New(),
		v1alpha1.TerdutServerGroupVersionKind:   server,
		v1alpha1.TerdutTeamGroupVersionKind:     server,
		v1alpha1.SecretContractGroupVersionKind: contractfunction.New(),
	}
}

func (c *command) preview() *cobra.Command {
	output := ""
	preview := &cobra.Command{
		Use:   "preview",
		Short: "Show what an upgrade to the version of this plugin would change",
		Long: "Show which objects and fields would change if the composition functions of the cluster had the version of this plugin.\n\n" +
			"The command runs the functions of this plugin with the objects of the cluster, and changes nothing. It checks all namespaces unless\n" +
			"you select one with -n. You need the right to list Tenants, TerdutServers, TerdutTeams and SecretContracts and their composed resources.\n\n" +
			"Exit codes: 0 nothing changes, 1 something changes, 2 the command failed or could not check everything.",
		Example: "  kubectl terdut preview\n  kubectl terdut preview -n shop -o json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := validateOutput(output); err != nil {
				return err
			}
			kube, namespace, err := c.connect()
			if err != nil {
				return err
			}
			if !cmd.Flags().Changed(clientcmd.FlagNamespace) {
				namespace = metav1.NamespaceAll
			}
			cfg, err := c.config.ClientConfig()
			if err != nil {
				return fmt.Errorf("cannot read the kubeconfig: %w", err)
			}
			api, err := discovery.NewDiscoveryClientForConfig(cfg)
			if err != nil {
				return fmt.Errorf("cannot connect to the cluster: %w", err)
			}
			p := &previewer{
				functions: functions(), cluster: &snapshot{kube: kube, namespace: namespace},
				merger: merger{schemas: openapi3.NewRoot(api.OpenAPIV3())}, changes: []change{},
			}
			if err := p.run(cmd.Context()); err != nil {
				return err
			}
			return c.printChanges(p, output)
		},
	}
	preview.Flags().StringVarP(&output, "output", "o", "", "Output format: json. Default: text.")
	return preview
}

// A change is an object that an upgrade would change.
type change struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name,omitempty"`
	// Owner is the Tenant, TerdutServer, TerdutTeam or SecretContract, as KIND NAMESPACE/NAME.
	Owner string `json:"owner"`
	// Action is Create, Delete, Update, or Fail if the function rejects the owner.
	Action  string        `json:"action"`
	Fields  []fieldChange `json:"fields,omitempty"`
	Message string        `json:"message,omitempty"`
}

func changeOf(u *unstructured.Unstructured, owner, action string) change {
	return change{Kind: u.GetKind(), Namespace: u.GetNamespace(), Name: u.GetName(), Owner: owner, Action: action}
}

// A previewer finds what the functions of this version would change.
type previewer struct {
	functions map[schema.GroupVersionKind]fnv1.FunctionRunnerServiceServer
	cluster   *snapshot
	merger    merger

	checked int
	changes []change
	// skipped are objects that cannot be checked, with the reason.
	skipped []string
}

func (p *previewer) run(ctx context.Context) error {
	for _, k := range composites() {
		found, err := p.cluster.list(ctx, k.GroupVersionKind, p.cluster.namespace)
		if meta.IsNoMatchError(err) {
			continue // The packages for this kind are not installed.
		}
		if err != nil {
			return err
		}
		for _, u := range found {
			if u.GetDeletionTimestamp() != nil {
				continue
			}
			o, _ := newObject(u)
			changes, err := p.preview(ctx, k.GroupVersionKind, u)
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if err != nil {
				p.skipped = append(p.skipped, fmt.Sprintf("%s: %v", o.title(), err))
				continue
			}
			p.checked++
			p.changes = append(p.changes, changes...)
		}
	}
	return nil
}

// preview returns what changes for a composite resource or claim.
func (p *previewer) preview(ctx context.Context, gvk schema.GroupVersionKind, subject *unstructured.Unstructured) ([]change, error) {
	o, h := newObject(subject)
	xr, owner := subject, o.title()
	if r := h.Spec.ResourceRef; r != nil {
		var err error
		if xr, err = p.cluster.get(ctx, r.GroupVersionKind(), types.NamespacedName{Name: r.Name}); err != nil || xr == nil {
			return nil, cmp.Or(err, fmt.Errorf("%s %q does not exist", r.Kind, r.Name))
		}
		o, h = newObject(xr)
	}
	if err := p.checkPipeline(ctx, cmp.Or(o.text("spec", "crossplane", "compositionRef", "name"), o.text("spec", "compositionRef", "name"))); err != nil {
		return nil, err
	}
	observed := map[string]*unstructured.Unstructured{}
	for _, r := range slices.Concat(h.Spec.Crossplane.ResourceRefs, h.Spec.ResourceRefs) {
		u, err := p.cluster.get(ctx, r.GroupVersionKind(), types.NamespacedName{Namespace: cmp.Or(r.Namespace, xr.GetNamespace()), Name: r.Name})
		if err != nil {
			return nil, err
		}
		// As in Crossplane, resources with another controller are not part of the composite resource.
		if u != nil && metav1.IsControlledBy(u, xr) {
			observed[u.GetAnnotations()[annotationResourceName]] = u
		}
	}
	rsp, err := p.call(ctx, p.functions[gvk], xr, observed)
	if err != nil {
		return nil, err
	}
	for _, r := range rsp.GetResults() {
		if r.GetSeverity() == fnv1.Severity_SEVERITY_FATAL {
			c := changeOf(subject, owner, "Fail")
			c.Message = r.GetMessage()
			return []change{c}, nil
		}
	}
	changes, err := p.composed(rsp, owner, observed)
	if err != nil || len(changes) > 0 {
		// The status of the composite resource follows its parts, so it only changes for a while.
		return changes, err
	}
	want, err := desiredStatus(xr, rsp)
	if err != nil {
		return nil, err
	}
	fields, err := p.merger.apply(xr, want, "apiextensions.crossplane.io/composite", "status")
	if err != nil || len(fields) == 0 {
		return nil, err
	}
	c := changeOf(subject, owner, "Update")
	c.Fields = fields
	return []change{c}, nil
}

// checkPipeline returns an error if a Composition calls other functions too. They can change the
// result.
func (p *previewer) checkPipeline(ctx context.Context, composition string) error {
	u, err := p.cluster.get(ctx, schema.GroupVersionKind{Group: "apiextensions.crossplane.io", Version: "v1", Kind: "Composition"}, types.NamespacedName{Name: composition})
	if err != nil {
		return err
	}
	if u == nil {
		return errors.New("it has no Composition yet")
	}
	if steps, _, _ := unstructured.NestedSlice(u.Object, "spec", "pipeline"); len(steps) != 1 {
		return fmt.Errorf("Composition %q also calls functions that are not part of provider-terdut", composition)
	}
	return nil
}

// maxCalls is how often Crossplane calls a function that requires more resources.
const maxCalls = 6

// call calls a function like Crossplane, until it has the resources that it requires.
func (p *previewer) call(ctx context.Context, f fnv1.FunctionRunnerServiceServer, xr *unstructured.Unstructured, observed map[string]*unstructured.Unstructured) (*fnv1.RunFunctionResponse, error) {
	composite, err := structpb.NewStruct(xr.Object)
	if err != nil {
		return nil, fmt.Errorf("cannot encode it for the function: %w", err)
	}
	req := &fnv1.RunFunctionRequest{
		Meta: &fnv1.RequestMeta{Capabilities: []fnv1.Capability{
			fnv1.Capability_CAPABILITY_CAPABILITIES, fnv1.Capability_CAPABILITY_REQUIRED_RESOURCES, fnv1.Capability_CAPABILITY_CONDITIONS,
		}},
		Observed:          &fnv1.State{Composite: &fnv1.Resource{Resource: composite}, Resources: map[string]*fnv1.Resource{}},
		RequiredResources: map[string]*fnv1.Resources{},
	}
	for name, u := range observed {
		s, err := structpb.NewStruct(u.Object)
		if err != nil {
			return nil, fmt.Errorf("cannot encode %s %q for the function: %w", u.GetKind(), u.GetName(), err)
		}
		req.Observed.Resources[name] = &fnv1.Resource{Resource: s}
	}
	for range maxCalls {
		rsp, err := f.RunFunction(ctx, req)
		if err != nil {
			return nil, fmt.Errorf("cannot call the function: %w", err)
		}
		complete := true
		for name, selector := range rsp.GetRequirements().GetResources() {
			if _, ok := req.GetRequiredResources()[name]; ok {
				continue
			}
			complete = false
			if req.RequiredResources[name], err = p.cluster.required(ctx, selector); err != nil {
				return nil, err
			}
		}
		if complete {
			return rsp, nil
		}
	}
	return nil, errors.New("the function always requires more resources")
}

// annotationResourceName has the name of a composed resource in the result of the function.
const annotationResourceName = "crossplane.io/composition-resource-name"

// composed returns the changes of composed resources.
func (p *previewer) composed(rsp *fnv1.RunFunctionResponse, owner string, observed map[string]*unstructured.Unstructured) ([]change, error) {
	var out []change
	desired := rsp.GetDesired().GetResources()
	for _, name := range slices.Sorted(maps.Keys(observed)) {
		if _, ok := desired[name]; !ok {
			out = append(out, changeOf(observed[name], owner, "Delete"))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(desired)) {
		want, err := decode(desired[name].GetResource())
		if err != nil {
			return nil, err
		}
		live, ok := observed[name]
		if !ok {
			out = append(out, changeOf(want, owner, "Create"))
			continue
		}
		// Crossplane adds these fields to the result of the function.
		want.SetName(live.GetName())
		want.SetNamespace(live.GetNamespace())
		want.SetGenerateName(live.GetGenerateName())
		want.SetOwnerReferences(live.GetOwnerReferences())
		want.SetLabels(withKeys(want.GetLabels(), live.GetLabels(), "crossplane.io/composite", labelClaim, "crossplane.io/claim-namespace"))
		want.SetAnnotations(withKeys(want.GetAnnotations(), live.GetAnnotations(), annotationResourceName))
		fields, err := p.merger.apply(live, want, "apiextensions.crossplane.io/composed", "")
		if err != nil {
			return nil, err
		}
		if len(fields) > 0 {
			c := changeOf(live, owner, "Update")
			c.Fields = fields
			out = append(out, c)
		}
	}
	return out, nil
}

// withKeys returns a map with those entries of another one that have these keys.
func withKeys(m, from map[string]string, keys ...string) map[string]string {
	for _, k := range keys {
		if v, ok := from[k]; ok {
			if m == nil {
				m = map[string]string{}
			}
			m[k] = v
		}
	}
	return m
}

// decode returns an object in the result of a function. Numbers get the same types as those of
// objects from the cluster.
func decode(s *structpb.Struct) (*unstructured.Unstructured, error) {
	u := &unstructured.Unstructured{}
	b, err := protojson.Marshal(s)
	if err == nil {
		err = json.Unmarshal(b, &u.Object)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot decode the result of the function: %w", err)
	}
	return u, nil
}

// desiredStatus returns the status that Crossplane applies, with the conditions that follow.
func desiredStatus(xr *unstructured.Unstructured, rsp *fnv1.RunFunctionResponse) (*unstructured.Unstructured, error) {
	want, err := decode(rsp.GetDesired().GetComposite().GetResource())
	if err != nil {
		return nil, err
	}
	want.SetAPIVersion(xr.GetAPIVersion())
	want.SetKind(xr.GetKind())
	want.SetNamespace(xr.GetNamespace())
	want.SetName(xr.GetName())
	conditions, _, _ := unstructured.NestedSlice(xr.Object, "status", "conditions")
	update := func(conditionType, status, reason, message string) {
		i := slices.IndexFunc(conditions, func(c any) bool { m, _ := c.(map[string]any); return m["type"] == conditionType })
		if i < 0 {
			conditions = append(conditions, map[string]any{"type": conditionType})
			i = len(conditions) - 1
		}
		c, _ := conditions[i].(map[string]any)
		c["status"], c["reason"] = status, reason
		delete(c, "message")
		if message != "" {
			c["message"] = message
		}
	}
	for _, c := range rsp.GetConditions() {
		status := map[fnv1.Status]string{fnv1.Status_STATUS_CONDITION_TRUE: "True", fnv1.Status_STATUS_CONDITION_FALSE: "False"}[c.GetStatus()]
		update(c.GetType(), cmp.Or(status, "Unknown"), c.GetReason(), c.GetMessage())
	}
	switch rsp.GetDesired().GetComposite().GetReady() {
	case fnv1.Ready_READY_TRUE:
		update(typeReady, "True", string(xpv2.ReasonAvailable), "")
	case fnv1.Ready_READY_FALSE:
		update(typeReady, "False", string(xpv2.ReasonCreating), "")
	case fnv1.Ready_READY_UNSPECIFIED: // Crossplane checks the composed resources.
	}
	if len(conditions) == 0 {
		return want, nil
	}
	return want, unstructured.SetNestedSlice(want.Object, conditions, "status", "conditions")
}

// A snapshot reads each kind with a single request, because there can be thousands of objects.
type snapshot struct {
	kube client.Reader
	// namespace to read, or "" for all.
	namespace string

	lists map[listKey][]*unstructured.Unstructured
	byKey map[listKey]map[types.NamespacedName]*unstructured.Unstructured
}

type listKey struct {
	schema.GroupVersionKind

	namespace string
}

// list returns the objects of a kind in a namespace, or at least those.
func (s *snapshot) list(ctx context.Context, gvk schema.GroupVersionKind, namespace string) ([]*unstructured.Unstructured, error) {
	if s.namespace == metav1.NamespaceAll {
		namespace = metav1.NamespaceAll
	}
	key := listKey{gvk, namespace}
	if found, ok := s.lists[key]; ok {
		return found, nil
	}
	l := &unstructured.UnstructuredList{}
	l.SetGroupVersionKind(gvk)
	if err := s.kube.List(ctx, l, client.InNamespace(namespace)); err != nil {
		return nil, fmt.Errorf("cannot list objects of kind %s: %w", gvk.Kind, err)
	}
	if s.lists == nil {
		s.lists, s.byKey = map[listKey][]*unstructured.Unstructured{}, map[listKey]map[types.NamespacedName]*unstructured.Unstructured{}
	}
	found, byKey := make([]*unstructured.Unstructured, 0, len(l.Items)), make(map[types.NamespacedName]*unstructured.Unstructured, len(l.Items))
	for i := range l.Items {
		found = append(found, &l.Items[i])
		byKey[client.ObjectKeyFromObject(&l.Items[i])] = &l.Items[i]
	}
	s.lists[key], s.byKey[key] = found, byKey
	return found, nil
}

// get returns an object, or nil if it does not exist.
func (s *snapshot) get(ctx context.Context, gvk schema.GroupVersionKind, key types.NamespacedName) (*unstructured.Unstructured, error) {
	if _, err := s.list(ctx, gvk, key.Namespace); err != nil {
		return nil, err
	}
	if s.namespace == metav1.NamespaceAll {
		return s.byKey[listKey{gvk, metav1.NamespaceAll}][key], nil
	}
	return s.byKey[listKey{gvk, key.Namespace}][key], nil
}

// required returns the resources that a function requires.
func (s *snapshot) required(ctx context.Context, selector *fnv1.ResourceSelector) (*fnv1.Resources, error) {
	gvk := schema.FromAPIVersionAndKind(selector.GetApiVersion(), selector.GetKind())
	found, err := s.list(ctx, gvk, selector.GetNamespace())
	if err != nil {
		return nil, err
	}
	matching, out := labels.SelectorFromSet(selector.GetMatchLabels().GetLabels()), &fnv1.Resources{}
	for _, u := range found {
		_, byName := selector.GetMatch().(*fnv1.ResourceSelector_MatchName)
		if selector.GetNamespace() != "" && u.GetNamespace() != selector.GetNamespace() ||
			byName && u.GetName() != selector.GetMatchName() || !matching.Matches(labels.Set(u.GetLabels())) {
			continue
		}
		r, err := structpb.NewStruct(u.Object)
		if err != nil {
			return nil, fmt.Errorf("cannot encode %s %q for the function: %w", u.GetKind(), u.GetName(), err)
		}
		out.Items = append(out.Items, &fnv1.Resource{Resource: r})
	}
	return out, nil
}

func (c *command) printChanges(p *previewer, output string) error {
	if output == formatJSON {
		if err := c.printJSON(p.changes); err != nil {
			return err
		}
	} else {
		c.printChangesText(p)
	}
	if len(p.skipped) > 0 {
		return fmt.Errorf("cannot preview all objects:\n  %s", strings.Join(p.skipped, "\n  "))
	}
	if len(p.changes) > 0 {
		return exit(exitProblem)
	}
	return nil
}

func (c *command) printChangesText(p *previewer) {
	owners := map[string]bool{}
	for _, x := range p.changes {
		owners[x.Owner] = true
		name := x.Kind + " " + strings.TrimPrefix(x.Namespace+"/"+x.Name, "/")
		if name != x.Owner {
			name += " of " + x.Owner
		}
		switch x.Action {
		case "Create":
			_, _ = fmt.Fprintf(c.Out, "%s is created.\n", name)
		case "Delete":
			_, _ = fmt.Fprintf(c.Out, "%s is DELETED.\n", name)
		case "Fail":
			_, _ = fmt.Fprintf(c.Out, "%s is rejected by the function: %s\n", name, x.Message)
		default:
			_, _ = fmt.Fprintf(c.Out, "%s changes:\n", name)
			for _, f := range x.Fields {
				_, _ = fmt.Fprintf(c.Out, "  %s\n", f)
			}
		}
	}
	_, _ = fmt.Fprintf(c.Out, "Version %s of the functions changes %d of %d Tenants, TerdutServers, TerdutTeams and SecretContracts.\n", version.Version, len(owners), p.checked)
}
