// Package testkit provides assertions and polling helpers, such as Must and Eventually, for the tests of all layers. It
// imports only the standard library, so it adds nothing to the link time of a test.
package testkit

import (
	"context"
	"errors"
	"testing"
	"time"
)

// Must fails the test if any of the errors is not nil.
func Must(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// Await calls missing until it returns "" or the timeout has passed, and returns its last result. It polls often at first and less often
// later, because each poll takes time from the API server that the awaited controller needs.
func Await(timeout time.Duration, missing func() string) string {
	deadline := time.Now().Add(timeout)
	for pause := 5 * time.Millisecond; ; pause = min(pause*3/2, 100*time.Millisecond) {
		last := missing()
		if last == "" || !time.Now().Before(deadline) {
			return last
		}
		<-time.After(pause)
	}
}

// Eventually waits until missing returns "". After the timeout, it fails the test with the last result.
func Eventually(t testing.TB, timeout time.Duration, missing func() string) {
	t.Helper()
	if last := Await(timeout, missing); last != "" {
		t.Fatalf("waited %s: %s", timeout, last)
	}
}

// Until is Eventually with a description of the awaited state, such as "the Job is deleted".
func Until(t testing.TB, timeout time.Duration, state string, missing func() string) {
	t.Helper()
	if last := Await(timeout, missing); last != "" {
		t.Fatalf("waited %s until %s; last: %s", timeout, state, last)
	}
}

// UntilTrue is Until for a condition that has no details to report.
func UntilTrue(t testing.TB, timeout time.Duration, state string, condition func() bool) {
	t.Helper()
	Until(t, timeout, state, func() string {
		if condition() {
			return ""
		}
		return "false"
	})
}

// Retry calls check until it returns nil. After the timeout, which also cancels the context of check, it fails the test with the last error.
func Retry(t testing.TB, timeout time.Duration, check func(context.Context) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	var last error
	Eventually(t, timeout, func() string {
		err := check(ctx)
		if err == nil {
			return ""
		}
		if last == nil || ctx.Err() == nil { // a call that the timeout has interrupted would hide the cause
			last = err
		}
		return "last error: " + last.Error()
	})
}
