package narrow

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

// TestNarrowProfile runs the commands of docs/platform/security.md after Crossplane's RBAC manager has bound
// its role to the provider.
func TestNarrowProfile(t *testing.T) {
	for _, ns := range []string{"shop", "billing", "elsewhere"} {
		if err := p.Client.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ns}}); err != nil {
			t.Fatal(err)
		}
	}
	revision, _, err := p.StandIn(t.Context(), account)
	if err != nil {
		t.Fatal(err)
	}
	p.Eventually(t, "the RBAC manager to bind its role", func(ctx context.Context) error {
		role := "crossplane:provider:" + revision.Name + ":system"
		if !slices.Contains(bound(ctx, t), "ClusterRoleBinding "+role+" to ClusterRole "+role) {
			return errNotYet
		}
		return nil
	})
	if !may(t, "list", "elsewhere") {
		t.Fatal("the provider cannot list all Secrets before the commands, so the test proves nothing")
	}

	followPage(t)

	t.Run("bindings", func(t *testing.T) {
		// Wait until the RBAC manager has tried to restore its binding.
		p.Eventually(t, "the binding of the RBAC manager to be refused", func(ctx context.Context) error {
			l := &corev1.EventList{}
			if err := p.Client.List(ctx, l); err != nil {
				return err
			}
			for _, e := range l.Items {
				if e.InvolvedObject.UID == revision.UID && e.Type == corev1.EventTypeWarning && strings.Contains(e.Message, "provider-terdut-narrow") {
					return nil
				}
			}
			return errNotYet
		})
		same(t, boundInManifests(t), bound(t.Context(), t))
		rolesAsInManifests(t)
	})
	t.Run("new bindings", subjects)
	t.Run("permissions", reach)
	t.Run("reconcile", work)
	t.Run("default profile applied again", func(t *testing.T) {
		if err := p.ApplyFile(t.Context(), "package/install/provider.yaml"); err == nil || !strings.Contains(err.Error(), "provider-terdut-narrow") {
			t.Errorf("the binding of the default profile is not refused: %v", err)
		}
		same(t, boundInManifests(t), bound(t.Context(), t))
	})
	t.Run("namespace deleted", namespaceDeleted)
}

// subjects verifies that new ClusterRoleBindings for the provider are refused, whatever name they
// use for it.
func subjects(t *testing.T) {
	for name, s := range map[string]rbacv1.Subject{
		"Account": {Kind: rbacv1.ServiceAccountKind, Namespace: local.SystemNamespace, Name: account},
		"User":    {APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: user},
		"Group":   {APIGroup: rbacv1.GroupName, Kind: rbacv1.GroupKind, Name: "system:serviceaccounts:" + local.SystemNamespace},
	} {
		b := &rbacv1.ClusterRoleBinding{ObjectMeta: metav1.ObjectMeta{Name: "provider-terdut:probe"}}
		b.RoleRef = rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "view"}
		b.Subjects = []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: "elsewhere", Name: account}, s}
		if err := p.Client.Create(t.Context(), b, client.DryRunAll); err == nil || !strings.Contains(err.Error(), "provider-terdut-narrow") {
			t.Errorf("%s: the binding is not refused: %v", name, err)
		}
	}
	// The RBAC manager's role must not be bound to other ServiceAccounts either.
	b := &rbacv1.ClusterRoleBinding{ObjectMeta: metav1.ObjectMeta{Name: "provider-terdut:probe"}}
	b.RoleRef = rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "crossplane:provider:ryuvia-provider-terdut-123456789abc:system"}
	b.Subjects = []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: local.SystemNamespace, Name: "ryuvia-provider-terdut-123456789abc"}}
	if err := p.Client.Create(t.Context(), b, client.DryRunAll); err == nil || !strings.Contains(err.Error(), "provider-terdut-narrow") {
		t.Errorf("the RBAC manager's role for another ServiceAccount is not refused: %v", err)
	}
}

