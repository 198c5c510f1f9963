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
	pool    *pool[*openbao.Client]
	// Adjust can change the configuration of new clients. Tests use it to inject faults.
	Adjust func(*openbao.Config)
}

// NewOpenBao returns an OpenBao. The tracker can be nil.
func NewOpenBao(kube client.Client, s *Secrets, t resource.ModernTracker) *OpenBao {
	closeClient := func(c *openbao.Client) { c.Close(context.Background()) }
	return &OpenBao{kube: kube, secrets: s, usage: t, pool: newPool(closeClient)}
}

// An OpenBaoConfig is a ProviderConfig or ClusterProviderConfig.
type OpenBaoConfig struct {
	// Object is the provider config.
	Object resource.ProviderConfig
	// Server has the fields that both kinds share.
	Server v1alpha1.ServerSpec
	// AllowedNamespaces of a ClusterProviderConfig.
	AllowedNamespaces commonv1alpha1.AllowedNamespaces

	ca             *secretKey
	token          *secretKey
	appRole        *v1alpha1.AppRole
	secretID       *secretKey
	kubernetes     *v1alpha1.Kubernetes
	serviceAccount types.NamespacedName
}

// ExternalAddress returns the address for External Secrets and users.
func (c *OpenBaoConfig) ExternalAddress() string {
	return ptr.Deref(c.Server.ExternalAddress, c.Server.Address)
}

// Secrets returns the Secrets that the provider config refers to.
func (c *OpenBaoConfig) Secrets() []types.NamespacedName {
	var n []types.NamespacedName
	for _, k := range []*secretKey{c.ca, c.token, c.secretID} {
		if k != nil {
			n = append(n, k.NamespacedName)
		}
	}
	return n
}

// OpenBaoConfigOf converts a ProviderConfig or ClusterProviderConfig. All references of a
// ProviderConfig are to its own namespace.
func OpenBaoConfigOf(o resource.ProviderConfig) *OpenBaoConfig {
	if pc, ok := o.(*v1alpha1.ProviderConfig); ok {
		c := &OpenBaoConfig{Object: pc, Server: pc.Spec.ServerSpec, ca: localKey(pc.Spec.CABundleRef, pc.Namespace)}
		switch a := pc.Spec.Auth; {
		case a.Token != nil:
			c.token = localKey(&a.Token.SecretRef, pc.Namespace)
		case a.AppRole != nil:
			c.appRole, c.secretID = &a.AppRole.AppRole, localKey(&a.AppRole.SecretRef, pc.Namespace)
		case a.Kubernetes != nil:
			c.kubernetes = &a.Kubernetes.Kubernetes
			c.serviceAccount = types.NamespacedName{Namespace: pc.Namespace, Name: a.Kubernetes.ServiceAccountRef.Name}
		}
		return c
	}
	pc := o.(*v1alpha1.ClusterProviderConfig)
	c := &OpenBaoConfig{Object: pc, Server: pc.Spec.ServerSpec, AllowedNamespaces: pc.Spec.AllowedNamespaces, ca: clusterKey(pc.Spec.CABundleRef)}
	switch a := pc.Spec.Auth; {
	case a.Token != nil:
		c.token = clusterKey(&a.Token.SecretRef)
	case a.AppRole != nil:
		c.appRole, c.secretID = &a.AppRole.AppRole, clusterKey(&a.AppRole.SecretRef)
	case a.Kubernetes != nil:
		c.kubernetes = &a.Kubernetes.Kubernetes
		c.serviceAccount = types.NamespacedName{Namespace: a.Kubernetes.ServiceAccountRef.Namespace, Name: a.Kubernetes.ServiceAccountRef.Name}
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
		if known, ok := b.pool.lastClient(c.Object.GetUID()); ok {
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
	switch {
	case c.token != nil:
		cfg.Auth.Token, err = b.secrets.credential(ctx, c.token)
	case c.appRole != nil:
		login := map[string]string{"role_id": c.appRole.RoleID}
		login["secret_id"], err = b.secrets.credential(ctx, c.secretID)
		cfg.Auth = openbao.Auth{Mount: c.appRole.AuthPath, Login: func(context.Context) (map[string]string, error) { return login, nil }}
	case c.kubernetes != nil:
		cfg.Auth = openbao.Auth{Mount: c.kubernetes.AuthPath, Login: b.kubernetesLogin(c)}
	}
	return cfg, err
}

// kubernetesLogin returns a function that requests a token for the ServiceAccount of the provider
// config. The provider never sends its own token, because users choose the address.
func (b *OpenBao) kubernetesLogin(c *OpenBaoConfig) func(context.Context) (map[string]string, error) {
	audiences := c.kubernetes.Audiences
	if len(audiences) == 0 {
		// Without an audience, the token would be valid for the API server, and OpenBao could use
		// it there.
		audiences = []string{v1alpha1.DefaultAudience}
	}
	return func(ctx context.Context) (map[string]string, error) {
		tr := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{Audiences: audiences, ExpirationSeconds: ptr.To[int64](tokenSeconds)}}
		sa := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: c.serviceAccount.Namespace, Name: c.serviceAccount.Name}}
		if err := b.kube.SubResource("token").Create(ctx, sa, tr); err != nil {
			return nil, fmt.Errorf("cannot request a token of ServiceAccount %q: %w", c.serviceAccount, err)
		}
		return map[string]string{"role": c.kubernetes.Role, "jwt": tr.Status.Token}, nil
	}
}
