package openbao_test

import (
	"testing"

	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
)

func TestHealth(t *testing.T) {
	c, n := newClient(t, openbao.Auth{Token: "not a token of this server"})
	h, err := c.Health(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if h.Version == "" || !h.Initialized || h.Sealed || h.TLS != "" {
		t.Errorf("Health(...): got %+v", h)
	}
	if got := n.of("look up token"); got != 0 {
		t.Error("Health must not use the token")
	}
}

func TestLookupToken(t *testing.T) {
	c, _ := newClient(t, appRole(t, map[string]any{"token_ttl": "1h"}))
	if err := c.LookupToken(t.Context()); err != nil {
		t.Errorf("LookupToken(...): %v", err)
	}
	c, _ = newClient(t, openbao.Auth{Token: "not a token of this server"})
	if err := c.LookupToken(t.Context()); !openbao.IsPermissionDenied(err) {
		t.Errorf("LookupToken(...): want permission denied, got: %v", err)
	}
}
