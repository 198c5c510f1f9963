package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/ryuvia/provider-terdut/cluster/local/postgres"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

// manifest is the file that the commands apply.
const manifest = `apiVersion: terdut.ryuvia.com/v1alpha1
kind: Tenant
metadata:
  name: orders
spec: {}
`

// commands are the commands of the recording.
var commands = []string{
	"cat tenant.yaml",
	"kubectl -n shop apply -f tenant.yaml",
	"kubectl -n shop wait tenant/orders --for=condition=Ready --timeout=5m",
	"kubectl terdut psql -n shop orders -- -c 'SELECT current_user'",
	"kubectl terdut rotate -n shop orders",
	"kubectl terdut status -n shop",
}

// record runs the commands of the recording in the README, and writes them with their output to a
// file, as an animated SVG.
func record(ctx context.Context, p *product.Product, file string) error {
	if err := p.ApplyFile(ctx, "examples/tenant/namespace.yaml"); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(p.Dir, "tenant.yaml"), []byte(manifest), 0o600); err != nil {
		return err
	}
	env, err := environment(ctx, p)
	if err != nil {
		return err
	}
	var steps []step
	for _, command := range commands {
		script := command
		if strings.Contains(command, "--for=condition=Ready") {
			// The phase changes a moment after the condition. The recording does not show this wait.
			script += "; kubectl -n shop wait tenant/orders --for=jsonpath='{.status.phase}'=Ready --timeout=5m >/dev/null"
		}
		start := time.Now()
		bash := exec.CommandContext(ctx, "bash", "-euc", script)
		bash.Dir, bash.Env = p.Dir, env
		output, err := bash.CombinedOutput()
		if err != nil {
			return fmt.Errorf("cannot record %q: %w\n%s", command, err, output)
		}
		steps = append(steps, step{command: command, output: string(output), took: time.Since(start)})
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o750); err != nil {
		return err
	}
	return os.WriteFile(file, render(steps), 0o644)
}

// environment returns the variables of a shell with kubectl, its plugin and psql.
func environment(ctx context.Context, p *product.Product) ([]string, error) {
	bin, err := p.InstallKubectl(ctx, os.Stderr)
	if err != nil {
		return nil, err
	}
	postgresBin, err := postgres.Binaries(ctx, 0)
	if err != nil {
		return nil, err
	}
	path := strings.Join([]string{bin, postgresBin, os.Getenv("PATH")}, string(filepath.ListSeparator))
	return append(os.Environ(), "PATH="+path, "KUBECONFIG="+p.Kubeconfig, "PSQL_PAGER="), nil
}
