package baosecret

import (
	"encoding/json"
	"fmt"
	"maps"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/connect"
)

// Tags are entries of a KV secret's custom metadata. The provider writes these, and the tags that name
// the owner, which are called its mark. It does not change the tags of other clients.
const (
	// tagRotating is the rotation that was started, and tagRotated the last one that was completed.
	tagRotating = "terdut-rotating"
	tagRotated  = "terdut-rotated"
	// tagGenerated has hashes of the keys with generated values. If such a key is missing, it was
	// removed.
	tagGenerated = "terdut-generated"
)

// A plan has up to three writes to a KV secret. In a map of tags, an empty value removes the tag.
// The order lets the next reconcile finish an interrupted plan:
//
//  1. metadata: the tags of the owner, and tagRotating, which announces a rotation.
//  2. data: the new version.
//  3. tagsAfterData: tagGenerated lists the generated keys. tagRotated replaces tagRotating.
type plan struct {
	metadata      *openbao.MetadataWrite
	data          map[string]json.RawMessage
	tagsAfterData map[string]string // Only set together with data.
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

	rot := planRotation(params, secret, f.owner, f.rotationWritten)
	data, dataChanged, err := desired(values{
		items: params.Data, current: secret.data, sources: f.sources, generatedHashes: recordedHashes(secret), rotate: rot.due, recreate: recreate,
	})
	if err != nil {
		return nil, connect.WithReason(err, connect.ReasonOf(err, v1alpha1.ReasonTemplateFailed))
	}
	return planWrites(params, f, rot, data, dataChanged), nil
}

// canRecreate reports whether an administrator allows new values in place of lost data. That needs an
// entry with recreate in spec.adoptions of the provider config. Each entry names a previous owner.
func canRecreate(f *facts, name string, adoptions []v1alpha1.Adoption) bool {
	fromRecordedOwner := f.owner.Adoption(recordedMark(f.kvSecret.metadata), name, adoptions)
	if fromRecordedOwner != nil && fromRecordedOwner.Recreate {
		return true
	}
	// The entry for a deleted KV secret names no previous owner. An interrupted reconcile may have
	// written the owner's tags since, so that entry stays valid until the first version exists.
	fromNoOwner := f.owner.Adoption(nil, name, adoptions)
	return fromNoOwner != nil && fromNoOwner.Recreate && f.kvSecret.version() == 0
}

// planWrites returns the plan that stores the data and all tags.
func planWrites(params v1alpha1.BaoSecretParameters, f *facts, rot rotationPlan, data map[string]json.RawMessage, dataChanged bool) *plan {
	metadata, version := f.kvSecret.metadata, f.kvSecret.version()
	ownerTags := markTags(f.owner)
	ownerTags[openbao.TagRetained] = "" // The KV secret has an owner, so it is not retained any more.
	dataTags := map[string]string{tagGenerated: generatedTag(params.Data, data)}
	if dataChanged {
		return &plan{
			metadata: metadataWrite(metadata, mergeTags(ownerTags, rot.tagsBeforeData), params.MaxVersions),
			data:     data, tagsAfterData: mergeTags(dataTags, rot.tagsAfterData),
			readVersion: version, startedRotation: rot.tagsBeforeData[tagRotating],
		}
	}

	// Without new data, one write sets all tags.
	rotationTags := mergeTags(rot.tagsBeforeData, rot.tagsAfterData)
	if rot.due {
		// The spec has no generated values to replace, so the current version completes the rotation.
		rotationTags = completionTags(newRotation(params.Rotation, version).String())
	}
	return &plan{metadata: metadataWrite(metadata, mergeTags(ownerTags, dataTags, rotationTags), params.MaxVersions), readVersion: version}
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
