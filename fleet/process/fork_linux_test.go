package process

import (
	"fmt"
	"os"
	"runtime"
	"syscall"
	"testing"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// The kernel kills a child when the forking thread exits, which happens when a goroutine locked to that thread returns.
func TestProcessOutlivesCallingThread(t *testing.T) {
	p, thread := startOnExitingThread(t)
	testkit.UntilTrue(t, waitTimeout, "the thread ends", func() bool {
		_, err := os.Stat(fmt.Sprintf("/proc/self/task/%d", thread))
		return os.IsNotExist(err)
	})
	if !alive(p.Pid()) {
		t.Fatalf("the process ended with the thread: %v", p.Err())
	}
}

// startOnExitingThread starts a process from a thread that then exits. The main thread never exits, so a goroutine
// scheduled there holds it and retries in a new goroutine.
func startOnExitingThread(t *testing.T) (*Process, int) {
	type result struct {
		process *Process
		thread  int
	}
	results := make(chan result)
	var try func()
	try = func() {
		runtime.LockOSThread()
		thread := syscall.Gettid()
		if thread == os.Getpid() {
			go try()
			<-t.Context().Done()
			return
		}
		p, err := Start(t.Context(), Spec{Name: "stay", Path: os.Args[0], Env: []string{roleVariable + "=stay"}})
		if err != nil {
			t.Error(err)
		}
		results <- result{p, thread}
	}
	go try()
	got := <-results
	return got.process, got.thread
}
