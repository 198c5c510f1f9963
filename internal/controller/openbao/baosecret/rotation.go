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

// A rotation is a request for new generated values, and the version of the KV secret that has them.
// Two tags, which are entries of the custom metadata, store a rotation as JSON. tagRotating has the
// rotation that was started but not completed, and tagRotated has the last completed one.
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

// A rotationPlan says whether to rotate, and how the tags change. An empty value removes a tag.
type rotationPlan struct {
	// due is true if the generated values must be replaced now.
	due bool
	// The tags are written before and after the new version. If the data does not change, one write
	// sets all tags.
	tagsBeforeData, tagsAfterData map[string]string
}

// planRotation decides how to satisfy the request in the spec. The request needs no new values if it
// is already fulfilled, the KV secret is new or being adopted, or an interrupted rotation has written
// them (alreadyWritten). Otherwise a rotation is due.
func planRotation(p v1alpha1.BaoSecretParameters, secret kvSecret, owner *ownership.Mark, alreadyWritten bool) rotationPlan {
	request := p.Rotation
	if request == nil || requestsNothing(request) {
		return rotationPlan{}
	}
	last, hasLast := rotationOf(secret.metadata, tagRotated)
	if hasLast && last.fulfils(request) {
		// Only remove the tag of an abandoned rotation, if any.
		return rotationPlan{tagsBeforeData: map[string]string{tagRotating: ""}}
	}
	if secret.version() == 0 {
		// Version 1 gets new values anyway. Record that first. Otherwise, after an interruption, the
		// next reconcile would find version 1 and an open request, and rotate.
		return rotationPlan{tagsBeforeData: completionTags(newRotation(request, 1).String())}
	}
	adopting := ownerChanged(recordedMark(secret.metadata), owner)
	newLeak := commonv1alpha1.Later(request.LeakedAt, last.LeakedAt)
	if adopting && !newLeak {
		// A new owner keeps the values that it adopts, unless they have leaked. Record that in the first
		// write, which also names the new owner: after it, a reconcile cannot detect the adoption.
		return rotationPlan{tagsBeforeData: completionTags(newRotation(request, secret.version()).String())}
	}
	if alreadyWritten {
		// Only the last step of the interrupted rotation is missing.
		interrupted := secret.metadata.CustomMetadata[tagRotating]
		return rotationPlan{tagsAfterData: completionTags(interrupted)}
	}
	next := newRotation(request, secret.version()+1).String()
	return rotationPlan{due: true, tagsBeforeData: map[string]string{tagRotating: next}, tagsAfterData: completionTags(next)}
}

// completionTags returns the changes of the tags that record a rotation as complete.
func completionTags(rotation string) map[string]string {
	return map[string]string{tagRotating: "", tagRotated: rotation}
}

// rotationWritten reports whether an interrupted rotation has written its version. Another client
// could have written a version with that number. So the version counts only if all its generated values
// differ from the previous version. If one of the two versions is deleted, rotationWritten cannot
// compare them and returns true, because a second rotation is worse than a missing one.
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
	return replacesAllGenerated(p.Data, versions[0], versions[1]), nil
}

// replacesAllGenerated reports whether each generated value in previous has another value in next.
func replacesAllGenerated(items []v1alpha1.DataItem, previous, next *openbao.Data) bool {
	for _, i := range items {
		oldValue, existed := previous.Text(i.Key)
		newValue, exists := next.Text(i.Key)
		if i.Generate != nil && existed && (!exists || newValue == oldValue) {
			return false
		}
	}
	return true
}
