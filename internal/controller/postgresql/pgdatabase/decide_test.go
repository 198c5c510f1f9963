package pgdatabase

import (
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
	"github.com/ryuvia/provider-terdut/internal/dbname"
)

// newFacts returns the facts of a database that matches the spec and was verified.
func newFacts(mods ...func(*facts)) *facts {
	f := &facts{Facts: role.Facts{
		Server: newServerFacts(verified("1")), Reservation: postgresql.Reservation{Names: postgresql.Names{Database: "orders", Role: "shop"}, Owner: self},
		Credential: newCredential("1", password), Verification: &role.Verification{},
	}}
	for _, m := range mods {
		m(f)
	}
	return f
}

func newConfig() *connect.PostgresConfig {
	return &connect.PostgresConfig{Object: &v1alpha1.ClusterProviderConfig{}}
}

// TestDecide verifies the next action and the Ready condition for each state of a database.
func TestDecide(t *testing.T) {
	server := func(mod func(*postgresql.Facts)) func(*facts) { return func(f *facts) { mod(f.Server) } }
	isNew := server(empty)
	adoption := func(a postgresql.Adoption) func(*facts) {
		return func(f *facts) { f.Reservation.AdoptionRules.Adoptions = []postgresql.Adoption{a} }
	}
	result := func(v role.Verification) func(*facts) { return func(f *facts) { f.Verification = &v } }
	noPassword := func(f *facts) {
		f.Credential = &role.Credential{Missing: role.Errorf(v1alpha1.ReasonCredentialNotReady, "no password")}
	}
	existed := newDatabase(func(db *v1alpha1.PGDatabase) { db.Status.AtProvider.DatabaseOID = 20 })
	created := newDatabase(func(db *v1alpha1.PGDatabase) { meta.SetExternalCreateSucceeded(db, time.Unix(0, 0)) })
	citext, oldCitext := newDatabase(withExtensions(v1alpha1.Extension{Name: "citext"})),
		newDatabase(withExtensions(v1alpha1.Extension{Name: "citext", Version: ptr.To("1.0")}))
	offered := func(f *facts) {
		f.available = map[string]postgresql.AvailableExtension{"citext": {Name: "citext", Versions: []string{"1.6"}}}
	}
	withTemplate := newDatabase(func(db *v1alpha1.PGDatabase) { db.Spec.ForProvider.Template = "base" })
	withLogin := newDatabase(withLoginCheck("app"))
	reason := func(r xpv2.ConditionReason) error { return connect.WithReason(errBoom, r) }

	type want struct {
		action string
		ready  xpv2.ConditionReason
		diff   string
	}
	const (
		create, update, verify, blocked, none, missing = "create", "update", "verify", "blocked", "none", "missing"

		available = xpv2.ReasonAvailable
		lost      = v1alpha1.ReasonDataLost
		noLogin   = v1alpha1.ReasonCredentialNotReady
	)
	for name, tc := range map[string]struct {
		mg    *v1alpha1.PGDatabase
		facts *facts
		want  want
	}{
		"new database":                        {newDatabase(), newFacts(isNew), want{create, "", ""}},
		"new database without a password":     {newDatabase(), newFacts(isNew, noPassword), want{none, noLogin, ""}},
		"no role":                             {newDatabase(), newFacts(server(func(f *postgresql.Facts) { f.Role = nil })), want{create, "", ""}},
		"no database":                         {newDatabase(), newFacts(server(func(f *postgresql.Facts) { f.Database = nil })), want{create, "", ""}},
		"no registry row of the role":         {newDatabase(), newFacts(server(func(f *postgresql.Facts) { f.RoleRow = nil })), want{create, "", ""}},
		"no registry row of the database":     {newDatabase(), newFacts(server(func(f *postgresql.Facts) { f.DatabaseRow = nil })), want{create, "", ""}},
		"creation interrupted before the OID": {newDatabase(), newFacts(server(func(f *postgresql.Facts) { f.DatabaseRow.OID = 0 })), want{create, "", ""}},

		"verified":            {newDatabase(), newFacts(), want{none, available, ""}},
		"not verified":        {newDatabase(), newFacts(func(f *facts) { f.Verification = nil }), want{verify, "", ""}},
		"drift":               {newDatabase(), newFacts(server(func(f *postgresql.Facts) { f.Role.Login = false })), want{update, "", "login"}},
		"rejected password":   {newDatabase(), newFacts(result(role.Verification{PasswordRejected: true})), want{update, "", "password"}},
		"different extension": {newDatabase(), newFacts(result(role.Verification{Drift: []string{"extension x"}})), want{update, "", "extension x"}},
		"unavailable extension": {
			newDatabase(), newFacts(result(role.Verification{Unavailable: errBoom})), want{none, v1alpha1.ReasonExtensionUnavailable, ""},
		},
		"source of the password missing": {newDatabase(), newFacts(noPassword), want{none, noLogin, ""}},
		"login verified":                 {withLogin, newFacts(result(role.Verification{LoginCheck: loginCheck(v1alpha1.ReasonPassed)})), want{none, available, ""}},
		"login rejected": {
			withLogin, newFacts(result(role.Verification{LoginCheck: loginCheck(v1alpha1.ReasonLoginRejected)})), want{none, v1alpha1.ReasonLoginRejected, ""},
		},
		"login Secret missing": {
			withLogin, newFacts(result(role.Verification{LoginCheck: loginCheck(v1alpha1.ReasonSecretNotReady)})), want{none, v1alpha1.ReasonSecretNotReady, ""},
		},
		"the first failed step decides": {
			withLogin, newFacts(noPassword, result(role.Verification{Unavailable: errBoom, LoginCheck: loginCheck(v1alpha1.ReasonLoginRejected)})),
			want{none, noLogin, ""},
		},

		"only observed":             {newDatabase(onlyObserve), newFacts(), want{none, available, ""}},
		"only observed and missing": {newDatabase(onlyObserve), newFacts(isNew), want{missing, "", ""}},

		"name of another owner": {newDatabase(), &facts{Facts: role.Facts{Blocked: reason(v1alpha1.ReasonConflict)}}, want{blocked, v1alpha1.ReasonConflict, ""}},
		"namespace not allowed": {newDatabase(), newFacts(isNew, func(f *facts) { f.namespaceDenied = true }), want{blocked, v1alpha1.ReasonRefNotPermitted, ""}},
		"quota exceeded": {
			newDatabase(), newFacts(isNew, func(f *facts) { f.quotaExceeded = reason(v1alpha1.ReasonLimitExceeded) }), want{blocked, v1alpha1.ReasonLimitExceeded, ""},
		},
		"Secret of another composite": {
			newDatabase(), newFacts(func(f *facts) { f.secretConflict = reason(v1alpha1.ReasonConflict) }), want{blocked, v1alpha1.ReasonConflict, ""},
		},
		"template in use":               {withTemplate, newFacts(isNew, func(f *facts) { f.templateSessions = 1 }), want{blocked, v1alpha1.ReasonInUse, ""}},
		"offered extension":             {citext, newFacts(isNew, offered), want{create, "", ""}},
		"extension not offered":         {citext, newFacts(isNew), want{blocked, v1alpha1.ReasonExtensionUnavailable, ""}},
		"extension version not offered": {oldCitext, newFacts(isNew, offered), want{blocked, v1alpha1.ReasonExtensionUnavailable, ""}},
		"lost, by the status":           {existed, newFacts(isNew), want{blocked, lost, ""}},
		"lost, by the annotation":       {created, newFacts(isNew), want{blocked, lost, ""}},
		"not lost, because it exists":   {existed, newFacts(server(func(f *postgresql.Facts) { f.DatabaseRow = nil })), want{create, "", ""}},
		"lost, and recreation allowed": {
			existed, newFacts(isNew, adoption(postgresql.Adoption{Database: "orders", From: postgresql.Unregistered, To: "shop/orders", Recreate: true})),
			want{create, "", ""},
		},
		"lost, and only adoption": {
			existed, newFacts(isNew, adoption(postgresql.Adoption{Database: "orders", From: postgresql.Unregistered, To: "shop/orders"})), want{blocked, lost, ""},
		},
		"lost, another database allowed": {
			existed, newFacts(isNew, adoption(postgresql.Adoption{Database: "x", From: postgresql.Unregistered, To: "shop/orders", Recreate: true})),
			want{blocked, lost, ""},
		},
		"lost, another owner allowed": {
			existed, newFacts(isNew, adoption(postgresql.Adoption{Database: "orders", From: postgresql.Unregistered, To: "shop/x", Recreate: true})),
			want{blocked, lost, ""},
		},
		"lost, another previous owner allowed": {
			existed, newFacts(isNew, adoption(postgresql.Adoption{Database: "orders", From: "uid", To: "shop/orders", Recreate: true})), want{blocked, lost, ""},
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := decide(tc.mg, tc.facts, newConfig())
			got := want{action: none, diff: strings.Join(p.Diff, ", ")}
			switch {
			case p.Blocked:
				got.action = blocked
			case p.Verify:
				got.action = verify
			case !p.Exists && p.UpToDate:
				got.action = create
			case !p.Exists:
				got.action = missing
			case !p.UpToDate:
				got.action = update
			}
			for _, c := range p.Conditions {
				if c.Type == xpv2.TypeReady {
					got.ready = c.Reason
				}
			}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(want{})); diff != "" {
				t.Errorf("decide(...): -want, +got:\n%s", diff)
			}
		})
	}
}

