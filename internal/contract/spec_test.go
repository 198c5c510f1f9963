package contract

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

type params = v1alpha1.ContractParameters

// specWith returns a spec that has only a Secret and rules.
func specWith(rules []Rule) Spec {
	return NewSpec(params{SecretRef: commonv1alpha1.LocalSecretReference{Name: "s"}, RequiredKeys: rules})
}

func TestSpecCheck(t *testing.T) {
	valid := func() params {
		return params{
			SecretRef:         commonv1alpha1.LocalSecretReference{Name: "shop-db"},
			RequiredKeys:      []Rule{{Name: "password"}},
			ExternalSecretRef: &v1alpha1.ExternalSecretReference{Name: "shop-db", APIVersion: "external-secrets.io/v1"},
			WorkloadRefs:      []Workload{{APIVersion: "apps/v1", Kind: "Deployment", Name: "shop", Containers: []string{"api"}, Consumption: ConsumptionEnvVars}},
			Injection:         &v1alpha1.Injection{Mode: "Disabled"},
			Rotation:          &v1alpha1.RotationPolicy{MaxAge: ptr("1h")},
			Policy:            &v1alpha1.Policy{RequireExternalSecretReady: true, RequireWorkloadReference: true, RequireRotationPolicy: true},
		}
	}
	invalid := func(field string) []Violation { return []Violation{{Rule: field, Reason: ReasonInvalidSpec}} }
	workloads := invalid("workloadRefs")
	cases := map[string]struct {
		change func(s *params)
		want   []Violation
	}{
		"everything configured and required": {change: func(*params) {}},
		"only a Secret and a rule":           {change: func(s *params) { *s = params{SecretRef: s.SecretRef, RequiredKeys: s.RequiredKeys} }},
		"Secret of another namespace":        {change: func(s *params) { s.SecretRef.Name = "other/shop-db" }, want: invalid("secretRef")},
		"invalid rule": {
			change: func(s *params) { s.RequiredKeys[0].Pattern = "(" }, want: []Violation{{Key: "password", Rule: RulePattern, Reason: ReasonInvalidPattern}},
		},
		"unsupported version of External Secrets": {change: func(s *params) { s.ExternalSecretRef.APIVersion = "v1" }, want: invalid("externalSecretRef")},
		"unsupported kind":                        {change: func(s *params) { s.WorkloadRefs[0].Kind = "ReplicaSet" }, want: workloads},
		"kind of another group":                   {change: func(s *params) { s.WorkloadRefs[0].Kind = "CronJob" }, want: workloads},
		"CronJob":                                 {change: func(s *params) { s.WorkloadRefs[0].APIVersion, s.WorkloadRefs[0].Kind = "batch/v1", "CronJob" }},
		"duplicate workload":                      {change: func(s *params) { s.WorkloadRefs = append(s.WorkloadRefs, s.WorkloadRefs[0]) }, want: workloads},
		"unknown consumption":                     {change: func(s *params) { s.WorkloadRefs[0].Consumption = "Volume" }, want: workloads},
		"duplicate container":                     {change: func(s *params) { s.WorkloadRefs[0].Containers = []string{"a", "a"} }, want: workloads},
		"maximum containers":                      {change: func(s *params) { s.WorkloadRefs[0].Containers = names(MaxContainers) }},
		"too many containers":                     {change: func(s *params) { s.WorkloadRefs[0].Containers = names(MaxContainers + 1) }, want: workloads},
		"maximum workloads":                       {change: func(s *params) { s.WorkloadRefs = many(MaxWorkloads) }},
		"too many workloads":                      {change: func(s *params) { s.WorkloadRefs = many(MaxWorkloads + 1) }, want: workloads},
		"injection of envFrom":                    {change: func(s *params) { s.Injection.Mode = "EnvFrom" }, want: invalid("injection")},
		"injection":                               {change: func(s *params) { s.Injection.Mode = InjectionEnvVars }},
		"injection into all containers": {change: func(s *params) {
			s.Injection.Mode, s.WorkloadRefs[0].Containers = InjectionEnvVars, nil
		}, want: invalid("injection")},
		"injection of an invalid variable": {change: func(s *params) {
			s.Injection.Mode, s.RequiredKeys = InjectionEnvVars, []Rule{{Name: "tls.crt"}}
		}, want: invalid("injection")},
		"restarts": {change: func(s *params) { s.Rotation.RestartOnChange = true }},
		"restarts without workloads": {change: func(s *params) {
			s.Rotation.RestartOnChange, s.WorkloadRefs, s.Policy.RequireWorkloadReference = true, nil, false
		}, want: invalid("rotation.restartOnChange")},
		"maxAge is zero":                     {change: func(s *params) { s.Rotation.MaxAge = ptr("0s") }, want: invalid("rotation.maxAge")},
		"maxAge is negative":                 {change: func(s *params) { s.Rotation.MaxAge = ptr("-1h") }, want: invalid("rotation.maxAge")},
		"invalid annotation key":             {change: func(s *params) { s.Rotation.RotatedAtAnnotation = "a b" }, want: invalid("rotation.rotatedAtAnnotation")},
		"required ExternalSecret is missing": {change: func(s *params) { s.ExternalSecretRef = nil }, want: invalid(RulePolicy)},
		"required workload is missing":       {change: func(s *params) { s.WorkloadRefs = nil }, want: invalid(RulePolicy)},
		"required maxAge is missing":         {change: func(s *params) { s.Rotation.MaxAge = nil }, want: invalid(RulePolicy)},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := valid()
			tc.change(&s)
			got := NewSpec(s).Check([]string{"external-secrets.io/v1"})
			if diff := cmp.Diff(tc.want, got.Violations); diff != "" || got.SpecValid != (len(tc.want) == 0) {
				t.Errorf("Check(): -want, +got:\n%s", diff)
			}
		})
	}
}

func names(n int) (list []string) {
	for i := range n {
		list = append(list, fmt.Sprintf("c%d", i))
	}
	return list
}

func many(n int) (w []Workload) {
	for i := range n {
		w = append(w, Workload{APIVersion: "apps/v1", Kind: "StatefulSet", Name: fmt.Sprintf("w%d", i)})
	}
	return w
}
