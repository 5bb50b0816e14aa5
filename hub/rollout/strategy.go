package rollout

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/util/intstr"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
)

// Phase is a cluster's progress toward the newest revision.
type Phase string

// Phases of a cluster.
const (
	// Waiting means that the strategy has not admitted the cluster yet.
	Waiting Phase = "Waiting"
	// Progressing means that the cluster has all or part of the revision, but is not verified as healthy.
	Progressing Phase = "Progressing"
	// Succeeded means that the cluster is healthy with the revision.
	Succeeded Phase = "Succeeded"
	// Failed means that the cluster did not become healthy in time.
	Failed Phase = "Failed"
	// Offline means that the cluster is unreachable or accepts no deliveries. It is neither a success nor a failure.
	Offline Phase = "Offline"
	// Blocked means that the owner cannot compute the cluster's objects. It is neither a success nor a failure, and
	// delays no other cluster.
	Blocked Phase = "Blocked"
)

// Member is a selected cluster.
type Member struct {
	Cluster string
	// Group is the cluster's Placement decision group.
	Group Group
	Phase Phase
	// Since is when it succeeded.
	Since time.Time
	// Interrupted is set if the cluster is Progressing and an object has lost its health. Recovering is also set if
	// nothing else is wrong, in which case the gap pauses soaks instead of restarting them.
	Interrupted, Recovering bool
	// Objects, if not nil, overrides Plan.Objects. An empty list removes everything from the cluster.
	Objects []Object
	// Variant identifies the inputs of Objects other than the revision, such as values from the cluster's labels. A cluster gets another
	// variant like another revision: when the strategy allows it, and not during a pause. A cluster must not get the same variant of a revision twice.
	Variant string
	// Urgent starts the cluster immediately, regardless of the strategy, unless the plan is paused.
	Urgent bool
	// Blocked, if set, is the reason to leave the cluster unchanged. Only the names of its objects are used then.
	Blocked *Problem
}

// Group is a decision group of a Placement. Clusters selected without a Placement are in the zero Group.
type Group struct {
	Name  string
	Index int32
}

// portionPattern matches a number or a percentage.
var portionPattern = regexp.MustCompile(`^[0-9]+%?$`)

// Validate returns an error for an invalid strategy. The API server already validates the strategy of an Application.
func Validate(strategy clusterv1alpha1.RolloutStrategy) error {
	config, maxConcurrency := configOf(strategy), intstr.IntOrString{}
	if strategy.Progressive != nil {
		maxConcurrency = strategy.Progressive.MaxConcurrency
	}
	strategyType := cmp.Or(strategy.Type, clusterv1alpha1.All)
	types := []clusterv1alpha1.RolloutType{clusterv1alpha1.All, clusterv1alpha1.Progressive, clusterv1alpha1.ProgressivePerGroup}
	limit, err := time.ParseDuration(config.ProgressDeadline)
	switch {
	case !slices.Contains(types, strategyType):
		return fmt.Errorf("type %q: use All, Progressive or ProgressivePerGroup", strategyType)
	case strategy.All != nil && strategyType != clusterv1alpha1.All, strategy.Progressive != nil && strategyType != clusterv1alpha1.Progressive,
		strategy.ProgressivePerGroup != nil && strategyType != clusterv1alpha1.ProgressivePerGroup:
		return fmt.Errorf("type %s, but settings of another type: set the type that they are for (by default, it is All)", strategyType)
	case config.MinSuccessTime.Duration < 0:
		return fmt.Errorf("minSuccessTime %s: use a time such as 90s, 30m or 2h", config.MinSuccessTime.Duration)
	case config.ProgressDeadline != "" && config.ProgressDeadline != "None" && (err != nil || limit < 0):
		return fmt.Errorf("progressDeadline %q: use None, or a time such as 90s, 30m or 2h", config.ProgressDeadline)
	case !portionPattern.MatchString(maxConcurrency.String()):
		return fmt.Errorf("maxConcurrency %q: use a number or a percentage", maxConcurrency.String())
	case !portionPattern.MatchString(config.MaxFailures.String()):
		return fmt.Errorf("maxFailures %q: use a number or a percentage", config.MaxFailures.String())
	}
	return nil
}

// configOf returns the settings common to all strategy types.
func configOf(strategy clusterv1alpha1.RolloutStrategy) clusterv1alpha1.RolloutConfig {
	switch {
	case strategy.Type == clusterv1alpha1.Progressive && strategy.Progressive != nil:
		return strategy.Progressive.RolloutConfig
	case strategy.Type == clusterv1alpha1.ProgressivePerGroup && strategy.ProgressivePerGroup != nil:
		return strategy.ProgressivePerGroup.RolloutConfig
	case strategy.All != nil:
		return strategy.All.RolloutConfig
	}
	return clusterv1alpha1.RolloutConfig{}
}

// Portion resolves a number, or a percentage of total rounded up. It returns fallback if the value is unset or zero.
func Portion(value *intstr.IntOrString, total, fallback int) int {
	n, err := strconv.Atoi(value.String()) // accept a quoted number
	if err != nil {
		n, err = intstr.GetScaledValueFromIntOrPercent(value, total, true)
	}
	if err != nil || n <= 0 { // validation has already rejected malformed values
		return fallback
	}
	return n
}

// Earlier returns the earlier of two times, ignoring zero values.
func Earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}
