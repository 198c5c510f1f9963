package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/diagnosis"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/retained"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/dbname"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

const importHelp = `Create the Tenant NAME for a database that exists, while its applications keep running.

The command prints a plan and asks for a confirmation. Then it allows the import in the ClusterProviderConfig, creates the Tenant, and
waits until it is Ready. The Secret gets a second login. The old password works until you set spec.import.revokeOldPassword.
To undo the import, delete the Tenant.

Set PGUSER and PGPASSWORD to the login of an administrator: the command only reads with it. PGHOST, PGPORT and PGSSLROOTCERT replace the
values of the ClusterProviderConfig. You need the permissions to update that config and to read its Secret.

Exit codes: 0 done, 1 the database cannot be imported or the Tenant is not Ready, 2 the command failed.`

// An importer runs the command import. It inspects the database with the user's login, and prints the
// plan. Then it creates the Tenant, and allows the import with an entry in spec.adoptions.
type importer struct {
	*command

	name, database, configName, passwordFrom string
	dryRun, confirmed                        bool
	timeout                                  time.Duration

	// inspect sets these fields.
	check     *postgresql.ImportCheck // The owner role, and the problems that block the import.
	facts     *postgresql.Facts       // The attributes and registry rows of the database and its owner role.
	inventory *postgresql.Inventory   // The extensions, and the roles that use the database.
}

func (c *command) importDatabase() *cobra.Command {
	i := &importer{command: c}
	cmd := &cobra.Command{
		Use:     "import NAME",
		Short:   "Create a Tenant for an existing database, without a failed login",
		Long:    importHelp,
		Example: "  kubectl terdut import -n shop billing --dry-run\n  kubectl terdut import -n shop wiki --database=wikidb --password-from=wiki/password",
		Args:    cobra.ExactArgs(1),
		RunE:    c.connected(i.run),

		ValidArgsFunction: cobra.NoFileCompletions,
	}
	cmd.Flags().StringVar(&i.database, "database", "", "The name of the database. Default: NAME.")
	cmd.Flags().StringVar(&i.configName, "config", "default", "The ClusterProviderConfig of the PostgreSQL server.")
	cmd.Flags().StringVar(&i.passwordFrom, "password-from", "", "SECRET/KEY with the owner's current password, for applications with a fixed user name.")
	cmd.Flags().BoolVar(&i.dryRun, "dry-run", false, "Print the plan and the Tenant as YAML, for example for GitOps, and change nothing.")
	cmd.Flags().BoolVar(&i.confirmed, "yes", false, "Do not ask for a confirmation.")
	cmd.Flags().DurationVar(&i.timeout, "timeout", 5*time.Minute, "How long to wait until the Tenant is Ready.")
	return cmd
}

func (i *importer) run(ctx context.Context, args []string) error {
	i.name = strings.TrimPrefix(args[0], "tenant/")
	i.database = cmp.Or(i.database, i.name)
	config, err := objects.Get(ctx, i.kube, objects.PostgreSQLConfig, "", i.configName)
	if err != nil {
		return err
	}
	entry := adoption{config: config, field: "database", name: i.database, to: i.namespace + "/" + i.name}
	entry.from.UID = postgresql.Unregistered // No Kubernetes object has owned the database.
	if err := i.inspect(ctx, config); err != nil {
		return err
	}
	if !i.facts.Unregistered() {
		// The registry is the provider's table of owners. An interrupted import leaves a row there.
		row := i.facts.DatabaseRow
		if resumesImport := row.Owner.Key() == entry.to && row.State != postgresql.StateRetained; !resumesImport {
			return fmt.Errorf("database %q is already registered for %s: if that object was deleted, create a Tenant and run kubectl terdut adopt",
				i.database, row.Owner.Key())
		}
	}
	i.printInventory()
	if len(i.check.Problems) > 0 {
		i.comment("\nThe database cannot be imported yet:\n- %s\nSee %s", strings.Join(i.check.Problems, "\n- "), reasons.Page("platform/migrate.md#what-is-refused"))
		return exit(exitProblem)
	}
	i.printEffects()
	i.comment("\n%s needs this entry in spec.adoptions until the Tenant is Ready:\n- {database: %q, from: %s, to: %s}",
		config.Title(), i.database, entry.from.UID, entry.to)
	if err := i.printManifest(i.manifest()); err != nil {
		return err
	}
	if i.dryRun {
		return nil
	}
	if !i.confirmed {
		i.printf("\nType yes to import the database: ")
		if i.readLine(ctx) != "yes" {
			return errors.New("not confirmed, nothing was changed")
		}
	}
	return i.apply(ctx, entry)
}

