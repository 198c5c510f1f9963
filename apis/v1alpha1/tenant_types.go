package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
)

// A ConfigReference names a ClusterProviderConfig, which an administrator manages.
type ConfigReference struct {
	// Name of the ClusterProviderConfig.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// A SecretStoreReference names a store of External Secrets.
type SecretStoreReference struct {
	// Kind of the store.
	// +optional
	// +kubebuilder:default=ClusterSecretStore
	// +kubebuilder:validation:Enum=ClusterSecretStore;SecretStore
	Kind string `json:"kind,omitempty"`
	// Name of the store.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// KubernetesAccess reads the credential with an OpenBao role that can read nothing else.
type KubernetesAccess struct {
	// ServiceAccountName is the ServiceAccount of this namespace that External Secrets logs in as.
	// Default: a new ServiceAccount for this purpose.
	// +optional
	ServiceAccountName *commonv1alpha1.ObjectName `json:"serviceAccountName,omitempty"`
}

// SharedAccess reads the credential through a store that can read the secrets of all namespaces.
type SharedAccess struct{}

// TenantAccess says who can read the credential in OpenBao.
//
// +kubebuilder:validation:XValidation:rule="[has(self.kubernetes), has(self.shared)].filter(x, x).size() == 1",message="set exactly one of kubernetes and shared"
type TenantAccess struct {
	// Kubernetes creates a policy, a role and a SecretStore for this Tenant only.
	// +optional
	Kubernetes *KubernetesAccess `json:"kubernetes,omitempty"`
	// Shared uses the store in secretStoreRef. Every user who can create an ExternalSecret for that
	// store can read all secrets that the store can read.
	// +optional
	Shared *SharedAccess `json:"shared,omitempty"`
}

// A RotationWindow is a time of the day for scheduled rotations.
type RotationWindow struct {
	// Start of the window in UTC, for example 02:30.
	// +kubebuilder:validation:Pattern=`^([01][0-9]|2[0-3]):[0-5][0-9]$`
	Start string `json:"start"`
	// Duration of the window, from 1h to 24h.
	// +optional
	// +kubebuilder:default="4h"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1h') && duration(self) <= duration('24h')",message="duration must be from 1h to 24h"
	Duration *metav1.Duration `json:"duration,omitempty"`
	// Days on which the window starts. Default: every day.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=7
	// +kubebuilder:validation:items:Enum=Monday;Tuesday;Wednesday;Thursday;Friday;Saturday;Sunday
	Days []string `json:"days,omitempty"`
}

// A TenantRotation replaces the user name and the password of applications.
//
// +kubebuilder:validation:XValidation:rule="!has(self.window) || has(self.every)",message="window requires every"
// +kubebuilder:validation:XValidation:rule="!has(self.every) || duration(self.every) > (has(self.overlap) ? duration(self.overlap) : duration('24h'))",message="every must be longer than overlap"
type TenantRotation struct {
	// Trigger is any string. When you change it, the Tenant gets a new credential.
	// +optional
	Trigger commonv1alpha1.RotationTrigger `json:"trigger,omitempty"`
	// LeakedAt reports a leak: set it to the current time. The current and the previous credential and
	// their sessions end at once, and the Secret gets a new one. Only a later time repeats this.
	// +optional
	LeakedAt *metav1.Time `json:"leakedAt,omitempty"`
	// Overlap is how long the previous credential and its sessions work after the Secret has the new
	// one. A change can only shorten an overlap that has begun. With 0s, the user name stays the same.
	// A value is a hard deadline. Without one, the overlap ends when the previous credential is unused,
	// after 24 hours at the earliest and 7 days at the latest. An administrator can change these limits.
	// +optional
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s')",message="overlap must not be negative"
	Overlap *metav1.Duration `json:"overlap,omitempty"`
	// Every is the age at which a credential is replaced automatically.
	// +optional
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('24h')",message="every must be at least 24h"
	Every *metav1.Duration `json:"every,omitempty"`
	// Window limits automatic rotations to a time of the day.
	// +optional
	Window *RotationWindow `json:"window,omitempty"`
}

// A SecretTemplate adds labels, annotations and keys to a Secret.
type SecretTemplate struct {
	// Labels of the Secret.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, k.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))",message="labels must have valid keys, such as app or example.org/app"
	Labels map[string]LabelValue `json:"labels,omitempty"`
	// Annotations of the Secret.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, k.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))",message="annotations must have valid keys, such as app or example.org/app"
	Annotations map[string]AnnotationValue `json:"annotations,omitempty"`
	// Data has additional keys of the Secret. Values can contain placeholders such as {{ .uri }} or
	// {{ .password | urlquery }}. The names are host, hostaddr, port, dbname, owner, username,
	// password, sslmode, uri, ca, jdbc, pgpass and dotnet. The filters are urlquery and toJson.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, k.matches('^[.]?[-_a-zA-Z0-9][-._a-zA-Z0-9]{0,251}$'))",message="data must have keys of letters, digits, '-', '_' and '.', and not begin with '..'"
	// +kubebuilder:validation:XValidation:rule="self.all(k, !(k in ['host', 'hostaddr', 'port', 'dbname', 'owner', 'username', 'password', 'sslmode', 'uri', 'ca.crt']))",message="data must not have a standard key of the Secret: choose another name"
	Data map[string]SecretValue `json:"data,omitempty"`
}

// A LabelValue is the value of a label.
//
// +kubebuilder:validation:MaxLength=63
// +kubebuilder:validation:Pattern=`^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$`
type LabelValue string

// An AnnotationValue is the value of an annotation. External Secrets would replace placeholders, and
// an annotation must not contain a password.
//
// +kubebuilder:validation:MaxLength=4096
// +kubebuilder:validation:XValidation:rule="!self.contains('{{')",message="annotations must not contain placeholders"
type AnnotationValue string

// A SecretValue is text with placeholders. External Secrets gets no other template code, because its
// functions could read other Secrets, or show a value in an event.
//
// +kubebuilder:validation:MaxLength=4096
// +kubebuilder:validation:XValidation:rule="self.matches('^([^{]|[{][^{]|[{][{] ?[.](host|hostaddr|port|dbname|owner|username|password|sslmode|uri|ca|jdbc|pgpass|dotnet)( ?[|] ?(urlquery|toJson))? ?}})*[{]?$')",message="{{ must begin a placeholder, such as {{ .uri }} or {{ .password | urlquery }}: see docs/applications/connect.md"
// +kubebuilder:validation:XValidation:rule="!self.matches('(?s)[{][{] ?[.]ca.*[{][{] ?[.]ca')",message="a value can have {{ .ca }} only once, because it can be large"
type SecretValue string

// A TenantLogin is an additional login role of the database.
//
// +kubebuilder:validation:XValidation:rule="has(self.secretName) == has(oldSelf.secretName)",message="secretName is immutable"
type TenantLogin struct {
	// Name of the login. The names of its role and its Secret contain it.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Name string `json:"name"`
	// Access is ReadOnly, ReadWrite or Owner. ReadOnly can read all current and future tables, views
	// and sequences in all schemas. ReadWrite can also change their data. Owner can also create,
	// change and drop objects.
	Access postgresqlv1alpha1.LoginAccess `json:"access"`
	// ValidUntil is when the login expires, for example 2030-01-31T18:00:00Z. From then on, the server
	// rejects its password, and the provider ends its sessions. The Tenant stays Ready.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self.getFullYear() >= 2000 && self.getFullYear() < 9999",message="the year must be from 2000 to 9998"
	ValidUntil *metav1.Time `json:"validUntil,omitempty"`
	// ConnectionLimit is how many connections the login can have at the same time. -1 means no
	// limit.
	// +optional
	// +kubebuilder:default=50
	ConnectionLimit *commonv1alpha1.ConnectionLimit `json:"connectionLimit,omitempty"`
	// SecretName is the Secret of this namespace that receives the credentials. Default:
	// <tenant>-db-<name>.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="secretName is immutable"
	SecretName *commonv1alpha1.ObjectName `json:"secretName,omitempty"`
	// Rotation replaces the user name and the password of this login.
	// +optional
	Rotation *TenantRotation `json:"rotation,omitempty"`
}

// A TenantSpec is the desired state of a Tenant.
//
// +kubebuilder:validation:XValidation:rule="has(self.database) == has(oldSelf.database)",message="database is immutable"
// +kubebuilder:validation:XValidation:rule="has(self.owner) == has(oldSelf.owner)",message="owner is immutable"
// +kubebuilder:validation:XValidation:rule="has(self.template) == has(oldSelf.template) && has(self.encoding) == has(oldSelf.encoding) && has(self.locale) == has(oldSelf.locale)",message="template, encoding and locale are immutable"
// +kubebuilder:validation:XValidation:rule="has(self.secretName) == has(oldSelf.secretName)",message="secretName is immutable"
// +kubebuilder:validation:XValidation:rule="has(self.owner) || !has(self.database) || !(self.database.startsWith('pg_') || self.database in ['public', 'none'])",message="owner is required: the database name is a role name that PostgreSQL reserves"
// +kubebuilder:validation:XValidation:rule="!has(self.__import__) || has(self.connectionLimit)",message="import requires connectionLimit, because the default of 50 may be too low: set the limit of the existing role, or -1 for none"
type TenantSpec struct {
	// InstanceRef names the ClusterProviderConfig (postgresql.terdut.ryuvia.com) of the PostgreSQL
	// server.
	// +optional
	// +kubebuilder:default={name: "default"}
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="instanceRef is immutable"
	InstanceRef ConfigReference `json:"instanceRef,omitempty"`
	// BaoRef names the ClusterProviderConfig (openbao.terdut.ryuvia.com) of the OpenBao server.
	// +optional
	// +kubebuilder:default={name: "default"}
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="baoRef is immutable"
	BaoRef ConfigReference `json:"baoRef,omitempty"`
	// Access says who can read the credential in OpenBao. Default: access.default of the
	// ClusterProviderConfig in baoRef. Unless an administrator has changed it, only ExternalSecrets
	// of this namespace can read the credential.
	// +optional
	Access *TenantAccess `json:"access,omitempty"`
	// SecretStoreRef names a SecretStore or ClusterSecretStore of External Secrets for the same
	// OpenBao server. It is only used for shared access. If access is not set, another store than the
	// default one selects shared access.
	// +optional
	// +kubebuilder:default={kind: "ClusterSecretStore", name: "openbao"}
	SecretStoreRef SecretStoreReference `json:"secretStoreRef,omitempty"`
	// Database is the name of the database, at most 63 bytes. Default: a unique name made from the
	// namespace and the name of the Tenant.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="database is immutable"
	// +kubebuilder:validation:XValidation:rule="bytes(self).size() <= 63",message="database must be at most 63 bytes"
	// +kubebuilder:validation:XValidation:rule="!(self in ['postgres', 'template0', 'template1'])",message="database is a system database of PostgreSQL"
	// +kubebuilder:validation:XValidation:rule="!self.contains('\\u0000')",message="database must not contain NUL"
	// +kubebuilder:validation:XValidation:rule="!self.matches('[\\\\x{7f}-\\\\x{9f}]')",message="database must not contain the control characters U+007F to U+009F"
	Database *commonv1alpha1.PGIdentifier `json:"database,omitempty"`
	// Owner is the name of the login role that owns the database, at most 63 bytes. Default: the
	// name of the database.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="owner is immutable"
	// +kubebuilder:validation:XValidation:rule="bytes(self).size() <= 63",message="owner must be at most 63 bytes"
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('pg_') && !(self in ['public', 'none', 'postgres'])",message="owner is reserved by PostgreSQL"
	// +kubebuilder:validation:XValidation:rule="!self.contains('\\u0000')",message="owner must not contain NUL"
	// +kubebuilder:validation:XValidation:rule="!self.matches('[\\\\x{7f}-\\\\x{9f}]')",message="owner must not contain the control characters U+007F to U+009F"
	Owner *commonv1alpha1.PGIdentifier `json:"owner,omitempty"`
	// Template is a name in templates of the ClusterProviderConfig, or template0. The database starts
	// as a copy of it. Default: the entry named default, or else template0.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="template is immutable"
	Template string `json:"template,omitempty"`
	// Encoding of the database. Default: UTF8.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="encoding is immutable"
	Encoding string `json:"encoding,omitempty"`
	// Locale (LC_COLLATE and LC_CTYPE) of the database. Default: the locale of the template.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="locale is immutable"
	Locale string `json:"locale,omitempty"`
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
	Settings postgresqlv1alpha1.Settings `json:"settings,omitempty"`
	// Extensions to install. The provider installs them with the privileges of the owner. If an
	// extension needs a superuser, an administrator must install it. You can remove an entry only
	// while its extension is not installed.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=64
	Extensions []postgresqlv1alpha1.Extension `json:"extensions,omitempty"`
	// ConnectionLimit is how many connections the owner role can have at the same time. -1 means no
	// limit. Default: 50.
	// +optional
	ConnectionLimit *commonv1alpha1.ConnectionLimit `json:"connectionLimit,omitempty"`
	// SecretName is the Secret of this namespace that receives the credentials. Default: <name>-db.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="secretName is immutable"
	SecretName *commonv1alpha1.ObjectName `json:"secretName,omitempty"`
	// Import has the options for a database that already exists. An administrator must allow the
	// import, which also works without this field. The owner role then keeps its password and
	// connection limit.
	// +optional
	Import *postgresqlv1alpha1.Import `json:"import,omitempty"`
	// SecretTemplate adds labels, annotations and keys to the Secret, for applications that need
	// other key names or a connection string. The standard keys stay.
	// +optional
	SecretTemplate *SecretTemplate `json:"secretTemplate,omitempty"`
	// DeletionPolicy says what happens to the database, its owner role and the credential in
	// OpenBao when this Tenant is deleted.
	// +optional
	// +kubebuilder:default=Retain
	DeletionPolicy commonv1alpha1.DeletionPolicy `json:"deletionPolicy,omitempty"`
	// Rotation replaces the user name and the password of applications.
	// +optional
	Rotation *TenantRotation `json:"rotation,omitempty"`
	// Logins are additional login roles of the database, each with its own password and Secret. If
	// you remove an entry, its role and its password are deleted, and no data.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=10
	Logins []TenantLogin `json:"logins,omitempty"`
}

// A TenantPhase is the progress of a Tenant. During creation, it never goes back to an earlier
// phase.
//
// +kubebuilder:validation:Enum=Planned;CredentialCreated;RoleCreated;DatabaseCreated;ExternalSecretCreated;CredentialProjected;Ready;Conflict;Failed
type TenantPhase string

// Phases in the order of creation, and the two error phases.
const (
	// PhasePlanned means that no external resource exists yet.
	PhasePlanned TenantPhase = "Planned"
	// PhaseCredentialCreated means that the password is stored in OpenBao.
	PhaseCredentialCreated TenantPhase = "CredentialCreated"
	// PhaseRoleCreated means that the owner role exists.
	PhaseRoleCreated TenantPhase = "RoleCreated"
	// PhaseDatabaseCreated means that the database and its extensions exist.
	PhaseDatabaseCreated TenantPhase = "DatabaseCreated"
	// PhaseExternalSecretCreated means that the ExternalSecret exists.
	PhaseExternalSecretCreated TenantPhase = "ExternalSecretCreated"
	// PhaseCredentialProjected means that External Secrets has written the Secret.
	PhaseCredentialProjected TenantPhase = "CredentialProjected"
	// PhaseReady means that a login with the credentials in the Secret succeeded.
	PhaseReady TenantPhase = "Ready"
	// PhaseConflict means that a name is already used by a resource that this Tenant does not own.
	PhaseConflict TenantPhase = "Conflict"
	// PhaseFailed means that a user or an administrator must fix a problem. The conditions describe it.
	PhaseFailed TenantPhase = "Failed"
)

// Condition types of a Tenant, in addition to those of Crossplane.
const (
	// TypeCredentialReady is true when the credential is stored in OpenBao.
	TypeCredentialReady = "CredentialReady"
	// TypeDatabaseReady is true when the role, the database and its extensions match the spec.
	TypeDatabaseReady = "DatabaseReady"
	// TypeAccessReady is true when the SecretStore for the credential is ready. Only the Tenant's
	// own store is checked.
	TypeAccessReady = "AccessReady"
	// TypeSecretProjected is true when External Secrets has written the Secret.
	TypeSecretProjected = "SecretProjected"
	// TypeLoginVerified is true when a login with the credentials in the Secret succeeded.
	TypeLoginVerified = "LoginVerified"
	// TypeLoginsReady is true when all additional logins work. A Tenant that never had any does not
	// have this condition.
	TypeLoginsReady = "LoginsReady"
	// TypeAvailable is true when Ready is true. Otherwise, it has the reason and message of the
	// condition that explains why Ready is false.
	TypeAvailable = "Available"
)

// A TenantCredential describes the credential of applications.
type TenantCredential struct {
	// Username in the Secret.
	// +optional
	Username string `json:"username,omitempty"`
	// CreatedTime is when the password was generated.
	// +optional
	CreatedTime *metav1.Time `json:"createdTime,omitempty"`
	// RotationTime is when the next automatic rotation starts.
	// +optional
	RotationTime *metav1.Time `json:"rotationTime,omitempty"`
	// Trigger is the value of rotation.trigger for which the password was generated.
	// +optional
	Trigger string `json:"trigger,omitempty"`
	// LeakedAt is the last value of rotation.leakedAt for which the credentials were revoked.
	// +optional
	LeakedAt *metav1.Time `json:"leakedAt,omitempty"`
	// Previous is the login of the previous credential, while it works.
	// +optional
	Previous *postgresqlv1alpha1.PreviousLogin `json:"previous,omitempty"`
}

// A TenantLoginStatus is the observed state of an additional login.
type TenantLoginStatus struct {
	// Name of the login.
	Name string `json:"name"`
	// Credential describes the credential in its Secret.
	// +optional
	Credential *TenantCredential `json:"credential,omitempty"`
}

// PreviousLogins returns the previous logins of all credentials that have one.
func (s *TenantStatus) PreviousLogins() (previous []*postgresqlv1alpha1.PreviousLogin) {
	for _, l := range append([]TenantLoginStatus{{Credential: s.Credential}}, s.Logins...) {
		if l.Credential != nil && l.Credential.Previous != nil {
			previous = append(previous, l.Credential.Previous)
		}
	}
	return previous
}

// A TenantStatus is the observed state of a Tenant.
type TenantStatus struct {
	// Phase is the progress of the Tenant.
	// +optional
	Phase TenantPhase `json:"phase,omitempty"`
	// Database is the name of the database.
	// +optional
	Database string `json:"database,omitempty"`
	// Owner is the name of the role that owns the database.
	// +optional
	Owner string `json:"owner,omitempty"`
	// Host that applications connect to.
	// +optional
	Host string `json:"host,omitempty"`
	// HostAddr is an IP address that applications can connect to instead of resolving host.
	// +optional
	HostAddr string `json:"hostaddr,omitempty"`
	// Port that applications connect to.
	// +optional
	Port int32 `json:"port,omitempty"`
	// Extensions are the names of the installed extensions.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=63
	Extensions []string `json:"extensions,omitempty"`
	// SecretRef names the Secret with the credentials.
	// +optional
	SecretRef *commonv1alpha1.LocalSecretReference `json:"secretRef,omitempty"`
	// Credential describes the credential in the Secret.
	// +optional
	Credential *TenantCredential `json:"credential,omitempty"`
	// Logins are the additional logins.
	// +optional
	// +listType=atomic
	Logins []TenantLoginStatus `json:"logins,omitempty"`
	// KVURL is the URL of the credential in OpenBao's API. It does not contain the credential.
	// +optional
	KVURL string `json:"kvURL,omitempty"`
	// DeletionPolicy is Delete if deleting this object now could delete any of its data.
	// +optional
	DeletionPolicy commonv1alpha1.DeletionPolicy `json:"deletionPolicy,omitempty"`
	// ObservedGeneration is the metadata.generation that this status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
}

// A Tenant is a PostgreSQL database with a login role as its owner. OpenBao stores the role's
// password, and a Secret delivers the credentials to applications. A Tenant is Ready after a
// successful login with them.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.status) || !has(oldSelf.status.extensions) || !has(oldSelf.spec.extensions) || oldSelf.status.extensions.all(i, !oldSelf.spec.extensions.exists(o, o.name == i) || has(self.spec.extensions) && self.spec.extensions.exists(n, n.name == i))",message="installed extensions cannot be removed, because that could drop data: keep their entries",fieldPath=".spec.extensions"
// +kubebuilder:printcolumn:name="PHASE",type="string",JSONPath=".status.phase"
// +kubebuilder:printcolumn:name="REASON",type="string",JSONPath=".status.conditions[?(@.type=='Available')].reason"
// +kubebuilder:printcolumn:name="DATABASE",type="string",JSONPath=".status.database"
// +kubebuilder:printcolumn:name="SECRET",type="string",JSONPath=".status.secretRef.name"
// +kubebuilder:printcolumn:name="PASSWORD-AGE",type="date",JSONPath=".status.credential.createdTime",priority=1
// +kubebuilder:printcolumn:name="MESSAGE",type="string",JSONPath=".status.conditions[?(@.type=='Available')].message",priority=1
// +kubebuilder:resource:scope=Namespaced,path=tenants,categories={terdut}
type Tenant struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   TenantSpec   `json:"spec,omitempty"`
	Status TenantStatus `json:"status,omitempty"`
}
