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

// Deliver delivers objects to all targets as far as dependencies allow, and returns their statuses. A write failure on
// one cluster does not block the others.
func (e *Engine) Deliver(ctx context.Context, owner dispatch.Owner, targets []Target, works Works) ([]ObjectStatus, error) {
	statuses, err := e.deliverAll(ctx, owner, targets, works)
	return slices.Concat(statuses...), err
}

// deliverAll returns the object statuses of each target.
func (e *Engine) deliverAll(ctx context.Context, owner dispatch.Owner, targets []Target, works Works) ([][]ObjectStatus, error) {
	statuses := make([][]ObjectStatus, len(targets))
	err := InParallel(len(targets), func(i int) (err error) {
		target := targets[i]
		c := &cluster{Engine: e, owner: owner, Target: target, works: works[target.Cluster], processed: make(map[string]processed, len(target.Objects))}
		statuses[i], err = c.deliver(ctx)
		return err
	})
	return statuses, err
}

// cluster holds the state of delivering an owner's objects to one cluster.
type cluster struct {
	*Engine
	Target
	owner dispatch.Owner
	// works lists the owner's existing works on the cluster.
	works     []dispatch.Work
	processed map[string]processed
	// statement is attached to the written objects. handoverFor computes it lazily.
	statement *handover.Statement
	// definitions counts the definitions of all objects. It is computed on the first write.
	definitions dispatch.DefinitionCount
	// awaiting caches a failed prerequisite check, and passedGate a successful one.
	awaiting   *dispatch.Feedback
	passedGate bool
}

func (c *cluster) deliver(ctx context.Context) ([]ObjectStatus, error) {
	if len(c.Objects) == 0 {
		return nil, nil // it needs no namespace
	}
	var failures []error
	closed := (*dispatch.ClosedError)(nil) // reported per object instead
	err := c.dispatcher.EnsureNamespace(ctx, c.Cluster, c.owner.Namespace)
	if err != nil && !errors.Is(err, dispatch.ErrTerminating) && !errors.As(err, &closed) {
		failures = append(failures, err)
	}
	statuses := make([]ObjectStatus, 0, len(c.Objects))
	for _, object := range c.Objects {
		status, err := c.deliverObject(ctx, object)
		if err != nil {
			failures = append(failures, err)
			status.Reading = waiting(status.Reading, condition.ReasonDispatchFailed, err.Error())
		}
		status.Object, status.Cluster = object.Name, c.Cluster
		status.WasHealthy = c.history.record(object.Content.WorkName(), status.Reading) && c.has(object)
		c.processed[object.Name] = processed{object, status.Reading.State}
		statuses = append(statuses, status)
	}
	return statuses, errors.Join(failures...)
}

// processed is an object that was already handled in this pass.
type processed struct {
	Object
	state dispatch.State
}

func (c *cluster) delivery(object Object) dispatch.Delivery {
	return dispatch.Delivery{
		Cluster: c.Cluster, Owner: c.owner, Content: object.Content, Existing: c.held, History: c.history.forWork(object.Content.WorkName(), c.gapDeadline),
	}
}

// deliverObject delivers an object unless the cluster already has it. New content is written only when all dependencies
// are healthy at their current revision. Existing content stays when a dependency degrades, and is still re-signed.
func (c *cluster) deliverObject(ctx context.Context, object Object) (ObjectStatus, error) {
	delivery := c.delivery(object)
	feedback, err := c.dispatcher.Read(ctx, delivery)
	status := ObjectStatus{Reading: feedback}
	if err != nil || (feedback.Reason != dispatch.ReasonNotDispatched && feedback.Reason != condition.ReasonClaimed) {
		return status, err
	}
	if len(c.prerequisites) > 0 && !c.has(object) {
		awaiting, err := c.awaitPrerequisites(ctx)
		if err != nil {
			return undelivered(err, status)
		}
		if awaiting != nil {
			return ObjectStatus{Reading: waiting(feedback, awaiting.Reason, awaiting.Message), awaitsPrerequisite: true}, nil
		}
	}
	if len(object.DependsOn) > 0 && !c.has(object) {
		message, err := c.dependencyWait(ctx, object)
		if err != nil {
			return undelivered(err, status)
		}
		if message != "" {
			status.Reading = waiting(feedback, condition.ReasonWaitingForDependency, message)
			return status, nil
		}
	}
	delivery.Annotations, delivery.ShareDefinitions, delivery.Paced = c.annotations(object), c.sharesDefinitions(object), c.options.PaceResigning
	if delivery.Handover, err = c.handoverFor(ctx, object); err != nil {
		return status, err
	}
	if err := c.dispatcher.Deliver(ctx, delivery); err != nil {
		return undelivered(err, status)
	}
	if c.resetQuery(object); c.passedGate {
		c.resetQuery(prerequisitesGate)
	}
	written := ObjectStatus{Reading: waiting(dispatch.Feedback{}, dispatch.ReasonNotApplied, "just dispatched"), Written: true}
	if c.hasFailedWith(object) {
		written.Reading = waiting(dispatch.Feedback{}, condition.ReasonProgressDeadlineExceeded, "just dispatched again after exceeding its progress deadline")
	}
	return written, nil
}

