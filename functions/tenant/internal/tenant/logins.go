package tenant

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/internal/delivery"
	"github.com/ryuvia/provider-terdut/functions/internal/names"
	"github.com/ryuvia/provider-terdut/internal/dbname"
)

// Prefixes of the composition resource names of a login's resources, before the name of the login.
const (
	prefixLogin      = "login-"
	prefixCredential = delivery.ResourceCredential + "-"
)

// messageNoLogins is the same in all steps of the creation, to avoid updates of the Tenant.
const messageNoLogins = "The additional logins are created after the database is ready."

type loginSpec = composite.ManagedSpec[postgresqlv1alpha1.PGLoginParameters]

// An additionalLogin is an entry of the Tenant's logins: a credential, and the PGLogin for its
// role.
type additionalLogin struct {
	*credential

	entry v1alpha1.TenantLogin
	role  *composite.Composed[loginSpec, postgresqlv1alpha1.PGLoginStatus]
}

func (t *tenant) newLogin(entry v1alpha1.TenantLogin) *additionalLogin {
	role := composite.Get[loginSpec, postgresqlv1alpha1.PGLoginStatus](t.Builder, prefixLogin+entry.Name, postgresqlv1alpha1.PGLoginGroupVersionKind)
	c := t.newCredential("-"+entry.Name, names.LoginPath(t.Subject.Namespace, t.Subject.Name, entry.Name), *entry.SecretName)
	if t.database.Exists { // Without a PGDatabase, no login counts as verified.
		c.verifiedVersion = role.Status.AtProvider.CredentialVersion.KV
	}
	c.setRole(dbname.Login(t.Subject.Namespace, t.Subject.Name, entry.Name), entry.Rotation, role.Status.AtProvider.CredentialObservation)
	c.ConflictAdvice = "remove the login, and add it again with another secretName."
	return &additionalLogin{credential: c, entry: entry, role: role}
}

// composeLogins composes the resources of the additional logins, and returns the condition
// LoginsReady.
func (t *tenant) composeLogins() composite.Condition {
	secretUses := map[string]int{t.credential.Secret: 1}
	for _, l := range t.logins {
		secretUses[l.Secret]++
	}
	conditions := make([]composite.Condition, len(t.logins))
	for i, l := range t.logins {
		secretTaken := secretUses[l.Secret] > 1 && !l.ExternalSecret.Exists
		conditions[i] = l.compose(secretTaken)
	}
	if c := composite.Cause(conditions, userActionReasons...); c.Status != corev1.ConditionTrue {
		return c
	}
	c := composite.Available(v1alpha1.TypeLoginsReady)
	for _, l := range t.logins {
		if l.waitMessage != "" {
			c.Message = strings.TrimSpace(fmt.Sprintf("%s Login %q: %s", c.Message, l.entry.Name, l.waitMessage))
		}
	}
	return c
}

// compose composes the BaoSecret, the PGLogin and the ExternalSecret, and returns the condition of
// the login. A new login waits until the credential of the owner role works. It gets no Secret if
// another credential of the Tenant has taken the name.
func (l *additionalLogin) compose(secretTaken bool) composite.Condition {
	const ct = v1alpha1.TypeLoginsReady
	t, isNew := l.tenant, !l.role.Exists && !l.BaoSecret.Exists
	switch {
	case isNew && secretTaken:
		return composite.False(ct, v1alpha1.ReasonConflict, "Login %q: this Tenant uses Secret %q for another login: choose another secretName",
			l.entry.Name, l.Secret)
	case isNew && (!t.database.Ready() || !t.credential.ExternalSecret.Ready()):
		return composite.Waiting(ct, messageNoLogins)
	}

	l.composeRole()
	if l.expired() {
		l.request.Every = nil // It cannot rotate, and would be reported as overdue.
	}
	// Current has the conditions of the PGLogin, or none until it has the desired spec.
	loginVerified := l.role.Current().AreTrue(postgresqlv1alpha1.TypeLoginVerified)
	l.planRotation(roleState{loginVerified: loginVerified, ready: l.role.Ready()})
	if _, settingsKnown := t.connectionSettings(); l.BaoSecret.Exists || (settingsKnown && l.usernameIsKnown()) {
		l.store()
	}
	passwordWorks := l.BaoSecret.Ready() && loginVerified && l.loginIsCurrent()
	l.role.SetReady(l.expired() || (l.role.Ready() && passwordWorks))

	// The policy of the access method Kubernetes must include the KV secret of this login.
	storeCanRead := t.access.ready && (t.accessMethod() != openbaov1alpha1.AccessKubernetes || t.access.policy.Ready())
	deliverable := l.role.Current().AreTrue(postgresqlv1alpha1.TypeRoleReady) && l.BaoSecret.Ready() && storeCanRead && !secretTaken
	if l.ExternalSecret.Exists || deliverable {
		l.deliver()
	}
	return l.condition()
}

