package pgdatabase

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/jackc/pgerrcode"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

var (
	errBoom     = errors.New("boom")
	rejected    = &postgresql.Error{Code: pgerrcode.InvalidPassword, Message: "password authentication failed"}
	unreachable = &postgresql.Error{Code: pgerrcode.CannotConnectNow, Message: "the database system is starting up"}

	// self is the owner in the registry rows of a PGDatabase without a composite.
	self = postgresql.Owner{ControlPlane: "here", UID: "uid", Namespace: "shop", Name: "orders", Holder: "uid"}

	past = metav1.NewTime(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
)

// password is the password in the Secret login. No error may contain it.
const password = "s3ntinel"

// changes are what has happened on a fakeServer.
type changes struct {
	Reserved, RoleApplied, PasswordSet, DatabaseApplied bool
	// Proven is the recorded version of the password. Revoked is the role that lost its login.
	Proven, Revoked string

	Retained, SessionsEnded, DatabaseDropped, RoleDropped bool
}

// A fakeServer returns fixed facts. Like a real server, it refuses changes in an impossible order.
type fakeServer struct {
	facts *postgresql.Facts
	// accepts has the passwords that log in.
	accepts   map[string]bool
	installed map[string]postgresql.Extension
	available map[string]postgresql.AvailableExtension
	results   []postgresql.ExtensionResult
	// databases are the registered databases of the object.
	databases []string
	sessions  map[string]int
	kept      *postgresql.KeptRole

	observeErr, copyErr, loginErr, registryErr, roleErr, databaseErr error

	changes changes
	logins  int
}

// change sets done, unless the change is not possible yet or has an error.
func change(done *bool, possible bool, err error) error {
	if !possible {
		return errors.New("an earlier step is missing")
	}
	*done = err == nil
	return err
}

func (s *fakeServer) Observe(context.Context, postgresql.Names) (*postgresql.Facts, error) {
	return s.facts, s.observeErr
}

func (s *fakeServer) DatabasesOf(_ context.Context, controlPlane, holder string) ([]string, error) {
	if controlPlane != "here" || holder != "uid" {
		return nil, errBoom
	}
	return s.databases, s.observeErr
}

func (s *fakeServer) Sessions(_ context.Context, database string) (int, error) {
	return s.sessions[database], nil
}

func (s *fakeServer) CheckImport(context.Context, string, string) (*postgresql.ImportCheck, error) {
	return &postgresql.ImportCheck{}, nil
}

func (s *fakeServer) CheckQuota(context.Context, postgresql.Reservation) error { return nil }
func (s *fakeServer) CheckCopy(context.Context) error                          { return s.copyErr }

func (s *fakeServer) LogIn(_ context.Context, user postgresql.Credential, _ string) error {
	s.logins++
	if s.loginErr == nil && !s.accepts[user.Password] {
		return rejected
	}
	return s.loginErr
}

func (s *fakeServer) Inspect(ctx context.Context, user postgresql.Credential, n postgresql.Names, _ postgresql.ContentSpec) (_ postgresql.Content, err error) {
	if user.Password != "" {
		err = s.LogIn(ctx, user, n.Database)
	}
	return postgresql.Content{Extensions: s.installed}, err
}

func (s *fakeServer) CheckEndpoint(context.Context, postgresql.Credential, string) error { return nil }

func (s *fakeServer) CheckDatabase(context.Context, string, postgresql.DatabaseSpec) error {
	return nil
}

func (s *fakeServer) ObserveOptions(context.Context, string, postgresql.Options) (*postgresql.OptionFacts, error) {
	return &postgresql.OptionFacts{}, nil
}

func (s *fakeServer) EnsureOptions(context.Context, postgresql.Reservation, postgresql.Options) error {
	return nil
}

func (s *fakeServer) AvailableExtensions(context.Context, []postgresql.ExtensionSpec) (map[string]postgresql.AvailableExtension, error) {
	return s.available, nil
}

func (s *fakeServer) Reserve(context.Context, postgresql.Reservation) (*postgresql.Facts, error) {
	return s.facts, change(&s.changes.Reserved, true, s.registryErr)
}

func (s *fakeServer) EnsureRole(_ context.Context, _ postgresql.Reservation, r postgresql.RoleSpec) error {
	if r.Password != "" {
		s.accepts, s.changes.PasswordSet = map[string]bool{r.Password: true}, true
		if s.facts.Role == nil {
			s.facts.Role = newServerFacts().Role
		}
	}
	return change(&s.changes.RoleApplied, s.changes.Reserved && s.facts.Role != nil, s.roleErr)
}

func (s *fakeServer) EnsureSecondLogin(ctx context.Context, r postgresql.Reservation, spec postgresql.RoleSpec) error {
	return s.EnsureRole(ctx, r, spec)
}

func (s *fakeServer) EnsureDatabase(context.Context, postgresql.Reservation, postgresql.DatabaseSpec) error {
	return change(&s.changes.DatabaseApplied, s.changes.RoleApplied, s.databaseErr)
}

func (s *fakeServer) EnsureContent(ctx context.Context, r postgresql.Reservation, password string, _ postgresql.ContentSpec) (postgresql.ContentResult, error) {
	err := s.LogIn(ctx, postgresql.Credential{Password: password}, r.Database)
	return postgresql.ContentResult{Extensions: s.results}, change(new(bool), s.changes.DatabaseApplied, err)
}

func (s *fakeServer) RecordCredential(_ context.Context, _ postgresql.Reservation, version string, _ int64) error {
	s.changes.Proven = version
	return nil
}

func (s *fakeServer) RevokePredecessor(context.Context, postgresql.Reservation, *postgresql.Facts) ([]string, error) {
	return nil, nil
}

func (s *fakeServer) SessionsOf(context.Context, string, int) ([]postgresql.SessionGroup, error) {
	return nil, nil
}

func (s *fakeServer) RecordLeak(context.Context, postgresql.Reservation, time.Time) error { return nil }

func (s *fakeServer) Expire(context.Context, postgresql.Reservation, time.Time, time.Time) error {
	return nil
}

func (s *fakeServer) Revoke(_ context.Context, r postgresql.Reservation) error {
	s.changes.Revoked = r.Role
	return nil
}

func (s *fakeServer) Retain(context.Context, postgresql.Reservation) error {
	return change(&s.changes.Retained, true, s.registryErr)
}

func (s *fakeServer) DropDatabase(_ context.Context, _ postgresql.Reservation, terminate bool) error {
	s.changes.SessionsEnded = terminate
	return change(&s.changes.DatabaseDropped, true, s.databaseErr)
}

func (s *fakeServer) DropRole(context.Context, postgresql.Reservation) (*postgresql.KeptRole, error) {
	return s.kept, change(&s.changes.RoleDropped, s.changes.DatabaseDropped, s.roleErr)
}

// newServerFacts returns the facts of a database that matches the spec.
func newServerFacts(mods ...func(*postgresql.Facts)) *postgresql.Facts {
	f := &postgresql.Facts{
		Server:          postgresql.ServerFacts{Version: 170002, Identity: "system"},
		Time:            time.Now(),
		Role:            &postgresql.RoleFacts{OID: 10, Login: true, Inherit: true, ConnectionLimit: -1},
		Database:        &postgresql.DatabaseFacts{OID: 20, OwnerOID: 10, AllowConnections: true, ConnectionLimit: -1, Encoding: "UTF8", Collate: "C"},
		RoleRow:         &postgresql.RegistryRow{State: postgresql.StateCreated, OID: 10, ServerIdentity: "system", Owner: self},
		DatabaseRow:     &postgresql.RegistryRow{State: postgresql.StateCreated, OID: 20, ServerIdentity: "system", Owner: self},
		ManagerIsMember: true,
	}
	for _, m := range mods {
		m(f)
	}
	return f
}

// empty removes the role, the database and their registry rows.
func empty(f *postgresql.Facts) { *f = postgresql.Facts{Server: f.Server} }

// verified records a version of the password.
func verified(version string) func(*postgresql.Facts) {
	return func(f *postgresql.Facts) { f.RoleRow.CredentialVersion = version }
}

// newDatabase returns a PGDatabase without a composite, with the password in the Secret login.
func newDatabase(mods ...func(*v1alpha1.PGDatabase)) *v1alpha1.PGDatabase {
	db := &v1alpha1.PGDatabase{ObjectMeta: metav1.ObjectMeta{
		Namespace: "shop", Name: "orders", UID: "uid", Generation: 2, Annotations: map[string]string{meta.AnnotationKeyExternalName: "orders"},
	}}
	db.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionAll}
	db.Spec.ForProvider.Owner = v1alpha1.Owner{Name: "shop"}
	db.Spec.ForProvider.Owner.PasswordFrom.SecretKeyRef = &commonv1alpha1.LocalSecretKeySelector{Name: "login", Key: "password"}
	for _, m := range mods {
		m(db)
	}
	return db
}

