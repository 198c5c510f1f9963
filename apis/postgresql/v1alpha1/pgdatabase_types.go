package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
)

// A PasswordSource is the source of the owner's password.
//
// +kubebuilder:validation:XValidation:rule="has(self.baoSecretRef) != has(self.secretKeyRef)",message="set exactly one of baoSecretRef and secretKeyRef"
type PasswordSource struct {
	// BaoSecretRef selects a key of a BaoSecret of this namespace. The provider reads the password
	// from OpenBao and does not store it in Kubernetes.
	// +optional
	BaoSecretRef *commonv1alpha1.LocalSecretKeySelector `json:"baoSecretRef,omitempty"`
	// SecretKeyRef selects a key of a Secret of this namespace.
	// +optional
	SecretKeyRef *commonv1alpha1.LocalSecretKeySelector `json:"secretKeyRef,omitempty"`
}

// An Owner is the login role that owns the database.
//
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.secondLogin) || has(self.secondLogin)",message="owner.secondLogin cannot be removed: its role may exist"
// +kubebuilder:validation:XValidation:rule="!has(self.secondLogin) || self.secondLogin.name != self.name",message="owner.secondLogin.name must differ from owner.name"
type Owner struct {
	// Name of the role, at most 63 bytes. Upper-case letters and special characters are allowed, as
	// in a quoted SQL identifier.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="owner.name is immutable"
	// +kubebuilder:validation:XValidation:rule="bytes(self).size() <= 63",message="owner.name must be at most 63 bytes"
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('pg_') && !(self in ['public', 'none', 'postgres'])",message="owner.name is reserved by PostgreSQL"
	// +kubebuilder:validation:XValidation:rule="!self.contains('\\u0000')",message="owner.name must not contain NUL"
	Name commonv1alpha1.PGIdentifier `json:"name"`
	// ConnectionLimit is how many connections the role can have at the same time. -1 means no
	// limit.
	// +optional
	// +kubebuilder:default=-1
	ConnectionLimit *commonv1alpha1.ConnectionLimit `json:"connectionLimit,omitempty"`
	// PasswordFrom is the source of the role's password. The provider sends only its SCRAM-SHA-256
	// verifier to the server.
	PasswordFrom PasswordSource `json:"passwordFrom"`
	// SecondLogin allows a rotation without a failed login. It requires loginCheck, which shows when
	// applications have the new credential. Default: a new password replaces the previous one at
	// once.
	// +optional
	SecondLogin *SecondLogin `json:"secondLogin,omitempty"`
}

// An Import says what happens to the password of an owner role that the provider did not create.
// There are three modes:
//   - No option: the new credential is for the second login, and the old password keeps working.
//   - revokeOldPassword: the old password stops working once the new credential is delivered.
//   - passwordFrom: the owner role and its old password become the first credential.
//
// +kubebuilder:validation:XValidation:rule="!has(self.passwordFrom) || !has(self.revokeOldPassword) || !self.revokeOldPassword",message="passwordFrom keeps the old password: to end it, rotate it"
type Import struct {
	// PasswordFrom selects a key of a Secret of this namespace with the role's current password, for
	// applications with a fixed user name. The provider tests it, and a Tenant then copies it once.
	// +optional
	PasswordFrom *commonv1alpha1.LocalSecretKeySelector `json:"passwordFrom,omitempty"`
	// RevokeOldPassword ends the role's old password and its sessions, as soon as the Secret has the
	// new credential. Default: the old password keeps working.
	// +optional
	RevokeOldPassword bool `json:"revokeOldPassword,omitempty"`
}

// An ImportObservation tells a composition which first credential to issue for an imported
// database, so that the owner role's old password keeps working.
type ImportObservation struct {
	// Username for the credential: the second login, or the owner role if there is no second login
	// or import.passwordFrom is set.
	Username string `json:"username"`
	// PasswordFrom is import.passwordFrom, after a login with it has succeeded.
	// +optional
	PasswordFrom *commonv1alpha1.LocalSecretKeySelector `json:"passwordFrom,omitempty"`
}

