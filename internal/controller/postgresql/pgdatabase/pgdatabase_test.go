package pgdatabase

import (
	"context"
	"strings"
	"testing"
	"time"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/test"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/jackc/pgerrcode"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/usage"
)

func TestConnect(t *testing.T) {
	pc := &v1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "default", UID: "config"}}
	pc.Spec.Host, pc.Spec.SSLMode = "db.example", "disable"
	pc.Spec.Credentials.SecretRef.Name = "login"
	pc.Spec.Credentials.CredentialKeys = v1alpha1.CredentialKeys{UsernameKey: "username", PasswordKey: "password"}
	config := func(name string) func(*v1alpha1.PGDatabase) {
		return func(db *v1alpha1.PGDatabase) {
			db.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: connect.KindProviderConfig, Name: name}
		}
	}
	spec := func(db *v1alpha1.PGDatabase) { db.Spec.ForProvider.Database = ptr.To("shop db") }
	renamed := func(db *v1alpha1.PGDatabase) { meta.SetExternalName(db, "legacy") }

	for name, tc := range map[string]struct {
		mg       *v1alpha1.PGDatabase
		database string
		// orphaned is true if the object can go without its provider config.
		orphaned bool
		err      error
	}{
		"name of the object":                     {mg: newDatabase(config("default")), database: "orders"},
		"external name":                          {mg: newDatabase(config("default"), renamed), database: "legacy"},
		"name in the spec":                       {mg: newDatabase(config("default"), spec), database: "shop db"},
		"name in the spec and external name":     {mg: newDatabase(config("default"), spec, renamed), database: "shop db"},
		"deleted":                                {mg: deleted(commonv1alpha1.DeletionDelete, config("default")), database: "orders"},
		"missing provider config":                {mg: newDatabase(config("missing")), err: cmpopts.AnyError},
		"missing provider config, policy Retain": {mg: deleted(commonv1alpha1.DeletionRetain, config("missing")), orphaned: true},
		"missing provider config, policy Delete": {mg: deleted(commonv1alpha1.DeletionDelete, config("missing")), err: cmpopts.AnyError},
	} {
		t.Run(name, func(t *testing.T) {
			mg := tc.mg
			mg.Finalizers = []string{"f"}
			c := &connector{newExternal(t, &fakeServer{}, mg.DeepCopy(), pc.DeepCopy(), newSecret("login", "admin", password)).Connector, &usage.Meter{}}
			if err := c.Kube.Get(t.Context(), client.ObjectKeyFromObject(mg), mg); err != nil {
				t.Fatal(err)
			}
			got, err := c.Connect(t.Context(), mg)
			if !cmp.Equal(tc.err, err, cmpopts.EquateErrors()) {
				t.Fatalf("Connect(...): want error %v, got %v", tc.err, err)
			}
			if e, ok := got.(*external); ok && e.Names != (postgresql.Names{Database: tc.database, Role: "shop"}) {
				t.Errorf("Connect(...): want database %q, got %v", tc.database, e.Names)
			} else if !ok && tc.database != "" {
				t.Errorf("Connect(...): got %T", got)
			}
			if tc.orphaned {
				if o, err := got.Observe(t.Context(), mg); err != nil || o.ResourceExists {
					t.Errorf("want an object that can go, got %v and error %v", o, err)
				}
			}
		})
	}
}

