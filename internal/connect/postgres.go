package connect

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
)

// copyTimeout limits how long CheckCopy waits for an unreachable server.
const copyTimeout = 5 * time.Second

// Postgres shares one client, a postgresql.Instance, among the managed resources of each provider
// config.
type Postgres struct {
	kube    client.Reader
	secrets *Secrets
	usage   resource.ModernTracker
	pool    pool[postgresql.Instance]
	// Adjust can change the configuration of new Instances. Tests use it to inject faults.
	Adjust func(*postgresql.Config)
}

// NewPostgres returns a Postgres. The tracker can be nil.
func NewPostgres(kube client.Reader, s *Secrets, t resource.ModernTracker) *Postgres {
	return &Postgres{kube: kube, secrets: s, usage: t, pool: pool[postgresql.Instance]{close: (*postgresql.Instance).Close}}
}

// A PostgresConfig is a ProviderConfig or ClusterProviderConfig.
type PostgresConfig struct {
	// Object is the provider config.
	Object resource.ProviderConfig
	// Server has the fields that both kinds share.
	Server v1alpha1.ServerSpec
	// AllowedNamespaces and Limits of a ClusterProviderConfig.
	AllowedNamespaces commonv1alpha1.AllowedNamespaces
	Limits            v1alpha1.Limits
	// Heartbeat is the timestamp that this Kubernetes cluster writes to the server, from the status.
	// Another timestamp on the server shows that a restored copy of the cluster writes there too.
	Heartbeat postgresql.Heartbeat
	// AdoptionRules are the entries of spec.adoptions for single databases and for other clusters.
	AdoptionRules postgresql.AdoptionRules
	// AdoptsRetained is true if a new object can adopt the database that a deleted object with the
	// same name has retained.
	AdoptsRetained bool

	credentials types.NamespacedName
	keys        v1alpha1.CredentialKeys
	ca          *commonv1alpha1.SecretKeySelector
	clientCert  *types.NamespacedName
}

// VerifyInterval returns the interval of the provider config, or the default.
func (c *PostgresConfig) VerifyInterval(def time.Duration) time.Duration {
	return ptr.Deref(c.Server.VerifyInterval, metav1.Duration{Duration: def}).Duration
}

// Consumer returns the address for applications, given the CA bundle of the provider. By default it
// is the address that the provider uses.
func (c *PostgresConfig) Consumer(caBundle string) v1alpha1.ConsumerObservation {
	s := c.Server
	consumer := ptr.Deref(s.Consumer, v1alpha1.ConsumerEndpoint{})
	if consumer.Host == nil && consumer.HostAddr == nil {
		consumer.HostAddr = s.HostAddr // The host is the provider's, so its IP address applies too.
	}
	return v1alpha1.ConsumerObservation{
		Host: ptr.Deref(consumer.Host, s.Host), HostAddr: ptr.Deref(consumer.HostAddr, ""), Port: ptr.Deref(consumer.Port, s.Port),
		SSLMode: s.SSLMode, CABundle: ptr.Deref(consumer.CABundle, caBundle),
	}
}

// Secrets returns the Secrets that the provider config refers to.
func (c *PostgresConfig) Secrets() []types.NamespacedName {
	n := []types.NamespacedName{c.credentials}
	if c.ca != nil {
		n = append(n, secretOf(c.ca))
	}
	if c.clientCert != nil {
		n = append(n, *c.clientCert)
	}
	return n
}

// PostgresConfigOf converts a ProviderConfig or ClusterProviderConfig.
func PostgresConfigOf(o resource.ProviderConfig) *PostgresConfig {
	c := &PostgresConfig{Object: o}
	var heartbeat *v1alpha1.Heartbeat
	switch pc := o.(type) {
	case *v1alpha1.ProviderConfig:
		c.Server, heartbeat = pc.Spec.ServerSpec, pc.Status.Heartbeat
		c.credentials = types.NamespacedName{Namespace: pc.Namespace, Name: pc.Spec.Credentials.SecretRef.Name}
		c.keys, c.ca = pc.Spec.Credentials.CredentialKeys, inNamespace(pc.Namespace, pc.Spec.CABundleRef)
		if r := pc.Spec.ClientCertificateRef; r != nil {
			c.clientCert = &types.NamespacedName{Namespace: pc.Namespace, Name: r.Name}
		}
	case *v1alpha1.ClusterProviderConfig:
		c.Server, heartbeat = pc.Spec.ServerSpec, pc.Status.Heartbeat
		c.AllowedNamespaces, c.Limits = pc.Spec.AllowedNamespaces, pc.Spec.Limits
		c.credentials = types.NamespacedName{Namespace: pc.Spec.Credentials.SecretRef.Namespace, Name: pc.Spec.Credentials.SecretRef.Name}
		c.keys, c.ca = pc.Spec.Credentials.CredentialKeys, pc.Spec.CABundleRef
		if r := pc.Spec.ClientCertificateRef; r != nil {
			c.clientCert = &types.NamespacedName{Namespace: r.Namespace, Name: r.Name}
		}
	}
	if heartbeat != nil {
		c.Heartbeat = postgresql.Heartbeat{Last: heartbeat.Last.Time, Next: heartbeat.Next.Time}
	}
	c.AdoptsRetained = len(commonv1alpha1.Adopted(c.Server.Adoptions, commonv1alpha1.AdoptionFromRetained)) > 0
	c.AdoptionRules.ControlPlanes = commonv1alpha1.Adopted(c.Server.Adoptions, commonv1alpha1.AdoptionFromControlPlane)
	for _, a := range c.Server.Adoptions {
		c.AdoptionRules.Adoptions = append(c.AdoptionRules.Adoptions, postgresql.Adoption{Database: a.Database, From: a.From, To: a.To, Recreate: a.Recreate})
	}
	return c
}

