package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
)

// An SSLMode is how a connection is encrypted and how the server is verified, as in libpq's
// sslmode. The modes allow and prefer are not supported, because they can fall back to an
// unencrypted connection.
//
// +kubebuilder:validation:Enum=disable;require;verify-ca;verify-full
type SSLMode string

// The SSL modes.
const (
	SSLDisable    SSLMode = "disable"
	SSLRequire    SSLMode = "require"
	SSLVerifyCA   SSLMode = "verify-ca"
	SSLVerifyFull SSLMode = "verify-full"
)

// ConsumerEndpoint contains the connection settings for applications. Unset fields have the value
// of the provider's own connection.
type ConsumerEndpoint struct {
	// Host is the DNS name that applications connect to.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	Host *string `json:"host,omitempty"`
	// HostAddr is an IP address that applications can connect to instead of resolving host. TLS
	// still verifies host.
	// +optional
	// +kubebuilder:validation:MaxLength=45
	HostAddr *string `json:"hostaddr,omitempty"`
	// Port that applications connect to.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port *int32 `json:"port,omitempty"`
	// CABundle contains CA certificates in PEM format, with which applications verify the server.
	// It is shown in the status of PGDatabases.
	// +optional
	// +kubebuilder:validation:MaxLength=65536
	CABundle *string `json:"caBundle,omitempty"`
	// SkipLoginCheck says that the provider cannot reach this address. It then tests logins only at
	// its own address, and the condition LoginVerified says so.
	// +optional
	SkipLoginCheck bool `json:"skipLoginCheck,omitempty"`
}

// DefaultTemplate is the name of the Template for databases that name none.
const DefaultTemplate = "default"

// A Template is a template database that an administrator offers.
type Template struct {
	// Name by which teams choose the template.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name"`
	// Database to copy. It must have IS_TEMPLATE set, and an owner with CREATEDB or SUPERUSER.
	Database commonv1alpha1.PGIdentifier `json:"database"`
}

// An Adoption is an administrator's permission to take over existing databases and their roles.
//
// For one database, it names the recorded owner (a UID, or Unregistered) and the new owner:
// {database: orders, from: Unregistered, to: shop/orders}. For all databases, it has only from:
//   - Retained: a new object gets what a deleted object with the same name left behind.
//   - ControlPlane/UID: an object replaces the one with the same name in that previous cluster.
//   - Original/TIME: this cluster, restored from a backup, replaces the one last active at TIME.
//   - Server/ID: the provider accepts this upgrade or restore of the server.
//
// +kubebuilder:validation:XValidation:rule="has(self.to) == (self.database != '*')",message="set both database and to, or neither"
// +kubebuilder:validation:XValidation:rule="has(self.to) != self.from.matches('^(Retained|(ControlPlane|Server)/.+|Original/[0-9-]{10}T[0-9:]{8}Z)$')",message="set database, from and to, or only from with Retained, ControlPlane/UID, Original/TIME or Server/ID"
// +kubebuilder:validation:XValidation:rule="has(self.to) || !has(self.recreate)",message="recreate requires database and to"
type Adoption struct {
	// Database to take over. Default: all.
	// +optional
	// +kubebuilder:default="*"
	Database commonv1alpha1.PGIdentifier `json:"database,omitempty"`

	commonv1alpha1.AdoptionTarget `json:",inline"`
}

