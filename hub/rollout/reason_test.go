package rollout

import (
	"testing"
	"time"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/component/class/classtest"
)

func TestPhaseOfEachReason(t *testing.T) {
	classtest.Check(t, "rollout", func(reason string) string {
		phase, _ := assess(&Plan{}, observation{member: &Member{}}, []ObjectStatus{{Reading: dispatch.Feedback{Reason: reason}}}, time.Unix(1000, 0))
		return string(phase)
	})
}