// An Extension is a PostgreSQL extension to install.
type Extension struct {
	// Name of the extension.
	Name commonv1alpha1.PGIdentifier `json:"name"`
	// Schema for the objects of the extension. If the extension is in another schema and is
	// relocatable, the provider moves it.
	// +optional
	// +kubebuilder:default=public
	Schema commonv1alpha1.PGIdentifier `json:"schema,omitempty"`
	// Version of the extension. Default: the server's default version when the extension is
	// installed, without later updates.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Version *string `json:"version,omitempty"`
}

// Settings are PostgreSQL parameters by name. Only those that every session can set are allowed.
//
// +kubebuilder:validation:MaxProperties=64
type Settings map[string]SettingValue

// A SettingValue is the value of a PostgreSQL parameter, as in postgresql.conf without the quotes.
//
// +kubebuilder:validation:MaxLength=512
// +kubebuilder:validation:Pattern=`^[^\x00]*$`
type SettingValue string

// A LoginCheck tests the credentials in a Secret with a login to the database.
type LoginCheck struct {
	// SecretRef names the Secret with the credentials, in this namespace.
	SecretRef LoginSecret `json:"secretRef"`
}

// A LoginSecret is a Secret with a user name and a password.
type LoginSecret struct {
	commonv1alpha1.LocalSecretReference `json:",inline"`

	CredentialKeys `json:",inline"`
}

// PGDatabaseParameters are the desired state of a database and its owner.
//
// +kubebuilder:validation:XValidation:rule="has(self.database) == has(oldSelf.database)",message="database is immutable"
// +kubebuilder:validation:XValidation:rule="has(self.locale) == has(oldSelf.locale)",message="locale is immutable"
// +kubebuilder:validation:XValidation:rule="!has(self.owner.secondLogin) || has(self.loginCheck)",message="owner.secondLogin requires loginCheck"
type PGDatabaseParameters struct {
	// Database is the name of the database, at most 63 bytes. Upper-case letters and special
	// characters are allowed, as in a quoted SQL identifier. Default: the external name, which is
	// the name of this object unless an administrator sets another.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="database is immutable"
	// +kubebuilder:validation:XValidation:rule="bytes(self).size() <= 63",message="database must be at most 63 bytes"
	// +kubebuilder:validation:XValidation:rule="!(self in ['postgres', 'template0', 'template1'])",message="database is a system database of PostgreSQL"
	// +kubebuilder:validation:XValidation:rule="!self.contains('\\u0000')",message="database must not contain NUL"
	Database *commonv1alpha1.PGIdentifier `json:"database,omitempty"`
	// Owner is the login role that owns the database.
	Owner Owner `json:"owner"`
	// Import has the options for a database that the provider did not create. An administrator must
	// allow the import. Without this field, the owner role keeps its password and connection limit.
	// +optional
	Import *Import `json:"import,omitempty"`
	// RestrictNames requires that a new database or owner role has the default name of a Tenant, or
	// begins with the namespace and an underscore, such as shop_orders. Existing ones are exempt. Set
	// it in compositions whose users choose the names.
	// +optional
	RestrictNames bool `json:"restrictNames,omitempty"`
	// Extensions to install. The provider installs them with the privileges of the owner. If an
	// extension needs a superuser, an administrator must install it. You can remove an entry only
	// while its extension is not installed.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=64
	Extensions []Extension `json:"extensions,omitempty"`
	// Schemas to create for the owner, before the extensions. If you remove an entry, its schema
	// stays.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=63
	// +kubebuilder:validation:items:XValidation:rule="bytes(self).size() <= 63 && !self.startsWith('pg_') && !self.contains('\\u0000')",message="a schema must have at most 63 bytes, no NUL, and not begin with pg_"
	Schemas []string `json:"schemas,omitempty"`
	// Settings for new sessions of all logins, such as statement_timeout or search_path. They
	// override defaultSettings of the provider config. If you remove a key, the provider resets it.
	// +optional
	Settings Settings `json:"settings,omitempty"`
	// Encoding of the database.
	// +optional
	// +kubebuilder:default=UTF8
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="encoding is immutable"
	Encoding string `json:"encoding,omitempty"`
	// Locale (LC_COLLATE and LC_CTYPE) of the database. Default: the locale of the template.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="locale is immutable"
	Locale *string `json:"locale,omitempty"`
	// Template is template0, or a name in templates of the provider config. If that has no entry
	// named default, the default is template0.
	// +optional
	// +kubebuilder:default=default
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="template is immutable"
	Template string `json:"template,omitempty"`
	// ConnectionLimit is how many connections the database accepts at the same time. -1 means no
	// limit, or that an imported database keeps its limit.
	// +optional
	// +kubebuilder:default=-1
	ConnectionLimit *commonv1alpha1.ConnectionLimit `json:"connectionLimit,omitempty"`
	// DeletionPolicy says what happens to the database and its owner role when this object is
	// deleted.
	// +optional
	// +kubebuilder:default=Retain
	DeletionPolicy commonv1alpha1.DeletionPolicy `json:"deletionPolicy,omitempty"`
	// TerminateConnections closes open connections to drop the database. Otherwise, the deletion
	// waits until the database has no connections.
	// +optional
	TerminateConnections bool `json:"terminateConnections,omitempty"`
	// LoginCheck tests the credentials in a Secret. This object is Ready only after a successful
	// login.
	// +optional
	LoginCheck *LoginCheck `json:"loginCheck,omitempty"`
}

