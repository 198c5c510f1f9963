package images

import (
	"archive/tar"
	"bytes"
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"golang.org/x/crypto/x509roots/fallback/bundle"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// Annotation marks the layers that Crossplane reads. Package files do not keep annotations, so the
// image config repeats each one as a label with the layer's digest. See
// https://github.com/crossplane/crossplane/blob/main/contributing/specifications/xpkg.md.
const Annotation = "io.crossplane.xpkg"

const (
	// user is the "nonroot" user of common base images.
	user = "65532:65532"
	// certificatesFile is the first file in which Go programs on Linux look for root certificates.
	certificatesFile = "etc/ssl/certs/ca-certificates.crt"
	// versionVariable is set to the version of the build.
	versionVariable = "github.com/ryuvia/provider-terdut/internal/version.Version"
)

// A Builder builds packages for one platform.
type Builder struct {
	// Source is the folder of go.mod.
	Source string
	// Cache is the absolute path of the folder for compiled programs.
	Cache string
	// Platform of the programs, for example linux/amd64.
	Platform v1.Platform
	// Version that the programs print. The default is the one in their source.
	Version string
}

// Local returns a builder for this machine that keeps the programs in the source's folder _output.
func Local(source string) *Builder {
	return &Builder{Source: source, Cache: filepath.Join(source, "_output"), Platform: v1.Platform{OS: runtime.GOOS, Architecture: runtime.GOARCH}}
}

// Build returns the image of a package.
func (b *Builder) Build(ctx context.Context, p Package) (v1.Image, error) {
	cfg := &v1.ConfigFile{RootFS: v1.RootFS{Type: "layers"}, Config: v1.Config{Labels: map[string]string{}}}
	var layers []mutate.Addendum
	if p.Main != "" {
		layer, err := b.programLayer(ctx, p)
		if err != nil {
			return nil, err
		}
		layers = append(layers, mutate.Addendum{Layer: layer})
		cfg.OS, cfg.Architecture = b.Platform.OS, b.Platform.Architecture
		cfg.Config.User, cfg.Config.Entrypoint = user, []string{"/" + p.Name}
	}
	for _, l := range []struct {
		file, annotation, root string
		paths                  []string
	}{
		{file: "package.yaml", annotation: "base", root: filepath.Join(b.Source, p.Root), paths: p.Include},
		{file: ".up/examples.yaml", annotation: "upbound", root: b.Source, paths: p.Examples},
	} {
		if len(l.paths) == 0 {
			continue
		}
		content, err := Documents(l.root, l.paths...)
		if err != nil {
			return nil, fmt.Errorf("cannot read manifests of package %q: %w", p.Name, err)
		}
		layer, err := newLayer(file{name: l.file, mode: 0o644, content: content})
		if err != nil {
			return nil, err
		}
		digest, err := layer.Digest()
		if err != nil {
			return nil, fmt.Errorf("cannot compute digest of layer: %w", err)
		}
		cfg.Config.Labels[Annotation+":"+digest.String()] = l.annotation
		layers = append(layers, mutate.Addendum{Layer: layer, Annotations: map[string]string{Annotation: l.annotation}})
	}
	img, err := mutate.ConfigFile(empty.Image, cfg)
	if err != nil {
		return nil, fmt.Errorf("cannot set image config: %w", err)
	}
	return mutate.Append(img, layers...)
}

// WriteFile builds a package and writes it to a folder, as a file for `crossplane xpkg push`. It
// creates the folder if necessary.
func (b *Builder) WriteFile(ctx context.Context, p Package, dir string) (v1.Image, error) {
	img, err := b.Build(ctx, p)
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("cannot create output folder: %w", err)
	}
	return img, tarball.WriteToFile(filepath.Join(dir, p.FileName(b.Platform)), nil, img)
}

// Environment returns the variables with which programs are compiled for a platform. It fixes every
// setting that changes the result. Version control stamps are off, because each commit changes
// them.
func Environment(platform v1.Platform) []string {
	return []string{
		"CGO_ENABLED=0", "GOOS=" + platform.OS, "GOARCH=" + platform.Architecture, "GOAMD64=v1", "GOARM64=v8.0",
		"GOFLAGS=-trimpath -buildvcs=false -mod=readonly", "GOWORK=off",
	}
}

// Binary compiles the program of a package and returns its path.
func (b *Builder) Binary(ctx context.Context, p Package) (string, error) {
	out := filepath.Join(b.Cache, "bin", b.Platform.OS+"_"+b.Platform.Architecture, p.Name)
	ldflags := "-s -w"
	if b.Version != "" {
		ldflags += " -X " + versionVariable + "=" + b.Version
	}
	cmd := exec.CommandContext(ctx, "go", "build", "-ldflags="+ldflags, "-o", out, "./"+p.Main)
	cmd.Dir = b.Source
	cmd.Env = append(os.Environ(), Environment(b.Platform)...)
	if msg, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("cannot compile %s: %w\n%s", p.Main, err, msg)
	}
	return out, nil
}

// programLayer returns the layer with the package's program and the root certificates.
func (b *Builder) programLayer(ctx context.Context, p Package) (v1.Layer, error) {
	bin, err := b.Binary(ctx, p)
	if err != nil {
		return nil, err
	}
	content, err := os.ReadFile(bin)
	if err != nil {
		return nil, fmt.Errorf("cannot read program: %w", err)
	}
	return newLayer(file{name: certificatesFile, mode: 0o444, content: certificates()}, file{name: p.Name, mode: 0o555, content: content})
}

// certificates returns the root certificates that Mozilla trusts, in PEM. They come from a Go
// module, so that the image does not depend on the machine. Roots that are trusted under conditions
// are left out, because a file cannot express the conditions.
func certificates() []byte {
	var out bytes.Buffer
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			_ = pem.Encode(&out, &pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate}) // Writing to memory never fails.
		}
	}
	return out.Bytes()
}

// Documents returns YAML files as one stream of documents. The paths are files or folders below root.
func Documents(root string, paths ...string) ([]byte, error) {
	var out bytes.Buffer
	for _, p := range paths {
		err := filepath.WalkDir(filepath.Join(root, p), func(path string, e fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			if e.IsDir() || filepath.Ext(path) != ".yaml" {
				return nil
			}
			raw, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			fmt.Fprintf(&out, "---\n%s\n", bytes.TrimSpace(bytes.TrimPrefix(bytes.TrimSpace(raw), []byte("---"))))
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return out.Bytes(), nil
}

type file struct {
	name    string
	mode    int64
	content []byte
}

// newLayer returns a layer with files that belong to root and have no modification time.
func newLayer(files ...file) (v1.Layer, error) {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, f := range files {
		err := w.WriteHeader(&tar.Header{Name: f.name, Mode: f.mode, Size: int64(len(f.content))})
		if err == nil {
			_, err = w.Write(f.content)
		}
		if err != nil {
			return nil, fmt.Errorf("cannot add %s to layer: %w", f.name, err)
		}
	}
	if err := w.Close(); err != nil {
		return nil, fmt.Errorf("cannot create layer: %w", err)
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(out.Bytes())), nil }
	l, err := tarball.LayerFromOpener(open, tarball.WithCompressedCaching)
	// The struct hides the layer's Descriptor method, which returns an empty map of annotations.
	// Encoding drops that map, so the manifest in memory would differ from the encoded one.
	return struct{ v1.Layer }{l}, err
}
