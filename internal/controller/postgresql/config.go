// Package postgresql contains the controllers of provider configs, and the shared code of the
// controllers of the API group postgresql.terdut.ryuvia.com.
package postgresql

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// This file has the probe, which checks the server of a provider config each minute and writes the
// config's status. A metric of that status and the condition reasons of errors follow at the end.
// The registry is the table on the server that records the owner of each database and role.

// SetupConfigs starts the controllers of both kinds of provider config.
func SetupConfigs(mgr ctrl.Manager, o setup.Options) error {
	metrics.Registry.MustRegister(retainedMetric(mgr.GetClient()))
	return setup.ProviderConfigs(mgr, o, ConfigGroup(mgr.GetClient(), mgr.GetAPIReader(), o))
}

// ConfigGroup describes the namespaced and the cluster-scoped kind of provider config. The reader live
// has no cache.
func ConfigGroup(kube, live client.Reader, o setup.Options) setup.ConfigGroup {
	p := &prober{Options: o, kube: kube, logins: LoginChecker{Kube: kube, Live: live, ControlPlane: o.ControlPlane}}
	return setup.ConfigGroup{
		GroupVersion: v1alpha1.SchemeGroupVersion,
		Users:        []schema.GroupVersionKind{v1alpha1.PGDatabaseGroupVersionKind, v1alpha1.PGLoginGroupVersionKind},
		Secrets:      func(pc resource.ProviderConfig) []types.NamespacedName { return connect.PostgresConfigOf(pc).Secrets() },
		Probe:        p.probe,
		Interval:     postgresql.HeartbeatInterval,
		Forget:       o.Postgres.Forget,
	}
}

type prober struct {
	setup.Options

	kube   client.Reader
	logins LoginChecker
}

// probe checks the server and its ownership registry, and reports whether the provider can use them.
func (p *prober) probe(ctx context.Context, pc resource.ProviderConfig) (healthy bool) {
	cfg, status := connect.PostgresConfigOf(pc), statusOf(pc)
	status.ObservedGeneration = pc.GetGeneration()

	var result *postgresql.ProbeResult
	instance, err := p.Postgres.Instance(ctx, cfg)
	if err == nil {
		result, err = instance.Probe(ctx)
	}
	if err != nil { // Only the warnings stay, because they can explain why the server rejects the management role.
		status.Server = v1alpha1.ServerObservation{Warnings: status.Server.Warnings}
		return setup.SetProbeResult(pc, ReasonOf(err), err.Error())
	}
	s := &status.Server
	s.ServerVersion, s.ServerIdentity, s.TLS, s.MissingPrivileges = result.VersionString(), result.Identity, result.TLSVersion, result.Missing
	registryErr := syncRegistry(ctx, instance, cfg)
	reason, message := healthOf(result, registryErr)
	p.readRetainedAndWarnings(ctx, instance, s, errors.Is(registryErr, postgresql.ErrRestoredCopy))
	if reason == v1alpha1.ReasonProbed { // This excludes a restored copy of the cluster, whose Tenants can be outdated.
		p.disableUnlisted(ctx, instance, pc)
	}
	return setup.SetProbeResult(pc, reason, message)
}

// healthOf returns ReasonProbed if the provider can use the server, or else the first problem.
func healthOf(r *postgresql.ProbeResult, registryErr error) (xpv2.ConditionReason, string) {
	switch {
	case len(r.Missing) > 0:
		return v1alpha1.ReasonInsufficientPrivilege, "grant the management role: " + strings.Join(r.Missing, ", ")
	case r.ReadOnly:
		return v1alpha1.ReasonReadOnly, "the server does not accept writes: set spec.host to the primary, or reset default_transaction_read_only"
	case registryErr != nil:
		return ReasonOf(registryErr), registryErr.Error()
	}
	return v1alpha1.ReasonProbed, ""
}

// syncRegistry detects restores, in two steps:
//  1. It advances the heartbeat, a timestamp in both the status and the registry. That fails if the two
//     show that this Kubernetes cluster is a restored copy of one that still uses the server.
//  2. It handles a "change": an upgrade or a restore of the server has given databases and roles new
//     identities. It accepts a change that spec.adoptions names, and reports any other in the status.
func syncRegistry(ctx context.Context, i *postgresql.Instance, c *connect.PostgresConfig) error {
	h, err := i.Beat(ctx, c.Heartbeat)
	if err != nil {
		return err
	}
	if !h.Next.IsZero() { // It is zero until the first database creates the registry.
		statusOf(c.Object).Heartbeat = &v1alpha1.Heartbeat{Last: metav1.NewMicroTime(h.Last), Next: metav1.NewMicroTime(h.Next)}
	}
	acceptedIDs := commonv1alpha1.Adopted(c.Server.Adoptions, commonv1alpha1.AdoptionFromServer)
	unaccepted, err := i.AcceptChange(ctx, acceptedIDs)
	if err != nil {
		return err
	}
	s := &statusOf(c.Object).Server
	if unaccepted.ID == "" {
		s.Change = nil
		return nil
	}
	s.Change = &v1alpha1.ServerChange{From: commonv1alpha1.AdoptionFromServer + unaccepted.ID, Databases: unaccepted.Databases, Roles: unaccepted.Roles}
	if !unaccepted.OtherServer { // Only single databases or roles are affected.
		return nil
	}
	return fmt.Errorf("%w. If it has the data that applications must use, add `- from: %s` under spec.adoptions", postgresql.ErrServerChanged, s.Change.From)
}

// ChangeAccepted reports whether the update of a provider config shows that a change of its server was accepted.
func ChangeAccepted(u event.UpdateEvent) bool {
	was, is := statusOf(u.ObjectOld.(resource.ProviderConfig)), statusOf(u.ObjectNew.(resource.ProviderConfig))
	return was.Server.Change != nil && is.Server.Change == nil
}

