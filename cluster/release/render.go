package release

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	pkgv1 "github.com/crossplane/crossplane/apis/v2/pkg/v1"

	"github.com/ryuvia/provider-terdut/cluster/images"
)

// RenderFiles returns what the Crossplane CLI needs to render and validate a manifest, by file name:
// functions.yaml, crds.yaml, and KIND-composition.yaml and KIND-xrd.yaml for each composite kind.
func RenderFiles(source, registry, version string, packages []images.Package) (map[string][]byte, error) {
	out := map[string][]byte{}
	add := func(file string, document []byte) {
		out[file] = fmt.Appendf(out[file], "---\n%s", bytes.TrimPrefix(document, []byte("---\n")))
	}
	for _, p := range packages {
		if p.Kind() == pkgv1.FunctionKind {
			add("functions.yaml", fmt.Appendf(nil, packageManifest, p.Kind(), p.ObjectName(), path.Join(registry, p.Name)+":"+version))
		}
	}
	files := os.DirFS(filepath.Join(source, "package"))
	for _, folder := range []string{"crds", "configuration/compositions", "configuration/definitions"} {
		names, _ := fs.Glob(files, folder+"/*.yaml") // The pattern is valid.
		for _, name := range names {
			document, err := fs.ReadFile(files, name)
			if err != nil {
				return nil, fmt.Errorf("cannot read file of a package: %w", err)
			}
			switch path.Base(folder) {
			case "crds":
				add("crds.yaml", document)
			case "compositions": // The source is KIND.yaml.
				add(strings.TrimSuffix(path.Base(name), ".yaml")+"-composition.yaml", document)
			case "definitions": // The source has the plural: KINDs.yaml.
				add(strings.TrimSuffix(path.Base(name), "s.yaml")+"-xrd.yaml", document)
			}
		}
	}
	return out, nil
}
