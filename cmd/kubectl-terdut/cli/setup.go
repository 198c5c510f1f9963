package cli

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/openbao/openbao/api/v2"
	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/diagnosis"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/reasons"
	"github.com/ryuvia/provider-terdut/package/install"
)

// Names of what setup creates. They are those of the documentation.
const (
	managementRole   = "terdut_admin"
	providerPolicy   = "provider-terdut"
	secretPostgres   = "postgresql-admin"
	secretPostgresCA = "postgresql-ca"
	secretOpenBaoCA  = "openbao-ca"
	keyCA            = "ca.crt"
)

var configKinds = []schema.GroupVersionKind{objects.PostgreSQLConfig, objects.OpenBaoConfig}

// A setup connects the provider to its servers. It checks the flags and the cluster, creates the
// provider's logins on the servers, and creates the ClusterProviderConfigs.
type setup struct {
	*command

	// dryRun prints the changes and makes none.
	dryRun                   bool
	providerNamespace        string
	postgresHost, openbaoURL string
	postgresPort             int64
	timeout                  time.Duration
	sslMode                  string
	plaintextPasswords       bool

	// specFlags has the flags that the user has set, by field name in a ClusterProviderConfig. run
	// fills it before setAddresses and setSSLMode give the unset flags above their defaults.
	specFlags map[string]any
	// bao has the token of the user.
	bao *api.Client
}

func (c *command) setup() *cobra.Command {
	s := &setup{command: c}
	cmd := &cobra.Command{
		Use:   "setup",
		Short: "Prepare PostgreSQL and OpenBao, and connect the provider to them",
		Long: "Prepare PostgreSQL and OpenBao with your own logins, and create the Secrets and ClusterProviderConfigs with which the provider uses them.\n" +
			"The provider gets its own role and policy, never your login. Passwords are generated, and are only in their Secrets and servers.\n\n" +
			"The command creates what is missing and changes nothing that exists, so you can run it again. Apply the packages first.\n" +
			"Log in with the same variables as for psql and bao:\n\n" +
			"  PostgreSQL  PGHOST, PGPORT, PGDATABASE, PGUSER, PGPASSWORD, PGSSLMODE, PGSSLROOTCERT, as a role that can create roles\n" +
			"  OpenBao     BAO_ADDR, BAO_TOKEN, BAO_NAMESPACE, BAO_CACERT, with a token that can write policies and auth methods",
		Example: "  kubectl terdut setup --postgres-host=postgresql.databases.svc --openbao-address=https://openbao.openbao.svc:8200",
		Args:    cobra.NoArgs,
		RunE:    c.connected(s.run),
	}
	cmd.Flags().StringVar(&s.postgresHost, "postgres-host", "", "Host of PostgreSQL for the cluster, which its certificate must have. Default: PGHOST.")
	cmd.Flags().Int64Var(&s.postgresPort, "postgres-port", 0, "Port of PostgreSQL for the cluster. Default: PGPORT, or 5432 with --postgres-host or PGHOSTADDR.")
	cmd.Flags().StringVar(&s.sslMode, "postgres-ssl-mode", "", "SSL mode of the provider and of all applications. Default: verify-full, whatever PGSSLMODE is.")
	cmd.Flags().BoolVar(&s.plaintextPasswords, "plaintext-passwords", false, "Send passwords to a server that refuses SCRAM verifiers. Needs verify-full.")
	cmd.Flags().StringVar(&s.openbaoURL, "openbao-address", "", "URL of OpenBao for the cluster. Default: BAO_ADDR.")
	cmd.Flags().StringVar(&s.providerNamespace, "provider-namespace", defaultProviderNamespace, "Namespace of the provider, which gets the Secrets.")
	cmd.Flags().BoolVar(&s.dryRun, "dry-run", false, "Print what is missing and the manifests without Secrets, and change nothing.")
	cmd.Flags().DurationVar(&s.timeout, "timeout", 5*time.Minute,
		"How long to wait until the packages are installed, and until the provider has connected to the servers.")
	return cmd
}

