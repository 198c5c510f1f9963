package cli

import (
	"context"
	"fmt"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

// manyTenants is the number from which the default chart values are too small.
const manyTenants = 300

var tokenCacheFlag = regexp.MustCompile(`^--(experimental-)?enable-vault-token-cache($|=[1tT])`)

// checkChartValues warns of settings of Crossplane and External Secrets that are unsafe, or too small
// for the number of Tenants. It searches the containers of all Deployments for them.
func (d *doctor) checkChartValues(ctx context.Context) error {
	deployments, err := objects.List(ctx, d.kube, schema.FromAPIVersionAndKind("apps/v1", "Deployment"))
	if err != nil {
		return err
	}
	tenants, err := objects.List(ctx, d.kube, v1alpha1.TenantGroupVersionKind)
	for _, o := range deployments {
		for _, c := range objects.Field[[]corev1.Container](o, "spec", "template", "spec", "containers") {
			if i := slices.IndexFunc(c.Args, tokenCacheFlag.MatchString); i >= 0 {
				d.add(warning, o.Title()+" caches Vault tokens, which older versions of External Secrets share between namespaces", "remove the flag "+c.Args[i])
			}
			if limit, value := bottleneck(c); limit != "" && len(tenants) >= manyTenants {
				d.add(warning, fmt.Sprintf("%s has %s for %d Tenants", o.Title(), limit, len(tenants)),
					"set the chart value "+value+", see "+reasons.Page("platform/sizing.md"))
			}
		}
	}
	if objects.IsAbsent(err) {
		return nil // The packages are missing, which another check reports.
	}
	return err
}

// bottleneck returns what limits a container with many Tenants, and the chart value that fixes it.
func bottleneck(c corev1.Container) (limit, chartValue string) {
	millicores := c.Resources.Limits.Cpu().MilliValue()
	switch {
	case c.Name == "crossplane" && slices.Contains(c.Args, "core") && millicores > 0 && millicores < 1000:
		return "less than one core", "resourcesCrossplane.limits.cpu=2"
	case c.Name == "external-secrets" && slices.Contains(c.Args, "--concurrent=1"):
		return "one worker", "concurrent=4"
	}
	return "", ""
}
