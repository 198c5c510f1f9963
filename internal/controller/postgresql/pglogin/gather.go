package pglogin

import (
	"context"
	"fmt"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/pgdatabase"
)

// facts are all data that decide needs.
type facts struct {
	// database is nil if the PGDatabase does not exist, or has no database yet. Then waiting says
	// why, and the fields below are not set.
	database *v1alpha1.PGDatabase
	waiting  string

	// server has the role, and the database with its owner.
	server      *postgresql.Facts
	login       *pgdatabase.Login
	reservation postgresql.Reservation
	// blocked is the error of a role that this object cannot have.
	blocked  error
	password *pgdatabase.Credential
	// verification is nil until decide requests it.
	verification *verification
}

// spec returns the desired state of the role.
func (f *facts) spec(mg *v1alpha1.PGLogin) postgresql.LoginSpec {
	p := mg.Spec.ForProvider
	return postgresql.LoginSpec{
		RoleSpec: postgresql.RoleSpec{ConnectionLimit: int(ptr.Deref(p.ConnectionLimit, -1))}, Access: postgresql.Access(p.Access), Owner: f.server.Database.Owner,
	}
}

func (e *external) gather(ctx context.Context, mg *v1alpha1.PGLogin) (*facts, error) {
	f := &facts{}
	db, err := e.database(ctx, mg)
	if err != nil {
		return nil, err
	}
	name := mg.Spec.ForProvider.DatabaseRef.Name
	f.waiting = fmt.Sprintf("PGDatabase %q does not exist, or its database is not ready", name)
	if db == nil || meta.WasDeleted(db) {
		return f, nil
	}
	if !ptr.Equal(db.GetProviderConfigReference(), mg.GetProviderConfigReference()) {
		f.waiting = fmt.Sprintf("PGDatabase %q has another providerConfigRef: create this object again with the same one", name)
		return f, nil
	}
	names := postgresql.Names{Database: pgdatabase.DatabaseOf(db), Role: mg.Spec.ForProvider.Role}
	if f.server, err = e.instance.Observe(ctx, names); err != nil {
		return nil, err
	}
	// The record proves that the database belongs to the PGDatabase. Its name alone does not. A database
	// that was restored or adopted can still have another owner, whose rights a login must not get.
	owner := db.Spec.ForProvider.Owner
	if r := f.server.DatabaseRecord; f.server.Database == nil || r == nil || r.State != postgresql.StateCreated || !e.holds(r, db.GetUID()) ||
		f.server.DecideDatabase(r.Owner, postgresql.Consents{}).Condition != postgresql.Present || f.server.Database.Owner != owner.Name {
		return f, nil
	}
	f.database, f.waiting = db, ""

	f.login = e.logins.Login(e.cfg, e.instance, names)
	if names.Role == owner.Name || owner.SecondLogin != nil && names.Role == owner.SecondLogin.Name {
		// Both objects can have the same composite, and then the registry does not distinguish them.
		err := fmt.Errorf("role %q belongs to PGDatabase %q: choose another name", names.Role, name)
		f.blocked = connect.WithReason(err, v1alpha1.ReasonConflict)
		return f, nil
	}
	p := mg.Spec.ForProvider
	if f.reservation, err = f.login.Reservation(ctx, mg, v1alpha1.PGLoginGroupVersionKind, p.DeletionPolicy, f.server); err != nil {
		return nil, err
	}
	if f.blocked, err = e.blocker(ctx, mg, f); f.blocked != nil || err != nil {
		return f, err
	}
	// A source with the version in the status has been read before.
	last := &postgresql.Facts{RoleRecord: &postgresql.Record{CredentialVersion: mg.Status.AtProvider.CredentialVersion.ID}}
	f.password, err = f.login.Credential(ctx, mg.GetNamespace(), p.PasswordFrom, nil, last)
	return f, err
}

