// Package oncall sets up the controllers of the oncall group's provider configs.
package oncall

import (
	"context"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// SetupConfigs starts the controllers of both kinds of provider config, and the Sweeper.
func SetupConfigs(mgr ctrl.Manager, o setup.Options) error {
	if err := mgr.Add(&Sweeper{Live: mgr.GetAPIReader(), Store: o.Credentials, Log: o.Logger}); err != nil {
		return fmt.Errorf("cannot set up sweeper of credentials: %w", err)
	}
	return setup.ProviderConfigs(mgr, o, ConfigGroup(mgr.GetClient(), o))
}

// ConfigGroup describes both kinds of provider config. Only Teams refer to them, because the other
// kinds use the key of their Team.
func ConfigGroup(kube client.Reader, o setup.Options) setup.ConfigGroup {
	return setup.ConfigGroup{
		GroupVersion: v1alpha1.SchemeGroupVersion,
		Users:        []schema.GroupVersionKind{v1alpha1.TeamGroupVersionKind},
		Version:      bootstrapVersion(kube),
		Watch:        watchBootstraps(kube),
		Secrets:      o.Oncall.Secrets,
		Probe:        func(ctx context.Context, pc resource.ProviderConfig) bool { return probe(ctx, o.Oncall, pc) },
		Forget:       o.Oncall.Forget,
	}
}

// bootstrapVersion returns a function that fingerprints the Bootstrap of a config: the resource
// that provides its API key. The fingerprint changes with the Bootstrap's spec, key or readiness.
func bootstrapVersion(kube client.Reader) func(context.Context, resource.ProviderConfig) (string, error) {
	return func(ctx context.Context, pc resource.ProviderConfig) (string, error) {
		c, ok := pc.(*v1alpha1.ProviderConfig)
		if !ok || c.Spec.BootstrapRef == nil {
			return "", nil
		}
		b := &v1alpha1.Bootstrap{}
		if err := kube.Get(ctx, types.NamespacedName{Namespace: c.Namespace, Name: c.Spec.BootstrapRef.Name}, b); err != nil {
			return "", client.IgnoreNotFound(err)
		}
		ready := b.GetCondition(v1alpha1.TypeBootstrapped)
		return fmt.Sprint(b.UID, b.Generation, b.Status.AtProvider.KeyID, ready.Status), nil
	}
}

func watchBootstraps(kube client.Reader) func(*builder.Builder) {
	return func(b *builder.Builder) {
		b.Watches(&v1alpha1.Bootstrap{}, handler.EnqueueRequestsFromMapFunc(setup.Referrers(kube, &v1alpha1.ProviderConfigList{}, index.ConfigByBootstrap)))
	}
}

// probeName is the team name that a probe searches for. The team need not exist: the search fails
// if the key lacks the permission.
const probeName = "provider-terdut-probe"

// probe checks the server of a config, writes the status of the config and reports whether it works.
func probe(ctx context.Context, oncall *connect.Oncall, pc resource.ProviderConfig) bool {
	status := statusOf(pc)
	status.ObservedGeneration = pc.GetGeneration()
	status.Server = v1alpha1.ServerObservation{}

	s, err := oncall.Server(ctx, pc)
	if err != nil {
		return setup.SetProbeResult(pc, connect.TerdutReason(err), err.Error())
	}
	status.Server = v1alpha1.ServerObservation{Endpoint: s.Endpoint}
	tls, err := s.Client.Healthy(ctx)
	if err != nil {
		return setup.SetProbeResult(pc, connect.TerdutReason(err), err.Error())
	}
	status.Server.TLS = tls
	if _, err := s.Client.FindTeam(ctx, probeName); err != nil {
		return setup.SetProbeResult(pc, connect.TerdutReason(err), "cannot verify that the key is instance-scoped: "+err.Error())
	}
	return setup.SetProbeResult(pc, v1alpha1.ReasonProbed, "")
}

func statusOf(pc resource.ProviderConfig) *v1alpha1.ProviderConfigStatus {
	if c, ok := pc.(*v1alpha1.ClusterProviderConfig); ok {
		return &c.Status
	}
	return &pc.(*v1alpha1.ProviderConfig).Status //nolint:forcetypeassert // There are just two kinds.
}
