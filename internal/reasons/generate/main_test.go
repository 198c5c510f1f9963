package main

import (
	"errors"
	"os"
	"path"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestGeneratedFilesAreUpToDate(t *testing.T) {
	for file, data := range outputs() {
		generated := path.Join(t.TempDir(), file)
		if err := write(generated, data); err != nil {
			t.Fatal(err)
		}
		want, wantErr := os.ReadFile(generated)
		got, gotErr := os.ReadFile(path.Join("../../..", file))
		if err := errors.Join(wantErr, gotErr); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(string(want), string(got)); diff != "" {
			t.Errorf("%s differs from the catalogue, run make generate: -want, +got:\n%s", file, diff)
		}
	}
}
