package connect

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
)

// TestNamespaceSelector verifies that only a valid selector that matches allows a namespace.
func TestNamespaceSelector(t *testing.T) {
	kube := newAPI(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop", Labels: map[string]string{"team": "shop"}}})
	for value, want := range map[string]bool{"shop": true, "billing": false, "not a label value": false} {
		selector := &metav1.LabelSelector{MatchLabels: map[string]string{"team": value}}
		got, err := Allows(t.Context(), kube, commonv1alpha1.AllowedNamespaces{From: commonv1alpha1.NamespacesSelector, Selector: selector}, "shop")
		if err != nil || got != want {
			t.Errorf("team=%s: got %t, %v, want %t", value, got, err, want)
		}
	}
}
