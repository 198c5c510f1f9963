package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

// adoptInterval is how often adopt checks the object.
const adoptInterval = 2 * time.Second

func (c *command) adopt() *cobra.Command {
	dryRun, timeout, from := false, 5*time.Minute, ""
	adopt := &cobra.Command{
		Use:   "adopt KIND/NAME",
		Short: "Give an object the data that a deleted object left behind",
		Long: "Give a Tenant or SecretContract with the reason Conflict the database, role and record that a deleted object left behind.\n\n" +
			"The command adds the administrator's consent to the provider configs, waits until the object is Ready, and removes the consent.\n" +
			"It refuses data whose owner still exists. Data of an owner with another name or namespace needs the flag --from. You need the right to update the provider configs.\n\n" +
			"Exit codes: 0 the object is Ready with the data, 1 it is not Ready, 2 the command failed.",
		Example: "  kubectl terdut adopt -n shop tenant/orders\n  kubectl terdut adopt -n shop tenant/orders --dry-run",
		Args:    cobra.ExactArgs(1),

		ValidArgsFunction: c.completeObjects,
		RunE: func(cmd *cobra.Command, args []string) error {
			kube, namespace, err := c.connect()
			if err != nil {
				return err
			}
			o, err := find(cmd.Context(), kube, namespace, args[0])
			if err != nil {
				return err
			}
			if dryRun {
				all, err := consents(cmd.Context(), kube, o, from)
				if err != nil {
					return err
				}
				if all, err = withRecords(cmd.Context(), kube, o, all); err != nil {
					return err
				}
				return c.printConsents(all)
			}
			return c.handOver(cmd.Context(), kube, o, from, timeout)
		},
	}
	adopt.Flags().BoolVar(&dryRun, "dry-run", false, "Print the entries for the provider configs, for example for GitOps, and change nothing.")
	adopt.Flags().StringVar(&from, "from", "", "The deleted owner of the data, as NAMESPACE/NAME, if it had another name than the object.")
	adopt.Flags().DurationVar(&timeout, "timeout", timeout, "How long to wait until the object is Ready. The consent stays if it is not.")
	return adopt
}

// A consent is an entry in spec.adoptions of a provider config.
type consent struct {
	config *object
	// key is the field that names the external resource, database or path.
	key   string
	entry map[string]any
	// owner is the namespace/name of the deleted owner.
	owner string
}

// adoptable returns the parts whose external resources can be handed over.
func adoptable(o *object) []*object {
	return slices.Concat(o.all(postgresqlv1alpha1.PGDatabaseKind), o.all(openbaov1alpha1.BaoSecretKind))
}

// isComplete reports whether the object is Ready, with all its additional logins. They need the
// consent for the database too.
func (o *object) isComplete() bool {
	logins := o.condition(v1alpha1.TypeLoginsReady)
	return o.isReady() && (logins.Type == "" || logins.Status == metav1.ConditionTrue)
}

// newConsent returns the consent that gives the external resource of a part to an object, without
// its previous owner.
func newConsent(ctx context.Context, kube client.Reader, o, part *object) (consent, error) {
	config, err := configOf(ctx, kube, part)
	key := "path"
	if part.GetKind() == postgresqlv1alpha1.PGDatabaseKind {
		key = "database"
	}
	return consent{config: config, key: key, entry: map[string]any{key: externalName(part), "to": o.GetNamespace() + "/" + o.GetName()}}, err
}

// String returns the external resource and the provider config.
func (c consent) String() string {
	return fmt.Sprintf("%s %q in %s", c.key, c.entry[c.key], c.config.title())
}

// handOver adds each consent that the object needs until it is Ready. The record of a Tenant is
// checked only after its database was adopted.
func (c *command) handOver(ctx context.Context, kube client.Client, o *object, from string, timeout time.Duration) error {
	var given []consent
	for deadline := time.Now().Add(timeout); !o.isComplete(); {
		needed, err := consents(ctx, kube, o, from)
		if err != nil {
			return err
		}
		added := false
		for _, n := range needed {
			if slices.ContainsFunc(given, func(g consent) bool { return g.String() == n.String() }) {
				continue // The provider has not processed it yet.
			}
			if _, err := updateAdoptions(ctx, kube, n, true); err != nil {
				return err
			}
			_, _ = fmt.Fprintf(c.Out, "Allowed %s.\n", n)
			given, added = append(given, n), true
		}
		switch {
		case len(given) == 0:
			return fmt.Errorf("%s has no conflict with retained data: run kubectl terdut explain", o.title())
		case !added && time.Now().After(deadline):
			_, _ = fmt.Fprintf(c.Out, "\n%s", c.explanation(ctx, kube, o).text(c.Now()))
			return exit(exitProblem)
		case !added:
			select {
			case <-ctx.Done():
				return errors.New("interrupted: the provider configs still have the entries. To continue, run the command again")
			case <-time.After(adoptInterval):
			}
		}
		if o, err = read(ctx, kube, o.GroupVersionKind(), client.ObjectKeyFromObject(o)); err != nil {
			return fmt.Errorf("cannot read the object again: %w", err)
		}
	}
	// An earlier run can have been interrupted, so the entries are not only those of this run.
	removed := false
	for _, part := range adoptable(o) {
		n, err := newConsent(ctx, kube, o, part)
		if err != nil {
			return err
		}
		changed, err := updateAdoptions(ctx, kube, n, false)
		if err != nil {
			return err
		}
		removed = removed || changed
	}
	if !removed {
		_, _ = fmt.Fprintf(c.Out, "%s is Ready already.\n", o.title())
		return nil
	}
	_, _ = fmt.Fprintf(c.Out, "%s is Ready with the retained data. The entries were removed from the provider configs again.\n", o.title())
	return nil
}

