package cli

import (
	"fmt"
	"testing"

	"sigs.k8s.io/yaml"
)

func TestPreviewNamesChangedFields(t *testing.T) {
	for name, tc := range map[string]struct{ from, to, want string }{
		"Scalars":           {"{a: 1, b: x, d.e: x}", "{a: 2, c: x, d.e: z}", "[a: 1 -> 2 b: removed c: added, x [d.e]: x -> z]"},
		"AddedObject":       {"{}", "{a: {b: 1}}", "[a: added]"},
		"ItemsByName":       {"{l: [{name: a}, {name: b, v: 1}]}", "{l: [{name: b, v: 2}]}", "[l[a]: removed l[b].v: 1 -> 2]"},
		"ItemsWithSameName": {"{l: [{name: a, v: 1}, {name: a, v: 2}]}", "{l: [{name: a, v: 3}, {name: a, v: 4}]}", "[l[a].v: 1 -> 3 l[a][1].v: 2 -> 4]"},
		"ItemsByIndex":      {"{l: [a, c]}", "{l: [b, c]}", "[l[0]: a -> b]"},
		"ShiftedIndexes":    {"{l: [a, b, c]}", "{l: [b, c]}", "[l: changed]"},
		"Confidential":      {"{args: [a], env: [{name: A, value: a}]}", "{args: [b], env: [{name: A, value: b}]}", "[args[0]: changed env[A].value: changed]"},
		"SameQuantity":      {"{r: {limits: {memory: 1Gi}}}", "{r: {limits: {memory: 1024Mi}}}", "[]"},
	} {
		var from, to any
		if yaml.Unmarshal([]byte(tc.from), &from) != nil || yaml.Unmarshal([]byte(tc.to), &to) != nil {
			t.Fatalf("%s: invalid YAML", name)
		}
		if got := fmt.Sprint(differences("", from, to)); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}
