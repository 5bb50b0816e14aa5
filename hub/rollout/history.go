package rollout

import (
	"maps"
	"slices"
	"time"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/shared/condition"
)

// history records the revisions of an owner's works that have been healthy, by cluster. It outlives the owner's revisions, which leave some
// works unchanged. After a restart it is restored from the owner's status, so it costs no writes of its own.
type history struct {
	restored bool
	clusters map[string]clusterHistory
}

// clusterHistory is keyed by work name. A nil map records nothing.
type clusterHistory map[string]healthyRevision

type healthyRevision struct {
	revision string
	// lostAt is zero unless the revision was unhealthy when its health was last known.
	lostAt time.Time
}

// LastStatus is the object health stored in an owner's status.
type LastStatus struct {
	// Revision is the Plan.Revision that the status is about.
	Revision string
	// Unhealthy lists the objects that are not healthy. Only Object, Cluster, WasHealthy, and the feedback's reason and
	// revision are used.
	Unhealthy []ObjectStatus
	// OthersWereHealthy must be false if Unhealthy may lack a failure, which would otherwise be forgotten.
	OthersWereHealthy bool
}

// forCluster returns the history of a cluster. It is not safe for concurrent use, but the results for different
// clusters are independent.
func (h *history) forCluster(cluster string) clusterHistory {
	if h.clusters == nil {
		h.clusters = map[string]clusterHistory{}
	}
	if h.clusters[cluster] == nil {
		h.clusters[cluster] = clusterHistory{}
	}
	return h.clusters[cluster]
}

// forWork returns the history of a work. deadline is the strategy's progress deadline, or 0.
func (h clusterHistory) forWork(work string, deadline time.Duration) dispatch.History {
	return dispatch.History{Revision: h[work].revision, LostAt: h[work].lostAt, ProgressDeadline: deadline}
}

// record stores feedback, and reports whether its revision was healthy but no longer is.
func (h clusterHistory) record(work string, feedback dispatch.Feedback) bool {
	switch known := h[work]; {
	case h == nil || feedback.Revision == "":
		return false
	case feedback.State == dispatch.Healthy:
		h[work] = healthyRevision{revision: feedback.Revision}
		return false
	case known.revision != feedback.Revision:
		return false
	case feedback.State == dispatch.Unhealthy:
		h[work] = healthyRevision{feedback.Revision, feedback.Since}
	}
	return true
}

// restore fills the history once, after a restart. A gap that had not failed gets its whole deadline again: the revision may have recovered
// and degraded again while the hub was down.
func (h *history) restore(plan *Plan, members []*clusterState, works Works) {
	if h.restored {
		return
	}
	h.restored = true
	last := plan.LastStatus
	unhealthy := make(map[[2]string]ObjectStatus, len(last.Unhealthy))
	for _, status := range last.Unhealthy {
		unhealthy[[2]string{status.Cluster, status.Object}] = status
	}
	for _, c := range members {
		for _, work := range works[c.name] {
			object, known := c.desired.names[work.Name], healthyRevision{revision: work.Annotations[dispatch.RevisionAnnotation]}
			isNewer := last.Revision != plan.Revision && work.Annotations[revisionAnnotation] == plan.Revision
			wasHealthy := last.OthersWereHealthy && !isNewer
			if status, listed := unhealthy[[2]string{c.name, object}]; listed {
				wasHealthy = status.WasHealthy && status.Reading.Revision == known.revision
				if status.Reading.Reason == condition.ReasonProgressDeadlineExceeded {
					known.lostAt = time.Unix(0, 0)
				}
			}
			if _, isKnown := h.forCluster(c.name)[work.Name]; object != "" && wasHealthy && !isKnown {
				h.forCluster(c.name)[work.Name] = known
			}
		}
	}
}

// prune forgets the works that are gone.
func (h *history) prune(works Works) {
	for cluster, known := range h.clusters {
		switch clusterWorks := works[cluster]; {
		case len(clusterWorks) == 0:
			delete(h.clusters, cluster)
		case len(known) > len(clusterWorks):
			maps.DeleteFunc(known, func(name string, _ healthyRevision) bool {
				return !slices.ContainsFunc(clusterWorks, func(work dispatch.Work) bool { return work.Name == name })
			})
		}
	}
}
