package secretcheck

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// TestPolicyReport verifies the PolicyReport of a contract.
func TestPolicyReport(t *testing.T) {
	b := newFixture(t, secret(func(s *corev1.Secret) { delete(s.Data, "password") }))
	mg := check(func(c *v1alpha1.SecretCheck) {
		c.Spec.ForProvider.WorkloadRefs = []v1alpha1.WorkloadReference{{APIVersion: "apps/v1", Kind: "Deployment", Name: "api"}}
	})
	b.fail = timeout("Deployment")
	if err := b.observe(t, mg); err != nil {
		t.Fatal(err)
	}
	if b.report != nil {
		t.Fatal("a PolicyReport was written, but the API server does not have the kind")
	}
	b.policyReports.Store(true)
	if err := b.observe(t, mg); err != nil {
		t.Fatal(err)
	}
	result := func(rule, result, message string) map[string]any {
		at := mg.GetCondition(v1alpha1.TypeSatisfied).LastTransitionTime.Unix()
		return map[string]any{
			"source": "provider-terdut", "category": "Secrets", "policy": "orders", "rule": rule, "result": result, "message": message,
			"timestamp": map[string]any{"seconds": at, "nanos": int64(0)},
		}
	}
	want := map[string]any{
		"apiVersion": "wgpolicyk8s.io/v1alpha2", "kind": "PolicyReport",
		"metadata": map[string]any{"namespace": "shop", "name": "terdut-check-uid", "ownerReferences": []any{
			map[string]any{"apiVersion": "secrets.terdut.ryuvia.com/v1alpha1", "kind": "SecretCheck", "name": "orders", "uid": "check-uid"},
		}},
		"scope":   map[string]any{"apiVersion": "v1", "kind": "Secret", "namespace": "shop", "name": "orders-db"},
		"summary": map[string]any{"pass": int64(1), "fail": int64(1), "error": int64(1)},
		"results": []any{
			result("SecretExists", "pass", "RulesSatisfied"), result("KeysValid", "fail", "MissingRequiredKey"),
			result("WorkloadsConfigured", "error", "WorkloadReadFailed"),
		},
	}
	if diff := cmp.Diff(want, b.report.Object); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
