package terdut_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// verbs has one call of each kind.
var verbs = map[string]func(context.Context, *terdut.Client) error{
	"Read":   func(ctx context.Context, c *terdut.Client) error { _, err := c.Team(ctx, 1); return err },
	"Find":   func(ctx context.Context, c *terdut.Client) error { _, err := c.FindTeam(ctx, "ops"); return err },
	"List":   func(ctx context.Context, c *terdut.Client) error { _, err := c.Integrations(ctx, 1); return err },
	"Policy": func(ctx context.Context, c *terdut.Client) error { _, err := c.EscalationPolicy(ctx, 1); return err },
	"Create": func(ctx context.Context, c *terdut.Client) error { _, err := c.CreateTeam(ctx, "ops"); return err },
	"Secret": func(ctx context.Context, c *terdut.Client) error {
		_, err := c.CreateIntegration(ctx, 1, alertmanager, "prod")
		return err
	},
	"Update": func(ctx context.Context, c *terdut.Client) error { return c.RenameTeam(ctx, 1, "ops") },
	"Delete": func(ctx context.Context, c *terdut.Client) error { return c.DeleteTeam(ctx, 1) },
}

func isWrite(verb string) bool {
	return verb == "Create" || verb == "Secret" || verb == "Update" || verb == "Delete"
}

// TestResponses verifies the reason of the error for responses of servers and proxies, and whether
// a write may have been carried out.
func TestResponses(t *testing.T) {
	const html = "text/html; charset=utf-8"
	type want struct {
		reason terdut.Reason
		// uncertain applies to writes only.
		uncertain bool
	}
	cases := map[string]struct {
		reason string
		status int
		header map[string]string
		body   string
		want   want
	}{
		"BadRequest":      {"The API refuses an invalid request", 400, nil, `{"error":"name is required"}`, want{terdut.ReasonRejected, false}},
		"Unprocessable":   {"The API refuses an invalid request with another status", 422, nil, `{"error":"name is required"}`, want{terdut.ReasonRejected, false}},
		"BadRequestOther": {"A 400 of another server", 400, nil, `bad request`, want{terdut.ReasonNotAPI, true}},
		"Unauthorized":    {"The key is not known", 401, nil, `{"error":"authentication required"}`, want{terdut.ReasonUnauthorized, false}},
		"EmptyBody":       {"An error's body may be missing", 401, nil, ``, want{terdut.ReasonUnauthorized, false}},
		"Forbidden":       {"The key has no permission", 403, nil, `{"error":"forbidden"}`, want{terdut.ReasonForbidden, false}},
		"ForbiddenPage":   {"The response is a page of a firewall", 403, map[string]string{"Content-Type": html}, `<html>`, want{terdut.ReasonNotAPI, true}},
		"NotFoundPage":    {"The response is a page of a proxy", 404, map[string]string{"Content-Type": html}, `<html>`, want{terdut.ReasonNotAPI, true}},
		"NotFoundText": {
			"The response is a text of a router", 404, map[string]string{"Content-Type": "text/plain"}, "404 page not found\n", want{terdut.ReasonNotAPI, true},
		},
		"NotFoundNoBody": {"Without a body, the response may not be from the API", 404, nil, ``, want{terdut.ReasonNotAPI, true}},
		"NotFoundOther":  {"JSON of another API", 404, nil, `{"message":"no Route matched with those values"}`, want{terdut.ReasonNotAPI, true}},
		"NotFoundPosing": {
			"A page with the text of an API error", 404, map[string]string{"Content-Type": html}, `{"error":"not found"}`, want{terdut.ReasonNotAPI, true},
		},
		"NotFoundNoKey": {"The API does not accept the key", 404, nil, `{"error":"not found"}`, want{terdut.ReasonNotAPI, true}},
		"Conflict":      {"The name is taken", 409, nil, `{"error":"team 3 has this name"}`, want{terdut.ReasonConflict, false}},
		"RateLimited":   {"Too many requests", 429, map[string]string{"Retry-After": "0"}, `slow down`, want{terdut.ReasonRateLimited, false}},
		"Internal":      {"The server may have acted before it failed", 500, nil, `{"error":"internal error"}`, want{terdut.ReasonUnavailable, true}},
		"BadGateway": {
			"The server behind the proxy may have acted", 502, map[string]string{"Content-Type": html}, `<html>`, want{terdut.ReasonUnavailable, true},
		},
		"Unavailable": {"The result is not known", 503, nil, ``, want{terdut.ReasonUnavailable, true}},
		"LoginPage":   {"The response is a login page", 200, map[string]string{"Content-Type": html}, `<html>`, want{terdut.ReasonNotAPI, true}},
		"NotJSON":     {"A success without JSON", 200, map[string]string{"Content-Type": "text/plain"}, `fine`, want{terdut.ReasonNotAPI, true}},
		"TooLarge":    {"A response without an end", 200, nil, `{"id":1,"x":"` + strings.Repeat("x", 5<<20) + `"}`, want{terdut.ReasonUnavailable, true}},
	}
	for name, tc := range cases {
		for verb, call := range verbs {
			t.Run(name+"/"+verb, func(t *testing.T) {
				c := respondWith(t, tc.status, tc.header, tc.body)
				err := call(testContext(t), c)
				got := want{terdut.ReasonOf(err), terdut.IsUncertain(err)}
				w := tc.want
				w.uncertain = w.uncertain && isWrite(verb)
				if diff := cmp.Diff(w, got, cmp.AllowUnexported(want{})); diff != "" {
					t.Errorf("%s: -want, +got:\n%s\n%v", tc.reason, diff, err)
				}
			})
		}
	}
}

