package pglogin

import (
	"cmp"
	"context"
	"errors"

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

func (e *external) Observe(ctx context.Context, mg *v1alpha1.PGLogin) (managed.ExternalObservation, error) {
	if meta.WasDeleted(mg) {
		exists, err := e.MustDrop(ctx, mg, func() (*postgresql.Reservation, error) { return e.Held(ctx, mg) }, e.instance.RetainRole)
		return managed.ExternalObservation{ResourceExists: exists, ResourceUpToDate: exists}, connect.WithReason(err, group.ReasonOf(err))
	}
	if removed(mg) {
		revoked, err := e.observeRemoved(ctx, mg)
		return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: revoked}, fail(mg, err)
	}
	f, err := e.gather(ctx, mg)
	if err != nil {
		return observeError(mg, err)
	}
	e.facts = f
	p, err := e.Complete(ctx, mg, f,
		func() *role.Plan { return decide(mg, f) },
		func(v *role.Verification) error { return e.verify(ctx, mg, f, v) })
	if err != nil {
		return observeError(mg, err)
	}
	o := e.Report(mg, f, p)
	if f.Blocked == nil {
		o.ConnectionDetails = e.ConnectionDetails(e.database.Status.AtProvider.Consumer, e.Names.Role)
	} else if revokesWhileBlocked(mg, f) {
		o.ResourceUpToDate, o.Diff = false, "access"
	}
	return o, nil
}

// revokesWhileBlocked reports whether a blocked login owns its role, which must lose the access Owner.
// The role then stays without LOGIN until the spec can be applied.
func revokesWhileBlocked(mg *v1alpha1.PGLogin, f *role.Facts) bool {
	owned := f.Reservation.Role != "" && f.Server.Check(postgresql.KindRole, f.Reservation) == nil
	return owned && !errors.Is(f.Blocked, postgresql.ErrRestoredCopy) && demoted(mg, f) && f.Server.Role.HasAccess()
}

// removed reports whether the composite no longer has this login. It deletes the object when Ready
// has the reason Deleting, and can report until then that the login still has access.
func removed(mg *v1alpha1.PGLogin) bool {
	return mg.GetAnnotations()[commonv1alpha1.AnnotationRemoved] != "" && mg.Spec.ForProvider.DeletionPolicy == commonv1alpha1.DeletionDelete
}

// observeRemoved reports whether the access of a removed login has ended.
func (e *external) observeRemoved(ctx context.Context, mg *v1alpha1.PGLogin) (bool, error) {
	f, err := e.instance.Observe(ctx, e.Names)
	if err != nil {
		return false, err
	}
	if e.Holds(mg, f.RoleRow) && f.Role.HasAccess() {
		e.facts = &role.Facts{Reservation: postgresql.Reservation{Names: e.Names, Owner: f.RoleRow.Owner}}
		// A role that was replaced is not the provider's to change.
		if !errors.Is(f.Check(postgresql.KindRole, e.facts.Reservation), postgresql.ErrIdentityChanged) {
			return false, nil
		}
	}
	setup.Mark(mg, xpv2.Deleting())
	return true, nil
}

// demoted reports whether the role must lose the access Owner.
func demoted(mg *v1alpha1.PGLogin, f *role.Facts) bool {
	return f.Server.Role != nil && f.Server.Role.MemberOfOwner && mg.Spec.ForProvider.Access != v1alpha1.AccessOwner
}

func observeError(mg *v1alpha1.PGLogin, err error) (managed.ExternalObservation, error) {
	if role.StaysReady(mg, err) {
		return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}, nil
	}
	return managed.ExternalObservation{}, connect.WithReason(err, group.ReasonOf(err))
}

