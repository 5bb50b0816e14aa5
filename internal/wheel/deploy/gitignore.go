package deploy

import (
	"cmp"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/go-git/go-billy/v5/osfs"
	"github.com/go-git/go-git/v5/plumbing/format/gitignore"
)

// gitIgnore applies git's ignore files to the files of a folder. It only serves warnings, so files that cannot be read count as empty.
type gitIgnore struct {
	// root is the work tree, or the folder if it is in none. It is empty if there is no folder.
	root string
	// folder is relative to root, and patterns has those that apply in each directory below root.
	folder   string
	patterns map[string][]gitignore.Pattern
}

func newGitIgnore(location string) *gitIgnore {
	dir, err := filepath.Abs(location)
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if info, statErr := os.Stat(dir); location == "" || err != nil || statErr != nil || !info.IsDir() {
		return &gitIgnore{}
	}
	standalone := &gitIgnore{root: dir, folder: ".", patterns: map[string][]gitignore.Pattern{}}
	for root := dir; ; root = filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, ".git")); err == nil {
			folder, _ := filepath.Rel(root, dir) // both are absolute
			inTree := &gitIgnore{root: root, folder: filepath.ToSlash(folder)}
			inTree.patterns = map[string][]gitignore.Pattern{".": slices.Concat(
				userPatterns(), readPatterns(filepath.Join(root, ".git", "info", "exclude"), nil), readPatterns(filepath.Join(root, ".gitignore"), nil))}
			if root != dir && inTree.matches(inTree.folder, true) { // a download or the output of a build, which is passed on purpose
				return standalone
			}
			return inTree
		}
		if root == filepath.Dir(root) {
			return standalone
		}
	}
}

// ignores reports whether git ignores a path, which is relative to the folder.
func (g *gitIgnore) ignores(name string) bool {
	return g.root != "" && g.matches(path.Join(g.folder, name), false)
}

func (g *gitIgnore) matches(name string, isDir bool) bool {
	return gitignore.NewMatcher(g.patternsIn(path.Dir(name))).Match(strings.Split(name, "/"), isDir)
}

func (g *gitIgnore) patternsIn(dir string) []gitignore.Pattern {
	if patterns, isKnown := g.patterns[dir]; isKnown {
		return patterns
	}
	var inherited []gitignore.Pattern
	var domain []string
	if dir != "." {
		inherited, domain = g.patternsIn(path.Dir(dir)), strings.Split(dir, "/")
	}
	g.patterns[dir] = slices.Concat(inherited, readPatterns(filepath.Join(g.root, dir, ".gitignore"), domain))
	return g.patterns[dir]
}

// userPatterns reads core.excludesFile, or git's default for it.
func userPatterns() []gitignore.Pattern {
	if patterns, err := gitignore.LoadGlobalPatterns(osfs.New("/")); err == nil && len(patterns) > 0 {
		return patterns
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return nil
	}
	return readPatterns(filepath.Join(cmp.Or(os.Getenv("XDG_CONFIG_HOME"), filepath.Join(home, ".config")), "git", "ignore"), nil)
}

func readPatterns(file string, domain []string) (patterns []gitignore.Pattern) {
	text, _ := os.ReadFile(file)
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimRight(line, "\r\n"); strings.TrimSpace(line) != "" && line[0] != '#' {
			patterns = append(patterns, gitignore.ParsePattern(line, domain))
		}
	}
	return patterns
}