// TestObserve verifies the observation, the Ready condition and the events for each state of a
// server, and that Observe does not write. It observes twice, because an event is sent only once.
func TestObserve(t *testing.T) {
	noSecret := func(db *v1alpha1.PGDatabase) { db.Spec.ForProvider.Owner.PasswordFrom.SecretKeyRef.Name = "missing" }
	template := func(n string) func(*v1alpha1.PGDatabase) {
		return func(db *v1alpha1.PGDatabase) { db.Spec.ForProvider.Template = n }
	}
	citext := withExtensions(v1alpha1.Extension{Name: "citext"})
	offered := map[string]postgresql.AvailableExtension{"citext": {Name: "citext"}}
	accepts := map[string]bool{password: true}
	ofOther := func(f *postgresql.Facts) {
		f.RoleRow, f.DatabaseRow.Owner = nil, postgresql.Owner{ControlPlane: "here", UID: "other", Holder: "other"}
	}
	restored := postgresql.ErrRestoredCopy

	type want struct {
		Exists, UpToDate bool
		Diff             string
		Ready            xpv2.ConditionReason
		Events           []xpevent.Reason
		Err              xpv2.ConditionReason
	}
	const noLogin, unavailable = v1alpha1.ReasonCredentialNotReady, v1alpha1.ReasonExtensionUnavailable
	// stopped is an observation that does not change the server, with one event.
	stopped := func(r xpv2.ConditionReason) want {
		return want{Exists: true, UpToDate: true, Ready: r, Events: []xpevent.Reason{xpevent.Reason(r)}}
	}
	ready, create := want{Exists: true, UpToDate: true, Ready: xpv2.ReasonAvailable}, want{UpToDate: true}
	for name, tc := range map[string]struct {
		mg     *v1alpha1.PGDatabase
		server *fakeServer
		want   want
	}{
		"new database":                    {newDatabase(), &fakeServer{facts: newServerFacts(empty)}, create},
		"new database without a password": {newDatabase(noSecret), &fakeServer{facts: newServerFacts(empty)}, want{Exists: true, UpToDate: true, Ready: noLogin}},
		"database of another owner":       {newDatabase(), &fakeServer{facts: newServerFacts(ofOther)}, stopped(v1alpha1.ReasonConflict)},
		"lost database": {
			newDatabase(), &fakeServer{facts: newServerFacts(func(f *postgresql.Facts) { f.Database = nil })}, stopped(v1alpha1.ReasonDataLost),
		},
		"replaced database": {
			newDatabase(), &fakeServer{facts: newServerFacts(func(f *postgresql.Facts) { f.Database.OID = 21 })}, stopped(v1alpha1.ReasonIdentityChanged),
		},
		"ready": {newDatabase(), &fakeServer{facts: newServerFacts(), accepts: accepts}, ready},
		"drift, without a login": {
			newDatabase(), &fakeServer{facts: newServerFacts(func(f *postgresql.Facts) { f.Role.Login = false })}, want{Exists: true, Diff: "login"},
		},
		"rejected password":           {newDatabase(), &fakeServer{facts: newServerFacts()}, want{Exists: true, Diff: "password"}},
		"restored copy with drift":    {newDatabase(), &fakeServer{facts: newServerFacts(), copyErr: restored}, stopped(v1alpha1.ReasonRestoredCopy)},
		"restored copy without drift": {newDatabase(), &fakeServer{facts: newServerFacts(), accepts: accepts, copyErr: restored}, ready},
		"login rejected by pg_hba.conf": {
			newDatabase(), &fakeServer{facts: newServerFacts(), loginErr: &postgresql.Error{Code: pgerrcode.InvalidAuthorizationSpecification}},
			want{Err: v1alpha1.ReasonLoginRejected},
		},
		"new database, no such extension": {newDatabase(citext), &fakeServer{facts: newServerFacts(empty)}, stopped(unavailable)},
		"missing extension": {
			newDatabase(citext), &fakeServer{facts: newServerFacts(), accepts: accepts, available: offered}, want{Exists: true, Diff: "extension citext"},
		},
		"unavailable extension": {newDatabase(citext), &fakeServer{facts: newServerFacts(), accepts: accepts}, stopped(unavailable)},
		"missing and unavailable extension": {
			newDatabase(withExtensions(v1alpha1.Extension{Name: "citext"}, v1alpha1.Extension{Name: "missing"})),
			&fakeServer{facts: newServerFacts(), accepts: accepts, available: offered},
			want{Exists: true, Diff: "extension citext", Events: []xpevent.Reason{"ExtensionUnavailable"}},
		},
		"template in use": {
			newDatabase(template("busy")), &fakeServer{facts: newServerFacts(empty), sessions: map[string]int{"busy": 1}}, stopped(v1alpha1.ReasonInUse),
		},
		"idle template": {newDatabase(template("idle")), &fakeServer{facts: newServerFacts(empty), sessions: map[string]int{"busy": 1}}, create},
		"template in use after creation": {
			newDatabase(template("busy")), &fakeServer{facts: newServerFacts(), accepts: accepts, sessions: map[string]int{"busy": 1}}, ready,
		},
		"changed external name": {
			newDatabase(), &fakeServer{facts: newServerFacts(empty), databases: []string{"first"}}, stopped(v1alpha1.ReasonExternalNameChanged),
		},
		"source of the password missing": {newDatabase(noSecret), &fakeServer{facts: newServerFacts(verified("1"))}, stopped(noLogin)},
		"only observed":                  {newDatabase(onlyObserve), &fakeServer{facts: newServerFacts(ofOther)}, ready},
		"only observed and missing":      {newDatabase(onlyObserve), &fakeServer{facts: newServerFacts(empty)}, want{}},
		"no answer":                      {newDatabase(), &fakeServer{observeErr: unreachable}, want{Err: v1alpha1.ReasonInstanceUnreachable}},
	} {
		t.Run(name, func(t *testing.T) {
			e := newExternal(t, tc.server, newSecret("login", "shop", password))
			if f := tc.server.facts; f != nil && f.RoleRow != nil && f.RoleRow.CredentialVersion == "" {
				recordPassword(t, e, f)
			}
			var got want
			for range 2 {
				o, err := e.Observe(t.Context(), tc.mg)
				got = want{o.ResourceExists, o.ResourceUpToDate, o.Diff, tc.mg.GetCondition(xpv2.TypeReady).Reason, e.Recorder.(*recorder).events,
					connect.ReasonOf(err, "")}
				if err != nil && strings.Contains(err.Error(), password) {
					t.Error("the error contains the password")
				}
			}
			if diff := cmp.Diff(tc.want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("Observe(...): -want, +got:\n%s", diff)
			}
			if c := tc.server.changes; c != (changes{}) {
				t.Errorf("Observe(...) must not write, got %+v", c)
			}
		})
	}
}

