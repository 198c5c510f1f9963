package openbao

import (
	"context"
	"net/http"
	"net/url"
)

// Health is the state of a server.
type Health struct {
	Version     string
	Initialized bool
	Sealed      bool
	// TLS is the protocol version, for example "TLS 1.3". It is empty without TLS.
	TLS string
}

// Health returns the state of the server without a login. It succeeds for a sealed server.
func (c *Client) Health(ctx context.Context) (*Health, error) {
	// By default, the server returns an error status for some states. The endpoint exists in the
	// root namespace only.
	ok := []string{"200"}
	r := request{operation: "read health", method: http.MethodGet, path: "sys/health", anonymous: true, params: url.Values{
		"standbycode": ok, "performancestandbycode": ok, "drsecondarycode": ok, "sealedcode": ok, "uninitcode": ok,
	}}
	resp, err := c.send(ctx, r, "")
	if err != nil {
		return nil, err
	}
	if resp.status != http.StatusOK {
		return nil, r.classify(resp)
	}
	var h struct {
		Version     string `json:"version"`
		Initialized *bool  `json:"initialized"`
		Sealed      bool   `json:"sealed"`
	}
	if err := r.decode(resp.body, &h); err != nil {
		return nil, err
	}
	if h.Initialized == nil {
		return nil, r.error(ReasonUnreachable, detailNotOpenBao)
	}
	return &Health{Version: printable(h.Version), Initialized: *h.Initialized, Sealed: h.Sealed, TLS: resp.tls}, nil
}

// LookupToken verifies that the server accepts the credential of the client.
func (c *Client) LookupToken(ctx context.Context) error {
	return c.do(ctx, request{operation: "look up token", method: http.MethodGet, path: "auth/token/lookup-self", capability: "read"}, nil)
}
