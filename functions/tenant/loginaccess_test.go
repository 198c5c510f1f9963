package main

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
)

func TestExpiredLoginKeepsTenantReady(t *testing.T) {
	p := &controlPlane{t: t, observed: everything()}
	until := func(end string) mod {
		return with("spec.logins", []any{map[string]any{"name": "jane", "access": "ReadOnly", "validUntil": end}})
	}
	tenant := xr(until("2020-01-31T18:00:00.5+02:00"))
	p.run(tenant)
	p.update("credential-jane", stored)
	p.update("login-jane", withCondition("Ready", "True", "Expired", "", 1), withCondition("RoleReady", "False", "Expired", "", 1), yes(1, "Synced"))
	p.run(tenant)
	if p.rsp.GetDesired().GetComposite().GetReady() != fnv1.Ready_READY_TRUE || slices.Contains(p.names(), "external-secret-jane") {
		t.Errorf("want a Ready Tenant without a Secret for the login, got %s and %v", p.message("LoginsReady"), p.names())
	}
	p.run(xr(until("2999-01-31T18:00:00Z")))
	if got := p.condition("LoginsReady"); got != "FALSE Waiting" {
		t.Errorf("after an extension, LoginsReady is %s", got)
	}
}

func TestExcessPrivilegesAreReportedOnTenant(t *testing.T) {
	p, tenant := &controlPlane{t: t, observed: everything()}, xr(withLogins("jane"))
	p.run(tenant)
	p.update("credential-jane", stored)
	p.update("login-jane", created, yes(1, "LoginVerified"), withCondition("Ready", "False", "ExcessPrivileges", "it owns a table", 1))
	p.run(tenant)
	p.update("external-secret-jane", delivered("orders-db-jane"))
	p.run(tenant)
	if got := p.condition("Available") + " " + p.message("LoginsReady"); got != `FALSE ExcessPrivileges Login "jane": it owns a table` {
		t.Errorf("got %s", got)
	}
}

func TestRotationOfExpiredLoginIsNeverOverdue(t *testing.T) {
	p := &controlPlane{t: t, observed: everything()}
	tenant := xr(with("spec.logins", []any{map[string]any{
		"name": "jane", "access": "ReadOnly", "validUntil": "2020-01-31T18:00:00Z", "rotation": map[string]any{"every": "720h"},
	}}))
	p.run(tenant)
	p.update("login-jane", withCondition("Ready", "True", "Expired", "", 1), yes(1, "Synced"))
	p.run(tenant)
	if got := p.parameter("credential-jane", "rotation.maxAge"); got != "" {
		t.Errorf("the password has the maximum age %s", got)
	}
}

func TestPreviousStoreStaysUntilLoginsHaveSwitched(t *testing.T) {
	p, tenant := ownAccess(t), xr(withLogins("jane"))
	p.update("credential", withAccess("Namespace"))
	p.observed["credential-jane"] = p.observed["credential"]
	p.observed["external-secret-jane"] = object(p.observed["external-secret"].AsMap(), without("status"))
	for _, suffix := range []string{"", "-jane"} {
		p.run(tenant)
		if p.observed["secret-store"] == nil {
			t.Fatalf("the store is deleted before orders-db%s has switched", suffix)
		}
		p.update("external-secret"+suffix, delivered("orders-db"+suffix))
	}
	if p.run(tenant); p.observed["secret-store"] != nil {
		t.Error("the unused store is kept")
	}
}

// The ExternalSecret of the owner role is deleted while the access method is unknown.
func TestLoginKeepsItsStoreWithoutExternalSecretOfOwner(t *testing.T) {
	p := ownAccess(t)
	p.observed["credential-jane"], p.observed["external-secret-jane"] = p.observed["credential"], p.observed["external-secret"]
	store := func() any {
		return p.observed["external-secret-jane"].AsMap()["spec"].(map[string]any)["secretStoreRef"]
	}
	want := store()
	delete(p.observed, "external-secret")
	p.update("credential", without("status"))
	p.run(xr(withLogins("jane")))
	if diff := cmp.Diff(want, store()); diff != "" {
		t.Errorf("store of the login: -want, +got:\n%s", diff)
	}
}

// A Tenant omits progress only while it is new. A login that expired unused does not make it new.
func TestExpiredLoginHidesNoConditions(t *testing.T) {
	p, now := &controlPlane{t: t, observed: everything()}, time.Now().Format(time.RFC3339)
	p.run(xr(withLogins("jane")))
	p.update("login-jane", withCondition("Ready", "True", "Expired", "", 1), yes(1, "Synced"))
	p.update("database", with("status.atProvider.loginVerifiedTime", now))
	leaked := xr(withLogins("jane"), with("spec.rotation.leakedAt", now), with("metadata.generation", 1), with("metadata.creationTimestamp", now),
		withCondition("Ready", "False", "Creating", "", 1), withCondition("Available", "False", "Waiting", "", 0))
	if len(once(t, request(leaked, p.observed)).GetConditions()) == 0 {
		t.Error("the conditions are not updated during a leak")
	}
}
