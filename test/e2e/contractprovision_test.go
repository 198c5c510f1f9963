package e2e

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
)

// provisioned returns a contract with provision, a constant and a rotation trigger.
func provisioned(issuer, trigger string) string {
	return `  requiredKeys: [{name: session-key, minLength: 32, plainText: true}, {name: issuer, format: URI}]
  provision:
    keys: [{name: session-key, generate: {length: 64}}, {name: issuer, value: "` + issuer + `"}]
    rotation: {trigger: "` + trigger + `"}
`
}

// contractPath returns the path of the KV secret of a contract.
func contractPath(u *unstructured.Unstructured) string {
	return "contracts/" + u.GetNamespace() + "/" + u.GetName()
}

// generatedValue verifies the data of the Secret and returns the generated value, which must not be
// printed.
func generatedValue(t *testing.T, ns, issuer string) []byte {
	t.Helper()
	data := secretData(t, ns, "orders-db")
	if len(data) != 2 || len(data["session-key"]) != 64 || string(data["issuer"]) != issuer {
		t.Fatalf("the Secret of %s does not match its contract: %v", ns, slices.Sorted(maps.Keys(data)))
	}
	return data["session-key"]
}

// composesOnly waits until a namespace has only the given Secrets, and nothing that creates
// Secrets.
func composesOnly(t *testing.T, ns string, secrets ...string) {
	t.Helper()
	eventually(t, "the resources for the Secret of "+ns+" to be deleted", func(ctx context.Context) error {
		left, err := composed(ctx, ns)
		if err != nil {
			return err
		}
		var want []string
		for _, s := range secrets {
			want = append(want, "Secret/"+s)
		}
		if !cmp.Equal(left, want) {
			return fmt.Errorf("left: %v", left)
		}
		return nil
	})
}

// TestProvisionedContract verifies the life of a Secret that is created for a contract, and of its
// KV secret.
func TestProvisionedContract(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	const issuer, other = "https://a.example.org", "https://b.example.org"
	u := contract(t, ns, provisioned(issuer, "one"))
	says(t, u, "Satisfied", "True RulesSatisfied")
	says(t, u, "Provisioned", "True Available")
	says(t, u, "ExternalSecretReady", "True RulesSatisfied")
	first := generatedValue(t, ns, issuer)
	if got := verdictOf(withResponsive(t, u), "Responsive"); !strings.HasPrefix(got, "True") {
		t.Errorf("Crossplane throttles the contract: Responsive is %s", got)
	}
	if url := status(u, "kvURL"); !strings.HasSuffix(url, "/data/"+contractPath(u)) {
		t.Errorf("the KV secret is at %q", url)
	}

	// The constant and the generated value change independently.
	u = contract(t, ns, provisioned(other, "one"))
	says(t, u, "Satisfied", "True RulesSatisfied")
	if !bytes.Equal(first, generatedValue(t, ns, other)) {
		t.Error("a new constant changed the generated value")
	}
	u = contract(t, ns, provisioned(other, "two"))
	says(t, u, "Satisfied", "True RulesSatisfied")
	rotated := generatedValue(t, ns, other)
	if bytes.Equal(first, rotated) {
		t.Error("a new trigger did not change the generated value")
	}

	// The Secret is deleted with the contract, but the KV secret stays.
	remove(t, u)
	waitForDeletion(t, u)
	composesOnly(t, ns)
	custom, _ := kvMetadata(t, contractPath(u))["custom_metadata"].(map[string]any)
	if custom["terdut-retained"] != "true" {
		t.Fatalf("the KV secret is not retained: %v", custom)
	}

	// A new contract with the same name gets the KV secret only after an administrator allows it.
	again := contract(t, ns, provisioned(other, "two"))
	says(t, again, "Provisioned", "False Conflict")
	if m := fmt.Sprint(condition(again, "Provisioned")["message"]); !strings.Contains(m, string(u.GetUID())) {
		t.Errorf("the message does not have the recorded owner: %s", m)
	}
	composesSecret(t, ns, false)
	defaultAdoptions.Lock()
	t.Cleanup(defaultAdoptions.Unlock)
	bao := &openbaov1alpha1.ClusterProviderConfig{}
	change(t, types.NamespacedName{Name: "default"}, bao, func() {
		bao.Spec.Adoptions = append(bao.Spec.Adoptions, openbaov1alpha1.Adoption{
			Path:           openbao.Mount + "/" + contractPath(u),
			AdoptionTarget: commonv1alpha1.AdoptionTarget{From: string(u.GetUID()), To: ns + "/" + u.GetName()},
		})
	})
	t.Cleanup(func() { change(t, types.NamespacedName{Name: "default"}, bao, func() { bao.Spec.Adoptions = nil }) })
	says(t, again, "Satisfied", "True RulesSatisfied")
	if !bytes.Equal(rotated, generatedValue(t, ns, other)) {
		t.Error("the new contract has another value than the KV secret")
	}
}

