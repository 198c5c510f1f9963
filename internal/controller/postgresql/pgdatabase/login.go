package pgdatabase

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/baosecret"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Logins creates the Login of a PGLogin.
type Logins struct{ connector *connector }

// NewLogins returns a Logins.
func NewLogins(mgr ctrl.Manager, o setup.Options) *Logins { return &Logins{newConnector(mgr, o, nil)} }

// A Login has, for one reconcile, what the owner role of a PGDatabase and the role of a PGLogin have in
// common: the owner in the registry, the source of the password, and the Secret of the login check.
type Login struct {
	*connector

	cfg      *connect.PostgresConfig
	instance server
	names    postgresql.Names
}

// Login returns the Login of a PGLogin.
func (l *Logins) Login(cfg *connect.PostgresConfig, i *postgresql.Instance, n postgresql.Names) *Login {
	return &Login{connector: l.connector, cfg: cfg, instance: i, names: n}
}

// OwnerOf returns the current credential of a database, which can be that of the second login of the
// owner. The error can have the reason CredentialNotReady.
func (l *Logins) OwnerOf(ctx context.Context, db *v1alpha1.PGDatabase) (postgresql.Credential, error) {
	owner := db.Spec.ForProvider.Owner
	names := postgresql.Names{Role: owner.Name}
	if owner.SecondLogin != nil {
		names.Second = owner.SecondLogin.Name
	}
	c, err := l.Login(nil, nil, names).Credential(ctx, db.GetNamespace(), owner.PasswordFrom, owner.SecondLogin, &postgresql.Facts{})
	if err != nil {
		return postgresql.Credential{}, err
	}
	password, err := c.Read(ctx)
	return postgresql.Credential{Username: cmp.Or(c.login, owner.Name), Password: password}, err
}

// Reservation returns the owner of a managed resource of the given kind, and what an administrator
// allows the owner.
func (l *Login) Reservation(ctx context.Context, mg setup.Object, kind schema.GroupVersionKind, p commonv1alpha1.DeletionPolicy, server *postgresql.Facts) (postgresql.Reservation, error) {
	id, err := l.owners.Of(ctx, mg, kind)
	if err != nil {
		return postgresql.Reservation{}, err
	}
	c := postgresql.Reservation{
		Names: l.names,
		Owner: postgresql.Owner{
			ControlPlane: l.controlPlane, UID: string(id.UID), Namespace: id.Namespace, Name: id.Name, Holder: string(mg.GetUID()),
		},
		DeletionPolicy: string(p),
		MaxDatabases:   int(l.cfg.Limits.DatabasesPerNamespace),
	}
	for _, a := range l.cfg.Server.Adoptions {
		c.Consents.Adoptions = append(c.Consents.Adoptions, postgresql.Adoption{Database: a.Database, From: a.From, To: a.To, Recreate: a.Recreate})
	}
	for _, o := range l.cfg.Server.ControlPlanes {
		c.Consents.ControlPlanes = append(c.Consents.ControlPlanes, o.From)
	}
	if l.cfg.Server.AdoptRetained && server.Retained() && id.Namespace != "" {
		c.Consents.RetainedSince, err = connect.RetainedSince(ctx, l.live, id.Namespace)
	}
	return c, err
}

// A Credential is the source of a role's password.
type Credential struct {
	// Version changes with the password. It is empty if there is no password.
	Version string
	// KV is the version of the KV secret, if the source is a BaoSecret.
	KV commonv1alpha1.KVVersion
	// Message says what is missing if there is no password.
	Message string
	// login is the role that the password is for. It is only set if there is a second login.
	login string
	// get returns the password and, if there is a second login, the user name of the same version.
	get func(context.Context) ([]string, error)
	// latest returns the current version of a source. It is nil if get fails for an earlier
	// version.
	latest func(context.Context) (string, error)
	// values are the result of get during this reconcile.
	values []string
}

func (c *Credential) ready() bool { return c.Version != "" }

