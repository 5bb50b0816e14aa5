package cli

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

var consoleBlock = regexp.MustCompile("(?ms)^```console\n(.*?)^```")

// tutorial is the shell of a user who has installed Wheelwright in ~/.local, and works in an empty folder.
type tutorial struct {
	home, dir, kubeconfig string
	installed             installation
	started               bool
}

// follow runs each command of the tutorial's console blocks, and looks for each of the lines below it in its output.
func (u *tutorial) follow(t *testing.T) {
	page, err := os.ReadFile(filepath.Join(u.home, ".local/share/wheelwright/docs/tutorial.md"))
	testkit.Must(t, err)
	blocks := consoleBlock.FindAllStringSubmatch(string(page), -1)
	if len(blocks) == 0 {
		t.Fatal("the tutorial has no console blocks")
	}
	for _, block := range blocks {
		for _, step := range strings.Split("\n"+strings.TrimSpace(block[1]), "\n$ ")[1:] {
			lines := strings.Split(step, "\n")
			u.step(t, lines[0], lines[1:])
		}
	}
}

func (u *tutorial) step(t *testing.T, command string, expected []string) {
	t.Log("$", command)
	if file, ok := strings.CutPrefix(command, "kubectl apply -f "); ok { // the tests need no kubectl
		applyFile(t, u.kubeconfig, filepath.Join(u.dir, file))
		return
	}
	if strings.HasPrefix(command, "export KUBECONFIG=") {
		u.kubeconfig, _ = u.shell(t, command+`; printf %s "$KUBECONFIG"`)
		return
	}
	repeat, wantCode := strings.HasSuffix(command, "# repeat until you see this"), 0
	if strings.HasSuffix(command, "# exits with 1") {
		wantCode = 1
	}
	try := func(context.Context) error {
		output, code := u.run(t, command)
		for _, line := range expected {
			if !strings.Contains(output, line) {
				return fmt.Errorf("%s: %q is not in:\n%s", command, line, output)
			}
		}
		if code != wantCode && !repeat {
			return fmt.Errorf("%s: exit code %d, want %d, after:\n%s", command, code, wantCode, output)
		}
		t.Log(output)
		return nil
	}
	if repeat {
		testkit.Retry(t, time.Minute, try)
	} else {
		testkit.Must(t, try(suiteCtx))
	}
}

// run runs a tutorial command. It starts and stops the fleet in an empty environment, which also tests the
// installation.
func (u *tutorial) run(t *testing.T, command string) (output string, code int) {
	switch command {
	case "wheel up":
		u.started = true
		return u.installed.up(t)
	case "wheel down":
		return u.installed.run(t, "down")
	}
	return u.shell(t, command)
}

func (u *tutorial) shell(t *testing.T, line string) (output string, code int) {
	command := exec.CommandContext(suiteCtx, "sh", "-c", line)
	command.Dir = u.dir
	command.Env = []string{"HOME=" + u.home, "KUBECONFIG=" + u.kubeconfig, "PATH=" + filepath.Join(u.home, ".local/bin") + ":/usr/bin:/bin"}
	content, err := command.CombinedOutput()
	return string(content), exitCode(t, err)
}

func TestTutorialOnMovedInstallation(t *testing.T) {
	user := &tutorial{home: t.TempDir(), dir: t.TempDir()}
	user.installed = install(t, filepath.Join(user.home, ".local"), user.dir)
	t.Cleanup(func() {
		if t.Failed() {
			user.shell(t, "wheel down")
		}
	})
	user.follow(t)
	if !user.started {
		t.Error("the tutorial has no step 'wheel up', so the installation was not checked")
	}
	expectNoProcesses(t, user.dir)
}
