// Command provider runs the controllers of provider-terdut.
package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/alecthomas/kong"
	changelogsv1alpha1 "github.com/crossplane/crossplane-runtime/v2/apis/changelogs/proto/v1alpha1"
	"github.com/crossplane/crossplane-runtime/v2/pkg/controller"
	"github.com/crossplane/crossplane-runtime/v2/pkg/feature"
	"github.com/crossplane/crossplane-runtime/v2/pkg/gate"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/customresourcesgate"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"github.com/crossplane/crossplane-runtime/v2/pkg/statemetrics"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/metrics/filters"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/ryuvia/provider-terdut/apis"
	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	tcontroller "github.com/ryuvia/provider-terdut/internal/controller"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
	"github.com/ryuvia/provider-terdut/internal/version"
)

const (
	// leaderElectionID is the name of the lease that the leader holds.
	leaderElectionID = "provider-terdut.terdut.ryuvia.com"
	// A leader that cannot renew its lease in time exits. These values, which other Crossplane
	// providers use too, tolerate a busy API server.
	leaseDuration = 60 * time.Second
	renewDeadline = 50 * time.Second
)

//nolint:lll // Struct tags cannot be wrapped.
type cli struct {
	Debug bool `help:"Log debug messages." short:"d" env:"DEBUG"`

	PollInterval            time.Duration `default:"1m" aliases:"poll" env:"POLL_INTERVAL" help:"How often an unchanged managed resource is compared with its external resource."`
	Sync                    time.Duration `default:"10h" env:"SYNC_INTERVAL" help:"How often the controllers handle the objects that they watch again, even if none has changed."`
	VerifyInterval          time.Duration `default:"10m" env:"VERIFY_INTERVAL" help:"How often logins and extensions of an unchanged database are verified again. A provider config can set its own."`
	ReconcileTimeout        time.Duration `default:"1m" env:"RECONCILE_TIMEOUT" help:"Time limit of a reconcile."`
	Concurrency             int           `default:"50" env:"CONCURRENCY" help:"Number of concurrent reconciles for each kind and namespace. All namespaces together can have four times as many."`
	MaxReconcileRate        int           `default:"100" env:"MAX_RECONCILE_RATE" help:"Number of reconciles per second for all kinds together."`
	WatchNamespaces         []string      `env:"WATCH_NAMESPACES" help:"Comma-separated namespaces to reconcile. The Secrets of cluster provider configs must then be in one of them, or in the provider's namespace. Default: all namespaces." sep:","`
	LeaderElection          bool          `default:"true" env:"LEADER_ELECTION" help:"Reconcile only while this provider holds the lease. During a rollout, two providers run." negatable:""`
	PodName                 string        `env:"POD_NAME" help:"Name of the provider's Pod, which holds the lease. Without it, a restarted container waits until the previous lease expires."`
	PodNamespace            string        `default:"crossplane-system" env:"POD_NAMESPACE" help:"Namespace of the provider."`
	SecretAuthorization     string        `default:"trusted-authors" enum:"trusted-authors,grants" env:"SECRET_AUTHORIZATION" help:"Which contracts can check a Secret. trusted-authors: all contracts in its namespace. grants: only contracts with a SecretAccessGrant."`
	ExternalSecretsVersions []string      `default:"external-secrets.io/v1" env:"EXTERNAL_SECRETS_VERSIONS" help:"Comma-separated API versions of ExternalSecrets that contracts can use." sep:","`
	ContractMetrics         bool          `env:"CONTRACT_METRICS" help:"Publish metrics with the namespace and name of each SecretCheck."`
	UsageInterval           time.Duration `default:"1m" env:"USAGE_INTERVAL" help:"How often the connections to databases are counted. Their sizes are measured at most in every fifth interval. 0: never."`
	DatabaseMetrics         bool          `env:"DATABASE_METRICS" help:"Publish metrics with the namespace and name of each database."`

	SafeStart         bool          `default:"true" env:"SAFE_START" help:"Start a controller only when the API server serves its kind." negatable:""`
	MetricsAddress    string        `default:":8080" env:"METRICS_ADDRESS" help:"Address of the metrics endpoint, or 0 for none."`
	HealthAddress     string        `default:":8081" env:"HEALTH_ADDRESS" help:"Address of /healthz and /readyz, or 0 for none."`
	MetricsSecure     bool          `env:"METRICS_SECURE" help:"Serve metrics with TLS, and only to clients whose token is authorized to get /metrics."`
	MetricsCertDir    string        `env:"METRICS_CERT_DIR" help:"Folder with the certificate and key of the metrics endpoint (tls.crt, tls.key). Renewed files are reloaded. Default: a new self-signed certificate."`
	StateMetricsEvery time.Duration `default:"1m" aliases:"poll-state-metric" env:"STATE_METRICS_INTERVAL" help:"How often the metrics of managed resources by state are updated."`

	EnableChangelogs     bool   `env:"ENABLE_CHANGE_LOGS" help:"Send an entry for each change of an external resource to Crossplane's change log sidecar."`
	ChangelogsSocketPath string `default:"/var/run/changelogs/changelogs.sock" env:"CHANGELOGS_SOCKET_PATH" help:"Unix socket of the change log sidecar."`

	Version kong.VersionFlag `help:"Print the version and exit."`
}

