package secretcheck

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// argoRolloutOf returns a Rollout with the spec of approvedDeployment.
func argoRolloutOf(t *testing.T) *unstructured.Unstructured {
	t.Helper()
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(approvedDeployment())
	if err != nil {
		t.Fatal(err)
	}
	u := &unstructured.Unstructured{Object: content}
	u.SetGroupVersionKind(argoRollout)
	u.SetGeneration(4)
	delete(u.Object, "status")
	return u
}

// TestArgoRollout verifies that a contract checks and restarts a Rollout like a Deployment.
func TestArgoRollout(t *testing.T) {
	ctx, r := t.Context(), argoRolloutOf(t)
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "api-0"}}
	pod.Labels = map[string]string{"app": "api", "rollouts-pod-template-hash": "5d8f"}
	pod.OwnerReferences = []metav1.OwnerReference{{Kind: "ReplicaSet", Name: r.GetName() + "-5d8f", Controller: new(true)}}
	pod.Spec = approvedDeployment().Spec.Template.Spec
	started := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(noon.Add(-time.Hour))}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: pod.Spec.Containers[0].Name, State: started}}
	b := newFixture(t, r, pod, secret())
	b.written = noon.Add(-time.Minute)
	mg := check(func(s *v1alpha1.SecretCheck) {
		s.Spec.ForProvider.Rotation = &v1alpha1.RotationPolicy{RestartOnChange: true}
		s.Spec.ForProvider.WorkloadRefs = []v1alpha1.WorkloadReference{{APIVersion: "argoproj.io/v1alpha1", Kind: "Rollout", Name: "api", Consumption: "Any"}}
	})
	observe := func() bool {
		t.Helper()
		o, err := b.Observe(ctx, mg)
		if err != nil {
			t.Fatal(err)
		}
		return o.ResourceUpToDate
	}
	want := func(condition string) {
		t.Helper()
		if got := conditionOf(mg, v1alpha1.TypeWorkloadsCurrent); got != condition {
			t.Errorf("WorkloadsCurrent: got %s, want %s", got, condition)
		}
	}
	phase := func(phase, generation string) {
		t.Helper()
		if err := b.kube.Get(ctx, client.ObjectKeyFromObject(r), r); err != nil {
			t.Fatal(err)
		}
		r.Object["status"] = map[string]any{"phase": phase, "observedGeneration": generation}
		if err := b.kube.Update(ctx, r); err != nil {
			t.Fatal(err)
		}
	}

	phase("Progressing", "4")
	observe()
	want("False RolloutInProgress")
	phase("Healthy", "4")
	observe()
	want("False RestartRequested")
	if got := conditionOf(mg, v1alpha1.TypeWorkloadsConfigured); got != "True RulesSatisfied" {
		t.Errorf("WorkloadsConfigured: got %s", got)
	}
	if observe() {
		t.Fatal("the Rollout is not due for a restart")
	}
	if _, err := b.Update(ctx, mg); err != nil {
		t.Fatal(err)
	}
	phase("Healthy", "3")
	if a, _, _ := unstructured.NestedStringMap(r.Object, "spec", "template", "metadata", "annotations"); len(a) != 1 {
		t.Errorf("annotations of the template: %v", a)
	}
	observe()
	want("False RolloutInProgress")
	phase("Degraded", "4")
	observe()
	want("False RolloutStuck")
	if err := b.kube.Delete(ctx, pod); err != nil {
		t.Fatal(err)
	}
	phase("Healthy", "4")
	observe()
	want("True NoRestartNeeded")
}

// TestArgoRolloutMissing verifies the result if Argo Rollouts is not installed.
func TestArgoRolloutMissing(t *testing.T) {
	b := newFixture(t, secret())
	mg := check(func(s *v1alpha1.SecretCheck) {
		s.Spec.ForProvider.WorkloadRefs = []v1alpha1.WorkloadReference{{APIVersion: "argoproj.io/v1alpha1", Kind: "Rollout", Name: "api", Consumption: "Any"}}
	})
	if err := b.observe(t, mg); err != nil {
		t.Fatal(err)
	}
	if got := conditionOf(mg, v1alpha1.TypeWorkloadsConfigured); got != "False WorkloadNotFound" {
		t.Errorf("WorkloadsConfigured: got %s", got)
	}
}
