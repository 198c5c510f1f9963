// Package openbao sets up the controllers of the provider configs for OpenBao.
package openbao

import (
	"context"
	"errors"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"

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

// ConfigGroup returns what the generic controller of provider configs must know about OpenBao.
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

	var err error
	status.Server, err = check(ctx, bao, pc)
	if err != nil {
		return setup.SetProbeResult(pc, baosecret.ReasonOf(err), err.Error())
	}
	return setup.SetProbeResult(pc, v1alpha1.ReasonProbed, "")
}

// check reads the health of the server, and logs in.
func check(ctx context.Context, bao *connect.OpenBao, pc resource.ProviderConfig) (v1alpha1.ServerObservation, error) {
	cl, err := bao.Client(ctx, connect.OpenBaoConfigOf(pc))
	if err != nil {
		return v1alpha1.ServerObservation{}, err
	}
	h, err := cl.Health(ctx)
	if err != nil {
		return v1alpha1.ServerObservation{}, err
	}
	server := v1alpha1.ServerObservation{ServerVersion: h.Version, TLS: h.TLS}
	if h.Sealed || !h.Initialized {
		return server, connect.WithReason(errors.New("the server is sealed or not initialised: unseal it"), v1alpha1.ReasonSealed)
	}
	return server, cl.LookupToken(ctx)
}
