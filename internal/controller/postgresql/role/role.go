// Package role manages login roles and their credentials, for the owner role of a PGDatabase and for
// the role of a PGLogin. Each can have a second login: a role with which it alternates in rotations.
// The registry is the table on the server that records the owner of each role and database.
//
// This file has the data of a reconcile, in the order of their use: the spec, a Client, the Facts that
// it reads, and the Plan that follows from them. The states of a credential are in credential.go.
package role

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// A spec has the fields that PGDatabase and PGLogin have in common.
type spec struct {
	v1alpha1.Owner

	kind           schema.GroupVersionKind
	loginCheck     *v1alpha1.LoginCheck
	deletionPolicy commonv1alpha1.DeletionPolicy
	status         *v1alpha1.CredentialObservation
}

func specOf(mg client.Object) spec {
	if db, ok := mg.(*v1alpha1.PGDatabase); ok {
		p, o := db.Spec.ForProvider, &db.Status.AtProvider
		return spec{p.Owner, v1alpha1.PGDatabaseGroupVersionKind, p.LoginCheck, p.DeletionPolicy, &o.CredentialObservation}
	}
	l := mg.(*v1alpha1.PGLogin)
	p, o := l.Spec.ForProvider, &l.Status.AtProvider
	role := v1alpha1.Owner{Name: p.Role, ConnectionLimit: p.ConnectionLimit, PasswordFrom: p.PasswordFrom, SecondLogin: p.SecondLogin}
	policy := cmp.Or(p.DeletionPolicy, commonv1alpha1.DeletionDelete)
	return spec{role, v1alpha1.PGLoginGroupVersionKind, p.LoginCheck, policy, &o.CredentialObservation}
}

// NamesOf returns the names of a PGDatabase. The database has the name in the spec, else the external
// name, else the name of the object.
func NamesOf(db *v1alpha1.PGDatabase) postgresql.Names {
	p := db.Spec.ForProvider
	n := postgresql.Names{Database: cmp.Or(ptr.Deref(p.Database, ""), meta.GetExternalName(db), db.GetName()), Role: p.Owner.Name}
	if s := p.Owner.SecondLogin; s != nil {
		n.Second = s.Name
	}
	return n
}

// A Connector has what all reconciles of one kind share.
type Connector struct {
	setup.Options

	Kube client.Client
	// Live reads without the cache.
	Live     client.Reader
	Owners   *owner.Resolver
	Recorder event.Recorder

	// Caches by the UID of the object: its last Verification, and the UID of the Secret in which
	// SecretConflict found no conflict.
	verifications, deliveredSecrets sync.Map
}

// NewConnector returns the Connector of a kind.
func NewConnector(mgr ctrl.Manager, o setup.Options, kind schema.GroupVersionKind) *Connector {
	return &Connector{
		Options: o, Kube: mgr.GetClient(), Live: mgr.GetAPIReader(), Owners: owner.NewResolver(mgr.GetAPIReader()),
		Recorder: event.NewAPIRecorder(mgr.GetEventRecorderFor(managed.ControllerName(kind.GroupKind().String()))),
	}
}

// A Server is the subset of *postgresql.Instance that this package uses.
type Server interface {
	Observe(context.Context, postgresql.Names) (*postgresql.Facts, error)
	LogIn(ctx context.Context, user postgresql.Credential, database string) error
	CheckEndpoint(ctx context.Context, user postgresql.Credential, database string) error
	CheckCopy(context.Context) error
	SessionsOf(ctx context.Context, role string, limit int) ([]postgresql.SessionGroup, error)
	EnsureRole(context.Context, postgresql.Reservation, postgresql.RoleSpec) error
	EnsureSecondLogin(context.Context, postgresql.Reservation, postgresql.RoleSpec) error
	Expire(ctx context.Context, r postgresql.Reservation, superseded, deadline time.Time) error
	Revoke(context.Context, postgresql.Reservation) error
	RecordCredential(ctx context.Context, r postgresql.Reservation, version string, kvVersion int64) error
	RecordLeak(context.Context, postgresql.Reservation, time.Time) error
	DropRole(context.Context, postgresql.Reservation) (*postgresql.KeptRole, error)
}

// A Client manages the roles of one object during one reconcile.
type Client struct {
	*Connector

	Config *connect.PostgresConfig
	Server Server
	Names  postgresql.Names

	maxVerificationAge time.Duration
}

