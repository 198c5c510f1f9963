package v1alpha1

import xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

// Condition types of a PGDatabase, in the order in which they become true. A PGLogin has RoleReady and
// LoginVerified.
const (
	// TypePreflightPassed is true when the database can be created: its names are free or owned by
	// this object, and its extensions are available.
	TypePreflightPassed xpv2.ConditionType = "PreflightPassed"
	// TypeRoleReady is true when the role matches the spec and has the password of passwordFrom. The
	// role of a PGLogin also has its access.
	TypeRoleReady xpv2.ConditionType = "RoleReady"
	// TypeDatabaseReady is true when the database matches the spec, and CONNECT is revoked from
	// PUBLIC.
	TypeDatabaseReady xpv2.ConditionType = "DatabaseReady"
	// TypeExtensionsReady is true when every extension is installed in its schema and version.
	TypeExtensionsReady xpv2.ConditionType = "ExtensionsReady"
	// TypeLoginVerified is true when a login with the credentials in the Secret of loginCheck
	// succeeded.
	TypeLoginVerified xpv2.ConditionType = "LoginVerified"
	// TypeVerificationDelayed is true while there is no free connection to check the login and the
	// extensions again. Ready does not depend on it.
	TypeVerificationDelayed xpv2.ConditionType = "VerificationDelayed"
)

// TypeHealthy of a provider config is true when the last health check
// succeeded, and the provider's role has the required privileges.
const TypeHealthy xpv2.ConditionType = "Healthy"
