package server

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// This file turns spec.database into connection settings. The database is a Tenant, a cluster of
// the Zalando or CloudNativePG operator, or a plain DSN.

// Keys of the Secret of a Tenant, and of a cluster's user.
const (
	keyUsername = "username"
	keyPassword = "password"
	keyCA       = "ca.crt"
)

// A connection is how replicas connect to their database.
type connection struct {
	// dsn has no password. It has no user name if that is in a Secret.
	dsn                string
	username, password *commonv1alpha1.LocalSecretKeySelector
	// caSecret is the Secret with the CA certificates, at keyCA. If it is empty, the server uses
	// those of the system.
	caSecret string
}

// A database is the state of the database of the spec.
type database struct {
	ready      bool
	connection connection
	condition  composite.Condition
	// verifiedSecret is the version of the Secret that last logged in successfully, if a Tenant
	// verifies this.
	verifiedSecret string
	// tenant is set once the Tenant of the spec is Ready. Then the function requests its PGDatabase.
	tenant *tenant
}

// resolveDatabase finds the database of the spec.
func (s *server) resolveDatabase() (err error) {
	switch d := s.spec.Database; {
	case d.TenantRef != nil:
		s.database, err = s.tenantDatabase(d.TenantRef.Name)
	case d.PostgresClusterRef != nil:
		s.database, err = s.clusterDatabase(*d.PostgresClusterRef)
	case d.DSN != nil:
		s.database = databaseReady(connection{dsn: *d.DSN, password: d.PasswordSecretRef})
	default:
		err = errors.New("composite: spec.database: set exactly one of dsn, postgresClusterRef and tenantRef")
	}
	return err
}

func databaseReady(c connection) database {
	return database{ready: true, connection: c, condition: composite.Available(v1alpha1.TypeDatabaseReady)}
}

func databaseWaits(format string, args ...any) database {
	return database{condition: composite.Waiting(v1alpha1.TypeDatabaseReady, format, args...)}
}

func databaseFailed(reason, format string, args ...any) database {
	return database{condition: composite.False(v1alpha1.TypeDatabaseReady, reason, format, args...)}
}

func dsn(user, host string, port int32, database string, sslMode postgresqlv1alpha1.SSLMode) string {
	u := url.URL{
		Scheme: "postgres", Host: net.JoinHostPort(host, strconv.Itoa(int(port))), Path: "/" + database,
		RawQuery: url.Values{"sslmode": {string(sslMode)}}.Encode(),
	}
	if user != "" {
		u.User = url.User(user)
	}
	return u.String()
}

// resolveConnection finds the database connection for the replicas. While the spec's database is
// not ready, it reads their current connection from the Deployment. If the Deployment has none, it
// returns an error, because the replicas would otherwise restart without a database.
func (s *server) resolveConnection() error {
	s.connection = s.database.connection
	d := s.deployment
	if s.database.ready || d == nil {
		return nil
	}
	for _, container := range d.Spec.Template.Spec.Containers {
		if container.Name != containerName {
			continue
		}
		for _, e := range container.Env {
			ref := ptr.Deref(e.ValueFrom, corev1.EnvVarSource{}).SecretKeyRef
			switch {
			case e.Name == envDSN:
				s.connection.dsn = e.Value
			case e.Name == envPassword && ref != nil:
				s.connection.password = &commonv1alpha1.LocalSecretKeySelector{Name: ref.Name, Key: ref.Key}
			case e.Name == envUser && ref != nil:
				s.connection.username = &commonv1alpha1.LocalSecretKeySelector{Name: ref.Name, Key: ref.Key}
			}
		}
	}
	for _, v := range d.Spec.Template.Spec.Volumes {
		if v.Name == volumeDatabase && v.Secret != nil {
			s.connection.caSecret = v.Secret.SecretName
		}
	}
	ownDSN := slices.ContainsFunc(s.spec.Env, func(v v1alpha1.ServerEnvVar) bool { return v.Name == envDSN })
	if s.connection.dsn == "" && !ownDSN {
		return fmt.Errorf("observed resource %q: container %q has no value for %s, and the database of the spec is not ready",
			resourceDeployment, containerName, envDSN)
	}
	return nil
}

// clusterVersions are the API versions of the supported PostgreSQL clusters by kind.
var clusterVersions = map[string]string{
	v1alpha1.ClusterKindZalando:       "acid.zalan.do/v1",
	v1alpha1.ClusterKindCloudNativePG: "postgresql.cnpg.io/v1",
}

// A cluster has the fields that the function reads from a PostgreSQL cluster of either operator.
type cluster = composite.Object[struct {
	// Databases of a Zalando cluster with their owners.
	Databases map[string]string `json:"databases"`
	// Bootstrap of a CloudNativePG cluster.
	Bootstrap struct {
		InitDB   *cnpgDatabase `json:"initdb"`
		Recovery *cnpgDatabase `json:"recovery"`
	} `json:"bootstrap"`
}, struct {
	xpv2.ConditionedStatus `json:",inline"`

	PostgresClusterStatus string `json:"PostgresClusterStatus"`
}]

// A cnpgDatabase is the database that CloudNativePG creates with a cluster.
type cnpgDatabase struct {
	Database string `json:"database"`
	Owner    string `json:"owner"`
	Secret   struct {
		Name string `json:"name"`
	} `json:"secret"`
}

