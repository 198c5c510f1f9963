package product

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crossplane/crossplane/apis/v2/pkg/v1"

	"github.com/ryuvia/provider-terdut/cluster/images"
	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/process"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
	"github.com/ryuvia/provider-terdut/cluster/release"
)

// Version is the version of the installed packages.
const Version = "v0.1.0"

// A Source is this repository at some commit.
type Source struct {
	// Dir is the folder of go.mod.
	Dir string
	// Version of the packages.
	Version string
}

// WorkingTree returns the working tree of this repository.
func WorkingTree(ctx context.Context) (Source, error) {
	root, err := toolchain.Root(ctx)
	return Source{Dir: root, Version: Version}, err
}

// SetFlavour selects the Configuration for the next Install: with namespaced composite resources, or
// with claims. The other flavour must have been uninstalled.
func (p *Product) SetFlavour(f Flavour) error {
	switch f {
	case FlavourComposites, "":
		p.manifest = "install.yaml"
	case FlavourClaims:
		p.manifest = "install-claims.yaml"
	default:
		return fmt.Errorf("unknown flavour %q: use %s or %s", f, FlavourComposites, FlavourClaims)
	}
	return nil
}

// Install builds the packages of a source and applies the install manifest of its release. It
// replaces packages of another version, and returns when the new ones are healthy and their kinds
// are served.
func (p *Product) Install(ctx context.Context, s Source) error {
	if err := p.push(ctx, s); err != nil {
		return err
	}
	return p.applyAndWait(ctx, s)
}

// push builds the packages of a source and pushes them to the registry.
func (p *Product) push(ctx context.Context, s Source) error {
	b := images.Local(s.Dir)
	if s.Version != Version {
		// Crossplane upgrades a package only if its digest changes. So any version but the default is
		// compiled into the programs.
		b.Version, b.Cache = s.Version, filepath.Join(b.Cache, s.Version)
	}
	g, ctx := errgroup.WithContext(ctx)
	for _, pkg := range images.Packages() {
		g.Go(func() error {
			img, err := b.Build(ctx, pkg)
			if err != nil {
				return err
			}
			return p.registry.Push(ctx, pkg.Name, s.Version, img)
		})
	}
	return g.Wait()
}

// applyAndWait applies the install manifest, with the local registry as a mirror, and waits for the
// packages and their CRDs.
func (p *Product) applyAndWait(ctx context.Context, s Source) error {
	p.Report("installing the packages as %s", s.Version)
	ctx, cancel := context.WithTimeout(ctx, process.StartTimeout)
	defer cancel()
	manifests, err := release.Manifests(s.Dir, p.Registry(), s.Version, images.Packages())
	if err != nil {
		return err
	}
	if err := p.Apply(ctx, manifests[p.manifest]); err != nil {
		return err
	}
	objects, err := local.Parse(manifests[p.manifest])
	if err != nil {
		return err
	}
	if err := p.WaitFor(ctx, "packages to be healthy at "+s.Version, func(ctx context.Context) error {
		for _, o := range objects {
			if err := p.checkHealthy(ctx, o); err != nil {
				return fmt.Errorf("package %s: %w", o.GetName(), err)
			}
		}
		return nil
	}); err != nil {
		return err
	}
	p.Report("packages are installed as %s", s.Version)
	crds, err := s.crdNames()
	if err != nil {
		return err
	}
	return p.WaitForCRDs(ctx, crds...)
}

// InstallKubectl builds kubectl and the plugin, and returns a folder for PATH that has both.
func (p *Product) InstallKubectl(ctx context.Context, progress io.Writer) (string, error) {
	tools, err := toolchain.Ensure(ctx, []string{toolchain.Kubectl}, progress)
	if err != nil {
		return "", err
	}
	plugin, err := images.Local(p.root).Binary(ctx, images.Plugin())
	if err != nil {
		return "", err
	}
	bin := filepath.Join(p.Dir, "bin")
	return bin, errors.Join(os.MkdirAll(bin, 0o755),
		os.Symlink(tools[toolchain.Kubectl], filepath.Join(bin, "kubectl")), os.Symlink(plugin, filepath.Join(bin, "kubectl-terdut")))
}

// Dependency returns the name that Crossplane gives to a package that it installs as a dependency.
func Dependency(pkg string) string { return images.Package{Name: pkg}.ObjectName() }

// checkHealthy returns nil if a package of the install manifest is active in the applied version, is
// healthy and runs. It ignores the other objects of the manifest.
func (p *Product) checkHealthy(ctx context.Context, applied *unstructured.Unstructured) error {
	ref, _, _ := unstructured.NestedString(applied.Object, "spec", "package")
	var pkg pkgv1.Package
	var rev pkgv1.PackageRevision
	switch applied.GetKind() {
	case pkgv1.ProviderKind:
		pkg, rev = &pkgv1.Provider{}, &pkgv1.ProviderRevision{}
	case pkgv1.FunctionKind:
		pkg, rev = &pkgv1.Function{}, &pkgv1.FunctionRevision{}
	case pkgv1.ConfigurationKind:
		pkg, rev = &pkgv1.Configuration{}, &pkgv1.ConfigurationRevision{}
	default:
		return nil
	}
	if err := p.Client.Get(ctx, client.ObjectKeyFromObject(applied), pkg); err != nil {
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
