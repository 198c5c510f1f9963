package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// allowRestarts allows the provider to restart the workloads of a namespace.
func allowRestarts(t *testing.T, ns string) {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join("..", "..", "package", "install", "provider-restarts.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if err := p.Apply(t.Context(), bytes.ReplaceAll(raw, []byte("\nmetadata:\n"), []byte("\nmetadata:\n  namespace: "+ns+"\n"))); err != nil {
		t.Fatal(err)
	}
}

// runPods does the work of a kubelet for the Pods of a namespace: all containers run and are ready.
func runPods(t *testing.T, ns string) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	t.Cleanup(func() { cancel(); <-done })
	go func() {
		defer close(done)
		for ; ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
			l := &corev1.PodList{}
			if err := p.Client.List(ctx, l, client.InNamespace(ns)); err != nil {
				continue // The API server may be busy.
			}
			for i := range l.Items {
				o := &l.Items[i]
				if len(o.Status.ContainerStatuses) > 0 {
					continue
				}
				o.Status.Phase = corev1.PodRunning
				available := corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now()}
				o.Status.Conditions = append(o.Status.Conditions, available)
				for _, c := range o.Spec.Containers {
					o.Status.ContainerStatuses = append(o.Status.ContainerStatuses, corev1.ContainerStatus{
						Name: c.Name, Image: c.Image, Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Now()}},
					})
				}
				_ = p.Client.Status().Update(ctx, o) // The next iteration repeats it after a conflict.
			}
		}
	}()
}

// newConsumer creates a Deployment that gets the Secret orders-db as environment variables and
// approves a contract.
func newConsumer(t *testing.T, u *unstructured.Unstructured) *appsv1.Deployment {
	t.Helper()
	d := workload(u.GetNamespace())
	d.Annotations = map[string]string{secretsv1alpha1.AnnotationApprovedContract: string(u.GetUID())}
	source := &corev1.SecretEnvSource{LocalObjectReference: corev1.LocalObjectReference{Name: "orders-db"}}
	d.Spec.Template.Spec.Containers[0].EnvFrom = []corev1.EnvFromSource{{SecretRef: source}}
	if err := p.Client.Create(t.Context(), d); err != nil {
		t.Fatal(err)
	}
	return d
}

// restartedFor returns the version of the Secret that a Deployment was restarted for.
func restartedFor(t *testing.T, d *appsv1.Deployment, u *unstructured.Unstructured) string {
	t.Helper()
	if err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(d), d); err != nil {
		t.Fatal(err)
	}
	return d.Spec.Template.Annotations["terdut.ryuvia.com/restart-"+string(u.GetUID())]
}

// podOf waits until a Deployment has one Pod, and returns its UID.
func podOf(t *testing.T, ns string) (uid types.UID) {
	t.Helper()
	eventually(t, "one Pod", func(ctx context.Context) error {
		l := &corev1.PodList{}
		if err := p.Client.List(ctx, l, client.InNamespace(ns)); err != nil {
			return err
		}
		if len(l.Items) != 1 {
			return fmt.Errorf("there are %d", len(l.Items))
		}
		uid = l.Items[0].UID
		return nil
	})
	return uid
}

const restartRules = "  requiredKeys: [{name: password, minLength: 4}]\n" +
	"  workloadRefs: [{kind: Deployment, name: api}]\n  rotation: {restartOnChange: true}\n"

