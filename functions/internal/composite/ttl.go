package composite

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"
)

// Crossplane calls a function again when the TTL of its response ends. It also calls the function
// when it receives an event of the composite resource or of a composed resource.
const (
	// MinTTL is the shortest TTL. It is for calls that must follow soon, even without an event.
	MinTTL = 5 * time.Second
	// ProgressTTL is for a creation in which nothing has failed (InProgress). Events drive its steps,
	// so the TTL only matters if one is lost. It is long, because calls for many new composite
	// resources would slow down the controllers that they wait for.
	ProgressTTL = 3 * time.Minute
	// WaitingTTL is the maximum for all other composite resources that are not ready. It is needed
	// if an event was lost, or if the API server has rejected a composed resource.
	WaitingTTL = time.Minute
	// ReadyTTL is for composite resources that are ready.
	ReadyTTL = 15 * time.Minute

	// backoff is the ratio of the time since the last change to the TTL.
	backoff = 6
)

// ttl returns the TTL of the response. It grows with the time since the last change, because calls
// are expensive for the API server and a composite resource can wait for an administrator for days.
func (c *Composition) ttl(in Input, now time.Time) time.Duration {
	status, changed := statusOf(in.Composite), lastChange(in)
	// Crossplane drops the events of a composite resource while Responsive is False.
	throttled := status.GetCondition(typeResponsive).Status == corev1.ConditionFalse
	synced := status.GetCondition("Synced").Status == corev1.ConditionTrue
	switch {
	case c.InProgress && !throttled && synced:
		return ProgressTTL
	case throttled || c.statusPostponed:
		return MinTTL // statusPostponed: this call writes only the conditions, and the next one the status.
	case c.Ready:
		return ReadyTTL
	case changed.IsZero():
		return MinTTL
	}
	limit := cmp.Or(c.MaxTTL, WaitingTTL)
	return min(max(now.Sub(changed)/backoff, MinTTL), limit)
}

// lastChange returns when a condition last changed or a resource was last created.
func lastChange(in Input) time.Time {
	changes := []time.Time{createdAt(in.Composite)}
	for _, c := range statusOf(in.Composite).Conditions {
		changes = append(changes, c.LastTransitionTime.Time)
	}
	for _, o := range in.Observed {
		changes = append(changes, createdAt(o))
	}
	return slices.MaxFunc(changes, time.Time.Compare)
}

func createdAt(o *structpb.Struct) time.Time {
	return Time(field(o, "metadata", "creationTimestamp").GetStringValue())
}

// Time parses a timestamp of an object. It returns the zero time if there is none.
func Time(text string) time.Time {
	t, _ := time.Parse(time.RFC3339, text)
	return t
}
