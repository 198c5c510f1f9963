package usage

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
)

// A fakeServer has the same size for all databases, and counts how often it was measured.
type fakeServer struct {
	usage    []postgresql.DatabaseUsage
	usageErr error
	measured map[string]int
}

func (s *fakeServer) Usage(context.Context, string) ([]postgresql.DatabaseUsage, error) {
	return s.usage, s.usageErr
}

func (s *fakeServer) Size(_ context.Context, database string) (int64, error) {
	s.measured[database]++
	return 8 * mebibyte, nil
}

// database returns a PGDatabase. Its uid is its name.
func database(name, tenant string) *v1alpha1.PGDatabase {
	db := &v1alpha1.PGDatabase{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, UID: types.UID(name)}}
	db.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: "ClusterProviderConfig", Name: "default"}
	if tenant != "" {
		db.OwnerReferences = []metav1.OwnerReference{{APIVersion: "terdut.ryuvia.com/v1alpha1", Kind: "Tenant", Name: tenant, UID: "t", Controller: ptr.To(true)}}
	}
	return db
}

// series returns the exported series by name and NAMESPACE/NAME.
func series(t *testing.T, m *Meter) map[string]float64 {
	t.Helper()
	r := prometheus.NewPedanticRegistry()
	r.MustRegister(m)
	families, err := r.Gather()
	if err != nil {
		t.Fatalf("cannot gather metrics: %v", err)
	}
	out := map[string]float64{}
	for _, f := range families {
		for _, s := range f.GetMetric() {
			labels := map[string]string{}
			for _, l := range s.GetLabel() {
				labels[l.GetName()] = l.GetValue()
			}
			out[f.GetName()+" "+labels["namespace"]+"/"+labels["name"]] = s.GetGauge().GetValue()
		}
	}
	return out
}

// TestMeter verifies what is measured in each round, and the metrics.
func TestMeter(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	if err := openbaov1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	orders, password := database("orders-1a2b", "orders"), &openbaov1alpha1.BaoSecret{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "orders-password"}}
	orders.Spec.ForProvider.Owner.PasswordFrom.BaoSecretRef = &commonv1alpha1.LocalSecretKeySelector{Name: password.Name, Key: "password"}
	password.Status.AtProvider.Version, password.Status.AtProvider.RotatedTime = 2, ptr.To(metav1.Unix(1767323045, 0))
	kube := fake.NewClientBuilder().WithScheme(scheme).WithObjects(orders, password, database("legacy", ""), database("planned", "planned")).Build()
	s := &fakeServer{measured: map[string]int{}, usage: []postgresql.DatabaseUsage{
		{Database: "shop_orders", Holder: "orders-1a2b", Connections: 3, ConnectionLimit: 50},
		{Database: "legacy", Holder: "legacy", Connections: 1, ConnectionLimit: -1},
		{Database: "another", Holder: "a PGDatabase of another provider config", Connections: 1, ConnectionLimit: -1},
	}}
	m := &Meter{
		kube: kube, interval: time.Hour, log: logging.NewNopLogger(), last: map[types.UID]*measurement{},
		connect: func(context.Context, *v1alpha1.PGDatabase) (server, error) { return s, nil },
	}
	check := func(what string, want map[string]float64, measured map[string]int) {
		t.Helper()
		if diff := cmp.Diff(want, series(t, m)); diff != "" {
			t.Errorf("%s: series: -want, +got:\n%s", what, diff)
		}
		if diff := cmp.Diff(measured, s.measured); diff != "" {
			t.Errorf("%s: measurements of sizes: -want, +got:\n%s", what, diff)
		}
	}
	check("before the first round", map[string]float64{}, map[string]int{})

	m.measure(t.Context())
	once := map[string]int{"shop_orders": 1, "legacy": 1}
	legacy := map[string]float64{"terdut_database_connections shop/PGDatabase/legacy": 1, "terdut_database_size_bytes shop/PGDatabase/legacy": 8 * mebibyte}
	both := func(connections float64) map[string]float64 {
		return map[string]float64{
			"terdut_database_connections shop/orders": connections, "terdut_database_connection_limit shop/orders": 50,
			"terdut_database_size_bytes shop/orders":                 8 * mebibyte,
			"terdut_database_credential_created_seconds shop/orders": 1767323045,
			"terdut_database_connections shop/PGDatabase/legacy":     1, "terdut_database_size_bytes shop/PGDatabase/legacy": 8 * mebibyte,
		}
	}
	check("first round", both(3), once)

	s.usage[0].Connections = 4
	m.measure(t.Context())
	check("second round, which only counts connections", both(4), once)

	s.usageErr = errors.New("unreachable")
	m.measure(t.Context())
	check("unreachable server", map[string]float64{}, once)
	s.usageErr = nil
	m.measure(t.Context())
	check("reachable again", both(4), once)

	all := s.usage
	s.usage = all[1:]
	m.measure(t.Context())
	s.usage = all
	m.measure(t.Context())
	once["shop_orders"]++
	check("a database that was lost and recreated is measured again", both(4), once)

	if err := kube.Delete(t.Context(), orders, client.GracePeriodSeconds(0)); err != nil {
		t.Fatal(err)
	}
	check("deleted PGDatabase, before the next round", legacy, once)
	m.measure(t.Context())
	if _, ok := m.Of(orders.UID); ok {
		t.Error("the measurement of a deleted PGDatabase is kept")
	}
}

