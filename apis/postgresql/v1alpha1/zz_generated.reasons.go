// Code generated from internal/reasons. DO NOT EDIT.

package v1alpha1

import xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

const (
	// PGDatabase: the login works on the server, but was not tried at the address for applications.
	ReasonAddressNotChecked xpv2.ConditionReason = "AddressNotChecked"
	// PostgreSQL provider configs: the provider config or one of its Secrets is missing or incomplete.
	ReasonConfigNotReady xpv2.ConditionReason = "ConfigNotReady"
	// PGDatabase: another owner has the database, role or Secret.
	// PGLogin: another owner has the role or the Secret. The provider changed neither.
	ReasonConflict xpv2.ConditionReason = "Conflict"
	// PGDatabase: the BaoSecret or Secret with the password is missing, empty, unreadable or not Ready, or has the user name of another role. Existing roles keep their passwords.
	// PGLogin: the password of the login or of the database's owner is missing or being rotated. The provider changes privileges with the owner's login.
	ReasonCredentialNotReady xpv2.ConditionReason = "CredentialNotReady"
	// PGDatabase: the database was deleted outside Kubernetes.
	ReasonDataLost xpv2.ConditionReason = "DataLost"
	// PGLogin: the PGDatabase of a PGLogin does not exist, has no database yet, or refers to another provider config.
	ReasonDatabaseNotReady xpv2.ConditionReason = "DatabaseNotReady"
	// PGDatabase: the object is being deleted with the policy `Delete`, and the server does not answer.
	ReasonDegraded xpv2.ConditionReason = "Degraded"
	// PGDatabase: the login works on the server, but not at the address for applications.
	ReasonEndpointUnreachable xpv2.ConditionReason = "EndpointUnreachable"
	// PGLogin: the login works, but can do more than its `access`: it owns objects, or has privileges through other roles.
	ReasonExcessPrivileges xpv2.ConditionReason = "ExcessPrivileges"
	// PGLogin: `validUntil` has passed. The role cannot log in, and has no session.
	ReasonExpired xpv2.ConditionReason = "Expired"
	// PGDatabase: the server could not install, move or update the extension.
	ReasonExtensionFailed xpv2.ConditionReason = "ExtensionFailed"
	// PGDatabase: the server does not have this extension or version.
	ReasonExtensionUnavailable xpv2.ConditionReason = "ExtensionUnavailable"
	// PGDatabase: the annotation `crossplane.io/external-name` was changed after the database was created.
	ReasonExternalNameChanged xpv2.ConditionReason = "ExternalNameChanged"
	// PostgreSQL provider configs: another error, or a server older than version 15.
	ReasonFailed xpv2.ConditionReason = "Failed"
	// PGDatabase: the database, the role or the whole server is not the one that was recorded.
	// PostgreSQL provider configs: the server was upgraded, restored from a dump or replaced.
	ReasonIdentityChanged xpv2.ConditionReason = "IdentityChanged"
	// PGDatabase: an existing database cannot be imported safely, or `import.passwordFrom` does not log in.
	ReasonImportRefused xpv2.ConditionReason = "ImportRefused"
	// PGDatabase: other sessions are connected and `terminateConnections` is not set, the template database is busy, or a session locks the extension or a role.
	// PGLogin: a session locks the role, or the object and its PGDatabase are being deleted.
	ReasonInUse xpv2.ConditionReason = "InUse"
	// PostgreSQL provider configs: the server does not answer, its certificate is not trusted, or it has no TLS or SCRAM-SHA-256.
	ReasonInstanceUnreachable xpv2.ConditionReason = "InstanceUnreachable"
	// PGDatabase: the management role or the owner lacks the privilege in the message, or the extension needs a superuser.
	// PostgreSQL provider configs: the management role lacks privileges.
	ReasonInsufficientPrivilege xpv2.ConditionReason = "InsufficientPrivilege"
	// PGDatabase: the template, encoding, locale, a schema or a setting cannot be used.
	ReasonInvalidOption xpv2.ConditionReason = "InvalidOption"
	// PGDatabase: `connectionLimit`, or the number of databases in the namespace, exceeds a limit of the ClusterProviderConfig.
	ReasonLimitExceeded xpv2.ConditionReason = "LimitExceeded"
	// PGDatabase: the server rejected the password, or `pg_hba.conf` does not allow the login.
	// PostgreSQL provider configs: the server rejects the management role.
	ReasonLoginRejected xpv2.ConditionReason = "LoginRejected"
	// PGDatabase: the name could belong to another namespace.
	ReasonNameNotPermitted xpv2.ConditionReason = "NameNotPermitted"
	// PGDatabase: the step is complete.
	ReasonPassed xpv2.ConditionReason = "Passed"
	// PGDatabase: an earlier step is not complete. For `LoginVerified`: the Secret still has the previous credential.
	ReasonPending xpv2.ConditionReason = "Pending"
	// PostgreSQL provider configs: the server is usable.
	ReasonProbed xpv2.ConditionReason = "Probed"
	// PGDatabase: the server is a standby, or the owner set `default_transaction_read_only` for the database.
	// PostgreSQL provider configs: the server is a standby.
	ReasonReadOnly xpv2.ConditionReason = "ReadOnly"
	// PGDatabase: the ClusterProviderConfig does not allow new databases in this namespace.
	ReasonRefNotPermitted xpv2.ConditionReason = "RefNotPermitted"
	// PostgreSQL provider configs: another cluster with the same identity uses the server. This cluster changes nothing.
	ReasonRestoredCopy xpv2.ConditionReason = "RestoredCopy"
	// PGDatabase: the delivered Secret or one of its keys is missing or empty.
	ReasonSecretNotReady xpv2.ConditionReason = "SecretNotReady"
	// PGDatabase: the server has no free connection, or all `maxConnections` of the config are in use.
	// PostgreSQL provider configs: the server has no free connection.
	ReasonTooManyConnections xpv2.ConditionReason = "TooManyConnections"
)
