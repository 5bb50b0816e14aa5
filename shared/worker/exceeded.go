package worker

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
)

// Limit is what a call can run into.
type Limit string

// The limits.
const (
	LimitTime   Limit = "time"
	LimitMemory Limit = "memory"
	LimitStack  Limit = "stack"
	// LimitNone is for a worker that ended by itself.
	LimitNone Limit = "none"
	// LimitMachine is for a worker that was killed from outside, as the kernel does where the machine is short of memory.
	LimitMachine Limit = "machine"
)

// Exceeded is the error of a call that was ended for what it took.
type Exceeded struct {
	Limit Limit
	text  string
}

// Error goes on after a subject, as in "the evaluation did not end within 10s".
func (e *Exceeded) Error() string { return e.text }

// ErrBusy is the error of a call by one whose calls take long, while others of that kind run. It may be made again later.
var ErrBusy = errors.New("other slow evaluations are still running")

// exitMemory is the exit code of a worker that used more memory than it may.
const exitMemory = 77

// maxStack bounds the stack of one goroutine in a worker, in bytes.
const maxStack = 64 << 20

// causeOf reads what a worker left behind.
func causeOf(exit *exec.ExitError, stderr string, options Options) error {
	memory := resource.NewQuantity(int64(options.Memory), resource.BinarySI).String()
	switch {
	case exit.ExitCode() == exitMemory, strings.Contains(stderr, "out of memory"), strings.Contains(stderr, "cannot allocate memory"):
		text := fmt.Sprintf("needed more than %s of memory", memory)
		if options.reduced {
			text += " (raise the container's memory limit to allow more)"
		}
		return &Exceeded{Limit: LimitMemory, text: text}
	case strings.Contains(stderr, "stack overflow"):
		return &Exceeded{Limit: LimitStack, text: "nested too deeply"}
	case exit.ExitCode() < 0: // by a signal
		return &Exceeded{Limit: LimitMachine, text: "lost its worker process (" + exit.Error() + ")"}
	}
	first, _, _ := strings.Cut(strings.TrimSpace(stderr), "\n")
	if first == "" {
		first = exit.Error()
	}
	return &Exceeded{Limit: LimitNone, text: "crashed its worker process (" + first + ")"}
}
