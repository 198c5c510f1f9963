package observability

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"sigs.k8s.io/yaml"
)

// Series maps a series, such as up{job="a"}, to its value in each minute, in the notation of promtool.
type Series map[string]string

// Verify returns an error unless each query returns a number at the given time, such as 2h. It runs
// promtool with the alerting rules of the example, so queries can read the series ALERTS.
func (s Series) Verify(ctx context.Context, at string, queries ...string) error {
	type object = map[string]any
	input, tests := make([]object, 0, len(s)), make([]object, 0, len(queries))
	for series, values := range s {
		input = append(input, object{"series": series, "values": values})
	}
	for _, q := range queries {
		// The comparison drops NaN, and group returns 1 if any series is left.
		tests = append(tests, object{"expr": "group((" + q + ") > -Inf)", "eval_time": at, "exp_samples": []object{{"labels": "{}", "value": 1}}})
	}
	rules, err := filepath.Abs(alertsFile)
	if err != nil {
		return err
	}
	file, err := yaml.Marshal(object{"rule_files": []string{rules}, "tests": []object{{"interval": "1m", "input_series": input, "promql_expr_test": tests}}})
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, "promtool", "test", "rules", "/dev/stdin")
	cmd.Stdin = bytes.NewReader(file)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("promtool (package promtool or prometheus) failed: %w: %s", err, out)
	}
	return nil
}

// Scrape returns the samples of a metrics endpoint.
func Scrape(ctx context.Context, c *http.Client, url string) (model.Vector, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	resp, err := c.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(resp.Body)
	if err != nil {
		return nil, fmt.Errorf("cannot parse the response %s of %s: %w", resp.Status, url, err)
	}
	return expfmt.ExtractSamples(&expfmt.DecodeOptions{}, slices.Collect(maps.Values(families))...)
}
