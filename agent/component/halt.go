package component

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/worker"
)

// halt describes why the pipeline stopped early.
type halt struct {
	// stage is the type of the condition that could not become True.
	stage string
	// reason and message are copied to that condition.
	reason  string
	message string
	// waits means that nothing has failed. The revision's health stays unknown during the wait.
	waits bool
	// err, if set, is a retryable error. Without it, the next reconcile depends on a watch event.
	err error
	// recheck is the requeue delay, or 0.
	recheck time.Duration
	// superseded means that the Component was modified concurrently, so no status is written. The watch event, or err
	// if set, triggers the next reconcile.
	superseded bool
}

func (h *halt) isSuperseded() bool { return h != nil && h.superseded }

func (h *halt) retry() error {
	if h == nil {
		return nil
	}
	return h.err
}

// stop returns a halt at the given condition. It appends a period to the message.
func stop(stage, reason, format string, args ...any) *halt {
	return &halt{stage: stage, reason: reason, message: fmt.Sprintf(format, args...) + "."}
}

// retrying makes the reconcile fail with err, so that it is retried with backoff.
func (h *halt) retrying(err error) *halt {
	h.err = err
	return h
}

// waiting marks h as a wait rather than a failure.
func (h *halt) waiting() *halt {
	h.waits = true
	return h
}

// Requeue delays of evaluations. An evaluation that exceeded a limit will probably do so again, unless the node was
// overloaded. One that found no free worker is retried sooner.
const (
	exceededRecheck = 5 * time.Minute
	busyRecheck     = 10 * time.Second
)

// exceeded returns a halt if an evaluation exceeded a limit or could not run, and nil for any other error. An
// evaluation that could not run does not count as a failure.
func exceeded(stage string, err error) *halt {
	limit := (*evaluate.LimitError)(nil)
	unavailable := errors.Is(err, worker.ErrBusy) || errors.Is(err, worker.ErrClosed) || errors.Is(err, worker.ErrNoWorker)
	if !unavailable && !errors.As(err, &limit) {
		return nil
	}
	halted := stop(stage, condition.ReasonEvaluationExceeded, "%s", upperFirst(err.Error()))
	halted.waits, halted.recheck = unavailable, exceededRecheck
	if unavailable {
		halted.recheck = busyRecheck
	}
	return halted
}

// retryable returns err, or nil if a definition or its input caused it.
func retryable(err error) error {
	if cueErr := (*cue.Error)(nil); errors.As(err, &cueErr) {
		return nil
	}
	return err
}

// upperFirst capitalizes text, to start a sentence with it.
func upperFirst(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// lowerFirst lowercases the first letter of text, to embed it in a sentence.
func lowerFirst(text string) string {
	return strings.ToLower(text[:min(1, len(text))]) + text[min(1, len(text)):]
}
