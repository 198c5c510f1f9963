package pgdatabase

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Observe has four steps: gather reads the facts, decide compares them with the spec, verify logs in
// if nothing differs, and reportPlan writes the conditions.
func (e *external) Observe(ctx context.Context, mg *v1alpha1.PGDatabase) (managed.ExternalObservation, error) {
	if meta.WasDeleted(mg) {
		return e.observeDeleted(ctx, mg)
	}
	f := &facts{}
	e.facts = f
	err := e.gather(ctx, mg, f)
	e.reportFacts(mg, f)
	if err != nil {
		return e.observeError(mg, err)
	}
	if setup.OnlyObserves(mg) {
		return e.reportPlan(mg, f, decide(mg, f, e.Config)), nil
	}
	plan, err := e.DecideAndVerify(ctx, mg, &f.Facts,
		func() *role.Plan { return decide(mg, f, e.Config) },
		func(v *role.Verification) error { return e.verify(ctx, mg, f, v) })
	if err != nil {
		if verifyFailed := plan.Verify; verifyFailed { // Still report that the preflight checks have passed.
			e.reportPlan(mg, f, plan)
		}
		return e.observeError(mg, err)
	}
	f.specBlocked = plan.Blocked
	e.disableUnlistedBeforeReady(ctx, mg, plan)
	return e.reportPlan(mg, f, plan), nil
}

// disableUnlistedBeforeReady revokes the logins that the Tenant does not list, before the database becomes
// Ready. A failure is reported in the plan, because an error would delay a rotation or the revocation after a leak.
func (e *external) disableUnlistedBeforeReady(ctx context.Context, mg *v1alpha1.PGDatabase, plan *role.Plan) {
	becomesReady := !role.IsTrue(mg, xpv2.TypeReady) && slices.ContainsFunc(plan.Conditions, xpv2.Available().Equal)
	if !becomesReady {
		return
	}
	if err := e.disableUnlisted(ctx); err != nil {
		failPlan(plan, role.Failed(v1alpha1.TypeRoleReady, group.ReasonOf(err), "a login that the Tenant does not list may still work: "+err.Error()))
	}
}

// failPlan replaces two conditions of a plan: that of the step that has failed, and Ready.
func failPlan(plan *role.Plan, failure xpv2.Condition) {
	plan.Conditions = slices.DeleteFunc(plan.Conditions, func(c xpv2.Condition) bool { return c.Type == failure.Type || c.Type == xpv2.TypeReady })
	plan.Conditions = append(plan.Conditions, setup.NotReady(failure.Reason, failure.Message))
	plan.Warnings = append(plan.Warnings, failure)
}

// observeError returns the result of an Observe that has failed. It hides the error in two cases:
//   - A leaked or previous login must end now, and the runtime does not call Update after an error.
//   - The database is Ready, and its server is only busy.
func (e *external) observeError(mg *v1alpha1.PGDatabase, err error) (managed.ExternalObservation, error) {
	if e.facts.MustEndAccess(mg) {
		e.facts.specBlocked = true
		return role.EndAccessFirst, nil
	}
	if !role.StaysReady(mg, err) {
		return managed.ExternalObservation{}, e.fail(mg, err)
	}
	setup.Mark(mg, verificationDelayed(group.ReasonOf(err), err.Error()))
	return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true, ConnectionDetails: e.connectionDetails(mg)}, nil
}

// observeDeleted reports whether Delete has to drop a database.
func (e *external) observeDeleted(ctx context.Context, mg *v1alpha1.PGDatabase) (managed.ExternalObservation, error) {
	held := func() (*postgresql.Reservation, error) {
		if blocked, err := e.resolveName(ctx, mg); blocked != nil || err != nil {
			return nil, cmp.Or(blocked, err)
		}
		return e.Held(ctx, mg)
	}
	exists, err := e.MustDrop(ctx, mg, held, e.instance.Retain)
	return managed.ExternalObservation{ResourceExists: exists, ResourceUpToDate: exists}, e.fail(mg, err)
}

// facts are all data that decide needs.
type facts struct {
	role.Facts

	// options are the settings and connect roles of a database that exists, or nil if it has none.
	options *postgresql.OptionFacts
	// secretConflict is set if the login check names the Secret of another composite.
	secretConflict error
	// specBlocked tells Update to only end access, and not to apply the spec. Observe sets it after a failed read or a blocked plan.
	specBlocked bool

	// The other facts are only read before the creation.
	namespaceDenied  bool
	quotaExceeded    error
	invalidOption    error
	templateSessions int
	available        map[string]postgresql.AvailableExtension
}

