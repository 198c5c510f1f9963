package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/internal/reasons"
)

func (c *command) purge() *cobra.Command {
	s, confirmed := selection{}, ""
	purge := &cobra.Command{
		Use:   "purge OWNER|NAME",
		Short: "Delete what a deleted object left behind, after a confirmation",
		Long: "Delete what a deleted object left behind: everything of an OWNER, or the one with a NAME, both as in kubectl terdut retained. A database is\n" +
			"deleted with its role. You need a backup to restore it.\n\n" +
			"The command lists the data first, and deletes it after you have typed the argument again. It never deletes data of objects that exist,\n" +
			"data that the provider has not marked as retained, or a database with open sessions.\n\n" + loginHelp,
		Example: "  kubectl terdut purge shop/orders",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			kube, _, err := c.connect()
			if err != nil {
				return err
			}
			all, err := c.leftovers(cmd.Context(), kube, s)
			if err != nil {
				return err
			}
			name := args[0]
			all = slices.DeleteFunc(all, func(l leftover) bool { return l.Owner != name && l.Name != name })
			if len(all) == 0 {
				return fmt.Errorf("nothing with the owner or name %q is retained: see kubectl terdut retained", name)
			}
			if err := c.printLeftovers(all); err != nil {
				return err
			}
			for _, l := range all {
				if l.remove == nil {
					return fmt.Errorf("nothing was deleted: %s %q is not marked as retained, because its object disappeared while the server did not answer, or in another way. "+
						"To delete it, see %s", strings.ToLower(l.Kind), l.Name, reasons.Page("kubectl.md#delete-it"))
				}
			}
			if err := c.warnSuccessors(cmd.Context(), kube, all); err != nil {
				return err
			}
			if confirmed == "" {
				_, _ = fmt.Fprintf(c.Out, "\nThis deletes the data above permanently. Type %s to confirm: ", name)
				answer := make(chan string, 1)
				go func() {
					line, _ := bufio.NewReader(c.In).ReadString('\n') // Without an answer, nothing is deleted.
					answer <- strings.TrimSpace(line)
				}()
				select {
				case confirmed = <-answer:
				case <-cmd.Context().Done(): // Ctrl-C does not end the read.
				}
			}
			if confirmed != name {
				return errors.New("not confirmed, nothing was deleted")
			}
			// Without a login, the owner can have left more behind.
			incomplete := c.incomplete && slices.ContainsFunc(all, func(l leftover) bool { return l.Owner == name })
			for _, l := range all {
				stays, err := l.remove(cmd.Context())
				if err != nil {
					return fmt.Errorf("cannot delete %s %q: %w", strings.ToLower(l.Kind), l.Name, err)
				}
				incomplete = incomplete || stays
				if stays && l.Kind == "Role" {
					continue
				}
				_, _ = fmt.Fprintf(c.Out, "Deleted %s %q.\n", strings.ToLower(l.Kind), l.Name)
			}
			if incomplete {
				return exit(exitProblem)
			}
			return nil
		},
	}
	s.addFlags(purge)
	purge.Flags().StringVar(&confirmed, "confirm", "", "The argument again, instead of typing it. For scripts.")
	return purge
}

// warnSuccessors names the objects that were created again, and may wait for the data of their
// predecessors.
func (c *command) warnSuccessors(ctx context.Context, kube client.Reader, all []leftover) error {
	owners := []string{}
	for _, l := range all {
		owners = append(owners, l.Owner)
	}
	slices.Sort(owners)
	for _, owner := range slices.Compact(owners) {
		namespace, name, _ := strings.Cut(owner, "/")
		for _, k := range composites() {
			o := &metav1.PartialObjectMetadata{}
			o.SetGroupVersionKind(k.GroupVersionKind)
			err := kube.Get(ctx, types.NamespacedName{Namespace: namespace, Name: name}, o)
			if err == nil {
				_, _ = fmt.Fprintf(c.Out, "\n%s %s exists again, and may need this data.\n", k.Kind, owner)
			} else if !kerrors.IsNotFound(err) && !meta.IsNoMatchError(err) {
				return fmt.Errorf("cannot check whether %s exists again: %w", owner, err)
			}
		}
	}
	return nil
}
