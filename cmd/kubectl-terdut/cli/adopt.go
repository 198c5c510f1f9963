package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/diagnosis"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

// adopt returns the command that gives a new object the database or KV secret that was kept when
// another object was deleted. The provider reports Conflict until the provider config has an entry
// for it in spec.adoptions. The command verifies that the previous owner is gone, adds the entries,
// waits until the object is Ready, and removes them.
func (c *command) adopt() *cobra.Command {
	var dryRun bool
	var fromFlag, server string
	var timeout time.Duration
	adopt := &cobra.Command{
		Use:   "adopt {KIND/NAME | --server=CONFIG}",
		Short: "Give an object the data that a deleted object left behind, or accept an upgraded server",
		Long: "Give a Tenant or SecretContract with the reason Conflict the database, role and KV secret that a deleted object left behind.\n\n" +
			"The command adds entries to spec.adoptions of the provider configs, waits until the object is Ready, and removes them.\n" +
			"It refuses data whose owner still exists. Data of an owner with another name or namespace needs the flag --from.\n" +
			"With --server, it accepts all databases and roles of a PostgreSQL server after pg_upgrade or a restore from a dump.\n" +
			"You need the permission to update the provider configs.\n\n" +
			"Exit codes: 0 the object is Ready with the data, 1 it is not Ready, 2 the command failed.",
		Example: "  kubectl terdut adopt -n shop tenant/orders\n  kubectl terdut adopt -n shop tenant/orders --dry-run\n  kubectl terdut adopt --server=default",
		Args: func(cmd *cobra.Command, args []string) error {
			if server != "" {
				return cobra.ExactArgs(0)(cmd, args)
			}
			return cobra.ExactArgs(1)(cmd, args)
		},
		ValidArgsFunction: c.complete(1, objects.Composites()...),
		RunE: c.connected(func(ctx context.Context, args []string) error {
			if server != "" {
				return c.adoptServer(ctx, server, dryRun, timeout)
			}
			o, err := objects.Find(ctx, c.kube, c.namespace, args[0])
			if err != nil {
				return err
			}
			if dryRun {
				return c.printAdoptions(ctx, o, fromFlag)
			}
			return c.handOver(ctx, o, fromFlag, timeout)
		}),
	}
	adopt.Flags().BoolVar(&dryRun, "dry-run", false, "Print the entries for the provider configs, for example for GitOps, and change nothing.")
	adopt.Flags().StringVar(&fromFlag, "from", "", "The deleted owner of the data, as NAMESPACE/NAME, if it had another name than the object.")
	adopt.Flags().StringVar(&server, "server", "", "Name of the ClusterProviderConfig whose PostgreSQL server was upgraded or restored.")
	adopt.Flags().DurationVar(&timeout, "timeout", 5*time.Minute, "How long to wait until the object is Ready. The entries stay if it is not.")
	return adopt
}

// An adoption is an entry in spec.adoptions of a provider config. It allows a new object to take
// over the database or KV secret of a deleted one.
type adoption struct {
	config *objects.Object
	// field is the key that names the external resource, "database" or "path". name is its value.
	field, name string
	from        commonv1alpha1.RecordedOwner // The previous owner, as the provider recorded it on the server.
	to          string                       // NAMESPACE/NAME of the new owner.
}

// newAdoption returns the adoption that gives the external resource of a managed resource to an object.
func (c *command) newAdoption(ctx context.Context, o, mg *objects.Object) (adoption, error) {
	config, err := mg.Config(ctx, c.kube)
	field, ownerPath := "path", []string{"status", "atProvider", "recordedOwner"}
	if mg.GetKind() == postgresqlv1alpha1.PGDatabaseKind {
		field, ownerPath = "database", []string{"status", "atProvider", "registry", "recordedOwner"}
	}
	from := objects.Field[commonv1alpha1.RecordedOwner](mg, ownerPath...)
	return adoption{config: config, field: field, name: externalName(mg), from: from, to: o.GetNamespace() + "/" + o.GetName()}, err
}

func (a adoption) String() string {
	return fmt.Sprintf("%s %q in %s", a.field, a.name, a.config.Title())
}

