package git_test

import (
	"errors"
	"os/exec"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/git"
)

// pushManually runs a script in a clone, and pushes the result. The script can call "commit MESSAGE".
func pushManually(t *testing.T, server *gitserver.Server, script string) {
	t.Helper()
	const prelude = `set -e
git clone --quiet "$1" .
git symbolic-ref HEAD refs/heads/main
git config user.name carol; git config user.email c
commit() { git add --all; git commit --quiet --message "$@"; }
`
	command := exec.CommandContext(t.Context(), "sh", "-c", prelude+script+"\ngit push --quiet --force --tags origin main", "sh", server.Dir(repository))
	command.Dir = t.TempDir()
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

func TestPublishRejectsUnknownContent(t *testing.T) {
	const add = "mkdir -p apps/web/vendor; echo a > apps/web/vendor/d.yaml; "
	for name, script := range map[string]string{
		"a version":                     add + "commit add; git tag apps/web/v1.0.0",
		"a tag of a subpackage":         add + "commit add; git tag apps/web/vendor/v1",
		"a publication of a subpackage": add + `commit "Publish apps/web/vendor/v1" -m "Package-Revision: other"`,
		"an amended publication":        add + `git add --all; git commit --quiet --amend --no-edit`,
		"a merge":                       "git checkout --quiet -b fix; " + add + "commit add; git checkout --quiet main; git merge --quiet --no-ff --no-edit fix",
		"a file in place of the folder": "rm -r apps/web; echo a > apps/web; commit file",
		"a link in place of a parent":   "mv apps real; ln -s real apps; commit link",
	} {
		t.Run(name, func(t *testing.T) {
			server, address := newServer(t)
			remote := newRemote(t, address, "secret")
			must(remote.Publish(t.Context(), publication("web", "1", 1)))(t)
			pushManually(t, server, script)
			head := runGit(t, server, "rev-parse", "main")
			if _, err := remote.Publish(t.Context(), publication("web", "2", 2)); !errors.Is(err, git.ErrChanged) || runGit(t, server, "rev-parse", "main") != head {
				t.Errorf("got %v, want ErrChanged and an unchanged branch", err)
			}
		})
	}
}

func TestExecutableBits(t *testing.T) {
	server, address := newServer(t)
	pushManually(t, server, "mkdir -p apps/web/below; echo a > apps/web/below/b.yaml; chmod +x apps/web/below/b.yaml; commit add; git tag apps/web/v1")
	remote := newRemote(t, address, "secret")
	for i, tc := range []struct {
		listed []string
		want   string
	}{{nil, "below/b.yaml"}, {[]string{"a.yaml"}, "a.yaml"}} {
		next := publication("web", tc.want, i+2)
		next.Files.SetExecutables(tc.listed)
		found := must(remote.Read(t.Context(), must(remote.Publish(t.Context(), next))(t), "apps/web"))(t)
		files := runGit(t, server, "ls-tree", "-r", "main")
		if got := found.Files.Executables(); len(got) != 1 || !got[tc.want] || strings.Count(files, "100755") != 1 || strings.Contains(files, content.ExecutablesFile) {
			t.Errorf("got the executables %v, want %s; the branch has\n%s", got, tc.want, files)
		}
	}
}
