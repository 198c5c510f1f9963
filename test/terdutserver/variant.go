package terdutserver

import (
	"encoding/json"
	"fmt"
	"time"
)

// A Variant of the API. Its documentation is not complete, so the real server can be like any of
// these. The provider must work with all of them. The zero Variant has only the documented routes.
type Variant struct {
	// KeyList, TeamByID and AccountDeletion add routes that are not documented.
	KeyList         bool
	TeamByID        bool
	AccountDeletion bool
	// KeepAccounts keeps the service accounts of a deleted team.
	KeepAccounts bool
	// Version of the server. Without one, the route for it does not exist.
	Version string
	// StrictTeamKeys forbids team-scoped keys to list service accounts.
	StrictTeamKeys bool
	// KeyNames requires a name for each key.
	KeyNames bool
	// Keys is the form of responses with a new API key.
	Keys KeyForm
	// ObjectLookup returns an object for a lookup by name, or a 404.
	ObjectLookup bool
	// Seconds returns timeouts as numbers in timeout_seconds.
	Seconds bool
	// NoEmptyPolicy returns a 404 for an empty policy, and NoEmptyLevels a policy without levels.
	NoEmptyPolicy bool
	NoEmptyLevels bool
	// HideGroups does not return the OIDC groups of a team.
	HideGroups bool
}

// A KeyForm is a form of a response with a new key. The default is an object in the field key.
type KeyForm string

// Forms of keys.
const (
	// KeyText returns the key of a new account as a text, without its id.
	KeyText KeyForm = "text"
	// KeyAPIKey returns an object in the field api_key.
	KeyAPIKey KeyForm = "api_key"
	// KeyNested also returns the account in the field service_account.
	KeyNested KeyForm = "nested"
	// KeyNone returns no key for a new account.
	KeyNone KeyForm = "none"
)

// Variants returns the known variants by name.
func Variants() map[string]Variant {
	return map[string]Variant{
		"AllRoutes": {KeyList: true, TeamByID: true, AccountDeletion: true, Version: "v0.33.0"},
		"KeyList":   {KeyList: true}, "AccountDeletion": {AccountDeletion: true, KeepAccounts: true}, "StrictTeamKeys": {StrictTeamKeys: true},
		"KeyNames": {KeyNames: true}, "KeyText": {Keys: KeyText, KeyList: true}, "KeyAPIKey": {Keys: KeyAPIKey}, "KeyNone": {Keys: KeyNone},
		"ObjectLookup": {ObjectLookup: true}, "Seconds": {Seconds: true}, "NoEmptyPolicy": {NoEmptyPolicy: true}, "NoEmptyLevels": {NoEmptyLevels: true},
		"HideGroups": {HideGroups: true},
		"Minimal":    {StrictTeamKeys: true, KeyNames: true, Keys: KeyNested, ObjectLookup: true, Seconds: true, NoEmptyPolicy: true, HideGroups: true},
	}
}

// lacks reports whether the server does not have a route.
func (v Variant) lacks(pattern string) bool {
	return map[string]bool{
		"GET /api/service-accounts/{account}/keys": !v.KeyList,
		"GET /api/teams/{team}":                    !v.TeamByID,
		"DELETE /api/service-accounts/{account}":   !v.AccountDeletion,
	}[pattern]
}

// encode returns the body of a response with the fields of the variant.
func (v Variant) encode(body any) []byte {
	if body == nil {
		return nil
	}
	// All response types can be encoded, so errors are ignored.
	var generic any
	b, _ := json.Marshal(body)
	_ = json.Unmarshal(b, &generic)
	v.reshape(generic)
	b, _ = json.Marshal(generic)
	return b
}

// reshape removes and renames fields at any depth. No variant shows the hashes of keys.
func (v Variant) reshape(value any) {
	switch value := value.(type) {
	case []any:
		for _, i := range value {
			v.reshape(i)
		}
	case object:
		delete(value, "hash")
		if v.HideGroups {
			delete(value, "member_group")
			delete(value, "owner_group")
		}
		if d, err := time.ParseDuration(fmt.Sprint(value["timeout"])); v.Seconds && err == nil {
			delete(value, "timeout")
			value["timeout_seconds"] = d.Seconds()
		}
		for _, i := range value {
			v.reshape(i)
		}
	}
}
