package secretcheck

import (
	"cmp"
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/contract"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
)

// policyReport is the kind in which policy engines publish results, see
// https://github.com/kubernetes-sigs/wg-policy-prototypes. It may not be installed.
var policyReport = schema.GroupVersionKind{Group: "wgpolicyk8s.io", Version: "v1alpha2", Kind: "PolicyReport"}

var policyResults = map[corev1.ConditionStatus]string{corev1.ConditionTrue: "pass", corev1.ConditionFalse: "fail", corev1.ConditionUnknown: "error"}

// writePolicyReport copies the conditions of a SecretCheck to its PolicyReport, which Kubernetes
// deletes with it. An error is only logged, because the contract does not depend on the report.
//
// More users can read PolicyReports than contracts, so the report has no names of keys.
func (e *external) writePolicyReport(ctx context.Context, mg *v1alpha1.SecretCheck) {
	if !e.policyReports.Load() {
		return
	}
	name := cmp.Or(owner.KnownAs(mg), mg.Name)
	count, results := map[string]int64{}, []any{}
	for _, t := range conditionTypes {
		c := mg.GetCondition(t)
		if t == v1alpha1.TypeWorkloadsCurrent || c.Reason == contract.ReasonNotConfigured {
			continue // A pending restart is not a violation, and an unused check has no result.
		}
		result := policyResults[c.Status]
		count[result]++
		results = append(results, map[string]any{
			"source": "provider-terdut", "category": "Secrets", "policy": name, "rule": string(t), "result": result, "message": string(c.Reason),
			"timestamp": map[string]any{"seconds": c.LastTransitionTime.Unix(), "nanos": int64(0)},
		})
	}
	u := &unstructured.Unstructured{Object: map[string]any{
		"scope":   map[string]any{"apiVersion": "v1", "kind": "Secret", "namespace": mg.Namespace, "name": mg.Spec.ForProvider.SecretRef.Name},
		"summary": map[string]any{"pass": count["pass"], "fail": count["fail"], "error": count["error"]}, "results": results,
	}}
	u.SetGroupVersionKind(policyReport)
	u.SetNamespace(mg.Namespace)
	u.SetName("terdut-" + string(mg.UID))
	u.SetOwnerReferences([]metav1.OwnerReference{{
		APIVersion: v1alpha1.SchemeGroupVersion.String(), Kind: v1alpha1.SecretCheckGroupVersionKind.Kind, Name: mg.Name, UID: mg.UID,
	}})
	if err := e.kube.Apply(ctx, client.ApplyConfigurationFromUnstructured(u), client.FieldOwner("provider-terdut")); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot write PolicyReport")
	}
}