func (s *setup) run(ctx context.Context, _ []string) (err error) {
	if os.Getenv("PGHOST") == "" || os.Getenv("BAO_ADDR") == "" || os.Getenv("BAO_TOKEN") == "" {
		return errors.New("set PGHOST, PGUSER and PGPASSWORD for PostgreSQL, and BAO_ADDR and BAO_TOKEN for OpenBao")
	}
	if s.bao, err = api.NewClient(api.DefaultConfig()); err != nil {
		return fmt.Errorf("cannot use the BAO_* variables: %w", err)
	}
	s.specFlags = map[string]any{"host": s.postgresHost, "port": s.postgresPort, "sslMode": s.sslMode, "address": s.openbaoURL}
	maps.DeleteFunc(s.specFlags, func(_ string, value any) bool { return value == "" || value == int64(0) })
	for _, step := range []func(context.Context) error{
		s.setAddresses, s.setSSLMode, s.waitForPackages, s.checkExistingConfigs, s.preparePostgreSQL, s.prepareEngine, s.prepareAuth, s.createConfigs,
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	if s.dryRun {
		return nil
	}
	deadline := time.Now().Add(s.timeout)
	for _, gvk := range configKinds {
		config, err := s.waitFor(ctx, gvk, "", "default", time.Until(deadline), func(o *objects.Object) (bool, error) { return o.IsReady(), nil })
		if errors.Is(err, errTimeout) {
			s.printf("\n%s", diagnosis.Explain(ctx, s.kube, config, s.Now()))
			return exit(exitProblem)
		}
		if err != nil {
			return err
		}
	}
	s.printf("\nThe provider uses both servers. Run kubectl terdut doctor to check the whole installation.\n")
	return nil
}

// setAddresses sets the addresses at which the cluster reaches the servers. Unset flags default to
// PGHOST, PGPORT and BAO_ADDR. It rejects a default that is a loopback address or a Unix socket.
func (s *setup) setAddresses(context.Context) error {
	// Ignore PGPORT with --postgres-host or PGHOSTADDR: it may be the local end of a port-forward.
	if s.postgresPort == 0 && s.postgresHost == "" && os.Getenv("PGHOSTADDR") == "" {
		s.postgresPort, _ = strconv.ParseInt(os.Getenv("PGPORT"), 10, 64) // The login reports an invalid port.
	}
	if s.postgresHost == "" && isLocal(os.Getenv("PGHOST")) {
		return errors.New("the cluster cannot use the address in PGHOST: set --postgres-host")
	}
	if s.openbaoURL == "" && isLocal(os.Getenv("BAO_ADDR")) {
		return errors.New("the cluster cannot use the address in BAO_ADDR: set --openbao-address")
	}
	s.postgresHost = cmp.Or(s.postgresHost, os.Getenv("PGHOST"))
	s.postgresPort = cmp.Or(s.postgresPort, 5432)
	s.openbaoURL = cmp.Or(s.openbaoURL, os.Getenv("BAO_ADDR"))
	return nil
}

// setSSLMode sets and validates the SSL mode for the cluster. PGSSLMODE only applies to the user's
// own login, which often goes through a port-forward.
func (s *setup) setSSLMode(context.Context) error {
	weak := []string{postgresql.SSLDisable, postgresql.SSLRequire, postgresql.SSLVerifyCA}
	userMode := os.Getenv("PGSSLMODE")
	if s.sslMode == "" && slices.Contains(weak, userMode) {
		s.notef("PGSSLMODE=%s applies only to your login. A new config gets verify-full, unless you set --postgres-ssl-mode.", userMode)
	}
	s.sslMode = cmp.Or(s.sslMode, postgresql.SSLVerifyFull)
	switch {
	case s.plaintextPasswords && (s.sslMode != postgresql.SSLVerifyFull || userMode != postgresql.SSLVerifyFull):
		return errors.New("--plaintext-passwords needs verify-full in PGSSLMODE and --postgres-ssl-mode")
	case s.sslMode != postgresql.SSLVerifyFull && !slices.Contains(weak, s.sslMode):
		return errors.New("--postgres-ssl-mode must be verify-full, verify-ca, require or disable")
	}
	return nil
}

// maintenanceDatabase returns the database that setup and the provider connect to.
func maintenanceDatabase() string { return cmp.Or(os.Getenv("PGDATABASE"), "postgres") }

// isLocal reports whether a host or URL is a loopback address or a Unix socket.
func isLocal(address string) bool {
	host := address
	if u, err := url.Parse(address); err == nil && u.Host != "" {
		host = u.Hostname()
	}
	return host == "localhost" || strings.HasPrefix(host, "/") || net.ParseIP(host).IsLoopback()
}

func (s *setup) ensure(exists bool, what string, write func() error) error {
	if exists {
		return nil
	}
	return s.create(what, write)
}

// create calls write and prints what it created. A dry run only prints what is missing.
func (s *setup) create(what string, write func() error) error {
	if s.dryRun {
		s.printf("# missing: %s\n", what)
		return nil
	}
	if err := write(); err != nil {
		return fmt.Errorf("cannot create %s: %w", what, err)
	}
	s.printf("Created %s.\n", what)
	return nil
}

// preparePostgreSQL creates the management role, with which the provider logs in. The Secret with
// its password is created first, so that an interruption loses no password.
func (s *setup) preparePostgreSQL(ctx context.Context) error {
	username, err := s.secretValue(ctx, secretPostgres, "username")
	if err != nil {
		return err
	}
	if username != "" && username != managementRole {
		return nil // An administrator has created a role with another name.
	}
	cfg, err := pgx.ParseConfig("postgres:///" + url.PathEscape(maintenanceDatabase())) // The other settings are in PG* variables.
	if err != nil {
		return fmt.Errorf("the PG* variables are invalid: %w", err)
	}
	if address := os.Getenv("PGHOSTADDR"); address != "" {
		cfg.LookupFunc = func(context.Context, string) ([]string, error) { return []string{address}, nil }
	}
	cfg.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) { s.notef("PostgreSQL: %s", n.Message) }
	conn, err := pgx.ConnectConfig(ctx, cfg)
	if err != nil {
		return fmt.Errorf("cannot log in to PostgreSQL with PGDATABASE=%s: %w", cfg.Database, err)
	}
	defer conn.Close(ctx)
	roleExists := false
	if err := conn.QueryRow(ctx, "SELECT EXISTS (SELECT FROM pg_roles WHERE rolname = $1)", managementRole).Scan(&roleExists); err != nil {
		return fmt.Errorf("cannot read the roles of PostgreSQL: %w", err)
	}
	password, err := s.secretValue(ctx, secretPostgres, "password")
	if err != nil {
		return err
	}
	if roleExists && password == "" {
		return fmt.Errorf("the role %q exists, but its password is not in Secret %s/%s. Another cluster may use it, so setup does not change it: "+
			"create the Secret with the keys username and password, or drop the role", managementRole, s.providerNamespace, secretPostgres)
	}
	if password == "" {
		password = rand.Text()
		if err := s.createSecret(ctx, secretPostgres, map[string][]byte{"username": []byte(managementRole), "password": []byte(password)}); err != nil {
			return err
		}
	}
	return s.ensure(roleExists, fmt.Sprintf("role %q in PostgreSQL", managementRole), func() error {
		encoded, err := postgresql.EncodePassword(password, s.plaintextPasswords)
		if err != nil {
			return err
		}
		// One query is one transaction, so the role never exists without its password.
		const setPassword = "SET password_encryption = 'scram-sha-256'; ALTER ROLE " + managementRole + " PASSWORD $1"
		if _, err := conn.Exec(ctx, install.ManagementRole+setPassword, pgx.QueryExecModeSimpleProtocol, encoded); err != nil {
			return fmt.Errorf("%s. For a hosted server, see %s", strings.ReplaceAll(err.Error(), encoded, "(hidden)"), reasons.Page("platform/hosted.md"))
		}
		return nil
	})
}

