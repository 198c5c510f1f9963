package terdut

import (
	"context"
	"net/http"
)

// A User of the server.
type User struct {
	ID       int64  `json:"id"`
	Username string `json:"username"`
}

func (u User) id() int64 { return u.ID }

// Users returns all users. It works with every key.
func (c *Client) Users(ctx context.Context) ([]User, error) {
	return list[User](ctx, c, get("/api/users", "list users"))
}

type bootstrapResponse struct {
	APIKey APIKey `json:"api_key"`
}

func (b bootstrapResponse) complete() bool { return b.APIKey.complete() }

// Bootstrap creates the first user of the server, and returns this administrator's key. It does not
// need a key. The error satisfies IsForbidden if the server already has users.
func (c *Client) Bootstrap(ctx context.Context, username, email string) (Secret, error) {
	r := newRequest(http.MethodPost, "/api/bootstrap", map[string]string{"username": username, "email": email}, "bootstrap server")
	r.anonymous, r.confidential = true, true
	var b bootstrapResponse
	err := c.do(ctx, r, &b)
	return b.APIKey.Key, err
}
