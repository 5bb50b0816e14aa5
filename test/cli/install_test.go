package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// installation needs no checkout, cache or Go toolchain, and works after a move and through a link.
type installation struct{ prefix, link, dir, path string }

// install runs make install and moves the result to prefix. The installation's commands run in dir.
func install(t *testing.T, prefix, dir string) installation {
	t.Helper()
	tmp := t.TempDir()
	originalPrefix, link := filepath.Join(tmp, "a prefix"), filepath.Join(tmp, "wheel")
	// The suite has built the programs, and other tests are running them.
	command := exec.CommandContext(suiteCtx, "make", "-C", "../..", "--old-file=build", "install", "PREFIX="+originalPrefix)
	command.Env = append(os.Environ(), "MAKEFLAGS=", "MAKELEVEL=")
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	testkit.Must(t, os.Rename(originalPrefix, prefix), os.Symlink(filepath.Join(prefix, "bin", "wheel"), link))
	git, err := exec.LookPath("git")
	testkit.Must(t, err)
	path := t.TempDir()
	testkit.Must(t, os.Symlink(git, filepath.Join(path, "git")))
	return installation{prefix: prefix, link: link, dir: dir, path: path}
}

// run runs wheel through the link, with only git on the PATH, which wheel up --git needs.
func (i installation) run(t *testing.T, args ...string) (output string, code int) {
	t.Helper()
	command := exec.CommandContext(suiteCtx, i.link, args...)
	command.Dir, command.Env = i.dir, []string{"HOME=" + i.dir, "PATH=" + i.path, "KUBECONFIG=.wheelwright/fleet/kubeconfig"}
	content, err := command.CombinedOutput()
	return string(content), exitCode(t, err)
}

// up starts a fleet, and checks the hub before and after.
func (i installation) up(t *testing.T, flags ...string) (output string, code int) {
	t.Helper()
	report, result := i.run(t, "check")
	want(t, report, result, 2, "KUBECONFIG")
	output, code = i.run(t, append([]string{"up"}, flags...)...)
	want(t, output, code, 0, filepath.Join(i.prefix, "share/wheelwright/examples"))
	report, result = i.run(t, "check")
	want(t, report, result, 0, "up to date", "available on 2 clusters")
	report, result = i.run(t, "check", "--context", "dev-eu", "-o", "json")
	want(t, report, result, 1, `"fix": "clusteradm init --wait --context dev-eu"`)
	return output, code
}
