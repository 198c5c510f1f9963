package postgresql

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	composites "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
	"github.com/ryuvia/provider-terdut/internal/dbname"
)

// This file disables unlisted logins: additional logins that have a role on the server, but neither an
// entry in spec.logins of their Tenant nor a PGLogin. They appear after a restore of the server or the
// cluster, and when a Tenant adopts a retained database with fewer logins. The probe of a provider
// config checks all databases each minute, and a PGDatabase checks its own before it becomes Ready.

// maxUnlisted limits the size of the status.
const maxUnlisted = 100

// A LoginChecker compares the logins in the ownership registry with those in Kubernetes.
type LoginChecker struct {
	Kube, Live   client.Reader // Live has no cache.
	ControlPlane string
}

// DisableUnlisted revokes the unlisted logins of the PGDatabases that selects accepts, and returns their
// roles. It marks them as retained, so that an administrator can purge them. It fails if one may still work.
func (c LoginChecker) DisableUnlisted(
	ctx context.Context, i *postgresql.Instance, selects func(*v1alpha1.PGDatabase) bool,
) (found []v1alpha1.UnlistedLogin, err error) {
	// Read the registry before Kubernetes. Otherwise a login that is added between the two reads would look unlisted.
	logins, err := i.Logins(ctx, c.ControlPlane)
	if err != nil || len(logins) == 0 {
		return nil, err
	}
	databases, pgLogins := &v1alpha1.PGDatabaseList{}, &v1alpha1.PGLoginList{}
	if err := errors.Join(c.Kube.List(ctx, databases, client.UnsafeDisableDeepCopy), c.Kube.List(ctx, pgLogins, client.UnsafeDisableDeepCopy)); err != nil {
		return nil, fmt.Errorf("cannot list PGDatabases and PGLogins: %w", err)
	}
	selected := map[string]*v1alpha1.PGDatabase{} // By UID.
	for n := range databases.Items {
		if db := &databases.Items[n]; isActive(db) && allowsUpdates(db) && selects(db) {
			selected[string(db.UID)] = db
		}
	}
	for _, login := range logins {
		db := selected[login.PGDatabaseUID]
		if db == nil || c.hasPGLogin(ctx, login, pgLogins.Items) {
			continue
		}
		unlisted, readErr := c.isUnlisted(ctx, login, db)
		err = errors.Join(err, readErr)
		if unlisted {
			entries, revokeErr := disable(ctx, i, login)
			found, err = append(found, entries...), errors.Join(err, revokeErr)
		}
	}
	return found[:min(len(found), maxUnlisted)], err
}

// hasPGLogin reports whether one of the PGLogins manages the login, and so ends its access when needed.
func (c LoginChecker) hasPGLogin(ctx context.Context, login postgresql.RegisteredLogin, all []v1alpha1.PGLogin) bool {
	for n := range all {
		if l := &all[n]; l.Namespace == login.Namespace && slices.Contains(login.Roles, l.Spec.ForProvider.Role) && !c.isOrphan(ctx, l) {
			return true
		}
	}
	return false
}

// isOrphan reports whether a PGLogin is missing in the resourceRefs of its composite, so that Crossplane
// will never delete it. Each reconcile of an orphan fails, so only a failing PGLogin is worth a request.
// If that request fails, the PGLogin does not count as an orphan.
func (c LoginChecker) isOrphan(ctx context.Context, l *v1alpha1.PGLogin) bool {
	if !isActive(l) || l.GetCondition(xpv2.TypeSynced).Reason != xpv2.ReasonReconcileError {
		return false
	}
	_, err := owner.Composite(ctx, c.Live, l, v1alpha1.PGLoginGroupVersionKind)
	return errors.As(err, &owner.NotComposedError{})
}

// isUnlisted reports whether a database belongs to an active Tenant that does not list a login. A listed
// login keeps working while Crossplane creates its PGLogin again.
func (c LoginChecker) isUnlisted(ctx context.Context, l postgresql.RegisteredLogin, db *v1alpha1.PGDatabase) (bool, error) {
	ref := metav1.GetControllerOfNoCopy(db)
	isTenant := ref != nil && (ref.Kind == "Tenant" || ref.Kind == "XTenant") // An XTenant is the composite behind a claim.
	if !isTenant || ref.APIVersion != composites.SchemeGroupVersion.String() {
		return false, nil
	}
	tenant, tenantName := &composites.Tenant{}, l.Name // The registry names the Tenant as the owner of a login.
	if err := c.Live.Get(ctx, client.ObjectKey{Namespace: db.Namespace, Name: tenantName}, tenant); err != nil {
		return false, fmt.Errorf("cannot get Tenant %q: %w", l.Key(), err)
	}
	recreated := ref.Kind == "Tenant" && ref.UID != tenant.UID // The new Tenant does not have the database yet.
	listed := slices.ContainsFunc(tenant.Spec.Logins, func(entry composites.TenantLogin) bool {
		return slices.Contains(l.Roles, dbname.Login(l.Namespace, tenantName, entry.Name))
	})
	return isActive(tenant) && !recreated && !listed, nil
}

func isActive(o metav1.Object) bool { return !meta.WasDeleted(o) && !meta.IsPaused(o) }

func allowsUpdates(db *v1alpha1.PGDatabase) bool {
	const policiesEnabled = true
	return managed.NewManagementPoliciesResolver(policiesEnabled, db.GetManagementPolicies()).ShouldUpdate()
}

// disable revokes each role of a login, and returns the entries for the status.
func disable(ctx context.Context, i *postgresql.Instance, l postgresql.RegisteredLogin) (entries []v1alpha1.UnlistedLogin, failed error) {
	entries = make([]v1alpha1.UnlistedLogin, len(l.Roles))
	for n, role := range l.Roles {
		entries[n] = v1alpha1.UnlistedLogin{Role: role, Tenant: l.Key()}
		r := postgresql.Reservation{Names: postgresql.Names{Database: l.Database, Role: role}, Owner: l.Owner}
		if err := errors.Join(i.Revoke(ctx, r), i.RetainRole(ctx, r)); err != nil {
			entries[n].Error, failed = err.Error(), errors.Join(failed, err)
		}
	}
	return entries, failed
}
