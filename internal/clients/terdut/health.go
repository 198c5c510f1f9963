package terdut

import (
	"context"
	"crypto/tls"
	"math"
	"net/http"
	"strings"
)

// Healthy returns an error if the server or its database is not available. It does not need a key.
// The returned TLS version is empty without TLS.
func (c *Client) Healthy(ctx context.Context) (protocol string, err error) {
	resp, err := c.send(ctx, request{operation: "check health", method: http.MethodGet, path: "/healthz", anonymous: true})
	if err != nil || resp.tls == nil {
		return "", err
	}
	return tls.VersionName(resp.tls.Version), nil
}

// Describe returns the version of the server and the optional requests that it does not support,
// for the message of a condition. The account can be any existing service account.
func (c *Client) Describe(ctx context.Context, account int64) (string, error) {
	var v struct{ Version string }
	versionErr := c.do(ctx, request{operation: "read version", method: http.MethodGet, path: "/api/version", optional: true}, &v)
	keys, keysErr := c.ServiceAccountKeys(ctx, account)
	// No team has this id.
	teamErr := c.do(ctx, request{operation: "read team", method: http.MethodGet, path: teamPath(math.MaxInt32), optional: true}, nil)
	for _, err := range []error{versionErr, keysErr, teamErr} {
		if err != nil && !IsUnsupported(err) && !IsNotFound(err) {
			return "", err
		}
	}
	var facts []string
	if text := c.printable(v.Version); text != "" {
		facts = append(facts, "server version "+text)
	}
	if keys.Unsupported {
		facts = append(facts, "not supported: list keys")
	}
	if IsUnsupported(teamErr) {
		facts = append(facts, "not supported: read team by id")
	}
	return strings.Join(facts, "; "), nil
}
