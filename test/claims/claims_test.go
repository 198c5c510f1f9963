package claims

import (
	"context"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/test/onplane"
)

// TestTenant verifies that the database and the KV secret belong to the claim: they stay if its
// composite is deleted, and are deleted with the claim.
func TestTenant(t *testing.T) {
	t.Parallel()
	ns := p.NewNamespace(t)
	database := ns + "_orders"
	observe(t, tenantKind, ns, func(u *unstructured.Unstructured) error {
		want, _, _ := unstructured.NestedInt64(u.Object, "spec", "connectionLimit")
		if onplane.Condition(u, "Ready").Status != "True" || u.GetDeletionTimestamp() != nil {
			return nil
		}
		// The test only increases the limit, so the server can be ahead of the event.
		if got, err := connectionLimit(context.Background(), database); err != nil || int64(got) < want {
			return fmt.Errorf("it is Ready with connection limit %d, but the role has %d: %v", want, got, err)
		}
		return nil
	})
	p.Applyf(t, "apiVersion: terdut.ryuvia.com/v1alpha1\nkind: Tenant\nmetadata: {namespace: %s, name: orders}\nspec: "+
		"{deletionPolicy: Delete, connectionLimit: 7, database: %s}", ns, database)
	claim := ready(t, tenantKind, ns, "orders")
	first := externalResourcesOf(t, ns, "orders", database)
	owner := externalResources{
		OID: first.OID, OwnerUID: string(claim.GetUID()), Owner: ns + "/orders", State: "created", Version: "1", KVOwner: string(claim.GetUID()), Exists: true,
	}
	if diff := cmp.Diff(owner, first); diff != "" || first.OID == 0 {
		t.Errorf("servers: -want, +got:\n%s", diff)
	}

	// Crossplane throttles composites that change too often, but all changes must take effect.
	for _, limit := range []int{9, 11} {
		patch(t, claim, `{"spec": {"connectionLimit": %d}}`, limit)
		claim = ready(t, tenantKind, ns, "orders")
	}

	for _, how := range []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground} {
		xr := composite(t, claim)
		if err := p.Client.Delete(t.Context(), xr, client.PropagationPolicy(how)); err != nil {
			t.Fatal(err)
		}
		waitRecreated(t, xr)
		if diff := cmp.Diff(owner, externalResourcesOf(t, ns, "orders", database)); diff != "" {
			t.Errorf("servers, after the composite was deleted (%s): -want, +got:\n%s", how, diff)
		}
	}

	if err := p.Client.Delete(t.Context(), claim); err != nil {
		t.Fatal(err)
	}
	gone(t, claim)
	p.Eventually(t, "the database and the KV secret to be deleted", func(context.Context) error {
		if diff := cmp.Diff(externalResources{}, externalResourcesOf(t, ns, "orders", database)); diff != "" {
			return fmt.Errorf("-want, +got:\n%s", diff)
		}
		return nil
	})
}

// TestSecretContract verifies that the status is always about the current generation of the claim.
func TestSecretContract(t *testing.T) {
	t.Parallel()
	ns := p.NewNamespace(t)
	observe(t, contractKind, ns, func(u *unstructured.Unstructured) error {
		rules, _, _ := unstructured.NestedSlice(u.Object, "spec", "requiredKeys")
		length, _ := rules[0].(map[string]any)["minLength"].(int64)
		want := map[bool]string{true: "True", false: "False"}[length <= 8]
		if c := onplane.Condition(u, "Satisfied"); string(c.Status) != want && c.Status != "Unknown" && c.Status != "" {
			return fmt.Errorf("Satisfied is %s with reason %s for minLength %d", c.Status, c.Reason, length)
		}
		return nil
	})
	s := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "orders-db"}, StringData: map[string]string{"password": "8-bytes."}}
	if err := p.Client.Create(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	for i := range 4 {
		length, want := 8, "True"
		if i%2 == 1 {
			length, want = 20, "False"
		}
		p.Applyf(t, `
apiVersion: terdut.ryuvia.com/v1alpha1
kind: SecretContract
metadata: {namespace: %s, name: orders}
spec: {secretRef: {name: orders-db}, requiredKeys: [{name: password, minLength: %d}], checkRequest: "%d"}`, ns, length, i)
		u := waitCondition(t, onplane.Object(contractKind, ns, "orders"), "Satisfied", want)
		if got := field(u, "status", "checkRequest"); got != fmt.Sprint(i) {
			t.Errorf("checkRequest is %q, want %d", got, i)
		}
	}
}

// TestTerdutServer verifies that the examples become Ready as claims.
func TestTerdutServer(t *testing.T) {
	t.Parallel()
	for _, f := range []string{
		"tenant/namespace.yaml", "terdutserver/namespace.yaml", "terdutserver/tenant.yaml", "terdutserver/terdutserver.yaml", "terdutteam/terdutteam.yaml",
	} {
		if err := p.ApplyFile(t.Context(), "examples/"+f); err != nil {
			t.Fatal(err)
		}
	}
	u := ready(t, serverKind, "oncall", "terdut")
	if got := field(u, "status", "endpoint"); got != "http://terdut.oncall.svc:8080" {
		t.Errorf("endpoint is %q", got)
	}
	for _, c := range []string{"DatabaseReady", "ServerReady", "Bootstrapped", "TeamsReady", "DatabaseCredentialCurrent"} {
		if got := onplane.Condition(u, c); got.Status != "True" {
			t.Errorf("%s is %s with reason %s", c, got.Status, got.Reason)
		}
	}
	if got := field(ready(t, teamKind, "shop", "shop"), "spec", "resourceRef", "kind"); got != "XTerdutTeam" {
		t.Errorf("the TerdutTeam is not a claim: its composite is %q", got)
	}

	// The server cannot be recreated while teams of other namespaces use it.
	team := onplane.Object(teamKind, "shop", "shop")
	if err := p.Client.Delete(t.Context(), team); err != nil {
		t.Fatal(err)
	}
	gone(t, team)

	// The database and the credential of the Bootstrap stay when the composite is deleted.
	xr := composite(t, u)
	if err := p.Client.Delete(t.Context(), xr); err != nil {
		t.Fatal(err)
	}
	waitRecreated(t, xr)
	ready(t, serverKind, "oncall", "terdut")
}
