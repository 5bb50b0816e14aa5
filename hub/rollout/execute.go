package rollout

import (
	"context"
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/shared/condition"
)

// deliver executes actionDeliver, and sets the phases of those clusters.
func (p *pass) deliver(ctx context.Context, clusters []*clusterState) error {
	clusters = slices.DeleteFunc(slices.Clone(clusters), func(c *clusterState) bool { return !c.actions.has(actionDeliver) })
	targets := make([]Target, len(clusters))
	for i, c := range clusters {
		targets[i] = Target{Cluster: c.name, Objects: c.desired.objects, Revision: p.plan.Revision, variant: c.member.Variant, failed: c.record.failed}
	}
	statuses, err := p.deliverWithHistory(ctx, targets)
	now := p.options.Now()
	for i, c := range clusters {
		copy(c.statuses, statuses[i])
		c.record.pauseSoak(now)
		phase, deadline := assess(&p.plan, p.observe(c), c.statuses, now)
		if len(c.statuses) == 0 && !c.available { // there is no feedback to report it
			phase = Offline
		}
		if phase == Progressing {
			extendDeadlines(c.statuses, deadline)
		}
		p.setPhase(c, phase)
		p.recordGap(c, phase)
		p.progress.Wanted[c.name], c.deadline, c.due = c.desired.names, deadline, Earlier(deadline, nextDue(c.statuses))
		if c.record.started = phase != Offline; c.record.started {
			c.record.failed, c.record.superseded = phase == Failed, false
		}
	}
	return err
}

func (p *pass) deliverWithHistory(ctx context.Context, targets []Target) ([][]ObjectStatus, error) {
	for i := range targets {
		targets[i].history, targets[i].gapDeadline = p.history.forCluster(targets[i].Cluster), p.gapDeadline
		targets[i].prerequisites = p.plan.prerequisitesFor(targets[i], p.works[targets[i].Cluster])
	}
	return p.deliverAll(ctx, p.plan.Owner, targets, p.works)
}

// resign executes actionResign and actionDeliverStable, and then actionWait, which reports their results.
func (p *pass) resign(ctx context.Context) error {
	var clusters []*clusterState
	var targets []Target
	var errs error
	protected := false
	for _, c := range p.clusters {
		works := c.keptWorks(p.works[c.name])
		if len(works) == 0 && !c.actions.has(actionDeliverStable) || p.plan.Former == nil {
			continue
		}
		former, err := p.formerOf(ctx, c)
		if err != nil {
			if !errors.Is(errs, err) {
				errs = errors.Join(errs, err)
			}
			continue
		}
		protected = protected || former.Protected != nil
		if target := former.forAgent(c.canProtect).target(c, works, p.plan.Revision); len(target.Objects) > 0 {
			clusters, targets = append(clusters, c), append(targets, target)
		}
	}
	statuses, err := p.deliverWithHistory(ctx, targets)
	kept := make(map[*clusterState]map[[2]string]ObjectStatus, len(clusters))
	if protected && p.progress.Unprotected == nil {
		p.progress.Unprotected = sets.New[string]()
	}
	for i, c := range clusters {
		if p.progress.Unprotected.Delete(c.name); protected && !isProtected(c.canProtect, statuses[i]) {
			p.progress.Unprotected.Insert(c.name)
		}
		c.due, kept[c] = Earlier(c.due, nextRetry(statuses[i])), make(map[[2]string]ObjectStatus, len(statuses[i]))
		for n, object := range targets[i].Objects {
			kept[c][keyOfContent(object.Content)] = statuses[i][n]
		}
	}
	for _, c := range p.clusters {
		if c.actions.has(actionWait) {
			p.wait(c, kept[c])
		}
	}
	return errors.Join(errs, err)
}

// keptWorks returns the works that the plan does not replace now. On a started cluster, those are the obsolete ones, and those whose next
// content waits for its dependencies or for a newer agent.
func (c *clusterState) keptWorks(works []dispatch.Work) []dispatch.Work {
	if c.actions.has(actionDeliverStable) {
		return works
	}
	var kept []dispatch.Work
	withheld := sets.New[string]()
	for _, status := range c.statuses {
		if reason := status.Reading.Reason; reason == condition.ReasonWaitingForDependency || reason == dispatch.ReasonAgentOutdated || status.awaitsPrerequisite {
			withheld.Insert(status.Object)
		}
	}
	for _, work := range works {
		if object := c.desired.names[work.Name]; !work.Deleting && (!c.actions.has(actionDeliver) || object == "" || withheld.Has(object)) {
			kept = append(kept, work)
		}
	}
	return kept
}

// formerOf returns the earlier revisions as resolved for a cluster.
func (p *pass) formerOf(ctx context.Context, c *clusterState) (Former, error) {
	if p.former == nil && p.formerErr == nil {
		var former Former
		if former, p.formerErr = p.plan.Former(ctx); p.formerErr == nil {
			p.former = &former
		}
	}
	switch {
	case p.former == nil:
		return Former{}, p.formerErr
	case p.former.For != nil:
		return p.former.For(ctx, c.name, p.works[c.name])
	}
	return *p.former, nil
}

// target returns the objects that a cluster keeps. A newly joined cluster gets the whole stable revision, unless it has
// other content.
func (f Former) target(c *clusterState, works []dispatch.Work, revision string) Target {
	if c.actions.has(actionDeliverStable) && len(f.Objects) > 0 {
		stable := newDesired(f.Objects)
		if !slices.ContainsFunc(works, func(work dispatch.Work) bool { return !stable.matches(work) }) {
			return Target{Cluster: c.name, Objects: f.Objects, Revision: f.Stable, variant: f.Variant, waitsFor: revision}
		}
	}
	objects := make([]Object, 0, len(works))
	for _, work := range works {
		if kept, known := f.Contents[keyOfWork(work)]; known && !work.Deleting {
			kept.object.DependsOn = nil // already delivered
			objects = append(objects, kept.object)
		}
	}
	return Target{Cluster: c.name, Objects: objects, held: true}
}

// wait executes actionWait. kept holds the statuses of the cluster's works by content, so that objects that the
// revision does not change report their actual status.
func (p *pass) wait(c *clusterState, kept map[[2]string]ObjectStatus) {
	problem := Problem{condition.ReasonWaitingForRollout, "not changed until its turn in the rollout"}
	switch {
	case c.state == stateBlocked:
		problem = *c.member.Blocked
	case p.plan.Paused:
		problem.Message = "not changed while the rollout is paused"
	case !c.available:
		problem.Message = "not changed until the cluster is available"
	}
	for i, object := range c.desired.objects {
		c.statuses[i] = ObjectStatus{
			Object: object.Name, Cluster: c.name, Reading: waiting(dispatch.Feedback{}, problem.Reason, problem.Message), Blocked: c.state == stateBlocked,
		}
		if c.state == stateBlocked {
			continue
		}
		if status, unchanged := kept[keyOfContent(object.Content)]; unchanged {
			c.statuses[i] = status
		}
	}
	c.due = Earlier(c.due, nextDue(c.statuses))
	wanted := make(map[string]string, len(p.works[c.name]))
	for _, work := range p.works[c.name] {
		wanted[work.Name] = work.Name
	}
	p.progress.Wanted[c.name] = wanted
}
