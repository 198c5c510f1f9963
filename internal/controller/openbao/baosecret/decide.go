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

// A plan has up to three writes to a KV secret. Tags are entries of its custom metadata, and an empty
// value removes a tag. The order lets the next reconcile finish an interrupted plan:
//
//  1. metadata: the tags of the owner, and tagRotating, which announces a rotation.
//  2. data: the new version.
//  3. tagsAfterData: tagGenerated lists the generated keys. tagRotated replaces tagRotating.
type plan struct {
	// reason and message say why the plan is blocked. Nothing is written then.
	reason  xpv2.ConditionReason
	message string

	metadata      *openbao.MetadataWrite
	data          map[string]json.RawMessage
	tagsAfterData map[string]string // Only set together with data.
	// readVersion is the version that data replaces, for check-and-set. It is 0 if there is none.
	readVersion int
	// rotation is the value of tagRotating, if the plan rotates values.
	rotation string
}

func (p *plan) blocked() bool { return p.reason != "" }
func (p *plan) creates() bool { return p.readVersion == 0 }
func (p *plan) empty() bool   { return p.metadata == nil && p.data == nil }

// decide compares the KV secret with the spec. It has no side effects.
func decide(mg *v1alpha1.BaoSecret, f *facts, cfg *connect.OpenBaoConfig, name string) *plan {
	params, secret := mg.Spec.ForProvider, f.kvSecret
	// An administrator can allow new values for lost data, in an adoption of the provider config. One
	// for a missing KV secret (nil metadata) stays valid until data is written, even if an interrupted
	// reconcile has already written the tags of the owner.
	recreateMissing := secret.version() == 0 && canRecreate(nil, name, f.owner, cfg.Server)
	recreate := recreateMissing || canRecreate(secret.metadata, name, f.owner, cfg.Server)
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

// planWrites returns the plan that stores the data. rot has the tags that a rotation needs before and
// after the data is written.
func planWrites(params v1alpha1.BaoSecretParameters, f *facts, rot rotationPlan, data map[string]json.RawMessage, dataChanged bool) *plan {
	p := &plan{readVersion: f.kvSecret.version()}
	before := f.owner.tags()
	before[tagRetained] = "" // The KV secret has an owner, so it is not retained any more.
	maps.Copy(before, rot.before)
	rot.after[tagGenerated] = generatedKeys(params.Data, data)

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

// metadataWrite returns the write that changes the custom metadata, or nil if nothing changes.
func metadataWrite(m *openbao.Metadata, changes map[string]string, maxVersions *int32) *openbao.MetadataWrite {
	w := &openbao.MetadataWrite{CustomMetadata: merge(m, changes), MaxVersions: maxVersions}
	if m == nil {
		return w
	}
	if maps.Equal(m.CustomMetadata, w.CustomMetadata) && (w.MaxVersions == nil || *w.MaxVersions == m.MaxVersions) {
		return nil
	}
	w.MetadataVersion = m.MetadataVersion
	return w
}
