package cli

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/fleet/loopback"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

var (
	consoleBlock = regexp.MustCompile("(?ms)^```console\n(.*?)^```")
	// volatile matches the output that differs between runs: the suffixes of pod names, commit hashes and ages.
	volatile = regexp.MustCompile(`-[a-z0-9]{6,10}-[b-df-hj-np-tv-z2-9]{5}\b|\b[0-9a-f]{7,12}\b|\b(\d+[ms])+\b`)
	// padding matches the space between columns, whose width depends on those values.
	padding = regexp.MustCompile(`(\S) {2,}`)
)

func normalizeOutput(output string) string {
	return padding.ReplaceAllString(volatile.ReplaceAllString(strings.TrimSpace(output), "*"), "$1 ")
}

// tutorial is the shell of a user who has installed Wheelwright in ~/.local, and works in an empty folder.
type tutorial struct {
	home, dir, kubeconfig string
	gitPort               string
	installed             installation
	started               bool
}

// useFreeGitPort replaces the default port of wheel up --git in the installed files, so that test runs do not collide.
func (u *tutorial) useFreeGitPort(t *testing.T) {
	ports, err := loopback.FreePorts(1)
	testkit.Must(t, err)
	u.gitPort = strconv.Itoa(ports[0])
	for _, name := range []string{"docs/tutorial.md", "examples/deploy/stages.yaml"} {
		file := filepath.Join(u.installed.prefix, "share/wheelwright", name)
		testkit.Must(t, os.WriteFile(file, []byte(strings.ReplaceAll(readFile(t, file), ":8418/", ":"+u.gitPort+"/")), 0o644))
	}
}

// follow runs each command of the tutorial's console blocks. If the page shows its output, that must match line by line.
func (u *tutorial) follow(t *testing.T) {
	page := readFile(t, filepath.Join(u.installed.prefix, "share/wheelwright/docs/tutorial.md"))
	blocks := consoleBlock.FindAllStringSubmatch(page, -1)
	if len(blocks) == 0 {
		t.Fatal("the tutorial has no console blocks")
	}
	for _, block := range blocks {
		for _, step := range strings.Split("\n"+strings.TrimSpace(block[1]), "\n$ ")[1:] {
			command, expected, _ := strings.Cut(step, "\n")
			u.step(t, command, expected)
		}
	}
}

func (u *tutorial) step(t *testing.T, command, expected string) {
	t.Log("$", command)
	if file, ok := strings.CutPrefix(command, "kubectl apply -f "); ok { // the tests need no kubectl
		applyFile(t, u.kubeconfig, filepath.Join(u.dir, file))
		return
	}
	if strings.HasPrefix(command, "export KUBECONFIG=") {
		u.kubeconfig, _ = u.shell(t, command+`; printf %s "$KUBECONFIG"`)
		return
	}
	wantCode := 0
	if strings.HasSuffix(command, "# exits with 1") {
		wantCode = 1
	}
	check := func(context.Context) error {
		output, code := u.run(t, command)
		if code != wantCode || expected != "" && !matchesOutput(normalizeOutput(output), normalizeOutput(expected)) {
			return fmt.Errorf("%s: got exit code %d and:\n%s\nwant %d and:\n%s", command, code, output, wantCode, expected)
		}
		t.Log(output)
		return nil
	}
	// On a busy machine, the cause of a failure can reach the hub after the preceding command has timed out.
	if strings.HasPrefix(command, "wheel why ") || strings.HasPrefix(command, "wheel list ") {
		testkit.Retry(t, time.Minute, check)
	} else {
		testkit.Must(t, check(suiteCtx))
	}
}

// run runs a tutorial command. It starts and stops the fleet in a minimal environment, which also tests the
// installation.
func (u *tutorial) run(t *testing.T, command string) (output string, code int) {
	switch command {
	case "wheel up --git shop":
		u.started = true
		return u.installed.up(t, "--git", "shop", "--git-port", u.gitPort)
	case "wheel down":
		return u.installed.run(t, "down")
	}
	return u.shell(t, command)
}

func (u *tutorial) shell(t *testing.T, line string) (output string, code int) {
	ctx, cancel := context.WithTimeout(suiteCtx, 3*time.Minute) // wheel rollout status has no default timeout
	defer cancel()
	command := exec.CommandContext(ctx, "sh", "-c", line)
	command.Dir, command.WaitDelay = u.dir, time.Second
	command.Env = []string{"HOME=" + u.home, "KUBECONFIG=" + u.kubeconfig, "PATH=" + filepath.Join(u.home, ".local/bin") + ":/usr/bin:/bin"}
	content, err := command.CombinedOutput()
	return string(content), exitCode(t, err)
}

func TestTutorialOnMovedInstallation(t *testing.T) {
	user := &tutorial{home: t.TempDir(), dir: t.TempDir()}
	user.installed = install(t, filepath.Join(user.home, ".local"), user.dir)
	user.useFreeGitPort(t)
	testkit.Must(t, os.WriteFile(filepath.Join(user.home, ".gitconfig"), []byte("[user]\nname = test\nemail = test@example.com\n"), 0o644))
	t.Cleanup(func() {
		if t.Failed() {
			user.shell(t, "wheel down")
		}
	})
	user.follow(t)
	if !user.started {
		t.Error("the tutorial has no step 'wheel up --git shop', so the installation was not checked")
	}
	expectNoProcesses(t, user.dir)
}
