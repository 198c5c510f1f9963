package admission

import (
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local"
)

// newDeployment returns a Deployment that approves a contract.
func newDeployment(name, contract string) *appsv1.Deployment {
	d := &appsv1.Deployment{ObjectMeta: inNamespace("shop", name)}
	d.Annotations = map[string]string{secretsv1alpha1.AnnotationApprovedContract: contract}
	d.Spec.Selector = &metav1.LabelSelector{MatchLabels: map[string]string{"app": name}}
	d.Spec.Template.Labels = d.Spec.Selector.MatchLabels
	d.Spec.Template.Annotations = map[string]string{"team": "shop"}
	d.Spec.Template.Spec.Containers = []corev1.Container{{Name: "api", Image: "api:1"}}
	return d
}

// restart restarts a Deployment like the provider.
func restart(t *testing.T, by client.Client, name, contract, version string) error {
	t.Helper()
	u := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "apps/v1", "kind": "Deployment", "metadata": map[string]any{"namespace": "shop", "name": name},
		"spec": map[string]any{"template": map[string]any{"metadata": map[string]any{
			"annotations": map[string]any{"terdut.ryuvia.com/restart-" + contract: version},
		}}},
	}}
	return by.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(u), client.FieldOwner("provider-terdut-restart"), client.ForceOwnership)
}

