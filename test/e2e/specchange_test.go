package e2e

import (
	"errors"
	"fmt"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
)

// readyReports records the generations for which a Tenant reported Ready, and whether that was true.
type readyReports struct {
	mu   sync.Mutex
	of   map[int64]bool
	lies []string
}

// look checks one version of the Tenant.
func (c *readyReports) look(u *unstructured.Unstructured) {
	c.mu.Lock()
	defer c.mu.Unlock()
	g := observedGeneration(u)
	if g != u.GetGeneration() || condition(u, "Ready")["status"] != "True" || c.of[g] {
		return
	}
	c.of[g] = true
	if err := asSpecified(u); err != nil {
		c.lies = append(c.lies, err.Error())
	}
}

// check verifies that a generation was reported Ready or not, and that all reports were true.
func (c *readyReports) check(t *testing.T, generation int64, want bool) {
	t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.of[generation] != want {
		t.Errorf("generation %d was Ready: %t, want %t", generation, c.of[generation], want)
	}
	for _, l := range c.lies {
		t.Errorf("Ready too early: %s", l)
	}
}

func observedGeneration(u *unstructured.Unstructured) int64 {
	g, _, _ := unstructured.NestedInt64(u.Object, "status", "observedGeneration")
	return g
}

// restingTenant returns an idle Tenant and the record of its status since its creation.
func restingTenant(t *testing.T) (*unstructured.Unstructured, *readyReports) {
	t.Helper()
	ns := namespace(t)
	c := &readyReports{of: map[int64]bool{}}
	watchTenants(t, ns, c.look)
	create(t, newTenant(ns, "orders", map[string]any{"deletionPolicy": "Delete"}))
	return waitUntilIdle(t, ns, "orders"), c
}

// extend adds an extension and changes the connection limit. It returns the new generation.
func extend(t *testing.T, u *unstructured.Unstructured, extension string) int64 {
	t.Helper()
	change(t, types.NamespacedName{Namespace: u.GetNamespace(), Name: u.GetName()}, u, func() {
		_ = unstructured.SetNestedSlice(u.Object, []any{map[string]any{"name": extension}}, "spec", "extensions")
		_ = unstructured.SetNestedField(u.Object, int64(7), "spec", "connectionLimit")
	})
	return u.GetGeneration()
}

// TestSpecChange verifies that a Tenant is Ready for a new generation only when the change is done.
func TestSpecChange(t *testing.T) {
	t.Parallel()
	u, c := restingTenant(t)
	ns, generation := u.GetNamespace(), extend(t, u, "hstore")
	u = tenantIs(t, ns, "orders", func(u *unstructured.Unstructured) error {
		if observedGeneration(u) != generation || condition(u, "Ready")["status"] != "True" {
			return fmt.Errorf("generation %d is not Ready", generation)
		}
		return nil
	})
	if err := asSpecified(u); err != nil {
		t.Error(err)
	}
	exec(t, mustLogin(t, secretData(t, ns, "orders-db")), "SELECT 'a=>1'::hstore")
	c.check(t, generation, true)
}

// TestSpecChangeThatFails verifies that a Tenant with an unavailable extension is not Ready, and
// that its data does not change.
func TestSpecChangeThatFails(t *testing.T) {
	t.Parallel()
	u, c := restingTenant(t)
	ns, generation := u.GetNamespace(), extend(t, u, "no_such_extension")
	tenantIs(t, ns, "orders", func(u *unstructured.Unstructured) error {
		if observedGeneration(u) != generation || condition(u, "Ready")["status"] != "False" || phase(u) != string(terdutv1alpha1.PhaseFailed) {
			return errors.New("it is not in phase Failed")
		}
		if condition(u, "DatabaseReady")["reason"] != "ExtensionUnavailable" {
			return errors.New("the reason is not ExtensionUnavailable")
		}
		return nil
	})
	exec(t, mustLogin(t, secretData(t, ns, "orders-db")), "SELECT 1")
	c.check(t, generation, false)
}
