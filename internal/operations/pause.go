package operations

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/internal/packages/hubset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Pause pauses a Space with its variants, or a standalone Application. It returns once the hub reports the Spaces as
// paused.
func (o Operator) Pause(ctx context.Context, subject Subject) error {
	target, err := subject.FindOwner(ctx, o.Client, o.Namespace)
	if err != nil {
		return err
	}
	return o.pauseTarget(ctx, target)
}

func (o Operator) pauseTarget(ctx context.Context, target *Target) error {
	space := target.Space()
	if space == nil {
		return o.setApplicationPaused(ctx, target, true)
	}
	if err := checkDelivers(space); err != nil {
		return err
	}
	if err := o.setPaused(ctx, space, true); err != nil {
		return err
	}
	for _, member := range target.Spaces {
		_, err := await(ctx, o.Client, kinds.Space, member, func(current *changev1alpha1.Space) bool {
			return current.DeletionTimestamp != nil || current.Status.ObservedGeneration >= member.Generation && current.Status.Pause != nil
		})
		if err != nil {
			return err
		}
	}
	o.reportf("%s is paused. To continue: %s", describeFamily(target), command("rollout resume", space))
	return nil
}

// Resume resumes a Space with its variants, or an Application, including drift repair.
func (o Operator) Resume(ctx context.Context, subject Subject) error {
	target, err := subject.FindOwner(ctx, o.Client, o.Namespace)
	if err != nil {
		return err
	}
	if target.Space() == nil {
		err = o.setApplicationPaused(ctx, target, false)
	} else {
		err = o.resumeSpaces(ctx, target)
	}
	if err != nil && !errors.As(err, new(*PendingError)) {
		return err
	}
	return errors.Join(o.resumeDriftRepair(ctx, target), err)
}

func (o Operator) resumeSpaces(ctx context.Context, target *Target) error {
	space := target.Space()
	if err := checkDelivers(space); err != nil {
		return err
	}
	if upstream := gate.PausedBy(target.neighbors[space.Spec.Upstream], target.neighbors); upstream != "" && upstream != space.Name {
		return fmt.Errorf("Space %s is paused with its upstream %s: run %s", space.Name, upstream, command("rollout resume", target.neighbors[upstream]))
	}
	for _, member := range target.Spaces { // all or none
		if err := checkPausable(member, false); err != nil {
			return err
		}
	}
	wasPaused := false
	for _, member := range target.Spaces {
		wasPaused = wasPaused || member.Spec.Paused
		if err := o.setPaused(ctx, member, false); err != nil {
			return err
		}
	}
	held := ""
	for _, member := range target.Spaces {
		current, err := await(ctx, o.Client, kinds.Space, member, func(current *changev1alpha1.Space) bool {
			return current.DeletionTimestamp != nil || current.Status.ObservedGeneration >= member.Generation && current.Status.Pause == nil
		})
		if err != nil {
			return err
		}
		if ready := meta.FindStatusCondition(current.Status.Conditions, condition.Ready); ready != nil && ready.Reason == condition.ReasonPaused && held == "" {
			held = fmt.Sprintf("Space %s is not paused, but something else holds it: %s", current.Name, ready.Message)
		}
	}
	switch {
	case !wasPaused && held != "":
		return pendingf("%s", held)
	case !wasPaused:
		o.reportf("%s is not paused", describeFamily(target))
		return nil
	}
	if o.reportf("%s is resumed", describeFamily(target)); held != "" {
		o.reportf("%s", held)
	}
	return nil
}

func (o Operator) setApplicationPaused(ctx context.Context, target *Target, paused bool) error {
	key := client.ObjectKeyFromObject(&target.Applications[0])
	if err := rollouts.Pause(ctx, o.Client, key, paused); err != nil {
		return err
	}
	o.reportf("Application %s %s", key, map[bool]string{true: "paused", false: "resumed"}[paused])
	return nil
}

func checkPausable(space *changev1alpha1.Space, paused bool) error {
	if space.Spec.Paused != paused && hubset.DeclaresPause(space) {
		return fmt.Errorf("Space %s applies spec.paused of Space %s from git, and would revert this: change it there",
			space.Annotations[changev1alpha1.AppliedByAnnotation], space.Name)
	}
	return nil
}

// setPaused patches spec.paused, and updates space in place.
func (o Operator) setPaused(ctx context.Context, space *changev1alpha1.Space, paused bool) error {
	err := retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		before := &changev1alpha1.Space{}
		if err := o.Client.Get(ctx, client.ObjectKeyFromObject(space), before); err != nil {
			return err
		}
		if before.DeepCopyInto(space); space.Spec.Paused == paused {
			return nil
		}
		if err := errors.Join(checkPausable(space, paused), o.annotateAuthor(ctx, space)); err != nil {
			return err
		}
		space.Spec.Paused = paused
		// Without strict validation, an older hub would silently drop the field.
		return o.Client.Patch(ctx, space, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}), client.FieldValidation(metav1.FieldValidationStrict))
	})
	if err != nil {
		return fmt.Errorf("changing spec.paused of Space %s: %w", space.Name, err)
	}
	return nil
}

func describeFamily(target *Target) string {
	if variants := len(target.Spaces) - 1; variants > 0 {
		return fmt.Sprintf("Space %s, with %s,", target.Space().Name, condition.Count(variants, "variant"))
	}
	return "Space " + target.Space().Name
}
