package release

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	pkgmetav1 "github.com/crossplane/crossplane/apis/v2/pkg/meta/v1"
	pkgv1 "github.com/crossplane/crossplane/apis/v2/pkg/v1"

	"github.com/ryuvia/provider-terdut/cluster/images"
)

// installDir has the manifests that packages cannot contain.
const installDir = "package/install"

// installFiles are the files in installDir that are part of an install manifest. They precede the
// packages.
var installFiles = []struct {
	name string
	// function limits the file to Configurations that depend on this function. Empty means all.
	function string
}{
	{name: "provider.yaml"},
	{name: "functions.yaml"},
	{name: "teams.yaml"},
	{name: "crossplane.yaml"},
	{name: "crossplane-terdutserver.yaml", function: "function-terdutserver"},
}

// runtimeConfigs names the DeploymentRuntimeConfig in installFiles for each kind of package.
var runtimeConfigs = map[string]string{pkgv1.ProviderKind: "provider-terdut", pkgv1.FunctionKind: "function-terdut"}

const (
	packageManifest = `---
apiVersion: pkg.crossplane.io/v1
kind: %s
metadata:
  name: %s
spec:
  package: %s
`
	// mirrorManifest redirects Crossplane from the public registry to a mirror.
	mirrorManifest = `---
apiVersion: pkg.crossplane.io/v1beta1
kind: ImageConfig
metadata:
  name: terdut-mirror
spec:
  matchImages:
  - type: Prefix
    prefix: %s/
  rewriteImage:
    prefix: %s/
`
)

// Manifests returns an install manifest for each Configuration, by file name: install.yaml for
// configuration-terdut, install-claims.yaml for configuration-terdut-claims, and so on. The source is
// the root of the repository, and the registry is the one from which clusters pull.
//
// A manifest also installs each dependency with its version. Otherwise Crossplane would install the
// latest version of a dependency, and never update it.
func Manifests(source, registry, version string, packages []images.Package) (map[string][]byte, error) {
	out := map[string][]byte{}
	for _, configuration := range packages {
		if configuration.Kind() != pkgv1.ConfigurationKind {
			continue
		}
		dependencies, err := dependenciesOf(filepath.Join(source, configuration.Root, "crossplane.yaml"))
		if err != nil {
			return nil, err
		}
		var manifest []byte
		if registry != images.Repository { // The mirror comes first, so that it exists before Crossplane fetches a package.
			manifest = fmt.Appendf(manifest, mirrorManifest, images.Repository, strings.TrimSuffix(registry, "/"))
		}
		for _, f := range installFiles {
			if f.function != "" && !slices.Contains(dependencies, images.Repository+"/"+f.function) {
				continue
			}
			documents, err := images.Documents(filepath.Join(source, installDir), f.name)
			if err != nil {
				return nil, fmt.Errorf("cannot read roles: %w", err)
			}
			manifest = append(manifest, documents...)
		}
		for _, p := range packages {
			// The packages have their public names, even if they come from a mirror.
			ref := images.Repository + "/" + p.Name
			if needed := p.Name == configuration.Name || slices.Contains(dependencies, ref); !needed {
				continue
			}
			manifest = fmt.Appendf(manifest, packageManifest, p.Kind(), p.ObjectName(), ref+":"+version)
			if config, ok := runtimeConfigs[p.Kind()]; ok {
				manifest = fmt.Appendf(manifest, "  runtimeConfigRef:\n    name: %s\n", config)
			}
		}
		out["install"+strings.TrimPrefix(configuration.Name, "configuration-terdut")+".yaml"] = manifest
	}
	return out, nil
}

// dependenciesOf returns the packages on which a Configuration depends.
func dependenciesOf(metadata string) ([]string, error) {
	raw, err := os.ReadFile(metadata)
	if err != nil {
		return nil, fmt.Errorf("cannot read metadata of the Configuration: %w", err)
	}
	c := &pkgmetav1.Configuration{}
	if err := yaml.Unmarshal(raw, c); err != nil {
		return nil, fmt.Errorf("cannot parse %s: %w", metadata, err)
	}
	var out []string
	for _, d := range c.Spec.DependsOn {
		out = append(out, ptr.Deref(d.Package, ""))
	}
	return out, nil
}
