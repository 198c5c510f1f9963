// Package openbao sets up the controllers of the provider configs for OpenBao.
package openbao

import (
	"context"
	"errors"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	accessv1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/access/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/baosecret"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// SetupConfigs starts the controllers of ProviderConfigs and ClusterProviderConfigs.
func SetupConfigs(mgr ctrl.Manager, o setup.Options) error {
	for _, k := range ConfigKinds(o) {
		if err := setup.ProviderConfig(mgr, o, k); err != nil {
			return err
		}
	}
	return nil
}

// ConfigKinds returns ProviderConfig and ClusterProviderConfig.
func ConfigKinds(o setup.Options) []setup.ProviderConfigKind {
	base := setup.ProviderConfigKind{
		Users: []resource.ManagedList{
			&v1alpha1.BaoSecretList{}, &accessv1alpha1.PolicyList{}, &accessv1alpha1.KubernetesAuthRoleList{}, &accessv1alpha1.AppRoleList{},
		},
		UserKinds: []resource.ModernManaged{
			&v1alpha1.BaoSecret{}, &accessv1alpha1.Policy{}, &accessv1alpha1.KubernetesAuthRole{}, &accessv1alpha1.AppRole{},
		},
		Secrets: secretsOf,
		Probe:   func(ctx context.Context, pc resource.ProviderConfig) bool { return probe(ctx, o.OpenBao, pc) },
		Forget:  o.OpenBao.Forget,
	}

	namespaced := base
	namespaced.GVK = v1alpha1.SchemeGroupVersion.WithKind(connect.KindProviderConfig)
	namespaced.New = func() resource.ProviderConfig { return &v1alpha1.ProviderConfig{} }
	namespaced.NewList = func() client.ObjectList { return &v1alpha1.ProviderConfigList{} }

	cluster := base
	cluster.GVK = v1alpha1.SchemeGroupVersion.WithKind(connect.KindClusterProviderConfig)
	cluster.New = func() resource.ProviderConfig { return &v1alpha1.ClusterProviderConfig{} }
	cluster.NewList = func() client.ObjectList { return &v1alpha1.ClusterProviderConfigList{} }
	return []setup.ProviderConfigKind{namespaced, cluster}
}

func secretsOf(pc resource.ProviderConfig) []types.NamespacedName {
	c, err := connect.OpenBaoConfigOf(pc)
	if err != nil {
		return nil
	}
	return c.Secrets()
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
	c, err := connect.OpenBaoConfigOf(pc)
	if err != nil {
		return server, v1alpha1.ReasonFailed, err
	}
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
