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

// halt is why the pipeline ended early.
type halt struct {
	// at is the condition that could not become True.
	at string
	// reason and message are the condition's.
	reason  string
	message string
	// waits is set when nothing was found wrong: the revision is not judged until what it waits for has come.
	waits bool
	// err, if any, is a failure that trying again may mend. Without it, an event brings the Component back.
	err error
	// recheck is when to look again though no event comes, or 0.
	recheck time.Duration
	// superseded is set when somebody wrote to the Component meanwhile. Their event brings it back, and nothing is said of this
	// pass. With err, it is that error which brings it back.
	superseded bool
}

func (h *halt) isSuperseded() bool { return h != nil && h.superseded }

func (h *halt) retry() error {
	if h == nil {
		return nil
	}
	return h.err
}

// stop ends the pipeline at a condition, with a sentence.
func stop(at, reason, format string, args ...any) *halt {
	return &halt{at: at, reason: reason, message: fmt.Sprintf(format, args...) + "."}
}

// retrying makes h end in another try after a while, because of err.
func (h *halt) retrying(err error) *halt {
	h.err = err
	return h
}

// waiting marks h as one in which nothing is wrong.
func (h *halt) waiting() *halt {
	h.waits = true
	return h
}

// How soon an evaluation that took too much is tried again. It is most likely to take as much again, but it may have been
// the machine; one that only waits for others gets its turn sooner.
const (
	exceededRecheck = 5 * time.Minute
	busyRecheck     = 10 * time.Second
)

// exceeded ends the pipeline at a condition where an evaluation took too much, or could not be made, which is no verdict on anything. It is
// nil for all other errors.
func exceeded(at string, err error) *halt {
	limit := (*evaluate.LimitError)(nil)
	notMade := errors.Is(err, worker.ErrBusy) || errors.Is(err, worker.ErrClosed) || errors.Is(err, worker.ErrNoWorker)
	if !notMade && !errors.As(err, &limit) {
		return nil
	}
	halted := stop(at, condition.ReasonEvaluationExceeded, "%s", upperFirst(err.Error()))
	halted.waits, halted.recheck = notMade, exceededRecheck
	if notMade {
		halted.recheck = busyRecheck
	}
	return halted
}

// unlessDefinition is err, or nil when it is the fault of a definition or its input, which trying again does not mend.
func unlessDefinition(err error) error {
	if fault := (*cue.Error)(nil); errors.As(err, &fault) {
		return nil
	}
	return err
}

// upperFirst begins a sentence with an error.
func upperFirst(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// lowerFirst goes on in a sentence with another one.
func lowerFirst(text string) string {
	return strings.ToLower(text[:min(1, len(text))]) + text[min(1, len(text)):]
}
