package pglogin

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
)

// newFacts returns the facts of a login that matches the spec, but was not verified.
func newFacts() *role.Facts {
	f := &role.Facts{
		Server: &postgresql.Facts{
			Role:            &postgresql.RoleFacts{OID: 10, Login: true, Inherit: true, ConnectionLimit: -1},
			Database:        &postgresql.DatabaseFacts{OID: 20, Owner: "shop"},
			RoleRow:         &postgresql.RegistryRow{State: postgresql.StateCreated, OID: 10, Owner: postgresql.Owner{UID: "uid"}},
			ManagerIsMember: true,
		},
		Credential: &role.Credential{},
	}
	f.Reservation.Owner.UID = "uid"
	return f
}

func TestDecide(t *testing.T) {
	verified := func(v role.Verification) func(*role.Facts) { return func(f *role.Facts) { f.Verification = &v } }
	conflict := connect.WithReason(&postgresql.ConflictError{Kind: postgresql.KindRole, Name: "x"}, v1alpha1.ReasonConflict)
	type want struct {
		Exists, UpToDate, Verify     bool
		Diff                         string
		Ready, RoleReady, LoginReady xpv2.ConditionReason
		// Warns is true if the plan sends an event.
		Warns bool
	}
	const passed, noSecret, rejected = v1alpha1.ReasonPassed, v1alpha1.ReasonSecretNotReady, v1alpha1.ReasonLoginRejected
	for name, tc := range map[string]struct {
		change func(*role.Facts)
		// worked is true if the credentials in the Secret have worked before.
		worked bool
		want   want
	}{
		"no database": {func(f *role.Facts) {
			*f = role.Facts{Blocked: role.Errorf(v1alpha1.ReasonDatabaseNotReady, "no database")}
		}, false, want{
			Exists: true, UpToDate: true, Ready: v1alpha1.ReasonDatabaseNotReady, RoleReady: v1alpha1.ReasonDatabaseNotReady,
		}},
		"role of another owner": {func(f *role.Facts) { f.Blocked = conflict }, false, want{
			Exists: true, UpToDate: true, Ready: v1alpha1.ReasonConflict, RoleReady: v1alpha1.ReasonConflict, Warns: true,
		}},
		"no password": {func(f *role.Facts) {
			f.Credential = &role.Credential{Missing: role.Errorf(v1alpha1.ReasonCredentialNotReady, "no Secret")}
		}, false, want{
			Exists: true, UpToDate: true, Ready: v1alpha1.ReasonCredentialNotReady, RoleReady: v1alpha1.ReasonCredentialNotReady,
		}},
		"no role":         {func(f *role.Facts) { f.Server.Role = nil }, false, want{}},
		"role can expire": {func(f *role.Facts) { f.Server.Role.ValidUntil = &time.Time{} }, false, want{Exists: true, Diff: "expires"}},
		"other holder":    {func(f *role.Facts) { f.Reservation.Owner.Holder = "new" }, false, want{Exists: true, Diff: "registry"}},
		"no membership":   {func(f *role.Facts) { f.Server.ManagerIsMember = false }, false, want{Exists: true, Diff: "membership"}},
		"not verified":    {func(*role.Facts) {}, false, want{Exists: true, Verify: true}},
		"old password":    {verified(role.Verification{PasswordRejected: true}), false, want{Exists: true, Diff: "password"}},
		"other access": {
			verified(role.Verification{LoginCheck: loginCheck(passed), Drift: []string{"access"}}), false, want{Exists: true, Diff: "access", LoginReady: passed},
		},
		"no login check": {verified(role.Verification{}), false, want{Exists: true, UpToDate: true, Ready: xpv2.ReasonAvailable, RoleReady: passed}},
		"all passed": {verified(role.Verification{LoginCheck: loginCheck(passed)}), false, want{
			Exists: true, UpToDate: true, Ready: xpv2.ReasonAvailable, RoleReady: passed, LoginReady: passed,
		}},
		"Secret not delivered yet": {verified(role.Verification{LoginCheck: loginCheck(noSecret)}), false, want{
			Exists: true, UpToDate: true, Ready: noSecret, RoleReady: passed, LoginReady: noSecret,
		}},
		"Secret deleted": {verified(role.Verification{LoginCheck: loginCheck(noSecret)}), true, want{
			Exists: true, UpToDate: true, Ready: noSecret, RoleReady: passed, LoginReady: noSecret, Warns: true,
		}},
		"wrong password in the Secret": {verified(role.Verification{LoginCheck: loginCheck(rejected)}), false, want{
			Exists: true, UpToDate: true, Ready: rejected, RoleReady: passed, LoginReady: rejected, Warns: true,
		}},
	} {
		t.Run(name, func(t *testing.T) {
			mg := &v1alpha1.PGLogin{}
			mg.Spec.ForProvider.ConnectionLimit = ptr.To[int32](-1)
			if tc.worked {
				mg.SetConditions(xpv2.Condition{Type: v1alpha1.TypeLoginVerified, Status: corev1.ConditionTrue})
			}
			f := newFacts()
			tc.change(f)
			p := decide(mg, f)
			got := want{Exists: p.Exists, UpToDate: p.UpToDate, Verify: p.Verify, Diff: strings.Join(p.Diff, ", "), Warns: len(p.Warnings) > 0}
			for _, c := range append(p.Conditions, p.Warnings...) {
				switch c.Type {
				case xpv2.TypeReady:
					got.Ready = c.Reason
				case v1alpha1.TypeRoleReady:
					got.RoleReady = c.Reason
				case v1alpha1.TypeLoginVerified:
					got.LoginReady = c.Reason
				}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("decide(...): -want, +got:\n%s", diff)
			}
		})
	}
}

// loginCheck returns LoginVerified with a reason.
func loginCheck(r xpv2.ConditionReason) xpv2.Condition {
	if r == v1alpha1.ReasonPassed {
		return role.Passed(v1alpha1.TypeLoginVerified)
	}
	return role.Failed(v1alpha1.TypeLoginVerified, r, "")
}

// TestLoginNeedsOwnDatabase verifies that a PGDatabase that only names a database gives no access to it.
func TestLoginNeedsOwnDatabase(t *testing.T) {
	for name, tc := range map[string]struct {
		change  func(*postgresql.Facts)
		allowed bool
	}{
		"its own database":               {func(*postgresql.Facts) {}, true},
		"database of another PGDatabase": {func(f *postgresql.Facts) { f.DatabaseRow.Owner.Holder = "other" }, false},
		"unregistered database":          {func(f *postgresql.Facts) { f.DatabaseRow = nil }, false},
		"retained database":              {func(f *postgresql.Facts) { f.DatabaseRow.State = postgresql.StateRetained }, false},
		"replaced database":              {func(f *postgresql.Facts) { f.Database.OID++ }, false},
		"another owner role":             {func(f *postgresql.Facts) { f.Database.Owner = "postgres" }, false},
	} {
		t.Run(name, func(t *testing.T) {
			e := &external{Client: &role.Client{Connector: &role.Connector{}}, database: &v1alpha1.PGDatabase{}}
			e.Names.Role, e.database.UID, e.database.Spec.ForProvider.Owner.Name = "reader", "database", "shop"
			f := newFacts().Server
			f.DatabaseRow = &postgresql.RegistryRow{State: postgresql.StateCreated, OID: f.Database.OID, Owner: postgresql.Owner{Holder: "database"}}
			tc.change(f)
			if err := e.checkDatabase(&v1alpha1.PGLogin{}, f); (err == nil) != tc.allowed {
				t.Errorf("want a login: %t, got %v", tc.allowed, err)
			}
		})
	}
}