// An ExtensionObservation is an installed extension.
type ExtensionObservation struct {
	// Name of the extension.
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name"`
	// Version of the extension.
	// +optional
	Version string `json:"version,omitempty"`
	// Schema of the extension.
	// +optional
	Schema string `json:"schema,omitempty"`
}

// A RegistryObservation is the entry for the database in the ownership registry, a table on the
// server that records the owner of each database.
type RegistryObservation struct {
	// RecordedOwner is the owning object.
	// +optional
	RecordedOwner commonv1alpha1.RecordedOwner `json:"recordedOwner,omitempty,omitzero"`
	// Retained is true when the recorded owner was deleted with deletionPolicy Retain.
	// +optional
	Retained bool `json:"retained,omitempty"`
}

// A ConsumerObservation contains the connection settings for applications.
type ConsumerObservation struct {
	// Host name for applications, which TLS verifies.
	// +optional
	Host string `json:"host,omitempty"`
	// HostAddr is an IP address that applications can connect to instead of resolving host.
	// +optional
	HostAddr string `json:"hostaddr,omitempty"`
	// Port for applications.
	// +optional
	Port int32 `json:"port,omitempty"`
	// +optional
	SSLMode SSLMode `json:"sslMode,omitempty"`
	// CABundle contains CA certificates in PEM format, with which applications verify the server.
	// +optional
	CABundle string `json:"caBundle,omitempty"`
}

// A UsageObservation has the approximate usage of a database. It is measured every few minutes, and
// updated here only after a clear change. Metrics have the exact values.
type UsageObservation struct {
	// Size of the database on disk, for example 850Mi.
	// +optional
	Size string `json:"size,omitempty"`
	// Connections in use, of those that ConnectionLimit applies to.
	// +optional
	Connections int32 `json:"connections,omitempty"`
	// ConnectionLimit is the limit of the database or of its owner, whichever is reached first. It
	// is missing if there is no limit.
	// +optional
	ConnectionLimit int32 `json:"connectionLimit,omitempty"`
}

