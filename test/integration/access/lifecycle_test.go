package access

import (
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	"k8s.io/utils/ptr"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	accessv1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/access/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
)

const rules = `path "kv/data/tenants/shop/orders" { capabilities = ["read"] }`

// TestPolicyLifecycle verifies that a policy is created, changed, restored and deleted.
func TestPolicyLifecycle(t *testing.T) {
	const name, path = "tenants.shop.life", "sys/policies/acl/tenants.shop.life"
	p := newProvider(t, &accessv1alpha1.Policy{})
	mg := newPolicy(name, rules)
	p.reconcileIdle(t, mg)
	assertReady(t, mg, xpv2.ReasonAvailable)
	mark := denyRule("terdut-owner:here/uid-of-" + name + "/uid-of-" + name + "/shop/orders")
	if got := read(t, path)["policy"]; got != mark+rules {
		t.Errorf("policy is %q", got)
	}
	if got := ptr.Deref(mg.Status.AtProvider.Policy, ""); got != rules {
		t.Errorf("status.atProvider.policy is %q", got)
	}

	mg.Spec.ForProvider.Policy = ptr.To(rules + "\n# more\n")
	p.reconcileIdle(t, mg)
	assertReady(t, mg, xpv2.ReasonAvailable)
	if got := read(t, path)["policy"]; got != mark+rules+"\n# more\n" {
		t.Errorf("after a change, policy is %q", got)
	}

	// Changes by other clients are reverted.
	put(t, path, map[string]any{"policy": mark + "path \"*\" { capabilities = [\"read\"] }"})
	p.reconcileIdle(t, mg)
	if got := read(t, path)["policy"]; got != mark+rules+"\n# more\n" {
		t.Errorf("after a change by another client, policy is %q", got)
	}

	gone := deleted(mg)
	if _, err := p.reconcile(t.Context(), gone); err != nil {
		t.Fatal(err)
	}
	if read(t, path) != nil {
		t.Error("the policy still exists")
	}
	if ok, err := p.reconcile(t.Context(), gone); err != nil || !ok {
		t.Errorf("the object must be deleted: %v", err)
	}
}

// TestPolicyInJSON verifies that a policy in JSON is not stored without a mark, even if it passes the
// validation of the CRD.
func TestPolicyInJSON(t *testing.T) {
	p := newProvider(t, &accessv1alpha1.Policy{})
	mg := newPolicy("tenants.shop.json", "\n "+`{"path": {"kv/data/x": {"capabilities": ["read"]}}}`)
	if _, err := p.reconcile(t.Context(), mg); err == nil || !strings.Contains(err.Error(), "failed to parse policy") {
		t.Errorf("want an error of the parser, got: %v", err)
	}
	if got := read(t, "sys/policies/acl/tenants.shop.json"); got != nil {
		t.Errorf("policy is %v", got)
	}
}

// TestRoleLifecycle verifies that a role is created, changed, restored and deleted.
func TestRoleLifecycle(t *testing.T) {
	const name, path = "tenants.shop.role", "auth/kubernetes/role/tenants.shop.role"
	p := newProvider(t, &accessv1alpha1.KubernetesAuthRole{})
	mg := newRole(name)
	p.reconcileIdle(t, mg)
	assertReady(t, mg, xpv2.ReasonAvailable)
	got := read(t, path)
	want := []any{"tenants.shop.role", "terdut-owner:here/uid-of-" + name + "/uid-of-" + name + "/shop/orders"}
	if diff := cmp.Diff(want, got["token_policies"]); diff != "" {
		t.Errorf("token policies: -want, +got:\n%s", diff)
	}
	if diff := cmp.Diff([]*string{ptr.To(name)}, mg.Status.AtProvider.TokenPolicies); diff != "" {
		t.Errorf("token policies in the status: -want, +got:\n%s", diff)
	}

	mg.Spec.ForProvider.TokenTTL, mg.Spec.ForProvider.TokenBoundCidrs = ptr.To[int64](60), []*string{ptr.To("10.0.0.1/32"), ptr.To("10.1.0.0/16")}
	p.reconcileIdle(t, mg)
	assertReady(t, mg, xpv2.ReasonAvailable)

	put(t, path, map[string]any{"bound_service_account_namespaces": []string{"*"}})
	p.reconcileIdle(t, mg)
	if diff := cmp.Diff([]any{"shop"}, read(t, path)["bound_service_account_namespaces"]); diff != "" {
		t.Errorf("namespaces after a change by another client: -want, +got:\n%s", diff)
	}

	gone := deleted(mg)
	if _, err := p.reconcile(t.Context(), gone); err != nil {
		t.Fatal(err)
	}
	if read(t, path) != nil {
		t.Error("the role still exists")
	}
}

