// Package cli runs the wheel command as people do: fleets that come up, stay, are interrupted and end, and never leave a
// process behind.
package cli

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/test/resident"
)

var (
	wheel string
	// programs is the folder of all of them.
	programs string
	// life ends when the tests are interrupted.
	life context.Context
)

func TestMain(m *testing.M) { os.Exit(testplane.Main(m, "cli", suite)) }

func suite(ctx context.Context, dir string, tests func() (int, error)) (int, error) {
	binaries, err := build.Wheelwright(ctx, os.Stderr)
	if err != nil {
		return 1, err
	}
	if _, err := build.ControlPlane(ctx, os.Stderr); err != nil {
		return 1, err
	}
	programs, wheel, life = binaries, filepath.Join(binaries, "wheel"), ctx
	code, err := tests()
	for ctx.Err() != nil { // fleets in the background would go on
		left := resident.Processes(dir)
		if len(left) == 0 {
			break
		}
		for pid := range left {
			_ = syscall.Kill(pid, syscall.SIGKILL) // it may have ended
		}
	}
	return code, err
}

// run runs wheel to its end and returns what it printed and its exit code.
func run(t *testing.T, args ...string) (output string, code int) {
	t.Helper()
	return runProgram(t, "wheel", args...)
}

func runProgram(t *testing.T, name string, args ...string) (output string, code int) {
	t.Helper()
	content, err := exec.CommandContext(life, filepath.Join(programs, name), args...).CombinedOutput()
	return string(content), exitCode(t, err)
}

func exitCode(t *testing.T, err error) int {
	t.Helper()
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		return exit.ExitCode()
	}
	if err != nil {
		t.Fatal(err)
	}
	return 0
}

func want(t *testing.T, output string, code, wantCode int, parts ...string) {
	t.Helper()
	if code != wantCode {
		t.Errorf("exit code %d, want %d, after:\n%s", code, wantCode, output)
	}
	for _, part := range parts {
		if !strings.Contains(output, part) {
			t.Errorf("%q is not in:\n%s", part, output)
		}
	}
}

func TestUpAndDown(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "fleet")
	output, code := run(t, "up", "--dir", dir)
	want(t, output, code, 0, "export KUBECONFIG="+dir+"/kubeconfig", "hub, dev-eu, prod-eu", "wheel down --dir "+dir)
	t.Cleanup(func() {
		if t.Failed() {
			_ = exec.Command(wheel, "down", "--dir", dir).Run() // it may be down already
		}
	})

	output, code = run(t, "up", "--dir", dir)
	want(t, output, code, 1, "already running", "wheel down --dir "+dir)
	output, code = run(t, "demo", "--dir", dir)
	want(t, output, code, 1, "already running")

	t.Setenv("KUBECONFIG", filepath.Join(dir, "kubeconfig"))
	output, code = run(t, "get", "application", "shop", "-n", "shop")
	want(t, output, code, 1, "Application shop/shop is not on this cluster")
	output, code = run(t, "get", "application", "shop", "-n", "shop", "--context", "mars")
	want(t, output, code, 1, "mars")
	definitions(t)
	kindsAndVersions(t)
	plugin(t)
	pageOnChanges(t, dir)
	t.Run("Deploy", func(t *testing.T) { testDeploy(t, filepath.Join(dir, "kubeconfig")) })

	output, code = run(t, "down", "--dir", dir)
	want(t, output, code, 0, "ending the fleet")
	nothingRuns(t, dir)
	output, code = run(t, "down", "--dir", dir)
	want(t, output, code, 1, "no fleet is running in "+dir)
}

// definitions brings those of the examples to the hub and to a spoke.
func definitions(t *testing.T) {
	t.Helper()
	const examples = "../../examples/definitions"
	output, code := run(t, "def", "diff", examples)
	want(t, output, code, 1, "Only in the folder: ComponentDefinition site (component/site)", "Next: wheel def apply "+examples)
	for _, context := range []string{"hub", "dev-eu"} {
		output, code = run(t, "def", "apply", examples, "--context", context)
		want(t, output, code, 0, "TraitDefinition       labelled    created", "Next: wheel schema NAME --definitions "+examples)
		output, code = run(t, "def", "diff", examples, "--context", context)
		want(t, output, code, 0, "match the cluster")
	}
	output, code = run(t, "def", "diff", examples, "--context", "mars")
	want(t, output, code, 2, "mars")
}

// kindsAndVersions asks the hub and a spoke for what they have.
func kindsAndVersions(t *testing.T) {
	t.Helper()
	output, code := run(t, "get", "-A", "--context", "hub")
	want(t, output, code, 0, "Nothing found on this cluster.")
	output, code = run(t, "get", "components", "--context", "hub")
	want(t, output, code, 1, "this cluster has no Components: install the agent there")
	output, code = run(t, "get", "-A", "--context", "dev-eu")
	want(t, output, code, 0, "Nothing found on this cluster.")
	output, code = run(t, "get", "applications", "--context", "dev-eu")
	want(t, output, code, 1, "this cluster has no Applications: use the context of the hub")
	output, code = run(t, "version", "--context", "hub")
	want(t, output, code, 0, "client    dev", "hub       dev", "agent     dev       2: dev-eu, prod-eu")
}

// plugin installs wheel as kubectl finds its plugins.
func plugin(t *testing.T) {
	t.Helper()
	folder := t.TempDir()
	for name, args := range map[string][]string{"kubectl-wheel": {"get", "application", "--help"}, "kubectl_complete-wheel": {"get", "--context", ""}} {
		file := filepath.Join(folder, name)
		if err := os.Symlink(wheel, file); err != nil {
			t.Fatal(err)
		}
		output, err := exec.CommandContext(life, file, args...).CombinedOutput()
		part := map[string]string{"kubectl-wheel": "  kubectl wheel get application [NAME] [flags]\n", "kubectl_complete-wheel": "dev-eu\nhub\nprod-eu\n:4\n"}[name]
		want(t, string(output), exitCode(t, err), 0, part)
	}
}

func TestATakenPortIsNamed(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	port := fmt.Sprint(listener.Addr().(*net.TCPAddr).Port)
	for _, command := range []string{"up", "demo"} {
		dir := filepath.Join(t.TempDir(), "fleet")
		output, code := run(t, command, "--dir", dir, "--hub-port", port)
		want(t, output, code, 1, port, "taken")
		nothingRuns(t, dir)
	}
}

// nothingRuns waits until no process names the folder. Children of a killed process are ended by the kernel at once, but
// take a moment to be gone.
func nothingRuns(t *testing.T, dir string) {
	t.Helper()
	left := testkit.Await(20*time.Second, func() string {
		if running := resident.Processes(dir); len(running) > 0 {
			return fmt.Sprint(running)
		}
		return ""
	})
	if left != "" {
		_ = exec.Command(wheel, "down", "--dir", dir).Run() // or it would outlive the tests
		t.Fatalf("still running: %s", left)
	}
}
