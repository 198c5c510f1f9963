package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"
	"unicode"

	"github.com/spf13/cobra"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/duration"
	"sigs.k8s.io/controller-runtime/pkg/client"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
)

const loginHelp = `Databases and records are read with your own logins. Address and CA are those of the ClusterProviderConfigs. If you connect in another
way, for example through a forwarded port, set the other variables, which have the same meaning as for psql and bao:

  PostgreSQL  PGUSER, PGPASSWORD, and PGHOST, PGHOSTADDR, PGPORT, PGSSLMODE, PGSSLROOTCERT
  OpenBao     BAO_TOKEN, and BAO_ADDR, BAO_CACERT, BAO_NAMESPACE`

// selection has the flags that select where retained data is.
type selection struct {
	config, namespace string
}

func (s *selection) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&s.config, "config", "default", "Name of the ClusterProviderConfigs of PostgreSQL and OpenBao.")
	cmd.Flags().StringVar(&s.namespace, "provider-namespace", "crossplane-system", "Namespace of the provider, which has its keys for on-call servers.")
}

func (c *command) retained() *cobra.Command {
	s, output := selection{}, ""
	retained := &cobra.Command{
		Use:   "retained",
		Short: "List databases, records and keys that deleted objects left behind",
		Long: "List the databases, OpenBao records and keys for on-call servers that deleted objects left behind, with their size and age.\n" +
			"This includes data whose object disappeared while the server did not answer, or in another way.\n\n" + loginHelp +
			"\n\nExit codes: 0 the list is complete, 1 it is not, 2 the command failed.",
		Example: "  PGUSER=postgres PGPASSWORD=... BAO_TOKEN=... kubectl terdut retained",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := validateOutput(output); err != nil {
				return err
			}
			kube, _, err := c.connect()
			if err != nil {
				return err
			}
			found, err := c.leftovers(cmd.Context(), kube, s)
			if err != nil {
				return err
			}
			if output == formatJSON {
				err = c.printJSON(found)
			} else {
				err = c.printLeftovers(found)
			}
			if err == nil && c.incomplete {
				return exit(exitProblem)
			}
			return err
		},
	}
	s.addFlags(retained)
	retained.Flags().StringVarP(&output, "output", "o", "", "Output format: json. Default: a table.")
	return retained
}

// A leftover is an external resource or key that a deleted object left behind.
type leftover struct {
	// Kind is Database, Role, Record or Key. The roles of a database's owner are not listed apart.
	Kind string `json:"kind"`
	Name string `json:"name"`
	// Owner is namespace/name of the deleted object.
	Owner string `json:"owner"`
	// Since is when a database was marked as retained, or when the last version of a record was written.
	// It is null if it is unknown.
	Since metav1.Time `json:"since"`
	// Bytes is nil if the size is unknown.
	Bytes *int64 `json:"bytes,omitempty"`

	// remove deletes it. It reports whether a role stays, because it is needed elsewhere. It is nil if
	// the provider has not marked the data as retained. That it has no object is no proof then: a
	// restored copy of a cluster does not have the newer objects of the original.
	remove func(context.Context) (stays bool, err error)
}

// leftovers returns everything that deleted objects of this cluster left behind. It prints a note
// for each server without a login.
func (c *command) leftovers(ctx context.Context, kube client.Client, s selection) ([]leftover, error) {
	system, err := read(ctx, kube, schema.GroupVersionKind{Version: "v1", Kind: "Namespace"}, types.NamespacedName{Name: metav1.NamespaceSystem})
	if err != nil {
		return nil, fmt.Errorf("cannot identify the cluster: %w", err)
	}
	existing, err := c.existing(ctx, kube, s.config)
	if err != nil {
		return nil, err
	}
	found := []leftover{}
	for _, list := range []func(context.Context, client.Client, selection, string, postgresql.Existing) ([]leftover, error){c.databases, c.records, c.keys} {
		l, err := list(ctx, kube, s, string(system.GetUID()), existing)
		if err != nil {
			return nil, err
		}
		found = append(found, l...)
	}
	return found, nil
}

