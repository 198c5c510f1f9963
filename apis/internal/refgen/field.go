package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
)

// A field is a row in the reference.
type field struct{ Path, Type, Default, Limits, Description string }

// within reports whether the field is at a path or below it.
func (f field) within(path string) bool { return strings.HasPrefix(f.Path+".", path+".") }

// fieldsOf returns the fields of an object, or of the elements of a list or map. Required fields come
// first, and each field is followed by its nested fields.
func fieldsOf(path string, s *extv1.JSONSchemaProps) []field {
	switch {
	case isLabelSelector(s), path == "status.conditions":
		return nil
	case s.Items != nil: // A list.
		return fieldsOf(path+"[]", elementSchema(s))
	case elementSchema(s) != nil: // A map.
		return fieldsOf(path+"{}", elementSchema(s))
	}
	var required, optional []field
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		p := new(s.Properties[name])
		f := field{Path: path + "." + name, Type: typeOf(p), Limits: strings.Join(limits(p), "; "), Description: p.Description}
		if p.Default != nil {
			f.Default = code(string(p.Default.Raw))
		}
		if element := elementSchema(p); element != nil {
			f.Description = cmp.Or(f.Description, element.Description)
		}
		if slices.Contains(s.Required, name) {
			f.Default = cmp.Or(f.Default, "required")
			required = slices.Concat(required, []field{f}, fieldsOf(f.Path, p))
		} else {
			optional = slices.Concat(optional, []field{f}, fieldsOf(f.Path, p))
		}
	}
	return append(required, optional...)
}

// isLabelSelector reports whether a field has the type LabelSelector of Kubernetes, whose
// documentation describes it.
func isLabelSelector(s *extv1.JSONSchemaProps) bool {
	_, ok := s.Properties["matchExpressions"]
	return ok
}

func typeOf(s *extv1.JSONSchemaProps) string {
	switch element := elementSchema(s); {
	case isLabelSelector(s):
		return "label selector"
	case s.XIntOrString:
		return "integer or string"
	case element != nil && s.Items != nil:
		return "list of " + typeOf(element)
	case element != nil:
		return "map to " + typeOf(element)
	case s.XPreserveUnknownFields != nil && *s.XPreserveUnknownFields:
		return "any"
	case s.Format != "":
		return s.Type + " (" + s.Format + ")"
	}
	return s.Type
}

// limits returns the validation rules of a field, including those of list items.
func limits(s *extv1.JSONSchemaProps) []string {
	var out []string
	add := func(format string, args ...any) { out = append(out, fmt.Sprintf(format, args...)) }
	if len(s.Enum) > 0 {
		values := make([]string, 0, len(s.Enum))
		for _, e := range s.Enum {
			values = append(values, code(strings.Trim(string(e.Raw), `"`)))
		}
		add("%s", strings.Join(values, ", "))
	}
	bounds(add, "", s.Minimum, s.Maximum)
	bounds(add, " characters", s.MinLength, s.MaxLength)
	bounds(add, " items", s.MinItems, s.MaxItems)
	bounds(add, " entries", s.MinProperties, s.MaxProperties)
	if s.Pattern != "" {
		add("matches %s", code(s.Pattern))
	}
	if len(s.XListMapKeys) > 0 {
		add("unique `%s`", strings.Join(s.XListMapKeys, "`, `"))
	}
	if s.XListType != nil && *s.XListType == "set" {
		add("no duplicates")
	}
	out = append(out, rules(s.XValidations)...)
	if element := elementSchema(s); element != nil {
		for _, l := range limits(element) {
			add("each: %s", l)
		}
	}
	return out
}

// elementSchema returns the schema of the elements of a list or map, or nil.
func elementSchema(s *extv1.JSONSchemaProps) *extv1.JSONSchemaProps {
	switch {
	case s.Items != nil:
		return s.Items.Schema
	case s.AdditionalProperties != nil:
		return s.AdditionalProperties.Schema
	}
	return nil
}

func bounds[T int64 | float64](add func(string, ...any), unit string, minimum, maximum *T) {
	// %v would show large numbers with an exponent.
	number := func(n *T) string { return strconv.FormatFloat(float64(*n), 'f', -1, 64) }
	switch {
	case minimum != nil && maximum != nil && *minimum == *maximum:
		add("%s%s", number(minimum), unit)
	case minimum != nil && maximum != nil:
		add("%s to %s%s", number(minimum), number(maximum), unit)
	case minimum != nil && (*minimum != 0 || unit == ""): // A minimum length of 0 is not a limit.
		add("at least %s%s", number(minimum), unit)
	case maximum != nil:
		add("at most %s%s", number(maximum), unit)
	}
}

// rules returns the error messages of validation rules.
func rules(validations extv1.ValidationRules) []string {
	out := make([]string, len(validations))
	for i, v := range validations {
		out[i] = cmp.Or(cell(v.Message), code(v.Rule))
	}
	return out
}

// code returns s as code for a table cell.
func code(s string) string { return "`" + strings.ReplaceAll(s, "|", `\|`) + "`" }

// cell returns s as text for a table cell.
func cell(s string) string { return strings.ReplaceAll(paragraph(s), "|", `\|`) }

// paragraph returns s in one line, with escaped HTML characters.
func paragraph(s string) string {
	return strings.NewReplacer("<", "&lt;", ">", "&gt;").Replace(strings.Join(strings.Fields(s), " "))
}
