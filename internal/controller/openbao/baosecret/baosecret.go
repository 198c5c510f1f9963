// Package baosecret reconciles BaoSecrets, which are KV secrets of an OpenBao key-value engine
// version 2.
//
// Each reconcile has four steps: gather reads the KV secret and everything else, decide compares it
// with the spec, act writes the changes, and report sets the conditions and the status.
//
// The provider marks a KV secret as its own in the custom metadata before it writes data, and it
// writes data with check-and-set. So the next reconcile can continue after an interruption, and
// generated values are not replaced by accident.
package baosecret

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Setup starts the controller of BaoSecrets.
func Setup(mgr ctrl.Manager, o setup.Options) error {
	kube := mgr.GetClient()
	recorder := event.NewAPIRecorder(mgr.GetEventRecorderFor(managed.ControllerName(v1alpha1.BaoSecretGroupVersionKind.GroupKind().String())))
	k := setup.Kind[*v1alpha1.BaoSecret]{
		GVK:       v1alpha1.BaoSecretGroupVersionKind,
		Object:    &v1alpha1.BaoSecret{},
		List:      &v1alpha1.BaoSecretList{},
		Connector: NewConnector(o, kube, mgr.GetAPIReader(), recorder),
	}
	for _, c := range []prometheus.Collector{
		setup.LostData(kube, v1alpha1.BaoSecretKind, k.List, v1alpha1.ReasonDataLost),
		setup.Count(kube, prometheus.GaugeOpts{Name: "terdut_rotation_overdue", Help: "BaoSecrets whose values are older than rotation.maxAge."}, k.List, overdue),
	} {
		if err := metrics.Registry.Register(c); err != nil {
			return fmt.Errorf("cannot register metrics of BaoSecrets: %w", err)
		}
	}
	return setup.Managed(mgr, o, k,
		setup.WatchConfigs(kube, func() resource.ManagedList { return &v1alpha1.BaoSecretList{} }, map[string]client.Object{
			connect.KindProviderConfig:        &v1alpha1.ProviderConfig{},
			connect.KindClusterProviderConfig: &v1alpha1.ClusterProviderConfig{},
		}),
		setup.WatchSecrets(setup.Referrers(kube, &v1alpha1.BaoSecretList{}, index.BySecret)),
		watchUsers,
	)
}

// overdue reports whether the generated values are older than rotation.maxAge.
func overdue(mg resource.Managed) bool {
	s, ok := mg.(*v1alpha1.BaoSecret)
	if !ok || s.Status.AtProvider.Version == 0 {
		return false
	}
	r := s.Spec.ForProvider.Rotation
	return r != nil && r.MaxAge != nil && time.Since(s.GeneratedTime()) > r.MaxAge.Duration
}

// watchUsers reconciles a BaoSecret when a PGDatabase or PGLogin that uses it is removed, because its
// deletion can wait for that.
func watchUsers(b *builder.Builder) {
	used := func(_ context.Context, o client.Object) []reconcile.Request {
		var from postgresqlv1alpha1.PasswordSource
		switch o := o.(type) {
		case *postgresqlv1alpha1.PGDatabase:
			from = o.Spec.ForProvider.Owner.PasswordFrom
		case *postgresqlv1alpha1.PGLogin:
			from = o.Spec.ForProvider.PasswordFrom
		}
		if from.BaoSecretRef == nil {
			return nil
		}
		return []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: o.GetNamespace(), Name: from.BaoSecretRef.Name}}}
	}
	for _, o := range []client.Object{&postgresqlv1alpha1.PGDatabase{}, &postgresqlv1alpha1.PGLogin{}} {
		b.Watches(o, handler.EnqueueRequestsFromMapFunc(used), builder.WithPredicates(setup.OnlyDeletes()))
	}
}

type connector struct {
	bao          *connect.OpenBao
	kube         client.Client
	live         client.Reader
	secrets      *connect.Secrets
	owners       *owner.Resolver
	controlPlane string
	recorder     event.Recorder
	// locks has a channel for each locked KV secret, which is closed when it is unlocked.
	locks sync.Map
	// checkCopy returns an error if a restored copy of the cluster must not change the password of
	// a PGDatabase.
	checkCopy func(context.Context, resource.ModernManaged) error
}

// NewConnector returns the connector. The live reader must not use a cache, because it checks
// whether owners exist.
func NewConnector(o setup.Options, kube client.Client, live client.Reader, r event.Recorder) managed.TypedExternalConnector[*v1alpha1.BaoSecret] {
	return &connector{
		bao:          o.OpenBao,
		kube:         kube,
		live:         live,
		secrets:      o.Secrets,
		owners:       owner.NewResolver(live),
		controlPlane: o.ControlPlane,
		recorder:     r,
		checkCopy:    o.Postgres.CheckCopy,
	}
}

func (c *connector) Connect(ctx context.Context, mg *v1alpha1.BaoSecret) (managed.TypedExternalClient[*v1alpha1.BaoSecret], error) {
	cfg, client, err := c.bao.Connect(ctx, mg)
	if err != nil {
		if meta.WasDeleted(mg) && mg.Spec.ForProvider.DeletionPolicy != commonv1alpha1.DeletionDelete {
			// The KV secret is retained, so the server is not needed. For a deleted object, Waiting
			// reports no external resource, and the runtime removes the finalizer.
			return connect.Waiting[*v1alpha1.BaoSecret](connect.ReasonConfigNotReady, ""), nil
		}
		return nil, err
	}
	e := &external{connector: c, cfg: cfg, client: client, path: mg.Spec.ForProvider.Path, mount: mountOf(mg, cfg)}
	e.name = e.mount + "/" + e.path
	if err := setup.SetExternalName(ctx, c.kube, mg, e.name); err != nil {
		return nil, err
	}
	return e, nil
}

func mountOf(mg *v1alpha1.BaoSecret, cfg *connect.OpenBaoConfig) string {
	return ptr.Deref(mg.Spec.ForProvider.Mount, cfg.Server.Mount)
}

// Read returns the values of keys in the version that the status of a BaoSecret has. It fails if
// another BaoSecret manages the KV secret. Errors do not contain the values.
func Read(ctx context.Context, bao *connect.OpenBao, s *v1alpha1.BaoSecret, keys ...string) ([]string, error) {
	cfg, client, err := bao.Connect(ctx, s)
	if err != nil {
		return nil, err
	}
	d, err := client.ReadData(ctx, mountOf(s, cfg), s.Spec.ForProvider.Path, int(s.Status.AtProvider.Version))
	if err != nil {
		return nil, err
	}
	if d.CustomMetadata[openbao.TagHolder] != string(s.GetUID()) {
		return nil, fmt.Errorf("the KV secret does not belong to BaoSecret %q", s.GetName())
	}
	values := make([]string, len(keys))
	for i, key := range keys {
		var ok bool
		if values[i], ok = d.Text(key); !ok || values[i] == "" {
			return nil, fmt.Errorf("the KV secret of BaoSecret %q has no string with key %q", s.GetName(), key)
		}
	}
	return values, nil
}
