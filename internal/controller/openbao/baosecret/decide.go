package baosecret

import (
	"encoding/json"
	"fmt"
	"maps"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/ownership"
)

// Tags are entries of a KV secret's custom metadata. The provider writes these, and the tags that name
// the owner, which are called its mark. It does not change the tags of other clients.
const (
	// tagRotating is the rotation that was started, and tagRotated the last one that was completed.
	tagRotating = "terdut-rotating"
	tagRotated  = "terdut-rotated"
	// tagGenerated lists the keys with generated values, as hashes. It distinguishes a key that was
	// removed from the data from a key that is new in the spec.
	tagGenerated = "terdut-generated"
)

// A plan has up to three writes to a KV secret. In a map of tags, an empty value removes the tag.
// The order lets the next reconcile finish an interrupted plan:
//
//  1. metadata: the tags of the owner, and tagRotating, which announces a rotation.
//  2. data: the new version.
//  3. tagsAfterData: tagGenerated lists the generated keys. tagRotated replaces tagRotating.
type plan struct {
	metadata      *openbao.MetadataWrite     // nil if the metadata is up to date.
	data          map[string]json.RawMessage // nil if the data is up to date.
	tagsAfterData map[string]string          // Only set together with data.
	// readVersion is the version that data replaces, for check-and-set. It is 0 if there is none.
	readVersion int
	// startedRotation is the value of tagRotating, if the plan rotates values.
	startedRotation string
}

func (p *plan) creates() bool { return p.readVersion == 0 }
func (p *plan) empty() bool   { return p.metadata == nil && p.data == nil }

// decide compares the KV secret with the spec. It has no side effects. An error has a condition reason,
// and says what blocks all writes.
func decide(mg *v1alpha1.BaoSecret, f *facts, cfg *connect.OpenBaoConfig, name string) (*plan, error) {
	params, secret, recorded := mg.Spec.ForProvider, f.kvSecret, recordedMark(f.kvSecret.metadata)
	recreate := canRecreate(f, name, cfg.Server.Adoptions)
	loss := describeLoss(mg, secret)
	switch {
	case !f.canChange:
		return nil, conflict(recorded, f.owner, name)
	case loss != "" && !recreate:
		return nil, connect.WithReason(fmt.Errorf("KV secret %q %s: restore it, or ask an administrator to allow a new KV secret with recreate "+
			"in spec.adoptions of the provider config", name, loss), v1alpha1.ReasonDataLost)
	case f.namespaceDenied:
		return nil, connect.WithReason(fmt.Errorf("ClusterProviderConfig %q does not allow new KV secrets in namespace %q: use another one, "+
			"or ask an administrator to add the namespace to spec.allowedNamespaces", cfg.Object.GetName(), mg.GetNamespace()), v1alpha1.ReasonRefNotPermitted)
	case f.sourceError != nil:
		return nil, connect.WithReason(f.sourceError, v1alpha1.ReasonSourceNotReady)
	}

	rotPlan := planRotation(params, secret, f.owner, f.rotationWritten)
	data, dataChanged, err := desired(values{
		items: params.Data, current: secret.data, sources: f.sources, generatedHashes: recordedHashes(secret), rotate: rotPlan.due, recreate: recreate,
	})
	if err != nil {
		return nil, connect.WithReason(err, connect.ReasonOf(err, v1alpha1.ReasonTemplateFailed))
	}
	if dataChanged {
		return planNewVersion(params, f, rotPlan, data), nil
	}
	return planMetadataOnly(params, f, rotPlan, data), nil
}

// canRecreate reports whether an administrator allows new values in place of lost data. That needs an
// entry with recreate in spec.adoptions of the provider config. The entry's "from" must be the owner in
// the mark, or "Unregistered" if there is no mark, as after the deletion of the KV secret.
func canRecreate(f *facts, name string, adoptions []v1alpha1.Adoption) bool {
	allowedFrom := func(previous *ownership.Mark) bool {
		entry := f.owner.Adoption(previous, name, adoptions)
		return entry != nil && entry.Recreate
	}
	if allowedFrom(recordedMark(f.kvSecret.metadata)) {
		return true
	}
	// Recreating a deleted KV secret writes the mark first, and version 1 second. To continue after an
	// interruption between the two, the entry from "Unregistered" stays valid until a version exists.
	var noMark *ownership.Mark
	return f.kvSecret.version() == 0 && allowedFrom(noMark)
}

