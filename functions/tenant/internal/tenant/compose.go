// Package tenant composes the resources of a Tenant: a PGDatabase, a BaoSecret and an
// ExternalSecret.
//
// The status of a composed resource counts only if the observed object has the desired spec, and
// its conditions are about the current generation. Composed resources stay in the response whatever
// their status is, because Crossplane deletes those that are missing.
package tenant

import (
	"fmt"
	"strings"

	"k8s.io/utils/ptr"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/internal/names"
)

// A tenant is a Tenant with its composed resources, during one call.
type tenant struct {
	*composite.Builder

	spec v1alpha1.TenantSpec

	database *pgDatabase
	// credential is that of the owner role.
	credential *credential
	ownStore   *ownStore
	access     access
	logins     []*additionalLogin
}

// Compose returns the composed resources, the status and the conditions of a Tenant.
func Compose(in composite.Input) (*composite.Composition, error) {
	t, err := newTenant(in)
	if err != nil {
		return nil, err
	}

	// The PGDatabase comes first. Its preflight checks run before the credential exists, and it
	// changes nothing on the server until then.
	t.composeDatabase()
	t.credential.plan = t.credential.planRotation(t.database)
	if t.credential.BaoSecret.Exists || t.preflightPassed() {
		t.credential.composeKVSecret()
	}
	t.access = t.composeAccess()
	// The first delivery waits for the database and the secret store. An existing ExternalSecret stays.
	if t.credential.ExternalSecret.Exists || (t.databaseProvisioned() && t.access.ready) {
		t.credential.deliver()
	}
	loginsReady := t.composeLogins()
	// A removed login that may still have access matters more than the state of the other logins.
	if revoking := t.composeRemovedLogins(); len(revoking) > 0 {
		loginsReady = composite.Waiting(v1alpha1.TypeLoginsReady, "%s", strings.Join(revoking, " "))
	}
	out := t.report(loginsReady)
	return out, t.Err
}

// newTenant parses a composite resource and its composed resources.
func newTenant(in composite.Input) (*tenant, error) {
	var spec v1alpha1.TenantSpec
	b, err := composite.NewBuilder(in, &spec)
	if err != nil {
		return nil, err
	}
	if err := validate(spec); err != nil {
		return nil, fmt.Errorf("composite: %w", err)
	}
	setDefaults(&spec, b.Subject)
	t := &tenant{Builder: b, spec: spec}
	t.ownStore = newOwnStore(t)
	t.database = composite.Get[databaseSpec, postgresqlv1alpha1.PGDatabaseStatus](b, "database", postgresqlv1alpha1.PGDatabaseGroupVersionKind)
	t.credential = t.newCredential("", names.Path(b.Subject.Namespace, b.Subject.Name), *t.spec.SecretName)
	t.credential.verifiedVersion = t.database.Status.AtProvider.CredentialVersion.KV
	t.credential.setRole(*t.spec.Owner, t.spec.Rotation, t.database.Status.AtProvider.CredentialObservation)
	// An import keeps the existing user name and password, unless the user reports them as leaked.
	// Then a rotation replaces them, as soon as the KV secret has a first version to rotate.
	mustReplaceImported := t.credential.lastLeak() != nil && t.credential.KV().Version > 0
	if !mustReplaceImported {
		t.credential.imported = ptr.Deref(t.database.Status.AtProvider.Import, postgresqlv1alpha1.ImportObservation{})
	}
	t.credential.ConflictAdvice = "create the Tenant again with another secretName."
	for _, entry := range t.spec.Logins {
		t.logins = append(t.logins, t.newLogin(entry))
	}
	return t, nil
}

// preflightPassed reports whether the credential can be created: the preflight checks were
// successful, and the connection settings are known.
func (t *tenant) preflightPassed() bool {
	_, known := t.connectionSettings()
	return known && t.database.Current().AreTrue(postgresqlv1alpha1.TypePreflightPassed)
}

// databaseProvisioned reports whether the credential can be delivered. It does not use Ready of the
// PGDatabase, because that waits for the Secret.
func (t *tenant) databaseProvisioned() bool {
	return t.credential.BaoSecret.Ready() &&
		t.database.Current().AreTrue(postgresqlv1alpha1.TypeRoleReady, postgresqlv1alpha1.TypeDatabaseReady, postgresqlv1alpha1.TypeExtensionsReady)
}
