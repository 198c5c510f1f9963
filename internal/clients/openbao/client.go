// Package openbao is a client of OpenBao: KV secrets of the key-value engine version 2, ACL policies,
// and roles of the Kubernetes and AppRole auth methods.
//
// It uses the raw requests of OpenBao's API module. The typed functions of that module change JSON
// values, and their errors contain the server's message, which can repeat a secret.
package openbao

import (
	"cmp"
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
	defaultTimeout = 10 * time.Second
	// maxResponse is the maximum size of a response in bytes. KV secrets are much smaller.
	maxResponse = 4 << 20
	// userAgent identifies the provider in the audit log of the server.
	userAgent = "provider-terdut"
)

// A Call is a request that was sent.
type Call struct {
	// Operation is one of a fixed set, for example "read data" or "log in".
	Operation string
	// Status of the response, or 0 if there was none.
	Status int
}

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

	// Timeout of a request. Default: 10 s.
	Timeout time.Duration
	// WrapTransport wraps the HTTP transport.
	WrapTransport func(http.RoundTripper) http.RoundTripper
	// OnCall is called after each request. It must be safe for concurrent use.
	OnCall func(Call)
}

// A Client of a server. It is safe for concurrent use, and all users share its token.
type Client struct {
	api      *api.Client
	http     *http.Client
	auth     Auth
	timeout  time.Duration
	onCall   func(Call)
	caBundle string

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
	transport := cfg.HttpClient.Transport
	if c.WrapTransport != nil {
		transport = c.WrapTransport(transport)
	}
	cfg.HttpClient.Transport = limitedTransport{transport}

	ac, err := api.NewClient(cfg)
	if err != nil {
		return nil, fmt.Errorf("cannot create client: %w", err)
	}
	ac.AddHeader("User-Agent", userAgent)
	if c.Namespace != "" {
		ac.SetNamespace(c.Namespace)
	}

	return &Client{
		api:      ac,
		http:     cfg.HttpClient,
		auth:     c.Auth,
		timeout:  cmp.Or(c.Timeout, defaultTimeout),
		onCall:   c.OnCall,
		caBundle: string(c.CABundle),
		session:  session{lock: make(chan struct{}, 1)},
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

// Auth is the credential of a client. Exactly one field is set.
type Auth struct {
	// Token is a token that is renewed if possible, but never replaced.
	Token string
	// AppRole logs in with a role ID and a secret ID.
	AppRole *AppRole
	// Kubernetes logs in with the token of a ServiceAccount.
	Kubernetes *Kubernetes
}

// AppRole is a credential for the AppRole auth method.
type AppRole struct {
	// Mount path of the auth method, without auth/. Default: approle.
	Mount    string
	RoleID   string
	SecretID string
}

// Kubernetes is a credential for the Kubernetes auth method.
type Kubernetes struct {
	// Mount path of the auth method, without auth/. Default: kubernetes.
	Mount string
	Role  string
	// JWT returns a token of the ServiceAccount. It is called for each login, because these tokens
	// expire.
	JWT func(context.Context) (string, error)
}

// Format keeps the credential out of logs.
func (Auth) Format(s fmt.State, _ rune) { _, _ = s.Write([]byte("(credentials)")) }

func (a Auth) validate() error {
	methods := 0
	for _, set := range []bool{a.Token != "", a.AppRole != nil, a.Kubernetes != nil} {
		if set {
			methods++
		}
	}
	switch {
	case methods != 1:
		return errors.New("authentication must be exactly one of a token, AppRole and Kubernetes")
	case a.AppRole != nil && (a.AppRole.RoleID == "" || a.AppRole.SecretID == ""):
		return errors.New("AppRole authentication needs a role id and a secret id")
	case a.Kubernetes != nil && (a.Kubernetes.Role == "" || a.Kubernetes.JWT == nil):
		return errors.New("Kubernetes authentication needs a role and a token")
	case a.Token != "":
		return nil
	}
	return validateMount(a.mount())
}

// mount returns the mount path of the auth method. A token has none.
func (a Auth) mount() string {
	if a.AppRole != nil {
		return cmp.Or(a.AppRole.Mount, methodAppRole)
	}
	return cmp.Or(a.Kubernetes.Mount, methodKubernetes)
}
