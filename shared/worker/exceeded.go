package worker

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
)

// Limit identifies the limit that a call exceeded.
type Limit string

// The limits.
const (
	LimitTime   Limit = "time"
	LimitMemory Limit = "memory"
	LimitStack  Limit = "stack"
	// LimitNone means that the worker crashed or exited.
	LimitNone Limit = "none"
	// LimitMachine means that the worker was killed externally, for example by the OOM killer.
	LimitMachine Limit = "machine"
)

// Exceeded is the error of a call that exceeded a limit or lost its worker.
type Exceeded struct {
	Limit Limit
	text  string
}

// Error returns a phrase that needs a subject, such as "did not finish within 10s".
func (e *Exceeded) Error() string { return e.text }

// ErrBusy is returned for a slow call while all slow slots are in use. The call can be retried.
var ErrBusy = errors.New("other slow evaluations are still running")

// exitMemory is the exit code of a worker that exceeded its memory limit.
const exitMemory = 77

// maxStack bounds the stack of one goroutine in a worker, in bytes.
const maxStack = 64 << 20

// causeOf classifies a worker's exit by its status and standard error.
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
