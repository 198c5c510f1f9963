package secretcheck

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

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

// checkOutcomes has the outcome of an evaluation for each status of the condition Satisfied.
var checkOutcomes = map[corev1.ConditionStatus]string{corev1.ConditionTrue: "satisfied", corev1.ConditionFalse: "violated", corev1.ConditionUnknown: "unknown"}

// outcomeError is the outcome of an evaluation or of a change that has failed.
const outcomeError = "error"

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

func measure(d decision, err error, took time.Duration) {
	outcome := checkOutcomes[d.satisfied.status]
	if err != nil {
		outcome = outcomeError
	}
	checks.WithLabelValues(outcome).Inc()
	duration.Observe(took.Seconds())
}

var (
	labels         = []string{"namespace", "contract"}
	descReady      = prometheus.NewDesc("secret_contract_ready", "1 if the contract is satisfied for its current generation, otherwise 0.", labels, nil)
	descMissing    = prometheus.NewDesc("secret_contract_missing_keys", "Required keys that the Secret does not have.", labels, nil)
	descViolations = prometheus.NewDesc("secret_contract_violations", "Violations of the contract, including those that the status does not list.", labels, nil)
)

// collectContracts exports the metrics of each SecretCheck that exists when Prometheus scrapes. Only
// the leader exports them.
func collectContracts(m chan<- prometheus.Metric, kube client.Reader, elected <-chan struct{}) {
	select {
	case <-elected:
	default:
		return
	}
	l := &v1alpha1.SecretCheckList{}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if err := kube.List(ctx, l); err != nil {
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

// collectors returns the metrics. Those for each contract are optional, because there can be many
// contracts. All counters are initialised to 0, so that rate() sees the first increment.
func collectors(o setup.Options, kube client.Reader, elected <-chan struct{}) []prometheus.Collector {
	for _, outcome := range checkOutcomes {
		checks.WithLabelValues(outcome)
	}
	checks.WithLabelValues(outcomeError)
	for _, outcome := range []string{outcomePatched, outcomeDenied, outcomeError} {
		mutations.WithLabelValues(operationRestart, outcome)
		mutations.WithLabelValues(operationInjection, outcome)
	}
	cs := []prometheus.Collector{checks, mutations, duration}
	if o.ContractMetrics {
		cs = append(cs, prometheus.CollectorFunc(func(m chan<- prometheus.Metric) { collectContracts(m, kube, elected) }))
	}
	return cs
}
