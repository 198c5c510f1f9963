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

// setRole connects the credential with its role.
func (c *credential) setRole(name string, request *v1alpha1.TenantRotation, observed postgresqlv1alpha1.CredentialObservation) {
	c.firstRole, c.request, c.observed = name, ptr.Deref(request, v1alpha1.TenantRotation{}), observed
}

// secondLogin returns the role that alternates with the first role.
func (c *credential) secondLogin() *postgresqlv1alpha1.SecondLogin {
	return &postgresqlv1alpha1.SecondLogin{Name: dbname.SecondLogin(c.firstRole), UsernameKey: keyUsername, Overlap: c.request.Overlap, LeakedAt: c.leakedAt()}
}

// planRotation sets c.username and c.rotation, which become the spec of the BaoSecret. They keep their
// current values unless a rotation starts. If one is due but must wait, c.waitMessage says why.
//
// A rotation changes both in one update. So one version of the KV secret has the new user name and
// the new password, and the previous credential keeps working.
func (c *credential) planRotation(role roleResource) {
	// An import dictates the user name. Otherwise the BaoSecret has it or, if that is new, the provider.
	c.username = c.roleOf(cmp.Or(c.imported.Username, c.value(keyUsername), c.observed.Login))
	c.rotation = c.lastRotation()
	if every := c.request.Every; every != nil {
		c.rotation.MaxAge = &metav1.Duration{Duration: every.Duration + overdueAfter}
	}

	// Three fields of the Tenant's spec.rotation can ask for a rotation: leakedAt, trigger and every.
	next := openbaov1alpha1.Rotation{Trigger: cmp.Or(c.request.Trigger, c.rotation.Trigger), LeakedAt: c.leakedAt(), MaxAge: c.rotation.MaxAge}
	leaked, scheduled := commonv1alpha1.Later(next.LeakedAt, c.rotation.LeakedAt), c.rotationTime()
	switch {
	case leaked: // A leaked password is replaced without waiting.
	case next.Trigger != c.rotation.Trigger:
		c.waitMessage = c.rotationWaitMessage(role)
	case !scheduled.IsZero() && !scheduled.After(c.tenant.Now):
		next.ScheduledTime = &metav1.Time{Time: scheduled}
		c.waitMessage = cmp.Or(c.automaticRotationWaitMessage(role.Ready()), c.rotationWaitMessage(role))
	default:
		return // No rotation is due.
	}
	if c.waitMessage == "" {
		c.username, c.rotation = c.nextUsername(leaked), next
	}
}

// rotationWaitMessage is empty if the other role is unused and the current one works.
func (c *credential) rotationWaitMessage(role roleResource) string {
	previous := c.observed.PreviousLogin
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

// nextUsername returns the role that gets the new password.
func (c *credential) nextUsername(leaked bool) string {
	// The role that the provider reports as current. During a rotation, c.username is ahead of it.
	activeRole := c.roleOf(cmp.Or(c.observed.Login, c.username))
	switch {
	case !c.BaoSecret.Exists:
		return c.username // This is the first password.
	case c.rotatesInPlace():
		return activeRole
	case leaked:
		return c.otherRole(activeRole) // A rotation may be unfinished. The provider revokes both roles first.
	}
	return c.otherRole(c.username)
}

// rotatesInPlace reports whether the user name stays: the overlap is 0, or the password is lost.
func (c *credential) rotatesInPlace() bool {
	ready, _ := c.BaoSecret.Conditions.Get(xpv2.TypeReady)
	return c.secondLogin().KeepsUsername() || ready.Reason == openbaov1alpha1.ReasonDataLost
}

// lastRotation returns the request for which the current password was generated, or is being
// generated.
func (c *credential) lastRotation() openbaov1alpha1.Rotation {
	kv := c.KV()
	if r := c.BaoSecret.Spec.ForProvider.Rotation; r != nil {
		return openbaov1alpha1.Rotation{Trigger: r.Trigger, ScheduledTime: r.ScheduledTime, LeakedAt: commonv1alpha1.Latest(r.LeakedAt, kv.RotationLeakedAt)}
	}
	return openbaov1alpha1.Rotation{Trigger: kv.RotationTrigger, ScheduledTime: kv.RotationScheduledTime, LeakedAt: kv.RotationLeakedAt}
}

// leakedAt returns the last leak, or nil. It never goes back, so GitOps can remove or revert the field.
func (c *credential) leakedAt() *metav1.Time {
	known := commonv1alpha1.Latest(c.observed.LeakedAt, c.lastRotation().LeakedAt)
	if t := c.request.LeakedAt; t != nil && t.Sub(c.tenant.Now) <= maxClockSkew {
		return commonv1alpha1.Latest(t, known)
	}
	return known
}

// leakMessage says who may still have access after a leak. It is empty when both roles are revoked.
func (c *credential) leakMessage() string {
	switch {
	case commonv1alpha1.Later(c.request.LeakedAt, c.leakedAt()):
		return "The leaked credential still works, because rotation.leakedAt is in the future. Set it to the current time."
	case c.BaoSecret.Exists && commonv1alpha1.Later(c.leakedAt(), c.observed.LeakedAt):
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
	created, o := c.createdTime(), c.observed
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
