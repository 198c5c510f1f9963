package cli

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/openbao/openbao/api/v2"
	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/reasons"
	"github.com/ryuvia/provider-terdut/package/install"
)

// Names of what setup creates. They are those of the documentation.
const (
	managementRole    = "terdut_admin"
	providerPolicy    = "provider-terdut"
	namespacePolicy   = "terdut-namespace"
	secretPostgres    = "postgresql-admin"
	secretPostgresCA  = "postgresql-ca"
	secretOpenBao     = "openbao-approle"
	secretOpenBaoCA   = "openbao-ca"
	keyCA             = "ca.crt"
	setupPollInterval = time.Second
)

// A setup connects the provider to its servers.
type setup struct {
	*command

	kube client.Client
	// dryRun prints the changes and makes none.
	dryRun                   bool
	namespace                string
	postgresHost, openbaoURL string
	postgresPort             int64
	timeout                  time.Duration
	// addresses are those of the flags, by their fields in the ClusterProviderConfigs.
	addresses map[string]any
	// roleID of the provider's role in OpenBao.
	roleID string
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
			"  PostgreSQL  PGHOST, PGPORT, PGUSER, PGPASSWORD, PGSSLMODE, PGSSLROOTCERT, as a role that can create roles\n" +
			"  OpenBao     BAO_ADDR, BAO_TOKEN, BAO_CACERT, with a token that can write policies and auth methods",
		Example: "  kubectl terdut setup --postgres-host=postgresql.databases.svc --openbao-address=https://openbao.openbao.svc:8200",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			kube, _, err := c.connect()
			if err != nil {
				return err
			}
			s.kube = kube
			return s.run(cmd.Context())
		},
	}
	cmd.Flags().StringVar(&s.postgresHost, "postgres-host", "", "Host of PostgreSQL for the cluster, which its certificate must have. Default: PGHOST.")
	cmd.Flags().Int64Var(&s.postgresPort, "postgres-port", 0, "Port of PostgreSQL for the cluster. Default: PGPORT, or 5432 with --postgres-host or PGHOSTADDR.")
	cmd.Flags().StringVar(&s.openbaoURL, "openbao-address", "", "URL of OpenBao for the cluster. Default: BAO_ADDR.")
	cmd.Flags().StringVar(&s.namespace, "provider-namespace", "crossplane-system", "Namespace of the provider, which gets the Secrets.")
	cmd.Flags().BoolVar(&s.dryRun, "dry-run", false, "Print what is missing and the manifests without Secrets, and change nothing.")
	cmd.Flags().DurationVar(&s.timeout, "timeout", 5*time.Minute, "How long to wait until the packages are installed, and until the provider has connected to the servers.")
	return cmd
}

func (s *setup) run(ctx context.Context) error {
	if os.Getenv("PGHOST") == "" || os.Getenv("BAO_ADDR") == "" || os.Getenv("BAO_TOKEN") == "" {
		return errors.New("set PGHOST, PGUSER and PGPASSWORD for PostgreSQL, and BAO_ADDR and BAO_TOKEN for OpenBao")
	}
	if err := s.setAddresses(); err != nil {
		return err
	}
	if err := s.waitForPackages(ctx); err != nil {
		return err
	}
	if err := s.checkAddresses(ctx); err != nil {
		return err
	}
	if err := s.preparePostgreSQL(ctx); err != nil {
		return err
	}
	if err := s.prepareOpenBao(ctx); err != nil {
		return err
	}
	configs, err := s.configs(ctx)
	if err != nil || s.dryRun {
		return err
	}
	if err := s.waitForConfigs(ctx, configs); err != nil {
		return err
	}
	if s.incomplete {
		_, _ = fmt.Fprintln(s.Out, "\nThe provider uses both servers, but External Secrets cannot log in to OpenBao. Enable the auth method kubernetes, and run setup again.\n"+
			"See "+reasons.Page("install.md#2-openbao-a-policy-and-a-login"))
		return exit(exitProblem)
	}
	_, _ = fmt.Fprintln(s.Out, "\nThe provider uses both servers. Run kubectl terdut doctor to check the whole installation.")
	return nil
}