func onlyObserve(db *v1alpha1.PGDatabase) {
	db.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionObserve}
}

func withLoginCheck(secret string) func(*v1alpha1.PGDatabase) {
	return func(db *v1alpha1.PGDatabase) {
		db.Spec.ForProvider.LoginCheck = &v1alpha1.LoginCheck{}
		db.Spec.ForProvider.LoginCheck.SecretRef.Name = secret
		db.Spec.ForProvider.LoginCheck.SecretRef.CredentialKeys = v1alpha1.CredentialKeys{UsernameKey: "username", PasswordKey: "password"}
	}
}

func withExtensions(x ...v1alpha1.Extension) func(*v1alpha1.PGDatabase) {
	return func(db *v1alpha1.PGDatabase) { db.Spec.ForProvider.Extensions = x }
}

func newSecret(name, user, pass string) *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, UID: "secret"},
		Data:       map[string][]byte{"username": []byte(user), "password": []byte(pass)},
	}
}

// A recorder records the reasons of events.
type recorder struct{ events []event.Reason }

func (r *recorder) Event(_ runtime.Object, e event.Event)    { r.events = append(r.events, e.Reason) }
func (r *recorder) WithAnnotations(...string) event.Recorder { return r }

// newExternal returns an external client for the database orders with the role shop.
func newExternal(t *testing.T, s *fakeServer, objects ...client.Object) *external {
	t.Helper()
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{v1alpha1.AddToScheme, openbaov1alpha1.AddToScheme, corev1.AddToScheme} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	kube := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).Build()
	secrets := connect.NewSecrets(kube, kube)
	pc := &v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{UID: "config", Generation: 1}}
	o := setup.Options{Secrets: secrets, Postgres: connect.NewPostgres(kube, secrets, nil), ControlPlane: "here", VerifyInterval: time.Hour}
	offered := []v1alpha1.Template{{Name: "busy", Database: "busy"}, {Name: "idle", Database: "idle"}}
	c := &role.Connector{Options: o, Kube: kube, Live: kube, Owners: owner.NewResolver(kube), Recorder: &recorder{}}
	cfg := &connect.PostgresConfig{Object: pc, Server: v1alpha1.ServerSpec{Host: "db.example", Port: 5432, SSLMode: "verify-full", Templates: offered}}
	return &external{
		Client: c.NewClient(cfg, s, postgresql.Names{Database: "orders", Role: "shop"}), instance: s,
		disableUnlisted: func(context.Context) error { return nil },
	}
}

