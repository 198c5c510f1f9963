package terdutserver

import (
	"net/http"
	"strings"
)

// A route is an operation of the API.
type route struct {
	access access
	handle func(*call) response
}

// routes by their pattern for an http.ServeMux.
var routes = map[string]route{
	"GET /healthz":                          {public, getHealth},
	"POST /api/bootstrap":                   {public, bootstrap},
	"POST /api/webhooks/alertmanager/{key}": {public, receiveAlert},
	"GET /api/users":                        {anyKey, listUsers},
	"GET /api/version":                      {anyKey, getVersion},
	"/api/":                                 {anyKey, unknownRoute},

	"GET /api/service-accounts":                        {anyKey, listAccounts},
	"POST /api/service-accounts":                       {instanceKey, createAccount},
	"DELETE /api/service-accounts/{account}":           {instanceKey, deleteAccount},
	"GET /api/service-accounts/{account}/keys":         {instanceKey, listKeys},
	"POST /api/service-accounts/{account}/keys":        {instanceKey, createKey},
	"DELETE /api/service-accounts/{account}/keys/{id}": {instanceKey, deleteKey},

	"GET /api/teams":           {instanceKey, listTeams},
	"POST /api/teams":          {instanceKey, createTeam},
	"GET /api/teams/{team}":    {instanceKey, getTeam},
	"PUT /api/teams/{team}":    {instanceKey, renameTeam},
	"DELETE /api/teams/{team}": {instanceKey, deleteTeam},

	"PUT /api/teams/{team}/oidc-groups":              {teamKey, setGroups},
	"GET /api/teams/{team}/escalation":               {teamKey, getPolicy},
	"PUT /api/teams/{team}/escalation":               {teamKey, setPolicy},
	"GET /api/teams/{team}/deadman/switches":         {teamKey, listSwitches},
	"POST /api/teams/{team}/deadman/switches":        {teamKey, createSwitch},
	"PUT /api/teams/{team}/deadman/switches/{id}":    {teamKey, updateSwitch},
	"DELETE /api/teams/{team}/deadman/switches/{id}": {teamKey, deleteSwitch},
	"GET /api/teams/{team}/integrations":             {teamKey, listIntegrations},
	"POST /api/teams/{team}/integrations":            {teamKey, createIntegration},
	"PATCH /api/teams/{team}/integrations/{id}":      {teamKey, renameIntegration},
	"DELETE /api/teams/{team}/integrations/{id}":     {teamKey, deleteIntegration},
}

// getHealth is only called if the state could be read from the database.
func getHealth(*call) response { return ok(object{"status": "ok"}) }

func unknownRoute(*call) response { return response{status: http.StatusNotFound} }

func getVersion(c *call) response {
	if c.variant.Version == "" {
		return unknownRoute(c)
	}
	return ok(object{"version": c.variant.Version})
}

// An access defines which keys can use a route. Administrators can use all routes.
type access int

const (
	public access = iota
	anyKey
	// instanceKey routes need a key of an instance-scoped service account.
	instanceKey
	// teamKey routes need a key of the team in the path.
	teamKey
)

// A caller is the owner of a key: an administrator or a service account.
type caller struct {
	// name is as in Request.Credential.
	name          string
	authenticated bool
	// account is empty for administrators.
	account ServiceAccount
}

func (s *State) identify(r *http.Request) caller {
	secret, found := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	if !found {
		return caller{name: "anonymous"}
	}
	h := hash(secret)
	if k := firstMatch(s.Keys, func(k Key) bool { return k.Hash == h }); k != nil {
		if u := s.userByID(k.UserID); u != nil {
			return caller{name: "user/" + u.Username, authenticated: true}
		}
		if a := s.accountByID(k.AccountID); a != nil {
			return caller{name: "service-account/" + a.Name, authenticated: true, account: *a}
		}
	}
	return caller{name: "invalid"}
}

// serve authorizes a call, finds the team or the account in its path, and runs the handler.
func (r route) serve(c *call) response {
	c.team, c.account = c.teamByID(c.id("team")), c.accountByID(c.id("account"))
	isAdmin := c.caller.account.ID == 0
	lacksInstanceScope := r.access == instanceKey && c.caller.account.Scope == ScopeTeam
	lacksTeamScope := r.access == teamKey && !isAdmin && c.caller.account.TeamID != c.id("team")
	teamMissing := c.team == nil && c.request.PathValue("team") != ""
	accountMissing := c.account == nil && c.request.PathValue("account") != ""
	switch {
	case r.access != public && !c.caller.authenticated:
		return refuse(http.StatusUnauthorized, "authentication required")
	case c.variant.lacks(c.request.Pattern):
		return response{status: http.StatusMethodNotAllowed}
	case lacksInstanceScope, lacksTeamScope:
		return forbidden
	case teamMissing, accountMissing:
		return notFound
	}
	return r.handle(c)
}
