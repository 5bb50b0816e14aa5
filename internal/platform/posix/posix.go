//go:build unix

package posix

import (
	"os"
	"syscall"
)

// Supported returns an error on systems that cannot run the local fleet.
func Supported() error { return nil }

// Kill signals a process, or a process group if pid is negative.
func Kill(pid int, signal syscall.Signal) error { return syscall.Kill(pid, signal) }

// Lock waits for an exclusive lock, which lasts until the file is closed.
func Lock(file *os.File) error { return syscall.Flock(int(file.Fd()), syscall.LOCK_EX) }

// TryLock is like Lock, but returns syscall.EWOULDBLOCK instead of waiting.
func TryLock(file *os.File) error {
	return syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
}

// SetNonblock puts a file in non-blocking mode.
func SetNonblock(file *os.File) error { return syscall.SetNonblock(int(file.Fd()), true) }

// NewGroup makes a child process the leader of a new process group.
func NewGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// NewSession detaches a child process from the terminal.
func NewSession() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }
