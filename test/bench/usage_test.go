package bench

import (
	"net/http"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/prometheus/common/model"
	"k8s.io/client-go/rest"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/test/observability"
)

// statementsConf makes PostgreSQL count statements.
var statementsConf = map[string]string{"shared_preload_libraries": "pg_stat_statements", "pg_stat_statements.max": "50000"}

// writeVerbs are the verbs in the metrics of the API server that change objects.
var writeVerbs = []string{"APPLY", "POST", "PUT", "PATCH", "DELETE"}

// usage has what the product has used since its start.
type usage struct {
	// reconciles of PGDatabases.
	reconciles float64
	// writes are requests by any client to write the product's objects.
	writes float64
	// statements of the management role, and connections by anyone, on the PostgreSQL server.
	statements, connections float64
	// memory of the provider in bytes: its current resident set.
	memory float64
}

// usage reads the metrics of the provider and of the API server, and the statistics of PostgreSQL.
func (s scenario) usage() (u usage) {
	ctx := s.Context()
	var provider string
	for _, i := range p.Runtime.Instances() {
		if i.Package == product.Provider {
			provider = "http://" + i.MetricsAddress
		}
	}
	if provider == "" {
		s.Fatal("the provider is not running")
	}
	m, err := observability.Scrape(ctx, http.DefaultClient, provider+"/metrics")
	s.must(err)
	u.memory = sum(m, "process_resident_memory_bytes", func(model.Metric) bool { return true })
	controller := managed.ControllerName(postgresqlv1alpha1.PGDatabaseGroupVersionKind.GroupKind().String())
	u.reconciles = sum(m, "controller_runtime_reconcile_total", func(l model.Metric) bool { return string(l["controller"]) == controller })

	cfg := p.Config()
	c, err := rest.HTTPClientFor(cfg)
	s.must(err)
	m, err = observability.Scrape(ctx, c, cfg.Host+"/metrics")
	s.must(err)
	u.writes = sum(m, "apiserver_request_total", func(l model.Metric) bool {
		return strings.HasSuffix(string(l["group"]), "terdut.ryuvia.com") && slices.Contains(writeVerbs, string(l["verb"]))
	})

	s.must(s.superuser.QueryRow(ctx, `SELECT (SELECT coalesce(sum(sessions), 0) FROM pg_stat_database) AS connections,
		(SELECT coalesce(sum(calls), 0) FROM pg_stat_statements s JOIN pg_roles r ON r.oid = s.userid WHERE r.rolname = $1) AS statements`,
		product.ManagementRole).Scan(&u.connections, &u.statements))
	return u
}

// sum adds the samples of a metric whose labels match.
func sum(samples model.Vector, name model.LabelValue, matches func(model.Metric) bool) float64 {
	total := 0.0
	for _, s := range samples {
		if s.Metric[model.MetricNameLabel] == name && matches(s.Metric) {
			total += float64(s.Value)
		}
	}
	return total
}
