package secretcheck

import (
	"bytes"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ryuvia/provider-terdut/internal/contract/consume"
)

// A password rotation can alternate between two PostgreSQL roles: the Secret has role A, then role
// B, then A again. This file finds containers that take the password from the Secret but have a
// hard-coded user name. After a restart, they would log in as A with the password of B.

// constantKeys of a Tenant's Secret can have the name of role A as their value. They are not user
// names, because a rotation does not change them.
var constantKeys = []string{"dbname", "owner"}

// loginKeys are the keys of a Secret that contain the user name or the password.
type loginKeys struct {
	secret               string
	usernames, passwords []string
	// secondRole is the name of role B. secondIsCurrent is true if the Secret has that user name now.
	secondRole      string
	secondIsCurrent bool
}

// loginKeysOf finds the keys by their values, because the templates of a Secret can copy the user
// name and the password to any key. It returns no keys if rotations keep the user name.
func loginKeysOf(s *corev1.Secret, logins []login) loginKeys {
	k := loginKeys{secret: s.Name}
	for _, l := range logins {
		if l.second == nil {
			continue
		}
		username, password := s.Data[l.check.SecretRef.UsernameKey], s.Data[l.check.SecretRef.PasswordKey]
		secondIsCurrent := string(username) == l.second.Name
		// A hard-coded A is safe if the Secret has A now, and rotations replace only the password.
		if l.second.KeepsUsername() && !secondIsCurrent {
			continue
		}
		k.secondRole, k.secondIsCurrent = l.second.Name, secondIsCurrent
		for key, value := range s.Data {
			switch {
			case bytes.Equal(value, password):
				k.passwords = append(k.passwords, key)
			case !slices.Contains(constantKeys, key) && bytes.Contains(value, username):
				k.usernames = append(k.usernames, key)
			}
		}
	}
	return k
}

// hardCodesUsername reports whether any container has a hard-coded user name. The evidence is that
// it takes only the password from the Secret.
func (k loginKeys) hardCodesUsername(pod *corev1.PodSpec) bool {
	return slices.ContainsFunc(slices.Concat(pod.InitContainers, pod.Containers), func(c corev1.Container) bool { return k.onlyPassword(pod, c) })
}

// hardCodesOtherRole reports whether any container has a hard-coded user name that is not the one in
// the Secret. A container that does not mention role B is assumed to use role A.
func (k loginKeys) hardCodesOtherRole(pod *corev1.PodSpec) bool {
	return slices.ContainsFunc(slices.Concat(pod.InitContainers, pod.Containers), func(c corev1.Container) bool {
		literals := slices.Concat(c.Command, c.Args)
		for _, e := range c.Env {
			literals = append(literals, e.Value)
		}
		usesSecond := strings.Contains(strings.Join(literals, " "), k.secondRole)
		usesCurrentRole := usesSecond == k.secondIsCurrent
		return k.onlyPassword(pod, c) && !usesCurrentRole
	})
}

// onlyPassword reports whether a container takes the password from the Secret, but not the user name.
func (k loginKeys) onlyPassword(pod *corev1.PodSpec, c corev1.Container) bool {
	isVariable := func(key string) bool { return consume.HasVariable(c, k.secret, key) }
	isFile := func(key string) bool { return consume.HasFile(pod, c, k.secret, key) }
	usernameVariable, passwordVariable := slices.ContainsFunc(k.usernames, isVariable), slices.ContainsFunc(k.passwords, isVariable)
	if usernameVariable || passwordVariable {
		// Ignore files then: containers often mount the whole Secret only for the CA certificate.
		return passwordVariable && !usernameVariable
	}
	return slices.ContainsFunc(k.passwords, isFile) && !slices.ContainsFunc(k.usernames, isFile)
}