// secretValue returns a value of a Secret, or "" if the Secret does not exist.
func (s *setup) secretValue(ctx context.Context, name, key string) (string, error) {
	found := &corev1.Secret{}
	err := s.kube.Get(ctx, client.ObjectKey{Namespace: s.providerNamespace, Name: name}, found)
	if err != nil && !kerrors.IsNotFound(err) {
		return "", fmt.Errorf("cannot read Secret %q: %w", name, err)
	}
	if err == nil && len(found.Data[key]) == 0 {
		return "", fmt.Errorf("the Secret %q has no key %q: add it, or delete the Secret", name, key)
	}
	return string(found.Data[key]), nil
}

func (s *setup) prepareEngine(ctx context.Context) error {
	mounts, err := s.bao.Sys().ListMountsWithContext(ctx)
	if err != nil {
		return fmt.Errorf("cannot list the engines of OpenBao: %w", err)
	}
	if kv := mounts["kv/"]; kv != nil && kv.Options["version"] != "2" {
		return errors.New("the engine kv in OpenBao is not a KV engine of version 2: configure the provider by hand, see " + reasons.Page("platform/install.md"))
	}
	return s.ensure(mounts["kv/"] != nil, "KV engine kv in OpenBao", func() error {
		return s.bao.Sys().MountWithContext(ctx, "kv", &api.MountInput{Type: "kv", Options: map[string]string{"version": "2"}})
	})
}

