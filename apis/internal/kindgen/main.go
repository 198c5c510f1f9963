// Command kindgen generates the code that is the same for all kinds. It has two templates:
//   - register has the list types, the names of the kinds, and their registration in a scheme. In a
//     group with provider configs, it also has the kind ProviderConfigUsage.
//   - accessors has the methods that crossplane-runtime requires. Unlike angryjet, it includes those
//     for status.observedGeneration and status.lastHandledReconcileAt.
package main

import (
	"bytes"
	"embed"
	"fmt"
	"go/format"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"text/template"

	"github.com/alecthomas/kong"
)

//go:embed *.go.tmpl
var templateFiles embed.FS

var templates = template.Must(template.ParseFS(templateFiles, "*.go.tmpl"))

func main() {
	cli := struct {
		Template string   `arg:"" enum:"register,accessors" help:"Code to generate."`
		Packages []string `arg:"" help:"Directories of the API packages." type:"existingdir"`
	}{}
	ctx := kong.Parse(&cli, kong.Description("Generates the code that is the same for all kinds."))
	for _, dir := range cli.Packages {
		ctx.FatalIfErrorf(generate(cli.Template, dir), "cannot generate %s for %s", cli.Template, dir)
	}
}

// generate writes zz_generated.NAME.go in the directory of a package.
func generate(name, dir string) error {
	pkg, err := read(dir)
	if err != nil {
		return err
	}
	var b bytes.Buffer
	if err := templates.ExecuteTemplate(&b, name+".go.tmpl", pkg); err != nil {
		return err
	}
	text, err := format.Source(b.Bytes())
	if err != nil {
		return fmt.Errorf("invalid Go code: %w", err)
	}
	return os.WriteFile(filepath.Join(dir, "zz_generated."+name+".go"), text, 0o644)
}

// An apiPackage is the input of the templates.
type apiPackage struct {
	Kinds   []string // All kinds.
	Managed []string // The kinds of managed resources.
	Configs []string // The kinds of provider configs.
}

// read finds the kinds in the files *_types.go. It searches their text, because the package does not
// compile without the generated code.
func read(dir string) (*apiPackage, error) {
	files, err := filepath.Glob(filepath.Join(dir, "*_types.go"))
	if err != nil {
		return nil, err
	}
	var source []byte
	for _, f := range files {
		text, err := os.ReadFile(f)
		if err != nil {
			return nil, err
		}
		source = append(source, text...)
	}
	pkg := &apiPackage{
		Kinds:   findNames(source, `type (\w+) struct \{\n\t\w+\.TypeMeta `),
		Managed: findNames(source, `type (\w+)Spec struct \{\n\t\w+\.ManagedResourceSpec `),
		Configs: findNames(source, `type (\w*ProviderConfig) struct \{`),
	}
	if len(pkg.Configs) > 0 {
		pkg.Kinds = append(pkg.Kinds, "ProviderConfigUsage")
	}
	return pkg, nil
}

// findNames returns the first group of each match of a regular expression, sorted.
func findNames(source []byte, expression string) []string {
	var names []string
	for _, match := range regexp.MustCompile(expression).FindAllSubmatch(source, -1) {
		names = append(names, string(match[1]))
	}
	slices.Sort(names)
	return names
}