// Read returns the password. An empty or blank one is an error, so that no role gets it.
func (c *Credential) Read(ctx context.Context) (string, error) {
	if !c.ready() {
		return "", connect.WithReason(errors.New(c.Message), v1alpha1.ReasonCredentialNotReady)
	}
	if c.values != nil {
		return c.values[0], nil
	}
	v, err := c.get(ctx)
	if err == nil && strings.TrimSpace(v[0]) == "" {
		err = connect.WithReason(errors.New("the password is empty or blank: the role keeps its current password"), v1alpha1.ReasonCredentialNotReady)
	}
	if err != nil {
		return "", err
	}
	c.values = v
	return v[0], nil
}

var errPasswordChanged = connect.WithReason(errors.New("the password has just changed: retrying"), v1alpha1.ReasonCredentialNotReady)

// ReadCurrent is like Read, for a password that replaces another one or ends its login. It fails if
// the version in the cache is not the current one, for example shortly after a start. Otherwise, an
// earlier password could replace the one that applications use.
func (c *Credential) ReadCurrent(ctx context.Context) (string, error) {
	if c.latest != nil {
		version, err := c.latest(ctx)
		if err == nil && version != c.Version {
			err = errPasswordChanged
		}
		if err != nil {
			return "", err
		}
	}
	return c.Read(ctx)
}

// Credential returns the source of the password. A missing source is not an error.
func (l *Login) Credential(ctx context.Context, namespace string, from v1alpha1.PasswordSource, second *v1alpha1.SecondLogin, server *postgresql.Facts) (*Credential, error) {
	source, ref := l.baoCredential, from.BaoSecretRef
	if from.SecretKeyRef != nil {
		source, ref = l.secretCredential, from.SecretKeyRef
	}
	keys := []string{ref.Key}
	if second != nil {
		keys = append(keys, second.UsernameKey)
	}
	c, err := source(ctx, types.NamespacedName{Namespace: namespace, Name: ref.Name}, keys...)
	switch {
	case err != nil || !c.ready():
		return c, err
	case hasVersion(server, c.Version):
		c.login = l.names.Role
		return c, nil
	case hasVersion(server.Second, c.Version):
		c.login = l.names.Second
		return c, nil
	case second == nil && from.SecretKeyRef == nil:
		return c, nil
	}

	_, err = c.Read(ctx)
	if from.SecretKeyRef != nil && connect.ReasonOf(err, "") == v1alpha1.ReasonCredentialNotReady {
		// A Secret without a password is not ready. Its next change triggers a reconcile.
		return &Credential{Message: err.Error()}, nil
	}
	if err != nil || second == nil {
		return c, err
	}
	if c.login = c.values[1]; c.login != l.names.Role && c.login != l.names.Second {
		return &Credential{Message: fmt.Sprintf("the user name that belongs to the password must be %q or %q: the roles keep their passwords", l.names.Role, l.names.Second)}, nil
	}
	return c, nil
}

// hasVersion reports whether the role has logged in with this version of the password.
func hasVersion(f *postgresql.Facts, version string) bool {
	return f != nil && f.RoleRecord != nil && f.RoleRecord.CredentialVersion == version
}

func (l *Login) secretCredential(ctx context.Context, secret types.NamespacedName, keys ...string) (*Credential, error) {
	version, err := l.secrets.Version(ctx, secret)
	if err != nil {
		return nil, err
	}
	if version == "" {
		return &Credential{Message: fmt.Sprintf("Secret %q does not exist: create it with key %q", secret.Name, keys[0])}, nil
	}
	return &Credential{Version: "secret/" + version, get: func(ctx context.Context) ([]string, error) {
		v, current, err := l.secrets.Read(ctx, secret, keys...)
		if missing := (*connect.MissingSecretError)(nil); errors.As(err, &missing) {
			return nil, connect.WithReason(err, v1alpha1.ReasonCredentialNotReady)
		}
		if err == nil && current != version {
			// The Secret can have the password of the other login now.
			return nil, errPasswordChanged
		}
		return v, err
	}}, nil
}

