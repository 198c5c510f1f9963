package main

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
)

// withLogins adds logins with the access ReadOnly to a Tenant.
func withLogins(names ...string) mod {
	logins := make([]any, len(names))
	for i, n := range names {
		logins[i] = map[string]any{"name": n, "access": "ReadOnly"}
	}
	return with("spec.logins", logins)
}

// created is the status of a PGLogin whose role has the access, but whose Secret does not exist yet.
func created(obj map[string]any) {
	loggedIn(1)(obj)
	yes(1, "RoleReady", "Synced")(obj)
	withCondition("LoginVerified", "False", "SecretNotReady", "Secret does not exist", 1)(obj)
}

// delivered is the status of a login's ExternalSecret.
func delivered(secret string) mod {
	return func(obj map[string]any) {
		projected(obj)
		with("status.binding.name", secret)(obj)
	}
}

// TestLogins creates two logins, fails one of them, and removes both.
func TestLogins(t *testing.T) {
	p := &controlPlane{t: t, observed: everything()}
	tenant := xr(withLogins("reporting", "read-only"))
	is := func(step, logins string, xrReady fnv1.Ready, names ...string) {
		t.Helper()
		p.run(tenant)
		if diff := cmp.Diff(append([]string{"credential"}, names...), p.names()); diff != "" {
			t.Errorf("%s: composed: -want, +got:\n%s", step, diff)
		}
		if got := p.condition("LoginsReady"); got != logins {
			t.Errorf("%s: LoginsReady is %s (%s), want %s", step, got, p.message("LoginsReady"), logins)
		}
		if got := p.rsp.GetDesired().GetComposite().GetReady(); got != xrReady {
			t.Errorf("%s: Ready is %s, want %s", step, got, xrReady)
		}
		for _, ct := range []string{"DatabaseReady", "SecretProjected", "LoginVerified"} {
			if got := p.condition(ct); got != "TRUE Available" {
				t.Errorf("%s: %s is %s", step, ct, got)
			}
		}
	}
	const no, ok = fnv1.Ready_READY_FALSE, fnv1.Ready_READY_TRUE

	is("new", "FALSE Waiting", no, "credential-read-only", "credential-reporting", "database", "external-secret", "login-read-only", "login-reporting")
	want := object(map[string]any{
		"apiVersion": "postgresql.terdut.ryuvia.com/v1alpha1", "kind": "PGLogin",
		"metadata": map[string]any{
			"namespace": "shop", "name": p.observed["login-reporting"].AsMap()["metadata"].(map[string]any)["name"],
			"annotations": map[string]any{"crossplane.io/external-name": "shop_orders_reporting"},
		},
		"spec": map[string]any{
			"providerConfigRef": map[string]any{"kind": "ClusterProviderConfig", "name": "default"},
			"forProvider": map[string]any{
				"databaseRef": map[string]any{"name": databaseName}, "role": "shop_orders_reporting", "access": "ReadOnly", "connectionLimit": 50,
				"secondLogin": map[string]any{"name": secondReporting, "usernameKey": "username"},
				"passwordFrom": map[string]any{"baoSecretRef": map[string]any{
					"name": p.observed["credential-reporting"].AsMap()["metadata"].(map[string]any)["name"], "key": "password",
				}},
				"deletionPolicy": "Retain",
				"loginCheck":     map[string]any{"secretRef": map[string]any{"name": "orders-db-reporting", "usernameKey": "username", "passwordKey": "password"}},
			},
		},
	})
	if diff := cmp.Diff(want, p.rsp.GetDesired().GetResources()["login-reporting"].GetResource(), protocmp.Transform()); diff != "" {
		t.Errorf("PGLogin: -want, +got:\n%s", diff)
	}
	kvSecret := p.observed["credential-reporting"].AsMap()["spec"].(map[string]any)["forProvider"].(map[string]any)
	if kvSecret["path"] != "tenants/shop/orders/reporting" || kvSecret["data"].([]any)[5].(map[string]any)["value"] != "shop_orders_reporting" {
		t.Errorf("want the KV secret of the login, got %v", kvSecret)
	}

	for _, n := range []string{"reporting", "read-only"} {
		p.update("credential-"+n, stored)
	}
	p.update("login-reporting", created)
	p.update("login-read-only", withCondition("RoleReady", "False", "Conflict", "the role exists", 1),
		withCondition("Ready", "False", "Conflict", "the role exists", 1), yes(1, "Synced"))
	composed := []string{"credential-read-only", "credential-reporting", "database", "external-secret", "external-secret-reporting", "login-read-only",
		"login-reporting"}
	is("one fails", "FALSE Conflict", no, composed...)
	if got, want := p.message("LoginsReady"), `Login "read-only": the role exists`; got != want || p.condition("Available") != "FALSE Conflict" {
		t.Errorf("want message %q, got %q", want, got)
	}
	if phase := p.rsp.GetDesired().GetComposite().GetResource().AsMap()["status"].(map[string]any)["phase"]; phase != "CredentialProjected" {
		t.Errorf("want the phase of a working database, got %s", phase)
	}

	p.update("external-secret-reporting", delivered("orders-db-reporting"))
	p.update("login-reporting", yes(1, "LoginVerified", "Ready"))
	p.update("login-read-only", created)
	composed = append([]string{"credential-read-only", "credential-reporting", "database", "external-secret", "external-secret-read-only"}, composed[4:]...)
	is("delivered", "FALSE Waiting", no, composed...)
	p.update("external-secret-read-only", delivered("orders-db-read-only"))
	p.update("login-read-only", yes(1, "LoginVerified", "Ready"))
	is("all work", "TRUE Available", ok, composed...)

	// The first call marks the resources, so that the provider deletes what they stand for. The PGLogin
	// stays until its access has ended.
	conditions := withCondition("LoginsReady", "True", "Available", "", 1)
	tenant = xr(withLogins("reporting"), conditions)
	is("one removed", "FALSE Waiting", no, "credential-read-only", "credential-reporting", "database", "external-secret", "external-secret-reporting",
		"login-read-only", "login-reporting")
	for _, name := range []string{"login-read-only", "credential-read-only"} {
		o := p.observed[name].AsMap()
		annotations, _ := o["metadata"].(map[string]any)["annotations"].(map[string]any)
		if annotations["terdut.ryuvia.com/removed"] != "true" || o["spec"].(map[string]any)["forProvider"].(map[string]any)["deletionPolicy"] != "Delete" {
			t.Errorf("%s is not marked as removed: %v", name, o)
		}
	}
	composed = []string{"credential-reporting", "database", "external-secret", "external-secret-reporting", "login-reporting"}
	is("one resists", "FALSE Waiting", no, "credential-reporting", "database", "external-secret", "external-secret-reporting",
		"login-read-only", "login-reporting")
	if m := p.message("LoginsReady"); !strings.Contains(m, `"read-only" may still have access`) {
		t.Errorf("the message does not name the login: %s", m)
	}
	revoked := withCondition("Ready", "False", "Deleting", "", 1)
	p.update("login-read-only", revoked)
	is("one deleted", "TRUE Available", ok, composed...)
	is("one left", "TRUE Available", ok, composed...)
	tenant = xr(conditions)
	is("all removed", "FALSE Waiting", no, "credential-reporting", "database", "external-secret", "login-reporting")
	p.update("login-reporting", revoked)
	is("all deleted", "TRUE Available", ok, "database", "external-secret")
	tenant = xr()
	is("never had any", "", ok, "database", "external-secret")
}

