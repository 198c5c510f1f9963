package terdut

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"strconv"
	"sync"
	"time"
)

// This file limits the concurrent requests to each server, and stops all requests to a server for
// the time in its Retry-After header. That time is called a pause.

const (
	// maxConcurrent is the maximum number of concurrent requests to a server.
	maxConcurrent = 8
	// defaultPause is the pause after a 429 without Retry-After.
	defaultPause = 5 * time.Second
	// maxPause limits Retry-After.
	maxPause = 5 * time.Minute
)

var errPaused = errors.New("the server is rate limiting")

// serverLimits is shared by all clients of the process.
var serverLimits = &limits{byServer: map[string]*limit{}}

// limits are the limits of servers by scheme, host and port.
type limits struct {
	mu       sync.Mutex
	byServer map[string]*limit
}

type limit struct {
	// slots has an element for each request that is being sent.
	slots chan struct{}
	// requests counts those that have a slot or wait for one.
	requests    int
	pausedUntil time.Time
}

// update calls f with the limit of a server under the lock, and returns that limit. It creates the
// limit if needed, and afterwards deletes all limits that have neither requests nor a pause.
func (l *limits) update(server string, f func(*limit)) *limit {
	l.mu.Lock()
	defer l.mu.Unlock()
	m := cmp.Or(l.byServer[server], &limit{slots: make(chan struct{}, maxConcurrent)})
	l.byServer[server] = m
	f(m)
	maps.DeleteFunc(l.byServer, func(_ string, m *limit) bool { return m.requests == 0 && time.Until(m.pausedUntil) <= 0 })
	return m
}

// acquire waits for a free slot. The caller calls release after the request. During a pause, acquire
// returns errPaused, because waiting would block a worker that other servers need.
func (l *limits) acquire(ctx context.Context, server string) (release func(), err error) {
	slots := l.update(server, func(m *limit) { m.requests++ }).slots
	select {
	case slots <- struct{}{}:
	case <-ctx.Done():
		l.update(server, func(m *limit) { m.requests-- })
		return nil, ctx.Err()
	}
	release = func() {
		<-slots
		l.update(server, func(m *limit) { m.requests-- })
	}
	var paused bool
	l.update(server, func(m *limit) { paused = time.Until(m.pausedUntil) > 0 })
	if paused {
		release()
		return nil, errPaused
	}
	return release, nil
}

// pause stops requests to a server for a time. It never shortens a pause.
func (l *limits) pause(server string, d time.Duration) {
	l.update(server, func(m *limit) { m.pausedUntil = time.Now().Add(max(d, time.Until(m.pausedUntil))) })
}

// retryAfter parses the header Retry-After: seconds or a date, RFC 9110 section 10.2.3.
func retryAfter(h http.Header, now time.Time) (time.Duration, bool) {
	v := h.Get("Retry-After")
	if n, err := strconv.ParseUint(v, 10, 64); err == nil {
		return time.Duration(min(n, uint64(maxPause/time.Second))) * time.Second, true
	}
	if t, err := http.ParseTime(v); err == nil {
		return min(max(t.Sub(now), 0), maxPause), true
	}
	return 0, false
}
