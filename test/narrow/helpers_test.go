package narrow

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

var root = filepath.Join("..", "..")

// errNotYet is the error of a condition that is not met yet.
var errNotYet = errors.New("not yet")

// followPage runs the commands of docs/platform/security.md.
func followPage(t *testing.T) {
	t.Helper()
	commands := onplane.Commands(t, "docs/platform/security.md", "Some namespaces only")
	if said, err := p.Bash(t, "set -euo pipefail\n"+commands); err != nil || !strings.Contains(said, "provider-terdut-narrow") {
		t.Fatalf("the commands failed: %v\n%s\noutput:\n%s", err, commands, said)
	}
}

// describe returns a description of a binding if its subjects include the provider or one of its
// groups.
func describe(kind, ns, name string, ref rbacv1.RoleRef, subjects []rbacv1.Subject) []string {
	ours := slices.ContainsFunc(subjects, func(s rbacv1.Subject) bool {
		switch s.Kind {
		case rbacv1.ServiceAccountKind:
			return s.Name == account && (s.Namespace == local.SystemNamespace || s.Namespace == "" && ns == local.SystemNamespace)
		case rbacv1.GroupKind:
			return slices.Contains([]string{"system:authenticated", "system:serviceaccounts", "system:serviceaccounts:" + local.SystemNamespace}, s.Name)
		}
		return s.Name == user
	})
	if !ours {
		return nil
	}
	return []string{fmt.Sprintf("%s %s to %s %s", kind, path.Join(ns, name), ref.Kind, ref.Name)}
}

// bound returns the bindings of the provider, without the defaults of Kubernetes.
func bound(ctx context.Context, t *testing.T) []string {
	t.Helper()
	cluster, namespaced := &rbacv1.ClusterRoleBindingList{}, &rbacv1.RoleBindingList{}
	if err := errors.Join(p.Client.List(ctx, cluster), p.Client.List(ctx, namespaced)); err != nil {
		t.Fatal(err)
	}
	var out []string
	for _, b := range cluster.Items {
		if b.Labels["kubernetes.io/bootstrapping"] != "rbac-defaults" {
			out = append(out, describe("ClusterRoleBinding", "", b.Name, b.RoleRef, b.Subjects)...)
		}
	}
	for _, b := range namespaced.Items {
		if b.Labels["kubernetes.io/bootstrapping"] != "rbac-defaults" {
			out = append(out, describe("RoleBinding", b.Namespace, b.Name, b.RoleRef, b.Subjects)...)
		}
	}
	return out
}

// documents returns the objects of a kind in files of package/install.
func documents[T any](t *testing.T, kind string, files ...string) []T {
	t.Helper()
	var out []T
	for _, f := range files {
		raw, err := os.ReadFile(filepath.Join(root, "package", "install", f))
		if err != nil {
			t.Fatal(err)
		}
		for d := range strings.SplitSeq(string(raw), "\n---\n") {
			m := metav1.TypeMeta{}
			if err := yaml.Unmarshal([]byte(d), &m); err != nil {
				t.Fatal(err)
			}
			if m.Kind != kind {
				continue
			}
			var o T
			if err := yaml.UnmarshalStrict([]byte(d), &o); err != nil {
				t.Fatal(err)
			}
			out = append(out, o)
		}
	}
	return out
}

// boundInManifests returns the provider's bindings in the manifests, without the one that
// docs/platform/security.md deletes.
func boundInManifests(t *testing.T) []string {
	t.Helper()
	var out []string
	for _, b := range documents[rbacv1.ClusterRoleBinding](t, "ClusterRoleBinding", "provider-namespaces.yaml") {
		out = append(out, describe("ClusterRoleBinding", "", b.Name, b.RoleRef, b.Subjects)...)
	}
	for _, b := range documents[rbacv1.RoleBinding](t, "RoleBinding", "provider.yaml", "provider-namespaces.yaml") {
		out = append(out, describe("RoleBinding", b.Namespace, b.Name, b.RoleRef, b.Subjects)...)
	}
	for _, b := range documents[rbacv1.RoleBinding](t, "RoleBinding", "provider-namespace.yaml") {
		for _, ns := range []string{local.SystemNamespace, "shop", "billing"} {
			out = append(out, describe("RoleBinding", ns, b.Name, b.RoleRef, b.Subjects)...)
		}
	}
	return out
}

func same(t *testing.T, want, got []string) {
	t.Helper()
	slices.Sort(want)
	slices.Sort(got)
	if d := cmp.Diff(want, got); d != "" || len(want) == 0 {
		t.Errorf("bindings of the provider: -manifests, +control plane:\n%s", d)
	}
}

// rolesAsInManifests verifies that the roles have the rules of the manifests.
func rolesAsInManifests(t *testing.T) {
	t.Helper()
	for _, r := range documents[rbacv1.ClusterRole](t, "ClusterRole", "provider.yaml", "provider-namespaces.yaml") {
		got := &rbacv1.ClusterRole{}
		if err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(&r), got); err != nil {
			t.Fatal(err)
		}
		if d := cmp.Diff(r.Rules, got.Rules); d != "" {
			t.Errorf("ClusterRole %s: -manifest, +plane:\n%s", r.Name, d)
		}
	}
	for _, r := range documents[rbacv1.Role](t, "Role", "provider.yaml", "provider-namespaces.yaml") {
		got := &rbacv1.Role{}
		if err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(&r), got); err != nil {
			t.Fatal(err)
		}
		if d := cmp.Diff(r.Rules, got.Rules); d != "" {
			t.Errorf("Role %s/%s: -manifest, +plane:\n%s", r.Namespace, r.Name, d)
		}
	}
}
