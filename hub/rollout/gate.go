package rollout

import (
	"cmp"
	"context"
	"slices"
	"time"

	"wheelwright.dev/wheelwright/dispatch"
)

// success tracks a cluster that is healthy with the revision.
type success struct {
	// since is when its minSuccessTime began; zero until it is proven to be healthy.
	since time.Time
	// queriedAt is when a gate began to wait for the cluster's answer; zero if none is waiting.
	queriedAt time.Time
	// usedAt is when the cluster opened a gate. It is not queried again for later gates, which would take n² queries
	// for n clusters.
	usedAt time.Time
}

// verifyRemoval returns the policy to apply now. The selected clusters must answer a heartbeat before their health lets
// the strategy empty the first cluster. Health is not reread, because a cache that has the answer also has all earlier
// updates.
func (e *Engine) verifyRemoval(ctx context.Context, r Removal, depart func(Policy) (departures, Left), now time.Time) (Policy, error) {
	proof, held := &e.memories.Of(r.Owner).removal, r.Policy
	held.unanswered = true
	ifAnswered, left := depart(r.Policy)
	if len(left.Leaving) == 0 || slices.ContainsFunc(r.Policy.Members, func(member Member) bool { return member.Phase == Progressing }) {
		*proof = success{}
		return r.Policy, nil
	}
	if ifSilent, _ := depart(held); ifAnswered.started.Len() == ifSilent.started.Len() || !proof.usedAt.IsZero() {
		proof.queriedAt = time.Time{}
		return r.Policy, nil
	}
	var evidence []string
	for _, member := range r.Policy.Members {
		if member.Phase == Succeeded {
			evidence = append(evidence, member.Cluster)
		}
	}
	proof.queriedAt = cmp.Or(proof.queriedAt, now)
	gate := dispatch.Gate{WaitEnded: proof.queriedAt, Asking: proof.queriedAt} // a removal always follows the settling time
	silent, err := e.silent(ctx, keyOf(r.Works[left.Leaving[0].Cluster][0].Owner), gate, evidence...)
	if len(silent) > 0 {
		return held, err
	}
	*proof = success{usedAt: now}
	return r.Policy, err
}

// dependent is an object on a cluster that waits for its dependencies.
type dependent struct{ cluster, object string }

// isAlive reports whether the cluster has answered a heartbeat. It is called once the object's dependencies are
// healthy.
func (c *cluster) isAlive(ctx context.Context, object Object) (bool, error) {
	since, _ := c.memories.Of(c.owner.UID).queriedAt.LoadOrStore(dependent{c.Cluster, object.Name}, c.options.Now())
	silent, err := c.silent(ctx, keyOf(c.owner), dispatch.Gate{Asking: since.(time.Time)}, c.Cluster)
	return len(silent) == 0, err
}

// resetQuery is called when an object was written, or is blocked by more than a heartbeat again. An object that cannot
// be written, for example to an outdated agent, keeps its answer. Otherwise, answers from slow clusters would trigger
// each other's queries forever.
func (c *cluster) resetQuery(object Object) {
	c.memories.Of(c.owner.UID).queriedAt.Delete(dependent{c.Cluster, object.Name})
}
