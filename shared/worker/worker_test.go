package worker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

const testKind = "test"

// waitTimeout limits each wait.
const waitTimeout = 30 * time.Second

type testRequest struct {
	Kind   string
	Number int
}

type testResponse struct {
	Number int
	PID    int
	// Environment is the names of the worker's variables.
	Environment []string
}

func TestMain(m *testing.M) {
	Serve(testKind, handleTestRequest)
	os.Exit(m.Run())
}

// sink keeps a worker's allocations reachable.
var sink [][]byte

func handleTestRequest(request testRequest) testResponse {
	switch request.Kind {
	case "spin":
		for i := 0; ; i++ {
			sink = [][]byte{make([]byte, i%64)}
		}
	case "eat":
		for {
			sink = append(sink, allocate(1<<20))
		}
	case "gulp":
		sink = append(sink, allocate(10<<30))
	case "recurse":
		return testResponse{Number: recurse(0)}
	case "exit":
		os.Exit(3)
	case "panic":
		panic("on purpose")
	case "kill":
		_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
	}
	var names []string
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		names = append(names, name)
	}
	return testResponse{Number: request.Number, PID: os.Getpid(), Environment: names}
}

func allocate(size int) []byte {
	memory := make([]byte, size)
	for i := 0; i < len(memory); i += 4096 {
		memory[i] = 1
	}
	return memory
}

func recurse(n int) int {
	if n < 0 {
		return 0
	}
	return recurse(n+1) + 1
}

func newPool(t *testing.T, options Options) *Pool[testRequest, testResponse] {
	t.Helper()
	options.Kind = testKind
	pool := NewPool[testRequest, testResponse](options)
	t.Cleanup(pool.Close)
	return pool
}

func echo(t *testing.T, pool *Pool[testRequest, testResponse], key string, number int) testResponse {
	t.Helper()
	got, err := pool.Call(t.Context(), key, testRequest{Number: number})
	if err != nil || got.Number != number {
		t.Fatalf("got %+v, %v, want %d", got, err, number)
	}
	return got
}

func alive(pid int) bool { return syscall.Kill(pid, 0) == nil }

func TestConcurrentCalls(t *testing.T) {
	pool := newPool(t, Options{Size: 2})
	var group sync.WaitGroup
	pids := sync.Map{}
	for i := range 200 {
		group.Go(func() {
			got, err := pool.Call(t.Context(), "key", testRequest{Number: i})
			if err != nil || got.Number != i {
				t.Errorf("got %+v, %v, want %d", got, err, i)
			}
			pids.Store(got.PID, nil)
		})
	}
	group.Wait()
	count := 0
	pids.Range(func(any, any) bool { count++; return true })
	if count > 2 {
		t.Errorf("%d worker processes answered, want at most 2", count)
	}
}

func TestWorkerInheritsNoEnvironment(t *testing.T) {
	t.Setenv("WHEELWRIGHT_TEST_SECRET", "x")
	for _, name := range echo(t, newPool(t, Options{}), "key", 1).Environment {
		if !strings.HasPrefix(name, roleVariable) && name != "GOTRACEBACK" {
			t.Errorf("a worker sees the variable %s", name)
		}
	}
}

// Any number of endless calls must not block other calls, and the excess ones must fail fast.
func TestSlowCallsDoNotBlockOthers(t *testing.T) {
	pool := newPool(t, Options{Size: 2, Slow: 2, SlowAfter: 300 * time.Millisecond, Deadline: time.Hour})
	const endless = 8
	busy, cancelled := atomic.Int32{}, atomic.Int32{}
	ctx, cancel := context.WithCancel(t.Context())
	var group sync.WaitGroup
	defer group.Wait()
	defer cancel()
	for i := range endless {
		group.Go(func() {
			switch _, err := pool.Call(ctx, fmt.Sprintf("endless-%d", i), testRequest{Kind: "spin"}); {
			case errors.Is(err, ErrBusy):
				busy.Add(1)
			case errors.Is(err, context.Canceled):
				cancelled.Add(1)
			default:
				t.Errorf("got %v, want %v for all but two", err, ErrBusy)
			}
		})
	}
	testkit.UntilTrue(t, waitTimeout, "the excess calls to fail", func() bool { return busy.Load() == endless-2 })
	testkit.UntilTrue(t, waitTimeout, "the slots to be free", func() bool { return len(pool.slots) == 0 })
	for i := range 100 {
		echo(t, pool, "quick", i)
	}
	cancel()
	group.Wait()
	if cancelled.Load() != 2 {
		t.Errorf("%d calls continued in slow slots, want 2", cancelled.Load())
	}
}

func TestDeadline(t *testing.T) {
	pool := newPool(t, Options{Size: 1, Deadline: 100 * time.Millisecond})
	_, err := pool.Call(t.Context(), "key", testRequest{Kind: "spin"})
	exceeded := (*Exceeded)(nil)
	if !errors.As(err, &exceeded) || exceeded.Limit != LimitTime || exceeded.Error() != "did not finish within 100ms" {
		t.Errorf("got %v, want a timeout", err)
	}
}