// TestPending verifies that steps without a condition become Pending, and that others do not change.
func TestPending(t *testing.T) {
	mg := newDatabase(withLoginCheck("x"))
	mg.SetConditions(role.Passed(v1alpha1.TypeRoleReady), role.Failed(v1alpha1.TypeDatabaseReady, v1alpha1.ReasonDataLost, ""))
	var got []xpv2.ConditionType
	for _, c := range pendingSteps(mg) {
		if c.Reason != v1alpha1.ReasonPending || c.Status != corev1.ConditionFalse {
			t.Errorf("%s: want False with reason Pending, got %s with reason %s", c.Type, c.Status, c.Reason)
		}
		got = append(got, c.Type)
	}
	if diff := cmp.Diff([]xpv2.ConditionType{v1alpha1.TypeExtensionsReady, v1alpha1.TypeLoginVerified}, got); diff != "" {
		t.Errorf("pendingSteps(...): -want, +got:\n%s", diff)
	}
}

func TestDrift(t *testing.T) {
	five := ptr.To[int32](5)
	limited := func(db *v1alpha1.PGDatabase) {
		db.Spec.ForProvider.ConnectionLimit, db.Spec.ForProvider.Owner.ConnectionLimit = five, five
	}
	registry := []string{"registry"}
	for name, tc := range map[string]struct {
		mod     func(*postgresql.Facts)
		version string
		limited bool
		want    []string
	}{
		"none":                         {func(*postgresql.Facts) {}, "1", false, nil},
		"new password":                 {func(*postgresql.Facts) {}, "2", false, []string{"credential"}},
		"no source of the password":    {func(*postgresql.Facts) {}, "", false, nil},
		"role of another holder":       {func(f *postgresql.Facts) { f.RoleRow.Owner.Holder = "earlier" }, "1", false, registry},
		"database of an earlier owner": {func(f *postgresql.Facts) { f.DatabaseRow.Owner.UID = "earlier" }, "1", false, registry},
		"retained database":            {func(f *postgresql.Facts) { f.DatabaseRow.State = postgresql.StateRetained }, "1", false, registry},
		"another recorded policy":      {func(f *postgresql.Facts) { f.DatabaseRow.DeletionPolicy = "Delete" }, "1", false, registry},
		"everything, in the stable order": {func(f *postgresql.Facts) {
			f.Role.Privileges, f.Role.Login = []string{"SUPERUSER"}, false
			f.Database.PublicPrivileges = []string{"CONNECT"}
			f.RoleRow.Owner.Holder = "earlier"
		}, "2", true, []string{"registry", "SUPERUSER", "connectionLimit", "login", "connectionLimit", "publicPrivileges", "credential"}},
	} {
		t.Run(name, func(t *testing.T) {
			mg := newDatabase()
			if tc.limited {
				limited(mg)
			}
			f := newFacts(func(f *facts) { tc.mod(f.Server); f.Credential.Version.ID = tc.version })
			if tc.version == "" {
				f.Credential = &role.Credential{Missing: errBoom}
			}
			if diff := cmp.Diff(tc.want, drift(mg, f, &connect.PostgresConfig{})); diff != "" {
				t.Errorf("drift(...): -want, +got:\n%s", diff)
			}
		})
	}
}

