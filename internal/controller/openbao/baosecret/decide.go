package baosecret

import (
	"encoding/json"
	"fmt"
	"maps"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/connect"
)

// A plan has the changes of a KV secret, in the order in which they are written. Tags are entries
// of its custom metadata. If reason is set, the plan is blocked and nothing is written.
type plan struct {
	reason  xpv2.ConditionReason
	message string

	// metadata marks the KV secret before its data is written.
	metadata *openbao.MetadataWrite
	// data replaces the current version.
	data    map[string]json.RawMessage
	version int
	// tags are the changes of the custom metadata after the data was written.
	tags map[string]string
	// rotation is the value of tagRotating, if the plan rotates values.
	rotation string
}

func (p *plan) empty() bool { return p.metadata == nil && p.data == nil }

// decide compares the KV secret with the spec. It has no side effects.
func decide(mg *v1alpha1.BaoSecret, f *facts, cfg *connect.OpenBaoConfig, name string) *plan {
	params, secret := mg.Spec.ForProvider, f.kvSecret
	// An adoption that allows recreating a missing KV secret stays valid until data is written,
	// even if an interrupted reconcile has already written the ownership tags.
	recreate := canRecreate(secret.metadata, name, f.owner, cfg.Server) || (secret.version() == 0 && canRecreate(nil, name, f.owner, cfg.Server))
	loss := describeLoss(mg, secret)
	switch {
	case ownershipOf(secret.metadata, name, f.owner, cfg.Server) == conflicting:
		return &plan{reason: v1alpha1.ReasonConflict, message: f.owner.conflict(secret.metadata, name)}
	case loss != "" && !recreate:
		return &plan{reason: v1alpha1.ReasonDataLost,
			message: fmt.Sprintf("KV secret %q %s: restore it, or ask an administrator to allow a new KV secret with recreate "+
				"in spec.adoptions of the provider config", name, loss)}
	case !f.allowed:
		return &plan{reason: v1alpha1.ReasonRefNotPermitted, message: fmt.Sprintf("ClusterProviderConfig %q does not allow new KV secrets in namespace %q: "+
			"use another one, or ask an administrator to add the namespace to spec.allowedNamespaces", cfg.Object.GetName(), mg.GetNamespace())}
	case f.sourceError != nil:
		return &plan{reason: v1alpha1.ReasonSourceNotReady, message: f.sourceError.Error()}
	}

	rot := planRotation(params, secret, f.owner, f.rotationWritten)
	data, dataChanged, err := desired(values{
		items: params.Data, current: secret.data, sources: f.sources, lost: lostKeys(params.Data, secret), rotate: rot.newValues, recreate: recreate,
	})
	if err != nil {
		return &plan{reason: connect.ReasonOf(err, v1alpha1.ReasonTemplateFailed), message: err.Error()}
	}
	return planWrites(params, f, rot, data, dataChanged)
}

// planWrites returns the plan that stores the data. Tags that describe new data are written after
// it. If the data has not changed, one write sets all tags.
func planWrites(params v1alpha1.BaoSecretParameters, f *facts, rot rotationPlan, data map[string]json.RawMessage, dataChanged bool) *plan {
	p := &plan{version: f.kvSecret.version(), tags: rot.after}
	p.tags[tagGenerated] = generatedKeys(params.Data, data)
	tagsBeforeData := f.owner.tags()
	tagsBeforeData[tagRetained] = "" // An empty value removes the tag.
	maps.Copy(tagsBeforeData, rot.before)
	if dataChanged {
		p.data, p.rotation = data, rot.before[tagRotating]
	} else {
		if rot.newValues {
			// The spec has no generated values, so the rotation is complete without a new version.
			tagsBeforeData[tagRotating], p.tags[tagRotated] = "", newRotation(params.Rotation, p.version).String()
		}
		maps.Copy(tagsBeforeData, p.tags)
	}
	p.metadata = metadataWrite(f.kvSecret.metadata, tagsBeforeData, params.MaxVersions)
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

// metadataWrite returns the write that changes the custom metadata, or nil if nothing changes.
func metadataWrite(m *openbao.Metadata, changes map[string]string, maxVersions *int32) *openbao.MetadataWrite {
	w := &openbao.MetadataWrite{CustomMetadata: merge(m, changes)}
	if maxVersions != nil {
		n := int(*maxVersions)
		w.MaxVersions = &n
	}
	if m == nil {
		return w
	}
	if maps.Equal(m.CustomMetadata, w.CustomMetadata) && (w.MaxVersions == nil || *w.MaxVersions == m.MaxVersions) {
		return nil
	}
	w.MetadataVersion = m.MetadataVersion
	return w
}
