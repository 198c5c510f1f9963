package main

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"google.golang.org/protobuf/types/known/structpb"

	"github.com/ryuvia/provider-terdut/functions/internal/names"
)

// rule matches a rule of a policy as the function writes it.
var rule = regexp.MustCompile(`(?m)^path ("(?:[^"\\]|\\.)*") \{\n  capabilities = \["(read|update)"\]\n\}\n`)

// matches reports whether a rule applies to a path, as described in OpenBao's documentation under
// "Policies": * at the end matches any suffix, + matches a segment, and {{ }} is a template for the
// token's identity.
func matches(pattern, path string) bool {
	if strings.Contains(pattern, "{{") {
		return true
	}
	pattern, prefix := strings.CutSuffix(strings.TrimPrefix(pattern, "/"), "*")
	want, got := strings.Split(pattern, "/"), strings.Split(path, "/")
	if len(got) < len(want) || !prefix && len(got) != len(want) {
		return false
	}
	for i, segment := range want {
		last := prefix && i == len(want)-1
		if segment != "+" && segment != got[i] && (!last || !strings.HasPrefix(got[i], segment)) {
			return false
		}
	}
	return true
}

// TestMatches verifies the matcher itself, because a matcher that finds nothing would accept every
// policy.
func TestMatches(t *testing.T) {
	cases := map[string]struct {
		pattern, path string
		want          bool
	}{
		"Same":         {"kv/data/a", "kv/data/a", true},
		"Longer":       {"kv/data/a", "kv/data/ab", false},
		"Below":        {"kv/data/a", "kv/data/a/b", false},
		"Prefix":       {"kv/data/a*", "kv/data/ab", true},
		"PrefixBelow":  {"kv/data/a*", "kv/data/a/b", true},
		"PrefixOther":  {"kv/data/a*", "kv/data/b", false},
		"Folder":       {"kv/data/*", "kv/data/a/b", true},
		"Segment":      {"kv/data/+/b", "kv/data/a/b", true},
		"SegmentOther": {"kv/data/+/b", "kv/data/a/c", false},
		"InsideIsText": {"kv/data/a+", "kv/data/ab", false},
		"StarIsText":   {"kv/*/a", "kv/data/a", false},
		"Template":     {"kv/data/{{identity.entity.name}}", "kv/data/a", true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := matches(tc.pattern, tc.path); got != tc.want {
				t.Errorf("matches(%q, %q): want %t", tc.pattern, tc.path, tc.want)
			}
		})
	}
}

// policyOf returns the capabilities of a Tenant's policy by path, or nil when no policy is
// composed. The BaoSecret reports the given mount. Another user has changed its path, unless that is
// empty.
func policyOf(t *testing.T, namespace, name, mount, path string) map[string]string {
	t.Helper()
	tenant := xr(kubernetes, with("metadata.namespace", namespace), with("metadata.name", name))
	p := &controlPlane{t: t, observed: map[string]*structpb.Struct{}}
	p.run(tenant)
	p.update("database", consumer, yes(1, "PreflightPassed"))
	p.run(tenant)
	p.update("credential", stored, withAccess("Kubernetes"), with("status.atProvider.mount", mount))
	if path != "" {
		p.update("credential", with("spec.forProvider.path", path), with("status.atProvider.path", path))
		p.run(tenant)
	}
	p.run(tenant)
	policy, ok := p.observed["policy"]
	if !ok {
		return nil
	}
	text := policy.AsMap()["spec"].(map[string]any)["forProvider"].(map[string]any)["policy"].(string)
	if rest := strings.TrimSpace(rule.ReplaceAllString(text, "")); rest != "" {
		t.Fatalf("%s/%s: not a rule of the policy: %s", namespace, name, rest)
	}
	rules := map[string]string{}
	for _, m := range rule.FindAllStringSubmatch(text, -1) {
		pattern, err := strconv.Unquote(m[1])
		if err != nil {
			t.Fatalf("%s/%s: cannot read path %s: %v", namespace, name, m[1], err)
		}
		rules[pattern] = m[2]
	}
	return rules
}

