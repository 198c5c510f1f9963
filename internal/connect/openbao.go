package connect

import (
	"context"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
)

// tokenSeconds is the lifetime of a ServiceAccount token. It is the minimum that the API server
// allows.
const tokenSeconds = 600

// OpenBao shares a client among the managed resources of each provider config.
type OpenBao struct {
	kube    client.Client
	secrets *Secrets
	usage   resource.ModernTracker
	pool    pool[openbao.Client]
	// Adjust can change the configuration of new clients. Tests use it to inject faults.
	Adjust func(*openbao.Config)
}

// NewOpenBao returns an OpenBao. The tracker can be nil.
func NewOpenBao(kube client.Client, s *Secrets, t resource.ModernTracker) *OpenBao {
	closeClient := func(c *openbao.Client) { c.Close(context.Background()) }
	return &OpenBao{kube: kube, secrets: s, usage: t, pool: pool[openbao.Client]{close: closeClient}}
}

// An OpenBaoConfig is a ProviderConfig or ClusterProviderConfig.
type OpenBaoConfig struct {
	// Object is the provider config.
	Object resource.ProviderConfig
	// Server has the fields that both kinds share.
	Server v1alpha1.ServerSpec
	// AllowedNamespaces of a ClusterProviderConfig.
	AllowedNamespaces commonv1alpha1.AllowedNamespaces

	ca   *commonv1alpha1.SecretKeySelector
	auth v1alpha1.Auth
}

// ExternalAddress returns the address for External Secrets and users.
func (c *OpenBaoConfig) ExternalAddress() string {
	return ptr.Deref(c.Server.ExternalAddress, c.Server.Address)
}

// Secrets returns the Secrets that the provider config refers to.
func (c *OpenBaoConfig) Secrets() []types.NamespacedName {
	var n []types.NamespacedName
	if c.ca != nil {
		n = append(n, secretOf(c.ca))
	}
	switch a := c.auth; {
	case a.Token != nil:
		n = append(n, secretOf(&a.Token.SecretRef))
	case a.AppRole != nil:
		n = append(n, secretOf(&a.AppRole.SecretRef))
	}
	return n
}

// OpenBaoConfigOf converts a ProviderConfig or ClusterProviderConfig. All references of a
// ProviderConfig are to its own namespace.
func OpenBaoConfigOf(o resource.ProviderConfig) *OpenBaoConfig {
	if pc, ok := o.(*v1alpha1.ClusterProviderConfig); ok {
		return &OpenBaoConfig{Object: pc, Server: pc.Spec.ServerSpec, AllowedNamespaces: pc.Spec.AllowedNamespaces, ca: pc.Spec.CABundleRef, auth: pc.Spec.Auth}
	}
	pc := o.(*v1alpha1.ProviderConfig)
	c := &OpenBaoConfig{Object: pc, Server: pc.Spec.ServerSpec, ca: inNamespace(pc.Namespace, pc.Spec.CABundleRef)}
	switch a := pc.Spec.Auth; {
	case a.Token != nil:
		c.auth.Token = &v1alpha1.TokenAuth{SecretRef: *inNamespace(pc.Namespace, &a.Token.SecretRef)}
	case a.AppRole != nil:
		c.auth.AppRole = &v1alpha1.AppRoleAuth{AppRole: a.AppRole.AppRole, SecretRef: *inNamespace(pc.Namespace, &a.AppRole.SecretRef)}
	case a.Kubernetes != nil:
		account := commonv1alpha1.SecretReference{LocalSecretReference: a.Kubernetes.ServiceAccountRef, Namespace: pc.Namespace}
		c.auth.Kubernetes = &v1alpha1.KubernetesAuth{Kubernetes: a.Kubernetes.Kubernetes, ServiceAccountRef: account}
	}
	return c
}

// Connect returns the provider config of a managed resource and a client. The client logs in with
// the first request.
func (b *OpenBao) Connect(ctx context.Context, mg resource.ModernManaged) (*OpenBaoConfig, *openbao.Client, error) {
	trackUsage(ctx, b.usage, mg)
	o, err := getConfig(ctx, b.kube, mg, &v1alpha1.ProviderConfig{}, &v1alpha1.ClusterProviderConfig{}, ReasonConfigNotReady)
	if err != nil {
		return nil, nil, err
	}
	c := OpenBaoConfigOf(o)
	cl, err := b.Client(ctx, c)
	if err != nil && meta.WasDeleted(mg) { // The Secret of the config may be deleted already.
		if known := b.pool.lastClient(o.GetUID()); known != nil {
			return c, known, nil
		}
	}
	return c, cl, err
}

// Client returns the client of a provider config.
func (b *OpenBao) Client(ctx context.Context, c *OpenBaoConfig) (*openbao.Client, error) {
	version := func() (string, error) { return b.secrets.ConfigVersion(ctx, c.Object, c.Secrets()...) }
	return b.pool.get(c.Object, version, func() (*openbao.Client, error) {
		cfg, err := b.config(ctx, c)
		if err != nil {
			return nil, configError(err)
		}
		if b.Adjust != nil {
			b.Adjust(&cfg)
		}
		cl, err := openbao.New(cfg)
		return cl, WithReason(err, ReasonConfigNotReady)
	})
}

// Forget closes the client of a deleted provider config.
func (b *OpenBao) Forget(uid types.UID) { b.pool.forget(uid) }

func (b *OpenBao) config(ctx context.Context, c *OpenBaoConfig) (openbao.Config, error) {
	ca, err := b.secrets.caBundle(ctx, c.Server.CABundle, c.ca)
	if err != nil {
		return openbao.Config{}, err
	}
	cfg := openbao.Config{Address: c.Server.Address, Namespace: ptr.Deref(c.Server.Namespace, ""), CABundle: []byte(ca)}
	switch a := c.auth; {
	case a.Token != nil:
		cfg.Auth.Token, err = b.secrets.credential(ctx, &a.Token.SecretRef)
	case a.AppRole != nil:
		login := map[string]string{"role_id": a.AppRole.RoleID}
		login["secret_id"], err = b.secrets.credential(ctx, &a.AppRole.SecretRef)
		cfg.Auth = openbao.Auth{Mount: a.AppRole.AuthPath, Login: func(context.Context) (map[string]string, error) { return login, nil }}
	case a.Kubernetes != nil:
		cfg.Auth = openbao.Auth{Mount: a.Kubernetes.AuthPath, Login: b.kubernetesLogin(a.Kubernetes)}
	}
	return cfg, err
}

// kubernetesLogin returns a function that requests a token for the ServiceAccount of the provider
// config. The provider never sends its own token, because users choose the address.
func (b *OpenBao) kubernetesLogin(auth *v1alpha1.KubernetesAuth) func(context.Context) (map[string]string, error) {
	audiences := auth.Audiences
	if len(audiences) == 0 {
		// Without an audience, the token would be valid for the API server, and OpenBao could use
		// it there.
		audiences = []string{v1alpha1.DefaultAudience}
	}
	return func(ctx context.Context) (map[string]string, error) {
		tr := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{Audiences: audiences, ExpirationSeconds: ptr.To[int64](tokenSeconds)}}
		sa := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: auth.ServiceAccountRef.Namespace, Name: auth.ServiceAccountRef.Name}}
		if err := b.kube.SubResource("token").Create(ctx, sa, tr); err != nil {
			return nil, fmt.Errorf("cannot request a token of ServiceAccount %q: %w", client.ObjectKeyFromObject(sa), err)
		}
		return map[string]string{"role": auth.Role, "jwt": tr.Status.Token}, nil
	}
}
