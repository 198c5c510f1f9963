package terdut

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
)

// A Scope of a service account.
type Scope string

// Scopes define what the keys of an account can access.
const (
	// ScopeInstance can access teams and service accounts.
	ScopeInstance Scope = "instance"
	// ScopeTeam can access the OIDC groups, policy, switches and integrations of one team.
	ScopeTeam Scope = "team"
)

// A ServiceAccount has API keys for machines.
type ServiceAccount struct {
	ID    int64  `json:"id"`
	Name  string `json:"name"`
	Scope Scope  `json:"scope"`
	// TeamID of ScopeTeam.
	TeamID int64 `json:"team_id"`
}

func (a ServiceAccount) id() int64 { return a.ID }

// A NewServiceAccount is an account with a key, which the server shows only once.
type NewServiceAccount struct {
	ServiceAccount

	Key APIKey `json:"key"`
	// OtherKey is true if the account has a second key besides Key, whose id is unknown.
	OtherKey bool `json:"-"`
}

// A KeyList has the ids of the keys of an account.
type KeyList struct {
	IDs []int64
	// Unsupported is true if the server cannot list keys.
	Unsupported bool
}

type listedKey struct {
	ID int64 `json:"id"`
}

func (k listedKey) id() int64 { return k.ID }

func accountPath(id int64) string { return fmt.Sprintf("/api/service-accounts/%d", id) }

// CreateServiceAccount creates an account with a key. The team is only used with ScopeTeam. The
// request needs an administrator's or an instance-scoped key. The error satisfies IsConflict if the
// name is taken.
func (c *Client) CreateServiceAccount(ctx context.Context, name string, scope Scope, team int64) (*NewServiceAccount, error) {
	body := map[string]any{"name": name, "scope": scope}
	if scope == ScopeTeam {
		body["team_id"] = team
	}
	r := newRequest(http.MethodPost, "/api/service-accounts", body, "create service account %q", name)
	r.confidential = true
	var resp accountResponse
	if err := c.do(ctx, r, &resp); err != nil {
		return nil, err
	}
	account, firstKey := resp.account(), resp.apiKey()
	if firstKey.complete() {
		return &NewServiceAccount{ServiceAccount: account, Key: firstKey}, nil
	}
	// Some servers return no key, or a key without the id that is needed to revoke it. Create another.
	secondKey, err := c.CreateServiceAccountKey(ctx, account.ID)
	if err != nil {
		if e, ok := errors.AsType[*Error](err); ok {
			e.Uncertain = true // The call has failed, but it has created the account.
		}
		return nil, err
	}
	firstKeyExists := firstKey.Key != "" // It has a secret value, but no id.
	return &NewServiceAccount{ServiceAccount: account, Key: *secondKey, OtherKey: firstKeyExists}, nil
}

// An accountResponse has a new account at the top level or in a field (assumed).
type accountResponse struct {
	ServiceAccount
	keyFields
	Nested ServiceAccount `json:"service_account"`
}

func (a accountResponse) account() ServiceAccount { return cmp.Or(a.Nested, a.ServiceAccount) }
func (a accountResponse) apiKey() APIKey          { return a.decodeKey(0) }     // No default id: "id" is the account's.
func (a accountResponse) complete() bool          { return a.account().ID > 0 } // Client.do fails if this is false.

type keyResponse struct {
	keyFields
	ID int64 `json:"id"`
}

func (k keyResponse) apiKey() APIKey { return k.decodeKey(k.ID) }
func (k keyResponse) complete() bool { return k.apiKey().complete() }

// keyFields are the fields in which a response can have a new key. The format is not documented, so
// the client accepts these forms, and the same with "api_key" in place of "key" (assumed):
//
//	{"key": "SECRET", "key_id": 7}
//	{"key": {"key": "SECRET", "id": 7}}
type keyFields struct {
	Raw            json.RawMessage `json:"key"`
	RawAlternative json.RawMessage `json:"api_key"`
	KeyID          int64           `json:"key_id"`
}

// decodeKey returns the key, which can be incomplete. defaultID replaces a missing "key_id".
func (f keyFields) decodeKey(defaultID int64) APIKey {
	for _, raw := range []json.RawMessage{f.Raw, f.RawAlternative} {
		var text Secret
		if json.Unmarshal(raw, &text) == nil && text != "" {
			return APIKey{ID: cmp.Or(f.KeyID, defaultID), Key: text}
		}
		var object APIKey
		if json.Unmarshal(raw, &object) == nil && object.Key != "" {
			return object
		}
	}
	return APIKey{}
}

// FindServiceAccount returns the account with a name, or nil. The error satisfies IsAmbiguous if
// there are several.
func (c *Client) FindServiceAccount(ctx context.Context, name string) (*ServiceAccount, error) {
	r := get("/api/service-accounts", "find service account %q", name)
	return findByName(ctx, c, r, name, func(a ServiceAccount) string { return a.Name })
}

// DeleteServiceAccount deletes an account with all its keys (assumed). The error satisfies
// IsUnsupported if the server cannot delete accounts.
func (c *Client) DeleteServiceAccount(ctx context.Context, id int64) error {
	r := newRequest(http.MethodDelete, accountPath(id), nil, "delete service account %d", id)
	r.optional = true
	return c.do(ctx, r, nil)
}

// CreateServiceAccountKey creates another key for an account. The other keys remain valid.
func (c *Client) CreateServiceAccountKey(ctx context.Context, account int64) (*APIKey, error) {
	r := newRequest(http.MethodPost, accountPath(account)+"/keys", map[string]string{"name": userAgent}, "create key of service account %d", account)
	r.confidential = true
	var resp keyResponse
	err := c.do(ctx, r, &resp)
	return new(resp.apiKey()), err
}

// ServiceAccountKeys returns the keys of an account (assumed). Without an error, the server has
// accepted the key of the client, even if it cannot list keys.
func (c *Client) ServiceAccountKeys(ctx context.Context, account int64) (KeyList, error) {
	r := get(accountPath(account)+"/keys", "list keys of service account %d", account)
	r.optional = true
	keys, err := list[listedKey](ctx, c, r)
	if IsUnsupported(err) {
		return KeyList{Unsupported: true}, nil
	}
	ids := make([]int64, len(keys))
	for i, k := range keys {
		ids[i] = k.ID
	}
	return KeyList{IDs: ids}, err
}

// DeleteServiceAccountKey revokes a key.
func (c *Client) DeleteServiceAccountKey(ctx context.Context, account, key int64) error {
	path := fmt.Sprintf("%s/keys/%d", accountPath(account), key)
	return c.do(ctx, newRequest(http.MethodDelete, path, nil, "delete key %d of service account %d", key, account), nil)
}
