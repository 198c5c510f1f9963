// Package pgdatabase reconciles PGDatabases: a PostgreSQL database, the login role that owns it,
// and its extensions. Package role has the rules for that role and its credentials.
//
// To follow Observe, read observe.go and decide.go. They call package role for the credential
// (credential.go), the plan (role.go) and the login (verify.go). The PostgreSQL client reads the server
// (facts.go) and checks the owner (ownership.go).
//
// Create and Update run the same steps, in act.go. After an interruption, the next reconcile finds the
// state on the server and continues.
package pgdatabase

import (
	"context"
	"errors"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/usage"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Setup starts the controller of PGDatabases.
func Setup(mgr ctrl.Manager, o setup.Options) error {
	meter := usage.New(mgr, o)
	if err := meter.Setup(mgr, o); err != nil {
		return err
	}
	metrics.Registry.MustRegister(
		setup.LostData(mgr.GetClient(), v1alpha1.PGDatabaseKind, &v1alpha1.PGDatabaseList{}, v1alpha1.ReasonDataLost),
		role.OverdueMetric(mgr.GetClient(), v1alpha1.PGDatabaseKind, &v1alpha1.PGDatabaseList{}))
	c := &connector{role.NewConnector(mgr, o, v1alpha1.PGDatabaseGroupVersionKind), meter}
	return setup.Managed(mgr, o, kindOf(c), c.Watches(&v1alpha1.PGDatabase{}, &v1alpha1.PGDatabaseList{}))
}

// NewReconciler returns the reconciler of PGDatabases for tests without a control plane.
func NewReconciler(mgr ctrl.Manager, o setup.Options) reconcile.Reconciler {
	return setup.NewReconciler(mgr, o, kindOf(&connector{role.NewConnector(mgr, o, v1alpha1.PGDatabaseGroupVersionKind), usage.New(mgr, o)}))
}

func kindOf(c *connector) setup.Kind[*v1alpha1.PGDatabase] {
	return setup.Kind[*v1alpha1.PGDatabase]{
		GVK:       v1alpha1.PGDatabaseGroupVersionKind,
		Object:    &v1alpha1.PGDatabase{},
		List:      &v1alpha1.PGDatabaseList{},
		Connector: c,
		PollFast:  func(mg *v1alpha1.PGDatabase) bool { return c.DeadlineIsNear(mg) },
	}
}

type connector struct {
	*role.Connector

	meter *usage.Meter
}

func (c *connector) Connect(ctx context.Context, mg *v1alpha1.PGDatabase) (managed.TypedExternalClient[*v1alpha1.PGDatabase], error) {
	cfg, instance, err := c.Postgres.Connect(ctx, mg)
	if err != nil && role.Retains(mg) {
		// A deletion that retains the database must not wait for the server. This client lets it complete.
		return connect.Waiting[*v1alpha1.PGDatabase](connect.ReasonConfigNotReady, ""), nil
	}
	if err != nil {
		return nil, err
	}
	logins := group.LoginChecker{Kube: c.Kube, Live: c.Live, ControlPlane: c.ControlPlane}
	return &external{
		Client: c.NewClient(cfg, instance, role.NamesOf(mg)), instance: instance, consumer: c.consumerOf(ctx, mg, cfg), usage: c.meter.Report(mg),
		disableUnlisted: func(ctx context.Context) error {
			_, err := logins.DisableUnlisted(ctx, instance, func(db *v1alpha1.PGDatabase) bool { return db.UID == mg.UID })
			return err
		},
	}, nil
}

// consumerOf returns the address for applications.
func (c *connector) consumerOf(ctx context.Context, mg *v1alpha1.PGDatabase, cfg *connect.PostgresConfig) v1alpha1.ConsumerObservation {
	ca, err := c.Postgres.CABundle(ctx, cfg)
	if err != nil { // Applications keep the current bundle while its Secret cannot be read.
		ca = mg.Status.AtProvider.Consumer.CABundle
	}
	return cfg.Consumer(ca)
}

// A server is the subset of *postgresql.Instance that this package uses.
type server interface {
	role.Server

	DatabasesOf(ctx context.Context, controlPlane, holder string) ([]string, error)
	Sessions(ctx context.Context, database string) (int, error)
	CheckImport(ctx context.Context, database, manager string) (*postgresql.ImportCheck, error)
	CheckQuota(context.Context, postgresql.Reservation) error
	AvailableExtensions(context.Context, []postgresql.ExtensionSpec) (map[string]postgresql.AvailableExtension, error)
	CheckDatabase(ctx context.Context, name string, spec postgresql.DatabaseSpec) error
	ObserveOptions(ctx context.Context, database string, o postgresql.Options) (*postgresql.OptionFacts, error)
	Inspect(context.Context, postgresql.Credential, postgresql.Names, postgresql.ContentSpec) (postgresql.Content, error)

	Reserve(context.Context, postgresql.Reservation) (*postgresql.Facts, error)
	EnsureDatabase(context.Context, postgresql.Reservation, postgresql.DatabaseSpec) error
	EnsureOptions(context.Context, postgresql.Reservation, postgresql.Options) error
	EnsureContent(ctx context.Context, r postgresql.Reservation, password string, spec postgresql.ContentSpec) (postgresql.ContentResult, error)
	RevokePredecessor(context.Context, postgresql.Reservation, *postgresql.Facts) ([]string, error)
	Retain(context.Context, postgresql.Reservation) error
	DropDatabase(ctx context.Context, r postgresql.Reservation, terminate bool) error
}

// external is the external client for one reconcile.
type external struct {
	*role.Client

	instance server
	// consumer and usage are for the status: the address for applications, and the last measurement.
	consumer v1alpha1.ConsumerObservation
	usage    *v1alpha1.UsageObservation
	// disableUnlisted revokes the additional logins of the database that its Tenant does not list.
	disableUnlisted func(context.Context) error
	// facts are those of the last Observe.
	facts *facts
	// unavailable is set by Update if the server does not offer an extension, or has no update path for it.
	// The Observe that follows cannot see a missing path in the server's list of versions.
	unavailable error
}

// fail returns the error with its condition reason. It forgets the cached verification, so that the
// next reconcile logs in again, unless the server was only busy.
func (e *external) fail(mg *v1alpha1.PGDatabase, err error) error {
	r := group.ReasonOf(err)
	if !errors.Is(err, postgresql.ErrOutOfResources) {
		e.ForgetVerification(mg)
	}
	if meta.WasDeleted(mg) && r == v1alpha1.ReasonInstanceUnreachable {
		setup.Mark(mg, setup.Condition(v1alpha1.TypeDatabaseReady, corev1.ConditionUnknown, v1alpha1.ReasonDegraded, err.Error()))
	}
	return connect.WithReason(err, r)
}

// failStep is like fail, and also sets the condition t of the step that failed.
func (e *external) failStep(mg *v1alpha1.PGDatabase, t xpv2.ConditionType, err error) error {
	setup.Mark(mg, pendingSteps(mg)...)
	failure := e.fail(mg, err)
	r := group.ReasonOf(failure)
	if meta.WasDeleted(mg) && r == v1alpha1.ReasonInstanceUnreachable {
		r = v1alpha1.ReasonDegraded
	}
	setup.Mark(mg, role.Failed(t, r, err.Error()))
	return failure
}
