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
	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/openapi3"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"

	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
	contractfunction "github.com/ryuvia/provider-terdut/functions/secretcontract/function"
	tenantfunction "github.com/ryuvia/provider-terdut/functions/tenant/function"
	serverfunction "github.com/ryuvia/provider-terdut/functions/terdutserver/function"
	"github.com/ryuvia/provider-terdut/internal/version"
)

// functions are the composition functions that are compiled into this plugin, by kind.
var functions = map[schema.GroupVersionKind]fnv1.FunctionRunnerServiceServer{
	v1alpha1.TenantGroupVersionKind:         tenantfunction.New(),
	v1alpha1.TerdutServerGroupVersionKind:   serverfunction.New(),
	v1alpha1.TerdutTeamGroupVersionKind:     serverfunction.New(),
	v1alpha1.SecretContractGroupVersionKind: contractfunction.New(),
}

func (c *command) preview() *cobra.Command {
	return c.withOutput(&cobra.Command{
		Use:   "preview",
		Short: "Show what an upgrade to the version of this plugin would change",
		Long: "Show which objects and fields would change if the composition functions of the cluster had the version of this plugin.\n\n" +
			"The command runs the functions of this plugin with the objects of the cluster, and changes nothing. It checks all namespaces unless\n" +
			"you select one with -n. You need the permission to list Tenants, TerdutServers, TerdutTeams and SecretContracts and their composed resources.\n\n" +
			"Exit codes: 0 nothing changes, 1 something changes, 2 the command failed or could not check everything.",
		Example: "  kubectl terdut preview\n  kubectl terdut preview -n shop -o json",
		Args:    cobra.NoArgs,
		RunE:    c.connected(c.runPreview),
	})
}

func (c *command) runPreview(ctx context.Context, _ []string) error {
	api, err := discovery.NewDiscoveryClientForConfig(c.rest)
	if err != nil {
		return fmt.Errorf("cannot connect to the cluster: %w", err)
	}
	if _, hasFlag, _ := c.config.Namespace(); !hasFlag {
		c.namespace = metav1.NamespaceAll
	}
	p := &previewer{
		changes: []change{},
		cluster: &snapshot{kube: c.kube, namespace: c.namespace, lists: map[listKey]map[string]*objects.Object{}},
		merger:  merger{schemas: openapi3.NewRoot(api.OpenAPIV3()), versions: map[schema.GroupVersion]apiVersion{}},
	}
	if err := p.run(ctx); err != nil {
		return err
	}
	result := c.printAndExit(p.changes, len(p.changes) > 0, func() { c.printChanges(p) })
	if len(p.skipped) > 0 { // This error takes precedence over the exit code for changes.
		return fmt.Errorf("cannot preview all objects:\n  %s", strings.Join(p.skipped, "\n  "))
	}
	return result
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

	// subject names the object and its owner in the text output.
	subject string
}

func changeOf(o, owner *objects.Object, action string, fields ...fieldChange) change {
	c := change{Kind: o.GetKind(), Namespace: o.GetNamespace(), Name: o.GetName(), Owner: owner.Title(), Action: action, Fields: fields, subject: o.Title()}
	if o != owner {
		c.subject += " of " + owner.Title()
	}
	return c
}

// A previewer finds what the functions of this version would change. For each composite resource, it
// does what Crossplane does, without writing: it reads the composed resources, calls the function,
// and applies the result to copies of the live objects.
type previewer struct {
	cluster *snapshot
	merger  merger

	checked int
	changes []change
	// skipped are objects that cannot be checked, with the reason.
	skipped []string
}

