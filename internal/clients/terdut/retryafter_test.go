package terdut

import (
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

// TestRetryAfter verifies how the header is parsed.
func TestRetryAfter(t *testing.T) {
	now := time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)
	for in, want := range map[string]time.Duration{
		"30": 30 * time.Second, "0": 0, "86400": maxPause, "18446744073709551615": maxPause,
		"Mon, 30 Nov 2026 12:00:30 GMT": 30 * time.Second, "Monday, 30-Nov-26 12:00:30 GMT": 30 * time.Second,
		"Mon, 30 Nov 2026 11:00:00 GMT": 0, "Wed, 30 Nov 2036 12:00:00 GMT": maxPause,
		"": -1, "soon": -1, "-1": -1, "1.5": -1,
	} {
		got, ok := retryAfter(http.Header{"Retry-After": {in}}, now)
		if ok != (want >= 0) || (ok && got != want) {
			t.Errorf("%q: want %v, got %v, %v", in, want, got, ok)
		}
	}
}

// TestPauseIsPerServer verifies that a pause applies to one server, is not shortened and ends, and that
// only the limits of idle servers are deleted.
func TestPauseIsPerServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &limits{byServer: map[string]*limit{}}
		l.pause("a", time.Minute)
		l.pause("a", time.Second)
		time.Sleep(59 * time.Second)
		if _, err := l.acquire(t.Context(), "a"); !errors.Is(err, errPaused) {
			t.Errorf("during the pause: %v", err)
		}
		if _, err := l.acquire(t.Context(), "b"); err != nil {
			t.Errorf("another server: %v", err)
		}
		time.Sleep(time.Second)
		leave, err := l.acquire(t.Context(), "a")
		if err != nil {
			t.Fatalf("after the pause: %v", err)
		}
		leave()
		if len(l.byServer) != 1 || l.byServer["b"] == nil {
			t.Errorf("want only the limit of b, which is in use, got %v", l.byServer)
		}
	})
}
