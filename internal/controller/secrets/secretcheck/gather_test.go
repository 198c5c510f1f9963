package secretcheck

import (
	"errors"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// TestGrants verifies that a Secret is read only if a SecretAccessGrant covers the whole contract.
func TestGrants(t *testing.T) {
	yes := true
	grant := func(mods ...func(*v1alpha1.SecretAccessGrant)) *v1alpha1.SecretAccessGrant {
		g := &v1alpha1.SecretAccessGrant{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "grant"}}
		g.Spec = v1alpha1.SecretAccessGrantSpec{
			ContractRef: v1alpha1.ContractReference{Name: "orders", UID: "check-uid"}, SecretName: "orders-db", RuleTypes: []string{"required", "nonEmpty"},
		}
		for _, m := range mods {
			m(g)
		}
		return g
	}
	cases := map[string]struct {
		mg    *v1alpha1.SecretCheck
		grant *v1alpha1.SecretAccessGrant
		want  string
	}{
		"granted":                       {check(), grant(), "True RulesSatisfied"},
		"no grant":                      {check(), nil, "False AccessNotApproved"},
		"grant for an earlier contract": {check(func(c *v1alpha1.SecretCheck) { c.UID = "other" }), grant(), "False AccessNotApproved"},
		"grant for another Secret":      {check(), grant(func(g *v1alpha1.SecretAccessGrant) { g.Spec.SecretName = "billing-db" }), "False AccessNotApproved"},
		"rule type not granted": {
			check(func(c *v1alpha1.SecretCheck) { c.Spec.ForProvider.RequiredKeys[0].Pattern = "^S" }), grant(), "False AccessNotApproved",
		},
		"workload not granted": {check(func(c *v1alpha1.SecretCheck) {
			c.Spec.ForProvider.WorkloadRefs = []v1alpha1.WorkloadReference{{APIVersion: "apps/v1", Kind: "Deployment", Name: "api"}}
		}), grant(), "False AccessNotApproved"},
		"grant that is being deleted": {check(), grant(func(g *v1alpha1.SecretAccessGrant) {
			g.DeletionTimestamp, g.Finalizers = &metav1.Time{Time: noon}, []string{"example.org/x"}
		}), "False AccessNotApproved"},
		"grant in another namespace": {check(), grant(func(g *v1alpha1.SecretAccessGrant) { g.Namespace = "billing" }), "False AccessNotApproved"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			objects := []client.Object{secret()}
			if tc.grant != nil {
				objects = append(objects, tc.grant)
			}
			b := newFixture(t, objects...)
			b.requireGrants = true
			if err := b.observe(t, tc.mg); err != nil {
				t.Fatal(err)
			}
			if got := conditionOf(tc.mg, v1alpha1.TypeSatisfied); got != tc.want {
				t.Errorf("Satisfied: got %s, want %s", got, tc.want)
			}
			if tc.want == "False AccessNotApproved" && b.gets > 0 {
				t.Errorf("the Secret was read %d times", b.gets)
			}
		})
	}

	t.Run("revoked grant removes findings", func(t *testing.T) {
		mg := check(func(c *v1alpha1.SecretCheck) {
			c.Spec.ForProvider.RequiredKeys = append(c.Spec.ForProvider.RequiredKeys, v1alpha1.KeyRule{Name: "username", Required: &yes})
		})
		g := grant()
		b := newFixture(t, secret(), g)
		b.requireGrants = true
		if err := b.observe(t, mg); err != nil {
			t.Fatal(err)
		}
		if len(mg.Status.AtProvider.Violations) != 1 {
			t.Fatalf("got %+v, want one violation", mg.Status.AtProvider)
		}
		if err := b.kube.Delete(t.Context(), g); err != nil {
			t.Fatal(err)
		}
		if err := b.observe(t, mg); err != nil {
			t.Fatal(err)
		}
		if o := mg.Status.AtProvider; len(o.Violations) != 0 || o.MissingKeyCount != 0 || o.ObservedSecret != nil || len(o.MissingKeys) != 0 {
			t.Errorf("the status still has findings: %+v", o)
		}
	})

	t.Run("unreadable grants remove findings", func(t *testing.T) {
		mg := check(func(c *v1alpha1.SecretCheck) {
			c.Spec.ForProvider.RequiredKeys = append(c.Spec.ForProvider.RequiredKeys, v1alpha1.KeyRule{Name: "username"})
		})
		b := newFixture(t, secret(), grant())
		b.requireGrants = true
		if err := b.observe(t, mg); err != nil {
			t.Fatal(err)
		}
		b.fail = timeout("SecretAccessGrantList")
		mg.Spec.ForProvider.CheckRequest = "again"
		if err := b.observe(t, mg); err == nil {
			t.Fatal("want an error")
		}
		if o := mg.Status.AtProvider; len(o.Violations) != 0 || o.MissingKeyCount != 0 || o.ObservedSecret != nil || len(o.MissingKeys) != 0 {
			t.Errorf("the status still has findings: %+v", o)
		}
		if got := mg.Status.AtProvider.CheckRequest; got != "please" {
			t.Errorf("checkRequest is %q, want the previous one", got)
		}
	})

	t.Run("forged owner reference", func(t *testing.T) {
		mg := check(func(c *v1alpha1.SecretCheck) {
			c.UID = "other"
			c.OwnerReferences = []metav1.OwnerReference{{APIVersion: "secrets.terdut.ryuvia.com/v1alpha1", Kind: "SecretCheck", Name: "orders", UID: "check-uid",
				Controller: &yes}}
		})
		b := newFixture(t, secret(), grant(), check())
		b.requireGrants = true
		if err := b.observe(t, mg); err == nil && conditionOf(mg, v1alpha1.TypeSatisfied) != "False AccessNotApproved" {
			t.Errorf("the grant of another object was used: %s", conditionOf(mg, v1alpha1.TypeSatisfied))
		}
		if b.gets > 0 {
			t.Errorf("the Secret was read %d times", b.gets)
		}
	})

	// SecretChecks that are composed for a SecretContract with a grant.
	contractOf := func(spec string) *unstructured.Unstructured {
		u := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(spec), &u.Object); err != nil {
			t.Fatal(err)
		}
		refs := []any{map[string]any{"apiVersion": v1alpha1.SchemeGroupVersion.String(), "kind": v1alpha1.SecretCheckKind, "name": "orders-abc"}}
		u.Object = map[string]any{"apiVersion": "terdut.ryuvia.com/v1alpha1", "kind": "SecretContract", "spec": u.Object}
		if err := unstructured.SetNestedSlice(u.Object, refs, "spec", "crossplane", "resourceRefs"); err != nil {
			t.Fatal(err)
		}
		u.SetNamespace(namespace)
		u.SetName("orders")
		u.SetUID("contract-uid")
		return u
	}
	forContract := grant(func(g *v1alpha1.SecretAccessGrant) {
		g.Spec.ContractRef.UID, g.Spec.RuleTypes = "contract-uid", []string{"required", "nonEmpty", "minLength", "pattern"}
	})
	composed := func(c *v1alpha1.SecretCheck) {
		c.Name, c.UID = "orders-abc", "check-uid"
		c.Spec.ForProvider.RequiredKeys = []v1alpha1.KeyRule{{Name: "password", Pattern: "^S"}, {Name: "token", Required: new(bool)}}
		c.OwnerReferences = []metav1.OwnerReference{{APIVersion: "terdut.ryuvia.com/v1alpha1", Kind: "SecretContract", Name: "orders", UID: "contract-uid",
			Controller: &yes}}
	}
	const spec = "{secretRef: {name: orders-db}, requiredKeys: [{name: token, required: false}, {name: password, pattern: ^S}]}"
	server := contractOf("{replicas: 1}")
	server.SetKind("TerdutServer")
	ofServer := func(change func(*v1alpha1.ContractParameters)) func(*v1alpha1.SecretCheck) {
		return func(c *v1alpha1.SecretCheck) {
			c.OwnerReferences[0].Kind = server.GetKind()
			c.Spec.ForProvider.RequiredKeys = []v1alpha1.KeyRule{{Name: "password", NonEmpty: new(bool)}}
			change(&c.Spec.ForProvider.ContractParameters)
		}
	}
	for name, tc := range map[string]struct {
		contract *unstructured.Unstructured
		mod      func(*v1alpha1.SecretCheck)
		want     string
	}{
		"same rules": {contractOf(spec), func(*v1alpha1.SecretCheck) {}, "True RulesSatisfied"},
		"additional ExternalSecret": {contractOf(spec), func(c *v1alpha1.SecretCheck) {
			c.Spec.ForProvider.ExternalSecretRef = &v1alpha1.ExternalSecretReference{Name: "source", APIVersion: esV1}
		}, "True RulesSatisfied"},
		"another pattern": {contractOf(spec), func(c *v1alpha1.SecretCheck) {
			c.Spec.ForProvider.RequiredKeys[0].Pattern = "^S3"
		}, "False AccessNotApproved"},
		"additional key": {contractOf(spec), func(c *v1alpha1.SecretCheck) {
			c.Spec.ForProvider.RequiredKeys = append(c.Spec.ForProvider.RequiredKeys, v1alpha1.KeyRule{Name: "username"})
		}, "False AccessNotApproved"},
		"another annotation": {contractOf(spec), func(c *v1alpha1.SecretCheck) {
			c.Spec.ForProvider.Rotation = &v1alpha1.RotationPolicy{RotatedAtAnnotation: "other"}
		}, "False AccessNotApproved"},
		"contract changed": {
			contractOf("{secretRef: {name: orders-db}, requiredKeys: [{name: token}]}"), func(*v1alpha1.SecretCheck) {}, "False AccessNotApproved",
		},
		"TerdutServer is approved": {server, ofServer(func(*v1alpha1.ContractParameters) {}), "True RulesSatisfied"},
		"TerdutServer cannot check a pattern": {server, ofServer(func(p *v1alpha1.ContractParameters) {
			p.RequiredKeys[0].Pattern = "^S"
		}), "False AccessNotApproved"},
		"TerdutServer cannot check another Secret": {server, ofServer(func(p *v1alpha1.ContractParameters) {
			p.SecretRef.Name = "billing-db"
		}), "False AccessNotApproved"},
		"owner is not a contract": {contractOf("{secretRef: orders-db}"), func(*v1alpha1.SecretCheck) {}, "False AccessNotApproved"},
	} {
		t.Run("composed: "+name, func(t *testing.T) {
			mg := check(composed, tc.mod)
			b := newFixture(t, secret(), forContract, tc.contract)
			b.requireGrants = true
			if err := b.observe(t, mg); err != nil {
				t.Fatal(err)
			}
			if got := conditionOf(mg, v1alpha1.TypeSatisfied); got != tc.want {
				t.Errorf("Satisfied: got %s, want %s", got, tc.want)
			}
			if tc.want == "False AccessNotApproved" && b.gets > 0 {
				t.Errorf("the Secret was read %d times", b.gets)
			}
		})
	}

	// If the SecretContract is a claim, the grant is for the claim, not for its composite.
	for name, uid := range map[string]types.UID{"claim": "contract-uid", "recreated claim": "another-uid"} {
		t.Run("composed: "+name, func(t *testing.T) {
			claim := contractOf(spec)
			claim.SetUID(uid)
			xr := contractOf(spec)
			xr.SetKind("XSecretContract")
			xr.SetNamespace("")
			xr.SetName("orders-x")
			xr.SetUID("xr-uid")
			refs := []any{map[string]any{"apiVersion": v1alpha1.SchemeGroupVersion.String(), "kind": v1alpha1.SecretCheckKind, "namespace": namespace,
				"name": "orders-abc"}}
			ref := map[string]any{"apiVersion": "terdut.ryuvia.com/v1alpha1", "kind": "SecretContract", "namespace": namespace, "name": "orders"}
			back := map[string]any{"apiVersion": "terdut.ryuvia.com/v1alpha1", "kind": "XSecretContract", "name": "orders-x"}
			if err := errors.Join(
				unstructured.SetNestedSlice(xr.Object, refs, "spec", "resourceRefs"), unstructured.SetNestedMap(xr.Object, ref, "spec", "claimRef"),
				unstructured.SetNestedMap(claim.Object, back, "spec", "resourceRef"),
			); err != nil {
				t.Fatal(err)
			}
			mg := check(composed, func(c *v1alpha1.SecretCheck) {
				c.OwnerReferences = []metav1.OwnerReference{{APIVersion: "terdut.ryuvia.com/v1alpha1", Kind: "XSecretContract", Name: "orders-x", UID: "xr-uid",
					Controller: &yes}}
			})
			b := newFixture(t, secret(), forContract, xr, claim)
			b.requireGrants = true
			if err := b.observe(t, mg); err != nil {
				t.Fatal(err)
			}
			if got, want := conditionOf(mg, v1alpha1.TypeSatisfied) == "True RulesSatisfied", uid == "contract-uid"; got != want || !got && b.gets > 0 {
				t.Errorf("Satisfied: got %s, with %d reads of the Secret", conditionOf(mg, v1alpha1.TypeSatisfied), b.gets)
			}
		})
	}
}
