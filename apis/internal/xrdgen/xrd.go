package main

import (
	"encoding/json"
	"errors"
	"fmt"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"

	xv1 "github.com/crossplane/crossplane/apis/v2/apiextensions/v1"
	xv2 "github.com/crossplane/crossplane/apis/v2/apiextensions/v2"
)

// A Definition is a CompositeResourceDefinition or Composition without status.
type Definition struct {
	APIVersion string            `json:"apiVersion"`
	Kind       string            `json:"kind"`
	Metadata   map[string]string `json:"metadata"`
	Spec       any               `json:"spec"`
}

// Prefixes for the names of composite resources that have claims.
const (
	claimPrefix      = "X"
	claimPrefixLower = "x"
)

const kind = "CompositeResourceDefinition"

// Namespaced returns the definition of a namespaced composite resource. Its default Composition has
// the same name.
func Namespaced(crd *extv1.CustomResourceDefinition) (*Definition, error) {
	versions, err := versionsOf(crd)
	// Versions 1 and 2 of the API have the same format for these fields.
	spec := xv1.CompositeResourceDefinitionSpec{
		Group:                 crd.Spec.Group,
		Names:                 crd.Spec.Names,
		Scope:                 new(xv1.CompositeResourceScopeNamespaced),
		DefaultCompositionRef: &xv1.CompositionReference{Name: crd.GetName()},
		Versions:              versions,
	}
	return &Definition{APIVersion: xv2.SchemeGroupVersion.String(), Kind: kind, Metadata: map[string]string{"name": crd.GetName()}, Spec: spec}, err
}

// Claims returns the definition of a cluster-scoped composite resource with the kind as its claim.
func Claims(crd *extv1.CustomResourceDefinition) (*Definition, error) {
	versions, err := versionsOf(crd)
	claim := crd.Spec.Names
	name := claimPrefixLower + claim.Plural + "." + crd.Spec.Group
	spec := xv1.CompositeResourceDefinitionSpec{
		Group: crd.Spec.Group,
		Names: extv1.CustomResourceDefinitionNames{
			Plural:     claimPrefixLower + claim.Plural,
			Singular:   claimPrefixLower + claim.Singular,
			Kind:       claimPrefix + claim.Kind,
			ListKind:   claimPrefix + claim.ListKind,
			Categories: claim.Categories,
		},
		ClaimNames:            &claim,
		DefaultCompositionRef: &xv1.CompositionReference{Name: name},
		Versions:              versions,
	}
	return &Definition{APIVersion: xv1.SchemeGroupVersion.String(), Kind: kind, Metadata: map[string]string{"name": name}, Spec: spec}, err
}

// versionsOf returns the versions of a kind. Their schemas lack the fields that Crossplane adds.
func versionsOf(crd *extv1.CustomResourceDefinition) ([]xv1.CompositeResourceDefinitionVersion, error) {
	if crd.Spec.Scope != extv1.NamespaceScoped {
		return nil, errors.New("the kind must be namespaced")
	}
	versions := make([]xv1.CompositeResourceDefinitionVersion, len(crd.Spec.Versions))
	for i, v := range crd.Spec.Versions {
		s := v.Schema.OpenAPIV3Schema.DeepCopy()
		for _, p := range []string{"apiVersion", "kind", "metadata"} {
			delete(s.Properties, p)
		}
		raw, err := json.Marshal(s)
		if err != nil {
			return nil, fmt.Errorf("cannot marshal schema of version %q: %w", v.Name, err)
		}
		versions[i] = xv1.CompositeResourceDefinitionVersion{
			Name:                     v.Name,
			Referenceable:            v.Storage,
			Served:                   v.Served,
			Schema:                   &xv1.CompositeResourceValidation{OpenAPIV3Schema: runtime.RawExtension{Raw: raw}},
			AdditionalPrinterColumns: v.AdditionalPrinterColumns,
		}
	}
	return versions, nil
}

// compositionForClaims returns a Composition with the same pipeline for the cluster-scoped composite
// resource of a claim.
func compositionForClaims(c *xv1.Composition) (*Definition, error) {
	spec := c.Spec.DeepCopy()
	spec.CompositeTypeRef.Kind = claimPrefix + spec.CompositeTypeRef.Kind
	return &Definition{APIVersion: c.APIVersion, Kind: c.Kind, Metadata: map[string]string{"name": claimPrefixLower + c.GetName()}, Spec: spec}, nil
}
