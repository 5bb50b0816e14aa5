package process

import (
	"os/exec"
	"runtime"
	"sync"
)

// fork starts cmd on a dedicated OS thread.
//
// The parent-death signal fires when the forking thread exits, not the process, and the Go runtime may terminate
// threads. All children are therefore started by one goroutine that stays locked to its thread.
func fork(cmd *exec.Cmd) error {
	result := make(chan error, 1)
	forks() <- forkRequest{cmd: cmd, result: result}
	return <-result
}

type forkRequest struct {
	cmd    *exec.Cmd
	result chan<- error
}

// forks starts the forking goroutine on first use and returns its request channel. It is global because the goroutine
// must be unique and never exit.
var forks = sync.OnceValue(func() chan<- forkRequest {
	requests := make(chan forkRequest)
	go func() {
		runtime.LockOSThread()
		for request := range requests {
			request.result <- request.cmd.Start()
		}
	}()
	return requests
})
