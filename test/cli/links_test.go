package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

var (
	link      = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading   = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notAnchor = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
	// pagePath matches references to the docs in messages, comments and chart values.
	pagePath = regexp.MustCompile(`\bdocs/[a-z0-9/-]+\.md(#[a-z0-9-]+)?`)
)

func TestDocLinks(t *testing.T) {
	readme := readFile(t, "../../README.md")
	for _, page := range glob(t, "*.md", "docs/*.md", "docs/*/*.md", "examples/*/README.md") {
		prose := inlineCode.ReplaceAllString(codeBlock.ReplaceAllString(readFile(t, page), ""), "")
		for _, match := range link.FindAllStringSubmatch(prose, -1) {
			if !strings.Contains(match[1], "://") {
				checkLink(t, page, filepath.Dir(page), match[1])
			}
		}
		if name := strings.TrimPrefix(page, "../../"); filepath.Dir(name) == "docs" && !strings.Contains(readme, "("+name+")") {
			t.Errorf("the README does not list %s", name)
		}
	}
	for _, file := range glob(t, "manifests/charts/*/*.yaml", "manifests/charts/*/*/*.*", "cmd/*/*.go", "cli/*/*.go", "internal/*/*.go", "internal/*/*/*.go") {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		for _, target := range pagePath.FindAllString(readFile(t, file), -1) {
			checkLink(t, file, "../..", target)
		}
	}
}

func checkLink(t *testing.T, from, base, target string) {
	t.Helper()
	file, anchor, _ := strings.Cut(target, "#")
	if file == "" {
		file = filepath.Base(from)
	}
	file = filepath.Join(base, file)
	if _, err := os.Stat(file); err != nil {
		t.Errorf("%s links to %s, which does not exist", from, target)
	} else if anchor != "" && !slices.Contains(anchors(readFile(t, file)), anchor) {
		t.Errorf("%s links to %s, which has no such heading", from, target)
	}
}

// anchors returns the anchors that GitHub generates for the headings of a page.
func anchors(page string) (all []string) {
	for _, match := range heading.FindAllStringSubmatch(codeBlock.ReplaceAllString(page, ""), -1) {
		all = append(all, strings.ReplaceAll(notAnchor.ReplaceAllString(strings.ToLower(match[1]), ""), " ", "-"))
	}
	return all
}

func glob(t *testing.T, patterns ...string) (files []string) {
	t.Helper()
	for _, pattern := range patterns {
		matches, err := filepath.Glob("../../" + pattern)
		if err != nil || len(matches) == 0 {
			t.Fatalf("no file matches %s: %v", pattern, err)
		}
		files = append(files, matches...)
	}
	return files
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	content, err := os.ReadFile(name)
	testkit.Must(t, err)
	return string(content)
}
