// Package bench measures the product on its own control plane. Each benchmark runs once, see make
// bench. To compare two commits, run it at both on the same idle machine, and use benchstat.
// Tenants are measured on a real node instead, see test/cluster.
package bench

import (
	"context"
	"crypto/rand"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/postgres"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

// pollInterval is the resolution of measured times.
const pollInterval = 50 * time.Millisecond

var p onplane.Product

func TestMain(m *testing.M) {
	if flag.Parse(); flag.Lookup("test.bench").Value.String() == "" {
		return // There are only benchmarks, so nothing needs a control plane.
	}
	os.Exit(onplane.Tests{
		Name: "bench", Started: func(started onplane.Product) { p = started },
		Options: func(string) (product.Options, error) {
			return product.Options{Plane: local.Options{Postgres: postgres.Options{TLS: true, Conf: statementsConf}}}, nil
		},
	}.Run(m))
}

// A scenario is a benchmark with its own namespace.
type scenario struct {
	*testing.B

	ns string
	// cache makes frequent reads free for the API server.
	cache cache.Cache
	// superuser is the only connection of the benchmark, because new connections are measured.
	superuser *pgx.Conn
}

func newScenario(b *testing.B) scenario {
	b.ReportMetric(0, "ns/op") // This hides the total time, which includes the set-up.
	c, err := cache.New(p.Config(), cache.Options{Scheme: p.Client.Scheme()})
	s := scenario{B: b, ns: "bench-" + strings.ToLower(rand.Text()), cache: c}
	s.must(err)
	// The namespace stays, because its deletion would slow down the next benchmark.
	s.must(p.Client.Create(b.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: s.ns}}))
	go c.Start(b.Context()) // Reads from a cache that does not start fail.
	c.WaitForCacheSync(b.Context())
	s.superuser, err = p.Postgres.Connect(b.Context(), "postgres")
	s.must(err)
	b.Cleanup(func() { _ = s.superuser.Close(context.Background()) })
	s.exec("CREATE EXTENSION IF NOT EXISTS pg_stat_statements")
	return s
}

func (s scenario) exec(sql string) {
	_, err := s.superuser.Exec(s.Context(), sql)
	s.must(err)
}

func (s scenario) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// object returns an object in the namespace. Its spec is formatted YAML.
func (s scenario) object(gvk schema.GroupVersionKind, name, specFormat string, args ...any) *unstructured.Unstructured {
	spec, err := local.Parse(fmt.Appendf(nil, specFormat, args...))
	s.must(err)
	u := onplane.Object(gvk, s.ns, name)
	u.Object["spec"] = spec[0].Object
	return u
}

// createAll creates objects at once, and reports the time until all are Ready.
func (s scenario) createAll(objects []*unstructured.Unstructured) {
	before, start := s.usage(), time.Now()
	for _, o := range objects {
		s.must(p.Client.Create(s.Context(), o))
	}
	s.waitForCondition(objects, "Ready", corev1.ConditionTrue)
	s.ReportMetric(time.Since(start).Seconds(), "sec-until-ready")
	s.ReportMetric((s.usage().connections-before.connections)/float64(len(objects)), "connections/creation")
	throttled := 0.0
	for _, o := range objects {
		if onplane.Condition(o, "Responsive").Status == corev1.ConditionFalse {
			throttled++ // Crossplane's circuit breaker is open for this object.
		}
	}
	s.ReportMetric(throttled, "throttled")
}

// deleteAll deletes all objects of the first kind at once. It reports the time until no object of
// any of the kinds is left.
func (s scenario) deleteAll(kinds ...schema.GroupVersionKind) {
	start := time.Now()
	s.must(p.Client.DeleteAllOf(s.Context(), onplane.Object(kinds[0], "", ""), client.InNamespace(s.ns)))
	for _, gvk := range kinds {
		s.waitFor("the deletion of each "+gvk.Kind, pollInterval, func(ctx context.Context) (bool, error) {
			l := &unstructured.UnstructuredList{}
			l.SetGroupVersionKind(gvk)
			err := s.cache.List(ctx, l, client.InNamespace(s.ns), client.UnsafeDisableDeepCopy)
			return len(l.Items) == 0, err
		})
	}
	s.ReportMetric(time.Since(start).Seconds(), "sec-until-deleted")
}

// waitForCondition waits until all objects have a condition. It leaves their current state in them.
func (s scenario) waitForCondition(objects []*unstructured.Unstructured, condition string, status corev1.ConditionStatus) {
	for _, o := range objects {
		s.waitFor(fmt.Sprintf("%s=%s of %q", condition, status, o.GetName()), pollInterval, func(ctx context.Context) (bool, error) {
			err := s.cache.Get(ctx, client.ObjectKeyFromObject(o), o)
			return onplane.Condition(o, condition).Status == status, client.IgnoreNotFound(err)
		})
	}
}

func (s scenario) waitFor(what string, interval time.Duration, done wait.ConditionWithContextFunc) {
	if err := wait.PollUntilContextTimeout(s.Context(), interval, *onplane.Timeout, true, done); err != nil {
		s.Fatalf("cannot wait for %s: %v", what, err)
	}
}
