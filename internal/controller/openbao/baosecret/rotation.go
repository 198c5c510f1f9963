package baosecret

import (
	"context"
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/ownership"
)

// A rotation is a request for new values, and the version that has them. The custom metadata stores
// it as JSON: in tagRotating before the version is written, and in tagRotated afterwards. If
// tagRotating exists, the rotation was interrupted.
type rotation struct {
	Trigger       string       `json:"trigger"`
	ScheduledTime *metav1.Time `json:"scheduledTime,omitempty"`
	LeakedAt      *metav1.Time `json:"leakedAt,omitempty"`
	Version       int          `json:"version"`
}

func newRotation(request *v1alpha1.Rotation, version int) rotation {
	return rotation{Trigger: request.Trigger, ScheduledTime: request.ScheduledTime, LeakedAt: request.LeakedAt, Version: version}
}

func (r rotation) String() string {
	text, _ := json.Marshal(r) //nolint:errchkjson // These types can always be encoded.
	return string(text)
}

// rotationOf returns the rotation in a tag, and reports whether there is one.
func rotationOf(m *openbao.Metadata, tag string) (rotation, bool) {
	var r rotation
	ok := m != nil && json.Unmarshal([]byte(m.CustomMetadata[tag]), &r) == nil
	return r, ok
}

// fulfils reports whether this rotation satisfies a request. An empty field requests nothing, so a
// BaoSecret that is created again without it keeps its values.
func (r rotation) fulfils(request *v1alpha1.Rotation) bool {
	triggerDone := request.Trigger == "" || request.Trigger == r.Trigger
	scheduleDone := request.ScheduledTime == nil || request.ScheduledTime.Equal(r.ScheduledTime)
	return triggerDone && scheduleDone && !commonv1alpha1.Later(request.LeakedAt, r.LeakedAt)
}

func requestsNothing(r *v1alpha1.Rotation) bool {
	return r.Trigger == "" && r.ScheduledTime == nil && r.LeakedAt == nil
}

// rotationPlan has the changes of the custom metadata before and after the data is written. An
// empty value removes a key.
type rotationPlan struct {
	// newValues is true if the generated values are replaced.
	newValues     bool
	before, after map[string]string
}

// planRotation decides whether the generated values are replaced. alreadyWritten is true if an
// interrupted rotation has written the new values.
func planRotation(p v1alpha1.BaoSecretParameters, secret kvSecret, owner *ownership.Mark, alreadyWritten bool) rotationPlan {
	plan := rotationPlan{before: map[string]string{}, after: map[string]string{}}
	if p.Rotation == nil || requestsNothing(p.Rotation) {
		return plan
	}
	last, hasLast := rotationOf(secret.metadata, tagRotated)
	adoptedWithoutLeak := ownerChanged(recordedMark(secret.metadata), owner) && !commonv1alpha1.Later(p.Rotation.LeakedAt, last.LeakedAt)
	switch {
	case hasLast && last.fulfils(p.Rotation):
		plan.before[tagRotating] = "" // The request is fulfilled. Remove what an abandoned rotation has left.
	case secret.version() == 0, adoptedWithoutLeak:
		// Record the request as fulfilled by the adopted version, or by version 1, which is written next.
		markRotated(plan.before, newRotation(p.Rotation, max(secret.version(), 1)).String())
	case alreadyWritten:
		markRotated(plan.after, secret.metadata.CustomMetadata[tagRotating])
	default:
		next := newRotation(p.Rotation, secret.version()+1).String()
		plan.newValues = true
		plan.before[tagRotating] = next
		markRotated(plan.after, next)
	}
	return plan
}

// markRotated adds the changes of the tags that record a rotation as complete.
func markRotated(tags map[string]string, rotation string) {
	tags[tagRotating], tags[tagRotated] = "", rotation
}

// rotationWritten reports whether an interrupted rotation has written its version: all generated
// values differ from the previous version. If one of the versions cannot be read any more, it is
// true, because a second rotation is worse than a missing one.
func (e *external) rotationWritten(ctx context.Context, p v1alpha1.BaoSecretParameters, secret kvSecret) (bool, error) {
	started, ok := rotationOf(secret.metadata, tagRotating)
	interrupted := ok && p.Rotation != nil && started.fulfils(p.Rotation)
	if !interrupted || secret.version() < started.Version {
		return false, nil
	}
	if started.Version <= 1 {
		return true, nil // There is no previous version to compare with.
	}
	var versions [2]*openbao.Data
	for i, version := range [2]int{started.Version - 1, started.Version} {
		d, err := e.client.ReadData(ctx, e.mount, e.path, version)
		if openbao.IsNotFound(err) || openbao.IsDeleted(err) {
			return true, nil
		}
		if err != nil {
			return false, err
		}
		versions[i] = d
	}
	for _, i := range p.Data {
		if i.Generate == nil {
			continue
		}
		before, existed := versions[0].Text(i.Key)
		after, exists := versions[1].Text(i.Key)
		if replaced := exists && after != before; existed && !replaced {
			return false, nil
		}
	}
	return true, nil
}