// TestReport verifies that a status changes only after a clear change.
func TestReport(t *testing.T) {
	reported := func(size string, connections, limit int32) *v1alpha1.UsageObservation {
		return &v1alpha1.UsageObservation{Size: size, Connections: connections, ConnectionLimit: limit}
	}
	for name, tc := range map[string]struct {
		current *v1alpha1.UsageObservation
		usage   Usage
		want    *v1alpha1.UsageObservation
	}{
		"new database":               {nil, Usage{Size: 8 * mebibyte, Connections: 2, ConnectionLimit: 50}, nil},
		"first data":                 {nil, Usage{Size: 100*mebibyte + 1, Connections: 2, ConnectionLimit: 50}, reported("101Mi", 2, 50)},
		"first connections":          {nil, Usage{Size: 8 * mebibyte, Connections: 10, ConnectionLimit: 50}, reported("8Mi", 10, 50)},
		"some growth":                {reported("900Mi", 10, 50), Usage{Size: 1000 * mebibyte, Connections: 15, ConnectionLimit: 50}, reported("900Mi", 10, 50)},
		"much growth":                {reported("900Mi", 10, 50), Usage{Size: 1080 * mebibyte, Connections: 15, ConnectionLimit: 50}, reported("1080Mi", 15, 50)},
		"some growth of a large one": {reported("50Gi", 10, 50), Usage{Size: 59 * gibibyte, Connections: 10, ConnectionLimit: 50}, reported("50Gi", 10, 50)},
		"much growth of a large one": {reported("50Gi", 10, 50), Usage{Size: 60*gibibyte + 1, Connections: 10, ConnectionLimit: 50}, reported("61Gi", 10, 50)},
		"deleted data":               {reported("50Gi", 10, 50), Usage{Size: 8 * mebibyte, Connections: 10, ConnectionLimit: 50}, reported("8Mi", 10, 50)},
		"more connections":           {reported("900Mi", 10, 50), Usage{Size: 900 * mebibyte, Connections: 20, ConnectionLimit: 50}, reported("900Mi", 20, 50)},
		"some of a high limit": {
			reported("900Mi", 10, 1000), Usage{Size: 900 * mebibyte, Connections: 200, ConnectionLimit: 1000}, reported("900Mi", 10, 1000),
		},
		"another limit":               {reported("900Mi", 10, 50), Usage{Size: 900 * mebibyte, Connections: 11, ConnectionLimit: 60}, reported("900Mi", 11, 60)},
		"size not measured after all": {reported("900Mi", 10, 50), Usage{Connections: 11, ConnectionLimit: 50}, reported("900Mi", 10, 50)},
	} {
		t.Run(name, func(t *testing.T) {
			m, db := &Meter{}, &v1alpha1.PGDatabase{}
			db.Status.AtProvider.Usage = tc.current
			if diff := cmp.Diff(tc.current, m.Report(db)); diff != "" {
				t.Errorf("without a measurement: -want, +got:\n%s", diff)
			}
			m.last = map[types.UID]*measurement{db.UID: {Usage: tc.usage}}
			if diff := cmp.Diff(tc.want, m.Report(db)); diff != "" {
				t.Errorf("Report(...): -want, +got:\n%s", diff)
			}
		})
	}
}
