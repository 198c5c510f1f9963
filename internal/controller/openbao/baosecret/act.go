package baosecret

import (
	"context"
	"errors"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/ownership"
)

// act applies a plan and returns the new KV secret. Tags are entries of its custom metadata. act first
// writes the tags that mark the owner and announce a rotation (tagRotating), then the data, then the
// tags that describe that data. After an interruption, the next reconcile continues.
func (e *external) act(ctx context.Context, owner *ownership.Mark, p *plan) (kvSecret, error) {
	if p.metadata != nil {
		if err := e.client.WriteMetadata(ctx, e.mount, e.path, *p.metadata); err != nil {
			return kvSecret{}, err
		}
		if err := retryStale(func() error { return e.verifyMark(ctx, owner, p) }); err != nil {
			e.cancelRotationOnCASMismatch(ctx, owner, p, err)
			return kvSecret{}, err
		}
	}
	if p.data == nil {
		return e.read(ctx, p.readVersion)
	}
	if _, err := e.client.WriteData(ctx, e.mount, e.path, p.data, p.readVersion); err != nil {
		e.cancelRotationOnCASMismatch(ctx, owner, p, err)
		return kvSecret{}, err
	}
	secret, err := e.read(ctx, p.readVersion+1)
	if err != nil {
		return secret, err
	}
	return secret, e.changeTags(ctx, owner, secret.metadata, p.tagsAfterData)
}

// verifyMark verifies that the KV secret still has the mark of the owner, and the version that was
// read. If two control planes mark a KV secret at the same time, the last mark wins.
func (e *external) verifyMark(ctx context.Context, owner *ownership.Mark, p *plan) error {
	m, err := e.client.ReadMetadata(ctx, e.mount, e.path)
	if err != nil && !openbao.IsNotFound(err) {
		return err
	}
	// A standby node may not show the write yet. The write increments the MetadataVersion that it
	// was based on, except on servers without metadata versions, which always report 0.
	predatesWrite := m == nil || (m.MetadataVersion != 0 && m.MetadataVersion <= p.metadata.MetadataVersion)
	if predatesWrite {
		return errStale
	}
	if !owner.SameOwner(recordedMark(m)) {
		return conflict(recordedMark(m), owner, e.name)
	}
	if m.CurrentVersion != p.readVersion {
		return connect.WithReason(errors.New("the KV secret was changed by another client: retrying"), v1alpha1.ReasonCASMismatch)
	}
	return nil
}

// changeTags changes the tags on the server and in m, if the KV secret still belongs to the owner.
func (e *external) changeTags(ctx context.Context, owner *ownership.Mark, m *openbao.Metadata, changes map[string]string) error {
	if !owner.SameOwner(recordedMark(m)) {
		return nil
	}
	w := metadataWrite(m, changes, nil)
	if w == nil {
		return nil
	}
	if err := e.client.WriteMetadata(ctx, e.mount, e.path, *w); err != nil {
		return err
	}
	m.CustomMetadata = w.CustomMetadata
	return nil
}

// cancelRotationOnCASMismatch removes tagRotating if the plan failed because another client wrote a
// version first. The tag announces that version number, so the next reconcile could mistake the other
// client's version for the result of the rotation.
//
// The removal is best effort, because rotationWritten also compares the values. That comparison is
// wrong only if the other client replaced all generated values, or if a compared version is deleted.
func (e *external) cancelRotationOnCASMismatch(ctx context.Context, owner *ownership.Mark, p *plan, planErr error) {
	if p.startedRotation == "" || ReasonOf(planErr) != v1alpha1.ReasonCASMismatch {
		return
	}
	if p.metadata == nil {
		// This plan wrote no tags, so an earlier plan wrote tagRotating. The unexpected version may be
		// the result of that plan, so the tag must stay.
		return
	}
	m, err := e.client.ReadMetadata(ctx, e.mount, e.path)
	if err == nil && m.CustomMetadata[tagRotating] == p.startedRotation {
		_ = e.changeTags(ctx, owner, m, map[string]string{tagRotating: ""})
	}
}
