package server

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
)

// annotationDesired has a hash of the labels and the spec that Crossplane applied last. It detects
// fields that the function no longer sets. Comparing specs cannot, because a leftover field looks
// like a default or a field of another controller.
const annotationDesired = "terdut.ryuvia.com/desired"

// matches reports whether Crossplane has applied a manifest, and no user has changed its fields
// since.
func matches(o *object, manifest *structpb.Struct) bool {
	return o.Metadata.Annotations[annotationDesired] == field(manifest, "metadata", "annotations", annotationDesired).GetStringValue() &&
		contains(field(o.manifest, "metadata", "labels"), field(manifest, "metadata", "labels")) &&
		contains(field(o.manifest, "spec"), field(manifest, "spec"))
}

// stamp sets annotationDesired.
func stamp(manifest *structpb.Struct) error {
	labelsAndSpec := structpb.ListValue{Values: []*structpb.Value{field(manifest, "metadata", "labels"), field(manifest, "spec")}}
	b, err := json.Marshal(labelsAndSpec.AsSlice())
	if err != nil {
		return fmt.Errorf("cannot encode spec: %w", err)
	}
	h := sha256.Sum256(b)
	field(manifest, "metadata", "annotations").GetStructValue().Fields[annotationDesired] = structpb.NewStringValue(hex.EncodeToString(h[:16]))
	return nil
}

// field returns the value at a path.
func field(s *structpb.Struct, path ...string) *structpb.Value {
	v := structpb.NewStructValue(s)
	for _, name := range path {
		v = v.GetStructValue().GetFields()[name]
	}
	return v
}

// contains reports whether an observed value has all fields and items of a desired one. Items are
// compared by name or, if they have none, by position.
func contains(observed, desired *structpb.Value) bool {
	switch d := desired.GetKind().(type) {
	case nil:
		return true
	case *structpb.Value_StructValue:
		for name, value := range d.StructValue.GetFields() {
			o := observed.GetStructValue().GetFields()[name]
			if o == nil || !contains(o, value) {
				return false
			}
		}
		return true
	case *structpb.Value_ListValue:
		items := observed.GetListValue().GetValues()
		byName := map[string]*structpb.Value{}
		for _, o := range items {
			byName[nameOf(o)] = o
		}
		for i, value := range d.ListValue.GetValues() {
			o := byName[nameOf(value)]
			if nameOf(value) == "" {
				if len(items) != len(d.ListValue.GetValues()) {
					return false
				}
				o = items[i]
			}
			if o == nil || !contains(o, value) {
				return false
			}
		}
		return true
	}
	return proto.Equal(observed, desired)
}

func nameOf(item *structpb.Value) string {
	return item.GetStructValue().GetFields()["name"].GetStringValue()
}
