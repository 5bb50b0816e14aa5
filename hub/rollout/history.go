package rollout

import (
	"maps"
	"slices"
	"time"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/shared/condition"
)

// history has the revisions of an owner's works that have been healthy, by cluster. It outlives the owner's revisions, which leave some
// works unchanged. After a restart it is restored from the owner's status, so it costs no writes of its own.
type history struct {
	restored bool
	clusters map[string]clusterHistory
}

// clusterHistory is keyed by the names of works. If it is nil, nothing is remembered.
type clusterHistory map[string]healthyRevision

type healthyRevision struct {
	revision string
	// lostAt is zero unless the revision was unhealthy when its health was last known.
	lostAt time.Time
}

// LastStatus is what the status of an owner says about the health of its objects.
type LastStatus struct {
	// Revision is the Plan.Revision that the status is about.
	Revision string
	// Unhealthy has standings that are not healthy. Only Object, Cluster, WasHealthy, and the reading's reason and revision are used.
	Unhealthy []Standing
	// OthersWereHealthy must be false if Unhealthy may lack a failure, which would otherwise be forgotten.
	OthersWereHealthy bool
}

// on returns the history of a cluster. It must not be called concurrently, but the results for different clusters may be used so.
func (h *history) on(cluster string) clusterHistory {
	if h.clusters == nil {
		h.clusters = map[string]clusterHistory{}
	}
	if h.clusters[cluster] == nil {
		h.clusters[cluster] = clusterHistory{}
	}
	return h.clusters[cluster]
}

// of returns the history of a work. The deadline is that of the strategy, or 0.
func (h clusterHistory) of(work string, deadline time.Duration) dispatch.History {
	return dispatch.History{Revision: h[work].revision, LostAt: h[work].lostAt, ProgressDeadline: deadline}
}

// note records a reading, and reports whether its revision has been healthy and is not now.
func (h clusterHistory) note(work string, reading dispatch.Reading) bool {
	switch known := h[work]; {
	case h == nil || reading.Revision == "":
		return false
	case reading.State == dispatch.Healthy:
		h[work] = healthyRevision{revision: reading.Revision}
		return false
	case known.revision != reading.Revision:
		return false
	case reading.State == dispatch.Unhealthy:
		h[work] = healthyRevision{reading.Revision, reading.Since}
	}
	return true
}

// restore fills the history once, after a restart. A gap that had not failed gets its whole deadline again: the revision may have recovered
// and lost its health anew while the hub was down.
func (h *history) restore(plan *Plan, members []*clusterState, works Works) {
	if h.restored {
		return
	}
	h.restored = true
	last := plan.LastStatus
	unhealthy := make(map[[2]string]Standing, len(last.Unhealthy))
	for _, standing := range last.Unhealthy {
		unhealthy[[2]string{standing.Cluster, standing.Object}] = standing
	}
	for _, c := range members {
		for _, work := range works[c.name] {
			object, known := c.desired.names[work.Name], healthyRevision{revision: work.Annotations[dispatch.RevisionAnnotation]}
			isNewer := last.Revision != plan.Revision && work.Annotations[revisionAnnotation] == plan.Revision
			wasHealthy := last.OthersWereHealthy && !isNewer
			if standing, listed := unhealthy[[2]string{c.name, object}]; listed {
				wasHealthy = standing.WasHealthy && standing.Reading.Revision == known.revision
				if standing.Reading.Reason == condition.ReasonProgressDeadlineExceeded {
					known.lostAt = time.Unix(0, 0)
				}
			}
			if _, isKnown := h.on(c.name)[work.Name]; object != "" && wasHealthy && !isKnown {
				h.on(c.name)[work.Name] = known
			}
		}
	}
}

// prune forgets the works that are gone.
func (h *history) prune(works Works) {
	for cluster, known := range h.clusters {
		switch there := works[cluster]; {
		case len(there) == 0:
			delete(h.clusters, cluster)
		case len(known) > len(there):
			maps.DeleteFunc(known, func(name string, _ healthyRevision) bool {
				return !slices.ContainsFunc(there, func(work dispatch.Work) bool { return work.Name == name })
			})
		}
	}
}
