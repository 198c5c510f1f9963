package terdut

import (
	"slices"
	"strings"
	"unicode"
)

// CanonicalMatcher returns a matcher with sorted labels and without spaces. The server uses this
// form as the default name of a switch (assumed). Commas and spaces in double quotes belong to the
// value.
func CanonicalMatcher(m string) string {
	var parts []string
	var part strings.Builder
	quoted, escaped := false, false
	for _, r := range m {
		switch {
		case escaped:
			escaped = false
		case quoted && r == '\\':
			escaped = true
		case r == '"':
			quoted = !quoted
		case quoted: // Keep commas and spaces.
		case r == ',':
			parts = append(parts, part.String())
			part.Reset()
			continue
		case unicode.IsSpace(r):
			continue
		}
		part.WriteRune(r)
	}
	parts = append(parts, part.String())
	parts = slices.DeleteFunc(parts, func(s string) bool { return s == "" })
	slices.Sort(parts)
	return strings.Join(parts, ",")
}
