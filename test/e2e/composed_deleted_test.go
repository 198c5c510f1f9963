package e2e

import (
	"context"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TestComposedDeletedByHand verifies that deleting composed resources does not delete data,
// although the policy is Delete.
func TestComposedDeletedByHand(t *testing.T) {
	t.Parallel()
	for kind, find := range map[string]func(t *testing.T, ns string) client.Object{
		"PGDatabase": func(t *testing.T, ns string) client.Object { return database(t, ns) },
		"BaoSecret":  func(t *testing.T, ns string) client.Object { return credential(t, ns) },
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			c, ns := superuser(t, "postgres"), namespace(t)
			watchTenants(t, ns, nil)
			create(t, newTenant(ns, "orders", map[string]any{"deletionPolicy": "Delete"}))
			u := waitUntilIdle(t, ns, "orders")
			data := secretData(t, ns, "orders-db")
			before := externalResourcesOf(t, c, u)

			o := find(t, ns)
			old := o.GetUID()
			remove(t, o)
			eventually(t, kind+" to be recreated", func(ctx context.Context) error {
				if err := p.Client.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
					return err
				}
				if o.GetUID() == old {
					return errors.New("it is still the old one")
				}
				return nil
			})
			// The Tenant can still be Ready from before, so wait for the new object.
			waitUntilReady(t, ns, kind, o)
			recorded(t, tenantReady(t, ns, "orders"))
			if diff := cmp.Diff(before, externalResourcesOf(t, c, u)); diff != "" {
				t.Errorf("the servers changed: -before +after:\n%s", diff)
			}
			samePassword(t, "after the deletion", data["password"], secretData(t, ns, "orders-db")["password"])
			mustLogin(t, data)
		})
	}
}

// waitUntilReady waits until a managed resource is Ready.
func waitUntilReady(t *testing.T, ns, kind string, o client.Object) {
	t.Helper()
	for _, gvk := range composedKinds {
		if gvk.Kind != kind {
			continue
		}
		u := &unstructured.Unstructured{}
		u.SetGroupVersionKind(gvk)
		eventually(t, kind+" to be Ready", func(ctx context.Context) error {
			if err := p.Client.Get(ctx, types.NamespacedName{Namespace: ns, Name: o.GetName()}, u); err != nil {
				return err
			}
			if condition(u, "Ready")["status"] != "True" {
				return errors.New(conditionsOf(u))
			}
			return nil
		})
	}
}
