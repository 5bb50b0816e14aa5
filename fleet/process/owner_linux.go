package process

import (
	"os/exec"
	"sync"
	"syscall"
)

// waitByPid is P_PID of waitid(2).
const waitByPid = 1

// ownedByParent puts the child in its own process group and has the kernel kill it when the forking thread exits.
func ownedByParent() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// reap waits for the child to exit, kills the rest of its process group and reaps it. The group is killed first, while
// the zombie still reserves the PID. reap returns with the signal lock held, because the PID may be reused and must no
// longer be signaled.
func reap(cmd *exec.Cmd, signals sync.Locker) error {
	for {
		_, _, errno := syscall.Syscall6(syscall.SYS_WAITID, waitByPid, uintptr(cmd.Process.Pid), 0,
			syscall.WEXITED|syscall.WNOWAIT, 0, 0)
		if errno != syscall.EINTR {
			break
		}
	}
	signals.Lock()
	_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
	return cmd.Wait()
}
