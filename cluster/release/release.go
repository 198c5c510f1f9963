// Package release builds the files of a release: packages for each platform, a software bill of
// materials for each program, an install manifest for each Configuration, provenance and checksums.
//
// It builds a commit, not the working tree. The same commit and tags, compiled with the same
// version of Go, always produce the same files.
package release

import (
	"bytes"
	"context"
	"debug/buildinfo"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/ryuvia/provider-terdut/cluster/images"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// Options of a release.
type Options struct {
	// Source is the root of the repository.
	Source string
	// Output is the folder for releases. Each has its own folder, named by the version, which is
	// replaced.
	Output string
	// Platforms of the packages, in the order of their images in an index.
	Platforms []v1.Platform
	// Registry is the host and path from which clusters pull the packages, for example
	// registry.example.org/mirror. The default is images.Repository. It changes only the install
	// manifests and functions.yaml.
	Registry string
	// Packages to build.
	Packages []images.Package
	// Plugin is the kubectl plugin.
	Plugin images.Package
	// PluginPlatforms are the platforms of the plugin.
	PluginPlatforms []v1.Platform
	// Progress receives a line for each step.
	Progress io.Writer
}

func (o *Options) validate() error {
	if len(o.Platforms) == 0 {
		return errors.New("cannot build for no platform: name at least one, for example linux/amd64")
	}
	for i, p := range o.Platforms {
		hasOtherFields := !p.Equals(v1.Platform{OS: p.OS, Architecture: p.Architecture})
		if hasOtherFields || p.OS == "" || p.Architecture == "" {
			return fmt.Errorf("cannot build for platform %q: name only operating system and architecture, for example linux/amd64", p.String())
		}
		if slices.ContainsFunc(o.Platforms[:i], p.Equals) {
			return fmt.Errorf("cannot build for platform %q twice", p.String())
		}
	}
	// The error does not quote the registry, which could contain a password.
	_, err := name.NewRepository(strings.TrimSuffix(o.Registry, "/")+"/package", name.StrictValidation)
	if err != nil || strings.Contains(o.Registry, "//") {
		return errors.New("cannot use the registry: name only host and path, for example registry.example.org/mirror")
	}
	return nil
}

// A builder builds one release in a temporary folder.
type builder struct {
	Options

	commit Commit
	// Folders for the files of the commit, for compiled programs, and for the files of the release.
	checkout, cache, out string
	// goVersion compiled the programs. compile sets it, and writeProvenance reports it.
	goVersion string
}

// Build builds a release and returns its folder. A failed build leaves no folder.
func Build(ctx context.Context, o Options) (string, error) {
	if o.Registry == "" {
		o.Registry = images.Repository
	}
	if err := o.validate(); err != nil {
		return "", err
	}
	commit, err := Head(ctx, o.Source)
	if err != nil {
		return "", err
	}
	output, err := filepath.Abs(o.Output)
	if err != nil {
		return "", fmt.Errorf("cannot resolve folder %q: %w", o.Output, err)
	}
	if err := os.MkdirAll(output, 0o755); err != nil {
		return "", fmt.Errorf("cannot create output folder: %w", err)
	}
	tmp, err := os.MkdirTemp(output, ".new-*")
	if err != nil {
		return "", fmt.Errorf("cannot create temporary folder: %w", err)
	}
	defer os.RemoveAll(tmp) // Best effort.

	b := &builder{
		Options: o, commit: commit,
		checkout: filepath.Join(tmp, "source"), cache: filepath.Join(tmp, "cache"), out: filepath.Join(tmp, commit.Version),
	}
	if err := b.build(ctx); err != nil {
		return "", err
	}
	final := filepath.Join(output, commit.Version)
	if err := os.RemoveAll(final); err != nil {
		return "", fmt.Errorf("cannot remove earlier release: %w", err)
	}
	if err := os.Rename(b.out, final); err != nil {
		return "", fmt.Errorf("cannot rename release folder: %w", err)
	}
	return final, nil
}

// build writes all files of the release. Provenance and checksums come last, because they list the
// other files.
func (b *builder) build(ctx context.Context) error {
	b.report("%s from commit %s", b.commit.Version, b.commit.ID)
	if b.commit.Dirty {
		b.report("uncommitted changes are ignored")
	}
	if err := Export(ctx, b.Source, b.commit.ID, b.checkout); err != nil {
		return err
	}
	if err := os.Mkdir(b.out, 0o755); err != nil {
		return fmt.Errorf("cannot create release folder: %w", err)
	}
	for _, p := range b.Packages {
		for _, platform := range b.platforms(p) {
			if err := b.writePackage(ctx, p, platform); err != nil {
				return err
			}
		}
	}
	for _, platform := range b.PluginPlatforms {
		if err := b.writePlugin(ctx, platform); err != nil {
			return err
		}
	}
	files, err := Manifests(b.checkout, b.Registry, b.commit.Version, b.Packages)
	if err != nil {
		return err
	}
	renderFiles, err := RenderFiles(b.checkout, b.Registry, b.commit.Version, b.Packages)
	if err != nil {
		return err
	}
	maps.Copy(files, renderFiles)
	if files["CHANGELOG.md"], err = os.ReadFile(filepath.Join(b.checkout, "CHANGELOG.md")); err != nil {
		return fmt.Errorf("cannot read changelog: %w", err)
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(b.out, name), content, 0o644); err != nil {
			return err
		}
	}
	if err := b.writeProvenance(); err != nil {
		return err
	}
	return writeChecksums(b.out)
}

