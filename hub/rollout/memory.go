package rollout

import (
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
)

// memory is what the engine knows about the rollout of a revision that works do not show. It is lost in a restart.
type memory struct {
	revision string
	records  map[string]*record
	// joined are the waiting clusters that had nothing when they began to wait, whatever the revision. If others lack a part of the stable
	// revision, it was removed on purpose. After a restart it is nil, and the annotations of works are used instead.
	joined sets.Set[string]
	// removal is the success of all selected clusters, which lets others be emptied.
	removal success
	// asking has, for each dependent, since when it lacks nothing but its cluster's answer.
	asking sync.Map
}

// record is the memory of one cluster.
type record struct {
	variant string
	// started: the cluster was given the revision, which the cache of works may not show yet.
	started bool
	// superseded: the cluster was given another variant of the revision, and not this one yet.
	superseded bool
	// failed: the cluster had failed when it was last available.
	failed bool
	// success is nil unless the cluster was healthy or recovering when the strategy was last evaluated.
	success *success
	gaps    gaps
}

// memoryOf returns the memory of a plan's revision.
func (e *Engine) memoryOf(plan *Plan) *memory {
	m := e.memories.Of(plan.Owner.UID)
	if m.records == nil || m.revision != plan.Revision {
		*m = memory{revision: plan.Revision, records: map[string]*record{}, joined: m.joined}
	}
	if plan.Paused { // answers expire during a pause
		m.asking.Clear()
		for _, one := range m.records {
			if one.success != nil {
				one.success.asking = time.Time{}
			}
		}
	}
	return m
}

// recordOf returns the record of a member, which is reset when its variant changes.
func (m *memory) recordOf(member *Member) *record {
	known := m.records[member.Cluster]
	if known == nil {
		known = &record{variant: member.Variant}
		m.records[member.Cluster] = known
	}
	if member.Blocked == nil && known.variant != member.Variant {
		*known = record{variant: member.Variant, superseded: known.started || known.superseded}
	}
	return known
}

// forgetOthers makes clusters that are not selected start again if they return. Only their failures are kept.
func (m *memory) forgetOthers(selected map[string]*clusterState) {
	for name, one := range m.records {
		switch {
		case selected[name] != nil:
		case one.failed:
			one.started, one.success, one.gaps = false, nil, gaps{}
		default:
			delete(m.records, name)
		}
	}
}

// recall finds out after a restart which clusters have the revision with another ServiceAccount than it has now, and which of these have
// failed. Content that another version of the hub has built is not recalled, so it is rolled out again.
func (p *pass) recall(ctx context.Context) error {
	if p.plan.Paused || isAllAtOnce(p.plan.Strategy) || p.plan.Former == nil {
		return nil
	}
	for _, c := range p.members {
		differs := func(work dispatch.Work) bool {
			return isWrittenFor(work, p.plan.Revision, c.member.Variant) && c.desired.contents[work.Name] != nil && !c.desired.matches(work)
		}
		if c.record.started || c.record.superseded || !slices.ContainsFunc(p.works[c.name], differs) {
			continue
		}
		standings, err := p.readExisting(ctx, c)
		if err != nil {
			return err
		}
		if len(standings) > 0 {
			phase, _ := assess(&p.plan, p.observe(c), standings, p.options.Now())
			c.record.started, c.record.failed = true, c.record.failed || phase == Failed
		}
	}
	return nil
}

// readExisting returns the standings of what a cluster has, or nothing if some of it is of no stored revision.
func (p *pass) readExisting(ctx context.Context, c *clusterState) ([]Standing, error) {
	former, err := p.formerOf(ctx, c)
	if err != nil {
		return nil, err
	}
	var standings []Standing
	for _, work := range p.works[c.name] {
		has, known := former.Contents[keyOfWork(work)]
		if !known {
			return nil, nil
		}
		history := p.history.on(c.name)
		reading, err := p.dispatcher.Read(ctx, dispatch.Delivery{Cluster: c.name, Owner: p.plan.Owner, Content: has.of, History: history.of(work.Name, p.gapDeadline)})
		if err != nil {
			return nil, err
		}
		standings = append(standings, Standing{Object: has.by.Name, Cluster: c.name, Reading: reading, WasHealthy: history.note(work.Name, reading)})
	}
	return standings, nil
}
