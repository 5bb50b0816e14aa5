package rollouts

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Confirmation allows the removal from clusters that wait for it.
type Confirmation struct {
	// Key identifies an Application, or a Space if OfSpace is set.
	Key     client.ObjectKey
	OfSpace bool
	// Clusters to confirm. The default is all pending ones.
	Clusters []string
	// Objects to confirm, if the Space targets the hub. The default is all pending ones.
	Objects []string
	// DryRun prints the field instead of setting it.
	DryRun bool
}

// Run sets spec.confirmedRemovals, and prints the clusters. An Application that a Space has released is confirmed in that Space, which would
// undo the edit otherwise.
func (c Confirmation) Run(ctx context.Context, out io.Writer, hubClient client.Client) error {
	app, space := &corev1alpha1.Application{}, &changev1alpha1.Space{}
	var object client.Object = app
	kind, key := "Application", c.Key
	var pending []corev1alpha1.ClusterRemoval
	if !c.OfSpace {
		if err := hubClient.Get(ctx, key, app); err != nil {
			return fmt.Errorf("reading Application %s: %w", key, err)
		}
		if app.Status.PendingRemoval != nil {
			pending = append(pending, *app.Status.PendingRemoval)
		}
	}
	namespace, name, isReleased := strings.Cut(app.Annotations[changev1alpha1.SpaceAnnotation], "/")
	if isReleased {
		key = client.ObjectKey{Namespace: namespace, Name: name}
	}
	confirmed, open := app.Spec.ConfirmedRemovals, pending
	if c.OfSpace || isReleased {
		if err := hubClient.Get(ctx, key, space); err != nil {
			return fmt.Errorf("reading Space %s: %w", key, err)
		}
		kind, object, confirmed = "Space", space, ptr.Deref(space.Spec.ConfirmedRemovals, nil)
		if c.OfSpace {
			pending = space.Status.PendingRemovals
		}
		open = slices.Concat(pending, space.Status.PendingRemovals)
	}
	confirmed, summary, err := c.extend(confirmed, pending, open, space.TargetsHub())
	if err != nil {
		return fmt.Errorf("%s %s: %w", kind, key, err)
	}
	if c.DryRun {
		field, err := yaml.Marshal(map[string]map[string][]corev1alpha1.ClusterRemoval{"spec": {"confirmedRemovals": confirmed}})
		if err == nil {
			_, err = fmt.Fprintf(out, "# %s %s\n%s", kind, key, field)
		}
		return err
	}
	patch := client.MergeFrom(object.DeepCopyObject().(client.Object))
	app.Spec.ConfirmedRemovals, space.Spec.ConfirmedRemovals = confirmed, &confirmed
	if err := hubClient.Patch(ctx, object, patch); err != nil {
		return fmt.Errorf("changing %s %s: %w", kind, key, err)
	}
	_, err = fmt.Fprintf(out, "%s %s: %s\n", kind, key, summary)
	return err
}

// extend returns the new spec.confirmedRemovals, and a summary of the additions.
func (c Confirmation) extend(confirmed, pending, open []corev1alpha1.ClusterRemoval, targetsHub bool) ([]corev1alpha1.ClusterRemoval, string, error) {
	switch {
	case targetsHub && len(c.Clusters) > 0:
		return nil, "", errors.New("it deletes objects on the hub: choose them with --objects")
	case targetsHub:
		return confirmObjects(confirmed, pending, c.Objects)
	case len(c.Objects) > 0:
		return nil, "", errors.New("it does not target the hub: choose clusters with --clusters")
	}
	added, clusters, err := choose(pending, c.Clusters)
	return merge(confirmed, added, open), fmt.Sprintf("the removal from %s is confirmed", strings.Join(clusters, ", ")), err
}

// choose limits the pending removals to the given clusters, if there are any. Each of them must be waiting.
func choose(pending []corev1alpha1.ClusterRemoval, only []string) (chosen []corev1alpha1.ClusterRemoval, clusters []string, err error) {
	waiting := sets.New[string]()
	for _, removal := range pending {
		waiting.Insert(removal.Clusters...)
	}
	wanted := sets.New(only...)
	switch unknown := wanted.Difference(waiting); {
	case len(waiting) == 0:
		return nil, nil, errors.New("no removal waits for confirmation")
	case len(unknown) > 0:
		return nil, nil, fmt.Errorf("no removal from %s waits for confirmation: choose from %s",
			strings.Join(sets.List(unknown), ", "), strings.Join(sets.List(waiting), ", "))
	case len(only) == 0:
		wanted = waiting
	}
	for _, removal := range pending {
		if removal.Clusters = sets.List(wanted.Intersection(sets.New(removal.Clusters...))); len(removal.Clusters) > 0 {
			chosen = append(chosen, removal)
		}
	}
	return chosen, sets.List(wanted), nil
}

// merge adds confirmations to earlier ones, and drops those of removals that are not open any more.
func merge(earlier, added, open []corev1alpha1.ClusterRemoval) []corev1alpha1.ClusterRemoval {
	byID := map[string]sets.Set[string]{}
	for _, removal := range slices.Concat(earlier, added) {
		if slices.ContainsFunc(open, func(other corev1alpha1.ClusterRemoval) bool { return other.ID == removal.ID }) {
			byID[removal.ID] = byID[removal.ID].Union(sets.New(removal.Clusters...))
		}
	}
	var merged []corev1alpha1.ClusterRemoval
	for _, id := range slices.Sorted(maps.Keys(byID)) {
		merged = append(merged, corev1alpha1.ClusterRemoval{ID: id, Clusters: sets.List(byID[id])})
	}
	return merged
}
