package vald

import (
	"testing"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/component/class/classtest"
)

func TestResultOfEachReason(t *testing.T) {
	classtest.Check(t, "vald", func(reason string) string {
		return resultOf(rollout.ObjectStatus{Reading: dispatch.Feedback{Reason: reason}}, "search").Reason
	})
}