// TestNames verifies which names are rejected because another namespace could have
// them. Package dbname has the rule.
func TestNames(t *testing.T) {
	restricted := func(db *v1alpha1.PGDatabase) { db.Spec.ForProvider.RestrictNames = true }
	other := postgresql.Names{Database: "billing_orders", Role: "billing_orders"}
	adoptionOf := func(database string) postgresql.AdoptionRules {
		return postgresql.AdoptionRules{Adoptions: []postgresql.Adoption{{Database: database, From: postgresql.Unregistered, To: "shop/orders"}}}
	}
	exists := func(*postgresql.Facts) {}
	for name, tc := range map[string]struct {
		mg       *v1alpha1.PGDatabase
		names    postgresql.Names
		server   func(*postgresql.Facts)
		rules    postgresql.AdoptionRules
		rejected string
	}{
		"default names":              {mg: newDatabase(restricted), names: postgresql.Names{Database: "shop_orders", Role: "shop_orders"}},
		"names of another namespace": {mg: newDatabase(restricted), names: other, rejected: `database name "billing_orders"`},
		"a role of another namespace": {
			mg: newDatabase(restricted), names: postgresql.Names{Database: "shop_orders", Role: "billing_orders"}, rejected: `role name "billing_orders"`,
		},
		"a new role for an existing database": {
			mg: newDatabase(restricted), names: other, server: func(f *postgresql.Facts) { f.Role, f.RoleRow = nil, nil }, rejected: `role name "billing_orders"`,
		},
		"an existing database":            {mg: newDatabase(restricted), names: other, server: exists},
		"an adoption of the database":     {mg: newDatabase(restricted), names: other, rules: adoptionOf("billing_orders")},
		"an adoption of another database": {mg: newDatabase(restricted), names: other, rules: adoptionOf("orders"), rejected: `database name "billing_orders"`},
		"without restrictNames":           {mg: newDatabase(), names: other},
	} {
		t.Run(name, func(t *testing.T) {
			if tc.server == nil {
				tc.server = empty
			}
			f := newFacts()
			f.Server, f.Reservation = newServerFacts(tc.server), postgresql.Reservation{Names: tc.names, Owner: self, AdoptionRules: tc.rules}
			err := checkNames(tc.mg, f, newConfig())
			switch {
			case (err != nil) != (tc.rejected != ""):
				t.Errorf("want an error: %t, got %v", tc.rejected != "", err)
			case err != nil && (group.ReasonOf(err) != v1alpha1.ReasonNameNotPermitted || !strings.HasPrefix(err.Error(), tc.rejected)):
				t.Errorf("want %s, got %v with reason %s", tc.rejected, err, group.ReasonOf(err))
			}
		})
	}
}

// TestSecondLoginNameIsRestricted verifies that the second login cannot take a name of another namespace.
func TestSecondLoginNameIsRestricted(t *testing.T) {
	for name, allowed := range map[string]bool{dbname.SecondLogin("shop"): true, "billing_orders": false} {
		for when, change := range map[string]func(*v1alpha1.PGDatabase, *facts){
			"added to the spec": func(db *v1alpha1.PGDatabase, _ *facts) { db.Generation++ },
			"first rotation":    func(_ *v1alpha1.PGDatabase, f *facts) { f.Credential.Login = name },
		} {
			mg := newDatabase(func(db *v1alpha1.PGDatabase) { db.Spec.ForProvider.RestrictNames = true })
			mg.SetConditions(role.Passed(v1alpha1.TypePreflightPassed).WithObservedGeneration(mg.Generation))
			f := newFacts(func(f *facts) { f.Reservation.Second, f.Server.Second = name, newServerFacts(empty) })
			change(mg, f)
			if err := checkNames(mg, f, newConfig()); (err == nil) != allowed {
				t.Errorf("%s, %s: want it to be allowed: %t, got %v", name, when, allowed, err)
			}
		}
	}
}
