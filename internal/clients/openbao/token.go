package openbao

import (
	"context"
	"net/http"
	"time"
)

// This file manages the token that all requests of a client share. ensureToken logs in or renews the
// token before a request. replaceToken logs in again after the server has denied a request.
// A static token, which is Auth.Token, is renewed too, but no login can replace it.

const (
	// retryDelay is the time between two attempts to log in or to renew a token.
	retryDelay = 10 * time.Second
	// replaceDelay is the minimum time between two logins that denied requests cause.
	replaceDelay = time.Minute
)

// session is the token that all users of a client share. Only the holder of the lock uses it.
type session struct {
	lock chan struct{} // Not a mutex, so that waiting for it ends with the context.

	token string
	// loginTTL is the TTL that the last login gave the token. It is 0 if the token does not expire.
	loginTTL time.Duration
	// expires and renewAt are zero if the token does not expire.
	expires, renewAt time.Time

	// loginErr is the error of the last login. It is returned until retryAt, so that the users of a
	// client do not repeat the login together.
	loginErr error
	retryAt  time.Time
	// replaceAt is the earliest time of the next login because of a denied request.
	replaceAt time.Time
}

func (s *session) acquire(ctx context.Context) error {
	select {
	case s.lock <- struct{}{}:
		return nil
	case <-ctx.Done():
		return &Error{Reason: ReasonUnreachable, Operation: opLogin, cause: ctx.Err(), detail: "timeout while waiting for another login"}
	}
}

func (s *session) release() { <-s.lock }

// extend sets the times of a token that was issued or renewed now.
func (s *session) extend(ttl time.Duration) {
	s.expires, s.renewAt = time.Time{}, time.Time{}
	if ttl > 0 {
		s.expires, s.renewAt = time.Now().Add(ttl), time.Now().Add(ttl/3*2)
	}
}

// ensureToken returns the shared token. It calls refresh if there is none, or if two thirds of the
// TTL have passed.
func (c *Client) ensureToken(ctx context.Context) (string, error) {
	s := &c.session
	if err := s.acquire(ctx); err != nil {
		return "", err
	}
	defer s.release()
	if s.token != "" && (s.renewAt.IsZero() || time.Now().Before(s.renewAt)) {
		return s.token, nil
	}
	err := c.refresh(ctx)
	if err != nil && time.Now().Before(s.expires) {
		// The current token is still valid: use it, and retry later.
		s.renewAt = time.Now().Add(retryDelay)
		return s.token, nil
	}
	return s.token, err
}

// refresh renews the token. If that fails, a client with an auth method logs in again.
func (c *Client) refresh(ctx context.Context) error {
	if c.auth.Token != "" {
		return c.renewStaticToken(ctx)
	}
	s := &c.session
	if s.token != "" && time.Now().Before(s.expires) {
		a, err := c.authenticate(ctx, request{operation: "renew token", path: "auth/token/renew-self"}, s.token)
		// Near its maximum TTL, the server renews a token only for a short time. A login is better then.
		if err == nil && a.ttl() >= s.loginTTL/2 {
			s.extend(a.ttl())
			return nil
		}
	}
	return c.login(ctx)
}

// renewStaticToken renews Auth.Token. A token that is not renewable is used without an expiry time.
func (c *Client) renewStaticToken(ctx context.Context) error {
	s := &c.session
	a, err := c.authenticate(ctx, request{operation: "renew token", path: "auth/token/renew-self"}, c.auth.Token)
	// If the server has renewed this token before, a refusal can be temporary, for example while the
	// OpenBao namespace is locked. So it means "not renewable" only after that renewal has expired.
	earlierRenewalValid := time.Now().Before(s.expires)
	refused := IsPermissionDenied(err) || ReasonOf(err) == ReasonRejected
	notRenewable := refused && !earlierRenewalValid
	if err != nil && !notRenewable {
		return err
	}
	s.token = c.auth.Token
	s.extend(a.ttl()) // The TTL is 0 after a refusal.
	return nil
}

// login replaces the token.
func (c *Client) login(ctx context.Context) error {
	s := &c.session
	if time.Now().Before(s.retryAt) {
		return s.loginErr
	}
	body, err := c.auth.Login(ctx)
	if err != nil {
		return err
	}
	r := request{operation: opLogin, path: "auth/" + c.auth.Mount + "/login", body: body}
	a, err := c.authenticate(ctx, r, "")
	if IsPermissionDenied(err) || IsMountNotFound(err) {
		s.loginErr, s.retryAt = err, time.Now().Add(retryDelay)
	}
	if err != nil {
		return err
	}
	if a.Auth.Token == "" {
		return r.error(ReasonUnreachable, "the response has no token")
	}
	s.token, s.loginTTL = a.Auth.Token, a.ttl()
	s.extend(s.loginTTL)
	return nil
}

type authResponse struct {
	Auth struct {
		Token string `json:"client_token"`
		TTL   int64  `json:"lease_duration"`
	} `json:"auth"`
}

func (a authResponse) ttl() time.Duration { return time.Duration(a.Auth.TTL) * time.Second }

// authenticate sends a request that returns or uses a secret.
func (c *Client) authenticate(ctx context.Context, r request, token string) (a authResponse, err error) {
	r.method, r.confidential = http.MethodPost, true
	err = c.sendAs(ctx, r, token, &a)
	return a, err
}

// replaceToken returns another token after a request was denied, or "" if the request must not be
// repeated. It also reports whether it logged in.
//
// The server does not say whether the token was revoked, its role has new policies, or the policies
// do not allow the request. So the client logs in again, but not for each of many denied requests.
func (c *Client) replaceToken(ctx context.Context, deniedToken string) (token string, loggedIn bool) {
	s := &c.session
	if isStatic := c.auth.Token != ""; isStatic || s.acquire(ctx) != nil {
		return "", false
	}
	defer s.release()
	if s.token != deniedToken {
		return s.token, false // Another caller has already replaced the token.
	}
	expired := !s.expires.IsZero() && time.Now().After(s.expires)
	tooSoon := time.Now().Before(s.replaceAt) && !expired
	if tooSoon || c.login(ctx) != nil {
		return "", false
	}
	s.replaceAt = time.Now().Add(replaceDelay)
	c.revoke(ctx, deniedToken)
	return s.token, true
}

// resetReplaceDelay allows the next login at once, after a new token has fixed a denied request.
// The previous token was invalid, for example because of its use limit, and that can happen again.
func (c *Client) resetReplaceDelay(ctx context.Context) {
	if c.session.acquire(ctx) == nil {
		c.session.replaceAt = time.Time{}
		c.session.release()
	}
}

func (c *Client) revoke(ctx context.Context, token string) {
	_, _ = c.authenticate(ctx, request{operation: "revoke token", path: "auth/token/revoke-self"}, token) // Best effort: the token expires.
}

// Close revokes the token of the client, unless it is the token from Auth, and closes idle
// connections. A closed client logs in again when it is used.
func (c *Client) Close(ctx context.Context) {
	defer c.transport.CloseIdleConnections()
	s := &c.session
	if s.acquire(ctx) != nil {
		return
	}
	defer s.release()
	if s.token != "" && c.auth.Token == "" {
		c.revoke(ctx, s.token)
	}
	s.token, s.expires = "", time.Time{}
}
