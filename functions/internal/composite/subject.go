package composite

import (
	"errors"

	"google.golang.org/protobuf/types/known/structpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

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

// ReportableGeneration returns the observedGeneration of an earlier call, or 0 if it would mislead.
// While ClaimDiffers, the function has not seen the claim's current spec. A value that is not below
// the claim's generation would tell users that it has.
func (s Subject) ReportableGeneration(observed int64) int64 {
	if s.ClaimDiffers && observed >= s.claimGeneration {
		return 0
	}
	return observed
}

// metadataOf returns the metadata of a composite resource.
func metadataOf(xr *structpb.Struct) (metav1.ObjectMeta, error) {
	var o Object[struct{}, struct{}]
	err := decode(Pick(xr, "metadata"), &o)
	switch {
	case err != nil:
		return o.Metadata, err
	case o.Metadata.Name == "":
		return o.Metadata, errors.New("metadata.name: required")
	case o.Metadata.UID == "":
		return o.Metadata, errors.New("metadata.uid: required")
	}
	return o.Metadata, nil
}
