// Command accessorgen generates the methods that crossplane-runtime requires of managed resources
// and provider configs. Unlike angryjet, it includes those for status.observedGeneration and
// status.lastHandledReconcileAt.
package main

import (
	"bytes"
	_ "embed"
	"fmt"
	"go/format"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"text/template"

	"github.com/alecthomas/kong"
)

func main() {
	cli := struct {
		Packages []string `arg:"" help:"Directories of the API packages." type:"existingdir"`
	}{}
	ctx := kong.Parse(&cli, kong.Description("Generates accessors of managed resources and provider configs."))
	for _, dir := range cli.Packages {
		ctx.FatalIfErrorf(generate(dir))
	}
}

// These expressions find the kinds in the source of their types.
var (
	managed = regexp.MustCompile(`type (\w+)Spec struct \{\n\t\w+\.ManagedResourceSpec `)
	config  = regexp.MustCompile(`type (\w*ProviderConfig) struct \{`)
)

func generate(dir string) error {
	files, _ := fs.Glob(os.DirFS(dir), "*_types.go") // Only an invalid pattern is an error.
	kinds := struct{ Managed, Configs []string }{}
	for _, f := range files {
		text, err := os.ReadFile(filepath.Join(dir, f))
		if err != nil {
			return fmt.Errorf("cannot read types: %w", err)
		}
		for _, m := range managed.FindAllSubmatch(text, -1) {
			kinds.Managed = append(kinds.Managed, string(m[1]))
		}
		for _, m := range config.FindAllSubmatch(text, -1) {
			kinds.Configs = append(kinds.Configs, string(m[1]))
		}
	}
	slices.Sort(kinds.Managed)

	var b bytes.Buffer
	if err := accessors.Execute(&b, kinds); err != nil {
		return fmt.Errorf("cannot generate accessors for %s: %w", dir, err)
	}
	text, err := format.Source(b.Bytes())
	if err != nil {
		return fmt.Errorf("cannot format accessors for %s: %w", dir, err)
	}
	return os.WriteFile(filepath.Join(dir, "zz_generated.accessors.go"), text, 0o644)
}

//go:embed accessors.go.tmpl
var source string

var accessors = template.Must(template.New("").Parse(source))
