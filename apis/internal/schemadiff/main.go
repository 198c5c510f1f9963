// Command schemadiff compares the schemas of a release with the current ones. It fails if an object
// or a client of the release would not work any more.
package main

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// CLI of this program.
type CLI struct {
	Released string `arg:"" help:"Directory with the definitions of the release." type:"existingdir"`
	Current  string `arg:"" help:"Directory with the current definitions, in the same files." type:"existingdir"`
}

// Run compares all definitions.
func (c *CLI) Run() error {
	var found []string
	err := fs.WalkDir(os.DirFS(c.Released), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		released, err := read(filepath.Join(c.Released, name))
		if err != nil {
			return err
		}
		current, err := read(filepath.Join(c.Current, name))
		if errors.Is(err, fs.ErrNotExist) {
			current = &extv1.CustomResourceDefinition{}
		} else if err != nil {
			return err
		}
		for _, change := range breaking(released, current) {
			found = append(found, name+": "+change)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("cannot compare definitions: %w", err)
	}
	if len(found) > 0 {
		return fmt.Errorf("incompatible with the last release:\n%s", strings.Join(found, "\n"))
	}
	return nil
}

// read reads a definition. A CompositeResourceDefinition has the same versions as a
// CustomResourceDefinition.
func read(path string) (*extv1.CustomResourceDefinition, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	d := &extv1.CustomResourceDefinition{}
	if err := yaml.Unmarshal(data, d); err != nil {
		return nil, fmt.Errorf("cannot parse %s: %w", path, err)
	}
	return d, nil
}

// breaking returns the incompatible changes of a definition.
func breaking(released, current *extv1.CustomResourceDefinition) []string {
	var found []string
	for _, was := range released.Spec.Versions {
		i := slices.IndexFunc(current.Spec.Versions, func(v extv1.CustomResourceDefinitionVersion) bool { return v.Name == was.Name && v.Served })
		switch {
		case i >= 0:
			found = append(found, compare(was.Name, was.Schema.OpenAPIV3Schema, current.Spec.Versions[i].Schema.OpenAPIV3Schema)...)
		case was.Served && !was.Deprecated:
			found = append(found, was.Name+" was removed, and was not deprecated")
		}
	}
	return found
}

// compare returns the incompatible changes of a field and of the fields in it.
func compare(path string, was, is *extv1.JSONSchemaProps) []string {
	if was.Type != is.Type {
		return []string{fmt.Sprintf("%s changed from %s to %s", path, was.Type, is.Type)}
	}
	var found []string
	if len(was.Enum) == 0 && len(is.Enum) > 0 {
		found = append(found, path+" now allows only some values")
	}
	for _, v := range was.Enum {
		if len(is.Enum) > 0 && !slices.ContainsFunc(is.Enum, func(o extv1.JSON) bool { return string(o.Raw) == string(v.Raw) }) {
			found = append(found, fmt.Sprintf("%s does not allow %s any more", path, v.Raw))
		}
	}
	for _, name := range is.Required {
		// The API server sets a default before it checks whether the field exists.
		if !slices.Contains(was.Required, name) && is.Properties[name].Default == nil {
			found = append(found, path+"."+name+" is now required")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(was.Properties)) {
		before := was.Properties[name]
		now, exists := is.Properties[name]
		switch {
		case exists:
			found = append(found, compare(path+"."+name, &before, &now)...)
		case !strings.Contains(before.Description, "Deprecated"):
			found = append(found, path+"."+name+" was removed, and was not deprecated")
		}
	}
	if before, now := elementSchema(was), elementSchema(is); before != nil && now != nil {
		found = append(found, compare(path+"[]", before, now)...)
	}
	return found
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

func main() {
	ctx := kong.Parse(&CLI{}, kong.Description("Compares the schemas of a release with the current ones."))
	ctx.FatalIfErrorf(ctx.Run())
}
