package release

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	pkgv1 "github.com/crossplane/crossplane/apis/v2/pkg/v1"
	pkgv1beta1 "github.com/crossplane/crossplane/apis/v2/pkg/v1beta1"

	"github.com/ryuvia/provider-terdut/cluster/images"
)

// manifests returns the objects of the product's install manifests by file name.
func manifests(t *testing.T, registry string) map[string][]*unstructured.Unstructured {
	t.Helper()
	all, err := Manifests(filepath.Join("..", ".."), registry, "v0.3.0", images.Packages())
	if err != nil {
		t.Fatalf("Manifests(...): %v", err)
	}
	out := map[string][]*unstructured.Unstructured{}
	for name, content := range all {
		out[name] = decode(t, content)
	}
	return out
}

func decode(t *testing.T, stream []byte) []*unstructured.Unstructured {
	t.Helper()
	var out []*unstructured.Unstructured
	for r := utilyaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(stream))); ; {
		doc, err := r.Read()
		if errors.Is(err, io.EOF) {
			return out
		}
		if err != nil {
			t.Fatal(err)
		}
		o := &unstructured.Unstructured{}
		if err := yaml.UnmarshalStrict(doc, &o.Object); err != nil {
			t.Fatal(err)
		}
		if o.GetKind() != "" {
			out = append(out, o)
		}
	}
}

// installed returns the names of the package objects in order, and their packages by name.
func installed(objects []*unstructured.Unstructured) (names []string, refs map[string]string) {
	refs = map[string]string{}
	for _, o := range objects {
		if ref, ok, _ := unstructured.NestedString(o.Object, "spec", "package"); ok {
			names = append(names, o.GetKind()+"/"+o.GetName())
			refs[o.GetName()] = ref
		}
	}
	return names, refs
}

func TestManifest(t *testing.T) {
	all := manifests(t, images.Repository)
	objects := all["install.yaml"]
	names, refs := installed(objects)
	want := []string{
		"Provider/ryuvia-provider-terdut", "Function/ryuvia-function-tenant", "Function/ryuvia-function-terdutserver",
		"Function/ryuvia-function-secretcontract", "Configuration/configuration-terdut",
	}
	if diff := cmp.Diff(want, names); diff != "" {
		t.Errorf("packages: -want, +got:\n%s", diff)
	}
	for name, ref := range refs {
		if want := "ghcr.io/ryuvia/" + strings.TrimPrefix(name, "ryuvia-") + ":v0.3.0"; ref != want {
			t.Errorf("package of %s: want %s, got %s", name, want, ref)
		}
	}

	for _, o := range objects {
		if into := known(o); into != nil {
			if err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(o.Object, into, true); err != nil {
				t.Errorf("%s %s does not match its schema: %v", o.GetKind(), o.GetName(), err)
			}
		}
		if o.GetKind() == "Provider" || o.GetKind() == "Function" {
			name, _, err := unstructured.NestedString(o.Object, "spec", "runtimeConfigRef", "name")
			if !contains(objects, "DeploymentRuntimeConfig", name) {
				t.Errorf("runtimeConfigRef of %s: %q is not in the manifest: %v", o.GetName(), name, err)
			}
		}
		if o.GetKind() == "ImageConfig" && o.GetName() == "terdut-mirror" {
			t.Error("there is an ImageConfig for a mirror, but no registry was set")
		}
	}
	for _, f := range installFiles {
		raw, err := os.ReadFile(filepath.Join("..", "..", installDir, f.name))
		if err != nil {
			t.Fatal(err)
		}
		for _, o := range decode(t, raw) {
			if !contains(objects, o.GetKind(), o.GetName()) {
				t.Errorf("%s %s of %s is not in the manifest", o.GetKind(), o.GetName(), f.name)
			}
			if f.function != "" && contains(all["install-databases.yaml"], o.GetKind(), o.GetName()) {
				t.Errorf("%s %s of %s is in the manifest without on-call servers", o.GetKind(), o.GetName(), f.name)
			}
		}
	}
	names, _ = installed(all["install-databases.yaml"])
	want = slices.DeleteFunc(want, func(name string) bool { return name == "Function/ryuvia-function-terdutserver" })
	if diff := cmp.Diff(want, names); diff != "" {
		t.Errorf("packages without on-call servers: -want, +got:\n%s", diff)
	}
	for _, p := range images.Packages() {
		if _, ok := all["install"+strings.TrimPrefix(p.Name, "configuration-terdut")+".yaml"]; strings.HasPrefix(p.Name, "configuration-") && !ok {
			t.Errorf("%s has no install manifest", p.Name)
		}
	}
}

