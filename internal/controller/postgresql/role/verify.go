package role

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// This file verifies a role by logging in with its password, and caches the result because new
// sessions are expensive. The optional login check (spec.forProvider.loginCheck) also verifies the
// credential in the application's Secret.

// A Verification is the result of the checks that need a new session.
type Verification struct {
	At time.Time
	// Overdue is true if the next verification is due, but waits for a free connection.
	Overdue bool
	// PasswordRejected is true if the server rejected the role's password. Nothing else is known then.
	PasswordRejected bool
	// Drift names what differs from the spec inside the database.
	Drift []string
	// Excess describes what an additional login can do beyond its access.
	Excess []string
	// Extensions are those of the spec that are installed.
	Extensions []v1alpha1.ExtensionObservation
	// Unavailable is the error of an extension that the server does not offer, or of a schema that
	// an additional login cannot use.
	Unavailable error
	// inputs is the result of inputsOf at the time of the verification.
	inputs string

	// The other fields are the result of the login check. Only updateLoginCheck sets them.

	// LoginCheck is the condition LoginVerified, or zero without a login check.
	LoginCheck xpv2.Condition
	// SecretVersion is the version of the Secret of the login check.
	SecretVersion string
	// withheld is true if applications could not use a new credential. The status then does not get
	// its version, so the composite does not deliver it.
	withheld bool
}

// secretWorks reports whether the credential in the Secret of the login check has logged in.
func (v *Verification) secretWorks() bool { return v.LoginCheck.Status == corev1.ConditionTrue }

// inputsOf returns a value that changes with everything that a verification depends on.
func (c *Client) inputsOf(mg setup.Object, f *Facts) string {
	config := c.Config.Object
	return fmt.Sprintln(mg.GetGeneration(), f.Credential.Version.ID, f.Server.Role.OID, f.Server.Database.OID, config.GetUID(), config.GetGeneration())
}

// RememberVerification caches a verification that has just been completed.
func (c *Client) RememberVerification(mg setup.Object, f *Facts, v *Verification) {
	v.At, v.inputs = time.Now(), c.inputsOf(mg, f)
	c.verifications.Store(mg.GetUID(), v)
}

// LastGoodVerification returns the last verification if it found no problem and its inputs are the same, or nil.
func (c *Client) LastGoodVerification(mg setup.Object, f *Facts) *Verification {
	last, _ := c.verifications.Load(mg.GetUID())
	v, ok := last.(*Verification)
	sameInputs := ok && v.inputs == c.inputsOf(mg, f)
	if sameInputs && len(v.Drift)+len(v.Excess) == 0 && v.Unavailable == nil {
		return v
	}
	return nil
}

// ForgetVerification makes the next reconcile verify everything again.
func (c *Connector) ForgetVerification(mg client.Object) {
	c.verifications.Delete(mg.GetUID())
	c.deliveredSecrets.Delete(mg.GetUID())
}

// Verify calls logIn, which proves the password and inspects the database, and then checks the Secret
// of the login check. It only repeats what has failed, changed, or is due.
func (c *Client) Verify(ctx context.Context, mg setup.Object, f *Facts, logIn func(*Verification) error) (*Verification, error) {
	v := c.LastGoodVerification(mg, f)
	if v != nil {
		v.Overdue = time.Since(v.At) >= c.maxVerificationAge
	}
	// An overdue verification waits if it would take the application's last free connection.
	if v == nil || (v.Overdue && !f.Server.FewConnections) {
		v = &Verification{}
		switch err := logIn(v); {
		case errors.Is(err, postgresql.ErrPasswordRejected):
			c.ForgetVerification(mg)
			return &Verification{PasswordRejected: true}, nil
		case err != nil:
			return nil, err
		}
		c.RememberVerification(mg, f, v)
	}
	// Do not return v with an error. The status would get the new credential version, while LoginVerified is
	// still True for the previous one. The previous password could then expire before the new one is delivered.
	if err := c.updateLoginCheck(ctx, mg, f, v); err != nil {
		return nil, err
	}
	return v, nil
}

// updateLoginCheck runs the login check and stores its result in v, which is the cache entry. Later
// reconciles skip the check if it has passed and the Secret has not changed.
func (c *Client) updateLoginCheck(ctx context.Context, mg setup.Object, f *Facts, v *Verification) error {
	check := specOf(mg).loginCheck
	if check == nil {
		return nil
	}
	secret := types.NamespacedName{Namespace: mg.GetNamespace(), Name: check.SecretRef.Name}
	version, err := c.Secrets.Version(ctx, secret)
	if err != nil {
		return err
	}
	if alreadyPassed := v.secretWorks() && v.SecretVersion == version; alreadyPassed {
		return nil
	}
	v.SecretVersion = version
	v.LoginCheck, v.withheld, err = c.verifySecret(ctx, mg, f, secret)
	return err
}