func (l *Login) baoCredential(ctx context.Context, name types.NamespacedName, keys ...string) (*Credential, error) {
	s := &openbaov1alpha1.BaoSecret{}
	if err := l.kube.Get(ctx, name, s); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("cannot get BaoSecret %q: %w", name.Name, err)
	} else if kerrors.IsNotFound(err) || s.Status.AtProvider.Version == 0 || s.GetCondition(xpv2.TypeReady).Status != corev1.ConditionTrue {
		// One message for all steps of its creation avoids writes of the status.
		return &Credential{Message: fmt.Sprintf("BaoSecret %q does not exist yet or is not Ready", name.Name)}, nil
	}
	return &Credential{
		Version: recordVersion(s),
		KV:      s.Status.AtProvider.KVVersion,
		get: func(ctx context.Context) ([]string, error) {
			v, err := baosecret.Read(ctx, l.bao, s, keys...)
			if err != nil {
				return nil, connect.WithReason(err, v1alpha1.ReasonCredentialNotReady)
			}
			return v, nil
		},
		latest: func(ctx context.Context) (string, error) {
			current := &openbaov1alpha1.BaoSecret{}
			if err := l.live.Get(ctx, name, current); err != nil {
				return "", fmt.Errorf("cannot get BaoSecret %q: %w", name.Name, err)
			}
			return recordVersion(current), nil
		},
	}, nil
}

func recordVersion(s *openbaov1alpha1.BaoSecret) string {
	v := s.Status.AtProvider.KVVersion
	return fmt.Sprintf("openbao/%s/%d/%d", s.GetUID(), cmp.Or(v.CreatedTime, &metav1.Time{}).Unix(), v.Version)
}

// VerifySecret logs in with the Secret of a login check, unless it has the password that was verified
// before. It returns the reason and the message of LoginVerified. The verified credential is empty if
// there is none.
func (l *Login) VerifySecret(ctx context.Context, namespace string, ref v1alpha1.LoginSecret, verified postgresql.Credential) (xpv2.ConditionReason, string, error) {
	v, _, err := l.secrets.Read(ctx, types.NamespacedName{Namespace: namespace, Name: ref.Name}, ref.UsernameKey, ref.PasswordKey)
	if missing := (*connect.MissingSecretError)(nil); errors.As(err, &missing) {
		return v1alpha1.ReasonSecretNotReady, err.Error(), nil
	}
	if err != nil {
		return "", "", err
	}
	if v[0] != l.names.Role && (l.names.Second == "" || v[0] != l.names.Second) {
		return v1alpha1.ReasonLoginRejected, fmt.Sprintf("the user name in the Secret is not %q", l.names.Role), nil
	}
	if verified.Username != "" && v[0] != verified.Username {
		return v1alpha1.ReasonPending, "the Secret still has the previous credential, which works", nil
	}
	if verified.Password == "" || v[1] != verified.Password {
		err := l.instance.CheckLogin(ctx, v[0], v[1], l.names.Database)
		if postgresql.IsLoginRejected(err) {
			return v1alpha1.ReasonLoginRejected, err.Error(), nil
		}
		if err != nil {
			return "", "", err
		}
	}
	return v1alpha1.ReasonPassed, "", nil
}

// A SecretUser is a PGDatabase or PGLogin with the Secret of its login check.
type SecretUser struct {
	client.Object

	check *v1alpha1.LoginCheck
	// verified is when the object first logged in with the Secret.
	verified *metav1.Time
}

// UserOfDatabase returns the SecretUser of a PGDatabase.
func UserOfDatabase(o *v1alpha1.PGDatabase) SecretUser {
	return SecretUser{o, o.Spec.ForProvider.LoginCheck, o.Status.AtProvider.LoginVerifiedTime}
}

// UserOfLogin returns the SecretUser of a PGLogin.
func UserOfLogin(o *v1alpha1.PGLogin) SecretUser {
	return SecretUser{o, o.Spec.ForProvider.LoginCheck, o.Status.AtProvider.LoginVerifiedTime}
}

