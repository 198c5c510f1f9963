// Package render shows what composite resources become, without a cluster. It runs the Crossplane
// CLI with the files of a release and the composition functions of this repository.
package render

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/ryuvia/provider-terdut/cluster/images"
	"github.com/ryuvia/provider-terdut/cluster/local/process"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
	"github.com/ryuvia/provider-terdut/cluster/release"
)

// functionOf maps each composite kind to its function, as the name of a folder in functions/.
var functionOf = map[string]string{"Tenant": "tenant", "SecretContract": "secretcontract", "TerdutServer": "terdutserver", "TerdutTeam": "terdutserver"}

// A Renderer renders composite resources, one at a time. Its functions run until Close.
type Renderer struct {
	root  string
	tools map[string]string
	log   io.Writer
	// dir is the working directory of the CLI.
	dir string
	// addresses of the running functions by name.
	addresses map[string]string
	processes []*process.Process
}

// Start returns a Renderer. It builds the tools that are missing, and writes the Compositions and
// schemas to a temporary folder. The log receives progress and warnings.
func Start(ctx context.Context, log io.Writer) (r *Renderer, err error) {
	r = &Renderer{log: log, addresses: map[string]string{}}
	if r.root, err = toolchain.Root(ctx); err != nil {
		return nil, err
	}
	if r.tools, err = toolchain.Ensure(ctx, []string{toolchain.Crossplane, toolchain.CrossplaneCLI}, log); err != nil {
		return nil, err
	}
	files, err := release.RenderFiles(r.root, images.Repository, "v0.0.0", images.Packages())
	if err != nil {
		return nil, err
	}
	if r.dir, err = os.MkdirTemp("", "terdut-render-"); err != nil {
		return nil, fmt.Errorf("cannot create temporary folder: %w", err)
	}
	if err := process.WriteFiles(r.dir, files); err != nil {
		return nil, errors.Join(err, os.RemoveAll(r.dir))
	}
	return r, nil
}

// Close stops the functions.
func (r *Renderer) Close() {
	for _, p := range r.processes {
		p.Stop()
	}
	_ = os.RemoveAll(r.dir) // Best effort.
}

// Step runs "crossplane render" once for a file with one composite resource. It returns that
// resource and its composed resources as YAML.
func (r *Renderer) Step(ctx context.Context, kind, file string, flags ...string) ([]byte, error) {
	address, err := r.startFunction(ctx, functionOf[kind])
	if err != nil {
		return nil, err
	}
	kind = strings.ToLower(kind)
	return r.crossplane(ctx, append([]string{
		"render", file, kind + "-composition.yaml", "functions.yaml", "--xrd=" + kind + "-xrd.yaml",
		"--crossplane-binary=" + r.tools[toolchain.Crossplane],
		"--function-annotations=render.crossplane.io/runtime=Development",
		"--function-annotations=render.crossplane.io/runtime-development-target=" + address,
	}, flags...)...)
}

// crossplane runs the CLI.
func (r *Renderer) crossplane(ctx context.Context, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, r.tools[toolchain.CrossplaneCLI], args...)
	cmd.Dir, cmd.Env, cmd.Stderr = r.dir, []string{"HOME=" + r.dir, "PATH=" + os.Getenv("PATH")}, &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s%s (%w)", out, bytes.TrimSpace(stderr.Bytes()), err)
	}
	return out, nil
}

// startFunction builds and starts a function unless it runs, and returns its address.
func (r *Renderer) startFunction(ctx context.Context, name string) (string, error) {
	if address, ok := r.addresses[name]; ok {
		return address, nil
	}
	binary, err := images.Local(r.root).Binary(ctx, images.Package{Name: "function-" + name, Main: "functions/" + name})
	if err != nil {
		return "", err
	}
	address := process.FreeAddress()
	p, err := process.Start(process.Spec{
		Name: name, Path: binary, Dir: r.dir, LogFile: filepath.Join(r.dir, name+".log"),
		Args: []string{"--insecure", "--address=" + address, "--metrics-address="},
	})
	if err != nil {
		return "", err
	}
	r.processes = append(r.processes, p)
	if err := p.WaitForPort(ctx, address); err != nil {
		return "", err
	}
	r.addresses[name] = address
	return address, nil
}
