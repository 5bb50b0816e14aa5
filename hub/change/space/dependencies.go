package space

import (
	"cmp"
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	ctrl "sigs.k8s.io/controller-runtime"

	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/owner"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// dependenciesOf returns the dependencies of a Space and its upstreams. While an upstream is missing, the current
// release's dependencies are kept, so that deleting a base before its variants does not drop their ordering.
func (r *Reconciler) dependenciesOf(ctx context.Context, space *changev1alpha1.Space) ([]corev1alpha1.ApplicationDependency, error) {
	related := map[string]*changev1alpha1.Space{space.Name: space}
	if err := r.addUpstreams(ctx, space, related); err != nil {
		return nil, err
	}
	var entries []corev1alpha1.ApplicationDependency
	for name := space.Name; name != ""; {
		next, known := related[name]
		if !known {
			return release.MergeDependencies(entries, space.Status.DependsOn), nil
		}
		if next == nil { // upstreams can form a cycle
			break
		}
		entries, related[name], name = release.MergeDependencies(entries, release.DependenciesOf(next)), nil, next.Spec.Upstream
	}
	return entries, nil
}

// releaseWith is release with the inherited dependencies in place of the Space's own.
func (r *Reconciler) releaseWith(
	ctx context.Context, space *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision, dependencies []corev1alpha1.ApplicationDependency,
) ([]*unstructured.Unstructured, error) {
	inheriting := space.DeepCopy()
	inheriting.Spec.DependsOn = &dependencies
	written, err := r.release(ctx, inheriting, revision)
	if err == nil {
		inheriting.Status.Release.Ordered, inheriting.Status.DependsOn = !isUnordered(space, revision), dependencies
		space.Status = inheriting.Status
	}
	return written, err
}

// isUnordered reports whether an older hub has released a revision, without waves and hooks. It stays that way, since an upgrade of the hub
// must change no workload.
func isUnordered(space *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) bool {
	current := space.Status.Release
	return current != nil && !current.Ordered && (current.UID == revision.UID || current.PackageRevision == revision.Name && current.Revision == revision.Status.Revision)
}

// setDeletionStatus reports what the objects of a deleted Space wait for.
func setDeletionStatus(space *changev1alpha1.Space, existing []released) {
	var held, waiting []string
	space.Status.ObservedGeneration, space.Status.UnhealthyApplication = space.Generation, ""
	for _, object := range sortedByName(existing) {
		app, isApplication := object.Object.(*corev1alpha1.Application)
		switch message := object.kind + " " + object.GetName() + ": " + object.ready.Message; {
		case isApplication && isHeldByDependents(app.Status.Conditions):
			held = append(held, message)
		case object.ready.Reason == condition.ReasonDeleting:
			if waiting = append(waiting, message); isApplication && space.Status.UnhealthyApplication == "" {
				space.Status.UnhealthyApplication = app.Name
			}
		}
	}
	reason, message := condition.ReasonDeleting, cmp.Or(strings.Join(append(held, waiting...), ". "), "the removal is in progress")
	if len(held) > 0 {
		reason = condition.ReasonWaitingForDependents
	}
	set := conditionSetter(space)
	set(condition.Removing, metav1.ConditionTrue, reason, message)
	set(condition.Ready, metav1.ConditionFalse, condition.ReasonDeleting, "it is being deleted; "+message)
}

func isHeldByDependents(conditions []metav1.Condition) bool {
	removing := meta.FindStatusCondition(conditions, condition.Removing)
	return removing != nil && removing.Reason == condition.ReasonWaitingForDependents
}

// reportDeletion writes the status of a deleted Space whose objects are not gone yet.
func (r *Reconciler) reportDeletion(ctx context.Context, space *changev1alpha1.Space) (ctrl.Result, error) {
	existing, err := listOwned(ctx, r.hubClient, space)
	if err != nil {
		return ctrl.Result{}, err
	}
	next := space.DeepCopy()
	setDeletionStatus(next, existing)
	after, err := r.writeStatus(ctx, space, next)
	if err != nil {
		return owner.RequeueOnConflict(err)
	}
	return ctrl.Result{RequeueAfter: after}, nil
}
