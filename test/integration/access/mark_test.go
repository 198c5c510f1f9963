package access

import (
	"fmt"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	"github.com/openbao/openbao/api/v2"

	accessv1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/access/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/access"
)

// markOf returns the mark that an object without a composite resource writes.
func markOf(mg access.Object) string {
	return fmt.Sprintf("terdut-owner:here/%[1]s/%[1]s/%s/%s", mg.GetUID(), mg.GetNamespace(), mg.GetName())
}

// denyRule returns the rule in which a policy has its mark.
func denyRule(path string) string {
	return fmt.Sprintf("path %q { capabilities = [\"deny\"] }\n", path)
}

// TestPolicyTextCannotChangeMark verifies that no text of a user gives a policy to another object, or
// takes it from its owner. The server must apply the mark as a rule, and also the rules of the user.
func TestPolicyTextCannotChangeMark(t *testing.T) {
	const name, path = "tenants.shop.forged", "sys/policies/acl/tenants.shop.forged"
	const readAll = `path "*" { capabilities = ["read"] }`
	victim := newPolicy(name, rules)
	victim.SetUID("victim")
	own := markOf(newPolicy(name, ""))
	for title, text := range map[string]string{
		"another mark first":       denyRule(markOf(victim)) + readAll,
		"another mark last":        readAll + "\n" + denyRule(markOf(victim)),
		"another mark in comments": "# " + markOf(victim) + "\n/*\n" + denyRule(markOf(victim)) + "*/" + readAll,
		"a carriage return":        "\r" + denyRule(markOf(victim)) + readAll,
		"a leading comma":          ", " + denyRule(markOf(victim)) + readAll,
		"the own mark again":       denyRule(own) + readAll,
		"a grant on the own mark":  strings.Replace(denyRule(own), "deny", "update", 1) + readAll,
	} {
		t.Run(title, func(t *testing.T) {
			p, mg := newProvider(t, victim), newPolicy(name, text)
			p.reconcileIdle(t, mg)
			assertReady(t, mg, xpv2.ReasonAvailable)
			want := map[string][]string{own: {"deny"}, "kv/data/x": {"read"}}
			if diff := cmp.Diff(want, capabilities(t, name, own, "kv/data/x")); diff != "" {
				t.Errorf("capabilities: -want, +got:\n%s", diff)
			}

			other := victim.DeepCopy()
			p.reconcileIdle(t, other)
			assertReady(t, other, v1alpha1.ReasonConflict)
			if _, err := p.reconcile(t.Context(), deleted(other)); err != nil || read(t, path) == nil {
				t.Errorf("another object must not delete the policy: %v", err)
			}
			if _, err := p.reconcile(t.Context(), deleted(mg)); err != nil || read(t, path) != nil {
				t.Errorf("the owner must delete the policy: %v", err)
			}
		})
	}
}

// TestMarkIsFirstDenyRule verifies that a mark in another place or form does not make an object the
// owner of a policy.
func TestMarkIsFirstDenyRule(t *testing.T) {
	const name, path = "tenants.shop.misplaced", "sys/policies/acl/tenants.shop.misplaced"
	own := markOf(newPolicy(name, ""))
	for title, text := range map[string]string{
		"a comment":           "# " + own + "\n" + rules,
		"a rule in a comment": "# " + denyRule(own) + rules,
		"the second rule":     rules + "\n" + denyRule(own),
		"a rule that grants":  strings.Replace(denyRule(own), "deny", "read", 1),
	} {
		t.Run(title, func(t *testing.T) {
			theirs := map[string]any{"policy": text}
			put(t, path, theirs)
			checkOwnership(t, newProvider(t, &accessv1alpha1.Policy{}), newPolicy(name, rules), path, theirs, false, false)
		})
	}
}

// capabilities returns the capabilities that a policy grants on each path, according to the server.
func capabilities(t *testing.T, policy string, paths ...string) map[string][]string {
	t.Helper()
	s, err := bao.Root().Auth().Token().CreateWithContext(t.Context(), &api.TokenCreateRequest{Policies: []string{policy}})
	if err != nil {
		t.Fatal(err)
	}
	granted := map[string][]string{}
	for _, path := range paths {
		if granted[path], err = bao.Root().Sys().CapabilitiesWithContext(t.Context(), s.Auth.ClientToken, path); err != nil {
			t.Fatal(err)
		}
	}
	return granted
}
