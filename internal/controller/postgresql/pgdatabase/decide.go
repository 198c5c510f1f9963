package pgdatabase

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
	"github.com/ryuvia/provider-terdut/internal/dbname"
)

// This file has three parts, all without side effects: the plan, the preflight checks that can block
// it, and the conversion of the spec for the PostgreSQL client.

// decide compares the facts with the spec. Observe can call it several times. The first call has no
// f.Verification, and may only request one. Observe then logs in, and the next call has the result.
func decide(mg *v1alpha1.PGDatabase, f *facts, cfg *connect.PostgresConfig) *role.Plan {
	switch err := preflightError(mg, f, cfg); {
	case err != nil:
		return blockedPlan(mg, err)
	case setup.OnlyObserves(mg) && f.Server.Database == nil:
		return &role.Plan{Exists: false}
	case setup.OnlyObserves(mg):
		return &role.Plan{Exists: true, UpToDate: true, Conditions: []xpv2.Condition{role.Passed(v1alpha1.TypeDatabaseReady), xpv2.Available()}}
	}
	var p *role.Plan
	switch {
	case isCreated(f.Server):
		p = decideForCreated(mg, f, cfg)
	case f.Credential.Issued(): // The runtime calls Create, and ignores UpToDate.
		p = &role.Plan{Exists: false, UpToDate: true, Conditions: pendingSteps(mg)}
	default: // There is no password yet. Exists and UpToDate keep the runtime from calling Create or Update.
		waiting := role.Failed(v1alpha1.TypeRoleReady, v1alpha1.ReasonCredentialNotReady, f.Credential.Missing.Error())
		p = &role.Plan{Exists: true, UpToDate: true, Conditions: append(pendingSteps(mg), waiting, setup.NotReady(waiting.Reason, waiting.Message))}
	}
	p.Conditions = slices.Insert(p.Conditions, 0, role.Passed(v1alpha1.TypePreflightPassed))
	return p
}

// decideForCreated returns the plan for a database that exists.
func decideForCreated(mg *v1alpha1.PGDatabase, f *facts, cfg *connect.PostgresConfig) *role.Plan {
	p := role.Decide(mg, &f.Facts, drift(mg, f, cfg))
	if p.Verify { // The next call decides.
		return p
	}
	// The function drift omits settings, because any drift prevents the verification, which a rotation
	// needs. An invalid setting differs until a user corrects it, so it would stop rotations.
	if f.options != nil && len(f.options.Drift.Settings) > 0 {
		p.UpToDate, p.Diff = false, append(p.Diff, "settings")
	}
	if p.UpToDate { // Otherwise Update runs next, and sets DatabaseReady.
		p.Conditions = append(p.Conditions, role.Passed(v1alpha1.TypeDatabaseReady))
	}
	addVerification(p, mg, f.Verification)
	p.AddReady(requiredSteps(mg)...)
	return p
}

// isCreated reports whether the role and the database exist and are registered.
func isCreated(f *postgresql.Facts) bool {
	registered := f.RoleRow != nil && f.DatabaseRow != nil && f.DatabaseRow.OID != 0
	return registered && f.Role != nil && f.Database != nil
}

// drift names what differs from the spec.
func drift(mg *v1alpha1.PGDatabase, f *facts, cfg *connect.PostgresConfig) (d []string) {
	r := f.Reservation
	if !f.Registered(f.Server.DatabaseRow) || f.Server.RoleRow.Owner != r.Owner {
		d = append(d, "registry")
	}
	d = append(d, f.Server.RoleDrift(f.RoleSpec(mg, r.Role))...)
	d = append(d, f.Server.DatabaseDrift(databaseSpec(mg, f, cfg))...)
	if f.options != nil && len(f.options.Drift.ConnectRoles) > 0 {
		d = append(d, "connectRoles")
	}
	return append(d, f.CredentialDrift(mg)...)
}

// addVerification adds the conditions ExtensionsReady and VerificationDelayed.
func addVerification(p *role.Plan, mg *v1alpha1.PGDatabase, v *role.Verification) {
	if v == nil || v.PasswordRejected {
		return
	}
	switch {
	case v.Unavailable != nil:
		p.Warnings = append(p.Warnings, role.Failed(v1alpha1.TypeExtensionsReady, v1alpha1.ReasonExtensionUnavailable, v.Unavailable.Error()))
	case len(v.Drift) == 0:
		p.Conditions = append(p.Conditions, role.Passed(v1alpha1.TypeExtensionsReady))
	}
	switch {
	case v.Overdue:
		p.Conditions = append(p.Conditions, verificationDelayed(v1alpha1.ReasonTooManyConnections, fmt.Sprintf("Login and extensions were last verified at %s. "+
			"The next check waits until the application leaves more than one connection of its connectionLimit free.", v.At.UTC().Format(time.RFC3339))))
	case role.IsTrue(mg, v1alpha1.TypeVerificationDelayed): // The delay is over.
		p.Conditions = append(p.Conditions, setup.Condition(v1alpha1.TypeVerificationDelayed, corev1.ConditionFalse, v1alpha1.ReasonPassed, ""))
	}
}