// setAddresses sets the addresses for the cluster that have no flag. They are those that this
// machine uses, unless only this machine can use them.
func (s *setup) setAddresses() error {
	s.addresses = map[string]any{}
	if s.postgresPort != 0 {
		s.addresses["port"] = s.postgresPort
	}
	for _, a := range []struct {
		value                 *string
		field, variable, flag string
	}{{&s.postgresHost, "host", "PGHOST", "postgres-host"}, {&s.openbaoURL, "address", "BAO_ADDR", "openbao-address"}} {
		if *a.value != "" {
			s.addresses[a.field] = *a.value
			continue
		}
		*a.value = os.Getenv(a.variable)
		host := *a.value
		if u, err := url.Parse(host); err == nil && u.Host != "" {
			host = u.Hostname()
		}
		if ip := net.ParseIP(host); host == "localhost" || strings.HasPrefix(host, "/") || ip != nil && ip.IsLoopback() {
			return fmt.Errorf("the cluster cannot use the address in %s: set --%s", a.variable, a.flag)
		}
	}
	// With PGHOSTADDR, the port is often one of this machine that is forwarded.
	if s.addresses["host"] == nil && s.postgresPort == 0 && os.Getenv("PGHOSTADDR") == "" {
		s.postgresPort, _ = strconv.ParseInt(os.Getenv("PGPORT"), 10, 64) // The login reports an invalid port.
	}
	s.postgresPort = cmp.Or(s.postgresPort, 5432)
	return nil
}

// do reports a change, and makes it unless this is a dry run.
func (s *setup) do(what string, change func() error) error {
	if s.dryRun {
		_, _ = fmt.Fprintf(s.Out, "# missing: %s\n", what)
		return nil
	}
	if err := change(); err != nil {
		return fmt.Errorf("cannot create %s: %w", what, err)
	}
	_, _ = fmt.Fprintf(s.Out, "Created %s.\n", what)
	return nil
}

// preparePostgreSQL creates the management role. The Secret with its password exists first, so that
// an interruption loses no password.
func (s *setup) preparePostgreSQL(ctx context.Context) error {
	username, err := s.secretValue(ctx, secretPostgres, "username")
	if err != nil || username != "" && username != managementRole {
		return err // An administrator has created a role with another name.
	}
	cfg, err := pgx.ParseConfig("dbname=postgres") // The other settings are in PG* variables.
	if err != nil {
		return errors.New("the PG* variables are invalid: check them with psql")
	}
	if address := os.Getenv("PGHOSTADDR"); address != "" {
		cfg.LookupFunc = func(context.Context, string) ([]string, error) { return []string{address}, nil }
	}
	conn, err := pgx.ConnectConfig(ctx, cfg)
	if err != nil {
		return errors.New("cannot log in to PostgreSQL: check PGHOST, PGPORT, PGUSER, PGPASSWORD, PGSSLMODE and PGSSLROOTCERT with psql")
	}
	defer conn.Close(ctx)
	exists := false
	if err := conn.QueryRow(ctx, "SELECT EXISTS (SELECT FROM pg_roles WHERE rolname = $1)", managementRole).Scan(&exists); err != nil {
		return fmt.Errorf("cannot read the roles of PostgreSQL: %w", err)
	}
	password, err := s.secretValue(ctx, secretPostgres, "password")
	if err != nil {
		return err
	}
	switch {
	case exists && password == "":
		return fmt.Errorf("the role %q exists, but its password is not in Secret %s/%s. Another cluster may use it, so setup does not change it: "+
			"create the Secret with the keys username and password, or drop the role", managementRole, s.namespace, secretPostgres)
	case exists:
		return nil
	case password == "":
		password = rand.Text()
		if err := s.secret(ctx, secretPostgres, map[string]string{"username": managementRole, "password": password}); err != nil {
			return err
		}
	}
	return s.do(fmt.Sprintf("role %q in PostgreSQL", managementRole), func() error {
		verifier, err := postgresql.Verifier(password)
		if err != nil {
			return err
		}
		// Each part begins with a comment. The role and its password are created together. Hosted
		// servers can refuse the other grants, which the provider reports if it needs them.
		// They are in one transaction, because setup does not change a role that exists.
		parts := strings.Split(install.ManagementRole, "\n-- Part ")
		statements := []string{parts[1] + "\nALTER ROLE " + managementRole + " PASSWORD '" + verifier + "';"}
		statements = append(statements, parts[2:]...)
		return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
			for i, sql := range statements {
				err := pgx.BeginFunc(ctx, tx, func(savepoint pgx.Tx) error {
					_, err := savepoint.Exec(ctx, "-- Part "+sql)
					return err
				})
				if err != nil && i == 0 {
					return errors.New("the server refused CREATE ROLE: log in as a role that can create roles")
				}
				if err != nil {
					_, _ = fmt.Fprintf(s.ErrOut, "The server refused part %d of package/install/postgresql-management-role.sql: %v\n", i+1, err)
				}
			}
			return nil
		})
	})
}

