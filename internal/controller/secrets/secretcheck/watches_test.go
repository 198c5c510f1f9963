package secretcheck

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// TestReferrers verifies that a changed object reconciles the SecretChecks of its namespace that
// refer to it.
func TestReferrers(t *testing.T) {
	refersTo := func(namespace, name, externalSecret string) *v1alpha1.SecretCheck {
		return check(func(c *v1alpha1.SecretCheck) {
			c.Namespace, c.Name = namespace, name
			c.Spec.ForProvider.ExternalSecretRef = &v1alpha1.ExternalSecretReference{Name: externalSecret, APIVersion: esV1}
		})
	}
	s := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(s); err != nil {
		t.Fatal(err)
	}
	kube := fake.NewClientBuilder().WithScheme(s).
		WithObjects(refersTo(namespace, "ours", "source"), refersTo(namespace, "other", "other"), refersTo("billing", "elsewhere", "source")).
		WithIndex(&v1alpha1.SecretCheck{}, index.SecretCheckByExternalSecret, func(o client.Object) []string {
			return []string{o.(*v1alpha1.SecretCheck).Spec.ForProvider.ExternalSecretRef.Name}
		}).Build()

	changed := &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "source"}}
	want := []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: namespace, Name: "ours"}}}
	if diff := cmp.Diff(want, setup.Referrers(kube, &v1alpha1.SecretCheckList{}, index.SecretCheckByExternalSecret)(t.Context(), changed)); diff != "" {
		t.Errorf("Referrers(...): -want, +got:\n%s", diff)
	}
}
