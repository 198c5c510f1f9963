package apis

import (
	"strings"
	"testing"
)

// TestSecretTemplate verifies that a secretTemplate can only have names and values that deliver a
// Secret with all standard keys, and no template code.
func TestSecretTemplate(t *testing.T) {
	a := admit(t, "configuration/definitions/tenants.yaml")
	data := func(key, value string) map[string]any { return map[string]any{"data": map[string]any{key: value}} }
	for name, tc := range map[string]struct {
		template map[string]any
		want     string
	}{
		"Placeholders": {template: data("DATABASE_URL", "{{ .uri }}&sslrootcert=/etc/postgresql/ca.crt\n{{.password|urlquery}} {{ .dotnet | toJson }}")},
		"Text":         {template: data("config.json", `{"a": {}}{`)},
		"Empty":        {template: data("A", "")},
		"Metadata": {template: map[string]any{
			"labels":      map[string]any{"example.org/app": "shop", "b": ""},
			"annotations": map[string]any{"reloader.stakater.com/match": "true"},
		}},

		"StandardKey":    {template: data("password", "x"), want: "data must not have a standard key"},
		"InvalidKey":     {template: data("a/b", "x"), want: "data must have keys of"},
		"HiddenKey":      {template: data(".pgpass", "{{ .pgpass }}")},
		"ReservedKey":    {template: data("..data", "x"), want: "data must have keys of"},
		"OneCA":          {template: data("A", "{{ .ca }}{{ .uri }}")},
		"ManyCAs":        {template: data("A", "{{ .ca }}\n{{.ca|toJson}}"), want: "only once"},
		"Misspelt":       {template: data("A", "{{ .url }}"), want: "must begin a placeholder"},
		"Unclosed":       {template: data("A", "{{ .uri"), want: "must begin a placeholder"},
		"Function":       {template: data("A", `{{ getSecretKey "a" "b" "c" }}`), want: "must begin a placeholder"},
		"FunctionAfter":  {template: data("A", "{{ .uri }}{{ fail .password }}"), want: "must begin a placeholder"},
		"FilterUnknown":  {template: data("A", "{{ .password | fail }}"), want: "must begin a placeholder"},
		"TripleBrace":    {template: data("A", "{{{ .uri }}"), want: "must begin a placeholder"},
		"TrimMarker":     {template: data("A", "{{- .uri }}"), want: "must begin a placeholder"},
		"LabelValue":     {template: map[string]any{"labels": map[string]any{"a": "{{ .password }}"}}, want: "spec.secretTemplate.labels.a"},
		"LabelKey":       {template: map[string]any{"labels": map[string]any{"a b": "c"}}, want: "labels must have valid keys"},
		"AnnotationCode": {template: map[string]any{"annotations": map[string]any{"a": "{{ .password }}"}}, want: "annotations must not contain placeholders"},
		"AnnotationKey":  {template: map[string]any{"annotations": map[string]any{"/a": "c"}}, want: "annotations must have valid keys"},
	} {
		t.Run(name, func(t *testing.T) {
			got := strings.Join(a.errors(t, map[string]any{
				"apiVersion": "terdut.ryuvia.com/v1alpha1", "kind": "Tenant", "metadata": map[string]any{"name": "orders", "namespace": "shop"},
				"spec": map[string]any{"secretTemplate": tc.template},
			}, nil), "; ")
			if !strings.Contains(got, tc.want) || tc.want == "" && got != "" {
				t.Errorf("want an error with %q, got %q", tc.want, got)
			}
		})
	}
}
