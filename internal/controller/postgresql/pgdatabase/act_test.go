package pgdatabase

import (
	"context"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgerrcode"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
)

// TestAct verifies what changes on the server, and the conditions after a
// failure.
func TestAct(t *testing.T) {
	const (
		pending = v1alpha1.ReasonPending
		done    = v1alpha1.ReasonPassed
		denied  = v1alpha1.ReasonInsufficientPrivilege
		noLogin = v1alpha1.ReasonCredentialNotReady
		down    = v1alpha1.ReasonInstanceUnreachable
		refused = v1alpha1.ReasonLoginRejected
		broken  = v1alpha1.ReasonExtensionFailed
	)
	reserved, roleOnly := changes{Reserved: true}, changes{Reserved: true, RoleApplied: true}
	applied := changes{Reserved: true, RoleApplied: true, DatabaseApplied: true}
	proven, set := applied, applied
	proven.Proven, set.PasswordSet = "1", true
	setAndProven := set
	setAndProven.Proven = "1"
	// reasons are those of PreflightPassed, RoleReady, DatabaseReady and ExtensionsReady.
	type reasons [4]xpv2.ConditionReason
	complete := reasons{"", done, done, done}
	accepts := map[string]bool{password: true}
	noRole := func(f *postgresql.Facts) { f.Role = nil; f.RoleRow.OID = 0 }
	none, blank, outdated := &role.Credential{Missing: role.Errorf(v1alpha1.ReasonCredentialNotReady, "no password")}, newCredential("1", " "),
		newCredential("1", password)
	outdated.CheckCurrent = func(context.Context) error { return role.Errorf(noLogin, "changed") }
	citext := []v1alpha1.Extension{{Name: "citext"}}
	unavailable := postgresql.ExtensionResult{Err: &postgresql.Error{Code: pgerrcode.FeatureNotSupported}}
	noPrivilege := &postgresql.Error{Code: pgerrcode.InsufficientPrivilege}

	for name, tc := range map[string]struct {
		server     *fakeServer
		credential *role.Credential
		extensions []v1alpha1.Extension
		want       changes
		reasons    reasons
		err        xpv2.ConditionReason
	}{
		"a new role gets the password": {
			server: &fakeServer{facts: newServerFacts(noRole)}, want: setAndProven, reasons: complete,
		},
		"a password that logs in is not set": {
			server: &fakeServer{facts: newServerFacts(), accepts: accepts}, want: proven, reasons: complete,
		},
		"a rejected password is set": {
			server: &fakeServer{facts: newServerFacts()}, want: setAndProven, reasons: complete,
		},
		"a role that can log in again gets the password": {
			server: &fakeServer{facts: newServerFacts(func(f *postgresql.Facts) { f.Role.Login = false }), accepts: accepts}, want: setAndProven, reasons: complete,
		},
		"without a source the role keeps its password": {
			server: &fakeServer{facts: newServerFacts()}, credential: none, want: applied, reasons: reasons{"", "", done, done},
		},
		"without a source no role is created": {
			server: &fakeServer{facts: newServerFacts(noRole)}, credential: none, want: reserved, reasons: reasons{"", noLogin, pending, pending}, err: noLogin,
		},
		"a blank password is not set": {
			server: &fakeServer{facts: newServerFacts()}, credential: blank, want: applied, reasons: reasons{"", noLogin, pending, pending}, err: noLogin,
		},
		"an earlier password is not set": {
			server: &fakeServer{facts: newServerFacts()}, credential: outdated, want: applied, reasons: reasons{"", noLogin, pending, pending}, err: noLogin,
		},
		"without an answer to the login no password is set": {
			server: &fakeServer{facts: newServerFacts(), loginErr: unreachable}, want: applied, reasons: reasons{"", down, pending, pending}, err: down,
		},
		"a password that is still rejected is not recorded": {
			server: &fakeServer{facts: newServerFacts(), loginErr: rejected}, want: set, reasons: reasons{"", refused, pending, pending}, err: refused,
		},
		"a login that pg_hba.conf rejects does not set the password": {
			server: &fakeServer{facts: newServerFacts(), loginErr: &postgresql.Error{Code: pgerrcode.InvalidAuthorizationSpecification}}, want: applied,
			reasons: reasons{"", refused, pending, pending}, err: refused,
		},
		"without a reservation nothing is created": {
			server: &fakeServer{facts: newServerFacts(), registryErr: noPrivilege}, reasons: reasons{denied, pending, pending, pending}, err: denied,
		},
		"without a role no database is created": {
			server: &fakeServer{facts: newServerFacts(), roleErr: noPrivilege}, want: reserved, reasons: reasons{"", denied, pending, pending}, err: denied,
		},
		"without a database there is no login": {
			server: &fakeServer{facts: newServerFacts(), databaseErr: noPrivilege}, want: roleOnly, reasons: reasons{"", pending, denied, pending}, err: denied,
		},
		"extensions": {
			server: &fakeServer{facts: newServerFacts(), accepts: accepts, results: []postgresql.ExtensionResult{{}}}, extensions: citext,
			want: proven, reasons: complete,
		},
		"extensions need the password": {
			server: &fakeServer{facts: newServerFacts()}, extensions: citext, credential: none, want: applied, reasons: reasons{"", pending, done, noLogin},
			err: noLogin,
		},
		"a failed extension": {
			server: &fakeServer{facts: newServerFacts(), accepts: accepts, results: []postgresql.ExtensionResult{{}, {Err: errBoom}}}, extensions: citext,
			want: proven, reasons: reasons{"", done, done, broken}, err: broken,
		},
		"an unavailable extension is not an error": {
			server: &fakeServer{facts: newServerFacts(), accepts: accepts, results: []postgresql.ExtensionResult{unavailable}}, extensions: citext,
			want: proven, reasons: reasons{"", done, done, v1alpha1.ReasonExtensionUnavailable},
		},
		"a failed and an unavailable extension": {
			server: &fakeServer{facts: newServerFacts(), accepts: accepts, results: []postgresql.ExtensionResult{{Err: errBoom}, unavailable}}, extensions: citext,
			want: proven, reasons: reasons{"", done, done, broken}, err: broken,
		},
	} {
		t.Run(name, func(t *testing.T) {
			e, mg := newExternal(t, tc.server), newDatabase(withExtensions(tc.extensions...))
			f := newFacts(func(f *facts) { f.Credential = tc.credential })
			if f.Credential == nil {
				f.Credential = newCredential("1", password)
			}
			e.RememberVerification(mg, &f.Facts, &role.Verification{})
			err := e.act(t.Context(), mg, f)
			if got := connect.ReasonOf(err, ""); got != tc.err {
				t.Errorf("act(...): want reason %q, got %q of error %v", tc.err, got, err)
			}
			if err != nil && strings.Contains(err.Error(), password) {
				t.Error("the error contains the password")
			}
			if diff := cmp.Diff(tc.want, tc.server.changes); diff != "" {
				t.Errorf("changes: -want, +got:\n%s", diff)
			}
			var got reasons
			for i, c := range requiredSteps(mg) {
				got[i] = mg.GetCondition(c).Reason
			}
			if diff := cmp.Diff(tc.reasons, got); diff != "" {
				t.Errorf("reasons: -want, +got:\n%s", diff)
			}
			// The next reconcile does not log in again.
			if cached := isCreated(f.Server) && e.LastGoodVerification(mg, &f.Facts) != nil; cached != (tc.reasons == complete) {
				t.Errorf("a verification is in the cache: %t", cached)
			}
		})
	}
}

func TestInterruptedRevocationIsRepeated(t *testing.T) {
	mg, f := newDatabase(), newFacts()
	mg.Spec.ForProvider.Owner.SecondLogin = &v1alpha1.SecondLogin{Name: "shop_2", Overlap: &metav1.Duration{}}
	f.Server.Role.Login, f.Credential = false, newCredential("2", password)
	s := &fakeServer{facts: f.Server}
	if err := newExternal(t, s).act(t.Context(), mg, f); err != nil || s.changes.Revoked != "shop" {
		t.Errorf("want the owner role to be revoked, got %q and error %v", s.changes.Revoked, err)
	}
}
