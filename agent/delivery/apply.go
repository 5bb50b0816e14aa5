package delivery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/owned"
	"wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/agent/tracker"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
)

// Apply records the objects of a rendering, applies them, and prunes. It prunes only if the whole rendering was
// applied. If objects fail to apply, the error is an apply.Failures.
func (d *Delivery) Apply(ctx context.Context, rendering *render.Rendering) error {
	d.Announce(rendering, true)
	objects, failures := d.prepare(ctx, rendering.Outputs)
	wanted := tracker.Wanted{Resources: d.resourcesOf(objects)}
	if len(failures) == 0 && len(rendering.Pending()) == 0 {
		wanted.Hash = rendering.Hash // the hash asserts that the list is complete
	}
	resources, err := d.withRecovered(ctx, wanted.Resources)
	if err != nil {
		return fmt.Errorf("the objects that it owned before cannot be determined: %w", err)
	}
	if err := d.expectJobs(ctx, objects); err != nil {
		return err
	}
	if err := d.record(ctx, tracker.Wanted{Hash: wanted.Hash, Resources: resources}); err != nil {
		return err
	}
	states, applyFailures := d.apply(ctx, objects, wanted)
	if failures = append(applyFailures, failures...); len(failures) > 0 {
		d.await(ctx, failures)
		return failures
	}
	d.States, d.rendering, d.wanted = states, rendering, wanted
	return d.RemoveUnwanted(ctx)
}

// ApplyAfter is like Apply, for the outputs of post traits.
func (d *Delivery) ApplyAfter(ctx context.Context, outputs []cue.Output) error {
	objects, failures := d.prepare(ctx, outputs)
	if refused := d.refuseRendered(objects); len(refused) > 0 {
		return refused
	}
	if err := d.expectJobs(ctx, objects); err != nil {
		return err
	}
	added := d.resourcesOf(objects)
	for i := range added {
		added[i].After = true
	}
	d.announceExtras(added, nil)
	wanted := tracker.Wanted{Hash: d.wanted.Hash, Resources: append(slices.Clone(d.wanted.Resources), added...)}
	if err := d.record(ctx, wanted); err != nil {
		return err
	}
	states, applyFailures := d.apply(ctx, objects, wanted)
	d.States = append(d.States, states...)
	if failures = append(applyFailures, failures...); len(failures) > 0 {
		return failures
	}
	return d.collectGarbage(ctx, wanted.Resources)
}

// ErrRendered means that a workflow step or post trait applies an object that the definition also renders. They would
// overwrite each other.
var ErrRendered = errors.New("is an output of this Component: change it in its definition, or by #Patch in a step")

func (d *Delivery) refuseRendered(objects []apply.Object) apply.Failures {
	var refused apply.Failures
	for _, obj := range objects {
		if slices.ContainsFunc(d.wanted.Resources, isTracked(obj.Key)) {
			refused = append(refused, apply.Failure{Key: obj.Key, Err: ErrRendered})
		}
	}
	return refused
}

// ApplyForStep applies the objects of a workflow step like outputs: they are recorded first, belong to the Component,
// and follow their policy annotations.
func (d *Delivery) ApplyForStep(ctx context.Context, step string, outputs []cue.Output) ([]apply.State, error) {
	objects, failures := d.prepare(ctx, outputs)
	if failures = append(failures, d.refuseRendered(objects)...); len(failures) > 0 {
		return nil, failures
	}
	for i := range objects {
		objects[i].Unwatched = true
	}
	wanted := tracker.Wanted{Hash: d.recordedHash(), Resources: d.resourcesOf(objects)}
	for i := range wanted.Resources {
		wanted.Resources[i].Step = step
	}
	d.announceExtras(wanted.Resources, nil)
	if err := d.record(ctx, wanted); err != nil {
		return nil, err
	}
	states, failures := d.apply(ctx, objects, wanted)
	if len(failures) > 0 {
		return states, failures
	}
	return states, nil
}

// record adds the objects that are about to be applied to the tracker, and marks those that became read-only.
func (d *Delivery) record(ctx context.Context, wanted tracker.Wanted) error {
	wanted.Resources = append(slices.Clone(wanted.Resources), d.nowReadOnly()...)
	ledger, err := d.Trackers.Record(ctx, d.owner, d.ledger, wanted)
	if err != nil {
		return fmt.Errorf("the objects to apply cannot be recorded: %w", err)
	}
	d.recordDamage()
	d.ledger = ledger
	return nil
}