// verifySecret returns LoginVerified for the credential in the Secret. See Verification for withheld.
func (c *Client) verifySecret(ctx context.Context, mg setup.Object, f *Facts, secret types.NamespacedName) (_ xpv2.Condition, withheld bool, _ error) {
	const t = v1alpha1.TypeLoginVerified
	keys := specOf(mg).loginCheck.SecretRef
	values, _, err := c.Secrets.Read(ctx, secret, keys.UsernameKey, keys.PasswordKey)
	if _, ok := errors.AsType[*connect.MissingSecretError](err); ok {
		return Failed(t, v1alpha1.ReasonSecretNotReady, err.Error()), false, nil
	}
	if err != nil {
		return xpv2.Condition{}, false, err
	}
	inSecret := postgresql.Credential{Username: values[0], Password: values[1]}
	provenPassword := "" // The current password, with which Verify has already logged in, if there is one.
	if f.Credential.Issued() {
		if provenPassword, err = f.Credential.Read(ctx); err != nil {
			return xpv2.Condition{}, false, err
		}
	}
	if inSecret.Username != c.Names.Role && inSecret.Username != c.Names.Second {
		return Failed(t, v1alpha1.ReasonLoginRejected, fmt.Sprintf("the user name in the Secret is not %q", c.Names.Role)), false, nil
	}
	if secretHasPrevious := f.Credential.Issued() && inSecret.Username != f.Credential.Login; secretHasPrevious {
		return c.verifyBeforeDelivery(ctx, mg, f)
	}
	if inSecret.Password != provenPassword { // Only a login can show whether it works.
		switch err := c.Server.LogIn(ctx, inSecret, c.Names.Database); {
		case errors.Is(err, postgresql.ErrLoginRejected):
			return Failed(t, v1alpha1.ReasonLoginRejected, err.Error()), false, nil
		case err != nil:
			return xpv2.Condition{}, false, err
		}
	}
	return c.verifyEndpoint(ctx, mg, inSecret), false, nil
}

// verifyBeforeDelivery returns LoginVerified while the Secret still has the previous credential. It
// withholds the new credential if that fails at the address for applications.
func (c *Client) verifyBeforeDelivery(ctx context.Context, mg setup.Object, f *Facts) (_ xpv2.Condition, withheld bool, _ error) {
	pending := Failed(v1alpha1.TypeLoginVerified, v1alpha1.ReasonPending, "the Secret still has the previous credential")
	alreadyInStatus := specOf(mg).status.CredentialVersion.ID == f.Credential.Version.ID
	if f.previous == nil || alreadyInStatus { // Applications have no login to fall back on, or the delivery has begun.
		return pending, false, nil
	}
	password, err := f.Credential.Read(ctx)
	if err != nil {
		return pending, false, err
	}
	check := c.verifyEndpoint(ctx, mg, postgresql.Credential{Username: f.Credential.Login, Password: password})
	if check.Status != corev1.ConditionTrue {
		return check.WithMessage("the Secret keeps the previous credential, because the new one fails: " + check.Message), true, nil
	}
	return pending, false, nil
}

// verifyEndpoint returns LoginVerified for a credential that the server accepts. A failure is not an
// error, because it must not prevent an update.
//
// The address is that of the provider config. With the one in the Secret, its users could make the
// provider connect anywhere.
func (c *Client) verifyEndpoint(ctx context.Context, mg setup.Object, user postgresql.Credential) xpv2.Condition {
	const t = v1alpha1.TypeLoginVerified
	notChecked := func(because string) xpv2.Condition {
		return setup.Condition(t, corev1.ConditionTrue, v1alpha1.ReasonAddressNotChecked,
			"The login works on the server. The address for applications was not checked, because "+because)
	}
	if to := c.Config.Server.Consumer; to != nil && to.SkipLoginCheck {
		return notChecked("the provider config has consumer.skipLoginCheck.")
	}
	switch err := c.Server.CheckEndpoint(ctx, user, c.Names.Database); {
	case err == nil:
		return Passed(t)
	case errors.Is(err, postgresql.ErrTooManyConnections) && IsTrue(mg, t): // A busy database stays Ready.
		return notChecked("it has no free connection.")
	default:
		return Failed(t, v1alpha1.ReasonEndpointUnreachable, fmt.Sprintf("%v. An administrator must fix this address for applications, "+
			"or set consumer.skipLoginCheck in %s if only the provider cannot reach it", err, ConfigName(c.Config)))
	}
}

// reportVerification writes into the status which credential and which Secret have logged in.
func reportVerification(mg setup.Object, f *Facts) {
	v, status := f.Verification, specOf(mg).status
	if v == nil || v.PasswordRejected || v.withheld {
		return
	}
	changed := f.Credential.Issued() && status.CredentialVersion.ID != f.Credential.Version.ID
	if f.Credential.Issued() { // Otherwise, the last version that logged in stays.
		status.CredentialVersion, status.Login = f.Credential.Version, f.Credential.Login
	}
	if v.secretWorks() {
		status.LoginVerifiedSecret = v.SecretVersion
		if changed || status.LoginVerifiedTime == nil || !IsTrue(mg, v1alpha1.TypeLoginVerified) {
			status.LoginVerifiedTime = statusTime(f.Server.Time)
		}
	}
}

// SecretConflict returns a conflict if the Secret of the login check belongs to another composite.
// External Secrets would overwrite a Secret without a controller. An object without a composite can
// check any Secret of its namespace. A conflict is a result for the status, and err is a failed read.
func (c *Connector) SecretConflict(ctx context.Context, mg setup.Object) (conflict, err error) {
	composite, check := metav1.GetControllerOf(mg), specOf(mg).loginCheck
	if composite == nil || check == nil {
		return nil, nil
	}
	s, err := c.Secrets.Metadata(ctx, types.NamespacedName{Namespace: mg.GetNamespace(), Name: check.SecretRef.Name})
	if err != nil {
		return nil, err
	}
	if s == nil {
		return c.missingSecretConflict(ctx, mg, check.SecretRef.Name, composite.UID)
	}
	if alreadyChecked, _ := c.deliveredSecrets.Load(mg.GetUID()); alreadyChecked == s.GetUID() {
		return nil, nil
	}
	if recipient, err := c.deliveredFor(ctx, s); err != nil {
		return nil, err
	} else if recipient != composite.UID {
		return Errorf(v1alpha1.ReasonConflict, "Secret %q exists and was not delivered for this composite: choose another name", s.GetName()), nil
	}
	c.deliveredSecrets.Store(mg.GetUID(), s.GetUID())
	return nil, nil
}
