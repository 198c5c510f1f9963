package secretcheck

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

var (
	checks = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "secret_contract_checks_total", Help: "Evaluations of SecretChecks by outcome: satisfied, violated, unknown or error.",
	}, []string{"outcome"})
	mutations = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "secret_contract_mutations_total", Help: "Approved changes of workloads by operation (restart or injection) and outcome (patched, denied or error).",
	}, []string{"operation", "outcome"})
	duration = prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "secret_contract_check_duration_seconds", Help: "Duration of one evaluation, including reads.",
		Buckets: prometheus.ExponentialBuckets(0.001, 4, 8),
	})
)

// Outcomes of evaluations.
const (
	outcomeSatisfied = "satisfied"
	outcomeViolated  = "violated"
	outcomeUnknown   = "unknown"
	outcomeError     = "error"
)

// Operations and outcomes of changes of workloads.
const (
	operationRestart   = "restart"
	operationInjection = "injection"
	outcomePatched     = "patched"
	outcomeDenied      = "denied"
)

// countMutation records the answer of the API server to a change of a workload.
func countMutation(operation string, err error) {
	outcome := outcomePatched
	if denied(err) {
		outcome = outcomeDenied
	} else if err != nil {
		outcome = outcomeError
	}
	mutations.WithLabelValues(operation, outcome).Inc()
}

// measure records one evaluation.
func measure(d decision, err error, took time.Duration) {
	outcome := outcomeUnknown
	switch {
	case err != nil:
		outcome = outcomeError
	case d.satisfied.status == corev1.ConditionTrue:
		outcome = outcomeSatisfied
	case d.satisfied.status == corev1.ConditionFalse:
		outcome = outcomeViolated
	}
	checks.WithLabelValues(outcome).Inc()
	duration.Observe(took.Seconds())
}

// A collector exports metrics for each SecretCheck that exists when Prometheus scrapes.
type collector struct {
	kube    client.Reader
	elected <-chan struct{}
}

var (
	labels         = []string{"namespace", "contract"}
	descReady      = prometheus.NewDesc("secret_contract_ready", "1 if the contract is satisfied for its current generation, otherwise 0.", labels, nil)
	descMissing    = prometheus.NewDesc("secret_contract_missing_keys", "Required keys that the Secret does not have.", labels, nil)
	descViolations = prometheus.NewDesc("secret_contract_violations", "Violations of the contract, including those that the status does not list.", labels, nil)
)

// Describe implements prometheus.Collector.
func (c *collector) Describe(d chan<- *prometheus.Desc) {
	for _, desc := range []*prometheus.Desc{descReady, descMissing, descViolations} {
		d <- desc
	}
}

// Collect implements prometheus.Collector. Only the leader exports metrics.
func (c *collector) Collect(m chan<- prometheus.Metric) {
	select {
	case <-c.elected:
	default:
		return
	}
	l := &v1alpha1.SecretCheckList{}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if err := c.kube.List(ctx, l); err != nil {
		return // The cache is not ready. An invalid metric would break the whole scrape.
	}
	// Users can write owner references, so two SecretChecks can name the same contract. Only the
	// oldest one is exported, because duplicate series would break the whole scrape.
	slices.SortFunc(l.Items, func(a, b v1alpha1.SecretCheck) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	exported := map[string]bool{}
	for i := range l.Items {
		s := &l.Items[i]
		ready := 0.0
		if r := s.GetCondition(v1alpha1.TypeSatisfied); r.Status == corev1.ConditionTrue && r.ObservedGeneration == s.Generation {
			ready = 1
		}
		name := contractOf(s)
		if exported[s.Namespace+"/"+name] {
			continue
		}
		exported[s.Namespace+"/"+name] = true
		m <- prometheus.MustNewConstMetric(descReady, prometheus.GaugeValue, ready, s.Namespace, name)
		m <- prometheus.MustNewConstMetric(descMissing, prometheus.GaugeValue, float64(s.Status.AtProvider.MissingKeyCount), s.Namespace, name)
		m <- prometheus.MustNewConstMetric(descViolations, prometheus.GaugeValue, float64(s.Status.AtProvider.ViolationCount), s.Namespace, name)
	}
}

// contractOf returns the name of the contract that a SecretCheck belongs to, or else its own name.
func contractOf(s *v1alpha1.SecretCheck) string {
	return cmp.Or(owner.KnownAs(s), "SecretCheck/"+s.Name)
}

func registerMetrics(mgr ctrl.Manager, o setup.Options) error {
	for _, c := range collectors(o, mgr.GetClient(), mgr.Elected()) {
		if err := metrics.Registry.Register(c); err != nil {
			return fmt.Errorf("cannot register metrics of SecretChecks: %w", err)
		}
	}
	return nil
}

// collectors returns the metrics. Those for each contract are optional, because there can be many
// contracts. All counters are initialised to 0, so that rate() sees the first increment.
func collectors(o setup.Options, kube client.Reader, elected <-chan struct{}) []prometheus.Collector {
	for _, outcome := range []string{outcomeSatisfied, outcomeViolated, outcomeUnknown, outcomeError} {
		checks.WithLabelValues(outcome)
	}
	for _, outcome := range []string{outcomePatched, outcomeDenied, outcomeError} {
		mutations.WithLabelValues(operationRestart, outcome)
		mutations.WithLabelValues(operationInjection, outcome)
	}
	cs := []prometheus.Collector{checks, mutations, duration}
	if o.ContractMetrics {
		cs = append(cs, &collector{kube: kube, elected: elected})
	}
	return cs
}
