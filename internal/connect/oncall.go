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

	// lastAPIKeys has the API key of each provider config, by UID. In a namespace that is being
	// deleted, the Secret can be deleted before the Teams, which still need the key.
	lastAPIKeys sync.Map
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
	secretRef := apiKeyRef(pc)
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
	if s.Endpoint == "" || secretRef == nil {
		return s, WithReason(fmt.Errorf("the provider config needs a bootstrapRef, or endpoint and secretRef"), v1alpha1.ReasonConfigNotReady)
	}
	apiKey, err := o.readAPIKey(ctx, pc, secretRef)
	if err != nil {
		return s, err
	}
	return s, o.setClient(s, apiKey)
}

// readAPIKey returns the API key in the Secret of a provider config. If the config is being deleted and
// the Secret no longer exists, it returns the key that it read last.
func (o *Oncall) readAPIKey(ctx context.Context, pc resource.ProviderConfig, ref *commonv1alpha1.SecretKeySelector) (terdut.Secret, error) {
	v, err := o.secrets.credential(ctx, ref)
	if _, missing := errors.AsType[*MissingSecretError](err); missing && meta.WasDeleted(pc) {
		if last, ok := o.lastAPIKeys.Load(pc.GetUID()); ok {
			return last.(terdut.Secret), nil //nolint:forcetypeassert // Nothing else is stored.
		}
	}
	if err != nil {
		return "", configError(err)
	}
	o.lastAPIKeys.Store(pc.GetUID(), terdut.Secret(v))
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
	// Send the API key only to the endpoint that issued it, even if the Bootstrap's spec has changed.
	s.Endpoint, s.ServerID = cred.Endpoint, cred.ServerID
	return o.setClient(s, cred.Token)
}

func (o *Oncall) setClient(s *Server, apiKey terdut.Secret) error {
	cl, err := o.terdut.Client(s.Endpoint, s.CABundle, apiKey)
	if err != nil {
		return err
	}
	s.Client, s.Endpoint = cl, cl.Endpoint()
	return nil
}

// ServerOf returns the server of a Team's credential, for a deletion without the provider config.
// It uses the instance-wide API key of the Team's Bootstrap. It returns nil if there is no such key
// for the Team's endpoint.
func (o *Oncall) ServerOf(ctx context.Context, teamCred *credential.Credential) (*Server, error) {
	bootstrap := teamCred.InstanceKeyOwner
	if bootstrap.Kind == "" { // The provider config had a Secret, not a Bootstrap.
		return nil, nil
	}
	bootstrapCred, err := o.credentials.Get(ctx, bootstrap)
	if err != nil {
		return nil, err
	}
	if !bootstrapCred.Complete() { // A deleted Bootstrap may have retained its credential.
		if bootstrapCred, err = o.credentials.RetainedFrom(ctx, bootstrap, teamCred.Endpoint); err != nil {
			return nil, err
		}
	}
	if !bootstrapCred.Complete() || bootstrapCred.Endpoint != teamCred.Endpoint {
		return nil, nil
	}
	s := &Server{ServerInfo: bootstrapCred.ServerInfo}
	return s, o.setClient(s, bootstrapCred.Token)
}

// Secrets returns the Secrets that a provider config refers to.
func (o *Oncall) Secrets(pc resource.ProviderConfig) []types.NamespacedName {
	if ref := apiKeyRef(pc); ref != nil {
		return []types.NamespacedName{secretOf(ref)}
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
func (o *Oncall) Forget(uid types.UID) { o.lastAPIKeys.Delete(uid) }