// prepareAuth creates the logins of the provider and of External Secrets in OpenBao.
func (s *setup) prepareAuth(ctx context.Context) error {
	methods, err := s.bao.Sys().ListAuthWithContext(ctx)
	if err != nil {
		return fmt.Errorf("cannot list the auth methods of OpenBao: %w", err)
	}
	kubernetes := methods["kubernetes/"]
	if kubernetes == nil {
		return errors.New("the provider and External Secrets cannot log in to OpenBao: enable the auth method kubernetes, and run setup again. See " +
			reasons.Page("platform/install.md#2-openbao-a-policy-and-a-login"))
	}
	if err := s.ensureRole(ctx, providerPolicy, install.Policy, map[string]any{
		"bound_service_account_names": providerName, "bound_service_account_namespaces": s.providerNamespace, "audience": "openbao", "token_ttl": "1h",
	}); err != nil {
		return err
	}
	return s.ensureRole(ctx, install.NamespaceAccess, strings.ReplaceAll(install.NamespacePolicy, "ACCESSOR", kubernetes.Accessor), map[string]any{
		"bound_service_account_names": "default", "bound_service_account_namespaces": "*", "audience": "openbao",
		"token_no_default_policy": true, "token_ttl": "10m",
	})
}

// ensureRole creates a policy, and a Kubernetes auth role with this policy and the same name.
func (s *setup) ensureRole(ctx context.Context, name, policy string, role map[string]any) error {
	path := "auth/kubernetes/role/" + name
	policies, listErr := s.bao.Sys().ListPoliciesWithContext(ctx)
	found, readErr := s.bao.Logical().ReadWithContext(ctx, path)
	if err := cmp.Or(listErr, readErr); err != nil {
		return fmt.Errorf("cannot read policy and role %q in OpenBao: %w", name, err)
	}
	if err := s.ensure(slices.Contains(policies, name), fmt.Sprintf("policy %q in OpenBao", name), func() error {
		return s.bao.Sys().PutPolicyWithContext(ctx, name, policy)
	}); err != nil {
		return err
	}
	role["token_policies"] = name
	return s.ensure(found != nil, path+" in OpenBao", func() error {
		_, err := s.bao.Logical().WriteWithContext(ctx, path, role)
		return err
	})
}

func (s *setup) createSecret(ctx context.Context, name string, data map[string][]byte) error {
	return s.create(fmt.Sprintf("Secret %s/%s", s.providerNamespace, name), func() error {
		return s.kube.Create(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.providerNamespace, Name: name}, Data: data})
	})
}

// createConfigs creates both ClusterProviderConfigs with the name "default".
func (s *setup) createConfigs(ctx context.Context) error {
	server := map[string]any{
		"host": s.postgresHost, "port": s.postgresPort, "database": maintenanceDatabase(), "sslMode": s.sslMode,
		"credentials": map[string]any{"secretRef": map[string]any{"namespace": s.providerNamespace, "name": secretPostgres}},
	}
	if s.plaintextPasswords {
		server["plaintextPasswords"] = true
	}
	bao := map[string]any{
		"address": s.openbaoURL, "mount": "kv",
		"auth": map[string]any{"kubernetes": map[string]any{
			"role": providerPolicy, "serviceAccountRef": map[string]any{"namespace": s.providerNamespace, "name": providerName},
		}},
	}
	if namespace := s.bao.Namespace(); namespace != "" {
		bao["namespace"] = namespace
	}
	if err := s.ensureCA(ctx, server, "PGSSLROOTCERT", secretPostgresCA); err != nil {
		return err
	}
	if err := s.ensureCA(ctx, bao, "BAO_CACERT", secretOpenBaoCA); err != nil {
		return err
	}
	return errors.Join(s.ensureConfig(ctx, objects.PostgreSQLConfig, server), s.ensureConfig(ctx, objects.OpenBaoConfig, bao), s.ensureStore(ctx, bao))
}

// ensureCA stores the CA file that a variable names in a Secret, and refers to it in the spec of a
// provider config.
func (s *setup) ensureCA(ctx context.Context, spec map[string]any, variable, name string) error {
	file := os.Getenv(variable)
	if file == "" || file == "system" {
		return nil
	}
	b, err := os.ReadFile(file)
	if err != nil {
		return fmt.Errorf("cannot read the file in %s: %w", variable, err)
	}
	spec["caBundleRef"] = map[string]any{"namespace": s.providerNamespace, "name": name, "key": keyCA}
	if err := s.kube.Get(ctx, client.ObjectKey{Namespace: s.providerNamespace, Name: name}, &corev1.Secret{}); !kerrors.IsNotFound(err) {
		return err
	}
	return s.createSecret(ctx, name, map[string][]byte{keyCA: b})
}

