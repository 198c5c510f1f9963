package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// widget is a definition with a field of each supported type.
const widget = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.parts.example.org}
spec:
  group: parts.example.org
  names: {kind: Widget, plural: widgets, shortNames: [wd], categories: [managed]}
  scope: Namespaced
  versions:
  - name: v1
    additionalPrinterColumns:
    - {name: READY, type: string, jsonPath: .status.ready}
    - {name: REASON, type: string, jsonPath: .status.reason, priority: 1}
    schema:
      openAPIV3Schema:
        description: A Widget is a part.
        type: object
        properties:
          apiVersion: {type: string}
          spec:
            type: object
            required: [name]
            x-kubernetes-validations: [{rule: "true", message: set a or b}]
            properties:
              name: {type: string, description: "Name of <it> | them.", minLength: 1, maxLength: 63, pattern: "^(a|b)$"}
              count: {type: integer, format: int32, default: 3, minimum: 0, maximum: 2097152}
              mode: {type: string, enum: [Fast, Slow], default: Fast, x-kubernetes-validations: [{rule: self == oldSelf, message: mode is immutable}]}
              items:
                type: array
                maxItems: 4
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [key]
                items:
                  type: object
                  required: [key]
                  properties: {key: {type: string, maxLength: 5}}
              labels: {type: object, additionalProperties: {type: string, maxLength: 9}}
          status:
            type: object
            properties:
              ready: {type: boolean}
`

// write writes a definition to a new folder.
func write(t *testing.T, definition string) (folder string) {
	t.Helper()
	folder = t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "kind.yaml"), []byte(definition), 0o600); err != nil {
		t.Fatal(err)
	}
	return folder
}

// TestReference verifies the generated section of a kind, and that descriptions are escaped.
func TestReference(t *testing.T) {
	out := filepath.Join(t.TempDir(), "reference")
	if err := (&CLI{Output: out, From: []string{write(t, widget)}}).Run(); err != nil {
		t.Fatalf("c.Run(): unexpected error: %v", err)
	}
	page, err := os.ReadFile(filepath.Join(out, "parts.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, got, _ := strings.Cut(string(page), "## Widget\n")
	want := `
A Widget is a part.

` + "`apiVersion: parts.example.org/v1`, namespaced. kubectl names: `widgets`, `wd`, categories `managed`; columns READY; with `-o wide` also REASON." + `

### Widget: spec

Rules for ` + "`spec`" + `: set a or b.

| field | type | default | limits | description |
| --- | --- | --- | --- | --- |
` +
		"| `spec.name` | string | required | 1 to 63 characters; matches `^(a\\|b)$` | Name of &lt;it&gt; \\| them. |\n" +
		"| `spec.count` | integer (int32) | `3` | 0 to 2097152 |  |\n" +
		"| `spec.items` | list of object |  | at most 4 items; unique `key` |  |\n" +
		"| `spec.items[].key` | string | required | at most 5 characters |  |\n" +
		"| `spec.labels` | map to string |  | each: at most 9 characters |  |\n" +
		"| `spec.mode` | string | `\"Fast\"` | `Fast`, `Slow`; mode is immutable |  |\n" + `
### Widget: status

| field | type | default | limits | description |
| --- | --- | --- | --- | --- |
` + "| `status.ready` | boolean |  |  |  |\n"
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("section of a kind: -want, +got:\n%s", diff)
	}
	index, err := os.ReadFile(filepath.Join(out, "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	if row := "| [Widget](parts.md#widget) | `parts.example.org` | Namespaced | A Widget is a part. |\n"; !strings.Contains(string(index), row) {
		t.Errorf("index: got\n%s\nwant the row %s", index, row)
	}
}

// TestConditions verifies that the reference links to the documentation of the conditions, and that a
// missing link is an error.
func TestConditions(t *testing.T) {
	const field = "conditions: {type: array, items: {type: object, properties: {type: {type: string}}}}"
	cases := map[string]struct {
		reason, kind, status, want string
	}{
		"Managed": {"The field has a link.", "Team", field, "| `status.conditions` | list of conditions | | | See [conditions and reasons](reasons.md#team). |"},
		"Composite": {
			"Crossplane adds the conditions, so the schema does not have them.", "Tenant", "ready: {type: boolean}",
			"`status.conditions`: see [conditions and reasons](reasons.md#tenant)",
		},
		"Unknown": {"There is no link for this kind.", "Widget", field, ""},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			out := t.TempDir()
			definition := widget
			if tc.kind == "Tenant" {
				definition = strings.Replace(widget, "CustomResource", "CompositeResource", 1)
			}
			in := write(t, strings.NewReplacer("kind: Widget", "kind: "+tc.kind, "ready: {type: boolean}", tc.status).Replace(definition))
			err := (&CLI{Output: out, From: []string{in}}).Run()
			if tc.want == "" {
				if err == nil {
					t.Errorf("\n%s\nc.Run(): got no error", tc.reason)
				}
				return
			}
			if err != nil {
				t.Fatalf("c.Run(): unexpected error: %v", err)
			}
			page, err := os.ReadFile(filepath.Join(out, "parts.md"))
			if err != nil {
				t.Fatal(err)
			}
			if !strings.Contains(string(page), tc.want) {
				t.Errorf("\n%s\ngot\n%s\nwant %s", tc.reason, page, tc.want)
			}
		})
	}
}

