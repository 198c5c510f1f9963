package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/diagnosis"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
)

func (c *command) explain() *cobra.Command {
	all := false
	explain := &cobra.Command{
		Use:   "explain [KIND/NAME]",
		Short: "Say what is wrong with an object, who is affected, and what to do next",
		Long: "Say what is wrong with an object, whether applications are affected, and what to do next.\n\n" +
			"The object can be a Tenant, TerdutServer, TerdutTeam or SecretContract, a managed resource, or a provider config. Without an\n" +
			"argument, the command explains all Tenants, TerdutServers, TerdutTeams and SecretContracts of the namespace that are not Ready.\n\n" +
			"Exit codes: 0 everything is Ready, 1 something is not Ready, 2 the command failed.",
		Example: "  kubectl terdut explain -n shop tenant/orders\n  kubectl terdut explain -n shop\n  kubectl terdut explain " +
			"clusterproviderconfig.postgresql/default",
		Args:              cobra.MaximumNArgs(2),
		ValidArgsFunction: c.complete(1, objects.Composites()...),
		RunE: c.connected(func(ctx context.Context, args []string) error {
			if len(args) > 0 {
				o, err := objects.Find(ctx, c.kube, c.namespace, strings.Join(args, "/"))
				if err != nil {
					return err
				}
				return c.printExplanations(ctx, o)
			}
			if all {
				c.namespace = ""
			}
			return c.explainAll(ctx)
		}),
	}
	explain.Flags().BoolVarP(&all, "all-namespaces", "A", false, "Without an argument, explain the objects of all namespaces.")
	return c.withOutput(explain)
}

// explainAll explains all composite resources that are not Ready, or are being deleted.
func (c *command) explainAll(ctx context.Context) error {
	listed, err := c.listComposites(ctx)
	if err != nil {
		return err
	}
	var found []*objects.Object
	for _, o := range slices.DeleteFunc(listed, func(o *objects.Object) bool { return o.IsReady() && o.GetDeletionTimestamp() == nil }) {
		if o, err = o.Reload(ctx, c.kube); err == nil { // Unlike List, this reads the composed resources.
			found = append(found, o)
		} else if !kerrors.IsNotFound(err) {
			return err
		}
	}
	return c.printExplanations(ctx, found...)
}

// listComposites returns the composite resources of all kinds that the user can list.
func (c *command) listComposites(ctx context.Context) (found []*objects.Object, _ error) {
	var skipped []error
	var forbidden []string
	for _, k := range objects.Composites() {
		listed, err := objects.List(ctx, c.kube, k.GroupVersionKind, client.InNamespace(c.namespace))
		switch {
		case kerrors.IsForbidden(err): // Many users have permissions for some kinds only.
			skipped, forbidden = append(skipped, err), append(forbidden, k.Kind)
		case meta.IsNoMatchError(err): // Some packages are optional.
			skipped = append(skipped, err)
		case err != nil:
			return nil, err
		}
		found = append(found, listed...)
	}
	if len(skipped) == len(objects.Composites()) {
		return nil, fmt.Errorf("cannot list any kind of provider-terdut: %w", skipped[0])
	}
	if len(forbidden) > 0 {
		c.notef("Not checked, because you have no permission to list them: %s", strings.Join(forbidden, ", "))
	}
	return found, nil
}

func (c *command) printExplanations(ctx context.Context, all ...*objects.Object) error {
	explanations := []*diagnosis.Explanation{}
	var texts []string
	for _, o := range all {
		x := diagnosis.Explain(ctx, c.kube, o, c.Now())
		explanations, texts = append(explanations, x), append(texts, x.String())
	}
	problemFound := slices.ContainsFunc(explanations, func(x *diagnosis.Explanation) bool { return x.Reason != "" })
	return c.printAndExit(explanations, problemFound, func() { c.printf("%s", cmp.Or(strings.Join(texts, "\n---\n\n"), "Everything is Ready.\n")) })
}
