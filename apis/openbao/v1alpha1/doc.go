// Package v1alpha1 contains the managed resources and provider configs of OpenBao.
//
// +kubebuilder:object:generate=true
// +groupName=openbao.terdut.ryuvia.com
package v1alpha1

// Group is the API group of this package's kinds.
const Group = "openbao.terdut.ryuvia.com"
