package pgdatabase

import (
	"context"
	"errors"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

func (e *external) Create(ctx context.Context, mg *v1alpha1.PGDatabase) (managed.ExternalCreation, error) {
	return managed.ExternalCreation{ConnectionDetails: e.connectionDetails(mg)}, e.act(ctx, mg, e.facts)
}

// Update acts and then observes. It repeats both once if that Observe finds access that must end,
// for example the previous login of a rotation whose new credential was just delivered.
func (e *external) Update(ctx context.Context, mg *v1alpha1.PGDatabase) (managed.ExternalUpdate, error) {
	act := func() error { return e.act(ctx, mg, e.facts) } // Each Observe in role.Update replaces e.facts.
	mustActAgain := func() bool { return e.facts.MustEndAccess(mg) }
	err := role.Update(ctx, mg, e, act, mustActAgain)
	return managed.ExternalUpdate{ConnectionDetails: e.connectionDetails(mg)}, err
}

// act first calls EndAccess, which revokes a leaked credential and expires the previous one of a rotation.
// Then it applies the spec, even if that failed, because the current role may need its LOGIN back.
func (e *external) act(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) (err error) {
	accessErr := e.EndAccess(ctx, mg, &f.Facts)
	if !f.specBlocked {
		err = e.apply(ctx, mg, f)
	}
	if accessErr != nil {
		return e.failStep(mg, v1alpha1.TypeRoleReady, errors.Join(accessErr, err))
	}
	return err
}

// apply creates or updates the database in a fixed order. Each step checks the owner, changes only
// what differs, and can be repeated after an interruption.
func (e *external) apply(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) (err error) {
	e.ForgetVerification(mg)
	if err := e.revoke(ctx, mg, f); err != nil {
		return e.failStep(mg, v1alpha1.TypeRoleReady, err)
	}
	isBeingAdopted := f.Server.DatabaseRow != nil && f.Server.DatabaseRow.Owner != f.Reservation.Owner
	if isBeingAdopted {
		// Set Ready to False so that Observe revokes the logins that the new Tenant does not list.
		// It only does that when Ready changes to True.
		setup.Mark(mg, setup.NotReady(v1alpha1.ReasonPending, "the database is being adopted"))
	}
	if f.Server, err = e.instance.Reserve(ctx, f.Reservation); err != nil {
		return e.failStep(mg, v1alpha1.TypePreflightPassed, err)
	}
	if err := e.applyOwnerRole(ctx, mg, f); err != nil {
		return e.failStep(mg, v1alpha1.TypeRoleReady, err)
	}
	if err := e.instance.EnsureDatabase(ctx, f.Reservation, databaseSpec(mg, f, e.Config)); err != nil {
		return e.failStep(mg, v1alpha1.TypeDatabaseReady, err)
	}
	// The options (settings and connect roles) are set before the login, which checks the search path.
	// Their error is returned after the login, because an invalid option must not prevent a new password.
	var optionsErr error
	if options := optionsOf(mg, f, e.Config); options != nil {
		optionsErr = e.instance.EnsureOptions(ctx, f.Reservation, *options)
	}
	content, err := e.applyPasswordAndContent(ctx, mg, f)
	if err != nil {
		return e.failStep(mg, v1alpha1.TypeRoleReady, err)
	}
	if err := errors.Join(optionsErr, content.SchemaErr); err != nil {
		return e.failStep(mg, v1alpha1.TypeDatabaseReady, err)
	}
	setup.Mark(mg, role.Passed(v1alpha1.TypeDatabaseReady))
	if err := extensionFailure(mg, f, content.Extensions); err != nil {
		return e.failStep(mg, v1alpha1.TypeExtensionsReady, err)
	}
	e.unavailable = joinErrors(content.Extensions) // Any remaining error is that of an unavailable extension.
	setup.Report(mg, e.Recorder, extensionsReady(e.unavailable))
	// Read the OID of the database for the status. If the database is ever lost, the OID shows that it existed.
	if f.Server, err = e.instance.Observe(ctx, e.Names); err != nil {
		return e.fail(mg, err)
	}
	e.reportServer(mg, f.Server)
	if f.Credential.Issued() && isCreated(f.Server) { // The steps above have verified everything, so Observe need not log in again.
		v := &role.Verification{Unavailable: e.unavailable}
		for _, x := range content.Extensions {
			v.Extensions = append(v.Extensions, v1alpha1.ExtensionObservation{Name: x.Name, Version: x.Version, Schema: x.Schema})
		}
		e.RememberVerification(mg, &f.Facts, v)
	}
	return nil
}

// reasonLoginsRevoked is the reason of the event for the logins that an adoption has ended.
const reasonLoginsRevoked event.Reason = "LoginsRevoked"

// revoke ends the logins of the previous owner of an adopted database, and the sessions of a password
// that is replaced without an overlap. A failure of the first does not skip the second.
func (e *external) revoke(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) error {
	revoked, err := e.instance.RevokePredecessor(ctx, f.Reservation, f.Server)
	if err == nil && len(revoked) > 0 {
		e.Recorder.Event(mg, event.Normal(reasonLoginsRevoked, fmt.Sprintf("Ended the logins and sessions of the previous owner: roles %q", revoked)))
	}
	return errors.Join(err, e.RevokeReplaced(ctx, mg, &f.Facts))
}

func (e *external) applyOwnerRole(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) (err error) {
	// The spec can have changed since the preflight checks.
	if err := role.CheckConnectionLimit(mg, f.Server.Role, e.Config); err != nil {
		return err
	}
	spec := f.RoleSpec(mg, e.Names.Role)
	if spec.Password, err = f.PasswordToSet(ctx, e.Names.Role); err != nil {
		return err
	}
	return e.instance.EnsureRole(ctx, f.Reservation, spec)
}

// applyPasswordAndContent logs in to prove the password. It applies the schemas and extensions in the
// same session, because a new connection is expensive for the server.
func (e *external) applyPasswordAndContent(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) (content postgresql.ContentResult, err error) {
	err = e.ApplyCredential(ctx, mg, &f.Facts, func(r postgresql.Reservation, password string) (err error) {
		content, err = e.instance.EnsureContent(ctx, r, password, contentSpec(mg))
		return err
	})
	if err == nil && f.Credential.Issued() {
		setup.Mark(mg, role.Passed(v1alpha1.TypeRoleReady))
	}
	return content, err
}

// extensionFailure returns an error if the extensions fail the update. An extension that is only
// unavailable on the server does not.
func extensionFailure(mg *v1alpha1.PGDatabase, f *facts, results []postgresql.ExtensionResult) error {
	if !f.Credential.Issued() && len(extensionSpecs(mg)) > 0 {
		return f.Credential.Missing
	}
	for _, r := range results {
		if r.Err != nil && !errors.Is(r.Err, postgresql.ErrExtensionUnavailable) {
			return connect.WithReason(joinErrors(results), v1alpha1.ReasonExtensionFailed) // An SQLSTATE can have a more precise reason.
		}
	}
	return nil
}

func joinErrors(results []postgresql.ExtensionResult) error {
	var errs []error
	for _, r := range results {
		errs = append(errs, r.Err)
	}
	return errors.Join(errs...)
}

func extensionsReady(unavailable error) xpv2.Condition {
	if unavailable != nil {
		return role.Failed(v1alpha1.TypeExtensionsReady, v1alpha1.ReasonExtensionUnavailable, unavailable.Error())
	}
	return role.Passed(v1alpha1.TypeExtensionsReady)
}

// Delete drops the database and then its roles. The client checks the owner again before each drop.
func (e *external) Delete(ctx context.Context, mg *v1alpha1.PGDatabase) (managed.ExternalDelete, error) {
	r, err := e.Held(ctx, mg)
	if r == nil { // Nothing is registered for this object, or the read has failed.
		return managed.ExternalDelete{}, err
	}
	err = e.instance.DropDatabase(ctx, *r, mg.Spec.ForProvider.TerminateConnections)
	if errors.Is(err, postgresql.ErrInUse) || errors.Is(err, postgresql.ErrRestoredCopy) {
		// This is not an error. The runtime tries again with a backoff.
		setup.Report(mg, e.Recorder, role.Failed(v1alpha1.TypeDatabaseReady, group.ReasonOf(err), err.Error()))
		return managed.ExternalDelete{}, nil
	}
	if err != nil {
		return managed.ExternalDelete{}, e.failStep(mg, v1alpha1.TypeDatabaseReady, err)
	}
	if err := e.Drop(ctx, mg, *r); err != nil {
		return managed.ExternalDelete{}, e.failStep(mg, v1alpha1.TypeRoleReady, err)
	}
	return managed.ExternalDelete{}, nil
}
