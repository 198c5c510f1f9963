package cli

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestDoctorRecommendsChartValuesForManyTenants(t *testing.T) {
	deployment := func(name, arg, cpu string) fixture {
		container := map[string]any{"name": name, "args": []any{arg}, "resources": map[string]any{"limits": map[string]any{"cpu": cpu}}}
		return fixture{"apps/v1", "Deployment", name, nil, []func(*unstructured.Unstructured){set([]any{container}, "spec", "template", "spec", "containers")}}
	}
	for _, c := range []struct {
		tenants      int
		cpu, workers string
		warnings     int
	}{{299, "500m", "1", 0}, {300, "500m", "1", 2}, {300, "2", "4", 0}} {
		fixtures := []fixture{deployment("crossplane", "core", c.cpu), deployment("external-secrets", "--concurrent="+c.workers, c.cpu)}
		for i := range c.tenants {
			fixtures = append(fixtures, fixture{"terdut.ryuvia.com/v1alpha1", "Tenant", fmt.Sprint("t", i), nil, nil})
		}
		if _, out, _ := run(t, doctorCluster(true, fixtures...), "", "doctor"); strings.Count(out, "set the chart value") != c.warnings {
			t.Errorf("%+v:\n%s", c, out)
		}
	}
}

func TestDoctorWarnsOfTheVaultTokenCache(t *testing.T) {
	for flag, warns := range map[string]bool{
		"--enable-vault-token-cache=true": true, "--experimental-enable-vault-token-cache": true, "--enable-vault-token-cache=false": false,
	} {
		containers := set([]any{map[string]any{"args": []any{flag}}}, "spec", "template", "spec", "containers")
		deployment := fixture{"apps/v1", "Deployment", "external-secrets", nil, []func(*unstructured.Unstructured){containers}}
		if _, out, _ := run(t, doctorCluster(true, deployment), "", "doctor"); strings.Contains(out, "caches Vault tokens") != warns {
			t.Errorf("%s:\n%s", flag, out)
		}
	}
}
