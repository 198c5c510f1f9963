// Package pglogin reconciles PGLogins: additional login roles of the database of a PGDatabase.
// Package role has the rules that they share with owner roles. A reconcile first ends access that must
// end (revoke.go). Then it compares the role with the spec (observe.go), and changes it (act.go).
package pglogin

import (
	"context"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	ctrlevent "sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Setup starts the controller of PGLogins.
func Setup(mgr ctrl.Manager, o setup.Options) error {
	c, list := &connector{role.NewConnector(mgr, o, v1alpha1.PGLoginGroupVersionKind)}, &v1alpha1.PGLoginList{}
	metrics.Registry.MustRegister(role.OverdueMetric(c.Kube, v1alpha1.PGLoginKind, list))
	return setup.Managed(mgr, o, kindOf(c), c.Watches(&v1alpha1.PGLogin{}, list), func(b *builder.Builder) {
		logins := handler.EnqueueRequestsFromMapFunc(setup.Referrers(c.Kube, list, index.PGLoginByDatabase))
		b.Watches(&v1alpha1.PGDatabase{}, logins, builder.WithPredicates(predicate.Funcs{UpdateFunc: databaseChanged}))
	})
}

// NewReconciler returns the reconciler of PGLogins for tests without a control plane.
func NewReconciler(mgr ctrl.Manager, o setup.Options) reconcile.Reconciler {
	return setup.NewReconciler(mgr, o, kindOf(&connector{role.NewConnector(mgr, o, v1alpha1.PGLoginGroupVersionKind)}))
}

func kindOf(c *connector) setup.Kind[*v1alpha1.PGLogin] {
	return setup.Kind[*v1alpha1.PGLogin]{
		GVK: v1alpha1.PGLoginGroupVersionKind, Object: &v1alpha1.PGLogin{}, List: &v1alpha1.PGLoginList{}, Connector: c,
		PollFast: func(mg *v1alpha1.PGLogin) bool { return c.expiresSoon(mg) || c.DeadlineIsNear(mg) },
	}
}

// databaseChanged reports whether the database of a PGDatabase became ready, or stopped being ready.
func databaseChanged(u ctrlevent.UpdateEvent) bool {
	was, is := u.ObjectOld.(*v1alpha1.PGDatabase), u.ObjectNew.(*v1alpha1.PGDatabase)
	return role.IsTrue(was, v1alpha1.TypeDatabaseReady) != role.IsTrue(is, v1alpha1.TypeDatabaseReady)
}

type connector struct{ *role.Connector }

func (c *connector) Connect(ctx context.Context, mg *v1alpha1.PGLogin) (managed.TypedExternalClient[*v1alpha1.PGLogin], error) {
	cfg, instance, err := c.Postgres.Connect(ctx, mg)
	if err != nil && role.Retains(mg) {
		// A deletion that retains the role must not wait for the server. This client lets it complete.
		return connect.Waiting[*v1alpha1.PGLogin](connect.ReasonConfigNotReady, ""), nil
	}
	if err != nil {
		return nil, err
	}
	p, db := mg.Spec.ForProvider, &v1alpha1.PGDatabase{}
	// The name of the database is a placeholder until the PGDatabase is found below.
	names := postgresql.Names{Database: p.Role, Role: p.Role}
	if p.SecondLogin != nil {
		names.Second = p.SecondLogin.Name
	}
	e := &external{Client: c.NewClient(cfg, instance, names), instance: instance}
	switch err := c.Kube.Get(ctx, types.NamespacedName{Namespace: mg.GetNamespace(), Name: p.DatabaseRef.Name}, db); {
	case kerrors.IsNotFound(err): // Observe reports this. A deletion continues without the PGDatabase.
	case err != nil:
		return nil, fmt.Errorf("cannot get PGDatabase %q: %w", p.DatabaseRef.Name, err)
	case ptr.Equal(db.GetProviderConfigReference(), mg.GetProviderConfigReference()):
		e.database, e.Names.Database = db, role.NamesOf(db).Database
	default:
		e.otherConfig = true
	}
	return e, setup.SetExternalName(ctx, c.Kube, mg, p.Role)
}

// external is the external client for one reconcile.
type external struct {
	*role.Client

	instance *postgresql.Instance
	// database is nil if the PGDatabase does not exist or uses another provider config, and so
	// perhaps another server. otherConfig is true in the second case.
	database    *v1alpha1.PGDatabase
	otherConfig bool
	// facts are those of the last Observe.
	facts *role.Facts
	// revocation is set by Observe if Update must first end the access of a removed, expired or demoted login.
	revocation *role.Facts
}
