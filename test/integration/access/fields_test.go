package access

import (
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"k8s.io/utils/ptr"

	accessv1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/access/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/access"
)

// TestFields verifies for each field that a change is written once, and that a change on the server
// is reverted.
func TestFields(t *testing.T) {
	type kubernetes = accessv1alpha1.KubernetesAuthRoleParameters
	role := newRole("tenants.shop.fields")
	kubernetesRoles := newProvider(t, role)
	for name, change := range map[string]func(*kubernetes){
		"AllServiceAccounts": func(p *kubernetes) {
			p.BoundServiceAccountNames, p.BoundServiceAccountNamespaces = set("*"), set("*")
		},
		"Audience":    func(p *kubernetes) { p.Audience = ptr.To("openbao") },
		"AliasByName": func(p *kubernetes) { p.AliasNameSource = ptr.To("serviceaccount_name") },
		"Batch":       func(p *kubernetes) { p.TokenType = ptr.To("batch") },
		"Limits": func(p *kubernetes) {
			p.TokenTTL, p.TokenMaxTTL, p.TokenExplicitMaxTTL, p.TokenPeriod = ptr.To[int64](60), ptr.To[int64](120), ptr.To[int64](2147483647), ptr.To[int64](30)
			p.TokenNumUses, p.TokenNoDefaultPolicy, p.TokenType = ptr.To[int64](7), ptr.To(true), ptr.To("service")
		},
		"Notations": func(p *kubernetes) {
			p.TokenBoundCidrs = set("192.0.2.1/32", "2001:DB8:0::/32", "2001:DB8::7/128", "::1", "2001:db8:0:0:0:0:0:9", "198.51.100.77/24")
		},
		"EmptyLists": func(p *kubernetes) { p.TokenPolicies, p.TokenBoundCidrs = set(), set() },
	} {
		t.Run("KubernetesAuthRole/"+name, func(t *testing.T) {
			role.Spec.ForProvider = newRole("tenants.shop.fields").Spec.ForProvider
			change(&role.Spec.ForProvider)
			settles(t, kubernetesRoles, role, "auth/kubernetes/role/", map[string]any{
				"token_ttl": 5, "bound_service_account_names": "other", "audience": "other", "token_explicit_max_ttl": 90,
			})
		})
	}

	type approle = accessv1alpha1.AppRoleParameters
	machine := newAppRole("approle", "terdut.shop.fields")
	appRoles := newProvider(t, machine)
	for name, change := range map[string]func(*approle){
		"RoleID": func(p *approle) { p.RoleID = ptr.To("My chosen-id") },
		"NoSecretID": func(p *approle) {
			p.BindSecretID, p.SecretIDBoundCidrs = ptr.To(false), set("192.0.2.0/24", "198.51.100.7/32", "2001:DB8:0::/48", "2001:db8:0001::/64")
		},
		"SecretIDs": func(p *approle) { p.SecretIDNumUses, p.SecretIDTTL = ptr.To[int64](3), ptr.To[int64](60) },
	} {
		t.Run("AppRole/"+name, func(t *testing.T) {
			machine.Spec.ForProvider = accessv1alpha1.AppRoleParameters{Backend: ptr.To("approle")}
			change(&machine.Spec.ForProvider)
			settles(t, appRoles, machine, "auth/approle/role/", map[string]any{
				"secret_id_num_uses": 9, "secret_id_ttl": 9, "secret_id_bound_cidrs": "203.0.113.0/24", "bind_secret_id": true,
			})
		})
	}

	for name, text := range map[string]string{
		"WhiteSpace": "\n\n  path \"x\" {\r\n\tcapabilities = [\"read\"]\n}\n\n ",
		"Characters": "# <&>%2f\\ \u2028 é\n",
	} {
		t.Run("Policy/"+name, func(t *testing.T) {
			p := newPolicy("tenants.shop.fields", text)
			mark := denyRule(markOf(p))
			settles(t, newProvider(t, p), p, "sys/policies/acl/", map[string]any{"policy": mark + "# other"})
		})
	}
}

// settles verifies that one write is enough after a change of the spec, and again after a change on
// the server.
func settles[T access.Object](t *testing.T, p *provider[T], mg T, path string, drift map[string]any) {
	t.Helper()
	for range 2 {
		for i := range 2 {
			e, err := p.connector.Connect(t.Context(), mg)
			if err != nil {
				t.Fatal(err)
			}
			o, err := e.Observe(t.Context(), mg)
			switch {
			case err != nil:
			case !o.ResourceExists:
				_, err = e.Create(t.Context(), mg)
			case !o.ResourceUpToDate:
				_, err = e.Update(t.Context(), mg)
			}
			if err != nil {
				t.Fatal(err)
			}
			if i == 1 && (!o.ResourceExists || !o.ResourceUpToDate) {
				t.Fatalf("not up to date after a write: %+v", o)
			}
		}
		put(t, path+meta.GetExternalName(mg), drift)
	}
}

func set(elements ...string) []*string {
	l := []*string{}
	for _, e := range elements {
		l = append(l, &e)
	}
	return l
}
