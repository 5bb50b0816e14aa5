package rollout

import (
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
)

// rollout is the state of a plan on all of its clusters. Roll builds it, and UpdateProgress changes single clusters.
type rollout struct {
	*Engine
	// plan has Members and Fleet cleared. clusterState keeps the parts that are needed.
	plan     Plan
	memory   *memory
	history  *history
	schedule schedule
	progress Progress
	// gapDeadline is the strategy's progressDeadline, or 0.
	gapDeadline time.Duration
	// members are in the order of progress.Members.
	members []*clusterState
	byName  map[string]*clusterState
	// waiting counts the members that wait for the strategy.
	waiting int
	// decision is the result of the last admission. It is nil if no member was waiting then.
	decision *decision
	// deadline and due are the minimums over all members. deselectedDue is the minimum due time of the other clusters.
	deadline, due, deselectedDue time.Time
	// former caches the result of plan.Former.
	former *Former
}

// clusterState is one cluster of a rollout.
type clusterState struct {
	name string
	// member, index, record and statuses are unset for a deselected cluster. member and statuses point into the
	// progress.
	member   *Member
	index    int
	record   *record
	statuses []ObjectStatus
	desired  desired
	// available and canProtect are from the ManagedCluster, at the time of Roll.
	available, canProtect bool

	state   state
	actions actions
	// observed is the phase derived from statuses. The member's phase stays Progressing until a success is verified.
	// reported is the member's phase at the end of the last pass.
	observed, reported Phase
	// queried is set if a heartbeat was sent to confirm success, and the cluster has not changed since. answered is the
	// result.
	queried, answered bool
	// deadline is the strategy's progress deadline. due is when the statuses can change without an event.
	deadline, due time.Time
}

func (c *clusterState) isWaiting() bool { return c.state == statePending || c.state == stateJoined }

// pass reconciles some clusters of a rollout.
type pass struct {
	*rollout
	// clusters lists the clusters to reconcile. Admission appends to it.
	clusters []*clusterState
	// works has the works of these clusters.
	works Works
	// incremental is false if the pass has all clusters.
	incremental bool
	// readmit is set if an input of the strategy has changed.
	readmit bool
	// formerErr is the error of plan.Former.
	formerErr error
	// rescan is set if the pass includes the cluster with the earliest deadline or due time.
	rescan bool
}

// Roll delivers a plan to as many clusters as its strategy allows now. All others keep what they have.
func (e *Engine) Roll(ctx context.Context, plan Plan, works Works) (Progress, error) {
	p := e.newPass(plan, works, e.memoryOf(&plan))
	p.memory.forgetDeselected(p.byName)
	p.history.prune(works)
	p.history.restore(&p.plan, p.members, works)
	err := p.restoreRecords(ctx)
	if err != nil {
		p.plan.Paused = true // it is unknown which clusters have failed
	}
	p.classify()
	p.progress.Everywhere = progressDeadline(plan.Strategy) == 0 &&
		!slices.ContainsFunc(p.clusters, func(c *clusterState) bool { return c.actions.has(actionWait | actionRemove) })
	err = errors.Join(err, p.execute(ctx))
	e.changes.track(keyOf(plan.Owner), p.clusters)
	return p.progress, err
}

// Keep re-signs an owner's existing works. Use it when the desired state is unknown.
func (e *Engine) Keep(ctx context.Context, owner dispatch.Owner, works Works, former func(context.Context) (Former, error)) error {
	p := e.newPass(Plan{Owner: owner, Former: former}, works, &memory{})
	p.classify()
	err := p.execute(ctx)
	if due := p.progress.Due; !due.IsZero() {
		e.recheck(owner, due.Sub(e.options.Now()))
	}
	return err
}

// newPass builds the rollout of a plan, and a pass over all of its clusters.
func (e *Engine) newPass(plan Plan, works Works, mem *memory) *pass {
	r := &rollout{Engine: e, plan: plan, memory: mem, schedule: newSchedule(plan.Strategy, plan.Members), byName: make(map[string]*clusterState, len(plan.Members))}
	r.plan.Members, r.plan.Fleet = nil, Fleet{}
	r.history, r.gapDeadline = e.histories.Of(plan.Owner.UID), progressDeadline(plan.Strategy)
	r.progress = Progress{Members: slices.Clone(plan.Members), Wanted: make(map[string]map[string]string, len(plan.Members)), rollout: r}
	newCluster := func(name string) *clusterState {
		cluster := plan.Fleet.Clusters[name]
		return &clusterState{name: name, available: cluster != nil && IsAvailable(cluster), canProtect: canProtect(cluster)}
	}
	objects, shared := 0, desiredCache{}
	for i := range r.progress.Members {
		member := &r.progress.Members[i]
		member.Interrupted, member.Recovering = false, false
		c := newCluster(member.Cluster)
		c.member, c.index, c.record, c.desired = member, i, mem.recordOf(member), shared.get(member, plan.Objects)
		r.members, r.byName[c.name] = append(r.members, c), c
		objects += len(c.desired.objects)
	}
	r.progress.Standings = make([]ObjectStatus, objects)
	free := r.progress.Standings
	for _, c := range r.members {
		count := len(c.desired.objects)
		c.statuses, free = free[:count:count], free[count:]
	}
	p := &pass{rollout: r, clusters: slices.Clone(r.members), works: works, readmit: true}
	for name, clusterWorks := range works {
		if r.byName[name] == nil && len(clusterWorks) > 0 {
			p.clusters = append(p.clusters, newCluster(name))
		}
	}
	return p
}

