package tenant

import (
	"cmp"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/internal/dbname"
)

// Rotations alternate between two PostgreSQL roles: the first role and its "second login". The
// unused role gets the new password. The other keeps working for a grace period, the overlap.

// A roleResource is the PGDatabase or PGLogin that manages the role of a credential.
type roleResource interface {
	Ready() bool
	Current() composite.Conditions
}

// maxClockSkew is how far rotation.leakedAt can be in the future. A later time would hide all leaks
// until then.
const maxClockSkew = 5 * time.Minute

// overdueAfter is the grace period after rotation.every before a rotation is overdue. Each window
// opens at least once a week.
const overdueAfter = 7 * 24 * time.Hour

const messageRotationWaits = "The rotation starts after the current credential is delivered and its login is verified."

// setRole sets the first role, its spec.rotation, and the status that the provider reports for it.
func (c *credential) setRole(name string, spec *v1alpha1.TenantRotation, status postgresqlv1alpha1.CredentialObservation) {
	c.firstRole, c.rotationSpec, c.roleStatus = name, ptr.Deref(spec, v1alpha1.TenantRotation{}), status
}

// secondLogin returns the role that alternates with the first role.
func (c *credential) secondLogin() *postgresqlv1alpha1.SecondLogin {
	return &postgresqlv1alpha1.SecondLogin{
		Name: dbname.SecondLogin(c.firstRole), UsernameKey: keyUsername, Overlap: c.rotationSpec.Overlap, LeakedAt: c.lastLeak(),
	}
}

// A rotationPlan is the user name and the rotation for the spec of the BaoSecret. A rotation changes
// both in one update, so one version of the KV secret has the new user name and the new password.
type rotationPlan struct {
	username string
	rotation openbaov1alpha1.Rotation
	// waitMessage says why a rotation that is due has not started.
	waitMessage string
}

// planRotation returns new values if a rotation starts now, and otherwise the current ones. Three
// fields of spec.rotation can make a rotation due. In order of priority: leakedAt, trigger and every.
func (c *credential) planRotation(role roleResource) rotationPlan {
	last := c.lastRotation()
	next := openbaov1alpha1.Rotation{Trigger: cmp.Or(c.rotationSpec.Trigger, last.Trigger), LeakedAt: c.lastLeak(), MaxAge: c.maxAge()}
	if newLeak := commonv1alpha1.Later(next.LeakedAt, last.LeakedAt); newLeak {
		return rotationPlan{username: c.usernameAfterLeak(), rotation: next} // It never waits.
	}

	var waitMessage string
	switch scheduled := c.rotationTime(); {
	case next.Trigger != last.Trigger:
		waitMessage = c.rotationWaitMessage(role)
	case !scheduled.IsZero() && !scheduled.After(c.tenant.Now):
		next.ScheduledTime = &metav1.Time{Time: scheduled}
		waitMessage = cmp.Or(c.automaticRotationWaitMessage(role.Ready()), c.rotationWaitMessage(role))
	default: // No rotation is due.
		return rotationPlan{username: c.storedUsername(), rotation: c.currentRotation()}
	}
	if waitMessage != "" {
		return rotationPlan{username: c.storedUsername(), rotation: c.currentRotation(), waitMessage: waitMessage}
	}
	return rotationPlan{username: c.usernameAfterRotation(), rotation: next}
}

// currentRotation returns the rotation for a BaoSecret that keeps its password.
func (c *credential) currentRotation() openbaov1alpha1.Rotation {
	last := c.lastRotation()
	return openbaov1alpha1.Rotation{Trigger: last.Trigger, ScheduledTime: last.ScheduledTime, LeakedAt: last.LeakedAt, MaxAge: c.maxAge()}
}

// maxAge returns the age at which the provider reports the password as overdue, or nil without a
// schedule. A change of it does not start a rotation.
func (c *credential) maxAge() *metav1.Duration {
	if c.rotationSpec.Every == nil {
		return nil
	}
	return &metav1.Duration{Duration: c.rotationSpec.Every.Duration + overdueAfter}
}

// storedUsername returns the user name that the BaoSecret has without a new rotation. An import
// dictates it. A BaoSecret that does not exist yet gets the role that the provider reports.
func (c *credential) storedUsername() string {
	return c.roleOf(cmp.Or(c.imported.Username, c.value(keyUsername), c.roleStatus.Login))
}

// rotationWaitMessage says why a rotation cannot start now, or is empty. A rotation needs the role of
// the previous password, so that role must be unused, and the current password must work.
func (c *credential) rotationWaitMessage(role roleResource) string {
	previous := c.roleStatus.PreviousLogin
	loginVerified := role.Current().AreTrue(postgresqlv1alpha1.TypeLoginVerified)
	currentWorks := loginVerified && c.loginIsCurrent() && c.BaoSecret.Conditions.AreTrue(xpv2.TypeReady, xpv2.TypeSynced)
	switch {
	case !c.BaoSecret.Exists || c.rotatesInPlace():
		return "" // No previous password has to keep working.
	case c.imported.Username != "":
		return "The rotation starts after import.revokeOldPassword has ended the old password."
	case previous != nil && previous.ValidUntil != nil:
		return fmt.Sprintf("The rotation starts when the previous login %q ends, at %s at the latest. A shorter rotation.overlap ends it earlier.",
			previous.Name, previous.ValidUntil.UTC().Format(time.RFC3339))
	case previous != nil || !currentWorks:
		return messageRotationWaits
	}
	return ""
}

