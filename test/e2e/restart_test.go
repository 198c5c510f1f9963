package e2e

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

// TestRestartDuringCreation kills the provider and Crossplane during a creation. The Tenant must
// become Ready with the password that was generated first.
func TestRestartDuringCreation(t *testing.T) {
	ns := namespace(t)
	h := watchTenants(t, ns, nil)
	u := newTenant(ns, "orders", map[string]any{"owner": named(ns), "deletionPolicy": "Delete", "extensions": []any{map[string]any{"name": "pgcrypto"}}})
	create(t, u)

	eventually(t, "the BaoSecret to exist", func(ctx context.Context) error {
		l := &openbaov1alpha1.BaoSecretList{}
		if err := p.Client.List(ctx, l, client.InNamespace(ns)); err != nil {
			return err
		}
		if len(l.Items) == 0 {
			return errors.New("it does not exist")
		}
		return nil
	})
	kill(t)
	if err := p.RestartCrossplane(t.Context(), crossplaneArgs...); err != nil {
		t.Fatal(err)
	}

	password := ""
	eventually(t, "the password to exist", func(ctx context.Context) (err error) {
		password, err = kvPassword(ctx, kvPath(u))
		return err
	})
	kill(t)

	c := superuser(t, "postgres")
	eventually(t, "the role to exist", func(ctx context.Context) error {
		n := 0
		if err := c.QueryRow(ctx, "SELECT count(*) FROM pg_roles WHERE rolname = $1", named(ns)).Scan(&n); err != nil {
			return err
		}
		if n == 0 {
			return errors.New("it does not exist")
		}
		return nil
	})
	kill(t)

	u = tenantReady(t, ns, "orders")
	samePassword(t, "after restarts", []byte(password), secretData(t, ns, "orders-db")["password"])
	mustLogin(t, secretData(t, ns, "orders-db"))
	recorded(t, u)
	hardened(t, u)

	// A restart changes nothing if nothing else changes. When another Tenant is Ready, the new
	// process has reconciled all objects.
	before := externalResourcesOf(t, c, u)
	if err := p.Runtime.Restart(t.Context(), product.Provider); err != nil {
		t.Fatal(err)
	}
	create(t, newTenant(ns, "second", map[string]any{"deletionPolicy": "Delete"}))
	tenantReady(t, ns, "second")
	if diff := cmp.Diff(before, externalResourcesOf(t, c, u)); diff != "" {
		t.Errorf("a restart changed something: -before +after:\n%s", diff)
	}
	if got := stillReady(t, ns, "orders"); got != nil {
		t.Error(got)
	}
	h.end()
	phasesInOrder(t, h.phases["orders"])
	phasesInOrder(t, h.phases["second"])
}

// kill kills the provider's process.
func kill(t *testing.T) {
	t.Helper()
	eventually(t, "the provider to be killed", func(context.Context) error { return p.Runtime.Kill(product.Provider) })
}

// stillReady returns an error if a Tenant is not Ready.
func stillReady(t *testing.T, ns, name string) error {
	t.Helper()
	u := &unstructured.Unstructured{Object: newTenant(ns, name, nil).Object}
	if err := p.Client.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: name}, u); err != nil {
		return err
	}
	if condition(u, "Ready")["status"] != "True" {
		return fmt.Errorf("Tenant %s is not Ready: %s", name, conditionsOf(u))
	}
	return nil
}
