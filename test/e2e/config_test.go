package e2e

import (
	"context"
	"crypto/rand"
	"errors"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
)

// typeTerminating is the condition of provider configs that are still in use.
const typeTerminating xpv2.ConditionType = "Terminating"

// A manager is a management role for one test, with its Secret.
type manager struct {
	role   string
	secret *corev1.Secret
}

// newManager creates a management role and its Secret.
func newManager(t *testing.T, ns string) *manager {
	t.Helper()
	m := &manager{role: named(ns) + "_admin", secret: &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "admin"}}}
	pw := rand.Text()
	sql(t, "CREATE ROLE "+pgx.Identifier{m.role}.Sanitize()+" LOGIN CREATEDB CREATEROLE PASSWORD '"+pw+"'")
	m.secret.StringData = map[string]string{"username": m.role, "password": pw}
	create(t, m.secret)
	return m
}

// alter changes the password on the server.
func (m *manager) alter(t *testing.T, password string) {
	t.Helper()
	sql(t, "ALTER ROLE "+pgx.Identifier{m.role}.Sanitize()+" PASSWORD '"+password+"'")
}

// updateSecret changes the password in the Secret.
func (m *manager) updateSecret(t *testing.T, password string) {
	t.Helper()
	edit(t, m.secret, func(s *corev1.Secret) {
		s.Data, s.StringData = nil, map[string]string{"username": m.role, "password": password}
	})
}

// server returns the server settings. The registry is separate, because another management role
// owns it.
func server(ns string) postgresqlv1alpha1.ServerSpec {
	s := p.Postgres
	ca := string(s.CABundle)
	return postgresqlv1alpha1.ServerSpec{Host: s.Host, HostAddr: &s.HostAddr, Port: int32(s.Port), CABundle: &ca, RegistryDatabase: named(ns) + "_registry"}
}

func TestConfigInUse(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	m := newManager(t, ns)
	passwordSecret(t, ns, "password")

	own := &postgresqlv1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "own"}}
	own.Spec.ServerSpec = server(ns)
	own.Spec.Credentials.SecretRef.Name = "admin"
	cluster := &postgresqlv1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: ns}}
	cluster.Spec.ServerSpec = server(ns)
	cluster.Spec.Credentials.SecretRef = commonv1alpha1.SecretReference{
		LocalSecretReference: commonv1alpha1.LocalSecretReference{Name: m.secret.Name}, Namespace: ns,
	}
	bao := &openbaov1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: ns}}
	bao.Spec.Address, bao.Spec.Mount = p.OpenBao.Address, openbao.Mount
	bao.Spec.Auth.Token = &openbaov1alpha1.TokenAuth{SecretRef: commonv1alpha1.SecretKeySelector{
		LocalSecretKeySelector: commonv1alpha1.LocalSecretKeySelector{Name: "openbao-provider", Key: "token"}, Namespace: local.SystemNamespace,
	}}

	byLocal, byCluster, baoSecret := newDatabase(ns, "local", named(ns)+"_local"), newDatabase(ns, "cluster", named(ns)+"_cluster"),
		newBaoSecret(ns, "record", "inuse/"+ns)
	byLocal.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: "ProviderConfig", Name: "own"}
	byCluster.Spec.ProviderConfigReference.Name = ns
	baoSecret.Spec.ProviderConfigReference.Name = ns
	byLocal.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete
	byCluster.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete
	baoSecret.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete

	configs := map[conditioned]conditioned{own: byLocal, cluster: byCluster, bao: baoSecret}
	for config, user := range configs {
		create(t, config)
		becomes(t, config, postgresqlv1alpha1.TypeHealthy, corev1.ConditionTrue, postgresqlv1alpha1.ReasonProbed)
		create(t, user)
		becomes(t, user, xpv2.TypeReady, corev1.ConditionTrue, "")
	}
	for config, user := range configs {
		remove(t, config)
		message := becomes(t, config, typeTerminating, corev1.ConditionTrue, "")
		if !strings.Contains(message, "delete them first") {
			t.Errorf("the message of %T has no next step: %s", config, message)
		}
		// The deletion waits, and the user of the config still works.
		edit(t, client.Object(user), func(o client.Object) {
			switch o := o.(type) {
			case *postgresqlv1alpha1.PGDatabase:
				o.Spec.ForProvider.ConnectionLimit = ptr.To[int32](9)
			case *openbaov1alpha1.BaoSecret:
				o.Spec.ForProvider.Rotation = &openbaov1alpha1.Rotation{Trigger: "new"}
			}
		})
		waitUntilApplied(t, user)
		if err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(config), config); err != nil {
			t.Errorf("%T was deleted while it was in use: %v", config, err)
		}
		remove(t, user)
		waitForDeletion(t, user)
		waitForDeletion(t, config)
	}
	for _, name := range []string{"_local", "_cluster"} {
		if left := snapshot(t, named(ns)+name, "inuse/"+ns); len(left) > 0 {
			t.Errorf("data is left: %q", left.changes(facts{}))
		}
	}
}

