package gitserver_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func TestServeIsReadOnly(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "shop")
	testkit.Must(t, os.MkdirAll(filepath.Join(dir, "deploy"), 0o700))
	git := func(args ...string) error {
		output, err := exec.CommandContext(t.Context(), "git", append([]string{"-C", dir, "-c", "user.name=a", "-c", "user.email=a@example.com"}, args...)...).CombinedOutput()
		if err != nil {
			return fmt.Errorf("%w: %s", err, output)
		}
		return nil
	}
	testkit.Must(t, git("init"))
	testkit.Must(t, git("commit", "--allow-empty", "--message", "Begin"))
	if _, err := gitserver.Serve(t.Context(), filepath.Join(dir, "deploy"), 0); !strings.Contains(fmt.Sprint(err), "not the root of a git repository") {
		t.Errorf("serving a subdirectory: got %v", err)
	}
	server, err := gitserver.Serve(t.Context(), dir, 0)
	testkit.Must(t, err)
	defer func() { testkit.Must(t, server.Stop()) }()
	testkit.Must(t, git("clone", server.URL, t.TempDir()))
	if git("push", server.URL, "HEAD:refs/heads/other") == nil || git("ls-remote", strings.Replace(server.URL, "shop.git", "other.git", 1)) == nil {
		t.Error("the server accepts a push, or serves another name")
	}
}
