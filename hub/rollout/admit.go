package rollout

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"wheelwright.dev/wheelwright/dispatch"
)

// admit starts the waiting clusters that the strategy allows now. It is the only part of a pass that reads all members, so it is skipped
// unless a phase has changed or a minSuccessTime has ended.
func (p *pass) admit(ctx context.Context) error {
	if !p.readmit {
		return nil
	}
	if p.decision != nil {
		for _, c := range p.members {
			c.member.Phase = c.observed
		}
	}
	if p.waiting == 0 || p.plan.Paused {
		p.readmit, p.decision = p.decision != nil, nil
		return nil
	}
	var errs error
	for {
		now := p.options.Now()
		errs = errors.Join(errs, p.startSoaks(ctx, now), p.verifyGate(ctx, now))
		decided := p.schedule.decide(p.progress.Members, p.options.Now())
		p.decision = &decided
		admitted := make([]*clusterState, len(decided.next))
		for i, name := range decided.next {
			admitted[i] = p.byName[name]
			if err := p.include(ctx, admitted[i]); err != nil {
				return errors.Join(errs, err)
			}
		}
		for _, c := range admitted {
			p.setState(c, stateStarted)
		}
		errs = errors.Join(errs, p.deliver(ctx, admitted))
		// An admitted cluster that turns out to be unreachable frees its slot.
		if !slices.ContainsFunc(admitted, func(c *clusterState) bool { return c.observed == Offline }) {
			return errs
		}
	}
}

// startSoaks begins the minSuccessTime of healthy clusters, once they have answered and the API server confirms their health. Until
// then, they count as progressing.
func (p *pass) startSoaks(ctx context.Context, now time.Time) error {
	var unverified []*clusterState
	for _, c := range p.members {
		if c.observed != Succeeded {
			if !c.member.Recovering {
				c.record.success = nil
			}
			continue
		}
		if c.record.success == nil {
			c.record.success = &success{}
		}
		if c.member.Since = c.record.success.since; c.member.Since.IsZero() {
			c.member.Since = now
			if c.member.Phase == Succeeded && p.schedule.soak > 0 {
				unverified = append(unverified, c)
			}
		}
	}
	unverified, queryErr := p.responsive(ctx, withoutSilent(unverified), false, now)
	verified, readErr := p.healthyLive(ctx, unverified)
	for _, c := range verified {
		*c.record.success, c.queried = success{since: now}, false
	}
	return errors.Join(queryErr, readErr)
}

// verifyGate verifies the clusters whose success would admit others now. They are not queried earlier, because the
// answers would be stale.
func (p *pass) verifyGate(ctx context.Context, now time.Time) error {
	evidence := p.evidence(now)
	if len(evidence) == 0 {
		return nil
	}
	setPhases(evidence, Progressing)
	baseline := len(p.schedule.decide(p.progress.Members, now).next)
	setPhases(evidence, Succeeded)
	opens := func() bool { return len(p.schedule.decide(p.progress.Members, now).next) > baseline }
	if !opens() {
		for _, c := range evidence {
			c.record.success.queriedAt, c.queried = time.Time{}, false
		}
		return nil
	}
	// The clusters of a group answer one by one. Wait for the last answer before rechecking health and the earlier
	// answers, which may have expired.
	var answered, unqueried []*clusterState
	for _, c := range withoutSilent(evidence) {
		if c.queried {
			answered = append(answered, c)
		} else {
			unqueried = append(unqueried, c)
		}
	}
	evidence = nil
	var errs error
	for _, batch := range [][]*clusterState{unqueried, answered} {
		batch, err := p.responsive(ctx, batch, p.schedule.soak > 0, now)
		if evidence, errs = append(evidence, batch...), errors.Join(errs, err); !opens() {
			return errs
		}
	}
	evidence, err := p.healthyLive(ctx, evidence)
	if opens() {
		for _, c := range evidence {
			*c.record.success = success{since: c.member.Since, usedAt: now}
		}
	}
	return errors.Join(errs, err)
}

// evidence returns the clusters that have been healthy for minSuccessTime and have not opened a gate yet.
func (p *pass) evidence(now time.Time) []*clusterState {
	var found []*clusterState
	for _, c := range p.members {
		if c.member.Phase != Succeeded {
			continue
		}
		if soaked := c.member.Since.Add(p.schedule.soak); now.Before(soaked) {
			c.record.success.queriedAt = time.Time{}
		} else if c.record.success.usedAt.Before(soaked) {
			found = append(found, c)
		}
	}
	return found
}

func setPhases(clusters []*clusterState, phase Phase) {
	for _, c := range clusters {
		c.member.Phase = phase
	}
}

// withoutSilent drops the clusters with an outstanding heartbeat, and resets them to Progressing.
func withoutSilent(clusters []*clusterState) []*clusterState {
	return slices.DeleteFunc(clusters, func(c *clusterState) bool {
		if c.queried && !c.answered {
			c.member.Phase = Progressing
		}
		return c.member.Phase != Succeeded
	})
}

// responsive returns the clusters that have answered a heartbeat, and queries the others. After a soak, only a query
// sent since its end counts.
func (p *pass) responsive(ctx context.Context, clusters []*clusterState, afterSoak bool, now time.Time) ([]*clusterState, error) {
	return passing(clusters, func(c *clusterState) (bool, error) {
		if len(c.statuses) == 0 { // it has nothing to confirm, and may have no agent
			return true, nil
		}
		succeeded := c.record.success
		succeeded.queriedAt = cmp.Or(succeeded.queriedAt, now)
		gate := dispatch.Gate{Asking: succeeded.queriedAt}
		if afterSoak { // minSuccessTime has elapsed for its whole group
			gate.WaitEnded = succeeded.queriedAt
		}
		silent, err := p.silent(ctx, keyOf(p.plan.Owner), gate, c.name)
		c.queried, c.answered = true, len(silent) == 0
		return c.answered, err
	})
}

// healthyLive returns the clusters that are healthy according to the API server.
func (p *pass) healthyLive(ctx context.Context, clusters []*clusterState) ([]*clusterState, error) {
	return passing(clusters, func(c *clusterState) (bool, error) {
		for _, object := range c.desired.objects {
			live, err := p.dispatcher.ReadLive(ctx, dispatch.Delivery{Cluster: c.name, Owner: p.plan.Owner, Content: object.Content})
			if err != nil || live.State != dispatch.Healthy {
				return false, err
			}
		}
		return true, nil
	})
}

// passing returns the clusters that pass a check, and sets the others back to Progressing.
func passing(clusters []*clusterState, check func(*clusterState) (bool, error)) ([]*clusterState, error) {
	err := InParallel(len(clusters), func(i int) error {
		passed, err := check(clusters[i])
		if !passed || err != nil {
			clusters[i].member.Phase = Progressing
		}
		return err
	})
	return slices.DeleteFunc(clusters, func(c *clusterState) bool { return c.member.Phase != Succeeded }), err
}