// namespaceDeleted verifies that a namespace with a Tenant can be deleted and recreated, and that
// the other namespaces still work.
func namespaceDeleted(t *testing.T) {
	ready := func(ns string) {
		t.Helper()
		p.Applyf(t, "apiVersion: terdut.ryuvia.com/v1alpha1\nkind: Tenant\nmetadata: {namespace: %s, name: temporary}\nspec: {deletionPolicy: Delete}", ns)
		u := onplane.Object(terdutv1alpha1.TenantGroupVersionKind, ns, "temporary")
		p.Eventually(t, "the Tenant of "+ns+" to be Ready", func(ctx context.Context) error {
			if err := p.Client.Get(ctx, client.ObjectKeyFromObject(u), u); err != nil {
				return err
			}
			if c := onplane.Condition(u, "Ready"); c.Status != "True" {
				return fmt.Errorf("it is not Ready: %v", c)
			}
			return nil
		})
	}
	ready("billing")
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "billing"}}
	if err := p.Client.Delete(t.Context(), ns); err != nil {
		t.Fatal(err)
	}
	p.Eventually(t, "only the RoleBinding to be left in the namespace", func(ctx context.Context) error {
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(ns), ns); err != nil {
			return err
		}
		for _, c := range ns.Status.Conditions {
			if c.Type == corev1.NamespaceContentRemaining &&
				c.Message == "Some resources are remaining: rolebindings.rbac.authorization.k8s.io has 1 resource instances" {
				return nil
			}
		}
		return fmt.Errorf("%w: %v", errNotYet, ns.Status.Conditions)
	})
	notForbidden(t)
	release := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))
	if err := p.Client.Patch(t.Context(), &rbacv1.RoleBinding{ObjectMeta: metav1.ObjectMeta{Namespace: "billing", Name: "provider-terdut:namespace"}},
		release); err != nil {
		t.Fatal(err)
	}
	p.Eventually(t, "the namespace to be deleted", func(ctx context.Context) error {
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(ns), ns); !kerrors.IsNotFound(err) {
			return errors.Join(err, errNotYet)
		}
		return nil
	})
	// A provider can start although --watch-namespaces has a deleted namespace.
	if err := p.Runtime.Restart(t.Context(), product.Provider); err != nil {
		t.Fatal(err)
	}
	ready("shop")
	// The provider notices the recreated namespace without a restart.
	if err := p.Client.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "billing"}}); err != nil {
		t.Fatal(err)
	}
	manifest, err := os.ReadFile(filepath.Join(root, "package", "install", "provider-namespace.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	p.Applyf(t, "%s", strings.Replace(string(manifest), "metadata:\n", "metadata:\n  namespace: billing\n", 1))
	ready("billing")
}

// reach verifies which Secrets the provider can read and write, with reviews and with the
// provider's token.
func reach(t *testing.T) {
	cfg, err := p.ServiceAccountConfig(t.Context(), local.SystemNamespace, account)
	if err != nil {
		t.Fatal(err)
	}
	own, err := client.New(cfg, client.Options{Scheme: p.Client.Scheme()})
	if err != nil {
		t.Fatal(err)
	}
	for ns, want := range map[string]bool{"shop": true, "billing": true, local.SystemNamespace: true, "elsewhere": false, "kube-system": false,
		"default": false, "": false} {
		if ns != "" {
			s := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "reach"}}
			if err := p.Client.Create(t.Context(), s); err != nil {
				t.Fatal(err)
			}
			err := own.Get(t.Context(), client.ObjectKeyFromObject(s), &corev1.Secret{})
			if got := err == nil; got != want || err != nil && !kerrors.IsForbidden(err) {
				t.Errorf("reading a Secret of namespace %q: %v, want success: %t", ns, err, want)
			}
			// The policy provider-terdut-writes allows the provider Secrets of this type, with an
			// owner.
			err = own.Create(t.Context(), &corev1.Secret{Type: resource.SecretTypeConnection, ObjectMeta: metav1.ObjectMeta{
				Namespace: ns, Name: "made", OwnerReferences: []metav1.OwnerReference{{
					APIVersion: postgresqlv1alpha1.SchemeGroupVersion.String(), Kind: "PGDatabase", Name: "made", UID: "made", Controller: ptr.To(true),
				}},
			}})
			if got := err == nil; got != want || err != nil && !kerrors.IsForbidden(err) {
				t.Errorf("creating a Secret in namespace %q: %v, want success: %t", ns, err, want)
			}
		}
		err := own.List(t.Context(), &corev1.SecretList{}, client.InNamespace(ns))
		if got := err == nil; got != want || err != nil && !kerrors.IsForbidden(err) {
			t.Errorf("listing the Secrets of namespace %q: %v, want success: %t", ns, err, want)
		}
		for _, verb := range []string{"get", "list", "watch", "create", "patch"} {
			if got := may(t, verb, ns); got != want {
				t.Errorf("the provider can %s Secrets of namespace %q: %t, want %t", verb, ns, got, want)
			}
		}
	}
	rules := &authorizationv1.SelfSubjectRulesReview{Spec: authorizationv1.SelfSubjectRulesReviewSpec{Namespace: "elsewhere"}}
	if err := own.Create(t.Context(), rules); err != nil {
		t.Fatal(err)
	}
	for _, r := range rules.Status.ResourceRules {
		for _, resource := range r.Resources {
			if resource == "*" || resource == "secrets" || resource == "configmaps" {
				t.Errorf("the provider has permissions for %s in another namespace: %v of %v", resource, r.Verbs, r.APIGroups)
			}
		}
	}
}

