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

// A role is one of the two roles between which rotations alternate.
type role int

const (
	roleA role = iota
	roleB      // The API calls it secondLogin.
)

// constantKeys of a Tenant's Secret can have the name of role A as their value. They are not user
// names, because a rotation does not change them.
var constantKeys = []string{"dbname", "owner"}

// loginKeys are the keys of a Secret that contain the user name or the password.
type loginKeys struct {
	secret               string
	usernames, passwords []string
	// currentRole is the role whose user name the Secret has now.
	currentRole role
	roleBName   string
}

// loginKeysOf finds the keys by their values, because the templates of a Secret can copy the user
// name and the password to any key. It returns no keys if the Secret stays on role A, because a
// hard-coded user name is safe then.
func loginKeysOf(s *corev1.Secret, logins []login) loginKeys {
	k := loginKeys{secret: s.Name}
	for _, l := range logins {
		if l.second == nil {
			continue // There is no role B.
		}
		username, password := s.Data[l.check.SecretRef.UsernameKey], s.Data[l.check.SecretRef.PasswordKey]
		currentRole := roleA
		if string(username) == l.second.Name {
			currentRole = roleB
		}
		// With an overlap of 0, rotations replace only the password, so the Secret stays on its current
		// role. That can be B, from a rotation before the overlap was 0. A hard-coded A is wrong then.
		if staysOnRoleA := l.second.KeepsUsername() && currentRole == roleA; staysOnRoleA {
			continue
		}
		k.currentRole, k.roleBName = currentRole, l.second.Name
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
// the Secret.
func (k loginKeys) hardCodesOtherRole(pod *corev1.PodSpec) bool {
	return slices.ContainsFunc(slices.Concat(pod.InitContainers, pod.Containers), func(c corev1.Container) bool {
		return k.onlyPassword(pod, c) && k.hardCodedRole(c) != k.currentRole
	})
}

// hardCodedRole guesses the role of a container with a hard-coded user name. It is B if the command,
// the arguments or a variable contain the name of B, and otherwise A.
func (k loginKeys) hardCodedRole(c corev1.Container) role {
	literals := slices.Concat(c.Command, c.Args)
	for _, e := range c.Env {
		literals = append(literals, e.Value)
	}
	if strings.Contains(strings.Join(literals, " "), k.roleBName) {
		return roleB
	}
	return roleA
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
