package composite

import (
	"cmp"
	"encoding/json"
	"fmt"

	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/runtime/schema"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/functions/internal/names"
)

// AnnotationExternalName is Crossplane's annotation for the external name.
const AnnotationExternalName = "crossplane.io/external-name"

// A Builder collects the desired composed resources of one call. It keeps the first error, so a
// function checks Err once, before it uses Resources.
type Builder struct {
	Subject Subject
	// Observed and desired composed resources by composition resource name.
	Observed  map[string]*structpb.Struct
	Resources map[string]Resource
	Err       error
}

// NewBuilder returns a Builder without desired resources.
func NewBuilder(in Input) (*Builder, error) {
	subject, err := SubjectOf(in.Composite, in.Required)
	return &Builder{Subject: subject, Observed: in.Observed, Resources: map[string]Resource{}}, err
}

// Fail sets Err, unless there was an earlier error.
func (b *Builder) Fail(err error) { b.Err = cmp.Or(b.Err, err) }

// A Composed is a composed resource. It is desired only after a call of Compose.
type Composed[Spec, Status any] struct {
	// Object and Conditions are the observed state. They are empty unless the resource exists.
	Object[Spec, Status]

	Conditions Conditions
	Exists     bool
	// Name of the existing resource, or the name for a new one.
	Name string
	// GenerateName leaves the choice of a new name to Crossplane.
	GenerateName bool
	// DesiredAnnotations go into the manifest. The observed annotations are in Metadata.
	DesiredAnnotations map[string]string
	// Normalize prepares a spec for the comparison that sets UpToDate, so that defaults, order and
	// additions by users do not count as drift. Compose applies it to the observed and to the desired
	// spec. The second argument shows which entries the function owns. Nil compares all fields.
	Normalize func(spec, desired Spec) Spec
	// UpToDate is true if the resource has the desired spec and is not being deleted.
	UpToDate bool

	builder  *Builder
	resource string
	gvk      schema.GroupVersionKind
}

// Get returns the composed resource with a composition resource name.
func Get[Spec, Status any](b *Builder, resource string, gvk schema.GroupVersionKind) *Composed[Spec, Status] {
	c := &Composed[Spec, Status]{
		Name: names.Composed(b.Subject.Name, string(b.Subject.UID), resource), DesiredAnnotations: map[string]string{},
		builder: b, resource: resource, gvk: gvk,
	}
	o, err := Observe[Spec, Status](b.Subject, b.Observed, resource, gvk.Kind)
	b.Fail(err)
	if o != nil {
		c.Object, c.Exists, c.Name = *o, true, o.Metadata.Name
		c.Conditions = Conditions{Generation: o.Metadata.Generation, Status: statusOf(b.Observed[resource])}
	}
	return c
}

// Compose makes the resource desired, and sets UpToDate. The spec is any value that encodes to the
// JSON of the fields that the function owns. The resource is ready if it is up to date, Ready and
// Synced; SetReady overrides that.
func (c *Composed[Spec, Status]) Compose(spec any) {
	metadata := map[string]any{"namespace": c.builder.Subject.Namespace}
	if !c.GenerateName {
		metadata["name"] = c.Name
	}
	if len(c.DesiredAnnotations) > 0 {
		metadata["annotations"] = c.DesiredAnnotations
	}
	manifest, desired := &structpb.Struct{}, Object[Spec, Status]{}
	text, err := json.Marshal(map[string]any{"apiVersion": c.gvk.GroupVersion().String(), "kind": c.gvk.Kind, "metadata": metadata, "spec": spec})
	if err = cmp.Or(err, manifest.UnmarshalJSON(text), json.Unmarshal(text, &desired)); err != nil {
		c.builder.Fail(fmt.Errorf("cannot render %s: %w", c, err))
	}
	have, want := c.Spec, desired.Spec
	if c.Normalize != nil {
		have = c.Normalize(c.Spec, desired.Spec)
		want = c.Normalize(desired.Spec, desired.Spec)
	}
	c.UpToDate = c.Exists && c.Metadata.DeletionTimestamp == "" && equality.Semantic.DeepEqual(want, have)
	c.builder.Resources[c.resource] = Resource{Manifest: manifest, Ready: c.Current().AreTrue(xpv2.TypeReady, xpv2.TypeSynced)}
}

// ComposeOrKeep composes the resource. Without a spec, an existing resource keeps its own.
func (c *Composed[Spec, Status]) ComposeOrKeep(spec *Spec) {
	if spec != nil || c.Exists {
		c.Compose(cmp.Or(spec, &c.Spec))
	}
}

// Ready reports whether the resource is desired, up to date and ready.
func (c *Composed[Spec, Status]) Ready() bool { return c.builder.Resources[c.resource].Ready }

// SetReady sets the readiness of a resource that is up to date. Other resources are never ready.
func (c *Composed[Spec, Status]) SetReady(ready bool) {
	if r, desired := c.builder.Resources[c.resource]; desired {
		r.Ready = ready && c.UpToDate
		c.builder.Resources[c.resource] = r
	}
}

// Current returns the conditions if the resource is up to date, and none otherwise.
func (c *Composed[Spec, Status]) Current() Conditions {
	if !c.UpToDate {
		return Conditions{} // They describe the previous spec.
	}
	return c.Conditions
}

// Condition returns the first of the current conditions that is not True, as a condition of the
// composite resource.
func (c *Composed[Spec, Status]) Condition(conditionType string, types ...xpv2.ConditionType) Condition {
	return FirstNotTrue(conditionType, c.String(), c.Current(), types...)
}

// String returns the kind and the name, for messages.
func (c *Composed[Spec, Status]) String() string { return fmt.Sprintf("%s %q", c.gvk.Kind, c.Name) }

// ConfigRef returns a reference to a ClusterProviderConfig.
func ConfigRef(name string) xpv2.ProviderConfigReference {
	return xpv2.ProviderConfigReference{Kind: ClusterProviderConfig, Name: name}
}

// A ManagedSpec has the fields of a managed resource's spec that functions own.
type ManagedSpec[Parameters any] struct {
	ProviderConfigRef xpv2.ProviderConfigReference `json:"providerConfigRef"`
	ForProvider       Parameters                   `json:"forProvider"`
}
