package toolchain

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

// A builder builds tools into a cache folder. A tool module is a Go module that pins the versions of
// some tools.
type builder struct {
	modules  string // The folder with the tool modules.
	cache    string
	progress io.Writer
}

// ensure returns the path of each named tool and builds the missing ones.
func (b builder) ensure(ctx context.Context, tools map[string]tool, names []string) (map[string]string, error) {
	paths, steps, err := b.plan(ctx, tools, names)
	if err != nil {
		return nil, err
	}
	return paths, run(ctx, b.progress, steps)
}

// plan returns the path of each named tool, and the steps that build the missing ones. It installs tools
// from conda-forge itself, without a step. The tools of a module share most code, so they share a step.
func (b builder) plan(ctx context.Context, tools map[string]tool, names []string) (map[string]string, []step, error) {
	paths := make(map[string]string, len(names))
	missing := map[string][]string{} // The tools to build, by module.
	var moduleOrder []string         // The keys of missing, in the order of names.
	for _, name := range names {
		t, ok := tools[name]
		if !ok {
			return nil, nil, fmt.Errorf("cannot build %q: there is no such tool", name)
		}
		if path, ok := b.findOrInstall(ctx, t); ok {
			paths[name] = path
			continue
		}
		hash, err := b.hash(ctx, t)
		if err != nil {
			return nil, nil, fmt.Errorf("cannot hash tool module %q: %w", t.module, err)
		}
		paths[name] = filepath.Join(b.cache, hash, name)
		if !exists(paths[name]) {
			if !slices.Contains(moduleOrder, t.module) {
				moduleOrder = append(moduleOrder, t.module)
			}
			missing[t.module] = append(missing[t.module], name)
		}
	}
	steps := make([]step, 0, len(moduleOrder))
	for _, m := range moduleOrder {
		s := step{name: strings.Join(missing[m], ", ")}
		for _, name := range missing[m] {
			s.cost += tools[name].cost
		}
		s.run = func(ctx context.Context) error { return b.build(ctx, tools, paths, missing[m]) }
		steps = append(steps, s)
	}
	return paths, steps, nil
}

// findOrInstall returns the path of a tool that this machine has, or installs the tool from
// conda-forge. It returns false if the tool must be built.
func (b builder) findOrInstall(ctx context.Context, t tool) (string, bool) {
	for _, p := range t.installed {
		if path := p.find(ctx); path != "" {
			_, _ = fmt.Fprintf(b.progress, "Using the installed %s\n", path)
			return path, true
		}
	}
	if t.conda == "" || !HasConda() {
		return "", false
	}
	dir := filepath.Join(b.cache, strings.ReplaceAll(t.conda, "=", "-"))
	if err := InstallOnce(ctx, dir, func() error {
		_, _ = fmt.Fprintf(b.progress, "Installing %s from conda-forge\n", t.conda)
		return Conda(ctx, dir, t.conda)
	}); err != nil {
		_, _ = fmt.Fprintln(b.progress, err) // This is not fatal, because the tool can be built.
		return "", false
	}
	condaProgram := t.installed[len(t.installed)-1]
	return filepath.Join(dir, "bin", condaProgram.name), true
}

// hash returns a hash of everything that changes the tools of a module.
func (b builder) hash(ctx context.Context, t tool) (string, error) {
	dir := filepath.Join(b.modules, t.module)
	version, err := goCommand(ctx, dir, "env", "GOVERSION")
	if err != nil {
		return "", err
	}
	h := sha256.New()
	_, _ = fmt.Fprintf(h, "%s/%s %s%s\n", runtime.GOOS, runtime.GOARCH, version, linkFlags) // Writing to a hash never fails.
	if t.omit != nil {
		_, _ = fmt.Fprintln(h, *t.omit)
	}

	files := []string{filepath.Join(dir, "go.mod"), filepath.Join(dir, "go.sum")}
	err = filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err == nil && !d.IsDir() && filepath.Ext(path) == ".go" {
			files = append(files, path)
		}
		return err
	})
	if err != nil {
		return "", err
	}
	for _, f := range files {
		data, err := os.ReadFile(f)
		if err != nil {
			return "", err
		}
		_, _ = fmt.Fprintf(h, "%s %d\n%s\n", filepath.Base(f), len(data), data)
	}
	return hex.EncodeToString(h.Sum(nil))[:16], nil
}

// build builds tools of one module. It skips tools that another process built while this one
// waited.
func (b builder) build(ctx context.Context, tools map[string]tool, paths map[string]string, names []string) error {
	folder := filepath.Dir(paths[names[0]]) // The tools of a module share one cache folder.
	unlock, err := lock(ctx, filepath.Join(folder, ".lock"))
	if err != nil {
		return err
	}
	defer unlock()
	if names = slices.DeleteFunc(names, func(name string) bool { return exists(paths[name]) }); len(names) == 0 {
		return nil
	}

	tmp, err := os.MkdirTemp(folder, "new")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp) // Best-effort cleanup.
	args := []string{"build", "-trimpath", "-buildvcs=false", "-ldflags", linkFlags, "-o", tmp}
	for _, name := range names {
		args = append(args, tools[name].pkg)
	}
	t := tools[names[0]]
	dir := filepath.Join(b.modules, t.module)
	if t.omit != nil { // Build from a copy of the module without the omitted files.
		source := filepath.Join(tmp, "source")
		if err := t.omit.prepare(ctx, dir, source); err != nil {
			return err
		}
		dir = source
	}
	if _, err := goCommand(ctx, dir, args...); err != nil {
		return err
	}
	for _, name := range names {
		if err := os.Rename(filepath.Join(tmp, cmp.Or(tools[name].output, name)), paths[name]); err != nil {
			return err
		}
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// lock waits for an exclusive lock. The kernel releases it when this process ends.
func lock(ctx context.Context, path string) (unlock func(), err error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	if err := process.Poll(ctx, func(context.Context) error {
		return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	}); err != nil {
		_ = f.Close()
		return nil, fmt.Errorf("cannot lock %s: %w", path, errors.Join(ctx.Err(), err))
	}
	return func() { _ = f.Close() }, nil
}
