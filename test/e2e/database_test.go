package e2e

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
)

// roleLogin opens a session like an application.
func roleLogin(t *testing.T, database, role, password string) *pgx.Conn {
	t.Helper()
	cfg, err := pgx.ParseConfig(p.Postgres.ConnString("postgres"))
	if err != nil {
		t.Fatal("cannot parse connection string")
	}
	cfg.Database, cfg.User, cfg.Password = database, role, password
	c, err := pgx.ConnectConfig(t.Context(), cfg)
	if err != nil {
		t.Fatalf("cannot log in: SQLSTATE %q", sqlState(err))
	}
	t.Cleanup(func() { _ = c.Close(context.Background()) })
	return c
}

// TestOpenSessions verifies that a deletion waits for open sessions, unless the spec terminates
// them.
func TestOpenSessions(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	password := passwordSecret(t, ns, "password")
	held, byHand := newDatabase(ns, "held", named(ns)+"_held"), newDatabase(ns, "byhand", named(ns)+"_byhand")
	for _, db := range []*postgresqlv1alpha1.PGDatabase{held, byHand} {
		db.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete
		create(t, db)
	}
	bothReady(t, held, byHand)
	name := named(ns) + "_held"
	first, second := roleLogin(t, name, name, password), roleLogin(t, name, name, password)

	remove(t, held)
	message := becomes(t, held, postgresqlv1alpha1.TypeDatabaseReady, corev1.ConditionFalse, postgresqlv1alpha1.ReasonInUse)
	if !strings.Contains(message, "2") {
		t.Errorf("the message does not have the number of sessions: %s", message)
	}
	reconcile(t, 1, ns)
	for _, c := range []*pgx.Conn{first, second} {
		if err := c.Ping(t.Context()); err != nil {
			t.Errorf("a session was terminated: %v", err)
		}
	}
	if n := count(t, superuser(t, "postgres"), "SELECT count(*) FROM pg_stat_activity WHERE datname = $1 AND usename <> $1", name); n != 0 {
		t.Errorf("the provider has %d sessions in the database, want 0", n)
	}
	edit(t, held, func(db *postgresqlv1alpha1.PGDatabase) { db.Spec.ForProvider.TerminateConnections = true })
	waitForDeletion(t, held)
	if left := snapshot(t, name, "none"); len(left) > 0 || first.Ping(t.Context()) == nil {
		t.Errorf("data or a session is left: %q", left.changes(facts{}))
	}

	sql(t, "DROP DATABASE "+ident(named(ns)+"_byhand"), "DROP ROLE "+ident(named(ns)+"_byhand"))
	remove(t, byHand)
	waitForDeletion(t, byHand)
	if left := snapshot(t, named(ns)+"_byhand", "none"); len(left) > 0 {
		t.Errorf("data is left: %q", left.changes(facts{}))
	}
}

// TestTwoNamesOfOneServer verifies that two provider configs with different names for one server
// share the registry and the KV secrets.
func TestTwoNamesOfOneServer(t *testing.T) {
	t.Parallel()
	winner, loser := namespace(t), namespace(t)
	_, _ = ownConfigs(t, winner)
	ownPG, _ := ownConfigs(t, loser)
	allow(t, ownPG, func(pc *postgresqlv1alpha1.ClusterProviderConfig) {
		pc.Spec.Host, pc.Spec.HostAddr = p.Postgres.HostAddr, nil
	})
	eventually(t, "the provider config with the other host name to be healthy", func(ctx context.Context) error {
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(ownPG), ownPG); err != nil {
			return err
		}
		if c := ownPG.GetCondition(postgresqlv1alpha1.TypeHealthy); c.Status != corev1.ConditionTrue || c.ObservedGeneration != ownPG.Generation {
			return errors.New("it is not healthy")
		}
		return nil
	})
	name, path := named(winner), "two/"+winner
	password := passwordSecret(t, winner, "password")
	passwordSecret(t, loser, "password")
	first, baoSecret := ownPair(winner, "first", winner, name, path)
	second, recordSecond := ownPair(loser, "second", loser, name, path)
	first.Spec.ForProvider.DeletionPolicy, baoSecret.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete, commonv1alpha1.DeletionDelete
	second.Spec.ForProvider.DeletionPolicy, recordSecond.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete, commonv1alpha1.DeletionDelete
	second.Spec.ForProvider.TerminateConnections = true
	create(t, first)
	create(t, baoSecret)
	bothReady(t, first, baoSecret)
	before := snapshot(t, name, path)
	create(t, second)
	create(t, recordSecond)
	notReadyFor(t, postgresqlv1alpha1.ReasonConflict, second, recordSecond)
	for _, o := range []client.Object{second, recordSecond} {
		remove(t, o)
		waitForDeletion(t, o)
	}
	if diff := before.changes(snapshot(t, name, path)); len(diff) > 0 {
		t.Errorf("the second object changed data of the first one: %q", diff)
	}
	if !logsIn(t, name, name, password) {
		t.Error("the password of the first object does not work")
	}
}

