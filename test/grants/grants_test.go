package grants

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local"
)

// TestGrants verifies that a Secret is read only with a matching SecretAccessGrant, and that
// findings are removed when the grant is deleted.
func TestGrants(t *testing.T) {
	ns := p.NewNamespace(t)
	secret(t, ns, map[string]string{"username": "shop"})
	const rules = "requiredKeys: [{name: username}, {name: password}]"
	uid := contract(t, ns, rules)
	verdict(t, ns, "False AccessNotApproved")

	// These grants are for another contract, or do not cover all rule types.
	grant(t, ns, "orders", "another", "required", "nonEmpty")
	grant(t, ns, "orders", uid, "required")
	// A SecretCheck with the contract's name, but without a contract, must not use the grant.
	byHand := &secretsv1alpha1.SecretCheck{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "orders"}}
	byHand.Spec.ForProvider.SecretRef.Name = "orders-db"
	byHand.Spec.ForProvider.RequiredKeys = []secretsv1alpha1.KeyRule{{Name: "username", Pattern: "^s"}}
	if err := p.Client.Create(t.Context(), byHand); err != nil {
		t.Fatal(err)
	}
	g := grant(t, ns, "orders", uid, "required", "nonEmpty")
	p.Eventually(t, "the contract to have findings", func(context.Context) error {
		found := verdict(t, ns, "False MissingRequiredKey")
		if len(found.MissingKeys) != 1 || found.ObservedSecret == nil {
			return fmt.Errorf("got %+v, want the missing key and observedSecret", found)
		}
		return nil
	})
	byHandIs := func(want string) {
		t.Helper()
		p.Eventually(t, "the SecretCheck without a contract to have reason "+want, func(ctx context.Context) error {
			if err := p.Client.Get(ctx, client.ObjectKeyFromObject(byHand), byHand); err != nil {
				return err
			}
			if c := byHand.GetCondition(secretsv1alpha1.TypeSatisfied); string(c.Reason) != want {
				return fmt.Errorf("reason is %s", c.Reason)
			}
			return nil
		})
	}
	byHandIs("AccessNotApproved")

	// The contract's SecretCheck with an additional rule must not use the grant either.
	composed := &secretsv1alpha1.SecretCheckList{}
	if err := p.Client.List(t.Context(), composed, client.InNamespace(ns)); err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(composed.Items, func(c secretsv1alpha1.SecretCheck) bool { return c.Name != byHand.Name })
	if i < 0 {
		t.Fatal("cannot find the SecretCheck of the contract")
	}
	changed := composed.Items[i].DeepCopy()
	changed.Spec.ForProvider.RequiredKeys = append(changed.Spec.ForProvider.RequiredKeys, secretsv1alpha1.KeyRule{Name: "more"})
	if err := p.Client.Patch(t.Context(), changed, client.MergeFrom(&composed.Items[i])); err != nil {
		t.Fatal(err)
	}
	p.Eventually(t, "the changed SecretCheck to be refused", func(ctx context.Context) error {
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(changed), changed); err != nil {
			return err
		}
		if c := changed.GetCondition(secretsv1alpha1.TypeSatisfied); string(c.Reason) != "AccessNotApproved" {
			return fmt.Errorf("reason is %s", c.Reason)
		}
		return nil
	})
	verdict(t, ns, "Unknown NotChecked")
	if err := p.Client.Delete(t.Context(), changed); err != nil {
		t.Fatal(err)
	}
	verdict(t, ns, "False MissingRequiredKey")

	// After the grant is deleted, findings are removed.
	if err := p.Client.Delete(t.Context(), g); err != nil {
		t.Fatal(err)
	}
	p.Eventually(t, "the findings to be removed", func(context.Context) error {
		left := verdict(t, ns, "False AccessNotApproved")
		if len(left.MissingKeys) > 0 || left.MissingKeyCount > 0 || len(left.Violations) > 0 || left.ObservedSecret != nil {
			return fmt.Errorf("the status still has them: %+v", left)
		}
		return nil
	})

	// A recreated contract cannot use the grant.
	grant(t, ns, "orders", uid, "required", "nonEmpty")
	verdict(t, ns, "False MissingRequiredKey")
	old := &terdutv1alpha1.SecretContract{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "orders"}}
	if err := p.Client.Delete(t.Context(), old); err != nil {
		t.Fatal(err)
	}
	p.Eventually(t, "the contract to be deleted", func(ctx context.Context) error {
		err := p.Client.Get(ctx, client.ObjectKeyFromObject(old), old)
		if err == nil {
			return errors.New("it still exists")
		}
		return client.IgnoreNotFound(err)
	})
	before := reads(t, ns)
	contract(t, ns, rules)
	verdict(t, ns, "False AccessNotApproved")
	if n := reads(t, ns); n != before {
		t.Errorf("the Secret was read %d times for the recreated contract", n-before)
	}
}

