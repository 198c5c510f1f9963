package apis

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/json" // Decodes whole numbers as integers, like the API server.
)

// TestLimits verifies the validation of limits and allowedNamespaces in a ClusterProviderConfig for
// PostgreSQL.
func TestLimits(t *testing.T) {
	a := admit(t, "crds/postgresql.terdut.ryuvia.com_clusterproviderconfigs.yaml")
	for name, tc := range map[string]struct{ fields, wantErr string }{
		"none": {`"port": 5432`, ""},
		"all": {
			`"limits": {"connectionLimit": 100, "databasesPerNamespace": 20}, "allowedNamespaces": {"from": "Selector", "selector": {"matchLabels": {"a": "b"}}}`,
			"",
		},
		"no connections":        {`"limits": {"connectionLimit": 0}`, "spec.limits.connectionLimit"},
		"unlimited connections": {`"limits": {"connectionLimit": -1}`, "spec.limits.connectionLimit"},
		"no databases":          {`"limits": {"databasesPerNamespace": 0}`, "spec.limits.databasesPerNamespace"},
		"selector for all":      {`"allowedNamespaces": {"selector": {}}`, "spec.allowedNamespaces"},
		"no selector":           {`"allowedNamespaces": {"from": "Selector"}`, "spec.allowedNamespaces"},
		"unknown value of from": {`"allowedNamespaces": {"from": "None"}`, "spec.allowedNamespaces.from"},
	} {
		t.Run(name, func(t *testing.T) {
			config := map[string]any{}
			err := json.Unmarshal([]byte(`{"apiVersion": "postgresql.terdut.ryuvia.com/v1alpha1", "kind": "ClusterProviderConfig", "metadata": {"name": "a"},
				"spec": {"host": "db.example", "credentials": {"secretRef": {"namespace": "a", "name": "b"}}, `+tc.fields+`}}`), &config)
			if err != nil {
				t.Fatal(err)
			}
			got := strings.Join(a.errors(t, config, nil), "\n")
			if (got != "") != (tc.wantErr != "") || !strings.Contains(got, tc.wantErr) {
				t.Errorf("want an error for %q, got %q", tc.wantErr, got)
			}
			if from := config["spec"].(map[string]any)["allowedNamespaces"].(map[string]any)["from"]; from == nil {
				t.Error("allowedNamespaces.from has no default")
			}
		})
	}
}
