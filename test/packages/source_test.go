package packages

import (
	"context"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/cluster/release"
)

// sources returns the two versions of an upgrade. The previous one is the last tag, which it exports
// to a folder. Without a tag, both are builds of the working tree.
func sources(ctx context.Context, dir string) (previous, current product.Source, err error) {
	if previous, err = product.WorkingTree(ctx); err != nil {
		return previous, current, err
	}
	current = previous
	current.Version = "v0.999.0"
	tag, _ := exec.CommandContext(ctx, "git", "describe", "--tags", "--abbrev=0", "--match=v[0-9]*").Output() // It fails without a tag.
	if len(tag) > 0 {
		previous.Dir, previous.Version = filepath.Join(dir, "previous"), strings.TrimSpace(string(tag))
		err = release.Export(ctx, current.Dir, previous.Version, previous.Dir)
	}
	return previous, current, err
}
