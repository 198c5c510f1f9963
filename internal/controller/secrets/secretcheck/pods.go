package secretcheck

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/internal/contract/consume"
)

// This file finds the Pods of a workload that run with old values of a Secret, and so need a restart.

// The kubelet caches Secrets. For this long after a change, it can still start a container of an
// existing Pod with the previous environment variables, or with the previous files.
const (
	envCacheTime  = 5 * time.Second
	fileCacheTime = 2 * time.Minute
)

// listPods returns the Pods that a workload controls. Its selector can also match other Pods, for
// example those of a Job.
func (e *external) listPods(ctx context.Context, w workload) ([]corev1.Pod, error) {
	if isJob := w.selector == nil; w.err != nil || isJob {
		return nil, nil //nolint:nilerr // The status of the workload reports w.err.
	}
	selector, err := metav1.LabelSelectorAsSelector(w.selector)
	if err != nil {
		return nil, err
	}
	l := &corev1.PodList{}
	err = e.live.List(ctx, l, client.InNamespace(w.object.GetNamespace()), client.MatchingLabelsSelector{Selector: selector})
	return slices.DeleteFunc(l.Items, func(p corev1.Pod) bool { return !w.controls(&p) }), err
}

func (w workload) controls(p *corev1.Pod) bool {
	ref := metav1.GetControllerOf(p)
	if usesReplicaSets := w.hashLabel != ""; usesReplicaSets && ref != nil {
		// The provider cannot read ReplicaSets, but their names are WORKLOAD-TEMPLATEHASH.
		return ref.Kind == "ReplicaSet" && ref.Name == w.Name+"-"+p.Labels[w.hashLabel]
	}
	return metav1.IsControlledBy(p, w.object)
}

// hasOldValues reports whether a container of a Pod can have read the Secret before its data last
// changed, and does not read it again.
func hasOldValues(p *corev1.Pod, s *corev1.Secret, changedAt metav1.Time) bool {
	if p.Status.Phase == corev1.PodFailed || p.Status.Phase == corev1.PodSucceeded {
		return false
	}
	// The kubelet can have cached old values only if the Secret changed while the Pod existed.
	secretHasChanged := !changedAt.Equal(&s.CreationTimestamp)
	canBeCached := secretHasChanged && p.CreationTimestamp.Before(&changedAt)
	states := map[string]corev1.ContainerState{}
	for _, status := range slices.Concat(p.Status.ContainerStatuses, p.Status.InitContainerStatuses) {
		states[status.Name] = status.State
	}
	for _, c := range slices.Concat(p.Spec.InitContainers, p.Spec.Containers) {
		var started metav1.Time
		switch state := states[c.Name]; {
		case state.Running != nil:
			started = state.Running.StartedAt
		case consume.RunsOnce(&p.Spec, c) && state.Terminated != nil && state.Terminated.ExitCode == 0:
			// A finished init container can have passed the values on, such as in a configuration file.
			started = state.Terminated.StartedAt
		default:
			continue // It reads the current data when it starts.
		}
		for _, use := range consume.StartupUses(p, c, s.Name) {
			oldUntil := changedAt.Time // A container that started by this time has old values.
			if canBeCached {
				oldUntil = oldUntil.Add(cacheTime(use.Form))
			}
			if !started.After(oldUntil) {
				return true
			}
		}
	}
	return false
}

func cacheTime(form string) time.Duration {
	if form == consume.FormEnv || form == consume.FormEnvFrom {
		return envCacheTime
	}
	return fileCacheTime
}
