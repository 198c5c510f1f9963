package usage

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
)

var (
	labels          = []string{"namespace", "name"}
	descSize        = prometheus.NewDesc("terdut_database_size_bytes", "Size of the database on disk.", labels, nil)
	descConnections = prometheus.NewDesc("terdut_database_connections", "Connections in use, of those that the limit applies to.", labels, nil)
	descLimit       = prometheus.NewDesc("terdut_database_connection_limit", "Limit of the database or its owner, whichever is reached first.", labels, nil)
	descCreated     = prometheus.NewDesc("terdut_database_credential_created_seconds",
		"When the password of the owner was generated, in seconds since 1970.", labels, nil)
)

// Describe implements prometheus.Collector.
func (m *Meter) Describe(d chan<- *prometheus.Desc) {
	for _, desc := range []*prometheus.Desc{descSize, descConnections, descLimit, descCreated} {
		d <- desc
	}
}

// Collect exports the usage and the age of the password of each PGDatabase that exists when Prometheus
// scrapes. A replica that is not the leader has no measurements.
func (m *Meter) Collect(metrics chan<- prometheus.Metric) {
	l := &v1alpha1.PGDatabaseList{}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if err := m.kube.List(ctx, l); err != nil {
		return // The cache is not ready. An invalid metric would break the whole scrape.
	}
	// Duplicate series would break the whole scrape. Users can set owner references, so that two
	// PGDatabases have the same name here. The oldest one counts.
	slices.SortFunc(l.Items, func(a, b v1alpha1.PGDatabase) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	exported := map[[2]string]bool{}
	for i := range l.Items {
		db := &l.Items[i]
		u, ok := m.Of(db.GetUID())
		id := [2]string{db.Namespace, nameOf(db)}
		if !ok || exported[id] {
			continue
		}
		exported[id] = true
		export := func(d *prometheus.Desc, value float64) {
			metrics <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, id[:]...)
		}
		export(descConnections, float64(u.Connections))
		if u.ConnectionLimit > 0 {
			export(descLimit, float64(u.ConnectionLimit))
		}
		if u.Size > 0 {
			export(descSize, float64(u.Size))
		}
		if ref := db.Spec.ForProvider.Owner.PasswordFrom.BaoSecretRef; ref != nil {
			s := &openbaov1alpha1.BaoSecret{}
			if err := m.kube.Get(ctx, types.NamespacedName{Namespace: db.Namespace, Name: ref.Name}, s); err == nil && s.Status.AtProvider.Version > 0 {
				export(descCreated, float64(s.GeneratedTime().Unix()))
			}
		}
	}
}

// nameOf returns the name of the composite that a PGDatabase belongs to.
func nameOf(db *v1alpha1.PGDatabase) string {
	if name := owner.KnownAs(db); name != "" {
		return name
	}
	return v1alpha1.PGDatabaseKind + "/" + db.Name
}
