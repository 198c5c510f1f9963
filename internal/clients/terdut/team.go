package terdut

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
)

// A Team of the server.
type Team struct {
	ID   int64  `json:"id"`
	Name string `json:"name"`
	// MemberGroup and OwnerGroup are the OIDC groups of members and owners (assumed), or empty.
	MemberGroup string `json:"member_group"`
	OwnerGroup  string `json:"owner_group"`
	// HidesGroups is true if the server did not return the groups.
	HidesGroups bool `json:"-"`
}

// UnmarshalJSON decodes a team and sets HidesGroups.
func (t *Team) UnmarshalJSON(b []byte) error {
	type plain Team
	if err := json.Unmarshal(b, (*plain)(t)); err != nil {
		return err
	}
	var fields map[string]json.RawMessage
	err := json.Unmarshal(b, &fields)
	t.HidesGroups = fields["member_group"] == nil && fields["owner_group"] == nil
	return err
}

func (t Team) id() int64      { return t.ID }
func (t Team) complete() bool { return t.ID > 0 }

func teamPath(id int64) string { return fmt.Sprintf("/api/teams/%d", id) }

// CreateTeam creates a team. It needs an administrator's or an instance-scoped key. The error
// satisfies IsConflict if the name is taken.
func (c *Client) CreateTeam(ctx context.Context, name string) (*Team, error) {
	r := newRequest(http.MethodPost, "/api/teams", map[string]string{"name": name}, "create team %q", name)
	t := &Team{}
	return t, c.do(ctx, r, t)
}

// FindTeam returns the team with a name, or nil. The error satisfies IsAmbiguous if there are
// several.
func (c *Client) FindTeam(ctx context.Context, name string) (*Team, error) {
	r := get("/api/teams", "find team %q", name)
	return findByName(ctx, c, r, name, func(t Team) string { return t.Name })
}

// Team returns a team. The error satisfies IsNotFound if the team does not exist. If the server
// cannot return a single team, Team lists all teams.
func (c *Client) Team(ctx context.Context, id int64) (*Team, error) {
	r, t := get(teamPath(id), "read team %d", id), &Team{}
	r.optional = true
	err := c.do(ctx, r, t)
	switch {
	case err == nil && t.ID == id:
		return t, nil
	case err == nil:
		return nil, r.error(ReasonNotAPI, "the response has another id")
	case !IsUnsupported(err):
		return nil, err
	}
	// The server cannot return a single team.
	r.path, r.optional = "/api/teams", false
	all, err := list[Team](ctx, c, r)
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(all, func(t Team) bool { return t.ID == id }); i >= 0 {
		return &all[i], nil
	}
	return nil, r.error(ReasonNotFound, "it does not exist")
}

// RenameTeam changes the name of a team. The error satisfies IsConflict if the name is taken.
func (c *Client) RenameTeam(ctx context.Context, id int64, name string) error {
	return c.do(ctx, newRequest(http.MethodPut, teamPath(id), map[string]string{"name": name}, "rename team %d", id), nil)
}

// SetTeamGroups sets the OIDC groups of a team. It does not change a group that is nil, and removes
// one that is empty. It needs an administrator's key or a key of the team.
func (c *Client) SetTeamGroups(ctx context.Context, id int64, member, owner *string) error {
	body := map[string]string{}
	for field, group := range map[string]*string{"member_group": member, "owner_group": owner} {
		if group != nil {
			body[field] = *group
		}
	}
	return c.do(ctx, newRequest(http.MethodPut, teamPath(id)+"/oidc-groups", body, "set OIDC groups of team %d", id), nil)
}

// DeleteTeam deletes a team with everything in it. The error satisfies IsConflict if the server
// refuses, because other objects refer to the team.
func (c *Client) DeleteTeam(ctx context.Context, id int64) error {
	return c.do(ctx, newRequest(http.MethodDelete, teamPath(id), nil, "delete team %d", id), nil)
}
