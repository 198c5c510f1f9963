package secretcheck

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/contract"
)

// ofDeployment adds a reference to Deployment api.
func ofDeployment(c *v1alpha1.SecretCheck) {
	c.Spec.ForProvider.WorkloadRefs = []v1alpha1.WorkloadReference{{APIVersion: "apps/v1", Kind: "Deployment", Name: "api"}}
}

// TestFindingsAreCounted verifies that the status reports when it does not list all findings.
func TestFindingsAreCounted(t *testing.T) {
	for name, n := range map[string]int{"all": maxWorkloadFindings, "truncated": maxWorkloadFindings + 1} {
		t.Run(name, func(t *testing.T) {
			mg := check(ofDeployment, func(c *v1alpha1.SecretCheck) {
				c.Spec.ForProvider.RequiredKeys = nil
				for i := range n {
					c.Spec.ForProvider.RequiredKeys = append(c.Spec.ForProvider.RequiredKeys, v1alpha1.KeyRule{Name: fmt.Sprintf("key%d", i)})
				}
			})
			if err := newFixture(t, secret(), deployment()).observe(t, mg); err != nil {
				t.Fatal(err)
			}
			o := mg.Status.AtProvider
			if w := o.WorkloadStatuses[0]; int(w.FindingCount) != n || len(w.Findings) != maxWorkloadFindings || o.Truncated != (n > maxWorkloadFindings) {
				t.Errorf("%d of %d findings are listed, truncated is %t, want %d findings", len(w.Findings), w.FindingCount, o.Truncated, n)
			}
		})
	}
}

// TestUsesAreReported verifies that the status lists how a workload uses the Secret, with possible
// mistakes, and that this does not change the decision.
func TestUsesAreReported(t *testing.T) {
	yes := true
	d := deployment(envOf("orders-db"))
	pod := &d.Spec.Template.Spec
	pod.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "orders-db"}}
	pod.Volumes = []corev1.Volume{{Name: "files", VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{
		SecretName: "orders-db", Optional: &yes, Items: []corev1.KeyToPath{{Key: "username", Path: "user"}},
	}}}}
	pod.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "files", MountPath: "/etc/user", SubPath: "user"}}
	pod.InitContainers = []corev1.Container{{Name: "init", EnvFrom: []corev1.EnvFromSource{{
		Prefix: "x-", SecretRef: &corev1.SecretEnvSource{LocalObjectReference: corev1.LocalObjectReference{Name: "orders-db"}},
	}}}}

	mg := check(ofDeployment, func(c *v1alpha1.SecretCheck) {
		c.Spec.ForProvider.Policy = &v1alpha1.Policy{RequireWorkloadReference: true}
	})
	if err := newFixture(t, secret(), d).observe(t, mg); err != nil {
		t.Fatal(err)
	}
	want := []v1alpha1.WorkloadUse{
		{Path: "containers[api].volumeMounts[0]", Form: "SubPath", NeedsRestart: true, Reasons: []contract.Reason{"KeyNotFound"}},
		{Path: "initContainers[init].envFrom[0]", Form: "EnvFrom", NeedsRestart: true, Reasons: []contract.Reason{"KeyNotPortable"}},
		{Path: "volumes[files].secret", Form: "Volume", Reasons: []contract.Reason{"KeyNotFound", "KeyNotProjected", "OptionalReferenceNotAllowed"}},
		{Path: "containers[api].env[password]", Form: "Env", NeedsRestart: true},
		{Path: "imagePullSecrets[0]", Form: "ImagePullSecret"},
	}
	w := mg.Status.AtProvider.WorkloadStatuses[0]
	if diff := cmp.Diff(want, w.Uses); diff != "" || w.UseCount != 5 {
		t.Errorf("%d uses: -want, +got:\n%s", w.UseCount, diff)
	}
	if got := conditionOf(mg, v1alpha1.TypeSatisfied); got != "True RulesSatisfied" {
		t.Errorf("Satisfied is %s, want True", got)
	}
	if mg.Status.AtProvider.Truncated {
		t.Error("truncated is true, but all uses are listed")
	}

	// Without the Secret, missing keys are unknown.
	if err := newFixture(t, d).observe(t, mg); err != nil {
		t.Fatal(err)
	}
	for _, u := range mg.Status.AtProvider.WorkloadStatuses[0].Uses {
		if slices.Contains(u.Reasons, "KeyNotFound") {
			t.Errorf("%s has KeyNotFound, but there is no Secret", u.Path)
		}
	}
}
