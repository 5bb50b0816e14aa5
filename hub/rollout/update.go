package rollout

import (
	"context"
	"slices"

	"wheelwright.dev/wheelwright/dispatch"
)

// UpdateProgress is Roll for the clusters that have changed or are due, and for those that the strategy admits as a result. The progress
// must come from the last Roll, and the plan must be the same. It returns false if the caller has to call Roll and Remove instead, as when
// something has to be removed from one of these clusters.
func (e *Engine) UpdateProgress(ctx context.Context, plan Plan, progress *Progress, changes []Change) (bool, error) {
	r, now := progress.rollout, e.options.Now()
	if r == nil || r.plan.Owner != plan.Owner || r.plan.Revision != plan.Revision || r.memory.revision != plan.Revision || isDue(r.deselectedDue, now) {
		return false, nil
	}
	p := &pass{rollout: r, works: Works{}, incremental: true}
	// If the last waiting cluster has been admitted, no success needs to be verified any more.
	p.readmit = r.decision != nil && (r.waiting == 0 || isDue(r.decision.soaked, now))
	for _, change := range changes {
		c := r.byName[change.Cluster]
		if c == nil || change.Work == "" && c.dependsOnFleet() {
			return false, nil
		}
		if err := p.include(ctx, c); err != nil {
			return true, err
		}
	}
	for i := 0; isDue(r.due, now) && i < len(r.members); i++ {
		if c := r.members[i]; isDue(c.due, now) {
			if err := p.include(ctx, c); err != nil {
				return true, err
			}
		}
	}
	if slices.ContainsFunc(p.clusters, p.needsRoll) {
		return false, nil
	}
	p.classify()
	err := p.execute(ctx)
	*progress = r.progress
	if err != nil {
		return true, err
	}
	if slices.ContainsFunc(p.clusters, func(c *clusterState) bool { return c.actions.has(actionRemove) }) {
		return false, nil
	}
	return true, e.prepareHandover(ctx, p.works, r.progress.Wanted)
}

// dependsOnFleet reports whether the cluster's result depends on the ManagedCluster that Roll read.
func (c *clusterState) dependsOnFleet() bool {
	return c.state != stateStarted || len(c.statuses) == 0 ||
		slices.ContainsFunc(c.statuses, func(s ObjectStatus) bool { return s.Reading.Reason == dispatch.ReasonAgentOutdated })
}

// needsRoll reports whether a cluster has obsolete works, has had some, or stops being started.
func (p *pass) needsRoll(c *clusterState) bool {
	next := classify(&p.plan, p.observe(c))
	return (c.actions | actionsFor(next, c.desired, p.works[c.name])).has(actionRemove) || c.state == stateStarted && next != stateStarted
}

// include adds a member to an incremental pass, and reads its works.
func (p *pass) include(ctx context.Context, c *clusterState) error {
	if _, included := p.works[c.name]; included || !p.incremental {
		return nil
	}
	works, err := p.worksOn(ctx, p.plan.Owner, c.name)
	if err != nil {
		return err
	}
	p.clusters, p.works[c.name] = append(p.clusters, c), works
	return nil
}

// clusterLister is a Dispatcher that can list the works of an owner on one cluster.
type clusterLister interface {
	OwnedOn(ctx context.Context, owner dispatch.Owner, cluster string) ([]dispatch.Work, error)
}

func (e *Engine) worksOn(ctx context.Context, owner dispatch.Owner, cluster string) ([]dispatch.Work, error) {
	if lister, ok := e.dispatcher.(clusterLister); ok {
		return lister.OwnedOn(ctx, owner, cluster)
	}
	works, err := e.Works(ctx, owner)
	return works[cluster], err
}
