package application

import (
	"cmp"
	"slices"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// tally sums up the clusters of an Application for its status. A cluster can be replaced without reading the others.
type tally struct {
	clusters map[string]clusterTally
	// counts has only the counts of components.
	counts corev1alpha1.ApplicationCounts
	// byPhase has the clusters in each phase, bySeverity those with an unhealthy component of each severity, and byObstacle those whose
	// worst obstacle is the one with that index.
	byPhase    map[rollout.Phase]sortedNames
	bySeverity [maxSeverity + 1]sortedNames
	byObstacle [len(obstacles)]sortedNames
}

// clusterTally is what one cluster adds to a tally.
type clusterTally struct {
	phase rollout.Phase
	// statuses are shared with the progress. The other fields keep what was counted when those change.
	statuses   []rollout.ObjectStatus
	counts     corev1alpha1.ApplicationCounts
	severities [maxSeverity + 1]bool
	obstacle   int
}

// obstacles are the reasons of a false Dispatched condition. Later ones take precedence, and the first is the default.
var obstacles = [...]string{condition.ReasonWaitingForDependency, condition.ReasonWaitingForRollout, dispatch.ReasonAgentOutdated, condition.ReasonClaimed}

func newTally(progress rollout.Progress) *tally {
	statuses := make(map[string][]rollout.ObjectStatus, len(progress.Members))
	for rest := progress.Standings; len(rest) > 0; {
		name, end := rest[0].Cluster, 1
		for end < len(rest) && rest[end].Cluster == name {
			end++
		}
		if before := statuses[name]; before != nil {
			statuses[name] = slices.Concat(before, rest[:end])
		} else {
			statuses[name] = rest[:end]
		}
		rest = rest[end:]
	}
	t := &tally{clusters: make(map[string]clusterTally, len(statuses)), byPhase: map[rollout.Phase]sortedNames{}}
	for _, member := range progress.Members {
		t.set(member.Cluster, member.Phase, statuses[member.Cluster])
		delete(statuses, member.Cluster)
	}
	for name, clusterStatuses := range statuses {
		t.set(name, "", clusterStatuses)
	}
	return t
}

// set adds or replaces a cluster.
func (t *tally) set(name string, phase rollout.Phase, statuses []rollout.ObjectStatus) {
	before, next := t.clusters[name], clusterTally{phase: phase, statuses: statuses}
	for i := range statuses {
		status := &statuses[i]
		countStatus(&next.counts, status)
		if status.Reading.State != dispatch.Healthy {
			next.severities[severity(status)] = true
			next.obstacle = max(next.obstacle, slices.Index(obstacles[:], status.Reading.Reason))
		}
	}
	t.clusters[name] = next
	t.counts.Desired += next.counts.Desired - before.counts.Desired
	t.counts.Dispatched += next.counts.Dispatched - before.counts.Dispatched
	t.counts.Waiting += next.counts.Waiting - before.counts.Waiting
	t.counts.Healthy += next.counts.Healthy - before.counts.Healthy
	t.counts.Unhealthy += next.counts.Unhealthy - before.counts.Unhealthy
	t.counts.Unknown += next.counts.Unknown - before.counts.Unknown
	if before.phase != phase {
		t.byPhase[before.phase], t.byPhase[phase] = t.byPhase[before.phase].with(name, false), t.byPhase[phase].with(name, true)
	}
	for i := range t.bySeverity {
		t.bySeverity[i] = t.bySeverity[i].with(name, next.severities[i])
	}
	for i := 1; i < len(t.byObstacle); i++ {
		t.byObstacle[i] = t.byObstacle[i].with(name, next.obstacle == i)
	}
}

func countStatus(counts *corev1alpha1.ApplicationCounts, status *rollout.ObjectStatus) {
	counts.Desired++
	if !status.Blocked && dispatched(status.Reading) {
		counts.Dispatched++
	}
	switch {
	case status.Blocked, status.Reading.Reason == condition.ReasonWaitingForRollout:
		counts.Waiting++
	case status.Reading.State == dispatch.Healthy:
		counts.Healthy++
	case status.Reading.State == dispatch.Unhealthy:
		counts.Unhealthy++
	default:
		counts.Unknown++
	}
}

// count returns the number of clusters in a phase.
func (t *tally) count(phase rollout.Phase) int32 { return int32(len(t.byPhase[phase])) }

// unhealthy lists the components that are not healthy, by severity, cluster and name.
func (t *tally) unhealthy() []corev1alpha1.ComponentReading {
	var listed []corev1alpha1.ComponentReading
	for level := maxSeverity; level >= 0; level-- {
		for _, name := range t.bySeverity[level] {
			statuses, first := t.clusters[name].statuses, len(listed)
			for i := range statuses {
				if s := &statuses[i]; s.Reading.State != dispatch.Healthy && severity(s) == level {
					listed = append(listed, corev1alpha1.ComponentReading{
						Component: s.Object, Cluster: name, State: string(s.Reading.State),
						Reason: s.Reading.Reason, Message: s.Reading.Message, Revision: s.Reading.Revision, WasHealthy: s.WasHealthy,
					})
				}
			}
			slices.SortFunc(listed[first:], func(a, b corev1alpha1.ComponentReading) int { return cmp.Compare(a.Component, b.Component) })
			if len(listed) >= maxUnhealthy {
				return listed[:maxUnhealthy]
			}
		}
	}
	return listed
}

// firstUnhealthy returns the first component that is not healthy on the first cluster in a phase, or nil.
func (t *tally) firstUnhealthy(phase rollout.Phase) *rollout.ObjectStatus {
	if len(t.byPhase[phase]) == 0 {
		return nil
	}
	statuses := t.clusters[t.byPhase[phase][0]].statuses
	if at := slices.IndexFunc(statuses, func(s rollout.ObjectStatus) bool { return s.Reading.State != dispatch.Healthy }); at >= 0 {
		return &statuses[at]
	}
	return nil
}

// obstacle is the reason why not everything is dispatched.
func (t *tally) obstacle() string {
	if blocked := t.firstUnhealthy(rollout.Blocked); blocked != nil {
		return blocked.Reading.Reason
	}
	worst := len(obstacles) - 1
	for worst > 0 && len(t.byObstacle[worst]) == 0 {
		worst--
	}
	return obstacles[worst]
}

// sortedNames is a set that can be read in order.
type sortedNames []string

// with adds or removes a name. It may modify the receiver.
func (s sortedNames) with(name string, present bool) sortedNames {
	switch at, found := slices.BinarySearch(s, name); {
	case present && !found:
		return slices.Insert(s, at, name)
	case found && !present:
		return slices.Delete(s, at, at+1)
	}
	return s
}
