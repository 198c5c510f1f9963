package docs

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	link    = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading = regexp.MustCompile(`(?m)^#+ (.*)$`)
	// code matches inline code, which has no links.
	code = regexp.MustCompile("`[^`\n]*`")
	// noSlug matches the characters that anchors do not have.
	noSlug = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
)

// slug returns the anchor of a heading, as GitHub generates it.
func slug(heading string) string {
	return strings.ReplaceAll(noSlug.ReplaceAllString(strings.ToLower(heading), ""), " ", "-")
}

// prose returns a page without its code blocks.
func prose(page, text string) string {
	for _, b := range blocks(page, text) {
		text = strings.ReplaceAll(text, b.text, "\n")
	}
	return text
}

// exists returns an error if a file, or a heading in a page, does not exist.
func exists(target, anchor string) error {
	b, err := os.ReadFile(filepath.Join(root, target))
	if info, statErr := os.Stat(filepath.Join(root, target)); statErr == nil && info.IsDir() {
		return nil
	}
	if err != nil {
		return fmt.Errorf("%s does not exist", target)
	}
	if anchor == "" {
		return nil
	}
	for _, h := range heading.FindAllStringSubmatch(prose(target, string(b)), -1) {
		if slug(h[1]) == anchor {
			return nil
		}
	}
	return fmt.Errorf("%s has no heading for #%s", target, anchor)
}

// printed matches a page of the documentation in the code of the kubectl plugin.
var printed = regexp.MustCompile(`reasons\.Page\("([^"#]+)#?([^"]*)"\)`)

// TestPrintedLinks verifies that the pages exist that the kubectl plugin prints.
func TestPrintedLinks(t *testing.T) {
	var files []string
	for _, pattern := range []string{"cli/*.go", "internal/*/*.go"} {
		matches, err := filepath.Glob(filepath.Join(root, "cmd", "kubectl-terdut", pattern))
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, matches...)
	}
	found := 0
	for _, f := range files {
		b, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range printed.FindAllStringSubmatch(string(b), -1) {
			found++
			if err := exists(filepath.Join("docs", m[1]), m[2]); err != nil {
				t.Errorf("%s: %v", filepath.Base(f), err)
			}
		}
	}
	if found < 5 {
		t.Errorf("found only %d pages", found)
	}
}

// TestLinks verifies that relative links lead to existing files and headings.
func TestLinks(t *testing.T) {
	for _, page := range pages(t) {
		text := code.ReplaceAllString(prose(page, read(t, page)), "")
		for _, m := range link.FindAllStringSubmatch(text, -1) {
			if strings.Contains(m[1], "://") || strings.HasPrefix(m[1], "mailto:") {
				continue
			}
			file, anchor, _ := strings.Cut(m[1], "#")
			target := page
			if file != "" {
				target = filepath.Join(filepath.Dir(page), file)
			}
			if err := exists(target, anchor); err != nil {
				t.Errorf("%s: link %s: %v", page, m[1], err)
			}
		}
	}
}