// composesSecret verifies whether a namespace has an ExternalSecret or the Secret.
func composesSecret(t *testing.T, ns string, want bool) {
	t.Helper()
	left, err := composed(t.Context(), ns)
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Contains(strings.Join(left, " "), "Secret/orders-db"); got != want {
		t.Errorf("the Secret exists: %t, want %t: %v", got, want, left)
	}
}

// TestProvisionKeepsExistingSecret verifies that an existing Secret is not changed, and that no
// KV secret is written for it.
func TestProvisionKeepsExistingSecret(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	const issuer = "https://a.example.org"
	s := writeSecret(t, ns, map[string]string{"session-key": strings.Repeat("x", 64), "issuer": issuer}, nil)
	before := secretFacts(t, ns, s.Name)
	u := contract(t, ns, provisioned(issuer, "one"))
	says(t, u, "Provisioned", "False Conflict")
	says(t, u, "Satisfied", "False Conflict")
	says(t, u, "KeysValid", "True RulesSatisfied")
	reconcile(t, 3, ns)
	if changes := before.changes(secretFacts(t, ns, s.Name)); len(changes) > 0 {
		t.Errorf("the Secret has changed: %v", changes)
	}
	composesOnly(t, ns, s.Name)
	if kvMetadata(t, contractPath(u)) != nil {
		t.Error("a KV secret was written")
	}

	// After the other Secret is deleted, the contract gets its own.
	remove(t, s)
	says(t, u, "Satisfied", "True RulesSatisfied")
	value := generatedValue(t, ns, issuer)

	// Without provision, the Secret is deleted. The KV secret stays.
	change(t, client.ObjectKeyFromObject(u), u, func() { unstructured.RemoveNestedField(u.Object, "spec", "provision") })
	says(t, u, "Satisfied", "False SecretNotFound")
	says(t, u, "Provisioned", "True NotConfigured")
	composesOnly(t, ns)
	u = contract(t, ns, provisioned(issuer, "one"))
	says(t, u, "Satisfied", "True RulesSatisfied")
	if !bytes.Equal(value, generatedValue(t, ns, issuer)) {
		t.Error("the new Secret has another value than the KV secret")
	}
}

// TestProvisionedResourcesAreRecreated verifies that deleted composed resources of a provisioned Secret are recreated with the
// same values.
func TestProvisionedResourcesAreRecreated(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	const issuer = "https://a.example.org"
	u := contract(t, ns, provisioned(issuer, "one"))
	says(t, u, "Satisfied", "True RulesSatisfied")
	value := generatedValue(t, ns, issuer)
	for _, kind := range []string{"BaoSecret", "ExternalSecret", "Secret"} {
		for _, gvk := range composedKinds {
			if gvk.Kind != kind {
				continue
			}
			l := &unstructured.UnstructuredList{}
			l.SetGroupVersionKind(gvk)
			if err := p.Client.List(t.Context(), l, client.InNamespace(ns)); err != nil || len(l.Items) != 1 {
				t.Fatalf("found %d objects of kind %s (error %v), want 1", len(l.Items), kind, err)
			}
			old := &l.Items[0]
			remove(t, old)
			eventually(t, kind+" to be recreated", func(ctx context.Context) error {
				now := &unstructured.Unstructured{}
				now.SetGroupVersionKind(gvk)
				if err := p.Client.Get(ctx, client.ObjectKeyFromObject(old), now); err != nil {
					return err
				}
				if now.GetUID() == old.GetUID() {
					return fmt.Errorf("it is still the old one")
				}
				return nil
			})
			says(t, u, "Satisfied", "True RulesSatisfied")
			eventually(t, "the Secret after the deletion of "+kind, func(ctx context.Context) error {
				s := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "orders-db"}}
				return p.Client.Get(ctx, client.ObjectKeyFromObject(s), s)
			})
			if !bytes.Equal(value, generatedValue(t, ns, issuer)) {
				t.Errorf("the value changed after %s was deleted", kind)
			}
		}
	}
}

// TestProvisionKeyOfOthers verifies that a value that was written to the KV secret by another client
// is delivered.
func TestProvisionKeyOfOthers(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	spec := func(issuer string) string {
		return strings.Replace(provisioned(issuer, "one"), "requiredKeys: [", "requiredKeys: [{name: api-token, minLength: 20}, ", 1)
	}
	u := contract(t, ns, spec("https://a.example.org"))
	says(t, u, "Provisioned", "True Available")
	says(t, u, "Satisfied", "False MissingRequiredKey")

	token := rand.Text()
	kv := p.Plane.OpenBao.Root().KVv2(openbao.Mount)
	if _, err := kv.Patch(t.Context(), contractPath(u), map[string]any{"api-token": token}); err != nil {
		t.Fatalf("cannot add a key to the KV secret: %v", err)
	}
	says(t, u, "Satisfied", "True RulesSatisfied")
	u = contract(t, ns, spec("https://b.example.org"))
	says(t, u, "Satisfied", "True RulesSatisfied")
	data := secretData(t, ns, "orders-db")
	if string(data["api-token"]) != token || string(data["issuer"]) != "https://b.example.org" {
		t.Error("the Secret does not match the KV secret")
	}
}
