// Package usage measures the size and the connections of the databases of PGDatabases.
//
// The measurements run outside reconciles, because the server reads all files of a database to
// determine its size. PGDatabases and metrics only read the last results.
package usage

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

const (
	// sizeRounds is the number of rounds from one size measurement of a database to the next. The
	// other rounds only count connections.
	sizeRounds = 5
	// idleFactor limits the load of a server: after a measurement, the next one of this database
	// waits for at least this many times its duration.
	idleFactor   = 100
	countTimeout = 10 * time.Second
	sizeTimeout  = 2 * time.Minute
)

// Usage is the usage of a database. Zero values are unknown or not limited.
type Usage struct {
	Size                         int64
	Connections, ConnectionLimit int
}

// A server is the subset of *postgresql.Instance that this package uses.
type server interface {
	Usage(ctx context.Context, controlPlane string) ([]postgresql.DatabaseUsage, error)
	Size(ctx context.Context, database string) (int64, error)
}

// A Meter has the last measurement of each database.
type Meter struct {
	kube         client.Reader
	controlPlane string
	interval     time.Duration
	log          logging.Logger
	connect      func(context.Context, *v1alpha1.PGDatabase) (server, error)

	mu   sync.Mutex
	last map[types.UID]measurement
	// busy has the provider configs that are being measured.
	busy map[string]bool
}

type measurement struct {
	Usage

	// outdated is true if the server did not respond in the last round.
	outdated bool
	// sizeDue is when the size can be measured again.
	sizeDue time.Time
}

// New returns a Meter without measurements.
func New(mgr ctrl.Manager, o setup.Options) *Meter {
	return &Meter{
		kube: mgr.GetClient(), controlPlane: o.ControlPlane, interval: o.UsageInterval,
		log: o.Logger.WithValues("controller", "usage"), last: map[types.UID]measurement{}, busy: map[string]bool{},
		connect: func(ctx context.Context, mg *v1alpha1.PGDatabase) (server, error) {
			_, instance, err := o.Postgres.Connect(ctx, mg)
			return instance, err
		},
	}
}

// Setup starts the measurements. Metrics for each database are optional, because they reveal names.
func (m *Meter) Setup(mgr ctrl.Manager, o setup.Options) error {
	if m.interval <= 0 {
		return nil
	}
	if err := mgr.Add(m); err != nil {
		return fmt.Errorf("cannot start measuring the usage of databases: %w", err)
	}
	if !o.DatabaseMetrics {
		return nil
	}
	if err := metrics.Registry.Register(m); err != nil {
		return fmt.Errorf("cannot register metrics of databases: %w", err)
	}
	return nil
}

// Start implements manager.Runnable. Only the leader measures.
func (m *Meter) Start(ctx context.Context) error {
	wait.UntilWithContext(ctx, func(ctx context.Context) { m.measure(ctx) }, m.interval)
	return nil
}

// Of returns the measurement of a PGDatabase. It returns false if there is none in the last round.
func (m *Meter) Of(uid types.UID) (Usage, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	u, ok := m.last[uid]
	return u.Usage, ok && !u.outdated
}