// TestSuccesses verifies which responses count as a success.
func TestSuccesses(t *testing.T) {
	cases := map[string]struct {
		reason string
		verb   string
		status int
		body   string
		want   terdut.Reason
	}{
		"CreatedWith200": {"Every 2xx status is a success", "Create", 200, `{"id":1,"name":"ops"}`, ""},
		"UnknownFields": {
			"Unknown fields are ignored, optional ones may be missing", "Read", 200, `{"id":1,"schedule":{"x":[1]},"created_at":"2026-01-01T00:00:00Z"}`, "",
		},
		"UpdateNoContent": {"The response to an update may have no body", "Update", 204, ``, ""},
		"UpdateWithBody":  {"The response to an update may have the object", "Update", 200, `{"id":1}`, ""},
		"DeleteWithBody":  {"The response to a deletion may have a body", "Delete", 200, `{}`, ""},
		"ListNull":        {"Go's empty list", "List", 200, `null`, ""},
		"PolicyNull":      {"Go's empty list", "Policy", 200, `{"levels":null}`, ""},
		"NullFields":      {"A field may be null", "Read", 200, `{"id":1,"member_group":null}`, ""},
		"ReadOtherID":     {"A response about another team", "Read", 200, `{"id":2}`, terdut.ReasonNotAPI},
		"ReadNoID":        {"A response of another API", "Read", 200, `{"status":"ok"}`, terdut.ReasonNotAPI},
		"CreateNoID":      {"The response to a create has no id", "Create", 201, `{"name":"ops"}`, terdut.ReasonNotAPI},
		"SecretNoKey":     {"The response to a create has no key", "Secret", 201, `{"id":1,"url":"http://h"}`, terdut.ReasonNotAPI},
		"SecretNoURL":     {"A key without its URL cannot be used", "Secret", 201, `{"id":1,"key":"k"}`, terdut.ReasonNotAPI},
		"ListObject":      {"An object is not a list", "List", 200, `{"items":[]}`, terdut.ReasonNotAPI},
		"ListNoIDs":       {"Items of another API", "List", 200, `[{"name":"prod"}]`, terdut.ReasonNotAPI},
		"FindNoBody":      {"A missing body is not an empty list", "Find", 200, ``, terdut.ReasonNotAPI},
		"FindNoContent":   {"A missing body is not an empty list", "Find", 204, ``, terdut.ReasonNotAPI},
		"PolicyObject":    {"An object without levels is not an empty policy", "Policy", 200, `{}`, terdut.ReasonNotAPI},
		"WrongTypes":      {"Ids are numbers", "Read", 200, `{"id":"one"}`, terdut.ReasonNotAPI},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			wants(t, tc.reason, verbs[tc.verb](testContext(t), respondWith(t, tc.status, nil, tc.body)), tc.want)
		})
	}
}