// TestRepeatedFields verifies that the reference does not repeat the fields of all managed resources,
// the fields that a similar kind has, and those of a label selector.
func TestRepeatedFields(t *testing.T) {
	const definition = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: %[1]ss.parts.example.org}
spec:
  group: parts.example.org
  names: {kind: %[1]s, plural: %[1]ss}
  scope: Namespaced
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties: {%[2]s}
`
	in, out := t.TempDir(), t.TempDir()
	for kind, fields := range map[string]string{
		"Gear":          "forProvider: {type: object}, managementPolicies: {type: string}",
		"ClusterConfig": "port: {type: integer}, host: {type: string, minLength: 1}, limits: {type: object, properties: {most: {type: integer}}}",
		"Config":        "port: {type: integer}, host: {type: string}, users: {type: object, properties: {matchExpressions: {type: array, items: {type: string}}}}",
	} {
		if err := os.WriteFile(filepath.Join(in, kind+".yaml"), fmt.Appendf(nil, definition, kind, fields), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := (&CLI{Output: out, From: []string{in}}).Run(); err != nil {
		t.Fatalf("c.Run(): unexpected error: %v", err)
	}
	page, err := os.ReadFile(filepath.Join(out, "parts.md"))
	if err != nil {
		t.Fatal(err)
	}
	sections := map[string]string{}
	for _, s := range strings.Split(string(page), "\n## ")[1:] {
		name, text, _ := strings.Cut(s, "\n")
		_, sections[name], _ = strings.Cut(text, "kubectl names: ")
	}
	want := map[string]string{
		"ClusterConfig": "`ClusterConfigs`.\n\n### ClusterConfig: spec\n\n| field | type | default | limits | description |\n| --- | --- | --- | --- | --- |\n" +
			"| `spec.host` | string |  | at least 1 characters |  |\n| `spec.limits` | object |  |  |  |\n| `spec.limits.most` | " +
			"integer |  |  |  |\n| `spec.port` | integer |  |  |  |\n",
		"Config": "`Configs`.\n\nIt has the fields of a [ClusterConfig](#clusterconfig), except `spec.limits`. The tables have the fields that differ.\n\n" +
			"### Config: spec\n\n| field | type | default | limits | description |\n| --- | --- | --- | --- | --- |\n" +
			"| `spec.host` | string |  |  |  |\n| `spec.users` | label selector |  |  |  |\n",
		"Gear": "`Gears`.\n\nIt also has the [fields of all managed resources](README.md#fields-of-all-managed-resources).\n\n" +
			"### Gear: spec\n\n| field | type | default | limits | description |\n| --- | --- | --- | --- | --- |\n| `spec.forProvider` | object |  |  |  |\n",
	}
	if diff := cmp.Diff(want, sections); diff != "" {
		t.Errorf("sections: -want, +got:\n%s", diff)
	}
}
