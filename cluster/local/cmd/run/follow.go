package main

import (
	"context"
	"fmt"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource/unstructured/composite"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

// An example is an object whose progress is printed until it is Ready.
type example struct {
	gvk             schema.GroupVersionKind
	namespace, name string
	// conditions are its steps, in order.
	conditions []string
}

var (
	tenant = example{
		gvk: terdutv1alpha1.TenantGroupVersionKind, namespace: "shop", name: "orders",
		conditions: []string{
			terdutv1alpha1.TypeCredentialReady, terdutv1alpha1.TypeDatabaseReady, terdutv1alpha1.TypeSecretProjected, terdutv1alpha1.TypeLoginVerified,
		},
	}
	ownAccess = example{
		gvk: terdutv1alpha1.TenantGroupVersionKind, namespace: "shop", name: "payments",
		conditions: []string{terdutv1alpha1.TypeAccessReady, terdutv1alpha1.TypeSecretProjected, terdutv1alpha1.TypeLoginVerified},
	}
	secretContract = example{
		gvk: terdutv1alpha1.SecretContractGroupVersionKind, namespace: "shop", name: "orders",
		conditions: []string{string(secretsv1alpha1.TypeSecretExists), string(secretsv1alpha1.TypeKeysValid), string(secretsv1alpha1.TypeSatisfied)},
	}
	provisionedContract = example{
		gvk: terdutv1alpha1.SecretContractGroupVersionKind, namespace: "shop", name: "web",
		conditions: []string{terdutv1alpha1.TypeProvisioned, string(secretsv1alpha1.TypeSatisfied)},
	}
	terdutServer = example{
		gvk: terdutv1alpha1.TerdutServerGroupVersionKind, namespace: "oncall", name: "terdut",
		conditions: []string{
			terdutv1alpha1.TypeDatabaseReady, terdutv1alpha1.TypeServerReady, terdutv1alpha1.TypeBootstrapped, terdutv1alpha1.TypeTeamsReady,
		},
	}
	terdutTeam = example{
		gvk: terdutv1alpha1.TerdutTeamGroupVersionKind, namespace: "shop", name: "shop", conditions: []string{terdutv1alpha1.TypeTeamReady},
	}
)

// quietPeriod is how long an example can take before follow also prints what it waits for.
const quietPeriod = time.Minute

// follow prints each step that an example reaches, until it is Ready with its current spec.
func follow(ctx context.Context, p *product.Product, e example, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	start, shown := time.Now(), map[string]bool{}
	showOnce := func(step string) {
		if !shown[step] {
			shown[step] = true
			fmt.Printf("  %-28s %s\n", e.gvk.Kind+" "+e.namespace+"/"+e.name, step)
		}
	}
	o := composite.New(composite.WithGroupVersionKind(e.gvk))

	return p.WaitFor(ctx, "the "+e.gvk.Kind+" to become Ready", func(ctx context.Context) error {
		if err := p.Client.Get(ctx, types.NamespacedName{Namespace: e.namespace, Name: e.name}, &o.Unstructured); err != nil {
			return fmt.Errorf("cannot get %s: %w", e.gvk.Kind, err)
		}
		for _, name := range e.conditions {
			if c := o.GetCondition(xpv2.ConditionType(name)); c.Status == corev1.ConditionTrue {
				showOnce(name)
			} else if c.Reason != "" && time.Since(start) > quietPeriod {
				showOnce(fmt.Sprintf("waits for %s: %s: %s", name, c.Reason, c.Message))
			}
		}
		generation, _, _ := unstructured.NestedInt64(o.Object, "status", "observedGeneration")
		if ready := o.GetCondition(xpv2.TypeReady); ready.Status != corev1.ConditionTrue || generation != o.GetGeneration() {
			return fmt.Errorf("it is not Ready: %s", ready.Message)
		}
		showOnce("Ready")
		return nil
	})
}