// NewClient returns the Client for one reconcile.
func (c *Connector) NewClient(cfg *connect.PostgresConfig, server Server, names postgresql.Names) *Client {
	return &Client{Connector: c, Config: cfg, Server: server, Names: names, maxVerificationAge: cfg.VerifyInterval(c.VerifyInterval)}
}

// Disconnect does nothing, because the connections are shared.
func (c *Client) Disconnect(context.Context) error { return nil }

// Facts are what a reconcile has read about the roles of an object.
type Facts struct {
	// Server has the database, the roles, and their registry rows.
	Server *postgresql.Facts
	// Reservation is what the object wants in the registry: its names, and who owns them.
	Reservation postgresql.Reservation
	// Blocked says why nothing can change until a user or another object changes something. The other
	// facts can be incomplete then.
	Blocked    error
	Credential *Credential
	// Verification is nil until a Plan requests it.
	Verification *Verification

	// previous is nil unless the role of the previous credential has access.
	previous *previousLogin
}

// Registered reports whether a registry row is complete and matches the reservation.
func (f *Facts) Registered(row *postgresql.RegistryRow) bool {
	return row != nil && row.Owner == f.Reservation.Owner && row.State == postgresql.StateCreated && row.DeletionPolicy == f.Reservation.DeletionPolicy
}

// owns reports whether a role is registered for the object. Other roles are adopted first.
func (f *Facts) owns(server *postgresql.Facts) bool {
	return server != nil && server.RoleRow != nil && server.RoleRow.Owner == f.Reservation.Owner
}

// Reservation returns the owner of the object, and what an administrator allows that owner.
func (c *Client) Reservation(ctx context.Context, mg setup.Object, server *postgresql.Facts) (postgresql.Reservation, error) {
	id, err := c.Owners.Of(ctx, mg, specOf(mg).kind)
	if err != nil {
		return postgresql.Reservation{}, err
	}
	rules := c.Config.AdoptionRules
	if c.Config.AdoptsRetained && server.Retained() && id.Namespace != "" {
		rules.RetainedSince, err = connect.NamespaceCreationTime(ctx, c.Live, id.Namespace)
	}
	return postgresql.Reservation{
		Names: c.Names, AdoptionRules: rules, DeletionPolicy: string(specOf(mg).deletionPolicy), MaxDatabases: int(c.Config.Limits.DatabasesPerNamespace),
		Owner: postgresql.Owner{ControlPlane: c.ControlPlane, UID: string(id.UID), Namespace: id.Namespace, Name: id.Name, Holder: string(mg.GetUID())},
	}, err
}

// Role returns the reservation and the facts of the object's role, or of its second login.
func (f *Facts) Role(name string) (postgresql.Reservation, *postgresql.Facts) {
	if name != "" && name == f.Reservation.Second {
		return f.Reservation.SecondLogin(), f.Server.Second
	}
	return f.Reservation, f.Server
}

// RoleSpec returns the desired state of a role, without a password. Of two alternating roles, only
// that of the current credential gets LOGIN.
func (f *Facts) RoleSpec(mg setup.Object, name string) postgresql.RoleSpec {
	notCurrent := f.Reservation.Second != "" && name != f.Credential.Login
	s := postgresql.RoleSpec{ConnectionLimit: Limit(specOf(mg).ConnectionLimit), NeverExtendAccess: notCurrent}
	if l, ok := mg.(*v1alpha1.PGLogin); ok && l.Spec.ForProvider.ValidUntil != nil {
		s.ValidUntil = l.Spec.ForProvider.ValidUntil.Truncate(time.Second)
	}
	if db, ok := mg.(*v1alpha1.PGDatabase); ok && db.Spec.ForProvider.Import == nil && f.Server.HasOldPassword() {
		// An imported role keeps its limit. Without spec.forProvider.import, the limit in the spec may be only a default.
		s.ConnectionLimit = f.Server.Role.ConnectionLimit
	}
	if name != f.Reservation.Role {
		s.ActsAs = f.Reservation.Role
	}
	return s
}

// CredentialDrift names what differs for the second login, and whether the credential must be proven.
func (f *Facts) CredentialDrift(mg setup.Object) (drift []string) {
	if second := f.Server.Second; second != nil {
		for _, name := range second.RoleDrift(f.RoleSpec(mg, f.Reservation.Second)) {
			drift = append(drift, "second login: "+name)
		}
		if second.RoleRow != nil && !f.owns(second) {
			drift = append(drift, "second login: registry")
		}
	}
	if f.Credential.Issued() && !f.proven() {
		drift = append(drift, "credential")
	}
	return drift
}

