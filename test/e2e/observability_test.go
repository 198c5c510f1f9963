package e2e

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/common/model"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/test/observability"
)

// silent has the metrics and the alerts that have no data while the product is healthy, and the
// reason. Package observability tests that the alerts fire.
var silent = map[string]string{
	"crossplane_managed_resource_drift_seconds": "Crossplane exports it after the first change made outside Kubernetes",
	"TerdutFunctionErrors":                      "Crossplane counts such responses from the first one on",
	"TerdutFunctionRefuses":                     "Crossplane counts such responses from the first one on",
	"TerdutClaimNotWatched":                     "Crossplane counts dropped changes from the first one on",
}

// TestObservability verifies that all queries of the dashboard and the alerts find data from a
// running product, and that it exports all documented metrics.
func TestObservability(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	// Each event must happen before and after the first scrape: quantiles need new observations.
	writeSecret(t, ns, map[string]string{"username": "shop"}, nil)
	violated := contract(t, ns, "  requiredKeys: [{name: password}]")
	says(t, violated, "Satisfied", "False MissingRequiredKey")
	createAndDelete := func(name string) {
		t.Helper()
		u := newTenant(ns, name, nil)
		create(t, u)
		tenantReady(t, ns, name)
		remove(t, u)
		waitForNone(t, ns, terdutv1alpha1.TenantGroupVersionKind, postgresqlv1alpha1.PGDatabaseGroupVersionKind, openbaov1alpha1.BaoSecretGroupVersionKind)
	}
	createAndDelete("before")
	first, _ := scrape(t)
	createAndDelete("after")
	kept := newTenant(ns, "kept", nil)
	create(t, kept)
	tenantReady(t, ns, "kept")
	var last observability.Series
	var names []string
	eventually(t, "the metrics of managed resources and databases", func(context.Context) error {
		last, names = scrape(t)
		for _, n := range []string{"crossplane_managed_resource_exists", "terdut_database_size_bytes", "terdut_database_connection_limit"} {
			if !slices.Contains(names, n) {
				return fmt.Errorf("metric %s does not exist", n)
			}
		}
		return nil
	})

	documented := observability.Documented(t)
	exported := map[string]bool{}
	for _, n := range names {
		exported[n], exported[observability.Family(n)] = true, true
	}
	for _, n := range documented {
		if !exported[n] && silent[n] == "" {
			t.Errorf("docs/operations/observability.md has a row for %s, which is not exported", n)
		}
	}
	for _, n := range names {
		for _, ours := range []string{"terdut_", "secret_contract_", "crossplane_managed_"} {
			if strings.HasPrefix(n, ours) && !slices.Contains(documented, observability.Family(n)) && !slices.Contains(documented, n) {
				t.Errorf("docs/operations/observability.md has no row for %s", n)
			}
		}
	}

	for series, value := range last {
		last[series] = cmp.Or(first[series], "_") + " " + value // _ is a missing sample.
	}
	if err := last.Verify(t.Context(), "1m", exampleQueries(t)...); err != nil {
		t.Errorf("some queries return no number: %v", err)
	}
}

// exampleQueries returns the queries of the dashboard and the alerts. It removes thresholds and
// absent(), with which a query has no result while the product is healthy.
func exampleQueries(t *testing.T) []string {
	t.Helper()
	queries := observability.DashboardQueries(t)
	for _, a := range observability.Alerts(t) {
		if silent[a.Name] == "" {
			queries = append(queries, a.Expr)
		}
	}
	threshold := regexp.MustCompile(`^absent| (<|>|==) [0-9. *^]+$`)
	variables := strings.NewReplacer("$__rate_interval", "30m", "$__range", "1h", "$job", product.Provider, "$function_job", "function-.+", "$namespace", ".+")
	for i, q := range queries {
		queries[i] = variables.Replace(threshold.ReplaceAllString(q, ""))
	}
	return queries
}

// scrape returns the samples of the provider, the functions and Crossplane, and the names of their metrics.
func scrape(t *testing.T) (series observability.Series, names []string) {
	t.Helper()
	targets := map[string]string{"crossplane": p.CrossplaneMetrics()}
	for _, i := range p.Runtime.Instances() {
		targets[i.Package] = "http://" + i.MetricsAddress + "/metrics"
	}
	if targets[product.Provider] == "" || len(targets) < 5 {
		t.Fatalf("some packages are not running: %v", slices.Collect(maps.Keys(targets)))
	}
	series = observability.Series{}
	for job, url := range targets {
		samples, err := observability.Scrape(t.Context(), http.DefaultClient, url)
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range samples {
			s.Metric[model.JobLabel] = model.LabelValue(job)
			series[s.Metric.String()] = s.Value.String()
			names = append(names, string(s.Metric[model.MetricNameLabel]))
		}
	}
	slices.Sort(names)
	return series, slices.Compact(names)
}
