package team

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
)

// TestTeamsOfSecret verifies that a Secret reconciles the Teams of the configs that read it.
func TestTeamsOfSecret(t *testing.T) {
	local := &v1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "terdut"}}
	local.Spec.SecretRef = &commonv1alpha1.LocalSecretKeySelector{Name: "key"}
	cluster := &v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: "terdut"}}
	cluster.Spec.SecretRef.Namespace, cluster.Spec.SecretRef.Name = "system", "key"

	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	b := fake.NewClientBuilder().WithScheme(scheme).WithObjects(local, cluster)
	for _, kind := range []client.Object{local, cluster, &v1alpha1.Team{}} {
		for name, keys := range index.Of(kind) {
			b = b.WithIndex(kind, name, keys)
		}
	}
	for name, kind := range map[string]string{"local": connect.KindProviderConfig, "cluster": connect.KindClusterProviderConfig} {
		m := &v1alpha1.Team{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: name}}
		m.SetProviderConfigReference(&xpv2.ProviderConfigReference{Kind: kind, Name: "terdut"})
		b = b.WithObjects(m)
	}
	teamsOf := teamsOfSecret(b.Build(), credential.NewStore(nil, "system"))

	for namespace, want := range map[string][]string{"ops": {"local"}, "system": {"cluster"}, "other": nil} {
		var got []string
		for _, r := range teamsOf(t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "key"}}) {
			got = append(got, r.Name)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("Secret of namespace %s: -want, +got:\n%s", namespace, diff)
		}
	}
}
