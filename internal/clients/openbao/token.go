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
	// refreshRetryDelay is the time until a failed refresh is repeated, while the token is valid.
	refreshRetryDelay = 10 * time.Second
	// loginErrCacheTime is how long the error of a refused login is returned without a new attempt.
	loginErrCacheTime = 10 * time.Second
	// replaceDelay is the minimum time between two logins that denied requests cause, if the first
	// one did not help.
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

	// login caches the error of a refused login, so that the users of a client do not all repeat it.
	loginErr            error
	loginErrCachedUntil time.Time

	// replaceNotBefore is the earliest time at which replaceToken replaces an unexpired token again.
	replaceNotBefore time.Time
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

// setExpiry sets the times of a token that was issued or renewed now. A TTL of 0 means no expiry.
func (s *session) setExpiry(ttl time.Duration) {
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
	renewalDue := !s.renewAt.IsZero() && !time.Now().Before(s.renewAt)
	if s.token != "" && !renewalDue {
		return s.token, nil
	}
	err := c.refresh(ctx)
	if err != nil && time.Now().Before(s.expires) {
		// The current token is still valid: use it, and retry later.
		s.renewAt = time.Now().Add(refreshRetryDelay)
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
			s.setExpiry(a.ttl())
			return nil
		}
	}
	return c.login(ctx)
}

// renewStaticToken renews Auth.Token. A token that is not renewable is used without an expiry time.
func (c *Client) renewStaticToken(ctx context.Context) error {
	s := &c.session
	a, err := c.authenticate(ctx, request{operation: "renew token", path: "auth/token/renew-self"}, c.auth.Token)
	if err == nil {
		s.token = c.auth.Token
		s.setExpiry(a.ttl())
		return nil
	}
	if time.Now().Before(s.expires) {
		// An earlier renewal is still valid, so ensureToken keeps the token and retries later. Even a
		// refusal can be temporary, for example while the OpenBao namespace is locked.
		return err
	}
	if notRenewable := IsPermissionDenied(err) || ReasonOf(err) == ReasonRejected; notRenewable {
		s.token = c.auth.Token
		s.setExpiry(0)
		return nil
	}
	return err
}

// login gets a new token from the auth method, and stores it in the session.
func (c *Client) login(ctx context.Context) error {
	s := &c.session
	if time.Now().Before(s.loginErrCachedUntil) {
		return s.loginErr
	}
	body, err := c.auth.Login(ctx)
	if err != nil {
		return err
	}
	r := request{operation: opLogin, path: "auth/" + c.auth.Mount + "/login", body: body}
	a, err := c.authenticate(ctx, r, "")
	if IsPermissionDenied(err) || IsMountNotFound(err) {
		s.loginErr, s.loginErrCachedUntil = err, time.Now().Add(loginErrCacheTime)
	}
	if err != nil {
		return err
	}
	if a.Auth.Token == "" {
		return r.error(ReasonUnreachable, "the response has no token")
	}
	s.token, s.loginTTL = a.Auth.Token, a.ttl()
	s.setExpiry(s.loginTTL)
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
// do not allow the request. So the client logs in again. replaceDelay limits these logins, because
// they do not help in the last case.
func (c *Client) replaceToken(ctx context.Context, deniedToken string) (token string, loggedIn bool) {
	s := &c.session
	if c.auth.Token != "" {
		return "", false // No login can replace a static token.
	}
	if err := s.acquire(ctx); err != nil {
		return "", false
	}
	defer s.release()
	if s.token != deniedToken {
		return s.token, false // Another caller has already replaced the token.
	}
	expired := !s.expires.IsZero() && time.Now().After(s.expires)
	if replacedRecently := time.Now().Before(s.replaceNotBefore); replacedRecently && !expired {
		return "", false
	}
	if err := c.login(ctx); err != nil {
		return "", false
	}
	s.replaceNotBefore = time.Now().Add(replaceDelay)
	c.revoke(ctx, deniedToken)
	return s.token, true
}

// resetReplaceDelay lets replaceToken log in again without a delay. It is called when a new token
// has fixed a denied request. The new token can become invalid soon too, for example by a use limit.
func (c *Client) resetReplaceDelay(ctx context.Context) {
	if c.session.acquire(ctx) == nil {
		c.session.replaceNotBefore = time.Time{}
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