// gather fills in the facts. It stops early at a failed read, which it returns, and at a problem that a
// user must fix, such as another owner of the database. That goes into f.Blocked, and gather returns nil.
func (e *external) gather(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) (err error) {
	if f.Blocked, err = e.resolveName(ctx, mg); err != nil || f.Blocked != nil {
		return err
	}
	if f.Server, err = e.instance.Observe(ctx, e.Names); err != nil {
		return err
	}
	if setup.OnlyObserves(mg) {
		return nil
	}
	if f.Reservation, err = e.Reservation(ctx, mg, f.Server); err != nil {
		return err
	}
	if f.Server.Unregistered() {
		if err := e.checkImport(ctx, mg, f); err != nil || f.Blocked != nil {
			return err
		}
	}
	if err := f.Server.Preflight(f.Reservation); err != nil {
		f.Blocked = e.Explain(ctx, mg, f.Reservation, err)
		return nil
	}
	if !isCreated(f.Server) {
		err = e.gatherForCreation(ctx, mg, f)
	} else if options := optionsOf(mg, f, e.Config); options != nil {
		f.options, err = e.instance.ObserveOptions(ctx, e.Names.Database, *options)
	}
	if err != nil {
		return err
	}
	if f.secretConflict, err = e.SecretConflict(ctx, mg); err != nil {
		return err
	}
	err = e.GatherCredentials(ctx, mg, &f.Facts)
	if !f.Server.HasOldPassword() { // The database was not imported, or its import is complete.
		mg.Status.AtProvider.Import = nil
	} else if err == nil {
		err = e.protectOldPassword(ctx, mg, f)
	}
	return err
}

// gatherForCreation reads what can prevent a new database: limits, its template, and its extensions.
func (e *external) gatherForCreation(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) (err error) {
	if f.Server.WouldCreate(postgresql.KindDatabase, f.Reservation) {
		allowed, err := connect.Allows(ctx, e.Kube, e.Config.AllowedNamespaces, mg.GetNamespace())
		if err != nil {
			return err
		}
		quotaErr := e.instance.CheckQuota(ctx, f.Reservation)
		if quotaErr != nil && !errors.Is(quotaErr, postgresql.ErrQuotaExceeded) {
			return quotaErr
		}
		f.namespaceDenied, f.quotaExceeded = !allowed, quotaErr
	}
	if f.Server.Database == nil {
		err = e.gatherTemplate(ctx, mg, f)
	}
	if specs := extensionSpecs(mg); err == nil && len(specs) > 0 {
		f.available, err = e.instance.AvailableExtensions(ctx, specs)
	}
	return err
}

// gatherTemplate reads whether the template can be copied with the encoding and the locale.
func (e *external) gatherTemplate(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) error {
	spec := databaseSpec(mg, f, e.Config)
	if spec.Template == "" {
		f.invalidOption = role.Errorf(v1alpha1.ReasonInvalidOption, "%s does not offer template %q: create the object again with one of %q, "+
			"or ask an administrator to add it", role.ConfigName(e.Config), mg.Spec.ForProvider.Template, slices.Sorted(maps.Keys(templates(e.Config))))
		return nil
	}
	err := e.instance.CheckDatabase(ctx, e.Names.Database, spec)
	if errors.Is(err, postgresql.ErrInvalidOption) {
		f.invalidOption = err
		return nil
	}
	if err == nil && spec.Template != postgresql.EmptyTemplate {
		f.templateSessions, err = e.instance.Sessions(ctx, spec.Template)
	}
	return err
}

// resolveName sets e.Names, and the annotation with the external name if it is missing. An object must
// keep the database that the registry records for it. blocked says that a user must correct the
// external name, and err is a failed request.
func (e *external) resolveName(ctx context.Context, mg *v1alpha1.PGDatabase) (blocked, err error) {
	e.Names = role.NamesOf(mg)
	var registered []string
	if usesExternalName := mg.Spec.ForProvider.Database == nil; usesExternalName && !setup.OnlyObserves(mg) {
		if registered, err = e.instance.DatabasesOf(ctx, e.ControlPlane, string(mg.GetUID())); err != nil {
			return nil, err
		}
	}
	if matchesRegistry := len(registered) == 0 || slices.Contains(registered, e.Names.Database); matchesRegistry {
		return nil, setup.SetExternalName(ctx, e.Kube, mg, e.Names.Database)
	}
	e.Names.Database = registered[0]
	name := meta.GetExternalName(mg)
	renamedByUser := name != "" && !meta.WasDeleted(mg)
	ambiguous := len(registered) > 1
	if renamedByUser || ambiguous {
		return role.Errorf(v1alpha1.ReasonExternalNameChanged, "the external name was changed to %q, but database %q is recorded for this object: "+
			"set annotation %s back to %[2]q, or create another object for another database", name, registered[0], meta.AnnotationKeyExternalName), nil
	}
	// The external name is only missing, or the object is being deleted. Continue with the registered database.
	return nil, setup.SetExternalName(ctx, e.Kube, mg, e.Names.Database)
}

