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
	return list[User](ctx, c, request{operation: "list users", method: http.MethodGet, path: "/api/users"})
}

// Bootstrapped has the key of the first user, an administrator. The server shows it only once.
type Bootstrapped struct {
	Key APIKey `json:"api_key"`
}

func (b Bootstrapped) complete() bool { return b.Key.complete() }

// Bootstrap creates the first user of the server. It does not need a key. The error satisfies
// IsForbidden if the server already has users.
func (c *Client) Bootstrap(ctx context.Context, username, email string) (*Bootstrapped, error) {
	r := newRequest(http.MethodPost, "/api/bootstrap", map[string]string{"username": username, "email": email}, "bootstrap server")
	r.anonymous, r.confidential = true, true
	b := &Bootstrapped{}
	return b, c.do(ctx, r, b)
}
