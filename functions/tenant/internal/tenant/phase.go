package tenant

import (
	"slices"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// userActionReasons are those that a user or an administrator must resolve. An unreachable server
// is not one of them.
var userActionReasons = []xpv2.ConditionReason{
	v1alpha1.ReasonConflict,
	postgresqlv1alpha1.ReasonDataLost,
	postgresqlv1alpha1.ReasonExtensionFailed,
	postgresqlv1alpha1.ReasonExtensionUnavailable,
	postgresqlv1alpha1.ReasonFailed,
	postgresqlv1alpha1.ReasonIdentityChanged,
	postgresqlv1alpha1.ReasonImportRefused,
	postgresqlv1alpha1.ReasonInsufficientPrivilege,
	postgresqlv1alpha1.ReasonInvalidOption,
	postgresqlv1alpha1.ReasonLimitExceeded,
	postgresqlv1alpha1.ReasonNameNotPermitted,
	postgresqlv1alpha1.ReasonRefNotPermitted,
	postgresqlv1alpha1.ReasonRestoredCopy,
	openbaov1alpha1.ReasonMountNotFound,
	openbaov1alpha1.ReasonPermissionDenied,
	openbaov1alpha1.ReasonTemplateFailed,
	v1alpha1.ReasonSecretImmutable,
	v1alpha1.ReasonPathNotExact,
}

// cause returns the condition that explains why the tenant is not Ready.
func (t *tenant) cause(conditions []composite.Condition) composite.Condition {
	if !t.needsAccess() {
		conditions = slices.DeleteFunc(slices.Clone(conditions), func(c composite.Condition) bool { return c.Type == v1alpha1.TypeAccessReady })
	}
	return composite.Cause(conditions, userActionReasons...)
}

// phase returns the progress of the tenant, or Conflict or Failed if a user must resolve the cause.
// It uses facts that do not change when a server is unreachable.
func (t *tenant) phase(cause composite.Condition) v1alpha1.TenantPhase {
	switch {
	case cause.Reason == v1alpha1.ReasonConflict:
		return v1alpha1.PhaseConflict
	case slices.Contains(userActionReasons, xpv2.ConditionReason(cause.Reason)):
		return v1alpha1.PhaseFailed
	}
	observed, conditions := t.database.Status.AtProvider, t.database.Conditions
	databaseCreated := observed.DatabaseOID > 0 || conditions.WasTrue(postgresqlv1alpha1.TypeDatabaseReady)
	roleCreated := databaseCreated || observed.CredentialVersion.ID != "" || conditions.WasTrue(postgresqlv1alpha1.TypeRoleReady)
	delivered := t.credential.BaoSecret.Ready() && t.credential.ExternalSecret.Ready()
	accessSatisfied := t.access.ready || !t.needsAccess()

	switch { // From the last step to the first: the phase is the latest step that is complete.
	case t.database.Ready() && delivered && accessSatisfied:
		return v1alpha1.PhaseReady
	case t.credential.Written():
		return v1alpha1.PhaseCredentialProjected
	case t.credential.ExternalSecret.Exists:
		return v1alpha1.PhaseExternalSecretCreated
	case databaseCreated && t.extensionsInstalled():
		return v1alpha1.PhaseDatabaseCreated
	case roleCreated:
		return v1alpha1.PhaseRoleCreated
	case t.credential.KV().Version > 0:
		return v1alpha1.PhaseCredentialCreated
	}
	return v1alpha1.PhasePlanned
}

// needsAccess reports whether Ready depends on AccessReady. Without spec.access it does so only
// until the first delivery, so that a new default access method does not make the Tenant unready.
func (t *tenant) needsAccess() bool {
	return t.spec.Access != nil || !t.credential.Written()
}

// extensionsInstalled reports whether all extensions have been installed, even if the server is
// unreachable now.
func (t *tenant) extensionsInstalled() bool {
	if t.database.Conditions.WasTrue(postgresqlv1alpha1.TypeExtensionsReady) {
		return true
	}
	installed := t.database.Status.AtProvider.Extensions
	for _, want := range t.spec.Extensions {
		if !slices.ContainsFunc(installed, func(e postgresqlv1alpha1.ExtensionObservation) bool { return e.Name == want.Name }) {
			return false
		}
	}
	return true
}
