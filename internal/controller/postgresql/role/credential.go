package role

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/baosecret"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// This file has the life cycle of a credential. Rotations alternate between two roles, so a PGDatabase
// or PGLogin has a current credential and at most one previous one. The overlap is the time in which
// both work, so that applications can switch without an outage.
//
//	issued ---> proven ---> delivered ---> superseded ---> revoked
//	               |            |                             ^
//	               +------------+-----------------------------+
//	                     a leak, or the overlap 0s
//
//	issued      its source, a BaoSecret or Secret, has a new version
//	proven      its role has logged in with it, and the registry has the version
//	delivered   the Secret of the login check has it
//	superseded  the next one is delivered, and the role has a deadline: the end of the overlap
//	revoked     the role has neither LOGIN nor a session, and its password is expired
//
// The registry is the provider's table on the server. A RoleRow is the row of one role in it, and a
// Reservation has the names of both roles and their owning object.
//
// Each state follows from the server and the Secrets, so a reconcile can be interrupted anywhere.
// GatherCredentials reads them, and Facts.dueTransition finds the next step. act.go runs it.
//
// A leak is identified by its time. This file compares three such times:
//
//	reportedLeak      the last leak that a user has reported in the spec
//	handledLeak       the last leak for which both roles were revoked; status.LeakedAt is a copy
//	leakKnownAtIssue  the last leak that the source knew of when it issued a credential

// keyLeakedAt is the key with which a Secret confirms that its password was issued after a leak.
const keyLeakedAt = "leakedAt"

var errPasswordChanged = Errorf(v1alpha1.ReasonCredentialNotReady, "the password has just changed: retrying")

// A Credential is one version of a role's password. The password is only read when it is needed.
type Credential struct {
	// Missing says why there is no password. The other fields are empty then.
	Missing error
	Version v1alpha1.CredentialVersion
	// Login is the role that the password is for.
	Login string
	// Get returns the password and, if there is a second login, the user name of the same version.
	Get func(context.Context) ([]string, error)
	// CheckCurrent fails if the source has a later version. It is nil if Get checks that.
	CheckCurrent func(context.Context) error
	// Earlier returns the password in an earlier version of the KV secret. It is nil for a Secret.
	Earlier func(ctx context.Context, kvVersion int64) (string, error)

	// leakKnownAtIssue returns the last leak that the source knew of when it issued this version, or zero.
	leakKnownAtIssue func(context.Context) time.Time
	values           []string // The cached result of Get: the password, and perhaps the user name.
}

func missing(format string, args ...any) *Credential {
	return &Credential{Missing: Errorf(v1alpha1.ReasonCredentialNotReady, format, args...)}
}

// Issued reports whether the source has a password.
func (c *Credential) Issued() bool { return c.Missing == nil }

// Read returns the password. An empty or blank one is an error, so that no role gets it.
func (c *Credential) Read(ctx context.Context) (password string, err error) {
	if !c.Issued() {
		return "", c.Missing
	}
	if c.values == nil {
		if c.values, err = c.Get(ctx); err != nil {
			return "", err
		}
	}
	if strings.TrimSpace(c.values[0]) == "" {
		return "", Errorf(v1alpha1.ReasonCredentialNotReady, "the password is empty or blank: the role keeps its current password")
	}
	return c.values[0], nil
}

// ReadIfLatest is like Read, for a password that replaces another one or ends its login. It fails if
// the version in the cache is not the current one, for example shortly after a start. Otherwise, an
// earlier password could replace the one that applications use.
func (c *Credential) ReadIfLatest(ctx context.Context) (string, error) {
	if c.CheckCurrent != nil {
		if err := c.CheckCurrent(ctx); err != nil {
			return "", err
		}
	}
	return c.Read(ctx)
}

// GatherCredentials reads the current credential, and the previous login with its users. If the
// credential cannot be read, it still gathers what EndAccess needs, and then returns the error.
// It also updates the status, because Report does not run after an error.
func (c *Client) GatherCredentials(ctx context.Context, mg setup.Object, f *Facts) error {
	specOf(mg).status.LeakedAt = f.handledLeak()
	cred, credentialErr := c.Credential(ctx, mg, f.Server)
	if credentialErr != nil {
		cred = &Credential{Missing: credentialErr}
	}
	f.Credential = cred
	if hasSecondLogin := f.Reservation.Second != ""; hasSecondLogin {
		c.gatherRotation(ctx, mg, f)
	}
	return credentialErr
}

