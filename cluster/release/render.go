package release

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"strings"

	pkgv1 "github.com/crossplane/crossplane/apis/v2/pkg/v1"

	"github.com/ryuvia/provider-terdut/cluster/images"
)

// RenderFiles returns what the Crossplane CLI needs to render and validate a manifest, by file name:
// functions.yaml, crds.yaml, and KIND-composition.yaml and KIND-xrd.yaml for each composite kind.
func RenderFiles(source, registry, version string, packages []images.Package) (map[string][]byte, error) {
	out := map[string][]byte{}
	for _, p := range packages {
		if p.Kind() == pkgv1.FunctionKind {
			out["functions.yaml"] = fmt.Appendf(out["functions.yaml"], packageManifest, p.Kind(), p.ObjectName(), path.Join(registry, p.Name)+":"+version)
		}
	}
	sources := map[string]string{"crds.yaml": "package/crds"}
	compositions, _ := fs.Glob(os.DirFS(source), "package/configuration/compositions/*.yaml") // The pattern is valid.
	for _, composition := range compositions {
		kind := strings.TrimSuffix(path.Base(composition), ".yaml")
		sources[kind+"-composition.yaml"] = composition
		sources[kind+"-xrd.yaml"] = "package/configuration/definitions/" + kind + "s.yaml"
	}
	for file, from := range sources {
		var err error
		if out[file], err = images.Documents(source, from); err != nil {
			return nil, fmt.Errorf("cannot read files of a package: %w", err)
		}
	}
	return out, nil
}
