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

type CLI struct {
	Released string `arg:"" help:"Directory with the definitions of the release." type:"existingdir"`
	Current  string `arg:"" help:"Directory with the current definitions, in the same files." type:"existingdir"`

	Deprecated string `required:"" help:"The file deprecated.yaml of the release." type:"existingfile"`
}

// Run compares all definitions.
func (c *CLI) Run() error {
	var deprecated map[string][]string // Paths of fields, by the file name of their definition.
	if err := read(c.Deprecated, &deprecated); err != nil {
		return err
	}
	var found []string
	err := fs.WalkDir(os.DirFS(c.Released), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		// A CompositeResourceDefinition has the same field versions as a CustomResourceDefinition.
		var released, current extv1.CustomResourceDefinition
		if err := read(filepath.Join(c.Released, name), &released); err != nil {
			return err
		}
		// Without its file, the kind has no versions, which breaking reports.
		if err := read(filepath.Join(c.Current, name), &current); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		for _, change := range breaking(&released, &current, deprecated[d.Name()]) {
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

func read(path string, into any) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if err := yaml.Unmarshal(data, into); err != nil {
		return fmt.Errorf("cannot parse %s: %w", path, err)
	}
	return nil
}

// breaking returns the incompatible changes of a definition. Deprecated fields can be removed.
func breaking(released, current *extv1.CustomResourceDefinition, deprecated []string) []string {
	var found []string
	for _, was := range released.Spec.Versions {
		i := slices.IndexFunc(current.Spec.Versions, func(v extv1.CustomResourceDefinitionVersion) bool { return v.Name == was.Name && v.Served })
		switch {
		case i >= 0:
			found = append(found, compare(was.Name, was.Schema.OpenAPIV3Schema, current.Spec.Versions[i].Schema.OpenAPIV3Schema, deprecated)...)
		case was.Served && !was.Deprecated:
			found = append(found, was.Name+" was removed, and was not deprecated")
		}
	}
	return found
}

// compare returns the incompatible changes of a field and of the fields in it.
func compare(path string, was, is *extv1.JSONSchemaProps, deprecated []string) []string {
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
			found = append(found, compare(path+"."+name, &before, &now, deprecated)...)
		case !slices.Contains(deprecated, path+"."+name):
			found = append(found, path+"."+name+" was removed, and was not deprecated")
		}
	}
	if was.Items != nil && is.Items != nil {
		found = append(found, compare(path+"[]", was.Items.Schema, is.Items.Schema, deprecated)...)
	}
	if before, now := was.AdditionalProperties, is.AdditionalProperties; before != nil && now != nil && before.Schema != nil && now.Schema != nil {
		found = append(found, compare(path+"[]", before.Schema, now.Schema, deprecated)...)
	}
	return found
}

func main() {
	ctx := kong.Parse(&CLI{}, kong.Description("Compares the schemas of a release with the current ones."))
	ctx.FatalIfErrorf(ctx.Run())
}
