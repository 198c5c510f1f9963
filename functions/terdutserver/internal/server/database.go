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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"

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
}

func (s *server) findDatabase() database {
	switch d := s.spec.Database; {
	case d.TenantRef != nil:
		return s.tenantDatabase(d.TenantRef.Name)
	case d.PostgresClusterRef != nil:
		return s.clusterDatabase(*d.PostgresClusterRef)
	case d.DSN != nil:
		return databaseReady(connection{dsn: *d.DSN, password: d.PasswordSecretRef})
	}
	s.Fail(errors.New("composite: spec.database: set exactly one of dsn, postgresClusterRef and tenantRef"))
	return database{}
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

// replicaConnection returns the database connection for the replicas. While the spec's database is
// not ready, it reads their current connection from the Deployment. If the Deployment has none, the
// function fails, because the replicas would otherwise restart without a database.
func (s *server) replicaConnection() connection {
	d := s.deployment
	if s.database.ready || !d.Exists {
		return s.database.connection
	}
	var c connection
	for _, container := range d.Spec.Template.Spec.Containers {
		if container.Name != containerName {
			continue
		}
		for _, e := range container.Env {
			ref := ptr.Deref(e.ValueFrom, corev1.EnvVarSource{}).SecretKeyRef
			switch {
			case e.Name == envDSN:
				c.dsn = e.Value
			case e.Name == envPassword && ref != nil:
				c.password = &commonv1alpha1.LocalSecretKeySelector{Name: ref.Name, Key: ref.Key}
			case e.Name == envUser && ref != nil:
				c.username = &commonv1alpha1.LocalSecretKeySelector{Name: ref.Name, Key: ref.Key}
			}
		}
	}
	for _, v := range d.Spec.Template.Spec.Volumes {
		if v.Name == volumeDatabase && v.Secret != nil {
			c.caSecret = v.Secret.SecretName
		}
	}
	dsnInSpecEnv := slices.ContainsFunc(s.spec.Env, func(v v1alpha1.ServerEnvVar) bool { return v.Name == envDSN })
	if c.dsn == "" && !dsnInSpecEnv {
		s.Fail(fmt.Errorf(`observed resource "deployment": container %q has no value for %s, and the database of the spec is not ready`, containerName, envDSN))
	}
	return c
}

// clusterVersions are the API versions of the supported PostgreSQL clusters by kind.
var clusterVersions = map[string]string{
	v1alpha1.ClusterKindZalando:       "acid.zalan.do/v1",
	v1alpha1.ClusterKindCloudNativePG: "postgresql.cnpg.io/v1",
}

// A clusterSpec has the fields that the function reads from a PostgreSQL cluster of either
// operator.
type clusterSpec struct {
	// Databases of a Zalando cluster with their owners.
	Databases map[string]string `json:"databases"`
	// Bootstrap of a CloudNativePG cluster.
	Bootstrap struct {
		InitDB   *cnpgDatabase `json:"initdb"`
		Recovery *cnpgDatabase `json:"recovery"`
	} `json:"bootstrap"`
}

// A clusterStatus has the conditions of CloudNativePG, or the state of Zalando.
type clusterStatus struct {
	xpv2.ConditionedStatus `json:",inline"`

	PostgresClusterStatus string `json:"PostgresClusterStatus"`
}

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
func (s *server) clusterDatabase(ref v1alpha1.PostgresClusterReference) database {
	selector := composite.ByName(schema.FromAPIVersionAndKind(clusterVersions[ref.Kind], ref.Kind), s.Subject.Namespace, ref.Name)
	found, fetched := composite.Require[clusterSpec, clusterStatus](s.Builder, "database-cluster", selector)
	switch {
	case !fetched:
		return databaseWaits("Waiting for the status of %s %q.", ref.Kind, ref.Name)
	case len(found) == 0:
		return databaseFailed(v1alpha1.ReasonNotFound, "%s %q does not exist in this namespace.", ref.Kind, ref.Name)
	}
	c := found[0]
	dbName, user := ptr.Deref(ref.Database, ""), ptr.Deref(ref.User, "")
	var host, secret string
	var ready bool
	if ref.Kind == v1alpha1.ClusterKindCloudNativePG {
		ready = c.Status.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue
		host = ref.Name + "-rw"
		initial := ptr.Deref(cmp.Or(c.Spec.Bootstrap.InitDB, c.Spec.Bootstrap.Recovery), cnpgDatabase{})
		dbName = cmp.Or(dbName, initial.Database, "app")
		user = cmp.Or(user, initial.Owner, dbName)
		secret = cmp.Or(initial.Secret.Name, ref.Name+"-app")
	} else { // Zalando
		ready = c.Status.PostgresClusterStatus == "Running"
		host = ref.Name
		if all := slices.Collect(maps.Keys(c.Spec.Databases)); dbName == "" && len(all) == 1 {
			dbName = all[0]
		}
		user = cmp.Or(user, c.Spec.Databases[dbName])
		// The name of a role can have underscores, the name of a Secret cannot. The operator
		// replaces them.
		secret = strings.ReplaceAll(user, "_", "-") + "." + ref.Name + ".credentials.postgresql.acid.zalan.do"
	}
	switch {
	case dbName == "" || user == "":
		return databaseFailed(v1alpha1.ReasonAmbiguous,
			"%s %q does not have exactly one database. Set spec.database.postgresClusterRef.database and user.", ref.Kind, ref.Name)
	case !ready:
		return databaseWaits("%s %q is not ready. See its status.", ref.Kind, ref.Name)
	}
	return databaseReady(connection{
		// Neither operator has certificates that the server can verify.
		dsn:      dsn(user, ptr.Deref(ref.Host, host+"."+s.Subject.Namespace+".svc"), 5432, dbName, postgresqlv1alpha1.SSLRequire),
		password: cmp.Or(ref.PasswordSecretRef, &commonv1alpha1.LocalSecretKeySelector{Name: secret, Key: keyPassword}),
	})
}

// A tenantSpec has the field that the function reads from the spec of a Tenant.
type tenantSpec struct {
	// ResourceRef is set if the Tenant is a claim. It names its composite.
	ResourceRef *corev1.ObjectReference `json:"resourceRef"`
}

type tenantStatus struct {
	xpv2.ConditionedStatus `json:",inline"`
	v1alpha1.TenantStatus  `json:",inline"`
}

// tenantDatabase returns the database of a Tenant that is Ready for its current spec.
func (s *server) tenantDatabase(name string) database {
	selector := composite.ByName(v1alpha1.TenantGroupVersionKind, s.Subject.Namespace, name)
	found, fetched := composite.Require[tenantSpec, tenantStatus](s.Builder, "database-tenant", selector)
	switch {
	case !fetched:
		return databaseWaits("Waiting for the status of Tenant %q.", name)
	case len(found) == 0:
		return databaseFailed(v1alpha1.ReasonNotFound, "Tenant %q does not exist in this namespace.", name)
	}
	tenant, st := found[0], found[0].Status
	current := st.ObservedGeneration == tenant.Metadata.Generation && tenant.Metadata.DeletionTimestamp == nil
	ready := current && st.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue
	if !ready || st.Host == "" || st.SecretRef == nil {
		return databaseWaits("Tenant %q is not Ready. See its conditions.", name)
	}

	observed := s.pgDatabaseOf(tenant) // Only the PGDatabase has the SSL mode and the CA certificates.
	if observed.Consumer.Host == "" {
		return databaseWaits("Waiting for the connection details of Tenant %q.", name)
	}
	out := databaseReady(connection{
		dsn: dsn("", st.Host, st.Port, st.Database, observed.Consumer.SSLMode),
		// A rotation changes the user name too, so replicas read it from the Secret.
		username: &commonv1alpha1.LocalSecretKeySelector{Name: st.SecretRef.Name, Key: keyUsername},
		password: &commonv1alpha1.LocalSecretKeySelector{Name: st.SecretRef.Name, Key: keyPassword},
	})
	if observed.Consumer.CABundle != "" {
		out.connection.caSecret = st.SecretRef.Name
	}
	out.verifiedSecret = observed.LoginVerifiedSecret
	return out
}

// pgDatabaseOf returns the state of a Tenant's PGDatabase. It is empty until Crossplane has fetched
// it.
func (s *server) pgDatabaseOf(tenant composite.Object[tenantSpec, tenantStatus]) postgresqlv1alpha1.PGDatabaseObservation {
	xrName := tenant.Metadata.Name
	isComposite := func(o metav1.OwnerReference) bool { return o.UID != "" && o.UID == tenant.Metadata.UID }
	if ref := tenant.Spec.ResourceRef; ref != nil { // The Tenant is a claim.
		xrName = ref.Name
		isComposite = func(o metav1.OwnerReference) bool { return o.Kind == ref.Kind && o.Name == ref.Name }
	}
	gvk := postgresqlv1alpha1.PGDatabaseGroupVersionKind
	found, _ := composite.Require[struct{}, postgresqlv1alpha1.PGDatabaseStatus](s.Builder, "database-tenant-database", &fnv1.ResourceSelector{
		ApiVersion: gvk.GroupVersion().String(), Kind: gvk.Kind, Namespace: ptr.To(s.Subject.Namespace),
		Match: &fnv1.ResourceSelector_MatchLabels{MatchLabels: &fnv1.MatchLabels{Labels: map[string]string{"crossplane.io/composite": xrName}}},
	})
	for _, d := range found {
		if isComposite(d.Controller()) { // Any user can set the label, so check the owner.
			return d.Status.AtProvider
		}
	}
	return postgresqlv1alpha1.PGDatabaseObservation{}
}