func main() {
	c := cli{}
	ctx := kong.Parse(&c, kong.Name("provider"), kong.Description("Crossplane provider of provider-terdut."), kong.Vars{"version": version.Version})
	ctx.FatalIfErrorf(c.run(ctrl.SetupSignalHandler()))
}

func (c *cli) run(ctx context.Context) error {
	zl := zap.New(zap.UseDevMode(c.Debug))
	log := logging.NewLogrLogger(zl.WithName("provider-terdut"))
	// --debug does not raise the verbosity of klog and client-go, because they would log the bodies
	// of requests.
	ctrl.SetLogger(zl)

	cfg, err := ctrl.GetConfig()
	if err != nil {
		return fmt.Errorf("cannot load the client configuration of the API server: %w", err)
	}
	// The API server warns about the name of Crossplane's finalizer on each write.
	cfg.WarningHandlerWithContext = ctrllog.NewKubeAPIWarningLogger(ctrllog.KubeAPIWarningLoggerOptions{Deduplicate: true})
	mgr, err := c.manager(ctx, cfg, log)
	if err != nil {
		return err
	}
	o, err := c.options(ctx, mgr, log)
	if err != nil {
		return err
	}
	if c.SafeStart {
		o.Gate = new(gate.Gate[schema.GroupVersionKind])
		if err := customresourcesgate.Setup(mgr, o.Options); err != nil {
			return fmt.Errorf("cannot set up the gate for custom resource definitions: %w", err)
		}
	}
	if err := tcontroller.Setup(mgr, o); err != nil {
		return err
	}
	// A standby is ready too. Otherwise a rolling update would never stop the leader.
	if err := errors.Join(mgr.AddHealthzCheck("ping", healthz.Ping), mgr.AddReadyzCheck("ping", healthz.Ping)); err != nil {
		return fmt.Errorf("cannot add health checks: %w", err)
	}
	return mgr.Start(ctx)
}

// manager returns the controller manager. It skips each namespace of --watch-namespaces in which the
// provider has no permissions yet. When they are granted, the manager stops, so that the Pod restarts.
func (c *cli) manager(ctx context.Context, cfg *rest.Config, log logging.Logger) (ctrl.Manager, error) {
	s := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(s), apiextensionsv1.AddToScheme(s), apis.AddToScheme(s)); err != nil {
		return nil, fmt.Errorf("cannot build scheme: %w", err)
	}
	m, err := c.metrics()
	if err != nil {
		return nil, err
	}
	kube, err := client.New(cfg, client.Options{Scheme: s})
	if err != nil {
		return nil, fmt.Errorf("cannot create client: %w", err)
	}
	watched, denied, err := permissions(ctx, kube, c.WatchNamespaces)
	if err != nil {
		return nil, err
	}
	if len(denied) > 0 {
		log.Info("Ignoring namespaces without permissions", "namespaces", denied)
		watched = append(watched, c.PodNamespace) // An empty list would mean all namespaces.
	}
	lease, err := c.lease(cfg)
	if err != nil {
		return nil, err
	}
	cacheOpts := cacheOptions(c.PodNamespace, watched...)
	cacheOpts.SyncPeriod = &c.Sync
	o := ctrl.Options{
		Scheme:                        s,
		LeaderElection:                c.LeaderElection,
		LeaderElectionID:              leaderElectionID,
		LeaderElectionNamespace:       c.PodNamespace,
		LeaderElectionReleaseOnCancel: true,
		LeaseDuration:                 ptr.To(leaseDuration),
		RenewDeadline:                 ptr.To(renewDeadline),

		LeaderElectionResourceLockInterface: lease,

		Metrics:                m,
		HealthProbeBindAddress: c.HealthAddress,
		Cache:                  cacheOpts,
		// The cache never has the data of Secrets.
		Client: client.Options{Cache: &client.CacheOptions{DisableFor: []client.Object{&corev1.Secret{}}}},
		NewClient: func(cfg *rest.Config, o client.Options) (client.Client, error) {
			cl, err := client.New(cfg, o)
			return setup.NewClient(cl), err
		},
	}
	mgr, err := ctrl.NewManager(ratelimiter.LimitRESTConfig(cfg, c.MaxReconcileRate), o)
	if err != nil {
		return nil, fmt.Errorf("cannot create manager: %w", err)
	}
	if len(denied) > 0 {
		if err := mgr.Add(manager.RunnableFunc(func(ctx context.Context) error { return awaitPermissions(ctx, kube, permissionsInterval, denied) })); err != nil {
			return nil, fmt.Errorf("cannot watch for permissions: %w", err)
		}
	}
	return mgr, nil
}

