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
	standings, err := p.deliverWithHistory(ctx, targets)
	now := p.options.Now()
	for i, c := range clusters {
		copy(c.standings, standings[i])
		c.record.pauseSoak(now)
		phase, deadline := assess(&p.plan, p.observe(c), c.standings, now)
		if len(c.standings) == 0 && !c.available { // no reading says so
			phase = Offline
		}
		if phase == Progressing {
			extend(c.standings, deadline)
		}
		p.setPhase(c, phase)
		p.noteGap(c, phase)
		p.progress.Wanted[c.name], c.deadline, c.due = c.desired.names, deadline, Earlier(deadline, nextDue(c.standings))
		if c.record.started = phase != Offline; c.record.started {
			c.record.failed, c.record.superseded = phase == Failed, false
		}
	}
	return err
}

func (p *pass) deliverWithHistory(ctx context.Context, targets []Target) ([][]Standing, error) {
	for i := range targets {
		targets[i].history, targets[i].gapDeadline = p.history.on(targets[i].Cluster), p.gapDeadline
		targets[i].prerequisites = p.plan.prerequisitesFor(targets[i], p.works[targets[i].Cluster])
	}
	return p.deliverAll(ctx, p.plan.Owner, targets, p.works)
}

// resign executes actionResign and actionDeliverStable, and then actionWait, which reports their results.
func (p *pass) resign(ctx context.Context) error {
	var clusters []*clusterState
	var targets []Target
	var failure error
	protected := false
	for _, c := range p.clusters {
		works := c.keptWorks(p.works[c.name])
		if len(works) == 0 && !c.actions.has(actionDeliverStable) || p.plan.Former == nil {
			continue
		}
		former, err := p.formerOf(ctx, c)
		if err != nil {
			if !errors.Is(failure, err) {
				failure = errors.Join(failure, err)
			}
			continue
		}
		protected = protected || former.Protected != nil
		if target := former.forAgent(c.canProtect).target(c, works, p.plan.Revision); len(target.Objects) > 0 {
			clusters, targets = append(clusters, c), append(targets, target)
		}
	}
	standings, err := p.deliverWithHistory(ctx, targets)
	kept := make(map[*clusterState]map[[2]string]Standing, len(clusters))
	if protected && p.progress.Unprotected == nil {
		p.progress.Unprotected = sets.New[string]()
	}
	for i, c := range clusters {
		if p.progress.Unprotected.Delete(c.name); protected && !isProtected(c.canProtect, standings[i]) {
			p.progress.Unprotected.Insert(c.name)
		}
		c.due, kept[c] = Earlier(c.due, nextRetry(standings[i])), make(map[[2]string]Standing, len(standings[i]))
		for n, object := range targets[i].Objects {
			kept[c][keyOfContent(object.Content)] = standings[i][n]
		}
	}
	for _, c := range p.clusters {
		if c.actions.has(actionWait) {
			p.wait(c, kept[c])
		}
	}
	return errors.Join(failure, err)
}

// keptWorks returns the works that the plan does not replace now. On a started cluster, those are the obsolete ones, and those whose next
// content waits for its dependencies or for a newer agent.
func (c *clusterState) keptWorks(works []dispatch.Work) []dispatch.Work {
	if c.actions.has(actionDeliverStable) {
		return works
	}
	var kept []dispatch.Work
	withheld := sets.New[string]()
	for _, standing := range c.standings {
		if reason := standing.Reading.Reason; reason == condition.ReasonWaitingForDependency || reason == dispatch.ReasonAgentOutdated || standing.awaitsPrerequisite {
			withheld.Insert(standing.Object)
		}
	}
	for _, work := range works {
		if object := c.desired.names[work.Name]; !work.Deleting && (!c.actions.has(actionDeliver) || object == "" || withheld.Has(object)) {
			kept = append(kept, work)
		}
	}
	return kept
}

// formerOf returns the earlier revisions as a cluster has them.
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

// target is what a cluster keeps of its works. One that has joined gets the whole stable revision, unless it has something else.
func (f Former) target(c *clusterState, works []dispatch.Work, revision string) Target {
	if c.actions.has(actionDeliverStable) && len(f.Objects) > 0 {
		stable := newDesired(f.Objects)
		if !slices.ContainsFunc(works, func(work dispatch.Work) bool { return !stable.matches(work) }) {
			return Target{Cluster: c.name, Objects: f.Objects, Revision: f.Stable, variant: f.Variant, waitsFor: revision}
		}
	}
	has := make([]Object, 0, len(works))
	for _, work := range works {
		if kept, known := f.Contents[keyOfWork(work)]; known && !work.Deleting {
			kept.by.DependsOn = nil // it is there already
			has = append(has, kept.by)
		}
	}
	return Target{Cluster: c.name, Objects: has, held: true}
}

// wait executes actionWait. Kept has the standings of the cluster's works by their contents: objects that the revision does not change
// have their real standing.
func (p *pass) wait(c *clusterState, kept map[[2]string]Standing) {
	why := Problem{condition.ReasonWaitingForRollout, "not changed until it is its turn in the rollout"}
	switch {
	case c.state == stateBlocked:
		why = *c.member.Blocked
	case p.plan.Paused:
		why.Message = "not changed while the rollout is paused"
	case !c.available:
		why.Message = "not changed until the cluster is available"
	}
	for i, object := range c.desired.objects {
		c.standings[i] = Standing{
			Object: object.Name, Cluster: c.name, Reading: waiting(dispatch.Reading{}, why.Reason, why.Message), Blocked: c.state == stateBlocked,
		}
		if c.state == stateBlocked {
			continue
		}
		if standing, unchanged := kept[keyOfContent(object.Content)]; unchanged {
			c.standings[i] = standing
		}
	}
	c.due = Earlier(c.due, nextDue(c.standings))
	wanted := make(map[string]string, len(p.works[c.name]))
	for _, work := range p.works[c.name] {
		wanted[work.Name] = work.Name
	}
	p.progress.Wanted[c.name] = wanted
}
