package tenant

import (
	"fmt"
	"hash/fnv"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// slotLength is the length of a Tenant's slot: the period in which its automatic rotation can
// start. It is longer than composite.ReadyTTL, so that Crossplane calls the function in each slot.
const slotLength = 30 * time.Minute

// rotationTime returns when the next automatic rotation starts. It is zero without a schedule.
//
// It is the Tenant's first slot that begins after the password is due, and has not ended. So an
// overdue rotation starts in the next slot, and nothing has to store a schedule.
func (c *credential) rotationTime() time.Time {
	t, from := c.tenant, c.createdTime()
	if c.rotationSpec.Every == nil || from.IsZero() {
		return time.Time{}
	}
	// The creation time comes from OpenBao's clock. If that is behind, count from the last
	// scheduled rotation.
	if last := c.lastRotation().ScheduledTime; last != nil && last.After(from) && !last.After(t.Now) {
		from = last.Time
	}
	due := from.Add(c.rotationSpec.Every.Duration)

	window, windowLength := v1alpha1.RotationWindow{Start: "00:00"}, 24*time.Hour // Without a window: the whole day.
	if w := c.rotationSpec.Window; w != nil {
		window, windowLength = *w, ptr.Deref(w.Duration, metav1.Duration{Duration: defaultWindow}).Duration
	}
	start, _ := time.Parse("15:04", window.Start) // validateWindow has checked it.
	offset := t.slotOffset(windowLength)
	earliest := t.Now.UTC()
	if due.After(earliest) {
		earliest = due.UTC()
	}
	// Start a day earlier, because a window can span midnight.
	for day := earliest.AddDate(0, 0, -1); ; day = day.AddDate(0, 0, 1) {
		opens := time.Date(day.Year(), day.Month(), day.Day(), start.Hour(), start.Minute(), 0, 0, time.UTC)
		slot := opens.Add(offset)
		ended := !t.Now.Before(slot.Add(slotLength))
		dayAllowed := len(window.Days) == 0 || slices.Contains(window.Days, opens.Weekday().String())
		if !slot.Before(due) && !ended && dayAllowed {
			return slot
		}
	}
}

// slotOffset returns how long after the start of the window the Tenant's slot begins. It comes from a
// hash of the UID, which spreads the rotations of many Tenants over the window.
func (t *tenant) slotOffset(windowLength time.Duration) time.Duration {
	h := fnv.New64a()
	_, _ = h.Write([]byte(t.Subject.UID)) // It returns no error.
	return time.Duration(h.Sum64() % uint64(windowLength-slotLength)).Truncate(time.Second)
}

// createdTime returns when the current password was generated. It is zero if that is unknown.
func (c *credential) createdTime() time.Time {
	switch kv := c.KV(); {
	case kv.Version == 0:
		return time.Time{}
	case kv.RotatedTime != nil:
		return kv.RotatedTime.Time
	}
	return c.BaoSecret.Metadata.CreationTimestamp.Time
}

// maxHeartbeatAge is the age of the last heartbeat at which the provider counts as stopped. The
// provider writes a heartbeat each minute, and waits for two minutes after a start.
const maxHeartbeatAge = 5 * time.Minute

// maxRefreshAge is the age of the last refresh at which External Secrets counts as stopped. It
// refreshes each ExternalSecret once an hour.
const maxRefreshAge = 2 * time.Hour

// automaticRotationWaitMessage says why an automatic rotation cannot start now. It is empty if
// everything that the rotation needs works. Rotations of other Tenants do not count: a user could
// stop them all with one that fails.
func (c *credential) automaticRotationWaitMessage(roleReady bool) string {
	t := c.tenant
	if !roleReady || !c.BaoSecret.Conditions.AreTrue(xpv2.TypeReady, xpv2.TypeSynced) || !c.Synced() {
		return messageRotationWaits
	}
	if t.Now.Sub(composite.Time(c.ExternalSecret.Status.RefreshTime)) > maxRefreshAge {
		return fmt.Sprintf("The automatic rotation waits until External Secrets refreshes ExternalSecret %q.", c.ExternalSecret.Metadata.Name)
	}
	if !t.hasRecentHeartbeat() {
		return fmt.Sprintf("The automatic rotation waits until the status of ClusterProviderConfig %q has a new heartbeat.", t.spec.InstanceRef.Name)
	}
	return ""
}

// hasRecentHeartbeat fetches the ClusterProviderConfig of the PostgreSQL server, and checks its
// heartbeat: a timestamp that the running provider reports in the status. A stopped provider would
// start the rotation later, outside the window. The heartbeat also reveals a wrong clock.
func (t *tenant) hasRecentHeartbeat() bool {
	selector := composite.ByName(postgresqlv1alpha1.SchemeGroupVersion.WithKind(composite.ClusterProviderConfig), "", t.spec.InstanceRef.Name)
	type status struct { // An invalid time must only delay the rotation, so it is decoded as a string.
		Heartbeat struct {
			Last string `json:"last"`
		} `json:"heartbeat"`
	}
	configs, _ := composite.Require[struct{}, status](t.Builder, "instance", selector)
	return len(configs) > 0 && t.Now.Sub(composite.Time(configs[0].Status.Heartbeat.Last)) <= maxHeartbeatAge
}
