package deploy

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/internal/platform/legacy"
	"wheelwright.dev/wheelwright/internal/wheel/progress"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// await waits for the Space to release the revision, and then for each object of the release.
func (d *Deployment) await(ctx context.Context, space *v1alpha1.Space, revision *packagev1alpha1.PackageRevision) (rollouts.Outcome, error) {
	outcome, err := d.follow(ctx, space, func() (rollouts.Outcome, string) { return readRelease(space, revision) })
	if err != nil || outcome != rollouts.Healthy {
		return outcome, err
	}
	released := space.DeepCopy()
	for _, object := range released.Status.Objects {
		var objectOutcome rollouts.Outcome
		if object.Kind == "Application" {
			key := client.ObjectKey{Namespace: release.Namespace(space), Name: object.Name}
			objectOutcome, err = d.awaitApplication(ctx, key, released)
		} else {
			objectOutcome, err = d.follow(ctx, space, func() (rollouts.Outcome, string) { return readHealth(space) })
		}
		if err != nil || objectOutcome == rollouts.Failed {
			return objectOutcome, err
		}
		if objectOutcome == rollouts.Offline {
			outcome = objectOutcome
		}
	}
	// Another user's newer revision may be the one that became healthy.
	if last, err := d.follow(ctx, space, func() (rollouts.Outcome, string) { return readRelease(space, revision) }); last != rollouts.Healthy {
		return last, err
	}
	if last, err := d.awaitRemoval(ctx, space); last != rollouts.Healthy {
		return last, err
	}
	return outcome, nil
}

// awaitApplication waits for an Application's rollout. Progress uses the name and revision of the Space, or of its
// base, which the user knows.
func (d *Deployment) awaitApplication(ctx context.Context, key client.ObjectKey, space *v1alpha1.Space) (rollouts.Outcome, error) {
	label, revision := key.Name, space.Status.Release.Revision
	if len(space.Status.Objects) == 1 {
		label = space.Name
	}
	if version := space.ReleasedVersion(); version != nil && version.BaseRevision > 0 {
		revision = version.BaseRevision
	}
	display := progress.New(d.Terminal, d.Report)
	defer display.Close()
	return rollouts.Watch(ctx, d.Hub.Client, key, func(state rollouts.State) { display.Update(describe(key.Name, label, revision, state)...) })
}

// describe returns the lines for a rollout. An Application counts its own revisions, so a routine line has the published number instead.
func describe(name, label string, revision int64, state rollouts.State) []string {
	lines := []string{fmt.Sprintf("Application %s: %s", name, state.Message)}
	if state.IsRoutine {
		if state.Clusters == 0 {
			return nil
		}
		lines[0] = fmt.Sprintf("%s: revision %d is healthy on %d of %s", label, revision, state.Healthy, condition.Count(int(state.Clusters), "cluster"))
	}
	for _, detail := range state.Details {
		lines = append(lines, label+": "+detail)
	}
	return lines
}

// awaitRemoval reports the Applications that the release no longer has, once the hub has decided about them. It fails if that needs
// confirmation.
func (d *Deployment) awaitRemoval(ctx context.Context, space *v1alpha1.Space) (rollouts.Outcome, error) {
	apps := &corev1alpha1.ApplicationList{}
	err := d.Hub.Client.List(ctx, apps, client.InNamespace(release.Namespace(space)), client.MatchingLabels{v1alpha1.SpaceUIDLabel: string(space.UID)})
	if err != nil {
		return "", fmt.Errorf("listing the Applications of Space %s: %w", space.Name, err)
	}
	outcome := rollouts.Healthy
	report := func(conditions []metav1.Condition) {
		if removing := meta.FindStatusCondition(conditions, condition.Removing); removing != nil {
			d.Report("Warning: " + removing.Message)
			if removing.Reason == condition.ReasonConfirmationRequired {
				outcome = rollouts.Failed
			}
		}
	}
	for _, app := range apps.Items {
		if app.Spec.Retirement == nil {
			continue
		}
		err := rollouts.Follow(ctx, d.Hub.Client, client.ObjectKeyFromObject(&app), func(event watch.EventType, current *corev1alpha1.Application) (bool, error) {
			if event != watch.Deleted && current.Status.ObservedGeneration == current.Generation {
				report(current.Status.Conditions)
				return true, nil
			}
			return event == watch.Deleted, nil
		})
		if err != nil {
			return "", err
		}
	}
	return outcome, nil
}

// follow keeps space up to date until read returns an outcome, and reports each new message.
func (d *Deployment) follow(ctx context.Context, space *v1alpha1.Space, read func() (rollouts.Outcome, string)) (outcome rollouts.Outcome, err error) {
	errDone, display := errors.New("done"), progress.New(d.Terminal, d.Report)
	defer display.Close()
	err = kinds.Follow(ctx, kinds.Space, d.Hub.Client, client.ObjectKeyFromObject(space), func(current *v1alpha1.Space) error {
		*space = *current
		var message string
		if outcome, message = read(); message != "" {
			display.Update(fmt.Sprintf("Space %s: %s", space.Name, message))
		}
		if outcome != "" {
			return errDone
		}
		return nil
	})
	if outcome != "" {
		return outcome, nil
	}
	return "", errors.Join(err, ctx.Err())
}

// readRelease returns Healthy once the Space has released the revision with its current spec.
func readRelease(space *v1alpha1.Space, revision *packagev1alpha1.PackageRevision) (rollouts.Outcome, string) {
	released, ready := space.Status.Release, meta.FindStatusCondition(space.Status.Conditions, condition.Ready)
	isReleased := released != nil && released.UID == revision.UID
	pending, number := space.Status.PendingRevision, revision.Status.Revision
	isPending := pending == number || pending == 0 && ready != nil && legacy.IsPendingRevision(ready.Message, number)
	switch {
	case space.DeletionTimestamp != nil:
		return rollouts.Failed, "it is being deleted"
	case ready == nil || space.Status.ObservedGeneration != space.Generation:
		return "", ""
	case isReleased && space.Status.Pause == nil && released.Generation == space.Generation:
		return rollouts.Healthy, ""
	case isReleased && space.Status.Pause != nil && !released.Paused && isOnlyPaused(space):
		return rollouts.Healthy, "" // it was complete before the pause
	case released != nil && released.Revision > revision.Status.Revision:
		return rollouts.Failed, fmt.Sprintf("revision %d was superseded by revision %d", revision.Status.Revision, released.Revision)
	case !isReleased && !isPending:
		return "", "" // the status is still about an earlier revision
	case ready.Reason == condition.ReasonReleaseRefused, space.Status.Pause != nil:
		return rollouts.Failed, ready.Message
	}
	return "", ready.Message
}

// isOnlyPaused reports whether a Space has had no edit since its release, other than the one that paused it.
func isOnlyPaused(space *v1alpha1.Space) bool {
	edits := space.Generation - space.Status.Release.Generation
	return edits == 0 || edits == 1 && space.Spec.Paused
}

// readHealth returns the outcome for released objects other than Applications.
func readHealth(space *v1alpha1.Space) (rollouts.Outcome, string) {
	switch healthy := meta.FindStatusCondition(space.Status.Conditions, condition.Healthy); {
	case healthy == nil:
		return "", ""
	case healthy.Status == metav1.ConditionTrue:
		return rollouts.Healthy, healthy.Message
	case healthy.Reason == condition.ReasonUnhealthy:
		return rollouts.Failed, healthy.Message
	case healthy.Reason == condition.ReasonClustersOffline:
		return rollouts.Offline, healthy.Message
	default:
		return "", healthy.Message
	}
}
