package process

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"time"
)

const pollInterval = 100 * time.Millisecond

// Poll calls check until it succeeds. When the context ends, it returns the error of the last check
// that was not interrupted. An interrupted check would only report the end of the context.
func Poll(ctx context.Context, check func(context.Context) error) error {
	t := time.NewTicker(pollInterval)
	defer t.Stop()
	var last error
	for {
		err := check(ctx)
		if err == nil {
			return nil
		}
		if interrupted := ctx.Err() != nil; !interrupted || last == nil {
			last = err
		}
		select {
		case <-ctx.Done():
			return last
		case <-t.C:
		}
	}
}

// probeTransport uses no proxy, and does not verify certificates: the controller manager generates its
// own in memory. Probes contain no secrets.
var probeTransport = &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}} //nolint:gosec // See above.

// Probe returns an error unless a health URL answers 200 OK.
func Probe(ctx context.Context, url string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	rsp, err := probeTransport.RoundTrip(req)
	if err != nil {
		return err
	}
	defer rsp.Body.Close() // Nothing is read.
	if rsp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s answers %s", url, rsp.Status)
	}
	return nil
}
