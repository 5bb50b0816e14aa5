package rollout

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/protocol/handover"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Deliver brings objects to all targets as far as dependencies allow, and returns how each one stands. A cluster that cannot be written
// does not hold up the others.
func (e *Engine) Deliver(ctx context.Context, owner dispatch.Owner, targets []Target, works Works) ([]Standing, error) {
	found, err := e.deliverAll(ctx, owner, targets, works)
	return slices.Concat(found...), err
}

// deliverAll returns the standings of each target.
func (e *Engine) deliverAll(ctx context.Context, owner dispatch.Owner, targets []Target, works Works) ([][]Standing, error) {
	found := make([][]Standing, len(targets))
	err := InParallel(len(targets), func(i int) (err error) {
		target := targets[i]
		on := &cluster{Engine: e, owner: owner, Target: target, works: works[target.Cluster], done: make(map[string]done, len(target.Objects))}
		found[i], err = on.deliver(ctx)
		return err
	})
	return found, err
}

// cluster is one that an owner's objects are brought to.
type cluster struct {
	*Engine
	Target
	owner dispatch.Owner
	// works that the owner has there already.
	works []dispatch.Work
	done  map[string]done
	// statement is for the objects that are written, once handoverFor has made it.
	statement *handover.Statement
	// definitions counts those of all objects, once one is written.
	definitions dispatch.DefinitionCount
	// awaiting is set once the prerequisites are found not to be healthy, and passedGate once they are found to be.
	awaiting   *dispatch.Reading
	passedGate bool
}

func (c *cluster) deliver(ctx context.Context) ([]Standing, error) {
	if len(c.Objects) == 0 {
		return nil, nil // it needs no namespace
	}
	var failures []error
	closed := (*dispatch.ClosedError)(nil) // said of each object that would have to be written
	err := c.dispatcher.EnsureNamespace(ctx, c.Cluster, c.owner.Namespace)
	if err != nil && !errors.Is(err, dispatch.ErrTerminating) && !errors.As(err, &closed) {
		failures = append(failures, err)
	}
	standings := make([]Standing, 0, len(c.Objects))
	for _, object := range c.Objects {
		standing, err := c.deliverObject(ctx, object)
		if err != nil {
			failures = append(failures, err)
			standing.Reading = waiting(standing.Reading, condition.ReasonDispatchFailed, err.Error())
		}
		standing.Object, standing.Cluster = object.Name, c.Cluster
		standing.WasHealthy = c.history.note(object.Content.WorkName(), standing.Reading) && c.has(object)
		c.done[object.Name] = done{object, standing.Reading.State}
		standings = append(standings, standing)
	}
	return standings, errors.Join(failures...)
}

// done is an object that had its turn.
type done struct {
	Object
	state dispatch.State
}

func (c *cluster) delivery(object Object) dispatch.Delivery {
	return dispatch.Delivery{
		Cluster: c.Cluster, Owner: c.owner, Content: object.Content, Existing: c.held, History: c.history.of(object.Content.WorkName(), c.gapDeadline),
	}
}

// deliverObject delivers an object unless its cluster has it already. It is written only when all that it depends on is healthy at its current
// revision; one that is already there stays when an upstream degrades, and is signed anew.
func (c *cluster) deliverObject(ctx context.Context, object Object) (Standing, error) {
	delivery := c.delivery(object)
	reading, err := c.dispatcher.Read(ctx, delivery)
	standing := Standing{Reading: reading}
	if err != nil || (reading.Reason != dispatch.ReasonNotDispatched && reading.Reason != condition.ReasonClaimed) {
		return standing, err
	}
	if len(c.prerequisites) > 0 && !c.has(object) {
		awaiting, err := c.awaitPrerequisites(ctx)
		if err != nil {
			return undelivered(err, standing)
		}
		if awaiting != nil {
			return Standing{Reading: waiting(reading, awaiting.Reason, awaiting.Message), awaitsPrerequisite: true}, nil
		}
	}
	if len(object.DependsOn) > 0 && !c.has(object) {
		missing, err := c.missing(ctx, object)
		if err != nil {
			return undelivered(err, standing)
		}
		if missing != "" {
			standing.Reading = waiting(reading, condition.ReasonWaitingForDependency, missing)
			return standing, nil
		}
	}
	delivery.Annotations, delivery.ShareDefinitions, delivery.Paced = c.annotations(object), c.sharesDefinitions(object), c.options.PaceResigning
	if delivery.Handover, err = c.handoverFor(ctx, object); err != nil {
		return standing, err
	}
	if err := c.dispatcher.Deliver(ctx, delivery); err != nil {
		return undelivered(err, standing)
	}
	if c.stopAsking(object); c.passedGate {
		c.stopAsking(prerequisitesGate)
	}
	written := Standing{Reading: waiting(dispatch.Reading{}, dispatch.ReasonNotApplied, "just dispatched"), Written: true}
	if c.hasFailedWith(object) {
		written.Reading = waiting(dispatch.Reading{}, condition.ReasonProgressDeadlineExceeded, "just written again; it was not healthy in time before")
	}
	return written, nil
}