func (p *previewer) run(ctx context.Context) error {
	for _, k := range objects.Composites() {
		found, err := p.cluster.list(ctx, k.GroupVersionKind, p.cluster.namespace)
		if meta.IsNoMatchError(err) {
			continue // The packages for this kind are not installed.
		}
		if err != nil {
			return err
		}
		for _, key := range slices.Sorted(maps.Keys(found)) {
			o := found[key]
			if o.GetDeletionTimestamp() != nil {
				continue
			}
			changes, err := p.preview(ctx, o)
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if err != nil {
				p.skipped = append(p.skipped, fmt.Sprintf("%s: %v", o.Title(), err))
				continue
			}
			p.checked++
			p.changes = append(p.changes, changes...)
		}
	}
	return nil
}

// preview returns what changes for o, which is a composite resource or a claim.
func (p *previewer) preview(ctx context.Context, o *objects.Object) ([]change, error) {
	xr := o
	if ref := o.CompositeRef(); ref != nil { // The function gets the composite resource of a claim.
		var err error
		if xr, err = p.cluster.get(ctx, ref.GroupVersionKind(), types.NamespacedName{Name: ref.Name}); err != nil {
			return nil, err
		}
		if xr == nil {
			return nil, fmt.Errorf("%s %q does not exist", ref.Kind, ref.Name)
		}
	}
	if err := p.checkPipeline(ctx, cmp.Or(xr.Text("spec", "crossplane", "compositionRef", "name"), xr.Text("spec", "compositionRef", "name"))); err != nil {
		return nil, err
	}
	observed, err := p.observe(ctx, xr)
	if err != nil {
		return nil, err
	}
	rsp, err := p.call(ctx, functions[o.GroupVersionKind()], xr, observed)
	if err != nil {
		return nil, err
	}
	for _, r := range rsp.GetResults() {
		if r.GetSeverity() == fnv1.Severity_SEVERITY_FATAL {
			c := changeOf(o, o, "Fail")
			c.Message = r.GetMessage()
			return []change{c}, nil
		}
	}
	changes, err := p.composedChanges(rsp, o, observed)
	if err != nil {
		return nil, err
	}
	if len(changes) > 0 {
		return changes, nil // Skip the status: it differs only until the changed resources are ready again.
	}
	fields, err := p.merger.apply(xr, desiredStatus(xr, rsp), "apiextensions.crossplane.io/composite", "status")
	if len(fields) > 0 {
		changes = append(changes, changeOf(o, o, "Update", fields...))
	}
	return changes, err
}

// observe returns the composed resources of a composite resource, by their name in the function.
func (p *previewer) observe(ctx context.Context, xr *objects.Object) (map[string]*objects.Object, error) {
	observed := map[string]*objects.Object{}
	for _, r := range xr.ResourceRefs() {
		composed, err := p.cluster.get(ctx, r.GroupVersionKind(), types.NamespacedName{Namespace: cmp.Or(r.Namespace, xr.GetNamespace()), Name: r.Name})
		if err != nil {
			return nil, err
		}
		// As in Crossplane, resources with another controller are not composed by the composite resource.
		if composed != nil && metav1.IsControlledBy(composed, xr) {
			observed[composed.GetAnnotations()[objects.AnnotationResourceName]] = composed
		}
	}
	return observed, nil
}