// inspect reads the server with the login of the user.
func (i *importer) inspect(ctx context.Context, config *objects.Object) error {
	credentials := objects.Field[postgresqlv1alpha1.ClusterProviderConfig](config).Spec.Credentials
	secret := &corev1.Secret{}
	if err := i.kube.Get(ctx, client.ObjectKey{Namespace: credentials.SecretRef.Namespace, Name: credentials.SecretRef.Name}, secret); err != nil {
		return fmt.Errorf("cannot read the name of the management role: %w", err)
	}
	manager := strings.TrimSpace(string(secret.Data[credentials.UsernameKey])) // The role with which the provider logs in.
	server, err := retained.Postgres(ctx, i.kube, i.configName)
	if err != nil {
		return err
	}
	defer server.Close()
	if i.check, err = server.CheckImport(ctx, i.database, manager); err != nil {
		return err
	}
	if i.facts, err = server.Observe(ctx, postgresql.Names{Database: i.database, Role: i.check.Owner}); err != nil {
		return err
	}
	if i.facts.Database == nil || i.facts.Role == nil {
		return fmt.Errorf("database %q or its owner has just been dropped", i.database)
	}
	i.inventory, err = server.Inventory(ctx, i.database, manager)
	return err
}

// comment prints text as a YAML comment, so that the output of --dry-run is a manifest.
func (i *importer) comment(format string, args ...any) {
	for line := range strings.Lines(controlCharacters.ReplaceAllString(fmt.Sprintf(format, args...), " ")) {
		i.printf("%s\n", strings.TrimSpace("# "+line))
	}
}

func (i *importer) printInventory() {
	i.comment("Database %q belongs to role %q.", i.database, i.check.Owner)
	i.comment("Connection limits (-1 is none): %d for the role, %d for the database.", i.facts.Role.ConnectionLimit, i.facts.Database.ConnectionLimit)
	i.comment("Extensions: %s", strings.Join(slices.Sorted(maps.Keys(i.inventory.Extensions)), ", "))
	var rows [][]cell
	for _, r := range i.inventory.Roles {
		rows = append(rows, []cell{
			{"role", r.Name}, {"connects", r.Connects}, {"owned objects", fmt.Sprint(r.Objects)}, {"sessions", fmt.Sprint(r.Sessions)},
			{"clients", strings.Join(r.Clients, ", ")},
		})
	}
	table := &strings.Builder{}
	printTable(table, rows)
	i.comment("\n%s", table)
}

func (i *importer) printEffects() {
	owner := i.check.Owner
	i.comment("\nPasswords, privileges, settings and limits stay as they are. The connectRoles of the provider config get CONNECT.")
	switch {
	case !i.facts.Role.Login:
		i.comment("- Role %q gets LOGIN and a new password for the Secret.", owner)
	case i.passwordFrom != "":
		i.comment("- The Secret gets the user name %q and the password in %s, after a login with them.", owner, i.passwordFrom)
	default:
		i.comment("- The Secret gets the new login %q, which acts as the owner. pg_hba.conf and poolers must accept it.", dbname.SecondLogin(owner))
	}
	if slices.ContainsFunc(i.inventory.Roles, func(r postgresql.RoleUse) bool { return r.Name != owner && r.Objects > 0 }) {
		i.comment("- Objects of other roles keep their owners. Additional logins of the Tenant get no privileges on them.")
	}
	if slices.Contains(i.facts.Database.PublicPrivileges, "CONNECT") {
		i.comment("- PUBLIC keeps CONNECT, so the roles of other Tenants can connect too. See %s", reasons.Page("platform/migrate.md#what-stays"))
	}
	if others := i.inventory.OtherDatabases; len(others) > 0 {
		i.comment("- The owner also uses the databases %q. The Secret gives the same access, and the old password ends there too.", others)
	}
}

