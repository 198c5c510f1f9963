package apis

import (
	"strings"
	"testing"
)

// TestTenantConnectionLimit verifies that connectionLimit 0 is rejected.
func TestTenantConnectionLimit(t *testing.T) {
	a := admit(t, "configuration/definitions/tenants.yaml")
	tenant := func(limit int64) map[string]any {
		return map[string]any{
			"apiVersion": "terdut.ryuvia.com/v1alpha1", "kind": "Tenant",
			"metadata": map[string]any{"name": "orders", "namespace": "shop"},
			"spec":     map[string]any{"connectionLimit": limit},
		}
	}
	for limit, wantErr := range map[int64]bool{-1: false, 0: true, 1: false} {
		got := strings.Join(a.errors(t, tenant(limit), nil), "\n")
		if strings.Contains(got, "spec.connectionLimit") != wantErr {
			t.Errorf("limit %d: want an error: %t, got %q", limit, wantErr, got)
		}
	}
}

// TestInvalidTenantSpecs verifies that the schema rejects values that are invalid for a composed
// resource. The function does not check them again.
func TestInvalidTenantSpecs(t *testing.T) {
	a := admit(t, "configuration/definitions/tenants.yaml")
	type fields = map[string]any
	for name, tc := range map[string]struct {
		spec    fields
		wantErr string
	}{
		"LongName":      {fields{"database": strings.Repeat("ä", 32)}, "database must be at most 63 bytes"},
		"EmptyName":     {fields{"owner": ""}, "spec.owner"},
		"NUL":           {fields{"owner": "a\x00b"}, "owner must not contain NUL"},
		"ReservedOwner": {fields{"database": "pg_orders"}, "owner is required"},
		"SecretName":    {fields{"secretName": "No_Name"}, "spec.secretName"},
		"Policy":        {fields{"deletionPolicy": "Keep"}, "spec.deletionPolicy"},
		"StoreKind":     {fields{"secretStoreRef": fields{"kind": "Vault", "name": "a"}}, "spec.secretStoreRef.kind"},
		"NoAccess":      {fields{"access": fields{}}, "set exactly one of kubernetes and shared"},
		"BothAccess":    {fields{"access": fields{"kubernetes": fields{}, "shared": fields{}}}, "set exactly one of kubernetes and shared"},
		"Account":       {fields{"access": fields{"kubernetes": fields{"serviceAccountName": "*"}}}, "spec.access.kubernetes.serviceAccountName"},
		"Limit":         {fields{"connectionLimit": int64(-2)}, "spec.connectionLimit"},
		"NoExtension":   {fields{"extensions": []any{fields{}}}, "spec.extensions[0].name"},
		"SameExtension": {fields{"extensions": []any{fields{"name": "a"}, fields{"name": "a"}}}, "spec.extensions[1]"},
		"EmptySchema":   {fields{"schemas": []any{""}}, "spec.schemas[0]"},
		"SameSchema":    {fields{"schemas": []any{"a", "a"}}, "spec.schemas[1]"},
		"LoginLimit":    {fields{"logins": []any{fields{"name": "a", "access": "Owner", "connectionLimit": int64(-2)}}}, "spec.logins[0].connectionLimit"},
		"LoginSecret":   {fields{"logins": []any{fields{"name": "a", "access": "Owner", "secretName": "A"}}}, "spec.logins[0].secretName"},
	} {
		t.Run(name, func(t *testing.T) {
			got := strings.Join(a.errors(t, fields{
				"apiVersion": "terdut.ryuvia.com/v1alpha1", "kind": "Tenant", "metadata": fields{"name": "orders", "namespace": "shop"}, "spec": tc.spec,
			}, nil), "\n")
			if !strings.Contains(got, tc.wantErr) {
				t.Errorf("want an error with %q, got %q", tc.wantErr, got)
			}
		})
	}
}

