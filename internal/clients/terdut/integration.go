package terdut

import (
	"context"
	"fmt"
	"net/http"
)

// An Integration receives alerts for a team. Names are not unique.
type Integration struct {
	ID   int64  `json:"id"`
	Kind string `json:"kind"`
	Name string `json:"name"`
}

func (i Integration) id() int64 { return i.ID }

// A NewIntegration has the key and the webhook URL, which the server shows only once.
type NewIntegration struct {
	Integration

	Key Secret `json:"key"`
	URL Secret `json:"url"`
}

func (n NewIntegration) complete() bool { return n.ID > 0 && n.Key != "" && n.URL != "" }

func integrationsPath(team int64) string    { return teamPath(team) + "/integrations" }
func integrationPath(team, id int64) string { return fmt.Sprintf("%s/%d", integrationsPath(team), id) }

// Integrations returns the integrations of a team. The error satisfies IsNotFound if the team does
// not exist.
func (c *Client) Integrations(ctx context.Context, team int64) ([]Integration, error) {
	return list[Integration](ctx, c, get(integrationsPath(team), "list integrations of team %d", team))
}

// CreateIntegration creates an integration, even if another one has the same name.
func (c *Client) CreateIntegration(ctx context.Context, team int64, kind, name string) (*NewIntegration, error) {
	r := newRequest(http.MethodPost, integrationsPath(team), map[string]string{"kind": kind, "name": name}, "create integration %q of team %d", name, team)
	r.confidential = true
	n := &NewIntegration{}
	return n, c.do(ctx, r, n)
}

// RenameIntegration changes the name of an integration. The key remains valid.
func (c *Client) RenameIntegration(ctx context.Context, team, id int64, name string) error {
	r := newRequest(http.MethodPatch, integrationPath(team, id), map[string]string{"name": name}, "rename integration %d of team %d", id, team)
	return c.do(ctx, r, nil)
}

// DeleteIntegration deletes an integration and its key.
func (c *Client) DeleteIntegration(ctx context.Context, team, id int64) error {
	return c.do(ctx, newRequest(http.MethodDelete, integrationPath(team, id), nil, "delete integration %d of team %d", id, team), nil)
}