// recordPassword registry rows the password of the Secret login as verified.
func recordPassword(t *testing.T, e *external, f *postgresql.Facts) {
	t.Helper()
	c, err := e.Credential(t.Context(), newDatabase(), nil)
	if err != nil {
		t.Fatal(err)
	}
	f.RoleRow.CredentialVersion = c.Version.ID
}

// TestLostDatabase verifies that the conditions of a lost database do not keep the results of
// earlier checks.
func TestLostDatabase(t *testing.T) {
	s, mg := &fakeServer{facts: newServerFacts(), accepts: map[string]bool{password: true}}, newDatabase(withLoginCheck("login"))
	e := newExternal(t, s, newSecret("login", "shop", password))
	recordPassword(t, e, s.facts)
	observe := func(want corev1.ConditionStatus) {
		t.Helper()
		if _, err := e.Observe(t.Context(), mg); err != nil {
			t.Fatal(err)
		}
		for _, c := range []xpv2.ConditionType{v1alpha1.TypeDatabaseReady, v1alpha1.TypeExtensionsReady, v1alpha1.TypeLoginVerified, xpv2.TypeReady} {
			if got := mg.GetCondition(c).Status; got != want {
				t.Errorf("%s: want %s, got %s", c, want, got)
			}
		}
	}
	observe(corev1.ConditionTrue)
	database := s.facts.Database
	s.facts.Database = nil
	observe(corev1.ConditionFalse)
	s.facts.Database = database
	observe(corev1.ConditionTrue)
}