// requiredSteps returns the conditions that Ready depends on, in the order of the steps.
func requiredSteps(mg *v1alpha1.PGDatabase) []xpv2.ConditionType {
	t := []xpv2.ConditionType{v1alpha1.TypePreflightPassed, v1alpha1.TypeRoleReady, v1alpha1.TypeDatabaseReady, v1alpha1.TypeExtensionsReady}
	if mg.Spec.ForProvider.LoginCheck != nil {
		t = append(t, v1alpha1.TypeLoginVerified)
	}
	return t
}

// pendingSteps returns the reason Pending for each step after the preflight checks that has no condition yet.
func pendingSteps(mg *v1alpha1.PGDatabase) (c []xpv2.Condition) {
	for _, t := range requiredSteps(mg)[1:] {
		if mg.GetCondition(t).Status == corev1.ConditionUnknown {
			c = append(c, role.Failed(t, v1alpha1.ReasonPending, ""))
		}
	}
	return c
}

func verificationDelayed(r xpv2.ConditionReason, message string) xpv2.Condition {
	return setup.Condition(v1alpha1.TypeVerificationDelayed, corev1.ConditionTrue, r, message)
}

// blockedPlan returns the plan for an error that a retry cannot fix.
func blockedPlan(mg *v1alpha1.PGDatabase, err error) *role.Plan {
	p := role.Blocked(v1alpha1.TypePreflightPassed, err)
	if r := group.ReasonOf(err); r == v1alpha1.ReasonDataLost || r == v1alpha1.ReasonIdentityChanged {
		p.Conditions = append(p.Conditions, role.Failed(v1alpha1.TypeDatabaseReady, r, err.Error()))
	}
	for _, t := range []xpv2.ConditionType{v1alpha1.TypeExtensionsReady, v1alpha1.TypeLoginVerified} {
		if role.IsTrue(mg, t) {
			// The last verification may be that of another database.
			p.Conditions = append(p.Conditions, role.Failed(t, v1alpha1.ReasonPending, ""))
		}
	}
	return p
}

// preflightError returns the first error that blocks the database. The limits of the provider config
// (namespaceDenied and quotaExceeded) are only in the facts of a new database, not of an adopted one.
func preflightError(mg *v1alpha1.PGDatabase, f *facts, cfg *connect.PostgresConfig) error {
	if f.Blocked != nil {
		return f.Blocked
	}
	if setup.OnlyObserves(mg) {
		return nil
	}
	if err := cmp.Or(checkLost(mg, f), role.CheckConnectionLimit(mg, f.Server.Role, cfg), checkNames(mg, f, cfg)); err != nil {
		return err
	}
	if f.namespaceDenied {
		return role.Errorf(v1alpha1.ReasonRefNotPermitted, "%s does not allow new databases in namespace %q: use another one, "+
			"or ask an administrator to add the namespace to spec.allowedNamespaces", role.ConfigName(cfg), mg.GetNamespace())
	}
	if err := cmp.Or(f.quotaExceeded, f.secretConflict, f.invalidOption); err != nil {
		return err
	}
	if isCreated(f.Server) {
		return nil // The remaining checks only block the creation.
	}
	if f.templateSessions > 0 {
		return postgresql.InUseError(templateOf(mg, cfg), f.templateSessions)
	}
	for _, s := range extensionSpecs(mg) {
		if err := checkAvailable(s, f.available); err != nil {
			return err
		}
	}
	return nil
}

// checkLost fails if this object has created a database before, but neither the database nor its
// registry row exists. The server was replaced or emptied. An administrator can allow a new database.
func checkLost(mg *v1alpha1.PGDatabase, f *facts) error {
	r := f.Reservation
	existed := mg.Status.AtProvider.DatabaseOID > 0 || !meta.GetExternalCreateSucceeded(mg).IsZero()
	recreate := postgresql.Adoption{Database: r.Database, From: postgresql.Unregistered, To: r.Owner.Key(), Recreate: true}
	gone := f.Server.Database == nil && f.Server.DatabaseRow == nil
	if existed && gone && !slices.Contains(r.AdoptionRules.Adoptions, recreate) {
		return postgresql.DataLostError(r.Database)
	}
	return nil
}

