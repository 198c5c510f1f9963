package terdutserver_test

import (
	"strings"
	"testing"
	"time"

	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// TestFaults verifies the response for each fault, and whether the request was carried out.
func TestFaults(t *testing.T) {
	type want struct {
		status int
		failed bool
		body   string
		teams  int
	}
	cases := map[string]struct {
		reason string
		fault  terdutserver.Fault
		want   want
	}{
		"None":          {"A fault for another route has no effect", terdutserver.Fault{Route: "/api/users", Drop: true}, want{201, false, `"id":3`, 3}},
		"OtherMethod":   {"A fault for another method has no effect", terdutserver.Fault{Method: "GET", Drop: true}, want{201, false, `"id":3`, 3}},
		"DropBefore":    {"No response, and the request has no effect", terdutserver.Fault{Drop: true}, want{0, true, "", 2}},
		"DropAfter":     {"No response, but the request has an effect", terdutserver.Fault{Drop: true, Commit: true}, want{0, true, "", 3}},
		"Truncate":      {"Half a response", terdutserver.Fault{Truncate: true}, want{201, true, `{"id":3`, 3}},
		"Delay":         {"A late response", terdutserver.Fault{Delay: time.Millisecond}, want{201, false, `"id":3`, 3}},
		"Status":        {"An error in the API's form", terdutserver.Fault{Status: 500}, want{500, false, `"error"`, 2}},
		"StatusAfter":   {"An error, but the request has an effect", terdutserver.Fault{Status: 500, Commit: true}, want{500, false, `"error"`, 3}},
		"Page":          {"A response of another server", terdutserver.Fault{Status: 404, ContentType: "text/html", Body: "<html>"}, want{404, false, "<html>", 2}},
		"RateLimited":   {"An error with a header", terdutserver.Fault{Status: 429, Header: map[string]string{"Retry-After": "7"}}, want{429, false, `"error"`, 2}},
		"Skipped":       {"A fault for a later request", terdutserver.Fault{Skip: 1, Drop: true}, want{201, false, `"id":3`, 3}},
		"TruncateError": {"Half a response of another status", terdutserver.Fault{Status: 404, Truncate: true}, want{404, true, `{"error"`, 2}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.server.ResetRequests()
			cancel := w.server.Inject(tc.fault)
			got := w.send("POST", "/api/teams", w.keys["Instance"], `{"name":"new"}`)
			if got.status != tc.want.status || (got.err != nil) != tc.want.failed || !strings.Contains(got.body, tc.want.body) {
				t.Errorf("%s: want %v, got %d, %v", tc.reason, tc.want, got.status, got.err)
			}
			if name == "RateLimited" && got.header.Get("Retry-After") != "7" {
				t.Error("the header is missing")
			}
			reqs := w.server.Requests()
			if len(reqs) != 1 || reqs[0].Credential != "service-account/provider" {
				t.Errorf("%s: recorded as %v", tc.reason, reqs)
			}
			if n := len(must(w.server.Snapshot(testContext(t)))(t).Teams); n != tc.want.teams {
				t.Errorf("%s: want %d teams, got %d", tc.reason, tc.want.teams, n)
			}
			cancel()
			w.want(200, "GET", "/api/teams", w.keys["Instance"], "")
		})
	}
}

// TestFaultTimes verifies how often a fault applies.
func TestFaultTimes(t *testing.T) {
	w := newWorld(t)
	w.server.Inject(terdutserver.Fault{Skip: 1, Times: 2, Status: 503})
	var got []int
	for range 5 {
		got = append(got, w.send("GET", "/api/users", w.keys["Own"], "").status)
	}
	if got[0] != 200 || got[1] != 503 || got[2] != 503 || got[3] != 200 || got[4] != 200 {
		t.Errorf("got %v", got)
	}
	if w.server.Count("GET", "/api/users", "service-account/Own") != 5 || w.server.Count("GET", "/api/users", "user/root") != 0 {
		t.Error("requests are not counted by credential")
	}
}

// TestForget verifies that a server without data accepts no key and can be bootstrapped again.
func TestForget(t *testing.T) {
	w := newWorld(t)
	if err := w.server.Forget(testContext(t)); err != nil {
		t.Fatal(err)
	}
	w.want(401, "GET", "/api/users", w.keys["Admin"], "")
	again := w.want(201, "POST", "/api/bootstrap", "", `{"username":"root","email":"root@terdut.example"}`)
	if got := w.want(201, "POST", "/api/teams", again.get(t, "api_key", "key"), `{"name":"Other"}`).get(t, "id"); got != "1" {
		t.Errorf("want ids to start again, got %s", got)
	}
}
