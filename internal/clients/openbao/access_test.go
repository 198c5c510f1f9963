package openbao_test

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/openbao/openbao/api/v2"

	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
)

// enable mounts an auth method until the test ends.
func enable(t *testing.T, mount, kind string) {
	t.Helper()
	if err := bao.Root().Sys().EnableAuthWithOptionsWithContext(t.Context(), mount, &api.EnableAuthOptions{Type: kind}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := bao.Root().Sys().DisableAuthWithContext(context.WithoutCancel(t.Context()), mount); err != nil {
			t.Error(err)
		}
	})
}

func policyObject(name string) openbao.Object {
	return openbao.Object{Kind: openbao.KindPolicy, Name: name}
}

// kubernetesRole and appRoleRole return valid settings with some changes.
func kubernetesRole(changes openbao.Settings) openbao.Settings {
	s := openbao.Settings{
		"bound_service_account_names": []any{"job-*"}, "bound_service_account_namespaces": []any{"team-a"}, "token_max_ttl": 120.0, "token_period": 30.0,
	}
	maps.Copy(s, changes)
	return s
}

func appRoleRole(changes openbao.Settings) openbao.Settings {
	s := openbao.Settings{"bind_secret_id": true}
	maps.Copy(s, changes)
	return s
}

// objectCalls reads, writes and deletes an object, and returns the errors.
func objectCalls(ctx context.Context, c *openbao.Client, o openbao.Object, s openbao.Settings) map[string]error {
	errs := map[string]error{}
	_, errs["read "+string(o.Kind)] = c.ReadObject(ctx, o)
	errs["write "+string(o.Kind)] = c.WriteObject(ctx, o, s)
	errs["delete "+string(o.Kind)] = c.DeleteObject(ctx, o)
	return errs
}

func policyCalls(ctx context.Context, c *openbao.Client, name string) map[string]error {
	return objectCalls(ctx, c, policyObject(name), openbao.Settings{"policy": "# nothing"})
}

func kubernetesCalls(ctx context.Context, c *openbao.Client, mount, name string) map[string]error {
	return objectCalls(ctx, c, openbao.Object{Kind: openbao.KindKubernetesRole, Mount: mount, Name: name}, kubernetesRole(nil))
}

func appRoleCalls(ctx context.Context, c *openbao.Client, mount, name string) map[string]error {
	return objectCalls(ctx, c, openbao.Object{Kind: openbao.KindAppRole, Mount: mount, Name: name}, appRoleRole(nil))
}

func roleCalls(ctx context.Context, c *openbao.Client, mount, name string) map[string]error {
	errs := kubernetesCalls(ctx, c, mount, name)
	maps.Copy(errs, appRoleCalls(ctx, c, mount, name))
	return errs
}

// createAppRole creates a role, so that the client has checked the mount.
func createAppRole(t *testing.T, c *openbao.Client, mount string) {
	t.Helper()
	if err := c.WriteObject(t.Context(), openbao.ObjectWithID(openbao.KindAppRole, mount+"/x"), appRoleRole(nil)); err != nil {
		t.Fatal(err)
	}
}

func TestPolicy(t *testing.T) {
	ctx := t.Context()
	c := rootClient(t)
	const name = "a policy%2f#?é"
	if _, err := c.ReadObject(ctx, policyObject(name)); !openbao.IsNotFound(err) {
		t.Errorf("ReadObject(...): want not found, got: %v", err)
	}
	for _, text := range []string{"\n# <&>\r\n path \"x\" { capabilities = [\"read\"] }\n\n", `{"path":{"y":{"capabilities":["list"]}}}`} {
		if err := c.WriteObject(ctx, policyObject(name), openbao.Settings{"policy": text}); err != nil {
			t.Fatal(err)
		}
		got, err := c.ReadObject(ctx, policyObject(name))
		if diff := cmp.Diff(text, got.Text("policy")); diff != "" || err != nil {
			t.Errorf("ReadObject(...): error %v, -want, +got:\n%s", err, diff)
		}
	}
	all, err := bao.Root().Sys().ListPoliciesWithContext(ctx)
	if err != nil || !slices.Contains(all, name) {
		t.Errorf("the policy has another name on the server: %v, %v", all, err)
	}
	for range 2 {
		if err := c.DeleteObject(ctx, policyObject(name)); err != nil {
			t.Errorf("DeleteObject(...): %v", err)
		}
	}
	if _, err := c.ReadObject(ctx, policyObject(name)); !openbao.IsNotFound(err) {
		t.Errorf("ReadObject(...): want not found, got: %v", err)
	}
}

