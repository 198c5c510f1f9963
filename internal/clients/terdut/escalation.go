package terdut

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
)

// A TargetKind is the kind of an escalation target.
type TargetKind string

// Kinds of targets.
const (
	// TargetOnCall is the user who is on call.
	TargetOnCall TargetKind = "oncall"
	// TargetUser is the user with UserID.
	TargetUser TargetKind = "user"
)

// An EscalationPolicy says who is paged for the alerts of a team. Each team has exactly one, which
// is empty at first.
type EscalationPolicy struct {
	// RepeatCount is how many times the levels are repeated.
	RepeatCount int `json:"repeat_count"`
	// FallbackTopic receives alerts that no user acknowledges. It can be empty.
	FallbackTopic string `json:"fallback_topic"`
	// Levels in the order in which they are notified.
	Levels []EscalationLevel `json:"levels"`
}

// An EscalationLevel is a level of a policy.
type EscalationLevel struct {
	// Timeout after which the next level follows.
	Timeout Duration `json:"timeout"`
	// Targets have no order.
	Targets []EscalationTarget `json:"targets"`
}

// An EscalationTarget is a target of a level.
type EscalationTarget struct {
	Kind TargetKind `json:"kind"`
	// UserID of TargetUser.
	UserID int64 `json:"user_id,omitempty"`
}

// UnmarshalJSON decodes a level, and then its timeout, which has several formats.
func (l *EscalationLevel) UnmarshalJSON(b []byte) (err error) {
	type plain EscalationLevel
	if err = json.Unmarshal(b, (*plain)(l)); err == nil {
		l.Timeout, err = decodeTimeout(b)
	}
	return err
}

// UnmarshalJSON decodes a policy. If all levels have different positions, it sorts them by position
// (assumed).
func (p *EscalationPolicy) UnmarshalJSON(b []byte) error {
	type plain EscalationPolicy
	var positions struct{ Levels []struct{ Position *int } }
	if err := errors.Join(json.Unmarshal(b, (*plain)(p)), json.Unmarshal(b, &positions)); err != nil {
		return err
	}
	byPosition := map[int]EscalationLevel{}
	for i, l := range positions.Levels {
		if l.Position != nil {
			byPosition[*l.Position] = p.Levels[i]
		}
	}
	if len(byPosition) == len(p.Levels) {
		for i, position := range slices.Sorted(maps.Keys(byPosition)) {
			p.Levels[i] = byPosition[position]
		}
	}
	return nil
}

// Sorted returns the policy with sorted targets and without duplicate ones. Two policies with the
// same meaning are equal afterwards.
func (p EscalationPolicy) Sorted() EscalationPolicy {
	p.Levels = slices.Clone(p.Levels)
	for i := range p.Levels {
		l := &p.Levels[i]
		l.Targets = slices.Compact(slices.SortedFunc(slices.Values(l.Targets), func(a, b EscalationTarget) int {
			return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.UserID, b.UserID))
		}))
	}
	return p
}

// EscalationPolicy returns the policy of a team, which can be empty. The error satisfies IsNotFound
// if the team does not exist. For an empty policy, some servers return status 404, or no levels.
func (c *Client) EscalationPolicy(ctx context.Context, team int64) (*EscalationPolicy, error) {
	r := get(teamPath(team)+"/escalation", "read escalation policy of team %d", team)
	resp, err := c.send(ctx, r)
	if IsNotFound(err) {
		// The policy is empty or the team is missing. Listing switches returns NotFound only for a missing team.
		_, err = c.DeadmanSwitches(ctx, team)
		return &EscalationPolicy{}, err
	}
	if err != nil {
		return nil, err
	}
	var fields struct {
		Levels json.RawMessage `json:"levels"`
	}
	if err := r.decode(resp, &fields); err != nil {
		return nil, err
	}
	// JSON without levels is an empty policy, or comes from another API. Only Terdut accepts the key.
	if fields.Levels == nil && c.Verify(ctx) != nil {
		return nil, r.unexpected(resp, "the response has no levels")
	}
	p := &EscalationPolicy{}
	return p, r.decode(resp, p)
}

// SetEscalationPolicy replaces the whole policy of a team in one request.
func (c *Client) SetEscalationPolicy(ctx context.Context, team int64, p EscalationPolicy) error {
	p.Levels = append([]EscalationLevel{}, p.Levels...) // An empty list is [], not null.
	return c.do(ctx, newRequest(http.MethodPut, teamPath(team)+"/escalation", p, "set escalation policy of team %d", team), nil)
}
