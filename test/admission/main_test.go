// Package admission tests the admission policies of the install manifests on an API server without
// controllers.
package admission

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis"
	"github.com/ryuvia/provider-terdut/cluster/local"
)

// waitTimeout bounds how long the API server may take to apply a change of policies or roles.
const waitTimeout = 4 * time.Minute

var (
	plane *local.Plane
	// admin has all permissions.
	admin client.Client
)

const (
	providerUser = "system:serviceaccount:" + local.SystemNamespace + ":provider-terdut"
	// developer has all permissions in the namespace shop.
	developer = "developer"
)

func TestMain(m *testing.M) {
	code, err := run(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

func run(m *testing.M) (int, error) {
	ctx := context.Background()
	var err error
	if plane, err = local.Start(ctx, local.Options{APIServerOnly: true, Progress: os.Stderr}); err != nil {
		return 1, err
	}
	defer plane.Stop()
	if admin, err = newClient(plane.Config()); err != nil {
		return 1, err
	}
	for _, name := range []string{local.SystemNamespace, "shop"} {
		if err := admin.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}); err != nil {
			return 1, fmt.Errorf("cannot create namespace: %w", err)
		}
	}
	if err := install(ctx); err != nil {
		return 1, err
	}
	b := &rbacv1.RoleBinding{ObjectMeta: inNamespace("shop", developer)}
	b.RoleRef = rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "cluster-admin"}
	b.Subjects = []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: developer}}
	if err := admin.Create(ctx, b); err != nil {
		return 1, fmt.Errorf("cannot create RoleBinding: %w", err)
	}
	return m.Run(), nil
}

// install applies the provider's kinds, and provider.yaml without the objects that belong to
// Crossplane.
func install(ctx context.Context) error {
	root := filepath.Join("..", "..", "package")
	files, err := filepath.Glob(filepath.Join(root, "crds", "*.yaml"))
	if err != nil {
		return fmt.Errorf("cannot list kinds: %w", err)
	}
	for _, f := range append(files, filepath.Join(root, "install", "provider.yaml")) {
		raw, err := os.ReadFile(f)
		if err != nil {
			return fmt.Errorf("cannot read manifest: %w", err)
		}
		for doc := range bytes.SplitSeq(raw, []byte("\n---\n")) {
			if bytes.Contains(doc, []byte("apiVersion: pkg.crossplane.io/")) {
				continue
			}
			if err := plane.Apply(ctx, doc); err != nil {
				return err
			}
		}
	}
	return nil
}

func newClient(cfg *rest.Config) (client.Client, error) {
	s := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, apis.AddToScheme} {
		if err := add(s); err != nil {
			return nil, fmt.Errorf("cannot build scheme: %w", err)
		}
	}
	c, err := client.New(cfg, client.Options{Scheme: s})
	if err != nil {
		return nil, fmt.Errorf("cannot create client: %w", err)
	}
	return c, nil
}

// as returns a client that is another user, with the permissions of groups.
func as(t *testing.T, user string, groups ...string) client.Client {
	t.Helper()
	cfg := plane.Config()
	cfg.Impersonate = rest.ImpersonationConfig{UserName: user, Groups: groups}
	c, err := newClient(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// apply applies a manifest of package/install in a namespace.
func apply(t *testing.T, file, ns string) {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join("..", "..", "package", "install", file))
	if err != nil {
		t.Fatal(err)
	}
	if ns != "" {
		raw = bytes.ReplaceAll(raw, []byte("\nmetadata:\n"), []byte("\nmetadata:\n  namespace: "+ns+"\n"))
	}
	if err := plane.Apply(t.Context(), raw); err != nil {
		t.Fatal(err)
	}
}

// create creates an object and deletes it when the test ends.
func create(t *testing.T, o client.Object) {
	t.Helper()
	if err := admin.Create(t.Context(), o); err != nil {
		t.Fatalf("cannot create %T: %v", o, err)
	}
	t.Cleanup(func() { remove(t, o) })
}

// remove deletes an object when the context of the test has ended.
func remove(t *testing.T, o client.Object) {
	t.Helper()
	if err := client.IgnoreNotFound(admin.Delete(context.Background(), o)); err != nil {
		t.Errorf("cannot delete %T: %v", o, err)
	}
}

func inNamespace(ns, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: ns, Name: name}
}

// eventually repeats a check until it succeeds.
func eventually(t *testing.T, what string, check func() error) {
	t.Helper()
	for deadline := time.Now().Add(waitTimeout); ; time.Sleep(100 * time.Millisecond) {
		err := check()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("waited for %s: %v", what, err)
		}
	}
}

func refusedBy(policy string, err error) bool {
	return err != nil && strings.Contains(err.Error(), policy)
}

// awaitPolicies waits until the API server enforces the policies of provider.yaml.
func awaitPolicies(t *testing.T) {
	t.Helper()
	for policy, write := range map[string]func() error{
		"provider-terdut-writes": func() error {
			probe := &corev1.ConfigMap{ObjectMeta: inNamespace("shop", "probe")}
			return as(t, providerUser, "system:masters").Create(t.Context(), probe, client.DryRunAll)
		},
		"provider-terdut-cluster-provider-configs": func() error {
			return as(t, developer).Create(t.Context(), newDatabase(), client.DryRunAll)
		},
	} {
		eventually(t, "the policy "+policy, func() error {
			if err := write(); !refusedBy(policy, err) {
				return fmt.Errorf("it did not refuse a write: %w", err)
			}
			return nil
		})
	}
}
