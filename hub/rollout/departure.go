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
	// Members are the selected clusters with their phases. They have their turns first.
	Members []Member
	// Held stops all of it. See HeldBy.
	Held *Problem
	// Limit is the number or percentage of clusters that can be emptied without confirmation. Nil is no limit.
	Limit *intstr.IntOrString
	// Pending is what the owner's status has of Left.Pending. It is read after a restart.
	Pending   *corev1alpha1.ClusterRemoval
	Confirmed []corev1alpha1.ClusterRemoval
	// unanswered: the members have not proven yet that they are alive.
	unanswered bool
}

// HeldBy returns what holds the removals of an owner with these annotations, or nil.
func HeldBy(paused bool, annotations map[string]string) *Problem {
	if why := annotations[corev1alpha1.HoldRemovalAnnotation]; why != "" {
		return &Problem{condition.ReasonPaused, why}
	}
	if paused {
		return &Problem{condition.ReasonPaused, "the rollout is paused"}
	}
	return nil
}

// leaver is a cluster that has works of an owner, and is not selected.
type leaver struct {
	cluster string
	// retained: nothing can be removed there now. It counts toward the limit, since it would be emptied later.
	retained bool
	// withdrawn: all of its works are being deleted already.
	withdrawn bool
	// unprotected: some of its works do not have deletion protection yet.
	unprotected bool
	// dependents is set while other owners have to leave first.
	dependents *Problem
	// settle is how long it must have been out.
	settle time.Duration
	turn   Turn
}

// departures is what is known of an owner's leavers from earlier reconciles. Losing it in a restart can only delay a removal.
type departures struct {
	// known is false until the first reconcile.
	known bool
	// since is when each cluster left the selection, or became available again.
	since map[string]time.Time
	// begun are the clusters that are being emptied.
	begun sets.Set[string]
	// quiet is since when no cluster has been changing. It is zero if none has since the first one left.
	quiet time.Time
	busy  bool
	// id is that of the removal that exceeds the limit, if there is one.
	id string
}

// depart decides which leavers are emptied now: those that are Deleting in the result. They are sorted by name, populated is the number of
// all clusters with works, and unusedID is for a removal that needs confirmation.
func (p Policy) depart(before departures, leavers []leaver, populated int, unusedID string, now time.Time) (departures, Left) {
	next := departures{known: true, since: map[string]time.Time{}, begun: sets.New[string]()}
	if len(leavers) == 0 {
		return next, Left{}
	}
	var left Left
	if next.id = p.removalID(before, leavers, populated, unusedID); next.id != "" {
		left.Pending = &corev1alpha1.ClusterRemoval{ID: next.id}
	}
	confirmed := p.confirmedBy(next.id)
	leavers = slices.DeleteFunc(slices.Clone(leavers), func(one leaver) bool { return one.retained })
	for _, one := range leavers {
		if one.withdrawn || before.begun.Has(one.cluster) {
			next.begun.Insert(one.cluster)
		}
	}
	free, why, until := p.pace(before, &next, populated, now)
	for _, one := range leavers {
		next.since[one.cluster] = cmp.Or(before.since[one.cluster], now)
		leaving := Leaving{Cluster: one.cluster, At: next.since[one.cluster].Add(one.settle)}
		switch {
		case one.withdrawn:
			leaving.Problem = deleting
		case left.Pending != nil && one.turn == Unreplaced && !confirmed.Has(one.cluster):
			left.Pending.Clusters = append(left.Pending.Clusters, one.cluster)
			leaving.Problem = Problem{condition.ReasonConfirmationRequired, fmt.Sprintf("the removal exceeds the limit of %s and needs confirmation", p.Limit)}
		case p.Held != nil:
			leaving.Problem = *p.Held
		case now.Before(leaving.At):
			leaving.Problem = Problem{condition.ReasonSettling, "waiting for the settling time, until " + leaving.At.UTC().Format(time.RFC3339)}
			left.Next = Earlier(left.Next, leaving.At)
		case one.turn == SuccessorPending:
			leaving.Problem = Problem{condition.ReasonWaitingForRollout, "waiting for the new release to arrive there"}
		case one.unprotected:
			leaving.Problem = Problem{condition.ReasonWaiting, "waiting for deletion protection to be applied there, which needs an agent that supports it"}
		case one.dependents != nil:
			leaving.Problem = *one.dependents
		case next.begun.Has(one.cluster), one.turn == SuccessorArrived:
			leaving.Problem = deleting
		case free > 0:
			leaving.Problem, free = deleting, free-1
		default:
			leaving.Problem = Problem{condition.ReasonWaitingForRollout, why}
			left.Next = Earlier(left.Next, until)
		}
		if leaving.Problem == deleting {
			next.begun.Insert(one.cluster)
			next.busy = true
		}
		left.Leaving = append(left.Leaving, leaving)
	}
	return next, left
}

var deleting = Problem{condition.ReasonDeleting, "the removal is in progress"}

// removalID identifies the removal if it needs confirmation. Once it does, that lasts until no leaver is left: otherwise, confirming some
// clusters would bring the others under the limit.
func (p Policy) removalID(before departures, leavers []leaver, populated int, unusedID string) string {
	id := before.id
	if !before.known && p.Pending != nil {
		id = p.Pending.ID
	}
	emptied, imminent := 0, false
	for _, one := range leavers {
		if one.turn == Unreplaced {
			emptied, imminent = emptied+1, imminent || !one.retained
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

// Exceeds tells whether more clusters are emptied than a limit allows. A percentage is rounded down, and an invalid limit allows nothing.
func Exceeds(emptied, populated int, limit intstr.IntOrString) bool {
	allowed, err := intstr.GetScaledValueFromIntOrPercent(&limit, populated, false)
	return err != nil || emptied > allowed
}

// pace returns how many more clusters the strategy allows to be emptied now, why the others wait, and until when if that is known. A
// batch starts when the selected clusters and the previous batch have been done for minSuccessTime.
func (p Policy) pace(before departures, next *departures, populated int, now time.Time) (free int, why string, until time.Time) {
	size := p.batchSize(populated)
	if size == 0 {
		return populated, "", time.Time{}
	}
	rolling := decide(p.Strategy, p.Members, now).stopped ||
		slices.ContainsFunc(p.Members, func(member Member) bool { return member.Phase == Waiting || member.Phase == Progressing })
	next.busy, next.quiet = rolling || len(next.begun) > 0, before.quiet
	if before.busy || !before.known { // a batch may have ended just before a restart
		next.quiet = now
	}
	until = next.quiet.Add(configOf(p.Strategy).MinSuccessTime.Duration)
	switch {
	case rolling:
		return 0, "waiting for the selected clusters to be healthy", time.Time{}
	case next.busy:
		return 0, "waiting for the removal from " + Quoted(sets.List(next.begun)), time.Time{}
	case now.Before(until):
		return 0, "waiting for minSuccessTime, until " + until.UTC().Format(time.RFC3339), until
	case p.unanswered:
		return 0, "waiting for the selected clusters to confirm that they are healthy", time.Time{}
	}
	return size, "waiting for the previous clusters", time.Time{}
}

// batchSize is how many clusters the strategy changes at a time, or 0 if it changes all at once. Leavers are in no decision group any more,
// so the largest remaining group gives the size.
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