// TestOverlapAfterError verifies that the overlap of a rotation begins with the delivery of the new
// credential, even if the delivered Secret could not be read before.
func TestOverlapAfterError(t *testing.T) {
	s := &fakeServer{facts: newServerFacts(verified("previous")), accepts: map[string]bool{password: true}}
	s.facts.Second = newServerFacts(func(f *postgresql.Facts) { f.Role.SessionsActAsOwner, f.RoleRow.Name = true, "shop_2" })
	mg := newDatabase(withLoginCheck("app"), func(db *v1alpha1.PGDatabase) {
		db.Spec.ForProvider.Owner.SecondLogin = &v1alpha1.SecondLogin{Name: "shop_2", UsernameKey: "username"}
		db.Status.AtProvider.CredentialVersion.ID, db.Status.AtProvider.LoginVerifiedTime = "previous", &past
		db.SetConditions(role.Passed(v1alpha1.TypeLoginVerified))
	})
	e := newExternal(t, s, newSecret("login", "shop_2", password), newSecret("app", "shop_2", password))
	e.Names.Second = "shop_2"
	recordPassword(t, e, s.facts.Second)

	fails := true
	e.Secrets = connect.NewSecrets(e.Kube, &test.MockClient{MockGet: func(ctx context.Context, k client.ObjectKey, o client.Object) error {
		if fails && k.Name == "app" {
			return errBoom
		}
		return e.Kube.Get(ctx, k, o)
	}})
	if _, err := e.Observe(t.Context(), mg); err == nil {
		t.Fatal("want an error")
	}
	fails = false
	o, err := e.Observe(t.Context(), mg)
	if err != nil || o.Diff != "previous login" {
		t.Fatalf("want only the deadline to be stored, got diff %q and error %v", o.Diff, err)
	}
	if p := mg.Status.AtProvider.PreviousLogin; p == nil || p.ValidUntil == nil || !p.ValidUntil.After(time.Now()) {
		t.Errorf("want the previous login to work for a day, got %v", p)
	}
}

// TestDroppedConflict verifies that a database of another owner is not reported as lost after it
// was dropped.
func TestDroppedConflict(t *testing.T) {
	s := &fakeServer{facts: newServerFacts(func(f *postgresql.Facts) { f.RoleRow, f.DatabaseRow = nil, nil })}
	e, mg := newExternal(t, s, newSecret("login", "shop", password)), newDatabase()
	if _, err := e.Observe(t.Context(), mg); err != nil || mg.GetCondition(xpv2.TypeReady).Reason != v1alpha1.ReasonConflict {
		t.Fatalf("want a conflict, got %s and error %v", mg.GetCondition(xpv2.TypeReady).Reason, err)
	}
	s.facts = newServerFacts(empty)
	if o, err := e.Observe(t.Context(), mg); err != nil || o.ResourceExists {
		t.Errorf("want a new database, got %v with %s and error %v", o, mg.GetCondition(xpv2.TypeReady).Reason, err)
	}
}

// TestBusyServer verifies that a Ready database stays Ready while the server has no free
// connection, that a condition reports it, and that a new spec does not become Ready this way.
func TestBusyServer(t *testing.T) {
	full := &postgresql.Error{Code: pgerrcode.TooManyConnections, Message: "sorry, too many clients already"}
	s, mg := &fakeServer{facts: newServerFacts(), accepts: map[string]bool{password: true}}, newDatabase()
	e := newExternal(t, s, newSecret("login", "shop", password))
	recordPassword(t, e, s.facts)
	check := func(step string, delayed corev1.ConditionStatus) {
		t.Helper()
		if o, err := e.Observe(t.Context(), mg); err != nil || !o.ResourceExists || !o.ResourceUpToDate {
			t.Errorf("%s: got %+v and error %v", step, o, err)
		}
		if r, d := mg.GetCondition(xpv2.TypeReady), mg.GetCondition(v1alpha1.TypeVerificationDelayed); r.Status != corev1.ConditionTrue || d.Status != delayed {
			t.Errorf("%s: want Ready True and VerificationDelayed %s, got %s and %s (%s)", step, delayed, r.Status, d.Status, d.Message)
		}
	}
	overdue := func() { e.LastGoodVerification(mg, &e.facts.Facts).At = time.Now().Add(-e.VerifyInterval) }
	const yes, no, absent = corev1.ConditionTrue, corev1.ConditionFalse, corev1.ConditionUnknown
	check("idle server", absent)

	s.observeErr = full
	check("no connection for the provider", yes)
	s.observeErr = nil
	check("free connection", no)

	overdue()
	s.loginErr = full
	check("no connection for the login check", yes)
	s.loginErr = nil
	check("free connection for the login check", no)

	overdue()
	s.facts.FewConnections, s.logins = true, 0
	check("one free connection", yes)
	if s.logins > 0 {
		t.Errorf("want the last free connection for the application, got %d logins", s.logins)
	}
	s.facts.FewConnections = false
	check("several free connections", no)

	mg.Generation++
	s.observeErr = full
	if _, err := e.Observe(t.Context(), mg); connect.ReasonOf(err, "") != v1alpha1.ReasonTooManyConnections {
		t.Errorf("want an error for a new spec, got %v", err)
	}
}

