package setup

import (
	"context"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
)

const (
	servedTimeout = 30 * time.Second
	servedPoll    = 200 * time.Millisecond

	// missingLogDelay is how long the provider waits before it logs that a kind is missing.
	missingLogDelay = 30 * time.Second
)

var missing = prometheus.NewGaugeVec(prometheus.GaugeOpts{
	Name: "terdut_kind_missing",
	Help: "1 while controllers wait for the API server to serve the kind, 0 afterwards.",
}, []string{"kind"})

func init() { metrics.Registry.MustRegister(missing) }

// WaitUntilServed waits until the discovery of the API server lists all kinds. A CustomResourceDefinition is
// Established shortly before that.
func WaitUntilServed(ctx context.Context, mapper meta.RESTMapper, kinds ...schema.GroupVersionKind) error {
	for _, k := range kinds {
		var last error
		err := wait.PollUntilContextTimeout(ctx, servedPoll, servedTimeout, true, func(context.Context) (bool, error) {
			_, last = mapper.RESTMapping(k.GroupKind(), k.Version)
			return last == nil, nil
		})
		if err != nil {
			return fmt.Errorf("the API server does not serve %s: %w", k.GroupKind(), last)
		}
	}
	return nil
}

// Gated starts a controller once all the kinds that it needs are served, or at once when there is
// no gate. It reports missing kinds. It panics if the controller cannot start then: otherwise the
// provider would look healthy and do nothing.
func Gated(o Options, controller string, start func() error, kinds ...schema.GroupVersionKind) error {
	if o.Gate == nil {
		return start()
	}
	for _, k := range kinds {
		reportMissing(o, controller, k)
	}
	o.Gate.Register(func() {
		if err := start(); err != nil {
			panic(fmt.Sprintf("cannot start controller of %s: %v", controller, err))
		}
	}, kinds...)
	return nil
}

// reportMissing reports a kind that a controller waits for in a metric, and in the log when it is
// still missing after missingLogDelay.
func reportMissing(o Options, controller string, kind schema.GroupVersionKind) {
	name := kind.GroupKind().String()
	missing.WithLabelValues(name).Set(1)
	log := time.AfterFunc(missingLogDelay, func() {
		o.Logger.Info("Controller waits for a kind that the API server does not serve. Is it activated by a ManagedResourceActivationPolicy?", "controller",
			controller, "kind", name)
	})
	o.Gate.Register(func() {
		log.Stop()
		missing.WithLabelValues(name).Set(0)
	}, kind)
}
