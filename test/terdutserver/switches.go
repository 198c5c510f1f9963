package terdutserver

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
)

func (c *call) teamOwnsSwitch(v Switch) bool { return v.TeamID == c.team.ID }
func (c *call) isSwitchInPath(v Switch) bool { return c.teamOwnsSwitch(v) && v.ID == c.id("id") }

func listSwitches(c *call) response { return paginate(c, filter(c.Switches, c.teamOwnsSwitch)) }

func createSwitch(c *call) response {
	c.Switches = append(c.Switches, Switch{ID: c.nextID("switch")}) // An error response rolls this back.
	return c.setSwitch(&c.Switches[len(c.Switches)-1], http.StatusCreated)
}

func updateSwitch(c *call) response {
	if v := firstMatch(c.Switches, c.isSwitchInPath); v != nil {
		return c.setSwitch(v, http.StatusOK)
	}
	return notFound
}

func deleteSwitch(c *call) response { return serveDelete(&c.Switches, c.isSwitchInPath) }

// setSwitch replaces all settings of a switch with those in the request.
func (c *call) setSwitch(v *Switch, status int) response {
	var in Switch
	if !c.decode(&in) || !normalizeTimeout(&in.Timeout) {
		return invalid("timeout must be a positive number of whole seconds")
	}
	canonical, valid := canonicalMatcher(in.Matcher)
	if !valid {
		return invalid("matcher must be a list of label=value")
	}
	if c.modes.FoldMatchers {
		in.Matcher = canonical
	}
	in.ID, in.TeamID, in.Name = v.ID, c.team.ID, cmp.Or(c.normalizeName(in.Name), canonical)
	*v = in
	return response{status: status, body: v}
}

// canonicalMatcher returns a matcher with sorted labels and without spaces. It returns false if the
// matcher is invalid.
func canonicalMatcher(m string) (string, bool) {
	parts := strings.Split(strings.Join(strings.Fields(m), ""), ",")
	for _, p := range parts {
		if label, _, ok := strings.Cut(p, "="); !ok || strings.TrimRight(label, "!") == "" {
			return "", false
		}
	}
	slices.Sort(parts)
	return strings.Join(parts, ","), true
}
