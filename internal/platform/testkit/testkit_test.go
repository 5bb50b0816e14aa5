package testkit

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// recorder captures fatal failures instead of stopping the test.
type recorder struct {
	testing.TB
	failure string
}

func (r *recorder) Fatal(args ...any)                 { r.failure = fmt.Sprint(args...) }
func (r *recorder) Fatalf(format string, args ...any) { r.failure = fmt.Sprintf(format, args...) }

// countdown reports something missing for a number of calls.
func countdown(calls int) func() string {
	return func() string {
		if calls--; calls >= 0 {
			return "a pod"
		}
		return ""
	}
}

func TestFailures(t *testing.T) {
	const timeout, never = time.Minute, 1 << 30
	for name, c := range map[string]struct {
		run  func(testing.TB)
		want string
	}{
		"MustWithoutErrors":    {func(t testing.TB) { Must(t, nil, nil) }, ""},
		"MustWithErrors":       {func(t testing.TB) { Must(t, nil, errors.New("a"), errors.New("b")) }, "a\nb"},
		"EventuallyInTime":     {func(t testing.TB) { Eventually(t, timeout, countdown(100)) }, ""},
		"EventuallyTimesOut":   {func(t testing.TB) { Eventually(t, timeout, countdown(never)) }, "waited 1m0s: a pod"},
		"UntilInTime":          {func(t testing.TB) { Until(t, timeout, "it runs", countdown(100)) }, ""},
		"UntilTimesOut":        {func(t testing.TB) { Until(t, timeout, "it runs", countdown(never)) }, "waited 1m0s until it runs; last: a pod"},
		"UntilTrueInTime":      {func(t testing.TB) { UntilTrue(t, timeout, "it runs", func() bool { return true }) }, ""},
		"UntilTrueTimesOut":    {func(t testing.TB) { UntilTrue(t, timeout, "it runs", func() bool { return false }) }, "waited 1m0s until it runs; last: false"},
		"RetryInTime":          {func(t testing.TB) { Retry(t, timeout, failThen(func(context.Context) error { return nil })) }, ""},
		"RetryKeepsTheCause":   {func(t testing.TB) { Retry(t, timeout, failThen(hang)) }, "waited 1m0s: last error: not found"},
		"RetryCancelsHungCall": {func(t testing.TB) { Retry(t, timeout, hang) }, "waited 1m0s: last error: context deadline exceeded"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := &recorder{TB: t}
				c.run(r)
				if r.failure != c.want {
					t.Errorf("got failure %q, want %q", r.failure, c.want)
				}
			})
		})
	}
}

// failThen fails the first call, and delegates later calls to next.
func failThen(next func(context.Context) error) func(context.Context) error {
	called := false
	return func(ctx context.Context) error {
		if called {
			return next(ctx)
		}
		called = true
		return errors.New("not found")
	}
}

func hang(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}