// manifest returns the Tenant that matches the database.
func (i *importer) manifest() *unstructured.Unstructured {
	options := map[string]any{"revokeOldPassword": false}
	if secret, key, _ := strings.Cut(i.passwordFrom, "/"); i.passwordFrom != "" {
		options = map[string]any{"passwordFrom": map[string]any{"name": secret, "key": cmp.Or(key, "password")}}
	}
	spec := map[string]any{
		"instanceRef": map[string]any{"name": i.configName}, "database": i.database, "owner": i.check.Owner,
		"connectionLimit": int64(i.facts.Role.ConnectionLimit), "deletionPolicy": "Retain", "import": options,
	}
	var extensions []any
	for _, name := range slices.Sorted(maps.Keys(i.inventory.Extensions)) {
		if name != "plpgsql" { // Every database has it.
			extensions = append(extensions, map[string]any{"name": name, "schema": i.inventory.Extensions[name].Schema})
			spec["extensions"] = extensions
		}
	}
	u := newManifest(v1alpha1.TenantGroupVersionKind, i.name, spec)
	u.SetNamespace(i.namespace)
	return u
}

// apply creates the Tenant, and allows the import until the Tenant is Ready.
func (i *importer) apply(ctx context.Context, entry adoption) error {
	if err := i.ensureTenant(ctx); err != nil {
		return err
	}
	if err := i.addAdoption(ctx, entry); err != nil {
		return err
	}
	i.printf("\nAllowed %s. Waiting for the Tenant.\n", entry)
	tenant, err := i.waitFor(ctx, v1alpha1.TenantGroupVersionKind, i.namespace, i.name, i.timeout, func(o *objects.Object) (bool, error) {
		return o.IsReady() || o.Text("status", "phase") == string(v1alpha1.PhaseFailed), nil
	})
	const howToContinue = "The provider config still allows the import. To continue, run the command again"
	if err != nil && !errors.Is(err, errTimeout) {
		return fmt.Errorf("%w. %s", err, howToContinue)
	}
	if !tenant.IsReady() {
		i.printf("\n%s\n%s.\n", diagnosis.Explain(ctx, i.kube, tenant, i.Now()), howToContinue)
		return exit(exitProblem)
	}
	if _, err := i.removeAdoption(ctx, entry); err != nil {
		return err
	}
	i.printf("%s is Ready. Switch your applications to Secret %q.\n", tenant.Title(), tenant.Text("status", "secretRef", "name"))
	if i.passwordFrom == "" {
		i.printf("When kubectl terdut status shows no user of the old password, end it:\n  kubectl -n %s patch tenant %s --type merge -p '%s'\n",
			i.namespace, i.name, `{"spec":{"import":{"revokeOldPassword":true}}}`)
	}
	return nil
}

// ensureTenant creates the Tenant. One that exists, for example from GitOps, must match the plan.
func (i *importer) ensureTenant(ctx context.Context) error {
	if err := i.kube.Create(ctx, i.manifest()); client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("cannot create the Tenant: %w", err)
	}
	tenant, err := objects.Get(ctx, i.kube, v1alpha1.TenantGroupVersionKind, i.namespace, i.name)
	if err != nil {
		return err
	}
	got := objects.Field[v1alpha1.TenantSpec](tenant, "spec")
	want := objects.Field[v1alpha1.TenantSpec](&objects.Object{Unstructured: i.manifest()}, "spec")
	sameDatabase := got.InstanceRef == want.InstanceRef && ptr.Deref(got.Database, dbname.Default(i.namespace, i.name)) == i.database
	sameOptions := reflect.DeepEqual(got.Import, want.Import) && ptr.Equal(got.ConnectionLimit, want.ConnectionLimit)
	validWithoutOptions := got.Import == nil && i.passwordFrom == "" // Only --password-from requires spec.import.
	if !sameDatabase || got.DeletionPolicy != want.DeletionPolicy || (!sameOptions && !validWithoutOptions) {
		return fmt.Errorf("%s exists and differs from the plan: give it the spec above, or choose another name", tenant.Title())
	}
	return nil
}
