// Package ownership decides who can change a KV secret, policy or role of OpenBao.
//
// The provider stores a Mark in each of them, and compares it with the mark of the managed resource
// before each change. A recorded mark is nil if the provider did not create the external resource.
package ownership

import (
	"fmt"
	"slices"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
)

// A Mark identifies the owner: a claim, a composite resource, or a standalone managed resource.
type Mark struct {
	ControlPlane string
	// UID, Namespace and Name are those of the owner.
	UID, Namespace, Name string
	// Holder is the UID of the managed resource that acts for the owner. Only it can delete the
	// external resource.
	Holder string
}

// Owner returns namespace/name.
func (m *Mark) Owner() string { return m.Namespace + "/" + m.Name }

// SameOwner reports whether a recorded mark has the same owner.
func (m *Mark) SameOwner(recorded *Mark) bool {
	return recorded != nil && recorded.ControlPlane == m.ControlPlane && recorded.UID == m.UID
}

// SameHolder reports whether the same managed resource wrote a recorded mark.
func (m *Mark) SameHolder(recorded *Mark) bool {
	return recorded != nil && recorded.ControlPlane == m.ControlPlane && recorded.Holder == m.Holder
}

// CanChange reports whether the owner can change the existing external resource at a path. That needs
// the same owner, or an entry that an administrator has added to spec.adoptions of the provider config:
// for the recorded control plane, or for this path.
func (m *Mark) CanChange(recorded *Mark, path string, adoptions []v1alpha1.Adoption) bool {
	// Owners in a previous cluster had other UIDs, so the name decides.
	previousClusters := commonv1alpha1.Adopted(adoptions, commonv1alpha1.AdoptionFromControlPlane)
	migrated := recorded != nil && recorded.Owner() == m.Owner() && slices.Contains(previousClusters, recorded.ControlPlane)
	return m.SameOwner(recorded) || migrated || m.Adoption(recorded, path, adoptions) != nil
}

// Adoption returns the entry of spec.adoptions that transfers the external resource at a path from
// the recorded owner to this one, or nil.
func (m *Mark) Adoption(recorded *Mark, path string, adoptions []v1alpha1.Adoption) *v1alpha1.Adoption {
	want := m.entry(recorded, path)
	for _, a := range adoptions {
		if a.Path == want.Path && a.From == want.From && a.To == want.To {
			return &a
		}
	}
	return nil
}

// Conflict returns the error for an external resource that the owner cannot change. It names the
// setting with which users can choose another one, and the entry that allows the adoption.
func (m *Mark) Conflict(recorded *Mark, path, setting string) error {
	problem := "was not created by this provider"
	if recorded != nil {
		problem = fmt.Sprintf("belongs to %s (%s)", recorded.Owner(), recorded.UID)
	}
	err := fmt.Errorf("%q %s: use another %s, or ask an administrator to add %s under spec.adoptions of the provider config",
		path, problem, setting, connect.AdoptionEntry(m.entry(recorded, path)))
	return connect.WithReason(err, v1alpha1.ReasonConflict)
}

// entry returns the entry of spec.adoptions from the recorded owner to this one.
func (m *Mark) entry(recorded *Mark, path string) v1alpha1.Adoption {
	from := commonv1alpha1.AdoptionFromUnregistered
	if recorded != nil {
		from = recorded.UID
	}
	return v1alpha1.Adoption{Path: path, AdoptionTarget: commonv1alpha1.AdoptionTarget{From: from, To: m.Owner()}}
}
