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
	// Revision is a revision that has been healthy. The history is ignored for any other revision.
	Revision string
	// LostAt is when it was first read as unhealthy since it was last healthy. Zero means now.
	LostAt time.Time
	// ProgressDeadline replaces the hub's and the Component's, unless it is zero.
	ProgressDeadline time.Duration
}

// lostHealthFeedback returns the feedback of a revision that was healthy and no longer is. Every scale-up and eviction
// causes such a gap.
func lostHealthFeedback(history History, source Source) Feedback {
	lostAt, limit := cmp.Or(history.LostAt, source.Now), cmp.Or(history.ProgressDeadline, source.ProgressDeadline)
	feedback := Feedback{
		State: Unhealthy, Since: lostAt,
		DetectsCrashes: len(capability.Missing(capability.ClaimOf(source.Cluster), capability.CrashDetection)) == 0,
	}
	if deadline := lostAt.Add(limit); source.Now.Before(deadline) {
		feedback.Reason, feedback.Deadline = condition.ReasonProgressing, deadline
		feedback.Message = fmt.Sprintf("was healthy, and has %s to recover: it may be scaling or replacing pods", limit)
		return feedback
	}
	feedback.Reason, feedback.Message = condition.ReasonProgressDeadlineExceeded, fmt.Sprintf("was healthy, and did not recover within %s", limit)
	return feedback
}
