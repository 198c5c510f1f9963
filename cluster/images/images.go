// Package images builds the Crossplane packages of this repository without a container engine.
//
// The image of a package has a layer with the program and the certificates of public authorities, a
// layer with the package's metadata and objects, and a layer with examples. The same sources always
// produce the same image.
package images

import (
	"fmt"
	"path"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// Repository is the public registry path of the packages. The Configurations depend on the provider
// and the functions by their names below it.
const Repository = "ghcr.io/ryuvia"

// A Package describes the sources of a Crossplane package. Paths are relative to the folder of
// go.mod.
type Package struct {
	// Name of the package and of its repository below Repository.
	Name string
	// Root is the folder with the package's crossplane.yaml.
	Root string
	// Include lists the files and folders that belong to the package, relative to Root.
	Include []string
	// Examples lists the files and folders with example manifests.
	Examples []string
	// Main is the folder of the package's program. Configurations have none.
	Main string
}

// Packages returns the packages of the product. Dependencies come before the packages that need
// them.
func Packages() []Package {
	return []Package{
		{
			Name: "provider-terdut", Root: "package", Include: []string{"crossplane.yaml", "crds"}, Main: "cmd/provider",
			Examples: []string{"examples/baosecret", "examples/oncall", "examples/pgdatabase", "examples/providerconfigs"},
		},
		function("tenant", "examples/tenant/tenant.yaml"),
		function("terdutserver", "examples/terdutserver/tenant.yaml", "examples/terdutserver/terdutserver.yaml", "examples/terdutteam/terdutteam.yaml"),
		function("secretcontract", "examples/secretcontract/secretcontract.yaml"),
		configuration("configuration-terdut", "package/configuration"),
		configuration("configuration-terdut-claims", "package/configuration-claims"),
		databases(),
	}
}

// Plugin returns the kubectl plugin, which is a program without a package.
func Plugin() Package { return Package{Name: "kubectl-terdut", Main: "cmd/kubectl-terdut"} }

func configuration(name, root string) Package {
	return Package{
		Name: name, Root: root, Include: []string{"."},
		Examples: []string{
			"examples/tenant/tenant.yaml", "examples/terdutserver/tenant.yaml", "examples/terdutserver/terdutserver.yaml",
			"examples/terdutteam/terdutteam.yaml", "examples/secretcontract/provisioned.yaml", "examples/secretcontract/secretcontract.yaml",
		},
	}
}

// databases returns the Configuration without on-call servers. It has its own metadata, and the other
// files of configuration-terdut.
func databases() Package {
	p := Package{
		Name: "configuration-terdut-databases", Root: "package/configuration-databases",
		Include:  []string{"crossplane.yaml", "../configuration/activation-policy.yaml"},
		Examples: []string{"examples/tenant/tenant.yaml", "examples/secretcontract/provisioned.yaml", "examples/secretcontract/secretcontract.yaml"},
	}
	for _, kind := range []string{"secretcontract", "tenant"} {
		p.Include = append(p.Include, "../configuration/compositions/"+kind+".yaml", "../configuration/definitions/"+kind+"s.yaml")
	}
	return p
}

func function(name string, examples ...string) Package {
	return Package{
		Name: "function-" + name, Root: "functions/" + name + "/package", Include: []string{"crossplane.yaml"}, Main: "functions/" + name,
		Examples: append(examples, "package/configuration/compositions/"+name+".yaml"),
	}
}

// FileName returns the name of the package file for a platform. A package without a program has one
// file for all platforms.
func (p Package) FileName(platform v1.Platform) string {
	if p.Main == "" {
		return p.Name + ".xpkg"
	}
	return fmt.Sprintf("%s-%s-%s.xpkg", p.Name, platform.OS, platform.Architecture)
}

// Kind returns the kind of object that installs the package: Provider, Function or Configuration.
func (p Package) Kind() string {
	prefix, _, _ := strings.Cut(p.Name, "-")
	return strings.ToUpper(prefix[:1]) + prefix[1:]
}

// ObjectName returns the name of the object that installs the package. Providers and functions have
// the name that Crossplane gives to dependencies. Compositions refer to it.
func (p Package) ObjectName() string {
	if p.Kind() == "Configuration" {
		// configuration-terdut-databases shares the object name of configuration-terdut, so that an
		// administrator can upgrade from the first to the second in place.
		return strings.TrimSuffix(p.Name, "-databases")
	}
	return path.Base(Repository) + "-" + p.Name
}
