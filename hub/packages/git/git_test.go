package git_test

import (
	"context"
	"crypto/ed25519"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/crypto/ssh"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/git"
)

const repository = "blueprints"

func newServer(t *testing.T) (*gitserver.Server, string) {
	t.Helper()
	server, err := gitserver.Start(t.Context(), t.TempDir(), "alice", "secret")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Stop(); err != nil {
			t.Error(err)
		}
	})
	url, err := server.Create(t.Context(), repository)
	if err != nil {
		t.Fatal(err)
	}
	return server, url
}

func newRemote(t *testing.T, url, password string) *git.Remote {
	t.Helper()
	remotes, err := git.NewRemotes(t.TempDir(), true)
	if err != nil {
		t.Fatal(err)
	}
	remote, err := remotes.Get(url, git.Credentials{Username: "alice", Password: password})
	if err != nil {
		t.Fatal(err)
	}
	return remote
}

// long is large enough that the server sends it as a delta.
var long = func() string {
	var text strings.Builder
	for line := range 1000 {
		fmt.Fprintln(&text, line*line)
	}
	return text.String()
}()

func publication(name, value string, number int) git.Publication {
	return git.Publication{
		Branch: "main", Directory: "apps/" + name, Tag: fmt.Sprintf("apps/%s/v%d", name, number), ID: name + value, Author: "bob", Time: time.Unix(1_700_000_000, 0),
		Files: content.Files{"Kptfile": "kind: Kptfile\n", "a.yaml": value, "below/b.yaml": "b", "below.txt": long + value},
	}
}

func TestPublishAndRead(t *testing.T) {
	server, url := newServer(t)
	remote := newRemote(t, url, "secret")
	var commits []string
	for i, value := range []string{"1", "2"} {
		commit, err := remote.Publish(t.Context(), publication("web", value, i+1))
		if err != nil {
			t.Fatal(err)
		}
		commits = append(commits, commit)
	}
	if _, err := remote.Publish(t.Context(), publication("db", "1", 1)); err != nil {
		t.Fatal(err)
	}
	if out, err := server.Git(t.Context(), repository, "fsck", "--strict"); err != nil || out != "" {
		t.Errorf("git finds errors: %s %v", out, err)
	}
	if out, err := server.Git(t.Context(), repository, "ls-tree", "-r", "--name-only", "main"); err != nil || len(strings.Fields(out)) != 8 {
		t.Errorf("the branch has %s: %v", out, err)
	}
	other := newRemote(t, url, "secret")
	for _, ref := range []string{"v1", "apps/web/v1", commits[0]} {
		found, err := other.Read(t.Context(), ref, "/apps/web")
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(publication("web", "1", 1).Files, found.Files); diff != "" || found.Commit != commits[0] {
			t.Errorf("%s is commit %s, want %s, with (-want +got)\n%s", ref, found.Commit, commits[0], diff)
		}
	}
	if found, err := other.Read(t.Context(), "main", "apps/web"); err != nil || found.Files["a.yaml"] != "2" {
		t.Errorf("main has %v: %v", found, err)
	}
	for ref, directory := range map[string]string{"v9": "apps/web", "main": "apps/none"} {
		if _, err := other.Read(t.Context(), ref, directory); !errors.Is(err, git.ErrNotFound) {
			t.Errorf("%s of %s: %v", directory, ref, err)
		}
	}
}

// A publication that was interrupted after the push is not repeated, and never takes another revision's tag.
func TestPublishIsIdempotent(t *testing.T) {
	_, url := newServer(t)
	first, err := newRemote(t, url, "secret").Publish(t.Context(), publication("web", "1", 1))
	if err != nil {
		t.Fatal(err)
	}
	again, err := newRemote(t, url, "secret").Publish(t.Context(), publication("web", "1", 1))
	if err != nil || again != first {
		t.Errorf("the second time returns %s, want %s: %v", again, first, err)
	}
	if _, err := newRemote(t, url, "secret").Publish(t.Context(), publication("web", "2", 1)); !errors.Is(err, git.ErrTagTaken) {
		t.Errorf("another revision gets the number too: %v", err)
	}
	remote := newRemote(t, url, "secret")
	if err := remote.Withdraw(t.Context(), "apps/web/v1", "web2"); err != nil {
		t.Fatal(err)
	}
	if references, err := remote.References(t.Context()); err != nil || references["refs/tags/apps/web/v1"] != first {
		t.Errorf("another revision deleted the tag: %v %v", references, err)
	}
	if err := remote.DeleteTag(t.Context(), "apps/web/v1", first); err != nil {
		t.Fatal(err)
	}
	if references, err := remote.References(t.Context()); err != nil || len(references) != 1 {
		t.Errorf("the tag stays: %v %v", references, err)
	}
}