// readRetainedAndWarnings updates two fields that do not affect the health. A field keeps its last value
// if its read fails.
func (p *prober) readRetainedAndWarnings(ctx context.Context, i *postgresql.Instance, s *v1alpha1.ServerObservation, restoredCopy bool) {
	// A database is retained if the registry marks it so, or if its PGDatabase no longer exists.
	listExistingUIDs := p.existingUIDs
	if p.SomeNamespaces || restoredCopy {
		listExistingUIDs = nil // This provider may not see all PGDatabases, so only the mark counts.
	}
	if retained, err := i.CountRetained(ctx, p.ControlPlane, listExistingUIDs); err == nil {
		s.RetainedDatabases = retained
	}
	if warnings, err := i.Warnings(ctx); err == nil {
		s.Warnings = nil
		for _, w := range warnings {
			s.Warnings = append(s.Warnings, v1alpha1.ServerWarning(w))
		}
	}
}

// existingUIDs returns the UIDs of all PGDatabases, and of the composites that control them. The
// registry has only the composite's UID for a recreated PGDatabase, until its first successful reconcile.
func (p *prober) existingUIDs(ctx context.Context) (map[string]bool, error) {
	l := &v1alpha1.PGDatabaseList{}
	if err := p.kube.List(ctx, l, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list PGDatabases: %w", err)
	}
	uids := map[string]bool{}
	for i := range l.Items {
		uids[string(l.Items[i].UID)] = true
		if c := metav1.GetControllerOfNoCopy(&l.Items[i]); c != nil {
			uids[string(c.UID)] = true
		}
	}
	return uids, nil
}

// disableUnlisted disables the additional logins that their Tenant does not list, in all databases of the config.
func (p *prober) disableUnlisted(ctx context.Context, i *postgresql.Instance, pc resource.ProviderConfig) {
	unlisted, err := p.logins.DisableUnlisted(ctx, i, func(db *v1alpha1.PGDatabase) bool {
		_, config, _ := connect.ConfigRef(db)
		return config == client.ObjectKeyFromObject(pc)
	})
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot disable logins that no Tenant lists")
	}
	if err == nil || len(unlisted) > 0 { // A failed check without a result keeps the previous list.
		statusOf(pc).UnlistedLogins = unlisted
	}
}

func statusOf(pc resource.ProviderConfig) *v1alpha1.ProviderConfigStatus {
	if c, ok := pc.(*v1alpha1.ClusterProviderConfig); ok {
		return &c.Status
	}
	return &pc.(*v1alpha1.ProviderConfig).Status //nolint:forcetypeassert // There are just two kinds.
}

// retainedMetric returns a metric with the number of retained databases. It reads the statuses of
// the provider configs when Prometheus scrapes, and counts the databases of each server once.
func retainedMetric(kube client.Reader) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "terdut_retained_databases", Help: "Databases that deleted objects left behind.",
	}, func() float64 {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		configs, clusterConfigs := &v1alpha1.ProviderConfigList{}, &v1alpha1.ClusterProviderConfigList{}
		if kube.List(ctx, configs) != nil || kube.List(ctx, clusterConfigs) != nil {
			return math.NaN() // The cache is not ready.
		}
		total, counted := int64(0), map[[2]string]bool{}
		count := func(spec v1alpha1.ServerSpec, s v1alpha1.ServerObservation) {
			// Some hosted servers hide their identity.
			registry := [2]string{cmp.Or(s.ServerIdentity, fmt.Sprint(spec.Host, " ", spec.Port)), spec.RegistryDatabase}
			if !counted[registry] && s.RetainedDatabases > 0 {
				total += s.RetainedDatabases
				counted[registry] = true
			}
		}
		for _, c := range clusterConfigs.Items {
			count(c.Spec.ServerSpec, c.Status.Server)
		}
		for _, c := range configs.Items {
			count(c.Spec.ServerSpec, c.Status.Server)
		}
		return float64(total)
	})
}

// reasons has the condition reason of each class of errors. The first match applies.
var reasons = []struct {
	class  error
	reason xpv2.ConditionReason
}{
	{postgresql.ErrConflict, v1alpha1.ReasonConflict},
	{postgresql.ErrDataLost, v1alpha1.ReasonDataLost},
	{postgresql.ErrIdentityChanged, v1alpha1.ReasonIdentityChanged},
	{postgresql.ErrServerChanged, v1alpha1.ReasonIdentityChanged},
	{postgresql.ErrRestoredCopy, v1alpha1.ReasonRestoredCopy},
	{postgresql.ErrInUse, v1alpha1.ReasonInUse},
	{postgresql.ErrReadOnly, v1alpha1.ReasonReadOnly},
	{postgresql.ErrTooManyConnections, v1alpha1.ReasonTooManyConnections},
	{postgresql.ErrInsufficientPrivilege, v1alpha1.ReasonInsufficientPrivilege},
	{postgresql.ErrInvalidOption, v1alpha1.ReasonInvalidOption},
	{postgresql.ErrQuotaExceeded, v1alpha1.ReasonLimitExceeded},
	{postgresql.ErrLoginRejected, v1alpha1.ReasonLoginRejected},
	{postgresql.ErrUnreachable, v1alpha1.ReasonInstanceUnreachable},
	{postgresql.ErrUntrusted, v1alpha1.ReasonInstanceUnreachable},
}

// ReasonOf returns the condition reason for an error of the client.
func ReasonOf(err error) xpv2.ConditionReason {
	for _, r := range reasons {
		if errors.Is(err, r.class) {
			return r.reason
		}
	}
	return connect.ReasonOf(err, v1alpha1.ReasonFailed)
}
