// Package retained finds and deletes the data that deleted objects left behind. The provider marks
// such data as retained when it keeps it during the deletion of the owning object. Data whose
// object disappeared in another way has no mark: it is listed, but never deleted.
//
// The registry is the provider's table in PostgreSQL with the owning object of each database and
// role. A second login is the role that alternates with the owner role in password rotations.
package retained

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
)

// Kinds of items.
const (
	KindDatabase = "Database"
	KindImport   = "Import" // What the provider added to an imported database: its second login and registry rows.
	KindRole     = "Role"   // The role of an additional login. Owner roles count as part of their database.
	KindKVSecret = "KVSecret"
	KindKey      = "Key"
)

// An Item is an external resource or key that a deleted object left behind.
type Item struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
	// Owner is namespace/name of the deleted object.
	Owner string `json:"owner"`
	// Since is when a database was marked as retained, or when the last version of a KV secret was written.
	// It is null if it is unknown.
	Since metav1.Time `json:"since"`
	// Bytes is nil if the size is unknown.
	Bytes *int64 `json:"bytes,omitempty"`

	// Remove deletes the item. It reports whether a role was kept because it is needed elsewhere.
	// It is nil unless the provider has marked the data as retained. A missing owner is not enough:
	// a cluster restored from a backup lacks the newer objects of the original.
	Remove func(context.Context) (roleKept bool, err error) `json:"-"`
}

func (i Item) String() string { return fmt.Sprintf("%s %q", strings.ToLower(i.Kind), i.Name) }

// A Finder lists retained data with the logins of the user.
type Finder struct {
	Kube client.Client
	// Config is the name of the ClusterProviderConfigs.
	Config            string
	ProviderNamespace string
	// Out gets the roles that cannot be dropped, and ErrOut the reasons why a list is Incomplete.
	Out, ErrOut io.Writer

	// List sets Incomplete, and the fields below.
	Incomplete bool
	// controlPlane is the UID of the namespace kube-system, which identifies this cluster.
	controlPlane string
	// restoredCopy is true in a cluster that was restored from a backup. It lacks the newer objects
	// of the original, so data without an object can still be in use.
	restoredCopy bool
}

var errNotRetained = errors.New("it is not retained any more")

// List returns everything that deleted objects of this cluster left behind.
func (f *Finder) List(ctx context.Context) ([]Item, error) {
	system, err := objects.Get(ctx, f.Kube, corev1.SchemeGroupVersion.WithKind("Namespace"), "", metav1.NamespaceSystem)
	if err != nil {
		return nil, fmt.Errorf("cannot identify the cluster: %w", err)
	}
	f.controlPlane = string(system.GetUID())
	config, err := objects.Get(ctx, f.Kube, objects.PostgreSQLConfig, "", f.Config)
	if err != nil && !objects.IsAbsent(err) {
		return nil, err
	}
	f.restoredCopy = err == nil && config.Condition(objects.Healthy).Reason == string(postgresqlv1alpha1.ReasonRestoredCopy)
	if f.restoredCopy {
		f.markIncomplete("This cluster is a restored copy. Data that is not marked as retained is not listed, because the original cluster can use it.")
	}
	found := []Item{}
	for _, source := range []struct {
		name string
		list func(context.Context) ([]Item, error)
	}{{"Databases", f.databases}, {"KV secrets", f.kvSecrets}, {"Keys", f.keys}} {
		items, err := source.list(ctx)
		if errors.Is(err, errNoLogin) || errors.Is(err, errNoToken) {
			f.markIncomplete(fmt.Sprintf("%s are not checked: %v.", source.name, err))
		} else if err != nil {
			return nil, err
		}
		found = append(found, items...)
	}
	return found, nil
}

func (f *Finder) markIncomplete(why string) {
	f.Incomplete = true
	_, _ = fmt.Fprintln(f.ErrOut, why)
}

// existingUIDs returns the UIDs of all objects that own databases and KV secrets, or act for their owners.
func (f *Finder) existingUIDs(ctx context.Context) (map[string]bool, error) {
	uids := map[string]bool{}
	for _, gvk := range []schema.GroupVersionKind{
		v1alpha1.TenantGroupVersionKind, v1alpha1.SecretContractGroupVersionKind,
		postgresqlv1alpha1.PGDatabaseGroupVersionKind, postgresqlv1alpha1.PGLoginGroupVersionKind, openbaov1alpha1.BaoSecretGroupVersionKind,
	} {
		found, err := objects.List(ctx, f.Kube, gvk)
		// Composite kinds are optional: a cluster can use the managed resources alone.
		if isComposite := gvk.Group == v1alpha1.SchemeGroupVersion.Group; isComposite && meta.IsNoMatchError(err) {
			continue
		}
		if err != nil {
			return nil, err
		}
		for _, o := range found {
			uids[string(o.GetUID())] = true
			if owner := metav1.GetControllerOf(o); owner != nil {
				uids[string(owner.UID)] = true // It can be a composite resource of another kind.
			}
		}
	}
	return uids, nil
}

