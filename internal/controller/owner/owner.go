// Package owner returns the owner of a managed resource. External systems store that identity, so
// it must not depend on fields that users can write. The owner is:
//
//   - the managed resource itself, if it has no controller;
//   - the composite that controls the resource and lists it among its composed resources;
//   - the claim of that composite, if there is one. A claim keeps its identity when its composite
//     is recreated.
package owner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/lru"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
)

// An Identity is the owner of an external resource.
type Identity struct {
	// UID of the claim, the composite or the managed resource.
	UID types.UID
	// Namespace and Name of the same object.
	Namespace string
	Name      string
}

// A Resolver finds owners and caches them. It does not cache the owners of cluster-scoped
// composites, because such a composite can get another claim.
type Resolver struct {
	live  client.Reader
	cache *lru.Cache
}

// cacheSize limits the cache of a Resolver, which also has entries of deleted objects.
const cacheSize = 20_000

// cacheKey is the object and the controller that was verified for it.
type cacheKey struct{ object, controller types.UID }

// NewResolver returns a Resolver. The reader must not use a cache.
func NewResolver(live client.Reader) *Resolver {
	return &Resolver{live: live, cache: lru.New(cacheSize)}
}

// Of returns the owner of an object of a kind.
//
// It fails if the controller does not exist, has another uid than the owner reference, or does not
// list the object among its composed resources. Anyone who can update the object can write its
// owner references. Only Crossplane can add to the list of a composite: the admission policy
// provider-terdut-resource-refs refuses other users.
func (r *Resolver) Of(ctx context.Context, o client.Object, gvk schema.GroupVersionKind) (Identity, error) {
	ref := metav1.GetControllerOf(o)
	if ref == nil {
		return Identity{UID: o.GetUID(), Namespace: o.GetNamespace(), Name: o.GetName()}, nil
	}

	k := cacheKey{object: o.GetUID(), controller: ref.UID}
	cached, _ := r.cache.Get(k)
	if id, ok := cached.(Identity); ok {
		return id, nil
	}

	c, err := Composite(ctx, r.live, o, gvk)
	if err != nil {
		return Identity{}, err
	}
	id, err := ClaimOrComposite(ctx, r.live, o, c)
	if namespaced := c.GetNamespace() != ""; err == nil && namespaced {
		r.cache.Add(k, id)
	}
	return id, err
}

// A NotComposedError means that the controller of an object does not compose it, or does not exist.
type NotComposedError struct{ error }

// Composite returns the composite that controls an object, or nil if the object has no controller.
// It fails like Of: with a NotComposedError, or with the error of a request.
func Composite(ctx context.Context, live client.Reader, o client.Object, gvk schema.GroupVersionKind) (*unstructured.Unstructured, error) {
	ref := metav1.GetControllerOf(o)
	if ref == nil {
		return nil, nil
	}
	if !canBeComposite(ref) {
		return nil, NotComposedError{fmt.Errorf("the controlling %s %q is not a composite: remove the owner reference", ref.Kind, ref.Name)}
	}
	// Check the metadata first, so that a forged reference cannot make the provider read the
	// content of an object.
	found, err := compositeMetadata(ctx, live, o.GetNamespace(), ref)
	if err != nil {
		return nil, err
	}
	if found == nil {
		return nil, NotComposedError{fmt.Errorf("the controlling %s %q does not exist any more, so this object will be garbage collected", ref.Kind, ref.Name)}
	}
	c := &unstructured.Unstructured{}
	if err := get(ctx, live, o.GetNamespace(), ref, c); err != nil {
		return nil, err
	}
	if c.GetUID() != ref.UID || !listsResource(c, o, gvk) {
		return nil, NotComposedError{fmt.Errorf("the controlling %s %q does not compose this object: remove the owner reference", ref.Kind, ref.Name)}
	}
	return c, nil
}