// ServerSpec contains the fields that ProviderConfig and ClusterProviderConfig share.
type ServerSpec struct {
	// Host is the DNS name of the server. TLS verifies it, even if hostaddr is set.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Host string `json:"host"`
	// HostAddr is an IP address to connect to instead of resolving host.
	// +optional
	// +kubebuilder:validation:MaxLength=45
	HostAddr *string `json:"hostaddr,omitempty"`
	// Port of the server.
	// +optional
	// +kubebuilder:default=5432
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port,omitempty"`
	// Database that the provider connects to for administration.
	// +optional
	// +kubebuilder:default=postgres
	// +kubebuilder:validation:XValidation:rule="self != 'template0' && self != 'template1'",message="template databases cannot be used for connections"
	Database commonv1alpha1.PGIdentifier `json:"database,omitempty"`
	// RegistryDatabase is the database in which the provider records the owner of each database.
	// The provider creates it if it does not exist.
	// +optional
	// +kubebuilder:default=terdut
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="registryDatabase is immutable"
	// +kubebuilder:validation:XValidation:rule="bytes(self).size() <= 63",message="registryDatabase must be at most 63 bytes"
	// +kubebuilder:validation:XValidation:rule="self != 'template0' && self != 'template1'",message="template databases cannot be used for connections"
	RegistryDatabase commonv1alpha1.PGIdentifier `json:"registryDatabase,omitempty"`
	// SSLMode for connections of the provider and of applications.
	// +optional
	// +kubebuilder:default=verify-full
	SSLMode SSLMode `json:"sslMode,omitempty"`
	// PlaintextPasswords makes the provider send passwords instead of SCRAM verifiers, for servers that
	// refuse verifiers. The server can then log them. It needs the sslMode verify-full.
	// +optional
	PlaintextPasswords bool `json:"plaintextPasswords,omitempty"`
	// CABundle contains CA certificates in PEM format to verify the server's certificate. Default:
	// the CA certificates of the provider's image.
	// +optional
	// +kubebuilder:validation:MaxLength=65536
	CABundle *string `json:"caBundle,omitempty"`
	// Consumer contains the connection settings for applications, if they differ from those of the
	// provider.
	// +optional
	Consumer *ConsumerEndpoint `json:"consumer,omitempty"`
	// Templates that teams can choose, in addition to template0. The entry named default applies to
	// new databases that name no template.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=64
	Templates []Template `json:"templates,omitempty"`
	// DefaultSettings apply to all databases that do not have the same key in their settings.
	// +optional
	DefaultSettings Settings `json:"defaultSettings,omitempty"`
	// ConnectRoles get CONNECT on all databases, for poolers, monitoring and backups. The provider
	// ignores roles that do not exist, and roles of tenants.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=63
	ConnectRoles []string `json:"connectRoles,omitempty"`
	// MaxConnections limits how many connections the provider has to this server at the same time,
	// including those for login checks.
	// +optional
	// +kubebuilder:default=8
	// +kubebuilder:validation:Minimum=3
	// +kubebuilder:validation:Maximum=200
	MaxConnections int32 `json:"maxConnections,omitempty"`
	// Rotation says how long a previous credential works if its object sets no overlap.
	// +optional
	Rotation RotationDefaults `json:"rotation,omitzero"`
	// VerifyInterval is how often the provider checks the login and the extensions of an unchanged
	// database. Default: the value of the provider's flag --verify-interval.
	// +optional
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('10s')",message="verifyInterval must be at least 10s"
	VerifyInterval *metav1.Duration `json:"verifyInterval,omitempty"`
	// Adoptions allow PGDatabases to take over existing databases.
	// +optional
	// +listType=map
	// +listMapKey=database
	// +listMapKey=from
	// +kubebuilder:validation:MaxItems=256
	Adoptions []Adoption `json:"adoptions,omitempty"`
}

// CredentialKeys are the keys of a Secret with credentials.
type CredentialKeys struct {
	// UsernameKey is the key of the user name in the Secret.
	// +optional
	// +kubebuilder:default=username
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	UsernameKey string `json:"usernameKey,omitempty"`
	// PasswordKey is the key of the password in the Secret.
	// +optional
	// +kubebuilder:default=password
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	PasswordKey string `json:"passwordKey,omitempty"`
}

// LocalCredentials are the credentials of the provider's role, in the namespace of the
// ProviderConfig.
type LocalCredentials struct {
	// SecretRef names a Secret of this namespace.
	SecretRef commonv1alpha1.LocalSecretReference `json:"secretRef"`

	CredentialKeys `json:",inline"`
}

// Credentials are the credentials of the provider's role, in any namespace.
type Credentials struct {
	// SecretRef names a Secret.
	SecretRef commonv1alpha1.SecretReference `json:"secretRef"`

	CredentialKeys `json:",inline"`
}

