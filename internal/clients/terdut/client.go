// Package terdut is the provider's client of the REST API of terdut-server. It does not depend on
// Kubernetes.
//
// Callers classify errors with functions such as IsNotFound. Errors never contain a key: they
// include the message of the server only if it cannot contain one.
//
// The client never retries a request, because the server may have carried it out although there was
// no response. IsUncertain reports this.
//
// The client does not follow redirects, because they could change a write to another request, or
// send the key to another address. The error contains the target of the redirect.
//
// The API is not fully documented. Comments mark assumptions about it with "(assumed)". The client
// accepts responses with unknown fields, without optional fields, and with any 2xx status.
package terdut

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"
)

const (
	// defaultTimeout is the timeout of a request, including the wait for a free slot. All pages of
	// a list share one timeout.
	defaultTimeout = 5 * time.Second
	// maxResponse is the maximum size of the body of a response, in bytes.
	maxResponse = 4 << 20
	// maxHeader is the maximum size of the header of a response, in bytes.
	maxHeader = 64 << 10
	// userAgent identifies the provider in the log of the server.
	userAgent = "provider-terdut"
)

// Config of a Client.
type Config struct {
	// Endpoint is the http or https URL of the server, with an optional path prefix. A trailing
	// slash and /api are ignored.
	Endpoint string
	// CABundle has the trusted CA certificates in PEM format. Default: those of the system.
	CABundle []byte

	// Timeout of a request, or of all pages of a list. Default: 5 s.
	Timeout time.Duration
	// WrapTransport, if set, wraps the HTTP transport.
	WrapTransport func(http.RoundTripper) http.RoundTripper
}

// A Client uses one server with one key. It is safe for concurrent use. All clients of a server
// together send at most 8 requests at the same time, and none while the server is rate limiting.
type Client struct {
	base    *url.URL
	token   string
	http    *http.Client
	timeout time.Duration
}

// New returns a client without a key: see WithToken. It does not connect to the server. Errors do
// not contain values of the Config.
func New(c Config) (*Client, error) {
	u, err := url.Parse(c.Endpoint)
	if err != nil || !isValidEndpoint(u) {
		return nil, errors.New("endpoint must be an http or https URL without user, query and fragment")
	}
	defaultPort := map[string]string{"http": ":80", "https": ":443"}[u.Scheme]
	host := strings.TrimSuffix(strings.ToLower(u.Host), ":") // An empty port means the default port.
	base := &url.URL{Scheme: u.Scheme, Host: strings.TrimSuffix(host, defaultPort)}
	base = base.JoinPath(strings.TrimSuffix(strings.TrimRight(u.Path, "/"), "/api"))

	t := &http.Transport{
		Proxy:                  http.ProxyFromEnvironment,
		DialContext:            (&net.Dialer{Timeout: defaultTimeout, KeepAlive: 30 * time.Second}).DialContext,
		ForceAttemptHTTP2:      true,
		MaxIdleConnsPerHost:    maxConcurrent,
		IdleConnTimeout:        time.Minute,
		TLSHandshakeTimeout:    defaultTimeout,
		MaxResponseHeaderBytes: maxHeader,
		DisableCompression:     true, // A small compressed response can be large in memory.
		TLSClientConfig:        &tls.Config{MinVersion: tls.VersionTLS12},
	}
	if len(c.CABundle) > 0 {
		pool := x509.NewCertPool()
		if !pool.AppendCertsFromPEM(c.CABundle) {
			return nil, errors.New("the CA bundle has no PEM certificate")
		}
		t.TLSClientConfig.RootCAs = pool
	}
	cl := &Client{
		base: base,
		http: &http.Client{
			Transport:     t,
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
		timeout: cmp.Or(c.Timeout, defaultTimeout),
	}
	if c.WrapTransport != nil {
		cl.http.Transport = c.WrapTransport(t)
	}
	return cl, nil
}

func isValidEndpoint(u *url.URL) bool {
	isHTTP := u.Scheme == "http" || u.Scheme == "https"
	hasExtraParts := u.User != nil || u.RawQuery != "" || u.Fragment != ""
	return isHTTP && u.Hostname() != "" && !hasExtraParts
}

// WithToken returns a client for the same server with another key. Both share their connections.
func (c *Client) WithToken(token Secret) *Client {
	d := *c
	d.token = string(token)
	return &d
}

// Endpoint returns the URL of the server in its canonical form: without a trailing slash or /api,
// and without a default port.
func (c *Client) Endpoint() string { return c.base.String() }

// Format keeps the key out of logs and errors.
func (c Client) Format(s fmt.State, _ rune) { _, _ = fmt.Fprintf(s, "(client of %s)", c.base) }
