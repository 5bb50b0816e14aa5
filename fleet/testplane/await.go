package testplane

import (
	"context"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// Await calls missing until it returns "" or patience has passed, and returns its last result.
func Await(patience time.Duration, missing func() string) string {
	return testkit.Await(patience, missing)
}

// AwaitSuccess waits up to a minute until check returns nil, and otherwise fails the test with the last error.
func AwaitSuccess(t testing.TB, check func(context.Context) error) {
	t.Helper()
	testkit.Retry(t, time.Minute, check)
}
