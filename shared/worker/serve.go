package worker

import (
	"encoding/gob"
	"fmt"
	"io"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"strconv"

	"wheelwright.dev/wheelwright/internal/platform/posix"
)

// gcPercent trades memory, which is limited anyway, for fewer collections.
const gcPercent = 300

// Serve returns immediately unless the process was started as a worker of the given kind. A worker handles requests
// from standard input until it is closed, and then exits.
func Serve[Request, Response any](kind string, handle func(Request) Response) {
	if os.Getenv(roleVariable) != kind {
		return
	}
	memory, err := strconv.ParseUint(os.Getenv(memoryVariable), 10, 64)
	if err != nil {
		memory = defaultMemory
	}
	calls, err := strconv.Atoi(os.Getenv(callsVariable))
	if err != nil {
		calls = defaultMaxCalls
	}
	limit(memory)
	if err := serve(nonblockingStdin(), os.Stdout, handle, quota{calls: calls, memory: memory / 4}); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// nonblockingStdin returns standard input in non-blocking mode. A blocking read would hold the only P until the runtime
// retakes it, which delays the running request.
func nonblockingStdin() io.Reader {
	if err := posix.SetNonblock(os.Stdin); err != nil {
		return os.Stdin
	}
	return os.NewFile(os.Stdin.Fd(), "questions")
}

// limit restricts the process to one CPU and limits its memory and stack.
func limit(memory uint64) {
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(gcPercent)
	debug.SetMemoryLimit(int64(min(memory/4*3, math.MaxInt64)))
	debug.SetMaxStack(maxStack)
	limitData(memory)
	go exitAbove(memory)
}

// quota determines when a worker is replaced, which is needed because CUE never frees field names. memory limits the
// live heap after a call, in bytes.
type quota struct {
	calls  int
	memory uint64
}

func (q quota) exhausted(calls int) bool { return calls >= q.calls || liveHeap() > q.memory }

func serve[Request, Response any](in io.Reader, out io.Writer, handle func(Request) Response, quota quota) error {
	requests := make(chan Request)
	failed := make(chan error, 1)
	go func() {
		decoder := gob.NewDecoder(in)
		for {
			var request Request
			err := decoder.Decode(&request)
			if err == io.EOF {
				os.Exit(0) // the parent is gone, so abandon the running evaluation
			}
			if err != nil {
				failed <- fmt.Errorf("reading a request: %w", err)
				return
			}
			requests <- request
		}
	}()
	encoder := gob.NewEncoder(out)
	if err := encoder.Encode(&envelope[Response]{}); err != nil {
		return fmt.Errorf("signaling readiness: %w", err)
	}
	for calls := 1; ; calls++ {
		select {
		case err := <-failed:
			return err
		case request := <-requests:
			reply := envelope[Response]{Answer: handle(request), Retire: quota.exhausted(calls)}
			if err := encoder.Encode(&reply); err != nil {
				return fmt.Errorf("writing a response: %w", err)
			}
		}
	}
}