// controlled sets a composite with the uid tenant as the controller.
func controlled(db *v1alpha1.PGDatabase) {
	db.OwnerReferences = []metav1.OwnerReference{{APIVersion: "example.org/v1", Kind: "Tenant", Name: "orders", UID: "tenant", Controller: ptr.To(true)}}
}

// deleted returns a PGDatabase that is being deleted.
func deleted(p commonv1alpha1.DeletionPolicy, mods ...func(*v1alpha1.PGDatabase)) *v1alpha1.PGDatabase {
	return newDatabase(append(mods, func(db *v1alpha1.PGDatabase) {
		db.DeletionTimestamp = &past
		db.Spec.ForProvider.DeletionPolicy = p
	})...)
}

// loginCheck returns LoginVerified with a reason.
func loginCheck(r xpv2.ConditionReason) xpv2.Condition {
	if r == v1alpha1.ReasonPassed {
		return role.Passed(v1alpha1.TypeLoginVerified)
	}
	return role.Failed(v1alpha1.TypeLoginVerified, r, "")
}

// newCredential returns a credential of the role shop.
func newCredential(version, password string) *role.Credential {
	return &role.Credential{
		Version: v1alpha1.CredentialVersion{ID: version}, Login: "shop",
		Get: func(context.Context) ([]string, error) { return []string{password}, nil },
	}
}