// planNewVersion returns the plan that writes changed data, with tags before and after it.
func planNewVersion(params v1alpha1.BaoSecretParameters, f *facts, rotPlan rotationPlan, data map[string]json.RawMessage) *plan {
	tagsBeforeData := mergeTags(ownerTags(f.owner), rotPlan.tagsBeforeData)
	return &plan{
		metadata:        metadataWrite(f.kvSecret.metadata, tagsBeforeData, params.MaxVersions),
		data:            data,
		tagsAfterData:   mergeTags(dataTags(params.Data, data), rotPlan.tagsAfterData),
		readVersion:     f.kvSecret.version(),
		startedRotation: rotPlan.tagsBeforeData[tagRotating],
	}
}

// planMetadataOnly returns the plan for unchanged data. One write sets all tags.
func planMetadataOnly(params v1alpha1.BaoSecretParameters, f *facts, rotPlan rotationPlan, data map[string]json.RawMessage) *plan {
	var rotationTags map[string]string
	if rotPlan.due {
		// A due rotation changes every generated value. The data is unchanged, so the spec has no such
		// values. Record the rotation as complete with the current version.
		rotationTags = completionTags(newRotation(params.Rotation, f.kvSecret.version()).String())
	} else {
		rotationTags = mergeTags(rotPlan.tagsBeforeData, rotPlan.tagsAfterData)
	}
	tags := mergeTags(ownerTags(f.owner), dataTags(params.Data, data), rotationTags)
	return &plan{metadata: metadataWrite(f.kvSecret.metadata, tags, params.MaxVersions), readVersion: f.kvSecret.version()}
}

// ownerTags returns the tags of the mark. They also remove TagRetained, which a deleted owner leaves.
func ownerTags(owner *ownership.Mark) map[string]string {
	return mergeTags(markTags(owner), map[string]string{openbao.TagRetained: ""})
}

func dataTags(items []v1alpha1.DataItem, data map[string]json.RawMessage) map[string]string {
	return map[string]string{tagGenerated: generatedTag(items, data)}
}

// mergeTags returns a new map with all tags. Later maps override earlier ones.
func mergeTags(tagMaps ...map[string]string) map[string]string {
	merged := map[string]string{}
	for _, tags := range tagMaps {
		maps.Copy(merged, tags)
	}
	return merged
}

// describeLoss returns how the data of the KV secret was lost, or "" if it was not.
func describeLoss(mg *v1alpha1.BaoSecret, secret kvSecret) string {
	switch {
	case secret.metadata == nil && wasCreated(mg):
		return "does not exist any more"
	case secret.metadata != nil && secret.version() == 0 && wasCreated(mg):
		return "has no versions any more"
	case secret.version() > 0 && secret.data == nil:
		return "has a deleted or destroyed current version"
	}
	return ""
}

// metadataWrite returns the write that changes the custom metadata, or nil if nothing changes. m is nil
// for a new KV secret. An empty value removes a key.
func metadataWrite(m *openbao.Metadata, changes map[string]string, maxVersions *int32) *openbao.MetadataWrite {
	if m == nil {
		m = &openbao.Metadata{}
	}
	tags := mergeTags(m.CustomMetadata, changes)
	maps.DeleteFunc(tags, func(_, v string) bool { return v == "" })
	if maps.Equal(m.CustomMetadata, tags) && (maxVersions == nil || int(*maxVersions) == m.MaxVersions) {
		return nil
	}
	return &openbao.MetadataWrite{CustomMetadata: tags, MetadataVersion: m.MetadataVersion, MaxVersions: maxVersions}
}