// TestAudit verifies with the audit log of the API server and the provider's memory that a Secret
// without a grant is never read.
func TestAudit(t *testing.T) {
	ns, granted := p.NewNamespace(t), p.NewNamespace(t)
	// The value must not be a constant of this program.
	value := strings.Join([]string{"sentinel", ns, "of", "the", "audit"}, "-")
	secret(t, ns, map[string]string{"password": value})
	secret(t, granted, map[string]string{"password": "x"})
	contract(t, ns, "requiredKeys: [{name: password}]")
	uid := contract(t, granted, "requiredKeys: [{name: password}]")
	grant(t, granted, "orders", uid, "required", "nonEmpty")
	verdict(t, granted, "True RulesSatisfied")
	verdict(t, ns, "False AccessNotApproved")
	if n := reads(t, ns); n > 0 {
		t.Errorf("the provider read the Secret %d times without a grant", n)
	}
	if reads(t, granted) == 0 {
		t.Error("the audit log does not have the read of the other Secret")
	}
	for _, e := range audited(t) {
		// The provider can list the credentials in its own namespace.
		if e.Verb == "list" && e.ObjectRef.Namespace != local.SystemNamespace && e.ResponseObject.Kind != "PartialObjectMetadataList" {
			t.Errorf("Secrets of namespace %q were listed as %q", e.ObjectRef.Namespace, e.ResponseObject.Kind)
		}
	}

	// The audit log does not have the results of watches. Therefore search the provider's memory:
	// it has the metadata of the Secret, but must not have the value.
	if !remembers(t, ns) {
		t.Error("the provider's memory does not have the name of the namespace, so the search does not work")
	}
	if remembers(t, value) {
		t.Error("the provider's memory has the value of a Secret without a grant")
	}
}

// remembers reports whether a text is in the provider's memory.
func remembers(t *testing.T, text string) bool {
	t.Helper()
	dir := fmt.Sprintf("/proc/%d", provider(t).PID)
	maps, err := os.ReadFile(filepath.Join(dir, "maps"))
	if err != nil {
		t.Fatal(err)
	}
	mem, err := os.Open(filepath.Join(dir, "mem"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = mem.Close() }()
	for line := range strings.Lines(string(maps)) {
		var from, to int64
		var permissions string
		if _, err := fmt.Sscanf(line, "%x-%x %s", &from, &to, &permissions); err != nil || !strings.HasPrefix(permissions, "rw") {
			continue
		}
		b := make([]byte, to-from)
		n, err := mem.ReadAt(b, from)
		if err != nil && n == 0 {
			continue // Some regions are not readable.
		}
		if bytes.Contains(b[:n], []byte(text)) {
			return true
		}
	}
	return false
}

// TestPermissions verifies what the provider's ServiceAccount is not allowed to do.
func TestPermissions(t *testing.T) {
	for _, no := range []authorizationv1.ResourceAttributes{
		{Verb: "update", Group: "apps", Resource: "deployments"},
		{Verb: "patch", Group: "apps", Resource: "deployments"},
		{Verb: "patch", Group: "apps", Resource: "statefulsets"},
		{Verb: "patch", Group: "apps", Resource: "daemonsets"},
		{Verb: "list", Resource: "pods"},
		{Verb: "delete", Resource: "secrets", Namespace: "default"},
		{Verb: "create", Resource: "pods"},
		{Verb: "create", Group: "secrets.terdut.ryuvia.com", Resource: "secretaccessgrants"},
		{Verb: "update", Group: "secrets.terdut.ryuvia.com", Resource: "secretaccessgrants"},
		{Verb: "patch", Group: "secrets.terdut.ryuvia.com", Resource: "secretaccessgrants"},
		{Verb: "update", Group: "external-secrets.io", Resource: "externalsecrets"},
		{Verb: "create", Group: "terdut.ryuvia.com", Resource: "secretcontracts"},
	} {
		r := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{User: providerUser, ResourceAttributes: &no}}
		if err := p.Client.Create(t.Context(), r); err != nil {
			t.Fatal(err)
		}
		if r.Status.Allowed {
			t.Errorf("the provider is allowed to %s %s: %s", no.Verb, no.Resource, r.Status.Reason)
		}
	}
}

