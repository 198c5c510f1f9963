package secretcheck

import (
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// This file has the differences between the kinds of workloads.

// argoRollout is the workload of Argo Rollouts, which may not be installed.
var argoRollout = schema.GroupVersionKind{Group: "argoproj.io", Version: "v1alpha1", Kind: "Rollout"}

// workloadObjects has a constructor for each kind with a pod template.
var workloadObjects = map[string]func() client.Object{
	"Deployment":  func() client.Object { return &appsv1.Deployment{} },
	"StatefulSet": func() client.Object { return &appsv1.StatefulSet{} },
	"DaemonSet":   func() client.Object { return &appsv1.DaemonSet{} },
	"Job":         func() client.Object { return &batchv1.Job{} },
	"CronJob":     func() client.Object { return &batchv1.CronJob{} },
	"Rollout": func() client.Object {
		return &unstructured.Unstructured{Object: map[string]any{"apiVersion": argoRollout.GroupVersion().String(), "kind": argoRollout.Kind}}
	},
}

// A rollout is how far the controller of a workload has replaced the Pods after a change of the Pod
// template.
type rollout int

const (
	// rolloutCompleted means that all Pods have the current template and are available.
	rolloutCompleted rollout = iota
	// rolloutReplacing means that Pods with an earlier template are left.
	rolloutReplacing
	// rolloutUnavailable means that all Pods have the current template, but some are not available.
	rolloutUnavailable
	// rolloutFailed means that the controller reports that the rollout does not proceed.
	rolloutFailed
)

// A podController has what all kinds of workloads have in common.
type podController struct {
	template *corev1.PodTemplateSpec
	// selector is nil for Jobs and CronJobs, whose Pods are not replaced.
	selector *metav1.LabelSelector
	// rollingUpdate reports whether a change of the template replaces all Pods step by step.
	rollingUpdate bool
	state         rollout
	// hashLabel is set for the kinds that control their Pods through ReplicaSets. It is the label of
	// these Pods with the hash of the template.
	hashLabel string
}

// podControllerOf reads a workload. kubectl rollout status uses the same fields for the state.
func podControllerOf(o client.Object) podController {
	switch w := o.(type) {
	case *appsv1.Deployment:
		s, replicas := w.Status, ptr.Deref(w.Spec.Replicas, 1)
		statusOutdated := s.ObservedGeneration < w.Generation
		replacing := statusOutdated || s.UpdatedReplicas < replicas || s.Replicas > s.UpdatedReplicas
		state := stateOf(replacing, s.AvailableReplicas < replicas)
		for _, c := range s.Conditions {
			if c.Type == appsv1.DeploymentProgressing && c.Status == corev1.ConditionFalse && !statusOutdated {
				state = rolloutFailed
			}
		}
		rolling := !w.Spec.Paused && isRolling(w.Spec.Strategy.Type)
		return podController{template: &w.Spec.Template, selector: w.Spec.Selector, rollingUpdate: rolling, state: state, hashLabel: "pod-template-hash"}
	case *appsv1.StatefulSet:
		s, replicas, strategy := w.Status, ptr.Deref(w.Spec.Replicas, 1), w.Spec.UpdateStrategy
		replacing := s.ObservedGeneration < w.Generation || (s.UpdateRevision != s.CurrentRevision && s.UpdatedReplicas < replicas)
		partitioned := strategy.RollingUpdate != nil && ptr.Deref(strategy.RollingUpdate.Partition, 0) > 0
		state := stateOf(replacing, s.ReadyReplicas < replicas)
		return podController{template: &w.Spec.Template, selector: w.Spec.Selector, rollingUpdate: !partitioned && isRolling(strategy.Type), state: state}
	case *appsv1.DaemonSet:
		s, replicas := w.Status, w.Status.DesiredNumberScheduled
		replacing := s.ObservedGeneration < w.Generation || s.UpdatedNumberScheduled < replicas
		state := stateOf(replacing, s.NumberAvailable < replicas)
		return podController{template: &w.Spec.Template, selector: w.Spec.Selector, rollingUpdate: isRolling(w.Spec.UpdateStrategy.Type), state: state}
	case *batchv1.Job:
		return podController{template: &w.Spec.Template}
	case *batchv1.CronJob:
		return podController{template: &w.Spec.JobTemplate.Spec.Template}
	}
	return podController{}
}

// podControllerOfArgo reads an Argo Rollout, see
// https://argo-rollouts.readthedocs.io/en/stable/features/specification/.
func podControllerOfArgo(u *unstructured.Unstructured) (podController, error) {
	r := struct {
		// A Rollout has the same spec as a Deployment, except for its strategy, which is dropped.
		Spec   appsv1.DeploymentSpec `json:"spec"`
		Status struct {
			ObservedGeneration string `json:"observedGeneration"`
			Phase              string `json:"phase"`
		} `json:"status"`
	}{}
	err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &r)
	state := rolloutReplacing
	if r.Status.ObservedGeneration == strconv.FormatInt(u.GetGeneration(), 10) { // Otherwise the phase is about an earlier spec.
		switch r.Status.Phase {
		case "Healthy":
			state = rolloutCompleted
		case "Degraded":
			state = rolloutFailed
		}
	}
	return podController{
		template: &r.Spec.Template, selector: r.Spec.Selector, rollingUpdate: !r.Spec.Paused, state: state, hashLabel: "rollouts-pod-template-hash",
	}, err
}

func isRolling[T ~string](strategy T) bool { return strategy == "" || strategy == "RollingUpdate" }

func stateOf(replacing, unavailable bool) rollout {
	switch {
	case replacing:
		return rolloutReplacing
	case unavailable:
		return rolloutUnavailable
	}
	return rolloutCompleted
}
