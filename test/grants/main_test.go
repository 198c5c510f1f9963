// Package grants tests the provider with the flags for clusters with untrusted users:
// --secret-authorization=grants, --metrics-secure and --leader-election. It has its own control
// plane with an audit log.
package grants

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

// providerUser is the user name of the provider's ServiceAccount.
const providerUser = "system:serviceaccount:" + local.SystemNamespace + ":provider-terdut"

// auditPolicy logs all requests of the provider for Secrets. For lists it also logs the response,
// because the test needs its kind.
const auditPolicy = `
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- level: RequestResponse
  users: ["` + providerUser + `"]
  verbs: [list]
  resources: [{group: "", resources: [secrets]}]
- level: Metadata
  users: ["` + providerUser + `"]
  resources: [{group: "", resources: [secrets]}]
- level: None
`

var (
	p        onplane.Product
	auditLog string
	// certificates is the directory with the TLS certificate that Crossplane creates for the
	// provider.
	certificates string
)

func TestMain(m *testing.M) {
	os.Exit(onplane.Tests{Name: "grants", Options: options, Started: func(started onplane.Product) { p = started }}.Run(m))
}

func options(dir string) (product.Options, error) {
	plane, policy := filepath.Join(dir, "plane"), filepath.Join(dir, "audit.yaml")
	certificates = filepath.Join(plane, "packages", "tls", "ryuvia-provider-terdut-tls-server")
	auditLog = filepath.Join(dir, "audit.log")
	if err := os.WriteFile(policy, []byte(auditPolicy), 0o600); err != nil {
		return product.Options{}, fmt.Errorf("cannot write audit policy: %w", err)
	}
	return product.Options{
		Plane: local.Options{
			Dir:           plane,
			APIServerArgs: []string{"--audit-policy-file=" + policy, "--audit-log-path=" + auditLog, "--audit-log-mode=blocking"},
		},
		ProviderArgs: []string{
			"--poll-interval=2s", "--secret-authorization=grants", "--contract-metrics", "--leader-election",
			"--metrics-secure", "--metrics-cert-dir=" + certificates,
		},
	}, nil
}
