package terdutserver

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"time"
)

// These are the handlers of /api/teams: teams, their escalation policies and their dead man's
// switches. A call has a copy of the server's state, and c.team is the team in the path. An error
// response discards the copy, so a handler can change it before validating.

func listTeams(c *call) response { return search(c, c.Teams, func(t Team) string { return t.Name }) }

func getTeam(c *call) response { return ok(c.team) }

func createTeam(c *call) response {
	c.Teams = append(c.Teams, Team{ID: c.nextID("team")})
	return c.serveTeamName(&c.Teams[len(c.Teams)-1], http.StatusCreated)
}

func renameTeam(c *call) response { return c.serveTeamName(c.team, http.StatusOK) }

// serveTeamName gives a team the name in the request, which must be unique. It responds with the team.
func (c *call) serveTeamName(team *Team, successStatus int) response {
	var in Team
	if !c.decode(&in) || c.normalizeName(in.Name) == "" {
		return invalid("name is required")
	}
	team.Name = c.normalizeName(in.Name)
	if other := firstMatch(c.Teams, func(t Team) bool { return t.Name == team.Name && t.ID != team.ID }); other != nil {
		return refuse(http.StatusConflict, fmt.Sprintf("team %d has this name", other.ID))
	}
	return response{status: successStatus, body: team}
}

func setGroups(c *call) response {
	in := *c.team // A group that is not in the request stays.
	if !c.decode(&in) {
		return invalid("groups must be strings")
	}
	c.team.MemberGroup, c.team.OwnerGroup = in.MemberGroup, in.OwnerGroup
	return ok(c.team)
}

func deleteTeam(c *call) response {
	id := c.team.ID
	switches, integrations := filter(c.Switches, c.teamOwnsSwitch), filter(c.Integrations, c.teamOwnsIntegration)
	var accounts []ServiceAccount // Those that are deleted with the team.
	if !c.variant.KeepAccounts {
		accounts = filter(c.ServiceAccounts, func(a ServiceAccount) bool { return a.TeamID == id })
	}
	// Accounts block the deletion only if the API has a route to delete them first.
	inUse := len(switches)+len(integrations) > 0 || (c.variant.AccountDeletion && len(accounts) > 0)
	if c.modes.RefuseDeletes && inUse {
		return refuse(http.StatusConflict,
			fmt.Sprintf("team %d still has %d switches, %d integrations and %d service accounts", id, len(switches), len(integrations), len(accounts)))
	}
	for _, a := range accounts {
		c.removeAccount(a.ID)
	}
	delete(c.Policies, id)
	c.Switches = slices.DeleteFunc(c.Switches, c.teamOwnsSwitch)
	c.Integrations = slices.DeleteFunc(c.Integrations, c.teamOwnsIntegration)
	c.Teams = slices.DeleteFunc(c.Teams, func(t Team) bool { return t.ID == id })
	return noContent
}

func getPolicy(c *call) response {
	p := c.Policies[c.team.ID]
	empty := len(p.Levels) == 0
	if empty && c.variant.NoEmptyPolicy {
		return notFound
	}
	if empty && c.variant.NoEmptyLevels {
		return ok(object{"repeat_count": p.RepeatCount, "fallback_topic": p.FallbackTopic})
	}
	if empty {
		p.Levels = []Level{} // An empty list is [] and not null.
	} else if c.modes.Shuffle {
		shuffle(rand.Uint64(), p.Levels)
		for _, l := range p.Levels {
			shuffle(rand.Uint64(), l.Targets)
		}
	}
	return ok(p)
}

func setPolicy(c *call) response {
	var p Policy
	if !c.decode(&p) || p.RepeatCount < 0 {
		return invalid("repeat_count must not be negative")
	}
	for i := range p.Levels {
		l := &p.Levels[i]
		l.Position = i + 1
		if !normalizeTimeout(&l.Timeout) {
			return invalid("timeout must be a positive number of whole seconds")
		}
		for _, t := range l.Targets {
			isOncall, isUser := t == Target{Kind: "oncall"}, t.Kind == "user" && c.userByID(t.UserID) != nil
			if !isOncall && !isUser {
				return invalid("a target must be oncall or an existing user")
			}
		}
	}
	c.Policies[c.team.ID] = p
	return ok(p)
}

// normalizeTimeout converts a timeout to the notation of the server, and reports whether it is
// valid.
func normalizeTimeout(timeout *string) bool {
	d, err := time.ParseDuration(*timeout)
	*timeout = d.String()
	return err == nil && d > 0 && d%time.Second == 0
}

func (c *call) teamOwnsSwitch(v Switch) bool { return v.TeamID == c.team.ID }
func (c *call) isSwitchInPath(v Switch) bool { return c.teamOwnsSwitch(v) && v.ID == c.id("id") }

func listSwitches(c *call) response { return paginate(c, filter(c.Switches, c.teamOwnsSwitch)) }

func createSwitch(c *call) response {
	c.Switches = append(c.Switches, Switch{ID: c.nextID("switch")})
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