// TestDegradation verifies that a contract reports missing permissions and a missing API, and
// recovers by itself.
func TestDegradation(t *testing.T) {
	ns := p.NewNamespace(t)
	secret(t, ns, map[string]string{"password": "x"})
	uid := contract(t, ns, "requiredKeys: [{name: password}], externalSecretRef: {name: source}, policy: {requireExternalSecretReady: true}")
	grant(t, ns, "orders", uid, "required", "nonEmpty")
	verdict(t, ns, "False ExternalSecretNotFound")

	// A permission is missing.
	role := &rbacv1.ClusterRole{}
	change := func(f func()) {
		t.Helper()
		p.Eventually(t, "the role to be changed", func(ctx context.Context) error {
			if err := p.Client.Get(ctx, types.NamespacedName{Name: "provider-terdut"}, role); err != nil {
				return err
			}
			f()
			return p.Client.Update(ctx, role)
		})
	}
	rules := []rbacv1.PolicyRule(nil)
	change(func() {
		rules = role.DeepCopy().Rules
		for i := range role.Rules {
			if len(role.Rules[i].APIGroups) == 1 && role.Rules[i].APIGroups[0] == "external-secrets.io" {
				role.Rules[i].Verbs = []string{"watch"}
			}
		}
	})
	verdict(t, ns, "Unknown ExternalSecretAccessDenied")
	change(func() { role.Rules = rules })
	verdict(t, ns, "False ExternalSecretNotFound")

	// External Secrets is not installed.
	const name = "externalsecrets.external-secrets.io"
	crd := &extv1.CustomResourceDefinition{}
	if err := p.Client.Get(t.Context(), types.NamespacedName{Name: name}, crd); err != nil {
		t.Fatal(err)
	}
	restored := &extv1.CustomResourceDefinition{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: crd.Labels, Annotations: crd.Annotations}, Spec: crd.Spec}
	if err := p.Client.Delete(t.Context(), crd); err != nil {
		t.Fatal(err)
	}
	verdict(t, ns, "Unknown ExternalSecretAPINotAvailable")
	p.Eventually(t, "the CustomResourceDefinition to be restored", func(ctx context.Context) error {
		return p.Client.Create(ctx, restored)
	})
	verdict(t, ns, "False ExternalSecretNotFound")
}

// TestRapidChanges verifies that the verdict is about the last of many changes.
func TestRapidChanges(t *testing.T) {
	ns := p.NewNamespace(t)
	s := secret(t, ns, map[string]string{"password": "x"})
	uid := contract(t, ns, "requiredKeys: [{name: password, minLength: 3}]")
	grant(t, ns, "orders", uid, "required", "nonEmpty", "minLength")
	verdict(t, ns, "False TooShort")
	for i := range 100 {
		s.StringData = map[string]string{"password": "long enough"[:1+(i%2)*8]}
		if err := p.Client.Update(t.Context(), s); err != nil {
			t.Fatal(err)
		}
	}
	verdict(t, ns, "True RulesSatisfied")
	c := struct {
		Status struct {
			xpv2.ConditionedStatus `json:",inline"`
		} `json:"status"`
	}{}
	if err := read(t.Context(), ns, &c); err != nil {
		t.Fatal(err)
	}
	t.Logf("Responsive is %q after 100 changes", c.Status.GetCondition("Responsive").Status)
}
