// Package dbname defines the names of Tenants' databases and owner roles, for the composition
// function and the provider.
//
// Names of existing databases never change, so the rules must not change either. Different Tenants
// always have different default names: if a name must be changed or shortened, it gets a hash as a
// suffix.
package dbname

import (
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"strings"
)

const (
	// MaxLength is the maximum length of a PostgreSQL identifier in bytes (NAMEDATALEN - 1).
	// PostgreSQL truncates longer names.
	MaxLength = 63
	// hashLength is the number of hex digits in a hash.
	hashLength = 10
)

// hashed matches the suffix of a default name with a hash.
var hashed = regexp.MustCompile(`_[0-9a-f]{10}$`)

// Default returns the default name of a Tenant's database: <namespace>_<tenant>, at most 63 bytes.
//
// Namespaces and names of Tenants cannot contain an underscore. So a name without a hash has
// exactly one underscore, and a name with a hash has at least two.
func Default(namespace, tenant string) string {
	plain := Prefix(namespace) + tenant
	sanitized := strings.NewReplacer("-", "_", ".", "_").Replace(plain)
	// PostgreSQL reserves role names that start with pg_, and the owner role has the name of the
	// database.
	reserved := strings.HasPrefix(sanitized, "pg_")
	if sanitized == plain && len(plain) <= MaxLength && !reserved {
		return plain
	}

	prefix := ""
	if reserved {
		prefix = "tenant_"
	}
	suffix := "_" + hash(namespace, tenant)
	room := MaxLength - len(prefix) - len(suffix)
	if len(sanitized) > room {
		// Shorten both parts, so that users recognise the namespace and the name.
		ns := sanitized[:min(len(namespace), room/2)]
		rest := sanitized[len(namespace):]
		sanitized = ns + rest[:min(len(rest), room-len(ns))]
	}
	return prefix + sanitized + suffix
}

// Login returns the name of the role of an additional login: <namespace>_<tenant>_<login>, at most 63
// bytes. The name of a login has no underscore and no dot, so a name without a hash has exactly two
// underscores. Default names with two underscores end in a hash.
func Login(namespace, tenant, login string) string {
	plain := Prefix(namespace) + tenant + "_" + login
	sanitized := strings.NewReplacer("-", "_", ".", "_").Replace(plain)
	if sanitized == plain && len(plain) <= MaxLength && !strings.HasPrefix(plain, "pg_") && !hashed.MatchString(plain) {
		return plain
	}
	if strings.HasPrefix(sanitized, "pg_") {
		sanitized = "tenant_" + sanitized
	}
	suffix := "_" + hash(namespace, tenant+"/"+login)
	return sanitized[:min(len(sanitized), MaxLength-len(suffix))] + suffix
}

// SecondLogin returns the name of the role that alternates with an owner role in password
// rotations, at most 63 bytes. It ends in a hash, so no Tenant can choose it.
func SecondLogin(owner string) string {
	suffix := "_" + hash("second login", owner)
	return strings.ToValidUTF8(owner[:min(len(owner), MaxLength-len(suffix))], "") + suffix
}

// Prefix returns the prefix of the names that Tenants of a namespace can choose.
func Prefix(namespace string) string { return namespace + "_" }

// Allowed reports whether a Tenant can use a name without the permission of an administrator. It
// can use its default name, and names that no Tenant of another namespace can have.
//
// Chosen names start with the namespace and an underscore. The default names of namespace a-b start
// with a_b_, which is also a valid prefix for namespace a. These default names always end in a
// hash, so chosen names must not end in a hash.
func Allowed(name, namespace, tenant string) bool {
	if name == Default(namespace, tenant) {
		return true
	}
	rest, ok := strings.CutPrefix(name, Prefix(namespace))
	return ok && !hashed.MatchString(rest)
}

func hash(namespace, tenant string) string {
	h := sha256.Sum256([]byte(namespace + "/" + tenant))
	return hex.EncodeToString(h[:])[:hashLength]
}
