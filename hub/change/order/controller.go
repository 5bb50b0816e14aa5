package order

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/internal/spaceindex"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Reconciler reconciles ChangeOrders.
type Reconciler struct {
	hubClient client.Client
	hubReader client.Reader // reads live
	spaces    spaceindex.Index
	// engine queries clusters for their health.
	engine *rollout.Engine
	writer *owner.Writer[*changev1alpha1.ChangeOrder]
	gates  owner.Memory[openGate]
	prober *prober
	now    func() time.Time
}

// Reconcile advances an order by one step and writes its status.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	order := &changev1alpha1.ChangeOrder{}
	if err := r.hubClient.Get(ctx, request.NamespacedName, order); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	order = r.writer.Latest(order)
	if !order.DeletionTimestamp.IsZero() || order.Status.Phase.HasEnded() {
		r.gates.Forget(order.UID)
		r.prober.poll(order, nil)
		return owner.RequeueOnConflict(r.finalize(ctx, order))
	}
	if err := r.writer.AddFinalizer(ctx, order); err != nil {
		return owner.RequeueOnConflict(err)
	}
	// 1. Gather the facts.
	facts, err := Gather(ctx, r.hubClient, order, r.now())
	if err != nil {
		return ctrl.Result{}, err
	}
	// 2. Pin the revision and the workflow, once.
	if order.Status.Workflow == nil {
		return r.accept(ctx, facts)
	}
	// 3. Decide and execute.
	decision := gate.Decide(facts)
	if err := r.withhold(ctx, order, decision.Withheld); err != nil {
		return owner.RequeueOnConflict(err)
	}
	isMeasured := decision.Measure(r.prober.poll(order, decision.Probes), facts.Now)
	requeueAfter, failure := r.execute(ctx, facts, &decision)
	// 4. Write the ChangeRecords before the status, which relies on them.
	next := order.DeepCopy()
	next.Status = decision.Status(facts)
	if err := r.record(ctx, order, next, &decision); err != nil {
		return ctrl.Result{}, errors.Join(failure, err)
	}
	wait, err := r.writeStatus(ctx, order, next)
	if err := errors.Join(failure, err); err != nil {
		return owner.RequeueOnConflict(err)
	}
	if next.Status.Phase.HasEnded() || isMeasured && wait == 0 { // requeue to delete drafts, or to act on new measurements
		requeueAfter = time.Millisecond
	}
	return owner.Requeue(sooner(wait, requeueAfter), rollout.Earlier(decision.At, decision.MeasureAt), r.now()), nil
}

// sooner returns the shorter of two delays. Zero means unset.
func sooner(a, b time.Duration) time.Duration {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// finalize deletes the order's unpublished revisions, and removes the finalizer of a deleted order. If the order was
// stopped permanently, its published revisions are labeled, so that they stay stopped after it is gone.
func (r *Reconciler) finalize(ctx context.Context, order *changev1alpha1.ChangeOrder) error {
	if !r.writer.HasFinalizer(order) {
		return nil
	}
	if err := r.endDeleted(ctx, order); err != nil {
		return err
	}
	staysStopped := order.Status.Phase == changev1alpha1.PhaseAborted || !order.DeletionTimestamp.IsZero() && gate.Stopped(order) != ""
	revisions := &packagev1alpha1.PackageRevisionList{}
	if err := r.hubClient.List(ctx, revisions, client.InNamespace(order.Namespace), client.MatchingLabels{changev1alpha1.OrderLabel: order.Name}); err != nil {
		return fmt.Errorf("listing the revisions of ChangeOrder %s: %w", order.Name, err)
	}
	for i := range revisions.Items {
		revision := &revisions.Items[i]
		switch {
		case !gate.HasMade(order, revision):
		case revision.Status.PublishTimestamp == nil:
			if err := r.delete(ctx, revision); err != nil {
				return err
			}
		case staysStopped && revision.Labels[changev1alpha1.StoppedLabel] == "":
			stopped := revision.DeepCopy()
			stopped.Labels[changev1alpha1.StoppedLabel] = "true"
			if err := r.hubClient.Patch(ctx, stopped, client.MergeFrom(revision)); client.IgnoreNotFound(err) != nil {
				return fmt.Errorf("recording the stop of ChangeOrder %s on PackageRevision %s: %w", order.Name, revision.Name, err)
			}
		}
	}
	if order.DeletionTimestamp.IsZero() { // keep the finalizer: a later deletion may have to label the revisions
		return nil
	}
	return r.writer.RemoveFinalizer(ctx, order)
}

// delete deletes an unpublished revision. The preconditions protect a revision that was published concurrently.
func (r *Reconciler) delete(ctx context.Context, draft *packagev1alpha1.PackageRevision) error {
	err := r.hubClient.Delete(ctx, draft.DeepCopy(), client.Preconditions{UID: &draft.UID, ResourceVersion: &draft.ResourceVersion})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("deleting PackageRevision %s: %w", draft.Name, err)
	}
	return nil
}

// writeStatus returns the requeue delay if the write was deferred.
func (r *Reconciler) writeStatus(ctx context.Context, before, next *changev1alpha1.ChangeOrder) (time.Duration, error) {
	if equality.Semantic.DeepEqual(before.Status, next.Status) {
		return 0, nil
	}
	significant := before.Status.Phase != next.Status.Phase || before.Status.Next != next.Status.Next || owner.Differ(before.Status.Conditions, next.Status.Conditions) ||
		before.Status.Decisions != next.Status.Decisions || progressOf(before) != progressOf(next) || before.Status.WaitingFor != next.Status.WaitingFor
	return r.writer.WriteStatus(ctx, before, next, significant)
}

// progress is the state that other orders depend on: the number of started stages, of Spaces that have the change, and
// of planned Spaces.
type progress struct{ begun, taken, members int32 }

func progressOf(order *changev1alpha1.ChangeOrder) progress {
	var total progress
	for _, stage := range order.Status.Stages {
		if stage.Begun != nil {
			total.begun++
		}
		total.taken += stage.Taken
		total.members += stage.Members
	}
	return total
}

// refuse returns a copy of the order in phase Refused.
func refuse(order *changev1alpha1.ChangeOrder, cause error) *changev1alpha1.ChangeOrder {
	refused := order.DeepCopy()
	refused.Status.ObservedGeneration, refused.Status.Phase = order.Generation, changev1alpha1.PhaseRefused
	gate.SetReady(&refused.Status, order.Generation, condition.ReasonPlanRefused, cause.Error())
	return refused
}
