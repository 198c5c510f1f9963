package tenant

import (
	"fmt"
	"strconv"
	"strings"

	"k8s.io/utils/ptr"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/delivery"
)

// passwordLength gives 190 bits of entropy with letters and digits.
const passwordLength = 32

// Templates for the connection URI. They are constants without values, so that a value cannot
// contain template code. IPv6 addresses need brackets (RFC 3986, section 3.2.2).
const (
	uriBeforeHost   = "postgresql://{{ uriUser .username }}:{{ uriUser .password }}@"
	uriAfterHost    = ":{{ .port }}/{{ uriPath .dbname }}?sslmode={{ uriQuery .sslmode }}"
	uriTemplate     = uriBeforeHost + "{{ .host }}" + uriAfterHost
	uriTemplateIPv6 = uriBeforeHost + "[{{ .host }}]" + uriAfterHost
)

// Keys of the KV secret and of the Secret.
const (
	keyHost     = "host"
	keyHostAddr = "hostaddr"
	keyPort     = "port"
	keyDatabase = "dbname"
	keyOwner    = "owner"
	keyUsername = "username"
	keyPassword = "password"
	keySSLMode  = "sslmode"
	keyURI      = "uri"
	keyCA       = "ca.crt"
)

// ownedKeys are the keys of the KV secret that the Tenant manages, including optional ones.
var ownedKeys = []string{keyHost, keyHostAddr, keyPort, keyDatabase, keyOwner, keyUsername, keyPassword, keySSLMode, keyURI, keyCA}

// A credential is the user name and the password of a login role, on their way to a Secret. The
// owner role has one, and each additional login has its own.
type credential struct {
	*delivery.Delivery

	tenant *tenant
	// imported is the existing user name and password of a database that the Tenant imports. It is
	// zero after the import, and without one.
	imported postgresqlv1alpha1.ImportObservation
	// firstRole is the role of the first password. Rotations alternate between it and a second role.
	firstRole string
	// rotationSpec is spec.rotation of the Tenant, or of its entry in spec.logins.
	rotationSpec v1alpha1.TenantRotation
	// roleStatus is from the status of the PGDatabase or PGLogin.
	roleStatus postgresqlv1alpha1.CredentialObservation
	// verifiedVersion is the version of the KV secret with which the provider last logged in.
	verifiedVersion commonv1alpha1.KVVersion
	// plan is the result of planRotation. The caller sets it before composeKVSecret.
	plan rotationPlan
}

func (t *tenant) newCredential(suffix, path, secret string) *credential {
	d := delivery.Get(t.Builder, suffix)
	d.Config, d.Path, d.Secret = t.spec.BaoRef.Name, path, secret
	return &credential{Delivery: d, tenant: t}
}

// composeKVSecret composes the BaoSecret. If the PGDatabase reports no connection settings, the
// BaoSecret keeps its current values.
func (c *credential) composeKVSecret() {
	p := openbaov1alpha1.BaoSecretParameters{
		Data: delivery.SelectKeys(c.BaoSecret.Spec.ForProvider.Data, ownedKeys...), DeletionPolicy: c.tenant.spec.DeletionPolicy,
	}
	if consumer, known := c.tenant.connectionSettings(); known {
		p.Data = c.data(consumer)
	}
	if len(p.Data) == 0 {
		c.tenant.Fail(fmt.Errorf("%s: spec.forProvider.data: required while the PGDatabase reports no connection settings", c.BaoSecret))
	}
	if c.plan.rotation != (openbaov1alpha1.Rotation{}) {
		p.Rotation = &c.plan.rotation
	}
	c.ComposeBaoSecret(p, ownedKeys)
}

