package v1alpha1

// These aliases give fields with the same format the same validation rules. Their values need no
// conversion in Go.

// An ObjectName is the name of a Kubernetes object: a DNS subdomain.
//
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=253
// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
type ObjectName = string

// A ServerURL is the http or https URL of a server. It must not contain credentials, because
// statuses and messages show it.
//
// +kubebuilder:validation:MaxLength=2048
// +kubebuilder:validation:XValidation:rule="self.matches('^https?://[^/?#@]+(/[^?#]*)?$')",message="must be an http or https URL without credentials, query and fragment",reason=FieldValueForbidden
type ServerURL = string

// A RotationTrigger starts a rotation when it changes.
//
// +kubebuilder:validation:MaxLength=128
// +kubebuilder:validation:Pattern=`^[A-Za-z0-9._:-]*$`
type RotationTrigger = string

// A PGIdentifier is the name of a database, role, schema or extension in PostgreSQL.
//
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=63
type PGIdentifier = string

// A ConnectionLimit is how many connections PostgreSQL allows at the same time. -1 means no limit.
//
// +kubebuilder:validation:Minimum=-1
// +kubebuilder:validation:Maximum=262143
// +kubebuilder:validation:XValidation:rule="self != 0",message="connectionLimit 0 would block all connections: use -1 for no limit"
type ConnectionLimit = int32
