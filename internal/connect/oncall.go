package connect

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
)

// Oncall connects to on-call servers through provider configs. A config either has an endpoint and
// a Secret with an API key, or refers to a Bootstrap: the managed resource that gets a new server's
// first key. The provider stores that key and its endpoint in a Secret, called a credential.
type Oncall struct {
	kube        client.Reader
	secrets     *Secrets
	credentials *credential.Store
	terdut      *Terdut
	usage       resource.ModernTracker

	// tokens are the last API keys of provider configs by UID. In a namespace that is being
	// deleted, the Secret can be deleted before the Teams, which still need the key.
	tokens sync.Map
}

// NewOncall returns an Oncall. The tracker can be nil.
func NewOncall(kube client.Reader, s *Secrets, c *credential.Store, t *Terdut, tracker resource.ModernTracker) *Oncall {
	return &Oncall{kube: kube, secrets: s, credentials: c, terdut: t, usage: tracker}
}

// A Server is the on-call server of a provider config.
type Server struct {
	credential.ServerInfo

	// Client with an instance-wide API key.
	Client *terdut.Client
	// Deleting is true if the provider config or its Bootstrap is being deleted.
	Deleting bool
}

// Connect returns the server of a Team's provider config. If the config does not exist,
// IsMissingServer is true for the error.
func (o *Oncall) Connect(ctx context.Context, t *v1alpha1.Team) (*Server, error) {
	if t.Spec.ForProvider.ServerRef == nil {
		// A ProviderConfigUsage can only refer to providerConfigRef.
		trackUsage(ctx, o.usage, t)
	}
	pc, err := getConfig(ctx, o.kube, t, &v1alpha1.ProviderConfig{}, &v1alpha1.ClusterProviderConfig{}, v1alpha1.ReasonServerNotFound)
	if err != nil {
		return nil, err
	}
	// A Team that is not allowed any more can still delete what it has created.
	if !meta.WasDeleted(t) {
		if err := CheckAllowedTeams(ctx, o.kube, pc, t.Namespace); err != nil {
			return nil, err
		}
	}
	return o.Server(ctx, pc)
}

// Server returns the server of a provider config. If the server is not available yet, the error has
// the reason ConfigNotReady, and the Server has the known fields.
func (o *Oncall) Server(ctx context.Context, pc resource.ProviderConfig) (*Server, error) {
	s := &Server{Deleting: meta.WasDeleted(pc)}
	key := apiKeyRef(pc)
	switch c := pc.(type) {
	case *v1alpha1.ProviderConfig:
		s.Config = credential.Owner{Kind: KindProviderConfig, Namespace: c.Namespace, Name: c.Name}
		if c.Spec.BootstrapRef != nil {
			return s, o.fromBootstrap(ctx, s, c)
		}
		s.Endpoint, s.CABundle = ptr.Deref(c.Spec.Endpoint, ""), ptr.Deref(c.Spec.CABundle, "")
	case *v1alpha1.ClusterProviderConfig:
		s.Config = credential.Owner{Kind: KindClusterProviderConfig, Name: c.Name}
		s.Endpoint, s.CABundle = c.Spec.Endpoint, ptr.Deref(c.Spec.CABundle, "")
	}
	if s.Endpoint == "" || key == nil {
		return s, WithReason(fmt.Errorf("the provider config needs a bootstrapRef, or endpoint and secretRef"), v1alpha1.ReasonConfigNotReady)
	}
	token, err := o.token(ctx, pc, key)
	if err != nil {
		return s, err
	}
	return s, o.setClient(s, token)
}