// allowed returns the capabilities that rules allow for a path.
func allowed(rules map[string]string, path string) []string {
	var out []string
	for pattern, capability := range rules {
		if matches(pattern, path) {
			out = append(out, capability)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// TestPolicyCoversOneTenant verifies that each policy allows only the KV secret of its own Tenant,
// for Tenants with similar names.
func TestPolicyCoversOneTenant(t *testing.T) {
	labels := []string{"a", "b", "a-b", "aa", "tenants", "data", "metadata", "kv"}
	subdomains := append([]string{"a.b", "a.a", "a-b.a", "b.a", "orders", "orders2", "orders.v2", "orders-v2", "order"}, labels...)
	for _, mount := range []string{"kv", "team/kv"} {
		policies := map[[2]string]map[string]string{}
		for _, namespace := range labels {
			for _, name := range subdomains {
				id := [2]string{namespace, name}
				if policies[id] = policyOf(t, namespace, name, mount, ""); policies[id] == nil {
					t.Fatalf("%s/%s: no policy", namespace, name)
				}
			}
		}
		for reader, rules := range policies {
			for owner := range policies {
				for _, api := range []string{"data", "metadata", "subkeys", "delete", "undelete", "destroy"} {
					path := fmt.Sprintf("%s/%s/%s", mount, api, names.Path(owner[0], owner[1]))
					var want []string
					if reader == owner && (api == "data" || api == "metadata") {
						want = []string{"read"}
					}
					if got := allowed(rules, path); !slices.Equal(got, want) {
						t.Errorf("policy of %v: %s: want capabilities %v, got %v", reader, path, want, got)
					}
				}
			}
			for _, path := range []string{mount + "/metadata/tenants", mount + "/metadata/tenants/" + reader[0], mount + "/metadata/", mount + "/config",
				"sys/policies/acl/x", "auth/token/create"} {
				if got := allowed(rules, path); got != nil {
					t.Errorf("policy of %v: %s: want no capabilities, got %v", reader, path, got)
				}
			}
		}
	}
}

// FuzzPolicyIsExact verifies that no user can widen a policy by writing the BaoSecret. Whatever mount
// and path it has, the policy allows the Tenant's own path on that mount, and no KV secret of another
// namespace.
func FuzzPolicyIsExact(f *testing.F) {
	for _, text := range []string{
		"tenants/billing/orders", "tenants/*", "*", "kv/*", "kv/data/*", "tenants/+/orders", "+", "{{identity.entity.id}}", "tenants/shop/a{{b",
		"a\" {\n  capabilities = [\"read\"]\n}\npath \"kv/data/tenants/billing/orders", "a\"", "a\\", "a\nb", "$" + "{a}", "%{a}", "ä",
	} {
		f.Add("kv", text, "orders")
		f.Add(text, "tenants/shop/orders", "orders")
	}
	// Mounts that contain the path of a KV secret in another namespace.
	for _, api := range []string{"data", "metadata"} {
		f.Add("kv/"+api+"/contracts/billing/a", "tenants/shop/orders", "a/data/tenants/shop/orders")
		f.Add("kv/"+api+"/contracts/billing/a", "tenants/shop/orders", "a/metadata/tenants/shop/orders")
	}
	f.Fuzz(func(t *testing.T, mount, path, other string) {
		if !utf8.ValidString(mount) || !utf8.ValidString(path) {
			return
		}
		rules := policyOf(t, "shop", "orders", mount, path)
		if rules == nil {
			return
		}
		own := []string{"auth/token/lookup-self", "auth/token/revoke-self", mount + "/data/tenants/shop/orders", mount + "/metadata/tenants/shop/orders"}
		slices.Sort(own)
		if got := slices.Sorted(maps.Keys(rules)); !slices.Equal(got, own) {
			t.Fatalf("rules are for %q, want %q", got, own)
		}
		for _, kvSecret := range []string{"tenants/billing/" + other, "contracts/billing/" + other} {
			for _, api := range []string{"data", "metadata"} {
				if allowed(rules, "kv/"+api+"/"+kvSecret) != nil {
					t.Errorf("with mount %q, the policy allows the KV secret %q", mount, kvSecret)
				}
			}
		}
	})
}
