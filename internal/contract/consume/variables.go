package consume

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// A Variable is an environment variable that refers to a key of the Secret.
type Variable struct {
	corev1.EnvVar

	// Container is the name of its container, and ContainerIndex its position in spec.containers.
	Container      string
	ContainerIndex int

	// Missing reports whether the container has no variable of this name.
	Missing bool
}

// String returns the variable in the format CONTAINER/VARIABLE=SECRET/KEY.
func (v Variable) String() string {
	ref := v.ValueFrom.SecretKeyRef
	return v.Container + "/" + v.Name + "=" + ref.Name + "/" + ref.Key
}

// Variables returns the variables that the provider adds to a pod with injection.mode EnvVars: one
// for each rule in each container that the target names. Init containers get none.
func Variables(pod *corev1.PodSpec, target Target) []Variable {
	var variables []Variable
	for i, c := range pod.Containers {
		if !slices.Contains(target.Containers, c.Name) {
			continue
		}
		for _, r := range target.Rules {
			ref := &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: target.Secret}, Key: r.Name}
			if optional := !r.IsRequired(); optional {
				ref.Optional = &optional
			}
			variables = append(variables, Variable{
				EnvVar:    corev1.EnvVar{Name: r.Variable(), ValueFrom: &corev1.EnvVarSource{SecretKeyRef: ref}},
				Container: c.Name, ContainerIndex: i,
				Missing: !inEnv(c, r.Variable()),
			})
		}
	}
	return variables
}
