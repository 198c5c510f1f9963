package servers

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

const (
	// retryPeriod is how often a Pod that is not ready is probed or started again.
	retryPeriod = 500 * time.Millisecond
	// probePeriod is how often a ready Pod is probed.
	probePeriod  = 5 * time.Second
	probeTimeout = 3 * time.Second
)

// A container is the local process that runs the on-call server of a Pod. This file does the
// work of the kubelet for it: environment, Secret volumes, readiness probe and Pod status.
type container struct {
	podUID           types.UID
	proc             *process.Process
	address, control string // Host and port of the server, and of the API with which tests control it.
	dir              string
	ready            atomic.Bool
}

// runs reports whether the process is alive and belongs to this Pod, not to an earlier one of its name.
func (c *container) runs(pod *corev1.Pod) bool { return pod.UID == c.podUID && !c.proc.Ended() }

func (c *container) stop() {
	c.ready.Store(false)
	c.proc.Stop()
	_ = os.RemoveAll(c.dir)
}

// Reconcile runs the server of a Pod and reports its health.
func (s *Servers) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	pod := &corev1.Pod{}
	err := s.client.Get(ctx, req.NamespacedName, pod)
	if client.IgnoreNotFound(err) != nil {
		return reconcile.Result{}, fmt.Errorf("cannot get Pod: %w", err)
	}
	deleted := kerrors.IsNotFound(err) || pod.DeletionTimestamp != nil

	s.mu.Lock()
	c := s.containers[req.NamespacedName]
	s.mu.Unlock()
	if c != nil && (deleted || !c.runs(pod)) {
		s.mu.Lock()
		delete(s.containers, req.NamespacedName)
		s.mu.Unlock()
		c.stop()
		c = nil
	}
	if deleted {
		return reconcile.Result{}, nil
	}
	if c == nil {
		if c, err = s.start(ctx, pod); err != nil {
			return s.updateStatus(ctx, pod, err)
		}
		s.mu.Lock()
		s.containers[req.NamespacedName] = c
		s.mu.Unlock()
	}

	probeCtx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	problem := process.Probe(probeCtx, "http://"+c.address+"/healthz")
	c.ready.Store(problem == nil)
	return s.updateStatus(ctx, pod, problem)
}

// start starts the server of a Pod. It fails until all Secrets and ConfigMaps of the Pod exist.
func (s *Servers) start(ctx context.Context, pod *corev1.Pod) (_ *container, err error) {
	dir := filepath.Join(s.o.Dir, string(pod.UID))
	defer func() {
		if err != nil {
			_ = os.RemoveAll(dir) // It can contain Secrets.
		}
	}()
	env, err := s.environment(ctx, pod, dir)
	if err != nil {
		return nil, err
	}
	c := &container{podUID: pod.UID, dir: dir, address: process.FreeAddress(), control: process.FreeAddress()}
	// All processes share one IP address, so these variables override the port in the Pod's spec.
	env = append(env, "TERDUT_LISTEN_ADDR="+c.address, "TERDUT_CONTROL_ADDR="+c.control)
	c.proc, err = process.Start(process.Spec{
		Name: pod.Name, Path: s.o.Binary, Env: env, Dir: dir, LogFile: filepath.Join(s.o.Logs, AppName+"-"+pod.Namespace+"-"+pod.Name+".log"),
	})
	return c, err
}

// environment returns the variables of a Pod's container, and writes the volumes with Secrets to a
// folder. If a variable names a file in such a volume, it gets the local path of that file.
func (s *Servers) environment(ctx context.Context, pod *corev1.Pod, dir string) ([]string, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("cannot create folder of Pod: %w", err)
	}
	spec := pod.Spec.Containers[0]
	folders := map[string]string{} // The local folder of each mount path.
	for _, v := range pod.Spec.Volumes {
		if v.Secret == nil {
			continue
		}
		folder := filepath.Join(dir, v.Name)
		if err := s.mount(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: v.Secret.SecretName}, v.Secret.Items, folder); err != nil {
			return nil, err
		}
		for _, m := range spec.VolumeMounts {
			if m.Name == v.Name {
				folders[strings.TrimRight(m.MountPath, "/")] = folder
			}
		}
	}
	var env []string
	for _, e := range spec.Env {
		v, err := s.value(ctx, pod.Namespace, e)
		if err != nil {
			return nil, err
		}
		for path, folder := range folders {
			if file, ok := strings.CutPrefix(v, path+"/"); ok {
				v = filepath.Join(folder, file)
			}
		}
		env = append(env, e.Name+"="+v)
	}
	return env, nil
}

func (s *Servers) value(ctx context.Context, namespace string, e corev1.EnvVar) (string, error) {
	switch from := e.ValueFrom; {
	case from == nil:
		return e.Value, nil
	case from.SecretKeyRef != nil:
		secret := &corev1.Secret{}
		if err := s.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: from.SecretKeyRef.Name}, secret); err != nil {
			return "", err
		}
		if v, ok := secret.Data[from.SecretKeyRef.Key]; ok {
			return string(v), nil
		}
	case from.ConfigMapKeyRef != nil:
		cm := &corev1.ConfigMap{}
		if err := s.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: from.ConfigMapKeyRef.Name}, cm); err != nil {
			return "", err
		}
		if v, ok := cm.Data[from.ConfigMapKeyRef.Key]; ok {
			return v, nil
		}
	}
	return "", fmt.Errorf("cannot find the value of variable %q", e.Name)
}

// mount writes keys of a Secret to a folder. Without items, it writes all keys.
func (s *Servers) mount(ctx context.Context, name client.ObjectKey, items []corev1.KeyToPath, dir string) error {
	secret := &corev1.Secret{}
	if err := s.client.Get(ctx, name, secret); err != nil {
		return err
	}
	if len(items) == 0 {
		return process.WriteFiles(dir, secret.Data)
	}
	files := map[string][]byte{}
	for _, i := range items {
		data, ok := secret.Data[i.Key]
		if !ok {
			return fmt.Errorf("cannot find key %q in Secret %q", i.Key, name.Name)
		}
		files[i.Path] = data
	}
	return process.WriteFiles(dir, files)
}

// updateStatus sets the status of a Pod like a kubelet, and schedules the next probe. The problem is
// nil if the Pod is ready.
func (s *Servers) updateStatus(ctx context.Context, pod *corev1.Pod, problem error) (reconcile.Result, error) {
	ready := corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now()}
	next := reconcile.Result{RequeueAfter: probePeriod}
	if problem != nil {
		ready.Status, ready.Message = corev1.ConditionFalse, problem.Error()
		next.RequeueAfter = retryPeriod
	}
	upToDate := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == ready.Type && c.Status == ready.Status && c.Message == ready.Message
	})
	if upToDate {
		return next, nil
	}
	containersReady := ready
	containersReady.Type = corev1.ContainersReady
	patch := client.MergeFrom(pod.DeepCopy())
	pod.Status.Phase, pod.Status.Conditions = corev1.PodRunning, []corev1.PodCondition{containersReady, ready}
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: pod.CreationTimestamp}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: pod.Spec.Containers[0].Name, Ready: problem == nil, State: running}}
	return next, client.IgnoreNotFound(s.client.Status().Patch(ctx, pod, patch))
}
