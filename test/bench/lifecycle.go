package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource/unstructured/composed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// This file has the timed steps that the scenarios share: create objects, wait for a condition, and
// delete them.

const pollInterval = 50 * time.Millisecond

func newObject(gvk schema.GroupVersionKind, namespace, name string, spec map[string]any) *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	u.SetGroupVersionKind(gvk)
	u.SetNamespace(namespace)
	u.SetName(name)
	return u
}

// create creates objects and returns how long it takes until all are Ready.
func (b *bench) create(ctx context.Context, objects ...*unstructured.Unstructured) (time.Duration, error) {
	start := time.Now()
	for _, o := range objects {
		if err := b.product.Client.Create(ctx, o); err != nil {
			return 0, err
		}
	}
	err := b.waitFor(ctx, objects, "Ready", metav1.ConditionTrue)
	return time.Since(start), err
}

// createAll creates objects of one kind at once, and reports the time and the connections that it
// takes.
func (b *bench) createAll(ctx context.Context, objects []*unstructured.Unstructured) error {
	before, err := b.usage(ctx)
	if err != nil {
		return err
	}
	took, err := b.create(ctx, objects...)
	if err != nil {
		return err
	}
	after, err := b.usage(ctx)
	if err != nil {
		return err
	}
	throttled := 0
	for _, o := range objects {
		if hasCondition(o, "Responsive", metav1.ConditionFalse) {
			throttled++ // Crossplane's circuit breaker is open for this object.
		}
	}
	b.rowf(fmt.Sprintf("%d %ss created at once, until all are Ready", len(objects), objects[0].GetKind()), "%.1f s", took.Seconds())
	b.rowf("  PostgreSQL connections opened for each", "%.1f", (after.connections-before.connections)/float64(len(objects)))
	b.rowf("  throttled by Crossplane", "%d", throttled)
	return nil
}

// waitFor waits until all objects have a condition. It leaves their current state in them.
func (b *bench) waitFor(ctx context.Context, objects []*unstructured.Unstructured, condition string, status metav1.ConditionStatus) error {
	for _, o := range objects {
		err := wait.PollUntilContextCancel(ctx, pollInterval, true, func(ctx context.Context) (bool, error) {
			err := b.cache.Get(ctx, client.ObjectKeyFromObject(o), o)
			return hasCondition(o, condition, status), client.IgnoreNotFound(err)
		})
		if err != nil {
			return fmt.Errorf("%s %q does not have %s=%s: %w", o.GetKind(), o.GetName(), condition, status, err)
		}
	}
	return nil
}

// deleteAll deletes all objects of the first kind in a namespace at once. It reports how long it
// takes until no object of any of the kinds is left.
func (b *bench) deleteAll(ctx context.Context, namespace string, kinds ...schema.GroupVersionKind) error {
	start := time.Now()
	if err := b.product.Client.DeleteAllOf(ctx, newObject(kinds[0], "", "", nil), client.InNamespace(namespace)); err != nil {
		return err
	}
	for _, gvk := range kinds {
		err := wait.PollUntilContextCancel(ctx, pollInterval, true, func(ctx context.Context) (bool, error) {
			l := &unstructured.UnstructuredList{}
			l.SetGroupVersionKind(gvk)
			err := b.cache.List(ctx, l, client.InNamespace(namespace), client.UnsafeDisableDeepCopy)
			return len(l.Items) == 0, err
		})
		if err != nil {
			return fmt.Errorf("objects of kind %s are left: %w", gvk.Kind, err)
		}
	}
	b.rowf("  deleted at once, until all are gone", "%.1f s", time.Since(start).Seconds())
	return nil
}

func hasCondition(u *unstructured.Unstructured, condition string, status metav1.ConditionStatus) bool {
	c := (&composed.Unstructured{Unstructured: *u}).GetCondition(xpv2.ConditionType(condition))
	return string(c.Status) == string(status)
}

// median repeats a measurement and returns its median.
func median(measure func(repetition int) (time.Duration, error)) (time.Duration, error) {
	var took []time.Duration
	for i := range repetitions {
		d, err := measure(i)
		if err != nil {
			return 0, err
		}
		took = append(took, d)
	}
	slices.Sort(took)
	return took[repetitions/2], nil
}
