package pgdatabase

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
)

// TestVerifyAgain verifies that logins and extensions are checked after a change, after the verify
// interval, and as long as a check fails, but not in each reconcile. A Secret with the verified
// password needs no login.
func TestVerifyAgain(t *testing.T) {
	ctx := t.Context()
	app := newSecret("app", "shop", password)
	s := &fakeServer{accepts: map[string]bool{password: true}, installed: map[string]postgresql.Extension{"citext": {Name: "citext"}}}
	e := newExternal(t, s, app)
	mg := newDatabase(withLoginCheck("app"), withExtensions(v1alpha1.Extension{Name: "citext"}))
	f := newFacts(func(f *facts) { f.Credential = newCredential("1", password) })
	config := e.Config.Object.(*v1alpha1.ClusterProviderConfig)
	update := func(o client.Object) {
		t.Helper()
		if err := e.Kube.Update(ctx, o); err != nil {
			t.Fatal(err)
		}
	}

	for _, step := range []struct {
		name   string
		change func()
		logins int
	}{
		{"first reconcile", func() {}, 1},
		{"no change", func() {}, 0},
		{"the spec changed", func() { mg.Generation++ }, 1},
		{"the password changed", func() { f.Credential = newCredential("2", password) }, 1},
		{"the delivered Secret changed", func() { app.Labels = map[string]string{"l": "v"}; update(app) }, 0},
		{"the database was replaced", func() { f.Server.Database.OID++ }, 1},
		{"the provider config changed", func() { config.Generation++ }, 1},
		{"the provider config was replaced", func() { config.UID = "other" }, 1},
		{"no change again", func() {}, 0},
		{"one minute before the end of the interval", func() { e.LastGoodVerification(mg, &f.Facts).At = time.Now().Add(time.Minute - e.VerifyInterval) }, 0},
		{"the interval is over", func() { e.LastGoodVerification(mg, &f.Facts).At = time.Now().Add(-e.VerifyInterval) }, 1},
		{"the interval of the provider config is over", func() {
			e.Config.Server.VerifyInterval = &metav1.Duration{Duration: time.Minute}
			e.Client = e.NewClient(e.Config, s, e.Names)
			e.LastGoodVerification(mg, &f.Facts).At = time.Now().Add(-2 * time.Minute)
		}, 1},
		{"an extension is missing", func() { mg.Generation++; delete(s.installed, "citext") }, 1},
		{"it is still missing", func() {}, 1},
		{"it is installed", func() { s.installed["citext"] = postgresql.Extension{Name: "citext"} }, 1},
		{"no change after the extension", func() {}, 0},
		{"the delivered password is rejected", func() { app.Data["password"] = []byte("old"); update(app) }, 1},
		{"it is still rejected", func() {}, 1},
		{"it is accepted", func() { app.Data["password"] = []byte(password); update(app) }, 0},
		{"no change after the login", func() {}, 0},
		{"the cache is empty", func() { e.ForgetVerification(mg) }, 1},
		{"the server rejects the password of the role", func() { mg.Generation++; s.accepts = nil }, 1},
		{"it still rejects it", func() {}, 1},
	} {
		step.change()
		s.logins = 0
		if _, err := e.verifyAll(ctx, mg, f); err != nil {
			t.Fatalf("%s: %v", step.name, err)
		}
		if s.logins != step.logins {
			t.Errorf("%s: want %d logins, got %d", step.name, step.logins, s.logins)
		}
	}
}