func TestConcurrentPublish(t *testing.T) {
	server, url := newServer(t)
	const publishers = 4
	var group sync.WaitGroup
	for i := range publishers {
		group.Go(func() {
			if _, err := newRemote(t, url, "secret").Publish(t.Context(), publication(fmt.Sprintf("web-%d", i), "1", 1)); err != nil {
				t.Error(err)
			}
		})
	}
	group.Wait()
	if out, err := server.Git(t.Context(), repository, "ls-tree", "--name-only", "main:apps"); err != nil || len(strings.Fields(out)) != publishers {
		t.Errorf("the branch has %s: %v", out, err)
	}
}

// Publishing does not overwrite a commit that no revision contains.
func TestPublishPreservesUnpublishedChanges(t *testing.T) {
	server, url := newServer(t)
	remote := newRemote(t, url, "secret")
	if _, err := remote.Publish(t.Context(), publication("web", "1", 1)); err != nil {
		t.Fatal(err)
	}
	work := t.TempDir()
	hotfix := `set -e
git --git-dir="$1" --work-tree="$2" checkout --quiet main -- .
echo fixed > "$2/apps/web/a.yaml"
git --git-dir="$1" --work-tree="$2" -c user.name=carol -c user.email=c commit --quiet --all --message hotfix`
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", hotfix, "sh", server.Dir(repository), work).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if _, err := remote.Publish(t.Context(), publication("web", "2", 2)); !errors.Is(err, git.ErrChanged) {
		t.Fatalf("the hotfix is replaced: %v", err)
	}
	if _, err := remote.Publish(t.Context(), publication("db", "1", 1)); err != nil {
		t.Errorf("other packages cannot be published: %v", err)
	}
	if _, err := server.Git(t.Context(), repository, "tag", "apps/web/v2", "main"); err != nil {
		t.Fatal(err)
	}
	if _, err := remote.Publish(t.Context(), publication("web", "2", 3)); err != nil {
		t.Errorf("after the hotfix was published: %v", err)
	}
	if err := remote.DeleteTag(t.Context(), "apps/web/v3", mustCommit(t, server, "apps/web/v3")); err != nil {
		t.Fatal(err)
	}
	if _, err := remote.Publish(t.Context(), publication("web", "4", 4)); err != nil {
		t.Errorf("after the latest revision was deleted: %v", err)
	}
}

func mustCommit(t *testing.T, server *gitserver.Server, ref string) string {
	t.Helper()
	commit, err := server.Git(t.Context(), repository, "rev-parse", ref)
	if err != nil {
		t.Fatal(err)
	}
	return commit
}

