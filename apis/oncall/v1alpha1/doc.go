// Package v1alpha1 contains the managed resources and provider configs for on-call servers.
//
// +kubebuilder:object:generate=true
// +groupName=oncall.terdut.ryuvia.com
package v1alpha1

// Group is the API group of this package's kinds.
const Group = "oncall.terdut.ryuvia.com"