func (c *cluster) sharesDefinitions(object Object) bool {
	if c.definitions == nil {
		c.definitions = dispatch.DefinitionCount{}
		for _, other := range c.Objects {
			c.definitions.Add(other.Content)
		}
	}
	return c.definitions.WorthSharing(object.Content)
}

// has reports whether the cluster has the object's content, regardless of its signature.
func (c *cluster) has(object Object) bool {
	return slices.ContainsFunc(c.works, func(work dispatch.Work) bool {
		return work.Name == object.Content.WorkName() && object.Content.Is(work.Annotations[dispatch.ContentHashAnnotation])
	})
}

// hasFailedWith reports whether the cluster has failed with this revision of the object. A new signature or service
// account does not clear the failure.
func (c *cluster) hasFailedWith(object Object) bool {
	return c.failed && (c.has(object) || slices.ContainsFunc(c.works, func(work dispatch.Work) bool {
		return work.Name == object.Content.WorkName() && isWrittenFor(work, c.Revision, c.variant)
	}))
}

// dependencyWait explains why an object may not be written yet, or returns "".
func (c *cluster) dependencyWait(ctx context.Context, object Object) (string, error) {
	for _, dependency := range object.DependsOn {
		open, err := c.isOpen(ctx, c.processed[dependency])
		if err != nil {
			return "", err
		}
		if !open {
			c.resetQuery(object)
			return fmt.Sprintf("waiting for %s to be healthy at its current revision on this cluster", dependency), nil
		}
	}
	if alive, err := c.isAlive(ctx, object); err != nil || alive {
		return "", err
	}
	return unconfirmedDependencies, nil
}

const unconfirmedDependencies = "waiting for the cluster to confirm that its dependencies are still healthy"

// isOpen confirms a dependency's health with a live read. It skips the read unless the cache shows it healthy.
func (c *cluster) isOpen(ctx context.Context, dependency processed) (bool, error) {
	if dependency.state != dispatch.Healthy {
		return false, nil
	}
	live, err := c.dispatcher.ReadLive(ctx, c.delivery(dependency.Object))
	return live.State == dispatch.Healthy, err
}

// undelivered converts a delivery error into an object status. Conditions that an event will resolve are not returned
// as errors.
func undelivered(err error, status ObjectStatus) (ObjectStatus, error) {
	claimed, closed := (*dispatch.ClaimedError)(nil), (*dispatch.ClosedError)(nil)
	postponed := (*dispatch.PostponedError)(nil)
	switch {
	case errors.As(err, &postponed):
		status.Reading, status.retryAt = postponed.Reading, postponed.Until
	case errors.As(err, &closed):
		status.Reading = waiting(status.Reading, closed.Reason, closed.Message)
	case errors.As(err, &claimed):
		status.Reading, status.ClaimedBy = waiting(dispatch.Feedback{}, condition.ReasonClaimed, claimed.Error()), claimed.By
	case errors.Is(err, dispatch.ErrTerminating):
		status.Reading = waiting(status.Reading, dispatch.ReasonTerminating, err.Error())
	default:
		return status, err
	}
	return status, nil
}

func waiting(feedback dispatch.Feedback, reason, message string) dispatch.Feedback {
	return dispatch.Feedback{State: dispatch.Unknown, Reason: reason, Message: message, Revision: feedback.Revision}
}