// token returns the API key in the Secret of a provider config. If the config is being deleted and
// the Secret no longer exists, it returns the key that it read last.
func (o *Oncall) token(ctx context.Context, pc resource.ProviderConfig, key *commonv1alpha1.SecretKeySelector) (terdut.Secret, error) {
	v, err := o.secrets.credential(ctx, key)
	if _, missing := errors.AsType[*MissingSecretError](err); missing && meta.WasDeleted(pc) {
		if last, ok := o.tokens.Load(pc.GetUID()); ok {
			return last.(terdut.Secret), nil //nolint:forcetypeassert // Nothing else is stored.
		}
	}
	if err != nil {
		return "", configError(err)
	}
	o.tokens.Store(pc.GetUID(), terdut.Secret(v))
	return terdut.Secret(v), nil
}

// fromBootstrap fills s from the config's Bootstrap and its credential.
func (o *Oncall) fromBootstrap(ctx context.Context, s *Server, c *v1alpha1.ProviderConfig) error {
	n := types.NamespacedName{Namespace: c.Namespace, Name: c.Spec.BootstrapRef.Name}
	b := &v1alpha1.Bootstrap{}
	if err := o.kube.Get(ctx, n, b); err != nil {
		if kerrors.IsNotFound(err) {
			return WithReason(&missingServerError{kind: v1alpha1.BootstrapKind, name: n}, v1alpha1.ReasonConfigNotReady)
		}
		return fmt.Errorf("cannot get Bootstrap %q: %w", n, err)
	}
	s.Deleting = s.Deleting || meta.WasDeleted(b)
	s.InstanceKeyOwner, s.CABundle = credential.OwnerOf(v1alpha1.BootstrapKind, b), ptr.Deref(b.Spec.ForProvider.CABundle, "")
	cred, err := o.credentials.Get(ctx, s.InstanceKeyOwner)
	if err != nil {
		return err
	}
	if !cred.Complete() {
		return WithReason(fmt.Errorf("waiting for the API key of Bootstrap %q", n), v1alpha1.ReasonConfigNotReady)
	}
	// The API key belongs to this endpoint, even if the Bootstrap has another one.
	s.Endpoint, s.ServerID = cred.Endpoint, cred.ServerID
	return o.setClient(s, cred.Token)
}

// setClient sets the client of a server.
func (o *Oncall) setClient(s *Server, token terdut.Secret) error {
	cl, err := o.terdut.Client(s.Endpoint, s.CABundle, token)
	if err != nil {
		return err
	}
	s.Client, s.Endpoint = cl, cl.Endpoint()
	return nil
}

// ServerOf returns the server of a Team's credential, for a deletion without the provider config.
// It uses the Bootstrap's API key, even if the Bootstrap is deleted. It returns nil without a key.
func (o *Oncall) ServerOf(ctx context.Context, c *credential.Credential) (*Server, error) {
	if c.InstanceKeyOwner.Kind == "" {
		return nil, nil
	}
	key, err := o.credentials.Get(ctx, c.InstanceKeyOwner)
	if err != nil {
		return nil, err
	}
	if !key.Complete() {
		if key, err = o.credentials.RetainedFrom(ctx, c.InstanceKeyOwner, c.Endpoint); err != nil {
			return nil, err
		}
	}
	if !key.Complete() || key.Endpoint != c.Endpoint {
		return nil, nil
	}
	s := &Server{ServerInfo: key.ServerInfo}
	return s, o.setClient(s, key.Token)
}

// Secrets returns the Secrets that a provider config refers to.
func (o *Oncall) Secrets(pc resource.ProviderConfig) []types.NamespacedName {
	if key := apiKeyRef(pc); key != nil {
		return []types.NamespacedName{secretOf(key)}
	}
	return nil
}

// apiKeyRef returns the secretRef of a provider config, or nil.
func apiKeyRef(pc resource.ProviderConfig) *commonv1alpha1.SecretKeySelector {
	if c, ok := pc.(*v1alpha1.ProviderConfig); ok {
		return inNamespace(c.Namespace, c.Spec.SecretRef)
	}
	return &pc.(*v1alpha1.ClusterProviderConfig).Spec.SecretRef
}

// Forget deletes the key of a deleted provider config.
func (o *Oncall) Forget(uid types.UID) { o.tokens.Delete(uid) }
