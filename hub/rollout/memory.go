package rollout

import (
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
)

// memory holds the rollout state of a revision that cannot be derived from works. It is lost on restart.
type memory struct {
	revision string
	records  map[string]*record
	// joined holds the waiting clusters that were empty when they began to wait, across revisions. If any other cluster
	// lacks part of the stable revision, it was removed on purpose. After a restart joined is nil, and work annotations
	// are used instead.
	joined sets.Set[string]
	// removal tracks the verification of the selected clusters, which allows emptying others.
	removal success
	// queriedAt maps each dependent to the time since which it has waited only for its cluster's answer.
	queriedAt sync.Map
}

// record is the in-memory state of one cluster.
type record struct {
	variant string
	// started is set once the revision was delivered, which the work cache may not show yet.
	started bool
	// superseded is set if the cluster received another variant of the revision, but not this one yet.
	superseded bool
	// failed is set if the cluster had failed when it was last available.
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
		m.queriedAt.Clear()
		for _, rec := range m.records {
			if rec.success != nil {
				rec.success.queriedAt = time.Time{}
			}
		}
	}
	return m
}

// recordOf returns the record of a member, which is reset when its variant changes.
func (m *memory) recordOf(member *Member) *record {
	rec := m.records[member.Cluster]
	if rec == nil {
		rec = &record{variant: member.Variant}
		m.records[member.Cluster] = rec
	}
	if member.Blocked == nil && rec.variant != member.Variant {
		*rec = record{variant: member.Variant, superseded: rec.started || rec.superseded}
	}
	return rec
}

// forgetDeselected resets deselected clusters, so that they start over if they return. Only their failures are kept.
func (m *memory) forgetDeselected(selected map[string]*clusterState) {
	for name, rec := range m.records {
		switch {
		case selected[name] != nil:
		case rec.failed:
			rec.started, rec.success, rec.gaps = false, nil, gaps{}
		default:
			delete(m.records, name)
		}
	}
}

// restoreRecords finds, after a restart, the clusters that have the revision with an outdated ServiceAccount, and which
// of them have failed. Content built by another hub version is not recognized, so it is rolled out again.
func (p *pass) restoreRecords(ctx context.Context) error {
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
		statuses, err := p.readExisting(ctx, c)
		if err != nil {
			return err
		}
		if len(statuses) > 0 {
			phase, _ := assess(&p.plan, p.observe(c), statuses, p.options.Now())
			c.record.started, c.record.failed = true, c.record.failed || phase == Failed
		}
	}
	return nil
}

// readExisting returns the statuses of a cluster's works, or nil if any of them belongs to no stored revision.
func (p *pass) readExisting(ctx context.Context, c *clusterState) ([]ObjectStatus, error) {
	former, err := p.formerOf(ctx, c)
	if err != nil {
		return nil, err
	}
	var statuses []ObjectStatus
	for _, work := range p.works[c.name] {
		stored, known := former.Contents[keyOfWork(work)]
		if !known {
			return nil, nil
		}
		history := p.history.forCluster(c.name)
		feedback, err := p.dispatcher.Read(ctx, dispatch.Delivery{Cluster: c.name, Owner: p.plan.Owner, Content: stored.original, History: history.forWork(work.Name, p.gapDeadline)})
		if err != nil {
			return nil, err
		}
		statuses = append(statuses, ObjectStatus{Object: stored.object.Name, Cluster: c.name, Reading: feedback, WasHealthy: history.record(work.Name, feedback)})
	}
	return statuses, nil
}
