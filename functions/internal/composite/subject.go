package composite

import (
	"errors"
	"slices"

	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/types"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// A Meta has the fields of metadata that functions read.
type Meta struct {
	Namespace         string            `json:"namespace"`
	Name              string            `json:"name"`
	UID               types.UID         `json:"uid"`
	Generation        int64             `json:"generation"`
	Annotations       map[string]string `json:"annotations"`
	DeletionTimestamp string            `json:"deletionTimestamp"`
	CreationTimestamp string            `json:"creationTimestamp"`
	Labels            map[string]string `json:"labels"`
	OwnerReferences   []OwnerReference  `json:"ownerReferences"`
}

// An OwnerReference has the fields of an owner reference that functions read.
type OwnerReference struct {
	Kind       string    `json:"kind"`
	Name       string    `json:"name"`
	UID        types.UID `json:"uid"`
	Controller bool      `json:"controller"`
}

// ControlledBy reports whether the object with this UID is the controller.
func (m Meta) ControlledBy(uid types.UID) bool {
	return slices.ContainsFunc(m.OwnerReferences, func(r OwnerReference) bool { return r.Controller && r.UID == uid })
}

// A Subject is the object that a user has created: a namespaced composite resource, or the claim of
// a cluster-scoped one. Functions derive names, paths and status.observedGeneration from it, so that
// the results are the same with and without claims.
type Subject struct {
	types.NamespacedName
	UID    types.UID
	Labels map[string]string
	// Generation is the subject's generation that matches the spec of the composite resource. It is
	// 0 if ClaimDiffers.
	Generation int64
	// ClaimDiffers is true until Crossplane has copied a change of the claim's spec to the composite
	// resource. The function sees only the previous spec then.
	ClaimDiffers bool
	// Composite is the UID of the composite resource, which controls the composed resources.
	Composite types.UID

	// The other fields are zero without a claim.
	claimGeneration int64
	claimStatus     xpv2.ConditionedStatus
	// claimPaused is true while Crossplane does not update the claim.
	claimPaused bool
}

// SubjectOf returns the subject of a composite resource. Required must have the claim of a
// cluster-scoped one, see RequireClaim.
func SubjectOf(xr *structpb.Struct, required map[string][]*structpb.Struct) (Subject, error) {
	m, err := metadataOf(xr)
	if err != nil {
		return Subject{}, err
	}
	if m.Namespace == "" {
		return subjectOfClaim(xr, m, required)
	}
	return Subject{
		NamespacedName: types.NamespacedName{Namespace: m.Namespace, Name: m.Name}, UID: m.UID, Labels: m.Labels, Generation: m.Generation, Composite: m.UID,
	}, nil
}

// ReportableGeneration returns the observedGeneration of an earlier call, or 0 if that would tell
// users that the current spec of the claim was processed while ClaimDiffers.
func (s Subject) ReportableGeneration(observed int64) int64 {
	if s.ClaimDiffers && observed >= s.claimGeneration {
		return 0
	}
	return observed
}

// metadataOf returns the metadata of a composite resource.
func metadataOf(xr *structpb.Struct) (Meta, error) {
	out := struct {
		Metadata Meta `json:"metadata"`
	}{}
	err := Decode(Pick(xr, "metadata"), &out)
	switch m := out.Metadata; {
	case err != nil:
		return m, err
	case m.Name == "":
		return m, errors.New("metadata.name: required")
	case m.UID == "":
		return m, errors.New("metadata.uid: required")
	}
	return out.Metadata, nil
}