// existing returns a function that lists the UIDs of all objects that own databases and records, or act
// for their owners. It returns nil in a restored copy of a cluster, which does not have the newer
// objects of the original.
func (c *command) existing(ctx context.Context, kube client.Reader, config string) (postgresql.Existing, error) {
	pc := &postgresqlv1alpha1.ClusterProviderConfig{}
	err := readConfig(ctx, kube, postgresqlv1alpha1.SchemeGroupVersion, config, pc)
	if err != nil && !kerrors.IsNotFound(err) && !meta.IsNoMatchError(err) {
		return nil, err
	}
	if pc.GetCondition(postgresqlv1alpha1.TypeHealthy).Reason == postgresqlv1alpha1.ReasonRestoredCopy {
		c.incomplete = true
		_, _ = fmt.Fprintln(c.ErrOut, "This cluster is a restored copy. Data that is not marked as retained is not listed, because the original cluster can use it.")
		return nil, nil
	}
	return func(ctx context.Context) (map[string]bool, error) {
		uids := map[string]bool{}
		for _, gvk := range []schema.GroupVersionKind{
			v1alpha1.TenantGroupVersionKind, v1alpha1.SecretContractGroupVersionKind,
			postgresqlv1alpha1.PGDatabaseGroupVersionKind, postgresqlv1alpha1.PGLoginGroupVersionKind, openbaov1alpha1.BaoSecretGroupVersionKind,
		} {
			l := &metav1.PartialObjectMetadataList{}
			l.SetGroupVersionKind(gvk)
			err := kube.List(ctx, l)
			if meta.IsNoMatchError(err) && gvk.Group == v1alpha1.SchemeGroupVersion.Group {
				continue // The managed resources also work without these kinds.
			}
			if err != nil {
				return nil, fmt.Errorf("cannot list objects of kind %s: %w", gvk.Kind, err)
			}
			for i := range l.Items {
				uids[string(l.Items[i].UID)] = true
				if owner := metav1.GetControllerOfNoCopy(&l.Items[i]); owner != nil {
					uids[string(owner.UID)] = true // It can be a composite resource of another kind.
				}
			}
		}
		return uids, nil
	}, nil
}

func (c *command) databases(ctx context.Context, kube client.Client, s selection, controlPlane string, existing postgresql.Existing) ([]leftover, error) {
	i, err := c.postgres(ctx, kube, s.config)
	if err != nil || i == nil {
		return nil, err
	}
	defer i.Close() // remove can still use it.
	retained, err := i.Retained(ctx, controlPlane, existing)
	if err != nil {
		return nil, fmt.Errorf("cannot list retained databases: %w", err)
	}
	out := make([]leftover, 0, len(retained))
	for _, r := range retained {
		l := leftover{Kind: "Database", Name: r.Database, Owner: r.Owner.Namespace + "/" + r.Owner.Name, Since: metav1.NewTime(r.Since)}
		if r.Database == "" {
			l.Kind, l.Name = "Role", r.Role
		}
		if r.Size >= 0 {
			l.Bytes = &r.Size
		}
		if r.Since.IsZero() {
			out = append(out, l)
			continue
		}
		l.remove = func(ctx context.Context) (stays bool, err error) {
			// The owner can have taken it back in the meantime, with a new managed resource.
			same := func(now postgresql.RetainedDatabase) bool { return now.Names == r.Names && now.Owner == r.Owner }
			if now, err := i.Retained(ctx, controlPlane, nil); err != nil || !slices.ContainsFunc(now, same) {
				return false, cmp.Or(err, errors.New("it is not retained any more"))
			}
			reservation := postgresql.Reservation{Names: postgresql.Names{Database: l.Name, Role: r.Role, Second: r.Second}, Owner: r.Owner}
			if r.Database != "" {
				if err := i.DropDatabase(ctx, reservation, false); err != nil {
					return false, err
				}
			}
			for _, role := range []postgresql.Reservation{reservation.SecondLogin(), reservation} {
				if role.Role == "" {
					continue
				}
				kept, err := i.DropRole(ctx, role)
				if err != nil {
					return false, err
				}
				if kept != nil {
					stays = true
					_, _ = fmt.Fprintln(c.Out, kept)
				}
			}
			return stays, nil
		}
		out = append(out, l)
	}
	return out, nil
}

// folders are the folders of the records of Tenants and SecretContracts.
var folders = []string{"tenants", "contracts"}