// platforms returns the platforms of a package. One without a program is built once.
func (o *Options) platforms(p images.Package) []v1.Platform {
	if p.Main == "" {
		return o.Platforms[:1]
	}
	return o.Platforms
}

// pluginName returns the name of the plugin's file for a platform.
func (o *Options) pluginName(platform v1.Platform) string {
	name := fmt.Sprintf("%s-%s-%s", o.Plugin.Name, platform.OS, platform.Architecture)
	if platform.OS == "windows" {
		name += ".exe"
	}
	return name
}

// writePackage writes the file of a package and the bill of materials of its program.
func (b *builder) writePackage(ctx context.Context, p images.Package, platform v1.Platform) error {
	img, err := b.imageBuilder(platform).Build(ctx, p)
	if err != nil {
		return err
	}
	file := filepath.Join(b.out, p.FileName(platform))
	if err := tarball.WriteToFile(file, nil, img); err != nil {
		return fmt.Errorf("cannot write package file: %w", err)
	}
	b.report("%s", filepath.Base(file))
	if p.Main == "" {
		return nil
	}
	_, err = b.compile(ctx, p, platform, strings.TrimSuffix(file, ".xpkg"))
	return err
}

// writePlugin writes the kubectl plugin for a platform, and its bill of materials.
func (b *builder) writePlugin(ctx context.Context, platform v1.Platform) error {
	file := filepath.Join(b.out, b.pluginName(platform))
	bin, err := b.compile(ctx, b.Plugin, platform, file)
	if err != nil {
		return err
	}
	b.report("%s", filepath.Base(file))
	return os.Rename(bin, file)
}

func (b *builder) imageBuilder(platform v1.Platform) *images.Builder {
	return &images.Builder{Source: b.checkout, Cache: b.cache, Platform: platform, Version: b.commit.Version}
}

// compile compiles a program and returns its path. It writes the bill of materials to file.cdx.json.
func (b *builder) compile(ctx context.Context, p images.Package, platform v1.Platform, file string) (string, error) {
	bin, err := b.imageBuilder(platform).Binary(ctx, p)
	if err != nil {
		return "", err
	}
	info, err := buildinfo.ReadFile(bin)
	if err != nil {
		return "", fmt.Errorf("cannot read modules of %s: %w", p.Name, err)
	}
	if err := checkBuild(info); err != nil {
		return "", fmt.Errorf("cannot release %s: %w", p.Name, err)
	}
	b.goVersion = info.GoVersion
	hash, err := hashFile(bin)
	if err != nil {
		return "", err
	}
	bom, err := billOfMaterials(p, b.commit, info, hash)
	if err != nil {
		return "", fmt.Errorf("cannot list modules of %s: %w", p.Name, err)
	}
	return bin, writeJSON(file+".cdx.json", bom)
}

func (o *Options) report(format string, args ...any) {
	_, _ = fmt.Fprintf(o.Progress, format+"\n", args...)
}

// An object is a JSON object.
type object = map[string]any

func writeJSON(path string, o object) error {
	var out bytes.Buffer
	e := json.NewEncoder(&out)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	if err := e.Encode(o); err != nil {
		return fmt.Errorf("cannot encode %q: %w", filepath.Base(path), err)
	}
	return os.WriteFile(path, out.Bytes(), 0o644)
}
