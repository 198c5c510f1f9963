package main

import (
	"fmt"
	"slices"
	"strings"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/ryuvia/provider-terdut/internal/reasons"
)

// inherited are the fields that Crossplane adds to all managed resources. The index describes them.
var inherited = []string{
	"spec.initProvider", "spec.managementPolicies", "spec.providerConfigRef", "spec.writeConnectionSecretToRef",
	"status.lastHandledReconcileAt", "status.observedGeneration",
}

// A kind is one API kind in the reference. The Markdown templates call its exported methods.
type kind struct {
	extv1.CustomResourceDefinition

	Version *extv1.CustomResourceDefinitionVersion
	Schema  *extv1.JSONSchemaProps
	// Similar is the ClusterProviderConfig of a ProviderConfig. The page has only the differences.
	Similar *kind
}

func (k *kind) Name() string { return k.Spec.Names.Kind }

// Page returns the file name of the page with the kind: the first label of the API group.
func (k *kind) Page() string { return strings.Split(k.Spec.Group, ".")[0] + ".md" }

// Managed reports whether the kind is a managed resource.
func (k *kind) Managed() bool {
	_, ok := k.Schema.Properties["spec"].Properties["forProvider"]
	return ok
}

// Reasons returns the link to the documentation of the conditions.
func (k *kind) Reasons() (string, error) {
	if strings.HasSuffix(k.Name(), "ProviderConfig") {
		return "../operations/runbooks.md#provider-configs", nil
	}
	for _, table := range reasons.Tables {
		if slices.Contains(table.Kinds, k.Name()) {
			return "reasons.md#" + table.Anchor(), nil
		}
	}
	return "", fmt.Errorf("cannot link the conditions of %s: add it to Kinds of a table in internal/reasons", k.Name())
}

// Fields returns the fields of a section, such as spec, without those that are described elsewhere.
func (k *kind) Fields(section string) []field {
	var similar []field
	if k.Similar != nil {
		similar = k.Similar.Fields(section)
	}
	return slices.DeleteFunc(fieldsOf(section, new(k.Schema.Properties[section])), func(f field) bool {
		isInherited := k.Managed() && slices.ContainsFunc(inherited, f.within)
		return section == "metadata" || slices.Contains(similar, f) || isInherited
	})
}

// Missing returns the paths in the spec that only the similar kind has, without their nested fields.
func (k *kind) Missing() []string {
	var missing []string
	own := fieldsOf("spec", new(k.Schema.Properties["spec"]))
	for _, f := range k.Similar.Fields("spec") {
		if !slices.ContainsFunc(own, func(o field) bool { return o.Path == f.Path }) && !slices.ContainsFunc(missing, f.within) {
			missing = append(missing, f.Path)
		}
	}
	return missing
}

// Columns returns the default columns of kubectl get, or those that -o wide adds.
func (k *kind) Columns(wide bool) []string {
	var names []string
	for _, c := range k.Version.AdditionalPrinterColumns {
		if wideOnly := c.Priority > 0; wideOnly == wide {
			names = append(names, c.Name)
		}
	}
	return names
}
