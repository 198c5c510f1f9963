// Package objects reads the objects of the product from a cluster, with their composed resources.
package objects

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
)

// LabelClaim is the label that Crossplane sets on the resources of a claim.
const LabelClaim = "crossplane.io/claim-name"

// Condition types that many kinds have.
const (
	Ready   = "Ready"
	Synced  = "Synced"
	Healthy = "Healthy" // Provider configs and Crossplane's packages have it instead of Ready.
)

// An Object is a Kubernetes object of any kind.
type Object struct {
	*unstructured.Unstructured

	// Composed has its composed resources, if it was read with Get.
	Composed []*Object
}

// AnnotationResourceName has the name that a composition function gave a composed resource.
const AnnotationResourceName = "crossplane.io/composition-resource-name"

// Field returns a field of an object. It is empty if the field is missing or has another type.
func Field[T any](o *Object, path ...string) T {
	var out struct{ Value T } // The converter only decodes into structs.
	value, _, _ := unstructured.NestedFieldNoCopy(o.Object, path...)
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(map[string]any{"Value": value}, &out)
	return out.Value
}

// List returns the objects of a kind.
func List(ctx context.Context, kube client.Reader, gvk schema.GroupVersionKind, opts ...client.ListOption) ([]*Object, error) {
	l := &unstructured.UnstructuredList{}
	l.SetGroupVersionKind(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
	if err := kube.List(ctx, l, opts...); err != nil {
		return nil, fmt.Errorf("cannot list objects of kind %s: %w", gvk.Kind, err)
	}
	out := make([]*Object, len(l.Items))
	for i := range l.Items {
		out[i] = &Object{Unstructured: &l.Items[i]}
	}
	return out, nil
}

// Get returns an object with its composed resources. It skips those that it cannot read, because the
// conditions of the object itself explain most problems.
func Get(ctx context.Context, kube client.Reader, gvk schema.GroupVersionKind, namespace, name string) (*Object, error) {
	if gvk.Kind == clusterProviderConfig {
		namespace = ""
	}
	o := &Object{Unstructured: &unstructured.Unstructured{}}
	o.SetGroupVersionKind(gvk)
	if err := kube.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, o.Unstructured); err != nil {
		return nil, fmt.Errorf("cannot read %s %q: %w", gvk.GroupKind(), name, err)
	}
	if r := o.CompositeRef(); r != nil {
		o.Composed = composedOfClaim(ctx, kube, o, r)
	}
	for _, r := range o.ResourceRefs() {
		if composed, err := Get(ctx, kube, r.GroupVersionKind(), cmp.Or(r.Namespace, namespace), r.Name); err == nil {
			o.Composed = append(o.Composed, composed)
		}
	}
	return o, nil
}

func composedOfClaim(ctx context.Context, kube client.Reader, claim *Object, ref *corev1.ObjectReference) (out []*Object) {
	if composite, err := Get(ctx, kube, ref.GroupVersionKind(), "", ref.Name); err == nil {
		if composite.Condition(Synced).Status == metav1.ConditionFalse {
			out = append(out, &Object{Unstructured: composite.Unstructured}) // Crossplane does not copy this condition to the claim.
		}
		return append(out, composite.Composed...)
	}
	// Application teams cannot read the composite resource. Search by label, in the kinds they can list.
	for _, k := range Kinds {
		found, _ := List(ctx, kube, k.GroupVersionKind, client.InNamespace(claim.GetNamespace()), client.MatchingLabels{LabelClaim: claim.GetName()})
		out = append(out, found...)
	}
	return slices.DeleteFunc(out, func(o *Object) bool { // Claims of other kinds can have the same name.
		owner := metav1.GetControllerOf(o)
		return owner != nil && owner.Name != ref.Name
	})
}

// Reload returns the current state of the object, like Get.
func (o *Object) Reload(ctx context.Context, kube client.Reader) (*Object, error) {
	return Get(ctx, kube, o.GroupVersionKind(), o.GetNamespace(), o.GetName())
}

// Config reads the provider config of a managed resource.
func (o *Object) Config(ctx context.Context, kube client.Reader) (*Object, error) {
	gvk, ref := o.GroupVersionKind(), Field[corev1.ObjectReference](o, "spec", "providerConfigRef")
	if ref.Name == "" {
		return nil, fmt.Errorf("%s has no provider config", o.Title())
	}
	gvk.Group, gvk.Kind = strings.TrimPrefix(gvk.Group, "access."), ref.Kind // Kinds of access.openbao use the configs of openbao.
	return Get(ctx, kube, gvk, o.GetNamespace(), ref.Name)
}

// CompositeRef returns the composite resource of a claim, or nil for other objects.
func (o *Object) CompositeRef() *corev1.ObjectReference {
	return Field[*corev1.ObjectReference](o, "spec", "resourceRef")
}

// ResourceRefs returns the composed resources of a composite resource.
func (o *Object) ResourceRefs() []corev1.ObjectReference {
	return append(Field[[]corev1.ObjectReference](o, "spec", "crossplane", "resourceRefs"), Field[[]corev1.ObjectReference](o, "spec", "resourceRefs")...)
}

// Conditions returns all conditions.
func (o *Object) Conditions() []metav1.Condition {
	return Field[[]metav1.Condition](o, "status", "conditions")
}

// IsComposite reports whether the object is a composite resource or claim of the product.
func (o *Object) IsComposite() bool {
	return o.GroupVersionKind().Group == v1alpha1.SchemeGroupVersion.Group
}

// IsReady reports whether the object is Ready with its current spec.
func (o *Object) IsReady() bool {
	ready := o.Condition(Ready).Status == metav1.ConditionTrue && o.Condition(Synced).Status != metav1.ConditionFalse
	if strings.HasSuffix(o.GetKind(), "ProviderConfig") {
		ready = o.Condition(Healthy).Status == metav1.ConditionTrue
	}
	observed, known, _ := unstructured.NestedInt64(o.Object, "status", "observedGeneration")
	return ready && (!known || observed >= o.GetGeneration())
}

// All returns the object and all composed resources with this kind, ignoring case.
func (o *Object) All(kind string) []*Object {
	var out []*Object
	if strings.EqualFold(o.GetKind(), kind) {
		out = append(out, o)
	}
	for _, p := range o.Composed {
		out = append(out, p.All(kind)...)
	}
	return out
}

// Find returns the first object of All, or nil.
func (o *Object) Find(kind string) *Object {
	if found := o.All(kind); len(found) > 0 {
		return found[0]
	}
	return nil
}

// Condition returns a condition, which is empty if the object does not have it.
func (o *Object) Condition(conditionType string) metav1.Condition {
	return ptr.Deref(meta.FindStatusCondition(o.Conditions(), conditionType), metav1.Condition{})
}

// Text returns a field that is a string, or "".
func (o *Object) Text(path ...string) string { return Field[string](o, path...) }

// Title returns the kind and the name, with the namespace if there is one.
func (o *Object) Title() string {
	return o.GetKind() + " " + strings.TrimPrefix(o.GetNamespace()+"/"+o.GetName(), "/")
}
