package tenant

import (
	"cmp"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/dbname"
)

// Rotations alternate between two PostgreSQL roles: the owner role and its "second login". The
// unused role gets the new password. The other keeps working for a grace period, the overlap.

// defaultOverlap is the default of spec.rotation.overlap.
const defaultOverlap = 24 * time.Hour

// overdueAfter is the grace period after rotation.every before a rotation is overdue. Each window
// opens at least once a week.
const overdueAfter = 7 * 24 * time.Hour

const messageRotationWaits = "The rotation starts after the current credential is delivered and its login is verified."

// planRotation sets the user name and the rotation of the owner role's credential. It starts a
// rotation only if the previous one is complete.
//
// A rotation changes both in one update. So one version of the KV secret has the new user name and
// the new password, and the previous credential keeps working.
func (t *tenant) planRotation() {
	c, spec := t.credential, t.spec.Rotation
	c.username = t.roleOf(cmp.Or(c.value(keyUsername), t.database.Status.AtProvider.Login))
	if spec == nil {
		return
	}
	c.rotation = t.lastRotation()
	if spec.Every != nil {
		c.rotation.MaxAge = &metav1.Duration{Duration: spec.Every.Duration + overdueAfter}
	}

	slot := t.rotationTime()
	triggered := spec.Trigger != "" && spec.Trigger != c.rotation.Trigger
	due := !slot.IsZero() && !slot.After(t.in.Now)
	if !triggered && !due {
		return
	}
	next := c.rotation
	if triggered {
		next.Trigger, next.ScheduledTime = spec.Trigger, nil
	} else {
		next.ScheduledTime = &metav1.Time{Time: slot}
		if t.rotationWaitMessage = t.automaticRotationWaitMessage(); t.rotationWaitMessage != "" {
			return
		}
	}
	username, waitMessage := t.nextUsername()
	t.rotationWaitMessage = waitMessage
	if waitMessage == "" {
		c.username, c.rotation = username, next
	}
}

// nextUsername returns the user name for a new password, or why the rotation must wait.
func (t *tenant) nextUsername() (username, waitMessage string) {
	c, observed := t.credential, t.database.Status.AtProvider
	stored, _ := c.BaoSecret.Conditions.Get(xpv2.TypeReady)
	verified := c.loginIsCurrent() && t.database.Current().AreTrue(postgresqlv1alpha1.TypeLoginVerified) &&
		c.BaoSecret.Conditions.AreTrue(xpv2.TypeReady, xpv2.TypeSynced)
	switch previous := observed.PreviousLogin; {
	case !c.BaoSecret.Exists, t.overlap() == 0, stored.Reason == openbaov1alpha1.ReasonDataLost:
		// There is no previous password to keep, so the user name is the one that worked last.
		return t.roleOf(cmp.Or(observed.Login, c.username)), ""
	case previous != nil && previous.ValidUntil != nil:
		return "", fmt.Sprintf("The rotation starts when the previous login %q ends, at %s. A shorter rotation.overlap ends it earlier.",
			previous.Name, previous.ValidUntil.UTC().Format(time.RFC3339))
	case previous != nil || !verified:
		return "", messageRotationWaits
	case c.username == *t.spec.Owner:
		return t.secondLogin(), ""
	}
	return *t.spec.Owner, ""
}

// lastRotation returns the request for which the current password was generated, or is being
// generated.
func (t *tenant) lastRotation() openbaov1alpha1.Rotation {
	if r := t.credential.BaoSecret.Spec.ForProvider.Rotation; r != nil {
		return openbaov1alpha1.Rotation{Trigger: r.Trigger, ScheduledTime: r.ScheduledTime}
	}
	kv := t.credential.KV()
	return openbaov1alpha1.Rotation{Trigger: kv.RotationTrigger, ScheduledTime: kv.RotationScheduledTime}
}

// roleOf returns the role for a user name: the second login, or else the owner role.
func (t *tenant) roleOf(username string) string {
	if username == t.secondLogin() {
		return username
	}
	return *t.spec.Owner
}

// secondLogin returns the name of the role that alternates with the owner role.
func (t *tenant) secondLogin() string { return dbname.SecondLogin(*t.spec.Owner) }

func (t *tenant) overlap() time.Duration {
	if r := t.spec.Rotation; r != nil && r.Overlap != nil {
		return r.Overlap.Duration
	}
	return defaultOverlap
}
