package testplane

import (
	"context"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// Await polls check until it returns "" or the timeout expires, and returns its last result.
func Await(timeout time.Duration, check func() string) string {
	return testkit.Await(timeout, check)
}

// AwaitSuccess waits up to a minute until check returns nil, and otherwise fails the test with the last error.
func AwaitSuccess(t testing.TB, check func(context.Context) error) {
	t.Helper()
	testkit.Retry(t, time.Minute, check)
}