// A force push rewinds the branch past commits that the clone has.
func TestForcePush(t *testing.T) {
	server, url := newServer(t)
	remote := newRemote(t, url, "secret")
	for i, value := range []string{"1", "2"} {
		if _, err := remote.Publish(t.Context(), publication("web", value, i+1)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := server.Git(t.Context(), repository, "update-ref", "refs/heads/main", "main~1"); err != nil {
		t.Fatal(err)
	}
	if found, err := remote.Read(t.Context(), "main", "apps/web"); err != nil || found.Files["a.yaml"] != "1" {
		t.Errorf("read %v: %v", found, err)
	}
	if _, err := remote.Publish(t.Context(), publication("web", "3", 3)); err != nil {
		t.Fatal(err)
	}
	if out, err := server.Git(t.Context(), repository, "rev-list", "--count", "main"); err != nil || out != "2" {
		t.Errorf("the branch has %s commits: %v", out, err)
	}
}

// The refs release and release/1.0 conflict as file and directory in the clone.
func TestRefNameConflict(t *testing.T) {
	server, url := newServer(t)
	remote := newRemote(t, url, "secret")
	if _, err := remote.Publish(t.Context(), publication("web", "1", 1)); err != nil {
		t.Fatal(err)
	}
	former := "main"
	for _, branch := range []string{"release", "release/1.0", "release"} {
		if _, err := server.Git(t.Context(), repository, "branch", "-m", former, branch); err != nil {
			t.Fatal(err)
		}
		if _, err := remote.Read(t.Context(), branch, "apps/web"); err != nil {
			t.Errorf("%s instead of %s: %v", branch, former, err)
		}
		former = branch
	}
}

// Nested trees that repeat a subtree take exponential time to walk.
func TestTreeBombIsRejected(t *testing.T) {
	server, url := newServer(t)
	const bomb = `set -e
folder=$(git mktree </dev/null)
for level in $(seq 40); do folder=$(printf '040000 tree %s\ta\n040000 tree %s\tb\n' $folder $folder | git mktree); done
git update-ref refs/heads/main $(git -c user.name=carol -c user.email=c commit-tree -m bomb $folder)`
	command := exec.CommandContext(t.Context(), "sh", "-c", bomb)
	command.Dir = server.Dir(repository)
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if _, err := newRemote(t, url, "secret").Read(ctx, "main", ""); !errors.As(err, new(git.ContentError)) {
		t.Errorf("got %v", err)
	}
}

func TestEvictedCloneIsRecreated(t *testing.T) {
	server, url := newServer(t)
	remotes, err := git.NewRemotes(t.TempDir(), true)
	if err != nil {
		t.Fatal(err)
	}
	credentials := git.Credentials{Username: "alice", Password: "secret"}
	first, err := remotes.Get(url, credentials)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := first.Publish(t.Context(), publication("web", "1", 1)); err != nil {
		t.Fatal(err)
	}
	for n := range 200 {
		if _, err := remotes.Get(fmt.Sprint(server.URL, "/other-", n, ".git"), credentials); err != nil {
			t.Fatal(err)
		}
	}
	again, err := remotes.Get(url, credentials)
	if err != nil {
		t.Fatal(err)
	}
	for _, remote := range []*git.Remote{first, again} {
		if _, err := remote.Read(t.Context(), "v1", "apps/web"); err != nil {
			t.Error(err)
		}
	}
}

func TestConnectionErrors(t *testing.T) {
	_, url := newServer(t)
	if _, err := newRemote(t, url, "wrong").References(t.Context()); err == nil || !strings.Contains(err.Error(), "refuses the credentials") {
		t.Errorf("a wrong password returns %v", err)
	}
	if _, err := newRemote(t, url+"x", "secret").References(t.Context()); err == nil || !strings.Contains(err.Error(), "there is no git repository") {
		t.Errorf("a missing repository returns %v", err)
	}
	secure, err := git.NewRemotes(t.TempDir(), false)
	if err != nil {
		t.Fatal(err)
	}
	for address, want := range map[string]string{
		url: "use https or ssh", "/etc": "use https or ssh", "file:///etc": "use https or ssh", "https://me:secret@example.com/a.git": "must not contain a password",
	} {
		if _, err := secure.Get(address, git.Credentials{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s returns %v, want %q", address, err, want)
		}
	}
	if _, err := secure.Get("git@example.com:a.git", git.Credentials{SSHKey: "key"}); err == nil || !strings.Contains(err.Error(), "known_hosts") {
		t.Errorf("a key without known_hosts returns %v", err)
	}
}

// The caller's deadline applies to a server that accepts connections but never responds, over both HTTP and ssh.
func TestUnresponsiveServer(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = silent.Close() }()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	host, err := ssh.NewPublicKey(public)
	if err != nil {
		t.Fatal(err)
	}
	key, err := ssh.MarshalPrivateKey(private, "")
	if err != nil {
		t.Fatal(err)
	}
	remotes, err := git.NewRemotes(t.TempDir(), true)
	if err != nil {
		t.Fatal(err)
	}
	for protocol, credentials := range map[string]git.Credentials{
		"http": {}, "ssh": {SSHKey: string(pem.EncodeToMemory(key)), KnownHosts: "127.0.0.1 " + string(ssh.MarshalAuthorizedKey(host))},
	} {
		remote, err := remotes.Get(protocol+"://"+silent.Addr().String()+"/a.git", credentials)
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := remote.References(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("%s: got %v", protocol, err)
		}
	}
}
