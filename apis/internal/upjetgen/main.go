// Command upjetgen generates the Go types of the managed resources for the Terraform provider in
// internal/terraform.
package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/alecthomas/kong"
	"github.com/crossplane/upjet/v2/pkg/pipeline"
	"github.com/crossplane/upjet/v2/pkg/types"

	"github.com/ryuvia/provider-terdut/internal/terraform/config"
)

func main() {
	cli := struct {
		Output string `required:"" type:"path" help:"Directory of the API group."`
		Hack   string `required:"" type:"path" help:"Directory with boilerplate.go.txt."`
	}{}
	ctx := kong.Parse(&cli)
	ctx.FatalIfErrorf(generate(cli.Output, cli.Hack))
}

// generate runs upjet in a temporary directory, and copies the types to the output directory. upjet
// also generates controllers, examples and conversions, which this provider does not use.
func generate(output, hack string) error {
	p, err := config.Provider(context.Background())
	if err != nil {
		return err
	}

	tmp, err := os.MkdirTemp("", "upjetgen")
	if err != nil {
		return fmt.Errorf("cannot create temporary directory: %w", err)
	}
	defer os.RemoveAll(tmp) // Best-effort cleanup.
	r := pipeline.PipelineRunner{
		DirAPIs:               filepath.Join(tmp, "apis"),
		DirControllers:        filepath.Join(tmp, "controllers"),
		DirExamples:           filepath.Join(tmp, "examples"),
		DirHack:               hack,
		ModulePathAPIs:        p.ModulePath + "/apis/openbao",
		ModulePathControllers: p.ModulePath + "/internal/controller/openbao",
		Scope:                 types.CRDScopeNamespaced,
	}
	const version = "v1alpha1"
	for _, dir := range []string{r.DirAPIs, r.DirControllers, filepath.Join(output, version)} {
		if err := os.MkdirAll(dir, 0o750); err != nil {
			return fmt.Errorf("cannot create directory: %w", err)
		}
	}
	r.Run(p)

	// upjet names the directory after the first part of the group.
	source := filepath.Join(r.DirAPIs, filepath.Base(output), version)
	for _, pattern := range []string{"zz_*_types.go", "zz_*_terraformed.go", "zz_groupversion_info.go"} {
		files, _ := filepath.Glob(filepath.Join(source, pattern)) // Only an invalid pattern is an error.
		for _, f := range files {
			text, err := os.ReadFile(f)
			if err != nil {
				return fmt.Errorf("cannot read generated file: %w", err)
			}
			if err := os.WriteFile(filepath.Join(output, version, filepath.Base(f)), adapt(text), 0o600); err != nil {
				return fmt.Errorf("cannot write generated file: %w", err)
			}
		}
	}
	return nil
}

// Parts of the code that upjet generates.
var (
	kindCommentPrefix = regexp.MustCompile(`// \w+ is the Schema for the \w+ API\. `)
	fieldsType        = regexp.MustCompile(`(?m)^type (\w+?)(InitParameters|Parameters|Observation) struct`)
	observationType   = regexp.MustCompile(`(?s)type \w+Observation struct \{.*?\n\}`)
	validationMarker  = regexp.MustCompile(`(?m)^\t// \+kubebuilder:(default|validation).*\n`)
)

// adapt corrects a generated file. upjet copies the validation rules of the spec to the status, begins
// the description of each kind with a stock phrase, and does not describe the types of the fields.
func adapt(text []byte) []byte {
	text = observationType.ReplaceAllFunc(text, func(t []byte) []byte { return validationMarker.ReplaceAll(t, nil) })
	text = kindCommentPrefix.ReplaceAll(text, []byte("// "))
	return fieldsType.ReplaceAll(text, []byte("// ${1}${2} are the fields of the $1 in OpenBao.\n$0"))
}
