package composite

import (
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/crossplane/function-sdk-go/request"
)

// requirementClaim is the name of the requirement for the claim of a cluster-scoped composite
// resource.
const requirementClaim = "claim"

// annotationPaused stops Crossplane from reconciling an object.
const annotationPaused = "crossplane.io/paused"

// RequireClaim adds a requirement for the claim of a cluster-scoped composite resource. It returns
// false if the request does not have the claim yet. Then the response is complete, and Crossplane
// calls the function again with the claim.
func RequireClaim(req *fnv1.RunFunctionRequest, rsp *fnv1.RunFunctionResponse) (fetched bool, err error) {
	xr := req.GetObserved().GetComposite().GetResource()
	m, err := metadataOf(xr)
	if err != nil {
		return false, err
	}
	if m.Namespace != "" {
		return true, nil // A namespaced composite resource has no claim.
	}
	ref, err := claimRefOf(xr)
	if err != nil {
		return false, err
	}
	if !request.HasCapability(req, fnv1.Capability_CAPABILITY_REQUIRED_RESOURCES) {
		// Crossplane would take the response as final, and delete all composed resources.
		return false, errors.New("claims need a version of Crossplane that supports required resources")
	}
	selector := ByName(ref.GroupVersionKind(), ref.Namespace, ref.Name)
	rsp.Requirements = &fnv1.Requirements{Resources: map[string]*fnv1.ResourceSelector{requirementClaim: selector}}
	_, fetched = req.GetRequiredResources()[requirementClaim]
	return fetched, nil
}

// crossplaneFields are the fields that Crossplane adds to the spec of composite resources and
// claims (package xcrd of crossplane-runtime v2.4).
var crossplaneFields = []string{
	"crossplane", "compositionRef", "compositionSelector", "compositionRevisionRef", "compositionRevisionSelector", "compositionUpdatePolicy",
	"resourceRefs", "claimRef", "resourceRef", "compositeDeletePolicy", "writeConnectionSecretToRef",
}

// OwnSpec returns the spec of a composite resource or claim without the fields that Crossplane
// adds. It returns nil if there is no spec.
func OwnSpec(obj *structpb.Struct) *structpb.Struct {
	spec := obj.GetFields()["spec"].GetStructValue()
	if spec == nil {
		return nil
	}
	out := &structpb.Struct{Fields: make(map[string]*structpb.Value, len(spec.GetFields()))}
	for f, v := range spec.GetFields() {
		if !slices.Contains(crossplaneFields, f) {
			out.Fields[f] = v
		}
	}
	return out
}

// A binding is the claimRef in the spec of a composite resource, or the resourceRef in that of a claim.
type binding struct {
	ClaimRef    *corev1.ObjectReference `json:"claimRef"`
	ResourceRef corev1.ObjectReference  `json:"resourceRef"`
}

func groupKindOf(xr *structpb.Struct) schema.GroupKind {
	return schema.FromAPIVersionAndKind(field(xr, "apiVersion").GetStringValue(), field(xr, "kind").GetStringValue()).GroupKind()
}

func claimRefOf(xr *structpb.Struct) (*corev1.ObjectReference, error) {
	var o Object[binding, struct{}]
	if err := decode(Pick(xr, "spec"), &o); err != nil {
		return nil, err
	}
	ref := o.Spec.ClaimRef
	switch {
	case ref == nil:
		return nil, errors.New("spec.claimRef: required for a cluster-scoped composite resource, " +
			"because composed resources are in the namespace of the claim")
	case slices.Contains([]string{ref.APIVersion, ref.Kind, ref.Namespace, ref.Name}, ""):
		return nil, errors.New("spec.claimRef: must have apiVersion, kind, namespace and name")
	case ref.GroupVersionKind().Group != groupKindOf(xr).Group:
		// A claim always has the same group. The function must not read other kinds, such as
		// Secrets.
		return nil, errors.New("spec.claimRef.apiVersion: must have the API group of the composite resource")
	}
	return ref, nil
}

// subjectOfClaim returns the claim of a cluster-scoped composite resource as a Subject. It verifies
// that the two objects refer to each other.
func subjectOfClaim(xr *structpb.Struct, m metav1.ObjectMeta, required map[string][]*structpb.Struct) (Subject, error) {
	ref, err := claimRefOf(xr)
	if err != nil {
		return Subject{}, err
	}
	items := required[requirementClaim]
	if len(items) == 0 {
		return Subject{}, fmt.Errorf("spec.claimRef: %s %q does not exist in namespace %q", ref.Kind, ref.Name, ref.Namespace)
	}
	var claim Object[binding, struct{}]
	if err := decode(Pick(items[0], "metadata", "spec"), &claim); err != nil {
		return Subject{}, fmt.Errorf("claim: %w", err)
	}
	c := claim.Metadata
	switch {
	case c.Namespace != ref.Namespace || c.Name != ref.Name || c.UID == "":
		return Subject{}, errors.New("claim: does not match spec.claimRef")
	case claim.Spec.ResourceRef.Name != m.Name || claim.Spec.ResourceRef.GroupVersionKind().GroupKind() != groupKindOf(xr):
		// Anyone who can create a composite resource can refer to any claim.
		return Subject{}, fmt.Errorf("claim: spec.resourceRef does not refer to this composite resource, %q", m.Name)
	}
	s := Subject{UID: c.UID, Labels: c.Labels, Composite: m.UID}
	s.Namespace, s.Name = c.Namespace, c.Name
	s.claimGeneration, s.claimStatus = c.Generation, statusOf(items[0]).ConditionedStatus
	s.claimPaused = c.Annotations[annotationPaused] == "true"
	s.ClaimDiffers = !proto.Equal(OwnSpec(xr), OwnSpec(items[0]))
	if !s.ClaimDiffers {
		s.Generation = c.Generation
	}
	return s, nil
}
