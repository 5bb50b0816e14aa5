package rollout

import (
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/shared/condition"
)

// phase is how far a cluster is that has begun, by the standings of all its objects, and when it will have taken too long; zero where that
// does not matter.
func (r *roll) phase(standings []Standing, now time.Time) (Phase, time.Time) {
	cluster := standings[0].Cluster
	healthy, failed, late, written := 0, false, false, time.Time{}
	for _, standing := range standings {
		if standing.Written || standing.Reading.Reason == dispatch.ReasonStaleCache {
			written = now // the annotations of its works are older
		}
		switch standing.Reading.Reason {
		case condition.ReasonHealthy:
			healthy++
		case dispatch.ReasonClusterGone, dispatch.ReasonClusterUnavailable, dispatch.ReasonAddonNotEnabled, dispatch.ReasonAddonUnavailable,
			dispatch.ReasonAgentOutdated:
			return Offline, time.Time{}
		case condition.ReasonApplyFailed, dispatch.ReasonFeedbackFailed, dispatch.ReasonFeedbackType, condition.ReasonClaimed:
			failed = true
		case condition.ReasonProgressDeadlineExceeded:
			late, failed = true, failed || standing.Written // if written again, it has failed before
		case dispatch.ReasonStaleCache:
			failed = failed || r.known.failed.Has(cluster)
		}
	}
	due, limit := time.Time{}, progressDeadline(r.Strategy)
	for _, work := range r.works[cluster] {
		if r.found.Wanted[cluster][work.Name] == "" {
			healthy = 0 // something has to go before it is done
		}
		if work.Annotations[revisionAnnotation] == r.Revision {
			failed = failed || work.Annotations[writtenAnnotation] == hasFailed
		} else if !late { // for earlier writes, the time of the strategy counts only when the hub's own is over
			continue
		}
		if at, err := time.Parse(time.RFC3339, work.Annotations[writtenAnnotation]); err == nil && at.After(written) {
			written = at
		}
	}
	if limit > 0 && !written.IsZero() {
		due = written.Add(limit)
	}
	switch {
	case healthy == len(standings):
		return Succeeded, time.Time{}
	case failed, late && due.IsZero(), !due.IsZero() && !now.Before(due): // the hub's own deadline counts where the strategy has none
		return Failed, time.Time{}
	}
	return Progressing, due
}

// extend lets objects that are late by the hub's own deadline progress until that of the strategy.
func extend(standings []Standing, deadline time.Time) {
	for i := range standings {
		if reading := &standings[i].Reading; reading.Reason == condition.ReasonProgressDeadlineExceeded {
			reading.Reason, reading.Deadline = condition.ReasonProgressing, deadline
		}
	}
}

// progressDeadline of a strategy; 0 where it has none.
func progressDeadline(strategy clusterv1alpha1.RolloutStrategy) time.Duration {
	limit, err := time.ParseDuration(configOf(strategy).ProgressDeadline)
	if err != nil {
		return 0 // "None", or nothing; all else was refused before
	}
	return limit
}

// proof is what is known of the rollout of a revision that works do not tell.
type proof struct {
	revision string
	// begun are the clusters that were given the revision: the cache of works may not have heard of that yet.
	begun sets.Set[string]
	// failed are the clusters that had failed with it when they were last heard of.
	failed sets.Set[string]
	// joined are the clusters that had nothing when they began to wait, and wait still, whatever the revision. What others lack of the stable
	// revision has been taken away from them. After a restart it is nil, and annotations of works tell.
	joined sets.Set[string]
	// successes are those of the clusters that are healthy with it.
	successes map[string]*success
	// removal is the success of all selected clusters, which lets others be emptied.
	removal success
	// asking has, for each dependent, since when it lacks nothing but its cluster's answer.
	asking sync.Map
}

func (e *Engine) proofOf(plan Plan) *proof {
	known := e.proofs.Of(plan.Owner.UID)
	if known.begun == nil || known.revision != plan.Revision {
		*known = proof{revision: plan.Revision, begun: sets.New[string](), failed: sets.New[string](), joined: known.joined}
	}
	if plan.Paused { // answers are not kept for as long as a pause lasts
		known.asking.Clear()
		for _, one := range known.successes {
			one.asking = time.Time{}
		}
	}
	return known
}

// recall finds out after a restart which clusters have the revision with another account than it has now, and which of these have failed
// with it. What another version of the hub has built is not recalled: there, the revision is rolled out again.
func (r *roll) recall(ctx context.Context) error {
	var former Former
	for _, member := range r.found.Members {
		cluster, to := member.Cluster, r.wanted(member)
		isOther := func(work dispatch.Work) bool {
			content := to.contents[work.Name]
			return work.Annotations[revisionAnnotation] == r.Revision && content != nil && !content.Is(work.Annotations[dispatch.ContentHashAnnotation])
		}
		if r.known.begun.Has(cluster) || !slices.ContainsFunc(r.works[cluster], isOther) {
			continue
		}
		var err error
		if former.Contents == nil {
			if former, err = r.Former(ctx); err != nil {
				return err
			}
		}
		standings, err := r.present(ctx, cluster, former.Contents)
		if err != nil {
			return err
		}
		if len(standings) == 0 {
			continue
		}
		r.known.begun.Insert(cluster)
		r.found.Wanted[cluster] = to.names
		if phase, _ := r.phase(standings, r.options.Now()); phase == Failed {
			r.known.failed.Insert(cluster)
		}
	}
	return nil
}

// present is how that stands which a cluster has, or nothing where some of it is not known.
func (r *roll) present(ctx context.Context, cluster string, contents Contents) ([]Standing, error) {
	standings := make([]Standing, 0, len(r.works[cluster]))
	for _, work := range r.works[cluster] {
		has, known := contents[[2]string{work.Name, work.Annotations[dispatch.ContentHashAnnotation]}]
		if !known {
			return nil, nil
		}
		reading, err := r.dispatcher.Read(ctx, dispatch.Delivery{Cluster: cluster, Owner: r.Owner, Content: has.of})
		if err != nil {
			return nil, err
		}
		standings = append(standings, Standing{Object: has.by.Name, Cluster: cluster, Reading: reading})
	}
	return standings, nil
}
