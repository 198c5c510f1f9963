// Package openbao sets up the controllers of the provider configs for OpenBao.
package openbao

import (
	"context"
	"errors"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	accessv1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/access/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/baosecret"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// SetupConfigs starts the controllers of ProviderConfigs and ClusterProviderConfigs.
func SetupConfigs(mgr ctrl.Manager, o setup.Options) error {
	return setup.ProviderConfigs(mgr, o, ConfigGroup(o))
}

// ConfigGroup describes ProviderConfig and ClusterProviderConfig.
func ConfigGroup(o setup.Options) setup.ConfigGroup {
	return setup.ConfigGroup{
		GroupVersion: v1alpha1.SchemeGroupVersion,
		Users: []schema.GroupVersionKind{
			v1alpha1.BaoSecretGroupVersionKind,
			accessv1alpha1.Policy_GroupVersionKind, accessv1alpha1.KubernetesAuthRole_GroupVersionKind, accessv1alpha1.AppRole_GroupVersionKind,
		},
		Secrets: func(pc resource.ProviderConfig) []types.NamespacedName { return connect.OpenBaoConfigOf(pc).Secrets() },
		Probe:   func(ctx context.Context, pc resource.ProviderConfig) bool { return probe(ctx, o.OpenBao, pc) },
		Forget:  o.OpenBao.Forget,
	}
}

// probe checks the server and the credential of a provider config, and sets its status. It reports
// whether the config is healthy.
func probe(ctx context.Context, bao *connect.OpenBao, pc resource.ProviderConfig) bool {
	var status *v1alpha1.ProviderConfigStatus
	switch pc := pc.(type) {
	case *v1alpha1.ProviderConfig:
		status = &pc.Status
	case *v1alpha1.ClusterProviderConfig:
		status = &pc.Status
	}
	status.ObservedGeneration = pc.GetGeneration()

	server, reason, err := check(ctx, bao, pc)
	status.Server = server
	message := ""
	if err != nil {
		message = err.Error()
	}
	return setup.SetProbeResult(pc, reason, message)
}

func check(ctx context.Context, bao *connect.OpenBao, pc resource.ProviderConfig) (v1alpha1.ServerObservation, xpv2.ConditionReason, error) {
	var server v1alpha1.ServerObservation
	c := connect.OpenBaoConfigOf(pc)
	cl, err := bao.Client(ctx, c)
	if err != nil {
		return server, baosecret.ReasonOf(err), err
	}
	h, err := cl.Health(ctx)
	if err != nil {
		return server, baosecret.ReasonOf(err), err
	}
	server = v1alpha1.ServerObservation{ServerVersion: h.Version, TLS: h.TLS}
	if h.Sealed || !h.Initialized {
		return server, v1alpha1.ReasonSealed, errSealed
	}
	if err := cl.LookupToken(ctx); err != nil {
		return server, baosecret.ReasonOf(err), err
	}
	return server, v1alpha1.ReasonProbed, nil
}

var errSealed = errors.New("the server is sealed or not initialised: unseal it")
