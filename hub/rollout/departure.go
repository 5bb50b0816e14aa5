package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/sets"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Policy decides when a cluster that an owner no longer selects is emptied. With the zero value, that is right after the settling time.
type Policy struct {
	Strategy clusterv1alpha1.RolloutStrategy
	// Members are the selected clusters with their phases. They roll out before any removal.
	Members []Member
	// Held suspends all removals. See HeldBy.
	Held *Problem
	// Limit is the number or percentage of clusters that can be emptied without confirmation. Nil is no limit.
	Limit *intstr.IntOrString
	// Pending is Left.Pending as stored in the owner's status. It is read after a restart.
	Pending   *corev1alpha1.ClusterRemoval
	Confirmed []corev1alpha1.ClusterRemoval
	// unanswered is set until the members have proven liveness.
	unanswered bool
}

// HeldBy returns the reason why an owner's removals are suspended, or nil.
func HeldBy(paused bool, annotations map[string]string) *Problem {
	if message := annotations[corev1alpha1.HoldRemovalAnnotation]; message != "" {
		return &Problem{condition.ReasonPaused, message}
	}
	if paused {
		return &Problem{condition.ReasonPaused, "the rollout is paused"}
	}
	return nil
}

// departingCluster is a deselected cluster that still has works of an owner.
type departingCluster struct {
	cluster string
	// retained is set if nothing can be removed now. The cluster still counts toward the limit, since it would be
	// emptied later.
	retained bool
	// withdrawn is set if all of its works are already being deleted.
	withdrawn bool
	// unprotected is set if some of its works do not have deletion protection yet.
	unprotected bool
	// dependents is set while other owners have to leave first.
	dependents *Problem
	// settle is how long the cluster must have been deselected.
	settle time.Duration
	turn   Turn
}

// departures carries the state of an owner's departing clusters across reconciles. Losing it in a restart can only
// delay a removal.
type departures struct {
	// initialized is false until the first reconcile.
	initialized bool
	// since is when each cluster left the selection, or became available again.
	since map[string]time.Time
	// started holds the clusters that are being emptied.
	started sets.Set[string]
	// idleSince is when the last cluster finished changing. It is zero if none has changed since the first departure.
	idleSince time.Time
	busy      bool
	// id identifies the removal that exceeds the limit, if any.
	id string
}

// depart decides which clusters to empty now, and marks them Deleting in the result. departing must be sorted by name.
// populated is the number of clusters with works, and unusedID identifies a new removal that needs confirmation.
func (p Policy) depart(previous departures, departing []departingCluster, populated int, unusedID string, now time.Time) (departures, Left) {
	next := departures{initialized: true, since: map[string]time.Time{}, started: sets.New[string]()}
	if len(departing) == 0 {
		return next, Left{}
	}
	var left Left
	if next.id = p.removalID(previous, departing, populated, unusedID); next.id != "" {
		left.Pending = &corev1alpha1.ClusterRemoval{ID: next.id}
	}
	confirmed := p.confirmedBy(next.id)
	departing = slices.DeleteFunc(slices.Clone(departing), func(c departingCluster) bool { return c.retained })
	for _, c := range departing {
		if c.withdrawn || previous.started.Has(c.cluster) {
			next.started.Insert(c.cluster)
		}
	}
	free, message, until := p.pace(previous, &next, populated, now)
	for _, c := range departing {
		next.since[c.cluster] = cmp.Or(previous.since[c.cluster], now)
		leaving := Leaving{Cluster: c.cluster, At: next.since[c.cluster].Add(c.settle)}
		switch {
		case c.withdrawn:
			leaving.Problem = deleting
		case left.Pending != nil && c.turn == Unreplaced && !confirmed.Has(c.cluster):
			left.Pending.Clusters = append(left.Pending.Clusters, c.cluster)
			leaving.Problem = Problem{condition.ReasonConfirmationRequired, fmt.Sprintf("the removal exceeds the limit of %s and needs confirmation", p.Limit)}
		case p.Held != nil:
			leaving.Problem = *p.Held
		case now.Before(leaving.At):
			leaving.Problem = Problem{condition.ReasonSettling, "waiting for the settling time, until " + leaving.At.UTC().Format(time.RFC3339)}
			left.Next = Earlier(left.Next, leaving.At)
		case c.turn == SuccessorPending:
			leaving.Problem = Problem{condition.ReasonWaitingForRollout, "waiting for the new release to arrive there"}
		case c.unprotected:
			leaving.Problem = Problem{condition.ReasonWaiting, "waiting for deletion protection to be applied there, which needs an agent that supports it"}
		case c.dependents != nil:
			leaving.Problem = *c.dependents
		case next.started.Has(c.cluster), c.turn == SuccessorArrived:
			leaving.Problem = deleting
		case free > 0:
			leaving.Problem, free = deleting, free-1
		default:
			leaving.Problem = Problem{condition.ReasonWaitingForRollout, message}
			left.Next = Earlier(left.Next, until)
		}
		if leaving.Problem == deleting {
			next.started.Insert(c.cluster)
			next.busy = true
		}
		left.Leaving = append(left.Leaving, leaving)
	}
	return next, left
}

