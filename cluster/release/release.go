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
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/partial"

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
	// images.Repository. It changes only the install manifests and functions.yaml.
	Registry string
	Packages []images.Package
	// Plugin is the kubectl plugin.
	Plugin          images.Package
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

// A builder builds one release.
type builder struct {
	Options

	commit Commit
	// Folders for the files of the commit, for compiled programs, and for the files of the release.
	checkout, cache, out string
	// goVersion is the compiler's version. compileWithSBOM sets it, and writeProvenance reports it.
	goVersion string
	// artifacts are the packages as a registry stores them, by name.
	artifacts map[string]artifact
}

// An artifact is an image or an index of images.
type artifact interface {
	partial.Describable
	partial.WithRawManifest
}

// Build builds a release and returns its folder. A failed build leaves no folder.
func Build(ctx context.Context, o Options) (string, error) {
	return (&builder{Options: o}).run(ctx)
}

// run builds the release in a temporary folder, and renames that folder when it is complete.
func (b *builder) run(ctx context.Context) (string, error) {
	if err := b.validate(); err != nil {
		return "", err
	}
	var err error
	if b.commit, err = Head(ctx, b.Source); err != nil {
		return "", err
	}
	output, err := filepath.Abs(b.Output)
	if err != nil {
		return "", fmt.Errorf("cannot resolve folder %q: %w", b.Output, err)
	}
	if err := os.MkdirAll(output, 0o755); err != nil {
		return "", fmt.Errorf("cannot create output folder: %w", err)
	}
	tmp, err := os.MkdirTemp(output, ".new-*")
	if err != nil {
		return "", fmt.Errorf("cannot create temporary folder: %w", err)
	}
	defer os.RemoveAll(tmp) // Best effort.

	b.checkout, b.cache, b.out = filepath.Join(tmp, "source"), filepath.Join(tmp, "cache"), filepath.Join(tmp, "release")
	if err := b.build(ctx); err != nil {
		return "", err
	}
	final := filepath.Join(output, b.commit.Version)
	if err := os.RemoveAll(final); err != nil {
		return "", fmt.Errorf("cannot remove earlier release: %w", err)
	}
	return final, os.Rename(b.out, final)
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
	b.artifacts = map[string]artifact{}
	for _, p := range b.Packages {
		a, err := b.writePackage(ctx, p)
		if err != nil {
			return err
		}
		b.artifacts[p.Name] = a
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

// pluginName returns the name of the plugin's file for a platform.
func (o *Options) pluginName(platform v1.Platform) string {
	name := fmt.Sprintf("%s-%s-%s", o.Plugin.Name, platform.OS, platform.Architecture)
	if platform.OS == "windows" {
		name += ".exe"
	}
	return name
}

// writePackage writes the files of a package. It returns what `crossplane xpkg push` would push: the
// image if there is one file, and otherwise an index of all images.
func (b *builder) writePackage(ctx context.Context, p images.Package) (artifact, error) {
	// A package without a program is the same for all platforms.
	if p.Main == "" || len(b.Platforms) == 1 {
		return b.writeImage(ctx, p, b.Platforms[0])
	}
	var index v1.ImageIndex = empty.Index
	for _, platform := range b.Platforms {
		img, err := b.writeImage(ctx, p, platform)
		if err != nil {
			return nil, err
		}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: img, Descriptor: v1.Descriptor{Platform: &platform}})
	}
	return index, nil
}

// writeImage writes the package file for a platform, and the bill of materials of its program.
func (b *builder) writeImage(ctx context.Context, p images.Package, platform v1.Platform) (v1.Image, error) {
	img, err := b.imageBuilder(platform).WriteFile(ctx, p, b.out)
	if err != nil {
		return nil, err
	}
	file := p.FileName(platform)
	b.report("%s", file)
	if p.Main != "" {
		// WriteFile has compiled the program already. This call adds the bill of materials.
		_, err = b.compileWithSBOM(ctx, p, platform, strings.TrimSuffix(file, ".xpkg"))
	}
	return img, err
}

// writePlugin writes the kubectl plugin for a platform, and its bill of materials.
func (b *builder) writePlugin(ctx context.Context, platform v1.Platform) error {
	file := b.pluginName(platform)
	bin, err := b.compileWithSBOM(ctx, b.Plugin, platform, file)
	if err != nil {
		return err
	}
	b.report("%s", file)
	return os.Rename(bin, filepath.Join(b.out, file))
}

func (b *builder) imageBuilder(platform v1.Platform) *images.Builder {
	return &images.Builder{Source: b.checkout, Cache: b.cache, Platform: platform, Version: b.commit.Version}
}

// compileWithSBOM compiles a program and returns its path. It writes the bill of materials to the
// given file name plus ".cdx.json".
func (b *builder) compileWithSBOM(ctx context.Context, p images.Package, platform v1.Platform, file string) (string, error) {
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
	return bin, writeJSON(filepath.Join(b.out, file+".cdx.json"), bom)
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