// TestLoginSecrets verifies that two logins, or a login and the owner, cannot have the same Secret.
func TestLoginSecrets(t *testing.T) {
	login := func(name, secret string) map[string]any {
		return map[string]any{"name": name, "access": "ReadOnly", "secretName": secret}
	}
	for name, tc := range map[string]struct {
		logins []any
		want   []string
	}{
		"different":   {[]any{login("a", "x"), login("b", "y")}, []string{"login-a", "login-b"}},
		"the same":    {[]any{login("a", "x"), login("b", "x"), login("c", "y")}, []string{"login-c"}},
		"the owner's": {[]any{login("a", "orders-db"), login("b", "y")}, []string{"login-b"}},
	} {
		t.Run(name, func(t *testing.T) {
			p := &controlPlane{t: t, observed: everything()}
			p.run(xr(with("spec.logins", tc.logins)))
			var got []string
			for _, n := range p.names() {
				if strings.HasPrefix(n, "login-") {
					got = append(got, n)
				}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("composed: -want, +got:\n%s", diff)
			}
			if conflict := p.condition("LoginsReady") == "FALSE Conflict"; conflict != (len(tc.want) < len(tc.logins)) {
				t.Errorf("LoginsReady is %s", p.condition("LoginsReady"))
			}
		})
	}
}

// TestLoginPolicy verifies that the policy of the access method Kubernetes allows to read the KV
// secrets of logins, and that they are delivered after that.
func TestLoginPolicy(t *testing.T) {
	p := ownAccess(t)
	policy := func() string {
		return p.observed["policy"].AsMap()["spec"].(map[string]any)["forProvider"].(map[string]any)["policy"].(string)
	}
	const kvSecrets = `path "kv/data/tenants/shop/orders/*"`
	if strings.Contains(policy(), kvSecrets) {
		t.Errorf("a Tenant without logins has a policy for them: %s", policy())
	}
	p.update("external-secret", projected)
	p.run(xr(withLogins("reporting")))
	if !strings.Contains(policy(), kvSecrets) {
		t.Errorf("want %s in the policy, got %s", kvSecrets, policy())
	}
}