// consents returns what an administrator has to allow for the object's current conflicts. Users can
// choose names, and so the data of any deleted owner. They only get that of an earlier object with
// the same namespace and name, unless the administrator names another owner.
func consents(ctx context.Context, kube client.Reader, o *object, from string) ([]consent, error) {
	if !o.isComposite() && metav1.GetControllerOf(o) != nil {
		return nil, fmt.Errorf("%s belongs to %s: name that object", o.title(), metav1.GetControllerOf(o).Name)
	}
	var out []consent
	for _, part := range adoptable(o) {
		if part.condition(typeReady).Reason != v1alpha1.ReasonConflict {
			continue
		}
		n, err := newConsent(ctx, kube, o, part)
		if err != nil {
			return nil, err
		}
		owner := recordedOwner(part)
		name, uid := owner.Namespace+"/"+owner.Name, owner.UID
		if owner.OtherCluster {
			return nil, fmt.Errorf("cannot hand over %s: it belongs to %s in another cluster, where it can be in use. If you have moved the objects of that cluster to this one, see %s",
				n, name, reasons.Page("restore.md#restored-servers"))
		}
		if uid == "" {
			return nil, fmt.Errorf("cannot hand over %s, because no deleted owner is recorded for it. %s reports: %s", n, part.title(), part.condition(typeReady).Message)
		}
		if err := ownerDeleted(ctx, kube, part, name, types.UID(uid)); err != nil {
			return nil, fmt.Errorf("cannot hand over %s: %w", n, err)
		}
		if name != n.entry["to"] && name != from {
			return nil, fmt.Errorf("%s has the data of %s, which is another object. If the users of %s may have this data, add --from=%s", n, name, o.title(), name)
		}
		n.owner, n.entry["from"] = name, uid
		out = append(out, n)
	}
	return out, nil
}

// withRecords adds the consents for the records of a Tenant and its additional logins that have no
// BaoSecret yet. The Tenant creates the BaoSecrets only after its database was adopted. An entry for a
// record that does not exist has no effect.
func withRecords(ctx context.Context, kube client.Reader, o *object, all []consent) ([]consent, error) {
	to := o.GetNamespace() + "/" + o.GetName()
	i := slices.IndexFunc(all, func(n consent) bool { return n.owner == to })
	if i < 0 || o.GetKind() != v1alpha1.TenantGroupVersionKind.Kind {
		return all, nil // Records of an owner with another name have other paths.
	}
	name := o.text("spec", "baoRef", "name")
	config, err := read(ctx, kube, openbaov1alpha1.SchemeGroupVersion.WithKind("ClusterProviderConfig"), types.NamespacedName{Name: name})
	if err != nil {
		return nil, fmt.Errorf("cannot read ClusterProviderConfig %q of OpenBao: %w", name, err)
	}
	paths := []string{config.text("spec", "mount") + "/tenants/" + to}
	logins, _, _ := unstructured.NestedSlice(o.Object, "spec", "logins")
	for _, l := range logins {
		if login, ok := l.(map[string]any); ok {
			paths = append(paths, fmt.Sprintf("%s/%s", paths[0], login["name"]))
		}
	}
	for _, path := range paths {
		if !slices.ContainsFunc(o.all(openbaov1alpha1.BaoSecretKind), func(s *object) bool { return externalName(s) == path }) {
			all = append(all, consent{config: config, key: "path", entry: map[string]any{"path": path, "from": all[i].entry["from"], "to": to}})
		}
	}
	return all, nil
}

// externalName returns the name of the database, or the path of the record with its mount.
func externalName(o *object) string {
	if o.GetKind() == openbaov1alpha1.BaoSecretKind {
		return o.text("status", "atProvider", "mount") + "/" + o.text("status", "atProvider", "path")
	}
	return cmp.Or(o.text("spec", "forProvider", "database"), o.GetAnnotations()["crossplane.io/external-name"], o.GetName())
}

