package postgresql

import (
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
)

// expectSessions fails the test unless the databases that match a pattern have had this many sessions, and
// the management role has reused its connections since a time.
func expectSessions(t *testing.T, since time.Time, pattern string, want int) {
	t.Helper()
	if n := query[int](t, "postgres", "SELECT sum(sessions)::int FROM pg_stat_database WHERE datname LIKE $1", pattern); n != want {
		t.Errorf("%d sessions in %q, want %d", n, pattern, want)
	}
	if n := query[int](t, "postgres", "SELECT count(*) FROM pg_stat_activity WHERE usename = 'terdut_admin' AND backend_start > $1", since); n != 0 {
		t.Errorf("%d new connections of the management role, want the existing ones to be reused", n)
	}
}

// TestConnections verifies that a new database needs one new connection, which proves its login. That
// includes its extensions, the time until its Secret is delivered, and the Secret itself.
func TestConnections(t *testing.T) {
	c := newCluster(t)
	first := c.create(t, "connections", "connections")
	c.expect(t, first, xpv2.ReasonAvailable) // Opens the connections that all databases share.
	start := time.Now()

	const databases = 3
	for i := range databases {
		name := fmt.Sprintf("connections-%d", i)
		if err := c.kube.Create(t.Context(), login("shop", name+"-source", name, firstPassword)); err != nil {
			t.Fatal(err)
		}
		db := c.create(t, name, types.UID(name))
		change(t, c, db, func(db *v1alpha1.PGDatabase) {
			db.Spec.ForProvider.Owner.PasswordFrom.SecretKeyRef.Name = name + "-source"
		})
		delivered := login("shop", name, name, firstPassword)
		if err := c.kube.Delete(t.Context(), delivered); err != nil {
			t.Fatal(err)
		}
		c.expect(t, db, v1alpha1.ReasonSecretNotReady)
		c.expect(t, db, v1alpha1.ReasonSecretNotReady)
		if err := c.kube.Create(t.Context(), delivered); client.IgnoreAlreadyExists(err) != nil {
			t.Fatal(err)
		}
		c.expect(t, db, xpv2.ReasonAvailable)
	}
	expectSessions(t, start, "connections-%", databases)
}
