package space

import (
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/packages"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Reconciler reconciles Spaces.
type Reconciler struct {
	hubClient client.Client
	hubReader client.Reader // reads live
	writer    *owner.Writer[*changev1alpha1.Space]
	// protection is the hub's default.
	protection application.Protection
	// enforceWorkflow is the hub's default.
	enforceWorkflow bool
	// restrictsApplications is true if the hub has a default ServiceAccount.
	restrictsApplications bool
	now                   func() time.Time
}

// retryRefused is the requeue delay after a refused release. A missing prerequisite, such as a namespace, may exist by
// then.
const retryRefused = 30 * time.Second

// Reconcile releases the newest published revision of a Space's package, and writes the status.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	space := &changev1alpha1.Space{}
	if err := r.hubClient.Get(ctx, request.NamespacedName, space); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	space = r.writer.Latest(space)
	if !space.DeletionTimestamp.IsZero() {
		return r.reconcileDelete(ctx, space)
	}
	if space.TargetsHub() { // see package hubtarget
		return ctrl.Result{}, nil
	}
	if err := r.writer.AddFinalizer(ctx, space); err != nil {
		return owner.RequeueOnConflict(err)
	}
	published, err := packages.Published(ctx, r.hubClient, space.Namespace, space.Spec.Package.Repository, space.Spec.Package.Name)
	if err != nil {
		return ctrl.Result{}, err
	}
	next, wait := space.DeepCopy(), time.Duration(0)
	if err := r.protect(ctx, next, published); err != nil {
		return ctrl.Result{}, err
	}
	failure := r.reconcile(ctx, next, published, &wait)
	if refused := (*refusal)(nil); errors.As(failure, &refused) {
		wait, failure = retryRefused, nil
	}
	after, err := r.writeStatus(ctx, space, next)
	if err := errors.Join(failure, err); err != nil {
		return owner.RequeueOnConflict(err)
	}
	if after > 0 && (wait == 0 || after < wait) {
		wait = after
	}
	return ctrl.Result{RequeueAfter: wait}, nil
}

func (r *Reconciler) reconcile(ctx context.Context, space *changev1alpha1.Space, published []packagev1alpha1.PackageRevision, wait *time.Duration) error {
	space.Status.ObservedGeneration = space.Generation
	existing, err := listOwned(ctx, r.hubClient, space)
	if err != nil {
		return err
	}
	if err := r.record(ctx, space, directEditsOf(space, existing)); err != nil {
		return err
	}
	// 1. Deliver.
	var plan removal
	if plan.frozen, err = r.closedFor(ctx, space, "", wait); err != nil {
		return err
	}
	var failure error
	switch {
	case space.Spec.Target == nil && plan.frozen != "" && space.Status.Release != nil:
		failure = r.pause(ctx, space, currentObjects(space, existing))
		setReleaseStatus(space, currentObjects(space, existing), nil, nil, condition.ReasonPaused, plan.frozen)
		conditionSetter(space)(condition.Ready, metav1.ConditionFalse, condition.ReasonPaused, "spec.target was removed, and the release stays: "+plan.frozen)
	case space.Spec.Target == nil || len(published) == 0 && space.Status.Release == nil:
		plan.retire = space.Spec.Target == nil && plan.frozen == ""
		setUnreleasedStatus(space, len(published) > 0)
	default:
		failure = r.deliver(ctx, space, published, existing, &plan, wait)
	}
	r.updateVersions(ctx, space, existing, wait)
	// 2. Remove the objects that are no longer released, or hold their removal.
	setRemovalStatus(space, existing, r.protection)
	setDriftPause(space, existing)
	return errors.Join(failure, r.executeRemoval(ctx, space, existing, plan))
}

