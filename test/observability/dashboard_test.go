package observability

import (
	"strings"
	"testing"
)

// TestDashboard verifies that panels have a title, a description and queries, use the selected data
// source and do not overlap, and that all variables are used.
func TestDashboard(t *testing.T) {
	var d dashboard
	decode(t, dashboardFile, &d)
	ids, taken, exprs := map[int]bool{}, map[[2]int]string{}, []string{}
	for _, p := range d.Panels {
		if ids[p.ID] || p.Title == "" {
			t.Errorf("panel %d %q has a duplicate id or no title", p.ID, p.Title)
		}
		ids[p.ID] = true
		for x := p.GridPos.X; x < p.GridPos.X+p.GridPos.W; x++ {
			for y := p.GridPos.Y; y < p.GridPos.Y+p.GridPos.H; y++ {
				if other, ok := taken[[2]int{x, y}]; ok {
					t.Fatalf("panel %q overlaps %q", p.Title, other)
				}
				taken[[2]int{x, y}] = p.Title
			}
		}
		if p.GridPos.X+p.GridPos.W > 24 {
			t.Errorf("panel %q is wider than the dashboard", p.Title)
		}
		if p.Type == "row" {
			continue
		}
		if p.Description == "" || len(p.Targets) == 0 {
			t.Errorf("panel %q has no description or no queries", p.Title)
		}
		refs := map[string]bool{}
		for _, q := range p.Targets {
			if q.Datasource != p.Datasource || q.Datasource.UID != "${datasource}" || refs[q.RefID] {
				t.Errorf("panel %q: query %s has another data source or a duplicate refId", p.Title, q.RefID)
			}
			refs[q.RefID] = true
			exprs = append(exprs, q.Expr)
		}
	}
	for _, v := range d.Templating.List {
		if v.Type == "query" && !strings.Contains(strings.Join(exprs, "\n"), "$"+v.Name) {
			t.Errorf("variable %s is not used", v.Name)
		}
	}
	if len(exprs) < 20 {
		t.Errorf("found only %d queries", len(exprs))
	}
}
