package release

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/ryuvia/provider-terdut/cluster/images"
)

// billOfMaterials returns a CycloneDX 1.6 bill of materials (https://cyclonedx.org/docs/1.6/json/)
// of a program. It lists the modules that are linked into the program, and the standard library.
func billOfMaterials(p images.Package, c Commit, info *debug.BuildInfo, sha256 string) (object, error) {
	modules := []*debug.Module{{Path: "stdlib", Version: strings.TrimPrefix(info.GoVersion, "go")}}
	for _, m := range info.Deps {
		if m.Replace != nil {
			m = m.Replace
		}
		if m.Sum == "" {
			return nil, fmt.Errorf("module %s has no checksum: it comes from a folder and not from a module proxy", m.Path)
		}
		modules = append(modules, m)
	}
	slices.SortFunc(modules, func(a, b *debug.Module) int { return cmp.Compare(a.Path, b.Path) })

	var components []object
	var dependsOn []string
	for _, m := range modules {
		purl := packageURL(m.Path, m.Version)
		o := object{"type": "library", "bom-ref": purl, "name": m.Path, "version": m.Version, "purl": purl}
		if m.Sum != "" {
			o["properties"] = []object{{"name": "golang:go.sum", "value": m.Sum}}
		}
		components, dependsOn = append(components, o), append(dependsOn, purl)
	}
	programURL := packageURL(info.Main.Path, c.Version) + "?goarch=" + setting(info, "GOARCH") + "&goos=" + setting(info, "GOOS") +
		"#" + strings.TrimPrefix(info.Path, info.Main.Path+"/")
	properties := []object{{"name": "cdx:gomod:build:env:GOVERSION", "value": info.GoVersion}}
	for _, s := range []string{"CGO_ENABLED", "GOARCH", "GOOS"} {
		properties = append(properties, object{"name": "cdx:gomod:build:env:" + s, "value": setting(info, s)})
	}
	return object{
		"bomFormat": "CycloneDX", "specVersion": "1.6", "version": 1,
		"metadata": object{
			"timestamp": c.Time.Format(time.RFC3339),
			"component": object{
				"type": "application", "bom-ref": programURL, "name": p.Name, "version": c.Version, "purl": programURL,
				"hashes":     []object{{"alg": "SHA-256", "content": sha256}},
				"licenses":   []object{{"license": object{"id": "Apache-2.0"}}},
				"properties": properties,
			},
		},
		"components":   components,
		"dependencies": []object{{"ref": programURL, "dependsOn": dependsOn}},
	}, nil
}

// packageURL returns the URL of a Go module, see https://github.com/package-url/purl-spec.
func packageURL(path, version string) string {
	return "pkg:golang/" + strings.ToLower(path) + "@" + url.QueryEscape(version)
}

// setting returns a build setting of a program, or "".
func setting(info *debug.BuildInfo, key string) string {
	i := slices.IndexFunc(info.Settings, func(s debug.BuildSetting) bool { return s.Key == key })
	if i < 0 {
		return ""
	}
	return info.Settings[i].Value
}

// checkBuild returns an error if the program cannot be reproduced: it contains paths of this
// machine, or it was compiled with settings from the environment.
func checkBuild(info *debug.BuildInfo) error {
	if setting(info, "-trimpath") != "true" {
		return errors.New("it contains paths of the machine that built it")
	}
	for _, key := range []string{"GOEXPERIMENT", "GOFIPS140", "-tags", "-gcflags", "-asmflags", "-race", "-msan", "-asan", "-cover", "-pgo"} {
		if v := setting(info, key); v != "" && v != "off" {
			return fmt.Errorf("it was built with %s=%s", key, v)
		}
	}
	return nil
}
