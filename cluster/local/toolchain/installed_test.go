package toolchain

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestSourcesAreTriedInOrder(t *testing.T) {
	// The fifth argument of micromamba is the folder.
	const micromamba = `mkdir -p $5/bin && printf '#!/bin/sh\necho conda' >$5/bin/hello && chmod +x $5/bin/hello`
	tools := map[string]tool{"hello": {installed: []program{{name: "hello", oldest: version{1, 30}}}, conda: "hello=1", module: "m", pkg: ".", output: "m"}}
	for name, tc := range map[string]struct{ installed, micromamba, want string }{
		"OldestVersion": {"echo Hello v1.30.2", micromamba, "Hello v1.30.2"},
		"NewerMajor":    {"echo Hello 2.0.0", micromamba, "Hello 2.0.0"},
		"TooOld":        {"echo Hello v1.9.0", micromamba, "conda"},
		"Broken":        {"echo Hello v1.30.2; exit 1", micromamba, "conda"},
		"CondaFails":    {"exit 1", "exit 1", "built"},
	} {
		t.Run(name, func(t *testing.T) {
			bin := t.TempDir()
			for file, script := range map[string]string{"hello": tc.installed, "micromamba": tc.micromamba} {
				if err := os.WriteFile(filepath.Join(bin, file), []byte("#!/bin/sh\n"+script), 0o700); err != nil {
					t.Fatal(err)
				}
			}
			t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
			b := newModule(t, printing("built"))
			b.progress = io.Discard
			paths, err := b.ensure(t.Context(), tools, []string{"hello"})
			if err != nil {
				t.Fatal(err)
			}
			if got, err := exec.Command(paths["hello"]).CombinedOutput(); err != nil || strings.TrimSpace(string(got)) != tc.want {
				t.Errorf("the tool prints %q, want %q: %v", got, tc.want, err)
			}
		})
	}
}
