package consume

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/ryuvia/provider-terdut/internal/contract"
)

const secret = "shop-db"

func ptr[T any](v T) *T { return &v }

func fromSecret(variable, name, key string) corev1.EnvVar {
	return corev1.EnvVar{Name: variable, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{
		LocalObjectReference: corev1.LocalObjectReference{Name: name}, Key: key,
	}}}
}

func optionally(e corev1.EnvVar) corev1.EnvVar {
	e.ValueFrom.SecretKeyRef.Optional = ptr(true)
	return e
}

func allOf(name, prefix string, optional *bool) corev1.EnvFromSource {
	return corev1.EnvFromSource{Prefix: prefix, SecretRef: &corev1.SecretEnvSource{LocalObjectReference: corev1.LocalObjectReference{Name: name},
		Optional: optional}}
}

func configMap(prefix string) corev1.EnvFromSource {
	return corev1.EnvFromSource{Prefix: prefix, ConfigMapRef: &corev1.ConfigMapEnvSource{LocalObjectReference: corev1.LocalObjectReference{Name: "other"}}}
}

func api(env []corev1.EnvVar, from ...corev1.EnvFromSource) corev1.PodTemplateSpec {
	return corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "api", Env: env, EnvFrom: from}}}}
}

var testRules = []contract.Rule{{Name: "DB_PASSWORD"}, {Name: "DB_OPTIONAL", Required: ptr(false)}}

