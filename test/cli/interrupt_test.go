package cli

import (
	"bufio"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"wheelwright.dev/wheelwright/test/resident"
)

// A fleet that is interrupted or killed during startup must leave no processes behind.
func TestAnInterruptedFleetLeavesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		command string
		trigger string // the output that triggers the signal
		signal  syscall.Signal
	}{
		"DemoIsInterrupted": {"demo", "Starting a hub", syscall.SIGINT},
		"DemoIsKilled":      {"demo", "✓ hub manager", syscall.SIGKILL},
		"UpIsInterrupted":   {"up", "✓ OCM", syscall.SIGINT},
		"UpIsKilled":        {"up", "✓ control plane", syscall.SIGKILL},
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "fleet")
			process := exec.CommandContext(suiteCtx, wheel, c.command, "--dir", dir)
			output := interrupt(t, process, c.trigger, func(pid int) error { return syscall.Kill(pid, c.signal) })
			if c.signal == syscall.SIGINT {
				want(t, output, process.ProcessState.ExitCode(), 130, "interrupted")
			}
			expectNoProcesses(t, dir)
		})
	}
}

// An interrupted fleet suite must leave no processes or files behind. Ctrl-C signals the whole process group; other
// programs signal only make, or both.
func TestAnInterruptedSuiteLeavesNothing(t *testing.T) {
	toMake := func(pid int, signal syscall.Signal) error { return syscall.Kill(pid, signal) }
	toGroup := func(pid int, signal syscall.Signal) error { return syscall.Kill(-pid, signal) }
	toBoth := func(pid int, signal syscall.Signal) error {
		return errors.Join(toMake(pid, signal), toGroup(pid, signal))
	}
	for name, c := range map[string]struct {
		trigger string // the output that triggers the signal
		signal  syscall.Signal
		send    func(int, syscall.Signal) error
	}{
		"CtrlCAtTheStart":       {"✓ control plane", syscall.SIGINT, toGroup},
		"CtrlCInTheTests":       {"=== RUN", syscall.SIGINT, toGroup},
		"TerminateMake":         {"✓ control plane", syscall.SIGTERM, toMake},
		"TerminateMakeAndGroup": {"✓ control plane", syscall.SIGTERM, toBoth},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			suite := exec.CommandContext(suiteCtx, "make", "-C", "../..", "e2e-fleet", "FLEET=embedded")
			suite.Env = append(os.Environ(), "TMPDIR="+dir, "MAKEFLAGS=", "MAKELEVEL=")
			suite.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
			suite.Cancel = func() error { return toGroup(suite.Process.Pid, syscall.SIGKILL) }
			interrupt(t, suite, c.trigger, func(pid int) error { return c.send(pid, c.signal) })
			if left := resident.Processes(dir); len(left) > 0 {
				t.Errorf("still running: %v", left)
			}
			if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
				t.Errorf("files are left: %v (%v)", left, err)
			}
		})
	}
}

// interrupt runs command, signals it once it prints trigger, and returns its output after it exits.
func interrupt(t *testing.T, command *exec.Cmd, trigger string, signal func(pid int) error) string {
	t.Helper()
	output, err := command.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	command.Stderr = command.Stdout
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	var printed strings.Builder
	waiting := true
	for lines := bufio.NewScanner(output); lines.Scan(); {
		printed.WriteString(lines.Text() + "\n")
		if !waiting || !strings.Contains(lines.Text(), trigger) {
			continue
		}
		waiting = false
		if err := signal(command.Process.Pid); err != nil {
			t.Error(err)
		}
	}
	if err := command.Wait(); err == nil || waiting {
		t.Errorf("the command was not interrupted (%v):\n%s", err, printed.String())
	}
	return printed.String()
}