// desiredCache lets members with the same slice of objects share its maps.
type desiredCache map[*Object]desired

func (d desiredCache) get(member *Member, objects []Object) desired {
	if member.Objects != nil {
		objects = member.Objects
	}
	if member.Blocked != nil {
		return desired{objects: objects} // they may have no content
	}
	if len(objects) == 0 {
		return newDesired(nil)
	}
	if len(d[&objects[0]].objects) != len(objects) {
		d[&objects[0]] = newDesired(objects)
	}
	return d[&objects[0]]
}

func (p *pass) observe(c *clusterState) observation {
	o := observation{member: c.member, desired: c.desired, works: p.works[c.name], joined: p.memory.joined}
	if c.record != nil {
		o.record = *c.record
	}
	return o
}

// classify sets the state and the actions of the clusters of the pass.
func (p *pass) classify() {
	for _, c := range p.clusters {
		p.setState(c, classify(&p.plan, p.observe(c)))
	}
	if p.incremental {
		return
	}
	p.memory.joined = sets.New[string]()
	for _, c := range p.members {
		if c.state == stateJoined {
			p.memory.joined.Insert(c.name)
		}
	}
}

func (p *pass) setState(c *clusterState, next state) {
	if c.isWaiting() {
		p.waiting--
	}
	p.readmit = p.readmit || c.queried // the event may be its answer
	c.state, c.actions, c.queried = next, actionsFor(next, c.desired, p.works[c.name]), false
	if c.isWaiting() {
		p.waiting++
	}
	if next == stateJoined && p.incremental {
		p.memory.joined.Insert(c.name)
	} else if p.incremental || next == stateStarted {
		p.memory.joined.Delete(c.name)
	}
	switch {
	case next == stateBlocked:
		p.setPhase(c, Blocked)
	case c.isWaiting() && c.available:
		p.setPhase(c, Waiting)
	case c.isWaiting():
		p.setPhase(c, Offline)
	}
	if c.actions.has(actionWait) {
		c.record.started, c.record.gaps = false, gaps{}
		p.setGap(c, false, false)
	}
	p.rescan = p.rescan || !c.due.IsZero() && c.due.Equal(p.due) || !c.deadline.IsZero() && c.deadline.Equal(p.deadline)
	c.deadline, c.due = time.Time{}, time.Time{}
}

func (p *pass) setPhase(c *clusterState, phase Phase) {
	p.readmit = p.readmit || phase != c.observed || phase != c.member.Phase
	c.observed, c.member.Phase = phase, phase
}

// execute runs the actions of the pass. Started clusters come first, since the strategy needs their phases to admit others.
func (p *pass) execute(ctx context.Context) error {
	err := errors.Join(p.deliver(ctx, p.clusters), p.admit(ctx), p.resign(ctx))
	p.finish()
	return err
}

// finish updates the progress fields that aggregate all clusters.
func (p *pass) finish() {
	changed := p.clusters
	if p.rescan {
		changed, p.deadline, p.due = p.members, time.Time{}, time.Time{}
	}
	for _, c := range changed {
		if c.member == nil {
			p.deselectedDue = Earlier(p.deselectedDue, c.due)
		} else {
			p.deadline, p.due = Earlier(p.deadline, c.deadline), Earlier(p.due, c.due)
		}
	}
	p.progress.Next, p.progress.Stopped = p.deadline, false
	if p.decision != nil {
		p.progress.Next, p.progress.Stopped = Earlier(p.deadline, p.decision.soaked), p.decision.stopped
	}
	p.progress.Due = Earlier(p.progress.Next, Earlier(p.due, p.deselectedDue))
	p.progress.Updated = p.progress.Updated[:0]
	for _, c := range p.clusters {
		if c.member != nil {
			p.report(c)
		}
	}
	for i := 0; p.readmit && i < len(p.members); i++ {
		if c := p.members[i]; c.member.Phase != c.reported {
			p.report(c)
		}
	}
}

func (p *pass) report(c *clusterState) {
	c.reported = c.member.Phase
	if p.incremental {
		p.progress.Updated = append(p.progress.Updated, c.index)
	}
}