// measure starts to measure all databases, and forgets those without a PGDatabase. A slow server does
// not delay the others. Only tests wait for the result.
func (m *Meter) measure(ctx context.Context) *sync.WaitGroup {
	running, l := &sync.WaitGroup{}, &v1alpha1.PGDatabaseList{}
	if err := m.kube.List(ctx, l); err != nil {
		m.log.Info("Cannot list PGDatabases", "error", err)
		return running
	}
	exists, configs := map[types.UID]bool{}, map[string][]*v1alpha1.PGDatabase{}
	for i := range l.Items {
		db := &l.Items[i]
		if keys := connect.ConfigKeyOf(db); len(keys) > 0 && !meta.WasDeleted(db) {
			exists[db.GetUID()] = true
			configs[keys[0]] = append(configs[keys[0]], db)
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.last, func(uid types.UID, _ measurement) bool { return !exists[uid] })
	for config, databases := range configs {
		if m.busy[config] {
			continue
		}
		m.busy[config] = true
		running.Go(func() {
			err := m.measureServer(ctx, databases)
			if err != nil {
				m.log.Debug("Cannot measure databases", "error", err) // The provider config has a condition for this.
			}
			m.mu.Lock()
			defer m.mu.Unlock()
			delete(m.busy, config)
			for _, db := range databases {
				if u, ok := m.last[db.GetUID()]; ok && err != nil {
					u.outdated = true
					m.last[db.GetUID()] = u
				}
			}
		})
	}
	return running
}

// measureServer counts the connections of all databases of a provider config, and measures the sizes that are due.
func (m *Meter) measureServer(ctx context.Context, databases []*v1alpha1.PGDatabase) error {
	counting, cancel := context.WithTimeout(ctx, countTimeout)
	defer cancel()
	instance, err := m.connect(counting, databases[0])
	if err != nil {
		return err
	}
	used, err := instance.Usage(counting, m.controlPlane)
	if err != nil {
		return err
	}
	byHolder := map[types.UID]postgresql.DatabaseUsage{}
	for _, u := range used {
		byHolder[types.UID(u.Holder)] = u
	}
	started, due := time.Now(), map[types.UID]string{}
	m.mu.Lock()
	for _, db := range databases {
		u, ok := byHolder[db.GetUID()]
		if !ok {
			delete(m.last, db.GetUID()) // It was not created yet, or was lost.
			continue
		}
		entry := m.last[db.GetUID()]
		entry.outdated = false
		entry.Connections, entry.ConnectionLimit = u.Connections, max(u.ConnectionLimit, 0)
		m.last[db.GetUID()] = entry
		if !started.Before(entry.sizeDue) {
			due[db.GetUID()] = u.Database
		}
	}
	m.mu.Unlock()

	for uid, database := range due {
		if time.Since(started) > m.interval {
			return nil // The next round continues.
		}
		m.measureSize(ctx, instance, uid, database)
	}
	return nil
}

func (m *Meter) measureSize(ctx context.Context, instance server, uid types.UID, database string) {
	ctx, cancel := context.WithTimeout(ctx, sizeTimeout)
	defer cancel()
	started := time.Now()
	size, err := instance.Size(ctx, database)
	if err != nil {
		m.log.Debug("Cannot measure the size of a database", "database", database, "error", err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	entry, ok := m.last[uid]
	if !ok {
		return
	}
	entry.sizeDue = time.Now().Add(max(sizeRounds*m.interval, idleFactor*time.Since(started)))
	if err == nil {
		entry.Size = size
	}
	m.last[uid] = entry
}

const (
	mebibyte = 1 << 20
	gibibyte = 1 << 30

	// Smaller changes do not update a status, and neither do changes of less than a fifth.
	minSizeChange       = 100 * mebibyte
	minConnectionChange = 10
)

// Report returns the usage for the status of a PGDatabase. It keeps the reported one unless it has changed
// significantly, because Crossplane reconciles a Tenant after each update of its PGDatabase.
func (m *Meter) Report(db *v1alpha1.PGDatabase) *v1alpha1.UsageObservation {
	reported := db.Status.AtProvider.Usage
	measured, ok := m.Of(db.GetUID())
	if !ok {
		return reported
	}
	limit := int32(measured.ConnectionLimit)
	last := cmp.Or(reported, &v1alpha1.UsageObservation{ConnectionLimit: limit}) // The limit alone is not worth a first report.
	lastSize, _ := resource.ParseQuantity(last.Size)                             // Zero for an empty or invalid value.
	sizeChanged := measured.Size > 0 && distance(measured.Size, lastSize.Value()) >= max(minSizeChange, lastSize.Value()/5)
	connectionsChanged := distance(int64(measured.Connections), int64(last.Connections)) >= max(minConnectionChange, int64(limit)/5)
	if !sizeChanged && !connectionsChanged && last.ConnectionLimit == limit {
		return reported
	}
	next := &v1alpha1.UsageObservation{Size: last.Size, Connections: int32(measured.Connections), ConnectionLimit: limit}
	if measured.Size > 0 { // The size is measured less often, and can be unknown.
		next.Size = format(measured.Size)
	}
	return next
}

func distance(a, b int64) int64 { return max(a-b, b-a) }

// format rounds a size up to whole mebibytes, or from 10Gi on to whole gibibytes.
func format(size int64) string {
	unit := int64(mebibyte)
	if size >= 10*gibibyte {
		unit = gibibyte
	}
	return resource.NewQuantity((size+unit-1)/unit*unit, resource.BinarySI).String()
}