func TestFastCallClearsSlowKey(t *testing.T) {
	pool := newPool(t, Options{Size: 1, Slow: 1, SlowAfter: 200 * time.Millisecond, Deadline: 400 * time.Millisecond})
	if _, err := pool.Call(t.Context(), "key", testRequest{Kind: "spin"}); err == nil {
		t.Fatal("an endless call ended")
	}
	if pool.slowKeys.Len() != 1 {
		t.Fatal("the key is not marked as slow")
	}
	// On a busy machine a quick call may look slow, but not every one.
	testkit.UntilTrue(t, waitTimeout, "the slow key to be cleared", func() bool { echo(t, pool, "key", 1); return pool.slowKeys.Len() == 0 })
}

func TestWorkerLimits(t *testing.T) {
	for kind, want := range map[string]struct {
		limit Limit
		text  string
	}{
		"eat":     {LimitMemory, "needed more than 256Mi of memory"},
		"gulp":    {LimitMemory, "needed more than 256Mi of memory"},
		"recurse": {LimitStack, "nested too deeply"},
		"exit":    {LimitNone, "crashed its worker process (exit status 3)"},
		"panic":   {LimitNone, "crashed its worker process (panic: on purpose)"},
		"kill":    {LimitMachine, "lost its worker process (signal: killed)"},
	} {
		t.Run(kind, func(t *testing.T) {
			pool := newPool(t, Options{Size: 1, Memory: 256 << 20, Deadline: time.Minute})
			before := echo(t, pool, "key", 1)
			_, err := pool.Call(t.Context(), "key", testRequest{Kind: kind})
			exceeded := (*Exceeded)(nil)
			if !errors.As(err, &exceeded) || exceeded.Limit != want.limit || exceeded.Error() != want.text {
				t.Errorf("got %v, want %v: %s", err, want.limit, want.text)
			}
			if alive(before.PID) {
				t.Errorf("process %d is still running", before.PID)
			}
			echo(t, pool, "key", 2)
		})
	}
}

func TestMaxCalls(t *testing.T) {
	pool := newPool(t, Options{Size: 1, MaxCalls: 3})
	pids := map[int]int{}
	for i := range 9 {
		pids[echo(t, pool, "key", i).PID]++
	}
	for pid, calls := range pids {
		if calls != 3 {
			t.Errorf("process %d answered %d calls, want 3", pid, calls)
		}
		if alive(pid) {
			t.Errorf("process %d is still running", pid)
		}
	}
}

func TestIdleWorkerExpires(t *testing.T) {
	pool := newPool(t, Options{Size: 1, IdleAfter: time.Millisecond})
	pid := echo(t, pool, "key", 1).PID
	testkit.UntilTrue(t, waitTimeout, "the idle worker to exit", func() bool { return !alive(pid) })
	echo(t, pool, "key", 2)
}

// Under memory pressure the kernel kills workers first, and most are idle.
func TestRetryAfterIdleWorkerDies(t *testing.T) {
	pool := newPool(t, Options{Size: 1})
	pid := echo(t, pool, "key", 1).PID
	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if err := pool.idle[0].decoder.Decode(&envelope[testResponse]{}); !errors.Is(err, io.EOF) { // its stdout closes on exit
		t.Fatal(err)
	}
	echo(t, pool, "innocent", 2)
	if pool.slowKeys.Len() != 0 {
		t.Error("the caller is marked as slow")
	}
}

func TestCancelKillsWorker(t *testing.T) {
	pool := newPool(t, Options{Size: 1})
	pid := echo(t, pool, "key", 1).PID
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := pool.Call(ctx, "key", testRequest{Kind: "spin"}); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want the context's error", err)
	}
	if alive(pid) {
		t.Errorf("process %d is still running", pid)
	}
}

func TestClose(t *testing.T) {
	pool := newPool(t, Options{Size: 1})
	pid := echo(t, pool, "key", 1).PID
	pool.Close()
	pool.Close()
	if alive(pid) {
		t.Errorf("process %d is still running", pid)
	}
	if _, err := pool.Call(t.Context(), "key", testRequest{}); !errors.Is(err, ErrClosed) {
		t.Errorf("got %v, want %v", err, ErrClosed)
	}
}

// A killed parent cannot stop its workers, so they must exit on their own, even during a call.
func TestWorkerExitsWithParent(t *testing.T) {
	worker, err := start[testRequest, testResponse](Options{Kind: testKind}.withDefaults())
	if err != nil {
		t.Fatal(err)
	}
	defer worker.kill()
	if got := worker.exchange(testRequest{Number: 1}); got.err != nil {
		t.Fatal(got.err)
	}
	if err := worker.encoder.Encode(&testRequest{Kind: "spin"}); err != nil {
		t.Fatal(err)
	}
	if err := worker.stdin.Close(); err != nil {
		t.Fatal(err)
	}
	if err := worker.command.Wait(); err != nil {
		t.Errorf("the worker ended with %v", err)
	}
}