// prepareOpenBao creates the engine, the policies and the logins of the provider and of External
// Secrets.
func (s *setup) prepareOpenBao(ctx context.Context) error {
	bao, err := api.NewClient(api.DefaultConfig()) // It reads the BAO_* variables.
	if err != nil {
		return fmt.Errorf("cannot use the BAO_* variables: %w", err)
	}
	mounts, err := bao.Sys().ListMountsWithContext(ctx)
	if err != nil {
		return fmt.Errorf("cannot list the engines of OpenBao: %w", err)
	}
	if mounts["kv/"] == nil {
		if err := s.do("KV engine kv in OpenBao", func() error {
			return bao.Sys().MountWithContext(ctx, "kv", &api.MountInput{Type: "kv", Options: map[string]string{"version": "2"}})
		}); err != nil {
			return err
		}
	} else if mounts["kv/"].Options["version"] != "2" {
		return errors.New("the engine kv in OpenBao is not a KV engine of version 2: configure the provider by hand, see " + reasons.Page("install.md"))
	}
	methods, err := bao.Sys().ListAuthWithContext(ctx)
	if err != nil {
		return fmt.Errorf("cannot list the auth methods of OpenBao: %w", err)
	}
	if methods["approle/"] == nil {
		if err := s.do("auth method approle in OpenBao", func() error {
			return bao.Sys().EnableAuthWithOptionsWithContext(ctx, "approle", &api.EnableAuthOptions{Type: "approle"})
		}); err != nil {
			return err
		}
	}
	if err := s.policy(ctx, bao, providerPolicy, install.Policy); err != nil {
		return err
	}
	if err := s.write(ctx, bao, "auth/approle/role/"+providerPolicy, map[string]any{"token_policies": providerPolicy, "role_id": providerPolicy}); err != nil {
		return err
	}
	if s.roleID = providerPolicy; !s.dryRun {
		// A role that exists can have another ID.
		found, err := bao.Logical().ReadWithContext(ctx, "auth/approle/role/"+providerPolicy+"/role-id")
		if err != nil || found == nil {
			return errors.New("cannot read the ID of the provider's role in OpenBao")
		}
		s.roleID, _ = found.Data["role_id"].(string)
	}
	if id, err := s.secretValue(ctx, secretOpenBao, "secretId"); err != nil {
		return err
	} else if id == "" {
		if err := s.secretID(ctx, bao); err != nil {
			return err
		}
	}

	kubernetes := methods["kubernetes/"]
	if kubernetes == nil {
		s.incomplete = true
		if s.dryRun {
			_, _ = fmt.Fprintln(s.Out, "# missing: auth method kubernetes in OpenBao, which setup does not enable")
		}
		return nil
	}
	if err := s.policy(ctx, bao, namespacePolicy, strings.ReplaceAll(install.NamespacePolicy, "ACCESSOR", kubernetes.Accessor)); err != nil {
		return err
	}
	return s.write(ctx, bao, "auth/kubernetes/role/"+namespacePolicy, map[string]any{
		"bound_service_account_names": "default", "bound_service_account_namespaces": "*", "audience": "openbao",
		"token_policies": namespacePolicy, "token_no_default_policy": true, "token_ttl": "10m",
	})
}

// policy creates a policy that does not exist.
func (s *setup) policy(ctx context.Context, bao *api.Client, name, text string) error {
	names, err := bao.Sys().ListPoliciesWithContext(ctx)
	if err != nil {
		return fmt.Errorf("cannot list the policies of OpenBao: %w", err)
	}
	if slices.Contains(names, name) {
		return nil
	}
	return s.do(fmt.Sprintf("policy %q in OpenBao", name), func() error { return bao.Sys().PutPolicyWithContext(ctx, name, text) })
}

