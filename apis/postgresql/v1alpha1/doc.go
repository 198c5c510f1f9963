// Package v1alpha1 contains the managed resources and provider configs of PostgreSQL.
//
// +kubebuilder:object:generate=true
// +groupName=postgresql.terdut.ryuvia.com
package v1alpha1

// Group is the API group of this package's kinds.
const Group = "postgresql.terdut.ryuvia.com"
