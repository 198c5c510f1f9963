package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/retained"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

// The commands retained and purge list and delete the databases, roles, KV secrets and keys that
// were kept when their owning object was deleted.

const loginHelp = `Databases and KV secrets are read with your own logins. Address and CA are those of the ClusterProviderConfigs. If you connect in another
way, for example through a forwarded port, set the other variables, which have the same meaning as for psql and bao:

  PostgreSQL  PGUSER, PGPASSWORD, and PGHOST, PGHOSTADDR, PGPORT, PGSSLMODE, PGSSLROOTCERT
  OpenBao     BAO_TOKEN, and BAO_ADDR, BAO_CACERT, BAO_NAMESPACE`

// addFinderFlags adds the flags that select where retained data is.
func addFinderFlags(cmd *cobra.Command, f *retained.Finder) *cobra.Command {
	cmd.Flags().StringVar(&f.Config, "config", "default", "Name of the ClusterProviderConfigs of PostgreSQL and OpenBao.")
	cmd.Flags().StringVar(&f.ProviderNamespace, "provider-namespace", defaultProviderNamespace,
		"Namespace of the provider, which has its keys for on-call servers.")
	return cmd
}

func (c *command) retained() *cobra.Command {
	f := &retained.Finder{Out: c.Out, ErrOut: c.ErrOut}
	cmd := &cobra.Command{
		Use:   "retained",
		Short: "List databases, KV secrets and keys that deleted objects left behind",
		Long: "List the databases, KV secrets and keys for on-call servers that deleted objects left behind, with their size and age.\n" +
			"This includes data whose object disappeared while the server did not answer, or in another way.\n\n" + loginHelp +
			"\n\nExit codes: 0 the list is complete, 1 it is not, 2 the command failed.",
		Example: "  PGUSER=postgres PGPASSWORD=... BAO_TOKEN=... kubectl terdut retained",
		Args:    cobra.NoArgs,
		RunE: c.connected(func(ctx context.Context, _ []string) error {
			f.Kube = c.kube
			found, err := f.List(ctx)
			if err != nil {
				return err
			}
			return c.printAndExit(found, f.Incomplete, func() {
				c.printRetained(found)
				if len(found) == 0 && !f.Incomplete {
					c.printf("Nothing is retained.\n")
				}
			})
		}),
	}
	return c.withOutput(addFinderFlags(cmd, f))
}

func (c *command) printRetained(items []retained.Item) {
	var rows [][]cell
	for _, item := range items {
		var age, size string
		if !item.Since.IsZero() {
			age = duration.HumanDuration(c.Now().Sub(item.Since.Time))
		}
		if item.Bytes != nil {
			size = humanBytes(*item.Bytes)
		}
		rows = append(rows, []cell{{"kind", item.Kind}, {"name", item.Name}, {"owner", item.Owner}, {"age", age}, {"size", size}})
	}
	printTable(c.Out, rows)
}

func (c *command) purge() *cobra.Command {
	finder, confirmation := &retained.Finder{Out: c.Out, ErrOut: c.ErrOut}, ""
	purge := &cobra.Command{
		Use:   "purge OWNER|NAME",
		Short: "Delete what a deleted object left behind, after a confirmation",
		Long: "Delete what a deleted object left behind: everything of an OWNER, or the one with a NAME, both as in kubectl terdut retained. A database is\n" +
			"deleted with its role. You need a backup to restore it.\n\n" +
			"The command lists the data first, and deletes it after you have typed the argument again. It never deletes data of objects that exist,\n" +
			"data that the provider has not marked as retained, an imported database, or a database with open sessions.\n\n" + loginHelp,
		Example: "  kubectl terdut purge shop/orders",
		Args:    cobra.ExactArgs(1),
		RunE:    c.connected(func(ctx context.Context, args []string) error { return c.runPurge(ctx, finder, args[0], confirmation) }),
	}
	purge.Flags().StringVar(&confirmation, "confirm", "", "The argument again, instead of typing it. For scripts.")
	return addFinderFlags(purge, finder)
}

// runPurge deletes all items of an owner (NAMESPACE/NAME), or the item with the given name.
func (c *command) runPurge(ctx context.Context, finder *retained.Finder, ownerOrName, confirmation string) error {
	finder.Kube = c.kube
	all, err := finder.List(ctx)
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(item retained.Item) bool { return item.Owner != ownerOrName && item.Name != ownerOrName })
	if len(all) == 0 {
		return fmt.Errorf("nothing with the owner or name %q is retained: see kubectl terdut retained", ownerOrName)
	}
	c.printRetained(all)
	var owners []string
	for _, item := range all {
		if item.Remove == nil {
			return fmt.Errorf("nothing was deleted: %s is not marked as retained, because its object disappeared while the server did not answer, "+
				"or in another way. To delete it, see %s", item, reasons.Page("kubectl.md#delete-it"))
		}
		owners = append(owners, item.Owner)
	}
	if err := c.warnIfRecreated(ctx, slices.Compact(slices.Sorted(slices.Values(owners)))); err != nil {
		return err
	}
	if confirmation == "" {
		c.printf("\nThis deletes the data above permanently. Type %s to confirm: ", ownerOrName)
		confirmation = c.readLine(ctx)
	}
	if confirmation != ownerOrName {
		return errors.New("not confirmed, nothing was deleted")
	}
	purgesOwner := slices.Contains(owners, ownerOrName)
	dataRemains := purgesOwner && finder.Incomplete // The owner may have more data on a server that List skipped.
	for _, item := range all {
		roleKept, err := item.Remove(ctx)
		if err != nil {
			return fmt.Errorf("cannot delete %s: %w", item, err)
		}
		dataRemains = dataRemains || roleKept
		// Removing a database also drops its role, unless that is needed elsewhere. The database is gone in both cases.
		if itemKept := roleKept && item.Kind == retained.KindRole; !itemKept {
			c.printf("Deleted %s.\n", item)
		}
	}
	if dataRemains {
		return exit(exitProblem)
	}
	return nil
}

// warnIfRecreated prints the objects that have the namespace and name of a deleted owner.
func (c *command) warnIfRecreated(ctx context.Context, owners []string) error {
	for _, owner := range owners {
		namespace, ownerName, _ := strings.Cut(owner, "/")
		recreated, err := objects.CompositesNamed(ctx, c.kube, namespace, ownerName)
		if err != nil {
			return fmt.Errorf("cannot check whether %s exists again: %w", owner, err)
		}
		for _, o := range recreated {
			c.printf("\n%s exists again, and may need this data.\n", o.Title())
		}
	}
	return nil
}

// readLine returns a line of the input. It is empty without input, and after Ctrl-C.
func (c *command) readLine(ctx context.Context) string {
	answer := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(c.In).ReadString('\n')
		answer <- strings.TrimSpace(line)
	}()
	select {
	case line := <-answer:
		return line
	case <-ctx.Done(): // This does not end the read.
		return ""
	}
}
