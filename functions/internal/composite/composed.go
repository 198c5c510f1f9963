package composite

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/functions/internal/names"
)

// AnnotationExternalName is Crossplane's annotation for the external name.
const AnnotationExternalName = "crossplane.io/external-name"

// A Composed is a composed resource. It is desired only after a call of Compose or ComposeWithHash.
type Composed[Spec, Status any] struct {
	// Object and Conditions are the observed state. They are empty unless the resource exists.
	Object[Spec, Status]

	Conditions Conditions
	Exists     bool
	// Name of the existing resource, or the name for a new one.
	Name string
	// GenerateName leaves the choice of a new name to Crossplane.
	GenerateName bool
	// NameTaken is true if SetFixedName has found an object of another owner.
	NameTaken bool
	// These go into the manifest. The observed values are in Metadata.
	DesiredLabels, DesiredAnnotations map[string]string
	DesiredOwners                     []metav1.OwnerReference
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

// Get returns the composed resource with a composition resource name. Crossplane finds existing
// resources by these names, so they must never change.
func Get[Spec, Status any](b *Builder, resource string, gvk schema.GroupVersionKind) *Composed[Spec, Status] {
	c := &Composed[Spec, Status]{builder: b, resource: resource, gvk: gvk, DesiredLabels: map[string]string{}, DesiredAnnotations: map[string]string{}}
	maps.Copy(c.DesiredLabels, b.Labels)
	c.SetNamePrefix(b.Subject.Name)
	if observed, ok := b.Observed[resource]; ok {
		if err := c.observe(observed); err != nil {
			b.Fail(fmt.Errorf("observed resource %q: %w", resource, err))
		}
	}
	return c
}

// observe sets the observed state. A resource in another namespace is an error, so that a composite
// resource cannot reveal data of another namespace.
func (c *Composed[Spec, Status]) observe(observed *structpb.Struct) error {
	var o Object[Spec, Status]
	switch err := decode(observed, &o); {
	case err != nil:
		return err
	case o.Kind != c.gvk.Kind:
		return fmt.Errorf("kind: must be %s", c.gvk.Kind)
	case o.Metadata.Name == "":
		return errors.New("metadata.name: required")
	case o.Metadata.Namespace != c.builder.Subject.Namespace:
		return fmt.Errorf("metadata.namespace: must be %q", c.builder.Subject.Namespace)
	}
	c.Object, c.Exists, c.Name = o, true, o.Metadata.Name
	c.Conditions = Conditions{Generation: o.Metadata.Generation, Status: statusOf(observed)}
	return nil
}

// SetNamePrefix names a new resource with the prefix and a hash that users cannot guess.
func (c *Composed[Spec, Status]) SetNamePrefix(prefix string) {
	if !c.Exists {
		c.Name = names.Composed(prefix, string(c.builder.Subject.UID), c.resource)
	}
}

// SetFixedName sets a name without a hash, and reports whether the resource can have it. Crossplane
// would take over an existing object, so it must first fetch any object with this name.
func (c *Composed[Spec, Status]) SetFixedName(name string) (free bool) {
	c.Name = name
	if c.Exists {
		return true
	}
	subject := c.builder.Subject
	found, fetched := Require[struct{}, struct{}](c.builder, c.resource, ByName(c.gvk, subject.Namespace, name))
	c.NameTaken = slices.ContainsFunc(found, func(o Object[struct{}, struct{}]) bool { return o.Controller().UID != subject.Composite })
	return fetched && !c.NameTaken
}

// Compose makes the resource desired, and sets UpToDate. The spec is any value that encodes to the
// JSON of the fields that the function owns. The resource is ready if it is up to date, Ready and
// Synced; SetReady overrides that.
func (c *Composed[Spec, Status]) Compose(spec any) {
	encoded := c.builder.Encode(spec)
	var want Spec
	if err := decode(encoded, &want); err != nil {
		c.builder.Fail(fmt.Errorf("cannot render %s: %w", c, err))
	}
	have := c.Spec
	if c.Normalize != nil {
		have = c.Normalize(have, want)
		want = c.Normalize(want, want)
	}
	c.setDesired(encoded, equality.Semantic.DeepEqual(want, have))
}

func (c *Composed[Spec, Status]) setDesired(spec *structpb.Struct, matchesObserved bool) {
	metadata := metav1.ObjectMeta{
		Namespace: c.builder.Subject.Namespace, Labels: c.DesiredLabels, Annotations: c.DesiredAnnotations, OwnerReferences: c.DesiredOwners,
	}
	if !c.GenerateName {
		metadata.Name = c.Name
	}
	manifest := c.builder.Encode(map[string]any{"apiVersion": c.gvk.GroupVersion().String(), "kind": c.gvk.Kind, "metadata": metadata})
	manifest.Fields["spec"] = structpb.NewStructValue(spec)
	c.UpToDate = c.Exists && c.Metadata.DeletionTimestamp == nil && matchesObserved
	c.builder.Resources[c.resource] = Resource{Manifest: manifest, Ready: c.Current().AreTrue(xpv2.TypeReady, xpv2.TypeSynced)}
}

// Keep composes an existing resource with its observed spec.
func (c *Composed[Spec, Status]) Keep() {
	if c.Exists {
		c.Compose(c.Spec)
	}
}

// Delete undoes Compose and Keep, so that Crossplane deletes the resource.
func (c *Composed[Spec, Status]) Delete() {
	delete(c.builder.Resources, c.resource)
	c.UpToDate = false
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