// checkPipeline returns an error if a Composition also calls other functions: they cannot run here.
func (p *previewer) checkPipeline(ctx context.Context, composition string) error {
	u, err := p.cluster.get(ctx, schema.FromAPIVersionAndKind("apiextensions.crossplane.io/v1", "Composition"), types.NamespacedName{Name: composition})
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
func (p *previewer) call(ctx context.Context, f fnv1.FunctionRunnerServiceServer, xr *objects.Object,
	observed map[string]*objects.Object) (*fnv1.RunFunctionResponse, error) {
	req := &fnv1.RunFunctionRequest{
		Meta: &fnv1.RequestMeta{Capabilities: []fnv1.Capability{
			fnv1.Capability_CAPABILITY_CAPABILITIES, fnv1.Capability_CAPABILITY_REQUIRED_RESOURCES, fnv1.Capability_CAPABILITY_CONDITIONS,
		}},
		Observed:          &fnv1.State{Composite: encode(xr), Resources: map[string]*fnv1.Resource{}},
		RequiredResources: map[string]*fnv1.Resources{},
	}
	for name, u := range observed {
		req.Observed.Resources[name] = encode(u)
	}
	for range maxCalls {
		rsp, err := f.RunFunction(ctx, req)
		if err != nil {
			return nil, fmt.Errorf("cannot call the function: %w", err)
		}
		provided := len(req.GetRequiredResources())
		for name, selector := range rsp.GetRequirements().GetResources() {
			if req.RequiredResources[name], err = p.cluster.required(ctx, selector); err != nil {
				return nil, err
			}
		}
		if len(req.GetRequiredResources()) == provided { // The function has required nothing new.
			return rsp, nil
		}
	}
	return nil, errors.New("the function always requires more resources")
}

func (p *previewer) composedChanges(rsp *fnv1.RunFunctionResponse, owner *objects.Object, observed map[string]*objects.Object) ([]change, error) {
	var out []change
	desired := rsp.GetDesired().GetResources()
	for _, name := range slices.Sorted(maps.Keys(observed)) {
		if _, ok := desired[name]; !ok {
			out = append(out, changeOf(observed[name], owner, "Delete"))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(desired)) {
		want := decode(desired[name].GetResource())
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
		copyMetadata(want, live, "labels", "crossplane.io/composite", objects.LabelClaim, "crossplane.io/claim-namespace")
		copyMetadata(want, live, "annotations", objects.AnnotationResourceName)
		fields, err := p.merger.apply(live, want, "apiextensions.crossplane.io/composed", "")
		if err != nil {
			return nil, err
		}
		if len(fields) > 0 {
			out = append(out, changeOf(live, owner, "Update", fields...))
		}
	}
	return out, nil
}

// copyMetadata copies some labels or annotations, if the source has them.
func copyMetadata(to, from *objects.Object, field string, keys ...string) {
	for _, key := range keys {
		if value := from.Text("metadata", field, key); value != "" {
			_ = unstructured.SetNestedField(to.Object, value, "metadata", field, key) // Both fields are maps.
		}
	}
}

// encode returns an object for the request to a function.
func encode(o *objects.Object) *fnv1.Resource {
	s, _ := structpb.NewStruct(o.Object) // The object comes from JSON, so this does not fail.
	return &fnv1.Resource{Resource: s}
}

// decode returns an object in the result of a function.
func decode(s *structpb.Struct) *objects.Object {
	m, _ := normalize(s.AsMap()).(map[string]any)
	return &objects.Object{Unstructured: &unstructured.Unstructured{Object: m}}
}

// desiredStatus returns the status that Crossplane applies, including the response's conditions.
func desiredStatus(xr *objects.Object, rsp *fnv1.RunFunctionResponse) *objects.Object {
	want := decode(rsp.GetDesired().GetComposite().GetResource())
	want.SetAPIVersion(xr.GetAPIVersion())
	want.SetKind(xr.GetKind())
	want.SetNamespace(xr.GetNamespace())
	want.SetName(xr.GetName())
	want.SetResourceVersion("") // A preview must not fail if the object changes meanwhile.
	conditions := objects.Field[xpv2.ConditionedStatus](xr, "status")
	update := func(t xpv2.ConditionType, status corev1.ConditionStatus, reason xpv2.ConditionReason, message string) {
		c := conditions.GetCondition(t) // Keep its time and generation, which are not worth a report.
		c.Status, c.Reason, c.Message = status, reason, message
		conditions.SetConditions(c)
	}
	statuses := map[fnv1.Status]corev1.ConditionStatus{
		fnv1.Status_STATUS_CONDITION_TRUE: corev1.ConditionTrue, fnv1.Status_STATUS_CONDITION_FALSE: corev1.ConditionFalse,
	}
	for _, c := range rsp.GetConditions() {
		update(xpv2.ConditionType(c.GetType()), cmp.Or(statuses[c.GetStatus()], corev1.ConditionUnknown), xpv2.ConditionReason(c.GetReason()), c.GetMessage())
	}
	switch rsp.GetDesired().GetComposite().GetReady() {
	case fnv1.Ready_READY_TRUE:
		update(xpv2.TypeReady, corev1.ConditionTrue, xpv2.ReasonAvailable, "")
	case fnv1.Ready_READY_FALSE:
		update(xpv2.TypeReady, corev1.ConditionFalse, xpv2.ReasonCreating, "")
	case fnv1.Ready_READY_UNSPECIFIED: // Crossplane checks the composed resources.
	}
	if len(conditions.Conditions) > 0 {
		_ = unstructured.SetNestedField(want.Object, normalize(conditions.Conditions), "status", "conditions") // The status is a map.
	}
	return want
}

// A snapshot reads each kind with a single request, because there can be thousands of objects.
type snapshot struct {
	kube client.Reader
	// namespace to read, or "" for all.
	namespace string

	lists map[listKey]map[string]*objects.Object
}

type listKey struct {
	gvk       schema.GroupVersionKind
	namespace string
}

// list returns the objects of a kind by NAMESPACE/NAME. A snapshot of all namespaces ignores the
// argument namespace and returns all objects, so that one request serves every later call.
func (s *snapshot) list(ctx context.Context, gvk schema.GroupVersionKind, namespace string) (map[string]*objects.Object, error) {
	if s.namespace == metav1.NamespaceAll {
		namespace = metav1.NamespaceAll
	}
	key := listKey{gvk, namespace}
	if s.lists[key] == nil {
		found, err := objects.List(ctx, s.kube, gvk, client.InNamespace(namespace))
		if err != nil {
			return nil, err
		}
		s.lists[key] = map[string]*objects.Object{}
		for _, o := range found {
			s.lists[key][client.ObjectKeyFromObject(o).String()] = o
		}
	}
	return s.lists[key], nil
}

// get returns an object, or nil if it does not exist.
func (s *snapshot) get(ctx context.Context, gvk schema.GroupVersionKind, key types.NamespacedName) (*objects.Object, error) {
	found, err := s.list(ctx, gvk, key.Namespace)
	return found[key.String()], err
}

func (s *snapshot) required(ctx context.Context, selector *fnv1.ResourceSelector) (*fnv1.Resources, error) {
	gvk := schema.FromAPIVersionAndKind(selector.GetApiVersion(), selector.GetKind())
	found, err := s.list(ctx, gvk, selector.GetNamespace())
	if err != nil {
		return nil, err
	}
	matching := labels.SelectorFromSet(selector.GetMatchLabels().GetLabels())
	out := &fnv1.Resources{}
	for _, key := range slices.Sorted(maps.Keys(found)) {
		u := found[key]
		_, byName := selector.GetMatch().(*fnv1.ResourceSelector_MatchName)
		otherNamespace := selector.GetNamespace() != "" && u.GetNamespace() != selector.GetNamespace()
		otherName := byName && u.GetName() != selector.GetMatchName()
		if otherNamespace || otherName || !matching.Matches(labels.Set(u.GetLabels())) {
			continue
		}
		out.Items = append(out.Items, encode(u))
	}
	return out, nil
}

func (c *command) printChanges(p *previewer) {
	owners := map[string]bool{}
	for _, x := range p.changes {
		owners[x.Owner] = true
		switch x.Action {
		case "Create":
			c.printf("%s is created.\n", x.subject)
		case "Delete":
			c.printf("%s is DELETED.\n", x.subject)
		case "Fail":
			c.printf("%s is rejected by the function: %s\n", x.subject, x.Message)
		default:
			c.printf("%s changes:\n", x.subject)
			for _, f := range x.Fields {
				c.printf("  %s\n", f)
			}
		}
	}
	c.printf("Version %s of the functions changes %d of %d Tenants, TerdutServers, TerdutTeams and SecretContracts.\n", version.Version, len(owners), p.checked)
}
