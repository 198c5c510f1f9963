package cli

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/client-go/openapi3"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
	"sigs.k8s.io/structured-merge-diff/v6/merge"
	"sigs.k8s.io/structured-merge-diff/v6/typed"
)

// A merger computes the result of a server-side apply. A dry run on the API server would need the
// right to change the objects, and would reject fields that only the new version has.
type merger struct {
	schemas openapi3.Root

	versions map[schema.GroupVersion]apiVersion
}

// An apiVersion has the schemas of an API group in one version.
type apiVersion struct {
	managedfields.TypeConverter

	schemas map[string]*spec.Schema
}

// apply returns the fields that change when a manager applies an object. The manager's name can have
// a suffix.
func (m *merger) apply(live, want *unstructured.Unstructured, manager, subresource string) ([]fieldChange, error) {
	gvk := live.GroupVersionKind()
	failed := func(err error) ([]fieldChange, error) {
		return nil, fmt.Errorf("cannot compare %s %q: %w", gvk.Kind, live.GetName(), err)
	}
	api, err := m.version(gvk.GroupVersion())
	if err != nil {
		return failed(err)
	}
	managers, applier := fieldpath.ManagedFields{}, manager
	for _, e := range live.GetManagedFields() {
		set := &fieldpath.Set{}
		if e.FieldsV1 == nil {
			continue
		}
		if err := set.FromJSON(e.FieldsV1.GetRawReader()); err != nil {
			return failed(err)
		}
		name := strings.Join([]string{e.Manager, string(e.Operation), e.Subresource}, "|")
		applied := e.Operation == metav1.ManagedFieldsOperationApply
		if applied && e.Subresource == subresource && strings.HasPrefix(e.Manager, manager) {
			applier = name
		}
		managers[name] = fieldpath.NewVersionedSet(set, fieldpath.APIVersion(e.APIVersion), applied)
	}
	live = live.DeepCopy()
	live.SetManagedFields(nil)
	before, err := api.ObjectToTyped(live)
	if err != nil {
		return failed(err)
	}
	config, err := api.ObjectToTyped(want)
	if err != nil {
		return failed(err)
	}
	updater := (&merge.UpdaterBuilder{Converter: sameVersion{}, ReturnInputOnNoop: true}).BuildUpdater()
	after, _, err := updater.Apply(before, config, fieldpath.APIVersion(live.GetAPIVersion()), managers, applier, true)
	if err != nil {
		return failed(err)
	}
	result, err := api.TypedToObject(after)
	if err != nil {
		return failed(err)
	}
	changed, ok := result.(*unstructured.Unstructured)
	if !ok {
		return failed(fmt.Errorf("unexpected type %T", result))
	}
	changed = changed.DeepCopy() // It shares fields with the other objects.
	for _, u := range []*unstructured.Unstructured{live, changed} {
		api.setDefaults(api.schemaOf(gvk), u.Object)
	}
	return differences("", live.Object, changed.Object), nil
}

// version returns the schemas of a version, which it reads once.
func (m *merger) version(gv schema.GroupVersion) (apiVersion, error) {
	if v, ok := m.versions[gv]; ok {
		return v, nil
	}
	document, err := m.schemas.GVSpec(gv)
	if err != nil {
		return apiVersion{}, fmt.Errorf("cannot read the schema of %s: %w", gv, err)
	}
	v := apiVersion{schemas: document.Components.Schemas}
	if v.TypeConverter, err = managedfields.NewTypeConverter(v.schemas, true); err != nil {
		return apiVersion{}, fmt.Errorf("cannot read the schema of %s: %w", gv, err)
	}
	if m.versions == nil {
		m.versions = map[schema.GroupVersion]apiVersion{}
	}
	m.versions[gv] = v
	return v, nil
}

// sameVersion is the converter for objects whose managers all use the same version.
type sameVersion struct{}

func (sameVersion) Convert(o *typed.TypedValue, _ fieldpath.APIVersion) (*typed.TypedValue, error) {
	return o, nil
}

func (sameVersion) IsMissingVersionError(error) bool { return false }

// schemaOf returns the schema of a kind, or nil.
func (v apiVersion) schemaOf(gvk schema.GroupVersionKind) *spec.Schema {
	for _, s := range v.schemas {
		kinds, _ := s.Extensions["x-kubernetes-group-version-kind"].([]any)
		for _, k := range kinds {
			if m, ok := k.(map[string]any); ok && m["group"] == gvk.Group && m["version"] == gvk.Version && m["kind"] == gvk.Kind {
				return s
			}
		}
	}
	return nil
}

