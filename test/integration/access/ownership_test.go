package access

import (
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	accessv1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/access/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/access"
)

// TestOwnershipMarkers verifies which existing policies and roles an object owns, depending on the mark in
// them. It changes and deletes only those.
func TestOwnershipMarkers(t *testing.T) {
	const name = "tenants.shop.marks"
	const policyPath, rolePath = "sys/policies/acl/" + name, "auth/kubernetes/role/" + name
	const uid = "uid-of-" + name
	const own = "terdut-owner:here/" + uid + "/" + uid + "/shop/orders"
	consent := func(pc *v1alpha1.ClusterProviderConfig) {
		pc.Spec.Adoptions = []v1alpha1.Adoption{{AdoptionTarget: commonv1alpha1.AdoptionTarget{From: "ControlPlane/there"}}}
	}
	adopt := func(path string) func(*v1alpha1.ClusterProviderConfig) {
		return func(pc *v1alpha1.ClusterProviderConfig) {
			pc.Spec.Adoptions = []v1alpha1.Adoption{{Path: path, AdoptionTarget: commonv1alpha1.AdoptionTarget{From: "b", To: "shop/orders"}}}
		}
	}
	cases := map[string]struct {
		mark string
		// second is another mark.
		second  string
		consent bool
		// adopted is a path with an adoption from owner b. "this" is the path of the object.
		adopted string
		// owned reports whether the object owns what exists.
		owned bool
		// held reports whether the object can delete it immediately, without writing its own mark
		// first.
		held bool
	}{
		"own mark":                           {mark: own, owned: true, held: true},
		"earlier object of the same owner":   {mark: "terdut-owner:here/" + uid + "/before/shop/orders", owned: true},
		"renamed owner":                      {mark: "terdut-owner:here/" + uid + "/" + uid + "/shop/before", owned: true, held: true},
		"recreated owner":                    {mark: "terdut-owner:here/before/before/shop/orders"},
		"other control plane":                {mark: "terdut-owner:there/" + uid + "/" + uid + "/shop/orders"},
		"allowed control plane":              {mark: "terdut-owner:there/a/b/shop/orders", consent: true, owned: true},
		"allowed control plane, other owner": {mark: "terdut-owner:there/a/b/shop/others", consent: true},
		"control plane that is not allowed":  {mark: "terdut-owner:elsewhere/a/b/shop/orders", consent: true},
		"adopted":                            {mark: "terdut-owner:there/b/c/bank/accounts", adopted: "this", owned: true},
		"adoption of another path":           {mark: "terdut-owner:there/b/c/bank/accounts", adopted: "sys/policies/acl/other"},
		"adoption from another owner":        {mark: "terdut-owner:there/x/c/bank/accounts", adopted: "this"},
		"no mark":                            {mark: "other"},
		"short mark":                         {mark: "terdut-owner:here/" + uid},
		"long mark":                          {mark: own + "/x"},
		"two marks":                          {mark: own, second: "terdut-owner:there/x/x/bank/accounts"},
	}
	for title, tc := range cases {
		t.Run(title, func(t *testing.T) {
			mods := func(path string) []func(*v1alpha1.ClusterProviderConfig) {
				switch {
				case tc.consent:
					return []func(*v1alpha1.ClusterProviderConfig){consent}
				case tc.adopted == "this":
					return []func(*v1alpha1.ClusterProviderConfig){adopt(path)}
				case tc.adopted != "":
					return []func(*v1alpha1.ClusterProviderConfig){adopt(tc.adopted)}
				}
				return nil
			}
			// In a policy, only the first rule can be a mark.
			if tc.second == "" {
				theirs := map[string]any{"policy": denyRule(tc.mark) + "# theirs"}
				put(t, policyPath, theirs)
				p := newProvider(t, &accessv1alpha1.Policy{}, mods(policyPath)...)
				checkOwnership(t, p, newPolicy(name, rules), policyPath, theirs, tc.owned, tc.held)
			}
			policies := []any{"theirs", tc.mark}
			if tc.second != "" {
				policies = append(policies, tc.second)
			}
			theirs := map[string]any{"bound_service_account_names": "x", "bound_service_account_namespaces": "y", "token_policies": policies}
			put(t, rolePath, theirs)
			p := newProvider(t, &accessv1alpha1.KubernetesAuthRole{}, mods(rolePath)...)
			checkOwnership(t, p, newRole(name), rolePath, theirs, tc.owned, tc.held)
		})
	}
}

// checkOwnership verifies what an object does with an existing policy or role: if the object is
// deleted immediately, and if it is reconciled before.
func checkOwnership[T access.Object](t *testing.T, p *provider[T], mg T, path string, theirs map[string]any, owned, held bool) {
	t.Helper()
	gone := deleted(mg)
	for range 2 {
		if _, err := p.reconcile(t.Context(), gone); err != nil {
			t.Fatal(err)
		}
	}
	if left := read(t, path) != nil; left == held {
		t.Errorf("%s: after an immediate deletion it exists: %t, want %t", path, left, !held)
	}

	put(t, path, theirs)
	p.reconcileIdle(t, mg)
	want := xpv2.ReasonAvailable
	if !owned {
		want = v1alpha1.ReasonConflict
	}
	assertReady(t, mg, want)
	gone = deleted(mg)
	for range 2 {
		if _, err := p.reconcile(t.Context(), gone); err != nil {
			t.Fatal(err)
		}
	}
	if left := read(t, path) != nil; left == owned {
		t.Errorf("%s: after reconcile and deletion it exists: %t, want %t", path, left, !owned)
	}
}
