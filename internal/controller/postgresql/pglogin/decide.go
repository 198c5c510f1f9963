package pglogin

import (
	"context"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// A plan says whether the role exists and is up to date. If not, act applies the whole spec.
type plan struct {
	exists, upToDate bool
	// diff names what differs.
	diff string
	// verify is true if the plan needs a login.
	verify bool
	// conditions and warnings are the new conditions. Only warnings send events.
	conditions, warnings []xpv2.Condition
}

// decide compares the facts with the spec. It has no side effects.
func decide(mg *v1alpha1.PGLogin, f *facts) *plan {
	switch {
	case f.waiting != "":
		return stopped(v1alpha1.ReasonDatabaseNotReady, f.waiting)
	case f.blocked != nil:
		return stopped(group.ReasonOf(f.blocked), f.blocked.Error())
	case f.password.Version == "":
		return stopped(v1alpha1.ReasonCredentialNotReady, f.password.Message)
	case f.server.Role == nil:
		return &plan{}
	}
	if diff := drift(mg, f); len(diff) > 0 {
		return &plan{exists: true, diff: strings.Join(diff, ", ")}
	}
	switch v := f.verification; {
	case v == nil:
		return &plan{exists: true, verify: true}
	case v.rejected:
		return &plan{exists: true, diff: "password"}
	case !v.access:
		return &plan{exists: true, diff: "access"}
	case v.login == "" || v.login == v1alpha1.ReasonPassed:
		p := &plan{exists: true, upToDate: true, conditions: []xpv2.Condition{passed(v1alpha1.TypeRoleReady), xpv2.Available()}}
		if v.login != "" {
			p.conditions = append(p.conditions, passed(v1alpha1.TypeLoginVerified))
		}
		return p
	default:
		p := &plan{exists: true, upToDate: true, conditions: []xpv2.Condition{passed(v1alpha1.TypeRoleReady), setup.NotReady(v.login, v.loginMessage)}}
		failure := failed(v1alpha1.TypeLoginVerified, v.login, v.loginMessage)
		if v.login == v1alpha1.ReasonSecretNotReady && mg.GetCondition(v1alpha1.TypeLoginVerified).Status != corev1.ConditionTrue {
			// The Secret was not delivered yet. This causes no warning.
			p.conditions = append(p.conditions, failure)
		} else {
			p.warnings = append(p.warnings, failure)
		}
		return p
	}
}

// drift names what differs from the spec.
func drift(mg *v1alpha1.PGLogin, f *facts) []string {
	diff := f.server.RoleDrift(f.spec(mg).RoleSpec)
	if r := f.server.RoleRecord; r == nil || r.Owner != f.reservation.Owner || r.State != postgresql.StateCreated || r.DeletionPolicy != f.reservation.DeletionPolicy {
		diff = append(diff, "registry")
	}
	if !f.server.ActsAsOwner {
		// The provider is not a member of the login's role, and could not end its sessions.
		diff = append(diff, "membership")
	}
	return diff
}

// stopped returns the plan for a role that cannot be changed until a user or another object changes
// something.
func stopped(r xpv2.ConditionReason, message string) *plan {
	p := &plan{exists: true, upToDate: true, conditions: []xpv2.Condition{setup.NotReady(r, message)}}
	c := failed(v1alpha1.TypeRoleReady, r, message)
	if r == v1alpha1.ReasonDatabaseNotReady || r == v1alpha1.ReasonCredentialNotReady {
		p.conditions = append(p.conditions, c) // Normal during the creation.
	} else {
		p.warnings = append(p.warnings, c)
	}
	return p
}

func passed(t xpv2.ConditionType) xpv2.Condition {
	return setup.Condition(t, corev1.ConditionTrue, v1alpha1.ReasonPassed, "")
}

func failed(t xpv2.ConditionType, r xpv2.ConditionReason, message string) xpv2.Condition {
	return setup.Condition(t, corev1.ConditionFalse, r, message)
}

// act creates or changes the role and its privileges. The client checks the owner of the role, and
// changes only what differs.
func (e *external) act(ctx context.Context, mg *v1alpha1.PGLogin, f *facts) error {
	e.verified.Delete(mg.GetUID())
	owner, err := e.logins.OwnerOf(ctx, f.database)
	if err != nil {
		return e.fail(mg, err)
	}
	spec := f.spec(mg)
	// A role gets a new password only after the server has rejected the current one, or with LOGIN: its
	// earlier password must not work again.
	switch role := f.server.Role; {
	case role == nil:
		spec.Password, err = f.password.Read(ctx)
	case !role.Login, f.verification != nil && f.verification.rejected:
		spec.Password, err = f.password.ReadCurrent(ctx)
	}
	if err != nil {
		return e.fail(mg, err)
	}
	err = e.instance.EnsureLogin(ctx, f.reservation, spec, owner)
	e.applied = err == nil
	return e.fail(mg, err)
}

// report writes the conditions, and the result of a verification.
func (e *external) report(mg *v1alpha1.PGLogin, f *facts, p *plan) {
	if v := f.verification; v != nil && !v.rejected {
		o := &mg.Status.AtProvider
		changed := o.CredentialVersion.ID != f.password.Version
		o.CredentialVersion = v1alpha1.CredentialVersion{ID: f.password.Version, KV: f.password.KV}
		if v.login == v1alpha1.ReasonPassed && (changed || o.LoginVerifiedTime == nil) {
			now := metav1.Now().Rfc3339Copy()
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
}

// fail adds the reason to an error, and sets it as the reason of RoleReady.
func (e *external) fail(mg *v1alpha1.PGLogin, err error) error {
	if err == nil {
		return nil
	}
	r := group.ReasonOf(err)
	setup.Mark(mg, failed(v1alpha1.TypeRoleReady, r, err.Error()))
	return connect.WithReason(err, r)
}

// observeError returns the result of a failed observation. A Ready login stays Ready if the server
// only has no resources for the next check.
func (e *external) observeError(mg *v1alpha1.PGLogin, err error) (managed.ExternalObservation, error) {
	if r := mg.GetCondition(xpv2.TypeReady); postgresql.IsOutOfResources(err) && r.Status == corev1.ConditionTrue && r.ObservedGeneration == mg.GetGeneration() {
		return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}, nil
	}
	return managed.ExternalObservation{}, connect.WithReason(err, group.ReasonOf(err))
}
