package main

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestAccessImpossible verifies that AccessReady has the cause of a failure, and that no other
// store delivers the Secret.
func TestAccessImpossible(t *testing.T) {
	cases := map[string]struct {
		reason   string
		kvSecret []mod
		policy   mod
		want     string
		phase    string
	}{
		"Glob": {"A mount with a wildcard would give access to other paths.", []mod{withAccess("Shared"), with("status.atProvider.mount", "k+v")}, nil,
			"FALSE PathNotExact", "Failed"},
		"Quote": {"A mount with a quote would end the path in the policy.", []mod{withAccess("Shared"), with("status.atProvider.mount", `a" { }`)}, nil,
			"FALSE PathNotExact", "Failed"},
		"Template": {"A mount with a template, which OpenBao would replace.",
			[]mod{withAccess("Shared"), with("status.atProvider.mount", "{{identity.entity.id}}")}, nil, "FALSE PathNotExact", "Failed"},
		"KV secret": {"A mount that is the path of a KV secret of another namespace.",
			[]mod{withAccess("Shared"), with("status.atProvider.mount", "kv/data/contracts/billing/web")}, nil, "FALSE PathNotExact", "Failed"},
		"Conflict": {"Another object owns the policy.", []mod{withAccess("Shared")}, withCondition("Ready", "False", "Conflict", "taken", 1), "FALSE Conflict",
			"Conflict"},
		"Denied": {"The provider may not write policies.", []mod{withAccess("Shared")}, withCondition("Ready", "Unknown", "PermissionDenied", "denied", 1),
			"UNKNOWN PermissionDenied", "Failed"},
		"Create": {"OpenBao refuses the policy, which only the Synced condition of the Policy shows.", []mod{withAccess("Shared")}, func(obj map[string]any) {
			withCondition("Ready", "False", "Creating", "", 1)(obj)
			withCondition("Synced", "False", "ReconcileError", "refused", 1)(obj)
		}, "FALSE ReconcileError", "DatabaseCreated"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			p := &controlPlane{t: t, observed: everything()}
			delete(p.observed, "external-secret")
			p.update("credential", tc.kvSecret...)
			p.run(xr(kubernetes))
			if tc.policy != nil {
				p.update("policy", tc.policy)
			}
			p.run(xr(kubernetes))
			if got := p.condition("AccessReady"); got != tc.want {
				t.Errorf("\n%s\nAccessReady is %s, want %s", tc.reason, got, tc.want)
			}
			if got := p.rsp.GetDesired().GetComposite().GetResource().GetFields()["status"].GetStructValue().GetFields()["phase"].GetStringValue(); got != tc.phase {
				t.Errorf("\n%s\nphase is %s, want %s", tc.reason, got, tc.phase)
			}
			if slices.Contains(p.names(), "external-secret") {
				t.Errorf("\n%s\nthe Secret is delivered", tc.reason)
			}
		})
	}
}

// TestAccessUnknown verifies that the access objects stay while the BaoSecret has no status.
func TestAccessUnknown(t *testing.T) {
	p := ownAccess(t)
	p.update("credential", without("status"))
	p.run(xr())
	p.run(xr())
	if diff := cmp.Diff(all, p.names()); diff != "" {
		t.Errorf("composed: -want, +got:\n%s", diff)
	}
	if p.store() != "secret-store" {
		t.Errorf("the ExternalSecret reads through a %s", p.store())
	}
}

// TestAccessDeleted verifies that the Secret stays when a user deletes one of the access objects
// while OpenBao is unreachable.
func TestAccessDeleted(t *testing.T) {
	cases := map[string]struct {
		reason          string
		deleted, absent []string
	}{
		"Policy":         {"It is created again when the credential is ready.", []string{"policy"}, []string{"policy"}},
		"PolicyAndRole":  {"The role waits for the policy.", []string{"policy", "auth-role"}, []string{"policy", "auth-role"}},
		"Role":           {"It is created again immediately.", []string{"auth-role"}, nil},
		"Store":          {"So is the store.", []string{"secret-store"}, nil},
		"ServiceAccount": {"And who logs in.", []string{"service-account"}, nil},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			p := ownAccess(t)
			p.update("credential", withCondition("Ready", "Unknown", "Sealed", "sealed", 1))
			for _, name := range tc.deleted {
				delete(p.observed, name)
			}
			p.run(xr())
			p.run(xr())
			want := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return slices.Contains(tc.absent, name) })
			if diff := cmp.Diff(want, p.names()); diff != "" {
				t.Errorf("\n%s\ncomposed: -want, +got:\n%s", tc.reason, diff)
			}
			if p.store() != "secret-store" {
				t.Errorf("\n%s\nthe ExternalSecret reads through a %s", tc.reason, p.store())
			}
		})
	}
}