// gatherRotation sets f.previous if the role that is not the current one still has access.
func (c *Client) gatherRotation(ctx context.Context, mg setup.Object, f *Facts) {
	status := specOf(mg).status
	if status.Login == "" {
		status.Login = f.lastLogin()
	}
	current := status.Login
	if f.Credential.Issued() {
		current = f.Credential.Login
	}
	other := f.otherLogin(current)
	_, server := f.Role(other)
	if isPreviousLogin := server.Role.HasAccess() && server.RoleRow != nil; isPreviousLogin {
		f.previous = c.gatherPrevious(ctx, mg, other, server)
	} else {
		status.PreviousLogin = nil
	}
}

// otherLogin returns the role that alternates with the named one.
func (f *Facts) otherLogin(name string) string {
	if name == f.Reservation.Second {
		return f.Reservation.Role
	}
	return f.Reservation.Second
}

// lastLogin returns the role that last logged in with a new password, so that an adopted database
// keeps its user name.
func (f *Facts) lastLogin() string {
	first, second := f.Server, f.Server.Second
	works := func(s *postgresql.Facts) bool { return s.Role != nil && s.Role.Login && s.RoleRow != nil }
	firstIsNewer := works(second) && works(first) && first.RoleRow.CredentialTime.After(second.RoleRow.CredentialTime)
	if works(second) && !firstIsNewer {
		return f.Reservation.Second
	}
	return f.Reservation.Role
}

// Credential returns the current credential of an object. A missing source is not an error.
// server is optional: it saves a read of the source if the credential has logged in before.
func (c *Connector) Credential(ctx context.Context, mg setup.Object, server *postgresql.Facts) (*Credential, error) {
	s := specOf(mg)
	source, ref := c.fromBaoSecret, s.PasswordFrom.BaoSecretRef
	if s.PasswordFrom.SecretKeyRef != nil {
		source, ref = c.fromSecret, s.PasswordFrom.SecretKeyRef
	}
	keys := []string{ref.Key}
	if s.SecondLogin != nil {
		keys = append(keys, s.SecondLogin.UsernameKey)
	}
	cred, err := source(ctx, types.NamespacedName{Namespace: mg.GetNamespace(), Name: ref.Name}, keys...)
	if err != nil || !cred.Issued() {
		return cred, err
	}
	reported := s.reportedLeak() // A password is only safe if its source knew of this leak when it issued it.
	if leaked := !reported.IsZero() && cred.leakKnownAtIssue(ctx).Before(reported); leaked {
		return missing("the password has leaked: waiting for a new one with leakedAt %s in %q", reported.UTC().Format(time.RFC3339), ref.Name), nil
	}
	if login := server.ProvenRole(cred.Version.ID); login != "" { // ProvenRole returns "" for a nil server.
		cred.Login = login
		return cred, nil
	}
	return withLogin(ctx, s, cred)
}

// withLogin validates a new credential, and sets the role that it is for.
func withLogin(ctx context.Context, s spec, cred *Credential) (*Credential, error) {
	cred.Login = s.Name
	writtenByUser := s.PasswordFrom.SecretKeyRef != nil
	if !writtenByUser && s.SecondLogin == nil {
		return cred, nil // A Ready BaoSecret has a password, and there is only one role.
	}
	_, err := cred.Read(ctx) // This also reads the user name.
	switch {
	case writtenByUser && connect.ReasonOf(err, "") == v1alpha1.ReasonCredentialNotReady:
		return &Credential{Missing: err}, nil // A key is missing or blank. The next change of the Secret triggers a reconcile.
	case err != nil:
		return nil, err
	case s.SecondLogin == nil:
		return cred, nil
	}
	cred.Login = cred.values[1]
	if cred.Login != s.Name && cred.Login != s.SecondLogin.Name {
		return missing("the user name that belongs to the password must be %q or %q: the roles keep their passwords", s.Name, s.SecondLogin.Name), nil
	}
	return cred, nil
}

func (c *Connector) fromSecret(ctx context.Context, name types.NamespacedName, keys ...string) (*Credential, error) {
	version, err := c.Secrets.Version(ctx, name)
	if err != nil {
		return nil, err
	}
	if version == "" {
		return missing("Secret %q does not exist: create it with key %q", name.Name, keys[0]), nil
	}
	get := func(ctx context.Context) ([]string, error) {
		v, current, err := c.Secrets.Read(ctx, name, keys...)
		if _, ok := errors.AsType[*connect.MissingSecretError](err); ok {
			return nil, connect.WithReason(err, v1alpha1.ReasonCredentialNotReady)
		}
		if err == nil && current != version {
			return nil, errPasswordChanged // The Secret can have the password of the other login now.
		}
		return v, err
	}
	leakKnownAtIssue := func(ctx context.Context) time.Time {
		t := &metav1.Time{}
		if v, current, err := c.Secrets.Read(ctx, name, keyLeakedAt); err != nil || current != version || t.UnmarshalQueryParameter(v[0]) != nil {
			return time.Time{} // In doubt, the password counts as leaked.
		}
		return t.Time
	}
	return &Credential{Version: v1alpha1.CredentialVersion{ID: "secret/" + version}, Get: get, leakKnownAtIssue: leakKnownAtIssue}, nil
}

