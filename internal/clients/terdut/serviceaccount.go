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

// A NewServiceAccount is an account with its first key, which the server shows only once.
type NewServiceAccount struct {
	ServiceAccount

	Key APIKey `json:"key"`
	// OtherKey is true if the account has another key, whose id the server did not return.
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
	var a accountResponse
	if err := c.do(ctx, r, &a); err != nil {
		return nil, err
	}
	n := &NewServiceAccount{ServiceAccount: a.account(), Key: a.key(0)}
	if n.Key.complete() {
		return n, nil
	}
	// Some servers return no key, or a key without the id that is needed to revoke it. Create another.
	key, err := c.CreateServiceAccountKey(ctx, n.ID)
	if e, ok := errors.AsType[*Error](err); ok {
		e.Uncertain = true // Only the key is missing: the account was created.
		return nil, e
	}
	n.OtherKey = n.Key.Key != ""
	n.Key = *key
	return n, nil
}

// An accountResponse has a new account at the top level or in a field (assumed).
type accountResponse struct {
	ServiceAccount
	issuedKey
	Nested ServiceAccount `json:"service_account"`
}

func (a accountResponse) account() ServiceAccount { return cmp.Or(a.Nested, a.ServiceAccount) }
func (a accountResponse) complete() bool          { return a.account().ID > 0 }

type keyResponse struct {
	issuedKey
	ID int64 `json:"id"`
}

func (k keyResponse) complete() bool { return k.key(k.ID).complete() }

// An issuedKey decodes a new key from a response. The format is not documented, so it accepts the
// field key or api_key, with either an object or a string whose id is in another field (assumed).
type issuedKey struct {
	Key    json.RawMessage `json:"key"`
	APIKey json.RawMessage `json:"api_key"`
	KeyID  int64           `json:"key_id"`
}

// key returns the key, which can be incomplete. The given id is used if the response has no key_id.
func (i issuedKey) key(id int64) APIKey {
	for _, raw := range []json.RawMessage{i.Key, i.APIKey} {
		var text Secret
		if json.Unmarshal(raw, &text) == nil && text != "" {
			return APIKey{ID: cmp.Or(i.KeyID, id), Key: text}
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
	var k keyResponse
	err := c.do(ctx, r, &k)
	return new(k.key(k.ID)), err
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
