package pgdatabase

import (
	"context"
	"errors"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
)

// TestReadyWaitsForUnlistedLogins verifies that a failure to disable an unlisted login withholds Ready
// but not the new password, and that Observe tries again although nothing else differs.
func TestReadyWaitsForUnlistedLogins(t *testing.T) {
	s := &fakeServer{facts: newServerFacts()}
	e, db := newExternal(t, s, newSecret("login", "shop", password)), newDatabase()
	failure, calls := errors.New("the role is locked"), 0
	e.disableUnlisted = func(context.Context) error { calls++; return failure }
	observe := func() {
		t.Helper()
		if _, err := e.Observe(t.Context(), db); err != nil {
			t.Fatal(err)
		}
	}

	observe()
	if _, err := e.Update(t.Context(), db); err != nil {
		t.Fatal(err)
	}
	s.facts.RoleRow.CredentialVersion = s.changes.Proven
	observe()
	// A Tenant shows the message of RoleReady.
	for _, ct := range []xpv2.ConditionType{xpv2.TypeReady, v1alpha1.TypeRoleReady} {
		if c := db.GetCondition(ct); role.IsTrue(db, ct) || c.Reason == v1alpha1.ReasonPending || !strings.Contains(c.Message, failure.Error()) {
			t.Errorf("%s = %+v, want the failure", ct, c)
		}
	}
	if !s.changes.PasswordSet {
		t.Errorf("the password was not applied: %+v", s.changes)
	}

	failure, calls = nil, 0
	observe()
	observe()
	if !role.IsTrue(db, xpv2.TypeReady) || calls != 1 {
		t.Errorf("Ready = %+v after %d attempts, want True after 1", db.GetCondition(xpv2.TypeReady), calls)
	}
}
