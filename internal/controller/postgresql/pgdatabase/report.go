package pgdatabase

import (
	"cmp"
	"strconv"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// reportFacts writes the facts into the status.
func (e *external) reportFacts(mg *v1alpha1.PGDatabase, f *facts) {
	mg.Status.AtProvider.Consumer = f.consumer
	mg.Status.AtProvider.DeletionPolicy = mg.Spec.ForProvider.DeletionPolicy
	if f.server != nil {
		e.reportServer(mg, f.server)
	}
	if o := &mg.Status.AtProvider; o.Login == "" && f.reservation.Second != "" && f.blocked == nil {
		o.Login = lastLogin(f.reservation.Names, f.server)
	}
}

func (e *external) reportServer(mg *v1alpha1.PGDatabase, f *postgresql.Facts) {
	o := &mg.Status.AtProvider
	o.ServerVersion, o.ServerIdentity = group.VersionString(f.Server.Version), f.Server.Identity
	o.Owner, o.Encoding, o.Locale = "", "", ""
	if d := f.Database; d != nil {
		o.Owner, o.Encoding, o.Locale = d.Owner, d.Encoding, d.Collate
		// The OID stays if the database is lost, and shows that this object had one. The database of
		// another owner must not set it.
		if r := f.DatabaseRecord; r != nil && r.Owner.Holder == string(mg.GetUID()) || onlyObserves(mg) {
			o.DatabaseOID = int64(d.OID)
		}
	}
	o.Registry = v1alpha1.RegistryObservation{}
	if r := f.DatabaseRecord; r != nil {
		o.Registry.RecordedOwner = commonv1alpha1.RecordedOwner{
			Namespace: r.Owner.Namespace, Name: r.Owner.Name, UID: r.Owner.UID, OtherCluster: r.Owner.ControlPlane != e.controlPlane,
		}
		o.Registry.Retained = r.State == postgresql.StateRetained
	}
}

// reportPlan writes the conditions, and the result of a verification.
func (e *external) reportPlan(mg *v1alpha1.PGDatabase, f *facts, p *plan) {
	if v := f.verification; v != nil && !v.passwordRejected {
		o := &mg.Status.AtProvider
		o.Extensions = v.installed
		// Without a source of the password, the last version that logged in stays.
		changed := v.credentialVersion != "" && o.CredentialVersion.ID != v.credentialVersion
		if changed {
			o.CredentialVersion = v1alpha1.CredentialVersion{ID: v.credentialVersion, KV: f.credential.KV}
		}
		if v.credentialVersion != "" {
			o.Login = f.login().Role
		}
		// The clock of the server can have been wrong. A time in the future would extend the
		// overlap.
		now := metav1.NewTime(f.server.Time).Rfc3339Copy()
		if v.login == v1alpha1.ReasonPassed && (changed || o.LoginVerifiedTime == nil || now.Before(o.LoginVerifiedTime) || !isTrue(mg, v1alpha1.TypeLoginVerified)) {
			o.LoginVerifiedTime = &now
		}
		if v.login == v1alpha1.ReasonPassed {
			o.LoginVerifiedSecret = v.secret
		}
	}
	setup.Mark(mg, p.conditions...)
	for _, c := range p.warnings {
		setup.Report(mg, e.recorder, c)
	}
	if f.credential != nil && f.credential.ready() {
		mg.Status.AtProvider.PreviousLogin = previousLogin(mg, f)
	}
}

// fail returns the error with its reason. The next reconcile verifies everything again, unless the
// server was only busy.
func (e *external) fail(mg *v1alpha1.PGDatabase, err error) error {
	r := group.ReasonOf(err)
	if !postgresql.IsOutOfResources(err) {
		e.cache.forget(mg.GetUID())
	}
	if meta.WasDeleted(mg) && r == v1alpha1.ReasonInstanceUnreachable {
		setup.Mark(mg, setup.Condition(v1alpha1.TypeDatabaseReady, corev1.ConditionUnknown, v1alpha1.ReasonDegraded, err.Error()))
	}
	return connect.WithReason(err, r)
}

// failStep also sets the condition of the step that failed.
func (e *external) failStep(mg *v1alpha1.PGDatabase, t xpv2.ConditionType, err error) error {
	setup.Mark(mg, pending(mg)...)
	failure := e.fail(mg, err)
	r := group.ReasonOf(failure)
	if meta.WasDeleted(mg) && r == v1alpha1.ReasonInstanceUnreachable {
		r = v1alpha1.ReasonDegraded
	}
	setup.Mark(mg, failed(t, r, err.Error()))
	return failure
}

func (e *external) connectionDetails(mg *v1alpha1.PGDatabase) managed.ConnectionDetails {
	return e.ConnectionDetails(mg.Status.AtProvider.Consumer, cmp.Or(mg.Status.AtProvider.Login, e.names.Role))
}

// ConnectionDetails returns the connection details without the password, which OpenBao delivers.
func (l *Login) ConnectionDetails(c v1alpha1.ConsumerObservation, username string) managed.ConnectionDetails {
	return managed.ConnectionDetails{
		xpv2.CredentialsSecretEndpointKey: []byte(c.Host),
		xpv2.CredentialsSecretPortKey:     []byte(strconv.Itoa(int(c.Port))),
		xpv2.CredentialsSecretUserKey:     []byte(username),
		"database":                        []byte(l.names.Database),
	}
}