// TestContractRestart verifies when a contract restarts a workload.
func TestContractRestart(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	runPods(t, ns)
	writeSecret(t, ns, map[string]string{"password": "first"}, nil)
	u := contract(t, ns, restartRules)
	says(t, u, "Satisfied", "True RulesSatisfied")
	d := newConsumer(t, u)
	first := podOf(t, ns)

	// Without the administrator, nothing is restarted.
	says(t, u, "WorkloadsCurrent", "Unknown RestartNotPermitted")
	allowRestarts(t, ns)
	says(t, u, "WorkloadsCurrent", "True NoRestartNeeded")

	s := writeSecret(t, ns, map[string]string{"password": "second"}, nil)
	says(t, u, "WorkloadsCurrent", "False RestartRequested")
	says(t, u, "WorkloadsCurrent", "True NoRestartNeeded")
	version := string(s.UID) + "/" + s.ResourceVersion
	if got := restartedFor(t, d, u); got != version {
		t.Errorf("the Deployment was restarted for %q, want %q", got, version)
	}
	second := podOf(t, ns)
	if second == first {
		t.Error("the Pod was not replaced")
	}

	// Another annotation is no new data.
	s = writeSecret(t, ns, map[string]string{"password": "second"}, map[string]string{"force-sync": "1"})
	shows(t, u, s.ResourceVersion, "observedSecret", "resourceVersion")
	says(t, u, "WorkloadsCurrent", "True NoRestartNeeded")

	// Invalid data never restarts a workload.
	writeSecret(t, ns, map[string]string{"password": "x"}, nil)
	says(t, u, "WorkloadsCurrent", "False ContractNotSatisfied")

	// The owner of the workload revokes the approval.
	change(t, client.ObjectKeyFromObject(d), d, func() { delete(d.Annotations, secretsv1alpha1.AnnotationApprovedContract) })
	writeSecret(t, ns, map[string]string{"password": "third"}, nil)
	says(t, u, "WorkloadsCurrent", "False RestartNotApproved")
	if got := restartedFor(t, d, u); got != version || podOf(t, ns) != second {
		t.Errorf("the Deployment was restarted for %q without approval", got)
	}

	// The controller does not replace the Pods of a paused Deployment.
	change(t, client.ObjectKeyFromObject(d), d, func() {
		d.Spec.Paused = true
		metav1.SetMetaDataAnnotation(&d.ObjectMeta, secretsv1alpha1.AnnotationApprovedContract, string(u.GetUID()))
	})
	says(t, u, "WorkloadsCurrent", "False UnsupportedRolloutStrategy")
	change(t, client.ObjectKeyFromObject(d), d, func() { d.Spec.Paused = false })
	says(t, u, "WorkloadsCurrent", "True NoRestartNeeded")
	if podOf(t, ns) == second {
		t.Error("the Pod was not replaced")
	}
}

// TestContractRestartKilled verifies that a hundred changes cause one restart, also if the provider
// is killed, and that a killed provider restarts nothing without a change.
func TestContractRestartKilled(t *testing.T) {
	ns := namespace(t)
	runPods(t, ns)
	allowRestarts(t, ns)
	writeSecret(t, ns, map[string]string{"password": "first"}, nil)
	u := contract(t, ns, restartRules)
	says(t, u, "Satisfied", "True RulesSatisfied")
	d := newConsumer(t, u)
	podOf(t, ns)
	says(t, u, "WorkloadsCurrent", "True NoRestartNeeded")
	generation := d.Generation

	kill(t)
	contract(t, ns, restartRules+"  checkRequest: after-the-kill\n")
	says(t, u, "WorkloadsCurrent", "True NoRestartNeeded")

	var s *corev1.Secret
	for i := range 100 {
		s = writeSecret(t, ns, map[string]string{"password": fmt.Sprint("new-", i)}, nil)
		if i == 50 {
			kill(t)
		}
	}
	kill(t)
	eventually(t, "the restart for the last version", func(context.Context) error {
		if got := restartedFor(t, d, u); got != string(s.UID)+"/"+s.ResourceVersion {
			return fmt.Errorf("restarted for %q", got)
		}
		return nil
	})
	says(t, u, "WorkloadsCurrent", "True NoRestartNeeded")
	if restartedFor(t, d, u); d.Generation != generation+1 {
		t.Errorf("%d restarts for a hundred changes, want 1", d.Generation-generation)
	}
}

// TestTenantRestart verifies the whole chain: rotation, delivery, login and restart.
func TestTenantRestart(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	runPods(t, ns)
	allowRestarts(t, ns)
	tenant := newTenant(ns, "orders", nil)
	create(t, tenant)
	tenantReady(t, ns, "orders")
	u := contract(t, ns, restartRules)
	says(t, u, "Satisfied", "True RulesSatisfied")
	d := newConsumer(t, u)
	says(t, u, "WorkloadsCurrent", "True NoRestartNeeded")
	first := podOf(t, ns)

	rotateTenant(t, tenant, "now")
	eventually(t, "the restart", func(context.Context) error {
		if restartedFor(t, d, u) == "" {
			return errors.New("the Deployment was not restarted")
		}
		if podOf(t, ns) == first {
			return errors.New("the Pod was not replaced")
		}
		return nil
	})
	says(t, u, "WorkloadsCurrent", "True NoRestartNeeded")
}
