// Command generate writes the files that are derived from the catalogue of reasons. Its argument is
// the root of the repository.
package main

import (
	"bytes"
	"embed"
	"errors"
	"log"
	"os"
	"path"
	"strings"
	"text/template"

	"github.com/ryuvia/provider-terdut/internal/reasons"
)

//go:embed *.tmpl
var sources embed.FS

var templates = template.Must(template.New("").Funcs(template.FuncMap{"join": strings.Join, "base": path.Base}).ParseFS(sources, "*.tmpl"))

func main() {
	for file, data := range outputs() {
		if err := write(path.Join(os.Args[1], file), data); err != nil {
			log.Fatalf("cannot generate %s: %v", file, err)
		}
	}
}

// outputs returns the generated files, each with the data for the template of the same name.
func outputs() map[string]any {
	health := map[string]any{
		"Terminal": reasons.Of(reasons.Terminal, reasons.PGLogin, reasons.BaoSecret, reasons.BaoAccess, reasons.Bootstrap, reasons.Team, reasons.TeamResources),
		"TerminalByKind": map[string][]string{
			"TerdutServer": reasons.Of(reasons.Terminal, reasons.TerdutServer),
			"TerdutTeam":   reasons.Of(reasons.Terminal, reasons.TerdutTeam),
		},
		"ContractProgressing": append(reasons.Of(reasons.Progressing, reasons.SecretContract), reasons.Of(reasons.Pending, reasons.SecretContract)...),
	}
	out := map[string]any{
		"docs/reference/reasons.md":               reasons.Tables,
		"examples/gitops/argocd-cm.yaml":          health,
		"examples/gitops/flux-kustomization.yaml": health,
	}
	for _, t := range reasons.Tables {
		if t.Package != "" {
			out[t.Package+"/zz_generated.reasons.go"] = map[string]any{"Package": t.Package, "Reasons": meanings(t.Package)}
		}
	}
	return out
}

// meanings returns the meanings of each reason of a package.
func meanings(pkg string) map[string][]string {
	out := map[string][]string{}
	for _, t := range reasons.Tables {
		if t.Package != pkg {
			continue
		}
		for _, e := range t.Entries {
			for _, name := range e.Names {
				out[name] = append(out[name], t.Title+": "+e.Meaning)
			}
		}
	}
	return out
}

func write(file string, data any) error {
	b := &bytes.Buffer{}
	if err := templates.ExecuteTemplate(b, path.Base(file)+".tmpl", data); err != nil {
		return err
	}
	return errors.Join(os.MkdirAll(path.Dir(file), 0o755), os.WriteFile(file, b.Bytes(), 0o644))
}
