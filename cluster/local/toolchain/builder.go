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
	"time"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

// A builder builds tools into a cache folder. A tool module is a Go module that pins the versions of
// some tools.
type builder struct {
	modules  string // The folder with the tool modules.
	cache    string
	progress io.Writer
}

// A batch has the missing tools that belong in one cache folder. They share most code, so one go
// command builds them all.
type batch struct {
	// folder is named after the hash of module and omit, so these are the same for all its tools.
	folder string
	module string
	omit   *omission
	tools  []namedTool
}

type namedTool struct {
	tool
	name string // Also the name of the executable in the cache folder.
}

// ensure returns the path of each named tool and builds the missing ones.
func (b builder) ensure(ctx context.Context, tools map[string]tool, names []string) (map[string]string, error) {
	paths, steps, err := b.plan(ctx, tools, names)
	if err != nil {
		return nil, err
	}
	return paths, run(ctx, b.progress, steps)
}

// plan returns the path of each named tool, and the steps that build the missing ones. Tools from
// conda-forge need no step, because plan installs them at once.
func (b builder) plan(ctx context.Context, tools map[string]tool, names []string) (map[string]string, []step, error) {
	paths := make(map[string]string, len(names))
	var missing []batch
	for _, name := range names {
		t, ok := tools[name]
		if !ok {
			return nil, nil, fmt.Errorf("cannot build %q: there is no such tool", name)
		}
		if path, ok := b.findOrInstall(ctx, t); ok {
			paths[name] = path
			continue
		}
		hash, err := b.hash(ctx, t.module, t.omit)
		if err != nil {
			return nil, nil, fmt.Errorf("cannot hash tool module %q: %w", t.module, err)
		}
		folder := filepath.Join(b.cache, hash)
		paths[name] = filepath.Join(folder, name)
		if !exists(paths[name]) {
			missing = addToBatch(missing, folder, namedTool{tool: t, name: name})
		}
	}
	return paths, b.buildSteps(missing), nil
}

// addToBatch adds a tool to the batch of its cache folder, or appends a new batch.
func addToBatch(batches []batch, folder string, t namedTool) []batch {
	for i := range batches {
		if batches[i].folder == folder {
			batches[i].tools = append(batches[i].tools, t)
			return batches
		}
	}
	return append(batches, batch{folder: folder, module: t.module, omit: t.omit, tools: []namedTool{t}})
}

// buildSteps returns one step for each batch.
func (b builder) buildSteps(batches []batch) []step {
	var steps []step
	for _, batch := range batches {
		var names []string
		var cost time.Duration
		for _, t := range batch.tools {
			names = append(names, t.name)
			cost += t.cost
		}
		build := func(ctx context.Context) error { return b.build(ctx, batch) }
		steps = append(steps, step{name: strings.Join(names, ", "), cost: cost, run: build})
	}
	return steps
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
	condaProgram := t.installed[len(t.installed)-1] // By convention, the package provides the last program.
	return filepath.Join(dir, "bin", condaProgram.name), true
}

// hash returns a hash of everything that changes the tools of a module. omit has the source files
// that the build leaves out, or is nil.
func (b builder) hash(ctx context.Context, module string, omit *omission) (string, error) {
	dir := filepath.Join(b.modules, module)
	version, err := goCommand(ctx, dir, "env", "GOVERSION")
	if err != nil {
		return "", err
	}
	h := sha256.New()
	_, _ = fmt.Fprintf(h, "%s/%s %s%s\n", runtime.GOOS, runtime.GOARCH, version, linkFlags) // Writing to a hash never fails.
	if omit != nil {
		_, _ = fmt.Fprintln(h, *omit)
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

// build builds the tools of a batch in a temporary folder, and then moves them to the cache folder.
func (b builder) build(ctx context.Context, batch batch) error {
	unlock, err := lock(ctx, filepath.Join(batch.folder, ".lock"))
	if err != nil {
		return err
	}
	defer unlock()
	// Another process can have built tools while this one waited for the lock.
	missing := slices.DeleteFunc(batch.tools, func(t namedTool) bool { return exists(filepath.Join(batch.folder, t.name)) })
	if len(missing) == 0 {
		return nil
	}

	tmp, err := os.MkdirTemp(batch.folder, "new")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp) // Best-effort cleanup.
	args := []string{"build", "-trimpath", "-buildvcs=false", "-ldflags", linkFlags, "-o", tmp}
	for _, t := range missing {
		args = append(args, t.pkg)
	}
	dir := filepath.Join(b.modules, batch.module)
	if batch.omit != nil { // Build from a copy of the module without the omitted files.
		source := filepath.Join(tmp, "source")
		if err := batch.omit.prepare(ctx, dir, source); err != nil {
			return err
		}
		dir = source
	}
	if _, err := goCommand(ctx, dir, args...); err != nil {
		return err
	}
	for _, t := range missing {
		built := filepath.Join(tmp, cmp.Or(t.output, t.name))
		if err := os.Rename(built, filepath.Join(batch.folder, t.name)); err != nil {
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
