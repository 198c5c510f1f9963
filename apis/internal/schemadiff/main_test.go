package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const released = `
spec:
  versions:
  - name: v1alpha1
    served: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            required: [name]
            properties:
              name: {type: string}
              size: {type: integer}
              old: {type: string}
              note: {type: string, description: "Deprecated: use name."}
              mode: {type: string, enum: [Fast, Safe]}
              logins: {type: array, items: {type: object, properties: {role: {type: string}}}}
`

// TestRun verifies which changes of a definition fail the comparison with the last release.
func TestRun(t *testing.T) {
	cases := map[string]struct {
		reason   string
		from, to string
		want     string // A part of the error, or empty if the change is compatible.
	}{
		"Unchanged": {reason: "The same schema is compatible."},
		"FieldAdded": {
			reason: "A new optional field is compatible.", from: "size: {type: integer}", to: "size: {type: integer}\n              port: {type: integer}",
		},
		"EnumExtended":      {reason: "A new value is compatible.", from: "[Fast, Safe]", to: "[Fast, Safe, Slow]"},
		"DeprecatedRemoved": {reason: "A deprecated field can be removed.", from: "old: {type: string}"},
		"OnlyDescribed": {
			reason: "A description does not deprecate a field.", from: `note: {type: string, description: "Deprecated: use name."}`,
			want: "v1alpha1.spec.note was removed",
		},
		"RequiredDefault": {
			reason: "A required field with a default is compatible.", from: "[name]\n            properties:",
			to: "[name, port]\n            properties:\n              port: {type: integer, default: 1}",
		},
		"FieldRemoved":  {reason: "A field that was not deprecated must stay.", from: "size: {type: integer}", want: "v1alpha1.spec.size was removed"},
		"NestedRemoved": {reason: "Fields in lists are compared too.", from: "role: {type: string}", want: "v1alpha1.spec.logins[].role was removed"},
		"TypeChanged": {
			reason: "Existing objects have the previous type.", from: "size: {type: integer}", to: "size: {type: string}",
			want: "v1alpha1.spec.size changed from integer to string",
		},
		"EnumNarrowed": {
			reason: "Existing objects can have the removed value.", from: "[Fast, Safe]", to: "[Safe]", want: `v1alpha1.spec.mode does not allow "Fast" any more`,
		},
		"EnumAdded": {
			reason: "Existing objects can have any value.", from: "size: {type: integer}", to: "size: {type: integer, enum: [1]}",
			want: "v1alpha1.spec.size now allows only some values",
		},
		"Required":       {reason: "Existing manifests lack the field.", from: "[name]", to: "[name, size]", want: "v1alpha1.spec.size is now required"},
		"VersionRemoved": {reason: "Clients use the version.", from: "name: v1alpha1", to: "name: v1beta1", want: "v1alpha1 was removed"},
		"NotServed":      {reason: "A version that is not served cannot be used.", from: "served: true", to: "served: false", want: "v1alpha1 was removed"},
		"KindRemoved":    {reason: "Without its file, the kind is gone.", from: released, want: "v1alpha1 was removed"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := &CLI{Released: t.TempDir(), Current: t.TempDir(), Deprecated: filepath.Join(t.TempDir(), "deprecated.yaml")}
			if err := os.WriteFile(c.Deprecated, []byte("{tenants.yaml: [v1alpha1.spec.old], other.yaml: [v1alpha1.spec.size]}"), 0o600); err != nil {
				t.Fatal(err)
			}
			current := strings.Replace(released, tc.from, tc.to, 1)
			for dir, content := range map[string]string{c.Released: released, c.Current: current} {
				if content == "" {
					continue
				}
				if err := os.WriteFile(filepath.Join(dir, "tenants.yaml"), []byte(content), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			err := c.Run()
			if tc.want == "" && err != nil || tc.want != "" && (err == nil || !strings.Contains(err.Error(), "tenants.yaml: "+tc.want)) {
				t.Errorf("\n%s\nRun(): got %v, want %q", tc.reason, err, tc.want)
			}
		})
	}
}
