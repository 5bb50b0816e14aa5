package rollout

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/component/class"
	"wheelwright.dev/wheelwright/shared/condition"
)

// state is the position of a cluster in a rollout. It determines what is done there, while a Phase reports the result.
type state string

const (
	// stateStarted means that the rollout has reached the cluster.
	stateStarted state = "Started"
	// statePending means that the cluster runs earlier content, and waits for the strategy or the end of a pause.
	statePending state = "Pending"
	// stateJoined is like statePending, for a cluster that was empty when it began to wait.
	stateJoined state = "Joined"
	// stateBlocked means that the owner cannot compute the cluster's objects.
	stateBlocked state = "Blocked"
	// stateDeselected means that the cluster has works, but is not a member.
	stateDeselected state = "Deselected"
)

// observation is the input of classify, for one cluster.
type observation struct {
	// member is nil if the cluster is not selected.
	member  *Member
	desired desired
	works   []dispatch.Work
	record  record
	// joined is memory.joined.
	joined sets.Set[string]
}

// classify returns the state of a cluster. Only the strategy moves it from a waiting state to stateStarted: see admit.
func classify(plan *Plan, o observation) state {
	switch {
	case o.member == nil:
		return stateDeselected
	case o.member.Blocked != nil:
		return stateBlocked
	case o.isComplete(), !plan.Paused && (isAllAtOnce(plan.Strategy) || o.member.Urgent || o.record.started || o.isPartial(plan.Revision)):
		return stateStarted
	case o.hasJoined(plan.Revision):
		return stateJoined
	}
	return statePending
}

func isAllAtOnce(strategy clusterv1alpha1.RolloutStrategy) bool {
	return strategy.Type == "" || strategy.Type == clusterv1alpha1.All
}

// isComplete reports whether the cluster has all desired objects and nothing else, whichever revision they were written for.
func (o observation) isComplete() bool {
	present := 0
	for _, work := range o.works {
		if work.Deleting {
			continue
		}
		if !o.desired.matches(work) {
			return false
		}
		present++
	}
	return present == len(o.desired.objects)
}

// isPartial reports whether the cluster has a desired object that was written for this rollout.
func (o observation) isPartial(revision string) bool {
	return !o.record.superseded && slices.ContainsFunc(o.works, func(work dispatch.Work) bool {
		return !work.Deleting && o.desired.matches(work) && isWrittenFor(work, revision, o.member.Variant)
	})
}

func (o observation) hasJoined(revision string) bool {
	if len(o.works) == 0 {
		return !o.record.superseded // its previous variant had no objects
	}
	if o.joined != nil {
		return o.joined.Has(o.member.Cluster)
	}
	return !slices.ContainsFunc(o.works, func(work dispatch.Work) bool { return work.Annotations[joinedAnnotation] != revision })
}

// actions is a set of things to do on a cluster. They are executed in this order.
type actions uint8

const (
	// actionDeliver writes the plan's objects, as far as their dependencies allow.
	actionDeliver actions = 1 << iota
	// actionDeliverStable writes the objects of the stable revision, unless the cluster has others.
	actionDeliverStable
	// actionResign keeps all works that are not being replaced, and signs them again if the key or their permissions have changed.
	actionResign
	// actionWait reports why the cluster does not get the plan's objects.
	actionWait
	// actionRemove leaves the works that are not desired to Engine.Remove, which decides when they are deleted.
	actionRemove
)

func (a actions) has(mask actions) bool { return a&mask != 0 }

// actionsFor decides what to do on a cluster in a state.
func actionsFor(s state, want desired, works []dispatch.Work) actions {
	switch s {
	case stateStarted:
		if want.hasObsolete(works) {
			return actionDeliver | actionResign | actionRemove
		}
		return actionDeliver | actionResign
	case stateJoined:
		return actionDeliverStable | actionResign | actionWait
	case stateDeselected:
		return actionResign | actionRemove
	}
	return actionResign | actionWait
}

// desired holds the desired objects of a cluster.
type desired struct {
	objects []Object
	// contents and names index the objects by work name.
	contents map[string]*dispatch.Content
	names    map[string]string
}

