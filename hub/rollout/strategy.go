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

// Phase is how far a cluster is with the newest revision.
type Phase string

// Phases of a cluster.
const (
	// Waiting for its turn.
	Waiting Phase = "Waiting"
	// Progressing: it has the revision, or a part of it, and is not proven to be healthy with it.
	Progressing Phase = "Progressing"
	// Succeeded: it is healthy with the revision.
	Succeeded Phase = "Succeeded"
	// Failed to become healthy with it in time.
	Failed Phase = "Failed"
	// Offline: it is not heard of, or takes nothing new. It is neither a success nor a failure.
	Offline Phase = "Offline"
	// Blocked: its owner cannot compute its objects. It is neither a success nor a failure, and delays no other cluster.
	Blocked Phase = "Blocked"
)

// Member is a selected cluster.
type Member struct {
	Cluster string
	// Group is the decision group of the Placement that it is in.
	Group Group
	Phase Phase
	// Since is when it succeeded.
	Since time.Time
	// Interrupted: it is Progressing, and an object has lost its health. Recovering: nothing else is wrong, and the gap pauses soaks
	// instead of restarting them.
	Interrupted, Recovering bool
	// Objects replace those of the plan unless they are nil. An empty list removes everything from the cluster.
	Objects []Object
	// Variant identifies the inputs of Objects other than the revision, such as values from the cluster's labels. A cluster gets another
	// variant like another revision: when the strategy allows it, and not during a pause. A cluster must not get the same variant of a revision twice.
	Variant string
	// Urgent starts the cluster at once, whatever the strategy, unless the plan is paused.
	Urgent bool
	// Blocked keeps the cluster as it is, and says why. Only the names of its objects are used then.
	Blocked *Problem
}

// Group is a decision group of a Placement. All clusters that no Placement has chosen are in the first one, which has no name.
type Group struct {
	Name  string
	Index int32
}

// portionPattern is that of a number or a percentage.
var portionPattern = regexp.MustCompile(`^[0-9]+%?$`)

// Validate refuses a strategy that cannot be followed. That of an Application was validated by the API server.
func Validate(strategy clusterv1alpha1.RolloutStrategy) error {
	config, maxConcurrency := configOf(strategy), intstr.IntOrString{}
	if strategy.Progressive != nil {
		maxConcurrency = strategy.Progressive.MaxConcurrency
	}
	chosen := cmp.Or(strategy.Type, clusterv1alpha1.All)
	types := []clusterv1alpha1.RolloutType{clusterv1alpha1.All, clusterv1alpha1.Progressive, clusterv1alpha1.ProgressivePerGroup}
	limit, err := time.ParseDuration(config.ProgressDeadline)
	switch {
	case !slices.Contains(types, chosen):
		return fmt.Errorf("type %q: use All, Progressive or ProgressivePerGroup", chosen)
	case strategy.All != nil && chosen != clusterv1alpha1.All, strategy.Progressive != nil && chosen != clusterv1alpha1.Progressive,
		strategy.ProgressivePerGroup != nil && chosen != clusterv1alpha1.ProgressivePerGroup:
		return fmt.Errorf("type %s, but settings of another type: set the type that they are for (by default, it is All)", chosen)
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

// configOf is the part of a strategy that all types have.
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

// Portion is a number, or a percentage of all, of which a part counts as a whole. Where nothing is said it is another one.
func Portion(of *intstr.IntOrString, all, otherwise int) int {
	found, err := strconv.Atoi(of.String()) // a number can be in quotes
	if err != nil {
		found, err = intstr.GetScaledValueFromIntOrPercent(of, all, true)
	}
	if err != nil || found <= 0 { // what is neither a number nor a percentage was refused before
		return otherwise
	}
	return found
}

// Earlier is the first of two times, of which zero is none.
func Earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}