// gather reads the facts until it finds one that blocks the role.
func (e *external) gather(ctx context.Context, mg *v1alpha1.PGLogin) (f *role.Facts, err error) {
	f = &role.Facts{}
	if e.database != nil && !meta.WasDeleted(e.database) {
		if f.Server, err = e.instance.Observe(ctx, e.Names); err != nil {
			return nil, err
		}
	}
	if f.Blocked = e.checkDatabase(mg, f.Server); f.Blocked != nil {
		return f, nil //nolint:nilerr // A blocked object is a result, not a failure.
	}
	if f.Reservation, err = e.Reservation(ctx, mg, f.Server); err != nil {
		return nil, err
	}
	ownership := e.Explain(ctx, mg, f.Reservation, f.Server.Check(postgresql.KindRole, f.Reservation))
	if f.Blocked = cmp.Or(ownership, role.CheckConnectionLimit(mg, f.Server.Role, e.Config)); f.Blocked != nil {
		return f, nil //nolint:nilerr // As above.
	}
	if f.Blocked, err = e.SecretConflict(ctx, mg); f.Blocked != nil || err != nil {
		return f, err
	}
	f.Credential, err = e.Credential(ctx, mg, map[string]string{mg.Status.AtProvider.CredentialVersion.ID: e.Names.Role})
	return f, err
}

// checkDatabase returns an error if the database cannot get the login. The facts are nil without a
// PGDatabase.
func (e *external) checkDatabase(mg *v1alpha1.PGLogin, f *postgresql.Facts) error {
	name := mg.Spec.ForProvider.DatabaseRef.Name
	if e.otherConfig {
		return role.Errorf(v1alpha1.ReasonDatabaseNotReady, "PGDatabase %q has another providerConfigRef: create this object again with the same one", name)
	}
	// The registry proves that the database belongs to the PGDatabase. Its name does not. A restored or
	// adopted database can still have another owner role, whose privileges a login must not get.
	if f == nil || f.Database == nil || !e.Holds(e.database, f.DatabaseRow) || f.DatabaseRow.State != postgresql.StateCreated ||
		f.Check(postgresql.KindDatabase, postgresql.Reservation{Owner: f.DatabaseRow.Owner}) != nil || f.Database.Owner != role.NamesOf(e.database).Role {
		return role.Errorf(v1alpha1.ReasonDatabaseNotReady, "PGDatabase %q does not exist, or its database is not ready", name)
	}
	// Both objects can have the same composite, and then the registry does not distinguish them.
	if n := role.NamesOf(e.database); e.Names.Role == n.Role || e.Names.Role == n.Second {
		return role.Errorf(v1alpha1.ReasonConflict, "role %q belongs to PGDatabase %q: choose another name", e.Names.Role, name)
	}
	return nil
}

// decide compares the facts with the spec. It has no side effects.
func decide(mg *v1alpha1.PGLogin, f *role.Facts) *role.Plan {
	switch {
	case f.Blocked != nil:
		return role.Blocked(v1alpha1.TypeRoleReady, f.Blocked)
	case demoted(mg, f): // This needs neither a password nor a login, which the role could prevent.
		return &role.Plan{Exists: true, Diff: []string{"access"}}
	case !f.Credential.Issued():
		return role.Blocked(v1alpha1.TypeRoleReady, f.Credential.Missing)
	case f.Server.Role == nil:
		return &role.Plan{}
	}
	drift := f.Server.RoleDrift(loginSpec(mg, f).RoleSpec)
	if !f.Registered(f.Server.RoleRow) {
		drift = append(drift, "registry")
	}
	if !f.Server.ManagerIsMember { // The provider could not end the sessions of the role.
		drift = append(drift, "membership")
	}
	p := role.Decide(mg, f, drift)
	p.AddReady(v1alpha1.TypeLoginVerified)
	return p
}

// verify proves the password and compares the access.
func (e *external) verify(ctx context.Context, mg *v1alpha1.PGLogin, f *role.Facts, v *role.Verification) error {
	password, err := f.Credential.Read(ctx)
	if err != nil {
		return err
	}
	matches, err := e.instance.CheckAccess(ctx, f.Reservation, loginSpec(mg, f), password)
	switch {
	case errors.Is(err, postgresql.ErrPasswordRejected):
		v.PasswordRejected = true
	case errors.Is(err, postgresql.ErrLoginAtLimit):
		// The login uses all its connections. That must not prevent a change of its access.
		matches = e.applied || e.Cached(mg, f) != nil
	case err != nil:
		return err
	}
	if !matches {
		v.Drift = []string{"access"}
	}
	return nil
}

func loginSpec(mg *v1alpha1.PGLogin, f *role.Facts) postgresql.LoginSpec {
	return postgresql.LoginSpec{
		RoleSpec: f.RoleSpec(mg, f.Reservation.Role), Access: postgresql.Access(mg.Spec.ForProvider.Access), Owner: f.Server.Database.Owner,
	}
}
