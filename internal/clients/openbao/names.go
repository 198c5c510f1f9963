package openbao

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

var (
	// builtInMounts exist on every server, and are never key-value engines.
	builtInMounts = []string{"auth", "sys", "identity", "cubbyhole"}
	// builtInPolicies cannot be changed or cannot be deleted.
	builtInPolicies = []string{"root", "default", "response-wrapping", "control-group"}
	// roleNames are the names that both auth methods accept.
	roleNames = regexp.MustCompile(`^[a-z0-9_]([a-z0-9_.-]*[a-z0-9_])?$`)
)

// The functions below accept only names that the server does not change. So two names never refer
// to the same object.

// validatePath validates the path of a KV secret in the key-value engine at the mount path.
func validatePath(mount, path string) error {
	if err := validateSegments("mount", mount); err != nil {
		return err
	}
	if first, _, _ := strings.Cut(mount, "/"); slices.Contains(builtInMounts, first) {
		return fmt.Errorf("mount %q is built into the server", mount)
	}
	return validateSegments("path", path)
}

// validateSegments validates the segments of a path. The error starts with what the path is.
func validateSegments(what, p string) error {
	if p == "" {
		return fmt.Errorf("%s must not be empty", what)
	}
	if !utf8.ValidString(p) || strings.ContainsFunc(p, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return fmt.Errorf("%s %q must have printable characters only", what, p)
	}
	for s := range strings.SplitSeq(p, "/") {
		if s == "" || s == "." || s == ".." {
			return fmt.Errorf("%s %q must not have empty, . or .. segments, nor a leading or trailing slash", what, p)
		}
	}
	return nil
}

func validatePolicyName(name string) error {
	switch {
	case strings.ContainsAny(name, "/,") || strings.Contains(name, ".."):
		return fmt.Errorf("policy name %q must not have slashes, commas or two consecutive dots", name)
	case strings.TrimSpace(name) != name:
		return fmt.Errorf("policy name %q must not start or end with white space", name)
	case strings.ToLower(name) != name:
		return fmt.Errorf("policy name %q must be lower case", name)
	case slices.Contains(builtInPolicies, name):
		return fmt.Errorf("policy %q is built into the server", name)
	}
	return validateSegments("policy name", name)
}

func validateRoleName(name string) error {
	if len(name) > 4096 || !roleNames.MatchString(name) || strings.Contains(name, "..") {
		return fmt.Errorf("role name %q must be lower case letters, digits and underscores, with single dots and dashes between them", printable(name))
	}
	return nil
}
