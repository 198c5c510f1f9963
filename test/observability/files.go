// Package observability reads the alert rules and the dashboard of examples/observability, and
// evaluates their queries with promtool. The end-to-end tests use it to verify that each
// query matches metrics of a running product.
package observability

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// Paths from the directory of a package in test/.
const (
	root          = "../.."
	alertsFile    = root + "/examples/observability/alerts.yaml"
	dashboardFile = root + "/examples/observability/dashboard.json"
)

// An Alert is an alerting rule.
type Alert struct {
	Name        string            `json:"alert"`
	Expr        string            `json:"expr"`
	For         string            `json:"for"`
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
}

// Alerts returns the alerting rules of the example.
func Alerts(t *testing.T) []Alert {
	t.Helper()
	var file struct{ Groups []struct{ Rules []Alert } }
	decode(t, alertsFile, &file)
	var alerts []Alert
	for _, g := range file.Groups {
		alerts = append(alerts, g.Rules...)
	}
	return alerts
}

// A dashboard has the fields of a Grafana dashboard that the tests read.
type dashboard struct {
	Templating struct {
		List []struct{ Name, Type, Definition string }
	}
	Panels []struct {
		ID                       int
		Title, Type, Description string
		GridPos                  struct{ X, Y, W, H int }
		Datasource               datasource
		Targets                  []struct {
			RefID, Expr string
			Datasource  datasource
		}
	}
}

type datasource struct{ Type, UID string }

// labelValues matches the definition of a variable. The groups are a selector and a label.
var labelValues = regexp.MustCompile(`^label_values\((.*), (\w+)\)$`)

// DashboardQueries returns the queries of all panels, and a query for the values of each variable.
func DashboardQueries(t *testing.T) []string {
	t.Helper()
	var d dashboard
	decode(t, dashboardFile, &d)
	var queries []string
	for _, v := range d.Templating.List {
		if v.Type == "query" {
			// This query returns the series that have the label. vector(1) has no labels, so "unless"
			// removes the series in which the label is empty.
			queries = append(queries, labelValues.ReplaceAllString(v.Definition, "$1 unless on ($2) vector(1)"))
		}
	}
	for _, p := range d.Panels {
		for _, q := range p.Targets {
			queries = append(queries, q.Expr)
		}
	}
	return queries
}

func read(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func decode(t *testing.T, path string, into any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(read(t, path)), into); err != nil {
		t.Fatalf("cannot parse %s: %v", path, err)
	}
}

var (
	// metricRow matches a row of a table of metrics. The group is the first cell.
	metricRow = regexp.MustCompile("(?m)^\\| (`[a-z_]+`(?:, `[a-z_]+`)*) \\|")
	metric    = regexp.MustCompile("`([a-z_]+)`")
)

// Documented returns the metrics that docs/operations/observability.md documents.
func Documented(t *testing.T) []string {
	t.Helper()
	_, text, _ := strings.Cut(read(t, root+"/docs/operations/observability.md"), "\n## Metrics of the provider\n")
	text, _, _ = strings.Cut(text, "\n## Events\n")
	out := []string{}
	for _, r := range metricRow.FindAllStringSubmatch(text, -1) {
		for _, m := range metric.FindAllStringSubmatch(r[1], -1) {
			out = append(out, m[1])
		}
	}
	return out
}

var histogramSuffix = regexp.MustCompile(`_(bucket|count|sum)$`)

// Family returns the name of the metric that a series belongs to. A histogram has several series.
func Family(series string) string { return histogramSuffix.ReplaceAllString(series, "") }
