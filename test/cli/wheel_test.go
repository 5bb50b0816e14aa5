// Package cli tests the wheel binary against local fleets, and checks that stopped or interrupted fleets leave no
// processes behind. Start with TestUpAndDown.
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
	// binDir contains the built binaries.
	binDir string
	// suiteCtx is canceled when the tests are interrupted.
	suiteCtx context.Context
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
	binDir, wheel, suiteCtx = binaries, filepath.Join(binaries, "wheel"), ctx
	code, err := tests()
	for ctx.Err() != nil { // background fleets would keep running
		left := resident.Processes(dir)
		if len(left) == 0 {
			break
		}
		for pid := range left {
			_ = syscall.Kill(pid, syscall.SIGKILL) // it may have exited
		}
	}
	return code, err
}

// run runs wheel and returns its combined output and exit code.
func run(t *testing.T, args ...string) (output string, code int) {
	t.Helper()
	return runProgram(t, "wheel", args...)
}

func runProgram(t *testing.T, name string, args ...string) (output string, code int) {
	t.Helper()
	content, err := exec.CommandContext(suiteCtx, filepath.Join(binDir, name), args...).CombinedOutput()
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
	testDefinitions(t)
	testKindsAndVersions(t)
	testPlugin(t)
	testChangeGuide(t, dir)
	t.Run("Deploy", func(t *testing.T) { testDeploy(t, filepath.Join(dir, "kubeconfig")) })

	output, code = run(t, "down", "--dir", dir)
	want(t, output, code, 0, "stopping the fleet")
	expectNoProcesses(t, dir)
	output, code = run(t, "down", "--dir", dir)
	want(t, output, code, 1, "no fleet is running in "+dir)
}

// testDefinitions applies the example definitions to the hub and to a spoke.
func testDefinitions(t *testing.T) {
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

// testKindsAndVersions checks wheel get and wheel version against the hub and a spoke.
func testKindsAndVersions(t *testing.T) {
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

// testPlugin runs wheel under its kubectl plugin names.
func testPlugin(t *testing.T) {
	t.Helper()
	folder := t.TempDir()
	for name, args := range map[string][]string{"kubectl-wheel": {"get", "application", "--help"}, "kubectl_complete-wheel": {"get", "--context", ""}} {
		file := filepath.Join(folder, name)
		if err := os.Symlink(wheel, file); err != nil {
			t.Fatal(err)
		}
		output, err := exec.CommandContext(suiteCtx, file, args...).CombinedOutput()
		part := map[string]string{"kubectl-wheel": "  kubectl wheel get application [NAME] [flags]\n", "kubectl_complete-wheel": "dev-eu\nhub\nprod-eu\n:4\n"}[name]
		want(t, string(output), exitCode(t, err), 0, part)
	}
}

func TestPortInUse(t *testing.T) {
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
		expectNoProcesses(t, dir)
	}
}

// expectNoProcesses waits until no process refers to dir. The kernel kills the children of a killed process
// immediately, but they take a moment to exit.
func expectNoProcesses(t *testing.T, dir string) {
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