// Connect returns the provider config of a managed resource and an Instance. The Instance connects
// with the first query.
func (p *Postgres) Connect(ctx context.Context, mg resource.ModernManaged) (*PostgresConfig, *postgresql.Instance, error) {
	trackUsage(ctx, p.usage, mg)
	o, err := getConfig(ctx, p.kube, mg, &v1alpha1.ProviderConfig{}, &v1alpha1.ClusterProviderConfig{}, ReasonConfigNotReady)
	if err != nil {
		return nil, nil, err
	}
	c := PostgresConfigOf(o)
	i, err := p.Instance(ctx, c)
	if err != nil && meta.WasDeleted(mg) { // The Secret of the config may be deleted already.
		if known := p.pool.lastClient(o.GetUID()); known != nil {
			return c, known, nil
		}
	}
	return c, i, err
}

// CheckCopy returns an error if two copies of this Kubernetes cluster use the server of a managed
// resource, for example after a restore from a backup. It also fails if the server does not answer.
func (p *Postgres) CheckCopy(ctx context.Context, mg resource.ModernManaged) error {
	ctx, cancel := context.WithTimeout(ctx, copyTimeout)
	defer cancel()
	_, i, err := p.Connect(ctx, mg)
	if err != nil {
		return err
	}
	return i.CheckCopy(ctx)
}

// Instance returns the Instance of a provider config.
func (p *Postgres) Instance(ctx context.Context, c *PostgresConfig) (*postgresql.Instance, error) {
	version := func() (string, error) { return p.secrets.ConfigVersion(ctx, c.Object, c.Secrets()...) }
	return p.pool.get(c.Object, version, func() (*postgresql.Instance, error) {
		cfg, err := p.config(ctx, c)
		if err != nil {
			return nil, configError(err)
		}
		if p.Adjust != nil {
			p.Adjust(&cfg)
		}
		i, err := postgresql.New(cfg)
		return i, WithReason(err, ReasonConfigNotReady)
	})
}

// Forget closes the Instance of a deleted provider config.
func (p *Postgres) Forget(uid types.UID) { p.pool.forget(uid) }

// CABundle returns the CA certificates of the provider config, or an empty string.
func (p *Postgres) CABundle(ctx context.Context, c *PostgresConfig) (string, error) {
	return p.secrets.caBundle(ctx, c.Server.CABundle, c.ca)
}

func (p *Postgres) config(ctx context.Context, c *PostgresConfig) (postgresql.Config, error) {
	s := c.Server
	cfg := postgresql.Config{
		Host: s.Host, HostAddr: ptr.Deref(s.HostAddr, ""), Port: int(s.Port), Database: s.Database, RegistryDatabase: s.RegistryDatabase,
		SSLMode: string(s.SSLMode), PlaintextPasswords: s.PlaintextPasswords, MaxConnections: int(s.MaxConnections),
		UID: string(c.Object.GetUID()), Heartbeat: c.Heartbeat,
	}
	// After a restore of the cluster, an administrator lets the copy take over the server with an
	// adoption that has a timestamp. The newest one counts.
	for _, value := range commonv1alpha1.Adopted(s.Adoptions, commonv1alpha1.AdoptionFromOriginal) {
		if t, err := time.Parse(time.RFC3339, value); err == nil && t.After(cfg.TakeOver) {
			cfg.TakeOver = t
		}
	}
	login, _, err := p.secrets.Credentials(ctx, c.credentials, c.keys.UsernameKey, c.keys.PasswordKey)
	if err != nil {
		return cfg, err
	}
	cfg.Username, cfg.Password = login[0], login[1]

	ca, err := p.CABundle(ctx, c)
	if err != nil {
		return cfg, err
	}
	cfg.CABundle = []byte(ca)
	if s.Consumer != nil && !s.Consumer.SkipLoginCheck {
		consumer := c.Consumer(ca) // The provider verifies logins at the address that applications use.
		cfg.Endpoint = &postgresql.Endpoint{Host: consumer.Host, HostAddr: consumer.HostAddr, Port: int(consumer.Port), CABundle: []byte(consumer.CABundle)}
	}
	if c.clientCert != nil {
		pair, _, err := p.secrets.Read(ctx, *c.clientCert, corev1.TLSCertKey, corev1.TLSPrivateKeyKey)
		if err != nil {
			return cfg, err
		}
		cfg.ClientCert, cfg.ClientKey = []byte(pair[0]), []byte(pair[1])
	}
	return cfg, nil
}