// TestCheckOneContainer verifies each kind of reference to a Secret with each kind of consumption.
func TestCheckOneContainer(t *testing.T) {
	right := fromSecret("DB_PASSWORD", secret, "DB_PASSWORD")
	inline := corev1.EnvVar{Name: "DB_PASSWORD", Value: "hunter2"}
	ok := []Finding{}
	one := func(path string, r contract.Reason) []Finding {
		return []Finding{{Path: "containers[api]" + path, Reason: r}}
	}
	missing := one(".env[DB_PASSWORD]", contract.ReasonRequiredReferenceMissing)
	noGroup := one(".envFrom", contract.ReasonRequiredReferenceMissing)
	conflicts := one(".env[DB_PASSWORD]", contract.ReasonEnvConflict)
	optionalEnv := one(".env[DB_PASSWORD]", contract.ReasonOptionalReferenceNotAllowed)
	optionalGroup := one(".envFrom[0].secretRef.optional", contract.ReasonOptionalReferenceNotAllowed)
	prefix := one(".envFrom[0].prefix", contract.ReasonUnsupportedConsumptionMode)
	ambiguous := one(".envFrom[1]", contract.ReasonAmbiguousEnvPrecedence)
	both := func(a, b []Finding) []Finding { return append(append([]Finding{}, a...), b...) }

	cases := map[string]struct {
		template           corev1.PodTemplateSpec
		rules              []contract.Rule
		any, vars, grouped []Finding
	}{
		"no reference":         {template: api(nil), any: missing, vars: missing, grouped: noGroup},
		"variable":             {template: api([]corev1.EnvVar{right}), any: ok, vars: ok, grouped: noGroup},
		"envFrom":              {template: api(nil, allOf(secret, "", nil)), any: ok, vars: missing, grouped: ok},
		"variable and envFrom": {template: api([]corev1.EnvVar{right}, allOf(secret, "", ptr(false))), any: ok, vars: ok, grouped: ok},
		"other Secret": {
			template: api([]corev1.EnvVar{fromSecret("DB_PASSWORD", "shop-db-old", "DB_PASSWORD")}, allOf("shop", "", nil)), any: conflicts, vars: conflicts,
			grouped: both(noGroup, conflicts),
		},
		"other key": {
			template: api([]corev1.EnvVar{fromSecret("DB_PASSWORD", secret, "DB_PASSWORD_OLD")}), any: conflicts, vars: conflicts, grouped: both(noGroup, conflicts),
		},
		"other variable": {
			template: api([]corev1.EnvVar{fromSecret("PASSWORD", secret, "DB_PASSWORD")}), any: missing, vars: missing, grouped: noGroup,
		},
		"inline value": {template: api([]corev1.EnvVar{inline}, allOf(secret, "", nil)), any: conflicts, vars: conflicts, grouped: conflicts},
		"empty inline value": {
			template: api([]corev1.EnvVar{{Name: "DB_PASSWORD"}}, allOf(secret, "", nil)), any: conflicts, vars: conflicts, grouped: conflicts,
		},
		"inline value for an optional key": {
			template: api([]corev1.EnvVar{right, {Name: "DB_OPTIONAL", Value: "x"}}, allOf(secret, "", nil)), any: one(".env[DB_OPTIONAL]", contract.ReasonEnvConflict),
			vars: one(".env[DB_OPTIONAL]", contract.ReasonEnvConflict), grouped: one(".env[DB_OPTIONAL]", contract.ReasonEnvConflict),
		},
		"value from a field": {
			template: api([]corev1.EnvVar{{Name: "DB_PASSWORD", ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{}}}}, allOf(secret, "", nil)),
			any:      conflicts, vars: conflicts, grouped: conflicts,
		},
		"duplicate variable with an inline value": {
			template: api([]corev1.EnvVar{inline, right}, allOf(secret, "", nil)), any: conflicts, vars: conflicts, grouped: conflicts,
		},
		"duplicate variable": {template: api([]corev1.EnvVar{right, right}, allOf(secret, "", nil)), any: ok, vars: ok, grouped: ok},
		"optional reference to a required key": {
			template: api([]corev1.EnvVar{optionally(fromSecret("DB_PASSWORD", secret, "DB_PASSWORD"))}, allOf(secret, "", nil)), any: optionalEnv, vars: optionalEnv,
			grouped: optionalEnv,
		},
		"optional reference to an optional key": {
			template: api([]corev1.EnvVar{right, optionally(fromSecret("DB_OPTIONAL", secret, "DB_OPTIONAL"))}, allOf(secret, "", nil)), any: ok, vars: ok, grouped: ok,
		},
		"optional envFrom with a required key": {template: api(nil, allOf(secret, "", ptr(true))), any: optionalGroup, vars: missing, grouped: optionalGroup},
		"optional envFrom with optional keys": {
			rules: []contract.Rule{{Name: "A", Required: ptr(false)}}, template: api(nil, allOf(secret, "", ptr(true))), any: ok, vars: ok, grouped: ok,
		},
		"no reference to an optional key": {
			rules: []contract.Rule{{Name: "A", Required: ptr(false)}}, template: api(nil), any: ok, vars: ok, grouped: noGroup,
		},
		"envFrom with a prefix":      {template: api(nil, allOf(secret, "X_", nil)), any: prefix, vars: missing, grouped: prefix},
		"ConfigMap after the Secret": {template: api(nil, allOf(secret, "", nil), configMap("")), any: ambiguous, vars: missing, grouped: ambiguous},
		"other Secret after the Secret": {
			template: api(nil, allOf(secret, "", nil), allOf("other", "", nil)), any: ambiguous, vars: missing, grouped: ambiguous,
		},
		"matching prefix after the Secret": {template: api(nil, allOf(secret, "", nil), configMap("DB_")), any: ambiguous, vars: missing, grouped: ambiguous},
		"same Secret with a matching prefix": {
			template: api(nil, allOf(secret, "", nil), allOf(secret, "DB_", nil)), any: ambiguous, vars: missing, grouped: ambiguous,
		},
		"other prefix after the Secret": {template: api(nil, allOf(secret, "", nil), configMap("APP_")), any: ok, vars: missing, grouped: ok},
		"ConfigMap before the Secret":   {template: api(nil, configMap(""), allOf(secret, "", nil)), any: ok, vars: missing, grouped: ok},
		"same Secret again at the end": {
			template: api(nil, allOf(secret, "", nil), configMap(""), allOf(secret, "", nil)), any: ok, vars: missing, grouped: ok,
		},
		"variable overrides all sources": {
			rules: testRules[:1], template: api([]corev1.EnvVar{right}, allOf(secret, "", nil), configMap("")), any: ok, vars: ok, grouped: ok,
		},
		"envName": {
			rules: []contract.Rule{{Name: "provider.json", EnvName: "CONFIG"}}, template: api([]corev1.EnvVar{fromSecret("CONFIG", secret, "provider.json")},
				allOf(secret, "", nil)), any: ok, vars: ok, grouped: ok,
		},
		"envName with an inline value": {
			rules: []contract.Rule{{Name: "provider.json", EnvName: "CONFIG"}}, template: api([]corev1.EnvVar{{Name: "CONFIG", Value: "hunter2"}},
				allOf(secret, "", nil)), any: one(".env[CONFIG]", contract.ReasonEnvConflict), vars: one(".env[CONFIG]", contract.ReasonEnvConflict),
			grouped: one(".env[CONFIG]", contract.ReasonEnvConflict),
		},
		"envFrom does not set envName": {
			rules: []contract.Rule{{Name: "PASSWORD", EnvName: "DB"}}, template: api(nil, allOf(secret, "", nil)),
			any: one(".env[DB]", contract.ReasonRequiredReferenceMissing), vars: one(".env[DB]", contract.ReasonRequiredReferenceMissing), grouped: ok,
		},
		"envFrom with a key that is not portable": {
			rules: []contract.Rule{{Name: "tls.crt"}}, template: api(nil, allOf(secret, "", nil)), any: one(".envFrom[0][tls.crt]", contract.ReasonKeyNotPortable),
			vars: one(".env[tls.crt]", contract.ReasonRequiredReferenceMissing), grouped: one(".envFrom[0][tls.crt]", contract.ReasonKeyNotPortable),
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if tc.rules == nil {
				tc.rules = testRules
			}
			for mode, want := range map[string][]Finding{
				"": tc.any, contract.ConsumptionAny: tc.any, contract.ConsumptionEnvVars: tc.vars, contract.ConsumptionEnvFrom: tc.grouped,
			} {
				got := Check(&tc.template, Target{Secret: secret, Rules: tc.rules, Consumption: mode})
				if diff := cmp.Diff(want, got.Findings); diff != "" {
					t.Errorf("Check(...) for %q: -want, +got:\n%s", mode, diff)
				}
				if got.Configured != (len(want) == 0) || int(got.FindingCount) != len(want) {
					t.Errorf("Check(...) for %q: flags do not match the findings: %+v", mode, got)
				}
				if text := fmt.Sprintf("%+v", got); strings.Contains(text, "hunter2") {
					t.Errorf("Check(...) for %q: the result contains the inline value", mode)
				}
			}
		})
	}
}

