package setup

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
)

// TestLostData verifies that only objects with lost data are counted.
func TestLostData(t *testing.T) {
	b := fake.NewClientBuilder().WithScheme(scheme(t))
	for name, c := range map[string]xpv2.Condition{
		"ready": xpv2.Available(), "taken": NotReady(v1alpha1.ReasonConflict, ""), "lost": NotReady(v1alpha1.ReasonDataLost, ""),
		"also-lost": NotReady(v1alpha1.ReasonDataLost, ""),
	} {
		s := &v1alpha1.BaoSecret{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name}}
		s.SetConditions(c)
		b.WithObjects(s)
	}
	found := make(chan prometheus.Metric, 1)
	LostData(b.Build(), "BaoSecret", &v1alpha1.BaoSecretList{}, v1alpha1.ReasonDataLost).Collect(found)
	m := &dto.Metric{}
	if err := (<-found).Write(m); err != nil || m.GetGauge().GetValue() != 2 {
		t.Errorf("got %v, want 2 objects: %v", m, err)
	}
}
