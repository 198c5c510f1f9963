package cli

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"text/tabwriter"
	"unicode"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/retained"
)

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
			err = c.print(found, func() {
				if len(found) > 0 {
					c.printRetained(found)
				} else if !f.Incomplete {
					c.printf("Nothing is retained.\n")
				}
			})
			return cmp.Or(err, problemIf(f.Incomplete))
		}),
	}
	return c.withOutput(addFinderFlags(cmd, f))
}

func (c *command) printRetained(all []retained.Item) {
	w := tabwriter.NewWriter(c.Out, 0, 0, 3, ' ', 0)
	_, _ = fmt.Fprintln(w, "KIND\tNAME\tOWNER\tAGE\tSIZE")
	for _, item := range all {
		age, size := "-", "-"
		if !item.Since.IsZero() {
			age = duration.HumanDuration(c.Now().Sub(item.Since.Time))
		}
		if item.Bytes != nil {
			size = humanBytes(*item.Bytes)
		}
		_, _ = fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", item.Kind, printable(item.Name), item.Owner, age, size)
	}
	_ = w.Flush()
}

// printable quotes a name that could change other lines of the terminal. Users can choose the names
// of databases, with almost all characters.
func printable(name string) string {
	if strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return strconv.Quote(name)
	}
	return name
}

// humanBytes returns a size such as 12Mi.
func humanBytes(n int64) string {
	for _, unit := range []string{"", "Ki", "Mi"} {
		if n < 10*1024 {
			return strconv.FormatInt(n, 10) + unit
		}
		n /= 1024
	}
	return fmt.Sprintf("%dGi", n)
}