// blocker returns the error that blocks the role until a user changes something, or another error.
func (e *external) blocker(ctx context.Context, mg *v1alpha1.PGLogin, f *facts) (blocker, failure error) {
	c := f.reservation
	if err := f.server.DecideRole(c.Owner, c.Consents).Err(postgresql.KindRole, c.Role); err != nil {
		return f.login.Explain(ctx, mg, c, err), nil
	}
	if err := pgdatabase.CheckConnectionLimit(mg, mg.Spec.ForProvider.ConnectionLimit, f.server.Role, e.cfg); err != nil {
		return err, nil
	}
	err := f.login.CheckSecretOwner(ctx, pgdatabase.UserOfLogin(mg))
	if err != nil && group.ReasonOf(err) == v1alpha1.ReasonConflict {
		return err, nil
	}
	return nil, err
}

// database returns the PGDatabase, or nil if it does not exist.
func (e *external) database(ctx context.Context, mg *v1alpha1.PGLogin) (*v1alpha1.PGDatabase, error) {
	db, name := &v1alpha1.PGDatabase{}, mg.Spec.ForProvider.DatabaseRef.Name
	err := e.kube.Get(ctx, types.NamespacedName{Namespace: mg.GetNamespace(), Name: name}, db)
	if kerrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("cannot get PGDatabase %q: %w", name, err)
	}
	return db, nil
}

// holds reports whether an object with this UID last acted for the owner of a record.
func (e *external) holds(r *postgresql.Record, uid types.UID) bool {
	return r.Owner.ControlPlane == e.controlPlane && r.Owner.Holder == string(uid)
}

// A verification is the result of a login.
type verification struct {
	// key changes with everything that the result depends on.
	key string
	at  time.Time
	// rejected is true if the server rejected the password. Nothing else is known then.
	rejected bool
	// access is true if the login has the access of the spec.
	access bool
	// login is the reason of LoginVerified, or empty without a login check.
	login        xpv2.ConditionReason
	loginMessage string
	// secret is the version of the Secret of the login check.
	secret string
}

func (v *verification) passed() bool {
	return v.access && (v.login == "" || v.login == v1alpha1.ReasonPassed)
}

// verify logs in and compares the access. It returns the last result if that is still valid.
func (e *external) verify(ctx context.Context, mg *v1alpha1.PGLogin, f *facts) (*verification, error) {
	secret, check := "", mg.Spec.ForProvider.LoginCheck
	var err error
	if check != nil {
		if secret, err = e.secrets.Version(ctx, types.NamespacedName{Namespace: mg.GetNamespace(), Name: check.SecretRef.Name}); err != nil {
			return nil, err
		}
	}
	v := &verification{at: time.Now(), secret: secret, key: fmt.Sprintf("%d %s %s %d %d %s %d", mg.GetGeneration(), f.password.Version, secret, f.server.Role.OID,
		f.server.Database.OID, e.cfg.Object.GetUID(), e.cfg.Object.GetGeneration())}
	last, _ := e.verified.Load(mg.GetUID())
	passed, _ := last.(*verification)
	if passed != nil && passed.key != v.key {
		passed = nil
	}
	// The last free connection is left to the application.
	if passed != nil && (f.server.FewConnections || time.Since(passed.at) < e.cfg.VerifyInterval(e.interval)) {
		return passed, nil
	}

	password, err := f.password.Read(ctx)
	if err != nil {
		return nil, err
	}
	v.access, err = e.instance.CheckAccess(ctx, f.reservation, f.spec(mg), password)
	if v.rejected = postgresql.IsPasswordRejected(err); v.rejected {
		return v, nil
	}
	if postgresql.IsAuthenticated(err) {
		// The login uses all its connections. That must not prevent a change of its access.
		v.access, err = e.applied || passed != nil, nil
	}
	if err == nil && check != nil {
		v.login, v.loginMessage, err = f.login.VerifySecret(ctx, mg.GetNamespace(), check.SecretRef, postgresql.Credential{Password: password})
	}
	if err == nil && v.passed() {
		e.verified.Store(mg.GetUID(), v)
	}
	return v, err
}
