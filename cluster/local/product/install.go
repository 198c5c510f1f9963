package product

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	pkgv1 "github.com/crossplane/crossplane/apis/v2/pkg/v1"

	"github.com/ryuvia/provider-terdut/cluster/images"
	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/packages"
	"github.com/ryuvia/provider-terdut/cluster/local/process"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
)

// Version is the version of the installed packages.
const Version = "v0.1.0"

// A Source is this repository at some commit.
type Source struct {
	// Dir is the folder of go.mod.
	Dir string
	// Version of the packages.
	Version string
	// Packages of the repository. Dependencies come before the packages that need them.
	Packages []images.Package
}

// WorkingTree returns the working tree of this repository.
func WorkingTree(ctx context.Context) (Source, error) {
	root, err := toolchain.Root(ctx)
	if err != nil {
		return Source{}, err
	}
	return Source{Dir: root, Version: Version, Packages: images.Packages()}, nil
}

// SetFlavour selects the Configuration for the next Install: with namespaced composite resources, or
// with claims. The other flavour must have been uninstalled.
func (p *Product) SetFlavour(f Flavour) error {
	switch f {
	case FlavourComposites, "":
		p.configuration = Configuration
	case FlavourClaims:
		p.configuration = ConfigurationClaims
	default:
		return fmt.Errorf("unknown flavour %q: use %s or %s", f, FlavourComposites, FlavourClaims)
	}
	return nil
}

// Install installs the roles and packages of a source, like the install manifest of a release. It
// replaces packages of another version, and returns when the new ones are healthy and their kinds
// are served.
func (p *Product) Install(ctx context.Context, s Source) error {
	if err := p.push(ctx, s); err != nil {
		return err
	}
	return p.install(ctx, s)
}

// push builds the packages of a source and pushes them to the registry.
func (p *Product) push(ctx context.Context, s Source) error {
	b := images.Local(s.Dir)
	if s.Version != Version {
		// Crossplane upgrades a package only if its digest changes, so the programs get the version.
		b.Version, b.Cache = s.Version, filepath.Join(b.Cache, s.Version)
	}
	if err := p.registry.PushAll(ctx, b, s.Version, s.Packages); err != nil {
		return err
	}
	p.report("packages are built and pushed as %s", s.Version)
	return nil
}

// install applies the roles, creates or updates the packages that push has pushed, and waits for them.
func (p *Product) install(ctx context.Context, s Source) error {
	ctx, cancel := context.WithTimeout(ctx, process.StartTimeout)
	defer cancel()
	for _, f := range []string{"crossplane.yaml", "crossplane-terdutserver.yaml", "provider.yaml", "teams.yaml"} {
		documents, err := os.ReadFile(filepath.Join(s.Dir, "package", "install", f))
		if err != nil {
			return fmt.Errorf("cannot read manifest: %w", err)
		}
		if err := p.Plane.Apply(ctx, documents); err != nil {
			return err
		}
	}
	var installed []images.Package
	for _, pkg := range s.Packages {
		if strings.HasPrefix(pkg.Name, Configuration) && pkg.Name != p.configuration {
			continue // Only the Configuration of the selected flavour is installed.
		}
		o, _ := emptyObjects(pkg)
		if err := local.Retry(ctx, func() error {
			_, err := controllerutil.CreateOrPatch(ctx, p.Client, o, func() error {
				o.SetSource(packages.Reference(pkg.Name, s.Version))
				return nil
			})
			return err
		}); err != nil {
			return fmt.Errorf("cannot install package %q: %w", pkg.Name, err)
		}
		installed = append(installed, pkg)
	}
	if err := p.WaitFor(ctx, "packages to be healthy at "+s.Version, func(ctx context.Context) error {
		for _, pkg := range installed {
			if err := p.checkHealthy(ctx, pkg, packages.Reference(pkg.Name, s.Version)); err != nil {
				return fmt.Errorf("package %s: %w", pkg.Name, err)
			}
		}
		return nil
	}); err != nil {
		return err
	}
	p.report("packages are installed as %s", s.Version)
	crds, err := s.crdNames()
	if err != nil {
		return err
	}
	return p.Plane.WaitForCRDs(ctx, crds...)
}