// activeRole returns the role that the provider reports as the current login, or else the stored user
// name. The two differ only during a rotation or an import. For example, in a rotation from A to B, the
// BaoSecret already stores B while A is still active.
func (c *credential) activeRole() string {
	return c.roleOf(cmp.Or(c.roleStatus.Login, c.storedUsername()))
}

// usernameAfterRotation returns the role that gets the password of a triggered or automatic rotation.
func (c *credential) usernameAfterRotation() string {
	return c.nextUsername(c.storedUsername()) // The stored password must keep working during the overlap.
}

// usernameAfterLeak returns the role that gets the new password after a leak. A leak can interrupt a
// rotation from A to B. Then A is still in use, so B gets another new password. That is safe, because
// the provider first revokes both roles.
func (c *credential) usernameAfterLeak() string {
	return c.nextUsername(c.activeRole())
}

// nextUsername returns the role that gets a new password. Normally that is the one that is not in use.
func (c *credential) nextUsername(roleInUse string) string {
	switch {
	case !c.BaoSecret.Exists:
		return c.storedUsername() // This is the first password.
	case c.rotatesInPlace():
		return c.activeRole()
	}
	return c.otherRole(roleInUse)
}

// rotatesInPlace reports whether the user name stays: the overlap is 0, or the password is lost.
func (c *credential) rotatesInPlace() bool {
	ready, _ := c.BaoSecret.Conditions.Get(xpv2.TypeReady)
	return c.secondLogin().KeepsUsername() || ready.Reason == openbaov1alpha1.ReasonDataLost
}

// lastRotation returns the rotation that was started last. It is in the spec of the BaoSecret. If
// that has none, for example because it was recreated, the KV secret still has it.
func (c *credential) lastRotation() openbaov1alpha1.Rotation {
	kv := c.KV()
	if r := c.BaoSecret.Spec.ForProvider.Rotation; r != nil {
		return openbaov1alpha1.Rotation{Trigger: r.Trigger, ScheduledTime: r.ScheduledTime, LeakedAt: commonv1alpha1.Latest(r.LeakedAt, kv.RotationLeakedAt)}
	}
	return openbaov1alpha1.Rotation{Trigger: kv.RotationTrigger, ScheduledTime: kv.RotationScheduledTime, LeakedAt: kv.RotationLeakedAt}
}

// lastLeak returns the time of the last leak that the user has reported, or nil. Three fields have
// this time, one for each stage of a leak:
//
//	rotationSpec.LeakedAt    the user has reported it
//	lastRotation().LeakedAt  the BaoSecret replaces the password, or has replaced it
//	roleStatus.LeakedAt      the provider has revoked both roles
//
// The latest time counts, so a leak stays known if GitOps removes or reverts spec.rotation.leakedAt.
func (c *credential) lastLeak() *metav1.Time {
	reported, replaced, revoked := c.rotationSpec.LeakedAt, c.lastRotation().LeakedAt, c.roleStatus.LeakedAt
	handled := commonv1alpha1.Latest(revoked, replaced)
	if c.specLeakIsInFuture() {
		return handled
	}
	return commonv1alpha1.Latest(reported, handled)
}

func (c *credential) specLeakIsInFuture() bool {
	return c.rotationSpec.LeakedAt != nil && c.rotationSpec.LeakedAt.Sub(c.tenant.Now) > maxClockSkew
}

// leakMessage says who may still have access after a leak. It is empty when both roles are revoked.
func (c *credential) leakMessage() string {
	specLeakIgnored := c.specLeakIsInFuture() && commonv1alpha1.Later(c.rotationSpec.LeakedAt, c.lastLeak())
	lastRevokedLeak := c.roleStatus.LeakedAt
	switch {
	case specLeakIgnored:
		return "The leaked credential still works, because rotation.leakedAt is in the future. Set it to the current time."
	case c.BaoSecret.Exists && commonv1alpha1.Later(c.lastLeak(), lastRevokedLeak):
		return fmt.Sprintf("The leaked roles %q and %q may still have access.", c.firstRole, c.secondLogin().Name)
	}
	return ""
}

// roleOf returns the role for a user name: the second login, or else the first role.
func (c *credential) roleOf(username string) string {
	if username == c.secondLogin().Name {
		return username
	}
	return c.firstRole
}

func (c *credential) otherRole(role string) string {
	if role == c.firstRole {
		return c.secondLogin().Name
	}
	return c.firstRole
}

// status describes the credential, or returns nil if there is none yet.
func (c *credential) status() *v1alpha1.TenantCredential {
	created, o := c.createdTime(), c.roleStatus
	if created.IsZero() || o.Login == "" {
		return nil
	}
	s := &v1alpha1.TenantCredential{
		Username: o.Login, CreatedTime: &metav1.Time{Time: created}, Trigger: c.KV().RotationTrigger, LeakedAt: o.LeakedAt, Previous: o.PreviousLogin,
	}
	if at := c.rotationTime(); !at.IsZero() {
		s.RotationTime = &metav1.Time{Time: at}
	}
	return s
}
