package rollout

import (
	"slices"
	"time"

	"wheelwright.dev/wheelwright/dispatch"
)

// A cluster earns credit while it is healthy, and spends it during gaps. One that is unhealthy for more than a quarter of the time stays in
// debt, and then flaps: its gaps restart soaks.
const (
	healthPerCredit = 3
	// maxCredit bounds credit and debt, so that only about the last half hour counts.
	maxCredit = 10 * time.Minute
	// maxGapsInDebt lets a few gaps in quick succession pass, even right after a rollout.
	maxGapsInDebt = 3
)

// gaps tracks how much of the time a cluster is unhealthy with a revision that has been healthy there.
type gaps struct {
	// healthy and open describe the cluster since observedAt. Both can be false.
	healthy, open bool
	observedAt    time.Time
	// last is the latest time at which a gap was open.
	last   time.Time
	credit time.Duration
	// length is the duration of the latest gap.
	length time.Duration
	// inDebt counts consecutive gaps. It restarts at 1 when a gap begins with enough credit to cover the previous gap's
	// length.
	inDebt int
}

// advance accounts for the time since the last observation, and returns how much of it was a gap.
func (g *gaps) advance(now time.Time) (lost time.Duration) {
	switch elapsed := now.Sub(g.observedAt); {
	case g.open:
		lost, g.length = elapsed, g.length+elapsed
		g.credit, g.last = max(g.credit-elapsed, -maxCredit), now
	case g.healthy:
		g.credit = min(g.credit+elapsed/healthPerCredit, maxCredit)
	}
	g.observedAt = now
	return lost
}

// observe sets the state. It must follow advance.
func (g *gaps) observe(healthy, open bool) {
	if open && !g.open {
		if g.credit >= min(g.length, maxCredit) {
			g.inDebt = 0
		}
		g.inDebt, g.length = g.inDebt+1, 0
	}
	g.healthy, g.open = healthy, open
}

func (g *gaps) isFlapping() bool { return g.inDebt > maxGapsInDebt }

// pauseSoak keeps the time of a gap out of the cluster's minSuccessTime. The cluster has to answer again before it lets others start.
func (r *record) pauseSoak(now time.Time) {
	if lost := r.gaps.advance(now); r.gaps.open && r.success != nil && !r.success.since.IsZero() {
		r.success = &success{since: r.success.since.Add(lost)}
	}
}

// recordGap sets Interrupted and Recovering of a started cluster that has this phase.
func (p *pass) recordGap(c *clusterState, phase Phase) {
	open := phase != Offline && slices.ContainsFunc(c.statuses, func(s ObjectStatus) bool { return s.WasHealthy })
	c.record.gaps.observe(phase == Succeeded, open)
	interrupted := open && phase == Progressing
	// Without crash detection, a crash loop looks like a series of short gaps.
	recovering := interrupted && !c.record.gaps.isFlapping() && !slices.ContainsFunc(c.statuses, func(s ObjectStatus) bool {
		return s.Reading.State != dispatch.Healthy && !(s.WasHealthy && s.Reading.DetectsCrashes)
	})
	if open && !recovering {
		c.record.success = nil
	}
	p.setGap(c, interrupted, recovering)
}

func (p *pass) setGap(c *clusterState, interrupted, recovering bool) {
	p.readmit = p.readmit || interrupted != c.member.Interrupted
	if c.member.Recovering {
		p.progress.Recovering--
	}
	if recovering {
		p.progress.Recovering++
	}
	c.member.Interrupted, c.member.Recovering = interrupted, recovering
}