// setDefaults sets the fields that are missing and have a default.
func (v apiVersion) setDefaults(s *spec.Schema, value any) {
	if s == nil {
		return
	}
	if len(s.AllOf) == 1 { // This is how a reference has a default.
		s = &s.AllOf[0]
	}
	if ref := s.Ref.String(); ref != "" {
		if s = v.schemas[path.Base(ref)]; s == nil {
			return
		}
	}
	switch value := value.(type) {
	case map[string]any:
		for name, property := range s.Properties {
			if _, ok := value[name]; !ok && property.Default != nil {
				value[name] = normalize(property.Default)
			}
			v.setDefaults(&property, value[name])
		}
		if s.AdditionalProperties != nil {
			for _, item := range value {
				v.setDefaults(s.AdditionalProperties.Schema, item)
			}
		}
	case []any:
		if s.Items != nil {
			for _, item := range value {
				v.setDefaults(s.Items.Schema, item)
			}
		}
	}
}

// normalize returns a value with the same types of numbers as in objects from the cluster.
func normalize(value any) any {
	var out any
	b, err := json.Marshal(value)
	if err == nil {
		err = json.Unmarshal(b, &out)
	}
	if err != nil {
		return value // It comes from JSON, so this does not happen.
	}
	return out
}

// A fieldChange is a field that changes.
type fieldChange struct {
	Field string `json:"field"`
	// From and To are values that are not an object or a list. They are left out if users could
	// have written a secret into the field.
	From any `json:"from,omitempty"`
	To   any `json:"to,omitempty"`

	// added and removed report whether the field is missing before or after the change.
	added, removed bool
}

// String returns the change for people.
func (f fieldChange) String() string {
	switch {
	case f.added && f.To != nil:
		return fmt.Sprintf("%s: added, %v", f.Field, f.To)
	case f.added:
		return f.Field + ": added"
	case f.removed:
		return f.Field + ": removed"
	case f.From != nil && f.To != nil:
		return fmt.Sprintf("%s: %v -> %v", f.Field, f.From, f.To)
	}
	return f.Field + ": changed"
}

// confidential matches fields in which users can write any value. Administrators may share the
// output, so it does not have these values.
var confidential = regexp.MustCompile(`(^|\.)(data|stringData|value|args|command)([.[]|$)`)

// newFieldChange returns the change of a field. A missing value is nil.
func newFieldChange(field string, from, to any) fieldChange {
	f := fieldChange{Field: strings.TrimPrefix(field, "."), added: from == nil, removed: to == nil}
	scalar := func(v any) any {
		switch v.(type) {
		case map[string]any, []any:
			return nil
		}
		return v
	}
	if !confidential.MatchString(f.Field) {
		f.From, f.To = scalar(from), scalar(to)
	}
	return f
}

// differences returns the fields that are different in two values.
func differences(field string, from, to any) []fieldChange {
	if equality.Semantic.DeepEqual(from, to) || sameQuantity(field, from, to) {
		return nil
	}
	a, b, ok := parts(from, to)
	if !ok {
		return []fieldChange{newFieldChange(field, from, to)}
	}
	all := maps.Clone(a)
	maps.Copy(all, b)
	var out []fieldChange
	for _, part := range slices.Sorted(maps.Keys(all)) {
		out = append(out, differences(field+part, a[part], b[part])...)
	}
	return out
}

// parts returns the parts of two objects or two lists, by their path. It returns false for other
// values, and for lists whose items cannot be compared one by one.
func parts(from, to any) (a, b map[string]any, ok bool) {
	if from, ok := from.(map[string]any); ok {
		to, ok := to.(map[string]any)
		return fields(from), fields(to), ok
	}
	x, isList := from.([]any)
	y, same := to.([]any)
	if !isList || !same {
		return nil, nil, false
	}
	for _, key := range []string{"name", "type", "key"} {
		a, named := items(x, key)
		b, same := items(y, key)
		if named && same {
			return a, b, true
		}
	}
	a, _ = items(x, "")
	b, _ = items(y, "")
	return a, b, len(x) == len(y)
}

func fields(m map[string]any) map[string]any {
	out := make(map[string]any, len(m))
	for k, v := range m {
		if strings.ContainsAny(k, "./") {
			out["["+k+"]"] = v
		} else {
			out["."+k] = v
		}
	}
	return out
}

// items returns the items of a list by the value of a key, or by their index without a key. It
// returns false if not all items have a different value.
func items(list []any, key string) (map[string]any, bool) {
	out := make(map[string]any, len(list))
	for i, item := range list {
		name := strconv.Itoa(i)
		if key != "" {
			m, _ := item.(map[string]any)
			name, _ = m[key].(string)
		}
		if _, exists := out["["+name+"]"]; exists || name == "" {
			return nil, false
		}
		out["["+name+"]"] = item
	}
	return out, true
}

// sameQuantity reports whether two values of a resource request or limit are equal. The API server
// writes 1024Mi as 1Gi.
func sameQuantity(field string, from, to any) bool {
	if !strings.Contains(field, ".requests.") && !strings.Contains(field, ".limits.") {
		return false
	}
	a, err := resource.ParseQuantity(fmt.Sprint(from))
	b, otherErr := resource.ParseQuantity(fmt.Sprint(to))
	return err == nil && otherErr == nil && a.Cmp(b) == 0
}
