package engine

import (
	"strings"
	"time"
)

const (
	// maxSteps limits the number of steps, each of which is stored in the Component's status.
	maxSteps = 100
	// maxReturns limits the size of one step's return values in the status.
	maxReturns = 64 << 10
	// maxAllReturns limits the total size of the return values of a change.
	maxAllReturns = 256 << 10
	// maxWorkflow limits the size of the state that set-workflow-state steps store per change.
	maxWorkflow = 128 << 10
	// maxNote limits the size of a call result that is cached between attempts.
	maxNote = 16 << 10
	// maxMessage bounds the message of a step.
	maxMessage = 1024

	// defaultRetries matches kubevela/workflow.
	defaultRetries = 10
	// unlimited applies to steps that only wait for the cluster, so that an outage does not fail a workflow.
	unlimited = -1

	minDelay = time.Second
	maxDelay = time.Minute
)

// retriesOf returns the retry limit of a step.
func retriesOf(step Step) int32 {
	if step.Retries != nil {
		return max(*step.Retries, 0)
	}
	if builtinOf(step.Type) != nil {
		return unlimited
	}
	return defaultRetries
}

// retryDelay doubles with each failure.
func retryDelay(failures int32) time.Duration {
	if failures > 6 {
		return maxDelay
	}
	return min(minDelay<<max(failures-1, 0), maxDelay)
}

// pollDelay grows with the time already waited.
func pollDelay(waited time.Duration) time.Duration {
	return min(max(waited/2, minDelay), maxDelay)
}

func truncate(message string) string {
	if len(message) <= maxMessage {
		return message
	}
	return strings.ToValidUTF8(message[:maxMessage], "") + "…"
}