// TestCheckVolumeOnly verifies that a volume does not count as consumption.
func TestCheckVolumeOnly(t *testing.T) {
	template := api(nil)
	template.Spec.Volumes = []corev1.Volume{{Name: "v", VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: secret}}}}
	template.Spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "other"}, {Name: "v"}}
	for mode, want := range map[string][]Finding{
		contract.ConsumptionAny:     {{Path: "containers[api].volumeMounts[1]", Reason: contract.ReasonUnsupportedConsumptionMode}},
		contract.ConsumptionEnvFrom: {{Path: "containers[api].volumeMounts[1]", Reason: contract.ReasonUnsupportedConsumptionMode}},
		contract.ConsumptionEnvVars: {{Path: "containers[api].env[DB_PASSWORD]", Reason: contract.ReasonRequiredReferenceMissing}},
	} {
		got := Check(&template, Target{Secret: secret, Rules: testRules, Consumption: mode})
		if diff := cmp.Diff(want, got.Findings); diff != "" {
			t.Errorf("Check(...) for %q: -want, +got:\n%s", mode, diff)
		}
	}
}

func TestCheckContainers(t *testing.T) {
	good, bad := []corev1.EnvVar{fromSecret("DB_PASSWORD", secret, "DB_PASSWORD")}, []corev1.EnvVar(nil)
	pod := func(api, sidecar, init []corev1.EnvVar) corev1.PodTemplateSpec {
		return corev1.PodTemplateSpec{Spec: corev1.PodSpec{
			Containers:     []corev1.Container{{Name: "api", Env: api}, {Name: "metrics", Env: sidecar}},
			InitContainers: []corev1.Container{{Name: "migrate", Env: init}},
		}}
	}
	many := corev1.PodTemplateSpec{}
	for i := range contract.MaxContainers + 1 {
		many.Spec.Containers = append(many.Spec.Containers, corev1.Container{Name: fmt.Sprintf("c%02d", i), Env: good})
	}
	most := many.DeepCopy()
	most.Spec.Containers = most.Spec.Containers[1:]
	miss := func(c string) Finding {
		return Finding{Path: c + ".env[DB_PASSWORD]", Reason: contract.ReasonRequiredReferenceMissing}
	}

	cases := map[string]struct {
		template corev1.PodTemplateSpec
		target   Target
		want     []Finding
		checked  int
		reason   contract.Reason
	}{
		"all containers by default":     {template: pod(good, bad, bad), want: []Finding{miss("containers[metrics]")}, checked: 2},
		"no init containers by default": {template: pod(good, good, bad), want: []Finding{}, checked: 2},
		"with init containers": {
			template: pod(good, good, bad), target: Target{IncludeInitContainers: true}, want: []Finding{miss("initContainers[migrate]")}, checked: 3,
		},
		"selected container": {
			template: pod(good, bad, bad), target: Target{Containers: []string{"api"}}, want: []Finding{}, checked: 1,
		},
		"only the other container has the reference": {
			template: pod(bad, good, good), target: Target{Containers: []string{"api"}}, want: []Finding{miss("containers[api]")}, checked: 1,
		},
		"all selected containers are checked": {
			template: pod(good, bad, bad), target: Target{Containers: []string{"metrics", "api"}}, want: []Finding{miss("containers[metrics]")}, checked: 2,
		},
		"selected container does not exist": {
			template: pod(good, good, good), target: Target{Containers: []string{"api", "web"}},
			want: []Finding{{Path: "containers[web]", Reason: contract.ReasonContainerNotFound}}, checked: 1,
		},
		"selected init container without includeInitContainers": {
			template: pod(good, good, good), target: Target{Containers: []string{"migrate"}},
			want: []Finding{{Path: "containers[migrate]", Reason: contract.ReasonContainerNotFound}},
		},
		"selected init container": {
			template: pod(bad, bad, good), target: Target{Containers: []string{"migrate"}, IncludeInitContainers: true}, want: []Finding{}, checked: 1,
		},
		"no containers":      {want: []Finding{{Path: "containers", Reason: contract.ReasonContainerNotFound}}},
		"maximum containers": {template: *most, want: []Finding{}, checked: contract.MaxContainers},
		"too many containers": {
			template: many, want: []Finding{{Path: "containers", Reason: contract.ReasonEvaluationBudgetExceeded}},
		},
		"invalid container name is not repeated": {
			template: pod(good, good, good), target: Target{Containers: []string{"hunter 2"}},
			want: []Finding{{Path: "containers[0]", Reason: contract.ReasonContainerNotFound}},
		},
		"most important reason": {
			template: pod(good, bad, bad), target: Target{Containers: []string{"metrics", "web"}},
			want: []Finding{miss("containers[metrics]"), {Path: "containers[web]", Reason: contract.ReasonContainerNotFound}}, checked: 1,
			reason: contract.ReasonContainerNotFound,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			tc.target.Secret, tc.target.Rules, tc.target.Consumption = secret, testRules, contract.ConsumptionEnvVars
			got := Check(&tc.template, tc.target)
			if diff := cmp.Diff(tc.want, got.Findings); diff != "" {
				t.Errorf("Check(...): -want, +got:\n%s", diff)
			}
			if len(got.Containers) != tc.checked || got.Configured != (len(tc.want) == 0) {
				t.Errorf("Check(...): want %d containers, got %+v", tc.checked, got)
			}
			if tc.reason == contract.ReasonNone && len(tc.want) > 0 {
				tc.reason = tc.want[0].Reason
			}
			if len(tc.want) == 0 {
				tc.reason = contract.ReasonRulesSatisfied
			}
			if got.Reason != tc.reason {
				t.Errorf("Check(...): want reason %s, got %s", tc.reason, got.Reason)
			}
		})
	}
}

