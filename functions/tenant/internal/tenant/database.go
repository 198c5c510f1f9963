package tenant

import (
	"cmp"
	"maps"
	"slices"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// databaseParameters are the fields of a PGDatabase's spec.forProvider that the function owns.
type databaseParameters struct {
	Database             string                         `json:"database"`
	Owner                postgresqlv1alpha1.Owner       `json:"owner"`
	Template             string                         `json:"template,omitempty"`
	Encoding             string                         `json:"encoding,omitempty"`
	Locale               string                         `json:"locale,omitempty"`
	Schemas              []string                       `json:"schemas,omitempty"`
	Settings             postgresqlv1alpha1.Settings    `json:"settings,omitempty"`
	Extensions           []postgresqlv1alpha1.Extension `json:"extensions,omitempty"`
	Import               *postgresqlv1alpha1.Import     `json:"import,omitempty"`
	RestrictNames        bool                           `json:"restrictNames"`
	DeletionPolicy       commonv1alpha1.DeletionPolicy  `json:"deletionPolicy"`
	TerminateConnections bool                           `json:"terminateConnections"`
	LoginCheck           *postgresqlv1alpha1.LoginCheck `json:"loginCheck"`
}

type (
	databaseSpec = composite.ManagedSpec[databaseParameters]
	pgDatabase   = composite.Composed[databaseSpec, postgresqlv1alpha1.PGDatabaseStatus]
)

// composeDatabase composes the PGDatabase. It is ready after a login with the current password.
func (t *tenant) composeDatabase() {
	db := t.database
	// Set the external name here to save an update by the provider. Crossplane throttles a Tenant
	// whose composed resources change too often.
	db.DesiredAnnotations[composite.AnnotationExternalName] = *t.spec.Database
	db.Normalize = comparableDatabaseSpec
	db.Compose(databaseSpec{ProviderConfigRef: composite.ConfigRef(t.spec.InstanceRef.Name), ForProvider: databaseParameters{
		Database: *t.spec.Database,
		Owner: postgresqlv1alpha1.Owner{
			Name:            *t.spec.Owner,
			ConnectionLimit: t.spec.ConnectionLimit,
			PasswordFrom:    t.credential.passwordSource(),
			SecondLogin:     t.credential.secondLogin(),
		},
		Template:             t.spec.Template,
		Encoding:             t.spec.Encoding,
		Locale:               t.spec.Locale,
		Schemas:              t.spec.Schemas,
		Settings:             t.spec.Settings,
		Extensions:           t.spec.Extensions,
		Import:               t.spec.Import,
		RestrictNames:        true, // Users of a Tenant choose the names.
		DeletionPolicy:       t.spec.DeletionPolicy,
		TerminateConnections: true,
		LoginCheck:           t.credential.loginCheck(),
	}})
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
