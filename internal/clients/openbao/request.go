package openbao

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"

	"github.com/openbao/openbao/api/v2"
)

// This file sends requests in three layers: do adds the token, sendAs converts the response to a
// result or an Error, and send makes the HTTP call.

// Operations that the client treats in a special way.
const (
	opLogin        = "log in"
	opReadMetadata = "read metadata of"
	opList         = "list KV secrets of"
	opWriteAppRole = "write " + string(KindAppRole)
)

// A request to the server.
type request struct {
	// An error message starts with "cannot <operation> <object>". The object can be empty.
	operation, object string

	method string
	// path below /v1/, not escaped.
	path   string
	params url.Values
	// body is sent as JSON, unless it is nil.
	body any

	// mount and kvPath are set for a request about a KV secret.
	mount, kvPath string
	// capability that a policy must grant on the path.
	capability string
	// confidential requests have secrets, so errors do not contain the server's message.
	confidential bool
	// anonymous requests are sent without the token and the namespace.
	anonymous bool
}

type response struct {
	status int
	body   []byte
	tls    string // Protocol version, or empty without TLS.
}

// do sends a request with the shared token, and decodes the field "data" of the response into data,
// unless that is nil. The token may have been revoked, so do repeats a denied request once if it can
// get a new token.
func (c *Client) do(ctx context.Context, r request, data any) error {
	var out any
	if data != nil {
		out = &struct{ Data any }{data}
	}
	token, err := c.ensureToken(ctx)
	if err != nil {
		return err
	}
	err = c.sendAs(ctx, r, token, out)
	if !IsPermissionDenied(err) {
		return err
	}
	newToken, loggedIn := c.replaceToken(ctx, token)
	if newToken == "" { // There is no other token to try.
		return err
	}
	err = c.sendAs(ctx, r, newToken, out)
	if loggedIn && !IsPermissionDenied(err) {
		// Logins after denied requests are rate limited. This one helped, so it does not count.
		c.resetReplaceDelay(ctx)
	}
	return err
}

// sendAs sends a request once with the given token, and decodes a successful response into out.
func (c *Client) sendAs(ctx context.Context, r request, token string, out any) error {
	resp, err := c.send(ctx, r, token)
	if err != nil {
		return err
	}
	if resp.status < 200 || resp.status > 299 {
		return r.classify(resp)
	}
	return r.decode(resp.body, out)
}

// decode does not return the error of the decoder, which can contain a part of the response.
func (r request) decode(body []byte, out any) error {
	if out != nil && json.Unmarshal(body, out) != nil {
		return r.error(ReasonUnreachable, detailNotOpenBao)
	}
	return nil
}

// send returns the response to a request, whatever its HTTP status.
func (c *Client) send(ctx context.Context, r request, token string) (*response, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	apiRequest := c.api.NewRequest(r.method, "/v1/"+r.path)
	apiRequest.ClientToken = token
	apiRequest.Params = r.params
	if r.body != nil {
		var err error
		if apiRequest.BodyBytes, err = json.Marshal(r.body); err != nil {
			return nil, r.error(ReasonRejected, "a value is not valid JSON")
		}
	}
	client := c.api
	if r.anonymous {
		client = c.api.WithNamespace("")
	}

	raw, err := client.RawRequestWithContext(ctx, apiRequest)
	resp := &response{}
	if raw != nil && raw.Response != nil {
		defer raw.Body.Close()
		resp.status = raw.StatusCode
		if raw.TLS != nil {
			resp.tls = tls.VersionName(raw.TLS.Version)
		}
	}

	// A ResponseError only reports an error status. In that case raw has the response too.
	if _, responded := errors.AsType[*api.ResponseError](err); err != nil && !responded {
		return nil, r.unreachable(err)
	}
	if resp.body, err = io.ReadAll(raw.Body); err != nil {
		return nil, r.unreachable(err)
	}
	return resp, nil
}

// limitedTransport limits the size of responses.
type limitedTransport struct{ http.RoundTripper }

func (l limitedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := l.RoundTripper.RoundTrip(r)
	if err == nil {
		resp.Body = http.MaxBytesReader(nil, resp.Body, maxResponse)
	}
	return resp, err
}