// TestPasswordMissing verifies that the role does not change while its password is missing, and
// that the provider continues when the password is back.
func TestPasswordMissing(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	name := named(ns)
	secret := &corev1.Secret{}
	secret.Namespace, secret.Name = ns, "password"
	secret.Data = map[string][]byte{"other": []byte("x")}
	create(t, secret)
	db := newDatabase(ns, "orders", name)
	create(t, db)
	// At first the Secret does not have the key, and there is no role.
	becomes(t, db, xpv2.TypeReady, corev1.ConditionFalse, postgresqlv1alpha1.ReasonCredentialNotReady)
	if s := db.GetCondition(xpv2.TypeSynced); s.Status != corev1.ConditionTrue {
		t.Errorf("waiting is reported as an error: %s", s.Message)
	}
	if f := snapshot(t, name, "none"); len(f) > 0 {
		t.Errorf("data was written without a password: %q", f.changes(facts{}))
	}
	const password = "the first one"
	fill := func(s *corev1.Secret) { s.Data = map[string][]byte{"password": []byte(password)} }
	edit(t, secret, fill)
	bothReady(t, db)
	if w := warnings(t, db); len(w) > 0 {
		t.Errorf("unexpected warnings while waiting: %q", w)
	}
	before := snapshot(t, name, "none")

	for what, how := range map[string]func(*corev1.Secret){
		"KeyAbsent": func(s *corev1.Secret) { s.Data = map[string][]byte{"other": []byte("x")} },
		"Empty":     func(s *corev1.Secret) { s.Data = map[string][]byte{"password": {}} },
		"Newline":   func(s *corev1.Secret) { s.Data = map[string][]byte{"password": []byte("\n")} },
	} {
		edit(t, secret, how)
		message := becomes(t, db, postgresqlv1alpha1.TypeRoleReady, corev1.ConditionFalse, postgresqlv1alpha1.ReasonCredentialNotReady)
		becomes(t, db, xpv2.TypeReady, corev1.ConditionFalse, "")
		if message == "" || !logsIn(t, name, name, password) {
			t.Errorf("%s: the old password does not work, or the message is empty", what)
		}
		if s := db.GetCondition(xpv2.TypeSynced); s.Status != corev1.ConditionTrue {
			t.Errorf("%s: waiting is reported as an error: %s", what, s.Message)
		}
		edit(t, secret, fill)
		bothReady(t, db)
	}
	remove(t, secret)
	becomes(t, db, postgresqlv1alpha1.TypeRoleReady, corev1.ConditionFalse, postgresqlv1alpha1.ReasonCredentialNotReady)
	reconcile(t, 2, ns)
	if !logsIn(t, name, name, password) {
		t.Error("Deleted: the old password does not work")
	}
	same(t, "without its Secret", before, snapshot(t, name, "none"), "role/rolpassword", "role/rolcanlogin")
	again := &corev1.Secret{}
	again.Namespace, again.Name = ns, "password"
	fill(again)
	create(t, again)
	bothReady(t, db)
	same(t, "with its Secret again", before, snapshot(t, name, "none"), "role/rolpassword")
}
