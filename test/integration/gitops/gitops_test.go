// Package gitops tests the health checks of examples/gitops with the interpreters that Argo CD and
// Flux use.
package gitops

import (
	"cmp"
	"os"
	"path"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/cel-go/cel"
	lua "github.com/yuin/gopher-lua"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// objects have the states that a health check must distinguish. Without a state of Flux, there is no
// check for the kind, because Flux knows its condition Ready.
var objects = map[string]struct {
	kind, object, argo, flux string
}{
	"TenantNew": {"Tenant", `{metadata: {generation: 1}, status: {}}`, "Progressing", "inProgress"},
	"TenantPlanned": {
		"Tenant", `{metadata: {generation: 1}, status: {observedGeneration: 1, phase: Planned, conditions: [{type: Ready, status: "False"}]}}`, "Progressing",
		"inProgress",
	},
	"TenantReady": {
		"Tenant", `{metadata: {generation: 1}, status: {observedGeneration: 1, phase: Ready, conditions: [{type: Ready, status: "True"}]}}`, "Healthy", "current",
	},
	"TenantStale": {
		"Tenant", `{metadata: {generation: 2}, status: {observedGeneration: 1, phase: Ready, conditions: [{type: Ready, status: "True"}]}}`, "Progressing",
		"inProgress",
	},
	"TenantConflict": {
		"Tenant", `{metadata: {generation: 1}, status: {observedGeneration: 1, phase: Conflict, conditions: [{type: Ready, status: "False"}, {type: ` +
			`DatabaseReady, status: "False", message: taken}]}}`, "Degraded", "failed",
	},
	"ServerNew": {"TerdutServer", `{metadata: {generation: 1}, status: {}}`, "Progressing", "inProgress"},
	"ServerStarting": {
		"TerdutServer",
		`{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: ServerReady, status: "False", reason: Waiting}, {type: Ready, ` +
			`status: "False", reason: Creating}]}}`, "Progressing", "inProgress",
	},
	"ServerNoTenant": {
		"TerdutServer",
		`{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: DatabaseReady, status: "False", reason: NotFound}, {type: ` +
			`Ready, status: "False", reason: Creating}]}}`, "Progressing", "inProgress",
	},
	"ServerReady": {
		"TerdutServer",
		`{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: DatabaseCredentialCurrent, status: "False", reason: ` +
			`NotFound}, {type: Ready, status: "True", reason: Available}]}}`, "Healthy", "current",
	},
	"ServerStale": {
		"TerdutServer", `{metadata: {generation: 2}, status: {observedGeneration: 1, conditions: [{type: Ready, status: "True", reason: Available}]}}`,
		"Progressing", "inProgress",
	},
	"ServerConflict": {
		"TerdutServer",
		`{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: ServerReady, status: "False", reason: Conflict, message: ` +
			`taken}, {type: Ready, status: "False", reason: Creating}]}}`, "Degraded", "failed",
	},
	"ServerUnknownUser": {
		"TerdutServer",
		`{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: Ready, status: "False", reason: Creating}, {type: TeamsReady, ` +
			`status: "False", reason: UnknownUser}]}}`, "Degraded", "failed",
	},
	"TeamNew": {"TerdutTeam", `{metadata: {generation: 1}, status: {}}`, "Progressing", "inProgress"},
	"TeamNotPermitted": {
		"TerdutTeam",
		`{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: TeamReady, status: "False", reason: RefNotPermitted}, {type: ` +
			`Ready, status: "False", reason: Creating}]}}`, "Progressing", "inProgress",
	},
	"TeamReady": {
		"TerdutTeam",
		`{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: TeamReady, status: "True", reason: Available}, {type: Ready, ` +
			`status: "True", reason: Available}]}}`, "Healthy", "current",
	},
	"TeamStale": {
		"TerdutTeam", `{metadata: {generation: 2}, status: {observedGeneration: 1, conditions: [{type: Ready, status: "True", reason: Available}]}}`, "Progressing",
		"inProgress",
	},
	"TeamConflict": {
		"TerdutTeam",
		`{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: TeamReady, status: "False", reason: Conflict, message: ` +
			`taken}, {type: Ready, status: "False", reason: Creating}]}}`, "Degraded", "failed",
	},
	"ContractNew": {"SecretContract", `{metadata: {generation: 1}, status: {}}`, "Progressing", "inProgress"},
	"ContractNotYet": {
		"SecretContract", `{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: Satisfied, status: Unknown, reason: NotChecked}]}}`,
		"Progressing", "inProgress",
	},
	"ContractWaiting": {
		"SecretContract", `{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: Satisfied, status: "False", reason: Waiting}]}}`,
		"Progressing", "inProgress",
	},
	"ContractBeforeSecret":         {"SecretContract", unsatisfied("SecretNotFound"), "Progressing", "inProgress"},
	"ContractBeforeExternalSecret": {"SecretContract", unsatisfied("ExternalSecretNotFound"), "Progressing", "inProgress"},
	"ContractBeforeDelivery":       {"SecretContract", unsatisfied("ExternalSecretNotReady"), "Progressing", "inProgress"},
	"ContractBeforeWorkload":       {"SecretContract", unsatisfied("WorkloadNotFound"), "Progressing", "inProgress"},
	"ContractBeforeStore":          {"SecretContract", unsatisfied("StoreNotReady"), "Progressing", "inProgress"},
	"ContractRetriesDelivery":      {"SecretContract", unsatisfied("SyncFailed"), "Progressing", "inProgress"},
	"ContractWrongContainer":       {"SecretContract", unsatisfied("ContainerNotFound"), "Degraded", "failed"},
	"ContractSatisfied": {
		"SecretContract", `{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: Satisfied, status: "True", reason: RulesSatisfied}]}}`,
		"Healthy", "current",
	},
	"ContractStale": {
		"SecretContract", `{metadata: {generation: 2}, status: {observedGeneration: 1, conditions: [{type: Satisfied, status: "True", reason: RulesSatisfied}]}}`,
		"Progressing", "inProgress",
	},
	"ContractViolated": {
		"SecretContract", `{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: Satisfied, status: "False", reason: TooShort}]}}`,
		"Degraded", "failed",
	},
	"ConfigNew": {"ClusterProviderConfig", `{metadata: {generation: 1}, status: {}}`, "Progressing", "inProgress"},
	"ConfigHealthy": {
		"ClusterProviderConfig", `{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: Healthy, status: "True", reason: Probed}]}}`,
		"Healthy", "current",
	},
	"ConfigStale": {
		"ClusterProviderConfig", `{metadata: {generation: 2}, status: {observedGeneration: 1, conditions: [{type: Healthy, status: "True", reason: Probed}]}}`,
		"Progressing", "inProgress",
	},
	"ConfigUnreachable": {
		"ClusterProviderConfig",
		`{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: Healthy, status: "False", reason: InstanceUnreachable}]}}`, "Degraded",
		"failed",
	},
	"DatabaseNew": {"PGDatabase", `{metadata: {generation: 1}, status: {}}`, "Progressing", ""},
	"DatabaseWaiting": {
		"PGDatabase",
		`{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: Synced, status: "True"}, {type: Ready, status: "False", ` +
			`reason: CredentialNotReady}]}}`, "Progressing", "",
	},
	"DatabaseReady": {
		"PGDatabase",
		`{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: Ready, status: "True", reason: Available}, {type: Synced, ` +
			`status: "True"}]}}`, "Healthy", "",
	},
	"DatabaseStale": {
		"PGDatabase", `{metadata: {generation: 2}, status: {observedGeneration: 1, conditions: [{type: Ready, status: "True", reason: Available}]}}`, "Progressing",
		"",
	},
	"DatabaseNotSynced": {
		"PGDatabase",
		`{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: Ready, status: "True", reason: Available}, {type: Synced, ` +
			`status: "False", reason: ReconcileError}]}}`, "Degraded", "",
	},
	"DatabaseLost": {
		"PGDatabase",
		`{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: Ready, status: "False", reason: DataLost}, {type: Synced, ` +
			`status: "True"}]}}`, "Degraded", "",
	},
	"ContractDenied": {
		"SecretContract",
		`{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: Satisfied, status: Unknown, reason: SecretAccessDenied}]}}`, "Progressing",
		"inProgress",
	},
}

// unsatisfied returns a contract whose condition Satisfied is False.
func unsatisfied(reason string) string {
	return `{metadata: {generation: 1}, status: {observedGeneration: 1, conditions: [{type: Satisfied, status: "False", reason: ` + reason + `}]}}`
}

func load(t *testing.T, name string, into any) {
	t.Helper()
	b, err := os.ReadFile(filepath.Join("..", "..", "..", "examples", "gitops", name))
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal(b, into); err != nil {
		t.Fatal(err)
	}
}

func parse(t *testing.T, object string) map[string]any {
	t.Helper()
	m := map[string]any{}
	if err := yaml.Unmarshal([]byte(object), &m); err != nil {
		t.Fatal(err)
	}
	return m
}

// argoCD evaluates the health of an object with the Lua script for its kind.
func argoCD(t *testing.T, group, kind, object string) string {
	t.Helper()
	cm := struct {
		Data map[string]string `json:"data"`
	}{}
	load(t, "argocd-cm.yaml", &cm)
	script := cm.Data["resource.customizations.health."+group+"_"+kind]
	if script == "" {
		patterns := map[string]map[string]string{}
		if err := yaml.Unmarshal([]byte(cm.Data["resource.customizations"]), &patterns); err != nil {
			t.Fatal(err)
		}
		for pattern, c := range patterns {
			if ok, _ := path.Match(pattern, group+"/"+kind); ok {
				script = c["health.lua"]
			}
		}
	}
	if script == "" {
		t.Fatalf("%s of %s has no health check", kind, group)
	}
	l := lua.NewState()
	defer l.Close()
	o := parse(t, object)
	o["kind"] = kind
	l.SetGlobal("obj", toLua(l, o))
	if err := l.DoString(script); err != nil {
		t.Fatal(err)
	}
	got, ok := l.Get(-1).(*lua.LTable)
	if !ok {
		t.Fatal("the script does not return a table")
	}
	if got.RawGetString("message") == lua.LNil {
		t.Error("message is missing")
	}
	return got.RawGetString("status").String()
}

// TestArgoCD verifies the Lua scripts.
func TestArgoCD(t *testing.T) {
	groups := map[string]string{"ClusterProviderConfig": "openbao.terdut.ryuvia.com", "PGDatabase": "postgresql.terdut.ryuvia.com"}
	for name, tc := range objects {
		t.Run(name, func(t *testing.T) {
			if got := argoCD(t, cmp.Or(groups[tc.kind], "terdut.ryuvia.com"), tc.kind, tc.object); got != tc.argo {
				t.Errorf("health: got %s, want %s", got, tc.argo)
			}
		})
	}
}

// TestKinds verifies that Argo CD and Flux can check all kinds.
func TestKinds(t *testing.T) {
	k := kustomization(t)
	var files []string
	for _, dir := range []string{"crds", "configuration/definitions"} {
		f, err := filepath.Glob(filepath.Join("..", "..", "..", "package", dir, "*.yaml"))
		if err != nil || len(f) == 0 {
			t.Fatalf("found no definitions in %s: %v", dir, err)
		}
		files = append(files, f...)
	}
	for _, f := range files {
		b, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		d := &extv1.CustomResourceDefinition{}
		if err := yaml.Unmarshal(b, d); err != nil {
			t.Fatal(err)
		}
		group, kind := d.Spec.Group, d.Spec.Names.Kind
		if kind == "ProviderConfigUsage" {
			continue // Argo CD ignores it, and it is never in Git.
		}
		const ready = `{metadata: {generation: 1}, status: {observedGeneration: 1, phase: Ready, conditions: [{type: Ready, status: "True", reason: ` +
			`Available}, {type: Satisfied, status: "True", reason: RulesSatisfied}, {type: Healthy, status: "True", reason: Probed}]}}`
		if got := argoCD(t, group, kind, ready); got != "Healthy" {
			t.Errorf("%s of %s: Argo CD reports %s for a ready object", kind, group, got)
		}
		if slices.Contains(d.Spec.Names.Categories, "managed") || kind == "SecretAccessGrant" {
			continue // Flux knows the condition Ready, and that an object without a status is ready.
		}
		if !slices.ContainsFunc(k, func(c check) bool { return c.APIVersion == group+"/"+d.Spec.Versions[0].Name && c.Kind == kind }) {
			t.Errorf("%s of %s has no health check for Flux", kind, group)
		}
	}
}

// toLua converts an object as Argo CD does.
func toLua(l *lua.LState, v any) lua.LValue {
	switch v := v.(type) {
	case string:
		return lua.LString(v)
	case float64:
		return lua.LNumber(v)
	case bool:
		return lua.LBool(v)
	case []any:
		t := l.NewTable()
		for _, e := range v {
			t.Append(toLua(l, e))
		}
		return t
	case map[string]any:
		t := l.NewTable()
		for k, e := range v {
			t.RawSetString(k, toLua(l, e))
		}
		return t
	}
	return lua.LNil
}

// A check of Flux for a kind.
type check struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	InProgress string `json:"inProgress"`
	Failed     string `json:"failed"`
	Current    string `json:"current"`
}