// TestPasswordRepaired verifies that the verified password is set again if the server rejects it.
func TestPasswordRepaired(t *testing.T) {
	s, mg := &fakeServer{facts: newServerFacts()}, newDatabase()
	e := newExternal(t, s, newSecret("login", "shop", password))
	recordPassword(t, e, s.facts)
	if o, err := e.Observe(t.Context(), mg); err != nil || o.ResourceUpToDate || o.Diff != "password" {
		t.Fatalf("want another password, got %q and error %v", o.Diff, err)
	}
	if _, err := e.Update(t.Context(), mg); err != nil || !s.accepts[password] {
		t.Fatalf("want the password to be set, got error %v after %v", err, s.changes)
	}
	if o, err := e.Observe(t.Context(), mg); err != nil || !o.ResourceUpToDate || mg.GetCondition(xpv2.TypeReady).Reason != xpv2.ReasonAvailable {
		t.Errorf("want Ready, got %s and error %v", mg.GetCondition(xpv2.TypeReady).Reason, err)
	}
}

// TestUnknownOwner verifies that an owner that cannot be read is an error, and that nothing is
// written to the server.
func TestUnknownOwner(t *testing.T) {
	s := &fakeServer{facts: newServerFacts()}
	if _, err := newExternal(t, s, newSecret("login", "shop", password)).Observe(t.Context(), newDatabase(controlled)); err == nil || s.changes != (changes{}) {
		t.Errorf("want an error and no change, got %v after %v", err, s.changes)
	}
}

// TestUpdateWithoutEffect verifies that Ready becomes False if the database still differs after an
// update.
func TestUpdateWithoutEffect(t *testing.T) {
	s, mg := &fakeServer{facts: newServerFacts(), accepts: map[string]bool{password: true}}, newDatabase()
	s.facts.Role.Login = false // The fake server does not change it.
	mg.SetConditions(xpv2.Available())
	e := newExternal(t, s, newSecret("login", "shop", password))
	if o, err := e.Observe(t.Context(), mg); err != nil || o.ResourceUpToDate {
		t.Fatalf("want drift, got %v and error %v", o, err)
	}
	if _, err := e.Update(t.Context(), mg); err != nil {
		t.Fatal(err)
	}
	if c := mg.GetCondition(xpv2.TypeReady); c.Status != corev1.ConditionFalse || c.Reason != v1alpha1.ReasonPending {
		t.Errorf("Ready is %s with reason %s although the role cannot log in", c.Status, c.Reason)
	}
}

// TestConnectionLimit verifies that the limit of the provider config applies to a new spec and to a
// spec that changed after Observe.
func TestConnectionLimit(t *testing.T) {
	s, mg := &fakeServer{facts: newServerFacts(empty)}, newDatabase()
	e := newExternal(t, s, newSecret("login", "shop", password))
	e.Config.Limits.ConnectionLimit = 10
	if _, err := e.Observe(t.Context(), mg); err != nil || mg.GetCondition(xpv2.TypeReady).Reason != v1alpha1.ReasonLimitExceeded {
		t.Errorf("want LimitExceeded without a limit, got %s and error %v", mg.GetCondition(xpv2.TypeReady).Reason, err)
	}
	mg.Spec.ForProvider.Owner.ConnectionLimit = ptr.To[int32](10)
	if o, err := e.Observe(t.Context(), mg); err != nil || o.ResourceExists {
		t.Fatalf("want a new database, got %v with %s and error %v", o, mg.GetCondition(xpv2.TypeReady).Reason, err)
	}
	mg.Spec.ForProvider.Owner.ConnectionLimit = ptr.To[int32](11)
	if _, err := e.Create(t.Context(), mg); group.ReasonOf(err) != v1alpha1.ReasonLimitExceeded || s.changes.RoleApplied {
		t.Errorf("want LimitExceeded after the reservation, got %v after %+v", err, s.changes)
	}
}