// ensureStore creates the ClusterSecretStore through which External Secrets reads the KV secrets.
// config is the spec of the provider config of OpenBao.
func (s *setup) ensureStore(ctx context.Context, config map[string]any) error {
	vault := map[string]any{"server": config["address"], "path": config["mount"]}
	if namespace, ok := config["namespace"]; ok {
		vault["namespace"] = namespace
	}
	if config["caBundleRef"] != nil {
		vault["caProvider"] = map[string]any{"type": "Secret", "namespace": s.providerNamespace, "name": secretOpenBaoCA, "key": keyCA}
	}
	err := s.ensureObject(ctx, "ClusterSecretStore "+install.NamespaceAccess, install.NamespaceStore(vault))
	if meta.IsNoMatchError(err) {
		return fmt.Errorf("install External Secrets, and run setup again: %w", err)
	}
	return err
}

func (s *setup) ensureConfig(ctx context.Context, gvk schema.GroupVersionKind, spec map[string]any) error {
	return s.ensureObject(ctx, "ClusterProviderConfig default of "+gvk.Group, newManifest(gvk, "default", spec))
}

// ensureObject creates a cluster-scoped object unless it exists. A dry run prints its manifest.
func (s *setup) ensureObject(ctx context.Context, what string, u *unstructured.Unstructured) error {
	switch _, err := objects.Get(ctx, s.kube, u.GroupVersionKind(), "", u.GetName()); {
	case err == nil:
		return nil // It exists.
	case !kerrors.IsNotFound(err):
		return err
	case s.dryRun:
		return s.printManifest(u)
	}
	return s.create(what, func() error { return s.kube.Create(ctx, u) })
}

// checkExistingConfigs returns an error if a ClusterProviderConfig differs from the flags. Then
// setup must not create a login on that server.
func (s *setup) checkExistingConfigs(ctx context.Context) error {
	for _, gvk := range configKinds {
		o, err := objects.Get(ctx, s.kube, gvk, "", "default")
		if kerrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return err
		}
		if have := o.Text("spec", "namespace"); gvk == objects.OpenBaoConfig && have != api.ReadBaoVariable("BAO_NAMESPACE") {
			return fmt.Errorf("the provider uses the namespace %q of OpenBao: set BAO_NAMESPACE to it", have)
		}
		spec, _, _ := unstructured.NestedMap(o.Object, "spec")
		for field, want := range s.specFlags {
			if have, ok := spec[field]; ok && have != want {
				return fmt.Errorf("the ClusterProviderConfig default of %s has the %s %v, and setup does not change it. "+
					"If it is wrong, change it with kubectl edit", gvk.Group, field, have)
			}
		}
	}
	return nil
}

// waitForPackages waits until the API server serves the kinds of the packages, so that setup can run
// right after they were applied.
func (s *setup) waitForPackages(ctx context.Context) error {
	var missing string
	announce := sync.OnceFunc(func() { s.printf("Waiting until the packages are installed.\n") })
	err := wait.PollUntilContextTimeout(ctx, time.Second, s.timeout, true, func(context.Context) (_ bool, err error) {
		if missing, err = s.missingKind(ctx); err != nil {
			return false, err
		}
		if missing == "" {
			return true, nil
		}
		packages, err := objects.Packages(ctx, s.kube)
		noPackages, noCrossplane := err == nil && len(packages) == 0, meta.IsNoMatchError(err)
		if noPackages || noCrossplane { // Waiting would not help.
			return false, fmt.Errorf("the cluster does not know the kind %s: install the packages first, see %s",
				missing, reasons.Page("platform/install.md#4-the-packages"))
		}
		announce()
		return false, err
	})
	if wait.Interrupted(err) && ctx.Err() == nil {
		return fmt.Errorf("the cluster does not know the kind %s yet. Run kubectl terdut doctor to see what is wrong with the packages", missing)
	}
	return err
}

// missingKind returns a kind that Tenants need and the API server does not serve, or "".
func (s *setup) missingKind(ctx context.Context) (string, error) {
	for _, gvk := range []schema.GroupVersionKind{
		objects.PostgreSQLConfig, objects.OpenBaoConfig,
		postgresqlv1alpha1.PGDatabaseGroupVersionKind, openbaov1alpha1.BaoSecretGroupVersionKind, v1alpha1.TenantGroupVersionKind,
	} {
		if served, err := objects.Serves(ctx, s.kube, gvk); !served {
			return gvk.Kind, err
		}
	}
	return "", nil
}
