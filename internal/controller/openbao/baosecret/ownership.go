package baosecret

import (
	"context"
	"fmt"
	"strings"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/ownership"
)

// A KV secret has a mark of ownership in tags, which are entries of its custom metadata. The mark
// names the owner, usually a composite, and the holder: the BaoSecret that acts for the owner.

const managedBy = "provider-terdut"

func markTags(m *ownership.Mark) map[string]string {
	return map[string]string{
		openbao.TagManagedBy:    managedBy,
		openbao.TagControlPlane: m.ControlPlane,
		openbao.TagOwnerUID:     m.UID,
		openbao.TagOwner:        m.Owner(),
		openbao.TagHolder:       m.Holder,
	}
}

// recordedMark returns the mark of a KV secret, or nil if it does not exist or is not managed by this
// provider.
func recordedMark(m *openbao.Metadata) *ownership.Mark {
	if m == nil || m.CustomMetadata[openbao.TagManagedBy] != managedBy {
		return nil
	}
	t := m.CustomMetadata
	namespace, name, _ := strings.Cut(t[openbao.TagOwner], "/")
	return &ownership.Mark{ControlPlane: t[openbao.TagControlPlane], UID: t[openbao.TagOwnerUID], Namespace: namespace, Name: name, Holder: t[openbao.TagHolder]}
}

func (e *external) desiredMark(ctx context.Context, mg *v1alpha1.BaoSecret) (*ownership.Mark, error) {
	o, err := e.owners.Of(ctx, mg, v1alpha1.BaoSecretGroupVersionKind)
	if err != nil {
		return nil, err
	}
	return &ownership.Mark{ControlPlane: e.controlPlane, UID: string(o.UID), Namespace: o.Namespace, Name: o.Name, Holder: string(mg.GetUID())}, nil
}

// canChange reports whether the owner can change the KV secret, or create it if m is nil.
func (e *external) canChange(ctx context.Context, owner *ownership.Mark, m *openbao.Metadata) (bool, error) {
	recorded := recordedMark(m)
	if m == nil || owner.CanChange(recorded, e.name, e.cfg.Server.Adoptions) {
		return true, nil
	}
	// An administrator can also let a recreated owner adopt the KV secret that its predecessor, a
	// deleted owner with the same name, has retained.
	adoptsRetained := len(commonv1alpha1.Adopted(e.cfg.Server.Adoptions, commonv1alpha1.AdoptionFromRetained)) > 0
	retained := recorded != nil && m.CustomMetadata[openbao.TagRetained] != ""
	if !adoptsRetained || !retained || owner.Namespace == "" || !isPredecessor(recorded, owner) {
		return false, nil
	}
	// A KV secret that is older than the namespace belongs to a previous namespace of that name.
	namespaceCreated, err := connect.NamespaceCreationTime(ctx, e.live, owner.Namespace)
	return err == nil && !m.Created.Before(namespaceCreated), err
}

// isPredecessor reports whether the recorded owner had the same namespace and name. Both owners must
// be composites, or both must be standalone BaoSecrets, which are their own owner and holder.
func isPredecessor(recorded, owner *ownership.Mark) bool {
	wasStandalone, isStandalone := recorded.Holder == recorded.UID, owner.Holder == owner.UID
	return recorded.ControlPlane == owner.ControlPlane && recorded.Owner() == owner.Owner() && wasStandalone == isStandalone
}

// ownerChanged reports whether the KV secret had an owner with another name, or none.
func ownerChanged(recorded, owner *ownership.Mark) bool {
	return recorded == nil || (recorded.UID != owner.UID && recorded.Owner() != owner.Owner())
}

// conflict returns the error for a KV secret of another owner.
func conflict(recorded, owner *ownership.Mark, name string) error {
	return fmt.Errorf("KV secret %w", owner.Conflict(recorded, name, "name or path"))
}