// may reports whether the provider is allowed to use a verb for Secrets. An empty namespace means
// all namespaces.
func may(t *testing.T, verb, ns string) bool {
	t.Helper()
	r := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
		User:               user,
		Groups:             []string{"system:serviceaccounts", "system:serviceaccounts:" + local.SystemNamespace, "system:authenticated"},
		ResourceAttributes: &authorizationv1.ResourceAttributes{Verb: verb, Resource: "secrets", Namespace: ns},
	}}
	if err := p.Client.Create(t.Context(), r); err != nil {
		t.Fatal(err)
	}
	return r.Status.Allowed
}

// work is done in the namespaces that are watched by a provider that started with the narrow
// permissions, and nowhere else.
func work(t *testing.T) {
	if err := p.Runtime.Restart(t.Context(), product.Provider); err != nil {
		t.Fatal(err)
	}
	for _, ns := range []string{"shop", "elsewhere"} {
		p.Applyf(t, "apiVersion: terdut.ryuvia.com/v1alpha1\nkind: Tenant\nmetadata: {namespace: %s, name: orders}\nspec: {deletionPolicy: Delete}", ns)
		p.Applyf(t, "apiVersion: terdut.ryuvia.com/v1alpha1\nkind: SecretContract\nmetadata: {namespace: %s, name: orders}\nspec: "+
			"{secretRef: {name: orders-db}, requiredKeys: [{name: uri}]}", ns)
	}
	tenant := onplane.Object(terdutv1alpha1.TenantGroupVersionKind, "shop", "orders")
	contract := onplane.Object(terdutv1alpha1.SecretContractGroupVersionKind, "shop", "orders")
	for _, u := range []*unstructured.Unstructured{tenant, contract} {
		p.Eventually(t, u.GetKind()+" to be Ready", func(ctx context.Context) error {
			if err := p.Client.Get(ctx, client.ObjectKeyFromObject(u), u); err != nil {
				return err
			}
			if c := onplane.Condition(u, "Ready"); c.Status != "True" {
				return fmt.Errorf("it is not Ready: %v", c)
			}
			return nil
		})
	}
	// Crossplane also composes the Tenant of the other namespace, but the provider must not
	// reconcile it.
	databases := &unstructured.UnstructuredList{}
	databases.SetAPIVersion("postgresql.terdut.ryuvia.com/v1alpha1")
	databases.SetKind("PGDatabase")
	p.Eventually(t, "the Tenant of the other namespace to be composed", func(ctx context.Context) error {
		if err := p.Client.List(ctx, databases, client.InNamespace("elsewhere")); err != nil {
			return err
		}
		if len(databases.Items) != 1 {
			return errNotYet
		}
		return nil
	})
	if u := &databases.Items[0]; len(u.GetFinalizers()) > 0 || onplane.Condition(u, "Synced").Reason != "" {
		t.Error("the provider reconciled an object of another namespace")
	}
	notForbidden(t)
	other := onplane.Object(terdutv1alpha1.TenantGroupVersionKind, "elsewhere", "orders")
	for _, u := range []*unstructured.Unstructured{contract, tenant, other} {
		if err := p.Client.Delete(t.Context(), u); err != nil {
			t.Fatal(err)
		}
		p.Eventually(t, "a "+u.GetKind()+" to be deleted", func(ctx context.Context) error {
			if err := p.Client.Get(ctx, client.ObjectKeyFromObject(u), u); !kerrors.IsNotFound(err) {
				return errors.Join(err, errNotYet)
			}
			return nil
		})
	}
	notForbidden(t)
}

// notForbidden fails if the provider's log has a "forbidden" error, because a permission is missing
// then.
func notForbidden(t *testing.T) {
	t.Helper()
	log, err := os.ReadFile(filepath.Join(p.Logs, product.Provider+".log"))
	if err != nil || len(log) == 0 {
		t.Fatalf("cannot read the provider's log: %v", err)
	}
	for l := range strings.Lines(string(log)) {
		if strings.Contains(l, "is forbidden") {
			t.Errorf("a permission is missing: %s", l)
		}
	}
}