func (a adoption) previousOwner() string { return a.from.Namespace + "/" + a.from.Name }

func (a adoption) entry() map[string]any {
	return map[string]any{a.field: a.name, "from": a.from.UID, "to": a.to}
}

func (a adoption) sameResource(entry map[string]any) bool { return entry[a.field] == a.name }

// adoptable returns the managed resources whose external resources can be handed over.
func adoptable(o *objects.Object) []*objects.Object {
	return slices.Concat(o.All(postgresqlv1alpha1.PGDatabaseKind), o.All(openbaov1alpha1.BaoSecretKind))
}

// externalName returns the name of the database, or the path of the KV secret with its mount.
func externalName(o *objects.Object) string {
	if o.GetKind() == openbaov1alpha1.BaoSecretKind {
		return o.Text("status", "atProvider", "mount") + "/" + o.Text("status", "atProvider", "path")
	}
	return cmp.Or(o.Text("spec", "forProvider", "database"), o.GetAnnotations()["crossplane.io/external-name"], o.GetName())
}

// handOver adds the adoptions that the object needs, until it is Ready. This takes several rounds:
// the KV secrets of a Tenant report their conflicts only after its database was adopted.
func (c *command) handOver(ctx context.Context, o *objects.Object, fromFlag string, timeout time.Duration) error {
	var added []adoption
	o, err := c.waitFor(ctx, o.GroupVersionKind(), o.GetNamespace(), o.GetName(), timeout, func(o *objects.Object) (bool, error) {
		if o.IsReady() {
			return true, nil
		}
		needed, err := c.neededAdoptions(ctx, o, fromFlag)
		if err != nil {
			return false, err
		}
		for _, a := range needed {
			if slices.ContainsFunc(added, func(b adoption) bool { return b.field == a.field && b.name == a.name }) {
				continue
			}
			if err := c.addAdoption(ctx, a); err != nil {
				return false, err
			}
			c.printf("Allowed %s.\n", a)
			added = append(added, a)
		}
		if len(added) == 0 {
			return false, fmt.Errorf("%s has no conflict with retained data: run kubectl terdut explain", o.Title())
		}
		return false, nil
	})
	switch {
	case errors.Is(err, errTimeout):
		c.printf("\n%s", diagnosis.Explain(ctx, c.kube, o, c.Now()))
		return exit(exitProblem)
	case ctx.Err() != nil:
		return errors.New("interrupted: the provider configs still have the entries. To continue, run the command again")
	case err != nil:
		return err
	}
	return c.removeAdoptions(ctx, o)
}

// removeAdoptions removes all entries for an object, also those of an interrupted run.
func (c *command) removeAdoptions(ctx context.Context, o *objects.Object) error {
	state := "is Ready already"
	for _, mg := range adoptable(o) {
		a, err := c.newAdoption(ctx, o, mg)
		if err != nil {
			return err
		}
		if found, err := c.removeAdoption(ctx, a); err != nil {
			return err
		} else if found {
			state = "is Ready with the retained data. The entries were removed from the provider configs again"
		}
	}
	c.printf("%s %s.\n", o.Title(), state)
	return nil
}

// neededAdoptions returns the adoptions for the object's current conflicts. A user could ask for
// any retained database by choosing its name. So the previous owner must have the object's
// namespace and name, unless the administrator passes it with --from.
func (c *command) neededAdoptions(ctx context.Context, o *objects.Object, fromFlag string) ([]adoption, error) {
	if !o.IsComposite() && metav1.GetControllerOf(o) != nil {
		return nil, fmt.Errorf("%s belongs to %s: name that object", o.Title(), metav1.GetControllerOf(o).Name)
	}
	var out []adoption
	for _, mg := range adoptable(o) {
		if mg.Condition(objects.Ready).Reason != v1alpha1.ReasonConflict {
			continue
		}
		a, err := c.newAdoption(ctx, o, mg)
		if err != nil {
			return nil, err
		}
		if err := c.verifyOwnerDeleted(ctx, mg, a); err != nil {
			return nil, fmt.Errorf("cannot hand over %s: %w", a, err)
		}
		if owner := a.previousOwner(); owner != a.to && owner != fromFlag {
			return nil, fmt.Errorf("%s has the data of %s, which is another object. If the users of %s may have this data, add --from=%s", a, owner, o.Title(), owner)
		}
		out = append(out, a)
	}
	return out, nil
}

