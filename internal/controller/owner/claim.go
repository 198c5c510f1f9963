package owner

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// This file handles Crossplane's claims: namespaced objects that each refer to a cluster-scoped
// composite. The claim, not its composite, owns the external resources.

// labelClaim is the label with the name of the claim that Crossplane sets on composed resources.
const labelClaim = "crossplane.io/claim-name"

// KnownAs returns the name of the claim of the composite that controls an object, or of the
// composite if it has no claim. It is empty for an object without a controller. Use it in messages
// only, because users can write labels.
func KnownAs(o metav1.Object) string {
	ref := metav1.GetControllerOf(o)
	if ref == nil {
		return ""
	}
	return cmp.Or(o.GetLabels()[labelClaim], ref.Name)
}

// kindPrefix precedes the kind of the claim in the kind of its composite: XTenant is the composite
// of the claim Tenant. This is the convention of Crossplane's documentation.
const kindPrefix = "X"

// ClaimOrComposite returns the owner of an object that a composite controls: the composite's claim,
// or else the composite. It fails if the claim does not exist or refers to another composite. Only
// Crossplane and administrators can write the claim reference of a cluster-scoped composite.
func ClaimOrComposite(ctx context.Context, live client.Reader, o client.Object, composite *unstructured.Unstructured) (Identity, error) {
	itself := Identity{UID: composite.GetUID(), Namespace: composite.GetNamespace(), Name: composite.GetName()}
	if composite.GetNamespace() != "" {
		return itself, nil
	}
	ref, hasClaimRef, err := unstructured.NestedStringMap(composite.Object, "spec", "claimRef")
	gvk := schema.FromAPIVersionAndKind(ref["apiVersion"], ref["kind"])
	switch {
	case err != nil:
		return Identity{}, fmt.Errorf("cannot read spec.claimRef of %s %q: %w", composite.GetKind(), composite.GetName(), err)
	case !hasClaimRef:
		return itself, nil
	case ref["namespace"] != o.GetNamespace():
		return Identity{}, fmt.Errorf("%s %q has a claim in another namespace than this object", composite.GetKind(), composite.GetName())
	case gvk.Group != composite.GroupVersionKind().Group:
		// A claim is always in the API group of its composite. Without this check, the reference could
		// make the provider read any object, such as a Secret.
		return Identity{}, fmt.Errorf("%s %q refers to a claim of another API group", composite.GetKind(), composite.GetName())
	}
	claim, err := getClaim(ctx, live, types.NamespacedName{Namespace: ref["namespace"], Name: ref["name"]}, gvk)
	switch {
	case err != nil:
		return Identity{}, err
	case claim == nil || !refersTo(claim, composite.GroupVersionKind().GroupKind(), composite.GetName()):
		return Identity{}, fmt.Errorf("%s %q is not the composite of %s %q in its spec.claimRef", composite.GetKind(), composite.GetName(), ref["kind"], ref["name"])
	}
	return Identity{UID: claim.GetUID(), Namespace: claim.GetNamespace(), Name: claim.GetName()}, nil
}

// hasLiveClaim reports whether the claim that an object was composed for exists and is not being
// deleted. Crossplane then creates the object again, if necessary with a new composite.
//
// The composite may be gone, so a label of the object names the claim. Users can write that label,
// but a wrong one can only prevent the deletion of the external resource.
func hasLiveClaim(ctx context.Context, live client.Reader, o client.Object, ref *metav1.OwnerReference) (bool, error) {
	name := o.GetLabels()[labelClaim]
	kind, hasPrefix := strings.CutPrefix(ref.Kind, kindPrefix)
	if name == "" || !hasPrefix || !canBeComposite(ref) {
		return false, nil
	}
	claim, err := getClaim(ctx, live, types.NamespacedName{Namespace: o.GetNamespace(), Name: name}, schema.FromAPIVersionAndKind(ref.APIVersion, kind))
	if err != nil {
		return false, err
	}
	if claim == nil || claim.GetDeletionTimestamp() != nil {
		return false, nil
	}
	// A claim that is newer than the object and has another composite only reuses the name.
	newer := claim.GetCreationTimestamp().After(o.GetCreationTimestamp().Time)
	sameComposite := refersTo(claim, schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind).GroupKind(), ref.Name)
	return !newer || sameComposite, nil
}

// getClaim returns a claim, or nil if it does not exist.
func getClaim(ctx context.Context, live client.Reader, name types.NamespacedName, gvk schema.GroupVersionKind) (*unstructured.Unstructured, error) {
	claim := &unstructured.Unstructured{}
	claim.SetGroupVersionKind(gvk)
	err := live.Get(ctx, name, claim)
	switch {
	case isGone(err):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("cannot get claim %s %q: %w", gvk.Kind, name.Name, err)
	}
	return claim, nil
}

func refersTo(claim *unstructured.Unstructured, kind schema.GroupKind, name string) bool {
	ref, _, err := unstructured.NestedStringMap(claim.Object, "spec", "resourceRef")
	return err == nil && ref["name"] == name && schema.FromAPIVersionAndKind(ref["apiVersion"], ref["kind"]).GroupKind() == kind
}