// kustomization returns the health checks for Flux.
func kustomization(t *testing.T) []check {
	t.Helper()
	k := struct {
		Spec struct {
			HealthCheckExprs []check `json:"healthCheckExprs"`
		} `json:"spec"`
	}{}
	load(t, "flux-kustomization.yaml", &k)
	return k.Spec.HealthCheckExprs
}

// TestFlux verifies the CEL expressions, in the order that Flux uses.
func TestFlux(t *testing.T) {
	checks := kustomization(t)
	env, err := cel.NewEnv(cel.Variable("metadata", cel.DynType), cel.Variable("status", cel.DynType))
	if err != nil {
		t.Fatal(err)
	}
	for name, tc := range objects {
		if tc.flux == "" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			o := parse(t, tc.object)
			matches := func(expr string) bool {
				t.Helper()
				ast, issues := env.Compile(expr)
				if issues.Err() != nil {
					t.Fatal(issues.Err())
				}
				p, err := env.Program(ast)
				if err != nil {
					t.Fatal(err)
				}
				v, _, err := p.Eval(map[string]any{"metadata": o["metadata"], "status": o["status"]})
				if err != nil {
					t.Fatalf("%s: %v", expr, err)
				}
				return v.Value() == true
			}
			got := "unknown"
			for _, e := range checks {
				if e.Kind != tc.kind {
					continue
				}
				switch {
				case matches(e.InProgress):
					got = "inProgress"
				case matches(e.Failed):
					got = "failed"
				case matches(e.Current):
					got = "current"
				}
			}
			if got != tc.flux {
				t.Errorf("health: got %s, want %s", got, tc.flux)
			}
		})
	}
}
