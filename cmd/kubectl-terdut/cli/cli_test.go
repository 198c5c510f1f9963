package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// now is the time in all tests.
var now = time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)

// kubeconfig selects a cluster that tests never connect to.
const kubeconfig = `
apiVersion: v1
kind: Config
clusters:
- {name: test, cluster: {server: "https://127.0.0.1:1"}}
contexts:
- {name: test, context: {cluster: test, namespace: shop}}
current-context: test
`

// run runs a command like a user, and returns its exit code, output and errors. The client
// is that of the cluster.
func run(t *testing.T, kube client.Client, in string, args ...string) (code int, out, errs string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "config")
	if err := os.WriteFile(file, []byte(kubeconfig), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("KUBECONFIG", file)
	stdout, stderr := &bytes.Buffer{}, &bytes.Buffer{}
	e := Environment{
		In: strings.NewReader(in), Out: stdout, ErrOut: stderr,
		Now:    func() time.Time { return now },
		Client: func(*rest.Config) (client.Client, error) { return kube, nil },
	}
	return Run(t.Context(), e, args), stdout.String(), stderr.String()
}
