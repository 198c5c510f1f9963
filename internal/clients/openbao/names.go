package openbao

import (
	"encoding/base64"
	"errors"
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
	if err := validateMount(mount); err != nil {
		return err
	}
	if first, _, _ := strings.Cut(mount, "/"); slices.Contains(builtInMounts, first) {
		return fmt.Errorf("mount %q is built into the server", mount)
	}
	if err := validateSegments(path); err != nil {
		return fmt.Errorf("path %q %w", path, err)
	}
	return nil
}

func validateMount(mount string) error {
	if err := validateSegments(mount); err != nil {
		return fmt.Errorf("mount %q %w", mount, err)
	}
	return nil
}

// validateSegments validates the segments of a path. The caller prefixes the error with what it has
// validated.
func validateSegments(p string) error {
	if p == "" {
		return errors.New("must not be empty")
	}
	if !utf8.ValidString(p) || strings.ContainsFunc(p, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return errors.New("must have printable characters only")
	}
	for s := range strings.SplitSeq(p, "/") {
		if s == "" || s == "." || s == ".." {
			return errors.New("must not have empty, . or .. segments, nor a leading or trailing slash")
		}
	}
	return nil
}

func validatePolicyName(name string) error {
	if err := validateSegments(name); err != nil {
		return fmt.Errorf("policy name %q %w", name, err)
	}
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
	return nil
}

// validatePolicyText does not parse the policy. The server does that.
func validatePolicyText(policy string) error {
	if strings.TrimSpace(policy) == "" {
		return errors.New("the policy must not be empty")
	}
	if _, err := base64.StdEncoding.DecodeString(policy); err == nil {
		return errors.New("the policy must not be base64: the server would decode it")
	}
	return nil
}

func validateRoleName(name string) error {
	if len(name) > 4096 || !roleNames.MatchString(name) || strings.Contains(name, "..") {
		return fmt.Errorf("role name %q must be lower case letters, digits and underscores, with single dots and dashes between them", printable(name))
	}
	return nil
}