// usernameIsKnown reports whether the user name for a new BaoSecret is certain. Rotations alternate
// between two roles. A new login starts with the first, but a recreated Tenant may inherit a login
// that uses the second. Such a Tenant must wait until the PGLogin reports the current role.
func (l *additionalLogin) usernameIsKnown() bool {
	// A Tenant is certainly new if it has written the only version of the owner role's KV secret.
	owner := l.tenant.credential
	kv, baoSecretCreated := owner.KV(), owner.BaoSecret.Metadata.CreationTimestamp.Time
	kvIsInherited := kv.CreatedTime != nil && kv.CreatedTime.Time.Before(baoSecretCreated)
	tenantIsNew := kv.Version <= 1 && !kvIsInherited
	return tenantIsNew || l.observed.Login != ""
}

// condition returns LoginsReady for this login, after its resources are composed.
func (l *additionalLogin) condition() composite.Condition {
	const ct = v1alpha1.TypeLoginsReady
	if message := l.leakMessage(); message != "" && !l.expired() {
		return composite.Waiting(ct, "Login %q: %s", l.entry.Name, message)
	}
	if l.expired() || (l.role.Ready() && l.ExternalSecret.Ready()) {
		return composite.Available(ct)
	}

	failures := slices.DeleteFunc([]composite.Condition{
		l.StoredCondition(ct, messageNoLogins),
		l.role.Condition(ct, postgresqlv1alpha1.TypeRoleReady, xpv2.TypeSynced, postgresqlv1alpha1.TypeLoginVerified, xpv2.TypeReady),
		l.DeliveredCondition(ct, messageNoLogins),
	}, inProgress)
	if c := composite.Cause(failures, userActionReasons...); c.Status != corev1.ConditionTrue {
		c.Message = fmt.Sprintf("Login %q: %s", l.entry.Name, c.Message)
		return c
	}
	return composite.Waiting(ct, messageNoLogins)
}

// expired reports whether the provider has ended the access of the login because of its validUntil.
func (l *additionalLogin) expired() bool {
	ready, _ := l.role.Conditions.Get(xpv2.TypeReady)
	return ready.Reason == postgresqlv1alpha1.ReasonExpired && l.role.Current().AreTrue(xpv2.TypeReady)
}

// composeRole composes the PGLogin.
func (l *additionalLogin) composeRole() {
	p := postgresqlv1alpha1.PGLoginParameters{
		Role:            l.firstRole,
		Access:          l.entry.Access,
		ValidUntil:      l.entry.ValidUntil,
		ConnectionLimit: l.entry.ConnectionLimit,
		PasswordFrom:    l.passwordSource(),
		SecondLogin:     l.secondLogin(),
		DeletionPolicy:  l.tenant.spec.DeletionPolicy,
		LoginCheck:      l.loginCheck(),
	}
	p.DatabaseRef.Name = l.tenant.database.Name
	l.role.DesiredAnnotations[composite.AnnotationExternalName] = l.firstRole
	l.role.Compose(loginSpec{ProviderConfigRef: composite.ConfigRef(l.tenant.spec.InstanceRef.Name), ForProvider: p})
}

// composeRemovedLogins deletes the PGLogins and BaoSecrets of logins that are not in the spec any
// more, after it has marked them as removed. It returns a message for each login that has access.
func (t *tenant) composeRemovedLogins() (revoking []string) {
	for _, resource := range slices.Sorted(maps.Keys(t.Observed)) {
		gvk := postgresqlv1alpha1.PGLoginGroupVersionKind
		login, ok := strings.CutPrefix(resource, prefixLogin)
		if !ok {
			gvk = openbaov1alpha1.BaoSecretGroupVersionKind
			login, ok = strings.CutPrefix(resource, prefixCredential)
		}
		if !ok || slices.ContainsFunc(t.spec.Logins, func(l v1alpha1.TenantLogin) bool { return l.Name == login }) {
			continue
		}
		o := composite.Get[map[string]any, struct{}](t.Builder, resource, gvk) // Untyped, to fit both kinds.
		forProvider, _ := o.Spec["forProvider"].(map[string]any)
		marked := o.Metadata.Annotations[commonv1alpha1.AnnotationRemoved] != "" && forProvider["deletionPolicy"] == string(commonv1alpha1.DeletionDelete)
		// A removed PGLogin reports Deleting once the provider has revoked its access.
		ready, _ := o.Conditions.Get(xpv2.TypeReady)
		hasAccess := gvk == postgresqlv1alpha1.PGLoginGroupVersionKind && ready.Reason != xpv2.ReasonDeleting
		if forProvider == nil || (marked && !hasAccess) {
			continue // Crossplane deletes a resource that is not composed.
		}
		if hasAccess {
			revoking = append(revoking, fmt.Sprintf("The removed login %q may still have access: see %s.", login, o))
		}
		// Compose the observed spec with the mark. Without it, the provider keeps the role or KV secret.
		forProvider["deletionPolicy"] = string(commonv1alpha1.DeletionDelete)
		o.DesiredAnnotations[commonv1alpha1.AnnotationRemoved] = "true"
		if observed := o.Metadata.Annotations[composite.AnnotationExternalName]; observed != "" {
			o.DesiredAnnotations[composite.AnnotationExternalName] = observed
		}
		o.Compose(o.Spec)
		o.SetReady(false)
	}
	return revoking
}