func (c *Connector) fromBaoSecret(ctx context.Context, name types.NamespacedName, keys ...string) (*Credential, error) {
	s := &openbaov1alpha1.BaoSecret{}
	if err := c.Kube.Get(ctx, name, s); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("cannot get BaoSecret %q: %w", name.Name, err)
	}
	if s.Status.AtProvider.Version == 0 || !IsTrue(s, xpv2.TypeReady) {
		// One message for all steps of its creation avoids writes of the status.
		return missing("BaoSecret %q does not exist yet or is not Ready", name.Name), nil
	}
	return &Credential{
		Version: versionOf(s),
		Get: func(ctx context.Context) ([]string, error) {
			v, err := baosecret.Read(ctx, c.OpenBao, s, keys...)
			return v, connect.WithReason(err, v1alpha1.ReasonCredentialNotReady)
		},
		leakKnownAtIssue: func(context.Context) time.Time { return timeOf(s.Status.AtProvider.RotationLeakedAt) },
		Earlier: func(ctx context.Context, kvVersion int64) (string, error) {
			earlier := s.DeepCopy()
			earlier.Status.AtProvider.Version = kvVersion
			v, err := baosecret.Read(ctx, c.OpenBao, earlier, keys[0])
			if err != nil {
				return "", connect.WithReason(err, v1alpha1.ReasonCredentialNotReady)
			}
			return v[0], nil
		},
		CheckCurrent: func(ctx context.Context) error {
			current := &openbaov1alpha1.BaoSecret{}
			if err := c.Live.Get(ctx, name, current); err != nil {
				return fmt.Errorf("cannot get BaoSecret %q: %w", name.Name, err)
			}
			if versionOf(current).ID != versionOf(s).ID {
				return errPasswordChanged
			}
			return nil
		},
	}, nil
}

func versionOf(s *openbaov1alpha1.BaoSecret) v1alpha1.CredentialVersion {
	v := s.Status.AtProvider.KVVersion
	return v1alpha1.CredentialVersion{KV: v, ID: fmt.Sprintf("openbao/%s/%d/%d", s.GetUID(), timeOf(v.CreatedTime).Unix(), v.Version)}
}

// proven reports whether the current credential has logged in before.
func (f *Facts) proven() bool {
	_, login := f.Role(f.Credential.Login)
	return login.Role != nil && login.RoleRow != nil && login.RoleRow.CredentialVersion == f.Credential.Version.ID
}

// delivered reports whether this reconcile has found the current credential in the Secret.
func (f *Facts) delivered() bool {
	return f.Verification != nil && f.Verification.secretWorks() && f.Credential.Issued()
}

// reportedLeak returns the time of the last leak in the spec, or zero. A leak that is already in the
// status still counts if a user removes it from the spec.
func (s spec) reportedLeak() time.Time {
	if s.SecondLogin == nil {
		return time.Time{}
	}
	return slices.MaxFunc([]time.Time{timeOf(s.SecondLogin.LeakedAt), timeOf(s.status.LeakedAt)}, time.Time.Compare).Truncate(time.Second)
}

// handledLeak returns the last leak for which both roles were revoked, or nil.
func (f *Facts) handledLeak() *metav1.Time {
	if row := f.Server.RoleRow; row != nil && row.LeakedAt != nil {
		return statusTime(*row.LeakedAt)
	}
	return nil
}

// A transition is the next step that ends access.
type transition int

const (
	none transition = iota
	// revokeLeaked revokes both roles.
	revokeLeaked
	// storeDeadline sets or shortens the deadline of the previous login, which is then superseded.
	storeDeadline
	// revokePrevious ends the overlap.
	revokePrevious
)

// dueTransition returns the transition that is due. The first case that matches applies.
func (f *Facts) dueTransition(mg setup.Object) transition {
	switch {
	case !f.owns(f.Server) || errors.Is(f.Blocked, postgresql.ErrRestoredCopy): // The object must not change the roles.
		return none
	case specOf(mg).reportedLeak().After(timeOf(f.handledLeak())):
		return revokeLeaked
	case f.previous == nil || !f.owns(f.previous.server):
		return none
	}
	return f.previous.dueTransition(f.delivered(), IsTrue(mg, v1alpha1.TypeLoginVerified))
}

// MustEndAccess reports whether EndAccess has something to do. The facts can be incomplete.
func (f *Facts) MustEndAccess(mg setup.Object) bool { return f.dueTransition(mg) != none }

// Leaked reports whether both roles must be revoked for a leak.
func (f *Facts) Leaked(mg setup.Object) bool { return f.dueTransition(mg) == revokeLeaked }