// CheckConnectionLimit fails if the spec exceeds the limit of the provider config. A role that already
// has a higher limit can keep or lower it.
func CheckConnectionLimit(mg setup.Object, role *postgresql.RoleFacts, cfg *connect.PostgresConfig) error {
	const noLimit = -1
	highest, want := int(cfg.Limits.ConnectionLimit), Limit(specOf(mg).ConnectionLimit)
	wantsAtMost := func(limit int) bool { return limit == noLimit || (want != noLimit && want <= limit) }
	configAllows := highest == 0 || wantsAtMost(highest) // 0 means that the config sets no limit.
	keepsOrLowers := role != nil && wantsAtMost(role.ConnectionLimit)
	if configAllows || keepsOrLowers {
		return nil
	}
	return Errorf(v1alpha1.ReasonLimitExceeded, "connectionLimit %d exceeds the highest value that %s allows: set it to a value from 1 to %d",
		want, ConfigName(cfg), highest)
}

// Limit returns a connection limit for PostgreSQL, where -1 means no limit.
func Limit(l *int32) int { return int(ptr.Deref(l, -1)) }

// A Plan says whether an external resource exists and is up to date. If not, the controller runs all
// its steps: each of them changes only what differs.
type Plan struct {
	Exists, UpToDate bool
	// Blocked is true if nothing can change until a user or another object changes something.
	Blocked bool
	// Diff names what differs.
	Diff []string
	// Verify is true if the decision needs a Verification. That needs sessions, so it is only
	// requested if nothing else has to change.
	Verify bool
	// Conditions and Warnings are the new conditions. Only warnings send events.
	Conditions, Warnings []xpv2.Condition
}

// Blocked returns the plan that changes nothing, because a step has an error that a retry cannot fix.
func Blocked(step xpv2.ConditionType, err error) *Plan {
	c := Failed(step, group.ReasonOf(err), err.Error())
	p := &Plan{Exists: true, UpToDate: true, Blocked: true, Conditions: []xpv2.Condition{setup.NotReady(c.Reason, c.Message)}}
	normalDuringCreation := c.Reason == v1alpha1.ReasonDatabaseNotReady || c.Reason == v1alpha1.ReasonCredentialNotReady
	p.add(c, !normalDuringCreation)
	return p
}

func (p *Plan) add(c xpv2.Condition, warn bool) {
	if warn {
		p.Warnings = append(p.Warnings, c)
	} else {
		p.Conditions = append(p.Conditions, c)
	}
}

// DecideAndVerify returns the last plan of decide, also with an error. Two steps can make it decide again:
//  1. If the plan requests a verification, it logs in.
//  2. If the plan has changes, it checks whether this Kubernetes cluster is a restored copy. A copy
//     must not change a server that the original still uses.
func (c *Client) DecideAndVerify(ctx context.Context, mg setup.Object, f *Facts, decide func() *Plan, logIn func(*Verification) error) (p *Plan, err error) {
	p = decide()
	if p.Verify {
		if f.Verification, err = c.Verify(ctx, mg, f, logIn); err != nil {
			return p, err
		}
		p = decide()
	}
	if p.Exists && p.UpToDate {
		return p, nil
	}
	if err = c.Server.CheckCopy(ctx); errors.Is(err, postgresql.ErrRestoredCopy) {
		f.Blocked = err // The decide of each kind returns a blocked plan for this.
		return decide(), nil
	}
	return p, err
}

// Decide returns the plan for roles that exist, given their drift on the server. The first case that
// matches applies, so it only requests a verification if it knows of nothing to change.
func Decide(mg setup.Object, f *Facts, drift []string) *Plan {
	v := f.Verification
	switch {
	case len(drift) > 0:
		return &Plan{Exists: true, Diff: drift}
	case v == nil && f.MustEndAccess(mg): // The end of a leaked or previous login must not wait for a verification.
		return &Plan{Exists: true, Diff: []string{EndAccessFirst.Diff}}
	case v == nil:
		return &Plan{Exists: true, Verify: true}
	case v.PasswordRejected:
		return &Plan{Exists: true, Diff: []string{"password"}}
	}
	p := &Plan{Exists: true, UpToDate: len(v.Drift) == 0, Diff: v.Drift}
	switch { // If the plan is not up to date, the update sets RoleReady.
	case p.UpToDate && f.Credential.Issued():
		p.Conditions = append(p.Conditions, Passed(v1alpha1.TypeRoleReady))
	case p.UpToDate && !f.Credential.Issued():
		p.Warnings = append(p.Warnings, Failed(v1alpha1.TypeRoleReady, v1alpha1.ReasonCredentialNotReady, f.Credential.Missing.Error()))
	}
	if c := v.LoginCheck; c.Type != "" { // The spec has a login check.
		failed := c.Reason == v1alpha1.ReasonLoginRejected || c.Reason == v1alpha1.ReasonEndpointUnreachable
		secretLost := c.Reason == v1alpha1.ReasonSecretNotReady && IsTrue(mg, c.Type) // Not the first delivery.
		p.add(c, failed || secretLost)
	}
	return p
}

