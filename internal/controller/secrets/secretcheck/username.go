package secretcheck

import (
	"bytes"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/contract/consume"
)

// keyDatabase is the key of a Tenant's Secret with the name of the database. By default, the owner
// role has the same name.
const keyDatabase = "dbname"

// loginKeys are the keys of a Secret with a user name and a password that change together.
type loginKeys struct {
	usernames, passwords []string
	// second is the name of the second login. namesSecond is true if that is the user name in the Secret.
	second      string
	namesSecond bool
}

// loginKeysOf returns no keys if rotations keep the name of the owner role. It compares values,
// because templates can copy both to any key.
func loginKeysOf(s *corev1.Secret, databases []postgresqlv1alpha1.PGDatabase) loginKeys {
	var keys loginKeys
	for i := range databases {
		check, second := databases[i].Spec.ForProvider.LoginCheck, databases[i].Spec.ForProvider.Owner.SecondLogin
		if check == nil || check.SecretRef.Name != s.Name || second == nil {
			continue
		}
		username := s.Data[check.SecretRef.UsernameKey]
		if second.Overlap != nil && second.Overlap.Duration == 0 && string(username) != second.Name {
			continue
		}
		keys.second, keys.namesSecond = second.Name, string(username) == second.Name
		for key, value := range s.Data {
			switch {
			case bytes.Equal(value, s.Data[check.SecretRef.PasswordKey]):
				keys.passwords = append(keys.passwords, key)
			case key != keyDatabase && bytes.Contains(value, username):
				keys.usernames = append(keys.usernames, key)
			}
		}
	}
	return keys
}

// fixedUsername reports whether a container takes the password from the Secret, but not the user name.
func (k loginKeys) fixedUsername(pod *corev1.PodSpec, secret string) bool {
	return slices.ContainsFunc(slices.Concat(pod.InitContainers, pod.Containers), func(c corev1.Container) bool { return k.onlyPassword(pod, c, secret) })
}

// wrongUsername reports whether a container has a fixed user name that is not the one in the Secret.
// A container that does not name the second login is assumed to use the owner role.
func (k loginKeys) wrongUsername(pod *corev1.PodSpec, secret string) bool {
	return slices.ContainsFunc(slices.Concat(pod.InitContainers, pod.Containers), func(c corev1.Container) bool {
		literals := slices.Concat(c.Command, c.Args)
		for _, e := range c.Env {
			literals = append(literals, e.Value)
		}
		return k.onlyPassword(pod, c, secret) && k.namesSecond != strings.Contains(strings.Join(literals, " "), k.second)
	})
}

func (k loginKeys) onlyPassword(pod *corev1.PodSpec, c corev1.Container, secret string) bool {
	variable := func(key string) bool { return consume.HasVariable(c, secret, key) }
	file := func(key string) bool { return consume.HasFile(pod, c, secret, key) }
	switch {
	case slices.ContainsFunc(k.usernames, variable):
		return false
	case slices.ContainsFunc(k.passwords, variable):
		return true // Files do not count: containers often mount the whole Secret only for the CA certificate.
	}
	return slices.ContainsFunc(k.passwords, file) && !slices.ContainsFunc(k.usernames, file)
}