// verifyOwnerDeleted returns an error if the previous owner of the data still exists, or if that is
// unknown. It searches for the owner itself, and then for a managed resource that still manages the
// data. The second search also finds owners that are composite resources of other products.
func (c *command) verifyOwnerDeleted(ctx context.Context, mg *objects.Object, a adoption) error {
	switch {
	case a.from.UID == "":
		return fmt.Errorf("no deleted owner is recorded for it. %s reports: %s", mg.Title(), mg.Condition(objects.Ready).Message)
	case a.from.OtherCluster:
		return fmt.Errorf("it belongs to %s in another cluster, where it can be in use. If you have moved the objects of that cluster to this one, see %s",
			a.previousOwner(), reasons.Page("operations/restore.md#restored-servers"))
	}
	named, namedErr := objects.CompositesNamed(ctx, c.kube, a.from.Namespace, a.from.Name)
	managed, managedErr := objects.List(ctx, c.kube, mg.GroupVersionKind(), client.InNamespace(a.from.Namespace))
	if err := cmp.Or(namedErr, managedErr); err != nil {
		return fmt.Errorf("cannot verify that its owner %s was deleted: %w", a.previousOwner(), err)
	}
	for _, o := range named {
		if string(o.GetUID()) == a.from.UID {
			return fmt.Errorf("its owner %s still exists. Give the new object another name", o.Title())
		}
	}
	for _, o := range managed {
		sameData := o.Text("spec", "providerConfigRef", "name") == a.config.GetName() && externalName(o) == a.name
		inConflict := o.Condition(objects.Ready).Reason == v1alpha1.ReasonConflict // It wants the data, but does not manage it.
		if o.GetUID() != mg.GetUID() && sameData && !inConflict {
			return fmt.Errorf("%s still manages it for %s. Give the new object another name", o.Title(), a.previousOwner())
		}
	}
	return nil
}

// addAdoption adds an entry to the provider config. It replaces those for the same external resource.
func (c *command) addAdoption(ctx context.Context, a adoption) error {
	_, err := c.replaceAdoptions(ctx, a.config, a.sameResource, a.entry())
	return err
}

// removeAdoption removes the entries with the same external resource and new owner from the
// provider config. It reports whether there were any.
func (c *command) removeAdoption(ctx context.Context, a adoption) (found bool, err error) {
	return c.replaceAdoptions(ctx, a.config, func(entry map[string]any) bool { return a.sameResource(entry) && entry["to"] == a.to })
}

// replaceAdoptions removes the matching entries from spec.adoptions of a provider config, and appends
// new ones. It reports whether an entry matched.
func (c *command) replaceAdoptions(ctx context.Context, config *objects.Object, matches func(map[string]any) bool, with ...any) (found bool, err error) {
	err = retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		current, err := config.Reload(ctx, c.kube)
		if err != nil {
			return err
		}
		entries, _, _ := unstructured.NestedSlice(current.Object, "spec", "adoptions")
		kept := slices.DeleteFunc(entries, func(entry any) bool { return matches(entry.(map[string]any)) })
		found = len(kept) < len(entries)
		if !found && len(with) == 0 {
			return nil
		}
		if err := unstructured.SetNestedSlice(current.Object, append(kept, with...), "spec", "adoptions"); err != nil {
			return err
		}
		return c.kube.Update(ctx, current.Unstructured)
	})
	if err != nil {
		return false, fmt.Errorf("cannot update spec.adoptions of %s: %w", config.Title(), err)
	}
	return found, nil
}