// lease returns a leader election lock whose identity is the Pod's name. After a crash, the next
// container then keeps the lease without waiting. Without the name, it returns nil, and the manager
// uses its default: a new identity for each process.
func (c *cli) lease(cfg *rest.Config) (resourcelock.Interface, error) {
	if !c.LeaderElection || c.PodName == "" {
		return nil, nil
	}
	l, err := resourcelock.NewFromKubeconfig(resourcelock.LeasesResourceLock, c.PodNamespace, leaderElectionID,
		resourcelock.ResourceLockConfig{Identity: c.PodName}, cfg, renewDeadline)
	if err != nil {
		return nil, fmt.Errorf("cannot prepare leader election: %w", err)
	}
	return l, nil
}

// metrics returns the options of the metrics endpoint. It serves no profiles, because they could
// contain secrets.
func (c *cli) metrics() (server.Options, error) {
	o := server.Options{BindAddress: c.MetricsAddress, SecureServing: c.MetricsSecure, CertDir: c.MetricsCertDir}
	if !c.MetricsSecure {
		if c.MetricsCertDir != "" {
			return o, errors.New("--metrics-cert-dir requires --metrics-secure")
		}
		return o, nil
	}
	o.FilterProvider = filters.WithAuthenticationAndAuthorization
	if c.MetricsCertDir != "" {
		// Without this check, the server would silently replace a missing certificate with a
		// self-signed one.
		if _, err := tls.LoadX509KeyPair(filepath.Join(c.MetricsCertDir, corev1.TLSCertKey), filepath.Join(c.MetricsCertDir, corev1.TLSPrivateKeyKey)); err != nil {
			// Do not wrap err: it could quote the private key.
			return o, fmt.Errorf("cannot load certificate for metrics: folder %q has no valid pair of tls.crt and tls.key", c.MetricsCertDir)
		}
	}
	return o, nil
}

// changeLogs returns nil if change logs are disabled. The connection is opened with the first entry.
func (c *cli) changeLogs() (*controller.ChangeLogOptions, error) {
	if !c.EnableChangelogs {
		return nil, nil
	}
	conn, err := grpc.NewClient("unix:"+c.ChangelogsSocketPath, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return nil, fmt.Errorf("cannot create client for the change log sidecar: %w", err)
	}
	return &controller.ChangeLogOptions{ChangeLogger: managed.NewGRPCChangeLogger(
		changelogsv1alpha1.NewChangeLogServiceClient(conn), managed.WithProviderVersion("provider-terdut:"+version.Version),
	)}, nil
}

// options returns the settings and clients that all controllers share.
func (c *cli) options(ctx context.Context, mgr ctrl.Manager, log logging.Logger) (setup.Options, error) {
	mr, state := managed.NewMRMetricRecorder(), statemetrics.NewMRStateMetrics()
	metrics.Registry.MustRegister(mr, state)

	f := &feature.Flags{}
	f.Enable(feature.EnableBetaManagementPolicies)

	system := &corev1.Namespace{}
	if err := mgr.GetAPIReader().Get(ctx, types.NamespacedName{Name: "kube-system"}, system); err != nil {
		return setup.Options{}, fmt.Errorf("cannot get namespace kube-system, whose UID identifies the control plane: %w", err)
	}
	changeLogs, err := c.changeLogs()
	if err != nil {
		return setup.Options{}, err
	}
	secrets := connect.NewSecrets(mgr.GetCache(), mgr.GetAPIReader())
	kube := mgr.GetClient()
	credentials, terdut := credential.NewStore(kube, c.PodNamespace), connect.NewTerdut()
	return setup.Options{
		Options: controller.Options{
			Logger:                  log,
			MaxConcurrentReconciles: c.Concurrency,
			PollInterval:            c.PollInterval,
			GlobalRateLimiter:       ratelimiter.NewGlobal(c.MaxReconcileRate),
			Features:                f,
			MetricOptions:           &controller.MetricOptions{PollStateMetricInterval: c.StateMetricsEvery, MRMetrics: mr, MRStateMetrics: state},
			ChangeLogOptions:        changeLogs,
		},
		ControlPlane:   string(system.UID),
		SomeNamespaces: len(c.WatchNamespaces) > 0,
		VerifyInterval: c.VerifyInterval,
		Timeout:        c.ReconcileTimeout,
		Secrets:        secrets,
		Postgres:       connect.NewPostgres(kube, secrets, resource.NewProviderConfigUsageTracker(kube, &postgresqlv1alpha1.ProviderConfigUsage{})),
		OpenBao:        connect.NewOpenBao(kube, secrets, resource.NewProviderConfigUsageTracker(kube, &openbaov1alpha1.ProviderConfigUsage{})),
		Terdut:         terdut,
		Credentials:    credentials,
		Outages:        &setup.OutageTracker{},
		Oncall:         connect.NewOncall(kube, secrets, credentials, terdut, resource.NewProviderConfigUsageTracker(kube, &oncallv1alpha1.ProviderConfigUsage{})),

		ExternalSecretVersions: c.ExternalSecretsVersions,
		SecretGrants:           c.SecretAuthorization == "grants",
		ContractMetrics:        c.ContractMetrics,
		UsageInterval:          c.UsageInterval,
		DatabaseMetrics:        c.DatabaseMetrics,
	}, nil
}
