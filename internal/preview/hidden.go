package preview

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// hideTarget replaces the target namespace of a Space with one in memory, if the user may not read it. An approver can then still see
// what changes between two releases. Its bindings are unknown, so it gets one for each ManagedClusterSet.
func (r *run) hideTarget(ctx context.Context, space *changev1alpha1.Space) (hidden bool, err error) {
	namespace := release.Namespace(space)
	if namespace == space.Namespace || r.hub.isHidden(namespace) {
		return namespace != space.Namespace, nil
	}
	if err := r.hub.List(ctx, &corev1alpha1.ApplicationList{}, client.InNamespace(namespace), client.Limit(1)); !apierrors.IsForbidden(err) {
		return false, err
	}
	r.hub.hide(namespace)
	sets := &clusterv1beta2.ManagedClusterSetList{}
	if err := r.hub.List(ctx, sets); err != nil {
		return true, fmt.Errorf("listing ManagedClusterSets: %w", err)
	}
	for _, set := range sets.Items {
		err := r.hub.Create(ctx, &clusterv1beta2.ManagedClusterSetBinding{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: set.Name}, Spec: clusterv1beta2.ManagedClusterSetBindingSpec{ClusterSet: set.Name},
		})
		if err != nil {
			return true, err
		}
	}
	return true, nil
}

// hiddenNote describes the limits of the diff for a Space with a hidden target namespace.
func hiddenNote(space *changev1alpha1.Space) string {
	effect := "the change is compared with its current release on every cluster that its target matches, not with what was delivered"
	if space.Spec.Target.PlacementRef != nil {
		effect = "the clusters of its Placement are unknown"
	}
	return fmt.Sprintf("Space %s: you may not read namespace %s, so %s: ask for the role wheelwright-viewer there", space.Name, release.Namespace(space), effect)
}

// assumeReleased puts the Applications of a Space's current release into its hidden target namespace.
func (r *run) assumeReleased(ctx context.Context, space *changev1alpha1.Space, selected []string) error {
	if space.Status.Release == nil {
		return nil
	}
	stored, err := contentstore.Read(ctx, r.hub, client.ObjectKey{Namespace: space.Namespace, Name: space.Status.Release.Contents})
	if err != nil {
		return err
	}
	stored.Unordered = !space.Status.Release.Ordered
	current, err := release.Of(ctx, space, stored, selected)
	if err != nil {
		r.report.Unknown = append(r.report.Unknown, fmt.Sprintf("Space %s: its current release cannot be built, so all objects show as new: %v", space.Name, err))
		return nil
	}
	for _, app := range current.Applications {
		if app.Spec, err = asStored(app.Spec); err != nil {
			return err
		}
		if err := (chunk.Store{HubClient: r.hub, HubReader: r.hub}).Put(ctx, client.ObjectKeyFromObject(app), current.Chunks[app.Name], nil); err != nil {
			return err
		}
		if err := r.hub.Create(ctx, app); err != nil {
			return err
		}
	}
	return nil
}

// assumeDelivered adds the Components of an Application in a hidden namespace, assuming that its rollout is complete.
func (r *run) assumeDelivered(ctx context.Context, state *deliveredState, app *corev1alpha1.Application) error {
	planned, err := application.DryRun(ctx, r.hub, r.evaluator, app)
	if err != nil {
		return fmt.Errorf("building the current release of Application %s: %w", app.Name, err)
	}
	if planned.Refused != "" {
		r.report.Unknown = append(r.report.Unknown, fmt.Sprintf("Application %s: its current release cannot be built, so all objects show as new: %s", app.Name, planned.Refused))
	}
	for _, member := range planned.Members {
		if member.Blocked != nil {
			continue
		}
		for _, object := range member.Objects {
			component, err := state.instanceOf(object.Content, app)
			if err != nil {
				return err
			}
			state.ensureCluster(member.Cluster)[object.Content.WorkName()] = component
		}
	}
	return nil
}