// write creates a role that does not exist.
func (s *setup) write(ctx context.Context, bao *api.Client, path string, data map[string]any) error {
	if s.dryRun {
		return s.do(path+" in OpenBao, if it does not exist", nil)
	}
	found, err := bao.Logical().ReadWithContext(ctx, path)
	if err != nil {
		return fmt.Errorf("cannot read %s in OpenBao: %w", path, err)
	}
	if found != nil {
		return nil
	}
	return s.do(path+" in OpenBao", func() error {
		_, err := bao.Logical().WriteWithContext(ctx, path, data)
		return err
	})
}

// secretID stores a new secret ID of the provider's role.
func (s *setup) secretID(ctx context.Context, bao *api.Client) error {
	if s.dryRun {
		return s.secret(ctx, secretOpenBao, nil)
	}
	r, err := bao.Logical().WriteWithContext(ctx, "auth/approle/role/"+providerPolicy+"/secret-id", nil)
	if err != nil || r == nil {
		return errors.New("cannot create a secret ID of the provider's role in OpenBao")
	}
	id, _ := r.Data["secret_id"].(string)
	return s.secret(ctx, secretOpenBao, map[string]string{"secretId": id})
}

// secretValue returns a value of a Secret, or "" if the Secret does not exist.
func (s *setup) secretValue(ctx context.Context, name, key string) (string, error) {
	found := &corev1.Secret{}
	err := s.kube.Get(ctx, client.ObjectKey{Namespace: s.namespace, Name: name}, found)
	if err != nil && !kerrors.IsNotFound(err) {
		return "", fmt.Errorf("cannot read Secret %q: %w", name, err)
	}
	if err == nil && len(found.Data[key]) == 0 {
		return "", fmt.Errorf("the Secret %q has no key %q: add it, or delete the Secret", name, key)
	}
	return string(found.Data[key]), nil
}

// secret creates a Secret.
func (s *setup) secret(ctx context.Context, name string, data map[string]string) error {
	return s.do(fmt.Sprintf("Secret %s/%s", s.namespace, name), func() error {
		return s.kube.Create(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: name}, Data: bytesOf(data)})
	})
}

func bytesOf(data map[string]string) map[string][]byte {
	out := map[string][]byte{}
	for k, v := range data {
		out[k] = []byte(v)
	}
	return out
}

// ca creates a Secret with the CA certificates in the file that a variable names, and returns a
// reference to it. It returns nil without such a file.
func (s *setup) ca(ctx context.Context, variable, name string) (map[string]any, error) {
	file := os.Getenv(variable)
	if file == "" || file == "system" {
		return nil, nil
	}
	b, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("cannot read the file in %s: %w", variable, err)
	}
	err = s.kube.Get(ctx, client.ObjectKey{Namespace: s.namespace, Name: name}, &corev1.Secret{})
	if kerrors.IsNotFound(err) {
		err = s.secret(ctx, name, map[string]string{keyCA: string(b)})
	}
	return map[string]any{"namespace": s.namespace, "name": name, "key": keyCA}, err
}

