// Package names derives the names of composed resources and secrets from the composite resource.
// Names of databases are in internal/dbname, because the provider needs them too.
//
// Names of existing objects never change, so the rules must not change either. Different Tenants
// always get different names: if a name must be changed or shortened, it gets a hash of the
// original as a suffix.
package names

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

const (
	// maxSubdomain is the longest name of most Kubernetes objects, see RFC 1123 and
	// validation.DNS1123SubdomainMaxLength.
	maxSubdomain = 253
	// maxLabel is the longest name of a Service, see RFC 1035. It is also the longest label value,
	// and names of composed resources are used in labels.
	maxLabel = 63
	// hashLength is the number of hex digits in a hash.
	hashLength = 10
)

// Path returns the path of a Tenant's credential below the mount of the secrets engine.
func Path(namespace, name string) string {
	return "tenants/" + namespace + "/" + name
}

// LoginPath returns the path of the credential of an additional login. It is below that of the Tenant,
// whose name cannot contain a slash.
func LoginPath(namespace, tenant, login string) string { return Path(namespace, tenant) + "/" + login }

// Access returns the name of the OpenBao policy and role for a Tenant's credential. It is unique
// because namespaces cannot contain a dot.
func Access(namespace, name string) string { return "tenants." + namespace + "." + name }

// ContractPath returns the path of a SecretContract's secret below the mount of the secrets engine.
// The prefix differs from Path, because a Tenant can have the same name.
func ContractPath(namespace, path string) string {
	return "contracts/" + namespace + "/" + path
}

// Secret returns the default name of the Secret with a Tenant's credentials.
func Secret(name string) string {
	const suffix = "-db"
	if len(name)+len(suffix) <= maxSubdomain {
		return name + suffix
	}
	// This name ends in a hash instead of -db, so it cannot be that of a Tenant with a short name.
	return cut(name, maxSubdomain-hashLength-1) + "-" + hash(name)
}

// LoginSecret returns the default name of the Secret of an additional login: <tenant>-db-<login>. It
// gets a hash if another Tenant or login could have the same name.
func LoginSecret(tenant, login string) string {
	const infix = "-db-"
	name := tenant + infix + login
	// For example, a-db-b-db-c could be the login b-db-c of Tenant a, or the login c of Tenant a-db-b.
	ambiguous := strings.Contains("-"+tenant+"-", infix) || strings.Contains("-"+login+"-", infix)
	if len(name) <= maxSubdomain && !ambiguous {
		return name
	}
	return cut(name, maxSubdomain-hashLength-1) + "-" + hash(tenant, login)
}

// Composed returns the name of a composed resource. It contains a hash of the UID. Otherwise, a
// user could create an object with this name first, and Crossplane would take it over.
func Composed(composite, uid, resource string) string {
	return cut(composite, maxLabel-hashLength-1) + "-" + hash(uid, resource)
}

// cut shortens a name so that a dash and a hash can follow.
func cut(name string, length int) string {
	if len(name) > length {
		name = name[:length]
	}
	return strings.TrimRight(name, "-.")
}

// hash returns a hash of the parts, which must not contain a slash.
func hash(parts ...string) string {
	h := sha256.Sum256([]byte(strings.Join(parts, "/")))
	return hex.EncodeToString(h[:])[:hashLength]
}

// Service returns the name of the Service of a TerdutServer. It is the name of the TerdutServer if
// that is a valid DNS label (RFC 1035).
func Service(name string) string {
	const prefix = "s-"
	dashed := strings.ReplaceAll(name, ".", "-")
	if dashed == name && len(name) <= maxLabel && isLowerLetter(rune(name[0])) {
		return name
	}
	return cut(prefix+dashed, maxLabel-hashLength-1) + "-" + hash(name)
}

// Readable returns a dash and the lower-case letters and digits of a name, or an empty string. It
// makes names of composed resources easier to recognise.
func Readable(name string) string {
	kept := strings.FieldsFunc(strings.ToLower(name), func(r rune) bool { return !isLowerLetter(r) && (r < '0' || r > '9') })
	if len(kept) == 0 {
		return ""
	}
	return "-" + strings.Join(kept, "-")
}

func isLowerLetter(r rune) bool { return r >= 'a' && r <= 'z' }
