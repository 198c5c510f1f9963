package postgresql

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
)

func connectionLimit(limit int32) func(*v1alpha1.PGDatabase) {
	return func(db *v1alpha1.PGDatabase) { db.Spec.ForProvider.Owner.ConnectionLimit = ptr.To(limit) }
}

// TestLimits verifies that the limits of a ClusterProviderConfig refuse a new database before
// anything is created, and that they do not affect a database that exists.
func TestLimits(t *testing.T) {
	c := newCluster(t)
	shop := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}
	if err := c.kube.Create(t.Context(), shop); err != nil {
		t.Fatal(err)
	}
	old := c.create(t, "limits-old", "limits-old")
	c.expect(t, old, xpv2.ReasonAvailable)
	databases := query[int32](t, "terdut", `SELECT count(*) FROM terdut_registry.object o JOIN pg_database d ON d.datname = o.name
		WHERE o.kind = 'database' AND o.control_plane = 'here' AND o.owner_namespace = 'shop'`)
	change(t, c, &v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: "default"}}, func(pc *v1alpha1.ClusterProviderConfig) {
		pc.Spec.Limits = v1alpha1.Limits{ConnectionLimit: 10, DatabasesPerNamespace: databases}
		pc.Spec.AllowedNamespaces = commonv1alpha1.AllowedNamespaces{
			From: commonv1alpha1.NamespacesSelector, Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"databases": "yes"}},
		}
	})

	// Each refusal names the limit. The next one shows when the previous one is resolved.
	db := c.create(t, "limits-new", "limits-new")
	refused := func(reason xpv2.ConditionReason, message string) {
		t.Helper()
		c.expect(t, db, reason)
		if m := db.GetCondition(v1alpha1.TypePreflightPassed).Message; !strings.Contains(m, message) {
			t.Errorf("the message %q does not contain %q", m, message)
		}
		if n := leftovers(t, "limits-new"); n != 0 {
			t.Fatalf("%d objects and registry rows of a refused database are on the server", n)
		}
	}
	refused(v1alpha1.ReasonLimitExceeded, "connectionLimit -1 exceeds the highest value")
	change(t, c, db, connectionLimit(11))
	refused(v1alpha1.ReasonLimitExceeded, "set it to a value from 1 to 10")
	change(t, c, db, connectionLimit(10))
	refused(v1alpha1.ReasonRefNotPermitted, `does not allow new databases in namespace "shop"`)
	change(t, c, shop, func(ns *corev1.Namespace) { ns.Labels = map[string]string{"databases": "yes"} })
	refused(v1alpha1.ReasonLimitExceeded, `namespace "shop" has`)
	change(t, c, shop, func(ns *corev1.Namespace) { ns.Labels = nil })

	// The existing database is still reconciled. Its connection limit can be lowered, but not
	// raised above the limit.
	roleLimit := func() int32 {
		return query[int32](t, "postgres", "SELECT rolconnlimit FROM pg_roles WHERE rolname = 'limits-old'")
	}
	c.expect(t, old, xpv2.ReasonAvailable)
	change(t, c, old, connectionLimit(20))
	c.expect(t, old, xpv2.ReasonAvailable)
	change(t, c, old, connectionLimit(21))
	c.expect(t, old, v1alpha1.ReasonLimitExceeded)
	if n := roleLimit(); n != 20 {
		t.Errorf("the connection limit is %d after a refused change, want 20", n)
	}
	change(t, c, old, connectionLimit(5))
	c.expect(t, old, xpv2.ReasonAvailable)
	if n := roleLimit(); n != 5 {
		t.Errorf("the connection limit is %d, want 5", n)
	}
}