// TestManifestNames verifies that each install manifest has all functions to which the Compositions
// of its Configuration refer.
func TestManifestNames(t *testing.T) {
	for file, objects := range manifests(t, images.Repository) {
		_, refs := installed(objects)
		compositions := 0
		for _, p := range images.Packages() {
			if p.Kind() != "Configuration" || refs[p.ObjectName()] != images.Repository+"/"+p.Name+":v0.3.0" {
				continue
			}
			for _, o := range objectsOf(t, p) {
				if o.GetKind() != "Composition" {
					continue
				}
				compositions++
				steps, _, _ := unstructured.NestedSlice(o.Object, "spec", "pipeline")
				for _, s := range steps {
					name, _, _ := unstructured.NestedString(s.(map[string]any), "functionRef", "name")
					if !contains(objects, "Function", name) {
						t.Errorf("%s: function %q of Composition %s is not installed", file, name, o.GetName())
					}
				}
			}
		}
		if compositions == 0 {
			t.Errorf("%s: found no Compositions", file)
		}
	}
}

// objectsOf returns the objects in a Configuration.
func objectsOf(t *testing.T, p images.Package) []*unstructured.Unstructured {
	t.Helper()
	var out []*unstructured.Unstructured
	for _, include := range p.Include {
		err := filepath.WalkDir(filepath.Join("..", "..", p.Root, include), func(path string, e fs.DirEntry, err error) error {
			if err != nil || e.IsDir() {
				return err
			}
			raw, err := os.ReadFile(path)
			out = append(out, decode(t, raw)...)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return out
}

// TestManifestMirror verifies that a mirror does not change the names of the packages, because the
// Configurations depend on the public names.
func TestManifestMirror(t *testing.T) {
	public, mirrored := manifests(t, images.Repository)["install.yaml"], manifests(t, "registry.example.org/mirror")["install.yaml"]
	_, want := installed(public)
	_, got := installed(mirrored)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("packages: -public, +mirrored:\n%s", diff)
	}
	i := slices.IndexFunc(mirrored, func(o *unstructured.Unstructured) bool { return o.GetName() == "terdut-mirror" })
	if i < 0 {
		t.Fatal("there is no ImageConfig for the mirror")
	}
	spec := map[string]any{
		"matchImages":  []any{map[string]any{"type": "Prefix", "prefix": "ghcr.io/ryuvia/"}},
		"rewriteImage": map[string]any{"prefix": "registry.example.org/mirror/"},
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(mirrored[i].Object, known(mirrored[i]), true); err != nil {
		t.Errorf("the ImageConfig does not match its schema: %v", err)
	}
	if diff := cmp.Diff(spec, mirrored[i].Object["spec"]); diff != "" {
		t.Errorf("ImageConfig: -want, +got:\n%s", diff)
	}
	if first := slices.IndexFunc(mirrored, func(o *unstructured.Unstructured) bool { return o.GetKind() == "Provider" }); first < i {
		t.Error("the packages come before the ImageConfig")
	}
}

// known returns an empty object of the package manager's API, or nil for other kinds.
func known(o *unstructured.Unstructured) any {
	switch o.GroupVersionKind() {
	case pkgv1.ProviderGroupVersionKind:
		return &pkgv1.Provider{}
	case pkgv1.FunctionGroupVersionKind:
		return &pkgv1.Function{}
	case pkgv1.ConfigurationGroupVersionKind:
		return &pkgv1.Configuration{}
	case pkgv1beta1.SchemeGroupVersion.WithKind("ImageConfig"):
		return &pkgv1beta1.ImageConfig{}
	default:
		return nil
	}
}

func contains(objects []*unstructured.Unstructured, kind, name string) bool {
	return slices.ContainsFunc(objects, func(o *unstructured.Unstructured) bool { return o.GetKind() == kind && o.GetName() == name })
}
