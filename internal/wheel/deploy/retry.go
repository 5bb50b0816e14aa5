package deploy

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/internal/component/action"
	"wheelwright.dev/wheelwright/internal/component/class"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// checkRetry returns an error if the Space has released this revision before, and it has failed on clusters. Deploying it again changes
// nothing there, so waiting for the rollout would only end at its deadline.
func (d *Deployment) checkRetry(ctx context.Context, space *v1alpha1.Space, revision *packagev1alpha1.PackageRevision) error {
	if released := space.Status.Release; released == nil || released.UID != revision.UID || released.Generation != space.Generation {
		return nil
	}
	apps := &corev1alpha1.ApplicationList{}
	err := d.Hub.Client.List(ctx, apps, client.InNamespace(release.Namespace(space)), client.MatchingLabels{v1alpha1.SpaceUIDLabel: string(space.UID)})
	if err != nil {
		return fmt.Errorf("listing the Applications of Space %s: %w", space.Name, err)
	}
	for i := range apps.Items {
		if failures := failuresOf(&apps.Items[i]); len(failures) > 0 {
			for _, waiting := range failures {
				d.reportf("Application %s: %s", apps.Items[i].Name, action.Describe(waiting))
			}
			return fmt.Errorf("nothing has changed, and what has failed does not run again by itself. To retry it, run %s", d.command("rollout retry "+d.Name))
		}
	}
	return nil
}

// failuresOf returns the failures of an Application's latest revision that keep its rollout from completing.
func failuresOf(app *corev1alpha1.Application) []corev1alpha1.AwaitingClusters {
	status := app.Status
	if status.AcceptedGeneration != app.Generation || status.Rollback != nil || meta.IsStatusConditionTrue(status.Conditions, condition.RolledOut) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(status.AwaitingAction), func(waiting corev1alpha1.AwaitingClusters) bool {
		// A cluster that the rollout has not reached may still have the failure of an earlier revision.
		return !action.IsFailure(waiting.Reason) || waiting.Deleting || !slices.ContainsFunc(status.UnhealthyComponents, func(feedback corev1alpha1.ComponentReading) bool {
			return class.Of(feedback.Reason) != class.Waiting &&
				application.ComponentName(app, feedback.Component) == waiting.FullName && slices.Contains(waiting.Clusters, feedback.Cluster)
		})
	})
}