// configs creates the ClusterProviderConfigs default.
func (s *setup) configs(ctx context.Context) ([]*unstructured.Unstructured, error) {
	postgresCA, err := s.ca(ctx, "PGSSLROOTCERT", secretPostgresCA)
	if err != nil {
		return nil, err
	}
	openbaoCA, err := s.ca(ctx, "BAO_CACERT", secretOpenBaoCA)
	if err != nil {
		return nil, err
	}
	server := map[string]any{
		"host": s.postgresHost, "port": s.postgresPort,
		"credentials": map[string]any{"secretRef": map[string]any{"namespace": s.namespace, "name": secretPostgres}},
	}
	if mode := os.Getenv("PGSSLMODE"); slices.Contains([]string{postgresql.SSLDisable, postgresql.SSLRequire, postgresql.SSLVerifyCA}, mode) {
		server["sslMode"] = mode
	}
	records := map[string]any{
		"address": s.openbaoURL, "mount": "kv",
		"auth": map[string]any{"appRole": map[string]any{
			"roleId": s.roleID, "secretRef": map[string]any{"namespace": s.namespace, "name": secretOpenBao, "key": "secretId"},
		}},
	}
	if postgresCA != nil {
		server["caBundleRef"] = postgresCA
	}
	if openbaoCA != nil {
		records["caBundleRef"] = openbaoCA
	}
	var out []*unstructured.Unstructured
	for _, c := range []struct {
		apiVersion string
		spec       map[string]any
	}{{postgresqlv1alpha1.SchemeGroupVersion.String(), server}, {openbaov1alpha1.SchemeGroupVersion.String(), records}} {
		u := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": c.apiVersion, "kind": "ClusterProviderConfig", "metadata": map[string]any{"name": "default"}, "spec": c.spec,
		}}
		out = append(out, u)
		err := s.kube.Get(ctx, client.ObjectKeyFromObject(u), u.DeepCopy())
		if kerrors.IsNotFound(err) {
			if s.dryRun {
				b, err := yaml.Marshal(u.Object)
				if err != nil {
					return nil, err
				}
				_, _ = fmt.Fprintf(s.Out, "---\n%s", b)
				continue
			}
			err = s.do("ClusterProviderConfig default of "+u.GroupVersionKind().Group, func() error { return s.kube.Create(ctx, u) })
		}
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// checkAddresses returns an error if a ClusterProviderConfig has another address than the flags. Then
// setup must not create a login on that server.
func (s *setup) checkAddresses(ctx context.Context) error {
	for _, gv := range []schema.GroupVersion{postgresqlv1alpha1.SchemeGroupVersion, openbaov1alpha1.SchemeGroupVersion} {
		o, err := read(ctx, s.kube, gv.WithKind("ClusterProviderConfig"), types.NamespacedName{Name: "default"})
		if kerrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return fmt.Errorf("cannot read the ClusterProviderConfig default of %s: %w", gv.Group, err)
		}
		spec, _, _ := unstructured.NestedMap(o.Object, "spec")
		for field, want := range s.addresses {
			if have, ok := spec[field]; ok && have != want {
				return fmt.Errorf("the ClusterProviderConfig default of %s has the %s %v, and setup does not change it. "+
					"If it is wrong, change it with kubectl edit", gv.Group, field, have)
			}
		}
	}
	return nil
}

// waitForPackages waits until the API server serves the kinds of the packages, so that setup can run
// right after they were applied.
func (s *setup) waitForPackages(ctx context.Context) error {
	var missing schema.GroupVersionKind
	waits := false
	err := s.poll(ctx, func() (bool, error) {
		for _, missing = range []schema.GroupVersionKind{
			postgresqlv1alpha1.SchemeGroupVersion.WithKind("ClusterProviderConfig"), openbaov1alpha1.SchemeGroupVersion.WithKind("ClusterProviderConfig"),
			postgresqlv1alpha1.PGDatabaseGroupVersionKind, openbaov1alpha1.BaoSecretGroupVersionKind, v1alpha1.TenantGroupVersionKind,
		} {
			if served, err := serves(ctx, s.kube, missing); err != nil {
				return false, err
			} else if served {
				continue
			}
			packages, err := productPackages(ctx, s.kube)
			if err == nil && len(packages) == 0 || meta.IsNoMatchError(err) {
				err = fmt.Errorf("the cluster does not know the kind %s: install the packages first, see %s", missing.Kind, reasons.Page("install.md#4-the-packages"))
			}
			if err == nil && !waits {
				_, _ = fmt.Fprintln(s.Out, "Waiting until the packages are installed.")
				waits = true
			}
			return false, err
		}
		return true, nil
	})
	if wait.Interrupted(err) && ctx.Err() == nil {
		return fmt.Errorf("the cluster does not know the kind %s yet. Run kubectl terdut doctor to see what is wrong with the packages", missing.Kind)
	}
	return err
}

// waitForConfigs waits until the provider has connected to both servers.
func (s *setup) waitForConfigs(ctx context.Context, configs []*unstructured.Unstructured) error {
	var broken *object
	err := s.poll(ctx, func() (bool, error) {
		broken = nil
		for _, u := range configs {
			o, err := read(ctx, s.kube, u.GroupVersionKind(), client.ObjectKeyFromObject(u))
			if err != nil {
				return false, fmt.Errorf("cannot read the ClusterProviderConfig again: %w", err)
			}
			if !o.isReady() {
				broken = o
			}
		}
		return broken == nil, nil
	})
	if wait.Interrupted(err) && ctx.Err() == nil {
		_, _ = fmt.Fprintf(s.Out, "\n%s", s.explanation(ctx, s.kube, broken).text(s.Now()))
		return exit(exitProblem)
	}
	return err
}

// poll runs a check at least once, until it returns true or the timeout is over.
func (s *setup) poll(ctx context.Context, check func() (bool, error)) error {
	return wait.PollUntilContextTimeout(ctx, setupPollInterval, s.timeout, true, func(context.Context) (bool, error) { return check() })
}
