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
	// pagePath is how messages, comments and chart values refer to the manual.
	pagePath = regexp.MustCompile(`\bdocs/[a-z0-9/-]+\.md(#[a-z0-9-]+)?`)
)

func TestLinksOfTheManualLeadSomewhere(t *testing.T) {
	readme := readFile(t, "../../README.md")
	for _, page := range glob(t, "*.md", "docs/*.md", "docs/*/*.md", "examples/*/README.md") {
		prose := inlineCode.ReplaceAllString(codeBlock.ReplaceAllString(readFile(t, page), ""), "")
		for _, found := range link.FindAllStringSubmatch(prose, -1) {
			if !strings.Contains(found[1], "://") {
				checkLink(t, page, filepath.Dir(page), found[1])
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

// anchors are those that GitHub gives the headings of a page.
func anchors(page string) (all []string) {
	for _, found := range heading.FindAllStringSubmatch(codeBlock.ReplaceAllString(page, ""), -1) {
		all = append(all, strings.ReplaceAll(notAnchor.ReplaceAllString(strings.ToLower(found[1]), ""), " ", "-"))
	}
	return all
}

func glob(t *testing.T, patterns ...string) (files []string) {
	t.Helper()
	for _, pattern := range patterns {
		some, err := filepath.Glob("../../" + pattern)
		if err != nil || len(some) == 0 {
			t.Fatalf("no file matches %s: %v", pattern, err)
		}
		files = append(files, some...)
	}
	return files
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	content, err := os.ReadFile(name)
	testkit.Must(t, err)
	return string(content)
}
