// Package toolchain provides the programs of the local control plane. It uses a program of this machine
// if its version is supported, then a package of conda-forge, and otherwise builds it from Go modules.
//
// Each tool is built from a tool module: a Go module in cluster/tools that pins its version. A tool is
// rebuilt only if that module, the link flags, the Go version or the platform change. If several
// processes need the same tool, one builds it and the others wait.
package toolchain

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"
)

// CacheDirEnv is the environment variable with the cache folder. The default is provider-terdut in
// os.UserCacheDir.
const CacheDirEnv = "TERDUT_CACHE_DIR"

// Binary returns the path of a tool and builds it if it is missing. It reports no progress.
func Binary(ctx context.Context, name string) (string, error) {
	paths, err := Ensure(ctx, []string{name}, io.Discard)
	return paths[name], err
}

// Ensure returns the path of each named tool. It installs or builds the missing ones.
func Ensure(ctx context.Context, names []string, progress io.Writer) (map[string]string, error) {
	b, err := newBuilder(ctx, progress)
	if err != nil {
		return nil, err
	}
	return b.ensure(ctx, tools, names)
}

// Prepare builds what the local control plane runs and compiles this repository's own programs, so
// that the next commands have nothing to wait for. It reports each step and an estimate of the time
// that is left.
func Prepare(ctx context.Context, progress io.Writer) error {
	b, err := newBuilder(ctx, progress)
	if err != nil {
		return err
	}
	_, steps, err := b.plan(ctx, tools, Plane)
	if err != nil {
		return err
	}
	// The product comes first, so that a mistake in it is reported before the long builds.
	product := step{name: "the product", cost: productCost, run: func(ctx context.Context) error {
		// "go list -export" compiles the packages but skips linking, which would take 20 seconds.
		root := filepath.Join(b.modules, "..", "..")
		_, err := goCommand(ctx, root, append([]string{"list", "-export", "-f={{.Name}}"}, programs...)...)
		return err
	}}
	return run(ctx, progress, append([]step{product}, steps...))
}

// programs are the packages of this repository that a started control plane runs. One go command
// compiles them all, so that their common dependencies are compiled once.
var programs = []string{"./cmd/provider", "./functions/...", "./test/terdutserver/...", "./cluster/local/cmd/run"}

// productCost is how long the programs take to compile on two cores with an empty cache.
const productCost = 5 * time.Minute

func newBuilder(ctx context.Context, progress io.Writer) (builder, error) {
	root, err := Root(ctx)
	if err != nil {
		return builder{}, err
	}
	cache, err := CacheDir()
	if err != nil {
		return builder{}, err
	}
	return builder{modules: filepath.Join(root, "cluster", "tools"), cache: filepath.Join(cache, "toolchain"), progress: progress}, nil
}

// CacheDir returns the cache folder of this project. It is safe to delete.
func CacheDir() (string, error) {
	if d := os.Getenv(CacheDirEnv); d != "" {
		return filepath.Abs(d)
	}
	d, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("cannot find the user's cache folder, set %s: %w", CacheDirEnv, err)
	}
	return filepath.Join(d, "provider-terdut"), nil
}

// ModuleDir returns the folder of a Go module in the module cache. The version is that of the
// tools, so its CRDs and charts match the executables.
func ModuleDir(ctx context.Context, module string) (string, error) {
	toolModule, ok := moduleOf[module]
	if !ok {
		return "", fmt.Errorf("cannot find module %q: no tool module requires it", module)
	}
	root, err := Root(ctx)
	if err != nil {
		return "", err
	}
	return downloadModule(ctx, filepath.Join(root, "cluster", "tools", toolModule), module)
}

// downloadModule downloads a module in the version that the module in dir requires, and returns its
// folder.
func downloadModule(ctx context.Context, dir, module string) (string, error) {
	out, err := goCommand(ctx, dir, "mod", "download", "-json", module)
	if err != nil {
		return "", fmt.Errorf("cannot download module %q: %w", module, err)
	}
	var m struct{ Dir string }
	if err := json.Unmarshal(out, &m); err != nil {
		return "", fmt.Errorf("cannot parse output of go mod download for %q: %w", module, err)
	}
	return m.Dir, nil
}

// Root returns the root folder of this repository: that of the module in the working directory.
func Root(ctx context.Context) (string, error) {
	out, err := goCommand(ctx, ".", "env", "GOMOD")
	if err != nil {
		return "", fmt.Errorf("cannot find the module's root: %w", err)
	}
	return filepath.Dir(strings.TrimSpace(string(out))), nil
}

// goCommand runs the go command for the platform of this machine and returns its output.
func goCommand(ctx context.Context, dir string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = dir
	// With the default of GOGC, the compiler spends much of its time on garbage collection.
	cmd.Env = append(os.Environ(), "GOGC=400", "CGO_ENABLED=0", "GOWORK=off", "GOOS="+runtime.GOOS, "GOARCH="+runtime.GOARCH)
	// After an interrupt, the go command removes its temporary folder.
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 10 * time.Second
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s in %s: %w\n%s", args[0], dir, err, bytes.TrimSpace(stderr.Bytes()))
	}
	return out, nil
}
