// Package pgdatabase reconciles PGDatabases: a PostgreSQL database, the login role that owns it,
// and its extensions.
//
// Each reconcile gathers the facts, decides what to change, acts, and reports. Create and Update run
// the same steps: they reserve both names in the registry, and then apply the role, the database,
// the password and the extensions. After an interruption, the next reconcile finds the state on the
// server and continues.
package pgdatabase

import (
	"context"
	"fmt"
	"strings"
	"time"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/usage"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Setup starts the controller of PGDatabases.
func Setup(mgr ctrl.Manager, o setup.Options) error {
	kube := mgr.GetClient()
	meter := usage.New(mgr, o)
	if err := meter.Setup(mgr, o); err != nil {
		return err
	}
	lost := setup.LostData(kube, v1alpha1.PGDatabaseKind, &v1alpha1.PGDatabaseList{}, v1alpha1.ReasonDataLost)
	if err := metrics.Registry.Register(lost); err != nil {
		return fmt.Errorf("cannot register metrics of PGDatabases: %w", err)
	}
	c := newConnector(mgr, o, meter)
	return setup.Managed(mgr, o, kindOf(c),
		setup.WatchConfigs(kube, func() resource.ManagedList { return &v1alpha1.PGDatabaseList{} }, map[string]client.Object{
			connect.KindProviderConfig:        &v1alpha1.ProviderConfig{},
			connect.KindClusterProviderConfig: &v1alpha1.ClusterProviderConfig{},
		}),
		setup.WatchSecrets(usersOf(kube, index.PGDatabaseBySecret)),
		func(b *builder.Builder) {
			b.Watches(&v1alpha1.PGDatabase{}, c.cache.forgetDeleted())
			users := usersOf(kube, index.PGDatabaseByBaoSecret)
			b.Watches(&openbaov1alpha1.BaoSecret{}, handler.EnqueueRequestsFromMapFunc(users), builder.WithPredicates(CredentialChanged()))
		},
	)
}

// NewReconciler returns the reconciler of PGDatabases for tests without a control plane.
func NewReconciler(mgr ctrl.Manager, o setup.Options) reconcile.Reconciler {
	return setup.NewReconciler(mgr, o, kindOf(newConnector(mgr, o, usage.New(mgr, o))))
}

func kindOf(c *connector) setup.Kind[*v1alpha1.PGDatabase] {
	return setup.Kind[*v1alpha1.PGDatabase]{
		GVK:       v1alpha1.PGDatabaseGroupVersionKind,
		Object:    &v1alpha1.PGDatabase{},
		List:      &v1alpha1.PGDatabaseList{},
		Connector: c,
	}
}

func newConnector(mgr ctrl.Manager, o setup.Options, m *usage.Meter) *connector {
	return &connector{
		postgres:     o.Postgres,
		bao:          o.OpenBao,
		kube:         mgr.GetClient(),
		live:         mgr.GetAPIReader(),
		secrets:      o.Secrets,
		owners:       owner.NewResolver(mgr.GetAPIReader()),
		controlPlane: o.ControlPlane,
		interval:     o.VerifyInterval,
		cache:        newCache(),
		usage:        m.Of,
		recorder:     xpevent.NewAPIRecorder(mgr.GetEventRecorderFor(managed.ControllerName(v1alpha1.PGDatabaseGroupVersionKind.GroupKind().String()))),
	}
}

// CredentialChanged selects the changes of a BaoSecret that can change the password of a role.
func CredentialChanged() predicate.Funcs {
	return predicate.Funcs{UpdateFunc: func(u event.UpdateEvent) bool {
		was, ok := u.ObjectOld.(*openbaov1alpha1.BaoSecret)
		if !ok {
			return false
		}
		is, ok := u.ObjectNew.(*openbaov1alpha1.BaoSecret)
		return ok && (!was.Status.AtProvider.Equal(is.Status.AtProvider.KVVersion) ||
			was.GetCondition(xpv2.TypeReady).Status != is.GetCondition(xpv2.TypeReady).Status)
	}}
}

// usersOf returns a function that finds the PGDatabases that refer to an object, by an index.
func usersOf(kube client.Reader, field string) handler.MapFunc {
	return func(ctx context.Context, o client.Object) []reconcile.Request {
		l := &v1alpha1.PGDatabaseList{}
		if err := kube.List(ctx, l, client.InNamespace(o.GetNamespace()), client.MatchingFields{field: o.GetName()}); err != nil {
			return nil
		}
		return setup.Keys(l.GetItems()...)
	}
}

type connector struct {
	postgres     *connect.Postgres
	bao          *connect.OpenBao
	kube         client.Client
	live         client.Reader
	secrets      *connect.Secrets
	owners       *owner.Resolver
	controlPlane string
	interval     time.Duration
	cache        *cache
	// usage returns the last measurement of a database.
	usage    func(types.UID) (usage.Usage, bool)
	recorder xpevent.Recorder
}

func (c *connector) Connect(ctx context.Context, mg *v1alpha1.PGDatabase) (managed.TypedExternalClient[*v1alpha1.PGDatabase], error) {
	cfg, instance, err := c.postgres.Connect(ctx, mg)
	if err != nil {
		if meta.WasDeleted(mg) && mg.Spec.ForProvider.DeletionPolicy != commonv1alpha1.DeletionDelete {
			// The database is kept, so the object can go without its provider config.
			return connect.Waiting[*v1alpha1.PGDatabase](connect.ReasonConfigNotReady, ""), nil
		}
		return nil, err
	}
	names := postgresql.Names{Database: DatabaseOf(mg), Role: mg.Spec.ForProvider.Owner.Name}
	if s := mg.Spec.ForProvider.Owner.SecondLogin; s != nil {
		names.Second = s.Name
	}
	return &external{Login: &Login{connector: c, cfg: cfg, instance: instance, names: names}}, nil
}

func local(mg *v1alpha1.PGDatabase, name string) types.NamespacedName {
	return types.NamespacedName{Namespace: mg.GetNamespace(), Name: name}
}

// A server is the part of *postgresql.Instance that this package uses.
type server interface {
	Observe(context.Context, postgresql.Names) (*postgresql.Facts, error)
	Recorded(ctx context.Context, controlPlane, holder string) (databases []string, err error)
	Sessions(ctx context.Context, database string) (int, error)
	CheckQuota(context.Context, postgresql.Reservation) error
	AvailableExtensions(ctx context.Context, names []string) (map[string]postgresql.AvailableExtension, error)
	Extensions(ctx context.Context, database string) (map[string]postgresql.Extension, error)
	LogIn(ctx context.Context, username, password, database string) (map[string]postgresql.Extension, error)
	CheckLogin(ctx context.Context, username, password, database string) error
	CheckCopy(context.Context) error

	Reserve(context.Context, postgresql.Reservation) (*postgresql.Facts, error)
	EnsureRole(context.Context, postgresql.Reservation, postgresql.RoleSpec) (created bool, err error)
	EnsureDatabase(context.Context, postgresql.Reservation, postgresql.DatabaseSpec) (created bool, err error)
	EnsureExtensions(ctx context.Context, c postgresql.Reservation, password string, specs []postgresql.ExtensionSpec) ([]postgresql.ExtensionResult, error)
	RecordCredential(ctx context.Context, c postgresql.Reservation, version string) error
	DisableLogin(context.Context, postgresql.Reservation) error
	ExpireLogin(context.Context, postgresql.Reservation, time.Time) error
	Retain(context.Context, postgresql.Reservation) error
	DropDatabase(ctx context.Context, c postgresql.Reservation, terminate bool) error
	DropRole(context.Context, postgresql.Reservation) (kept *postgresql.KeptRole, err error)
}

// external is the external client for one reconcile.
type external struct {
	*Login

	// facts are those of the last Observe.
	facts *facts
	// extensionError is the error of an update of extensions that the server does not support.
	extensionError error
}

func (e *external) Observe(ctx context.Context, mg *v1alpha1.PGDatabase) (managed.ExternalObservation, error) {
	if meta.WasDeleted(mg) {
		return e.observeDeleted(ctx, mg)
	}
	f, err := e.gather(ctx, mg)
	e.facts = f
	e.reportFacts(mg, f)
	if u, ok := e.usage(mg.GetUID()); ok {
		mg.Status.AtProvider.Usage = u.Report(mg.Status.AtProvider.Usage)
	}
	if err != nil {
		return e.observeError(mg, err)
	}
	p := decide(mg, f, e.cfg)
	if p.verify {
		// Verification needs sessions, so it runs only if nothing else has to change.
		if f.verification, err = e.verify(ctx, mg, f); err != nil {
			e.reportPlan(mg, f, p)
			return e.observeError(mg, err)
		}
		f.overdue = e.due(f.verification)
		p = decide(mg, f, e.cfg)
	}
	if (!p.exists || !p.upToDate) && !onlyObserves(mg) {
		// A restored copy of the cluster must not change anything.
		if err := e.instance.CheckCopy(ctx); postgresql.IsRestoredCopy(err) {
			p = blocked(mg, err)
		} else if err != nil {
			return e.observeError(mg, err)
		}
	}
	e.reportPlan(mg, f, p)
	o := managed.ExternalObservation{ResourceExists: p.exists, ResourceUpToDate: p.upToDate, Diff: strings.Join(p.diff, ", ")}
	if p.blocked {
		e.cache.forget(mg.GetUID())
	} else {
		o.ConnectionDetails = e.connectionDetails(mg)
	}
	return o, nil
}

// observeError returns the result of a failed observation. A Ready database stays Ready if the server
// only has no resources for the next check.
func (e *external) observeError(mg *v1alpha1.PGDatabase, err error) (managed.ExternalObservation, error) {
	failure := e.fail(mg, err)
	if r := mg.GetCondition(xpv2.TypeReady); !postgresql.IsOutOfResources(err) || r.Status != corev1.ConditionTrue || r.ObservedGeneration != mg.GetGeneration() {
		return managed.ExternalObservation{}, failure
	}
	setup.Mark(mg, delayed(group.ReasonOf(err), err.Error()))
	return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true, ConnectionDetails: e.connectionDetails(mg)}, nil
}

func (e *external) Create(ctx context.Context, mg *v1alpha1.PGDatabase) (managed.ExternalCreation, error) {
	c := managed.ExternalCreation{ConnectionDetails: e.connectionDetails(mg)}
	return c, e.act(ctx, mg, e.facts)
}

// Update also observes the result, so that Ready is correct without another reconcile.
func (e *external) Update(ctx context.Context, mg *v1alpha1.PGDatabase) (managed.ExternalUpdate, error) {
	u := managed.ExternalUpdate{ConnectionDetails: e.connectionDetails(mg)}
	if err := e.act(ctx, mg, e.facts); err != nil {
		return u, err
	}
	o, err := e.Observe(ctx, mg)
	if err == nil && !o.ResourceUpToDate {
		setup.Mark(mg, setup.NotReady(v1alpha1.ReasonPending, "it still differs after an update: "+o.Diff))
	}
	return u, err
}

// Disconnect does nothing, because the connections are shared.
func (e *external) Disconnect(context.Context) error { return nil }
