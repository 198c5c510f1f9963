// Package v1alpha1 contains the composite resources that application teams create.
//
// +kubebuilder:object:generate=true
// +groupName=terdut.ryuvia.com
package v1alpha1

// Group is the API group of this package's kinds.
const Group = "terdut.ryuvia.com"