// ownerDeleted returns an error if the recorded owner of the data still exists, or if that is
// unknown. The owner can be a composite resource of any kind, so its managed resource counts too.
func ownerDeleted(ctx context.Context, kube client.Reader, part *object, owner string, uid types.UID) error {
	namespace, name, _ := strings.Cut(owner, "/")
	for _, k := range composites() {
		u := &unstructured.Unstructured{}
		u.SetGroupVersionKind(k.GroupVersionKind)
		err := kube.Get(ctx, types.NamespacedName{Namespace: namespace, Name: name}, u)
		if err != nil && !kerrors.IsNotFound(err) && !meta.IsNoMatchError(err) {
			return fmt.Errorf("cannot verify that its owner %s was deleted: %w", owner, err)
		}
		if err == nil && u.GetUID() == uid {
			return fmt.Errorf("its owner %s %s still exists. Give the new object another name", k.Kind, owner)
		}
	}
	l := &unstructured.UnstructuredList{}
	l.SetGroupVersionKind(part.GroupVersionKind())
	if err := kube.List(ctx, l, client.InNamespace(namespace)); err != nil {
		return fmt.Errorf("cannot verify that its owner %s was deleted: %w", owner, err)
	}
	for i := range l.Items {
		o, _ := newObject(&l.Items[i])
		sameServer := o.text("spec", "providerConfigRef", "name") == part.text("spec", "providerConfigRef", "name")
		if o.GetUID() != part.GetUID() && sameServer && externalName(o) == externalName(part) && o.condition(typeReady).Reason != v1alpha1.ReasonConflict {
			return fmt.Errorf("%s still manages it for %s. Give the new object another name", o.title(), owner)
		}
	}
	return nil
}

// updateAdoptions adds a consent to its provider config, or removes it. It reports whether the
// provider config had an entry for the same external resource and object.
func updateAdoptions(ctx context.Context, kube client.Client, n consent, add bool) (found bool, err error) {
	err = retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		u := &unstructured.Unstructured{}
		u.SetGroupVersionKind(n.config.GroupVersionKind())
		if err := kube.Get(ctx, client.ObjectKeyFromObject(n.config), u); err != nil {
			return err
		}
		entries, _, err := unstructured.NestedSlice(u.Object, "spec", "adoptions")
		if err != nil {
			return err
		}
		before := len(entries)
		entries = slices.DeleteFunc(entries, func(e any) bool {
			m, ok := e.(map[string]any)
			return ok && m[n.key] == n.entry[n.key] && (add || m["to"] == n.entry["to"])
		})
		found = len(entries) < before
		if add {
			entries = append(entries, n.entry)
		} else if !found {
			return nil
		}
		if err := unstructured.SetNestedSlice(u.Object, entries, "spec", "adoptions"); err != nil {
			return err
		}
		return kube.Update(ctx, u)
	})
	if err != nil {
		return false, fmt.Errorf("cannot update spec.adoptions of %s: %w", n.config.title(), err)
	}
	return found, nil
}

// printConsents prints a manifest with the entries for each provider config.
func (c *command) printConsents(all []consent) error {
	if len(all) == 0 {
		return errors.New("there is no conflict with retained data: run kubectl terdut explain")
	}
	for i := 0; len(all) > 0; i++ {
		n, entries := all[0], []any{}
		all = slices.DeleteFunc(all, func(o consent) bool {
			same := o.config.GroupVersionKind() == n.config.GroupVersionKind() && o.config.title() == n.config.title()
			if same {
				entries = append(entries, o.entry)
			}
			return same
		})
		metadata := map[string]any{"name": n.config.GetName()}
		if namespace := n.config.GetNamespace(); namespace != "" {
			metadata["namespace"] = namespace
		}
		b, err := yaml.Marshal(map[string]any{
			"apiVersion": n.config.GetAPIVersion(), "kind": n.config.GetKind(), "metadata": metadata,
			"spec": map[string]any{"adoptions": entries},
		})
		if err != nil {
			return err
		}
		if i > 0 {
			_, _ = fmt.Fprintln(c.Out, "---")
		}
		_, _ = fmt.Fprint(c.Out, string(b))
	}
	return nil
}

// recordedOwner returns the owner in the status of a PGDatabase or BaoSecret.
func recordedOwner(o *object) (owner commonv1alpha1.RecordedOwner) {
	m, ok, _ := unstructured.NestedMap(o.Object, "status", "atProvider", "recordedOwner")
	if !ok {
		m, _, _ = unstructured.NestedMap(o.Object, "status", "atProvider", "registry", "recordedOwner")
	}
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(m, &owner) // The API server has validated it.
	return owner
}
