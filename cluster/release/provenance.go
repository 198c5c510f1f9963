package release

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/google/go-containerregistry/pkg/v1/partial"

	"github.com/ryuvia/provider-terdut/cluster/images"
)

const (
	repository = "https://github.com/ryuvia/provider-terdut"
	// documentation has a section for the build type and one for the builder.
	documentation = repository + "/blob/main/docs/contributors/releases.md"
)

// writeProvenance writes an in-toto statement with SLSA provenance for the files of the release and
// for the images that registries will have. It has no times and no run ID, so that it can be
// reproduced. See https://github.com/in-toto/attestation/tree/main/spec/v1 and
// https://slsa.dev/spec/v1.1/provenance.
func (b *builder) writeProvenance() error {
	subjects, err := hashFiles(b.out)
	if err != nil {
		return err
	}
	for name, a := range b.artifacts {
		d, err := partial.Descriptor(a)
		if err != nil {
			return fmt.Errorf("cannot compute digest of package %q: %w", name, err)
		}
		subjects = append(subjects, descriptor{
			Name: images.Repository + "/" + name, MediaType: string(d.MediaType), Digest: map[string]string{d.Digest.Algorithm: d.Digest.Hex},
		})
	}
	slices.SortFunc(subjects, func(a, b descriptor) int { return cmp.Compare(a.Name, b.Name) })

	var platforms []string
	environment := object{}
	for _, p := range b.Platforms {
		platforms = append(platforms, p.String())
	}
	for _, p := range slices.Concat(b.Platforms, b.PluginPlatforms) {
		environment[p.String()] = images.Environment(p)
	}
	source := "git+" + repository
	return writeJSON(filepath.Join(b.out, "provenance.json"), object{
		"_type":         "https://in-toto.io/Statement/v1",
		"subject":       subjects,
		"predicateType": "https://slsa.dev/provenance/v1",
		"predicate": object{
			"buildDefinition": object{
				"buildType": documentation + "#build-type",
				"externalParameters": object{
					"source": source, "version": b.commit.Version, "platforms": platforms, "registry": b.Registry,
				},
				"internalParameters":   object{"goVersion": b.goVersion, "environment": environment},
				"resolvedDependencies": []object{{"uri": source, "digest": object{"gitCommit": b.commit.ID}}},
			},
			"runDetails": object{"builder": object{"id": documentation + "#builder"}},
		},
	})
}

// writeChecksums writes the checksums of all files in a folder, in the format of sha256sum.
func writeChecksums(dir string) error {
	files, err := hashFiles(dir)
	if err != nil {
		return err
	}
	var sums []byte
	for _, f := range files {
		sums = fmt.Appendf(sums, "%s  %s\n", f.Digest["sha256"], f.Name)
	}
	return os.WriteFile(filepath.Join(dir, "checksums.txt"), sums, 0o644)
}

// A descriptor identifies a file or an image.
type descriptor struct {
	Name      string            `json:"name"`
	MediaType string            `json:"mediaType,omitempty"`
	Digest    map[string]string `json:"digest"`
}

// hashFiles returns the files in a folder, ordered by name.
func hashFiles(dir string) ([]descriptor, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("cannot read release folder: %w", err)
	}
	out := make([]descriptor, len(entries))
	for i, e := range entries {
		sum, err := hashFile(filepath.Join(dir, e.Name()))
		if err != nil {
			return nil, err
		}
		out[i] = descriptor{Name: e.Name(), Digest: map[string]string{"sha256": sum}}
	}
	return out, nil
}

// hashFile returns the SHA-256 of a file in hexadecimal.
func hashFile(path string) (string, error) {
	data, err := os.ReadFile(path)
	return fmt.Sprintf("%x", sha256.Sum256(data)), err
}
