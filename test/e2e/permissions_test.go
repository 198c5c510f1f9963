package e2e

import (
	"context"
	"errors"
	"slices"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ryuvia/provider-terdut/cluster/local"
)

// TestPermissions verifies that the bindings of the provider and of Crossplane match docs/platform/security.md
// exactly, and that the roles for users allow nothing dangerous. It changes roles, so no other test
// runs at the same time.
func TestPermissions(t *testing.T) {
	provider := rbacv1.Subject{Kind: rbacv1.ServiceAccountKind, Namespace: local.SystemNamespace, Name: "provider-terdut"}
	ofProvider := func() []permission { return bound(t, provider) }
	samePermissions(t, "the provider", documentedPermissions(t, "The provider"), ofProvider)

	t.Run("RBACManager", func(t *testing.T) {
		standIn(t, provider)
		samePermissions(t, "the provider of a cluster",
			append(documentedPermissions(t, "The provider"), documentedPermissions(t, "What Crossplane's RBAC manager adds for the provider")...), ofProvider)
	})

	samePermissions(t, "Crossplane", documentedPermissions(t, "Crossplane"), func() []permission { return aggregated(t) })
	crossplane := rbacv1.Subject{Kind: rbacv1.ServiceAccountKind, Namespace: local.SystemNamespace, Name: "crossplane"}
	if more := bound(t, crossplane, "crossplane"); len(more) > 0 {
		t.Errorf("Crossplane has permissions besides its own role: %v", more)
	}

	ns := namespace(t)
	for _, role := range []string{"terdut-tenant-editor", "terdut-team-editor", "terdut-server-editor", "terdut-contract-author"} {
		who := rbacv1.Subject{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: role + "-of-" + ns}
		bindRole(t, role, ns, who)
		mayNot(t, who.Name, ns)
	}
}

// mayNot verifies with the API server that the most dangerous requests are not allowed.
func mayNot(t *testing.T, user, ns string) {
	t.Helper()
	for _, no := range []authorizationv1.ResourceAttributes{
		{Verb: "get", Resource: "secrets", Namespace: ns},
		{Verb: "create", Resource: "pods", Namespace: ns},
		{Verb: "create", Group: "terdut.ryuvia.com", Resource: "tenants", Namespace: "default"},
		{Verb: "get", Group: "terdut.ryuvia.com", Resource: "secretcontracts", Namespace: "default"},
		{Verb: "update", Group: "terdut.ryuvia.com", Resource: "tenants", Subresource: "status", Namespace: ns},
		{Verb: "patch", Group: "terdut.ryuvia.com", Resource: "secretcontracts", Subresource: "status", Namespace: ns},
		{Verb: "create", Group: "postgresql.terdut.ryuvia.com", Resource: "pgdatabases", Namespace: ns},
		{Verb: "patch", Group: "openbao.terdut.ryuvia.com", Resource: "baosecrets", Namespace: ns},
		{Verb: "create", Group: "oncall.terdut.ryuvia.com", Resource: "teams", Namespace: ns},
		{Verb: "create", Group: "secrets.terdut.ryuvia.com", Resource: "secretchecks", Namespace: ns},
		{Verb: "patch", Group: "secrets.terdut.ryuvia.com", Resource: "secretchecks", Subresource: "status", Namespace: ns},
		{Verb: "create", Group: "secrets.terdut.ryuvia.com", Resource: "secretaccessgrants", Namespace: ns},
		{Verb: "create", Group: "postgresql.terdut.ryuvia.com", Resource: "providerconfigs", Namespace: ns},
		{Verb: "get", Group: "postgresql.terdut.ryuvia.com", Resource: "clusterproviderconfigs"},
		{Verb: "create", Group: "external-secrets.io", Resource: "externalsecrets", Namespace: ns},
	} {
		r := &authorizationv1.SubjectAccessReview{
			Spec: authorizationv1.SubjectAccessReviewSpec{User: user, Groups: []string{"system:authenticated"}, ResourceAttributes: &no},
		}
		if err := p.Client.Create(t.Context(), r); err != nil {
			t.Fatal(err)
		}
		if r.Status.Allowed {
			t.Errorf("%s can %s %s/%s in %q: %s", user, no.Verb, no.Resource, no.Subresource, no.Namespace, r.Status.Reason)
		}
	}
}

// standIn creates a Deployment for the provider and waits until Crossplane's RBAC manager has bound
// its role.
func standIn(t *testing.T, provider rbacv1.Subject) {
	t.Helper()
	rev, d, err := p.StandIn(t.Context(), provider.Name)
	if err != nil {
		t.Fatal(err)
	}
	binding := func(want bool) {
		t.Helper()
		eventually(t, "the binding of the RBAC manager", func(ctx context.Context) error {
			bindings := &rbacv1.ClusterRoleBindingList{}
			if err := p.Client.List(ctx, bindings); err != nil {
				return err
			}
			is := slices.ContainsFunc(bindings.Items, func(b rbacv1.ClusterRoleBinding) bool {
				return metav1.IsControlledBy(&b, rev) && slices.ContainsFunc(b.Subjects, func(s rbacv1.Subject) bool { return s.Name == provider.Name })
			})
			if is != want {
				return errors.New("not yet")
			}
			return nil
		})
	}
	t.Cleanup(func() {
		if err := p.Client.Delete(context.Background(), d); err != nil {
			t.Error(err)
		}
		binding(false)
	})
	binding(true)
}
