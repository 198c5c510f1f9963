package terdutserver

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"slices"
)

// Scopes of service accounts.
const (
	ScopeInstance = "instance"
	ScopeTeam     = "team"
)

// State is the data of the server. Ids are not reused before Forget.
type State struct {
	// Sequences has the last id of each kind of object.
	Sequences       map[string]int64 `json:"sequences"`
	Users           []User           `json:"users"`
	ServiceAccounts []ServiceAccount `json:"service_accounts"`
	Keys            []Key            `json:"keys"`
	Teams           []Team           `json:"teams"`
	// Policies by the id of the team. The default is an empty policy.
	Policies     map[int64]Policy `json:"policies"`
	Switches     []Switch         `json:"switches"`
	Integrations []Integration    `json:"integrations"`
}

// A User of the server.
type User struct {
	ID       int64  `json:"id"`
	Username string `json:"username"`
	Email    string `json:"email"`
}

// A ServiceAccount has keys for machines.
type ServiceAccount struct {
	ID     int64  `json:"id"`
	Name   string `json:"name"`
	Scope  string `json:"scope"`
	TeamID int64  `json:"team_id,omitempty"`
}

// A Key belongs to a user, who is an administrator, or to a service account. Only its hash is
// stored.
type Key struct {
	ID        int64 `json:"id"`
	UserID    int64 `json:"user_id,omitempty"`
	AccountID int64 `json:"account_id,omitempty"`
	// Hash of the key. Responses and snapshots do not have it.
	Hash string `json:"hash"`
}

// A Team has OIDC groups for its members and owners.
type Team struct {
	ID          int64  `json:"id"`
	Name        string `json:"name"`
	MemberGroup string `json:"member_group"`
	OwnerGroup  string `json:"owner_group"`
}

// A Policy defines who is paged for the alerts of a team.
type Policy struct {
	RepeatCount   int     `json:"repeat_count"`
	FallbackTopic string  `json:"fallback_topic"`
	Levels        []Level `json:"levels"`
}

// A Level of a policy.
type Level struct {
	// Position starts with 1. The server ignores the value of the client.
	Position int      `json:"position"`
	Timeout  string   `json:"timeout"`
	Targets  []Target `json:"targets"`
}

// A Target is the user who is on call, or a given user.
type Target struct {
	Kind   string `json:"kind"`
	UserID int64  `json:"user_id,omitempty"`
}

// A Switch raises an alert when another alert stops arriving.
type Switch struct {
	ID       int64  `json:"id"`
	TeamID   int64  `json:"team_id"`
	Name     string `json:"name"`
	Matcher  string `json:"matcher"`
	Timeout  string `json:"timeout"`
	Severity string `json:"severity"`
	// Heartbeats is the number of received alerts that matched.
	Heartbeats int `json:"heartbeats"`
}

// An Integration receives alerts for a team. Only the hash of its key is stored.
type Integration struct {
	ID     int64  `json:"id"`
	TeamID int64  `json:"team_id"`
	Kind   string `json:"kind"`
	Name   string `json:"name"`
	// Hash of the key. Responses and snapshots do not have it.
	Hash string `json:"hash"`
	// Alerts is the number of received alerts.
	Alerts int `json:"alerts"`
}

func newState() *State {
	return &State{Sequences: map[string]int64{}, Policies: map[int64]Policy{}}
}

func (s *State) nextID(kind string) int64 {
	s.Sequences[kind]++
	return s.Sequences[kind]
}

func (s *State) teamByID(id int64) *Team {
	return firstMatch(s.Teams, func(t Team) bool { return t.ID == id })
}

func (s *State) accountByID(id int64) *ServiceAccount {
	return firstMatch(s.ServiceAccounts, func(a ServiceAccount) bool { return a.ID == id })
}

func (s *State) userByID(id int64) *User {
	return firstMatch(s.Users, func(u User) bool { return u.ID == id })
}

func firstMatch[T any](list []T, match func(T) bool) *T {
	if i := slices.IndexFunc(list, match); i >= 0 {
		return &list[i]
	}
	return nil
}

func filter[T any](list []T, match func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(v T) bool { return !match(v) })
}

// newKey returns 64 random hexadecimal characters.
func newKey() string {
	b := make([]byte, 32)
	_, _ = rand.Read(b) // It never fails.
	return hex.EncodeToString(b)
}

func hash(key string) string {
	h := sha256.Sum256([]byte(key))
	return hex.EncodeToString(h[:])
}