// TestVerifyLogin verifies the result of a login check, and that a password is not tried twice.
func TestVerifyLogin(t *testing.T) {
	const passed, rejected, notReady = v1alpha1.ReasonPassed, v1alpha1.ReasonLoginRejected, v1alpha1.ReasonSecretNotReady
	current, none := newCredential("1", password), &role.Credential{Missing: role.Errorf(v1alpha1.ReasonCredentialNotReady, "no password")}
	for name, tc := range map[string]struct {
		credential *role.Credential
		app        *corev1.Secret
		loginErr   error
		want       xpv2.ConditionReason
		logins     int
	}{
		"the verified password":            {current, newSecret("app", "shop", password), nil, passed, 1},
		"another valid password":           {current, newSecret("app", "shop", "other"), nil, passed, 2},
		"an old password":                  {current, newSecret("app", "shop", "old"), nil, rejected, 2},
		"no source of the role's password": {none, newSecret("app", "shop", password), nil, passed, 1},
		"the user name of another role":    {current, newSecret("app", "admin", password), nil, rejected, 1},
		"missing Secret":                   {current, newSecret("other", "shop", password), nil, notReady, 1},
		"Secret without a password":        {current, newSecret("app", "shop", ""), nil, notReady, 1},
		"no answer is an error":            {none, newSecret("app", "shop", password), unreachable, "", 1},
	} {
		t.Run(name, func(t *testing.T) {
			s := &fakeServer{accepts: map[string]bool{password: true, "other": true}, loginErr: tc.loginErr}
			v, err := newExternal(t, s, tc.app).verifyAll(t.Context(), newDatabase(withLoginCheck("app")), newFacts(func(f *facts) { f.Credential = tc.credential }))
			if (err != nil) != (tc.want == "") || s.logins != tc.logins {
				t.Errorf("verify(...): want %d logins, got %v and error %v", tc.logins, s.logins, err)
			}
			if err == nil && (v.LoginCheck.Reason != tc.want || strings.Contains(v.LoginCheck.Message, password)) {
				t.Errorf("verify(...): want reason %s and no password, got %s with message %q", tc.want, v.LoginCheck.Reason, v.LoginCheck.Message)
			}
			if version := connect.Version(tc.app); err == nil && tc.app.Name == "app" && v.SecretVersion != version {
				t.Errorf("verify(...): want the version %q of the Secret, got %q", version, v.SecretVersion)
			}
		})
	}
}

// TestVerifyExtensions verifies that missing extensions, and other versions and schemas, are drift.
func TestVerifyExtensions(t *testing.T) {
	s := &fakeServer{installed: map[string]postgresql.Extension{
		"same": {Name: "same", Version: "1.3", Schema: "public"}, "older": {Name: "older", Version: "1.2", Schema: "public"},
		"moved": {Name: "moved", Version: "1.3", Schema: "other"}, "not in the spec": {Name: "not in the spec"},
	}, available: map[string]postgresql.AvailableExtension{
		"older": {Name: "older", Versions: []string{"1.2", "1.3"}}, "moved": {Name: "moved"}, "missing": {Name: "missing"},
		"outdated": {Name: "outdated", Versions: []string{"1.2"}},
	}}
	v := &role.Verification{}
	mg := newDatabase(withExtensions([]v1alpha1.Extension{
		{Name: "same", Version: ptr.To("1.3"), Schema: "public"}, {Name: "older", Version: ptr.To("1.3")}, {Name: "moved", Schema: "public"},
		{Name: "missing"}, {Name: "outdated", Version: ptr.To("1.3")},
	}...))
	if err := newExternal(t, s).verify(t.Context(), mg, newFacts(func(f *facts) { f.Credential.Missing = errBoom }), v); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"extension older", "extension moved", "extension missing"}, v.Drift); diff != "" {
		t.Errorf("drift: -want, +got:\n%s", diff)
	}
	if v.Unavailable == nil || !strings.Contains(v.Unavailable.Error(), `version "1.3" of extension "outdated"`) {
		t.Errorf("want an error for the version that is not offered, got %v", v.Unavailable)
	}
	var installed []string
	for _, x := range v.Extensions {
		installed = append(installed, x.Name)
	}
	if diff := cmp.Diff([]string{"same", "older", "moved"}, installed); diff != "" {
		t.Errorf("installed: -want, +got:\n%s", diff)
	}
}

// verifyAll runs the verification of Observe.
func (e *external) verifyAll(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) (*role.Verification, error) {
	return e.Verify(ctx, mg, &f.Facts, func(v *role.Verification) error { return e.verify(ctx, mg, f, v) })
}
