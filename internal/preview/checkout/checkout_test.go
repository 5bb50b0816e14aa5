package checkout

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func run(t *testing.T, dir string, args ...string) string {
	t.Helper()
	options := []string{"-C", dir, "-c", "user.name=Ann", "-c", "user.email=ann@example.com", "-c", "commit.gpgSign=false", "-c", "maintenance.auto=false"}
	output, err := exec.CommandContext(t.Context(), "git", append(options, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("git %s: %v: %s", args, err, output)
	}
	return strings.TrimSpace(string(output))
}

func write(t *testing.T, dir string, files content.Files) {
	t.Helper()
	for name, text := range files {
		file := filepath.Join(dir, name)
		testkit.Must(t, os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600))
	}
}

func commit(t *testing.T, dir string, files content.Files) string {
	t.Helper()
	write(t, dir, files)
	run(t, dir, "init", "--quiet")
	run(t, dir, "add", "--all", "--force")
	run(t, dir, "commit", "--quiet", "--message", "Change")
	return run(t, dir, "rev-parse", "HEAD")
}

func open(t *testing.T, dir string) *Checkout {
	t.Helper()
	c, err := Open(t.Context(), dir)
	testkit.Must(t, err)
	t.Cleanup(c.Close)
	return c
}

func expect(t *testing.T, c *Checkout, dir string, want content.Files) {
	t.Helper()
	if got, err := c.Files(t.Context(), git.Selection{Paths: []string{dir}}); err != nil || !maps.Equal(got, want) {
		t.Errorf("%s has %q and %v, want %q", dir, got, err, want)
	}
}

func stateOf(t *testing.T, dir string) content.Files {
	files := content.Files{}
	testkit.Must(t, filepath.WalkDir(dir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(name)
		files[name] = string(data)
		return err
	}))
	return files
}

func TestUncommittedChanges(t *testing.T) {
	dir := t.TempDir()
	first := commit(t, dir, content.Files{
		".gitignore": "*.tgz", ".gitattributes": "*.txt text", "app/edited": "1", "app/deleted": "1", "app/forced.tgz": "1", "app/empty": "", "shared": "1",
	})
	if open(t, dir).IsModified {
		t.Error("a fresh commit counts as modified")
	}
	write(t, dir, content.Files{"app/edited": "2", "app/new.txt": "a\r\n", "app/ignored.tgz": "1"})
	testkit.Must(t, os.Remove(filepath.Join(dir, "app/deleted")), os.Symlink("../shared", filepath.Join(dir, "app/link")))
	before := stateOf(t, filepath.Join(dir, ".git"))

	c := open(t, filepath.Join(dir, "app"))
	expect(t, c, "app", content.Files{"app/edited": "2", "app/new.txt": "a\n", "app/forced.tgz": "1", "app/empty": "", "app/link": "1"})
	if files, err := c.FilesAt(t.Context(), first, git.Selection{Paths: []string{"app/edited"}}); err != nil || files["app/edited"] != "1" || !c.IsModified {
		t.Errorf("the commit has %q and %v, and IsModified is %t", files, err, c.IsModified)
	}
	if !maps.Equal(before, stateOf(t, filepath.Join(dir, ".git"))) {
		t.Error("the repository was changed")
	}
}

func TestInvalidPaths(t *testing.T) {
	dir, outside := t.TempDir(), t.TempDir()
	write(t, outside, content.Files{"file": "private"})
	commit(t, dir, content.Files{"link/file": "1"})
	commit(t, filepath.Join(dir, "nested"), content.Files{"file": "1"})
	testkit.Must(t, os.Symlink(filepath.Join(outside, "file"), filepath.Join(dir, "link/other")))
	c := open(t, dir)
	for path, want := range map[string]string{"link": "outside the repository", "nested": "submodule", "missing": "not found", ".git": "not found"} {
		if _, err := c.Files(t.Context(), git.Selection{Paths: []string{path}}); !errors.As(err, new(git.ContentError)) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", path, err, want)
		}
	}
	if _, err := Open(t.Context(), filepath.Join(outside, "missing")); err == nil {
		t.Error("a missing directory was opened")
	}
}

func TestShallowSparseAndLinkedCheckouts(t *testing.T) {
	origin, parent := t.TempDir(), t.TempDir()
	first := commit(t, origin, content.Files{"app/a": "1", "other/b": "1"})
	second := commit(t, origin, content.Files{"app/a": "2"})
	run(t, parent, "clone", "--quiet", "--depth=1", "file://"+origin, "shallow")
	run(t, parent, "clone", "--quiet", "--sparse", origin, "sparse")
	run(t, origin, "worktree", "add", "--quiet", "--detach", filepath.Join(parent, "behind"), first)

	shallow := open(t, filepath.Join(parent, "shallow"))
	if _, err := shallow.FilesAt(t.Context(), first, git.Selection{}); !errors.Is(err, ErrNoCommit) || shallow.Lacks(t.Context(), first) {
		t.Errorf("a shallow clone has %v for an older commit, or claims to be behind it", err)
	}
	expect(t, shallow, "app", content.Files{"app/a": "2"})

	write(t, filepath.Join(parent, "sparse"), content.Files{"app/new": "1"})
	expect(t, open(t, filepath.Join(parent, "sparse")), ".", content.Files{"app/a": "2", "app/new": "1", "other/b": "1"})

	behind := open(t, filepath.Join(parent, "behind"))
	expect(t, behind, "app", content.Files{"app/a": "1"})
	if !behind.Lacks(t.Context(), second) || behind.Lacks(t.Context(), first) {
		t.Error("a linked work tree at the first commit must lack only the second")
	}
}

func TestRemotesIncludeRewrittenURLs(t *testing.T) {
	dir := t.TempDir()
	run(t, dir, "init", "--quiet")
	run(t, dir, "remote", "add", "origin", "work:shop")
	run(t, dir, "remote", "add", "upstream", "https://git.example.com/upstream.git")
	run(t, dir, "config", "url.git@git.example.com:acme/.insteadOf", "work:")
	want := []string{"work:shop", "git@git.example.com:acme/shop", "https://git.example.com/upstream.git"}
	if got := slices.Compact(open(t, dir).Remotes); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
