package setup

import (
	"cmp"
	"context"
	"maps"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
)

// reasonOrphaned is the reason of the event for an external resource that was not deleted.
const reasonOrphaned event.Reason = "Orphaned"

var orphaned = prometheus.NewCounterVec(prometheus.CounterOpts{
	Name: "terdut_orphaned_total",
	Help: "Managed resources that were removed without deleting the external resource, because their provider config or its Secret no longer exists.",
}, []string{"kind"})

func init() { metrics.Registry.MustRegister(orphaned) }

// An orphaner removes the finalizer of an object whose external resource can never be deleted.
//
// When a namespace is deleted, the Secret of a provider config may be deleted before the objects
// that need it. It cannot be created again in that namespace, so without an orphaner the deletion
// of the namespace would never end.
type orphaner struct {
	live     client.Reader
	kind     string
	recorder event.Recorder
	log      logging.Logger
}

// givesUpDeletion reports whether the object can be removed although its connector returned an
// error, and records that.
func (r *orphaner) givesUpDeletion(ctx context.Context, mg Object, err error) bool {
	if r == nil || !meta.WasDeleted(mg) || !connect.IsLocalConfigMissing(err, mg) {
		return false
	}
	if terminating, err := owner.NamespaceTerminating(ctx, r.live, mg.GetNamespace()); err != nil || !terminating {
		return false
	}
	ReportOrphaned(mg, r.kind, r.recorder, r.log, err)
	return true
}

// ReportOrphaned records in the log, in a metric and in an event that an external resource stays.
func ReportOrphaned(mg Object, kind string, r event.Recorder, l logging.Logger, cause error) {
	const message = "finalizer removed without deleting the external resource"
	l.Info(message, "namespace", mg.GetNamespace(), "name", mg.GetName(), "external-name", meta.GetExternalName(mg), "cause", cause.Error())
	orphaned.WithLabelValues(kind).Inc()
	r.Event(mg, event.Event{Type: event.TypeWarning, Reason: reasonOrphaned, Message: message + ": " + cause.Error()})
}

const (
	// gracePeriod is how long a server may be unreachable before its resources are orphaned.
	gracePeriod = 15 * time.Second
	// outageTTL is how long an outage is remembered after the last failure.
	outageTTL = 5 * time.Minute
)

// An OutageTracker measures how long servers have been unreachable during deletions. The server may
// have been deleted too, so controllers orphan the external resource after a grace period. All
// kinds share one OutageTracker, so the grace period applies once per server, not per object.
type OutageTracker struct {
	// GracePeriod replaces the default of 15 seconds in tests.
	GracePeriod time.Duration

	mu      sync.Mutex
	outages map[string]outage
}

type outage struct{ firstFailure, lastFailure time.Time }

// GracePeriodExpired records a failure and reports whether the outage exceeds the grace period.
func (p *OutageTracker) GracePeriodExpired(server string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	maps.DeleteFunc(p.outages, func(_ string, o outage) bool { return now.Sub(o.lastFailure) > outageTTL })
	o, ok := p.outages[server]
	if !ok {
		o.firstFailure = now
	}
	o.lastFailure = now
	if p.outages == nil {
		p.outages = map[string]outage{}
	}
	p.outages[server] = o
	return now.Sub(o.firstFailure) >= cmp.Or(p.GracePeriod, gracePeriod)
}

// Reset records that a server is reachable.
func (p *OutageTracker) Reset(server string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.outages, server)
}
