package commands

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/util/wait"
)

// Exit code 130 requires both a canceled context and a cancellation error.
func TestInterruptExitCode(t *testing.T) {
	interrupted, interrupt := context.WithCancel(t.Context())
	interrupt()
	for _, tc := range []struct {
		ctx  context.Context
		err  error
		code int
	}{
		{interrupted, fmt.Errorf("delivering: %w", context.Canceled), 130},
		{interrupted, fmt.Errorf("application shop did not become ready: %w", wait.ErrorInterrupted(nil)), 130},
		{interrupted, errors.New("cannot stop the fleet"), 1},
		{t.Context(), fmt.Errorf("delivering: %w", context.Canceled), 1},
		{t.Context(), wait.ErrorInterrupted(nil), 1},
	} {
		if code := reportError(tc.ctx, tc.err); code != tc.code {
			t.Errorf("%v: exit code %d, want %d", tc.err, code, tc.code)
		}
	}
}
