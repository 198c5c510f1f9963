package packages

import (
	"testing"

	"github.com/ryuvia/provider-terdut/test/onplane"
)

// Sections of docs/operations/uninstall.md.
const (
	inOrder      = "In order"
	providerGone = "After another order"
)

// documented returns the commands of a section of docs/operations/uninstall.md.
func documented(t *testing.T, heading string) string {
	t.Helper()
	return onplane.Commands(t, "docs/operations/uninstall.md", heading)
}

// shell runs commands. It continues after a command that fails.
func shell(t *testing.T, commands string) {
	t.Helper()
	if said, err := p.Bash(t, commands); err != nil {
		t.Logf("some commands failed: %v\n%s", err, said)
	}
}

// strictly runs commands that must not fail.
func strictly(t *testing.T, commands string) {
	t.Helper()
	if said, err := p.Bash(t, "set -euo pipefail\n"+commands); err != nil {
		t.Fatalf("the commands failed: %v\n%s\noutput:\n%s", err, commands, said)
	}
}