func newDesired(objects []Object) desired {
	d := desired{objects, make(map[string]*dispatch.Content, len(objects)), make(map[string]string, len(objects))}
	for _, object := range objects {
		name := object.Content.WorkName()
		d.contents[name], d.names[name] = object.Content, object.Name
	}
	return d
}

func (d desired) matches(work dispatch.Work) bool {
	content := d.contents[work.Name]
	return content != nil && content.Is(work.Annotations[dispatch.ContentHashAnnotation])
}

func (d desired) hasObsolete(works []dispatch.Work) bool {
	return slices.ContainsFunc(works, func(work dispatch.Work) bool { return d.contents[work.Name] == nil })
}

// assess returns the phase of a started cluster and, if it is progressing, the end of the strategy's progressDeadline.
// Objects that were once healthy carry their deadlines in their feedback instead.
func assess(plan *Plan, o observation, statuses []ObjectStatus, now time.Time) (Phase, time.Time) {
	healthy, failed, late, written := !o.desired.hasObsolete(o.works), false, false, time.Time{}
	// interrupted is set if an object has lost its health. unproven is set if one was never healthy and is not merely
	// waiting for another.
	interrupted, unproven := false, false
	for _, status := range statuses {
		reason, reasonClass := status.Reading.Reason, class.Of(status.Reading.Reason)
		if status.Written || reason == dispatch.ReasonStaleCache {
			written = now // the annotations of its works are older
		}
		healthy, interrupted = healthy && reasonClass == class.Healthy, interrupted || status.WasHealthy
		unproven = unproven || reasonClass != class.Healthy && reasonClass != class.Waiting && !status.WasHealthy
		switch {
		case reasonClass.SkipsCluster():
			return Offline, time.Time{}
		case reason == condition.ReasonProgressDeadlineExceeded && !status.WasHealthy:
			late, failed = true, failed || status.Written // if written again, it has failed before
		case reasonClass.FailsCluster():
			failed = true
		case reason == dispatch.ReasonStaleCache:
			failed = failed || o.record.failed
		}
	}
	switch {
	case healthy:
		return Succeeded, time.Time{}
	case failed:
		return Failed, time.Time{}
	case interrupted && !unproven:
		return Progressing, time.Time{}
	case !unproven && o.record.gaps.last.After(written): // dependents and removals could not proceed during the gap
		written = o.record.gaps.last
	}
	return assessDelivery(plan, o, written, late, now)
}

// assessDelivery applies the deadline that counts from the last write to a cluster, or from written if that is later. Late is true if an
// object has exceeded the hub's own deadline.
func assessDelivery(plan *Plan, o observation, written time.Time, late bool, now time.Time) (Phase, time.Time) {
	failed := false
	for _, work := range o.works {
		if isWrittenFor(work, plan.Revision, o.member.Variant) {
			failed = failed || work.Annotations[writtenAnnotation] == hasFailed
		} else if !late { // for earlier writes, the strategy's deadline counts only after the hub's own
			continue
		}
		if at, err := time.Parse(time.RFC3339, work.Annotations[writtenAnnotation]); err == nil && at.After(written) {
			written = at
		}
	}
	var deadline time.Time
	if limit := progressDeadline(plan.Strategy); limit > 0 && !written.IsZero() {
		deadline = written.Add(limit)
	}
	if failed || late && deadline.IsZero() || isDue(deadline, now) { // the hub's own deadline counts if the strategy has none
		return Failed, time.Time{}
	}
	return Progressing, deadline
}

// extendDeadlines lets objects that have exceeded the hub's own deadline progress until the strategy's deadline.
func extendDeadlines(statuses []ObjectStatus, deadline time.Time) {
	for i := range statuses {
		if feedback := &statuses[i].Reading; feedback.Reason == condition.ReasonProgressDeadlineExceeded {
			feedback.Reason, feedback.Deadline = condition.ReasonProgressing, deadline
		}
	}
}

// progressDeadline returns the strategy's deadline, or 0 if it has none.
func progressDeadline(strategy clusterv1alpha1.RolloutStrategy) time.Duration {
	limit, err := time.ParseDuration(configOf(strategy).ProgressDeadline)
	if err != nil {
		return 0 // "None" or empty; validation rejects other values
	}
	return limit
}

// isDue is false for the zero time.
func isDue(at, now time.Time) bool { return !at.IsZero() && !now.Before(at) }
