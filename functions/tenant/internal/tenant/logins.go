package tenant

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/internal/delivery"
	"github.com/ryuvia/provider-terdut/functions/internal/names"
	"github.com/ryuvia/provider-terdut/internal/dbname"
)

// This file composes spec.logins: more roles for the database, such as a read-only one. Each login
// has a PGLogin for its role, a BaoSecret for its password, and an ExternalSecret for its Secret.

// Prefixes of the composition resource names of a login's resources, before the name of the login.
const (
	prefixLogin      = "login-"
	prefixCredential = delivery.ResourceCredential + "-"
)

// messageNoLogins is the same in all steps of the creation, to avoid updates of the Tenant.
const messageNoLogins = "The additional logins are created after the database is ready."

type loginSpec = composite.ManagedSpec[postgresqlv1alpha1.PGLoginParameters]

// An additionalLogin is an entry of spec.logins with its composed resources.
type additionalLogin struct {
	tenant  *tenant
	entry   v1alpha1.TenantLogin
	pgLogin *composite.Composed[loginSpec, postgresqlv1alpha1.PGLoginStatus]
	// credential has the BaoSecret and the ExternalSecret.
	credential *credential
}

func (t *tenant) newLogin(entry v1alpha1.TenantLogin) *additionalLogin {
	pgLogin := composite.Get[loginSpec, postgresqlv1alpha1.PGLoginStatus](t.Builder, prefixLogin+entry.Name, postgresqlv1alpha1.PGLoginGroupVersionKind)
	observed := pgLogin.Status.AtProvider
	c := t.newCredential("-"+entry.Name, names.LoginPath(t.Subject.Namespace, t.Subject.Name, entry.Name), *entry.SecretName)
	if t.database.Exists { // Without a PGDatabase, no login counts as verified.
		c.verifiedVersion = observed.CredentialVersion.KV
	}
	c.setRole(dbname.Login(t.Subject.Namespace, t.Subject.Name, entry.Name), entry.Rotation, observed.CredentialObservation)
	c.ConflictAdvice = "remove the login, and add it again with another secretName."
	return &additionalLogin{tenant: t, entry: entry, pgLogin: pgLogin, credential: c}
}

// composeLogins composes the resources of all logins, and returns the condition LoginsReady. It has
// the most urgent problem of a login. Without a problem, its message lists the rotations that wait.
func (t *tenant) composeLogins() composite.Condition {
	var conditions []composite.Condition
	var waitingRotations []string
	for _, l := range t.logins {
		conditions = append(conditions, l.compose())
		if message := l.credential.plan.waitMessage; message != "" {
			waitingRotations = append(waitingRotations, l.describe(message))
		}
	}
	if c := composite.Cause(conditions, userActionReasons...); c.Status != corev1.ConditionTrue {
		return c
	}
	c := composite.Available(v1alpha1.TypeLoginsReady)
	c.Message = strings.Join(waitingRotations, " ")
	return c
}

func (l *additionalLogin) describe(message string) string {
	return fmt.Sprintf("Login %q: %s", l.entry.Name, message)
}

// compose composes the resources of the login, and returns its condition. Each is created when the
// previous step is done, and then stays composed.
func (l *additionalLogin) compose() composite.Condition {
	const ct = v1alpha1.TypeLoginsReady
	t, c := l.tenant, l.credential
	isNew := !l.pgLogin.Exists && !c.BaoSecret.Exists
	ownerWorks := t.database.Ready() && t.credential.ExternalSecret.Ready()
	switch {
	case isNew && l.secretTaken():
		return composite.False(ct, v1alpha1.ReasonConflict, "Login %q: this Tenant uses Secret %q for another login: choose another secretName",
			l.entry.Name, c.Secret)
	case isNew && !ownerWorks:
		return composite.Waiting(ct, messageNoLogins)
	}

	// 1. The PGLogin. It waits for the password.
	l.composePGLogin()

	// 2. The BaoSecret, which generates the password.
	if l.expired() {
		c.rotationSpec.Every = nil // An expired login cannot rotate, and would be reported as overdue.
	}
	c.plan = c.planRotation(l.pgLogin)
	_, settingsKnown := t.connectionSettings()
	if c.BaoSecret.Exists || (settingsKnown && l.usernameIsKnown()) {
		c.composeKVSecret()
	}
	passwordWorks := c.BaoSecret.Ready() && l.pgLogin.Current().AreTrue(postgresqlv1alpha1.TypeLoginVerified) && c.loginIsCurrent()
	// The PGLogin of step 1 counts as ready only when that password works, or the login has expired.
	l.pgLogin.SetReady(l.expired() || (l.pgLogin.Ready() && passwordWorks))

	// 3. The ExternalSecret, which writes the Secret.
	if c.ExternalSecret.Exists || l.deliverable() {
		c.deliver()
	}
	return l.condition()
}

