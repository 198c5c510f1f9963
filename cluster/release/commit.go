package release

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"
)

// beforeFirst is used as the previous tag while the repository has no release. Versions derived from
// it are lower than v0.1.0 and satisfy the dependencies of the Configurations.
const beforeFirst = "v0.1.0-0"

// A Commit is the source of a release.
type Commit struct {
	// ID is the full hash.
	ID   string
	Time time.Time
	// Version of the release.
	Version string
	// Dirty is true if the working tree has uncommitted changes.
	Dirty bool
}

// Head returns the commit that a working tree has checked out.
func Head(ctx context.Context, dir string) (Commit, error) {
	git := func(args ...string) (string, error) { return outputOf(ctx, dir, nil, "git", args...) }
	head, err := git("show", "-s", "--format=%H %ct", "HEAD")
	if err != nil {
		return Commit{}, err
	}
	tags, tagsErr := git("tag", "--points-at", "HEAD")
	earlierTags, earlierErr := git("tag", "--merged", "HEAD")
	changes, changesErr := git("status", "--porcelain")
	if err := errors.Join(tagsErr, earlierErr, changesErr); err != nil {
		return Commit{}, err
	}
	id, seconds, _ := strings.Cut(head, " ")
	unix, err := strconv.ParseInt(seconds, 10, 64)
	if err != nil {
		return Commit{}, fmt.Errorf("cannot parse time of commit: %w", err)
	}
	c := Commit{ID: id, Time: time.Unix(unix, 0).UTC(), Dirty: changes != ""}
	c.Version = version(strings.Fields(tags), strings.Fields(earlierTags), c.ID, c.Time)
	return c, nil
}

// version returns the highest tag of a commit. A commit without a tag gets a pre-release version
// like the pseudo-versions of Go modules: higher than the previous tag and lower than the next one.
func version(tags, earlierTags []string, id string, at time.Time) string {
	if t := highest(tags); t != "" {
		return t
	}
	older := cmp.Or(highest(earlierTags), beforeFirst)
	return module.PseudoVersion(semver.Major(older), older, at, id[:12])
}

// highest returns the highest tag that is a complete semantic version, or "". It ignores tags with
// build metadata, because an image cannot have such a tag.
func highest(tags []string) string {
	tags = slices.DeleteFunc(slices.Clone(tags), func(t string) bool { return semver.Canonical(t) != t })
	semver.Sort(tags)
	if len(tags) == 0 {
		return ""
	}
	return tags[len(tags)-1]
}

// Export writes the files of a commit to a folder. It does not change the repository or its working
// tree.
func Export(ctx context.Context, dir, commit, to string) error {
	if err := os.MkdirAll(to, 0o755); err != nil {
		return fmt.Errorf("cannot create source folder: %w", err)
	}
	env := []string{"GIT_INDEX_FILE=" + to + ".index"} // The index of the repository stays as it is.
	if _, err := outputOf(ctx, dir, env, "git", "read-tree", commit); err != nil {
		return err
	}
	_, err := outputOf(ctx, dir, env, "git", "-c", "core.autocrlf=false", "checkout-index", "--all", "--prefix="+to+string(filepath.Separator))
	return err
}

// outputOf runs a program in a folder, with additional variables, and returns its trimmed output.
func outputOf(ctx context.Context, dir string, env []string, program string, args ...string) (string, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.Env, cmd.Stderr = dir, append(os.Environ(), env...), &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("cannot run %s %s: %w: %s", program, strings.Join(args, " "), err, bytes.TrimSpace(stderr.Bytes()))
	}
	return strings.TrimSpace(string(out)), nil
}