func (f *Finder) databases(ctx context.Context) ([]Item, error) {
	server, err := Postgres(ctx, f.Kube, f.Config)
	if err != nil {
		return nil, err
	}
	defer server.Close() // This only closes the connections. Remove opens new ones.
	var retained []postgresql.RetainedDatabase
	if f.restoredCopy {
		retained, err = f.listMarked(ctx, server)
	} else {
		retained, err = server.Retained(ctx, f.controlPlane, f.existingUIDs) // Also the unmarked ones whose object no longer exists.
	}
	if err != nil {
		return nil, fmt.Errorf("cannot list retained databases: %w", err)
	}
	out := make([]Item, 0, len(retained))
	for _, r := range retained {
		item := Item{Kind: kindOf(r), Name: cmp.Or(r.Database, r.Role), Owner: r.Owner.Namespace + "/" + r.Owner.Name, Since: metav1.NewTime(r.Since)}
		if item.Kind == KindDatabase && r.Size >= 0 {
			item.Bytes = &r.Size
		}
		if markedRetained := !r.Since.IsZero(); markedRetained {
			item.Remove = func(ctx context.Context) (bool, error) { return f.drop(ctx, server, r) }
		}
		out = append(out, item)
	}
	return out, nil
}

// listMarked returns the databases and roles that are marked as retained.
func (f *Finder) listMarked(ctx context.Context, server *postgresql.Instance) ([]postgresql.RetainedDatabase, error) {
	return server.Retained(ctx, f.controlPlane, nil) // Without existing UIDs, it does not search for unmarked ones.
}

func kindOf(r postgresql.RetainedDatabase) string {
	switch {
	case r.Database == "":
		return KindRole
	case r.Imported:
		return KindImport
	}
	return KindDatabase
}

// drop removes an item of the kind Database, Import or Role, if it is still marked as retained.
func (f *Finder) drop(ctx context.Context, server *postgresql.Instance, r postgresql.RetainedDatabase) (roleKept bool, err error) {
	// The owner can have taken it back in the meantime, with a new managed resource.
	marked, err := f.listMarked(ctx, server)
	if err != nil {
		return false, err
	}
	if !slices.ContainsFunc(marked, func(m postgresql.RetainedDatabase) bool { return m.Names == r.Names && m.Owner == r.Owner }) {
		return false, errNotRetained
	}
	// A reservation tells the client which database and roles to change, and which object must own them.
	reservation := postgresql.Reservation{Names: r.Names, Owner: r.Owner}
	switch kindOf(r) {
	case KindRole:
		reservation.Database = r.Role // A placeholder: DropRole requires a valid database name, but this role has no database.
		return f.dropRole(ctx, server, reservation)
	case KindImport:
		return f.undoImport(ctx, server, reservation)
	default:
		return f.dropDatabase(ctx, server, reservation)
	}
}

// dropDatabase drops a database, its second login if it has one, and its owner role, with their registry rows.
func (f *Finder) dropDatabase(ctx context.Context, server *postgresql.Instance, r postgresql.Reservation) (roleKept bool, err error) {
	const terminateSessions = false // An open session means that the database is still in use.
	if err := server.DropDatabase(ctx, r, terminateSessions); err != nil {
		return false, err
	}
	for _, login := range r.Logins() { // One reservation for each role.
		kept, err := f.dropRole(ctx, server, login)
		if err != nil {
			return false, err
		}
		roleKept = roleKept || kept
	}
	return roleKept, nil
}

// undoImport drops the second login of an imported database. The database and its owner role stay,
// and lose only their registry rows.
func (f *Finder) undoImport(ctx context.Context, server *postgresql.Instance, r postgresql.Reservation) (roleKept bool, err error) {
	if r.Second != "" {
		if roleKept, err = f.dropRole(ctx, server, r.SecondLogin()); err != nil {
			return false, err
		}
	}
	_, _ = fmt.Fprintf(f.Out, "Database %q and role %q stay, because the provider did not create them.\n", r.Database, r.Role)
	return roleKept, server.Unregister(ctx, r)
}

