package terdut

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"
	"unicode"
)

const (
	// maxDetail is the maximum length of the server's message in an error, in bytes.
	maxDetail = 256
	// keyFragment is the number of consecutive bytes of the key that make a message unsafe to show.
	keyFragment = 8
)

// keyPattern matches anything that looks like half of a key or more. A key has 64 hexadecimal digits.
var keyPattern = regexp.MustCompile(`[0-9a-fA-F]{32}`)

// classify returns the error for a response that is not a success. If the server asks clients to
// slow down, it also pauses all requests to that server.
func (c *Client) classify(r request, resp *response) *Error {
	var body struct {
		Error *string `json:"error"`
	}
	isAPIError := json.Unmarshal(resp.body, &body) == nil && body.Error != nil && !isHTML(resp.header)
	// By default the response is not from the API, and a write may have been carried out (Uncertain).
	// setRefused is for a definite refusal, after which nothing was changed.
	e := r.unexpected(resp, "the response is not from the API")
	setRefused := func(reason Reason, detail string) {
		e.Reason, e.detail, e.Uncertain = reason, detail, false
	}

	// Redirects, rate limits and outages count even if a proxy reports them with an HTML page. The
	// cases that do not return get the server's message appended below.
	switch {
	case resp.status >= 300 && resp.status <= 399:
		e.detail = "redirects are not followed"
		if l := c.location(r, resp); l != "" {
			e.detail += fmt.Sprintf("; set the endpoint to %q", l)
		}
		return e
	case resp.status == http.StatusTooManyRequests:
		setRefused(ReasonRateLimited, errPaused.Error())
		d, ok := retryAfter(resp.header, time.Now())
		if !ok {
			d = defaultPause
		}
		serverLimits.pause(c.server(), d)
		return e
	case resp.status >= 500 || resp.status == http.StatusRequestTimeout:
		e.Reason, e.detail = ReasonUnavailable, "the server is not available"
		if d, ok := retryAfter(resp.header, time.Now()); ok && resp.status == http.StatusServiceUnavailable {
			serverLimits.pause(c.server(), d)
		}
	case isHTML(resp.header): // A 4xx of a proxy says nothing about the key or the object.
		return e
	case resp.status == http.StatusNotFound && isAPIError:
		setRefused(ReasonNotFound, "it does not exist")
	case resp.status == http.StatusUnauthorized:
		setRefused(ReasonUnauthorized, "the server does not accept the key")
	case resp.status == http.StatusForbidden:
		setRefused(ReasonForbidden, "the key has no permission")
	case resp.status == http.StatusConflict:
		setRefused(ReasonConflict, "the server reports a conflict")
	case resp.status >= 400 && isAPIError:
		setRefused(ReasonRejected, "the server rejects the request")
	default:
		return e
	}
	if isAPIError && !r.confidential {
		if t := c.printable(*body.Error); t != "" {
			e.detail += ": " + t
		}
	}
	return e
}

// location returns the target of a redirect without user, query and fragment, which can contain
// secrets.
func (c *Client) location(r request, resp *response) string {
	u, err := url.Parse(resp.header.Get("Location"))
	if err != nil || resp.header.Get("Location") == "" {
		return ""
	}
	u = c.base.JoinPath(r.path).ResolveReference(u)
	u.User, u.RawQuery, u.Fragment = nil, "", ""
	return c.printable(u.String())
}

// printable converts a message of the server to one line with a maximum length. It returns an empty
// string if the message may contain a key.
func (c *Client) printable(s string) string {
	s = strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return ' '
		case !unicode.IsPrint(r):
			return -1
		}
		return r
	}, s)
	s = strings.Join(strings.Fields(s), " ")
	if c.mayRepeatKey(s) {
		return ""
	}
	if len(s) > maxDetail {
		s = strings.ToValidUTF8(s[:maxDetail], "") + "..."
	}
	return s
}

// mayRepeatKey reports whether a message contains a part of the client's key, or anything else that
// looks like a key.
func (c *Client) mayRepeatKey(s string) bool {
	lower, token := strings.ToLower(s), strings.ToLower(c.token)
	for i := 0; i+keyFragment <= len(token); i++ {
		if strings.Contains(lower, token[i:i+keyFragment]) {
			return true
		}
	}
	return keyPattern.MatchString(s) || (token != "" && strings.Contains(lower, token))
}
