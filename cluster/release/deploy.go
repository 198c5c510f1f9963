package release

import (
	"context"
	"fmt"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// Deploy builds a release for the nodes of kubectl's current cluster, pushes its packages to the registry,
// and applies one of its install manifests. It builds the plugin for this machine. The registry login is
// that of "docker login".
func Deploy(ctx context.Context, o Options, manifest string) error {
	kubectl := func(args ...string) (string, error) { return outputOf(ctx, "", nil, "kubectl", args...) }
	cluster, err := kubectl("config", "current-context")
	if err != nil {
		return err
	}
	o.report("Deploying to the context %s", cluster)
	if _, err := kubectl("get", "--namespace=crossplane-system", "deployment/crossplane"); err != nil {
		return fmt.Errorf("cannot find Crossplane in the namespace crossplane-system, see docs/platform/install.md: %w", err)
	}
	nodes, err := kubectl("get", "nodes", "--output=jsonpath={.items[*].status.nodeInfo.architecture}")
	if err != nil {
		return err
	}
	thisMachine := v1.Platform{OS: runtime.GOOS, Architecture: runtime.GOARCH}
	o.PluginPlatforms = []v1.Platform{thisMachine}
	o.Platforms = nil
	for _, architecture := range slices.Compact(slices.Sorted(strings.FieldsSeq(nodes))) {
		o.Platforms = append(o.Platforms, v1.Platform{OS: "linux", Architecture: architecture})
	}
	b := &builder{Options: o}
	dir, err := b.run(ctx)
	if err != nil {
		return err
	}
	for _, p := range o.Packages {
		tag, err := name.NewTag(path.Join(o.Registry, p.Name) + ":" + b.commit.Version)
		if err != nil {
			return fmt.Errorf("cannot name package %q: %w", p.Name, err)
		}
		if err := remote.Push(tag, b.artifacts[p.Name], remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain)); err != nil {
			return fmt.Errorf("cannot push %s: %w", tag, err)
		}
		o.report("Pushed %s", tag)
	}
	// The user may have changed the current context during the build.
	applied, err := kubectl("--context="+cluster, "apply", "--filename="+filepath.Join(dir, manifest))
	if err != nil {
		return err
	}
	o.report("%s\n\nNext: copy %s to your PATH as kubectl-terdut, and run kubectl terdut setup.", applied, filepath.Join(dir, o.pluginName(thisMachine)))
	return nil
}