func (l *additionalLogin) composePGLogin() {
	t, c := l.tenant, l.credential
	p := postgresqlv1alpha1.PGLoginParameters{
		Role:            c.firstRole,
		Access:          l.entry.Access,
		ValidUntil:      l.entry.ValidUntil,
		ConnectionLimit: l.entry.ConnectionLimit,
		PasswordFrom:    c.passwordSource(),
		SecondLogin:     c.secondLogin(),
		DeletionPolicy:  t.spec.DeletionPolicy,
		LoginCheck:      c.loginCheck(),
	}
	p.DatabaseRef.Name = t.database.Name
	l.pgLogin.DesiredAnnotations[composite.AnnotationExternalName] = c.firstRole
	l.pgLogin.Compose(loginSpec{ProviderConfigRef: composite.ConfigRef(t.spec.InstanceRef.Name), ForProvider: p})
}

// secretTaken reports whether the login has no Secret yet, and the owner role or another login has
// the same secretName.
func (l *additionalLogin) secretTaken() bool {
	secret := l.credential.Secret
	usedByLogin := slices.ContainsFunc(l.tenant.logins, func(other *additionalLogin) bool { return other != l && other.credential.Secret == secret })
	return !l.credential.ExternalSecret.Exists && (usedByLogin || secret == l.tenant.credential.Secret)
}

// usernameIsKnown reports whether a new BaoSecret can get the right user name. A new login starts
// with the first of its two roles. But a recreated Tenant can inherit a login that a rotation has
// moved to the second role. In that case, only the status of the PGLogin has the right user name.
func (l *additionalLogin) usernameIsKnown() bool {
	reported := l.credential.roleStatus.Login != ""
	return reported || !l.tenant.credential.mayBeInherited()
}

// deliverable reports whether the role and the password exist, and External Secrets can deliver
// them.
func (l *additionalLogin) deliverable() bool {
	t := l.tenant
	// The policy of the Tenant's own store must first include the KV secrets of logins.
	waitsForPolicy := t.accessMethod() == openbaov1alpha1.AccessKubernetes && !t.ownStore.policy.Ready()
	roleReady := l.pgLogin.Current().AreTrue(postgresqlv1alpha1.TypeRoleReady)
	return roleReady && l.credential.BaoSecret.Ready() && t.access.ready && !waitsForPolicy && !l.secretTaken()
}

// expired reports whether the provider has ended the access of the login because of its validUntil.
func (l *additionalLogin) expired() bool {
	ready, _ := l.pgLogin.Conditions.Get(xpv2.TypeReady)
	return ready.Reason == postgresqlv1alpha1.ReasonExpired && l.pgLogin.Current().AreTrue(xpv2.TypeReady)
}

// condition returns LoginsReady for this login, after its resources are composed.
func (l *additionalLogin) condition() composite.Condition {
	const ct = v1alpha1.TypeLoginsReady
	c := l.credential
	switch {
	case l.expired():
		return composite.Available(ct) // It has no access, as specified.
	case c.leakMessage() != "":
		return composite.Waiting(ct, "%s", l.describe(c.leakMessage()))
	case l.pgLogin.Ready() && c.ExternalSecret.Ready():
		return composite.Available(ct)
	}

	steps := []composite.Condition{
		c.StoredCondition(ct, messageNoLogins),
		l.pgLogin.Condition(ct, postgresqlv1alpha1.TypeRoleReady, xpv2.TypeSynced, postgresqlv1alpha1.TypeLoginVerified, xpv2.TypeReady),
		c.DeliveredCondition(ct, messageNoLogins),
	}
	failure := composite.Cause(slices.DeleteFunc(steps, onlyWaits), userActionReasons...)
	if failure.Status == corev1.ConditionTrue { // No step has failed.
		return composite.Waiting(ct, messageNoLogins)
	}
	failure.Message = l.describe(failure.Message)
	return failure
}