// A ProviderConfigSpec is the desired state of a ProviderConfig.
//
// +kubebuilder:validation:XValidation:rule="!(has(self.caBundle) && has(self.caBundleRef))",message="set at most one of caBundle and caBundleRef"
type ProviderConfigSpec struct {
	ServerSpec `json:",inline"`

	// CABundleRef selects the CA certificates in a Secret of this namespace.
	// +optional
	CABundleRef *commonv1alpha1.LocalSecretKeySelector `json:"caBundleRef,omitempty"`
	// ClientCertificateRef names a kubernetes.io/tls Secret of this namespace with the provider's
	// client certificate.
	// +optional
	ClientCertificateRef *commonv1alpha1.LocalSecretReference `json:"clientCertificateRef,omitempty"`
	// Credentials of the role that the provider logs in as. It needs CREATEDB and CREATEROLE, but
	// not SUPERUSER.
	Credentials LocalCredentials `json:"credentials"`
}

// Limits apply to the PGDatabases that use a ClusterProviderConfig. A lower limit does not affect
// existing databases.
type Limits struct {
	// ConnectionLimit is the highest owner.connectionLimit that a PGDatabase can set. -1 (no limit)
	// is then not allowed. Default: any value.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=262143
	ConnectionLimit int32 `json:"connectionLimit,omitempty"`
	// DatabasesPerNamespace is how many databases a namespace can have on this server, including
	// retained databases of deleted objects. Default: any number.
	// +optional
	// +kubebuilder:validation:Minimum=1
	DatabasesPerNamespace int32 `json:"databasesPerNamespace,omitempty"`
}

// A ClusterProviderConfigSpec is the desired state of a ClusterProviderConfig.
//
// +kubebuilder:validation:XValidation:rule="!(has(self.caBundle) && has(self.caBundleRef))",message="set at most one of caBundle and caBundleRef"
type ClusterProviderConfigSpec struct {
	ServerSpec `json:",inline"`

	// CABundleRef selects the CA certificates in a Secret.
	// +optional
	CABundleRef *commonv1alpha1.SecretKeySelector `json:"caBundleRef,omitempty"`
	// ClientCertificateRef names a kubernetes.io/tls Secret with the provider's client certificate.
	// +optional
	ClientCertificateRef *commonv1alpha1.SecretReference `json:"clientCertificateRef,omitempty"`
	// Credentials of the role that the provider logs in as. It needs CREATEDB and CREATEROLE, but
	// not SUPERUSER.
	Credentials Credentials `json:"credentials"`
	// AllowedNamespaces are the namespaces whose PGDatabases can create databases on this server.
	// Existing databases are not affected.
	// +optional
	// +kubebuilder:default={from: All}
	AllowedNamespaces commonv1alpha1.AllowedNamespaces `json:"allowedNamespaces,omitempty"`
	// Limits for each database and for each namespace.
	// +optional
	Limits Limits `json:"limits,omitempty"`
}

// ServerObservation is the result of the last health check of the server.
type ServerObservation struct {
	// ServerVersion is the version of PostgreSQL, for example 16.4.
	// +optional
	ServerVersion string `json:"serverVersion,omitempty"`
	// ServerIdentity is the system identifier of the server. initdb creates it.
	// +optional
	ServerIdentity string `json:"serverIdentity,omitempty"`
	// TLS is the TLS version of the connection. Empty: the connection is not encrypted.
	// +optional
	TLS string `json:"tls,omitempty"`
	// MissingPrivileges are the privileges that the provider's role needs but does not have,
	// sorted.
	// +optional
	// +listType=set
	MissingPrivileges []string `json:"missingPrivileges,omitempty"`
	// RetainedDatabases is the number of databases on the server that deleted objects of this
	// cluster left behind.
	// +optional
	RetainedDatabases int64 `json:"retainedDatabases,omitempty"`
	// Change is set after an upgrade or a restore from a dump, until an administrator accepts it.
	// +optional
	Change *ServerChange `json:"change,omitempty"`
	// Warnings are restrictions and risks of the server. kubectl terdut doctor prints them.
	// +optional
	// +listType=atomic
	Warnings []ServerWarning `json:"warnings,omitempty"`
}

