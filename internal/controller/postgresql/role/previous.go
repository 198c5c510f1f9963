package role

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/contract/consume"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// This file decides when the previous login ends, and finds its users. It only runs during a rotation.
// The overlap is the time in which both the previous and the current login work. It begins when the
// Secret of the application has the current credential.

const (
	defaultMinOverlap = 24 * time.Hour
	defaultMaxOverlap = 7 * 24 * time.Hour
	// maxQuietPeriod is how long a login counts as used after a session, because polls miss short ones.
	maxQuietPeriod = 6 * time.Hour
	// maxUsers limits the Pods, and the groups of sessions, in the status.
	maxUsers = 5
	// podsPerPage limits the memory for a list. The provider does not cache Pods.
	podsPerPage = 100
)

// reasonPreviousInUse is the reason of the event for a previous login that is overdue.
const reasonPreviousInUse event.Reason = "PreviousLoginInUse"

// A previousLogin has the facts of the role of the previous credential.
type previousLogin struct {
	// PreviousLogin has the name and the users. The method status adds the deadlines.
	v1alpha1.PreviousLogin

	server *postgresql.Facts
	// overlapStored is true if the server has the start and the deadline of the overlap. Until then,
	// start is the current time.
	overlapStored bool
	start         time.Time
	// An unused login ends after minOverlap, any login after maxOverlap.
	minOverlap, maxOverlap time.Duration
	// neverExpires is true for the old password of an imported role, until the spec revokes it.
	neverExpires bool
	// used is true if Pods or sessions use the login. usersKnown is false if a read of them has failed.
	used, usersKnown bool
}

func (c *Client) gatherPrevious(ctx context.Context, mg setup.Object, name string, server *postgresql.Facts) *previousLogin {
	second, defaults, row := specOf(mg).SecondLogin, c.Config.Server.Rotation, server.RoleRow
	p := &previousLogin{
		PreviousLogin: v1alpha1.PreviousLogin{Name: name}, server: server, start: server.Time.Truncate(time.Second),
		overlapStored: !row.SupersededTime.IsZero() && server.Role.ValidUntil != nil,
	}
	if p.overlapStored && row.SupersededTime.Before(p.start) { // A start in the future is from a wrong clock.
		p.start = row.SupersededTime
	}
	db, isDatabase := mg.(*v1alpha1.PGDatabase)
	imported := isDatabase && server.HasOldPassword() // The role still has its password from before the import.
	revokesImported := imported && db.Spec.ForProvider.Import != nil && db.Spec.ForProvider.Import.RevokeOldPassword
	p.neverExpires = imported && !revokesImported
	switch {
	case revokesImported:
		p.minOverlap, p.maxOverlap = 0, 0
	case second.Overlap != nil:
		p.minOverlap, p.maxOverlap = second.Overlap.Duration, second.Overlap.Duration
	default:
		p.minOverlap, p.maxOverlap = cmp.Or(defaults.MinOverlap.Duration, defaultMinOverlap), cmp.Or(defaults.MaxOverlap.Duration, defaultMaxOverlap)
	}
	c.findUsers(ctx, mg, p)
	return p
}

// deadline returns the end of the overlap. It is never later than the deadline on the server.
func (p *previousLogin) deadline() time.Time {
	end := p.start.Add(p.maxOverlap)
	if stored := p.server.Role.ValidUntil; stored != nil && stored.Before(end) {
		return *stored
	}
	return end
}

// status returns the login with its deadlines: it ends at KeptUntil if it is unused, and at ValidUntil in
// any case. It is Overdue if it is still used after half of the time for which it is sure to work.
func (p *previousLogin) status(delivered bool) *v1alpha1.PreviousLogin {
	s := p.PreviousLogin
	if overlapBegun := p.overlapStored || delivered; p.neverExpires || !overlapBegun {
		return &s
	}
	s.ValidUntil = statusTime(p.deadline())
	if kept := statusTime(p.start.Add(p.minOverlap)); kept.Before(s.ValidUntil) {
		s.KeptUntil = kept
	}
	guaranteed := cmp.Or(s.KeptUntil, s.ValidUntil).Sub(p.start) // The login works for at least this long.
	s.Overdue = p.used && p.overlapStored && p.server.Time.Sub(p.start) >= guaranteed/2
	return &s
}

// dueTransition returns the transition that is due, by the clock of the server. The first case that matches applies.
// delivered is true if the Secret has the current credential. loginVerified is the condition LoginVerified.
func (p *previousLogin) dueTransition(delivered, loginVerified bool) transition {
	overlap, now := p.status(delivered), p.server.Time
	minOverlapOver := overlap.KeptUntil != nil && !overlap.KeptUntil.After(now)
	unused := p.usersKnown && !p.used
	switch {
	case !p.server.Role.Login: // The role was revoked, but a session has survived. It gets no overlap.
		return revokePrevious
	case overlap.ValidUntil == nil: // The overlap has not begun, or the login never expires.
		return none
	case !overlap.ValidUntil.After(now): // The deadline has passed.
		return revokePrevious
	case minOverlapOver && unused && loginVerified:
		return revokePrevious
	case !p.overlapStored || overlap.ValidUntil.Unix() != p.server.Role.ValidUntil.Unix(): // The server lacks the deadline.
		return storeDeadline
	}
	return none
}

