package cli

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/openapi3"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
)

// A merger computes for kubectl terdut preview which fields a server-side apply would change. It
// merges like the API server, sets the defaults of the schema, and compares the result with the live
// object. A dry run would need the permission to write, and would reject fields of a newer version.
type merger struct {
	schemas openapi3.Root

	versions map[schema.GroupVersion]apiVersion
}

// An apiVersion has the schemas of an API group in one version.
type apiVersion struct {
	managedfields.TypeConverter

	// schemas has all schemas by name, and kinds has those of kinds.
	schemas map[string]*spec.Schema
	kinds   map[schema.GroupVersionKind]*spec.Schema
}

// apply returns the fields that change when a field manager applies want. It uses the live object's
// manager that begins with managerPrefix, because Crossplane appends a hash to the name.
func (m *merger) apply(live, want *objects.Object, managerPrefix, subresource string) ([]fieldChange, error) {
	gvk := live.GroupVersionKind()
	api, err := m.version(gvk.GroupVersion())
	if err != nil {
		return nil, err
	}
	manager := managerPrefix
	for _, e := range live.GetManagedFields() {
		if e.Operation == metav1.ManagedFieldsOperationApply && e.Subresource == subresource && strings.HasPrefix(e.Manager, manager) {
			manager = e.Manager
		}
	}
	scheme := runtime.NewScheme()
	scheme.AddKnownTypeWithName(gvk, &unstructured.Unstructured{})
	fieldManager, err := managedfields.NewDefaultCRDFieldManager(api.TypeConverter, scheme, scheme, scheme, gvk, gvk.GroupVersion(), subresource, nil)
	if err != nil {
		return nil, fmt.Errorf("cannot compare %s: %w", live.Title(), err)
	}
	const force = true // Crossplane takes over the fields of other managers.
	result, err := fieldManager.Apply(live.DeepCopy(), want.DeepCopy(), manager, force)
	after, ok := result.(*unstructured.Unstructured)
	if err != nil || !ok {
		return nil, fmt.Errorf("cannot compare %s: %w", live.Title(), err)
	}
	before := live.DeepCopy()
	for _, u := range []*unstructured.Unstructured{before, after} {
		u.SetManagedFields(nil)
		api.setDefaults(api.kinds[gvk], u.Object)
	}
	return differences("", before.Object, after.Object), nil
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
	v := apiVersion{schemas: document.Components.Schemas, kinds: map[schema.GroupVersionKind]*spec.Schema{}}
	const preserveUnknownFields = true
	if v.TypeConverter, err = managedfields.NewTypeConverter(v.schemas, preserveUnknownFields); err != nil {
		return apiVersion{}, fmt.Errorf("cannot read the schema of %s: %w", gv, err)
	}
	for _, s := range v.schemas {
		var kinds []schema.GroupVersionKind
		_ = s.Extensions.GetObject("x-kubernetes-group-version-kind", &kinds) // Only the schemas of kinds have it.
		for _, gvk := range kinds {
			v.kinds[gvk] = s
		}
	}
	m.versions[gv] = v
	return v, nil
}

// setDefaults sets the fields that are missing and have a default.
func (v apiVersion) setDefaults(s *spec.Schema, value any) {
	if s == nil {
		return
	}
	if len(s.AllOf) == 1 { // OpenAPI wraps a $ref in allOf to give it a default.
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

// normalize converts whole numbers to int64, as in objects that were read from the cluster.
func normalize(value any) (out any) {
	b, _ := json.Marshal(value) // The value comes from JSON, so neither step fails.
	_ = json.Unmarshal(b, &out)
	return out
}

type fieldChange struct {
	Field string `json:"field"`
	// From and To are values that are not an object or a list. They are left out if users could
	// have written a secret into the field.
	From any `json:"from,omitempty"`
	To   any `json:"to,omitempty"`

	// added and removed report whether the field is missing before or after the change.
	added, removed bool
}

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

// differences returns the fields that are different in two values. A missing value is nil.
func differences(field string, from, to any) []fieldChange {
	if equality.Semantic.DeepEqual(from, to) || sameQuantity(field, from, to) {
		return nil
	}
	fromChildren, toChildren := children(from), children(to)
	// Items without a name have segments such as "[0]", which do not match if the length has changed.
	indexesShifted := len(fromChildren) != len(toChildren) && (fromChildren["[0]"] != nil || toChildren["[0]"] != nil)
	fromIsLeaf, toIsLeaf := fromChildren == nil, toChildren == nil // A scalar or a missing value.
	if fromIsLeaf || toIsLeaf || indexesShifted {                  // Report the field as a whole.
		f := fieldChange{Field: strings.TrimPrefix(field, "."), added: from == nil, removed: to == nil}
		if fromIsLeaf && toIsLeaf && !confidential.MatchString(f.Field) {
			f.From, f.To = from, to
		}
		return []fieldChange{f}
	}
	var out []fieldChange
	for _, child := range sets.List(sets.KeySet(fromChildren).Union(sets.KeySet(toChildren))) {
		out = append(out, differences(field+child, fromChildren[child], toChildren[child])...)
	}
	return out
}

// children returns the fields of an object or the items of a list by their path segment, such as
// ".spec", "[example.com/name]" or "[0]". It returns nil for other values.
func children(value any) map[string]any {
	out := map[string]any{}
	switch value := value.(type) {
	case map[string]any:
		for name, field := range value {
			if strings.ContainsAny(name, "./") {
				out["["+name+"]"] = field
			} else {
				out["."+name] = field
			}
		}
	case []any:
		for i, item := range value {
			segment := "[" + cmp.Or(itemName(item), strconv.Itoa(i)) + "]"
			if _, taken := out[segment]; taken {
				segment += fmt.Sprintf("[%d]", i)
			}
			out[segment] = item
		}
	default:
		return nil
	}
	return out
}

// itemName returns the value of the field that identifies an item of a list, or "".
func itemName(item any) string {
	fields, _ := item.(map[string]any)
	for _, key := range []string{"name", "type", "key"} {
		if name, ok := fields[key].(string); ok {
			return name
		}
	}
	return ""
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
