package terdut_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// TestRateLimited verifies that 100 clients with different keys send nothing to a server that is
// rate limiting.
func TestRateLimited(t *testing.T) {
	cases := map[string]struct {
		reason string
		status int
		header map[string]string
		want   terdut.Reason
	}{
		"Seconds": {"429 with seconds", 429, map[string]string{"Retry-After": "30"}, terdut.ReasonRateLimited},
		"Date": {
			"429 with a date", 429, map[string]string{"Retry-After": time.Now().Add(40 * time.Second).UTC().Format(http.TimeFormat)}, terdut.ReasonRateLimited,
		},
		"Nothing":     {"429 without more", 429, nil, terdut.ReasonRateLimited},
		"Unavailable": {"503 with seconds", 503, map[string]string{"Retry-After": "30"}, terdut.ReasonUnavailable},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newKeptWorld(t)
			w.server.Inject(terdutserver.Fault{Status: tc.status, Header: tc.header})
			_, err := w.instance.Team(w.ctx, w.id)
			wants(t, tc.reason, err, tc.want)
			text := ""
			var wg sync.WaitGroup
			var mu sync.Mutex
			for i := range 100 {
				c := newClient(t, w.server.URL()+"/", sentinel)
				wg.Go(func() {
					err := c.RenameTeam(w.ctx, w.id, "x")
					mu.Lock()
					defer mu.Unlock()
					wants(t, "during the pause", err, terdut.ReasonRateLimited)
					if err != nil && text != "" && err.Error() != text {
						t.Errorf("caller %d: the text differs: %v, %s", i, err, text)
					}
					if err != nil {
						text = err.Error()
					}
					if terdut.IsUncertain(err) {
						t.Error("a request that was not sent is uncertain")
					}
				})
			}
			wg.Wait()
			if n := len(w.server.Requests()); n != 1 {
				t.Errorf("want one request, got %d", n)
			}
			other := newWorld(t)
			check(t, other.instance.RenameTeam(other.ctx, other.id, "not-paused"))
		})
	}
}

// TestPauseEnds verifies that requests are sent again after a pause.
func TestPauseEnds(t *testing.T) {
	w := newWorld(t)
	w.server.Inject(terdutserver.Fault{Times: 1, Status: 429, Header: map[string]string{"Retry-After": "1"}})
	_, err := w.instance.Team(w.ctx, w.id)
	wants(t, "the first call", err, terdut.ReasonRateLimited)
	for err != nil && w.ctx.Err() == nil {
		<-time.After(50 * time.Millisecond)
		_, err = w.instance.Team(w.ctx, w.id)
	}
	if err != nil || w.server.Count("GET", "/api/teams/{team}", "") != 2 {
		t.Errorf("after %d requests: %v", w.server.Count("GET", "/api/teams/{team}", ""), err)
	}
}

// TestConcurrentRequestLimit verifies the number of simultaneous requests to one server, for all clients
// together.
func TestConcurrentRequestLimit(t *testing.T) {
	const most = 8
	arrived, release := make(chan struct{}, 2*most), make(chan struct{})
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		arrived <- struct{}{}
		select {
		case <-release:
		case <-r.Context().Done():
		}
		_, _ = w.Write([]byte(`{"id":1}`))
	}))
	t.Cleanup(s.Close)
	ctx := testContext(t)
	var wg sync.WaitGroup
	for range most {
		c := newClient(t, s.URL, sentinel)
		wg.Go(func() {
			if _, err := c.Team(ctx, 1); err != nil {
				t.Error(err)
			}
		})
	}
	for range most {
		<-arrived
	}
	next := newClient(t, s.URL, sentinel)
	short, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
	defer cancel()
	err := next.RenameTeam(short, 1, "x")
	wants(t, "one too many", err, terdut.ReasonUnavailable)
	if len(arrived) != 0 || terdut.IsUncertain(err) {
		t.Errorf("%d requests too many, uncertain %v", len(arrived), terdut.IsUncertain(err))
	}
	close(release)
	wg.Wait()
	_, err = next.Team(ctx, 1)
	check(t, err)
}
