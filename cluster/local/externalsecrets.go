package local

import (
	"bytes"
	"context"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/openbao/openbao/api/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
	"github.com/ryuvia/provider-terdut/cluster/local/process"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
)

// externalSecretsName is the name of the controller's namespace and ServiceAccount.
const externalSecretsName = "external-secrets"

// externalSecretsRBAC has the namespace, the ServiceAccount and the roles of the controller.
//
//go:embed externalsecrets.yaml
var externalSecretsRBAC []byte

// externalSecretsCRDs are the kinds that the controller needs. The others cost start-up time.
var externalSecretsCRDs = []string{
	"clustersecretstores.external-secrets.io",
	"externalsecrets.external-secrets.io",
	"secretstores.external-secrets.io",
	"generatorstates.generators.external-secrets.io", // The controller lists them in each synchronisation.
}

// startExternalSecrets installs the CRDs of External Secrets and runs its controller.
func (p *Plane) startExternalSecrets(ctx context.Context) error {
	module, err := toolchain.ModuleDir(ctx, toolchain.ExternalSecretsModule)
	if err != nil {
		return err
	}
	bundle, err := os.ReadFile(filepath.Join(module, "deploy", "crds", "bundle.yaml"))
	if err != nil {
		return fmt.Errorf("cannot read CRDs of External Secrets: %w", err)
	}
	// The CRDs are selected as text, because parsing the whole bundle would take long.
	var docs [][]byte
	for doc := range bytes.SplitSeq(bundle, []byte("\n---\n")) {
		if slices.ContainsFunc(externalSecretsCRDs, func(name string) bool { return bytes.Contains(doc, []byte("\n  name: "+name+"\n")) }) {
			docs = append(docs, doc)
		}
	}
	if err := p.createCRDs(ctx, bytes.Join(docs, []byte("\n---\n"))); err != nil {
		return err
	}
	if err := p.Apply(ctx, externalSecretsRBAC); err != nil {
		return err
	}
	kubeconfig, err := p.ServiceAccountKubeconfig(ctx, externalSecretsName, externalSecretsName, nil)
	if err != nil {
		return err
	}
	metrics := process.FreeAddress()
	args := []string{
		"--metrics-addr=" + metrics, "--concurrent=4", "--enable-push-secret-reconciler=false",
		"--enable-cluster-push-secret-reconciler=false", "--enable-cluster-external-secret-reconciler=false",
	}
	// Newer versions have a liveness endpoint, whose default port only one control plane could use.
	help, _ := exec.CommandContext(ctx, p.bin[toolchain.ExternalSecrets], "--help").Output()
	if bytes.Contains(help, []byte("--live-addr")) {
		args = append(args, "--live-addr=127.0.0.1:0")
	}
	return p.serve(ctx, toolchain.ExternalSecrets, "http://"+metrics+"/metrics", []string{"KUBECONFIG=" + kubeconfig}, args...)
}

// createSecretStore creates the ClusterSecretStore "openbao", which reads the KV engine at
// openbao.Mount.
func (p *Plane) createSecretStore(ctx context.Context) error {
	const policy, secret = "external-secrets", "openbao-token"
	root := p.OpenBao.Root()
	rules := fmt.Sprintf("path %q { capabilities = [\"read\", \"list\"] }", openbao.Mount+"/*")
	if err := root.Sys().PutPolicyWithContext(ctx, policy, rules); err != nil {
		return fmt.Errorf("cannot write policy %q: %w", policy, err)
	}
	token, err := root.Auth().Token().CreateOrphanWithContext(ctx, &api.TokenCreateRequest{Policies: []string{policy}})
	if err != nil {
		return fmt.Errorf("cannot create token of External Secrets: %w", err)
	}
	return p.Create(ctx,
		&corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: externalSecretsName, Name: secret},
			StringData: map[string]string{"token": token.Auth.ClientToken},
		},
		&unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "external-secrets.io/v1",
			"kind":       "ClusterSecretStore",
			"metadata":   map[string]any{"name": "openbao"},
			"spec": map[string]any{"provider": map[string]any{"vault": map[string]any{
				"server":  p.OpenBao.Address,
				"path":    openbao.Mount,
				"version": "v2",
				"auth":    map[string]any{"tokenSecretRef": map[string]any{"namespace": externalSecretsName, "name": secret, "key": "token"}},
			}}},
		}},
	)
}
