package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	certutil "k8s.io/client-go/util/cert"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	pkgv1 "github.com/crossplane/crossplane/apis/v2/pkg/v1"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
)

// TestPackageProtection verifies that Crossplane refuses to delete the packages in
// package/install/protection.yaml. Only here Crossplane runs with its webhooks, because the API
// server of the local control plane cannot reach Services.
func TestPackageProtection(t *testing.T) {
	hook, args := usageWebhook(t)
	t.Cleanup(func() {
		if err := p.RestartCrossplane(context.Background(), crossplaneArgs...); err != nil {
			t.Error(err)
		}
	})
	if err := p.RestartCrossplane(t.Context(), append(args, crossplaneArgs...)...); err != nil {
		t.Fatal(err)
	}
	create(t, hook)
	defer remove(t, hook)
	if err := p.ApplyFile(t.Context(), "package/install/protection.yaml"); err != nil {
		t.Fatal(err)
	}
	packages := []client.Object{&pkgv1.Provider{ObjectMeta: metav1.ObjectMeta{Name: product.Dependency(product.Provider)}}}
	if flavour != product.FlavourClaims {
		packages = append(packages, &pkgv1.Configuration{ObjectMeta: metav1.ObjectMeta{Name: product.Configuration}})
	}
	for _, o := range packages {
		eventually(t, "Crossplane to protect "+o.GetName(), func(ctx context.Context) error {
			err := p.Client.Delete(ctx, o, client.DryRunAll)
			if err == nil {
				return errors.New("it can be deleted")
			}
			if !strings.Contains(err.Error(), "docs/operations/uninstall.md") {
				return fmt.Errorf("unexpected error: %w", err)
			}
			return nil
		})
	}

	for _, name := range []string{"provider-terdut", "configuration-terdut"} {
		usage := &unstructured.Unstructured{}
		usage.SetGroupVersionKind(schema.GroupVersionKind{Group: "protection.crossplane.io", Version: "v1beta1", Kind: "ClusterUsage"})
		usage.SetName(name)
		remove(t, usage)
	}
	for _, o := range packages {
		eventually(t, "Crossplane not to protect "+o.GetName()+" any more", func(ctx context.Context) error {
			return p.Client.Delete(ctx, o, client.DryRunAll)
		})
	}
}

// usageWebhook returns Crossplane's webhook for usages with a loopback address, and the
// flags with which Crossplane serves it there.
func usageWebhook(t *testing.T) (*admissionv1.ValidatingWebhookConfiguration, []string) {
	t.Helper()
	module, err := toolchain.ModuleDir(t.Context(), toolchain.CrossplaneModule)
	if err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(filepath.Join(module, "cluster", "webhookconfigurations", "usage.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	hook := &admissionv1.ValidatingWebhookConfiguration{}
	if err := yaml.Unmarshal(b, hook); err != nil {
		t.Fatal(err)
	}
	port := process.FreePort()
	cert, key, err := certutil.GenerateSelfSignedCertKey("127.0.0.1", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, b := range map[string][]byte{"tls.crt": cert, "tls.key": key} {
		if err := os.WriteFile(filepath.Join(dir, name), b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for i := range hook.Webhooks {
		c := &hook.Webhooks[i].ClientConfig
		*c = admissionv1.WebhookClientConfig{URL: ptr.To(fmt.Sprintf("https://127.0.0.1:%d%s", port, *c.Service.Path)), CABundle: cert}
	}
	return hook, []string{"--enable-webhooks", fmt.Sprintf("--webhook-port=%d", port), "--tls-server-certs-dir=" + dir}
}
