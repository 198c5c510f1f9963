package secretcheck

import (
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// argoRollout is the workload of Argo Rollouts, which may not be installed.
var argoRollout = schema.GroupVersionKind{Group: "argoproj.io", Version: "v1alpha1", Kind: "Rollout"}

// argoTemplateHash is the label that Argo Rollouts sets in the place of pod-template-hash.
const argoTemplateHash = "rollouts-pod-template-hash"

func newArgoRollout() client.Object {
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(argoRollout)
	return u
}

// deploymentOf converts an Argo Rollout to a Deployment, so that the same code checks both. See
// https://argo-rollouts.readthedocs.io/en/stable/features/specification/.
func deploymentOf(u *unstructured.Unstructured) (*appsv1.Deployment, error) {
	r := struct {
		Metadata metav1.ObjectMeta `json:"metadata"`
		// A Rollout has the same spec as a Deployment, except for its strategy, which is dropped.
		Spec   appsv1.DeploymentSpec `json:"spec"`
		Status struct {
			ObservedGeneration string `json:"observedGeneration"`
			Phase              string `json:"phase"`
		} `json:"status"`
	}{}
	err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &r)
	d := &appsv1.Deployment{ObjectMeta: r.Metadata, Spec: r.Spec}
	if r.Status.ObservedGeneration != strconv.FormatInt(r.Metadata.Generation, 10) {
		return d, err // The phase is about an earlier spec.
	}
	d.Status.ObservedGeneration = r.Metadata.Generation
	switch r.Status.Phase {
	case "Healthy":
		n := ptr.Deref(r.Spec.Replicas, 1)
		d.Status.Replicas, d.Status.UpdatedReplicas, d.Status.AvailableReplicas = n, n, n
	case "Degraded":
		d.Status.Conditions = []appsv1.DeploymentCondition{{Type: appsv1.DeploymentProgressing, Status: corev1.ConditionFalse}}
	}
	return d, err
}
