package onplane

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
)

// root is the repository, from the directory of a package in test/.
const root = "../.."

// Commands returns the shell commands in a section of a page, such as docs/kubectl.md.
func Commands(tb testing.TB, page, heading string) string {
	tb.Helper()
	text, err := os.ReadFile(filepath.Join(root, page))
	if err != nil {
		tb.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n##")
	var commands strings.Builder
	for l := range strings.Lines(section) {
		for _, prompt := range []string{"$ ", "> "} {
			if c, ok := strings.CutPrefix(l, prompt); ok {
				commands.WriteString(c)
			}
		}
	}
	if commands.Len() == 0 {
		tb.Fatalf("%s has no commands in section %q", page, heading)
	}
	return commands.String()
}

// Bash runs commands in the root of the repository, with kubectl as the administrator. It returns
// their output.
func (p Product) Bash(tb testing.TB, commands string) (string, error) {
	tb.Helper()
	kubectl, err := toolchain.Binary(tb.Context(), toolchain.Kubectl)
	if err != nil {
		tb.Fatal(err)
	}
	bin := tb.TempDir()
	if err := os.Symlink(kubectl, filepath.Join(bin, "kubectl")); err != nil {
		tb.Fatal(err)
	}
	c := exec.CommandContext(tb.Context(), "timeout", fmt.Sprint(Timeout.Seconds()), "bash", "-c", commands)
	c.Dir, c.Env = root, append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"), "KUBECONFIG="+p.Kubeconfig)
	out, err := c.CombinedOutput()
	return string(out), err
}
