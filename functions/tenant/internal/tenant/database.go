package tenant

import (
	"cmp"
	"maps"
	"slices"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

type (
	databaseSpec = composite.ManagedSpec[postgresqlv1alpha1.PGDatabaseParameters]
	pgDatabase   = composite.Composed[databaseSpec, postgresqlv1alpha1.PGDatabaseStatus]
)

// composeDatabase composes the PGDatabase. It is ready after a login with the current password.
func (t *tenant) composeDatabase() {
	db := t.database
	// Set the external name here to save an update by the provider. Crossplane throttles a Tenant
	// whose composed resources change too often.
	db.DesiredAnnotations[composite.AnnotationExternalName] = *t.spec.Database
	db.Normalize = comparableDatabaseSpec
	p := postgresqlv1alpha1.PGDatabaseParameters{
		Database: t.spec.Database,
		Owner: postgresqlv1alpha1.Owner{
			Name:            *t.spec.Owner,
			ConnectionLimit: t.spec.ConnectionLimit,
			PasswordFrom:    t.credential.passwordSource(),
			SecondLogin:     t.credential.secondLogin(),
		},
		Template:             t.spec.Template,
		Encoding:             t.spec.Encoding,
		Schemas:              t.spec.Schemas,
		Settings:             t.spec.Settings,
		Extensions:           t.spec.Extensions,
		Import:               t.spec.Import,
		RestrictNames:        true, // Users of a Tenant choose the names.
		DeletionPolicy:       t.spec.DeletionPolicy,
		TerminateConnections: true,
		LoginCheck:           t.credential.loginCheck(),
	}
	if t.spec.Locale != "" {
		p.Locale = &t.spec.Locale
	}
	db.Compose(databaseSpec{ProviderConfigRef: composite.ConfigRef(t.spec.InstanceRef.Name), ForProvider: p})
	loginWorks := db.Conditions.AreTrue(postgresqlv1alpha1.TypeLoginVerified) && t.credential.loginIsCurrent()
	leakedPasswordMayWork := t.credential.leakMessage() != ""
	db.SetReady(db.Ready() && loginWorks && !leakedPasswordMayWork)
}

// comparableDatabaseSpec prepares a spec for the check whether the PGDatabase is up to date. It sorts
// the lists and drops the entries that users have added, so that neither counts as drift.
func comparableDatabaseSpec(spec, desired databaseSpec) databaseSpec {
	p, want := spec.ForProvider, desired.ForProvider
	// These two have defaults and cannot be changed, so a difference is ignored.
	p.Template, p.Encoding = want.Template, want.Encoding
	p.ConnectionLimit = nil // The function only sets that of the owner role.
	p.Extensions = slices.DeleteFunc(slices.Clone(p.Extensions), func(e postgresqlv1alpha1.Extension) bool {
		return !slices.ContainsFunc(want.Extensions, func(w postgresqlv1alpha1.Extension) bool { return w.Name == e.Name })
	})
	slices.SortFunc(p.Extensions, func(a, b postgresqlv1alpha1.Extension) int { return cmp.Compare(a.Name, b.Name) })
	p.Schemas = slices.DeleteFunc(slices.Sorted(slices.Values(p.Schemas)), func(s string) bool { return !slices.Contains(want.Schemas, s) })
	p.Settings = maps.Clone(p.Settings)
	maps.DeleteFunc(p.Settings, func(name string, value postgresqlv1alpha1.SettingValue) bool { return want.Settings[name] != value })
	return databaseSpec{ProviderConfigRef: spec.ProviderConfigRef, ForProvider: p}
}

// connectionSettings returns how applications connect, and whether the PGDatabase has
// reported them.
func (t *tenant) connectionSettings() (postgresqlv1alpha1.ConsumerObservation, bool) {
	c := t.database.Status.AtProvider.Consumer
	return c, c.Host != "" && c.Port > 0 && c.SSLMode != ""
}
