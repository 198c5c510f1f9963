package pgdatabase

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"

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

func (e *external) Update(ctx context.Context, mg *v1alpha1.PGDatabase) (managed.ExternalUpdate, error) {
	err := role.Update(ctx, mg, e, func() error { return e.act(ctx, mg, e.facts) }, func() bool { return e.facts.MustEndAccess(mg) })
	return managed.ExternalUpdate{ConnectionDetails: e.connectionDetails(mg)}, err
}

// act ends access that is due, and applies the spec unless it is blocked. A failure of the first does
// not prevent the second, which can have to give LOGIN back to the current role.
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
	e.Forget(mg)
	if err := e.revoke(ctx, mg, f); err != nil {
		return e.failStep(mg, v1alpha1.TypeRoleReady, err)
	}
	if f.Server, err = e.instance.Reserve(ctx, f.Reservation); err != nil {
		return e.failStep(mg, v1alpha1.TypePreflightPassed, err)
	}
	if created(f.Server) { // An adopted or restored database can have logins of an earlier spec.
		e.disableUnlisted(ctx)
	}
	if err := e.applyRole(ctx, mg, f, f.Reservation.Role); err != nil {
		return e.failStep(mg, v1alpha1.TypeRoleReady, err)
	}
	if err := e.instance.EnsureDatabase(ctx, f.Reservation, databaseSpec(mg, f, e.Config)); err != nil {
		return e.failStep(mg, v1alpha1.TypeDatabaseReady, err)
	}
	// The login checks the new search path. An invalid option must not prevent a new password.
	optionsErr := e.instance.EnsureOptions(ctx, f.Reservation, optionsOf(mg, f, e.Config))
	if f.NeedsSecondLogin() {
		if err := e.applyRole(ctx, mg, f, f.Reservation.Second); err != nil {
			return e.failStep(mg, v1alpha1.TypeRoleReady, err)
		}
	}
	content, err := e.logIn(ctx, mg, f)
	if err != nil {
		return e.failStep(mg, v1alpha1.TypeRoleReady, err)
	}
	if err := errors.Join(optionsErr, content.SchemaErr); err != nil {
		return e.failStep(mg, v1alpha1.TypeDatabaseReady, err)
	}
	setup.Mark(mg, role.Passed(v1alpha1.TypeDatabaseReady))
	if err := e.reportExtensions(mg, f, content.Extensions); err != nil {
		return e.failStep(mg, v1alpha1.TypeExtensionsReady, err)
	}
	// The status must have the OID, because it shows later that the database existed.
	if f.Server, err = e.instance.Observe(ctx, e.Names); err != nil {
		return e.fail(mg, err)
	}
	e.reportServer(mg, f.Server)
	if f.Credential.Issued() && created(f.Server) {
		v := &role.Verification{Unavailable: e.extensionError}
		for _, x := range content.Extensions {
			v.Extensions = append(v.Extensions, v1alpha1.ExtensionObservation{Name: x.Name, Version: x.Version, Schema: x.Schema})
		}
		e.Remember(mg, &f.Facts, v)
	}
	return nil
}

// reasonLoginsRevoked is the reason of the event for the logins that an adoption has ended.
const reasonLoginsRevoked event.Reason = "LoginsRevoked"

// revoke ends the access of a previous owner and of a replaced password. Neither waits for the other.
func (e *external) revoke(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) error {
	revoked, err := e.instance.RevokePredecessor(ctx, f.Reservation, f.Server)
	if err == nil && len(revoked) > 0 {
		e.Recorder.Event(mg, event.Normal(reasonLoginsRevoked, fmt.Sprintf("Ended the logins and sessions of the previous owner: roles %q", revoked)))
	}
	return errors.Join(err, e.RevokeReplaced(ctx, mg, &f.Facts))
}

// applyRole creates or updates the owner role or the second login.
func (e *external) applyRole(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts, name string) (err error) {
	r, server := f.Role(name)
	// The spec can have changed since the preflight checks.
	if err := role.CheckConnectionLimit(mg, f.Server.Role, e.Config); err != nil {
		return err
	}
	if server.RoleRow == nil { // A new second login.
		if _, err := e.instance.Reserve(ctx, r); err != nil {
			return err
		}
	}
	spec := f.RoleSpec(mg, name)
	if spec.Password, err = f.InitialPassword(ctx, name); err != nil {
		return err
	}
	return e.instance.EnsureRole(ctx, r, spec)
}

// logIn proves the password, records its version, and applies the content. All of this needs only
// one new connection, which is expensive for the server. The password of the role changes only if the
// server rejects the login.
func (e *external) logIn(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) (content postgresql.ContentResult, err error) {
	if !f.Credential.Issued() {
		return content, nil
	}
	password, err := f.Credential.Read(ctx)
	if err != nil {
		return content, err
	}
	r, _ := f.Role(f.Credential.Login)
	content, err = e.instance.EnsureContent(ctx, r, password, contentSpec(mg))
	if errors.Is(err, postgresql.ErrPasswordRejected) {
		if err := e.ReplacePassword(ctx, mg, &f.Facts); err != nil {
			return content, err
		}
		content, err = e.instance.EnsureContent(ctx, r, password, contentSpec(mg))
	}
	if err != nil {
		return content, err
	}
	if err := e.instance.RecordCredential(ctx, r, f.Credential.Version.ID); err != nil {
		return content, err
	}
	setup.Mark(mg, role.Passed(v1alpha1.TypeRoleReady))
	return content, nil
}

// reportExtensions returns the errors of extensions. An extension that the server does not have is
// reported, but is not an error.
func (e *external) reportExtensions(mg *v1alpha1.PGDatabase, f *facts, results []postgresql.ExtensionResult) error {
	if !f.Credential.Issued() && len(extensionSpecs(mg)) > 0 {
		return f.Credential.Missing
	}
	var errs []error
	for _, r := range results {
		errs = append(errs, r.Err)
	}
	if slices.ContainsFunc(errs, func(err error) bool { return err != nil && !errors.Is(err, postgresql.ErrExtensionUnavailable) }) {
		return connect.WithReason(errors.Join(errs...), v1alpha1.ReasonExtensionFailed) // An SQLSTATE can have a more precise reason.
	}
	c := role.Passed(v1alpha1.TypeExtensionsReady)
	if e.extensionError = errors.Join(errs...); e.extensionError != nil {
		c = role.Failed(c.Type, v1alpha1.ReasonExtensionUnavailable, e.extensionError.Error())
	}
	setup.Report(mg, e.Recorder, c)
	return nil
}

// Delete drops the database and then its roles. The client checks the owner again before each drop.
func (e *external) Delete(ctx context.Context, mg *v1alpha1.PGDatabase) (managed.ExternalDelete, error) {
	r, err := e.Held(ctx, mg)
	if r == nil {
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
