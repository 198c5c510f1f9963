package tenant

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// composeRemovedLogins deletes the resources of logins that are not in the spec any more. It
// returns a message for each of these logins that may still have access.
//
// Crossplane deletes a resource that is not composed. But the provider then keeps the role or the
// KV secret, unless the resource has the removal mark: AnnotationRemoved and the policy Delete. So a
// removal takes these steps:
//
//  1. The PGLogin and the BaoSecret stay composed, and get the mark.
//  2. The provider sees the mark on the PGLogin and revokes the access. It confirms that with the
//     reason Deleting in the condition Ready, although the PGLogin is not being deleted yet.
//  3. The function stops composing them: the BaoSecret after step 1, the PGLogin after step 2.
func (t *tenant) composeRemovedLogins() (revoking []string) {
	for _, login := range t.removedLogins(prefixLogin) {
		pgLogin := composite.Get[untypedSpec, struct{}](t.Builder, prefixLogin+login, postgresqlv1alpha1.PGLoginGroupVersionKind)
		ready, _ := pgLogin.Conditions.Get(xpv2.TypeReady)
		revoked := ready.Reason == xpv2.ReasonDeleting
		if !revoked {
			revoking = append(revoking, fmt.Sprintf("The removed login %q may still have access: see %s.", login, pgLogin))
		}
		canDelete := revoked && markedAsRemoved(pgLogin)
		if !canDelete {
			keepWithRemovalMark(pgLogin)
		}
	}
	for _, login := range t.removedLogins(prefixCredential) {
		baoSecret := composite.Get[untypedSpec, struct{}](t.Builder, prefixCredential+login, openbaov1alpha1.BaoSecretGroupVersionKind)
		if !markedAsRemoved(baoSecret) {
			keepWithRemovalMark(baoSecret)
		}
	}
	return revoking
}

// removedLogins returns the names of logins that have a resource with this prefix, but no entry in
// the spec.
func (t *tenant) removedLogins(prefix string) (removed []string) {
	for _, resource := range slices.Sorted(maps.Keys(t.Observed)) {
		login, ok := strings.CutPrefix(resource, prefix)
		if ok && !slices.ContainsFunc(t.spec.Logins, func(l v1alpha1.TenantLogin) bool { return l.Name == login }) {
			removed = append(removed, login)
		}
	}
	return removed
}

// An untypedSpec is the whole spec of a PGLogin or a BaoSecret.
type untypedSpec = map[string]any

func markedAsRemoved(r *composite.Composed[untypedSpec, struct{}]) bool {
	policy, _, _ := unstructured.NestedString(r.Spec, "forProvider", "deletionPolicy")
	return r.Metadata.Annotations[commonv1alpha1.AnnotationRemoved] != "" && policy == string(commonv1alpha1.DeletionDelete)
}

// keepWithRemovalMark composes a resource with its observed spec and the mark.
func keepWithRemovalMark(r *composite.Composed[untypedSpec, struct{}]) {
	forProvider, ok := r.Spec["forProvider"].(map[string]any)
	if !ok {
		return // The schemas require it.
	}
	forProvider["deletionPolicy"] = string(commonv1alpha1.DeletionDelete)
	r.DesiredAnnotations[commonv1alpha1.AnnotationRemoved] = "true"
	if name := r.Metadata.Annotations[composite.AnnotationExternalName]; name != "" {
		r.DesiredAnnotations[composite.AnnotationExternalName] = name
	}
	r.Keep()
	r.SetReady(false)
}
