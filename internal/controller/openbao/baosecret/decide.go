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

// A plan has the changes of a KV secret, in the order in which they are written. If there is a
// reason, nothing is written.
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
	params, r := mg.Spec.ForProvider, f.kvSecret
	// The permission to recreate a missing KV secret is still valid after the new KV secret was
	// marked.
	recreate := canRecreate(r.metadata, name, f.owner, cfg.Server) || r.version() == 0 && canRecreate(nil, name, f.owner, cfg.Server)
	loss := lost(mg, r)
	switch {
	case ownershipOf(r.metadata, name, f.owner, cfg.Server) == conflicting:
		return &plan{reason: v1alpha1.ReasonConflict, message: f.owner.conflict(r.metadata, name)}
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

	rot := rotate(params, r, f.owner, f.rotated)
	data, changed, err := desired(values{
		items: params.Data, current: r.data, sources: f.sources, lost: lostKeys(params.Data, r), rotate: rot.values, recreate: recreate,
	})
	if err != nil {
		return &plan{reason: connect.ReasonOf(err, v1alpha1.ReasonTemplateFailed), message: err.Error()}
	}
	p := &plan{version: r.version(), tags: rot.after}
	p.tags[tagGenerated] = generatedKeys(params.Data, data)
	before := f.owner.tags()
	before[tagRetained] = ""
	maps.Copy(before, rot.before)
	if changed {
		p.data, p.rotation = data, rot.before[tagRotating]
	} else {
		if rot.values {
			// The spec has no generated values.
			before[tagRotating], p.tags[tagRotated] = "", newRotation(params.Rotation, p.version).String()
		}
		maps.Copy(before, p.tags)
	}
	p.metadata = metadataWrite(r.metadata, before, params.MaxVersions)
	return p
}

// lost describes data that existed before, or returns "".
func lost(mg *v1alpha1.BaoSecret, r kvSecret) string {
	switch {
	case r.metadata == nil && wasCreated(mg):
		return "does not exist any more"
	case r.metadata != nil && r.version() == 0 && wasCreated(mg):
		return "has no versions any more"
	case r.version() > 0 && r.data == nil:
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