// AddReady adds Ready to a plan that is up to date: the first of the steps that failed, or Available.
func (p *Plan) AddReady(steps ...xpv2.ConditionType) {
	if !p.UpToDate {
		return
	}
	for _, step := range steps {
		for _, c := range slices.Concat(p.Conditions, p.Warnings) {
			if c.Type == step && c.Status != corev1.ConditionTrue {
				p.Conditions = append(p.Conditions, setup.NotReady(c.Reason, c.Message))
				return
			}
		}
	}
	p.Conditions = append(p.Conditions, xpv2.Available())
}

// Report writes the verification and the conditions into the status, and returns the observation.
func (c *Client) Report(mg setup.Object, f *Facts, p *Plan) managed.ExternalObservation {
	reportVerification(mg, f)
	if f.previous != nil {
		f.previous.report(mg, c.Recorder, f.delivered())
	}
	setup.Mark(mg, p.Conditions...)
	for _, w := range p.Warnings {
		setup.Report(mg, c.Recorder, w)
	}
	if p.Exists && p.UpToDate && f.MustEndAccess(mg) { // Even a blocked object must get an update for this.
		return EndAccessFirst
	}
	return managed.ExternalObservation{ResourceExists: p.Exists, ResourceUpToDate: p.UpToDate, Diff: strings.Join(p.Diff, ", ")}
}

// StaysReady reports whether the object is Ready, and its check failed only because the server is
// temporarily out of resources.
func StaysReady(mg setup.Object, err error) bool {
	return errors.Is(err, postgresql.ErrOutOfResources) && IsTrueForSpec(mg, xpv2.TypeReady)
}

// ConnectionDetails returns the connection details without the password, which OpenBao delivers.
func (c *Client) ConnectionDetails(to v1alpha1.ConsumerObservation, username string) managed.ConnectionDetails {
	return managed.ConnectionDetails{
		xpv2.CredentialsSecretEndpointKey: []byte(to.Host),
		xpv2.CredentialsSecretPortKey:     []byte(strconv.Itoa(int(to.Port))),
		xpv2.CredentialsSecretUserKey:     []byte(username),
		"database":                        []byte(c.Names.Database),
	}
}

// Passed returns the condition of a step that succeeded.
func Passed(t xpv2.ConditionType) xpv2.Condition {
	return setup.Condition(t, corev1.ConditionTrue, v1alpha1.ReasonPassed, "")
}

// Failed returns a condition with the status False.
func Failed(t xpv2.ConditionType, r xpv2.ConditionReason, message string) xpv2.Condition {
	return setup.Condition(t, corev1.ConditionFalse, r, message)
}

// IsTrue reports whether a condition has the status True.
func IsTrue(o resource.Conditioned, t xpv2.ConditionType) bool {
	return o.GetCondition(t).Status == corev1.ConditionTrue
}

// IsTrueForSpec reports whether a condition is True for the current generation of the object.
func IsTrueForSpec(mg setup.Object, t xpv2.ConditionType) bool {
	return IsTrue(mg, t) && mg.GetCondition(t).ObservedGeneration == mg.GetGeneration()
}

// Errorf returns an error with a condition reason.
func Errorf(r xpv2.ConditionReason, format string, args ...any) error {
	return connect.WithReason(fmt.Errorf(format, args...), r)
}

// statusTime returns a time with the precision of a status.
func statusTime(t time.Time) *metav1.Time { return &metav1.Time{Time: t.Truncate(time.Second)} }

// timeOf returns the time of an optional field, or zero.
func timeOf(t *metav1.Time) time.Time { return ptr.Deref(t, metav1.Time{}).Time }
