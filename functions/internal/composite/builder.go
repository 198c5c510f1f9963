package composite

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/runtime/schema"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
)

// A Builder collects the desired composed resources and the requirements of one call. It keeps the
// first error, so a function checks Err only once, at its end.
type Builder struct {
	Input

	Subject Subject
	// Labels go into the manifests of the composed resources that Get returns afterwards.
	Labels map[string]string
	// Resources are the desired composed resources by composition resource name.
	Resources    map[string]Resource
	Requirements map[string]*fnv1.ResourceSelector
	Err          error
}

// NewBuilder returns a Builder without desired resources, and decodes the spec of the composite
// resource. Unknown fields are an error, because the function would silently ignore them.
func NewBuilder(in Input, spec any) (*Builder, error) {
	subject, err := SubjectOf(in.Composite, in.Required)
	if err != nil {
		return nil, fmt.Errorf("composite: %w", err)
	}
	own := OwnSpec(in.Composite)
	if own == nil {
		return nil, errors.New("composite: spec: required, and must be an object")
	}
	if err := decodeStrict(own, spec); err != nil {
		return nil, fmt.Errorf("composite: spec.%w", err)
	}
	return &Builder{Input: in, Subject: subject, Resources: map[string]Resource{}, Requirements: map[string]*fnv1.ResourceSelector{}}, nil
}

// Fail sets Err, unless there was an earlier error.
func (b *Builder) Fail(err error) { b.Err = cmp.Or(b.Err, err) }

// Encode converts any value that encodes to a JSON object.
func (b *Builder) Encode(v any) *structpb.Struct {
	out := &structpb.Struct{}
	text, err := json.Marshal(v)
	if err == nil {
		err = out.UnmarshalJSON(text)
	}
	if err != nil {
		b.Fail(fmt.Errorf("cannot encode %T: %w", v, err))
	}
	return out
}

// Require asks Crossplane to fetch and watch objects, and returns them. Until Crossplane calls the
// function again with these objects, fetched is false.
func Require[Spec, Status any](b *Builder, requirement string, selector *fnv1.ResourceSelector) (objects []Object[Spec, Status], fetched bool) {
	b.Requirements[requirement] = selector
	items, fetched := b.Required[requirement]
	objects = make([]Object[Spec, Status], len(items))
	for i, item := range items {
		if err := decode(item, &objects[i]); err != nil {
			b.Fail(fmt.Errorf("required resource %q: %w", requirement, err))
		}
	}
	return objects, fetched
}

// ByName selects one object. The namespace is empty for a cluster-scoped kind.
func ByName(gvk schema.GroupVersionKind, namespace, name string) *fnv1.ResourceSelector {
	s := &fnv1.ResourceSelector{ApiVersion: gvk.GroupVersion().String(), Kind: gvk.Kind, Match: &fnv1.ResourceSelector_MatchName{MatchName: name}}
	if namespace != "" {
		s.Namespace = &namespace
	}
	return s
}
