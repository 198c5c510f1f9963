package setup

import (
	"context"
	"math"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// LostData returns a metric with the number of objects of a kind whose Ready condition has the
// reason for lost data.
func LostData(kube client.Reader, kind string, list resource.ManagedList, reason xpv2.ConditionReason) prometheus.Collector {
	return Count(kube, prometheus.GaugeOpts{
		Name: "terdut_data_lost", Help: "Objects whose database or KV secret has disappeared.", ConstLabels: prometheus.Labels{"kind": kind},
	}, list, func(mg resource.Managed) bool { return mg.GetCondition(xpv2.TypeReady).Reason == reason })
}

// Count returns a metric with the number of objects for which counts is true. It reads the cache when
// Prometheus scrapes.
func Count(kube client.Reader, o prometheus.GaugeOpts, list resource.ManagedList, counts func(resource.Managed) bool) prometheus.Collector {
	return prometheus.NewGaugeFunc(o, func() float64 {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		l, ok := list.DeepCopyObject().(resource.ManagedList)
		if !ok || kube.List(ctx, l, client.UnsafeDisableDeepCopy) != nil {
			return math.NaN() // The cache is not ready.
		}
		n := 0
		for _, mg := range l.GetItems() {
			if counts(mg) {
				n++
			}
		}
		return float64(n)
	})
}