// clusterDatabase returns a database of a PostgreSQL cluster. Unset fields of the reference follow
// the conventions of the operator.
func (s *server) clusterDatabase(ref v1alpha1.PostgresClusterReference) (database, error) {
	c, fetched, err := required[cluster](s, requiredCluster)
	switch {
	case err != nil:
		return database{}, err
	case !fetched:
		return databaseWaits("Waiting for the status of %s %q.", ref.Kind, ref.Name), nil
	case c == nil:
		return databaseFailed(v1alpha1.ReasonNotFound, "%s %q does not exist in this namespace.", ref.Kind, ref.Name), nil
	}
	name, user := ptr.Deref(ref.Database, ""), ptr.Deref(ref.User, "")
	var host, secret string
	var ready bool
	if ref.Kind == v1alpha1.ClusterKindCloudNativePG {
		ready = c.Status.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue
		host = ref.Name + "-rw"
		initial := ptr.Deref(cmp.Or(c.Spec.Bootstrap.InitDB, c.Spec.Bootstrap.Recovery), cnpgDatabase{})
		name = cmp.Or(name, initial.Database, "app")
		user = cmp.Or(user, initial.Owner, name)
		secret = cmp.Or(initial.Secret.Name, ref.Name+"-app")
	} else { // Zalando
		ready = c.Status.PostgresClusterStatus == "Running"
		host = ref.Name
		if all := slices.Collect(maps.Keys(c.Spec.Databases)); name == "" && len(all) == 1 {
			name = all[0]
		}
		user = cmp.Or(user, c.Spec.Databases[name])
		// The name of a role can have underscores, the name of a Secret cannot. The operator
		// replaces them.
		secret = strings.ReplaceAll(user, "_", "-") + "." + ref.Name + ".credentials.postgresql.acid.zalan.do"
	}
	switch {
	case name == "" || user == "":
		return databaseFailed(v1alpha1.ReasonAmbiguous,
			"%s %q does not have exactly one database. Set spec.database.postgresClusterRef.database and user.", ref.Kind, ref.Name), nil
	case !ready:
		return databaseWaits("%s %q is not ready. See its status.", ref.Kind, ref.Name), nil
	}
	return databaseReady(connection{
		// Neither operator has certificates that the server can verify.
		dsn:      dsn(user, ptr.Deref(ref.Host, host+"."+s.subject.Namespace+".svc"), 5432, name, postgresqlv1alpha1.SSLRequire),
		password: cmp.Or(ref.PasswordSecretRef, &commonv1alpha1.LocalSecretKeySelector{Name: secret, Key: keyPassword}),
	}), nil
}

// A tenant has the fields that the function reads from a Tenant.
type tenant composite.Object[struct {
	// ResourceRef is set if the Tenant is a claim. It names its composite.
	ResourceRef *struct {
		Kind string `json:"kind"`
		Name string `json:"name"`
	} `json:"resourceRef"`
}, struct {
	xpv2.ConditionedStatus `json:",inline"`
	v1alpha1.TenantStatus  `json:",inline"`
}]

// composite returns the name of the composite that composes the Tenant's resources.
func (t *tenant) composite() string {
	if r := t.Spec.ResourceRef; r != nil {
		return r.Name
	}
	return t.Metadata.Name
}

// composes reports whether the Tenant's composite controls an object.
func (t *tenant) composes(m composite.Meta) bool {
	if r := t.Spec.ResourceRef; r != nil {
		return slices.ContainsFunc(m.OwnerReferences, func(o composite.OwnerReference) bool { return o.Controller && o.Kind == r.Kind && o.Name == r.Name })
	}
	return m.ControlledBy(t.Metadata.UID)
}

// ready reports whether the Tenant is Ready for its current spec, and is not being deleted.
func (t *tenant) ready() bool {
	current := t.Status.ObservedGeneration == t.Metadata.Generation
	return t.Metadata.DeletionTimestamp == "" && current && t.Status.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue
}

// tenantDatabase returns the database of a Tenant.
func (s *server) tenantDatabase(name string) (database, error) {
	t, fetched, err := required[tenant](s, requiredTenant)
	switch {
	case err != nil:
		return database{}, err
	case !fetched:
		return databaseWaits("Waiting for the status of Tenant %q.", name), nil
	case t == nil:
		return databaseFailed(v1alpha1.ReasonNotFound, "Tenant %q does not exist in this namespace.", name), nil
	}
	st := t.Status
	if !t.ready() || st.Host == "" || st.SecretRef == nil {
		return databaseWaits("Tenant %q is not Ready. See its conditions.", name), nil
	}

	// Only the PGDatabase has the SSL mode and the CA certificates.
	var consumer postgresqlv1alpha1.ConsumerObservation
	var verifiedSecret string
	for _, i := range s.in.Required[requiredTenantDatabase] {
		d := &composite.Object[struct{}, postgresqlv1alpha1.PGDatabaseStatus]{}
		if err := composite.Decode(i, d); err != nil {
			return database{}, fmt.Errorf("required resource %q: %w", requiredTenantDatabase, err)
		}
		// Crossplane selects PGDatabases by a label, which any user can set. So check the owner.
		if t.composes(d.Metadata) {
			o := d.Status.AtProvider
			consumer, verifiedSecret = o.Consumer, o.LoginVerifiedSecret
		}
	}
	if consumer.Host == "" {
		out := databaseWaits("Waiting for the connection details of Tenant %q.", name)
		out.tenant = t
		return out, nil
	}
	c := connection{
		dsn: dsn("", st.Host, st.Port, st.Database, consumer.SSLMode),
		// A rotation changes the user name too, so replicas read it from the Secret.
		username: &commonv1alpha1.LocalSecretKeySelector{Name: st.SecretRef.Name, Key: keyUsername},
		password: &commonv1alpha1.LocalSecretKeySelector{Name: st.SecretRef.Name, Key: keyPassword},
	}
	if consumer.CABundle != "" {
		c.caSecret = st.SecretRef.Name
	}
	out := databaseReady(c)
	out.tenant, out.verifiedSecret = t, verifiedSecret
	return out, nil
}