// TestErrorsHoldNoKey verifies that errors contain no key that the server repeats in its
// responses.
func TestErrorsHoldNoKey(t *testing.T) {
	key := string(sentinel)
	spaced := strings.ReplaceAll(key, "e", "e\u200b")
	for _, status := range []int{200, 301, 400, 401, 403, 404, 409, 429, 500, 503} {
		for _, text := range []string{key, "key " + key[:20], strings.ToUpper(key), spaced, "another " + strings.Repeat("0123456789abcdef", 4)} {
			for verb, call := range verbs {
				c := scripted(t, func(w http.ResponseWriter, _ *http.Request) {
					w.Header().Set("Location", "https://u:"+key+"@elsewhere.example/"+key+"?token="+key)
					w.Header().Set("Retry-After", "0")
					w.WriteHeader(status)
					_, _ = w.Write([]byte(`{"error":"` + text + `"}`))
				})
				err := call(testContext(t), c)
				if err == nil {
					continue
				}
				if s := strings.ReplaceAll(err.Error(), "\u200b", ""); strings.Contains(strings.ToLower(s), key[:8]) || strings.Contains(s, "0123456789abcdef") {
					t.Errorf("%s, status %d: the error repeats a key", verb, status)
				}
			}
		}
	}
	c := respondWith(t, 409, nil, `{"error":"team 3 still has\n switches [7 9]`+strings.Repeat(" and more", 100)+`"}`)
	err := c.DeleteTeam(testContext(t), 3)
	if err == nil || !strings.Contains(err.Error(), "team 3 still has switches [7 9]") || strings.Contains(err.Error(), "\n") || len(err.Error()) > 400 {
		t.Errorf("a refusal is shown on one bounded line: %v", err)
	}
}

// TestRequestsAreNotRetried verifies that requests are sent once, and that the error reports
// whether a write may have been carried out.
func TestRequestsAreNotRetried(t *testing.T) {
	for verb, call := range verbs {
		for name, f := range map[string]terdutserver.Fault{"Before": {Drop: true}, "After": {Drop: true, Commit: true}, "Truncated": {Truncate: true}} {
			t.Run(verb+"/"+name, func(t *testing.T) {
				w := newWorld(t)
				_, err := w.admin.Healthy(w.ctx)
				check(t, err) // This opens the connection.
				if verb == "Create" {
					check(t, w.admin.DeleteTeam(w.ctx, w.id))
				}
				w.server.ResetRequests()
				w.server.Inject(f)
				err = call(w.ctx, w.admin)
				if verb == "Delete" && name == "Truncated" && err == nil {
					return // 204 has no body that could be cut off.
				}
				wants(t, "a dropped connection", err, terdut.ReasonUnavailable)
				if terdut.IsUncertain(err) != isWrite(verb) {
					t.Errorf("uncertain: %v", terdut.IsUncertain(err))
				}
				if n := len(w.server.Requests()); isWrite(verb) && n != 1 {
					t.Errorf("want one request, got %d", n)
				}
			})
		}
	}
}

// TestNotSent verifies that a write without a connection counts as not carried out.
func TestNotSent(t *testing.T) {
	c := newClient(t, "http://127.0.0.1:1", sentinel) // No server uses this port.
	for verb, call := range verbs {
		err := call(testContext(t), c)
		wants(t, verb, err, terdut.ReasonUnavailable)
		if terdut.IsUncertain(err) {
			t.Errorf("%s counts as carried out without a connection", verb)
		}
		if again := call(testContext(t), c); err == nil || again == nil || err.Error() != again.Error() {
			t.Errorf("%s: the text differs between attempts: %v, %v", verb, err, again)
		}
	}
}

// TestEndlessResponse verifies that the size of a response is limited.
func TestEndlessResponse(t *testing.T) {
	const mib, most = 1 << 20, 256
	sent := make(chan int, 1)
	c := scripted(t, func(w http.ResponseWriter, _ *http.Request) {
		n := 0
		for ; n < most; n++ {
			if _, err := w.Write(make([]byte, mib)); err != nil {
				break
			}
		}
		sent <- n
	})
	wants(t, "an endless response", verbs["Read"](testContext(t), c), terdut.ReasonUnavailable)
	if n := <-sent; n > most/2 {
		t.Errorf("%d MiB were read", n)
	}
}
