package terdut

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
)

// A DeadmanSwitch raises an alert when another alert stops arriving.
type DeadmanSwitch struct {
	ID int64 `json:"id"`

	DeadmanSwitchParameters
}

func (s DeadmanSwitch) id() int64 { return s.ID }

// UnmarshalJSON decodes a switch, and then its timeout, which has several formats.
func (s *DeadmanSwitch) UnmarshalJSON(b []byte) (err error) {
	type plain DeadmanSwitch
	if err = json.Unmarshal(b, (*plain)(s)); err == nil {
		s.Timeout, err = decodeTimeout(b)
	}
	return err
}

// DeadmanSwitchParameters are the settings of a switch.
type DeadmanSwitchParameters struct {
	// Name is not unique. If it is empty, the server uses the CanonicalMatcher.
	Name string `json:"name"`
	// Matcher of the alert, such as "alertname=Watchdog,cluster=prod".
	Matcher string `json:"matcher"`
	// Timeout after which the alert is missing. It must be positive and in whole seconds.
	Timeout Duration `json:"timeout"`
	// Severity of the alert that is raised.
	Severity string `json:"severity"`
}

// quotedValue matches a value in double quotes. A backslash escapes the next character.
const quotedValue = `"(?:\\.|[^"])*"?`

var (
	quotedValueOrSpace = regexp.MustCompile(`(` + quotedValue + `)|[\s\pZ]`)
	labelMatcher       = regexp.MustCompile(`(?:` + quotedValue + `|[^,])+`)
)

// CanonicalMatcher returns a matcher with sorted labels and without spaces. The server uses this
// form as the default name of a switch (assumed). Commas and spaces in double quotes belong to the
// value.
func CanonicalMatcher(m string) string {
	withoutSpaces := quotedValueOrSpace.ReplaceAllString(m, "$1") // $1 is the quoted value, or empty for a space.
	labels := labelMatcher.FindAllString(withoutSpaces, -1)
	slices.Sort(labels)
	return strings.Join(labels, ",")
}

func switchesPath(team int64) string   { return teamPath(team) + "/deadman/switches" }
func switchPath(team, id int64) string { return fmt.Sprintf("%s/%d", switchesPath(team), id) }

// DeadmanSwitches returns the switches of a team. The error satisfies IsNotFound if the team does
// not exist.
func (c *Client) DeadmanSwitches(ctx context.Context, team int64) ([]DeadmanSwitch, error) {
	return list[DeadmanSwitch](ctx, c, get(switchesPath(team), "list dead man's switches of team %d", team))
}

// CreateDeadmanSwitch creates a switch, even if another one has the same name.
func (c *Client) CreateDeadmanSwitch(ctx context.Context, team int64, p DeadmanSwitchParameters) (*DeadmanSwitch, error) {
	r := newRequest(http.MethodPost, switchesPath(team), p, "create dead man's switch of team %d", team)
	resp, err := c.send(ctx, r)
	if err != nil {
		return nil, err
	}
	s := &DeadmanSwitch{}
	if r.decode(resp, s) != nil {
		s.DeadmanSwitchParameters = p // The response may contain only the id.
	}
	if s.ID <= 0 {
		return nil, r.unexpected(resp, "the response has no id")
	}
	return s, nil
}

// UpdateDeadmanSwitch replaces all settings of a switch. The id remains.
func (c *Client) UpdateDeadmanSwitch(ctx context.Context, team, id int64, p DeadmanSwitchParameters) error {
	r := newRequest(http.MethodPut, switchPath(team, id), p, "update dead man's switch %d of team %d", id, team)
	return c.do(ctx, r, nil)
}

// DeleteDeadmanSwitch deletes a switch.
func (c *Client) DeleteDeadmanSwitch(ctx context.Context, team, id int64) error {
	return c.do(ctx, newRequest(http.MethodDelete, switchPath(team, id), nil, "delete dead man's switch %d of team %d", id, team), nil)
}
