package e2e

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
)

// calm is how long an idle Tenant must not change.
const calm = 3 * time.Second

// waitUntilIdle waits until a Tenant is Ready and does not change any more.
func waitUntilIdle(t *testing.T, ns, name string) *unstructured.Unstructured {
	t.Helper()
	return waitUntilAllIdle(t, []string{ns}, name)[0]
}

// waitUntilAllIdle is waitUntilIdle for Tenants in several namespaces.
func waitUntilAllIdle(t *testing.T, namespaces []string, name string) []*unstructured.Unstructured {
	t.Helper()
	tenants, since := make([]*unstructured.Unstructured, len(namespaces)), make([]time.Time, len(namespaces))
	eventually(t, "Tenants "+name+" to be idle", func(ctx context.Context) error {
		var errs []error
		for i, ns := range namespaces {
			u := newTenant(ns, name, nil)
			if err := p.Client.Get(ctx, client.ObjectKeyFromObject(u), u); err != nil {
				return err
			}
			if tenants[i] == nil || u.GetResourceVersion() != tenants[i].GetResourceVersion() {
				tenants[i], since[i] = u, time.Now()
			}
			if phase(u) != string(terdutv1alpha1.PhaseReady) || condition(u, "Ready")["status"] != "True" {
				errs = append(errs, fmt.Errorf("%s is not Ready: phase %s, %s", ns, phase(u), conditionsOf(u)))
			} else if time.Since(since[i]) < calm {
				errs = append(errs, fmt.Errorf("%s is still changing", ns))
			}
		}
		return errors.Join(errs...)
	})
	return tenants
}