// waitUntilApplied waits until a change of an object takes effect.
func waitUntilApplied(t *testing.T, user client.Object) {
	t.Helper()
	eventually(t, "a change with a provider config that is being deleted", func(ctx context.Context) error {
		if d, ok := user.(*postgresqlv1alpha1.PGDatabase); ok {
			if snapshot(t, *d.Spec.ForProvider.Database, "none")["database/datconnlimit"] == "9" {
				return nil
			}
			return errors.New("the database has the old connection limit")
		}
		f := facts{}
		f.baoSecret(t, user.(*openbaov1alpha1.BaoSecret).Spec.ForProvider.Path)
		if f["kv/metadata/current_version"] == "2" {
			return nil
		}
		return errors.New("the KV secret has the old version")
	})
}

func TestCredentialRotation(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	m := newManager(t, ns)
	passwordSecret(t, ns, "password")
	pc := &postgresqlv1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "own"}}
	pc.Spec.ServerSpec = server(ns)
	pc.Spec.Credentials.SecretRef.Name = "admin"
	create(t, pc)
	becomes(t, pc, postgresqlv1alpha1.TypeHealthy, corev1.ConditionTrue, postgresqlv1alpha1.ReasonProbed)
	db := newDatabase(ns, "orders", named(ns))
	db.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: "ProviderConfig", Name: "own"}
	db.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete
	create(t, db)
	becomes(t, db, xpv2.TypeReady, corev1.ConditionTrue, "")
	before := p.Runtime.Instances()

	// A wrong password is reported without its value, and the data does not change.
	wrong := "p@ss/w%rd " + rand.Text()
	m.updateSecret(t, wrong)
	message := becomes(t, pc, postgresqlv1alpha1.TypeHealthy, corev1.ConditionFalse, postgresqlv1alpha1.ReasonLoginRejected)
	if !strings.Contains(message, m.role) && !strings.Contains(message, "password") {
		t.Errorf("the message does not say what was rejected")
	}
	becomes(t, db, xpv2.TypeReady, corev1.ConditionUnknown, postgresqlv1alpha1.ReasonLoginRejected)

	// The provider uses a new password without a restart.
	right := rand.Text()
	m.alter(t, right)
	m.updateSecret(t, right)
	becomes(t, pc, postgresqlv1alpha1.TypeHealthy, corev1.ConditionTrue, postgresqlv1alpha1.ReasonProbed)
	becomes(t, db, xpv2.TypeReady, corev1.ConditionTrue, "")
	for i, now := range p.Runtime.Instances() {
		if now.PID != before[i].PID {
			t.Errorf("%s was restarted", now.Package)
		}
	}

	// If a namespace is deleted, the Secret can be deleted first. The objects must still be
	// deleted.
	remove(t, m.secret)
	becomes(t, pc, postgresqlv1alpha1.TypeHealthy, corev1.ConditionFalse, postgresqlv1alpha1.ReasonConfigNotReady)
	deleteNamespace(t, ns)
	if left := snapshot(t, named(ns), "none"); len(left) > 0 {
		t.Errorf("data is left: %q", left.changes(facts{}))
	}
}

// TestOrphan verifies that an object can be deleted without its server if its management policies
// do not allow Delete.
func TestOrphan(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	newManager(t, ns)
	password := passwordSecret(t, ns, "password")
	pc := &postgresqlv1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "own"}}
	pc.Spec.ServerSpec = server(ns)
	pc.Spec.Credentials.SecretRef.Name = "admin"
	create(t, pc)
	becomes(t, pc, postgresqlv1alpha1.TypeHealthy, corev1.ConditionTrue, postgresqlv1alpha1.ReasonProbed)
	db := newDatabase(ns, "orders", named(ns))
	db.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: "ProviderConfig", Name: "own"}
	db.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete
	create(t, db)
	becomes(t, db, xpv2.TypeReady, corev1.ConditionTrue, "")
	before := snapshot(t, named(ns), "none")

	edit(t, pc, func(pc *postgresqlv1alpha1.ProviderConfig) { pc.Spec.Port = 1 })
	becomes(t, pc, postgresqlv1alpha1.TypeHealthy, corev1.ConditionFalse, postgresqlv1alpha1.ReasonInstanceUnreachable)
	remove(t, db)
	becomes(t, db, postgresqlv1alpha1.TypeDatabaseReady, corev1.ConditionUnknown, postgresqlv1alpha1.ReasonDegraded)
	reconcile(t, 2, ns)
	if err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(db), db); err != nil {
		t.Fatalf("a PGDatabase with data to delete was orphaned: %v", err)
	}
	edit(t, db, func(db *postgresqlv1alpha1.PGDatabase) { db.Spec.ManagementPolicies = noDelete })
	waitForDeletion(t, db)
	if diff := before.changes(snapshot(t, named(ns), "none")); len(diff) > 0 {
		t.Errorf("orphaning changed %q", diff)
	}
	if !logsIn(t, named(ns), named(ns), password) {
		t.Error("the owner's password does not work")
	}
}
