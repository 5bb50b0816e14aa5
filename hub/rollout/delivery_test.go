package rollout

import (
	"errors"
	"fmt"
	"testing"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Conditions that an event will resolve are reported in the status. Other errors are retried.
func TestUndeliveredReasons(t *testing.T) {
	other := errors.New("the API server is unreachable")
	for name, tc := range map[string]struct {
		err    error
		reason string
		retry  bool
	}{
		"cluster accepts no deliveries": {&dispatch.ClosedError{Reason: dispatch.ReasonAddonNotEnabled, Message: "no"}, dispatch.ReasonAddonNotEnabled, false},
		"another owner has the name":    {&dispatch.ClaimedError{Object: "x"}, condition.ReasonClaimed, false},
		"previous work is terminating":  {fmt.Errorf("writing: %w", dispatch.ErrTerminating), dispatch.ReasonTerminating, false},
		"anything else":                 {other, dispatch.ReasonNotDispatched, true},
	} {
		status, err := undelivered(tc.err, ObjectStatus{Reading: dispatch.Feedback{State: dispatch.Unknown, Reason: dispatch.ReasonNotDispatched}})
		got := status.Reading
		if got.Reason != tc.reason || got.State != dispatch.Unknown || errors.Is(err, other) != tc.retry || (err != nil) != tc.retry {
			t.Errorf("%s: got %s/%s, %v", name, got.State, got.Reason, err)
		}
	}
}
