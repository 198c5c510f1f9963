package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
)

// TestDatabaseOptions verifies that options reach the PGDatabase, which is not ready until it has them.
func TestDatabaseOptions(t *testing.T) {
	options := map[string]any{
		"template": "vector", "encoding": "LATIN1", "locale": "C", "schemas": []any{"b", "a"}, "settings": map[string]any{"statement_timeout": "30s"},
	}
	tenant, applied := xr(), everything()
	for field, value := range options {
		tenant = object(tenant.AsMap(), with("spec."+field, value))
		applied["database"] = object(applied["database"].AsMap(), with("spec.forProvider."+field, value))
	}
	before := run(t, request(tenant, everything())).GetDesired().GetResources()["database"]
	got := before.GetResource().AsMap()["spec"].(map[string]any)["forProvider"].(map[string]any)
	for field, want := range options {
		if diff := cmp.Diff(want, got[field]); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", field, diff)
		}
	}
	after := run(t, request(tenant, applied)).GetDesired().GetResources()["database"]
	if before.GetReady() == fnv1.Ready_READY_TRUE || after.GetReady() != fnv1.Ready_READY_TRUE {
		t.Errorf("the PGDatabase is %s without the options, and %s with them", before.GetReady(), after.GetReady())
	}
}

// TestUncheckedAddress verifies that a Tenant says what its login has not proven.
func TestUncheckedAddress(t *testing.T) {
	const message = "The address was not checked."
	observed := everything()
	observed["database"] = observedDatabase(provisioned, yes(1, "Ready"), withCondition("LoginVerified", "True", "AddressNotChecked", message, 1))
	for _, c := range run(t, request(xr(), observed)).GetConditions() {
		if c.GetType() == "LoginVerified" && c.GetReason() == "AddressNotChecked" && c.GetMessage() == message {
			return
		}
	}
	t.Error("LoginVerified does not have the reason and the message")
}
