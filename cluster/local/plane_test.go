package local

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
)

// TestPlane starts a control plane, tests its components and stops it.
func TestPlane(t *testing.T) {
	ctx := t.Context()
	dir := filepath.Join(t.TempDir(), "plane")
	var progress bytes.Buffer
	p, err := Start(ctx, Options{Dir: dir, Progress: &progress})
	if err != nil {
		t.Fatalf("Start(...): %v", err)
	}
	defer p.Stop()
	t.Logf("progress:\n%s", &progress)

	t.Run("CrossplaneIsNotAdmin", func(t *testing.T) { testRoles(ctx, t, p) })
	t.Run("ExternalSecretSyncs", func(t *testing.T) { testExternalSecret(ctx, t, p) })
	t.Run("Restart", func(t *testing.T) {
		if err := p.Restart(toolchain.ExternalSecrets); err != nil {
			t.Errorf("Restart(...): %v", err)
		}
		if err := p.RestartCrossplane(ctx); err != nil {
			t.Errorf("RestartCrossplane(...): %v", err)
		}
	})

	p.Stop()
	p.Stop()
	wantStopped(t, dir)
	if _, err := os.Stat(dir); !os.IsNotExist(err) {
		t.Errorf("os.Stat(%s) after Stop(): want no folder, got error %v", dir, err)
	}
}

func TestStartFails(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "plane")
	// Crossplane ends when only some of the processes are running.
	_, err := Start(t.Context(), Options{Dir: dir, CrossplaneArgs: []string{"--no-such-flag"}})
	if err == nil {
		t.Fatal("Start(...): want an error for an unknown flag")
	}
	logs := filepath.Join(dir, "logs")
	if !strings.Contains(err.Error(), logs) {
		t.Errorf("Start(...): want an error that names the logs in %s, got %v", logs, err)
	}
	if _, err := os.Stat(filepath.Join(logs, "crossplane.log")); err != nil {
		t.Errorf("the log that the error names is missing: %v", err)
	}
	wantStopped(t, dir)

	if _, err := Start(t.Context(), Options{Dir: dir}); err == nil {
		t.Error("Start(...): want an error for a folder that is not empty")
	}
}

// TestStartInterrupted verifies that nothing is left after an interrupt.
func TestStartInterrupted(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "plane")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	_, err := Start(ctx, Options{Dir: dir, APIServerOnly: true, Progress: writerFunc(func(line []byte) {
		if bytes.Contains(line, []byte("etcd is ready")) {
			cancel()
		}
	})})
	if err == nil {
		t.Fatal("Start(...): want an error after the context was cancelled")
	}
	wantStopped(t, dir)
	if _, err := os.Stat(dir); !os.IsNotExist(err) {
		t.Errorf("os.Stat(%s): want no folder, got error %v", dir, err)
	}
}

// testRoles verifies the permissions of Crossplane's ServiceAccount.
func testRoles(ctx context.Context, t *testing.T, p *Plane) {
	cfg, err := p.ServiceAccountConfig(ctx, SystemNamespace, crossplaneName)
	if err != nil {
		t.Fatal(err)
	}
	c, err := client.New(cfg, client.Options{Scheme: clientgoscheme.Scheme})
	if err != nil {
		t.Fatal(err)
	}
	cases := map[string]struct {
		reason string
		attrs  authorizationv1.ResourceAttributes
		want   bool
	}{
		"Secrets": {
			reason: "The chart allows Crossplane to read Secrets.",
			attrs:  authorizationv1.ResourceAttributes{Verb: "get", Resource: "secrets", Namespace: "default"},
			want:   true,
		},
		"ExternalSecrets": {
			reason: "Crossplane needs additional roles to compose other kinds.",
			attrs:  authorizationv1.ResourceAttributes{Verb: "create", Group: "external-secrets.io", Resource: "externalsecrets", Namespace: "default"},
		},
		"ClusterRoles": {
			reason: "Only the RBAC manager can write roles.",
			attrs:  authorizationv1.ResourceAttributes{Verb: "create", Group: "rbac.authorization.k8s.io", Resource: "clusterroles"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			review := &authorizationv1.SelfSubjectAccessReview{
				Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &tc.attrs},
			}
			if err := c.Create(ctx, review); err != nil {
				t.Fatal(err)
			}
			if review.Status.Allowed != tc.want {
				t.Errorf("\n%s\nallowed: want %t, got %t", tc.reason, tc.want, review.Status.Allowed)
			}
		})
	}
}

// testExternalSecret verifies that the External Secrets controller writes a Secret, and sets the
// status that functions/internal/delivery reads: status.binding names the Secret, unless the KV secret
// has no keys.
func testExternalSecret(ctx context.Context, t *testing.T, p *Plane) {
	for path, data := range map[string]map[string]any{"a/greeting": {"text": "hello"}, "a/empty": {}} {
		if _, err := p.OpenBao.Root().KVv2(openbao.Mount).Put(ctx, path, data); err != nil {
			t.Fatal(err)
		}
	}
	apply(ctx, t, p, `
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: {name: greeting, namespace: default}
spec:
  secretStoreRef: {kind: ClusterSecretStore, name: openbao}
  data: [{secretKey: text, remoteRef: {key: a/greeting, property: text}}]
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: {name: empty, namespace: default}
spec:
  secretStoreRef: {kind: ClusterSecretStore, name: openbao}
  dataFrom: [{extract: {key: a/empty}}]
`)
	for name, want := range map[string]string{"greeting": "greeting", "empty": ""} {
		waitForCondition(ctx, t, p, "external-secrets.io/v1", "ExternalSecret", "default", name, "Ready")
		es := &unstructured.Unstructured{}
		es.SetAPIVersion("external-secrets.io/v1")
		es.SetKind("ExternalSecret")
		if err := p.client.Get(ctx, client.ObjectKey{Namespace: "default", Name: name}, es); err != nil {
			t.Fatal(err)
		}
		if got, _, _ := unstructured.NestedString(es.Object, "status", "binding", "name"); got != want {
			t.Errorf("status.binding.name of ExternalSecret %s: want %q, got %q", name, want, got)
		}
	}
	if err := p.client.Get(ctx, client.ObjectKey{Namespace: "default", Name: "greeting"}, &corev1.Secret{}); err != nil {
		t.Error(err)
	}
}
