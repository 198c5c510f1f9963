package tenant

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// conditions returns the conditions of the database and its owner role, always in the same order.
func (t *tenant) conditions() []composite.Condition {
	projected := t.credential.DeliveredCondition(v1alpha1.TypeSecretProjected, messageNoSecret)
	return []composite.Condition{t.credentialCondition(), t.databaseCondition(), t.accessCondition(), projected, t.loginVerified()}
}

// Messages of steps that have not started. See composite.Waiting.
const (
	messageNoCredential = "The credential is stored after the preflight checks of the PGDatabase."
	messageNoDatabase   = "The role, the database and the extensions are created after the credential is stored."
	messageNotCompared  = "The database exists. The provider compares it with the spec when it can read the credential again."
	messageNoSecret     = "The Secret is delivered after the database, the credential and the access are ready."
	messageNoLogin      = "The login is verified after the database is ready and the Secret is delivered."
)

// credentialCondition is True when the credential is stored in OpenBao. The exception is a password
// that the user has reported as leaked (rotation.leakedAt): it is False until that is revoked.
func (t *tenant) credentialCondition() composite.Condition {
	if message := t.credential.leakMessage(); message != "" {
		return composite.Waiting(v1alpha1.TypeCredentialReady, "%s", message)
	}
	c := t.credential.StoredCondition(v1alpha1.TypeCredentialReady, messageNoCredential)
	if c.Status == corev1.ConditionTrue {
		// A rotation that waits only adds a message, because the current credential works.
		c.Message = t.credential.plan.waitMessage
	}
	return c
}

// databaseCondition is True when the role, the database and the extensions match the spec.
func (t *tenant) databaseCondition() composite.Condition {
	const ct = v1alpha1.TypeDatabaseReady
	if t.database.Conditions.None() {
		return composite.Waiting(ct, messageNoDatabase)
	}
	c := t.database.Condition(ct, postgresqlv1alpha1.TypePreflightPassed, postgresqlv1alpha1.TypeRoleReady,
		postgresqlv1alpha1.TypeDatabaseReady, postgresqlv1alpha1.TypeExtensionsReady, xpv2.TypeSynced)
	r := xpv2.ConditionReason(c.Reason)
	databaseExists := t.database.Status.AtProvider.DatabaseOID > 0
	if r == postgresqlv1alpha1.ReasonCredentialNotReady && databaseExists {
		return composite.Condition{Type: ct, Status: corev1.ConditionUnknown, Reason: c.Reason, Message: messageNotCompared}
	}
	switch r {
	case postgresqlv1alpha1.ReasonCredentialNotReady, postgresqlv1alpha1.ReasonPending, xpv2.ReasonCreating:
		// The condition of the credential has the cause.
		return composite.Waiting(ct, messageNoDatabase)
	case postgresqlv1alpha1.ReasonConflict:
		if t.database.Status.AtProvider.Registry.Retained {
			// The database is retained from a deleted Tenant. The message asks for an entry in
			// spec.adoptions of the PostgreSQL provider config. The retained password needs one in the
			// OpenBao provider config, but no BaoSecret exists yet that could say so.
			c.Message += ". The password of a deleted Tenant needs an entry for OpenBao, too: kubectl terdut adopt adds both"
		}
	}
	return c
}

// loginVerified is True when a login with the credentials in the Secret succeeded.
func (t *tenant) loginVerified() composite.Condition {
	const ct = v1alpha1.TypeLoginVerified
	if !t.credential.ExternalSecret.Exists || !t.database.Exists {
		return composite.Waiting(ct, messageNoLogin)
	}
	c := t.database.Condition(ct, postgresqlv1alpha1.TypeLoginVerified)
	r := xpv2.ConditionReason(c.Reason)
	awaitsDelivery := r == postgresqlv1alpha1.ReasonSecretNotReady && !t.credential.ExternalSecret.Ready()
	if r == postgresqlv1alpha1.ReasonPending || awaitsDelivery {
		return composite.Waiting(ct, messageNoLogin)
	}
	// If c is True, it has the reason Available. Do not let that hide the caveat AddressNotChecked.
	observed := t.database.Status.GetCondition(postgresqlv1alpha1.TypeLoginVerified)
	if c.Status == corev1.ConditionTrue && observed.Reason == postgresqlv1alpha1.ReasonAddressNotChecked {
		c.Reason, c.Message = string(observed.Reason), observed.Message
	}
	return c
}

// onlyWaits reports whether a condition only says that a step waits for an earlier one.
func onlyWaits(c composite.Condition) bool {
	return slices.Contains([]xpv2.ConditionReason{
		v1alpha1.ReasonWaiting, xpv2.ReasonCreating, postgresqlv1alpha1.ReasonPending,
		postgresqlv1alpha1.ReasonCredentialNotReady, postgresqlv1alpha1.ReasonDatabaseNotReady, postgresqlv1alpha1.ReasonSecretNotReady,
	}, xpv2.ConditionReason(c.Reason))
}
