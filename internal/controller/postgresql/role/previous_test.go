package role

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// TestPodThatReloadsFilesKeepsNoPassword verifies that a Pod counts as a user of the previous login
// only if a contract would restart it.
func TestPodThatReloadsFilesKeepsNoPassword(t *testing.T) {
	reader := corev1.Container{Name: "reader", VolumeMounts: []corev1.VolumeMount{{Name: "db"}}}
	sidecar := reader
	sidecar.RestartPolicy = ptr.To(corev1.ContainerRestartPolicyAlways)
	for name, tc := range map[string]struct {
		spec    corev1.PodSpec
		reloads string
		want    bool
	}{
		"container":      {corev1.PodSpec{Containers: []corev1.Container{reader}}, "mail orders-db", false},
		"sidecar":        {corev1.PodSpec{InitContainers: []corev1.Container{sidecar}}, "orders-db", false},
		"init container": {corev1.PodSpec{InitContainers: []corev1.Container{reader}}, "orders-db", true},
		"another Secret": {corev1.PodSpec{Containers: []corev1.Container{reader}}, "mail", true},
	} {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{secretsv1alpha1.AnnotationReloadsSecrets: tc.reloads}}, Spec: tc.spec}
		pod.Spec.Volumes = []corev1.Volume{{Name: "db", VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: "orders-db"}}}}
		if got := keepsValue(pod, "orders-db", []string{"password"}); got != tc.want {
			t.Errorf("%s: got %t, want %t", name, got, tc.want)
		}
	}
}
