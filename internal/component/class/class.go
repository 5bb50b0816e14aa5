// Package class classifies the reasons that the hub reports. Rollouts, gates, statuses, the command line and the
// dashboard all use Of, so that they agree on what counts as a failure.
package class

import (
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Class groups reasons by their effect on a delivery.
type Class int

const (
	// Progressing needs only time. It is the default for unlisted reasons.
	Progressing Class = iota
	// Healthy is the only class that opens a gate.
	Healthy
	// Waiting is not delivered until something else is healthy.
	Waiting
	// Missing is delivered, but the cluster cannot find it. OCM creates it again.
	Missing
	// Offline is on a cluster that cannot be reached. It is neither a success nor a failure.
	Offline
	// Blocked cannot be written to a cluster for now. The content is not at fault, so nothing fails or is rolled back.
	Blocked
	// NoAgent is for a cluster whose agent is absent or too old. A rollout continues with other clusters, but the release cannot complete.
	NoAgent
	// Invalid is a spec or placement that a user has to correct.
	Invalid
	// Error is reported by OCM's work agent, which keeps retrying.
	Error
	// Failed did not become healthy in time.
	Failed
	// Conflict means that another owner has claimed the object.
	Conflict
)

var classes = map[string]Class{
	condition.ReasonHealthy: Healthy,

	condition.ReasonWaitingForDependency: Waiting,
	condition.ReasonWaitingForRollout:    Waiting,

	dispatch.ReasonNotAvailable: Missing,

	dispatch.ReasonClusterGone:        Offline,
	dispatch.ReasonClusterUnavailable: Offline,
	dispatch.ReasonAddonUnavailable:   Offline,
	condition.ReasonClustersOffline:   Offline,

	condition.ReasonDispatchFailed:      Blocked,
	condition.ReasonClusterValueMissing: Blocked,

	dispatch.ReasonAddonNotEnabled: NoAgent,
	dispatch.ReasonAgentOutdated:   NoAgent,

	condition.ReasonDefinitionNotFound: Invalid,
	condition.ReasonDefinitionInvalid:  Invalid,
	condition.ReasonInvalidProperties:  Invalid,
	condition.ReasonEvaluationExceeded: Invalid,
	condition.ReasonTooLarge:           Invalid,
	condition.ReasonDependencyCycle:    Invalid,
	condition.ReasonUnknownDependency:  Invalid,
	condition.ReasonContentInvalid:     Invalid,
	condition.ReasonInvalidSelector:    Invalid,
	condition.ReasonNoClusters:         Invalid,
	condition.ReasonUnknownCluster:     Invalid,
	condition.ReasonClusterNotBound:    Invalid,

	condition.ReasonApplyFailed:   Error,
	dispatch.ReasonFeedbackFailed: Error,
	dispatch.ReasonFeedbackType:   Error,

	condition.ReasonProgressDeadlineExceeded: Failed,
	condition.ReasonTooManyFailures:          Failed,
	condition.ReasonRolledBack:               Failed,
	condition.ReasonFailed:                   Failed,

	condition.ReasonClaimed: Conflict,
}

// Of returns the class of the reason of a dispatch.Feedback, or of a condition of an Application or a ValdOperatorRelease.
func Of(reason string) Class { return classes[reason] }

// NeedsAttention reports whether a user should investigate. These reasons are shown as failures.
func (c Class) NeedsAttention() bool { return c == Blocked || c.FailsRelease() }

// FailsRelease reports whether a Space is unhealthy, which stops or rolls back its stage.
func (c Class) FailsRelease() bool { return c == NoAgent || c == Invalid || c.FailsCluster() }

// FailsCluster reports whether the cluster counts toward the maxFailures of a rollout.
func (c Class) FailsCluster() bool { return c == Error || c.Stalls() }

// Stalls reports whether the hub has nothing left to retry.
func (c Class) Stalls() bool { return c == Failed || c == Conflict }

// SkipsCluster reports whether a rollout continues without the cluster.
func (c Class) SkipsCluster() bool { return c == Offline || c == NoAgent }

// IsUnknown reports whether the health cannot be determined, and nothing is known to be wrong.
func (c Class) IsUnknown() bool { return c == Offline || c == Missing }
