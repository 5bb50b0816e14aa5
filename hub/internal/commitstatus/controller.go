package commitstatus

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/internal/spaceindex"
	"wheelwright.dev/wheelwright/hub/owner"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

type reconciler struct {
	hubClient client.Client
	spaces    spaceindex.Index
	states    stateStore
	sender
}

// Reconcile brings the statuses of a Space's recent commits up to date. A change is stored first, and is sent by the reconcile that this
// write causes. A restart can therefore repeat a request, but cannot lose one.
func (r *reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	space := &changev1alpha1.Space{}
	if err := r.hubClient.Get(ctx, request.NamespacedName, space); apierrors.IsNotFound(err) {
		r.abandon(ctx, r.states.forget(request.NamespacedName))
		return ctrl.Result{}, nil
	} else if err != nil {
		return ctrl.Result{}, err
	}
	// 1. Cancel the statuses that are no longer reported.
	state, wanted := r.states.get(space), destinationOf(space)
	if !state.continuesAt(wanted) {
		r.abandon(ctx, state)
	}
	if wanted == nil {
		if space.Status.CommitStatus == nil {
			r.states.forget(request.NamespacedName)
		}
		return owner.RequeueOnConflict(r.writeStatus(ctx, space, nil, nil))
	}
	state.setDestination(wanted, space.Generation)
	// 2. Observe.
	f, err := gather(ctx, r.hubClient, space)
	if err != nil {
		return ctrl.Result{}, err
	}
	// 3. Decide.
	var postponed time.Duration
	state.report.Commits, postponed = decide(f, state.report.Commits, r.now())
	// 4. Send what an earlier reconcile has stored.
	r.send(ctx, state, space.Status.CommitStatus)
	// 5. Write the status.
	if err := r.writeStatus(ctx, space, state.report, state.condition()); err != nil {
		return owner.RequeueOnConflict(err)
	}
	return owner.Requeue(postponed, state.retryTime(), r.now()), nil
}

// writeStatus removes the report and the condition if they are nil.
func (r *reconciler) writeStatus(ctx context.Context, space *changev1alpha1.Space, report *changev1alpha1.CommitStatusReport, sent *metav1.Condition) error {
	next := space.DeepCopy()
	if next.Status.CommitStatus = report.DeepCopy(); sent == nil {
		meta.RemoveStatusCondition(&next.Status.Conditions, condition.CommitStatusSent)
	} else {
		meta.SetStatusCondition(&next.Status.Conditions, *sent)
	}
	if equality.Semantic.DeepEqual(space.Status, next.Status) {
		return nil
	}
	err := r.hubClient.Status().Patch(ctx, next, client.MergeFromWithOptions(space, client.MergeFromWithOptimisticLock{}))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("writing the status of Space %s: %w", client.ObjectKeyFromObject(space), err)
	}
	return nil
}
