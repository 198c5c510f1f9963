package toolchain

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// AssetsDirEnv is the variable with the folder of the control plane's executables. Envtest uses the
// same.
const AssetsDirEnv = "KUBEBUILDER_ASSETS"

// A version is a major and a minor version.
type version [2]int

var versionPattern = regexp.MustCompile(`\d+\.\d+`)

// A program describes how to find a supported version of a tool on this machine.
type program struct {
	name string
	// args make the program print its version.
	args string
	// oldest is the oldest supported version.
	oldest version
}

// find returns the path of the program in AssetsDirEnv or PATH, or "" if no version there is supported.
func (p program) find(ctx context.Context) string {
	for _, dir := range append([]string{os.Getenv(AssetsDirEnv)}, filepath.SplitList(os.Getenv("PATH"))...) {
		path, err := filepath.Abs(filepath.Join(dir, p.name))
		if dir == "" || err != nil {
			continue
		}
		out, err := exec.CommandContext(ctx, path, strings.Fields(p.args)...).CombinedOutput()
		var v version
		_, _ = fmt.Sscanf(versionPattern.FindString(string(out)), "%d.%d", &v[0], &v[1]) // No version counts as 0.0.
		if err == nil && slices.Compare(v[:], p.oldest[:]) >= 0 {
			return path
		}
	}
	return ""
}

// InstallOnce calls install to create a folder, unless an earlier call has succeeded. If several
// processes need the folder, one installs and the others wait.
func InstallOnce(ctx context.Context, dir string, install func() error) error {
	unlock, err := lock(ctx, dir+".lock")
	if err != nil {
		return err
	}
	defer unlock()

	done := filepath.Join(dir, "installed")
	if exists(done) {
		return nil
	}
	if err := os.RemoveAll(dir); err != nil {
		return fmt.Errorf("cannot remove an interrupted installation: %w", err)
	}
	if err := install(); err != nil {
		return err
	}
	return os.WriteFile(done, nil, 0o600)
}

// HasConda reports whether this machine can install packages of conda-forge.
func HasConda() bool {
	_, err := exec.LookPath("micromamba")
	return err == nil
}

// Conda installs packages of conda-forge, each NAME or NAME=VERSION, in a new folder.
func Conda(ctx context.Context, dir string, packages ...string) error {
	args := []string{"create", "--yes", "--quiet", "--prefix", dir, "--override-channels", "--channel", "conda-forge"}
	cmd := exec.CommandContext(ctx, "micromamba", append(args, packages...)...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot install %s from conda-forge: %w: %s", strings.Join(packages, ", "), err, out)
	}
	return nil
}
