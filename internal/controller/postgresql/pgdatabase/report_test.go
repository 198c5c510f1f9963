package pgdatabase

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
)

// TestReportFacts verifies that the status has the current facts and the last known OID, and that
// the connection details have no password.
func TestReportFacts(t *testing.T) {
	e, mg := newExternal(t, &fakeServer{}), newDatabase()
	mg.Spec.ForProvider.DeletionPolicy = "Delete"
	consumer := v1alpha1.ConsumerObservation{Host: "db.example", Port: 5432}
	e.consumer, e.usage = consumer, &v1alpha1.UsageObservation{Size: "200Mi"}
	e.reportFacts(mg, &facts{Facts: role.Facts{Server: newServerFacts(func(f *postgresql.Facts) {
		f.Database.Owner = "shop"
		f.DatabaseRow.State = postgresql.StateRetained
	})}})
	want := v1alpha1.PGDatabaseObservation{
		DatabaseOID: 20, Owner: "shop", Encoding: "UTF8", Locale: "C", ServerVersion: "17.2", ServerIdentity: "system",
		Registry: v1alpha1.RegistryObservation{RecordedOwner: commonv1alpha1.RecordedOwner{Namespace: "shop", Name: "orders", UID: "uid"}, Retained: true},
		Consumer: consumer, Usage: e.usage, DeletionPolicy: "Delete",
	}
	if diff := cmp.Diff(want, mg.Status.AtProvider); diff != "" {
		t.Errorf("status of a database: -want, +got:\n%s", diff)
	}
	e.reportFacts(mg, &facts{Facts: role.Facts{Server: newServerFacts(empty)}})
	want = v1alpha1.PGDatabaseObservation{
		DatabaseOID: 20, ServerVersion: "17.2", ServerIdentity: "system", Consumer: consumer, Usage: e.usage, DeletionPolicy: "Delete",
	}
	if diff := cmp.Diff(want, mg.Status.AtProvider); diff != "" {
		t.Errorf("status of a missing database: -want, +got:\n%s", diff)
	}

	// Clusters can share a server, and have objects with the same name.
	e.reportFacts(mg, &facts{Facts: role.Facts{Server: newServerFacts(func(f *postgresql.Facts) {
		f.DatabaseRow.Owner.ControlPlane = "there"
	})}})
	if got := mg.Status.AtProvider.Registry.RecordedOwner; !got.OtherCluster {
		t.Errorf("owner in another cluster: got %v", got)
	}

	details := map[string]string{}
	for k, v := range e.connectionDetails(mg) {
		details[k] = string(v)
	}
	if diff := cmp.Diff(map[string]string{"endpoint": "db.example", "port": "5432", "username": "shop", "database": "orders"}, details); diff != "" {
		t.Errorf("connectionDetails(...): -want, +got:\n%s", diff)
	}
}

// TestLoginVerifiedTime verifies that the time changes only with a new password, or after a login
// that was rejected, and that the status has the version of the Secret that logged in.
func TestLoginVerifiedTime(t *testing.T) {
	e, mg := newExternal(t, &fakeServer{}), newDatabase(withLoginCheck("app"))
	o := &mg.Status.AtProvider
	const passed, rejected = v1alpha1.ReasonPassed, v1alpha1.ReasonLoginRejected
	for _, step := range []struct {
		name         string
		verification role.Verification
		version      string
		changes      bool
		secret       string
	}{
		{"first login", role.Verification{LoginCheck: loginCheck(passed), SecretVersion: "a/1"}, "1", true, "a/1"},
		{"no change", role.Verification{LoginCheck: loginCheck(passed), SecretVersion: "a/1"}, "1", false, "a/1"},
		{"new password", role.Verification{LoginCheck: loginCheck(passed), SecretVersion: "a/2"}, "2", true, "a/2"},
		{"login rejected", role.Verification{LoginCheck: loginCheck(rejected), SecretVersion: "a/3"}, "2", false, "a/2"},
		{"login accepted again", role.Verification{LoginCheck: loginCheck(passed), SecretVersion: "a/4"}, "2", true, "a/4"},
	} {
		f := newFacts(func(f *facts) {
			f.Verification, f.Credential = &step.verification, newCredential(step.version, password)
			verified(step.version)(f.Server)
		})
		e.reportPlan(mg, f, decide(mg, f, e.Config))
		if changed := o.LoginVerifiedTime != nil && !o.LoginVerifiedTime.Equal(&past); changed != step.changes || o.CredentialVersion.ID != step.version ||
			o.LoginVerifiedSecret != step.secret {
			t.Errorf("%s: want a new time: %t, got %s with version %s and Secret %s", step.name, step.changes, o.LoginVerifiedTime, o.CredentialVersion.ID,
				o.LoginVerifiedSecret)
		}
		o.LoginVerifiedTime = past.DeepCopy()
	}
	f := newFacts(func(f *facts) {
		f.Credential, f.Verification.LoginCheck = &role.Credential{Missing: errBoom}, loginCheck(passed)
	})
	e.reportPlan(mg, f, decide(mg, f, e.Config))
	if o.CredentialVersion.ID != "2" || !o.LoginVerifiedTime.Equal(&past) {
		t.Errorf("without a source of the password: want no change, got version %s at %s", o.CredentialVersion.ID, o.LoginVerifiedTime)
	}
}