// TestTenantLogins verifies the validation of additional logins.
func TestTenantLogins(t *testing.T) {
	a := admit(t, "configuration/definitions/tenants.yaml")
	login := func(name string, more ...any) map[string]any {
		l := map[string]any{"name": name, "access": "ReadOnly"}
		for i := 0; i < len(more); i += 2 {
			l[more[i].(string)] = more[i+1]
		}
		return l
	}
	tenant := func(logins ...any) map[string]any {
		return map[string]any{
			"apiVersion": "terdut.ryuvia.com/v1alpha1", "kind": "Tenant", "metadata": map[string]any{"name": "orders", "namespace": "shop"},
			"spec": map[string]any{"logins": logins},
		}
	}
	for name, tc := range map[string]struct {
		old, now map[string]any
		wantErr  string
	}{
		"new":                     {nil, tenant(login("a"), login("b", "secretName", "x")), ""},
		"the same name":           {nil, tenant(login("a"), login("a")), "spec.logins"},
		"another access":          {tenant(login("a")), tenant(login("a", "access", "Owner")), ""},
		"unknown access":          {nil, tenant(login("a", "access", "Superuser")), "spec.logins[0].access"},
		"invalid name":            {nil, tenant(login("a_b")), "spec.logins[0].name"},
		"another Secret":          {tenant(login("a", "secretName", "x")), tenant(login("a", "secretName", "y")), "secretName is immutable"},
		"another Secret, default": {tenant(login("a")), tenant(login("a", "secretName", "y")), "secretName is immutable"},
		"removed and added":       {tenant(login("a", "secretName", "x")), tenant(login("b", "secretName", "x")), ""},
	} {
		t.Run(name, func(t *testing.T) {
			got := strings.Join(a.errors(t, tc.now, tc.old), "\n")
			if (got != "") != (tc.wantErr != "") || !strings.Contains(got, tc.wantErr) {
				t.Errorf("want an error with %q, got %q", tc.wantErr, got)
			}
		})
	}
}

// TestRotationFields verifies the validation of a Tenant's rotation.
func TestRotationFields(t *testing.T) {
	a := admit(t, "configuration/definitions/tenants.yaml")
	for name, tc := range map[string]struct {
		rotation map[string]any
		wantErr  string
	}{
		"trigger":                 {map[string]any{"trigger": "2026-12"}, ""},
		"in place":                {map[string]any{"trigger": "2026-12", "overlap": "0s"}, ""},
		"schedule":                {map[string]any{"every": "2160h", "overlap": "72h", "window": map[string]any{"start": "22:30", "days": []any{"Sunday"}}}, ""},
		"negative overlap":        {map[string]any{"trigger": "a", "overlap": "-1s"}, "spec.rotation.overlap"},
		"window without schedule": {map[string]any{"window": map[string]any{"start": "22:30"}}, "window requires every"},
		"shorter than overlap":    {map[string]any{"every": "48h", "overlap": "72h"}, "every must be longer than overlap"},
		"too often":               {map[string]any{"every": "1h", "overlap": "0s"}, "spec.rotation.every"},
		"no time":                 {map[string]any{"every": "72h", "window": map[string]any{"start": "24:00"}}, "spec.rotation.window.start"},
	} {
		t.Run(name, func(t *testing.T) {
			got := strings.Join(a.errors(t, map[string]any{
				"apiVersion": "terdut.ryuvia.com/v1alpha1", "kind": "Tenant", "metadata": map[string]any{"name": "orders", "namespace": "shop"},
				"spec": map[string]any{"rotation": tc.rotation},
			}, nil), "\n")
			if (got != "") != (tc.wantErr != "") || !strings.Contains(got, tc.wantErr) {
				t.Errorf("want an error for %q, got %q", tc.wantErr, got)
			}
		})
	}
}

// TestSecondLogin verifies that the second login of a PGDatabase needs a login check, and that it
// cannot be removed.
func TestSecondLogin(t *testing.T) {
	a := admit(t, "crds/postgresql.terdut.ryuvia.com_pgdatabases.yaml")
	database := func(second, check bool) map[string]any {
		owner := map[string]any{"name": "shop", "passwordFrom": map[string]any{"secretKeyRef": map[string]any{"name": "a", "key": "b"}}}
		if second {
			owner["secondLogin"] = map[string]any{"name": "shop_2", "usernameKey": "username"}
		}
		p := map[string]any{"owner": owner}
		if check {
			p["loginCheck"] = map[string]any{"secretRef": map[string]any{"name": "c", "usernameKey": "username", "passwordKey": "password"}}
		}
		return map[string]any{
			"apiVersion": "postgresql.terdut.ryuvia.com/v1alpha1", "kind": "PGDatabase", "metadata": map[string]any{"name": "orders", "namespace": "shop"},
			"spec": map[string]any{"forProvider": p},
		}
	}
	for name, tc := range map[string]struct {
		object, old map[string]any
		wantErr     string
	}{
		"new":         {database(true, true), nil, ""},
		"added":       {database(true, true), database(false, true), ""},
		"removed":     {database(false, true), database(true, true), "cannot be removed"},
		"not checked": {database(true, false), nil, "requires loginCheck"},
	} {
		t.Run(name, func(t *testing.T) {
			got := strings.Join(a.errors(t, tc.object, tc.old), "\n")
			if (got != "") != (tc.wantErr != "") || !strings.Contains(got, tc.wantErr) {
				t.Errorf("want an error for %q, got %q", tc.wantErr, got)
			}
		})
	}
}