// TestRoles verifies that a role has the settings that were written, until it is deleted.
func TestRoles(t *testing.T) {
	ctx := t.Context()
	enable(t, "k8s/west", "kubernetes")
	enable(t, "roles", "approle")
	c := rootClient(t)
	for o, tc := range map[openbao.Object]struct{ write, want openbao.Settings }{
		openbao.ObjectWithID(openbao.KindKubernetesRole, "k8s/west/app.1"): {kubernetesRole(nil), kubernetesRole(nil)},
		// The server would store the first notation in an invalid form.
		openbao.ObjectWithID(openbao.KindAppRole, "roles/app.1"): {
			openbao.Settings{"role_id": "chosen", "secret_id_bound_cidrs": []string{"2001:DB8:0::/48"}},
			openbao.Settings{"role_id": "chosen", "secret_id_bound_cidrs": []any{"2001:db8::/48"}},
		},
	} {
		if err := c.WriteObject(ctx, o, tc.write); err != nil {
			t.Fatal(err)
		}
		got, err := c.ReadObject(ctx, o)
		maps.DeleteFunc(got, func(field string, _ any) bool { return tc.want[field] == nil })
		if diff := cmp.Diff(tc.want, got); diff != "" || err != nil {
			t.Errorf("ReadObject(%v): error %v, -want, +got:\n%s", o, err, diff)
		}
		for range 2 {
			if err := c.DeleteObject(ctx, o); err != nil {
				t.Errorf("DeleteObject(%v): %v", o, err)
			}
		}
		if _, err := c.ReadObject(ctx, o); !openbao.IsNotFound(err) {
			t.Errorf("ReadObject(%v): want not found, got: %v", o, err)
		}
	}
}

// TestRolesWrongMount verifies that a missing or another auth method is not reported as a missing
// role, and that nothing is written to it.
func TestRolesWrongMount(t *testing.T) {
	ctx := t.Context()
	enable(t, "isapprole", "approle")
	enable(t, "iskubernetes", "kubernetes")
	for name, tc := range map[string]struct {
		rules string
		want  openbao.Reason
	}{
		"all permissions":          {`path "*" { capabilities = ["create", "read", "update", "delete", "sudo"] }`, openbao.ReasonMountNotFound},
		"permissions on the mount": {`path "auth/nowhere/role/*" { capabilities = ["create", "read", "update", "delete"] }`, openbao.ReasonMountNotFound},
		"no permissions":           {`path "auth/isapprole/role/*" { capabilities = ["read"] }`, openbao.ReasonPermissionDenied},
	} {
		t.Run(name, func(t *testing.T) {
			c, _ := newClient(t, openbao.Auth{Token: tokenWith(t, tc.rules)})
			wantReason(t, roleCalls(ctx, c, "nowhere", "x"), tc.want, name)
		})
	}

	c := rootClient(t)
	wantReason(t, kubernetesCalls(ctx, c, "isapprole", "x"), openbao.ReasonMountNotFound, "another auth method")
	wantReason(t, appRoleCalls(ctx, c, "iskubernetes", "x"), openbao.ReasonMountNotFound, "another auth method")
	wantReason(t, appRoleCalls(ctx, c, "isapprole/role", "x"), openbao.ReasonMountNotFound, "a part of the path in the mount")
	for _, mount := range []string{"isapprole", "iskubernetes"} {
		if s, err := bao.Root().Logical().ListWithContext(ctx, "auth/"+mount+"/role"); err != nil || s != nil {
			t.Errorf("auth method %q has roles: %v", mount, err)
		}
	}
}

// TestRolesMountRemoved verifies that a client notices that an auth method was removed or replaced.
func TestRolesMountRemoved(t *testing.T) {
	ctx := t.Context()
	c := rootClient(t)
	t.Run("Before", func(t *testing.T) {
		enable(t, "temporary", "approle")
		createAppRole(t, c, "temporary")
	})
	wantReason(t, appRoleCalls(ctx, c, "temporary", "x"), openbao.ReasonMountNotFound, "removed")
	t.Run("Again", func(t *testing.T) {
		enable(t, "temporary", "approle")
		createAppRole(t, c, "temporary")
	})
	enable(t, "temporary", "kubernetes")
	wantReason(t, appRoleCalls(ctx, c, "temporary", "x"), openbao.ReasonMountNotFound, "replaced")
}

// TestAccessDenied verifies that the error has the capability and the path for the policy.
func TestAccessDenied(t *testing.T) {
	ctx := t.Context()
	enable(t, "denied", "approle")
	c, _ := newClient(t, openbao.Auth{Token: tokenWith(t, `path "auth/denied/role/other" { capabilities = ["read"] }`)})
	errs := policyCalls(ctx, c, "x")
	maps.Copy(errs, appRoleCalls(ctx, c, "denied", "x"))
	wantReason(t, errs, openbao.ReasonPermissionDenied, "no permission")
	wantMessages(t, errs, map[string]string{
		"read policy":         `cannot read policy "x": permission denied: needs read on "sys/policies/acl/x"`,
		"write policy":        `cannot write policy "x": permission denied: needs create and update on "sys/policies/acl/x"`,
		"delete policy":       `cannot delete policy "x": permission denied: needs delete on "sys/policies/acl/x"`,
		"read AppRole role":   `cannot read AppRole role "denied/x": permission denied: needs read on "auth/denied/role/x"`,
		"write AppRole role":  `cannot write AppRole role "denied/x": permission denied: needs create and update on "auth/denied/role/x"`,
		"delete AppRole role": `cannot delete AppRole role "denied/x": permission denied: needs delete on "auth/denied/role/x"`,
	})
}

