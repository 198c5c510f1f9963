// Command xrdgen converts CustomResourceDefinitions, which controller-gen generates from Go types,
// to CompositeResourceDefinitions.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/alecthomas/kong"
	"sigs.k8s.io/yaml"
)

type CLI struct {
	CRDs   string `help:"Directory with the CustomResourceDefinitions." name:"crds" required:"" type:"existingdir"`
	Output string `help:"Output directory. It is created if it does not exist." required:"" type:"path"`
	Claims bool   `help:"Generate definitions of claims with cluster-scoped composite resources."`

	Compositions string `help:"Directory with the Compositions of namespaced composite resources, to convert them for claims." type:"existingdir"`
}

// Run converts all definitions and Compositions.
func (c *CLI) Run() error {
	define := Namespaced
	if c.Claims {
		define = Claims
	}
	if err := convert(c.CRDs, filepath.Join(c.Output, "definitions"), "the Go types in apis", define); err != nil || c.Compositions == "" {
		return err
	}
	return convert(c.Compositions, filepath.Join(c.Output, "compositions"), "package/configuration", compositionForClaims)
}

// convert converts each manifest in a directory. The results have a comment that names their source.
func convert[T any](from, to, source string, define func(*T) (*Definition, error)) error {
	files, err := filepath.Glob(filepath.Join(from, "*.yaml"))
	if err != nil || len(files) == 0 {
		return fmt.Errorf("found no manifests in %s", from)
	}
	if err := os.MkdirAll(to, 0o755); err != nil {
		return err
	}
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		in := new(T)
		if err := yaml.UnmarshalStrict(data, in); err != nil {
			return fmt.Errorf("cannot parse %s: %w", file, err)
		}
		out, err := define(in)
		if err != nil {
			return fmt.Errorf("cannot convert %s: %w", file, err)
		}
		if data, err = yaml.Marshal(out); err != nil {
			return err
		}
		data = fmt.Appendf(nil, "# Generated from %s; run make generate instead of editing it.\n%s", source, data)
		// controller-gen names its files GROUP_PLURAL.yaml.
		name := strings.TrimPrefix(filepath.Base(file), "terdut.ryuvia.com_")
		if err := os.WriteFile(filepath.Join(to, name), data, 0o644); err != nil {
			return err
		}
	}
	return nil
}

func main() {
	ctx := kong.Parse(&CLI{}, kong.Description("Generates CompositeResourceDefinitions."))
	ctx.FatalIfErrorf(ctx.Run())
}
