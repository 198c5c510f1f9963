// Command release builds the files of a release. With --deploy it also installs them in a cluster.
// With --working-tree it builds only the packages, and includes uncommitted changes.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/ryuvia/provider-terdut/cluster/images"
	"github.com/ryuvia/provider-terdut/cluster/release"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// CLI has the flags of this program.
type CLI struct {
	Source          string   `default:"." help:"Root of the repository. The release is built from the commit that is checked out." type:"existingdir"`
	Output          string   `default:"_output/release" help:"Folder for the release, which has its own folder named by the version." short:"o" type:"path"`
	Platforms       []string `default:"linux/amd64,linux/arm64" help:"Platforms of the packages."`
	PluginPlatforms []string `default:"linux/amd64,linux/arm64,darwin/amd64,darwin/arm64,windows/amd64" help:"Platforms of the kubectl plugin."`
	Registry        string   `default:"${registry}" help:"Host and path from which clusters pull the packages."`
	WorkingTree     bool     `help:"Build only the packages, from the working tree, directly in the output folder." xor:"mode"`
	Deploy          bool     `help:"Build for kubectl's current cluster, push to the registry, and apply the install manifest." xor:"mode"`
	Manifest        string   `default:"install.yaml" enum:"install.yaml,install-databases.yaml,install-claims.yaml" help:"Install manifest for --deploy."`
}

// Run builds the release.
func (c *CLI) Run(ctx context.Context) error {
	if c.WorkingTree {
		return c.writePackages(ctx)
	}
	o := release.Options{
		Source: c.Source, Output: c.Output, Registry: c.Registry, Progress: os.Stdout,
		Packages: images.Packages(), Platforms: platforms(c.Platforms),
		Plugin: images.Plugin(), PluginPlatforms: platforms(c.PluginPlatforms),
	}
	if c.Deploy {
		return release.Deploy(ctx, o, c.Manifest)
	}
	dir, err := release.Build(ctx, o)
	if err != nil {
		return err
	}
	fmt.Println(dir)
	return nil
}

// writePackages writes the package files of the working tree.
func (c *CLI) writePackages(ctx context.Context) error {
	for _, platform := range platforms(c.Platforms) {
		b := &images.Builder{Source: c.Source, Cache: c.Output, Platform: platform}
		for _, p := range images.Packages() {
			if _, err := b.WriteFile(ctx, p, c.Output); err != nil {
				return err
			}
			fmt.Println(filepath.Join(c.Output, p.FileName(platform)))
		}
	}
	return nil
}

// platforms converts names such as linux/amd64. The build reports invalid ones.
func platforms(names []string) []v1.Platform {
	out := make([]v1.Platform, len(names))
	for i, name := range names {
		out[i].OS, out[i].Architecture, _ = strings.Cut(name, "/")
	}
	return out
}

func main() {
	// After an interrupt, the build removes its temporary files.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	k := kong.Parse(&CLI{},
		kong.Description("Builds the packages, bills of materials, install manifests, provenance and checksums of a release."),
		kong.Vars{"registry": images.Repository},
		kong.BindTo(ctx, (*context.Context)(nil)))
	k.FatalIfErrorf(k.Run())
}