func (c *command) records(ctx context.Context, kube client.Client, s selection, controlPlane string, existing postgresql.Existing) ([]leftover, error) {
	bao, mount, err := c.openbao(ctx, kube, s.config)
	if err != nil || bao == nil {
		return nil, err
	}
	// metadata returns the metadata of a record of this cluster, or nil.
	metadata := func(ctx context.Context, path string) (*openbao.Metadata, error) {
		m, err := bao.ReadMetadata(ctx, mount, path)
		if openbao.IsNotFound(err) {
			return nil, nil
		}
		if err != nil || m.CustomMetadata[openbao.TagControlPlane] != controlPlane {
			return nil, err
		}
		return m, nil
	}
	type record struct {
		*openbao.Metadata

		path string
	}
	var all []record
	for open := folders; len(open) > 0; {
		folder := open[0]
		open = open[1:]
		names, err := bao.List(ctx, mount, folder)
		if err != nil {
			return nil, fmt.Errorf("cannot list retained records: %w", err)
		}
		for _, name := range names {
			path, isFolder := strings.CutSuffix(folder+"/"+name, "/")
			if isFolder {
				open = append(open, path)
				continue
			}
			m, err := metadata(ctx, path)
			if err != nil {
				return nil, fmt.Errorf("cannot list retained records: %w", err)
			}
			if m != nil {
				all = append(all, record{m, path})
			}
		}
	}
	var uids map[string]bool
	if existing != nil {
		// Each object exists before its record, so the objects are listed after the records.
		if uids, err = existing(ctx); err != nil {
			return nil, err
		}
	}
	out := []leftover{}
	for _, r := range all {
		tags, written := r.CustomMetadata, r.Created.Time
		marked := tags[openbao.TagRetained] != ""
		if !marked && (existing == nil || uids[tags[openbao.TagOwnerUID]] || uids[tags[openbao.TagHolder]]) {
			continue
		}
		if v, ok := r.Current(); ok {
			written = v.Created.Time
		}
		l := leftover{Kind: "Record", Name: mount + "/" + r.path, Owner: tags[openbao.TagOwner], Since: metav1.NewTime(written)}
		if marked {
			l.remove = func(ctx context.Context) (bool, error) {
				// A new object can have taken it over in the meantime.
				now, err := metadata(ctx, r.path)
				if err != nil || now == nil || now.CustomMetadata[openbao.TagRetained] == "" || now.CustomMetadata[openbao.TagOwnerUID] != tags[openbao.TagOwnerUID] {
					return false, cmp.Or(err, errors.New("it is not retained any more"))
				}
				return false, bao.DeleteMetadata(ctx, mount, r.path)
			}
		}
		out = append(out, l)
	}
	return out, nil
}

// keys returns the provider's keys for on-call servers that the next object with the same name can
// use. It reads only the metadata of the Secrets.
func (c *command) keys(ctx context.Context, kube client.Client, s selection, _ string, _ postgresql.Existing) ([]leftover, error) {
	l := &metav1.PartialObjectMetadataList{}
	l.SetGroupVersionKind(schema.GroupVersionKind{Version: "v1", Kind: "SecretList"})
	if err := kube.List(ctx, l, client.InNamespace(s.namespace), client.MatchingLabels{"app.kubernetes.io/managed-by": "provider-terdut"}); err != nil {
		return nil, fmt.Errorf("cannot list retained keys: %w", err)
	}
	out := []leftover{}
	for _, m := range l.Items {
		if !strings.HasPrefix(m.Name, "terdut-retained-") {
			continue
		}
		out = append(out, leftover{
			Kind: "Key", Name: m.Name, Owner: m.Annotations["terdut.ryuvia.com/owner-namespace"] + "/" + m.Annotations["terdut.ryuvia.com/owner-name"], Since: m.CreationTimestamp,
			remove: func(ctx context.Context) (bool, error) {
				return false, kube.Delete(ctx, &m, client.Preconditions{UID: &m.UID, ResourceVersion: &m.ResourceVersion})
			},
		})
	}
	return out, nil
}

func (c *command) printLeftovers(all []leftover) error {
	if len(all) == 0 {
		if !c.incomplete {
			_, _ = fmt.Fprintln(c.Out, "Nothing is retained.")
		}
		return nil
	}
	w := tabwriter.NewWriter(c.Out, 0, 0, 3, ' ', 0)
	_, _ = fmt.Fprintln(w, "KIND\tNAME\tOWNER\tAGE\tSIZE")
	for _, l := range all {
		size := "-"
		if l.Bytes != nil {
			size = humanBytes(*l.Bytes)
		}
		_, _ = fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", l.Kind, printable(l.Name), l.Owner, age(c.Now(), l.Since.Time), size)
	}
	return w.Flush()
}

// printable quotes a name that could change other lines of the terminal. Users can choose the names
// of databases, with almost all characters.
func printable(name string) string {
	if strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return strconv.Quote(name)
	}
	return name
}

func age(now, since time.Time) string {
	if since.IsZero() {
		return "-"
	}
	return duration.HumanDuration(now.Sub(since))
}

// humanBytes returns a size such as 12Mi.
func humanBytes(n int64) string {
	for _, unit := range []string{"", "Ki", "Mi"} {
		if n < 10*1024 {
			return resource.NewQuantity(n, resource.DecimalSI).String() + unit
		}
		n /= 1024
	}
	return fmt.Sprintf("%dGi", n)
}