// emptyObjects returns an empty package object with its name, and an empty revision.
func emptyObjects(p images.Package) (pkgv1.Package, pkgv1.PackageRevision) {
	meta := metav1.ObjectMeta{Name: p.ObjectName()}
	switch p.Kind() {
	case pkgv1.ProviderKind:
		return &pkgv1.Provider{ObjectMeta: meta}, &pkgv1.ProviderRevision{}
	case pkgv1.FunctionKind:
		return &pkgv1.Function{ObjectMeta: meta}, &pkgv1.FunctionRevision{}
	default:
		return &pkgv1.Configuration{ObjectMeta: meta}, &pkgv1.ConfigurationRevision{}
	}
}

// Dependency returns the name that Crossplane gives to a package that it installs as a dependency.
func Dependency(pkg string) string { return images.Package{Name: pkg}.ObjectName() }

// checkHealthy returns nil if the active revision of a package has the reference, is healthy and runs.
func (p *Product) checkHealthy(ctx context.Context, source images.Package, ref string) error {
	pkg, rev := emptyObjects(source)
	if err := p.Client.Get(ctx, client.ObjectKeyFromObject(pkg), pkg); err != nil {
		return fmt.Errorf("cannot get package: %w", err)
	}
	if current := pkg.GetCurrentIdentifier(); current != ref || pkg.GetSource() != ref {
		return fmt.Errorf("it is at %q, not at %q", current, ref)
	}
	if err := p.Client.Get(ctx, client.ObjectKey{Name: pkg.GetCurrentRevision()}, rev); err != nil {
		return fmt.Errorf("cannot get revision: %w", err)
	}
	if rev.GetDesiredState() != pkgv1.PackageRevisionActive || rev.GetSource() != ref {
		return errors.New("its revision is not active")
	}
	if c := pkgv1.PackageHealth(rev); c.Status != corev1.ConditionTrue {
		return fmt.Errorf("its revision is not healthy: %s %s", c.Reason, c.Message)
	}
	if c := pkg.GetCondition(pkgv1.TypeHealthy); c.Status != corev1.ConditionTrue {
		return fmt.Errorf("it is not healthy: %s %s", c.Reason, c.Message)
	}
	if _, hasProcess := rev.(pkgv1.PackageRevisionWithRuntime); !hasProcess {
		return nil
	}
	for _, i := range p.Runtime.Instances() {
		if i.Revision == rev.GetName() {
			return nil
		}
	}
	return fmt.Errorf("revision %s does not run", rev.GetName())
}

// crdNames returns the names of the CustomResourceDefinitions of the packages. It derives them from
// the file names: GROUP_PLURAL.yaml for the provider, and PLURAL.yaml for composite resources.
func (s Source) crdNames() ([]string, error) {
	// The only error of Glob is a malformed pattern, which finds no files.
	crds, _ := filepath.Glob(filepath.Join(s.Dir, "package", "crds", "*.yaml"))
	definitions, _ := filepath.Glob(filepath.Join(s.Dir, "package", "configuration", "definitions", "*.yaml"))
	if len(crds) == 0 || len(definitions) == 0 {
		return nil, fmt.Errorf("cannot find the kinds of the packages in %s", s.Dir)
	}
	var names []string
	for _, f := range crds {
		group, plural, _ := strings.Cut(strings.TrimSuffix(filepath.Base(f), ".yaml"), "_")
		names = append(names, plural+"."+group)
	}
	for _, f := range definitions {
		names = append(names, strings.TrimSuffix(filepath.Base(f), ".yaml")+".terdut.ryuvia.com")
	}
	return names, nil
}