// CheckSecretOwner returns a conflict if the Secret of the login check belongs to another
// composite. External Secrets would overwrite a Secret without a controller. A PGDatabase without a
// composite can check any Secret of its namespace.
func (l *Login) CheckSecretOwner(ctx context.Context, u SecretUser) error {
	composite := metav1.GetControllerOf(u)
	if composite == nil || u.check == nil {
		return nil
	}
	s, err := l.secrets.Metadata(ctx, types.NamespacedName{Namespace: u.GetNamespace(), Name: u.check.SecretRef.Name})
	if err != nil {
		return err
	}
	if s == nil {
		return l.checkSecretUsers(ctx, u, composite)
	}
	if l.cache.secret(u.GetUID()) == s.GetUID() {
		return nil
	}
	delivered, err := l.deliveredFor(ctx, s, composite)
	if err != nil {
		return err
	}
	if !delivered {
		err := fmt.Errorf("Secret %q exists and was not delivered for this composite: choose another name", s.GetName()) // Secret is a kind's name.
		return connect.WithReason(err, v1alpha1.ReasonConflict)
	}
	l.cache.setSecret(u.GetUID(), s.GetUID())
	return nil
}

// deliveredFor reports whether an ExternalSecret of the composite controls the Secret.
func (l *Login) deliveredFor(ctx context.Context, s *metav1.PartialObjectMetadata, composite *metav1.OwnerReference) (bool, error) {
	ref := metav1.GetControllerOf(s)
	if ref == nil || ref.Kind != "ExternalSecret" {
		return false, nil
	}
	gvk := schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind)
	if gvk.Group != "external-secrets.io" {
		return false, nil
	}
	es := &metav1.PartialObjectMetadata{}
	es.SetGroupVersionKind(gvk)
	if err := l.live.Get(ctx, types.NamespacedName{Namespace: s.GetNamespace(), Name: ref.Name}, es); err != nil {
		if kerrors.IsNotFound(err) {
			return false, nil
		}
		return false, fmt.Errorf("cannot get ExternalSecret %q: %w", ref.Name, err)
	}
	controller := metav1.GetControllerOf(es)
	return es.GetUID() == ref.UID && controller != nil && controller.UID == composite.UID, nil
}

// checkSecretUsers returns a conflict if a missing Secret belongs to another composite. A user may
// have deleted only the Secret, and its applications must not get the login of another database.
func (l *Login) checkSecretUsers(ctx context.Context, u SecretUser, composite *metav1.OwnerReference) error {
	secret := u.check.SecretRef.Name
	databases, logins := &v1alpha1.PGDatabaseList{}, &v1alpha1.PGLoginList{}
	if err := l.kube.List(ctx, databases, client.InNamespace(u.GetNamespace()), client.MatchingFields{index.PGDatabaseBySecret: secret}); err != nil {
		return fmt.Errorf("cannot list PGDatabases: %w", err)
	}
	if err := l.kube.List(ctx, logins, client.InNamespace(u.GetNamespace()), client.MatchingFields{index.PGLoginBySecret: secret}); err != nil {
		return fmt.Errorf("cannot list PGLogins: %w", err)
	}
	var users []SecretUser
	for i := range databases.Items {
		users = append(users, UserOfDatabase(&databases.Items[i]))
	}
	for i := range logins.Items {
		users = append(users, UserOfLogin(&logins.Items[i]))
	}
	for _, o := range users {
		controller := metav1.GetControllerOf(o)
		if o.check == nil || o.check.SecretRef.Name != secret || controller == nil || controller.UID == composite.UID || meta.WasDeleted(o) || !o.precedes(u) {
			continue
		}
		err := fmt.Errorf("Secret %q will be delivered for %q, which used the name first: choose another name", secret, owner.KnownAs(o)) // Secret is a kind's name.
		return connect.WithReason(err, v1alpha1.ReasonConflict)
	}
	return nil
}

// precedes reports whether a Secret that both objects name belongs to u: the one that has logged in
// with it, else the older one.
func (u SecretUser) precedes(o SecretUser) bool {
	if used := u.verified != nil; used != (o.verified != nil) {
		return used
	}
	if a, b := u.GetCreationTimestamp(), o.GetCreationTimestamp(); !a.Equal(&b) {
		return a.Before(&b)
	}
	return u.GetUID() < o.GetUID()
}