// report writes the login into the status, and sends an event when it becomes overdue.
func (p *previousLogin) report(mg setup.Object, recorder event.Recorder, delivered bool) {
	status := specOf(mg).status
	wasOverdue := status.PreviousLogin != nil && status.PreviousLogin.Overdue
	status.PreviousLogin = p.status(delivered)
	if status.PreviousLogin.Overdue && !wasOverdue {
		recorder.Event(mg, event.Event{Type: event.TypeWarning, Reason: reasonPreviousInUse, Message: status.PreviousLogin.Summary()})
	}
}

// findUsers reads the Pods and the sessions. It only logs errors, so that they delay no deadline.
func (c *Client) findUsers(ctx context.Context, mg setup.Object, p *previousLogin) {
	var podsErr error
	if !p.server.RoleRow.CredentialTime.IsZero() { // It is zero for an imported password, which no Pod can have from the Secret.
		p.Users, podsErr = c.podsBefore(ctx, mg, p.start)
		p.PodsChecked = podsErr == nil
		if kerrors.IsForbidden(podsErr) {
			podsErr = nil // The permission is optional.
		}
	}
	if last := specOf(mg).status.PreviousLogin; last != nil && last.Name == p.Name {
		p.LastUsedTime = last.LastUsedTime
	}
	// The login counts as used for a quiet period after its last session. That is much shorter than the overlap, so it can end in time.
	now, quietPeriod := p.server.Time, min(p.minOverlap/4, maxQuietPeriod)
	usedWithin := func(d time.Duration) bool { return p.LastUsedTime != nil && now.Sub(p.LastUsedTime.Time) < d }
	sessions, sessionsErr := c.Server.SessionsOf(ctx, p.Name, maxUsers)
	for _, s := range sessions {
		p.Users = append(p.Users, v1alpha1.LoginUser{Address: s.Address, Application: s.Application, Since: *statusTime(s.Since)})
	}
	if len(sessions) > 0 && !usedWithin(quietPeriod/10) { // Only coarse steps, or each poll would write the status.
		p.LastUsedTime = statusTime(now)
	}
	if err := cmp.Or(sessionsErr, podsErr); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot find the users of the previous login")
	}
	p.used = len(p.Users) > 0 || usedWithin(quietPeriod)
	p.usersKnown = sessionsErr == nil && podsErr == nil
}

// podsBefore returns Pods that were created before a time, and keep a password of the delivered Secret.
func (c *Client) podsBefore(ctx context.Context, mg setup.Object, t time.Time) (users []v1alpha1.LoginUser, err error) {
	ref, secret := specOf(mg).loginCheck.SecretRef, &corev1.Secret{}
	if err := c.Live.Get(ctx, client.ObjectKey{Namespace: mg.GetNamespace(), Name: ref.Name}, secret); err != nil {
		return nil, fmt.Errorf("cannot get Secret %q: %w", ref.Name, err)
	}
	// keys are those that contain the password, such as a connection URI.
	keys := slices.DeleteFunc(slices.Collect(maps.Keys(secret.Data)), func(key string) bool {
		return !bytes.Contains(secret.Data[key], secret.Data[ref.PasswordKey])
	})
	for page := ""; ; {
		pods := &corev1.PodList{}
		if err := c.Live.List(ctx, pods, client.InNamespace(mg.GetNamespace()), client.Limit(podsPerPage), client.Continue(page)); err != nil {
			return users, fmt.Errorf("cannot list Pods: %w", err)
		}
		for i := range pods.Items {
			if pod := &pods.Items[i]; len(users) < maxUsers && pod.CreationTimestamp.Time.Before(t) && keepsValue(pod, ref.Name, keys) {
				users = append(users, v1alpha1.LoginUser{Pod: pod.Name, Since: pod.CreationTimestamp})
			}
		}
		if page = pods.Continue; page == "" || len(users) == maxUsers {
			return users, nil
		}
	}
}

// keepsValue reports whether an active Pod reads one of the keys of a Secret only when it starts.
func keepsValue(pod *corev1.Pod, secret string, keys []string) bool {
	if pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed {
		return false
	}
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		readsPassword := slices.ContainsFunc(keys, func(key string) bool {
			return consume.HasVariable(c, secret, key) || consume.HasFile(&pod.Spec, c, secret, key)
		})
		if readsPassword && len(consume.StartupUses(pod, c, secret)) > 0 {
			return true
		}
	}
	return false
}

// DeadlineIsNear reports whether regular polls would end the sessions of the previous login late.
func (c *Connector) DeadlineIsNear(mg setup.Object) bool {
	p := specOf(mg).status.PreviousLogin
	return p != nil && p.ValidUntil != nil && time.Until(p.ValidUntil.Time).Abs() < 2*c.PollInterval
}

// OverdueMetric returns a metric with the number of objects of a kind whose previous login is overdue.
func OverdueMetric(kube client.Reader, kind string, list resource.ManagedList) prometheus.Collector {
	return setup.Count(kube, prometheus.GaugeOpts{
		Name: "terdut_previous_logins_in_use", Help: "Previous logins that are in use after half of their overlap.", ConstLabels: prometheus.Labels{"kind": kind},
	}, list, func(mg resource.Managed) bool {
		p := specOf(mg).status.PreviousLogin
		return p != nil && p.Overdue
	})
}
