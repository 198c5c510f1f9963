package composite

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"unicode"

	"google.golang.org/protobuf/types/known/structpb"
	kjson "sigs.k8s.io/json"
)

// Pick returns an object with only the named fields.
func Pick(s *structpb.Struct, fields ...string) *structpb.Struct {
	out := &structpb.Struct{Fields: make(map[string]*structpb.Value, len(fields))}
	for _, f := range fields {
		if v, ok := s.GetFields()[f]; ok {
			out.Fields[f] = v
		}
	}
	return out
}

// field returns a nested field of an object, or nil if it does not exist.
func field(s *structpb.Struct, path ...string) (v *structpb.Value) {
	for _, name := range path {
		v = s.GetFields()[name]
		s = v.GetStructValue()
	}
	return v
}

// decode converts a struct to a Go value. It ignores unknown fields.
func decode(s *structpb.Struct, into any) error {
	b, err := json.Marshal(s.AsMap()) // Twice as fast as protojson.Marshal.
	if err != nil {
		return fmt.Errorf("cannot convert to JSON: %w", err)
	}
	return withPath(kjson.UnmarshalCaseSensitivePreserveInts(b, into))
}

// decodeStrict is like decode, but unknown fields are an error.
func decodeStrict(s *structpb.Struct, into any) error {
	b, err := json.Marshal(s.AsMap())
	if err != nil {
		return fmt.Errorf("cannot convert to JSON: %w", err)
	}
	unknown, err := kjson.UnmarshalStrict(b, into)
	if err != nil {
		return withPath(err)
	}
	if len(unknown) == 0 {
		return nil
	}
	// json.Marshal sorts the fields, so each call reports the same one.
	if first, ok := errors.AsType[kjson.FieldError](unknown[0]); ok {
		return fmt.Errorf("%s: unknown field", first.FieldPath())
	}
	return unknown[0]
}

// withPath adds the path of a field with the wrong type. The message does not have the value,
// because it can be secret.
func withPath(err error) error {
	te, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok || te.Field == "" {
		return err
	}
	// The path has the names of embedded Go structs, which start with an upper-case letter.
	var path []string
	for part := range strings.SplitSeq(te.Field, ".") {
		if part != "" && !unicode.IsUpper(rune(part[0])) {
			path = append(path, part)
		}
	}
	return fmt.Errorf("%s: must be %s, not %s", strings.Join(path, "."), jsonType(te.Type), te.Value)
}

// jsonType returns the name of the JSON type for a Go type.
func jsonType(t reflect.Type) string {
	switch t.Kind() {
	case reflect.Pointer:
		return jsonType(t.Elem())
	case reflect.Struct, reflect.Map:
		return "an object"
	case reflect.Slice:
		return "an array"
	case reflect.Bool:
		return "a boolean"
	case reflect.Int32, reflect.Int64:
		return "an integer of " + strconv.Itoa(t.Bits()) + " bits"
	}
	return "a string"
}
