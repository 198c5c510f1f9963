// Command refgen generates the API reference in Markdown, with one page for each API group.
//
// Its input are CustomResourceDefinitions and CompositeResourceDefinitions. Both have the same fields
// for names, versions and schemas, so all are parsed as CustomResourceDefinitions.
package main

import (
	"bytes"
	"cmp"
	"embed"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/template"

	"github.com/alecthomas/kong"
	"sigs.k8s.io/yaml"
)

//go:embed *.md.tmpl
var templateFiles embed.FS

var templates = template.Must(template.New("").Funcs(template.FuncMap{
	"lower": strings.ToLower, "join": strings.Join, "cell": cell, "paragraph": paragraph, "rules": rules,
}).ParseFS(templateFiles, "*.md.tmpl"))

type CLI struct {
	Output string   `help:"Output directory. It is created if it does not exist." required:"" type:"path"`
	From   []string `arg:"" help:"Directories with definitions." type:"existingdir"`
}

// Run generates the pages.
func (c *CLI) Run() error {
	kinds, err := read(c.From)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(c.Output, 0o755); err != nil {
		return fmt.Errorf("cannot create output directory: %w", err)
	}
	pages := map[string][]*kind{}
	for _, k := range kinds {
		pages[k.Page()] = append(pages[k.Page()], k)
		if i := slices.IndexFunc(kinds, func(o *kind) bool { return o.Spec.Group == k.Spec.Group && o.Name() == "Cluster"+k.Name() }); i >= 0 {
			k.Similar = kinds[i]
		}
	}
	for page, group := range pages {
		if err := c.write(page, "group.md.tmpl", group); err != nil {
			return err
		}
	}
	return c.write("README.md", "index.md.tmpl", kinds)
}

func (c *CLI) write(page, templateName string, kinds []*kind) error {
	var b bytes.Buffer
	if err := templates.ExecuteTemplate(&b, templateName, kinds); err != nil {
		return fmt.Errorf("cannot generate %s: %w", page, err)
	}
	return os.WriteFile(filepath.Join(c.Output, page), b.Bytes(), 0o644)
}

// read returns the definitions in folders: composite resources first, then sorted by group and kind.
func read(folders []string) ([]*kind, error) {
	var kinds []*kind
	for _, folder := range folders {
		files, err := filepath.Glob(filepath.Join(folder, "*.yaml"))
		if err != nil || len(files) == 0 {
			return nil, fmt.Errorf("found no definitions in %s", folder)
		}
		for _, f := range files {
			data, err := os.ReadFile(filepath.Clean(f))
			if err != nil {
				return nil, fmt.Errorf("cannot read definition: %w", err)
			}
			k := &kind{}
			if err := yaml.Unmarshal(data, &k.CustomResourceDefinition); err != nil {
				return nil, fmt.Errorf("cannot parse %s: %w", f, err)
			}
			if len(k.Spec.Versions) != 1 {
				return nil, fmt.Errorf("%s must have exactly one version", f)
			}
			k.Version, k.Schema = &k.Spec.Versions[0], k.Spec.Versions[0].Schema.OpenAPIV3Schema
			kinds = append(kinds, k)
		}
	}
	// Composite resources have the API group with the fewest labels.
	labels := func(k *kind) int { return strings.Count(k.Spec.Group, ".") }
	slices.SortFunc(kinds, func(a, b *kind) int {
		return cmp.Or(cmp.Compare(labels(a), labels(b)), cmp.Compare(a.Spec.Group, b.Spec.Group), cmp.Compare(a.Name(), b.Name()))
	})
	return kinds, nil
}

func main() {
	ctx := kong.Parse(&CLI{}, kong.Description("Generates the API reference."))
	ctx.FatalIfErrorf(ctx.Run())
}
