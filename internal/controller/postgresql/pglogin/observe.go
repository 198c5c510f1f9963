package pglogin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Observe first checks whether the access of the login must end, because no other failure may delay that.
// Then it gathers the facts, decides what to change, verifies the login if nothing differs, and reports.
func (e *external) Observe(ctx context.Context, mg *v1alpha1.PGLogin) (managed.ExternalObservation, error) {
	if meta.WasDeleted(mg) {
		mustDrop, err := e.MustDrop(ctx, mg, func() (*postgresql.Reservation, error) { return e.Held(ctx, mg) }, e.instance.RetainRole)
		return managed.ExternalObservation{ResourceExists: mustDrop, ResourceUpToDate: mustDrop}, connect.WithReason(err, group.ReasonOf(err))
	}
	server, err := e.instance.Observe(ctx, e.Names)
	if err == nil {
		e.revocation, err = e.dueRevocation(ctx, mg, server)
	}
	switch {
	case err != nil:
		return observeError(mg, err)
	case e.revocation != nil: // Update ends the access.
		return managed.ExternalObservation{ResourceExists: true, Diff: "access"}, nil
	case removed(mg): // Its Tenant has removed the login, and deletes this object when Ready has the reason Deleting.
		setup.Mark(mg, xpv2.Deleting())
		return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}, nil
	case expired(mg, server.Time) && !hasAccess(server):
		markExpired(mg)
		return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}, nil
	}
	f := &role.Facts{Server: server}
	e.facts = f
	err = e.gather(ctx, mg, f)
	if err != nil && f.MustEndAccess(mg) { // A leak or the end of an overlap does not wait for a failed read.
		f.Blocked = err
		return role.EndAccessFirst, nil
	}
	if err != nil {
		return observeError(mg, err)
	}
	p, err := e.DecideAndVerify(ctx, mg, f,
		func() *role.Plan { return decide(mg, f) },
		func(v *role.Verification) error { return e.verify(ctx, mg, f, v) })
	if err != nil {
		return observeError(mg, err)
	}
	o := e.Report(mg, f, p)
	if f.Blocked == nil {
		o.ConnectionDetails = e.ConnectionDetails(e.database.Status.AtProvider.Consumer, cmp.Or(mg.Status.AtProvider.Login, e.Names.Role))
	}
	return o, nil
}

func observeError(mg *v1alpha1.PGLogin, err error) (managed.ExternalObservation, error) {
	if role.StaysReady(mg, err) && !expired(mg, time.Now()) {
		return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}, nil
	}
	return managed.ExternalObservation{}, connect.WithReason(err, group.ReasonOf(err))
}

// gather completes the facts. It returns failed reads, and puts the first problem that a user must fix
// into f.Blocked. It continues for a blocked login that has a role, whose access may have to end.
func (e *external) gather(ctx context.Context, mg *v1alpha1.PGLogin, f *role.Facts) (err error) {
	f.Blocked = e.checkDatabase(mg, f.Server)
	if f.Blocked != nil && !e.Holds(mg, f.Server.RoleRow) {
		return nil // A blocked object is a result, not a failure.
	}
	if f.Reservation, err = e.Reservation(ctx, mg, f.Server); err != nil {
		return err
	}
	conflict := f.Server.CheckRoles(f.Reservation)
	f.Blocked = cmp.Or(f.Blocked, e.Explain(ctx, mg, f.Reservation, conflict), role.CheckConnectionLimit(mg, f.Server.Role, e.Config))
	if conflict == nil { // The roles belong to this object, or are free.
		if err := e.GatherCredentials(ctx, mg, f); err != nil {
			return err
		}
	}
	// Fail if the composite no longer has this object in its resourceRefs, so that Update cannot enable its role again.
	if _, err := owner.Composite(ctx, e.Live, mg, v1alpha1.PGLoginGroupVersionKind); err != nil {
		return err
	}
	if f.Blocked == nil {
		f.Blocked, err = e.SecretConflict(ctx, mg)
	}
	return err
}

