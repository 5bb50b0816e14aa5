//go:build !linux

package process

import (
	"os/exec"
	"sync"
	"syscall"

	"wheelwright.dev/wheelwright/internal/platform/posix"
)

// ownedByParent puts the child in its own process group. Unlike on Linux, the child survives if the parent is killed.
func ownedByParent() *syscall.SysProcAttr {
	return posix.NewGroup()
}

// reap waits for the child to exit and returns with the signal lock held. Unlike on Linux it cannot wait without
// reaping, so there is a short window in which a signal could hit a reused PID.
func reap(cmd *exec.Cmd, signals sync.Locker) error {
	err := cmd.Wait()
	signals.Lock()
	_ = posix.Kill(-cmd.Process.Pid, syscall.SIGKILL)
	return err
}
