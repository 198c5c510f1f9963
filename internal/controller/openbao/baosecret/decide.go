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

// Keys of the custom metadata, in addition to the mark of the owner. The provider does not change the
// keys of other clients.
const (
	// tagRotating is the rotation that was started, and tagRotated the last one that was completed.
	tagRotating = "terdut-rotating"
	tagRotated  = "terdut-rotated"
	// tagGenerated has hashes of the keys with generated values. If such a key is missing, it was
	// removed.
	tagGenerated = "terdut-generated"
)

// A plan has up to three writes to a KV secret. Tags are entries of its custom metadata, and an empty
// value removes a tag. The order lets the next reconcile finish an interrupted plan:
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
	// rotation is the value of tagRotating, if the plan rotates values.
	rotation string
}

func (p *plan) creates() bool { return p.readVersion == 0 }
func (p *plan) empty() bool   { return p.metadata == nil && p.data == nil }

// decide compares the KV secret with the spec. It has no side effects. An error has a condition reason,
// and says what blocks all writes.
func decide(mg *v1alpha1.BaoSecret, f *facts, cfg *connect.OpenBaoConfig, name string) (*plan, error) {
	params, secret, recorded := mg.Spec.ForProvider, f.kvSecret, recordedMark(f.kvSecret.metadata)
	// An administrator can allow new values for lost data, in an adoption of the provider config. One
	// for a missing KV secret (no mark) stays valid until data is written, even if an interrupted
	// reconcile has already written the tags of the owner.
	canRecreate := func(from *ownership.Mark) bool {
		a := f.owner.Adoption(from, name, cfg.Server.Adoptions)
		return a != nil && a.Recreate
	}
	recreate := canRecreate(recorded) || (secret.version() == 0 && canRecreate(nil))
	loss := describeLoss(mg, secret)
	switch {
	case !f.canChange:
		return nil, conflict(recorded, f.owner, name)
	case loss != "" && !recreate:
		return nil, connect.WithReason(fmt.Errorf("KV secret %q %s: restore it, or ask an administrator to allow a new KV secret with recreate "+
			"in spec.adoptions of the provider config", name, loss), v1alpha1.ReasonDataLost)
	case !f.allowed:
		return nil, connect.WithReason(fmt.Errorf("ClusterProviderConfig %q does not allow new KV secrets in namespace %q: use another one, "+
			"or ask an administrator to add the namespace to spec.allowedNamespaces", cfg.Object.GetName(), mg.GetNamespace()), v1alpha1.ReasonRefNotPermitted)
	case f.sourceError != nil:
		return nil, connect.WithReason(f.sourceError, v1alpha1.ReasonSourceNotReady)
	}

	rot := planRotation(params, secret, f.owner, f.rotationWritten)
	data, dataChanged, err := desired(values{
		items: params.Data, current: secret.data, sources: f.sources, generatedHashes: recordedHashes(secret), rotate: rot.newValues, recreate: recreate,
	})
	if err != nil {
		return nil, connect.WithReason(err, connect.ReasonOf(err, v1alpha1.ReasonTemplateFailed))
	}
	return planWrites(params, f, rot, data, dataChanged), nil
}

// planWrites returns the plan that stores the data. rot has the tags that a rotation needs before and
// after the data is written.
func planWrites(params v1alpha1.BaoSecretParameters, f *facts, rot rotationPlan, data map[string]json.RawMessage, dataChanged bool) *plan {
	p := &plan{readVersion: f.kvSecret.version()}
	before := markTags(f.owner)
	before[openbao.TagRetained] = "" // The KV secret has an owner, so it is not retained any more.
	maps.Copy(before, rot.before)
	rot.after[tagGenerated] = generatedTag(params.Data, data)

	if dataChanged {
		p.data, p.tagsAfterData = data, rot.after
		p.rotation = rot.before[tagRotating]
	} else {
		if rot.newValues {
			// The spec has no generated values to replace, so the current version completes the rotation.
			markRotated(rot.after, newRotation(params.Rotation, p.readVersion).String())
		}
		maps.Copy(before, rot.after) // Without new data, the first write sets all tags.
	}
	p.metadata = metadataWrite(f.kvSecret.metadata, before, params.MaxVersions)
	return p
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
	tags := map[string]string{}
	maps.Copy(tags, m.CustomMetadata)
	maps.Copy(tags, changes)
	maps.DeleteFunc(tags, func(_, v string) bool { return v == "" })
	if maps.Equal(m.CustomMetadata, tags) && (maxVersions == nil || int(*maxVersions) == m.MaxVersions) {
		return nil
	}
	return &openbao.MetadataWrite{CustomMetadata: tags, MetadataVersion: m.MetadataVersion, MaxVersions: maxVersions}
}
