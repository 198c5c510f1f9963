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
	sameHash := o.Metadata.Annotations[annotationDesired] == field(manifest, "metadata", "annotations", annotationDesired).GetStringValue()
	hasLabels := contains(field(o.manifest, "metadata", "labels"), field(manifest, "metadata", "labels"))
	return sameHash && hasLabels && contains(field(o.manifest, "spec"), field(manifest, "spec"))
}

// setDesiredHash sets annotationDesired.
func setDesiredHash(manifest *structpb.Struct) error {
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

// contains reports whether an observed value has all fields and items of a desired one.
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
		return containsItems(observed.GetListValue().GetValues(), d.ListValue.GetValues())
	}
	return proto.Equal(observed, desired)
}

// containsItems is contains for lists. It compares items by name. Items without a name are compared
// by position, so both lists must have the same length then.
func containsItems(observed, desired []*structpb.Value) bool {
	nameOf := func(item *structpb.Value) string { return field(item.GetStructValue(), "name").GetStringValue() }
	byName := map[string]*structpb.Value{}
	for _, item := range observed {
		byName[nameOf(item)] = item
	}
	for i, want := range desired {
		var have *structpb.Value
		if name := nameOf(want); name != "" {
			have = byName[name]
		} else if len(observed) == len(desired) {
			have = observed[i]
		}
		if have == nil || !contains(have, want) {
			return false
		}
	}
	return true
}
