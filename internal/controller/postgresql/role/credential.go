package role

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/baosecret"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// This file reads the current credential of a PGDatabase or PGLogin from its source, a Secret or a
// BaoSecret. With a second login, the source also has the user name: rotations alternate between two roles.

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

	// confirmedLeak returns the last leak before this version was issued, or nil.
	confirmedLeak func(context.Context) *metav1.Time
	values        []string // The cached result of Get: the password, and perhaps the user name.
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

// Credential returns the current credential of an object. A missing source is not an error. proven
// maps the version IDs that have logged in before to their roles. It does not read these versions again.
func (c *Connector) Credential(ctx context.Context, mg setup.Object, proven map[string]string) (*Credential, error) {
	s := specOf(mg)
	inSecret := s.PasswordFrom.SecretKeyRef != nil
	source, ref := c.fromBaoSecret, s.PasswordFrom.BaoSecretRef
	if inSecret {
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
	if leak := s.leakedAt(); leak != nil && commonv1alpha1.Later(leak, cred.confirmedLeak(ctx)) { // It was issued before the leak in the spec.
		return missing("the password has leaked: waiting for a new one with leakedAt %s in %q", leak.UTC().Format(time.RFC3339), ref.Name), nil
	}
	login, known := proven[cred.Version.ID]
	cred.Login = cmp.Or(login, s.Name)
	mustRead := s.SecondLogin != nil || inSecret // To find the user name, or a missing or blank key.
	if known || !mustRead {
		return cred, nil
	}

	_, err = cred.Read(ctx) // This fills cred.values.
	if inSecret && connect.ReasonOf(err, "") == v1alpha1.ReasonCredentialNotReady {
		return &Credential{Missing: err}, nil // The next change of the Secret triggers a reconcile.
	}
	if err != nil || s.SecondLogin == nil {
		return cred, err
	}
	cred.Login = cred.values[1] // The user name.
	if cred.Login != s.Name && cred.Login != s.SecondLogin.Name {
		return missing("the user name that belongs to the password must be %q or %q: the roles keep their passwords", s.Name, s.SecondLogin.Name), nil
	}
	return cred, nil
}

func (c *Connector) fromSecret(ctx context.Context, name types.NamespacedName, keys ...string) (*Credential, error) {
	version, err := c.Secrets.Version(ctx, name)
	if err != nil || version == "" {
		return missing("Secret %q does not exist: create it with key %q", name.Name, keys[0]), err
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
	leakedAt := func(ctx context.Context) *metav1.Time {
		t := &metav1.Time{}
		if v, current, err := c.Secrets.Read(ctx, name, keyLeakedAt); err != nil || current != version || t.UnmarshalQueryParameter(v[0]) != nil {
			return nil // In doubt, the password counts as leaked.
		}
		return t
	}
	return &Credential{Version: v1alpha1.CredentialVersion{ID: "secret/" + version}, Get: get, confirmedLeak: leakedAt}, nil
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
		confirmedLeak: func(context.Context) *metav1.Time { return s.Status.AtProvider.RotationLeakedAt },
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
	return v1alpha1.CredentialVersion{KV: v, ID: fmt.Sprintf("openbao/%s/%d/%d", s.GetUID(), cmp.Or(v.CreatedTime, &metav1.Time{}).Unix(), v.Version)}
}
