// Package usage measures the size and the connections of the databases of PGDatabases.
//
// The measurements run outside reconciles, because the server reads all files of a database to
// determine its size. PGDatabases and metrics only read the last results.
package usage

import (
	"cmp"
	"context"
	"maps"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"golang.org/x/sync/singleflight"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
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
	// running allows one measurement of each provider config at a time.
	running singleflight.Group

	mu   sync.Mutex // For the map and its values.
	last map[types.UID]*measurement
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
		log: o.Logger.WithValues("controller", "usage"), last: map[types.UID]*measurement{},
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
	if o.DatabaseMetrics {
		metrics.Registry.MustRegister(m)
	}
	// Only the leader measures. A round does not wait for the previous one, which can have a slow server.
	return mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
		wait.UntilWithContext(ctx, func(ctx context.Context) { go m.measure(ctx) }, m.interval)
		return nil
	}))
}

// Of returns the measurement of a PGDatabase. It returns false if there is none in the last round.
func (m *Meter) Of(uid types.UID) (Usage, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if u := m.last[uid]; u != nil && !u.outdated {
		return u.Usage, true
	}
	return Usage{}, false
}

// measure runs one round: it measures all servers in parallel, and forgets databases without a PGDatabase.
func (m *Meter) measure(ctx context.Context) {
	l := &v1alpha1.PGDatabaseList{}
	if err := m.kube.List(ctx, l); err != nil {
		m.log.Info("Cannot list PGDatabases", "error", err)
		return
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
	maps.DeleteFunc(m.last, func(uid types.UID, _ *measurement) bool { return !exists[uid] })
	m.mu.Unlock()

	var servers sync.WaitGroup
	for config, databases := range configs {
		servers.Go(func() {
			if _, err, _ := m.running.Do(config, func() (any, error) { return nil, m.measureServer(ctx, databases) }); err != nil {
				m.log.Debug("Cannot measure databases", "error", err) // The provider config has a condition for this.
			}
		})
	}
	servers.Wait()
}

// measureServer counts the connections of all databases of a provider config, and measures the sizes that are due.
func (m *Meter) measureServer(ctx context.Context, databases []*v1alpha1.PGDatabase) error {
	counting, cancel := context.WithTimeout(ctx, countTimeout)
	defer cancel()
	var counted []postgresql.DatabaseUsage
	instance, err := m.connect(counting, databases[0])
	if err == nil {
		counted, err = instance.Usage(counting, m.controlPlane)
	}
	if err != nil {
		m.markOutdated(databases)
		return err
	}
	started := time.Now()
	for database, entry := range m.storeConnections(databases, counted) {
		if time.Since(started) > m.interval {
			break // The next round continues.
		}
		m.measureSize(ctx, instance, database, entry)
	}
	return nil
}

// markOutdated hides the measurements of the databases until their server answers again.
func (m *Meter) markOutdated(databases []*v1alpha1.PGDatabase) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, db := range databases {
		if entry := m.last[db.UID]; entry != nil {
			entry.outdated = true
		}
	}
}

// storeConnections updates the measurements of the databases. It returns those whose size is due, by
// the name of the database.
func (m *Meter) storeConnections(databases []*v1alpha1.PGDatabase, counted []postgresql.DatabaseUsage) map[string]*measurement {
	byHolder, due := map[types.UID]postgresql.DatabaseUsage{}, map[string]*measurement{}
	for _, u := range counted {
		byHolder[types.UID(u.Holder)] = u
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, db := range databases {
		u, found := byHolder[db.UID]
		if !found {
			delete(m.last, db.UID) // It was not created yet, or was lost.
			continue
		}
		entry := cmp.Or(m.last[db.UID], &measurement{})
		entry.Connections, entry.ConnectionLimit, entry.outdated = u.Connections, max(u.ConnectionLimit, 0), false
		m.last[db.UID] = entry
		if !time.Now().Before(entry.sizeDue) {
			due[u.Database] = entry
		}
	}
	return due
}

func (m *Meter) measureSize(ctx context.Context, instance server, database string, entry *measurement) {
	ctx, cancel := context.WithTimeout(ctx, sizeTimeout)
	defer cancel()
	started := time.Now()
	size, err := instance.Size(ctx, database)
	m.mu.Lock()
	defer m.mu.Unlock()
	entry.sizeDue = time.Now().Add(max(sizeRounds*m.interval, idleFactor*time.Since(started)))
	if err != nil {
		m.log.Debug("Cannot measure the size of a database", "database", database, "error", err)
		return
	}
	entry.Size = size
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
