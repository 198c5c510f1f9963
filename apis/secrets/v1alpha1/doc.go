// Package v1alpha1 contains the kinds that check the Secrets of applications.
//
// +kubebuilder:object:generate=true
// +groupName=secrets.terdut.ryuvia.com
package v1alpha1

// Group is the API group of this package's kinds.
const Group = "secrets.terdut.ryuvia.com"
