package cli

import (
	"cmp"
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// labelClaim is the label that Crossplane sets on the resources of a claim.
const labelClaim = "crossplane.io/claim-name"

// An object is a Kubernetes object with the objects that it is composed of.
type object struct {
	*unstructured.Unstructured

	conditions []metav1.Condition
	parts      []*object
}

// head has the fields that all objects are read with.
type head struct {
	Spec struct {
		Crossplane struct {
			ResourceRefs []corev1.ObjectReference `json:"resourceRefs"`
		} `json:"crossplane"`
		// ResourceRef is the composite resource of a claim, and ResourceRefs are its parts.
		ResourceRef  *corev1.ObjectReference  `json:"resourceRef"`
		ResourceRefs []corev1.ObjectReference `json:"resourceRefs"`
	} `json:"spec"`
	Status struct {
		Conditions []metav1.Condition `json:"conditions"`
	} `json:"status"`
}

// read returns an object and its parts. It leaves out parts that the user cannot read, because the
// conditions of the object are enough to explain most problems.
func read(ctx context.Context, c client.Reader, gvk schema.GroupVersionKind, key types.NamespacedName) (*object, error) {
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(gvk)
	if err := c.Get(ctx, key, u); err != nil {
		return nil, err
	}
	o, h := newObject(u)
	refs := slices.Concat(h.Spec.Crossplane.ResourceRefs, h.Spec.ResourceRefs)
	if r := h.Spec.ResourceRef; r != nil {
		composite := &unstructured.Unstructured{}
		composite.SetGroupVersionKind(r.GroupVersionKind())
		if c.Get(ctx, types.NamespacedName{Name: r.Name}, composite) == nil {
			behind, h := newObject(composite)
			refs = h.Spec.ResourceRefs
			if behind.condition(typeSynced).Status == metav1.ConditionFalse {
				o.parts = append(o.parts, behind) // Crossplane does not copy this condition to the claim.
			}
		} else {
			o.parts = ofClaim(ctx, c, key)
		}
	}
	for _, r := range refs {
		if part, err := read(ctx, c, r.GroupVersionKind(), types.NamespacedName{Namespace: cmp.Or(r.Namespace, key.Namespace), Name: r.Name}); err == nil {
			o.parts = append(o.parts, part)
		}
	}
	return o, nil
}

func newObject(u *unstructured.Unstructured) (*object, head) {
	h := head{}
	// Objects of other products can have other types in these fields. They are explained without
	// them.
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &h)
	return &object{Unstructured: u, conditions: h.Status.Conditions}, h
}

// ofClaim returns the resources of a claim by their label. Application teams cannot read the
// composite resource, which lists them.
func ofClaim(ctx context.Context, c client.Reader, claim types.NamespacedName) []*object {
	var out []*object
	for _, k := range kinds {
		l := &unstructured.UnstructuredList{}
		l.SetGroupVersionKind(k.GroupVersionKind)
		if k.scope == cluster || c.List(ctx, l, client.InNamespace(claim.Namespace), client.MatchingLabels{labelClaim: claim.Name}) != nil {
			continue
		}
		for i := range l.Items {
			o, _ := newObject(&l.Items[i])
			out = append(out, o)
		}
	}
	return out
}

// all returns the object and all parts with this kind, ignoring case.
func (o *object) all(kind string) []*object {
	var out []*object
	if strings.EqualFold(o.GetKind(), kind) {
		out = append(out, o)
	}
	for _, p := range o.parts {
		out = append(out, p.all(kind)...)
	}
	return out
}

// find returns the first object of all, or nil.
func (o *object) find(kind string) *object {
	if found := o.all(kind); len(found) > 0 {
		return found[0]
	}
	return nil
}

// condition returns a condition, which is empty if the object does not have it.
func (o *object) condition(conditionType string) metav1.Condition {
	for _, c := range o.conditions {
		if c.Type == conditionType {
			return c
		}
	}
	return metav1.Condition{}
}

// text returns a field that is a string, or "".
func (o *object) text(fields ...string) string {
	s, _, _ := unstructured.NestedString(o.Object, fields...)
	return s
}

// title returns the kind and the name, with the namespace if there is one.
func (o *object) title() string {
	if o.GetNamespace() == "" {
		return o.GetKind() + " " + o.GetName()
	}
	return o.GetKind() + " " + o.GetNamespace() + "/" + o.GetName()
}
