package background_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"wheelwright.dev/wheelwright/agent/background"
	"wheelwright.dev/wheelwright/agent/workflow"
)

// Goroutines that other packages start during init are not leaks of the pool.
func TestMain(m *testing.M) { goleak.VerifyTestMain(m, goleak.IgnoreCurrent()) }

const waitTimeout = 30 * time.Second

func newPool(t *testing.T, size int) *background.Pool {
	t.Helper()
	pool := background.New(size)
	t.Cleanup(pool.Close)
	return pool
}

func work(changeID, step, subject string, do func(context.Context) (map[string]any, error)) background.Work {
	identity := workflow.Identity{Component: workflow.Component{UID: "uid"}, ChangeID: changeID, Step: step}
	return background.Work{Identity: identity, Name: step, Subject: subject, Limit: time.Minute, Do: do}
}

// blockUntil returns work that blocks until release is closed or its context is canceled.
func blockUntil(release <-chan struct{}) func(context.Context) (map[string]any, error) {
	return func(ctx context.Context) (map[string]any, error) {
		select {
		case <-release:
			return map[string]any{"result": 1}, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// finish polls until the work is done or has failed.
func finish(t *testing.T, pool *background.Pool, task background.Work) (workflow.Outcome, error) {
	t.Helper()
	deadline := time.After(waitTimeout)
	ticker := time.NewTicker(time.Millisecond)
	defer ticker.Stop()
	for {
		outcome, err := pool.Advance(task)
		if outcome.Done || err != nil {
			return outcome, err
		}
		select {
		case <-ticker.C:
		case <-deadline:
			t.Fatalf("waited %s for %s: %+v", waitTimeout, task.Name, outcome)
		}
	}
}

// wantWaiting asserts that Advance returns an unfinished outcome with the message and a recheck interval.
func wantWaiting(t *testing.T, pool *background.Pool, task background.Work, message string) {
	t.Helper()
	outcome, err := pool.Advance(task)
	if err != nil || outcome.Done || outcome.RecheckAfter <= 0 || !strings.Contains(outcome.Message, message) {
		t.Errorf("Advance returned %+v, %v; want a message with %q", outcome, err, message)
	}
}

func TestAdvanceCollectsResult(t *testing.T) {
	pool, release := newPool(t, 1), make(chan struct{})
	task := work("1", "step", "x", blockUntil(release))
	for range 3 {
		wantWaiting(t, pool, task, "in progress")
	}
	close(release)
	if outcome, err := finish(t, pool, task); err != nil || outcome.Returns["result"] != 1 {
		t.Errorf("got %+v, %v", outcome, err)
	}
}

func TestAdvanceRestartsAfterError(t *testing.T) {
	pool, tries := newPool(t, 1), 0
	task := work("1", "step", "x", func(context.Context) (map[string]any, error) {
		if tries++; tries == 1 {
			return nil, errors.New("not this time")
		}
		if tries == 2 {
			panic("out of order")
		}
		return nil, nil
	})
	for _, want := range []string{"not this time", "panicked: out of order"} {
		if _, err := finish(t, pool, task); err == nil || !strings.Contains(err.Error(), want) {
			t.Fatalf("the error is %v, want %q", err, want)
		}
	}
	if _, err := finish(t, pool, task); err != nil {
		t.Error(err)
	}
}

func TestConcurrencyLimits(t *testing.T) {
	pool, release := newPool(t, 4), make(chan struct{})
	in := func(namespace, step string) background.Work {
		task := work("1", step, step, blockUntil(release))
		task.Identity.Component.Namespace = namespace
		return task
	}
	wantWaiting(t, pool, in("a", "first"), "first is in progress")
	wantWaiting(t, pool, in("a", "second"), "second is in progress")
	third := in("a", "third")
	wantWaiting(t, pool, third, "fewer than 2 operations of namespace a")
	wantWaiting(t, pool, in("b", "fourth"), "fourth is in progress")
	wantWaiting(t, pool, in("c", "fifth"), "fifth is in progress")
	wantWaiting(t, pool, in("d", "sixth"), "fewer than 4 operations are")
	close(release)
	if _, err := finish(t, pool, third); err != nil {
		t.Error(err)
	}
}

func TestOperationsOnSubjectAreSerialized(t *testing.T) {
	pool, release := newPool(t, 4), make(chan struct{})
	first, sibling := work("1", "first", "x", blockUntil(release)), work("1", "sibling", "x", blockUntil(release))
	wantWaiting(t, pool, first, "in progress")
	wantWaiting(t, pool, sibling, "waiting for first to finish")
	close(release)
	for _, task := range []background.Work{first, sibling} {
		if _, err := finish(t, pool, task); err != nil {
			t.Errorf("%s: %v", task.Name, err)
		}
	}
}

func TestNewChangeCancelsOldOperation(t *testing.T) {
	pool, release := newPool(t, 4), make(chan struct{})
	ended := make(chan error, 1)
	old := work("1", "step", "x", func(ctx context.Context) (map[string]any, error) {
		<-ctx.Done()
		ended <- ctx.Err()
		return nil, ctx.Err()
	})
	wantWaiting(t, pool, old, "in progress")
	next := work("2", "step", "x", blockUntil(release))
	close(release)
	if _, err := finish(t, pool, next); err != nil {
		t.Error(err)
	}
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("the old operation ended with %v", err)
	}
}

func TestOtherComponentWaitsForOperation(t *testing.T) {
	pool, release := newPool(t, 4), make(chan struct{})
	first, other := work("1", "first", "x", blockUntil(release)), work("2", "other", "x", blockUntil(release))
	other.Identity.Component.UID = "other"
	wantWaiting(t, pool, first, "in progress")
	for range 2 {
		wantWaiting(t, pool, other, "waiting for first to finish")
	}
	close(release)
	for _, task := range []background.Work{first, other} {
		if _, err := finish(t, pool, task); err != nil {
			t.Errorf("%s: %v", task.Name, err)
		}
	}
}

func TestCancellation(t *testing.T) {
	never := make(chan struct{})
	for name, end := range map[string]func(*background.Pool){
		"limit":     func(*background.Pool) {},
		"component": func(pool *background.Pool) { pool.Cancel("uid") },
	} {
		t.Run(name, func(t *testing.T) {
			pool := newPool(t, 1)
			task := work("1", "step", "x", blockUntil(never))
			if name == "limit" {
				task.Limit = time.Millisecond
			}
			if _, err := pool.Advance(task); err != nil {
				t.Fatal(err)
			}
			end(pool)
			if _, err := finish(t, pool, task); err == nil {
				t.Error("got no error")
			}
		})
	}
	t.Run("pool", func(t *testing.T) {
		pool, ended := background.New(1), make(chan struct{})
		ctx, cancel := context.WithCancel(t.Context())
		go func() { defer close(ended); _ = pool.Start(ctx) }()
		wantWaiting(t, pool, work("1", "step", "x", blockUntil(never)), "in progress")
		cancel()
		<-ended
		wantWaiting(t, pool, work("2", "other", "y", blockUntil(never)), "waiting for the next agent")
	})
}