func (c *cluster) sharesDefinitions(object Object) bool {
	if c.definitions == nil {
		c.definitions = dispatch.DefinitionCount{}
		for _, one := range c.Objects {
			c.definitions.Add(one.Content)
		}
	}
	return c.definitions.WorthSharing(object.Content)
}

// has tells whether the object is there with this content, whatever it is signed with.
func (c *cluster) has(object Object) bool {
	return slices.ContainsFunc(c.works, func(work dispatch.Work) bool {
		return work.Name == object.Content.WorkName() && object.Content.Is(work.Annotations[dispatch.ContentHashAnnotation])
	})
}

// hasFailedWith tells whether the cluster has failed with what the object is in this revision. Another signature, or another account, does
// not mean that it is better.
func (c *cluster) hasFailedWith(object Object) bool {
	return c.failed && (c.has(object) || slices.ContainsFunc(c.works, func(work dispatch.Work) bool {
		return work.Name == object.Content.WorkName() && isWrittenFor(work, c.Revision, c.variant)
	}))
}

// missing says what an object waits for before it may be written, or "".
func (c *cluster) missing(ctx context.Context, object Object) (string, error) {
	for _, dependency := range object.DependsOn {
		open, err := c.isOpen(ctx, c.done[dependency])
		if err != nil {
			return "", err
		}
		if !open {
			c.stopAsking(object)
			return fmt.Sprintf("waiting for %s to be healthy at its current revision on this cluster", dependency), nil
		}
	}
	if alive, err := c.isAlive(ctx, object); err != nil || alive {
		return "", err
	}
	return unconfirmedDependencies, nil
}

const unconfirmedDependencies = "waiting for the cluster to confirm that its dependencies are still healthy"

// isOpen decides a gate from the hub's API itself, but asks it only when the cache says that it may open.
func (c *cluster) isOpen(ctx context.Context, upstream done) (bool, error) {
	if upstream.state != dispatch.Healthy {
		return false, nil
	}
	live, err := c.dispatcher.ReadLive(ctx, c.delivery(upstream.Object))
	return live.State == dispatch.Healthy, err
}

// undelivered says why a cluster was not written to. What an event will end is no error.
func undelivered(err error, before Standing) (Standing, error) {
	taken, closed := (*dispatch.ClaimedError)(nil), (*dispatch.ClosedError)(nil)
	postponed := (*dispatch.PostponedError)(nil)
	switch {
	case errors.As(err, &postponed):
		before.Reading, before.retryAt = postponed.Reading, postponed.Until
	case errors.As(err, &closed):
		before.Reading = waiting(before.Reading, closed.Reason, closed.Message)
	case errors.As(err, &taken):
		before.Reading, before.ClaimedBy = waiting(dispatch.Reading{}, condition.ReasonClaimed, taken.Error()), taken.By
	case errors.Is(err, dispatch.ErrTerminating):
		before.Reading = waiting(before.Reading, dispatch.ReasonTerminating, err.Error())
	default:
		return before, err
	}
	return before, nil
}

func waiting(reading dispatch.Reading, reason, message string) dispatch.Reading {
	return dispatch.Reading{State: dispatch.Unknown, Reason: reason, Message: message, Revision: reading.Revision}
}
