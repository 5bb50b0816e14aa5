package testplane

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"testing"
)

// exitInterrupted is the conventional exit code after SIGINT.
const exitInterrupted = 130

// Suite sets up a test environment in dir, calls tests, and always tears the environment down.
type Suite func(ctx context.Context, dir string, tests func() (int, error)) (int, error)

// Main runs the tests in suite and returns the exit code. If they fail, the suite's directory is kept for its logs. The
// first signal cancels the suite, and later ones are ignored so that cleanup completes. TMPDIR points to the directory,
// so the tests' temporary files are removed too.
func Main(m *testing.M, name string, suite Suite) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	dir, err := os.MkdirTemp("", "wheelwright-"+name+"-")
	if err == nil {
		err = os.Setenv("TMPDIR", dir)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	code, err := suite(ctx, dir, func() (int, error) { return runUntilCanceled(ctx, m.Run) })
	switch {
	case ctx.Err() != nil:
		code, err = exitInterrupted, errors.Join(err, os.RemoveAll(dir))
	case err == nil && code == 0:
		err = os.RemoveAll(dir)
	case os.Remove(dir) != nil: // succeeds only if dir is empty
		err = errors.Join(err, fmt.Errorf("logs are in %s", dir))
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", name, err)
		return max(code, 1)
	}
	return code
}

// runUntilCanceled runs tests and returns early if ctx is done. Tests cannot be canceled, so they keep running until
// the process exits.
func runUntilCanceled(ctx context.Context, tests func() int) (int, error) {
	done := make(chan int, 1)
	go func() { done <- tests() }()
	select {
	case code := <-done:
		return code, nil
	case <-ctx.Done():
		return exitInterrupted, context.Cause(ctx)
	}
}