// data returns the data of the KV secret, in the order of ownedKeys.
func (c *credential) data(consumer postgresqlv1alpha1.ConsumerObservation) []openbaov1alpha1.DataItem {
	value := func(key, v string) openbaov1alpha1.DataItem { return openbaov1alpha1.DataItem{Key: key, Value: &v} }
	uri := uriTemplate
	if strings.Contains(consumer.Host, ":") {
		uri = uriTemplateIPv6
	}
	password := openbaov1alpha1.DataItem{Key: keyPassword, Generate: &openbaov1alpha1.Generate{Length: passwordLength}}
	if ref := c.imported.PasswordFrom; ref != nil { // After the import, Generate keeps this value.
		password.Generate, password.ValueFrom = nil, &openbaov1alpha1.ValueSource{SecretKeyRef: *ref}
	}

	items := []openbaov1alpha1.DataItem{value(keyHost, consumer.Host)}
	if consumer.HostAddr != "" {
		items = append(items, value(keyHostAddr, consumer.HostAddr))
	}
	items = append(items,
		value(keyPort, strconv.Itoa(int(consumer.Port))),
		value(keyDatabase, *c.tenant.spec.Database),
		value(keyOwner, *c.tenant.spec.Owner),
		value(keyUsername, c.plan.username),
		password,
		value(keySSLMode, string(consumer.SSLMode)),
		openbaov1alpha1.DataItem{Key: keyURI, Template: &uri},
	)
	if consumer.CABundle != "" {
		items = append(items, value(keyCA, consumer.CABundle))
	}
	return items
}

// value returns a clear-text value of the observed BaoSecret, or an empty string.
func (c *credential) value(key string) string {
	if items := delivery.SelectKeys(c.BaoSecret.Spec.ForProvider.Data, key); len(items) > 0 {
		return ptr.Deref(items[0].Value, "")
	}
	return ""
}

// loginIsCurrent reports whether the last successful login was with the current password, or no
// password exists yet. The conditions cannot tell: a rotation does not change the PGDatabase's generation.
func (c *credential) loginIsCurrent() bool {
	verified := c.verifiedVersion.Version > 0 && c.verifiedVersion.Equal(c.KV().KVVersion)
	return verified || !c.BaoSecret.Exists
}

// mayBeInherited reports whether the KV secret can be from a deleted Tenant with the same name. It
// is certainly new if this BaoSecret has written its only version.
func (c *credential) mayBeInherited() bool {
	kv := c.KV()
	return kv.Version > 1 || kv.CreatedTime.Before(&c.BaoSecret.Metadata.CreationTimestamp)
}

// deliver composes the ExternalSecret. An existing one keeps its current secret store until the store
// of the Tenant's access method is ready.
func (c *credential) deliver() {
	store := c.CurrentStore()
	if access := c.tenant.access; access.ready {
		store = access.storeRef
	}
	c.ComposeExternalSecret(store, c.versionToDeliver(), c.tenant.secretTemplate())
}

// versionToDeliver returns the version of the KV secret for the Secret. A new password replaces the
// previous one only after the provider has logged in with it.
func (c *credential) versionToDeliver() commonv1alpha1.KVVersion {
	switch {
	case c.loginIsCurrent():
		return c.KV().KVVersion
	case c.PinnedVersion() != "": // The ExternalSecret already reads a version.
		return commonv1alpha1.KVVersion{} // With the zero value, the Secret keeps its version.
	case c.verifiedVersion.Version > 0:
		return c.verifiedVersion // The ExternalSecret was deleted during a rotation.
	}
	return c.KV().KVVersion // The first delivery: there is no previous password to protect.
}

func (c *credential) passwordSource() postgresqlv1alpha1.PasswordSource {
	return postgresqlv1alpha1.PasswordSource{BaoSecretRef: &commonv1alpha1.LocalSecretKeySelector{Name: c.BaoSecret.Name, Key: keyPassword}}
}

func (c *credential) loginCheck() *postgresqlv1alpha1.LoginCheck {
	var s postgresqlv1alpha1.LoginSecret
	s.Name, s.UsernameKey, s.PasswordKey = c.Secret, keyUsername, keyPassword
	return &postgresqlv1alpha1.LoginCheck{SecretRef: s}
}
