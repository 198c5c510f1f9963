package images

import (
	"archive/tar"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/validate"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

var platform = v1.Platform{OS: "linux", Architecture: runtime.GOARCH}

// source returns a folder with a small module that has a program and a package.
func source(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for name, content := range map[string]string{
		"go.mod":                            "module example.org/product\n\ngo 1.26\n",
		"cmd/hello/main.go":                 "package main\n\nfunc main() { println(\"hello\") }\n",
		"package/crossplane.yaml":           "# About.\nkind: Provider\n",
		"package/crds/b.yaml":               "---\nkind: B\n---\nkind: C\n",
		"package/crds/a.yaml":               "kind: A\n",
		"package/crds/README.md":            "no object\n",
		"package/configuration/object.yaml": "kind: Other\n",
		"examples/a.yaml":                   "kind: A\nmetadata: {name: example}\n",
	} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestBuild(t *testing.T) {
	pkg := Package{Name: "provider-hello", Root: "package", Include: []string{"crossplane.yaml", "crds"}, Examples: []string{"examples"}, Main: "cmd/hello"}
	build := func() (v1.Image, v1.Hash) {
		img, err := (&Builder{Source: source(t), Cache: t.TempDir(), Platform: platform}).Build(t.Context(), pkg)
		if err != nil {
			t.Fatalf("Build(...): %v", err)
		}
		digest, err := img.Digest()
		if err != nil {
			t.Fatal(err)
		}
		return img, digest
	}
	img, want := build()
	if err := validate.Image(img); err != nil {
		t.Errorf("validate.Image(...): %v", err)
	}
	if _, got := build(); got != want {
		t.Errorf("the same sources in another folder: want digest %s, got %s", want, got)
	}

	cfg, err := img.ConfigFile()
	if err != nil {
		t.Fatal(err)
	}
	m, err := img.Manifest()
	if err != nil {
		t.Fatal(err)
	}
	labels := map[string]string{}
	for i, mark := range []string{"", "base", "upbound"} {
		var want map[string]string
		if mark != "" {
			want = map[string]string{"io.crossplane.xpkg": mark}
			labels["io.crossplane.xpkg:"+m.Layers[i].Digest.String()] = mark
		}
		if diff := cmp.Diff(want, m.Layers[i].Annotations); diff != "" {
			t.Errorf("annotations of layer %d: -want, +got:\n%s", i, diff)
		}
	}
	wantConfig := v1.Config{User: "65532:65532", Entrypoint: []string{"/provider-hello"}, Labels: labels}
	if diff := cmp.Diff(wantConfig, cfg.Config); diff != "" {
		t.Errorf("image config: -want, +got:\n%s", diff)
	}
	if diff := cmp.Diff(platform, *cfg.Platform()); diff != "" {
		t.Errorf("platform: -want, +got:\n%s", diff)
	}

	files := untar(t, mutate.Extract(img))
	wantObjects := "---\n# About.\nkind: Provider\n---\nkind: A\n---\nkind: B\n---\nkind: C\n"
	if diff := cmp.Diff(wantObjects, files["package.yaml"]); diff != "" {
		t.Errorf("package.yaml: -want, +got:\n%s", diff)
	}
	if diff := cmp.Diff("---\nkind: A\nmetadata: {name: example}\n", files[".up/examples.yaml"]); diff != "" {
		t.Errorf("examples: -want, +got:\n%s", diff)
	}
	checkFiles(t, files, "provider-hello")
}

// checkFiles verifies that an image has one program, the root certificates and the manifests.
func checkFiles(t *testing.T, files map[string]string, program string) {
	t.Helper()
	want := []string{".up/examples.yaml", "etc/ssl/certs/ca-certificates.crt", "package.yaml", program}
	if diff := cmp.Diff(want, slices.Sorted(maps.Keys(files))); diff != "" {
		t.Errorf("files of the image: -want, +got:\n%s", diff)
	}
	if !strings.HasPrefix(files[program], "\x7fELF") {
		t.Error("the program is not an ELF executable")
	}
	n := 0
	for rest := []byte(files["etc/ssl/certs/ca-certificates.crt"]); ; n++ {
		var block *pem.Block
		if block, rest = pem.Decode(rest); block == nil {
			break
		}
		if c, err := x509.ParseCertificate(block.Bytes); err != nil || !c.IsCA {
			t.Errorf("certificate %d is not a root certificate: %v", n, err)
		}
	}
	// Mozilla trusts about 120 root certificates without conditions.
	if n < 80 {
		t.Errorf("the image has %d root certificates, want at least 80", n)
	}
}

func TestBuildErrors(t *testing.T) {
	cases := map[string]struct {
		reason string
		pkg    Package
	}{
		"NoProgram":  {reason: "The folder of the program does not exist.", pkg: Package{Root: "package", Main: "cmd/none"}},
		"NoObjects":  {reason: "An included file does not exist.", pkg: Package{Root: "package", Include: []string{"none"}}},
		"NoExamples": {reason: "An example does not exist.", pkg: Package{Root: "package", Examples: []string{"none"}}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			b := &Builder{Source: source(t), Cache: t.TempDir(), Platform: platform}
			if _, err := b.Build(t.Context(), tc.pkg); err == nil {
				t.Errorf("\n%s\nBuild(...): want an error", tc.reason)
			}
		})
	}
}

// TestPackages verifies the names and dependencies in the metadata of the product's packages.
func TestPackages(t *testing.T) {
	root := filepath.Join("..", "..")
	names := map[string]bool{}
	for _, p := range Packages() {
		if _, err := Documents(filepath.Join(root, p.Root), p.Include...); err != nil {
			t.Errorf("Documents(...) of package %s: %v", p.Name, err)
		}
		raw, err := os.ReadFile(filepath.Join(root, p.Root, "crossplane.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(raw), "\n  name: "+p.Name+"\n") {
			t.Errorf("%s/crossplane.yaml: want metadata.name %s", p.Root, p.Name)
		}
		for line := range strings.Lines(string(raw)) {
			if dep, ok := strings.CutPrefix(strings.TrimSpace(line), "package: "); ok && !names[dep] {
				t.Errorf("package %s depends on %s, which does not come before it", p.Name, dep)
			}
		}
		names[Repository+"/"+p.Name] = true
	}
}

func untar(t *testing.T, rc io.ReadCloser) map[string]string {
	t.Helper()
	defer rc.Close()
	files := map[string]string{}
	for tr := tar.NewReader(rc); ; {
		h, err := tr.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		if err != nil {
			t.Fatal(err)
		}
		content, err := io.ReadAll(tr)
		if err != nil {
			t.Fatal(err)
		}
		files[h.Name] = string(content)
	}
}