// Alive reports whether Crossplane will create the object again after its deletion, because its
// composite or claim exists and is not being deleted. The external resource must not be deleted
// then. It returns false if the namespace is being deleted, or if the composite has marked the
// object as removed.
func (r *Resolver) Alive(ctx context.Context, o client.Object) (bool, error) {
	ref := metav1.GetControllerOf(o)
	if ref == nil || o.GetAnnotations()[commonv1alpha1.AnnotationRemoved] != "" {
		return false, nil
	}
	c, err := compositeMetadata(ctx, r.live, o.GetNamespace(), ref)
	if err != nil {
		return false, err
	}
	if compositeGone := c == nil || c.GetDeletionTimestamp() != nil; compositeGone {
		claimAlive, err := hasLiveClaim(ctx, r.live, o, ref)
		if err != nil {
			return false, err
		}
		if !claimAlive {
			return false, nil
		}
	}
	terminating, err := NamespaceTerminating(ctx, r.live, o.GetNamespace())
	return !terminating && err == nil, err
}

// NamespaceTerminating reports whether a namespace is being deleted.
func NamespaceTerminating(ctx context.Context, live client.Reader, name string) (bool, error) {
	ns, err := connect.Namespace(ctx, live, name)
	return err == nil && ns.GetDeletionTimestamp() != nil, err
}

// canBeComposite reports whether an owner reference can refer to a composite. Built-in kinds, such
// as Secret, are not composites. Their groups have no dot or end with k8s.io; the group of a custom
// resource has a dot.
func canBeComposite(ref *metav1.OwnerReference) bool {
	gv, err := schema.ParseGroupVersion(ref.APIVersion)
	builtIn := !strings.Contains(gv.Group, ".") || gv.Group == "k8s.io" || strings.HasSuffix(gv.Group, ".k8s.io")
	return err == nil && !builtIn
}

// compositeMetadata returns the metadata of the composite of an owner reference, or nil if it does
// not exist or has another uid.
func compositeMetadata(ctx context.Context, live client.Reader, namespace string, ref *metav1.OwnerReference) (*metav1.PartialObjectMetadata, error) {
	if !canBeComposite(ref) {
		return nil, nil
	}
	c := &metav1.PartialObjectMetadata{}
	err := get(ctx, live, namespace, ref, c)
	if isGone(err) || (err == nil && c.GetUID() != ref.UID) {
		return nil, nil
	}
	return c, err
}

// isGone reports whether a request failed because the object or its whole kind does not exist.
func isGone(err error) bool { return kerrors.IsNotFound(err) || meta.IsNoMatchError(err) }

// get reads the object of an owner reference. It is in the given namespace or cluster-scoped.
func get(ctx context.Context, live client.Reader, namespace string, ref *metav1.OwnerReference, into client.Object) error {
	into.GetObjectKind().SetGroupVersionKind(schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind))
	if err := live.Get(ctx, types.NamespacedName{Namespace: namespace, Name: ref.Name}, into); err != nil {
		return fmt.Errorf("cannot get the controlling %s %q: %w", ref.Kind, ref.Name, err)
	}
	return nil
}

// listsResource reports whether the composite lists the object among its composed resources: in
// spec.crossplane.resourceRefs, or in spec.resourceRefs for a composite with a claim. References of
// a cluster-scoped composite include the namespace.
func listsResource(composite *unstructured.Unstructured, o client.Object, gvk schema.GroupVersionKind) bool {
	namespaced, _, _ := unstructured.NestedSlice(composite.Object, "spec", "crossplane", "resourceRefs")
	withClaim, _, _ := unstructured.NestedSlice(composite.Object, "spec", "resourceRefs")
	return slices.ContainsFunc(slices.Concat(namespaced, withClaim), func(item any) bool {
		ref, _ := item.(map[string]any)
		namespace, _ := ref["namespace"].(string)
		sameKind := ref["apiVersion"] == gvk.GroupVersion().String() && ref["kind"] == gvk.Kind
		sameNamespace := cmp.Or(namespace, composite.GetNamespace()) == o.GetNamespace()
		return sameKind && sameNamespace && ref["name"] == o.GetName()
	})
}