// Explain adds the next step to the error of a conflict. It returns other errors unchanged.
func (l *Login) Explain(ctx context.Context, mg setup.Object, c postgresql.Reservation, err error) error {
	var conflict *postgresql.ConflictError
	if !errors.As(err, &conflict) {
		return err
	}
	return connect.WithReason(errors.New(conflict.Error()+l.nextStep(ctx, mg, c, conflict)), v1alpha1.ReasonConflict)
}

func (l *Login) nextStep(ctx context.Context, mg setup.Object, c postgresql.Reservation, conflict *postgresql.ConflictError) string {
	const otherName = ": choose another name"
	if conflict.Name == c.Second && conflict.Kind == postgresql.KindRole && conflict.Decision.Verdict == postgresql.NotRegistered {
		return ". It has the name of the second login: ask an administrator to rename the role"
	}
	d, to := conflict.Decision, c.Owner.Namespace+"/"+c.Owner.Name
	from := d.Recorded.UID
	switch d.Verdict {
	case postgresql.System:
		return otherName
	case postgresql.NotRegistered:
		if d.Protected {
			return " and cannot be adopted" + otherName
		}
		from = postgresql.Unregistered
	case postgresql.Foreign:
		if name := l.deletedHolder(ctx, mg, d.Recorded.Holder); name != "" {
			return fmt.Sprintf(", whose PGDatabase %q is being deleted: this object continues when that is done", name)
		}
		if d.Recorded.Namespace+"/"+d.Recorded.Name != to {
			return otherName
		}
	}

	a := v1alpha1.Adoption{Database: c.Database}
	a.From, a.To = from, to
	verb := "add"
	if slices.ContainsFunc(c.Consents.Adoptions, func(o postgresql.Adoption) bool { return o.Database == c.Database }) {
		verb = "the entry for this database does not match, replace it with"
	}
	step := fmt.Sprintf("%s %s under spec.adoptions of the %s %q of PostgreSQL", verb, connect.AdoptionEntry(a), configKind(mg), l.cfg.Object.GetName())
	if conflict.Kind == postgresql.KindDatabase && d.Verdict != postgresql.NotRegistered {
		step += l.recordStep(ctx, mg, a)
	}
	return ". Choose another name, or have an administrator hand it over: " + step
}

func configKind(mg setup.Object) string {
	if r := mg.GetProviderConfigReference(); r != nil {
		return r.Kind
	}
	return connect.KindClusterProviderConfig
}

// deletedHolder returns the name of the PGDatabase with the given uid if it is being deleted.
func (l *Login) deletedHolder(ctx context.Context, mg setup.Object, uid string) string {
	databases := &v1alpha1.PGDatabaseList{}
	if err := l.kube.List(ctx, databases, client.InNamespace(mg.GetNamespace())); err != nil {
		return "" // The message is less precise without it.
	}
	for i := range databases.Items {
		if o := &databases.Items[i]; string(o.GetUID()) == uid && meta.WasDeleted(o) {
			return o.GetName()
		}
	}
	return ""
}

// recordStep returns the adoption of the password that the previous Tenant left in OpenBao. The new
// Tenant has no BaoSecret yet that could report it. It is empty if no Tenant controls the object.
func (l *Login) recordStep(ctx context.Context, mg setup.Object, a v1alpha1.Adoption) string {
	tenant, err := owner.Composite(ctx, l.live, mg, v1alpha1.PGDatabaseGroupVersionKind)
	if err != nil || tenant == nil {
		return ""
	}
	name, _, _ := unstructured.NestedString(tenant.Object, "spec", "baoRef", "name")
	config := &openbaov1alpha1.ClusterProviderConfig{}
	if name == "" || l.kube.Get(ctx, types.NamespacedName{Name: name}, config) != nil {
		return ""
	}
	r := openbaov1alpha1.Adoption{Path: config.Spec.Mount + "/tenants/" + a.To, AdoptionTarget: a.AdoptionTarget}
	return fmt.Sprintf(", and %s under spec.adoptions of the %s %q of OpenBao", connect.AdoptionEntry(r), connect.KindClusterProviderConfig, name)
}
