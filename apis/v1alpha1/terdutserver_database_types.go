package v1alpha1

import (
	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
)

// A ServerDatabase is the PostgreSQL database of the on-call server.
//
// +kubebuilder:validation:XValidation:rule="[has(self.dsn), has(self.postgresClusterRef), has(self.tenantRef)].exists_one(x, x)",message="set exactly one of dsn, postgresClusterRef and tenantRef"
// +kubebuilder:validation:XValidation:rule="!has(self.passwordSecretRef) || has(self.dsn)",message="passwordSecretRef belongs to dsn"
type ServerDatabase struct {
	// DSN is the connection string of the database without a password, as a URL or in keyword/value
	// format. To use an @ after a colon in a URL, write it as %40: otherwise, the text before it is
	// rejected as a password.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:XValidation:rule="!self.matches('(?s)://.*:.*@')",message="dsn must not contain a password: use passwordSecretRef",reason=FieldValueForbidden
	// +kubebuilder:validation:XValidation:rule="!self.matches('(^|[\\\\s?&;])(?i:(ssl)?password)\\\\s*=')",message="dsn must not contain a password: use passwordSecretRef",reason=FieldValueForbidden
	// +kubebuilder:validation:XValidation:rule="!self.matches('[?&;][^=&;]*%')",message="dsn must not have percent-encoded parameter names",reason=FieldValueForbidden
	DSN *string `json:"dsn,omitempty"`
	// PasswordSecretRef selects the password for dsn, in a Secret of this namespace.
	// +optional
	PasswordSecretRef *commonv1alpha1.LocalSecretKeySelector `json:"passwordSecretRef,omitempty"`
	// PostgresClusterRef names a cluster of a PostgreSQL operator, in this namespace.
	// +optional
	PostgresClusterRef *PostgresClusterReference `json:"postgresClusterRef,omitempty"`
	// TenantRef names a Tenant of this namespace.
	// +optional
	TenantRef *TenantReference `json:"tenantRef,omitempty"`
}

// Supported kinds of PostgreSQL clusters.
const (
	// ClusterKindZalando is the kind of the Zalando postgres-operator, acid.zalan.do/v1.
	ClusterKindZalando = "postgresql"
	// ClusterKindCloudNativePG is the kind of CloudNativePG, postgresql.cnpg.io/v1.
	ClusterKindCloudNativePG = "Cluster"
)

// A PostgresClusterReference names a cluster of a PostgreSQL operator. The defaults follow the
// conventions of the operator.
type PostgresClusterReference struct {
	// Kind of the cluster: postgresql for the Zalando postgres-operator, or Cluster for
	// CloudNativePG.
	// +optional
	// +kubebuilder:default=postgresql
	// +kubebuilder:validation:Enum=postgresql;Cluster
	Kind string `json:"kind,omitempty"`
	// Name of the cluster.
	Name commonv1alpha1.ObjectName `json:"name"`
	// Database in the cluster. Default: the database in the spec of the cluster, if there is only
	// one.
	// +optional
	Database *commonv1alpha1.PGIdentifier `json:"database,omitempty"`
	// User to log in as. Default: the owner of the database in the spec of the cluster.
	// +optional
	User *commonv1alpha1.PGIdentifier `json:"user,omitempty"`
	// Host of the primary server. Default: NAME.NAMESPACE.svc for a postgresql,
	// NAME-rw.NAMESPACE.svc for a Cluster.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
	Host *string `json:"host,omitempty"`
	// PasswordSecretRef selects the password of the user. Default: the key password in the Secret
	// that the operator creates for the user.
	// +optional
	PasswordSecretRef *commonv1alpha1.LocalSecretKeySelector `json:"passwordSecretRef,omitempty"`
}

// A TenantReference names a Tenant.
type TenantReference struct {
	// Name of the Tenant.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
	Name string `json:"name"`
}
