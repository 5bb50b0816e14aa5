package dispatch

import (
	"cmp"
	"fmt"
	"time"

	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/shared/condition"
)

// History is what the caller remembers of a work's health. OCM does not record when a feedback value changed.
type History struct {
	// Revision has been healthy. The history has no effect on a work with another one.
	Revision string
	// LostAt is when it was first read as unhealthy since it was last healthy. Zero means now.
	LostAt time.Time
	// ProgressDeadline replaces the hub's and the Component's, unless it is zero.
	ProgressDeadline time.Duration
}

// judgeGap reads a revision that has been healthy and is not now. Every scale-up and eviction causes such a gap.
func judgeGap(history History, source Source) Reading {
	lostAt, limit := cmp.Or(history.LostAt, source.Now), cmp.Or(history.ProgressDeadline, source.ProgressDeadline)
	reading := Reading{
		State: Unhealthy, Since: lostAt,
		DetectsCrashes: len(capability.Missing(capability.ClaimOf(source.Cluster), capability.CrashDetection)) == 0,
	}
	if deadline := lostAt.Add(limit); source.Now.Before(deadline) {
		reading.Reason, reading.Deadline = condition.ReasonProgressing, deadline
		reading.Message = fmt.Sprintf("was healthy, and has %s to recover: it may be scaling or replacing pods", limit)
		return reading
	}
	reading.Reason, reading.Message = condition.ReasonProgressDeadlineExceeded, fmt.Sprintf("was healthy, and did not recover within %s", limit)
	return reading
}
