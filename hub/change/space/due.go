package space

import (
	"context"
	"fmt"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/packages"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// choose returns the revision that a Space should have now, and a message if the newest one is blocked. In that case
// the current release continues. The revision is nil if the current one is also blocked, or was deleted.
func (r *Reconciler) choose(
	ctx context.Context, space *changev1alpha1.Space, published []packagev1alpha1.PackageRevision, wait *time.Duration,
) (*packagev1alpha1.PackageRevision, string, error) {
	if len(published) == 0 {
		return nil, fmt.Sprintf("package %s has no published revision: publish one, or remove spec.target to remove everything from the clusters", space.Spec.Package.Name), nil
	}
	newest, current := &published[len(published)-1], space.Status.Release
	blocker, err := r.blockedBy(ctx, space, newest, wait)
	if err != nil || blocker == "" {
		return newest, "", err
	}
	for i := range published {
		if revision := &published[i]; revision != newest && current != nil && revision.UID == current.UID {
			if currentBlocker, err := r.blockedBy(ctx, space, revision, wait); err != nil || currentBlocker == "" {
				return revision, blocker, err
			}
		}
	}
	return nil, blocker, nil
}

// isDue reports whether the release must be written again. It uses only the cache, so package contents are read only
// when needed.
func isDue(space *changev1alpha1.Space, wanted *packagev1alpha1.PackageRevision, objects []released) bool {
	current := space.Status.Release
	return current == nil || current.UID != wanted.UID || current.Generation != space.Generation || current.Paused || hasDrifted(space, objects)
}

// hasDrifted reports whether a released object was edited, paused or deleted, or has lost its Space annotation or its
// chunks.
func hasDrifted(space *changev1alpha1.Space, objects []released) bool {
	for i, wanted := range space.Status.Objects {
		object := objects[i]
		isAsReleased := object.GetAnnotations()[changev1alpha1.SpaceAnnotation] != "" && isPaused(object) == wanted.Paused &&
			object.ready.Reason != condition.ReasonContentMissing
		if !isAsReleased || object.GetGeneration() > wanted.Generation || !object.GetDeletionTimestamp().IsZero() {
			return true
		}
	}
	return false
}

// blockedBy describes what blocks the release of a revision, or returns "": unread files, a gate, a pause, a
// ChangeWindow, or a paused or aborted order that created it.
func (r *Reconciler) blockedBy(ctx context.Context, space *changev1alpha1.Space, newest *packagev1alpha1.PackageRevision, wait *time.Duration) (string, error) {
	if packages.IsUnread(newest) {
		return fmt.Sprintf("the hub has not read it from git yet, see PackageRevision %s", newest.Name), nil
	}
	if !gate.IsCleared(space, newest) {
		return r.describeGate(ctx, space)
	}
	name := newest.Labels[changev1alpha1.OrderLabel]
	if name == "" {
		return r.closedFor(ctx, space, "", wait)
	}
	stopped, err := r.stopped(ctx, space, newest)
	if err != nil || stopped != "" {
		return fmt.Sprintf("ChangeOrder %s, which published revision %d, %s", name, newest.Status.Revision, stopped), err
	}
	return r.closedFor(ctx, space, space.Namespace+"/"+name, wait)
}

// stopped describes how the order that created a revision was stopped, or returns "".
func (r *Reconciler) stopped(ctx context.Context, space *changev1alpha1.Space, newest *packagev1alpha1.PackageRevision) (string, error) {
	order := &changev1alpha1.ChangeOrder{}
	err := r.hubClient.Get(ctx, client.ObjectKey{Namespace: space.Namespace, Name: newest.Labels[changev1alpha1.OrderLabel]}, order)
	if client.IgnoreNotFound(err) != nil {
		return "", fmt.Errorf("reading ChangeOrder %s: %w", newest.Labels[changev1alpha1.OrderLabel], err)
	}
	if err == nil && gate.HasMade(order, newest) {
		return gate.Stopped(order), nil
	}
	// The order is gone, and the cache may lack its stopped label on the revision. Read live before delivering
	// anything.
	if release := space.Status.Release; newest.Labels[changev1alpha1.StoppedLabel] == "" && (release == nil || release.Paused || release.UID != newest.UID) {
		live := &packagev1alpha1.PackageRevision{}
		if err := r.hubReader.Get(ctx, client.ObjectKeyFromObject(newest), live); err != nil {
			return "", fmt.Errorf("reading PackageRevision %s: %w", newest.Name, err)
		}
		newest = live
	}
	switch {
	case newest.Labels[changev1alpha1.StoppedLabel] == "":
		return "", nil
	case newest.Labels[changev1alpha1.OrderUIDLabel] == "":
		return "may have been aborted since: the hub had lost this revision, and has found it in git again. To deliver it, publish a copy: " +
			copyCommand(space, newest), nil
	}
	return "was deleted when it was aborted or paused: publish another revision", nil
}

// copyCommand returns the command that copies a revision recovered from git. Git does not record its upstream revision,
// which later orders need.
func copyCommand(space *changev1alpha1.Space, found *packagev1alpha1.PackageRevision) string {
	if space.Spec.Upstream == "" {
		return fmt.Sprintf("wheel pkg edit %s -n %s", found.Name, found.Namespace)
	}
	return fmt.Sprintf("wheel pkg upgrade %s --from UPSTREAM --to UPSTREAM -n %s, where UPSTREAM is the revision of Space %s that it was made from",
		found.Name, found.Namespace, space.Spec.Upstream)
}

// closedFor describes the pause or ChangeWindow that freezes a Space, or returns "". A window can exempt an order.
func (r *Reconciler) closedFor(ctx context.Context, space *changev1alpha1.Space, order string, wait *time.Duration) (string, error) {
	if pause := space.Status.Pause; pause != nil {
		return gate.DescribePause(space.Namespace, pause.Space), nil
	}
	all, err := r.windows(ctx)
	if err != nil || len(all) == 0 {
		return "", err
	}
	upstream := &changev1alpha1.Space{}
	if space.Spec.Upstream != "" {
		if err := r.hubClient.Get(ctx, client.ObjectKey{Namespace: space.Namespace, Name: space.Spec.Upstream}, upstream); client.IgnoreNotFound(err) != nil {
			return "", fmt.Errorf("reading Space %s: %w", space.Spec.Upstream, err)
		}
	}
	attributes := gate.Attributes(space, map[string]*changev1alpha1.Space{upstream.Name: upstream})
	closed, next := gate.CheckWindows(gate.WindowsFor(space, all), attributes, order, r.now())
	// A reconcile calls this with and without an order's exceptions, so keep the earlier transition.
	if until := max(next.Sub(r.now()), time.Millisecond); !next.IsZero() && (*wait == 0 || until < *wait) {
		*wait = until
	}
	if closed == nil {
		return "", nil
	}
	return closed.String(), nil
}

// windows returns all ChangeWindows. They belong to the cache.
func (r *Reconciler) windows(ctx context.Context) ([]*changev1alpha1.ChangeWindow, error) {
	list := &changev1alpha1.ChangeWindowList{}
	if err := r.hubClient.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("listing ChangeWindows: %w", err)
	}
	all := make([]*changev1alpha1.ChangeWindow, len(list.Items))
	for i := range list.Items {
		all[i] = &list.Items[i]
	}
	return all, nil
}
