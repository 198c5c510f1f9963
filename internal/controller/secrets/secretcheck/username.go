package secretcheck

import (
	"bytes"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ryuvia/provider-terdut/internal/contract/consume"
)

// A rotation can alternate between two PostgreSQL roles, so that the user name in the Secret changes
// with the password. This file finds containers with a hard-coded user name. After a restart, they
// would log in with the password of the other role.

// constantKeys of a Tenant's Secret can equal the user name, but do not change in a rotation.
var constantKeys = []string{"dbname", "owner"}

// loginKeys are the keys of a Secret that contain the user name or the password.
type loginKeys struct {
	secret               string
	usernames, passwords []string
	// secondRole is the name of the second role. secondIsCurrent is true if the Secret has that name.
	secondRole      string
	secondIsCurrent bool
}

// loginKeysOf finds the keys by their values, because templates can copy user name and password to
// any key. It returns no keys if rotations do not change the user name.
func loginKeysOf(s *corev1.Secret, logins []login) loginKeys {
	k := loginKeys{secret: s.Name}
	for _, l := range logins {
		if l.second == nil {
			continue
		}
		username, password := s.Data[l.check.SecretRef.UsernameKey], s.Data[l.check.SecretRef.PasswordKey]
		secondIsCurrent := string(username) == l.second.Name
		// With an overlap of 0, rotations replace only the password, so a hard-coded name is safe. But
		// if an earlier rotation has switched to the second role, the name of the first one is wrong.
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
// the Secret. A container that does not mention the second role is assumed to use the first one.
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
	switch {
	case slices.ContainsFunc(k.usernames, isVariable):
		return false
	case slices.ContainsFunc(k.passwords, isVariable):
		return true // Files do not count: containers often mount the whole Secret only for the CA certificate.
	}
	return slices.ContainsFunc(k.passwords, isFile) && !slices.ContainsFunc(k.usernames, isFile)
}