// recordDamage must be called before the ledger is replaced or deleted.
func (d *Delivery) recordDamage() {
	if d.ledger != nil && d.ledger.Damage() != nil {
		d.Repaired = d.ledger.Damage()
	}
}

// apply applies recorded objects, and then updates the tracker to wanted, with the apply-once objects marked as
// applied.
func (d *Delivery) apply(ctx context.Context, objects []apply.Object, wanted tracker.Wanted) ([]apply.State, apply.Failures) {
	states, err := d.applier().Apply(ctx, d.owner, objects)
	var failures apply.Failures
	if !errors.As(err, &failures) && err != nil {
		failures = apply.Failures{{Err: err}}
	}
	for _, state := range states {
		if state.RecheckAfter > 0 {
			d.recheckIn(state.RecheckAfter)
		}
	}
	d.awaitTools(ctx, failures)
	markApplied(&wanted, objects, states)
	ledger, err := d.Trackers.Record(ctx, d.owner, d.ledger, wanted)
	if err != nil {
		return states, append(failures, apply.Failure{Err: err})
	}
	d.ledger = ledger
	return states, failures
}

// Requeue delays for failures whose resolution triggers no watch event.
const (
	// immutableRecheck is for a change of an immutable field. A user may delete the object meanwhile.
	immutableRecheck = time.Minute
	// takenRecheck is for a child Component whose name is taken by an unwatched one.
	takenRecheck = 30 * time.Second
	// deniedRecheck is for a missing permission.
	deniedRecheck = 30 * time.Second
)

// await arranges a reconcile for when the cause of each failure may be gone.
func (d *Delivery) await(ctx context.Context, failures apply.Failures) {
	for _, failure := range failures {
		var ownedErr *apply.OwnedError
		var terminating *apply.TerminatingError
		var taken *apply.TakenError
		var immutable *apply.ImmutableError
		var unwatched *owned.UnwatchedError
		switch {
		case errors.As(failure.Err, &ownedErr):
			d.Watcher.Await(ctx, d.name(), ownedErr.Live)
		case errors.As(failure.Err, &terminating) && terminating.Live != nil:
			d.Watcher.Await(ctx, d.name(), terminating.Live) // it may not be the Component's yet
		case errors.As(failure.Err, &taken):
			d.recheckIn(takenRecheck)
		case errors.As(failure.Err, &immutable):
			d.recheckIn(immutableRecheck)
		case errors.As(failure.Err, &unwatched):
			d.recheckIn(deniedRecheck)
		}
	}
}

// RemoveUnwanted prunes the objects that neither the rendering nor the workflow's steps apply any more.
func (d *Delivery) RemoveUnwanted(ctx context.Context) error {
	if len(d.rendering.Pending()) > 0 {
		return nil // a pending output keeps its last applied state
	}
	wanted := slices.Clone(d.wanted.Resources)
	if d.rendering.HasAfter() { // keep the objects of post traits, since health is not assessed yet
		wanted = append(wanted, slices.DeleteFunc(slices.Clone(d.ledger.Resources), func(resource corev1alpha1.TrackedResource) bool {
			return !resource.After
		})...)
	}
	return d.collectGarbage(ctx, wanted)
}

// collectGarbage prunes the leftovers of earlier renderings. An object that cannot be deleted yet does not block the
// Component, because it has no bearing on the desired objects.
func (d *Delivery) collectGarbage(ctx context.Context, wanted []corev1alpha1.TrackedResource) error {
	if err := d.TrackDeferred(ctx); err != nil {
		return err
	}
	stepResources := slices.DeleteFunc(slices.Clone(d.ledger.Resources), func(resource corev1alpha1.TrackedResource) bool {
		return !isStepResource(resource) || !d.KeepsStep(resource.Step)
	})
	leftover := d.ledger.Leftover(append(stepResources, wanted...))
	if len(leftover) == 0 {
		return nil
	}
	d.announceExtras(nil, leftover)
	removal := d.applier().Prune(ctx, d.owner, leftover, d.States)
	d.setRemaining(removal.Left)
	d.awaitUsers(ctx, removal.Left)
	ledger, err := d.Trackers.Drop(ctx, d.ledger, removal.Gone)
	if err != nil {
		return fmt.Errorf("the deleted objects cannot be recorded: %w", err)
	}
	d.ledger = ledger
	return nil
}

// setRemaining records the objects that could not be removed yet. It requests a requeue, since granting a permission
// triggers no event.
func (d *Delivery) setRemaining(remaining apply.Failures) {
	d.Left = remaining
	if len(remaining) > 0 {
		d.recheckIn(deniedRecheck)
	}
}