var deleting = Problem{condition.ReasonDeleting, "the removal is in progress"}

// removalID returns the ID of the removal if it needs confirmation. The requirement lasts until no departing cluster is
// left. Otherwise, confirming some clusters would bring the rest under the limit.
func (p Policy) removalID(previous departures, departing []departingCluster, populated int, unusedID string) string {
	id := previous.id
	if !previous.initialized && p.Pending != nil {
		id = p.Pending.ID
	}
	emptied, imminent := 0, false
	for _, c := range departing {
		if c.turn == Unreplaced {
			emptied, imminent = emptied+1, imminent || !c.retained
		}
	}
	confirmed := p.confirmedBy(id)
	switch {
	case p.Limit == nil, emptied == 0, id == "" && !(imminent && Exceeds(emptied, populated, *p.Limit)):
		return ""
	case id == "", slices.ContainsFunc(p.Members, func(member Member) bool { return confirmed.Has(member.Cluster) }):
		return unusedID // a confirmed cluster that is selected again must not be confirmed the next time it leaves
	}
	return id
}

func (p Policy) confirmedBy(id string) sets.Set[string] {
	clusters := sets.New[string]()
	for _, removal := range p.Confirmed {
		if removal.ID == id {
			clusters.Insert(removal.Clusters...)
		}
	}
	return clusters
}

// Exceeds reports whether more clusters are emptied than a limit allows. A percentage is rounded down, and an invalid limit allows nothing.
func Exceeds(emptied, populated int, limit intstr.IntOrString) bool {
	allowed, err := intstr.GetScaledValueFromIntOrPercent(&limit, populated, false)
	return err != nil || emptied > allowed
}

// pace returns how many more clusters the strategy allows to be emptied now, why the others wait, and until when if that is known. A
// batch starts when the selected clusters and the previous batch have been done for minSuccessTime.
func (p Policy) pace(previous departures, next *departures, populated int, now time.Time) (free int, message string, until time.Time) {
	size := p.batchSize(populated)
	if size == 0 {
		return populated, "", time.Time{}
	}
	rolling := decide(p.Strategy, p.Members, now).stopped ||
		slices.ContainsFunc(p.Members, func(member Member) bool { return member.Phase == Waiting || member.Phase == Progressing })
	next.busy, next.idleSince = rolling || len(next.started) > 0, previous.idleSince
	if previous.busy || !previous.initialized { // a batch may have ended just before a restart
		next.idleSince = now
	}
	until = next.idleSince.Add(configOf(p.Strategy).MinSuccessTime.Duration)
	switch {
	case rolling:
		return 0, "waiting for the selected clusters to be healthy", time.Time{}
	case next.busy:
		return 0, "waiting for the removal from " + Quoted(sets.List(next.started)), time.Time{}
	case now.Before(until):
		return 0, "waiting for minSuccessTime, until " + until.UTC().Format(time.RFC3339), until
	case p.unanswered:
		return 0, "waiting for the selected clusters to confirm that they are healthy", time.Time{}
	}
	return size, "waiting for the previous clusters", time.Time{}
}

// batchSize returns how many clusters the strategy changes at a time, or 0 for all. Departing clusters no longer belong
// to a decision group, so the largest remaining group determines the size.
func (p Policy) batchSize(populated int) int {
	switch p.Strategy.Type {
	case clusterv1alpha1.Progressive:
		if p.Strategy.Progressive == nil {
			return populated
		}
		return Portion(&p.Strategy.Progressive.MaxConcurrency, populated, populated)
	case clusterv1alpha1.ProgressivePerGroup:
		size := 1
		for _, group := range byGroup(p.Members, indexesOf(p.Members)) {
			size = max(size, len(group))
		}
		return size
	}
	return 0
}
