// Package fuzzing provides the checks that all fuzz targets share: Within enforces time and memory limits, and Refused
// checks that errors are useful to the author of the input.
package fuzzing

import (
	"errors"
	"fmt"
	"regexp"
	"runtime/debug"
	"runtime/metrics"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"wheelwright.dev/wheelwright/shared/cue"
)

const (
	// maxTime is the duration after which an execution counts as a hang.
	maxTime = 20 * time.Second
	// maxHeap limits the heap growth of one execution.
	maxHeap = 2 << 30
)

// Within calls run, and fails the test if it panics. A run that exceeds the time or memory limit cannot be canceled, so
// Within crashes the process with all stack traces, and the fuzzer saves the input.
func Within(t *testing.T, run func()) {
	t.Helper()
	done := make(chan struct{})
	before := heap()
	go func() {
		defer close(done)
		defer func() {
			if failure := recover(); failure != nil {
				t.Errorf("it panicked: %v\n%s", failure, debug.Stack())
			}
		}()
		run()
	}()
	deadline := time.NewTimer(maxTime)
	defer deadline.Stop()
	poll := time.NewTicker(50 * time.Millisecond)
	defer poll.Stop()
	for {
		select {
		case <-done:
			return
		case <-deadline.C:
			crash(fmt.Sprintf("it still runs after %s", maxTime))
		case <-poll.C:
			if heap() > before+maxHeap {
				crash(fmt.Sprintf("it uses more than %d MiB", maxHeap>>20))
			}
		}
	}
}

func crash(reason string) {
	debug.SetTraceback("all")
	panic(reason)
}

func heap() uint64 {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

// internals matches implementation details that messages must not contain: Go runtime output and Wheelwright's
// generated names.
var internals = map[string]*regexp.Regexp{
	"panic":       regexp.MustCompile(`\bpanic`),
	"goroutine":   regexp.MustCompile(`goroutine \d`),
	"0x":          regexp.MustCompile(`0x[0-9a-f]{6,}`),
	"%!":          regexp.MustCompile(`%![A-Za-z]?\(`),
	"wheelwright": regexp.MustCompile(`(?i)wheelwright-prelude|wheelwright-input|wheelwrightParameters`),
	"cuelang.org": regexp.MustCompile(`cuelang\.org/go`),
}

// Refused checks that err, which input caused, is a *cue.Error with readable messages.
func Refused(t *testing.T, err error, input ...string) {
	t.Helper()
	cueErr := (*cue.Error)(nil)
	if !errors.As(err, &cueErr) {
		t.Errorf("the error is not a *cue.Error but a %T: %v", err, err)
		return
	}
	if len(cueErr.Problems) == 0 {
		t.Errorf("the error names no problem: %q", err)
	}
	for _, problem := range cueErr.Problems {
		if strings.TrimSpace(problem.Message) == "" {
			t.Errorf("a problem has no message: %#v", problem)
		}
	}
	Readable(t, err.Error(), input...)
}

// Readable checks that text contains no implementation details, unless they occur in input.
func Readable(t *testing.T, text string, input ...string) {
	t.Helper()
	joined := strings.Join(input, "\n")
	for hint, internal := range internals {
		if internal.MatchString(text) && !strings.Contains(joined, hint) {
			t.Errorf("the message leaks the internal detail %s: %q", internal.FindString(text), text)
		}
	}
	if strings.TrimSpace(text) == "" {
		t.Error("the message is empty")
	}
	if utf8.ValidString(joined) && !utf8.ValidString(text) {
		t.Errorf("the message is not valid UTF-8: %q", text)
	}
}
