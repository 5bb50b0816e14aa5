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
	var failure error
	for {
		now := p.options.Now()
		failure = errors.Join(failure, p.startSoaks(ctx, now), p.verifyGate(ctx, now))
		decided := p.schedule.decide(p.progress.Members, p.options.Now())
		p.decision = &decided
		admitted := make([]*clusterState, len(decided.next))
		for i, name := range decided.next {
			admitted[i] = p.byName[name]
			if err := p.include(ctx, admitted[i]); err != nil {
				return errors.Join(failure, err)
			}
		}
		for _, c := range admitted {
			p.setState(c, stateStarted)
		}
		failure = errors.Join(failure, p.deliver(ctx, admitted))
		// A cluster that accepts nothing passes its turn on.
		if !slices.ContainsFunc(admitted, func(c *clusterState) bool { return c.observed == Offline }) {
			return failure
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
	unverified, unanswered := p.answering(ctx, withoutSilent(unverified), false, now)
	verified, unread := p.healthyLive(ctx, unverified)
	for _, c := range verified {
		*c.record.success, c.asked = success{since: now}, false
	}
	return errors.Join(unanswered, unread)
}

// verifyGate verifies the clusters whose success would let others start now. None is asked earlier, since its answer would be too old.
func (p *pass) verifyGate(ctx context.Context, now time.Time) error {
	witnesses := p.witnesses(now)
	if len(witnesses) == 0 {
		return nil
	}
	setPhases(witnesses, Progressing)
	anyway := len(p.schedule.decide(p.progress.Members, now).next)
	setPhases(witnesses, Succeeded)
	opens := func() bool { return len(p.schedule.decide(p.progress.Members, now).next) > anyway }
	if !opens() {
		for _, c := range witnesses {
			c.record.success.asking, c.asked = time.Time{}, false
		}
		return nil
	}
	// A group answers one cluster at a time. Earlier answers, which may have expired, and health are checked only after the last one.
	var answered, unasked []*clusterState
	for _, c := range withoutSilent(witnesses) {
		if c.asked {
			answered = append(answered, c)
		} else {
			unasked = append(unasked, c)
		}
	}
	witnesses = nil
	var failure error
	for _, some := range [][]*clusterState{unasked, answered} {
		some, err := p.answering(ctx, some, p.schedule.soak > 0, now)
		if witnesses, failure = append(witnesses, some...), errors.Join(failure, err); !opens() {
			return failure
		}
	}
	witnesses, err := p.healthyLive(ctx, witnesses)
	if opens() {
		for _, c := range witnesses {
			*c.record.success = success{since: c.member.Since, used: now}
		}
	}
	return errors.Join(failure, err)
}

// witnesses are the clusters that have been healthy for minSuccessTime, and have not let others start yet.
func (p *pass) witnesses(now time.Time) []*clusterState {
	var found []*clusterState
	for _, c := range p.members {
		if c.member.Phase != Succeeded {
			continue
		}
		if soaked := c.member.Since.Add(p.schedule.soak); now.Before(soaked) {
			c.record.success.asking = time.Time{}
		} else if c.record.success.used.Before(soaked) {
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

// withoutSilent drops the clusters that are known to owe an answer, and sets them back to Progressing.
func withoutSilent(clusters []*clusterState) []*clusterState {
	return slices.DeleteFunc(clusters, func(c *clusterState) bool {
		if c.asked && !c.answered {
			c.member.Phase = Progressing
		}
		return c.member.Phase != Succeeded
	})
}

// answering returns the clusters that have answered, and asks the others. After a soak, only a question that was asked since then counts.
func (p *pass) answering(ctx context.Context, clusters []*clusterState, afterSoak bool, now time.Time) ([]*clusterState, error) {
	return passing(clusters, func(c *clusterState) (bool, error) {
		if len(c.standings) == 0 { // it has nothing to confirm, and may have no agent
			return true, nil
		}
		known := c.record.success
		known.asking = cmp.Or(known.asking, now)
		gate := dispatch.Gate{Asking: known.asking}
		if afterSoak { // its own minSuccessTime is over, and so is that of the rest of its group
			gate.WaitEnded = known.asking
		}
		silent, err := p.silent(ctx, keyOf(p.plan.Owner), gate, c.name)
		c.asked, c.answered = true, len(silent) == 0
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
