// Package openbao is a client of OpenBao: KV secrets of the key-value engine version 2, ACL policies,
// and roles of the Kubernetes and AppRole auth methods.
//
// It uses the raw requests of OpenBao's API module. The typed functions of that module change JSON
// values, and their errors contain the server's message, which can repeat a secret.
package openbao

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/openbao/openbao/api/v2"
)

const (
	requestTimeout = 10 * time.Second
	// maxResponse is the maximum size of a response in bytes. KV secrets are much smaller.
	maxResponse = 4 << 20
	// userAgent identifies the provider in the audit log of the server.
	userAgent = "provider-terdut"
)

// Config configures a Client.
type Config struct {
	// Address is the URL of the server, for example https://openbao.example:8200. It can have a
	// path.
	Address string
	// Namespace in OpenBao. Default: the root namespace.
	Namespace string
	// CABundle has PEM certificates to verify the server. Default: the certificates of the system.
	CABundle []byte
	Auth     Auth

	// WrapTransport, if set, wraps the HTTP transport.
	WrapTransport func(http.RoundTripper) http.RoundTripper
}

// A Client of a server. It is safe for concurrent use, and all users share its token.
type Client struct {
	api       *api.Client
	transport *http.Transport
	auth      Auth
	caBundle  string

	session session

	// verifiedMounts has a key for each engine whose last check succeeded.
	verifiedMounts sync.Map
}

// New returns a client. It does not send a request: the first call logs in.
func New(c Config) (*Client, error) {
	if u, err := url.Parse(c.Address); err != nil || !isBaseURL(u) {
		return nil, errors.New("address must be an http or https URL without user, query and fragment")
	}
	if err := c.Auth.validate(); err != nil {
		return nil, err
	}

	cfg := api.NewConfig()
	if cfg.Error != nil {
		return nil, fmt.Errorf("cannot create client: %w", cfg.Error)
	}
	cfg.Address = c.Address
	// Writes must not be repeated, and redirects would send the token to another host.
	cfg.MaxRetries = 0
	cfg.DisableRedirects = true
	// Standby nodes that support it wait for the last write of this client before they answer.
	cfg.DefaultStrongConsistency = true
	// Each request has a context with a timeout.
	cfg.Timeout = 0
	if len(c.CABundle) > 0 {
		if err := cfg.ConfigureTLS(&api.TLSConfig{CACertBytes: c.CABundle}); err != nil {
			return nil, errors.New("CA bundle has no PEM certificate")
		}
	}
	transport := cfg.HttpClient.Transport.(*http.Transport)
	cfg.HttpClient.Transport = limitedTransport{transport}
	if c.WrapTransport != nil {
		cfg.HttpClient.Transport = c.WrapTransport(cfg.HttpClient.Transport)
	}

	ac, err := api.NewClient(cfg)
	if err != nil {
		return nil, fmt.Errorf("cannot create client: %w", err)
	}
	ac.AddHeader("User-Agent", userAgent)
	if c.Namespace != "" {
		ac.SetNamespace(c.Namespace)
	}

	return &Client{
		api:       ac,
		transport: transport,
		auth:      c.Auth,
		caBundle:  string(c.CABundle),
		session:   session{lock: make(chan struct{}, 1)},
	}, nil
}

// isBaseURL reports whether u is an HTTP(S) URL to which API paths can be appended.
func isBaseURL(u *url.URL) bool {
	isHTTP := u.Scheme == "http" || u.Scheme == "https"
	hasExtraParts := u.User != nil || u.RawQuery != "" || u.Fragment != ""
	return isHTTP && u.Host != "" && !hasExtraParts
}

// CABundle returns the PEM certificates from the Config.
func (c *Client) CABundle() string { return c.caBundle }

// Auth is the credential of a client: either a token, or a login with an auth method.
type Auth struct {
	// Token is renewed if possible, but never replaced.
	Token string

	// Mount is the path of the auth method, without auth/.
	Mount string
	// Login returns the parameters of a login, such as role_id and secret_id. It is called for each
	// login, because some credentials expire.
	Login func(context.Context) (map[string]string, error)
}

// Format keeps the credential out of logs.
func (Auth) Format(s fmt.State, _ rune) { _, _ = s.Write([]byte("(credentials)")) }

func (a Auth) validate() error {
	switch {
	case a.Token != "" && a.Login == nil:
		return nil
	case a.Token == "" && a.Login != nil:
		return validateSegments("mount", a.Mount)
	}
	return errors.New("authentication needs either a token or a login")
}