// TestAdoption verifies that an existing policy is not changed until an administrator allows its
// adoption.
func TestAdoption(t *testing.T) {
	const name, path = "tenants.shop.foreign", "sys/policies/acl/tenants.shop.foreign"
	put(t, path, map[string]any{"policy": "# by hand"})
	p := newProvider(t, &accessv1alpha1.Policy{})
	mg := newPolicy(name, rules)
	p.reconcileIdle(t, mg)
	assertReady(t, mg, v1alpha1.ReasonConflict)
	if ok, err := p.reconcile(t.Context(), deleted(mg)); err != nil || !ok {
		t.Errorf("the object must be deleted: %v", err)
	}
	if got := read(t, path)["policy"]; got != "# by hand" {
		t.Errorf("policy is %q", got)
	}
	if mg.Status.AtProvider.Policy != nil {
		t.Error("the status has a policy that does not belong to the object")
	}

	p = newProvider(t, &accessv1alpha1.Policy{}, func(pc *v1alpha1.ClusterProviderConfig) {
		pc.Spec.Adoptions = []v1alpha1.Adoption{{Path: path,
			AdoptionTarget: commonv1alpha1.AdoptionTarget{From: commonv1alpha1.AdoptionFromUnregistered, To: "shop/orders"}}}
	})
	p.reconcileIdle(t, mg)
	assertReady(t, mg, xpv2.ReasonAvailable)
}

// TestConflict verifies that an object does not change or delete the role of another object.
func TestConflict(t *testing.T) {
	const name = "tenants.shop.else"
	p := newProvider(t, &accessv1alpha1.KubernetesAuthRole{})
	mine := newRole(name)
	p.reconcileIdle(t, mine)
	other := newRole(name)
	other.SetUID("another")
	p.reconcileIdle(t, other)
	assertReady(t, other, v1alpha1.ReasonConflict)
	if c := other.GetCondition(xpv2.TypeReady); !strings.Contains(c.Message, "shop/orders (uid-of-"+name+")") {
		t.Errorf("the message does not have the owner: %s", c.Message)
	}
	if ok, err := p.reconcile(t.Context(), deleted(other)); err != nil || !ok {
		t.Errorf("the object must be deleted: %v", err)
	}
	if read(t, "auth/kubernetes/role/"+name) == nil {
		t.Error("the role was deleted")
	}
}

// TestObserveOnly verifies that an observe-only object reports an existing policy.
func TestObserveOnly(t *testing.T) {
	const name, path = "tenants.shop.observed", "sys/policies/acl/tenants.shop.observed"
	put(t, path, map[string]any{"policy": rules})
	p := newProvider(t, &accessv1alpha1.Policy{})
	mg := newPolicy(name, "")
	mg.Spec.ForProvider.Policy = nil
	mg.SetManagementPolicies(xpv2.ManagementPolicies{xpv2.ManagementActionObserve})
	e, err := p.connector.Connect(t.Context(), mg)
	if err != nil {
		t.Fatal(err)
	}
	o, err := e.Observe(t.Context(), mg)
	if err != nil || !o.ResourceExists {
		t.Fatalf("Observe: %+v, %v", o, err)
	}
	if got := ptr.Deref(mg.Status.AtProvider.Policy, ""); got != rules {
		t.Errorf("status.atProvider.policy is %q", got)
	}
}

// TestUnreachable verifies that an object stays while the server cannot be reached.
func TestUnreachable(t *testing.T) {
	const name = "tenants.shop.unreachable"
	p := newProvider(t, &accessv1alpha1.Policy{})
	mg := newPolicy(name, rules)
	p.reconcileIdle(t, mg)
	p.transport.fail = errConnectionClosed
	_, err := p.reconcile(t.Context(), mg)
	if err == nil || strings.Contains(err.Error(), errConnectionClosed.Error()) {
		t.Errorf("want an error without details, got: %v", err)
	}
	if ok, _ := p.reconcile(t.Context(), deleted(mg)); ok {
		t.Error("the object was deleted, but the policy can still exist")
	}
}