// A ServerChange describes databases and roles that have their recorded names, but a new identity.
type ServerChange struct {
	// From is the value for the entry in spec.adoptions that accepts exactly this change.
	From string `json:"from"`
	// Databases is the number of databases with a new identity.
	Databases int64 `json:"databases"`
	// Roles is the number of roles with a new identity.
	Roles int64 `json:"roles"`
}

// A ServerWarning is a problem that only an administrator can fix.
type ServerWarning struct {
	// Message describes the problem.
	Message string `json:"message"`
	// Fix is the next step.
	Fix string `json:"fix"`
}

// A Heartbeat detects another cluster with the same identity, for example one that was restored
// from a backup of this cluster. It changes every minute.
type Heartbeat struct {
	// Last heartbeat that the provider has written to the registry.
	Last metav1.MicroTime `json:"last"`
	// Next heartbeat that the provider will write to the registry.
	Next metav1.MicroTime `json:"next"`
}

// TypeHealthy is true when the last health check succeeded, and the provider's role has the required
// privileges.
const TypeHealthy xpv2.ConditionType = "Healthy"

// A ProviderConfigStatus is the observed state of a provider config.
type ProviderConfigStatus struct {
	xpv2.ProviderConfigStatus `json:",inline"`

	// ObservedGeneration is the metadata.generation that the conditions describe.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// Server is the result of the last health check.
	// +optional
	Server ServerObservation `json:"server,omitempty"`
	// Heartbeat of this cluster on the server.
	// +optional
	Heartbeat *Heartbeat `json:"heartbeat,omitempty"`
	// UnlistedLogins are the roles of logins that their Tenant does not list any more, for example
	// after a restore. The provider disables them. The list has at most 100 entries.
	// +optional
	// +listType=atomic
	UnlistedLogins []UnlistedLogin `json:"unlistedLogins,omitempty"`
}

// An UnlistedLogin is a role that the provider created for a login which its Tenant does not list.
type UnlistedLogin struct {
	// Role is the name of the role.
	Role string `json:"role"`
	// Tenant is the namespace/name of the Tenant.
	Tenant string `json:"tenant"`
	// Error says why the role may still have access. Empty: it has no LOGIN and no session.
	// +optional
	Error string `json:"error,omitempty"`
}

// A ProviderConfig configures access to a PostgreSQL server for the PGDatabases of its own
// namespace.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="HEALTHY",type="string",JSONPath=".status.conditions[?(@.type=='Healthy')].status"
// +kubebuilder:printcolumn:name="HOST",type="string",JSONPath=".spec.host"
// +kubebuilder:printcolumn:name="VERSION",type="string",JSONPath=".status.server.serverVersion"
// +kubebuilder:printcolumn:name="USERS",type="integer",JSONPath=".status.users",priority=1
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:resource:scope=Namespaced,categories={crossplane,providerconfig,terdut}
type ProviderConfig struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   ProviderConfigSpec   `json:"spec"`
	Status ProviderConfigStatus `json:"status,omitempty"`
}

// A ClusterProviderConfig configures access to a PostgreSQL server for the PGDatabases of all
// namespaces. Administrators manage it.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="HEALTHY",type="string",JSONPath=".status.conditions[?(@.type=='Healthy')].status"
// +kubebuilder:printcolumn:name="HOST",type="string",JSONPath=".spec.host"
// +kubebuilder:printcolumn:name="VERSION",type="string",JSONPath=".status.server.serverVersion"
// +kubebuilder:printcolumn:name="USERS",type="integer",JSONPath=".status.users",priority=1
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:resource:scope=Cluster,categories={crossplane,providerconfig,terdut}
type ClusterProviderConfig struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   ClusterProviderConfigSpec `json:"spec"`
	Status ProviderConfigStatus      `json:"status,omitempty"`
}