// TestRestarts verifies that the provider's own ServiceAccount cannot write workloads by default.
// With provider-restarts.yaml, it can only restart workloads that approve the contract.
func TestRestarts(t *testing.T) {
	awaitPolicies(t)
	cfg, err := plane.ServiceAccountConfig(t.Context(), local.SystemNamespace, "provider-terdut")
	if err != nil {
		t.Fatal(err)
	}
	provider, err := newClient(cfg)
	if err != nil {
		t.Fatal(err)
	}
	d := newDeployment("orders", "contract-uid")
	create(t, d)
	if err := restart(t, provider, "orders", "contract-uid", "a:1"); !kerrors.IsForbidden(err) {
		t.Fatalf("the default profile can restart workloads: %v", err)
	}

	apply(t, "provider-restarts.yaml", "shop")
	eventually(t, "the permission to restart workloads", func() error { return restart(t, provider, "orders", "contract-uid", "a:1") })
	if err := provider.List(t.Context(), &corev1.PodList{}, client.InNamespace("shop")); err != nil {
		t.Errorf("the provider cannot list Pods: %v", err)
	}
	restarted := &appsv1.Deployment{}
	if err := admin.Get(t.Context(), client.ObjectKeyFromObject(d), restarted); err != nil {
		t.Fatal(err)
	}
	want := d.DeepCopy()
	want.Spec.Template.Annotations["terdut.ryuvia.com/restart-contract-uid"] = "a:1"
	want.Generation++
	if !equality.Semantic.DeepEqual([]any{want.Spec, want.Annotations, want.Generation}, []any{restarted.Spec, restarted.Annotations, restarted.Generation}) {
		t.Errorf("the restart changed other fields: got %+v, want %+v", restarted, want)
	}
	if err := restart(t, provider, "orders", "contract-uid", "a:1"); err != nil {
		t.Error(err)
	}
	if err := admin.Get(t.Context(), client.ObjectKeyFromObject(d), restarted); err != nil || restarted.Generation != d.Generation+1 {
		t.Errorf("the same version caused another restart: generation %d, error %v", restarted.Generation, err)
	}

	// The owner approves a recreated contract. The annotation of the previous one is removed.
	approved := restarted.DeepCopy()
	approved.Annotations[secretsv1alpha1.AnnotationApprovedContract] = "another-uid new-uid"
	if err := admin.Update(t.Context(), approved); err != nil {
		t.Fatal(err)
	}
	if err := restart(t, provider, "orders", "contract-uid", "a:2"); !refusedBy("provider-terdut-writes", err) {
		t.Errorf("the provider can restart a workload for a contract without approval: %v", err)
	}
	if err := restart(t, provider, "orders", "new-uid", "a:2"); err != nil {
		t.Errorf("cannot restart for the approved contract: %v", err)
	}
	if err := admin.Get(t.Context(), client.ObjectKeyFromObject(d), restarted); err != nil {
		t.Fatal(err)
	}
	if a := restarted.Spec.Template.Annotations; len(a) != 2 || a["terdut.ryuvia.com/restart-new-uid"] != "a:2" {
		t.Errorf("annotations of the template: %v", a)
	}

	// Even with all permissions, the provider can change nothing else.
	stolen := as(t, providerUser, "system:masters")
	for what, change := range map[string]func(*appsv1.Deployment){
		"the image":                       func(d *appsv1.Deployment) { d.Spec.Template.Spec.Containers[0].Image = "api:2" },
		"the environment":                 func(d *appsv1.Deployment) { d.Spec.Template.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "a"}} },
		"the ServiceAccount":              func(d *appsv1.Deployment) { d.Spec.Template.Spec.ServiceAccountName = "admin" },
		"the replicas":                    func(d *appsv1.Deployment) { d.Spec.Replicas = ptr.To(int32(0)) },
		"another annotation of the Pods":  func(d *appsv1.Deployment) { d.Spec.Template.Annotations["team"] = "billing" },
		"the annotations of the Pods":     func(d *appsv1.Deployment) { d.Spec.Template.Annotations = nil },
		"a new annotation of the Pods":    func(d *appsv1.Deployment) { d.Spec.Template.Annotations["inject"] = "true" },
		"the name of the Pod template":    func(d *appsv1.Deployment) { d.Spec.Template.Name = "x" },
		"the labels of the Pods":          func(d *appsv1.Deployment) { d.Spec.Template.Labels["more"] = "x" },
		"the finalizers of the Pods":      func(d *appsv1.Deployment) { d.Spec.Template.Finalizers = []string{"example.org/x"} },
		"the labels":                      func(d *appsv1.Deployment) { d.Labels = map[string]string{"app": "x"} },
		"the approval":                    func(d *appsv1.Deployment) { d.Annotations[secretsv1alpha1.AnnotationApprovedContract] = "x" },
		"the restart of another contract": func(d *appsv1.Deployment) { d.Spec.Template.Annotations["terdut.ryuvia.com/restart-x"] = "a:1" },
	} {
		changed := restarted.DeepCopy()
		change(changed)
		if err := stolen.Update(t.Context(), changed, client.DryRunAll); !refusedBy("provider-terdut-writes", err) {
			t.Errorf("the provider can change %s: %v", what, err)
		}
	}
	unapproved := newDeployment("unapproved", "")
	unapproved.Spec.Template.Annotations["terdut.ryuvia.com/restart-x"] = "a:1"
	create(t, unapproved)
	delete(unapproved.Spec.Template.Annotations, "terdut.ryuvia.com/restart-x")
	if err := stolen.Update(t.Context(), unapproved, client.DryRunAll); !refusedBy("provider-terdut-writes", err) {
		t.Errorf("the provider can restart a workload without approval: %v", err)
	}
	none := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"replicas":0}}`))
	for what, err := range map[string]error{
		"create": stolen.Create(t.Context(), newDeployment("another", "new-uid"), client.DryRunAll),
		"delete": stolen.Delete(t.Context(), restarted, client.DryRunAll),
		"scale":  stolen.SubResource("scale").Patch(t.Context(), restarted.DeepCopy(), none, client.DryRunAll),
	} {
		if !refusedBy("provider-terdut-writes", err) {
			t.Errorf("the provider can %s a workload: %v", what, err)
		}
	}

	// Without the profile, the permissions are gone.
	if err := admin.Delete(t.Context(), &rbacv1.RoleBinding{ObjectMeta: inNamespace("shop", "provider-terdut:restarts")}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the permissions to be removed", func() error {
		if err := restart(t, provider, "orders", "new-uid", "a:3"); !kerrors.IsForbidden(err) {
			return fmt.Errorf("the provider can restart workloads: %w", err)
		}
		return nil
	})
}
