package composite

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
)

// annotationDesired has a hash of the labels and the spec that Crossplane applied last. It detects
// fields that the function no longer sets. Comparing specs cannot, because a leftover field looks
// like a default or a field of another controller.
const annotationDesired = "terdut.ryuvia.com/desired"

// ComposeWithHash is like Compose, but needs no Go type for the fields that the function owns. The
// resource is up to date if Crossplane has applied this manifest, and no user has changed its
// fields since. It can have any other fields.
func (c *Composed[Spec, Status]) ComposeWithHash(spec any) {
	encoded := c.builder.Encode(spec)
	text, err := json.Marshal([]any{c.DesiredLabels, encoded.AsMap()})
	c.builder.Fail(err)
	sum := sha256.Sum256(text)
	c.DesiredAnnotations[annotationDesired] = hex.EncodeToString(sum[:16])

	observed := c.builder.Observed[c.resource]
	sameHash := c.Metadata.Annotations[annotationDesired] == c.DesiredAnnotations[annotationDesired]
	hasLabels := contains(field(observed, "metadata", "labels"), structpb.NewStructValue(c.builder.Encode(c.DesiredLabels)))
	hasSpec := contains(field(observed, "spec"), structpb.NewStructValue(encoded))
	c.setDesired(encoded, sameHash && hasLabels && hasSpec)
}

// contains reports whether an observed value has all fields and items of a desired one.
func contains(observed, desired *structpb.Value) bool {
	switch d := desired.GetKind().(type) {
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
