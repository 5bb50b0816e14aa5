package released

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestMissingCommitError(t *testing.T) {
	full := t.TempDir()
	git := func(args ...string) string {
		out, err := Output(t.Context(), full, "git", append([]string{"-c", "user.name=test", "-c", "user.email=test@example.com"}, args...)...)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	git("init")
	git("commit", "--allow-empty", "--no-gpg-sign", "-m", "first")
	first := git("rev-parse", "HEAD")
	git("commit", "--allow-empty", "--no-gpg-sign", "-m", "second")
	git("clone", "--depth=1", "file://"+full, "shallow")

	if got, err := resolve(t.Context(), full, first[:7]); got != first {
		t.Errorf("got %q, %v, want %s", got, err, first)
	}
	for _, c := range []struct{ repository, commit, want string }{
		{filepath.Join(full, "shallow"), first, "git fetch --unshallow"},
		{full, "--typo", "set FROM"},
		{t.TempDir(), first, "run this in a clone"},
	} {
		if _, err := Checkout(t.Context(), c.repository, c.commit); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %q", err, c.want)
		}
	}
}