// PGDatabaseObservation is the observed state of a database and its owner.
type PGDatabaseObservation struct {
	CredentialObservation `json:",inline"`

	// DatabaseOID is the object identifier (OID) of the database.
	// +optional
	DatabaseOID int64 `json:"databaseOID,omitempty"`
	// Owner is the name of the role that owns the database.
	// +optional
	Owner string `json:"owner,omitempty"`
	// Encoding of the database.
	// +optional
	Encoding string `json:"encoding,omitempty"`
	// Locale of the database.
	// +optional
	Locale string `json:"locale,omitempty"`
	// Settings are the names of the settings that the provider has applied.
	// +optional
	// +listType=set
	Settings []string `json:"settings,omitempty"`
	// ConnectRoles are the roles of the provider config that have CONNECT.
	// +optional
	// +listType=set
	ConnectRoles []string `json:"connectRoles,omitempty"`
	// Extensions of the spec that are installed.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=64
	Extensions []ExtensionObservation `json:"extensions,omitempty"`
	// +optional
	Registry RegistryObservation `json:"registry,omitempty"`
	// Import is set while the owner role of an imported database has its old password.
	// +optional
	Import *ImportObservation `json:"import,omitempty"`
	// ServerVersion is the version of PostgreSQL.
	// +optional
	ServerVersion string `json:"serverVersion,omitempty"`
	// ServerIdentity is the system identifier of the server.
	// +optional
	ServerIdentity string `json:"serverIdentity,omitempty"`
	// DeletionPolicy that applies if this object is deleted now.
	// +optional
	DeletionPolicy commonv1alpha1.DeletionPolicy `json:"deletionPolicy,omitempty"`
	// +optional
	Consumer ConsumerObservation `json:"consumer,omitempty"`
	// +optional
	Usage *UsageObservation `json:"usage,omitempty"`
}

// A PGDatabaseSpec is the desired state of a PGDatabase.
type PGDatabaseSpec struct {
	xpv2.ManagedResourceSpec `json:",inline"`

	ForProvider PGDatabaseParameters `json:"forProvider"`
}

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

// A PGDatabaseStatus is the observed state of a PGDatabase.
//
// +structType=atomic
type PGDatabaseStatus struct {
	xpv2.ManagedResourceStatus `json:",inline"`

	AtProvider PGDatabaseObservation `json:"atProvider,omitempty"`
}

// A PGDatabase manages a PostgreSQL database with its owner role and extensions. Its external name
// is the name of the database.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.status) || !has(oldSelf.status.atProvider) || !has(oldSelf.status.atProvider.extensions) || !has(oldSelf.spec.forProvider.extensions) || oldSelf.status.atProvider.extensions.all(i, !oldSelf.spec.forProvider.extensions.exists(o, o.name == i.name) || has(self.spec.forProvider.extensions) && self.spec.forProvider.extensions.exists(n, n.name == i.name))",message="installed extensions cannot be removed, because that could drop data: keep their entries",fieldPath=".spec.forProvider.extensions"
// +kubebuilder:printcolumn:name="READY",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].status"
// +kubebuilder:printcolumn:name="SYNCED",type="string",JSONPath=".status.conditions[?(@.type=='Synced')].status"
// +kubebuilder:printcolumn:name="EXTERNAL-NAME",type="string",JSONPath=".metadata.annotations.crossplane\\.io/external-name"
// +kubebuilder:printcolumn:name="OWNER",type="string",JSONPath=".spec.forProvider.owner.name"
// +kubebuilder:printcolumn:name="REASON",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].reason",priority=1
// +kubebuilder:printcolumn:name="SIZE",type="string",JSONPath=".status.atProvider.usage.size",priority=1
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:resource:scope=Namespaced,shortName=pgdb,categories={crossplane,managed,terdut}
type PGDatabase struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   PGDatabaseSpec   `json:"spec"`
	Status PGDatabaseStatus `json:"status,omitempty"`
}
