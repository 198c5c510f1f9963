package local

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"text/template"

	sprig "github.com/go-task/slim-sprig/v3"
	"sigs.k8s.io/yaml"
)

// chartFiles are the templates of Crossplane's Helm chart that a control plane without pods needs:
// identities, roles and empty TLS Secrets.
var chartFiles = []string{
	"serviceaccount.yaml",
	"clusterrole.yaml",
	"clusterrolebinding.yaml",
	"rbac-manager-serviceaccount.yaml",
	"rbac-manager-clusterrole.yaml",
	"rbac-manager-clusterrolebinding.yaml",
	"rbac-manager-allowed-provider-permissions.yaml",
	"rbac-manager-managed-clusterroles.yaml",
	"secret.yaml",
}

// renderChart renders chartFiles as `helm template` does with the default values, so that
// Crossplane has the permissions of a real installation. Helm itself is a large dependency, so this
// uses its template library and adds the two functions that Helm adds.
func renderChart(dir string) ([]byte, error) {
	t := template.New("chart").Funcs(sprig.TxtFuncMap())
	t.Funcs(template.FuncMap{
		"include": func(name string, data any) (string, error) {
			var b bytes.Buffer
			err := t.ExecuteTemplate(&b, name, data)
			return b.String(), err
		},
		"toYaml": func(v any) (string, error) {
			b, err := yaml.Marshal(v)
			return strings.TrimSuffix(string(b), "\n"), err
		},
	})
	if _, err := t.ParseFS(os.DirFS(filepath.Join(dir, "templates")), append([]string{"_helpers.tpl"}, chartFiles...)...); err != nil {
		return nil, fmt.Errorf("cannot parse chart: %w", err)
	}

	var values map[string]any
	var meta struct{ Name, Version, AppVersion string }
	for file, into := range map[string]any{"values.yaml": &values, "Chart.yaml": &meta} {
		data, err := os.ReadFile(filepath.Join(dir, file))
		if err != nil {
			return nil, fmt.Errorf("cannot read chart: %w", err)
		}
		if err := yaml.Unmarshal(data, into); err != nil {
			return nil, fmt.Errorf("cannot parse %s of chart: %w", file, err)
		}
	}
	data := map[string]any{
		"Values": values, "Chart": meta,
		"Release": map[string]any{"Name": "crossplane", "Namespace": SystemNamespace, "Service": "Helm"},
	}
	var out bytes.Buffer
	for _, f := range chartFiles {
		out.WriteString("\n---\n")
		if err := t.ExecuteTemplate(&out, f, data); err != nil {
			return nil, fmt.Errorf("cannot render chart: %w", err)
		}
	}
	return out.Bytes(), nil
}