// verify proves the password and compares the schemas and extensions, in one session if possible.
func (e *external) verify(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts, v *role.Verification) (err error) {
	user := postgresql.Credential{Username: f.Credential.Login}
	if f.Credential.Issued() {
		if user.Password, err = f.Credential.Read(ctx); err != nil {
			return err
		}
	}
	content, err := e.instance.Inspect(ctx, user, e.Names, contentSpec(mg))
	if err != nil {
		return err
	}
	if content.SchemaDrift {
		v.Drift = append(v.Drift, "schemas")
	}
	specs, installed := extensionSpecs(mg), content.Extensions
	for _, s := range specs {
		if x, ok := installed[s.Name]; ok {
			v.Extensions = append(v.Extensions, v1alpha1.ExtensionObservation{Name: x.Name, Version: x.Version, Schema: x.Schema})
		}
	}
	differ := slices.DeleteFunc(specs, func(s postgresql.ExtensionSpec) bool { return installed[s.Name].Satisfies(s) })
	if len(differ) == 0 {
		return nil
	}
	available, err := e.instance.AvailableExtensions(ctx, differ)
	for _, s := range differ {
		// An extension is not drift if no update can fix it: Update has just found it unavailable,
		// or the server does not offer it. v.Unavailable gets the first such error.
		if why := cmp.Or(e.unavailable, checkAvailable(s, available)); why != nil {
			v.Unavailable = cmp.Or(v.Unavailable, why)
		} else {
			v.Drift = append(v.Drift, "extension "+s.Name)
		}
	}
	return err
}

func (e *external) reportFacts(mg *v1alpha1.PGDatabase, f *facts) {
	o := &mg.Status.AtProvider
	o.Consumer, o.Usage, o.DeletionPolicy = e.consumer, e.usage, mg.Spec.ForProvider.DeletionPolicy
	if f.options != nil {
		o.Settings, o.ConnectRoles = f.options.Applied.Settings, f.options.Applied.ConnectRoles
	}
	if f.Server != nil {
		e.reportServer(mg, f.Server)
	}
}

func (e *external) reportServer(mg *v1alpha1.PGDatabase, f *postgresql.Facts) {
	o := &mg.Status.AtProvider
	o.ServerVersion, o.ServerIdentity = f.Server.VersionString(), f.Server.Identity
	o.Owner, o.Encoding, o.Locale = "", "", ""
	if d := f.Database; d != nil {
		o.Owner, o.Encoding, o.Locale = d.Owner, d.Encoding, d.Collate
		// The OID stays if the database is lost, and shows that this object had one. The database of
		// another owner must not set it.
		heldByThisObject := f.DatabaseRow != nil && f.DatabaseRow.Owner.Holder == string(mg.GetUID())
		if heldByThisObject || setup.OnlyObserves(mg) {
			o.DatabaseOID = int64(d.OID)
		}
	}
	o.Registry = v1alpha1.RegistryObservation{}
	if r := f.DatabaseRow; r != nil {
		o.Registry.RecordedOwner = commonv1alpha1.RecordedOwner{
			Namespace: r.Owner.Namespace, Name: r.Owner.Name, UID: r.Owner.UID, OtherCluster: r.Owner.ControlPlane != e.ControlPlane,
		}
		o.Registry.Retained = r.State == postgresql.StateRetained
	}
}

// reportPlan writes the conditions and the result of the verification, and returns the observation.
func (e *external) reportPlan(mg *v1alpha1.PGDatabase, f *facts, p *role.Plan) managed.ExternalObservation {
	observation := e.Report(mg, &f.Facts, p)
	if v := f.Verification; v != nil && !v.PasswordRejected {
		mg.Status.AtProvider.Extensions = v.Extensions
	}
	if p.Blocked {
		e.ForgetVerification(mg)
	} else {
		observation.ConnectionDetails = e.connectionDetails(mg)
	}
	return observation
}

func (e *external) connectionDetails(mg *v1alpha1.PGDatabase) managed.ConnectionDetails {
	return e.ConnectionDetails(mg.Status.AtProvider.Consumer, cmp.Or(mg.Status.AtProvider.Login, e.Names.Role))
}
