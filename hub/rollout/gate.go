package rollout

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/dispatch"
)

// success is what is known of a cluster that is healthy with the revision.
type success struct {
	// since is when its minSuccessTime began; zero until it is proven to be healthy.
	since time.Time
	// asking is since when a gate waits for its answer; zero while none does.
	asking time.Time
	// used is when it let other clusters begin. It is not asked again for those that follow, which would take n² questions for n clusters.
	used time.Time
}

// prove makes sure, before others begin, that those clusters have succeeded which seem to have: by the hub's API itself, and by an answer
// of the cluster. One that is not proven yet is under way.
func (r *roll) prove(ctx context.Context) error {
	now, soak := r.options.Now(), configOf(r.Strategy).MinSuccessTime.Duration
	former := r.known.successes
	r.known.successes = map[string]*success{}
	var unproven []*Member
	for i := range r.found.Members {
		member := &r.found.Members[i]
		if member.Phase != Succeeded && member.Since.IsZero() { // one with a time was set back earlier in this pass, for lack of an answer
			continue
		}
		known := cmp.Or(former[member.Cluster], &success{})
		r.known.successes[member.Cluster] = known
		member.Since = cmp.Or(known.since, now)
		if member.Phase == Succeeded && soak > 0 && known.since.IsZero() {
			unproven = append(unproven, member)
		}
	}
	unproven, unanswered := r.answering(ctx, unproven, false, now)
	proven, unread := r.healthyLive(ctx, unproven)
	for _, member := range proven {
		*r.known.successes[member.Cluster] = success{since: now}
	}
	return errors.Join(unanswered, unread, r.proveGate(ctx, soak, now))
}

// proveGate proves the clusters whose success would let others begin now. Until then nobody is asked: the answer would be too old.
func (r *roll) proveGate(ctx context.Context, soak time.Duration, now time.Time) error {
	var witnesses []*Member
	without := slices.Clone(r.found.Members)
	for i := range r.found.Members {
		member := &r.found.Members[i]
		switch known, soaked := r.known.successes[member.Cluster], member.Since.Add(soak); {
		case member.Phase != Succeeded:
		case now.Before(soaked):
			known.asking = time.Time{}
		case known.used.Before(soaked):
			witnesses, without[i].Phase = append(witnesses, member), Progressing
		}
	}
	if len(witnesses) == 0 {
		return nil
	}
	anyway := len(decide(r.Strategy, without, now).next)
	opens := func() bool { return len(decide(r.Strategy, r.found.Members, now).next) > anyway }
	if !opens() {
		for _, member := range witnesses {
			r.known.successes[member.Cluster].asking = time.Time{}
		}
		return nil
	}
	witnesses, unanswered := r.answering(ctx, witnesses, soak > 0, now)
	if !opens() { // so that a group is read once, and not for each answer
		return unanswered
	}
	witnesses, unread := r.healthyLive(ctx, witnesses)
	if opens() {
		for _, member := range witnesses {
			*r.known.successes[member.Cluster] = success{since: member.Since, used: now}
		}
	}
	return errors.Join(unanswered, unread)
}

// answering gives the members that have answered. After a wait, only a question that was asked since then counts.
func (r *roll) answering(ctx context.Context, members []*Member, afterWait bool, now time.Time) ([]*Member, error) {
	return passing(members, func(member Member) (bool, error) {
		known := r.known.successes[member.Cluster]
		known.asking = cmp.Or(known.asking, now)
		gate := dispatch.Gate{Asking: known.asking}
		if afterWait { // its own minSuccessTime is over, and so is that of the rest of its group
			gate.WaitEnded = known.asking
		}
		silent, err := r.silent(ctx, nameOfOwner(r.Owner), gate, member.Cluster)
		return len(silent) == 0, err
	})
}

// healthyLive gives the members that are healthy according to the hub's API itself.
func (r *roll) healthyLive(ctx context.Context, members []*Member) ([]*Member, error) {
	return passing(members, func(member Member) (bool, error) {
		for _, object := range r.wanted(member).objects {
			live, err := r.dispatcher.ReadLive(ctx, dispatch.Delivery{Cluster: member.Cluster, Owner: r.Owner, Content: object.Content})
			if err != nil || live.State != dispatch.Healthy {
				return false, err
			}
		}
		return true, nil
	})
}

// passing gives the members that pass a check, and sets the others back to Progressing.
func passing(members []*Member, check func(Member) (bool, error)) ([]*Member, error) {
	err := InParallel(len(members), func(i int) error {
		passed, err := check(*members[i])
		if !passed || err != nil {
			members[i].Phase = Progressing
		}
		return err
	})
	return slices.DeleteFunc(members, func(member *Member) bool { return member.Phase != Succeeded }), err
}

// proveRemoval gives the policy to follow now. Before a strategy empties the first cluster because the selected ones are healthy, these must
// answer. Their health is not read again: the cache that shows an answer shows all that came before it.
func (e *Engine) proveRemoval(ctx context.Context, r Removal, depart func(Policy) (departures, Left), now time.Time) (Policy, error) {
	known, held := &e.proofs.Of(r.Owner).removal, r.Policy
	held.unanswered = true
	with, left := depart(r.Policy)
	if len(left.Leaving) == 0 || slices.ContainsFunc(r.Policy.Members, func(member Member) bool { return member.Phase == Progressing }) {
		*known = success{}
		return r.Policy, nil
	}
	if without, _ := depart(held); with.begun.Len() == without.begun.Len() || !known.used.IsZero() {
		known.asking = time.Time{}
		return r.Policy, nil
	}
	var witnesses []string
	for _, member := range r.Policy.Members {
		if member.Phase == Succeeded {
			witnesses = append(witnesses, member.Cluster)
		}
	}
	known.asking = cmp.Or(known.asking, now)
	gate := dispatch.Gate{WaitEnded: known.asking, Asking: known.asking} // a removal always follows the settling time
	silent, err := e.silent(ctx, nameOfOwner(r.Works[left.Leaving[0].Cluster][0].Owner), gate, witnesses...)
	if len(silent) > 0 {
		return held, err
	}
	*known = success{used: now}
	return r.Policy, err
}

// dependent is an object on a cluster that waits for its dependencies.
type dependent struct{ cluster, object string }

// isAlive tells whether the cluster has answered, for an object whose dependencies are healthy.
func (c *cluster) isAlive(ctx context.Context, object Object) (bool, error) {
	since, _ := c.proofs.Of(c.owner.UID).asking.LoadOrStore(dependent{c.Cluster, object.Name}, c.options.Now())
	silent, err := c.silent(ctx, nameOfOwner(c.owner), dispatch.Gate{Asking: since.(time.Time)}, c.Cluster)
	return len(silent) == 0, err
}

// stopAsking is for an object that was written, or that waits for more than an answer again. One that cannot be written, as for an outdated
// agent, keeps its answer: otherwise the answers of slow clusters would cause new questions to each other without end.
func (c *cluster) stopAsking(object Object) {
	c.proofs.Of(c.owner.UID).asking.Delete(dependent{c.Cluster, object.Name})
}

func nameOfOwner(owner dispatch.Owner) types.NamespacedName {
	return types.NamespacedName{Namespace: owner.Namespace, Name: owner.Name}
}