// FuzzCheck verifies that invalid templates cause no panic, and that results contain no inline
// values.
func FuzzCheck(f *testing.F) {
	f.Add("api", "DB_PASSWORD", "DB_", "a/b", uint8(3))
	f.Add("\xff", "", "", "../x", uint8(255))
	f.Fuzz(func(t *testing.T, name, key, prefix, subPath string, shape uint8) {
		const inline = "hunter2-inline-value"
		if strings.Contains(name+key, inline) {
			return
		}
		template := api([]corev1.EnvVar{{Name: key, Value: inline}, fromSecret(key, name, key)}, allOf(name, prefix, ptr(shape&1 > 0)), configMap(prefix),
			allOf(name, "", nil))
		template.Spec.Containers[0].Name = name
		template.Spec.Volumes = []corev1.Volume{{Name: key, VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{
			SecretName: name, Items: []corev1.KeyToPath{{Key: key, Path: subPath}},
		}}}}
		template.Spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: key, SubPath: subPath}}
		target := Target{Secret: name, Rules: []contract.Rule{{Name: key, EnvName: prefix}, {Name: "x", Required: ptr(false)}},
			Consumption: []string{"", contract.ConsumptionAny, contract.ConsumptionEnvFrom, contract.ConsumptionEnvVars}[shape>>1&3],
			DataKeys:    []string{prefix}, IncludeInitContainers: shape&8 > 0}
		if shape&16 > 0 {
			target.Containers = []string{key}
		}
		before := template.DeepCopy()
		one, err := json.Marshal([]any{Check(&template, target), Uses(&template.Spec, target)})
		if err != nil {
			t.Fatal("cannot encode the result")
		}
		two, _ := json.Marshal([]any{Check(&template, target), Uses(&template.Spec, target)})
		if string(one) != string(two) {
			t.Error("the result is not deterministic")
		}
		if strings.Contains(string(one), inline) {
			t.Error("the result contains an inline value")
		}
		if !cmp.Equal(*before, template) {
			t.Error("the template was changed")
		}
	})
}