// printAdoptions prints a manifest with the entries for each provider config.
func (c *command) printAdoptions(ctx context.Context, o *objects.Object, fromFlag string) error {
	all, err := c.neededAdoptions(ctx, o, fromFlag)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return errors.New("there is no conflict with retained data: run kubectl terdut explain")
	}
	if all, err = c.withFutureAdoptions(ctx, o, all); err != nil {
		return err
	}
	// All "database" entries go to one provider config, and all "path" entries to another.
	configs, entries := map[string]*objects.Object{}, map[string][]any{}
	for _, a := range all {
		configs[a.field], entries[a.field] = a.config, append(entries[a.field], a.entry())
	}
	for _, field := range slices.Sorted(maps.Keys(configs)) {
		u := newManifest(configs[field].GroupVersionKind(), configs[field].GetName(), map[string]any{"adoptions": entries[field]})
		u.SetNamespace(configs[field].GetNamespace())
		err = cmp.Or(err, c.printManifest(u))
	}
	return err
}

// withFutureAdoptions adds the adoptions for the BaoSecrets that a Tenant composes only after its
// database was adopted. An entry for a KV secret that does not exist has no effect.
func (c *command) withFutureAdoptions(ctx context.Context, o *objects.Object, all []adoption) ([]adoption, error) {
	// The paths contain the Tenant's name, so they conflict only if the previous owner had that name.
	i := slices.IndexFunc(all, func(a adoption) bool { return a.previousOwner() == a.to })
	if i < 0 || o.GetKind() != v1alpha1.TenantGroupVersionKind.Kind {
		return all, nil
	}
	previous, newOwner := all[i].from, all[i].to
	config, err := objects.Get(ctx, c.kube, objects.OpenBaoConfig, "", o.Text("spec", "baoRef", "name"))
	if err != nil {
		return nil, err
	}
	tenantPath := config.Text("spec", "mount") + "/tenants/" + newOwner
	paths := []string{tenantPath}
	for _, login := range loginNames(o) {
		paths = append(paths, tenantPath+"/"+login)
	}
	for _, path := range paths {
		if !slices.ContainsFunc(o.All(openbaov1alpha1.BaoSecretKind), func(s *objects.Object) bool { return externalName(s) == path }) {
			all = append(all, adoption{config: config, field: "path", name: path, from: previous, to: newOwner})
		}
	}
	return all, nil
}

// adoptServer runs adopt --server. After pg_upgrade or a restore from a dump, databases and roles have
// new identities, and the ClusterProviderConfig reports that in status.server.change. An entry in
// spec.adoptions accepts the change. It is removed once the provider has stored that on the server.
func (c *command) adoptServer(ctx context.Context, name string, dryRun bool, timeout time.Duration) error {
	c.notef("Waiting for the provider, which checks the server every minute.")
	changed := func(o *objects.Object) (bool, error) { return serverStatus(o).Change != nil, nil }
	config, err := c.waitFor(ctx, objects.PostgreSQLConfig, "", name, min(timeout, postgresql.HeartbeatInterval*3/2), changed)
	if errors.Is(err, errTimeout) {
		return fmt.Errorf("the ClusterProviderConfig %q reports no change to accept: run kubectl terdut doctor", name)
	}
	if err != nil {
		return err
	}
	change := serverStatus(config).Change
	entry := map[string]any{"from": change.From}
	if dryRun {
		return c.printManifest(newManifest(objects.PostgreSQLConfig, name, map[string]any{"adoptions": []any{entry}}))
	}
	sameChange := func(e map[string]any) bool { return e["from"] == change.From }
	if _, err := c.replaceAdoptions(ctx, config, sameChange, entry); err != nil {
		return err
	}
	accepted := func(o *objects.Object) (bool, error) { return serverStatus(o).Change == nil && o.IsReady(), nil }
	config, err = c.waitFor(ctx, objects.PostgreSQLConfig, "", name, timeout, accepted)
	if errors.Is(err, errTimeout) {
		return fmt.Errorf("the ClusterProviderConfig %q has not accepted the change yet: run kubectl terdut doctor", name)
	}
	if err != nil {
		return err
	}
	c.printf("Accepted %d databases and %d roles on PostgreSQL %s.\n", change.Databases, change.Roles, serverStatus(config).ServerVersion)
	_, err = c.replaceAdoptions(ctx, config, sameChange) // Without a replacement, this removes the entry.
	return err
}

func serverStatus(config *objects.Object) postgresqlv1alpha1.ServerObservation {
	return objects.Field[postgresqlv1alpha1.ServerObservation](config, "status", "server")
}