// deliver releases the wanted revision or pauses the current one. It then sets the release status and completes the
// removal plan.
func (r *Reconciler) deliver(
	ctx context.Context, space *changev1alpha1.Space, published []packagev1alpha1.PackageRevision, existing []released, plan *removal, wait *time.Duration,
) error {
	wanted, blocker, err := r.choose(ctx, space, published, wait)
	if err != nil {
		plan.stopped = "retrying after an error"
		return err
	}
	dependencies, err := r.dependenciesOf(ctx, space)
	if err != nil {
		plan.stopped = "retrying after an error"
		return err
	}
	var failure error
	switch objects := currentObjects(space, existing); {
	case wanted == nil:
		plan.stopped, failure = blocker, r.pause(ctx, space, objects)
	case isDue(space, wanted, objects), !equality.Semantic.DeepEqual(dependencies, space.Status.DependsOn):
		var written []*unstructured.Unstructured
		written, failure = r.releaseWith(ctx, space, wanted, dependencies)
		plan.successors = withNewContent(written, existing)
	}
	reason := condition.ReasonPaused
	switch {
	case errors.As(failure, new(*refusal)):
		reason, blocker = condition.ReasonReleaseRefused, failure.Error()
	case apierrors.IsConflict(failure):
		return failure
	case failure != nil:
		reason, blocker = condition.ReasonProgressing, "retrying after an error: "+failure.Error()
	}
	var newest *packagev1alpha1.PackageRevision
	if len(published) > 0 {
		newest = &published[len(published)-1]
	}
	plan.retire = wanted != nil && failure == nil
	setReleaseStatus(space, currentObjects(space, existing), plan.remaining(space, existing), newest, reason, blocker)
	return failure
}

// writeStatus returns the requeue delay if the write was deferred.
func (r *Reconciler) writeStatus(ctx context.Context, before, next *changev1alpha1.Space) (time.Duration, error) {
	if equality.Semantic.DeepEqual(before.Status, next.Status) {
		return 0, nil
	}
	significant := owner.Differ(before.Status.Conditions, next.Status.Conditions) || !equality.Semantic.DeepEqual(before.Status.Release, next.Status.Release) ||
		!equality.Semantic.DeepEqual(before.Status.Objects, next.Status.Objects) || !equality.Semantic.DeepEqual(before.Status.HealthGaps, next.Status.HealthGaps) ||
		!equality.Semantic.DeepEqual(before.Status.Pause, next.Status.Pause) || !equality.Semantic.DeepEqual(before.Status.DriftPause, next.Status.DriftPause) ||
		before.Status.CannotApply != next.Status.CannotApply || !equality.Semantic.DeepEqual(before.Status.DependsOn, next.Status.DependsOn) ||
		!equality.Semantic.DeepEqual(before.Status.Protection, next.Status.Protection) || !slices.Equal(before.Status.ClosedWindows, next.Status.ClosedWindows)
	wait, err := r.writer.WriteStatus(ctx, before, next, significant)
	if apierrors.IsConflict(err) && !equality.Semantic.DeepEqual(before.Status.Release, next.Status.Release) {
		// The source controller reacts to the same publication. Without this status, the next reconcile would repeat the whole release.
		live := &changev1alpha1.Space{}
		if r.hubReader.Get(ctx, client.ObjectKeyFromObject(before), live) == nil && differsOnlyInSource(before, live) {
			return r.writer.WriteStatus(ctx, live, withSourceStatus(next, live), significant)
		}
	}
	return wait, err
}

// reconcileDelete deletes the released objects, and removes the finalizer once they are gone from the clusters.
func (r *Reconciler) reconcileDelete(ctx context.Context, space *changev1alpha1.Space) (ctrl.Result, error) {
	if !r.writer.HasFinalizer(space) {
		return ctrl.Result{}, nil
	}
	if err := r.record(ctx, space, slices.Concat(editsOf(space), deletionOf(space))); err != nil {
		return ctrl.Result{}, err
	}
	remaining, err := r.removeAll(ctx, space)
	if err != nil {
		return ctrl.Result{}, err
	}
	if remaining > 0 {
		return r.reportDeletion(ctx, space) // their deletion triggers a reconcile
	}
	live, err := listOwned(ctx, r.hubReader, space) // the cache may lack the last release
	if err != nil || len(live) > 0 {
		return ctrl.Result{}, err
	}
	if err := r.dropChunks(ctx, space); err != nil {
		return ctrl.Result{}, err
	}
	return owner.RequeueOnConflict(r.writer.RemoveFinalizer(ctx, space))
}
