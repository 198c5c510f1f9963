package observability

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// declared matches the constant of an event reason.
	declared = regexp.MustCompile(`event\.Reason\s+= "(\w+)"`)
	name     = regexp.MustCompile("`(\\w+)`")
)

// section returns a section of docs/operations/observability.md.
func section(t *testing.T, heading string) string {
	t.Helper()
	_, text, ok := strings.Cut(read(t, root+"/docs/operations/observability.md"), "\n## "+heading+"\n")
	if !ok {
		t.Fatalf("docs/operations/observability.md has no section %q", heading)
	}
	text, _, _ = strings.Cut(text, "\n## ")
	return text
}

// rows returns the cells of all table rows in a text.
func rows(text string) [][]string {
	out := [][]string{}
	for l := range strings.Lines(text) {
		l = strings.TrimSpace(l)
		if !strings.HasPrefix(l, "|") || strings.HasPrefix(l, "| ---") {
			continue
		}
		cells := strings.Split(strings.Trim(l, "|"), "|")
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
		out = append(out, cells)
	}
	return out
}

// TestEvents verifies that the page documents all events of the controllers, and no others.
func TestEvents(t *testing.T) {
	ours, runtimes, found := section(t, "Events"), "", false
	ours, runtimes, found = strings.Cut(ours, "from Crossplane's runtime")
	if !found {
		t.Fatal("the page has no table for events of crossplane-runtime")
	}
	in := map[string]map[string]bool{"ours": {}, "runtime": {}}
	for which, text := range map[string]string{"ours": ours, "runtime": runtimes} {
		for _, r := range rows(text) {
			for _, m := range name.FindAllStringSubmatch(r[0], -1) {
				in[which][m[1]] = true
			}
		}
	}
	declares := reasons(t, filepath.Join(root, "internal"))
	if len(declares) < 10 {
		t.Fatalf("found only %d reasons", len(declares))
	}
	for _, r := range declares {
		if !in["ours"][r] {
			t.Errorf("the page has no row for event %s", r)
		}
		delete(in["ours"], r)
	}
	for r := range in["ours"] {
		t.Errorf("the page has a row for event %s, which does not exist", r)
	}
	runtime := reasons(t, filepath.Join(module(t, "github.com/crossplane/crossplane-runtime/v2"), "pkg", "reconciler", "managed"))
	for r := range in["runtime"] {
		if !slices.Contains(runtime, r) {
			t.Errorf("the page has a row for event %s, which crossplane-runtime does not have", r)
		}
	}
}

// reasons returns the event reasons that are declared in a directory.
func reasons(t *testing.T, dir string) []string {
	t.Helper()
	out := []string{}
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return err
		}
		b, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		for _, m := range declared.FindAllStringSubmatch(string(b), -1) {
			out = append(out, m[1])
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// module returns the directory of a Go module.
func module(t *testing.T, path string) string {
	t.Helper()
	out, err := exec.CommandContext(context.Background(), "go", "list", "-m", "-f", "{{.Dir}}", path).Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(out))
}

// TestAlertTable verifies that the page's table of alerts matches the rules.
func TestAlertTable(t *testing.T) {
	want := map[string]string{}
	for _, a := range Alerts(t) {
		want["["+a.Name+"](runbooks.md#"+strings.ToLower(a.Name)+")"] = a.Labels["severity"] + " " + a.For
	}
	for _, r := range rows(section(t, "Alerts"))[1:] {
		if got := r[1] + " " + r[2]; got != want[r[0]] {
			t.Errorf("alert %s is %q on the page, but %q in the rules", r[0], got, want[r[0]])
		}
		delete(want, r[0])
	}
	for a := range want {
		t.Errorf("the page has no row for %s", a)
	}
}

// TestMetricTable verifies that the page has a row for each metric in alerts and panels.
func TestMetricTable(t *testing.T) {
	queries, documented := DashboardQueries(t), Documented(t)
	for _, a := range Alerts(t) {
		queries = append(queries, a.Expr)
	}
	// Label matchers, ranges, lists of labels and functions also have names with underscores.
	otherNames := regexp.MustCompile(`\{.*?\}|\[.*?\]|by \(.*?\)|\w+\(`)
	metricName := regexp.MustCompile(`\w+_\w+`)
	for _, q := range queries {
		metrics := metricName.FindAllString(otherNames.ReplaceAllString(q, " "), -1)
		if len(metrics) == 0 {
			t.Errorf("found no metric in %s", q)
		}
		for _, m := range metrics {
			if !slices.Contains(documented, Family(m)) {
				t.Errorf("docs/operations/observability.md has no row for %s", Family(m))
			}
		}
	}
}
