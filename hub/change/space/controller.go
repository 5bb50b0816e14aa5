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

// retryRefused is how long until a release that was refused is tried again. What is missing on the hub, such as a namespace, may be there by then.
const retryRefused = 30 * time.Second

// Reconcile brings the newest published revision of a Space's package to its clusters, and writes the status.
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
	if err := r.writer.Keep(ctx, space); err != nil {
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
	there, err := owned(ctx, r.hubClient, space)
	if err != nil {
		return err
	}
	if err := r.record(ctx, space, directEditsOf(space, there)); err != nil {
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
		failure = r.pause(ctx, space, present(space, there))
		describe(space, present(space, there), nil, nil, condition.ReasonPaused, plan.frozen)
		setter(space)(condition.Ready, metav1.ConditionFalse, condition.ReasonPaused, "spec.target was removed, and the release stays: "+plan.frozen)
	case space.Spec.Target == nil || len(published) == 0 && space.Status.Release == nil:
		plan.retire = space.Spec.Target == nil && plan.frozen == ""
		describeUnreleased(space, len(published) > 0)
	default:
		failure = r.deliver(ctx, space, published, there, &plan, wait)
	}
	r.describeVersions(ctx, space, there, wait)
	// 2. Remove what the release does not have, or hold that.
	describeRemoval(space, there, r.protection)
	describeDriftPause(space, there)
	return errors.Join(failure, r.carryOut(ctx, space, there, plan))
}

// deliver releases the revision that a Space should have or pauses the present one, describes the release, and completes the plan.
func (r *Reconciler) deliver(
	ctx context.Context, space *changev1alpha1.Space, published []packagev1alpha1.PackageRevision, there []released, plan *removal, wait *time.Duration,
) error {
	wanted, kept, err := r.choose(ctx, space, published, wait)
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
	switch objects := present(space, there); {
	case wanted == nil:
		plan.stopped, failure = kept, r.pause(ctx, space, objects)
	case isDue(space, wanted, objects), !equality.Semantic.DeepEqual(dependencies, space.Status.DependsOn):
		var written []*unstructured.Unstructured
		written, failure = r.releaseWith(ctx, space, wanted, dependencies)
		plan.successors = withNewContent(written, there)
	}
	reason := condition.ReasonPaused
	switch {
	case errors.As(failure, new(*refusal)):
		reason, kept = condition.ReasonReleaseRefused, failure.Error()
	case apierrors.IsConflict(failure):
		return failure
	case failure != nil:
		reason, kept = condition.ReasonProgressing, "retrying after an error: "+failure.Error()
	}
	var newest *packagev1alpha1.PackageRevision
	if len(published) > 0 {
		newest = &published[len(published)-1]
	}
	plan.retire = wanted != nil && failure == nil
	describe(space, present(space, there), plan.remaining(space, there), newest, reason, kept)
	return failure
}

// writeStatus returns how long to wait for a write that was put off.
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

// reconcileDelete deletes what was released, and lets the Space go when all of it is gone from the clusters.
func (r *Reconciler) reconcileDelete(ctx context.Context, space *changev1alpha1.Space) (ctrl.Result, error) {
	if !r.writer.IsKept(space) {
		return ctrl.Result{}, nil
	}
	if err := r.record(ctx, space, slices.Concat(editsOf(space), deletionOf(space))); err != nil {
		return ctrl.Result{}, err
	}
	left, err := r.removeAll(ctx, space)
	if err != nil {
		return ctrl.Result{}, err
	}
	if left > 0 {
		return r.reportDeletion(ctx, space) // their end is an event
	}
	unheard, err := owned(ctx, r.hubReader, space) // the cache may not have heard of the last release yet
	if err != nil || len(unheard) > 0 {
		return ctrl.Result{}, err
	}
	if err := r.dropChunks(ctx, space); err != nil {
		return ctrl.Result{}, err
	}
	return owner.RequeueOnConflict(r.writer.Release(ctx, space))
}