// checkDatabase returns an error if the database cannot get the login.
func (e *external) checkDatabase(mg *v1alpha1.PGLogin, f *postgresql.Facts) error {
	name := mg.Spec.ForProvider.DatabaseRef.Name
	if e.otherConfig {
		return role.Errorf(v1alpha1.ReasonDatabaseNotReady, "PGDatabase %q has another providerConfigRef: create this object again with the same one", name)
	}
	// The registry proves that the database belongs to the PGDatabase. Its name does not. A restored or
	// adopted database can still have another owner role, whose privileges a login must not get.
	exists := e.database != nil && !meta.WasDeleted(e.database) && f.Database != nil
	registered := exists && e.Holds(e.database, f.DatabaseRow) && f.DatabaseRow.State == postgresql.StateCreated
	// With the row's own owner, Check fails only if the database or the server is not the registered one.
	sameDatabase := registered && f.Check(postgresql.KindDatabase, postgresql.Reservation{Owner: f.DatabaseRow.Owner}) == nil
	if !sameDatabase || f.Database.Owner != role.NamesOf(e.database).Role {
		return role.Errorf(v1alpha1.ReasonDatabaseNotReady, "PGDatabase %q does not exist, or its database is not ready", name)
	}
	// The login must not take a role of the PGDatabase. The registry does not prevent that if one composite owns both objects.
	for _, own := range e.Names.Roles() {
		if slices.Contains(role.NamesOf(e.database).Roles(), own) {
			return role.Errorf(v1alpha1.ReasonConflict, "role %q belongs to PGDatabase %q: choose another name", own, name)
		}
	}
	return nil
}

// decide compares the facts with the spec. It has no side effects.
func decide(mg *v1alpha1.PGLogin, f *role.Facts) *role.Plan {
	switch {
	case f.Blocked != nil:
		return role.Blocked(v1alpha1.TypeRoleReady, f.Blocked)
	case demoted(mg, f.Server): // The role must lose privileges. That waits for neither a password nor a verification, which the role could block.
		return &role.Plan{Exists: true, Diff: []string{"access"}}
	case !f.Credential.Issued():
		return role.Blocked(v1alpha1.TypeRoleReady, f.Credential.Missing)
	case f.Server.Role == nil:
		return &role.Plan{}
	}
	drift := append(f.Server.RoleDrift(loginSpec(mg, f).RoleSpec), f.CredentialDrift(mg)...)
	if !f.Registered(f.Server.RoleRow) {
		drift = append(drift, "registry")
	}
	if !f.Server.ManagerIsMember { // The provider could not end the sessions of the role.
		drift = append(drift, "membership")
	}
	p := role.Decide(mg, f, drift)
	switch {
	case p.UpToDate && len(f.Verification.Excess) > 0:
		p.Warnings = append(p.Warnings, setup.NotReady(v1alpha1.ReasonExcessPrivileges, fmt.Sprintf(
			"the role has more than the access %s: %s. Transfer its objects to the owner role, and revoke such privileges from PUBLIC and other roles",
			mg.Spec.ForProvider.Access, strings.Join(f.Verification.Excess, "; "))))
	case p.UpToDate && f.Verification.Unavailable != nil:
		p.Warnings = append(p.Warnings, setup.NotReady(v1alpha1.ReasonInsufficientPrivilege, f.Verification.Unavailable.Error()))
	default:
		p.AddReady(v1alpha1.TypeLoginVerified)
	}
	return p
}

// verify proves the password and compares the access.
func (e *external) verify(ctx context.Context, mg *v1alpha1.PGLogin, f *role.Facts, v *role.Verification) error {
	password, err := f.Credential.Read(ctx)
	if err != nil {
		return err
	}
	check, err := e.instance.CheckAccess(ctx, f.Reservation, loginSpec(mg, f), postgresql.Credential{Username: f.Credential.Login, Password: password})
	if errors.Is(err, postgresql.ErrLoginAtLimit) {
		check = e.checkAsOwner(ctx, mg, f)
	} else if err != nil {
		return err
	}
	if check.ClosedSchema != "" {
		v.Unavailable = fmt.Errorf("the role cannot read tables in schema %q: an administrator must grant it USAGE", check.ClosedSchema)
	}
	v.Excess = check.Excess
	if !check.Granted {
		v.Drift = []string{"access"}
	}
	return nil
}

// checkAsOwner checks the access of a login that uses all its connections. If the owner cannot connect
// either, the last result counts, so that a busy database stays Ready.
func (e *external) checkAsOwner(ctx context.Context, mg *v1alpha1.PGLogin, f *role.Facts) postgresql.AccessCheck {
	if user, err := e.ownerCredential(ctx); err == nil {
		if check, err := e.instance.CheckAccess(ctx, f.Reservation, loginSpec(mg, f), user); err == nil {
			return check
		}
	}
	return postgresql.AccessCheck{Granted: e.LastGoodVerification(mg, f) != nil}
}

func loginSpec(mg *v1alpha1.PGLogin, f *role.Facts) postgresql.LoginSpec {
	return postgresql.LoginSpec{
		RoleSpec: f.RoleSpec(mg, f.Reservation.Role), Access: postgresql.Access(mg.Spec.ForProvider.Access), Owner: f.Server.Database.Owner,
	}
}
