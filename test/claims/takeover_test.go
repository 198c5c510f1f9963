package claims

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crossplane/crossplane/apis/v2/pkg/v1"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

// TestTakeOver verifies that other claims and forged composites cannot get the data of a Tenant.
func TestTakeOver(t *testing.T) {
	t.Parallel()
	ns, other := p.NewNamespace(t), p.NewNamespace(t)
	database := ns + "_orders"
	const manifest = "apiVersion: terdut.ryuvia.com/v1alpha1\nkind: Tenant\nmetadata: {namespace: %s, name: %s}\nspec: {deletionPolicy: Delete, database: %s%s}"
	p.Applyf(t, manifest, ns, "orders", database, "")
	claim := ready(t, tenantKind, ns, "orders")
	xr := composite(t, claim)
	first := externalResourcesOf(t, ns, "orders", database)
	if first.OwnerUID != string(claim.GetUID()) || first.KVOwner != string(claim.GetUID()) || first.OID == 0 {
		t.Fatalf("servers: %+v, want owner %s", first, claim.GetUID())
	}
	untouched := func(after string) {
		t.Helper()
		if diff := cmp.Diff(first, externalResourcesOf(t, ns, "orders", database)); diff != "" {
			t.Errorf("servers, after %s: -want, +got:\n%s", after, diff)
		}
	}

	// A claim of another namespace refers to the composite.
	p.Applyf(t, manifest, other, "thief", database, fmt.Sprintf(", resourceRef: {apiVersion: terdut.ryuvia.com/v1alpha1, kind: XTenant, name: %s}", xr.GetName()))
	refused(t, onplane.Object(tenantKind, other, "thief"), "refusing to operate on composite resource")
	// A forged composite refers to the claim. It must not compose anything.
	forged := onplane.Object(xr.GroupVersionKind(), "", ns+"-forged")
	forged.Object["spec"] = map[string]any{"deletionPolicy": "Delete", "database": database, "claimRef": xr.Object["spec"].(map[string]any)["claimRef"]}
	if err := p.Client.Create(t.Context(), forged); err != nil {
		t.Fatalf("cannot create composite: %v", err)
	}
	t.Cleanup(func() {
		if err := p.Client.Delete(context.Background(), forged); err != nil {
			t.Errorf("cannot delete composite: %v", err)
		}
	})
	refused(t, forged, "spec.resourceRef does not refer to this composite resource")
	databases := &postgresqlv1alpha1.PGDatabaseList{}
	if err := p.Client.List(t.Context(), databases, client.MatchingLabels{"crossplane.io/composite": forged.GetName()}); err != nil || len(databases.Items) > 0 {
		t.Errorf("the forged composite has %d PGDatabases: %v", len(databases.Items), err)
	}
	untouched("forged references")

	// Some tools replace the claim and remove the reference to its composite. Crossplane creates a
	// new composite then, and an administrator deletes the old one.
	if err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(claim), claim); err != nil {
		t.Fatal(err)
	}
	unstructured.RemoveNestedField(claim.Object, "spec", "resourceRef")
	if err := p.Client.Update(t.Context(), claim); err != nil {
		t.Fatalf("cannot replace claim: %v", err)
	}
	p.Eventually(t, "the claim to have another composite", func(ctx context.Context) error {
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(claim), claim); err != nil {
			return err
		}
		if name := field(claim, "spec", "resourceRef", "name"); name == "" || name == xr.GetName() {
			return fmt.Errorf("its composite is %q", name)
		}
		return nil
	})
	refused(t, xr, "spec.resourceRef does not refer to this composite resource")
	untouched("the claim lost its composite")
	if err := p.Client.Delete(t.Context(), xr); err != nil {
		t.Fatal(err)
	}
	gone(t, xr)
	p.Eventually(t, "the new composite to be Ready", func(context.Context) error {
		if c := onplane.Condition(composite(t, claim), "Ready"); c.Status != "True" {
			return fmt.Errorf("it is not Ready: %s", c.Reason)
		}
		return nil
	})
	ready(t, tenantKind, ns, "orders")
	untouched("the old composite was deleted")

	// The claim is deleted and recreated.
	if err := p.Client.Delete(t.Context(), onplane.Object(tenantKind, other, "thief")); err != nil {
		t.Fatal(err)
	}
	patch(t, claim, `{"spec": {"deletionPolicy": "Retain"}}`)
	ready(t, tenantKind, ns, "orders")
	if err := p.Client.Delete(t.Context(), claim); err != nil {
		t.Fatal(err)
	}
	gone(t, claim)
	first.State, first.Retained = "retained", true
	p.Eventually(t, "the database and the KV secret to be retained", func(context.Context) error {
		if diff := cmp.Diff(first, externalResourcesOf(t, ns, "orders", database)); diff != "" {
			return fmt.Errorf("-want, +got:\n%s", diff)
		}
		return nil
	})
	p.Applyf(t, manifest, ns, "orders", database, "")
	p.Eventually(t, "the recreated claim to report Conflict", func(ctx context.Context) error {
		u := onplane.Object(tenantKind, ns, "orders")
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(u), u); err != nil {
			return err
		}
		if phase := field(u, "status", "phase"); phase != "Conflict" {
			return fmt.Errorf("phase is %s", phase)
		}
		return nil
	})
	untouched("the claim was recreated")
}

// refused waits until condition Synced of a claim or composite is False with a message.
func refused(t *testing.T, u *unstructured.Unstructured, why string) {
	t.Helper()
	p.Eventually(t, fmt.Sprintf("%s %s to be refused", u.GetKind(), u.GetName()), func(ctx context.Context) error {
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(u), u); err != nil {
			return err
		}
		list, _, _ := unstructured.NestedSlice(u.Object, "status", "conditions")
		for _, c := range list {
			if m, ok := c.(map[string]any); ok && m["type"] == "Synced" && m["status"] == "False" && strings.Contains(fmt.Sprint(m["message"]), why) {
				return nil
			}
		}
		return fmt.Errorf("conditions are %v", list)
	})
}

// TestOtherFlavour verifies that the Configurations for composites and for claims cannot both be
// installed.
func TestOtherFlavour(t *testing.T) {
	t.Parallel()
	installed := &pkgv1.Configuration{ObjectMeta: metav1.ObjectMeta{Name: product.ConfigurationClaims}}
	if err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(installed), installed); err != nil {
		t.Fatal(err)
	}
	second := &pkgv1.Configuration{ObjectMeta: metav1.ObjectMeta{Name: product.Configuration}}
	second.Spec.Package = strings.ReplaceAll(installed.Spec.Package, product.ConfigurationClaims, product.Configuration)
	if err := p.Client.Create(t.Context(), second); err != nil {
		t.Fatalf("cannot create Configuration: %v", err)
	}
	p.Eventually(t, "the second Configuration to be refused", func(ctx context.Context) error {
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(second), second); err != nil {
			return err
		}
		if c := second.GetCondition(pkgv1.TypeHealthy); c.Status != corev1.ConditionFalse || !strings.Contains(c.Message, "already controlled by") {
			return fmt.Errorf("Healthy is %s: %s", c.Status, c.Message)
		}
		return nil
	})
	if err := p.Client.Delete(t.Context(), second); err != nil {
		t.Fatal(err)
	}
	gone(t, second)
	if err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(installed), installed); err != nil ||
		installed.GetCondition(pkgv1.TypeHealthy).Status != corev1.ConditionTrue {
		t.Errorf("the first Configuration is not healthy: %v", errors.Join(err, errors.New(installed.GetCondition(pkgv1.TypeHealthy).Message)))
	}
}