// dropRole drops r.Role and its registry row. A role that owns objects or has privileges is kept and printed.
func (f *Finder) dropRole(ctx context.Context, server *postgresql.Instance, r postgresql.Reservation) (roleKept bool, err error) {
	kept, err := server.DropRole(ctx, r)
	if err != nil {
		return false, err
	}
	if kept != nil {
		_, _ = fmt.Fprintln(f.Out, kept)
	}
	return kept != nil, nil
}

func (f *Finder) kvSecrets(ctx context.Context) ([]Item, error) {
	bao, mount, err := f.openbao(ctx)
	if err != nil {
		return nil, err
	}
	all := map[string]*openbao.Metadata{}
	if err := cmp.Or(f.walk(ctx, bao, mount, "tenants", all), f.walk(ctx, bao, mount, "contracts", all)); err != nil {
		return nil, fmt.Errorf("cannot list retained KV secrets: %w", err)
	}
	var uids map[string]bool
	if !f.restoredCopy {
		// List the objects last. Otherwise a KV secret created in between would seem to have no owner.
		if uids, err = f.existingUIDs(ctx); err != nil {
			return nil, err
		}
	}
	var out []Item
	for _, path := range slices.Sorted(maps.Keys(all)) {
		tags, written := all[path].CustomMetadata, all[path].Created
		if v, ok := all[path].Current(); ok {
			written = v.Created
		}
		item := Item{Kind: KindKVSecret, Name: mount + "/" + path, Owner: tags[openbao.TagOwner], Since: metav1.NewTime(written)}
		// The holder is the BaoSecret that manages the KV secret. The owner can be its composite resource.
		mayBeInUse := f.restoredCopy || uids[tags[openbao.TagOwnerUID]] || uids[tags[openbao.TagHolder]]
		if tags[openbao.TagRetained] != "" {
			item.Remove = func(ctx context.Context) (bool, error) {
				// A new object can have taken it over in the meantime.
				current, err := bao.ReadMetadata(ctx, mount, path)
				if err != nil {
					return false, err
				}
				if !maps.Equal(current.CustomMetadata, tags) {
					return false, errNotRetained
				}
				return false, bao.DeleteMetadata(ctx, mount, path)
			}
		} else if mayBeInUse {
			continue
		}
		out = append(out, item)
	}
	return out, nil
}

// walk adds the metadata of this cluster's KV secrets below a folder to found.
func (f *Finder) walk(ctx context.Context, bao *openbao.Client, mount, folder string, found map[string]*openbao.Metadata) error {
	names, err := bao.List(ctx, mount, folder)
	for _, name := range names {
		path, isFolder := strings.CutSuffix(folder+"/"+name, "/")
		if isFolder {
			if err := f.walk(ctx, bao, mount, path, found); err != nil {
				return err
			}
			continue
		}
		m, err := bao.ReadMetadata(ctx, mount, path)
		if err != nil && !openbao.IsNotFound(err) {
			return err
		}
		if err == nil && m.CustomMetadata[openbao.TagControlPlane] == f.controlPlane {
			found[path] = m
		}
	}
	return err
}

// keys returns the provider's keys for on-call servers that the next object with the same name can
// use. It reads only the metadata of the Secrets.
func (f *Finder) keys(ctx context.Context) ([]Item, error) {
	l := &metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "SecretList"}}
	if err := f.Kube.List(ctx, l, client.InNamespace(f.ProviderNamespace), client.MatchingLabels{"app.kubernetes.io/managed-by": "provider-terdut"}); err != nil {
		return nil, fmt.Errorf("cannot list retained keys: %w", err)
	}
	out := []Item{}
	for _, m := range l.Items {
		if !strings.HasPrefix(m.Name, "terdut-retained-") {
			continue
		}
		out = append(out, Item{
			Kind: KindKey, Name: m.Name, Owner: m.Annotations["terdut.ryuvia.com/owner-namespace"] + "/" + m.Annotations["terdut.ryuvia.com/owner-name"],
			Since: m.CreationTimestamp,
			Remove: func(ctx context.Context) (bool, error) {
				return false, f.Kube.Delete(ctx, &m, client.Preconditions{UID: &m.UID, ResourceVersion: &m.ResourceVersion})
			},
		})
	}
	return out, nil
}