// checkNames enforces restrictNames: it rejects new names that another namespace could have.
func checkNames(mg *v1alpha1.PGDatabase, f *facts, cfg *connect.PostgresConfig) error {
	if !mg.Spec.ForProvider.RestrictNames {
		return nil
	}
	r := f.Reservation
	check := func(k postgresql.Kind, name string) error {
		if !f.Server.WouldCreate(k, r) || dbname.Allowed(name, r.Owner.Namespace, r.Owner.Name) {
			return nil
		}
		return role.Errorf(v1alpha1.ReasonNameNotPermitted, "%s name %q could belong to another namespace: create the object again with the default name, "+
			"or with one that begins with %q and does not end with an underscore and 10 hexadecimal digits. Or have an administrator add %s",
			k, name, dbname.Prefix(r.Owner.Namespace), role.AdoptionEntry(r, postgresql.Unregistered, cfg))
	}
	if err := cmp.Or(check(postgresql.KindDatabase, r.Database), check(postgresql.KindRole, r.Role)); err != nil {
		return err
	}
	// The second login is the role that alternates with the owner role in rotations.
	if f.Server.Second == nil || !f.Server.Second.WouldCreate(postgresql.KindRole, r) {
		return nil // Its name only matters before the role is created.
	}
	specIsNew := !role.IsTrueForSpec(mg, v1alpha1.TypePreflightPassed) // The user learns of a wrong name at once.
	rotatesToSecond := f.Credential.Login == r.Second                  // The next update would create the role.
	if (specIsNew || rotatesToSecond) && r.Second != dbname.SecondLogin(r.Role) {
		return role.Errorf(v1alpha1.ReasonNameNotPermitted, "the second login %q must have the name %q", r.Second, dbname.SecondLogin(r.Role))
	}
	return nil
}

func checkAvailable(s postgresql.ExtensionSpec, available map[string]postgresql.AvailableExtension) error {
	switch x, ok := available[s.Name]; {
	case !ok:
		return role.Errorf(v1alpha1.ReasonExtensionUnavailable, "the server does not offer extension %q: check the spelling and correct the entry, "+
			"or ask an administrator to install its files on the server", s.Name)
	case s.Version != "" && !slices.Contains(x.Versions, s.Version):
		return role.Errorf(v1alpha1.ReasonExtensionUnavailable, "the server does not offer version %q of extension %q: its default version is %q",
			s.Version, s.Name, x.Default)
	}
	return nil
}

func databaseSpec(mg *v1alpha1.PGDatabase, f *facts, cfg *connect.PostgresConfig) postgresql.DatabaseSpec {
	p := mg.Spec.ForProvider
	limit := role.Limit(p.ConnectionLimit)
	if limit == -1 && f.Server.Imported() { // Without a limit in the spec, it keeps its own.
		limit = f.Server.Database.ConnectionLimit
	}
	return postgresql.DatabaseSpec{
		Encoding: p.Encoding, Template: templateOf(mg, cfg), Locale: ptr.Deref(p.Locale, ""), ConnectionLimit: limit,
	}
}

// templates returns the template databases that a provider config offers, by name.
func templates(cfg *connect.PostgresConfig) map[string]string {
	offered := map[string]string{v1alpha1.DefaultTemplate: postgresql.EmptyTemplate, postgresql.EmptyTemplate: postgresql.EmptyTemplate}
	for _, t := range cfg.Server.Templates {
		offered[t.Name] = t.Database
	}
	return offered
}

// templateOf returns the database to copy, or "" if the template of the spec is not offered.
func templateOf(mg *v1alpha1.PGDatabase, cfg *connect.PostgresConfig) string {
	return templates(cfg)[cmp.Or(mg.Spec.ForProvider.Template, v1alpha1.DefaultTemplate)]
}

// optionsOf merges the options of the provider config with those of the spec. It returns nil if there
// is nothing to set or to remove, as for most databases.
func optionsOf(mg *v1alpha1.PGDatabase, f *facts, cfg *connect.PostgresConfig) *postgresql.Options {
	applied := postgresql.OptionNames{Settings: mg.Status.AtProvider.Settings, ConnectRoles: mg.Status.AtProvider.ConnectRoles}
	o := postgresql.Options{Settings: map[string]string{}, ConnectRoles: cfg.Server.ConnectRoles, PreviouslyApplied: applied}
	defaults := cfg.Server.DefaultSettings
	if f.Server.Imported() { // A new timeout, for example, could break its applications.
		defaults = nil
	}
	for _, settings := range []v1alpha1.Settings{defaults, mg.Spec.ForProvider.Settings} {
		for _, name := range slices.Sorted(maps.Keys(settings)) { // Two names can differ only in case.
			o.Settings[strings.ToLower(name)] = string(settings[name])
		}
	}
	if len(o.Settings)+len(o.ConnectRoles)+len(applied.Settings)+len(applied.ConnectRoles) == 0 {
		return nil
	}
	return &o
}

func contentSpec(mg *v1alpha1.PGDatabase) postgresql.ContentSpec {
	return postgresql.ContentSpec{Schemas: mg.Spec.ForProvider.Schemas, Extensions: extensionSpecs(mg)}
}

func extensionSpecs(mg *v1alpha1.PGDatabase) []postgresql.ExtensionSpec {
	specs := make([]postgresql.ExtensionSpec, 0, len(mg.Spec.ForProvider.Extensions))
	for _, x := range mg.Spec.ForProvider.Extensions {
		specs = append(specs, postgresql.ExtensionSpec{Name: x.Name, Schema: x.Schema, Version: ptr.Deref(x.Version, "")})
	}
	return specs
}
