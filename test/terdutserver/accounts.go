package terdutserver

import (
	"net/http"
	"slices"
)

// These are the handlers of users, service accounts and API keys. A call has the server's state,
// c.account is the account in the path, and c.variant selects the form of responses.

// An issuedKey is a new key. The server shows it only once.
type issuedKey struct {
	ID  int64  `json:"id"`
	Key string `json:"key"`
}

// issue creates a key and stores its hash.
func (s *State) issue(k Key) issuedKey {
	secret := newKey()
	k.ID, k.Hash = s.nextID("key"), hash(secret)
	s.Keys = append(s.Keys, k)
	return issuedKey{ID: k.ID, Key: secret}
}

func (s *State) addUser(username, email string) User {
	u := User{ID: s.nextID("user"), Username: username, Email: email}
	s.Users = append(s.Users, u)
	return u
}

func bootstrap(c *call) response {
	if len(c.Users) > 0 {
		return refuse(http.StatusForbidden, "the server is already bootstrapped")
	}
	var in User
	if !c.decode(&in) || in.Username == "" || in.Email == "" {
		return invalid("username and email are required")
	}
	u := c.addUser(in.Username, in.Email)
	return created(object{"user": u, "api_key": c.issue(Key{UserID: u.ID})})
}

func listUsers(c *call) response { return paginate(c, c.Users) }

func listAccounts(c *call) response {
	if c.variant.StrictTeamKeys && c.caller.account.Scope == ScopeTeam {
		return forbidden
	}
	return search(c, c.ServiceAccounts, func(a ServiceAccount) string { return a.Name })
}

func createAccount(c *call) response {
	var in ServiceAccount
	switch {
	case !c.decode(&in) || in.Name == "":
		return invalid("name is required")
	case in.Scope != ScopeInstance && in.Scope != ScopeTeam:
		return invalid("scope must be instance or team")
	case in.Scope == ScopeInstance && in.TeamID != 0, in.Scope == ScopeTeam && c.teamByID(in.TeamID) == nil:
		return invalid("team_id must be that of a team, and is only for the scope team")
	case slices.ContainsFunc(c.ServiceAccounts, func(a ServiceAccount) bool { return a.Name == in.Name }):
		return refuse(http.StatusConflict, "another service account has this name")
	}
	in.ID = c.nextID("service-account")
	c.ServiceAccounts = append(c.ServiceAccounts, in)
	out := object{"id": in.ID, "name": in.Name, "scope": in.Scope, "team_id": in.TeamID}
	issueKey := func() issuedKey { return c.issue(Key{AccountID: in.ID}) }
	switch c.variant.Keys {
	case KeyNone: // The client must create a key with another request.
	case KeyText:
		out["key"] = issueKey().Key
	case KeyAPIKey:
		out["api_key"] = issueKey()
	case KeyNested:
		out = object{"service_account": in, "api_key": issueKey()}
	default:
		out["key"] = issueKey()
	}
	return created(out)
}

func deleteAccount(c *call) response {
	c.removeAccount(c.account.ID)
	return noContent
}

func (c *call) removeAccount(id int64) {
	c.Keys = slices.DeleteFunc(c.Keys, func(k Key) bool { return k.AccountID == id })
	c.ServiceAccounts = slices.DeleteFunc(c.ServiceAccounts, func(a ServiceAccount) bool { return a.ID == id })
}

func listKeys(c *call) response {
	return paginate(c, filter(c.Keys, func(k Key) bool { return k.AccountID == c.account.ID }))
}

func createKey(c *call) response {
	var in struct{ Name string }
	if c.variant.KeyNames && (!c.decode(&in) || in.Name == "") {
		return invalid("name is required")
	}
	key := c.issue(Key{AccountID: c.account.ID})
	if c.variant.Keys == KeyAPIKey || c.variant.Keys == KeyNested {
		return created(object{"api_key": key})
	}
	return created(key)
}

func deleteKey(c *call) response {
	return serveDelete(&c.Keys, func(k Key) bool { return k.AccountID == c.account.ID && k.ID == c.id("id") })
}