// TestAccessNotAnswered verifies that the responses of a proxy and of a sealed server are not
// reported as missing policies and roles.
func TestAccessNotAnswered(t *testing.T) {
	ctx := t.Context()
	for body, want := range map[string]openbao.Reason{
		"<html>not found</html>": openbao.ReasonUnreachable,
		`{"message":"no"}`:       openbao.ReasonUnreachable,
		`{"errors":["no handler for route \"sys/policies/acl/x\""]}`: openbao.ReasonMountNotFound, // The namespace does not exist.
	} {
		c, _ := scripted(t, func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusNotFound)
			_, _ = w.Write([]byte(body))
		})
		wantReason(t, policyCalls(ctx, c, "x"), want, body)
	}
	for _, body := range []string{"{}", "null", `{"data":null}`, `{"data":{}}`, "[]"} {
		c, _ := scripted(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(body)) })
		if _, err := c.ReadObject(ctx, policyObject("x")); openbao.ReasonOf(err) != openbao.ReasonUnreachable {
			t.Errorf("ReadObject(...): want unreachable for %s, got: %v", body, err)
		}
	}

	enable(t, "sealed", "approle")
	used := rootClient(t)
	createAppRole(t, used, "sealed")
	t.Run("Sealed", func(t *testing.T) {
		seal(t)
		for name, c := range map[string]*openbao.Client{"used client": used, "new client": rootClient(t)} {
			wantReason(t, policyCalls(ctx, c, "x"), openbao.ReasonSealed, name)
			wantReason(t, roleCalls(ctx, c, "sealed", "x"), openbao.ReasonSealed, name)
		}
	})
}

// TestAccessNames verifies that invalid names, and names that the server would change, are not
// sent.
func TestAccessNames(t *testing.T) {
	ctx := t.Context()
	c, n := newClient(t, openbao.Auth{Token: bao.RootToken})
	invalid := []string{"", " ", ".", "..", "a..b", "/x", "x/", "x/y", "../x", "X", "É", "x\n", "x\x00", " x", "x ", "x,y"}
	for _, name := range append(invalid, "root", "default", "response-wrapping", "control-group") {
		wantReason(t, policyCalls(ctx, c, name), openbao.ReasonRejected, name)
	}
	for _, name := range append(invalid, "x y", "x%2fy", ".x", "x-", "é", "x*", strings.Repeat("x", 4097)) {
		wantReason(t, roleCalls(ctx, c, "approle", name), openbao.ReasonRejected, name)
	}
	for _, mount := range []string{"", "/x", "x/", "x//y", "..", "../sys", "x\n"} {
		wantReason(t, roleCalls(ctx, c, mount, "x"), openbao.ReasonRejected, mount)
	}
	for operation, sent := range n.n {
		t.Errorf("%s was sent %d times", operation, sent)
	}
}

// TestAccessRejected verifies that invalid settings are rejected with the server's message.
func TestAccessRejected(t *testing.T) {
	ctx := t.Context()
	enable(t, "rejected-k", "kubernetes")
	enable(t, "rejected-a", "approle")
	c := rootClient(t)
	if err := c.WriteObject(ctx, openbao.ObjectWithID(openbao.KindAppRole, "rejected-a/first"), openbao.Settings{"role_id": "taken"}); err != nil {
		t.Fatal(err)
	}
	kubernetes := func(field string, value any) error {
		return c.WriteObject(ctx, openbao.ObjectWithID(openbao.KindKubernetesRole, "rejected-k/x"), kubernetesRole(openbao.Settings{field: value}))
	}
	appRole := func(field string, value any) error {
		return c.WriteObject(ctx, openbao.ObjectWithID(openbao.KindAppRole, "rejected-a/x"), appRoleRole(openbao.Settings{field: value}))
	}
	text := func(s string) error {
		return c.WriteObject(ctx, policyObject("rejected"), openbao.Settings{"policy": s})
	}
	for name, tc := range map[string]struct {
		err  error
		want string
	}{
		"invalid policy":      {text("path nope"), "failed to parse policy"},
		"invalid capability":  {text(`path "x" { capabilities = ["fly"] }`), `invalid capability "fly"`},
		"no ServiceAccounts":  {kubernetes("bound_service_account_names", nil), "can not be empty"},
		"invalid token type":  {kubernetes("token_type", "golden"), "token_type"},
		"periodic batch type": {kubernetes("token_type", "batch"), "periodic"},
		"TTL over maximum":    {kubernetes("token_ttl", 121), "token_max_ttl"},
		"invalid CIDR":        {appRole("secret_id_bound_cidrs", []string{"192.0.2.1"}), "invalid CIDR address"},
		"duplicate role ID":   {appRole("role_id", "taken"), "role_id already in use"},
		"no restrictions":     {appRole("bind_secret_id", false), "at least one constraint"},
	} {
		if openbao.ReasonOf(tc.err) != openbao.ReasonRejected || !strings.Contains(tc.err.Error(), tc.want) {
			t.Errorf("%s: want a rejection with %q, got: %v", name, tc.want, tc.err)
		}
	}
}
