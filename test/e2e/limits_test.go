package e2e

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
)

// TestNameOfAnotherNamespace verifies that a Tenant cannot take the name that a Tenant of another
// namespace would get, and that nothing is created for it.
func TestNameOfAnotherNamespace(t *testing.T) {
	t.Parallel()
	ns, other := namespace(t), namespace(t)
	create(t, newTenant(ns, "thief", map[string]any{"database": named(other)}))
	tenantIs(t, ns, "thief", func(u *unstructured.Unstructured) error {
		c := condition(u, terdutv1alpha1.TypeDatabaseReady)
		if phase(u) != string(terdutv1alpha1.PhaseFailed) || c["reason"] != string(postgresqlv1alpha1.ReasonNameNotPermitted) {
			return fmt.Errorf("it is %s with DatabaseReady %v", phase(u), c)
		}
		return nil
	})
	if left := snapshot(t, named(other), "tenants/"+ns+"/thief"); len(left) > 0 {
		t.Errorf("a refused Tenant created %v", left)
	}
}
