package terdut

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"sync/atomic"
)

// This file sends requests in three layers: exchange does the HTTP round trip, send turns a failure
// status into an Error, and do also decodes the body.

type request struct {
	operation string
	method    string
	// path below the endpoint. It needs no escaping.
	path  string
	query url.Values
	// body is encoded as JSON, unless it is nil.
	body any

	// optional requests are not supported by all versions of the server.
	optional bool
	// anonymous requests are sent without the key.
	anonymous bool
	// confidential requests return keys. Their errors do not include the message of the server.
	confidential bool
}

// newRequest returns a request whose operation is a format with arguments.
func newRequest(method, path string, body any, operation string, args ...any) request {
	return request{method: method, path: path, body: body, operation: fmt.Sprintf(operation, args...)}
}

func get(path, operation string, args ...any) request {
	return newRequest(http.MethodGet, path, nil, operation, args...)
}

func (r request) isWrite() bool { return r.method != http.MethodGet }

type response struct {
	status int
	header http.Header
	body   []byte
	// tls is nil for clear text.
	tls *tls.ConnectionState
}

// succeeded reports whether a response is a success of the API.
func (r *response) succeeded() bool { return r.status >= 200 && r.status <= 299 && !isHTML(r.header) }

// A result is the decoded body of a response.
type result interface {
	// complete reports whether it has the fields that the client needs.
	complete() bool
}

// do sends a request and decodes the response into out, unless out is nil.
func (c *Client) do(ctx context.Context, r request, out any) error {
	resp, err := c.send(ctx, r)
	if err != nil {
		return err
	}
	return r.decode(resp, out)
}

// send sends a request and returns the response if it is successful and not an HTML page.
func (c *Client) send(ctx context.Context, r request) (*response, error) {
	resp, err := c.exchange(ctx, r)
	if err != nil {
		return nil, err
	}
	if resp.succeeded() {
		return resp, nil
	}
	e := c.classify(r, resp)
	// A 404 without an error of the API means that the route is missing, not the object.
	unknownRoute := resp.status == http.StatusNotFound && e.Reason == ReasonNotAPI
	unsupported := r.optional && (unknownRoute || resp.status == http.StatusMethodNotAllowed)
	notFound := e.Reason == ReasonNotFound && !r.anonymous
	if unsupported || notFound {
		// Callers recreate or forget what is missing, and any other server at this address would
		// also respond with 404. So trust the response only if the server accepts the key.
		if keyErr, failed := errors.AsType[*Error](c.Verify(ctx)); failed {
			keyErr.Operation, keyErr.Uncertain = r.operation, r.isWrite()
			keyErr.detail = "the server reports that it does not exist, but the check of the key failed: " + keyErr.detail
			return nil, keyErr
		}
	}
	if unsupported {
		return nil, &Error{Reason: ReasonUnsupported, Operation: r.operation, Status: resp.status, detail: "the server does not support this"}
	}
	return nil, e
}

// Verify returns no error if the server accepts the key. It lists users, which every key can do.
func (c *Client) Verify(ctx context.Context) error {
	r := get("/api/users", "verify key")
	resp, err := c.exchange(ctx, r)
	if err != nil {
		return err
	}
	if !resp.succeeded() {
		e := c.classify(r, resp)
		if e.Reason == ReasonNotFound {
			e.Reason = ReasonNotAPI // Every Terdut server has this route.
		}
		return e
	}
	if r.decode(resp, &[]struct{}{}) != nil {
		return r.unexpected(resp, "the response is not from the API")
	}
	return nil
}

// exchange does one HTTP round trip. Unlike send, it returns the response with any status.
func (c *Client) exchange(ctx context.Context, r request) (*response, error) {
	var body io.Reader
	if r.body != nil {
		b, err := json.Marshal(r.body)
		if err != nil {
			return nil, r.error(ReasonRejected, "it cannot be encoded") // The error of the encoder can quote a value.
		}
		body = bytes.NewReader(b)
	}
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()

	release, err := serverLimits.acquire(ctx, c.server())
	switch {
	case errors.Is(err, errPaused):
		return nil, r.error(ReasonRateLimited, errPaused.Error())
	case err != nil:
		return nil, r.unreachable(err)
	}
	defer release()

	// A failed write may have been carried out, unless it never got a connection.
	var connected atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }})
	u := c.base.JoinPath(r.path)
	u.RawQuery = r.query.Encode()
	req, err := http.NewRequestWithContext(ctx, r.method, u.String(), body)
	if err != nil {
		return nil, r.error(ReasonRejected, "it cannot be sent")
	}
	req.Header.Set("Accept", "application/json")
	req.Header.Set("User-Agent", userAgent)
	if body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	if !r.anonymous {
		req.Header.Set("Authorization", "Bearer "+c.token)
	}

	resp := &response{}
	httpResp, err := c.http.Do(req)
	if err == nil {
		defer httpResp.Body.Close()
		resp.status, resp.header, resp.tls = httpResp.StatusCode, httpResp.Header, httpResp.TLS
		resp.body, err = io.ReadAll(io.LimitReader(httpResp.Body, maxResponse+1))
	}
	if len(resp.body) > maxResponse {
		err = errTooLarge
	}
	if err == nil {
		return resp, nil
	}
	if resp.status >= 400 && !errors.Is(err, context.Canceled) {
		resp.body = nil // Only the body is unreadable. A failure status can be classified without it.
		return resp, nil
	}
	e := r.unreachable(err)
	e.Status = resp.status
	e.Uncertain = r.isWrite() && connected.Load()
	return nil, e
}

// server returns the scheme, host and port, which identify the server in serverLimits.
func (c *Client) server() string { return c.base.Scheme + "://" + c.base.Host }

// decode decodes a response into out. If out is nil, the body must only be empty or valid JSON.
// decode does not return the error of the decoder, which can quote the response.
func (r request) decode(resp *response, out any) error {
	if out == nil && (len(resp.body) == 0 || json.Valid(resp.body)) {
		return nil
	}
	if json.Unmarshal(resp.body, out) != nil {
		return r.unexpected(resp, "the response is not from the API")
	}
	if v, ok := out.(result); ok && !v.complete() {
		return r.unexpected(resp, "a required field is missing in the response")
	}
	return nil
}

// unexpected returns the error for a response that is not from the API.
func (r request) unexpected(resp *response, detail string) *Error {
	return &Error{Reason: ReasonNotAPI, Operation: r.operation, Status: resp.status, Uncertain: r.isWrite(), detail: detail}
}

// isHTML reports whether a response is an HTML page. The API never sends one, but proxies do.
func isHTML(h http.Header) bool {
	t, _, err := mime.ParseMediaType(h.Get("Content-Type"))
	return err == nil && (t == "text/html" || t == "application/xhtml+xml")
}
