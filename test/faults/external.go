package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
)

// This file reads what really exists for the Tenant of a namespace: on the API server, on PostgreSQL
// and in OpenBao. It connects directly, so injected faults do not affect it.

// registry is the database with the provider's ownership registry.
const registry = "terdut"

// composedKinds are the kinds of all objects that exist for a Tenant.
var composedKinds = []schema.GroupVersionKind{
	postgresqlv1alpha1.PGDatabaseGroupVersionKind, openbaov1alpha1.BaoSecretGroupVersionKind,
	{Group: "external-secrets.io", Version: "v1", Kind: "ExternalSecret"}, corev1.SchemeGroupVersion.WithKind("Secret"),
}

// verifyObjects returns an error unless a namespace has the wanted number of objects of each kind.
func (env *environment) verifyObjects(ctx context.Context, ns string, want int) error {
	for _, gvk := range composedKinds {
		l := &unstructured.UnstructuredList{}
		l.SetGroupVersionKind(gvk)
		if err := env.product.Client.List(ctx, l, client.InNamespace(ns)); err != nil {
			return fmt.Errorf("cannot list %s: %w", gvk.Kind, err)
		}
		if len(l.Items) != want {
			return fmt.Errorf("found %d objects of kind %s, want %d", len(l.Items), gvk.Kind, want)
		}
	}
	return nil
}

// external is what exists for a namespace on PostgreSQL and OpenBao. It contains no secret values.
type external struct {
	Databases, Roles, KVSecrets []string
	// Rows of the ownership registry, with their columns separated by spaces.
	Rows []string
	// Version is the current version of the KV secret, and Versions the number of versions.
	Version, Versions string
	KVOwner           string
	// ConnectionLimits of the roles.
	ConnectionLimits []string
	// Extensions in the database.
	Extensions []string
}

// external reads the servers.
func (env *environment) external(ctx context.Context, ns string) (*external, error) {
	o := &external{}
	var err error
	// Each query fills one field. A registry row ends with the last segment of its credential version.
	for into, sql := range map[*[]string]string{
		&o.Databases:        "SELECT datname FROM pg_database WHERE datname LIKE $1 ORDER BY 1",
		&o.Roles:            "SELECT rolname FROM pg_roles WHERE rolname LIKE $1 ORDER BY 1",
		&o.ConnectionLimits: "SELECT rolconnlimit::text FROM pg_roles WHERE rolname LIKE $1",
		&o.Rows: `SELECT concat_ws(' ', kind, name, state, owner_uid, deletion_policy, regexp_replace(credential_version, '^.*/', ''))
			FROM terdut_registry.object WHERE name LIKE $1 ORDER BY kind`,
	} {
		if *into, err = env.query(ctx, registry, sql, ns+`\_%`); err != nil {
			return nil, err
		}
	}
	root := env.product.Plane.OpenBao.Root().Logical()
	l, err := root.ListWithContext(ctx, openbao.Mount+"/metadata/tenants/"+ns)
	if err != nil {
		return nil, fmt.Errorf("cannot list KV secrets: %w", err)
	}
	if l != nil {
		for _, k := range l.Data["keys"].([]any) {
			o.KVSecrets = append(o.KVSecrets, fmt.Sprint(k))
		}
	}
	if slices.Contains(o.KVSecrets, tenantName) {
		m, err := root.ReadWithContext(ctx, openbao.Mount+"/metadata/tenants/"+ns+"/"+tenantName)
		if err != nil {
			return nil, fmt.Errorf("cannot read KV secret: %w", err)
		}
		o.Version, o.Versions = fmt.Sprint(m.Data["current_version"]), fmt.Sprint(len(m.Data["versions"].(map[string]any)))
		custom, _ := m.Data["custom_metadata"].(map[string]any)
		o.KVOwner, _ = custom["terdut-owner-uid"].(string)
	}
	if len(o.Databases) > 0 {
		o.Extensions, err = env.query(ctx, o.Databases[0], "SELECT extname FROM pg_extension WHERE extname <> 'plpgsql' ORDER BY 1")
	}
	return o, err
}

// query returns the rows of a query with one column.
func (env *environment) query(ctx context.Context, database, sql string, args ...any) ([]string, error) {
	c, err := env.product.Plane.Postgres.Connect(ctx, database)
	if err != nil {
		return nil, fmt.Errorf("cannot connect to PostgreSQL: %w", err)
	}
	defer c.Close(ctx)
	rows, _ := c.Query(ctx, sql, args...) // CollectRows returns the error.
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

// verifyServers returns an error unless PostgreSQL and OpenBao have exactly what is wanted for a
// namespace.
func (env *environment) verifyServers(ctx context.Context, ns string, want *external) error {
	got, err := env.external(ctx, ns)
	if err != nil {
		return err
	}
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		return fmt.Errorf("servers differ: -want +got:\n%s", diff)
	}
	return nil
}

// verifyNothingLeft returns an error if anything is left in a namespace or on the servers.
func (env *environment) verifyNothingLeft(ctx context.Context, ns string) error {
	return errors.Join(env.verifyServers(ctx, ns, &external{}), env.verifyObjects(ctx, ns, 0))
}

// password returns the password in the Tenant's KV secret. It must not be printed.
func (env *environment) password(ctx context.Context, ns string) (string, error) {
	s, err := env.product.Plane.OpenBao.Root().Logical().ReadWithContext(ctx, openbao.Mount+"/data/tenants/"+ns+"/"+tenantName)
	if err != nil || s == nil {
		return "", errors.New("cannot read the KV secret")
	}
	data, _ := s.Data["data"].(map[string]any)
	v, ok := data["password"].(string)
	if !ok {
		return "", errors.New("the KV secret has no password")
	}
	return v, nil
}

// secret returns the data of the Tenant's Secret. It must not be printed.
func (env *environment) secret(ctx context.Context, ns string) (map[string][]byte, error) {
	s := &corev1.Secret{}
	if err := env.product.Client.Get(ctx, types.NamespacedName{Namespace: ns, Name: tenantName + "-db"}, s); err != nil {
		return nil, fmt.Errorf("cannot get the Tenant's Secret: %w", err)
	}
	return s.Data, nil
}

// login logs in to the PostgreSQL server.
func (env *environment) login(ctx context.Context, database, user, password string) error {
	cfg, err := pgx.ParseConfig(env.product.Plane.Postgres.ConnString("postgres"))
	if err != nil {
		return errors.New("cannot parse connection string")
	}
	cfg.Database, cfg.User, cfg.Password = database, user, password
	c, err := pgx.ConnectConfig(ctx, cfg)
	if err != nil {
		code := "" // The error itself may quote the password.
		if e, ok := errors.AsType[*pgconn.PgError](err); ok {
			code = e.Code
		}
		return fmt.Errorf("cannot log in to PostgreSQL as %q: SQLSTATE %q", user, code)
	}
	return c.Close(ctx)
}
